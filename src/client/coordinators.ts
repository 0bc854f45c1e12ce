/** Finds the brokers that coordinate groups, transactional ids and share partitions. */
import { findCoordinator } from '../protocol/apis/find-coordinator.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { Connection } from '../wire/connection.ts'
import type { Cluster } from './cluster.ts'
import type { BrokerMetadata } from './metadata-cache.ts'
import { orThrow, type Result, resultOf } from './result.ts'

const keyTypes = { group: 0, transaction: 1, sharePartition: 2 } as const
export type CoordinatorKind = keyof typeof keyTypes

/** Without retries. Brokers before Kafka 3.0 take one key in each request (KIP-699). */
export async function findCoordinators(
  cluster: Cluster,
  connection: Connection,
  kind: CoordinatorKind,
  keys: readonly string[],
): Promise<Map<string, Result<BrokerMetadata>>> {
  const found = new Map<string, Result<BrokerMetadata>>()
  if (keys.length === 0) return found
  if ((connection.version(findCoordinator) ?? 0) < 4) {
    const results = await Promise.all(keys.map((key) => findOne(cluster, connection, kind, key)))
    for (const [index, key] of keys.entries()) found.set(key, results[index]!)
  } else {
    const response = await connection.call(findCoordinator, {
      keyType: keyTypes[kind],
      coordinatorKeys: keys,
    })
    for (const each of response.coordinators) found.set(each.key, resultFrom(cluster, each))
  }
  for (const [key, result] of kind === 'group' ? found : []) {
    if (result.ok) rememberCoordinator(cluster, key, result.value.id)
    else cluster.cache.coordinators.delete(key)
  }
  return found
}

export function rememberCoordinator(cluster: Cluster, groupId: string, brokerId: number): void {
  const foundAt = cluster.settings.host.clock.monotonic()
  cluster.cache.coordinators.set(groupId, { brokerId, foundAt })
}

async function findOne(
  cluster: Cluster,
  connection: Connection,
  kind: CoordinatorKind,
  key: string,
): Promise<Result<BrokerMetadata>> {
  const response = await connection.call(findCoordinator, {
    key,
    ...(kind === 'group' ? {} : { keyType: keyTypes[kind] }),
  })
  return resultFrom(cluster, response)
}

function resultFrom(
  cluster: Cluster,
  response: {
    errorCode: number
    errorMessage: string | null
    nodeId: number
    host: string
    port: number
  },
): Result<BrokerMetadata> {
  const { errorCode, errorMessage, nodeId, host, port } = response
  // Brokers send `NONE` or an empty text instead of no message.
  return resultOf(errorCode, errorMessage === 'NONE' ? null : errorMessage || null, () => {
    const known = cluster.cache.brokers.get(nodeId)
    const broker = { id: nodeId, host, port, rack: known?.rack ?? null }
    if (known === undefined) cluster.cache.updateBrokers([{ nodeId, ...broker }])
    return broker
  })
}

export async function coordinatorOf(
  cluster: Cluster,
  kind: CoordinatorKind,
  key: string,
): Promise<BrokerMetadata> {
  const found = await findCoordinators(cluster, await cluster.any(), kind, [key])
  const result = found.get(key)
  if (result === undefined) throw new KafkaError('COORDINATOR_NOT_AVAILABLE')
  return orThrow(result)
}
