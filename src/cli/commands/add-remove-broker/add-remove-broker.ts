import { join } from 'node:path'
import { plural } from '../../../base/format.ts'
import { UserError } from '../../../base/user-error.ts'
import { formatRemedies } from '../../../client/quorum-outage.ts'
import { brokerIds, statusOf } from '../../../cluster/brokers.ts'
import { assertNotMoving } from '../../../cluster/graduation.ts'
import * as operations from '../../../operations/brokers.ts'
import type { Move } from '../../../operations/replicas.ts'
import { judgeProcesses } from '../../local/absent-brokers.ts'
import { followMoves } from '../../local/follow-moves.ts'
import { brokersNamed } from '../../local/ids.ts'
import { announceBrokers, describeStart, introduction } from '../../local/introduction.ts'
import { findHomeOption, formatLocalCommand } from '../../local/local-command.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { announce, announceLine } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

export async function addBroker(context: Context): Promise<void> {
  const { stderr } = context.machine
  const outage = judgeProcesses(context, statusOf(context.host, context.home))
  if (outage !== null) {
    const hint = formatRemedies(outage.commands).join(' ')
    throw new UserError(`no broker was added, because ${outage.text}`, { hint })
  }
  const { id, suggestedMoves } = await operations.addBroker(context, {
    onStarted: (broker) =>
      announce(context, describeStart([broker], new Set()), `${introduction(broker, false)}\n`),
    onVotersChanged: (voters) => announceLine(context, describeVoters(voters)),
  })
  stderr.write(writePlan(context, suggestedMoves))
  stderr.write(
    `New topics and partitions can use broker ${id}. To give it existing ones, run:\n` +
      `  ${formatLocalCommand(context, ['broker', 'balance'])}\n`,
  )
}

export async function removeBroker(context: Context, named: string): Promise<number> {
  const { machine, host, home } = context
  // A migration in progress takes precedence over an unknown ID.
  assertNotMoving(host, home)
  const [id] = brokersNamed(brokerIds(host, home), [named]) as [number]
  const losses = await followMoves(machine, findHomeOption(context), (moveEvents) =>
    operations.removeBroker(context, id, {
      moveEvents,
      onMoved: (count) =>
        announce(
          context,
          `Moved ${plural(count, 'partition')} away from broker ${id}.`,
          `${count} partitions moved away from broker ${id}\n`,
        ),
      onVotersChanged: (voters) => announceLine(context, describeVoters(voters)),
    }),
  )
  if (typeof losses === 'number') return losses
  for (const { text } of losses) warnAboutData(machine, 'jackdaw', text)
  announceBrokers(machine, [id], 'removed')
  return 0
}

const planFile = 'more-copies.json'

/** Writes the plan and returns a hint for the user. Empty if there is nothing to do. */
function writePlan(context: Context, moves: readonly Move[]): string {
  const { host, home } = context
  if (moves.length === 0) return ''
  const path = join(home.root, planFile)
  host.disk.replaceFile(path, Buffer.from(`${JSON.stringify({ version: 1, partitions: moves })}\n`))
  const names = [...new Set(moves.map(({ topic }) => topic))].join(' and ')
  const copies = Math.max(...moves.map(({ replicas }) => replicas.length))
  const command = formatLocalCommand(context, [
    'reassign-partitions',
    '--execute',
    '--reassignment-json-file',
    path,
  ])
  return `${names} can now have ${copies} replicas. To add them, run:\n  ${command}\n`
}

const describeVoters = (voters: readonly number[]): string =>
  voters.length === 1
    ? `broker ${voters[0]} is the only voter of the metadata quorum`
    : `brokers ${voters.join(', ')} are the voters of the metadata quorum`
