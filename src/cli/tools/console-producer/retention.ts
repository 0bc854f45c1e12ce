/**
 * Warns of records that are older than the topic's retention time. The broker accepts them, but
 * deletes them at one of its next checks.
 */

import { durationText } from '../../../base/duration.ts'
import { momentText } from '../../../base/moment.ts'
import { warnAboutData } from '../../output/data-warning.ts'
import { commandName, type Machine } from '../../run/machine.ts'
import { type OwnJsonWarning, ownJsonHint } from './own-json.ts'

interface Written {
  readonly tool: string
  /** Infinite if the topic doesn't delete records by age, or if the user may not know. */
  readonly readRetentionMs: () => Promise<number>
  readonly ownJson: OwnJsonWarning | null
  /** The options that connect the suggested command to this cluster. */
  readonly clusterOptions: string
  readonly topic: string
  readonly machine: Machine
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
    const { tool, topic, clusterOptions, ownJson, machine } = this.#written
    // Keeping records from 1970 forever would be the wrong fix for timestamps in seconds.
    if (ownJson?.hasWarnedOfSeconds) return
    if (this.#isWarned || machine.clock.now() - this.#oldest <= retentionMs) return
    this.#isWarned = true
    warnAboutData(
      machine,
      commandName(tool, machine),
      `the topic ${topic} deletes records after ${durationText(retentionMs)} (retention.ms), and ` +
        `some of these are from ${momentText(this.#oldest)}. To keep them, run:`,
      `  ${machine.commands.of('configs')} ${clusterOptions}--alter --topic ${topic} --add-config retention.ms=-1`,
      ...(ownJson?.hasOwnObject ? [ownJsonHint] : []),
    )
  }
}
