import { pause } from '../host/clock.ts'
import { describeError } from '../protocol/describe-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import { LostWrite } from '../wire/lost-write.ts'
import { retryWaitMs } from './backoff.ts'
import type { ClientSettings } from './settings.ts'
import { Unavailable } from './unavailable.ts'
import { within } from './within.ts'

export type Attempt = {
  /** The time that is left for the whole call. */
  readonly leftMs: number
  /**
   * Call this when there is a connection, before the request is sent. It throws if the call has
   * timed out in the meantime: a request that the caller believes to have failed must not be sent.
   */
  begin(): void
  /** See `CallTimer.qualify`. */
  qualify(error: KafkaError): KafkaError
}

/** `error` is null if the time ran out. */
export type Outcome<T> = { readonly value: T } | { readonly error: KafkaError | null }

/** The deadline of one call, which all its attempts share. */
export class CallTimer {
  readonly #settings: ClientSettings
  readonly #timeoutMs: number
  readonly #deadline: number
  /** The same on the wall clock, for Kafka's message. */
  readonly #deadlineMs: number
  #isConnected = false
  #hasLostWrite = false

  constructor(settings: ClientSettings, timeoutMs: number) {
    const { clock } = settings.host
    this.#settings = settings
    this.#timeoutMs = timeoutMs
    this.#deadline = clock.monotonic() + timeoutMs
    this.#deadlineMs = clock.now() + timeoutMs
  }

  /** Errors other than Kafka's are thrown. */
  async attempt<T>(run: (attempt: Attempt) => Promise<T>): Promise<Outcome<T>> {
    const { clock } = this.#settings.host
    const leftMs = this.#deadline - clock.monotonic()
    let isOver = false
    const qualify = (error: KafkaError) => this.qualify(error)
    const begin = () => {
      if (isOver) throw new KafkaError('REQUEST_TIMED_OUT', 'the call has timed out')
      this.#isConnected = true
    }
    try {
      const outcome = await within(clock, leftMs, run({ leftMs, begin, qualify }))
      return outcome.ended ? { value: outcome.value } : { error: null }
    } catch (error) {
      this.#hasLostWrite ||= error instanceof LostWrite
      if (error instanceof KafkaError) return { error }
      throw error
    } finally {
      isOver = true
    }
  }

  /** A retry can fail because the first attempt has succeeded, as with "already exists". */
  qualify(cause: KafkaError): KafkaError {
    if (!this.#hasLostWrite || this.#settings.hasJavaTimeouts) return cause
    const text = `${describeError(cause).replace(/\.$/, '')}; an earlier attempt lost its response, and may have taken effect`
    return new KafkaError(cause.error, text, { cause })
  }

  /** Waits after this number of attempts. Returns false at once if no other may follow. */
  async backOff(tries: number): Promise<boolean> {
    const { host, retries } = this.#settings
    const waitMs = retryWaitMs(this.#settings, tries - 1)
    if (tries > retries || host.clock.monotonic() + waitMs >= this.#deadline) return false
    await pause(host.clock, waitMs)
    return true
  }

  /** `cause` is the error of the last attempt. */
  createTimeout(callName: string, tries: number, cause: KafkaError | null): KafkaError {
    const { host, hasJavaTimeouts, retryBackoffMs } = this.#settings
    const now = host.clock.now()
    const javaText = this.#isConnected
      ? `Call(callName=${callName}, deadlineMs=${this.#deadlineMs}, tries=${tries}, nextAllowedTryMs=${now + retryBackoffMs}) timed out at ${now} after ${tries} attempt(s)`
      : `Timed out waiting for a node assignment. Call: ${callName}`
    const sentence = `the cluster didn't answer within ${this.#timeoutMs} ms`
    const options = cause === null ? {} : { cause }
    return new KafkaError('REQUEST_TIMED_OUT', hasJavaTimeouts ? javaText : sentence, options)
  }
}

export const endsCall = (error: KafkaError): boolean =>
  error.fate === 'final' || error instanceof Unavailable

/**
 * Repeats `attempt` until it succeeds, throws an error that no retry can solve, or the time is
 * over. `onError` runs between two attempts.
 */
export async function retrying<T>(
  settings: ClientSettings,
  { callName, timeoutMs }: { callName: string; timeoutMs: number },
  attempt: (attempt: Attempt) => Promise<T>,
  onError: (error: KafkaError) => void = () => {},
): Promise<T> {
  const timer = new CallTimer(settings, timeoutMs)
  // It explains a timeout better than an attempt that the deadline has interrupted.
  let lastError: KafkaError | null = null
  for (let tries = 1; ; tries++) {
    const outcome = await timer.attempt(attempt)
    if ('value' in outcome) return outcome.value
    const { error } = outcome
    if (error !== null && endsCall(error)) throw timer.qualify(error)
    if (error !== null) onError(error)
    lastError = error ?? lastError
    if (error === null || !(await timer.backOff(tries))) {
      throw timer.qualify(timer.createTimeout(callName, tries, lastError))
    }
  }
}
