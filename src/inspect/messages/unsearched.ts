/** Counts the records that a read has fetched, but for which its filter has no reliable answer. */
import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import { describeIncomparable, type Unanswered } from '../../record-json/where-advice.ts'
import type { Direction } from './plan.ts'
import type { Positions, Unsearched, UnsearchedCounts } from './types.ts'

export interface UnsearchedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  /** The error of the registry that has left it undecoded, or the value that can't be compared. */
  readonly obstacle: string | Unanswered
}

export const describePlace = ({ topic, partition, offset }: UnsearchedRecord): string =>
  `offset ${offset} of partition ${partition} of ${topic}`

const explain = (record: UnsearchedRecord): string =>
  typeof record.obstacle === 'string'
    ? record.obstacle
    : describeIncomparable(record.obstacle, describePlace(record))

/** For a read that can't go past the record, because it would commit it or send later ones. */
export function stopAt(record: UnsearchedRecord): UserError {
  const lead = `the search is incomplete, because ${describePlace(record)} couldn't be decoded: `
  const [message, ...advice] = explain(record).split('\n')
  const lines = [typeof record.obstacle === 'string' ? lead + message : message!, ...advice]
  return new UserError(lines.map(terminalText).join('\n'))
}

/** Adds why the value wasn't decoded, if that's the obstacle. */
export const withCause = (answer: Unanswered, findCause: () => string | null): Unanswered =>
  answer.problem === 'undecoded' ? { ...answer, cause: findCause() } : answer

export const toUnsearched = (
  { topic, partition, cursor }: RecordView,
  obstacle: UnsearchedRecord['obstacle'],
): UnsearchedRecord => ({ topic, partition, offset: cursor.offset(), obstacle })

export class UnsearchedRecords {
  readonly #counts: { undecoded?: Unsearched; uncompared?: Unsearched } = {}
  #readAhead: UnsearchedRecord[] = []

  get counts(): UnsearchedCounts {
    return { ...this.#counts }
  }

  count(record: UnsearchedRecord): void {
    const cause = typeof record.obstacle === 'string' ? 'undecoded' : 'uncompared'
    const { count = 0, reason = explain(record) } = this.#counts[cause] ?? {}
    this.#counts[cause] = { count: count + 1, reason }
  }

  /**
   * For records that a search has read ahead, sorted by offset. It may reach its limit before
   * them, and the search that continues it then reads them again.
   */
  defer(records: readonly UnsearchedRecord[], direction: Direction): void {
    this.#readAhead = this.#readAhead.concat(direction === 'older' ? records.toReversed() : records)
  }

  /** Counts the deferred records that the search has passed. Returns whether there were any. */
  advance(plan: { readonly direction: Direction; readonly positions: Positions }): boolean {
    if (this.#readAhead.length === 0) return false
    const positions = new Map(plan.positions.map(({ partition, offset }) => [partition, offset]))
    const deferred = this.#readAhead
    this.#readAhead = []
    for (const record of deferred) {
      const isBefore = record.offset < positions.get(record.partition)!
      if (isBefore === (plan.direction === 'newer')) this.count(record)
      else this.#readAhead.push(record)
    }
    return this.#readAhead.length < deferred.length
  }
}
