/** The current values of some keys in a compacted topic, which an old record must not replace. */

import { createHash } from 'node:crypto'
import { larger } from '../../base/bigint.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { RecordRun } from '../../client/consumer/record-run.ts'
import { Consumer } from '../../client/consumer.ts'
import { readOffsets, readRange } from '../../client/read-committed.ts'
import { visitRange } from '../../client/read-range.ts'
import { findHeaderText } from '../../inspect/messages/dead-letter-formats.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { clockSkewMsMax, type Letter, sourceHeader } from './letters.ts'
import type { Target } from './targets.ts'

/** A key's last record in one partition. */
type Current = {
  readonly partition: number
  readonly offset: bigint
  readonly timestamp: bigint
  readonly valueDigest: string | null
  /** Set if a redrive wrote it. */
  readonly source: string | null
}

export const encodeKey = (key: Uint8Array): string => Buffer.from(key).toString('latin1')

const digest = (value: Uint8Array | null) =>
  value && createHash('sha256').update(value).digest('base64')

export class CurrentValues {
  readonly #cluster: Cluster
  readonly #target: Target
  readonly #keys: ReadonlySet<string>
  readonly #committed = new Map<string, Current[]>()
  /** The records from the first open transaction on, which may yet be committed. */
  readonly #unstable = new Map<string, Current[]>()
  #starts = new Map<number, bigint>()
  readonly #positions = new Map<number, bigint>()

  constructor(cluster: Cluster, target: Target, keys: ReadonlySet<string>) {
    this.#cluster = cluster
    this.#target = target
    this.#keys = keys
  }

  /** Reads the records that were written since the last call. */
  async catchUp(): Promise<void> {
    const cluster = this.#cluster
    const { topic, topicId, partitionCount } = this.#target
    const all = { topic, partitions: Array.from({ length: partitionCount }, (_, index) => index) }
    this.#starts = await readOffsets(cluster, all, 'earliest')
    const stableEnds = await readOffsets(cluster, all, 'latest', 'read_committed')
    const ends = await readOffsets(cluster, all, 'latest', 'read_uncommitted')
    this.#unstable.clear()
    for (const [partition, stableEnd] of stableEnds) {
      const start = larger(this.#positions.get(partition) ?? 0n, this.#starts.get(partition)!)
      if (start < stableEnd) {
        await readRange(cluster, { topic, topicId, partition, start, end: stableEnd }, (run) =>
          this.#note(this.#committed, run),
        )
      }
      this.#positions.set(partition, stableEnd)
      const end = ends.get(partition)!
      if (stableEnd >= end) continue
      const consumer = new Consumer(cluster, {
        enableAutoCommit: false,
        autoOffsetReset: 'earliest',
        allowAutoCreateTopics: false,
        fetchMaxWaitMs: 10,
        onDeletion: 'stay',
      })
      await visitRange(consumer, { topic, topicId, partition, start: stableEnd, end }, (run) =>
        this.#note(this.#unstable, run),
      )
    }
  }

  /**
   * Whether the letter's key was in the topic and no longer is. Compaction only removes a key after
   * a tombstone. `isFromTarget`: the letter names this topic as its origin.
   */
  isDeleted(letter: Letter, isFromTarget: boolean): boolean {
    if (letter.value === null || this.#list(letter).length > 0) return false
    const hasOffset = (letter.failure?.origin?.offset ?? null) !== null
    return hasOffset ? this.#findOriginal(letter) !== null : isFromTarget
  }

  /** Whether the key's value is, or may be, newer than the letter's. */
  hasNewer(letter: Letter): boolean {
    const records = this.#list(letter)
    const place = this.#findOriginal(letter)
    const original = records.find(
      ({ partition, offset, timestamp, valueDigest }) =>
        partition === place?.partition &&
        offset === place.offset &&
        // After the topic is recreated, the same offset holds a later record.
        (timestamp <= letter.timestamp + clockSkewMsMax || valueDigest === digest(letter.value)),
    )
    return records.some((current) => {
      if (current === original) return false
      const sourceOffset = findSourceOffset(current, letter)
      // An attempt to send this very letter, which is being aborted.
      if (sourceOffset === letter.offset) return false
      if (current.partition === place?.partition && current.offset > place.offset) return true
      if (original !== undefined) return current.timestamp >= original.timestamp
      if (sourceOffset !== null) return sourceOffset > letter.offset
      // The order is unknown, so only the same value is safe to write.
      return current.valueDigest !== digest(letter.value)
    })
  }

  #list(letter: Letter): Current[] {
    const key = encodeKey(letter.key!)
    return [...(this.#committed.get(key) ?? []), ...(this.#unstable.get(key) ?? [])]
  }

  /** Null unless the letter names an offset that the target's log still covers. */
  #findOriginal({ failure }: Letter): { partition: number; offset: bigint } | null {
    if (failure?.origin?.topic !== this.#target.topic) return null
    const { partition, offset } = failure.origin
    if (partition === null || offset === null || !this.#starts.has(partition)) return null
    const isCovered =
      offset >= this.#starts.get(partition)! && offset < this.#positions.get(partition)!
    return isCovered ? { partition, offset } : null
  }

  #note(records: Map<string, Current[]>, run: RecordRun): true {
    const { cursor, partition } = run
    const bytes = recordKey(cursor)
    const key = bytes && encodeKey(bytes)
    if (key === null || !this.#keys.has(key)) return true
    const others = records.get(key)?.filter((current) => current.partition !== partition) ?? []
    const current = {
      partition,
      offset: run.offset(),
      timestamp: run.timestamp(),
      valueDigest: digest(recordValue(cursor)),
      source: findHeaderText(recordHeaders(cursor), sourceHeader),
    }
    records.set(key, [...others, current])
    return true
  }
}

/** The offset of the record's dead letter, if that is in the same partition as this one. */
function findSourceOffset({ source }: Current, { topic, partition }: Letter): bigint | null {
  const [, place, offset] = /^(.*):(\d+)$/.exec(source ?? '') ?? []
  return place === `${topic}:${partition}` ? BigInt(offset!) : null
}
