/**
 * Limits the time for the registration of the controller and the broker to
 * `initial.broker.registration.timeout.ms`. After it the node stops and reports the last obstacle.
 */
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { type CallController, refusals } from './broker-lifecycle.ts'
import type { QuorumOptions } from './options.ts'

type DeadlineOptions = Pick<QuorumOptions, 'clusterId' | 'clock' | 'logger' | 'settings'>

const attemptTimeoutMs = 10_000

export class RegistrationDeadline {
  readonly #options: DeadlineOptions
  readonly #callController: CallController
  #lastError: ErrorName = 'REQUEST_TIMED_OUT'

  constructor(options: DeadlineOptions, callController: CallController) {
    this.#options = options
    this.#callController = callController
  }

  /** Remembers and logs an error that keeps this node out of the cluster. */
  noteError(error: ErrorName): void {
    const refusal = refusals[error]
    if (refusal === undefined || error === this.#lastError) return
    this.#lastError = error
    const { logger, clusterId } = this.#options
    logger.warn({ clusterId }, `${refusal}; retrying until initial.broker.registration.timeout.ms`)
  }

  /** Notes the error if the promise rejects. */
  async noteErrorOf<T>(response: Promise<T>): Promise<T> {
    try {
      return await response
    } catch (error) {
      if (error instanceof KafkaError) this.noteError(error.error)
      throw error
    }
  }

  /** Runs the registration. Throws the last obstacle when the time is over. */
  async run(register: (callController: CallController) => Promise<void>): Promise<void> {
    const { clock, settings } = this.#options
    const timeoutMs = settings().get('initial.broker.registration.timeout.ms')
    let cancel = () => {}
    const expired = new Promise<never>((_, reject) => {
      cancel = clock.schedule(timeoutMs, () => reject(this.#expired(timeoutMs)))
    })
    let isOver = false
    // The node that was asked may hang while another one is already the leader. So each attempt has
    // a short timeout.
    const callWithRetries: CallController = async (api, request) => {
      for (;;) {
        try {
          return await this.#callController(api, request, attemptTimeoutMs)
        } catch (error) {
          const isRetriable = error instanceof KafkaError && error.fate !== 'final'
          if (!isRetriable || isOver) throw error
        }
      }
    }
    try {
      await Promise.race([register(callWithRetries), expired])
    } finally {
      isOver = true
      cancel()
    }
  }

  #expired(timeoutMs: number): KafkaError {
    const why = refusals[this.#lastError] ?? 'the metadata quorum has no reachable leader'
    const what = `not registered within ${timeoutMs} ms (initial.broker.registration.timeout.ms)`
    return new KafkaError(this.#lastError, `${what}: ${why}`)
  }
}
