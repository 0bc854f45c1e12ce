import type { Producer } from '../../../client/producer.ts'
import { exceptionOf, javaError } from '../../../compat/exceptions.ts'
import type { Clock } from '../../../host/clock.ts'
import type { ErrorName, KafkaError } from '../../../protocol/errors.ts'

/**
 * Runs one transaction after the other, and commits each after a fixed time. If a record fails, the
 * transaction is aborted and the test ends.
 */
export class TimedTransaction {
  readonly #producer: Producer
  readonly #clock: Clock
  readonly #durationMs: number
  #begunAt: number
  #failure: KafkaError | null = null

  constructor(producer: Producer, { clock, durationMs }: { clock: Clock; durationMs: number }) {
    this.#producer = producer
    this.#clock = clock
    this.#durationMs = durationMs
    this.#begunAt = clock.monotonic()
  }

  fail(error: KafkaError): void {
    this.#failure ??= error
  }

  /** Call this after each record. */
  async keep(): Promise<void> {
    if (this.#clock.monotonic() - this.#begunAt < this.#durationMs) return
    await this.end()
    this.#begunAt = this.#clock.monotonic()
  }

  async end(): Promise<void> {
    await this.#producer.flush()
    const failure = this.#failure
    await this.#producer.endTransaction({ committed: failure === null })
    if (failure !== null) throw inErrorState(failure)
  }
}

/**
 * Kafka's producer throws these errors as they are. It wraps all others in a message about its
 * error state.
 */
const fenced: readonly ErrorName[] = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH']

function inErrorState(failure: KafkaError): Error {
  if (fenced.includes(failure.error)) return failure
  return javaError(
    'org.apache.kafka.common.KafkaException',
    'Cannot execute transactional method because we are in an error state',
    { cause: javaError(exceptionOf(failure), failure.message) },
  )
}
