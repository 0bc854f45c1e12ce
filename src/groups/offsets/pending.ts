/**
 * Offsets of transactions that have not ended (KIP-98). They take effect when the transaction
 * commits, unless a later commit of the same partition took effect before.
 */
import { applyOffset, type CommittedOffset, type Offsets } from './offsets.ts'

interface Pending {
  readonly value: CommittedOffset
  /** Increases with every pending offset of the group. */
  readonly order: number
  /** A later commit has taken effect. */
  isSuperseded: boolean
}

interface Place {
  readonly topic: string
  readonly partition: number
}

export class PendingOffsets {
  #byProducer = new Map<bigint, Map<string, Map<number, Pending>>>()
  #order = 0

  get isEmpty(): boolean {
    return this.#byProducer.size === 0
  }

  copy(): PendingOffsets {
    const copy = new PendingOffsets()
    copy.#byProducer = structuredClone(this.#byProducer)
    copy.#order = this.#order
    return copy
  }

  has(topic: string, partition: number): boolean {
    for (const topics of this.#byProducer.values()) {
      if (topics.get(topic)?.has(partition)) return true
    }
    return false
  }

  hasTopic(topic: string): boolean {
    for (const topics of this.#byProducer.values()) if (topics.has(topic)) return true
    return false
  }

  partitionsOf(topic: string): Set<number> {
    const found = new Set<number>()
    for (const topics of this.#byProducer.values()) {
      for (const partition of topics.get(topic)?.keys() ?? []) found.add(partition)
    }
    return found
  }

  /** One offset for each producer that has committed the partition. */
  offsetsOf(topic: string, partition: number): CommittedOffset[] {
    return [...this.#byProducer.values()].flatMap(
      (topics) => topics.get(topic)?.get(partition)?.value ?? [],
    )
  }

  topics(): string[] {
    return [...new Set([...this.#byProducer.values()].flatMap((each) => [...each.keys()]))]
  }

  add(producerId: bigint, { topic, partition }: Place, value: CommittedOffset): void {
    const topics = this.#byProducer.get(producerId) ?? new Map<string, Map<number, Pending>>()
    this.#byProducer.set(producerId, topics)
    const partitions = topics.get(topic) ?? new Map<number, Pending>()
    topics.set(topic, partitions)
    partitions.set(partition, { value, order: this.#order++, isSuperseded: false })
  }

  /** Called for a commit without a transaction, which takes effect at once. */
  supersede(place: Place): void {
    this.#supersedeUpTo(place, this.#order)
  }

  /** Deleting a committed offset also deletes the pending offsets of the partition. */
  delete({ topic, partition }: Place): void {
    for (const [producerId, topics] of this.#byProducer) {
      topics.get(topic)?.delete(partition)
      if (topics.get(topic)?.size === 0) topics.delete(topic)
      if (topics.size === 0) this.#byProducer.delete(producerId)
    }
  }

  /** Applies or drops the offsets of a transaction that has ended. */
  end(producerId: bigint, offsets: Offsets, { committed }: { committed: boolean }): void {
    const topics = this.#byProducer.get(producerId)
    this.#byProducer.delete(producerId)
    if (topics === undefined || !committed) return
    for (const [topic, partitions] of topics) {
      for (const [partition, { value, order, isSuperseded }] of partitions) {
        if (isSuperseded) continue
        applyOffset(offsets, { topic, partition }, value)
        this.#supersedeUpTo({ topic, partition }, order)
      }
    }
  }

  #supersedeUpTo({ topic, partition }: Place, order: number): void {
    for (const topics of this.#byProducer.values()) {
      const pending = topics.get(topic)?.get(partition)
      if (pending !== undefined && pending.order < order) pending.isSuperseded = true
    }
  }
}
