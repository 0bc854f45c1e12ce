/**
 * Decides when a read says why it prints nothing, or why a condition made no difference.
 * `empty-read.ts` and the tally decide what it says.
 */

import { plural } from '../../../base/format.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { orThrow } from '../../../client/result.ts'
import { byTopic } from '../../../client/topic-partition.ts'
import type { Cancel } from '../../../host/clock.ts'
import { describeUnsearched } from '../../../inspect/messages/not-searched.ts'
import { ignoreKafkaError, KafkaError } from '../../../protocol/errors.ts'
import { formatAdvice } from '../../formatters/advice.ts'
import { shows } from '../../output/display.ts'
import { isOwnCommand } from '../../run/audience.ts'
import type { Invocation } from '../../run/invocation.ts'
import type { Consumption } from './consume.ts'
import type { ConsoleConsumerOption } from './declaration.ts'
import type { Unseen } from './empty-read.ts'
import type { Filtering } from './filtering.ts'
import type { Ledger } from './ledger.ts'
import type { ConsumePlan } from './plan.ts'

/** A read without an end explains itself once it has caught up, but not before this time. */
const noticeMs = 1000
/** An explanation isn't worth a long wait for the group's coordinator. */
const timeoutMs = 5000

interface Parts {
  readonly consumer: Consumer
  readonly ledger: Ledger
  readonly consumption: Pick<Consumption, 'count'>
  readonly filtering: Filtering | null
}

export class Explainer {
  readonly #parts: Parts
  readonly #plan: ConsumePlan
  readonly #invocation: Invocation<ConsoleConsumerOption>
  readonly #printed = new Set<string>()
  #newTopics: Promise<ReadonlySet<string>> | null = null
  #hasStarted = false
  #isWatching = false
  #cancel: Cancel = () => {}

  constructor(parts: Parts, plan: ConsumePlan, invocation: Invocation<ConsoleConsumerOption>) {
    this.#parts = parts
    this.#plan = plan
    this.#invocation = invocation
  }

  /** Explains a start at the end, and a wait, while the read goes on, unless it's quiet. */
  watch(): Cancel {
    const { group, selection } = this.#plan
    const { machine, options } = this.#invocation
    const { consumer, ledger } = this.#parts
    this.#isWatching = !options.has('quiet')
    if (group !== undefined && consumer.settings.autoOffsetReset === 'latest') {
      ledger.onStart = () => void this.#announceNewGroup()
    }
    // A script that runs Kafka's tool expects to wait, unless it has asked for the old records.
    const isOverridden = group !== undefined && options.has('from-beginning')
    const isNoted = shows('remarks', machine) || isOwnCommand(machine) || isOverridden
    if ((selection?.follows ?? true) && this.#isWatching && isNoted) this.#awaitIdle()
    return () => {
      this.#isWatching = false
      this.#cancel()
    }
  }

  /** After a signal, the user shouldn't have to wait for the brokers. */
  async explainEnd({ asksBrokers }: { asksBrokers: boolean }): Promise<void> {
    if (this.#parts.consumption.count > 0) return
    if (asksBrokers) await this.#report(await this.#findUnseen())
    else if (this.#printed.size === 0) await this.#report({ kind: 'none known' })
  }

  /** A mistake in a condition can let every record pass, as well as none. */
  explainMatches(): void {
    const tally = this.#parts.filtering?.tally
    const reason = tally?.describeIneffective() ?? null
    if (reason === null) return
    this.#invocation.presentation.warn(
      `looked at ${plural(tally!.tested, 'record')}, and ${reason}`,
    )
  }

  async #announceNewGroup(): Promise<void> {
    const { consumer } = this.#parts
    // The first position is the last moment at which this consumer can't have committed yet.
    this.#newTopics ??= this.#listNewTopics()
    if (!this.#isWatching || this.#hasStarted) return
    if (consumer.assignment().some((at) => consumer.position(at) === null)) return
    this.#hasStarted = true
    if ((await this.#newTopics).size === 0) return
    const unseen = await this.#findUnseen()
    if (this.#isWatching && unseen.kind === 'new group') await this.#report(unseen)
  }

  async #listNewTopics(): Promise<Set<string>> {
    const { consumer } = this.#parts
    try {
      const commits = byTopic(await consumer.committed(consumer.assignment(), { timeoutMs }))
      const isNew = (topic: string) =>
        commits.get(topic)!.every(({ result }) => orThrow(result).offset < 0n)
      return new Set([...commits.keys()].filter(isNew))
    } catch (error) {
      if (error instanceof KafkaError) return new Set()
      throw error
    }
  }

  #awaitIdle(): void {
    const { consumer, consumption } = this.#parts
    const isWaiting = () => this.#isWatching && consumption.count === 0
    const look = async () => {
      const assigned = consumer.assignment()
      const isBehind = assigned.some((at) => {
        const [position, end] = [consumer.position(at), consumer.endOffset(at)]
        return position === null || end === null || position < end
      })
      if (assigned.length === 0 || isBehind) return this.#awaitIdle()
      const unseen = await this.#findUnseen()
      if (isWaiting() && unseen.kind !== 'empty') await this.#report(unseen)
      const { machine } = this.#invocation
      const awaited = unseen.kind === 'empty' ? 'the first record' : 'new records'
      if (isWaiting() && shows('remarks', machine)) {
        machine.stderr.write(`waiting for ${awaited}; press Ctrl-C to stop\n`)
      }
    }
    this.#cancel = this.#invocation.machine.clock.schedule(noticeMs, () => {
      if (isWaiting()) void look()
    })
  }

  async #findUnseen(): Promise<Unseen> {
    const { consumer, ledger, filtering } = this.#parts
    const { findUnseen } = await import('./empty-read-lookup.ts')
    const newTopics = (await this.#newTopics) ?? new Set<string>()
    const hasRecords = (filtering?.tally.tested ?? 0) > 0
    // The consumer itself reports what it can't reach.
    const finding = findUnseen(consumer, { plan: this.#plan, ledger, newTopics, hasRecords })
    return (await finding.catch(ignoreKafkaError)) ?? { kind: 'none known' }
  }

  async #report(unseen: Unseen): Promise<void> {
    const { tally, unsearched } = this.#parts.filtering ?? {}
    // A record that wasn't searched may be the one that matches.
    if (describeUnsearched(unsearched?.counts ?? {}).length > 0) return
    const { options, presentation, target } = this.#invocation
    const { explainEmptyRead } = await import('./empty-read.ts')
    const filtered = { rejected: tally?.tested ?? 0, diagnosis: tally?.diagnose() ?? null }
    const advice = explainEmptyRead({ plan: this.#plan, options, unseen, ...filtered })
    if (advice === null || this.#printed.has(advice.reasons.join())) return
    this.#printed.add(advice.reasons.join())
    presentation.warn(...formatAdvice(advice, target.options))
  }
}
