/** Counts the records that a read has fetched, but for which its filter has no reliable answer. */
import { UserError } from '../../base/user-error.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import type { Direction } from './plan.ts'
import type { Positions, UnsearchedCounts } from './types.ts'

export interface UnsearchedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  /** The error of the registry that has left it undecoded. */
  readonly obstacle: string
}

/** For a read that can't go past the record, because it would commit it or send later ones. */
export const stopAt = ({ topic, partition, offset, obstacle }: UnsearchedRecord): UserError =>
  new UserError(
    `the search is incomplete, because offset ${offset} of partition ${partition} of ${topic} couldn't be decoded: ${obstacle}`,
  )

export const toUnsearched = (
  { topic, partition, cursor }: RecordView,
  obstacle: UnsearchedRecord['obstacle'],
): UnsearchedRecord => ({ topic, partition, offset: cursor.offset(), obstacle })

export class UnsearchedRecords {
  #counts: UnsearchedCounts = {}
  #readAhead: UnsearchedRecord[] = []

  get counts(): UnsearchedCounts {
    return this.#counts
  }

  count({ obstacle }: UnsearchedRecord): void {
    const { count = 0, reason = obstacle } = this.#counts.undecoded ?? {}
    this.#counts = { ...this.#counts, undecoded: { count: count + 1, reason } }
  }

  /**
   * For records that a search has read ahead, sorted by offset. It may reach its limit before
   * them, and the search that continues it then reads them again.
   */
  defer(records: readonly UnsearchedRecord[], direction: Direction): void {
    this.#readAhead = this.#readAhead.concat(direction === 'older' ? records.toReversed() : records)
  }

  /** Counts the deferred records that the search has passed. */
  advance(plan: { readonly direction: Direction; readonly positions: Positions }): void {
    if (this.#readAhead.length === 0) return
    const positions = new Map(plan.positions.map(({ partition, offset }) => [partition, offset]))
    const deferred = this.#readAhead
    this.#readAhead = []
    for (const record of deferred) {
      const isBefore = record.offset < positions.get(record.partition)!
      if (isBefore === (plan.direction === 'newer')) this.count(record)
      else this.#readAhead.push(record)
    }
  }
}
