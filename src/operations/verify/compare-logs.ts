/**
 * Checks that one replica of a partition has every committed record of another. Replication copies
 * batches byte for byte, so they're compared by checksum. A record may only be missing if the
 * topic's retention or compaction explains it.
 */
import { larger } from '../../base/bigint.ts'
import { controlTypeOf } from '../../protocol/batch/control.ts'
import { isIntact } from '../../protocol/batch/integrity.ts'
import {
  baseOffsetOf,
  crcOf,
  isControl,
  isTransactional,
  lastOffsetOf,
  maxTimestampOf,
  producerIdOf,
} from '../../protocol/batch/layout.ts'
import { type BatchRecord, records } from '../../protocol/batch/reader.ts'

export interface ReplicaLog {
  /** Such as `broker 1`. */
  readonly name: string
  readonly startOffset: bigint
  /**
   * The batches from the one with offset `from` to the high watermark. Waits a while for the high
   * watermark to reach `atLeast`.
   */
  read(from: bigint, atLeast: bigint): AsyncIterator<Uint8Array, void>
  measureBytes(): Promise<bigint>
}

/** What the topic's configs on the source allow a broker to remove. Null: no limit. */
export interface Cleanup {
  readonly retentionMs: bigint | null
  readonly retentionBytes: bigint | null
  /** Null if the topic isn't compacted. */
  readonly tombstoneRetentionMs: bigint | null
}

export interface Comparison {
  /** The offsets to compare: `from` inclusive, `to` exclusive. */
  readonly from: bigint
  readonly to: bigint
  readonly cleanup: Cleanup
  readonly nowMs: bigint
}

/** Resolves with the first unexplained difference, or null. */
export async function compareLogs(
  source: ReplicaLog,
  target: ReplicaLog,
  { from, to, cleanup, nowMs }: Comparison,
): Promise<string | null> {
  const { retentionMs, retentionBytes, tombstoneRetentionMs } = cleanup
  const first = larger(from, source.startOffset)
  if (first >= to) return null
  const originals = source.read(first, to)
  const copies = target.read(larger(first, target.startOffset), to)
  const next = async (batches: typeof copies) => (await batches.next()).value ?? null
  const compaction =
    tombstoneRetentionMs === null ? null : new CompactionLedger(nowMs - tombstoneRetentionMs)
  // A broker only deletes a segment by size if the rest still fills the limit.
  const isFull =
    target.startOffset > first &&
    retentionBytes !== null &&
    (await target.measureBytes()) >= retentionBytes

  let copy = await next(copies)
  for (let batch = await next(originals); batch !== null; batch = await next(originals)) {
    const [base, last] = [baseOffsetOf(batch), lastOffsetOf(batch)]
    if (base >= to) break
    const offsets = base === last ? `offset ${base}` : `offsets ${base} to ${last}`
    if (larger(base, first) < target.startOffset) {
      const isExpired = retentionMs !== null && maxTimestampOf(batch) <= nowMs - retentionMs
      if (!isExpired && !isFull && compaction === null) {
        return `${target.name} starts at offset ${target.startOffset}, but ${source.name} has records from offset ${larger(base, first)} that retention doesn't explain`
      }
      if (isExpired || isFull) continue
    }
    // Compaction keeps a batch's offset range, even if it removes records.
    while (copy !== null && lastOffsetOf(copy) < last) {
      compaction?.note(copy, [])
      copy = await next(copies)
    }
    const twin = copy !== null && lastOffsetOf(copy) === last ? copy : null
    if (twin !== null) {
      if (!isIntact(twin)) return `the batch at ${offsets} is corrupt on ${target.name}`
      copy = await next(copies)
      if (crcOf(twin) === crcOf(batch) && baseOffsetOf(twin) === base) {
        compaction?.note(twin, [])
        continue
      }
    }
    const differs = `the batch at ${offsets} differs between ${source.name} and ${target.name}`
    if (compaction === null) {
      return twin === null ? `${target.name} lacks ${offsets} of ${source.name}` : differs
    }
    if (!isIntact(batch)) return `the batch at ${offsets} is corrupt on ${source.name}`
    const kept = new Map([...(twin ? records(twin) : [])].map((record) => [record.offset, record]))
    const missing: BatchRecord[] = []
    for (const record of records(batch)) {
      const other = kept.get(record.offset)
      if (other === undefined) missing.push(record)
      else if (!isSameRecord(record, other)) return differs
    }
    compaction.note(
      batch,
      missing.filter(({ offset }) => offset >= first),
    )
  }
  // The record that replaced a missing one may be newer than the compared range.
  for (; copy !== null && compaction?.firstUnexplained() !== undefined; copy = await next(copies)) {
    compaction.note(copy, [])
  }
  const offset = compaction?.firstUnexplained()
  if (offset === undefined) return null
  return `${target.name} lacks offset ${offset} of ${source.name}, and no later record replaces its key`
}

const isSameBytes = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  one === null || other === null ? one === other : Buffer.compare(one, other) === 0

const isSameRecord = (one: BatchRecord, other: BatchRecord): boolean =>
  one.timestamp === other.timestamp &&
  isSameBytes(one.key, other.key) &&
  isSameBytes(one.value, other.value) &&
  one.headers.length === other.headers.length &&
  one.headers.every(
    ({ key, value }, index) =>
      key === other.headers[index]!.key && isSameBytes(value, other.headers[index]!.value),
  )

type Entry = { readonly key: string; readonly offset: bigint }

/**
 * Tracks the records that the target lacks until something explains them: a later committed record
 * with the same key, or the abort of their transaction.
 */
class CompactionLedger {
  readonly #tombstonesExpireBeforeMs: bigint
  readonly #missing = new Map<string, bigint[]>()
  /** By producer, the records of its open transaction that concern a missing key. */
  readonly #open = new Map<bigint, Entry[]>()

  constructor(tombstonesExpireBeforeMs: bigint) {
    this.#tombstonesExpireBeforeMs = tombstonesExpireBeforeMs
  }

  /** Takes the batches in offset order. `missing`: the batch's records that the target lacks. */
  note(batch: Uint8Array, missing: readonly BatchRecord[]): void {
    if (this.#missing.size === 0 && missing.length === 0) return
    if (isControl(batch)) return this.#endTransaction(batch)
    for (const { key, value, offset, timestamp } of missing) {
      // The cleaner drops records without a key, and tombstones that are old enough.
      if (key === null || (value === null && timestamp <= this.#tombstonesExpireBeforeMs)) continue
      const name = formatKey(key)
      const offsets = this.#missing.get(name)
      if (offsets === undefined) this.#missing.set(name, [offset])
      else offsets.push(offset)
    }
    const producerId = producerIdOf(batch)
    for (const record of records(batch)) {
      if (record.key === null) continue
      const entry = { key: formatKey(record.key), offset: record.offset }
      if (!this.#missing.has(entry.key)) continue
      if (!isTransactional(batch)) this.#explain(entry.key, (offset) => offset < entry.offset)
      else if (this.#open.has(producerId)) this.#open.get(producerId)!.push(entry)
      else this.#open.set(producerId, [entry])
    }
  }

  firstUnexplained(): bigint | undefined {
    return this.#missing.values().next().value?.[0]
  }

  #endTransaction(marker: Uint8Array): void {
    const [record] = records(marker)
    const isAborted = record?.key != null && controlTypeOf(record.key) === 'ABORT'
    const producerId = producerIdOf(marker)
    for (const { key, offset } of this.#open.get(producerId) ?? []) {
      this.#explain(key, (missing) => (isAborted ? missing === offset : missing < offset))
    }
    this.#open.delete(producerId)
  }

  #explain(key: string, isExplained: (offset: bigint) => boolean): void {
    const left = this.#missing.get(key)?.filter((offset) => !isExplained(offset)) ?? []
    if (left.length === 0) this.#missing.delete(key)
    else this.#missing.set(key, left)
  }
}

const formatKey = (key: Uint8Array): string =>
  Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')
