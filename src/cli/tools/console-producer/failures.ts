import type { Delivery, DeliveryFailure, RecordRange } from '../../../client/producer/settings.ts'
import { javaText } from '../../../compat/exceptions.ts'
import { ToolError } from '../../../compat/tool-error.ts'
import type { Suggest } from '../../../inspect/connect-options.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { type Writer, writeRefusal } from '../../connect/write-refusal.ts'
import { clientTopicsRefusedEvent, logEvent } from '../../output/log.ts'
import { explainsFailures, isKafkaScript } from '../../run/audience.ts'
import type { Machine } from '../../run/machine.ts'

type Run = {
  readonly topic: string
  first: number
  count: number
  readonly error: KafkaError | ToolError
  readonly mayBeAppended?: boolean
}

export type FailureStyle = {
  /** The client id in Kafka's log. */
  readonly clientId: string
  /** The user who writes, if the name is known. */
  readonly user?: Writer
  /** What the numbers in messages count. A JSON record can have several lines. */
  readonly unit?: 'line' | 'record'
  readonly suggest: Suggest
}

/** Whether the second run follows the first one immediately, with the same error. */
const isContinued = (run: Run, next: Run): boolean =>
  run.topic === next.topic &&
  run.first + run.count === next.first &&
  run.mayBeAppended === next.mayBeAppended &&
  run.error.message === next.error.message

/** Reports records that were not delivered, and determines the exit code. */
export class Failures {
  /** The number of records that failed. */
  count = 0
  /** The number of records that the brokers have acknowledged. */
  deliveredCount = 0
  lastDelivery: Delivery | null = null
  /**
   * The number of lines that failed before the producer got any. Its record numbers start after
   * them.
   */
  linesBefore = 0
  /** The first error, for `--sync`. */
  first: KafkaError | ToolError | null = null
  readonly #machine: Machine
  readonly #style: FailureStyle
  readonly #isQuiet: boolean
  /** Consecutive lines with the same error, which are reported together. */
  #more: Run | null = null
  #last: Run | null = null
  /** Whether the hint about the missing permission was printed. */
  #hasRemedy = false

  constructor(machine: Machine, style: FailureStyle, { isQuiet }: { isQuiet: boolean }) {
    this.#machine = machine
    this.#style = style
    this.#isQuiet = isQuiet
  }

  /** Kafka's tool exits with 0 even if records fail, and scripts rely on that. */
  get exitCode(): number {
    return this.count === 0 || isKafkaScript(this.#machine) ? 0 : 1
  }

  noteDelivery(delivery: Delivery): void {
    this.deliveredCount += delivery.count
    this.lastDelivery = delivery
  }

  take({ topic, records, mayBeAppended = false }: DeliveryFailure): void {
    let run: Run | null = null
    for (const { number, keySize, valueSize, isBystander, ...each } of records()) {
      const error = isBystander ? kafkaException(each.error.message) : each.error
      if (isKafkaScript(this.#machine) || this.#isQuiet) {
        this.record({ topic, line: this.linesBefore + number + 1, keySize, valueSize }, error)
        continue
      }
      this.#count(error)
      const next = { topic, first: number, count: 1, error, mayBeAppended }
      if (run !== null && isContinued(run, next)) run.count++
      else {
        if (run !== null) this.#take(run)
        run = next
      }
    }
    if (run !== null) this.#take(run)
  }

  /**
   * Reports these lines now, unless they continue the last ones: a full disk refuses many batches,
   * one after the other.
   */
  #take(run: Run): void {
    if (this.#last !== null && isContinued(this.#last, run)) {
      this.#more =
        this.#more === null ? run : { ...this.#more, count: this.#more.count + run.count }
    } else {
      this.reportRest()
      this.#reportLines(run)
    }
    this.#last = run
  }

  /** Reports the consecutive failures that `take` has held back. */
  reportRest(): void {
    if (this.#more !== null) this.#reportLines(this.#more)
    this.#more = null
  }

  record(
    record: { topic: string; line: number; keySize: number; valueSize: number },
    error: KafkaError | ToolError,
  ): void {
    this.#count(error)
    if (this.#isQuiet) return
    const { stderr } = this.#machine
    if (isKafkaScript(this.#machine)) stderr.write(this.#event(record, error))
    else {
      const { topic, line } = record
      this.#reportLines({ topic, first: line - 1 - this.linesBefore, count: 1, error })
    }
  }

  /**
   * With --sync, the error for a person without the permission to write. Null for other errors and
   * for scripts.
   */
  refusal(topic: string): ToolError | null {
    const { user = null } = this.#style
    const refusal = writeRefusal(this.first, { topic, user }, this.#style.suggest)
    if (refusal === null || !explainsFailures(this.#machine)) return null
    return new ToolError(refusal.reason, { hint: refusal.remedy })
  }

  /** Such as `lines 3 to 7`, or `2 lines between 3 and 7`. There must be at least one range. */
  formatLines(ranges: readonly RecordRange[]): string {
    const { unit = 'line' } = this.#style
    let [from, to, total] = [Number.POSITIVE_INFINITY, 0, 0]
    for (const { first, count } of ranges) {
      from = Math.min(from, this.linesBefore + first + 1)
      to = Math.max(to, this.linesBefore + first + count)
      total += count
    }
    if (total === 1) return `${unit} ${from}`
    return total > to - from
      ? `${unit}s ${from} to ${to}`
      : `${total} ${unit}s between ${from} and ${to}`
  }

  /** Logs what Kafka's producer logs before it throws this error. */
  logBeforeThrow(error: KafkaError): void {
    if (isKafkaScript(this.#machine)) this.#machine.stderr.write(this.#before(error))
  }

  #count(error: KafkaError | ToolError): void {
    this.count++
    this.first ??= error
  }

  /**
   * Reports consecutive lines with the same error in one sentence. Otherwise a lost connection
   * could give millions of messages.
   */
  #reportLines({ topic, first, count, error, mayBeAppended }: Run): void {
    const { unit = 'line', user = null } = this.#style
    const line = this.linesBefore + first + 1
    const lines =
      count === 1 ? `${unit} ${line} was` : `${unit}s ${line} to ${line + count - 1} were`
    const refusal = writeRefusal(error, { topic, user }, this.#style.suggest)
    const reason = refusal?.reason ?? `${error.message} (${simpleName(error)})`
    const doubt = mayBeAppended
      ? `; the broker may have stored ${count === 1 ? 'it' : 'them'} all the same`
      : ''
    this.#machine.stderr.write(`${lines} not delivered: ${reason}${doubt}\n`)
    if (refusal === null || this.#hasRemedy) return
    this.#hasRemedy = true
    this.#machine.stderr.write(`${refusal.remedy}\n`)
  }

  #event(
    { topic, keySize, valueSize }: { topic: string; keySize: number; valueSize: number },
    error: KafkaError | ToolError,
  ): string {
    const size = (bytes: number) => (bytes < 0 ? 'null' : `${bytes} bytes`)
    const message = `Error when sending message to topic ${topic} with key: ${size(keySize)}, value: ${size(valueSize)} with error:`
    const logger = 'org.apache.kafka.clients.producer.internals.ErrorLoggingCallback'
    return this.#before(error) + logEvent(this.#machine.clock, 'ERROR', message, { logger, error })
  }

  #before(error: KafkaError | ToolError): string {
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

const simpleName = (error: KafkaError | ToolError) =>
  javaText(error)
    .split(':')[0]!
    .split('.')
    .at(-1)!
    .replace(/Exception$/, '')
