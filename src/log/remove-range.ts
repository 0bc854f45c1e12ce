/**
 * Removes a range of records from a log, for a revert. The result is a log that compaction could
 * have left: no offset moves, and an empty batch marks the end of the gap.
 *
 * The segments are replaced as the cleaner does it, so after a crash a log has either all of the
 * range or none of it.
 */
import * as layout from '../protocol/batch/layout.ts'
import { BatchWriter } from '../protocol/batch/writer.ts'
import { appendCleaned, discard, swap } from './cleaner/swap.ts'
import { cleanedSuffix } from './directories/names.ts'
import type { PartitionLog } from './partition-log.ts'
import { ProducerState } from './producers/producer-state.ts'
import * as fields from './segments/batch-fields.ts'
import type { BatchScan } from './segments/batch-scan.ts'
import { checkBatch, checkEnd } from './segments/damage.ts'
import type { Segment } from './segments/segment.ts'

export type OffsetRange = { readonly from: bigint; readonly to: bigint }

/** The producers that wrote before the range, and whether each has a transaction open there. */
export type EarlierProducers = ReadonlyMap<bigint, boolean>

/** What remains of the batches in the range, by their last offset. The others are removed. */
type Remains = Map<bigint, Uint8Array | 'whole'>

export function findEarlierProducers(log: PartitionLog, from: bigint): EarlierProducers {
  // Recovery starts from a snapshot, which also has producers whose batches are gone.
  const snapshot = new ProducerState()
  log.store.snapshots.restore(snapshot, from)
  const producers = new Map(snapshot.active().map(({ producerId }) => [producerId, false]))
  for (const { bytes, at } of scanBatches(log, { from: 0n, to: from })) {
    const producerId = fields.producerIdOf(bytes, at)
    if (producerId < 0n) continue
    producers.set(producerId, layout.isTransactional(bytes, at) && !fields.isControl(bytes, at))
  }
  return producers
}

/** The range must end at a batch boundary. The log must not be being compacted or copied. */
export function removeRange(
  log: PartitionLog,
  range: OffsetRange,
  earlier: EarlierProducers,
): void {
  const { store } = log
  try {
    const remains = planRemains(log, range, earlier)
    if (remains === null) return
    const group = store.segments.from(range.from).filter(({ baseOffset }) => baseOffset < range.to)
    // A start that finds `.cleaned` and `.swap` files together takes the `.swap` for incomplete.
    store.context.disk.syncDirectory(store.folder)
    const cleaned = store.create(group[0]!.baseOffset, cleanedSuffix)
    try {
      copyOthers(log, group, { cleaned, range, remains })
    } catch (error) {
      discard(log, cleaned)
      throw error
    }
    swap(log, cleaned, group)
    // Such a snapshot may have a transaction open whose marker is gone.
    store.snapshots.removeWhere((offset) => offset > range.from && offset < range.to)
  } catch (error) {
    throw store.context.handleDiskError(error)
  }
}

/**
 * Some clients handle a run of empty batches badly, so as few as possible remain. Recovery rebuilds
 * the producers' state from the log, and accepts any sequence from a producer that it doesn't find.
 * So only the earlier producers need their last batch, and the marker of an earlier transaction.
 *
 * Returns null if there is nothing to remove.
 */
function planRemains(
  log: PartitionLog,
  range: OffsetRange,
  earlier: EarlierProducers,
): Remains | null {
  const remains: Remains = new Map()
  const open = new Set([...earlier].flatMap(([producerId, isOpen]) => (isOpen ? producerId : [])))
  const lastOfProducer = new Map<bigint, bigint>()
  let hasRecords = false
  for (const { bytes, at } of scanBatches(log, range)) {
    const lastOffset = fields.lastOffsetOf(bytes, at)
    const producerId = fields.producerIdOf(bytes, at)
    const isControl = fields.isControl(bytes, at)
    if (isControl && open.delete(producerId)) {
      remains.set(lastOffset, 'whole')
      continue
    }
    hasRecords ||= layout.countOf(bytes, at) > 0
    const keepsSequence = !isControl && earlier.has(producerId)
    if (keepsSequence) {
      remains.delete(lastOfProducer.get(producerId) ?? -1n)
      lastOfProducer.set(producerId, lastOffset)
    }
    if (keepsSequence || lastOffset === range.to - 1n) {
      // Outside an earlier transaction the batch must not be transactional: its marker is removed.
      const producer = keepsSequence ? { transactional: open.has(producerId) } : null
      remains.set(lastOffset, buildEmptyBatch(bytes, at, producer))
    }
  }
  return hasRecords ? remains : null
}

function buildEmptyBatch(
  bytes: Uint8Array,
  at: number,
  producer: { transactional: boolean } | null,
): Uint8Array {
  return new BatchWriter(layout.headerSize).build({
    baseOffset: layout.baseOffsetOf(bytes, at),
    lastOffsetDelta: layout.lastOffsetDeltaOf(bytes, at),
    partitionLeaderEpoch: layout.leaderEpochOf(bytes, at),
    baseTimestamp: -1n,
    maxTimestamp: -1n,
    ...(producer && {
      producerId: layout.producerIdOf(bytes, at),
      producerEpoch: layout.producerEpochOf(bytes, at),
      baseSequence: layout.baseSequenceOf(bytes, at),
      transactional: producer.transactional,
    }),
  })
}

type Copy = { readonly cleaned: Segment; readonly range: OffsetRange; readonly remains: Remains }

function copyOthers(
  log: PartitionLog,
  group: readonly Segment[],
  { cleaned, range, remains }: Copy,
): void {
  const findRemains = (lastOffset: bigint) =>
    lastOffset < range.from || lastOffset >= range.to ? 'whole' : remains.get(lastOffset)
  // After a crash, even an empty file tells the start that the old index is out of date.
  cleaned.transactionIndex.create()
  for (const segment of group) {
    const scan = segment.scan({ start: 0, whole: true })
    while (scan.next()) {
      const { bytes, at, size } = scan
      const kept = findRemains(fields.lastOffsetOf(bytes, at))
      if (kept === undefined) continue
      checkBatch(segment, scan)
      const batch = kept === 'whole' ? bytes.subarray(at, at + size) : kept
      appendCleaned(cleaned, batch, log.config.indexIntervalBytes)
    }
    checkEnd(segment, scan)
    // An entry without its marker would make consumers drop the producer's later records.
    for (const aborted of segment.transactionIndex.all()) {
      if (findRemains(aborted.lastOffset) === 'whole') cleaned.transactionIndex.append(aborted)
    }
  }
  cleaned.seal()
  cleaned.syncNow()
  log.store.context.disk.syncDirectory(log.store.folder)
}

/** The headers of the batches that end in the range. */
function* scanBatches({ store }: PartitionLog, { from, to }: OffsetRange): Generator<BatchScan> {
  for (const segment of store.segments.from(from)) {
    const scan = segment.scanTowards(from)
    while (scan.next()) {
      const lastOffset = fields.lastOffsetOf(scan.bytes, scan.at)
      if (lastOffset >= to) return
      if (lastOffset >= from) yield scan
    }
    checkEnd(segment, scan)
  }
}
