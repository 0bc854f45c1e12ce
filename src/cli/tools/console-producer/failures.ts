import type { DeliveryFailure, Unconfirmed } from '../../../client/producer/settings.ts'
import { javaText } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Cancel } from '../../../host/clock.ts'
import type { Suggest } from '../../../inspect/connect-options.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { type Writer, writeRefusal } from '../../connect/write-refusal.ts'
import { clientTopicsRefusedEvent, logEvent } from '../../output/log.ts'
import { explainsFailures, isKafkaScript } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'
import type { WriteLedger } from './ledger.ts'
import { LineSet } from './line-set.ts'

type Failure = KafkaError | ToolError
type FailedLine = { topic: string; line: number; keySize: number; valueSize: number }

/** The error of the records that were waiting when the tool gave up. Its closing line says why. */
export class Aborted extends KafkaError {
  constructor(reason: string) {
    super('INVALID_RECORD', reason)
  }
}

/** The error of a write that ends before its topic is open. */
export const explainUnsent = (cause: Failure): ToolError =>
  new ToolError(`${describeError(cause).replace(/\.$/, '')}. Nothing was sent.`, { cause })

/** The lines that have failed for one reason, and haven't been reported yet. */
interface Cause {
  readonly topic: string
  readonly error: Failure
  readonly isUnknown: boolean
  lines: LineSet
  isExplained: boolean
}

/** How many ranges of lines a message names. The failed ones have to be sent again. */
const rangesMax = { failed: 1000, unconfirmed: 4 }

/** The time until repeated failures are counted. It doubles with each count. */
const countAfterMs = { first: 10_000, max: 600_000 }

export type FailureStyle = {
  /** The client id in Kafka's log. */
  readonly clientId: string
  /** The user who writes, if the name is known. */
  readonly user?: Writer
  /** What the numbers in messages count. A JSON record can have several lines. */
  readonly unit?: 'line' | 'record'
  readonly suggest: Suggest
}

interface Setting {
  /** Whether the caller reports the first error itself, as with `--sync`. */
  readonly isQuiet: boolean
  /** Whether a person types the records, and needs to hear of each failure at once. */
  readonly isTyped?: boolean
  readonly ledger: Pick<WriteLedger, 'noteFailure'>
  readonly clearProgress?: () => void
}

/**
 * Reports records that were not delivered, and determines the exit code. Each cause is explained
 * once, and then only its lines are named.
 */
export class Failures {
  /** The number of records that failed. */
  count = 0
  /**
   * The number of lines that failed before the producer got any. Its record numbers start after
   * them.
   */
  linesBefore = 0
  /** The first error, for `--sync`. */
  first: Failure | null = null
  /** Called for each batch that has failed. */
  onFailure = (_failure: DeliveryFailure): void => {}
  readonly #machine: Machine
  readonly #style: FailureStyle
  readonly #setting: Setting
  readonly #causes = new Map<string, Cause>()
  #countAfterMs = countAfterMs.first
  #cancelCount: Cancel | null = null
  /** Whether the hint about the missing permission was printed. */
  #hasRemedy = false

  constructor(machine: Machine, style: FailureStyle, setting: Setting) {
    this.#machine = machine
    this.#style = style
    this.#setting = setting
  }

  /** Kafka's tool exits with 0 even if records fail, and scripts rely on that. */
  get exitCode(): number {
    return this.count === 0 || isKafkaScript(this.#machine) ? 0 : 1
  }

  take(failure: DeliveryFailure): void {
    const { topic, records, ranges, count, fate } = failure
    this.onFailure(failure)
    this.#setting.ledger.noteFailure({ fate, count, ranges })
    // A feed's backlog can have millions of records, so neighbours with one error are added at once.
    let run = null as { record: FailedLine; error: Failure; count: number } | null
    const addRun = () => run && this.#add(run.record, run.error, fate === 'unknown', run.count)
    const joins = !isKafkaScript(this.#machine)
    for (const { number, keySize, valueSize, isBystander, error: own } of records()) {
      const error = isBystander ? kafkaException(own.message) : own
      const line = this.linesBefore + number + 1
      if (joins && run?.error === error && run.record.line + run.count === line) run.count++
      else {
        addRun()
        run = { record: { topic, line, keySize, valueSize }, error, count: 1 }
      }
    }
    addRun()
    this.#reportNews()
  }

  /** Takes a line that failed before the producer got it. */
  takeUnsent(record: FailedLine, error: Failure): void {
    this.#setting.ledger.noteFailure({ fate: 'not sent', count: 1 })
    this.#add(record, error, false)
    this.#reportNews()
  }

  /** Counts the failures that haven't been reported yet. */
  reportRest(): void {
    this.#cancelCount?.()
    this.#cancelCount = null
    for (const cause of this.#causes.values()) if (cause.lines.count > 0) this.#report(cause)
  }

  /** `count` lines have failed, starting with that of `record`. */
  #add(record: FailedLine, error: Failure, isUnknown: boolean, count = 1): void {
    this.count += count
    this.first ??= error
    if (this.#setting.isQuiet) return
    if (isKafkaScript(this.#machine)) return this.#machine.stderr.write(this.#event(record, error))
    // The messages of one cause differ in their sizes, times and partitions.
    const name = error instanceof KafkaError ? error.error : ''
    const key = `${isUnknown} ${name} ${error.message.replace(/\d+/g, '')}`
    let cause = this.#causes.get(key)
    if (cause === undefined) {
      cause = {
        topic: record.topic,
        error,
        isUnknown,
        lines: new LineSet(rangesMax.failed),
        isExplained: error instanceof Aborted,
      }
      this.#causes.set(key, cause)
    }
    cause.lines.add(record.line, count)
  }

  #reportNews(): void {
    for (const cause of this.#causes.values()) {
      if (cause.lines.count === 0) continue
      if (!cause.isExplained || this.#setting.isTyped) this.#report(cause)
      else this.#scheduleCount()
    }
  }

  /** An input such as `tail -f` has no end at which to count. */
  #scheduleCount(): void {
    this.#cancelCount ??= this.#machine.clock.schedule(this.#countAfterMs, () => {
      this.#countAfterMs = Math.min(2 * this.#countAfterMs, countAfterMs.max)
      this.reportRest()
    })
  }

  /** The error for a person without the permission to write. Null for other errors and scripts. */
  refusal(topic: string, error = this.first): ToolError | null {
    const { user = null } = this.#style
    const refusal = writeRefusal(error, { topic, user }, this.#style.suggest)
    if (refusal === null || !explainsFailures(this.#machine)) return null
    return new ToolError(refusal.reason, { hint: refusal.remedy })
  }

  /** Such as `lines 3 to 7`. There must be at least one batch. */
  formatLines(batches: readonly Pick<Unconfirmed, 'listRanges'>[]): string {
    const lines = new LineSet(rangesMax.unconfirmed)
    for (const batch of batches) {
      for (const { first, count } of batch.listRanges())
        lines.add(this.linesBefore + first + 1, count)
    }
    return lines.format(this.#style.unit ?? 'line')
  }

  /** Logs what Kafka's producer logs before it throws this error. */
  logBeforeThrow(error: KafkaError): void {
    if (isKafkaScript(this.#machine)) this.#machine.stderr.write(this.#before(error))
  }

  #report(cause: Cause): void {
    const { topic, error, isUnknown, lines, isExplained } = cause
    const { unit = 'line', user = null } = this.#style
    cause.lines = new LineSet(rangesMax.failed)
    cause.isExplained = true
    const subject = `${lines.format(unit)} ${lines.count === 1 ? 'was' : 'were'}`
    const outcome = isUnknown ? 'not acknowledged, but may have been stored' : 'not delivered'
    const refusal = writeRefusal(error, { topic, user }, this.#style.suggest)
    const reason = isExplained
      ? `, for the same reason (${simpleName(error)})`
      : `: ${refusal?.reason ?? `${error.message} (${simpleName(error)})`}`
    this.#setting.clearProgress?.()
    this.#machine.stderr.write(`${subject} ${outcome}${error instanceof Aborted ? '' : reason}\n`)
    if (refusal === null || this.#hasRemedy) return
    this.#hasRemedy = true
    this.#machine.stderr.write(`${refusal.remedy}\n`)
  }

  #event({ topic, keySize, valueSize }: FailedLine, error: Failure): string {
    const size = (bytes: number) => (bytes < 0 ? 'null' : `${bytes} bytes`)
    const message = `Error when sending message to topic ${topic} with key: ${size(keySize)}, value: ${size(valueSize)} with error:`
    const logger = 'org.apache.kafka.clients.producer.internals.ErrorLoggingCallback'
    return this.#before(error) + logEvent(this.#machine.clock, 'ERROR', message, { logger, error })
  }

  #before(error: Failure): string {
    const { clock } = this.#machine
    const client = `Producer clientId=${this.#style.clientId}`
    const isFatal = error instanceof KafkaError && error.error === 'CLUSTER_AUTHORIZATION_FAILED'
    if (!isFatal) return clientTopicsRefusedEvent(clock, error, client)
    // After this error Kafka's producer gives up, so it logs it only once.
    if (this.count > 1) return ''
    const logger = 'org.apache.kafka.clients.producer.internals.Sender'
    const text = `[${client}] Aborting producer batches due to fatal error`
    return logEvent(clock, 'ERROR', text, { logger, error })
  }
}

const simpleName = (error: Failure) =>
  javaText(error)
    .split(':')[0]!
    .split('.')
    .at(-1)!
    .replace(/Exception$/, '')
