/** Compares the batches that the replicas of one partition have returned for the same offset. */
import * as layout from '../../../protocol/batch/layout.ts'

export type Fetched = {
  readonly replica: number
  /** −1 if the replica has not answered. */
  readonly highWatermark: bigint
  readonly records: Uint8Array
}

export type Comparison = {
  /** The offset after the last batch that all replicas have. */
  readonly next: bigint
  /** Kafka's texts, which follow the name of the partition. */
  readonly differences: readonly string[]
  /** The batches end at different offsets, so that nothing behind them can be compared. */
  readonly hasDiverged: boolean
}

export function compareReplicas(offset: bigint, replicas: readonly Fetched[]): Comparison {
  const [first = [], ...others] = replicas.map(committedBatches)
  const differences: string[] = []
  let next = offset
  for (const [index, one] of first.entries()) {
    const beside = others.map((batches) => batches[index])
    if (!beside.every((batch) => batch !== undefined)) break
    for (const other of beside) {
      if (other.lastOffset !== one.lastOffset) {
        differences.push(
          `: replica ${one.replica}'s offset ${one.lastOffset} doesn't match replica ${other.replica}'s offset ${other.lastOffset}`,
        )
        return { next, differences, hasDiverged: true }
      }
      if (other.crc === one.crc) continue
      differences.push(
        ` has unmatched checksum at offset ${one.lastOffset}; replica ${one.replica}'s checksum ${one.crc}; replica ${other.replica}'s checksum ${other.crc}`,
      )
    }
    next = one.lastOffset + 1n
  }
  return { next, differences, hasDiverged: false }
}

function committedBatches({ replica, highWatermark, records }: Fetched) {
  return Array.from(layout.batches(records), (at) => {
    // A message of the older formats has its last offset first, and its checksum next to its size.
    const isLegacy = layout.magicOf(records, at) < 2
    const lastOffset = (isLegacy ? layout.baseOffsetOf : layout.lastOffsetOf)(records, at)
    const crc = (isLegacy ? layout.leaderEpochOf : layout.crcOf)(records, at) >>> 0
    return { replica, lastOffset, crc }
  }).filter(({ lastOffset }) => lastOffset < highWatermark)
}
