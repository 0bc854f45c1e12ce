/**
 * Records that wait for their dead letters (KIP-1191). They hold the start offset back, so a new
 * leader finds them in the share state and writes their dead letters again.
 */
import { givenUp } from './release.ts'
import {
  type ExhaustedRecords,
  recordStates,
  relativeTo,
  type ShareLimits,
  type SharePartition,
  splitAt,
} from './share-partition.ts'

/** The records whose state is stored. Before that, a new leader could deliver them again. */
export function listArchiving(
  partition: SharePartition,
  { deliveryCountMax }: ShareLimits,
): ExhaustedRecords[] {
  return partition.ranges
    .filter(({ state, write }) => state === recordStates.archiving && write === 0)
    .map((range) => {
      // The share state doesn't have the reason, so after a load only the count can tell.
      const isRejected = range.isRejected || range.deliveryCount < deliveryCountMax
      return { ...givenUp(partition, range), ...(isRejected && { isRejected }) }
    })
}

/** The dead letters of these records are written, or can't be. */
export function endArchiving(partition: SharePartition, ended: readonly ExhaustedRecords[]): void {
  for (const { firstOffset, lastOffset } of ended) {
    // The log may have deleted some of the records in the meantime.
    const start = splitAt(partition, relativeTo(partition, firstOffset))
    const end = splitAt(partition, relativeTo(partition, lastOffset) + 1)
    for (const range of partition.ranges.slice(start, end)) {
      range.state = recordStates.archived
      range.write = partition.write
      partition.isChanged = true
    }
  }
}
