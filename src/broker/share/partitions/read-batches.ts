/** Reads batches of the log for a share partition, and keeps those that a member has acquired. */
import type { AbortedRange } from '../../../log/aborted.ts'
import type { PartitionLog } from '../../../log/partition-log.ts'
import type { ReadOptions } from '../../../log/read.ts'
import { isControl, lastOffsetOf, producerIdOf } from '../../../log/segments/batch-fields.ts'
import { baseOffsetOf, isTransactional, magicOf, sizeOf } from '../../../protocol/batch/layout.ts'
import type { OffsetRange, ReadBatches } from '../../../shares/partition/acquire.ts'

export interface LogBatches extends ReadBatches {
  readonly bytes: Uint8Array
}

export function readLogBatches(
  log: PartitionLog,
  offset: bigint,
  options: ReadOptions & { readonly isReadCommitted: boolean },
): LogBatches {
  const { bytes } = log.read(offset, options)
  const lastOffsets: bigint[] = []
  const markers: OffsetRange[] = []
  for (let at = 0; at < bytes.length; at += sizeOf(bytes, at)) {
    const lastOffset = lastOffsetOf(bytes, at)
    lastOffsets.push(lastOffset)
    if (magicOf(bytes, at) >= 2 && isControl(bytes, at))
      markers.push({ firstOffset: baseOffsetOf(bytes, at), lastOffset })
  }
  const aborted = options.isReadCommitted
    ? abortedBatches(bytes, log.abortedTransactions(offset, bytes, options.upTo))
    : []
  const firstOffset = bytes.length === 0 ? offset : firstOffsetOf(bytes, 0)
  return { bytes, firstOffset, lastOffsets, undeliverable: [...aborted, ...markers] }
}

/** A compressed message of the old formats only says where it ends. */
const firstOffsetOf = (bytes: Uint8Array, at: number): bigint =>
  magicOf(bytes, at) < 2 ? 0n : baseOffsetOf(bytes, at)

function abortedBatches(bytes: Uint8Array, transactions: readonly AbortedRange[]): OffsetRange[] {
  const found: OffsetRange[] = []
  if (transactions.length === 0) return found
  const latestFirst = transactions.toSorted((a, b) => Number(b.firstOffset - a.firstOffset))
  const aborting = new Set<bigint>()
  for (let at = 0; at < bytes.length; at += sizeOf(bytes, at)) {
    if (magicOf(bytes, at) < 2 || !isTransactional(bytes, at)) continue
    const lastOffset = lastOffsetOf(bytes, at)
    while (latestFirst.length > 0 && latestFirst.at(-1)!.firstOffset <= lastOffset) {
      aborting.add(latestFirst.pop()!.producerId)
    }
    const producerId = producerIdOf(bytes, at)
    if (isControl(bytes, at)) aborting.delete(producerId)
    else if (aborting.has(producerId)) {
      found.push({ firstOffset: baseOffsetOf(bytes, at), lastOffset })
    }
  }
  return found
}

/** Moves the batches that have acquired records to the front of the bytes, and returns them. */
export function acquiredBatches(
  { bytes, lastOffsets }: LogBatches,
  acquired: readonly OffsetRange[],
): Uint8Array {
  let end = 0
  let at = 0
  let index = 0
  for (const lastOffset of lastOffsets) {
    const size = sizeOf(bytes, at)
    const firstOffset = firstOffsetOf(bytes, at)
    while (index < acquired.length && acquired[index]!.lastOffset < firstOffset) index++
    if (index === acquired.length) break
    if (acquired[index]!.firstOffset <= lastOffset) {
      if (end < at) bytes.copyWithin(end, at, at + size)
      end += size
    }
    at += size
  }
  return bytes.subarray(0, end)
}
