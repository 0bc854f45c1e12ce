import { durationText } from '../../../base/duration.ts'
import { rollBack, takeCheckpoint } from '../../../client/checkpoints/checkpoints.ts'
import { answeringBrokers, brokerIds, ClusterError } from '../../../cluster/brokers.ts'
import { findCheckpointTime } from '../../../cluster/checkpoint-time.ts'
import { withBrokers, withHome } from '../../../cluster/start.ts'
import { deleteAllCopies } from '../../../operations/saved-copies.ts'
import { confirm } from '../../output/confirm.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { completeAdvice } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'
import { applies } from '../../run/terminal-rules.ts'

/** Going back to an older checkpoint probably discards work that the user has forgotten about. */
const recentMs = 10 * 60_000

export async function checkpoint(
  context: Context,
  options: { readonly delete?: boolean },
): Promise<void> {
  const { machine, host, home } = context
  if (options.delete) return removeCheckpoint(context)
  ensureRuns({ host, home })
  if (answeringBrokers(host, home).length < brokerIds(host, home).length)
    await (await import('./absent-replicas.ts')).refuseAbsentReplicas(context)
  await withBrokers(host, home, (brokers) => takeCheckpoint(brokers))
  machine.stdout.write(
    completeAdvice(
      machine,
      'Created a checkpoint. Run "jackdaw revert" or "jackdaw rollback" to restore it.\n',
    ),
  )
}

async function removeCheckpoint({ machine, host, home }: Context): Promise<void> {
  if (findCheckpointTime({ host, home }) === null) throw new ClusterError('there is no checkpoint')
  await withHome(host, home, () => deleteAllCopies({ host, home }))
  machine.stdout.write('Deleted the checkpoint.\n')
}

type Confirmation = { readonly yes?: boolean }

export async function revert(context: Context, { yes = false }: Confirmation): Promise<void> {
  const { machine, host, home } = context
  if (!(await confirmAge(context, 'revert', yes))) throw new ClusterError('nothing was reverted')
  const reverts = await import('../../../client/checkpoints/revert.ts')
  const warn = (warning: string) => warnAboutData(machine, 'jackdaw revert', warning)
  await withBrokers(host, home, (brokers) => reverts.revert(brokers, {}, { warn }))
  machine.stdout.write('Reverted to the checkpoint.\n')
}

export async function rollback(context: Context, { yes = false }: Confirmation): Promise<void> {
  const { machine, host, home } = context
  if (!(await confirmAge(context, 'rollback', yes)))
    throw new ClusterError('nothing was rolled back')
  const warn = (warning: string) => warnAboutData(machine, 'jackdaw rollback', warning)
  await withBrokers(host, home, (brokers) => rollBack(brokers, {}, { warn }))
  machine.stdout.write('Rolled back to the checkpoint.\n')
}

async function confirmAge(
  { machine, host, home }: Context,
  command: string,
  yes: boolean,
): Promise<boolean> {
  ensureRuns({ host, home })
  const takenAt = findCheckpointTime({ host, home })
  const ageMs = takenAt === null ? 0 : machine.clock.now() - takenAt
  if (ageMs <= recentMs) return true
  warnAboutData(machine, `jackdaw ${command}`, `the checkpoint is ${durationText(ageMs)} old`)
  if (yes || !applies('confirmChange', machine)) return true
  if (!(await confirm(machine, 'Discard everything that was written since?'))) return false
  if (findCheckpointTime({ host, home }) === takenAt) return true
  throw new ClusterError(
    'that checkpoint was replaced or deleted meanwhile, so nothing was changed',
  )
}

function ensureRuns({ host, home }: Pick<Context, 'host' | 'home'>): void {
  if (answeringBrokers(host, home).length > 0) return
  throw new ClusterError(`no broker is running in ${home.root}`)
}
