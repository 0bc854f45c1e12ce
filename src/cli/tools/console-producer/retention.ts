import { describeExpired } from '../../../operations/expired-records.ts'
import { type Invocation, suggest } from '../../run/invocation.ts'
import type { ConsoleProducerOption } from './declaration.ts'
import type { Doubts } from './doubts.ts'

interface Written {
  /** Infinite if the topic doesn't delete records by age, or if the user may not know. */
  readonly readRetentionMs: () => Promise<number>
  readonly doubts: Doubts
  readonly topic: string
  readonly invocation: Invocation<ConsoleProducerOption>
}

/** Prints the warning once. */
export class RetentionWarning {
  readonly #written: Written
  #oldest = Number.POSITIVE_INFINITY
  #retentionMs: Promise<number> | null = null
  #checked: Promise<void> = Promise.resolve()
  #isWarned = false

  constructor(written: Written) {
    this.#written = written
  }

  /** Notes the timestamps of records. A negative one means that the producer sets the time. */
  note(timestamps: Float64Array, count: number): void {
    let oldest = this.#oldest
    for (let i = 0; i < count; i++) {
      if (timestamps[i]! >= 0 && timestamps[i]! < oldest) oldest = timestamps[i]!
    }
    if (oldest === this.#oldest || this.#isWarned) return
    this.#oldest = oldest
    this.#retentionMs ??= this.#written.readRetentionMs()
    this.#checked = this.#retentionMs.then((retentionMs) => this.#check(retentionMs))
  }

  /** Wait for this before the cluster is closed. */
  finish(): Promise<void> {
    return this.#checked
  }

  #check(retentionMs: number): void {
    const { topic, doubts, invocation } = this.#written
    // Keeping records from 1970 forever would be the wrong fix for timestamps in seconds.
    if (doubts.find('seconds') !== undefined) return
    const { machine, presentation } = invocation
    const expired = describeExpired(
      { topic, retentionMs, oldest: this.#oldest },
      machine.clock.now(),
    )
    if (this.#isWarned || expired === null) return
    this.#isWarned = true
    const ownJsonHint = doubts.find('own JSON')?.advice
    presentation.warn(
      `${expired.problem}. To keep them, run:`,
      `  ${suggest(expired.command, invocation)}`,
      ...(ownJsonHint === undefined ? [] : [ownJsonHint]),
    )
  }
}
