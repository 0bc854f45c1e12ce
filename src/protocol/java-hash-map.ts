import { javaHashCode } from './names.ts'

/**
 * Sorts keys as a Java HashMap iterates over them: by bucket, and by insertion within a bucket.
 * Kafka's tools print maps in this order, for example the topics and configs of `--describe`.
 */
export function javaHashMapOrder<T>(
  items: readonly T[],
  {
    hash = (item) => javaHashCode(String(item)),
    capacity = 16,
  }: { hash?: (item: T) => number; capacity?: number } = {},
): T[] {
  const size = tableSize(items.length, capacity)
  // Sort by one number that combines the bucket and the position in it. With ten thousand topics, a
  // comparison function would take longer than the broker needs for its answer.
  const { length } = items
  const places = new Float64Array(length)
  for (let index = 0; index < length; index++) {
    places[index] = (spread(hash(items[index]!)) & (size - 1)) * length + index
  }
  places.sort()
  return items.map((_, index) => items[places[index]! % length]!)
}

/**
 * Mixes the upper half into the lower one, because the table uses only the low bits. Scala does the
 * same.
 */
export function spread(hash: number): number {
  return hash ^ (hash >>> 16)
}

// A table starts with the requested number of buckets, rounded up to a power of two. It doubles
// when it is more than three quarters full.
function tableSize(count: number, capacity: number): number {
  let size = 1
  while (size < capacity) size *= 2
  while (count > Math.floor(size * 0.75)) size *= 2
  return size
}

/** TopicPartition.hashCode of Kafka's client. */
export function topicPartitionHash(at: {
  readonly topic: string
  readonly partition: number
}): number {
  return (Math.imul(31, 31 + at.partition) + javaHashCode(at.topic)) | 0
}

const goldenRatio = 0x9e3779b97f4a7c15n

/**
 * Sorts items as Kafka's TimelineHashMap holds them. It takes the slot from the highest bits of a
 * Fibonacci hash, so the order of the slots doesn't depend on the size of the table.
 */
export function sortLikeTimelineMap<T>(items: readonly T[], getKey: (item: T) => string): T[] {
  const hash = (item: T) => BigInt.asUintN(64, BigInt(javaHashCode(getKey(item))) * goldenRatio)
  return items
    .map((item) => ({ item, place: Number(hash(item)) }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item)
}
