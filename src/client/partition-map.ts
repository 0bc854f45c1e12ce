import type { TopicPartition } from './topic-partition.ts'

/** A map by partition for hot loops, where building a `keyOf` string per lookup is too slow. */
export class PartitionMap<T> {
  readonly #topics = new Map<string, Map<number, T>>()

  get({ topic, partition }: TopicPartition): T | undefined {
    return this.#topics.get(topic)?.get(partition)
  }

  set({ topic, partition }: TopicPartition, value: T): void {
    const partitions = this.#topics.get(topic)
    if (partitions === undefined) this.#topics.set(topic, new Map([[partition, value]]))
    else partitions.set(partition, value)
  }

  values(): T[] {
    return [...this.#topics.values()].flatMap((partitions) => [...partitions.values()])
  }
}

/** Merges the lists without duplicates. */
export function distinctPartitions(lists: Iterable<readonly TopicPartition[]>): TopicPartition[] {
  const found = new PartitionMap<TopicPartition>()
  for (const list of lists) {
    for (const at of list) {
      if (found.get(at) === undefined) found.set(at, { topic: at.topic, partition: at.partition })
    }
  }
  return found.values()
}
