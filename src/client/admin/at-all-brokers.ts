/** Requests that go to every broker, because each knows a part of the answer. */
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { within } from '../within.ts'
import { describeCluster } from './cluster.ts'

/** A paused broker accepts connections, and does not answer. */
const patienceMs = 5000

/** The answer of each broker by its id. Null for a broker that is down or does not answer. */
export async function requestAtAllBrokers<T>(
  cluster: Cluster,
  request: (connection: Connection, brokerId: number) => Promise<T>,
): Promise<Map<number, T | null>> {
  const { nodes } = await describeCluster(cluster, { includeFenced: true })
  await cluster.metadata([])
  const ask = async (id: number): Promise<T | null> => {
    if (!cluster.cache.brokers.has(id)) return null
    try {
      const asked = cluster.broker(id).then((connection) => request(connection, id))
      const answer = await within(cluster.settings.host.clock, patienceMs, asked)
      return answer.ended ? answer.value : null
    } catch (error) {
      if (error instanceof KafkaError) return null
      throw error
    }
  }
  return new Map(await Promise.all(nodes.map(async ({ id }) => [id, await ask(id)] as const)))
}
