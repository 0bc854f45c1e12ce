import type { MetadataCache } from '../metadata-cache.ts'
import type { TopicPartition } from '../topic-partition.ts'

/** The partitions that existed at one moment. A topic that is recreated later counts as new. */
export class KnownPartitions {
  readonly #cache: MetadataCache
  readonly #topics: ReadonlyMap<string, { readonly topicId: string; readonly count: number }>

  constructor(cache: MetadataCache) {
    this.#cache = cache
    this.#topics = new Map(
      [...cache.topics.values()].map(({ name, topicId, partitions }) => [
        name,
        { topicId, count: partitions.length },
      ]),
    )
  }

  has({ topic, partition }: TopicPartition): boolean {
    const known = this.#topics.get(topic)
    if (known === undefined || partition >= known.count) return false
    return known.topicId === this.#cache.topics.get(topic)?.topicId
  }
}
