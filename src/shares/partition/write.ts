/**
 * What goes into the share state, and what follows when it is written. There is one write at a
 * time, so that no older state overwrites a newer one. Changes that come meanwhile share the next
 * write.
 */
import { givenUp, releaseRange } from './release.ts'
import {
  advanceStart,
  type ExhaustedRecords,
  failedState,
  isFinalState,
  joinRanges,
  offsetAt,
  type RecordRange,
  type RecordState,
  recordStates,
  type ShareLimits,
  type SharePartition,
  type StoredBatch,
} from './share-partition.ts'

export interface ShareWrite {
  readonly number: number
  readonly startOffset: bigint
  /** The number of records after the start that the group is done with. */
  readonly deliveryCompleteCount: number
  readonly batches: readonly StoredBatch[]
}

/** Begins the next write. Null: nothing has changed, or the previous write has not ended. */
export function beginWrite(partition: SharePartition, limits: ShareLimits): ShareWrite | null {
  if (!partition.isChanged || partition.isWriting) return null
  const number = partition.write++
  partition.isChanged = false
  partition.isWriting = true
  const batches: { -readonly [K in keyof StoredBatch]: StoredBatch[K] }[] = []
  let deliveryCompleteCount = 0
  for (const range of partition.ranges) {
    const { state: deliveryState, deliveryCount } = storedAs(range, limits)
    if (isFinalState(deliveryState)) {
      deliveryCompleteCount += range.last - range.first + 1
    }
    if (range.write !== number) continue
    const firstOffset = offsetAt(partition, range.first)
    const lastOffset = offsetAt(partition, range.last)
    const before = batches.at(-1)
    const isNext =
      before?.lastOffset === firstOffset - 1n &&
      before.deliveryState === deliveryState &&
      before.deliveryCount === deliveryCount
    if (isNext) before.lastOffset = lastOffset
    else batches.push({ firstOffset, lastOffset, deliveryState, deliveryCount })
  }
  return {
    number,
    startOffset: offsetAt(partition, partition.start),
    deliveryCompleteCount,
    batches,
  }
}

/**
 * A delivery is only stored when it has ended. So acquired records are stored as they were before.
 */
function storedAs(
  { state, next, deliveryCount }: RecordRange,
  limits: ShareLimits,
): { state: RecordState; deliveryCount: number } {
  if (state === recordStates.acquired && next === null) {
    return { state: recordStates.available, deliveryCount: deliveryCount - 1 }
  }
  const isExhausted = next === recordStates.available && deliveryCount >= limits.deliveryCountMax
  return { state: isExhausted ? failedState(limits) : (next ?? state), deliveryCount }
}

/**
 * Ends a write. If it has failed, acknowledged records are acquired again, or available if their
 * lock has ended meanwhile. Records whose lock had ended before stay as they are, and the next
 * write has them again.
 */
export function endWrite(
  partition: SharePartition,
  { number, hasFailed }: { number: number; hasFailed: boolean },
  limits: ShareLimits,
  now: number,
): ExhaustedRecords[] {
  partition.isWriting = false
  const exhausted: ExhaustedRecords[] = []
  const release = (range: RecordRange) => {
    const records = releaseRange(partition, range, limits)
    if (records !== null) exhausted.push(records)
  }
  for (const range of partition.ranges) {
    if (range.write !== number) continue
    const { next } = range
    range.write = 0
    if (!hasFailed) {
      if (next === recordStates.available) release(range)
      else if (next !== null) {
        range.state = next
        range.next = null
        if (range.isRejected) exhausted.push({ ...givenUp(partition, range), isRejected: true })
      }
    } else if (next === null) {
      range.write = partition.write
      // It holds the start back, and at the limit of records nothing else would cause a write.
      if (range.state >= recordStates.archiving) partition.isChanged = true
    } else {
      range.next = null
      if (range.lockedUntil > now) continue
      release(range)
      range.write = partition.write
      partition.isChanged = true
    }
  }
  advanceStart(partition)
  joinRanges(partition)
  return exhausted
}
