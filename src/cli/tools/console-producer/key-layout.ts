/** Notices keys that may end up in two partitions, because clients hash them differently. */
import { plural } from '../../../base/format.ts'
import { partitionByCrc32 } from '../../../base/key-hashes.ts'
import { partitionForKey } from '../../../base/murmur2.ts'
import { findKeyPartition } from '../../../client/producer/key-partition.ts'
import type { ProducerSettings } from '../../../client/producer/settings.ts'
import { type Slices, spanWidth } from '../../../protocol/batch/spans.ts'

const shownKeyBytes = 40

type Target = {
  readonly topic: string
  /** Whether the topic is known to have no records yet. */
  readonly isEmpty: boolean
  readonly settings: ProducerSettings
  readonly warn: (message: string, hint: string) => void
}

/** Prints the warning once. */
export class KeyLayoutWarning {
  readonly #target: Target
  #isWarned = false

  constructor(target: Target) {
    this.#target = target
  }

  /** `partitions` are those that the input names. */
  note(slices: Slices, partitions: Int32Array | null, partitionCount: number): void {
    if (partitions === null) return
    const { source, spans, count } = slices
    const { topic, isEmpty, settings, warn } = this.#target
    for (let i = 0; i < count && !this.#isWarned && partitionCount > 1; i++) {
      const start = spans[i * spanWidth]!
      // A tombstone belongs wherever its key has a value.
      if (start < 0 || partitions[i]! < 0 || spans[i * spanWidth + 2]! < 0) continue
      const end = spans[i * spanWidth + 1]!
      const usual = findKeyPartition(settings, partitionCount, source, start, end)
      if (usual === null || usual === partitions[i]) continue
      const key = source.subarray(start, end)
      // An empty topic may as well get the layout of librdkafka or Java.
      const fits = (hash: typeof partitionByCrc32) => hash(key, partitionCount) === partitions[i]
      if (isEmpty && [partitionByCrc32, partitionForKey].some(fits)) continue
      this.#isWarned = true
      const shown = JSON.stringify(Buffer.from(key.subarray(0, shownKeyBytes)).toString())
      const [hash, condition] = settings.partitioner
        ? ['your partitioner', 'hash keys in the same way']
        : ["Java's hash", "use Java's hash, which librdkafka (kcat) and Sarama don't by default"]
      warn(
        `the input puts the key ${shown} into partition ${partitions[i]}, but it belongs in partition ${usual} of ${topic}, which has ${plural(partitionCount, 'partition')}, according to ${hash}`,
        `A key in two partitions breaks ordering and compaction. Add --partition -1 only if the topic's producers ${condition}.`,
      )
    }
  }
}
