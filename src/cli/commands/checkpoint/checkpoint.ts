import { rollBack, takeCheckpoint } from '../../../client/admin/checkpoints.ts'
import { answeringBrokers, ClusterError } from '../../../cluster/brokers.ts'
import { withBrokers } from '../../../cluster/start.ts'
import type { Context } from '../../run/context.ts'

export async function checkpoint({ machine, host, home }: Context): Promise<void> {
  ensureRuns({ host, home })
  await withBrokers(host, home, (brokers) => takeCheckpoint(brokers))
  machine.stdout.write('Created a checkpoint. Run "jackdaw rollback" to restore it.\n')
}

export async function rollback({ machine, host, home }: Context): Promise<void> {
  ensureRuns({ host, home })
  await withBrokers(host, home, (brokers) => rollBack(brokers))
  machine.stdout.write('Rolled back to the checkpoint.\n')
}

function ensureRuns({ host, home }: Pick<Context, 'host' | 'home'>): void {
  if (answeringBrokers(host, home).length > 0) return
  throw new ClusterError(`no broker is running in ${home.root}`)
}
