/** Routes the tombstones of a write, and reports those that may miss their keys. */
import type { ProducerTopic } from '../../../client/producer.ts'
import type { ReadOn } from '../../../operations/messages/tombstone.ts'
import { ignoreKafkaError } from '../../../protocol/errors.ts'
import type { Taken } from '../../../record-input/parts.ts'
import type { InterruptibleInput } from '../../run/interruptible-input.ts'
import { follows } from '../../run/own-command-rules.ts'
import type { Checked } from './check.ts'
import type { judgeDeletions, Verdict } from './kept-keys.ts'
import type { Job } from './open.ts'
import { findTombstone, looksUpKeys } from './tombstone-keys.ts'
import { TombstoneRouter } from './tombstone-router.ts'

/** Runs `print` while neither the progress line nor the prompt is shown. */
type Interject = (print: () => void) => void
type Signals = { readonly stdin: InterruptibleInput; race(step: Promise<true>): Promise<true> }

export class Tombstones {
  readonly #job: Job
  readonly #signals: Signals
  readonly #interject: Interject
  readonly #isWhole: boolean
  /** Null until there is a tombstone for a topic that may be compacted. */
  #router: TombstoneRouter | null = null
  /** The number of checked records that haven't been sent yet. */
  #checkedCount: number
  /** Set at the first tombstone after them. */
  #doubting: Promise<void> | null = null
  /** Set once they have been sent, if more may follow. */
  #earlyReport: Promise<unknown> | null = null
  #reportedText: string | undefined
  #hasNotedDelay = false

  /** Waits for the lookup, if there is one. Null if no record needs any attention. */
  static async prepare(
    job: Job,
    checked: Checked,
    signals: Signals,
    interject: Interject,
  ): Promise<Tombstones | null> {
    const { index } = checked.tombstones
    if (!looksUpKeys(job) || (checked.isWhole && index === null)) return null
    const tombstones = new Tombstones(job, checked, signals, interject)
    if (index === null) return tombstones
    const { lookUpKeys } = await import('./kept-keys.ts')
    const { exists, isCompacted } = await job.readRules()
    // A stream mustn't be held up for long.
    const readOn = checked.isWhole ? tombstones.#readOn : undefined
    const starting = exists ? lookUpKeys(job, index, readOn) : Promise.resolve(null)
    // `race` takes a result of null for a signal.
    await signals.race(starting.then(() => true))
    const lookup = await starting
    if (lookup || isCompacted) tombstones.#router = new TombstoneRouter(checked.tombstones, lookup)
    return tombstones
  }

  private constructor(job: Job, checked: Checked, signals: Signals, interject: Interject) {
    this.#job = job
    this.#signals = signals
    this.#interject = interject
    this.#isWhole = checked.isWhole
    this.#checkedCount = checked.tombstones.recordCount
  }

  /** Lets a lookup go on until a signal. Undefined for `console-producer`, which only warns. */
  get #readOn(): ReadOn | undefined {
    const { stdin } = this.#signals
    const { invocation } = this.#job
    if (!follows('failOnLoss', invocation.machine)) return undefined
    return async () => {
      const { describeSlowLookup } = await import('./kept-keys.ts')
      if (!this.#hasNotedDelay && stdin.signal === null)
        invocation.presentation.warn(...describeSlowLookup(this.#job))
      this.#hasNotedDelay = true
      await stdin.signalled
    }
  }

  /** Call this for all records, in their order. Null leaves their partitions as they are. */
  route(taken: Taken, lines: Int32Array, topic: ProducerTopic): Int32Array | null {
    const { count } = taken.slices
    const checkedCount = Math.min(this.#checkedCount, count)
    this.#checkedCount -= checkedCount
    // An input such as `tail -f` has no end at which to report.
    if (!this.#isWhole && this.#checkedCount === 0) this.#earlyReport ??= this.#report(null)
    const unchecked = this.#doubting === null ? findTombstone(taken, checkedCount) : count
    if (unchecked < count) {
      this.#router ??= new TombstoneRouter()
      this.#doubting = this.#doubtUnchecked(lines[unchecked]!, topic.partitionCount)
    }
    return this.#router?.route(taken, lines, { topic, checkedCount }) ?? null
  }

  /** Wait for this before the cluster is closed. */
  async awaitRules(): Promise<void> {
    await this.#doubting
  }

  /** Call this after the write. A write that has failed doesn't wait for a slow lookup. */
  async finish({ hasFailed }: { hasFailed: boolean }): Promise<Verdict | null> {
    await this.#earlyReport
    if (!this.#job.ledger.hasDelivered) return null
    if (this.#signals.stdin.signal !== null) return this.#report(null)
    const readOn = hasFailed ? undefined : this.#readOn
    return this.#untilSignal(this.#report({ isWhole: this.#isWhole, readOn }))
  }

  /** Call this if the topic has a key schema that a tombstone lacks. True if it has missed. */
  async judgePlainKeys(): Promise<boolean> {
    const readOn = this.#readOn
    if (readOn === undefined) return false
    const { describePlainKeys } = await import('./kept-keys.ts')
    const problem = await this.#untilSignal(describePlainKeys(this.#job, readOn))
    if (problem !== null) this.#job.invocation.presentation.warn(problem)
    return problem !== null
  }

  #untilSignal<T>(work: Promise<T>): Promise<T | null> {
    return Promise.race([work, this.#signals.stdin.signalled.then(() => null)])
  }

  async #report(atEnd: Parameters<typeof judgeDeletions>[2]): Promise<Verdict | null> {
    const router = this.#router
    if (router === null) return null
    const { judgeDeletions } = await import('./kept-keys.ts')
    const verdict = await judgeDeletions(this.#job, router, atEnd)
    const { warning, repairs } = verdict
    const { machine, presentation } = this.#job.invocation
    const text = `${warning?.[0]}${repairs}`
    if (warning !== null && text !== this.#reportedText) {
      this.#interject(() => {
        // Text would be wrapped at a terminal.
        if (repairs !== '') machine.stderr.write(Buffer.from(repairs))
        presentation.warn(...warning)
      })
    }
    this.#reportedText = text
    return verdict
  }

  async #doubtUnchecked(line: number, partitionCount: number): Promise<void> {
    const { plan, readRules, invocation } = this.#job
    const rules = await readRules().catch(ignoreKafkaError)
    if (rules?.isCompacted === false) this.#router = null
    if (partitionCount < 2 || (!rules?.isCompacted && !this.#router?.lookup)) return
    const condition = rules?.isCompacted ? '' : ' if the topic is compacted'
    const subject = plan.isTyped
      ? 'typed tombstones'
      : `the tombstones from line ${line} on come after the checks, and`
    this.#interject(() =>
      invocation.presentation.warn(
        `${subject} aren't looked up until the input ends, so their keys may keep a value in another partition of ${plan.topic}${condition}`,
        'To look keys up, redirect a file with only their tombstones, without --sync or --rate, or delete each with --key KEY --no-value.',
      ),
    )
  }
}
