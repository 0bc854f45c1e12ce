/** Finds the intact batches around damage. It trusts no length or offset without a checksum. */
import { int32At } from '../../base/bytes.ts'
import { isIntact } from '../../protocol/batch/integrity.ts'
import * as layout from '../../protocol/batch/layout.ts'
import type { PartitionLog } from '../partition-log.ts'

/** Offsets without an intact batch. `to` is exclusive. */
export interface DamagedRange {
  readonly from: bigint
  readonly to: bigint
  /** The file, and the position in it. */
  readonly place: string
}

export interface Salvaged {
  readonly batches: readonly Uint8Array[]
  readonly damaged: readonly DamagedRange[]
  /** Where the next segment starts, or the log ends. */
  readonly endOffset: bigint
}

/** Reads the segment with this offset, from there to its end. */
export function salvageSegment(log: PartitionLog, offset: bigint): Salvaged {
  const { segments } = log.store
  const index = Math.max(0, segments.indexOf(offset))
  const segment = segments.at(index)!
  const endOffset = segments.at(index + 1)?.baseOffset ?? log.logEndOffset
  const bytes = Buffer.allocUnsafe(segment.size)
  segment.log.read(bytes, 0)
  const batches: Uint8Array[] = []
  const damaged: DamagedRange[] = []
  let from = segment.baseOffset
  let intactTo = 0
  const noteDamage = (position: number, to: bigint) => {
    if (position === intactTo || to <= offset) return
    damaged.push({ from, to, place: `${segment.log.path}, byte ${intactTo}` })
  }
  for (let at = 0; at + layout.headerSize <= bytes.length; ) {
    if (!startsBatch(bytes, at) || layout.baseOffsetOf(bytes, at) >= endOffset) {
      at++
      continue
    }
    noteDamage(at, layout.baseOffsetOf(bytes, at))
    from = layout.lastOffsetOf(bytes, at) + 1n
    intactTo = at + layout.sizeOf(bytes, at)
    if (from > offset) batches.push(bytes.subarray(at, intactTo))
    at = intactTo
  }
  noteDamage(bytes.length, endOffset)
  return { batches, damaged, endOffset }
}

function startsBatch(bytes: Uint8Array, at: number): boolean {
  if (layout.magicOf(bytes, at) !== 2) return false
  const size = layout.sizePrefix + int32At(bytes, at + layout.batchLengthAt)
  return size >= layout.headerSize && size <= bytes.length - at && isIntact(bytes, at)
}
