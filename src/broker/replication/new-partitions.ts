/**
 * Decides whether a producer must start at sequence 0. A new partition may refuse its first batch
 * and accept the second, and the first is then out of order for ever (KAFKA-15591).
 *
 * A producer that has written to an earlier log of that name continues its sequence, and may treat
 * a refusal as fatal. So the rule only applies if this broker can exclude such a log.
 */
import type { MetadataImage } from '../../metadata/image.ts'
import type { HostedReplica } from './hosted-replica.ts'

/** After more deletions, the existing producers are exempt instead of the names. */
const deletedTopicsMax = 10_000

export class NewPartitions {
  readonly #image: () => MetadataImage
  /** `#deletedTopics` has every topic that was deleted since this ID could be issued. */
  #firstProducerId = 0n
  readonly #deletedTopics = new Set<string>()

  constructor(image: () => MetadataImage) {
    this.#image = image
  }

  /** Call this when the broker may have missed changes: at its start, and after a snapshot. */
  forgetHistory(): void {
    this.#firstProducerId = this.#image().nextProducerId
    this.#deletedTopics.clear()
  }

  noteDeleted(topic: string): void {
    this.#deletedTopics.add(topic)
    if (this.#deletedTopics.size > deletedTopicsMax) this.forgetHistory()
  }

  /** Whether the partition has never held a record while this producer existed. */
  isNewTo(producerId: bigint, { log, mayHaveHeldRecords }: HostedReplica): boolean {
    if (log.logEndOffset > 0n || mayHaveHeldRecords) return false
    const { topicsByName, nextProducerId } = this.#image()
    // An ID that hasn't been issued yet comes from an earlier cluster at this address.
    if (producerId < this.#firstProducerId || producerId >= nextProducerId) return false
    const partition = topicsByName.get(log.topic)?.partitions[log.partition]
    const wasEmptied = partition?.rollbacks?.length || partition?.lossyElection
    return !wasEmptied && !this.#deletedTopics.has(log.topic)
  }
}
