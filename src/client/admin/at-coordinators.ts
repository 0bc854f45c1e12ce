/** Requests about groups, which go to each group's coordinator. */
import { KafkaError } from '../../protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { findCoordinators } from '../coordinators.ts'
import type { BrokerMetadata } from '../metadata-cache.ts'
import { done, failed, type Result, type Results } from '../result.ts'
import type { Attempt } from '../retry.ts'
import { Unavailable } from '../unavailable.ts'
import { type OwnedCall, type Owners, requestAtOwners } from './at-owners.ts'

export type AtCoordinator = {
  connection: Connection
  coordinator: BrokerMetadata
  groupIds: readonly string[]
  attempt: Attempt
}

const refusal = (groupId: string) =>
  new KafkaError('GROUP_AUTHORIZATION_FAILED', `Not authorized to access group: ${groupId}`, {
    javaText: `FindCoordinator request for groupId \`CoordinatorKey(idValue='${groupId}', type=GROUP)\` failed due to authorization failure`,
  })

/** Sends requests to all coordinators at the same time. */
export function requestAtCoordinators<V>(
  cluster: Cluster,
  call: OwnedCall<string, V>,
  groupIds: Iterable<string>,
  request: (at: AtCoordinator) => Promise<Results<string, V>>,
): Promise<Results<string, V>> {
  // The cache may drop a broker while its request is running.
  const brokers = new Map<number, BrokerMetadata>()
  const owners: Owners<string> = {
    api: 'FIND_COORDINATOR',
    retriable: ['coordinatorChange', 'noResponse'],
    async locate(some, attempt, isRetry) {
      const found = await locateCoordinators(cluster, some, attempt, isRetry)
      for (const [id, broker] of cluster.cache.brokers) brokers.set(id, broker)
      return found
    },
    mayFailOver: (groupId) => cluster.outages.hasCoordinatorSuccessor(offsetsTopic, groupId),
  }
  const groupCall = { ...call, coordinates: 'groups' as const }
  return requestAtOwners(cluster, groupCall, groupIds, owners, (connection, some, attempt, id) =>
    request({ connection, coordinator: brokers.get(id)!, groupIds: some, attempt }),
  )
}

async function locateCoordinators(
  cluster: Cluster,
  groupIds: readonly string[],
  attempt: Attempt,
  isRetry: boolean,
): Promise<Results<string, number>> {
  const results: Results<string, number> = new Map()
  for (const groupId of isRetry ? [] : groupIds) {
    const known = cluster.cache.coordinators.get(groupId)
    if (known && cluster.isRecent(known.foundAt) && cluster.outages.isResponsive(known.brokerId)) {
      results.set(groupId, done(known.brokerId))
    }
  }
  const unknown = groupIds.filter((groupId) => !results.has(groupId))
  if (unknown.length === 0) return results
  const connection = await cluster.any()
  attempt.begin()
  const found = await findCoordinators(cluster, connection, 'group', unknown)
  const isUnavailable = (result: Result<BrokerMetadata>) =>
    result.ok
      ? !cluster.outages.isResponsive(result.value.id)
      : result.error.error === 'COORDINATOR_NOT_AVAILABLE'
  if ([...found.values()].some(isUnavailable)) await readOffsetsTopic(cluster, connection)
  for (const [groupId, result] of found) {
    if (result.ok) results.set(groupId, done(result.value.id))
    else if (result.error.error === 'GROUP_AUTHORIZATION_FAILED') {
      results.set(groupId, failed(refusal(groupId)))
    } else results.set(groupId, failed(findOfflineCoordinator(cluster, groupId) ?? result.error))
  }
  return results
}

/** Its partitions show whether a group without a working coordinator is about to get one. */
async function readOffsetsTopic(cluster: Cluster, on: Connection): Promise<void> {
  if (cluster.settings.skipsOutages) await cluster.metadata([offsetsTopic], { on })
}

function findOfflineCoordinator(cluster: Cluster, groupId: string): Unavailable | null {
  const count = cluster.cache.topics.get(offsetsTopic)?.partitions.length ?? 0
  if (count === 0) return null
  const at = { topic: offsetsTopic, partition: coordinatorPartition(groupId, count) }
  const cause = cluster.outages.findLeaderless(at)
  if (cause === null) return null
  const text = `group ${groupId} has no coordinator: ${cause.message}`
  return new Unavailable('leaderless', cause.brokers, text)
}
