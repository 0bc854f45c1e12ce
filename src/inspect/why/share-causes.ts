/** The causes that only a share group has: records that come back, are held, or were given up. */
import { plural, timeText } from '../../base/format.ts'
import { reasonText, workerText } from '../groups/deliveries.ts'
import { type Cause, roundedMs } from './cause.ts'
import type { Facts, GroupFacts } from './facts.ts'
import { lagReasons } from './why-lag.ts'

/** If somebody asks for everything, older given-up records do not matter. */
const recentMs = 5 * 60_000
/** From this delivery on, a record counts as failing. */
const failingCount = 3

export function shareCauses({ group, detail }: GroupFacts, { asked }: Facts): Cause[] {
  const about = { topic: null, group: group.id }
  const causes: Cause[] = []
  if (detail.deliveries === undefined) return causes
  const { inFlight, partitions, givenUp, givenUpCount, deliveryCountMax } = detail.deliveries
  // In a queue, some work takes long, and some records need a second delivery.
  const isHeld = asked !== null || partitions.some(({ isAtLimit }) => isAtLimit)
  const isFailing =
    (inFlight[0]?.deliveryCount ?? 0) >= Math.min(failingCount, deliveryCountMax ?? 0)
  const evidence = lagReasons(group, detail)
    .filter(({ kind }) => (kind === 'held' && isHeld) || (kind === 'redelivered' && isFailing))
    .map(({ text }) => text)
  if (evidence.length > 0 && group.members > 0) {
    causes.push({
      ...about,
      kind: 'fails-on-record',
      text: `Group ${group.id} can't finish processing some records: its handler is failing on them or is slow.`,
      evidence,
      command: ['deliveries', group.id],
    })
  }
  const [last] = givenUp
  if (last !== undefined && (asked !== null || last.agoMs < recentMs)) {
    const worker = workerText(last)
    causes.push({
      ...about,
      kind: 'given-up',
      text: `Group ${group.id} has archived ${plural(givenUpCount, 'record')}, which won't be delivered again.`,
      evidence: [
        `The most recent, ${last.topic} ${last.partition}:${last.offset + BigInt(last.count - 1)}, was archived ${timeText(roundedMs(last.agoMs))} ago: ${reasonText(last)}${worker === null ? '' : ` (${worker})`}.`,
        'This command prints the records. Add --send-to TOPIC to send them to a dead-letter topic.',
      ],
      command: ['given-up', group.id],
    })
  }
  return causes
}
