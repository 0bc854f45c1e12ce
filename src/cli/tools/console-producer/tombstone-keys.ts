/** Collects the keys of the tombstones that the checks see, so that one lookup serves them all. */
import { KeyIndex } from '../../../base/key-index.ts'
import { spanWidth } from '../../../protocol/batch/spans.ts'
import type { Taken } from '../../../record-input/parts.ts'
import { follows } from '../../run/own-command-rules.ts'
import type { Job } from './open.ts'

export const lookedUpKeysMax = 100_000

/** `console-producer` only looks up a tombstone in its arguments, which Kafka's tool doesn't take. */
export const looksUpKeys = ({ plan, invocation }: Job): boolean =>
  plan.partition === undefined &&
  (plan.input.origin === 'argument' || follows('findDeletedKeys', invocation.machine))

/** The index of the next tombstone that has a key and no partition, or the number of records. */
export function findTombstone(
  { slices: { spans, count }, partitions }: Taken,
  from: number,
): number {
  for (let i = from; i < count; i++) {
    const at = i * spanWidth
    if (spans[at + 2]! < 0 && spans[at]! >= 0 && (partitions?.[i] ?? -1) < 0) return i
  }
  return count
}

export class CheckedTombstones {
  /** Null until the first tombstone. */
  index: KeyIndex | null = null
  /** The numbers of the keys that have a value after a tombstone. */
  readonly rewritten = new Set<number>()
  /** The number of records that were examined, with or without a value. */
  recordCount = 0

  take(taken: Taken): void {
    const { source, spans, count } = taken.slices
    this.recordCount += count
    let next = findTombstone(taken, 0)
    for (let i = this.index === null ? next : 0; i < count; i++) {
      const at = i * spanWidth
      this.index ??= new KeyIndex()
      if (i === next) {
        if (this.index.keys.length < lookedUpKeysMax)
          this.index.add(source, spans[at], spans[at + 1])
        next = findTombstone(taken, i + 1)
      } else if (spans[at]! >= 0 && spans[at + 2]! >= 0) {
        const key = this.index.find(source, spans[at]!, spans[at + 1]!)
        if (key >= 0) this.rewritten.add(key)
      }
    }
  }

  /** The same tombstones with their present keys. */
  retake(records: Iterable<Taken>): CheckedTombstones {
    if (this.index === null) return this
    const again = new CheckedTombstones()
    for (const taken of records) again.take(taken)
    return again
  }
}
