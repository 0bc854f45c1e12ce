/** Requests that only one broker can answer: a leader, a coordinator, or the one with this id. */
import type { ErrorClass } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { Purpose } from '../connections.ts'
import { done, failed, type Result, type Results } from '../result.ts'
import { type Attempt, type Call, type Progress, retryEach, type Steps } from '../retry.ts'
import { Unavailable } from '../unavailable.ts'

export type OwnedCall<K, V> = Call & Progress<K, V> & { readonly api?: string }

export interface Owners<K> extends Pick<Steps<K, never>, 'explain'> {
  /** The request that finds the owners. */
  readonly api?: string
  /** The errors after which an item is located and requested again. */
  readonly retriable: readonly ErrorClass[]
  /** The connection that a live view may give these requests. */
  readonly purpose?: Purpose
  readonly locate: NonNullable<Steps<K, never>['locate']>
  /** Whether another broker could take over if the item's owner is dead. */
  mayFailOver(item: K): boolean
}

export function requestAtOwners<K, V>(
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
  const retriable = [...owners.retriable, ...(call.retriable ?? [])]
  return retryEach<K, V>(cluster, { ...call, retriable }, items, {
    ...owners,
    onResult: call.onResult,
    onRetry: call.onRetry,
    ...(owners.api && call.api && { apis: { locate: owners.api, send: call.api } }),
    async send(some, attempt, id) {
      const mayFailOver = some.some((item) => owners.mayFailOver(item))
      const { purpose = 'general' } = owners
      const connection = await cluster.requireBroker(id!, { mayFailOver, purpose })
      attempt.begin()
      return request(connection, some, attempt, id!)
    },
  })
}

/** What a call needs a broker for. The answers are based on the cached metadata. */
export interface BrokerRole {
  /** Updates that metadata before a retry. */
  refresh(): Promise<unknown>
  mayFailOver(id: number): boolean
  isDispensable(id: number): boolean
}

/** Asks each broker, and leaves out those that have failed and turn out to be dispensable. */
export async function requestAtBrokers<V>(
  cluster: Cluster,
  call: Call & { readonly role?: BrokerRole },
  ids: readonly number[],
  request: (connection: Connection, id: number) => Promise<V>,
): Promise<Results<number, V>> {
  const { role } = call
  async function ask(id: number): Promise<[number, Result<V>][]> {
    const owners: Owners<number> = {
      retriable: [],
      async locate(_items, _attempt, isRetry) {
        if (isRetry) await role?.refresh()
        const isDropped = isRetry && role?.isDispensable(id)
        return new Map([[id, isDropped ? failed(cluster.outages.explain(id)) : done(id)]])
      },
      mayFailOver: () => role?.mayFailOver(id) ?? false,
    }
    const send = async (on: Connection) => new Map([[id, done(await request(on, id))]])
    const result = (await requestAtOwners(cluster, call, [id], owners, send)).get(id)!
    const isOut = !result.ok && result.error instanceof Unavailable
    return isOut && role?.isDispensable(id) ? [] : [[id, result]]
  }
  return new Map((await Promise.all(ids.map(ask))).flat())
}
