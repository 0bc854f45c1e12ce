import { murmur3 } from '../../../base/murmur3.ts'

/** With this many keys, the table has 2^25 slots of 28 bytes, which is 940 MB. */
export const keysMax = 25_000_000

const hashWords = 4
/** The hash, then the partition's number plus 1, which is 0 in a free slot, and `lateBit`. */
const slotWords = hashWords + 1
const lateBit = 1 << 30
const loadMax = 0.75
const deleted = -1

type Key = { bytes: Uint8Array; keyStart: number; keyEnd: number }

/**
 * The offset of each key's last record in each partition. As in the log cleaner, a 128-bit hash
 * stands for the key, so long keys need no more memory than short ones. The partition isn't part of
 * the hash, which makes a lookup pass the entries of the same key in other partitions.
 */
export class LatestOffsets {
  size = 0
  /** The keys that are in more than one partition. */
  splitCount = 0
  /** The entries whose last `put` was late. */
  lateCount = 0
  /** Set by each lookup: another partition that has the same key, or −1. */
  otherPartition = -1
  #otherCount = 0
  readonly #hash = new Uint32Array(hashWords)
  #words = new Uint32Array(1024 * slotWords)
  #offsets = new Float64Array(1024)

  /**
   * `partition` is any number from 0 that identifies the partition. Keys of different topics need
   * different seeds. A null `offset` stands for a tombstone.
   */
  put(key: Key, seed: number, partition: number, offset: number | null, isLate = false): void {
    if (this.size >= this.#offsets.length * loadMax) this.#grow()
    const slot = this.#findSlot(key, seed, partition)
    const at = slot * slotWords
    const before = this.#words[at + hashWords]!
    if (before === 0) {
      this.#words.set(this.#hash, at)
      this.size++
      if (this.#otherCount === 1) this.splitCount++
    }
    this.lateCount += Number(isLate) - Number(before >= lateBit)
    this.#words[at + hashWords] = (partition + 1) | (isLate ? lateBit : 0)
    this.#offsets[slot] = offset ?? deleted
  }

  /** Sets `otherPartition`, and returns it. */
  findOtherPartition(key: Key, seed: number, partition: number): number {
    this.#findSlot(key, seed, partition, true)
    return this.otherPartition
  }

  /** The key's slot for this partition, or the next free one if it has none or `passesOwn`. */
  #findSlot(key: Key, seed: number, partition: number, passesOwn = false): number {
    const [hash, words, mask] = [this.#hash, this.#words, this.#offsets.length - 1]
    murmur3(key.bytes, key.keyStart, key.keyEnd, seed, hash)
    this.otherPartition = -1
    this.#otherCount = 0
    for (let slot = hash[0]! & mask; ; slot = (slot + 1) & mask) {
      const at = slot * slotWords
      const owner = (words[at + hashWords]! & ~lateBit) - 1
      if (owner < 0) return slot
      const isSameKey =
        words[at] === hash[0] &&
        words[at + 1] === hash[1] &&
        words[at + 2] === hash[2] &&
        words[at + 3] === hash[3]
      if (!isSameKey) continue
      if (owner !== partition) {
        this.otherPartition = owner
        this.#otherCount++
      } else if (!passesOwn) return slot
    }
  }

  /** For each partition, the offsets of the keys that aren't deleted, in ascending order. */
  listOffsets(partitionCount: number): Float64Array[] {
    const counts = new Array<number>(partitionCount).fill(0)
    const visit = (take: (partition: number, offset: number) => void) => {
      for (let slot = 0; slot < this.#offsets.length; slot++) {
        const partition = (this.#words[slot * slotWords + hashWords]! & ~lateBit) - 1
        if (partition >= 0 && this.#offsets[slot] !== deleted) take(partition, this.#offsets[slot]!)
      }
    }
    visit((partition) => counts[partition]!++)
    const lists = counts.map((count) => new Float64Array(count))
    visit((partition, offset) => {
      lists[partition]![--counts[partition]!] = offset
    })
    return lists.map((list) => list.sort())
  }

  #grow(): void {
    const [oldWords, oldOffsets] = [this.#words, this.#offsets]
    const words = new Uint32Array(2 * oldWords.length)
    const offsets = new Float64Array(2 * oldOffsets.length)
    const mask = offsets.length - 1
    for (let old = 0; old < oldOffsets.length; old++) {
      const from = old * slotWords
      if (oldWords[from + hashWords] === 0) continue
      let slot = oldWords[from]! & mask
      while (words[slot * slotWords + hashWords] !== 0) slot = (slot + 1) & mask
      for (let word = 0; word < slotWords; word++) {
        words[slot * slotWords + word] = oldWords[from + word]!
      }
      offsets[slot] = oldOffsets[old]!
    }
    this.#words = words
    this.#offsets = offsets
  }
}
