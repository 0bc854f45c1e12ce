/** Turns what a consumer has fetched into the runs that a read prints. */
import type { RecordRun } from '../../../client/consumer/record-run.ts'
import type { Consumer } from '../../../client/consumer.ts'
import type { RecordView } from '../../../record-json/record-view.ts'
import type { Bounds } from './select/bounds.ts'

/** After `next()`, a view of the current record. */
export type Run = RecordView &
  Pick<RecordRun, 'cursor' | 'next' | 'offset' | 'position' | 'size' | 'isTransactional'>

export interface RunSource<R extends Run = Run> {
  /** Whether fetched records are waiting to be printed. */
  readonly isHolding: boolean
  /** A run that was left unfinished, and that no poll would return again. */
  readonly rest: R | null
  /** Takes the result of a poll. Null if there is nothing to print. */
  take(fetched: RecordRun | null): R | null
  /** The first offset of the run that must not be printed, or null. */
  findEnd(run: R): bigint | null
  /** `unprocessed` is the offset of the current record, if that was taken but not processed. */
  finish(run: R, unprocessed: bigint | null): void
  /** After a failure. stdout has only accepted the records before `written`. */
  abort(run: R, written: bigint): void
  /** Call this when the read has ended. */
  close(): void
}

/** Each fetched run, in the order of arrival. */
export class FetchedRuns implements RunSource<RecordRun> {
  readonly isHolding = false
  readonly rest = null
  readonly #consumer: Consumer
  readonly #bounds: Bounds | null

  constructor(consumer: Consumer, bounds: Bounds | null) {
    this.#consumer = consumer
    this.#bounds = bounds
  }

  take(fetched: RecordRun | null): RecordRun | null {
    return fetched
  }

  findEnd(run: RecordRun): bigint | null {
    return this.#bounds?.findEnd(run) ?? null
  }

  finish(run: RecordRun, unprocessed: bigint | null): void {
    // A group must not commit the record that ended its range.
    if (unprocessed !== null) this.#consumer.seek(run, unprocessed)
    if (unprocessed !== null || run.isOver) return
    // Like Kafka's tool, seeks back to the first record that was not printed. The commit then has
    // no leader epoch.
    const { position } = run
    if (run.next()) this.#consumer.seek(run, position)
  }

  abort(run: RecordRun, written: bigint): void {
    if (written < run.position) this.#consumer.seek(run, written)
  }

  close(): void {}
}
