/** Follows the keys that a write deletes through its records, and finds those that keep a value. */
import type { KeyIndex } from '../../../base/key-index.ts'
import type { ProducerTopic } from '../../../client/producer.ts'
import { KeyLookup } from '../../../operations/messages/tombstone.ts'
import { spanWidth } from '../../../protocol/batch/spans.ts'
import type { Taken } from '../../../record-input/parts.ts'
import { readPart } from '../../../record-input/stages.ts'
import type { Presentation } from '../../run/invocation.ts'
import { describeKeptKeys, type KeptKey, type SkippedKeys } from './kept-keys.ts'
import type { Job } from './open.ts'

/** What the write has done to a key. */
interface KeyWrites {
  /** Whether its last record in each of these partitions has a value. */
  readonly hasValueIn: Map<number, boolean>
  /** The partition of its last value. */
  valuePartition: number | null
  /** Null if its last record has a value. */
  tombstone: { readonly line: number; readonly partition: number } | null
}

/** Null unless the topic is compacted, or the lookup takes it to be. */
export async function createRouter(job: Job, index: KeyIndex): Promise<TombstoneRouter | null> {
  const { cluster, topic } = job.wait
  const { exists, isCompacted } = await job.readRules()
  // The checks have read the topic's metadata.
  const known = exists ? cluster.cache.topics.get(topic) : undefined
  const partitionCount = known?.partitions.length ?? 0
  const lookup =
    known === undefined
      ? null
      : await KeyLookup.start(cluster, { topic, topicId: known.topicId, partitionCount }, index)
  if (lookup === null && !isCompacted) return null
  return new TombstoneRouter(job, index, lookup, { hasOnePartition: partitionCount === 1 })
}

export class TombstoneRouter {
  readonly #job: Job
  readonly #index: KeyIndex
  /** Null if the topic is new or has one partition, and for a user who may not read it. */
  readonly #lookup: KeyLookup | null
  readonly #hasOnePartition: boolean
  /** By the numbers of the keys, in the order of their first records. */
  readonly #writes = new Map<number, KeyWrites>()
  #skipped: SkippedKeys | null = null

  constructor(
    job: Job,
    index: KeyIndex,
    lookup: KeyLookup | null,
    { hasOnePartition }: { hasOnePartition: boolean },
  ) {
    this.#job = job
    this.#index = index
    this.#lookup = lookup
    this.#hasOnePartition = hasOnePartition
  }

  /** Returns the partitions of the records. The checks have seen the first `checkedCount`. */
  route(
    { slices, partitions: named }: Taken,
    lines: Int32Array,
    { topic, checkedCount }: { topic: ProducerTopic; checkedCount: number },
  ): Int32Array {
    const { source, spans, count } = slices
    const partitions = named?.slice(0, count) ?? new Int32Array(count).fill(-1)
    for (let i = 0, at = 0; i < count; i++, at += spanWidth) {
      if (spans[at]! < 0) continue
      const key = this.#index.find(source, spans[at]!, spans[at + 1]!)
      const hasValue = spans[at + 2]! >= 0
      if (key >= 0) {
        if (partitions[i]! < 0) partitions[i] = this.#choosePartition(key, hasValue, topic)
        this.#noteWrite(key, hasValue, partitions[i]!, lines[i]!)
      } else if (!hasValue && partitions[i]! < 0 && i < checkedCount && this.#lookup !== null) {
        this.#skipped ??= {
          count: 0,
          line: lines[i]!,
          key: Buffer.from(readPart(slices, i, 'key')!),
        }
        this.#skipped.count++
      }
    }
    return partitions
  }

  /**
   * Waits for the rest of the lookup, and warns if a deleted key keeps a value, or may. Resolves with
   * true if a tombstone without a key schema may have deleted nothing: its key had no value, or
   * wasn't looked up because the topic has one partition.
   */
  async report(warn: Presentation['warn']): Promise<boolean> {
    await this.#lookup?.ended
    const kept: KeptKey[] = []
    let mayBeAbsent = false
    for (const [key, { hasValueIn, tombstone }] of this.#writes) {
      if (tombstone === null) continue
      const { partitions: found = [], failure = null } = this.#lookup?.findValues(key) ?? {}
      const isAbsent = this.#lookup !== null && found.length === 0 && failure === null
      // A key with a schema begins with a zero byte.
      mayBeAbsent ||= (isAbsent || this.#hasOnePartition) && this.#index.keys[key]![0] !== 0
      const partitions = [...new Set([...found, ...hasValueIn.keys()])]
        .filter((partition) => hasValueIn.get(partition) ?? true)
        .sort((a, b) => a - b)
      if (partitions.length > 0 || failure !== null)
        kept.push({ key: this.#index.keys[key]!, tombstone, partitions, failure })
    }
    if (kept.length > 0 || this.#skipped !== null)
      warn(...describeKeptKeys(this.#job, kept, this.#skipped))
    return mayBeAbsent
  }

  #choosePartition(key: number, hasValue: boolean, topic: ProducerTopic): number {
    // A value that this write has stored would survive a tombstone in any other partition.
    const route = hasValue
      ? null
      : (this.#writes.get(key)?.valuePartition ?? this.#lookup?.findRoute(key) ?? null)
    // The topic may have been created again with fewer partitions.
    const exists = route !== null && route < topic.partitionCount
    return exists ? route : topic.choosePartition(this.#index.keys[key]!)
  }

  #noteWrite(key: number, hasValue: boolean, partition: number, line: number): void {
    const writes = this.#writes.get(key) ?? {
      hasValueIn: new Map(),
      valuePartition: null,
      tombstone: null,
    }
    this.#writes.set(key, writes)
    writes.hasValueIn.set(partition, hasValue)
    if (hasValue) writes.valuePartition = partition
    writes.tombstone = hasValue ? null : { line, partition }
  }
}
