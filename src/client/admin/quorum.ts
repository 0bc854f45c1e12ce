/** Describes the metadata quorum, and adds and removes voters (KIP-595, KIP-836, KIP-853). */
import { addRaftVoter as addApi } from '../../protocol/apis/add-raft-voter.ts'
import { describeQuorum as describeApi } from '../../protocol/apis/describe-quorum.ts'
import { removeRaftVoter as removeApi } from '../../protocol/apis/remove-raft-voter.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone, errorOf } from '../result.ts'
import type { TimeoutOption } from './topics.ts'

const topicName = '__cluster_metadata'

export type Endpoint = { readonly name: string; readonly host: string; readonly port: number }

export type QuorumReplica = {
  readonly id: number
  /** Zero if `controller.quorum.voters` fixes the voters. */
  readonly directoryId: string
  readonly logEndOffset: bigint
  /** −1 if the leader does not know it. */
  readonly lastFetchTimestamp: bigint
  readonly lastCaughtUpTimestamp: bigint
}

export type Quorum = {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly highWatermark: bigint
  readonly voters: readonly QuorumReplica[]
  readonly observers: readonly QuorumReplica[]
  /** By node. Empty from a broker that does not send them. */
  readonly endpoints: ReadonlyMap<number, readonly Endpoint[]>
}

export async function describeQuorum(
  cluster: Cluster,
  { timeoutMs }: TimeoutOption = {},
): Promise<Quorum> {
  return cluster.atAny({ callName: 'describeMetadataQuorum', timeoutMs }, sendDescribeQuorum)
}

export async function sendDescribeQuorum(connection: Connection): Promise<Quorum> {
  const response = await connection.call(describeApi, {
    topics: [{ topicName, partitions: [{ partitionIndex: 0 }] }],
  })
  ensureNone(response.errorCode, response.errorMessage)
  const partition = response.topics[0]?.partitions[0]
  if (partition === undefined) throw errorOf(-1, 'The response has no metadata partition.')
  ensureNone(partition.errorCode, partition.errorMessage)
  const replica = (each: (typeof partition.currentVoters)[number]): QuorumReplica => ({
    id: each.replicaId,
    directoryId: each.replicaDirectoryId,
    logEndOffset: each.logEndOffset,
    lastFetchTimestamp: each.lastFetchTimestamp,
    lastCaughtUpTimestamp: each.lastCaughtUpTimestamp,
  })
  return {
    leaderId: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    highWatermark: partition.highWatermark,
    voters: partition.currentVoters.map(replica),
    observers: partition.observers.map(replica),
    endpoints: new Map(response.nodes.map(({ nodeId, listeners }) => [nodeId, listeners])),
  }
}

export type Voter = { readonly id: number; readonly directoryId: string }

export async function addRaftVoter(
  cluster: Cluster,
  { id, directoryId, endpoints }: Voter & { readonly endpoints: readonly Endpoint[] },
): Promise<void> {
  await cluster.atAny({ callName: 'addRaftVoter' }, async (connection, attempt) => {
    const response = await connection.call(addApi, {
      clusterId: null,
      timeoutMs: Math.ceil(attempt.leftMs),
      voterId: id,
      voterDirectoryId: directoryId,
      listeners: [...endpoints],
    })
    ensureNone(response.errorCode, response.errorMessage)
  })
}

export async function removeRaftVoter(cluster: Cluster, { id, directoryId }: Voter): Promise<void> {
  await cluster.atAny({ callName: 'removeRaftVoter' }, async (connection) => {
    const response = await connection.call(removeApi, {
      clusterId: null,
      voterId: id,
      voterDirectoryId: directoryId,
    })
    ensureNone(response.errorCode, response.errorMessage)
  })
}
