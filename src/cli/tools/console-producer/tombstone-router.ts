/** Keeps the records of each deleted key in one partition, and notes what a write does to the key. */
import { KeyIndex } from '../../../base/key-index.ts'
import type { ProducerTopic } from '../../../client/producer.ts'
import type { KeyLookup } from '../../../operations/messages/tombstone.ts'
import { spanWidth } from '../../../protocol/batch/spans.ts'
import type { Taken } from '../../../record-input/parts.ts'
import { readPart } from '../../../record-input/stages.ts'
import { type CheckedTombstones, lookedUpKeysMax } from './tombstone-keys.ts'

/** What the write has done to a key. */
export interface KeyWrites {
  /** Whether its last record in each of these partitions has a value. */
  readonly hasValueIn: Map<number, boolean>
  /** Where its last record went. */
  readonly partition: number
  /** The line of its last record. */
  readonly line: number
  /** Whether it has had a tombstone after the checks, other than for a named partition. */
  readonly isLate: boolean
}

/** The tombstones whose keys didn't fit into the lookup, and the first of them. */
export interface SkippedKeys {
  count: number
  readonly key: Buffer
  readonly line: number
}

export class TombstoneRouter {
  /** The keys that the checks have seen, and then those of later tombstones. */
  readonly index: KeyIndex
  /** How many of them the checks have seen. The partitioner places the others. */
  readonly checkedKeyCount: number
  /** Null if the topic is new or has one partition, and for a user who may not read it. */
  readonly lookup: KeyLookup | null
  /** By the numbers of the keys, in the order of their first records. */
  readonly writes = new Map<number, KeyWrites>()
  skipped: SkippedKeys | null = null
  readonly #rewritten: ReadonlySet<number>

  constructor(checked?: CheckedTombstones, lookup: KeyLookup | null = null) {
    this.index = checked?.index ?? new KeyIndex()
    this.checkedKeyCount = this.index.keys.length
    this.lookup = lookup
    this.#rewritten = checked?.rewritten ?? new Set()
  }

  /** Returns the partitions of the records. The checks have seen the first `checkedCount`. */
  route(
    { slices, partitions: named }: Taken,
    lines: Int32Array,
    { topic, checkedCount }: { topic: ProducerTopic; checkedCount: number },
  ): Int32Array {
    const { source, spans, count } = slices
    const { index } = this
    const partitions = named?.slice(0, count) ?? new Int32Array(count).fill(-1)
    for (let i = 0, at = 0; i < count; i++, at += spanWidth) {
      if (spans[at]! < 0) continue
      const hasValue = spans[at + 2]! >= 0
      const needsLookup = !hasValue && partitions[i]! < 0
      const isLate = needsLookup && i >= checkedCount
      if (isLate && index.keys.length < lookedUpKeysMax) index.add(source, spans[at], spans[at + 1])
      const key = index.find(source, spans[at]!, spans[at + 1]!)
      if (key >= 0) {
        if (partitions[i]! < 0) partitions[i] = this.#choosePartition(key, hasValue, topic)
        const known = this.writes.get(key)
        this.writes.set(key, {
          hasValueIn: (known?.hasValueIn ?? new Map()).set(partitions[i]!, hasValue),
          partition: partitions[i]!,
          line: lines[i]!,
          isLate: isLate || known?.isLate === true,
        })
      } else if (needsLookup && index.keys.length === lookedUpKeysMax) {
        this.skipped ??= {
          count: 0,
          line: lines[i]!,
          key: Buffer.from(readPart(slices, i, 'key')!),
        }
        this.skipped.count++
      }
    }
    return partitions
  }

  #choosePartition(key: number, hasValue: boolean, topic: ProducerTopic): number {
    const route = key < this.checkedKeyCount ? this.#findRoute(key, hasValue) : null
    // The topic may have been created again with fewer partitions.
    const exists = route !== null && route < topic.partitionCount
    return exists ? route : topic.choosePartition(this.index.keys[key]!)
  }

  /** Consumers only see the records of a key in their order if they are in one partition. */
  #findRoute(key: number, hasValue: boolean): number | null {
    const previous = this.writes.get(key)?.partition
    const getsValue = hasValue || this.#rewritten.has(key)
    return previous ?? this.lookup?.findRoute(key, { getsValue }) ?? null
  }
}
