import { smaller } from '../base/bigint.ts'
import { int32At } from '../base/bytes.ts'
import { sizePrefix } from '../protocol/batch/layout.ts'
import { lastOffsetOf } from './segments/batch-fields.ts'
import type { Segments } from './segments/segments.ts'

/**
 * An entry of `abortedTransactions` in a Fetch response. The consumer drops this producer's records
 * from the offset on, up to its next marker.
 */
export interface AbortedRange {
  readonly producerId: bigint
  readonly firstOffset: bigint
}

/**
 * The aborted transactions that have records in `bytes`, which were read at `offset`. A
 * `read_committed` consumer leaves these records out.
 */
export function abortedTransactions(
  segments: Segments,
  { offset, bytes, upTo }: { offset: bigint; bytes: Uint8Array; upTo: bigint },
): AbortedRange[] {
  const end = endOf(bytes)
  if (end === null) return []
  const limit = smaller(end, upTo)
  const found: AbortedRange[] = []
  for (const segment of segments.from(offset)) {
    for (const aborted of segment.transactionIndex.all(offset)) {
      const { producerId, firstOffset, lastStableOffset } = aborted
      if (firstOffset < limit) found.push({ producerId, firstOffset })
      // Transactions that ended later started after the limit.
      if (lastStableOffset >= limit) return found
    }
  }
  return found
}

/** The offset after the last batch. */
function endOf(bytes: Uint8Array): bigint | null {
  let last = -1
  for (let at = 0; at < bytes.length; at += sizePrefix + int32At(bytes, at + 8)) last = at
  return last < 0 ? null : lastOffsetOf(bytes, last) + 1n
}
