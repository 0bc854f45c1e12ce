/** Routes the tombstones of a write, and warns of those that may miss their keys. */
import type { ProducerTopic } from '../../../client/producer.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import type { Taken } from '../../../record-input/parts.ts'
import type { Presentation } from '../../run/invocation.ts'
import type { Checked } from './check.ts'
import type { Job } from './open.ts'
import { findTombstone, looksUpKeys } from './tombstone-keys.ts'
import type { TombstoneRouter } from './tombstone-router.ts'

type Warn = Presentation['warn']

export class Tombstones {
  readonly #job: Job
  readonly #warn: Warn
  readonly #isWhole: boolean
  /** Null unless the checks have seen a tombstone for a topic that may be compacted. */
  readonly #router: TombstoneRouter | null
  /** The number of checked records that haven't been sent yet. */
  #checkedCount: number
  /** Set at the first tombstone after them. */
  #doubting: Promise<void> | null = null
  #reporting: Promise<boolean> | null = null

  /** Waits for the lookup, if there is one. Null if no record needs any attention. */
  static async prepare(
    job: Job,
    checked: Checked,
    signals: { race(step: Promise<true>): Promise<true> },
    warn: Warn,
  ): Promise<Tombstones | null> {
    const { index } = checked.tombstones
    if (!looksUpKeys(job) || (checked.isWhole && index === null)) return null
    if (index === null) return new Tombstones(job, checked, null, warn)
    const { createRouter } = await import('./tombstone-router.ts')
    const creating = createRouter(job, index)
    // `race` takes a result of null for a signal.
    await signals.race(creating.then(() => true))
    return new Tombstones(job, checked, await creating, warn)
  }

  private constructor(job: Job, checked: Checked, router: TombstoneRouter | null, warn: Warn) {
    this.#job = job
    this.#warn = warn
    this.#isWhole = checked.isWhole
    this.#router = router
    this.#checkedCount = checked.tombstones.recordCount
  }

  /** Call this for all records, in their order. Null leaves their partitions as they are. */
  route(taken: Taken, lines: Int32Array, topic: ProducerTopic): Int32Array | null {
    const { count } = taken.slices
    const checkedCount = Math.min(this.#checkedCount, count)
    this.#checkedCount -= checkedCount
    const partitions = this.#router?.route(taken, lines, { topic, checkedCount }) ?? null
    // An input such as `tail -f` has no end at which to report.
    if (!this.#isWhole && this.#checkedCount === 0) this.#startReport()
    const unchecked = this.#doubting === null ? findTombstone(taken, checkedCount) : count
    if (unchecked < count && topic.partitionCount > 1)
      this.#doubting = this.#doubtUnchecked(lines[unchecked]!)
    return partitions
  }

  /** Wait for this before the cluster is closed. */
  async awaitRules(): Promise<void> {
    await this.#doubting
  }

  /** Call this after the write. Resolves with true if a tombstone may have had no value to delete. */
  async report(): Promise<boolean> {
    if (this.#job.ledger.hasDelivered) this.#startReport()
    return (await this.#reporting) ?? false
  }

  #startReport(): void {
    this.#reporting ??= this.#router?.report(this.#warn) ?? null
  }

  async #doubtUnchecked(line: number): Promise<void> {
    const { plan, readRules } = this.#job
    const rules = await readRules().catch(ignoreKafkaError)
    if (this.#router === null && !rules?.isCompacted) return
    const subject = plan.isTyped
      ? 'typed tombstones'
      : `the tombstones from line ${line} on come after the checks, and`
    this.#warn(
      `${subject} aren't looked up, so their keys may keep a value in another partition of ${plan.topic}`,
      'To look keys up, redirect a file with only their tombstones, without --sync or --rate, or delete each with --key KEY --no-value.',
    )
  }
}
