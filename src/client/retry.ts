import { pause } from '../host/clock.ts'
import { CallTimeoutError } from '../protocol/describe-error.ts'
import { KafkaError } from '../protocol/errors.ts'
import { retryWaitMs } from './backoff.ts'
import type { ClientSettings } from './settings.ts'
import { within } from './within.ts'

export type Attempt = {
  /** The time that is left for the whole call. */
  readonly leftMs: number
  /**
   * Call this when there is a connection, before the request is sent. It throws if the call has
   * timed out in the meantime: a request that the caller believes to have failed must not be sent.
   */
  begin(): void
}

/**
 * Repeats `attempt` until it succeeds, throws an error that no retry can solve, or the time is
 * over. `onError` runs between two attempts. The messages of timeouts are those of Kafka's admin
 * client.
 */
export async function retrying<T>(
  settings: ClientSettings,
  { callName, timeoutMs }: { callName: string; timeoutMs: number },
  attempt: (attempt: Attempt) => Promise<T>,
  onError: (error: KafkaError) => void = () => {},
): Promise<T> {
  const { clock } = settings.host
  const deadline = clock.monotonic() + timeoutMs
  const deadlineMs = clock.now() + timeoutMs
  let isConnected = false
  for (let tries = 1; ; tries++) {
    const leftMs = deadline - clock.monotonic()
    let isOver = false
    const begin = () => {
      if (isOver) throw new KafkaError('REQUEST_TIMED_OUT', `${callName} has timed out`)
      isConnected = true
    }
    const outcome = await outcomeOf(settings, leftMs, attempt({ leftMs, begin }))
    isOver = true
    if ('value' in outcome) return outcome.value
    const { error } = outcome
    if (error !== null && error.fate === 'final') throw error
    if (error !== null) onError(error)
    const waitMs = retryWaitMs(settings, tries - 1)
    const isLast = tries > settings.retries
    if (error === null || isLast || clock.monotonic() + waitMs >= deadline) {
      const nextMs = clock.now() + Math.round(waitMs)
      const text = isConnected
        ? `Call(callName=${callName}, deadlineMs=${deadlineMs}, tries=${tries}, nextAllowedTryMs=${nextMs}) timed out at ${clock.now()} after ${tries} attempt(s)`
        : `Timed out waiting for a node assignment. Call: ${callName}`
      throw new CallTimeoutError(text, timeoutMs, error === null ? undefined : { cause: error })
    }
    await pause(clock, waitMs)
  }
}

/** `error` is null if the time ran out. Errors other than Kafka's are thrown. */
async function outcomeOf<T>(
  { host }: ClientSettings,
  leftMs: number,
  attempt: Promise<T>,
): Promise<{ value: T } | { error: KafkaError | null }> {
  try {
    const outcome = await within(host.clock, leftMs, attempt)
    return outcome.ended ? { value: outcome.value } : { error: null }
  } catch (error) {
    if (error instanceof KafkaError) return { error }
    throw error
  }
}
