/** Finds out what a read without an end couldn't have received records from at its deadline. */

import type { Cluster } from '../../../client/cluster.ts'
import { coordinatorOf } from '../../../client/coordinators.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { within } from '../../../client/within.ts'
import { ignoreKafkaError, KafkaError } from '../../../protocol/errors.ts'
import { describePartition } from './ledger.ts'

interface Reading {
  /** The partitions that the consumer was fetching. */
  readonly partitions: readonly TopicPartition[]
  /** The group that it has joined or was joining. */
  readonly groupId: string | null
  /** How long the checks may take. A broker that is merely slow to pass them is within reach. */
  readonly timeoutMs: number
}

/** Names each partition, or without any the coordinator or the cluster, and says what's wrong. */
export async function listOutOfReach(
  { cluster }: { readonly cluster: Cluster },
  { partitions, groupId, timeoutMs }: Reading,
): Promise<string[]> {
  const inTime = (check: Promise<unknown>) =>
    within(cluster.settings.host.clock, timeoutMs, check.catch(ignoreKafkaError))
  if (partitions.length > 0) {
    await inTime(checkLeaders(cluster, partitions))
    return describeLeaders(cluster, partitions)
  }
  if (groupId === null) {
    await inTime(cluster.any())
    return cluster.outages.hasWorkingBroker ? [] : ['the cluster: no broker responds']
  }
  const reason = await checkCoordinator(cluster, groupId, inTime)
  return reason === null ? [] : [`the coordinator of group ${groupId}: ${reason}`]
}

/** A consumer with a full buffer sends no fetch, and so misses both an outage and its end. */
async function checkLeaders(cluster: Cluster, partitions: readonly TopicPartition[]) {
  const connect = () => {
    const ids = partitions.flatMap((at) => cluster.leaderOf(at.topic, at.partition)?.id ?? [])
    return Promise.all(
      [...new Set(ids)].map((id) => cluster.broker(id, 'fetch').catch(ignoreKafkaError)),
    )
  }
  await connect()
  if (describeLeaders(cluster, partitions).length === 0) return
  await cluster.refresh()
  await connect()
}

function describeLeaders(cluster: Cluster, partitions: readonly TopicPartition[]): string[] {
  return partitions.flatMap((at) => {
    const leader = cluster.leaderOf(at.topic, at.partition)
    const reason =
      leader === null ? 'it has no leader' : cluster.outages.findOutage(leader.id, 'fetch')?.message
    return reason === undefined ? [] : `${describePartition(at)}: ${reason}`
  })
}

async function checkCoordinator(
  cluster: Cluster,
  groupId: string,
  inTime: (check: Promise<unknown>) => Promise<unknown>,
): Promise<string | null> {
  let isOffline = false
  await inTime(
    coordinatorOf(cluster, 'group', groupId).then(
      ({ id }) => cluster.broker(id, 'coordinator'),
      (error) => {
        isOffline = error instanceof KafkaError && error.error === 'COORDINATOR_NOT_AVAILABLE'
        throw error
      },
    ),
  )
  if (isOffline) return 'the group has none'
  const id = cluster.cache.coordinators.get(groupId)?.brokerId
  if (id !== undefined) return cluster.outages.findOutage(id, 'coordinator')?.message ?? null
  return cluster.outages.hasWorkingBroker ? null : 'no broker responds'
}
