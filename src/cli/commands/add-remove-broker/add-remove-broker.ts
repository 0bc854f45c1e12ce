import { plural } from '../../../base/format.ts'
import { brokerIds } from '../../../cluster/brokers.ts'
import { assertNotMoving } from '../../../cluster/graduation.ts'
import { assertServiceRuns } from '../../../cluster/service.ts'
import * as operations from '../../../operations/brokers.ts'
import { followMoves } from '../../local/follow-moves.ts'
import { brokersNamed } from '../../local/ids.ts'
import { announceBrokers, describeStart, introduction } from '../../local/introduction.ts'
import { findHomeOption, formatLocalCommand } from '../../local/local-command.ts'
import { createWarn, growCluster, warnOfOtherBuilds } from '../../local/resize.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { announce, announceLine } from '../../output/messages.ts'
import type { Context } from '../../run/context.ts'

export async function addBroker(context: Context): Promise<void> {
  const { stderr } = context.machine
  assertServiceRuns(context.host, context.home)
  const [id] = await growCluster(context, {
    onStarted: (broker) =>
      announce(context, describeStart([broker], new Set()), `${introduction(broker, false)}\n`),
    onVotersChanged: (voters) => announceLine(context, describeVoters(voters)),
  })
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
  assertServiceRuns(host, home)
  const losses = await followMoves(machine, findHomeOption(context), (moveEvents) =>
    operations.removeBroker(context, id, {
      moveEvents,
      warn: createWarn(context),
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
  warnOfOtherBuilds(context)
  return 0
}

const describeVoters = (voters: readonly number[]): string =>
  voters.length === 1
    ? `broker ${voters[0]} is the only voter of the metadata quorum`
    : `brokers ${voters.join(', ')} are the voters of the metadata quorum`
