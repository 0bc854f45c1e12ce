/**
 * The retry loop of all calls. A call has items, which may belong to different brokers. Each
 * broker's items are retried by themselves, so that none waits for another broker.
 */
import { plural } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { pause } from '../host/clock.ts'
import { describeError } from '../protocol/describe-error.ts'
import { type ErrorClass, KafkaError } from '../protocol/errors.ts'
import { LostWrite } from '../wire/lost-write.ts'
import { retryWaitMs } from './backoff.ts'
import type { Delays } from './delays.ts'
import { describeLastAttempt, isAnswer } from './last-attempt.ts'
import type { Outages } from './outages.ts'
import { failed, type Result, type Results } from './result.ts'
import type { ClientSettings } from './settings.ts'
import { Unavailable } from './unavailable.ts'
import { within } from './within.ts'

export type Call = {
  /** The name of the call in a timeout of Kafka's admin client. */
  readonly callName: string
  readonly timeoutMs?: number | undefined
  /** Overrides the client's `retries`. */
  readonly retries?: number
  /** See `Outages.shouldRetry`. */
  readonly retriable?: readonly ErrorClass[]
  /** What the brokers must have loaded, if the call goes to coordinators. */
  readonly coordinates?: 'groups' | 'transactions'
}

export type Attempt = {
  /** The time that is left for the whole call. */
  readonly leftMs: number
  /**
   * Call this when there is a connection, before the request is sent. It throws if the call has
   * timed out in the meantime: a request that the caller believes to have failed must not be sent.
   */
  begin(): void
}

/** For a caller that doesn't wait for a call's slowest item. */
export interface Progress<K, V> {
  /** Receives each result as soon as it's final. */
  readonly onResult?: ((item: K, result: Result<V>) => void) | undefined
  /** Receives each error after which the item is requested again. */
  readonly onRetry?: ((item: K, error: KafkaError) => void) | undefined
}

export interface Steps<K, V> extends Progress<K, V> {
  /** Finds each item's broker, from the cache unless `isRetry`. Without it, `send` chooses one. */
  locate?(items: readonly K[], attempt: Attempt, isRetry: boolean): Promise<Results<K, number>>
  send(items: readonly K[], attempt: Attempt, brokerId: number | null): Promise<Results<K, V>>
  /** The APIs of the two steps, if Kafka's admin client names them in a timeout. */
  readonly apis?: { readonly locate: string; readonly send: string }
  /** Says why an item had no broker when the time ran out. */
  explain?(item: K, options: ErrorOptions & { javaText?: string }): KafkaError | null
}

interface Client {
  readonly settings: ClientSettings
  readonly outages: Outages
  readonly delays: Delays
  noteError(error: KafkaError): void
}

/** Items that travel together. `brokerId` is null until they've been located. */
type Shard<K> = { items: readonly K[]; tries: number; brokerId: number | null }

/** Null if the time ran out. */
type Outcome<T> = T | KafkaError | null

/**
 * Never throws a KafkaError: an error of a whole request becomes the result of its items. The
 * results are in the order of the items.
 */
export async function retryEach<K, V>(
  client: Client,
  call: Call,
  items: Iterable<K>,
  steps: Steps<K, V>,
): Promise<Results<K, V>> {
  const { settings, outages } = client
  const timer = new CallTimer(settings, call)
  const all = [...new Set(items)]
  const results: Results<K, V> = new Map()
  /** They explain a timeout better than an attempt that the deadline has interrupted. */
  const lastErrors = new Map<K, KafkaError>()

  function settle(item: K, received: Result<V>): void {
    const result = received.ok ? received : failed(timer.qualify(received.error))
    results.set(item, result)
    steps.onResult?.(item, result)
  }

  async function start(shard: Shard<K>): Promise<void> {
    const { locate } = steps
    if (locate === undefined) return send(shard)
    const found = await timer.attempt((attempt) => locate(shard.items, attempt, shard.tries > 1))
    if (!(found instanceof Map)) return handle(shard, found)
    const byBroker = groupBy(shard.items, (item) => {
      const result = found.get(item)
      return result?.ok ? result.value : null
    })
    await Promise.all(
      [...byBroker].map(([brokerId, items]) =>
        brokerId === null
          ? handle({ ...shard, items }, found as Results<K, never>)
          : send({ ...shard, items, brokerId }),
      ),
    )
  }

  async function send(shard: Shard<K>): Promise<void> {
    const { items, brokerId } = shard
    return handle(shard, await timer.attempt((attempt) => steps.send(items, attempt, brokerId)))
  }

  async function handle(shard: Shard<K>, outcome: Outcome<Results<K, V>>): Promise<void> {
    if (outcome === null) return timeOut(shard, null)
    const isOfItem = outcome instanceof Map
    const left: K[] = []
    for (const item of shard.items) {
      const received = isOfItem ? (outcome.get(item) ?? createMissingResult()) : failed(outcome)
      const result = checkRefusal(received, shard)
      if (!result.ok && outages.shouldRetry(result.error, call.retriable, { isOfItem })) {
        lastErrors.set(item, result.error)
        steps.onRetry?.(item, result.error)
        left.push(item)
      } else settle(item, result)
    }
    if (left.length === 0) return
    const error = lastErrors.get(left.at(-1)!)!
    client.noteError(error)
    client.delays.noteRetry(error)
    outages.noteRetry()
    if (!(await timer.backOff(shard.tries))) return timeOut({ ...shard, items: left }, error)
    return start({ items: left, tries: shard.tries + 1, brokerId: null })
  }

  function checkRefusal(result: Result<V>, { brokerId }: Shard<K>): Result<V> {
    if (result.ok || brokerId === null || call.coordinates === undefined) return result
    return failed(outages.noteRefusal(brokerId, result.error, call.coordinates) ?? result.error)
  }

  function timeOut({ items, tries, brokerId }: Shard<K>, error: KafkaError | null): void {
    const cause = error ?? lastErrors.get(items[0]!) ?? null
    const api = steps.apis?.[brokerId === null ? 'locate' : 'send']
    const isExhausted = error !== null && timer.isLastAttempt(tries)
    const callName = call.callName + (api ? `(api=${api})` : '')
    const timeout = timer.createTimeout(callName, { tries, isExhausted }, cause)
    const options = {
      ...(cause !== null && { cause }),
      ...(settings.imitatesKafka && { javaText: timeout.message }),
    }
    // The deadline may interrupt an attempt at a broker that has answered all the others.
    const hasAnswered = (id: number) =>
      cause !== null && isAnswer(cause) && (error !== null || outages.isResponsive(id))
    const isOut = brokerId !== null && !hasAnswered(brokerId) && !settings.imitatesKafka
    let fallback = isOut ? outages.explain(brokerId, options) : timeout
    if (isOut && isExhausted) {
      const text = `${fallback.message}; ${timeout.message}`
      fallback = new Unavailable('unreachable', [brokerId], text, options)
    }
    for (const item of items) settle(item, failed(steps.explain?.(item, options) ?? fallback))
  }

  if (all.length > 0) await start({ items: all, tries: 1, brokerId: null })
  return new Map(all.map((item) => [item, results.get(item)!]))
}

const createMissingResult = () =>
  failed(
    new KafkaError('UNKNOWN_SERVER_ERROR', 'The server response did not contain a result for it.'),
  )

/** The deadline of one call, which all its attempts share. */
class CallTimer {
  readonly #settings: ClientSettings
  readonly #timeoutMs: number
  readonly #retries: number
  readonly #deadline: number
  /** The same on the wall clock, for Kafka's message. */
  readonly #deadlineMs: number
  #isConnected = false
  #hasLostWrite = false

  constructor(settings: ClientSettings, call: Call) {
    const { timeoutMs = settings.defaultApiTimeoutMs, retries = settings.retries } = call
    const { clock } = settings.host
    this.#settings = settings
    this.#timeoutMs = timeoutMs
    this.#retries = retries
    this.#deadline = clock.monotonic() + timeoutMs
    this.#deadlineMs = clock.now() + timeoutMs
  }

  /** Errors other than Kafka's are thrown. */
  async attempt<T>(run: (attempt: Attempt) => Promise<T>): Promise<Outcome<T>> {
    const { clock } = this.#settings.host
    const leftMs = this.#deadline - clock.monotonic()
    let isOver = false
    const begin = () => {
      if (isOver) throw new KafkaError('REQUEST_TIMED_OUT', 'the call has timed out')
      this.#isConnected = true
    }
    try {
      const outcome = await within(clock, leftMs, run({ leftMs, begin }))
      return outcome.ended ? outcome.value : null
    } catch (error) {
      this.#hasLostWrite ||= error instanceof LostWrite
      if (error instanceof KafkaError) return error
      throw error
    } finally {
      isOver = true
    }
  }

  /** A retry can fail because the first attempt has succeeded, as with "already exists". */
  qualify(cause: KafkaError): KafkaError {
    if (!this.#hasLostWrite || this.#settings.imitatesKafka) return cause
    const text = `${describeError(cause).replace(/\.$/, '')}; an earlier attempt lost its response, and may have taken effect`
    return new KafkaError(cause.error, text, { cause })
  }

  isLastAttempt(tries: number): boolean {
    return tries > this.#retries
  }

  /** Waits after this number of attempts. Returns false at once if no other may follow. */
  async backOff(tries: number): Promise<boolean> {
    const { host } = this.#settings
    const waitMs = retryWaitMs(this.#settings, tries - 1)
    if (this.isLastAttempt(tries) || host.clock.monotonic() + waitMs >= this.#deadline) return false
    await pause(host.clock, waitMs)
    return true
  }

  /** `cause` is the error of the last attempt. `isExhausted` means the retries, not the time. */
  createTimeout(
    callName: string,
    { tries, isExhausted }: { tries: number; isExhausted: boolean },
    cause: KafkaError | null,
  ): KafkaError {
    const { host, imitatesKafka, retryBackoffMs } = this.#settings
    const now = host.clock.now()
    const javaText = this.#isConnected
      ? `Call(callName=${callName}, deadlineMs=${this.#deadlineMs}, tries=${tries}, nextAllowedTryMs=${now + retryBackoffMs}) timed out at ${now} after ${tries} attempt(s)`
      : `Timed out waiting for a node assignment. Call: ${callName}`
    const limit = isExhausted
      ? `the retries ran out after ${plural(tries, 'attempt')}`
      : cause !== null && isAnswer(cause)
        ? `the time ran out after ${this.#timeoutMs} ms`
        : `the cluster didn't answer within ${this.#timeoutMs} ms`
    const sentence = cause === null ? limit : `${limit}; ${describeLastAttempt(cause)}`
    const options = cause === null ? {} : { cause }
    return new KafkaError('REQUEST_TIMED_OUT', imitatesKafka ? javaText : sentence, options)
  }
}
