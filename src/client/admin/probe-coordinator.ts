/**
 * Kafka's broker names itself as a leader before it tells its coordinator, and meanwhile lists none
 * of that partition's groups. A request about one group does fail, whether the group exists or not.
 * Brokers authorize and audit every name, so only partitions with signs of a failover are probed.
 */
import { describeGroups } from '../../protocol/apis/describe-groups.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import { errorName, isErrorIn } from '../../protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { findCoordinators } from '../coordinators.ts'
import { errorOf } from '../result.ts'

/** Enough to find a name for each of thousands of partitions. */
const namesMax = 100_000
/** Later versions have an error for a group that doesn't exist, which brokers count. */
const highest = 5

/**
 * Throws if the broker's coordinator isn't ready, and returns false if it can't tell. The probe
 * is sent before this returns, so it's ahead of a list on the same connection.
 */
export async function probeCoordinator(
  cluster: Cluster,
  connection: Connection,
  brokerId: number,
): Promise<boolean> {
  const groups = inventNames(cluster, brokerId)
  if (groups.length === 0) return true
  if (
    [describeGroups, findCoordinator].some((api) => connection.version(api, { highest }) === null)
  )
    return false
  const response = await connection.call(describeGroups, { groups }, { highest })
  const failed = response.groups.filter(({ errorCode }) => errorCode !== 0)
  const unready = failed.filter(({ errorCode }) =>
    isErrorIn(errorName(errorCode), 'coordinatorChange'),
  )
  const names = unready.map(({ groupId }) => groupId)
  const coordinators = await findCoordinators(cluster, connection, 'group', names)
  for (const { groupId, errorCode } of unready) {
    const found = coordinators.get(groupId)
    if (found?.ok && found.value.id === brokerId) throw errorOf(errorCode)
  }
  return failed.length === 0
}

/** Kafka's hash only proposes the names. FindCoordinator says where they belong. */
function inventNames(cluster: Cluster, brokerId: number): string[] {
  const partitions = cluster.cache.topics.get(offsetsTopic)?.partitions ?? []
  const unsettled = partitions.filter(
    ({ leaderId, isr, replicas, electedAt = Number.NEGATIVE_INFINITY }) =>
      leaderId === brokerId && (isr.length < replicas.length || cluster.isRecent(electedAt)),
  )
  const unnamed = new Set(unsettled.map(({ partition }) => partition))
  const names: string[] = []
  for (let count = 0; unnamed.size > 0 && count < namesMax; count++) {
    const name = `jackdaw-probe-${count}`
    if (unnamed.delete(coordinatorPartition(name, partitions.length))) names.push(name)
  }
  return names
}
