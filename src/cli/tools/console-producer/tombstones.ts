/** Routes the tombstones of a write, and reports those that may miss their keys. */
import type { ProducerTopic } from '../../../client/producer.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import type { Taken } from '../../../record-input/parts.ts'
import type { InterruptibleInput } from '../../run/interruptible-input.ts'
import type { Presentation } from '../../run/invocation.ts'
import type { Checked } from './check.ts'
import type { Verdict } from './kept-keys.ts'
import type { Job } from './open.ts'
import { findTombstone, looksUpKeys } from './tombstone-keys.ts'
import { TombstoneRouter } from './tombstone-router.ts'

type Warn = Presentation['warn']

export class Tombstones {
  readonly #job: Job
  readonly #warn: Warn
  readonly #isWhole: boolean
  /** Null until there is a tombstone for a topic that may be compacted. */
  #router: TombstoneRouter | null
  /** The number of checked records that haven't been sent yet. */
  #checkedCount: number
  /** Set at the first tombstone after them. */
  #doubting: Promise<void> | null = null
  /** Set once they have been sent, if more may follow. */
  #earlyReport: Promise<unknown> | null = null
  #reportedProblem: string | undefined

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
    const { lookUpKeys } = await import('./kept-keys.ts')
    const { exists, isCompacted } = await job.readRules()
    const starting = exists ? lookUpKeys(job, index) : Promise.resolve(null)
    // `race` takes a result of null for a signal.
    await signals.race(starting.then(() => true))
    const lookup = await starting
    const router = lookup || isCompacted ? new TombstoneRouter(checked.tombstones, lookup) : null
    return new Tombstones(job, checked, router, warn)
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
    // An input such as `tail -f` has no end at which to report.
    if (!this.#isWhole && this.#checkedCount === 0) this.#earlyReport ??= this.#report(false)
    const unchecked = this.#doubting === null ? findTombstone(taken, checkedCount) : count
    if (unchecked < count && topic.partitionCount > 1) {
      this.#router ??= new TombstoneRouter()
      this.#doubting = this.#doubtUnchecked(lines[unchecked]!)
    }
    return this.#router?.route(taken, lines, { topic, checkedCount }) ?? null
  }

  /** Wait for this before the cluster is closed. */
  async awaitRules(): Promise<void> {
    await this.#doubting
  }

  /** Call this after the write. It looks up the tombstones that came after the checks. */
  async finish(stdin: InterruptibleInput): Promise<Verdict | null> {
    await this.#earlyReport
    if (!this.#job.ledger.hasDelivered) return null
    if (stdin.signal !== null) return this.#report(false)
    return Promise.race([this.#report(true), stdin.signalled.then(() => null)])
  }

  async #report(looksUpLateKeys: boolean): Promise<Verdict | null> {
    const router = this.#router
    if (router === null) return null
    const { judgeDeletions } = await import('./kept-keys.ts')
    const verdict = await judgeDeletions(this.#job, router, looksUpLateKeys)
    const { warning } = verdict
    if (warning !== null && warning[0] !== this.#reportedProblem) this.#warn(...warning)
    this.#reportedProblem = warning?.[0]
    return verdict
  }

  async #doubtUnchecked(line: number): Promise<void> {
    const { plan, readRules } = this.#job
    const rules = await readRules().catch(ignoreKafkaError)
    if (rules?.isCompacted === false) this.#router = null
    if (!rules?.isCompacted && !this.#router?.lookup) return
    const condition = rules?.isCompacted ? '' : ' if the topic is compacted'
    const subject = plan.isTyped
      ? 'typed tombstones'
      : `the tombstones from line ${line} on come after the checks, and`
    this.#warn(
      `${subject} aren't looked up until the input ends, so their keys may keep a value in another partition of ${plan.topic}${condition}`,
      'To look keys up, redirect a file with only their tombstones, without --sync or --rate, or delete each with --key KEY --no-value.',
    )
  }
}
