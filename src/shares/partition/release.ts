/** How records get back from a member that has not accepted them. */
import {
  type ExhaustedRecords,
  failedState,
  joinRanges,
  offsetAt,
  type RecordRange,
  recordStates,
  type ShareLimits,
  type SharePartition,
} from './share-partition.ts'

type DeliveryLimit = Pick<ShareLimits, 'deliveryCountMax' | 'hasDeadLetters'>

/**
 * Makes the records available again. After the last delivery that is allowed, it archives them, and
 * returns them for the group's history.
 */
export function releaseRange(
  partition: SharePartition,
  range: RecordRange,
  limits: DeliveryLimit,
): ExhaustedRecords | null {
  range.next = null
  range.isRejected = false
  if (range.deliveryCount < limits.deliveryCountMax) {
    range.state = recordStates.available
    partition.availableFrom = Math.min(partition.availableFrom, range.first)
    return null
  }
  range.state = failedState(limits)
  return givenUp(partition, range)
}

export function givenUp(partition: SharePartition, range: RecordRange): ExhaustedRecords {
  const { first, last, deliveryCount, memberId } = range
  return {
    firstOffset: offsetAt(partition, first),
    lastOffset: offsetAt(partition, last),
    deliveryCount,
    memberId,
  }
}

/** Releases everything that a member has acquired, because its session has ended. */
export function releaseMember(
  partition: SharePartition,
  memberId: string,
  limits: DeliveryLimit,
  now: number,
): ExhaustedRecords[] {
  return releaseAll(partition, limits, (range) => {
    if (range.memberId !== memberId) return false
    // If an acknowledgement that is being written fails, its records become available at once.
    range.lockedUntil = Math.min(range.lockedUntil, now)
    return true
  })
}

/** Releases the records whose locks have ended. */
export const releaseExpired = (
  partition: SharePartition,
  limits: DeliveryLimit,
  now: number,
): ExhaustedRecords[] => releaseAll(partition, limits, ({ lockedUntil }) => lockedUntil <= now)

function releaseAll(
  partition: SharePartition,
  limits: DeliveryLimit,
  isReleased: (range: RecordRange) => boolean,
): ExhaustedRecords[] {
  const exhausted: ExhaustedRecords[] = []
  let hasReleased = false
  for (const range of partition.ranges) {
    if (range.state !== recordStates.acquired || !isReleased(range) || range.next !== null) continue
    const records = releaseRange(partition, range, limits)
    if (records !== null) exhausted.push(records)
    range.write = partition.write
    hasReleased = true
  }
  if (hasReleased) {
    partition.isChanged = true
    joinRanges(partition)
  }
  return exhausted
}

/** When the next lock ends. Null: no records are acquired. */
export function nextLockEnd({ ranges }: SharePartition): number | null {
  let earliest = Number.POSITIVE_INFINITY
  for (const { state, next, lockedUntil } of ranges) {
    if (state === recordStates.acquired && next === null && lockedUntil < earliest) {
      earliest = lockedUntil
    }
  }
  return earliest === Number.POSITIVE_INFINITY ? null : earliest
}
