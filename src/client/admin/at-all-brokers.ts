/** Requests that go to every broker, because each knows a part of the answer. */

import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { Result } from '../result.ts'
import { requestAtBrokers } from './at-owners.ts'
import { describeCluster } from './cluster.ts'

/** These answers are only details, so each broker gets one short attempt. */
const call = { callName: 'askBroker', timeoutMs: 5000, retries: 0 }

/** The answer of each broker by its id. Null for a broker that is down or does not answer. */
export async function requestAtAllBrokers<T>(
  cluster: Cluster,
  request: (connection: Connection, brokerId: number) => Promise<T>,
): Promise<Map<number, T | null>> {
  const { nodes } = await describeCluster(cluster, { includeFenced: true })
  await cluster.metadata([])
  const listed = nodes.map(({ id }) => id).filter((id) => cluster.cache.brokers.has(id))
  const results = await requestAtBrokers(cluster, call, listed, request)
  const toAnswer = (result?: Result<T>) => (result?.ok ? result.value : null)
  return new Map(nodes.map(({ id }) => [id, toAnswer(results.get(id))]))
}
