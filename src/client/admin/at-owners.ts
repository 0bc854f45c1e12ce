/**
 * Requests about items that each belong to one broker, such as partitions and groups. Each broker's
 * items are retried by themselves, so that none waits for another broker.
 */
import { groupBy } from '../../base/group-by.ts'
import type { ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { failed, type Result } from '../result.ts'
import { type Attempt, CallTimer, endsCall } from '../retry.ts'
import { noResponse, Unavailable } from '../unavailable.ts'
import { createMissingResult, type Results } from './request-each.ts'

export interface OwnedCall<K, V> {
  /** With `api`, the name of the call in a timeout of Kafka's admin client. */
  readonly callName: string
  readonly api: string
  readonly timeoutMs: number | undefined
  /** Receives each result as soon as it's final. */
  readonly onResult?: ((item: K, result: Result<V>) => void) | undefined
}

export interface Owners<K> {
  /** The request that finds the owners. */
  readonly api: string
  /** The errors after which an item is located and requested again. */
  readonly retriable: readonly ErrorName[]
  /** The broker of each item. It may answer from the cache unless `isRetry`. */
  locate(items: readonly K[], attempt: Attempt, isRetry: boolean): Promise<Results<K, number>>
  /** Whether another broker could take over if the item's owner is dead. */
  mayFailOver(item: K): boolean
  /** Whether an error is final although it's `retriable`. */
  isFinal?(error: KafkaError): boolean
  /** Says why an item had no owner when the time ran out. */
  explain?(item: K, options: ErrorOptions & { javaText?: string }): KafkaError | null
}

/** Never throws a KafkaError. The results are in the order of the items. */
export async function requestAtOwners<K, V>(
  cluster: Cluster,
  call: OwnedCall<K, V>,
  items: Iterable<K>,
  owners: Owners<K>,
  request: (
    connection: Connection,
    items: readonly K[],
    attempt: Attempt,
    id: number,
  ) => Promise<Results<K, V>>,
): Promise<Results<K, V>> {
  const { settings } = cluster
  const timer = new CallTimer(settings, call.timeoutMs ?? settings.defaultApiTimeoutMs)
  const all = [...new Set(items)]
  const results: Results<K, V> = new Map()
  const lastErrors = new Map<K, KafkaError>()

  function settle(item: K, received: Result<V>): void {
    const result = received.ok ? received : failed(timer.qualify(received.error))
    results.set(item, result)
    call.onResult?.(item, result)
  }

  async function locate(some: readonly K[], tries: number): Promise<void> {
    const outcome = await timer.attempt((attempt) => owners.locate(some, attempt, tries > 1))
    if ('error' in outcome) return handleError(some, outcome.error, tries, null)
    const found = outcome.value
    const byOwner = groupBy(some, (item) => {
      const result = found.get(item)
      return result?.ok ? result.value : null
    })
    await Promise.all(
      [...byOwner].map(([id, owned]) =>
        id === null
          ? handleResults(owned, found as Results<K, never>, tries, null)
          : send(owned, tries, id),
      ),
    )
  }

  async function send(some: readonly K[], tries: number, id: number): Promise<void> {
    const outcome = await timer.attempt(async (attempt) => {
      const mayFailOver = some.some((item) => owners.mayFailOver(item))
      const connection = await cluster.requireBroker(id, { mayFailOver })
      attempt.begin()
      return request(connection, some, attempt, id)
    })
    if ('error' in outcome) return handleError(some, outcome.error, tries, id)
    return handleResults(some, outcome.value, tries, id)
  }

  async function handleError(
    some: readonly K[],
    error: KafkaError | null,
    tries: number,
    id: number | null,
  ) {
    if (error === null) return timeOut(some, null, tries, id)
    if (!endsCall(error)) return retry(some, error, tries, id)
    for (const item of some) settle(item, failed(error))
  }

  async function handleResults(
    some: readonly K[],
    received: Results<K, V>,
    tries: number,
    id: number | null,
  ) {
    const left: K[] = []
    let lastError: KafkaError | null = null
    for (const item of some) {
      const result = received.get(item) ?? failed(createMissingResult())
      if (result.ok || !isRetriable(result.error)) settle(item, result)
      else {
        left.push(item)
        lastError = result.error
      }
    }
    if (lastError !== null) await retry(left, lastError, tries, id)
  }

  const isRetriable = (error: KafkaError) =>
    owners.retriable.includes(error.error) &&
    !(error instanceof Unavailable) &&
    owners.isFinal?.(error) !== true

  async function retry(some: readonly K[], error: KafkaError, tries: number, id: number | null) {
    cluster.noteError(error)
    for (const item of some) lastErrors.set(item, error)
    if (await timer.backOff(tries)) await locate(some, tries + 1)
    else timeOut(some, error, tries, id)
  }

  function timeOut(some: readonly K[], error: KafkaError | null, tries: number, id: number | null) {
    const cause = error ?? lastErrors.get(some[0]!) ?? null
    const callName = `${call.callName}(api=${id === null ? owners.api : call.api})`
    const timeout = timer.createTimeout(callName, tries, cause)
    const options = {
      ...(cause !== null && { cause }),
      ...(settings.hasJavaTimeouts && { javaText: timeout.message }),
    }
    const isUnanswered = error === null || noResponse.includes(error.error)
    const outage =
      id !== null && isUnanswered && !settings.hasJavaTimeouts
        ? cluster.outages.explain(id, options)
        : null
    for (const item of some)
      settle(item, failed(owners.explain?.(item, options) ?? outage ?? timeout))
  }

  if (all.length > 0) await locate(all, 1)
  return new Map(all.map((item) => [item, results.get(item)!]))
}
