/** Keeps the resent records of each deleted key in the partition that has the key's value. */
import { capitalize, plural } from '../../base/format.ts'
import { KeyIndex } from '../../base/key-index.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { ProducerTopic } from '../../client/producer.ts'
import type { Match } from '../../inspect/messages/scan.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { ensureWritable } from './produce.ts'
import { describeMiss, ifCompacted, KeyLookup } from './tombstone.ts'

/** The tombstones for one topic. Call `note` for records, then `lookUp`, and then `route`. */
export class ResentTombstones {
  /** The partitions that have acknowledged a record. */
  readonly delivered = new Set<number>()
  readonly #topic: string
  readonly #index = new KeyIndex()
  /** The numbers of the keys that get a value after a tombstone. */
  readonly #rewritten = new Set<number>()
  /** By key: where its records went, and the source of the last one if that is a tombstone. */
  readonly #writes = new Map<number, { partition: number; tombstone: string | null }>()
  #lookup: KeyLookup | null = null
  #lookedUpCount = 0

  constructor(topic: string) {
    this.#topic = topic
  }

  note(source: string, { bytes, keyStart, keyEnd, valueStart }: Match): void {
    if (keyStart < 0 || source === this.#topic) return
    if (valueStart < 0) this.#index.add(bytes, keyStart, keyEnd)
    else this.#rewritten.add(this.#index.find(bytes, keyStart, keyEnd))
  }

  /** Does nothing unless keys were added since the last call. */
  async lookUp(cluster: Cluster): Promise<void> {
    if (this.#index.keys.length === this.#lookedUpCount) return
    this.#lookedUpCount = this.#index.keys.length
    // The sender reports a topic that can't be written to.
    const target = await ensureWritable(cluster, { topic: this.#topic }).catch(ignoreKafkaError)
    this.#lookup = target && (await KeyLookup.start(cluster, target, this.#index))
    // The lookup may have taken seconds.
    if (this.#lookup !== null) await ensureWritable(cluster, target!)
  }

  /** The record's partition. −1 leaves the choice to the partitioner. */
  route(source: string, match: Match, topic: ProducerTopic): number {
    const { bytes, keyStart, keyEnd, valueStart } = match
    const key = this.#lookup && keyStart >= 0 ? this.#index.find(bytes, keyStart, keyEnd) : -1
    if (key < 0) return -1
    const getsValue = valueStart >= 0 || this.#rewritten.has(key)
    const partition =
      this.#writes.get(key)?.partition ??
      this.#lookup!.findRoute(key, { getsValue }) ??
      topic.choosePartition(this.#index.keys[key]!)
    const tombstone = valueStart < 0 ? `${match.partition}:${match.offset} of ${source}` : null
    this.#writes.set(key, { partition, tombstone })
    return partition
  }

  /** A sentence if deleted keys may keep a value. It waits for the rest of the lookup. */
  async listProblems(): Promise<string[]> {
    await this.#lookup?.ended
    const misses = [...this.#writes].flatMap(([key, { partition, tombstone }]) => {
      if (tombstone === null || this.#lookup === null || !this.delivered.has(partition)) return []
      const { partitions, failure } = this.#lookup.findValues(key)
      const others = partitions.filter((other) => other !== partition)
      const text = describeMiss(this.#topic, partition, { partitions: others, failure })
      return text === null ? [] : { tombstone, text }
    })
    const [first] = misses
    if (first === undefined) return []
    const problem =
      this.#index.keys.length === 1
        ? first.text
        : `${plural(misses.length, 'key')} may keep a value. For record ${first.tombstone}, ${first.text}`
    return [`${capitalize(this.#lookup!.isCompacted ? problem : ifCompacted(problem))}.`]
  }
}
