/**
 * Sends the raft core's requests to other nodes, as Kafka's Vote, BeginQuorumEpoch, EndQuorumEpoch,
 * Fetch and FetchSnapshot. `raft-server.ts` is the other side.
 */
import { metadataTopicId } from '../../base/uuid.ts'
import { beginQuorumEpoch } from '../../protocol/apis/begin-quorum-epoch.ts'
import { endQuorumEpoch } from '../../protocol/apis/end-quorum-epoch.ts'
import { fetch, noSession } from '../../protocol/apis/fetch.ts'
import { fetchSnapshot } from '../../protocol/apis/fetch-snapshot.ts'
import { vote } from '../../protocol/apis/vote.ts'
import { type ErrorName, errorName, KafkaError } from '../../protocol/errors.ts'
import type { RequestOf, ResponseOf } from '../../protocol/schema.ts'
import type { FetchResponse, RaftRequest, RaftResponse } from '../../raft/messages.ts'
import type { VoterEndpoint } from '../../raft/voters.ts'
import { summarize } from './metadata-batches.ts'
import type { NodeAddress } from './node-addresses.ts'
import type { Peers } from './peers.ts'

export const metadataTopic = '__cluster_metadata'

interface PeerRequest {
  readonly to: number
  readonly clusterId: string
  readonly request: RaftRequest
  /** The endpoints of this node, for the followers of a leader. */
  readonly endpoints?: readonly VoterEndpoint[]
  /** Called with the leader's address, which is in the response to a fetch. */
  readonly learnAddress?: (id: number, address: NodeAddress) => void
  readonly timeoutMs: number
}

type Of<K extends RaftRequest['kind']> = Extract<RaftRequest, { kind: K }>
type ResponseTo<K extends RaftResponse['kind']> = Extract<RaftResponse, { kind: K }>

/** Rejects if there is no response, or one without the metadata partition. */
export async function sendToPeer(peers: Peers, call: PeerRequest): Promise<RaftResponse> {
  const { to, clusterId, request } = call
  const options = { timeoutMs: call.timeoutMs + ('waitMs' in request ? request.waitMs : 0) }
  switch (request.kind) {
    case 'vote':
      return voteResponse(await peers.call(to, vote, voteRequest(clusterId, request), options))
    case 'begin-epoch':
      return epochResponse(
        'begin-epoch',
        await peers.call(to, beginQuorumEpoch, beginRequest(call, request), options),
      )
    case 'end-epoch':
      return epochResponse(
        'end-epoch',
        await peers.call(to, endQuorumEpoch, endRequest(call, request), options),
      )
    case 'fetch':
      return fetchResponse(
        await peers.call(to, fetch, fetchRequest(clusterId, request), options),
        call,
      )
    case 'fetch-snapshot':
      return snapshotResponse(
        await peers.call(to, fetchSnapshot, snapshotRequest(clusterId, request), options),
      )
  }
}

function voteRequest(clusterId: string, request: Of<'vote'>): RequestOf<typeof vote> {
  const { epoch, voter, candidate, lastEpoch, lastOffset, preVote } = request
  const partition = {
    partitionIndex: 0,
    replicaEpoch: epoch,
    replicaId: candidate.id,
    replicaDirectoryId: candidate.directoryId,
    voterDirectoryId: voter.directoryId,
    lastOffsetEpoch: lastEpoch,
    lastOffset,
    preVote,
  }
  const topics = [{ topicName: metadataTopic, partitions: [partition] }]
  return { clusterId, voterId: voter.id, topics }
}

function voteResponse(response: ResponseOf<typeof vote>): RaftResponse {
  const partition = partitionOf(response, response.topics[0]?.partitions[0])
  return { kind: 'vote', ...headerOf(partition), granted: partition.voteGranted }
}

function beginRequest({ clusterId, endpoints = [] }: PeerRequest, request: Of<'begin-epoch'>) {
  const { epoch, voter, leaderId } = request
  const { directoryId: voterDirectoryId } = voter
  const partition = { partitionIndex: 0, voterDirectoryId, leaderId, leaderEpoch: epoch }
  return {
    clusterId,
    voterId: voter.id,
    topics: [{ topicName: metadataTopic, partitions: [partition] }],
    leaderEndpoints: endpoints.map((each) => ({ ...each })),
  }
}

function endRequest({ clusterId, endpoints = [] }: PeerRequest, request: Of<'end-epoch'>) {
  const { epoch, leaderId, successors } = request
  const partition = {
    partitionIndex: 0,
    leaderId,
    leaderEpoch: epoch,
    preferredSuccessors: successors.map(({ id }) => id),
    preferredCandidates: successors.map(({ id, directoryId }) => ({
      candidateId: id,
      candidateDirectoryId: directoryId,
    })),
  }
  return {
    clusterId,
    topics: [{ topicName: metadataTopic, partitions: [partition] }],
    leaderEndpoints: endpoints.map((each) => ({ ...each })),
  }
}

function epochResponse<K extends 'begin-epoch' | 'end-epoch'>(
  kind: K,
  response: ResponseOf<typeof beginQuorumEpoch>,
): ResponseTo<K> {
  const partition = partitionOf(response, response.topics[0]?.partitions[0])
  return { kind, ...headerOf(partition) } as ResponseTo<K>
}

function fetchRequest(clusterId: string, request: Of<'fetch'>): RequestOf<typeof fetch> {
  const { epoch, replica, fetchOffset, lastFetchedEpoch, highWatermark, waitMs } = request
  const partition = {
    partition: 0,
    currentLeaderEpoch: epoch,
    fetchOffset,
    lastFetchedEpoch,
    logStartOffset: -1n,
    partitionMaxBytes: 0,
    replicaDirectoryId: replica.directoryId,
    highWatermark,
  }
  return {
    // Version 15 replaced this field by replicaState.
    replicaId: -1,
    maxWaitMs: waitMs,
    minBytes: 0,
    maxBytes: 8 * 1024 * 1024,
    isolationLevel: 0,
    ...noSession,
    topics: [{ topic: metadataTopic, topicId: metadataTopicId, partitions: [partition] }],
    rackId: '',
    clusterId,
    replicaState: { replicaId: replica.id, replicaEpoch: -1n },
  }
}

function fetchResponse(
  response: ResponseOf<typeof fetch>,
  { learnAddress }: PeerRequest,
): FetchResponse {
  for (const { nodeId, host, port } of response.nodeEndpoints)
    learnAddress?.(nodeId, { host, port })
  const partition = partitionOf(response, response.responses[0]?.partitions[0])
  const { currentLeader, divergingEpoch, snapshotId, records } = partition
  const { epoch, endOffset } = divergingEpoch
  return {
    kind: 'fetch',
    error: errorName(partition.errorCode),
    epoch: currentLeader.leaderEpoch,
    leaderId: currentLeader.leaderId,
    highWatermark: partition.highWatermark,
    startOffset: partition.logStartOffset,
    diverging: epoch >= 0 ? { epoch, endOffset } : null,
    snapshotId: snapshotId.endOffset >= 0n ? { ...snapshotId } : null,
    records: records === null || records.length === 0 ? null : summarize(records),
  }
}

function snapshotRequest(clusterId: string, request: Of<'fetch-snapshot'>) {
  const { epoch, replica, snapshotId, position } = request
  const partition = {
    partition: 0,
    currentLeaderEpoch: epoch,
    snapshotId,
    position: BigInt(position),
    replicaDirectoryId: replica.directoryId,
  }
  return {
    clusterId,
    replicaId: replica.id,
    maxBytes: 1024 * 1024,
    topics: [{ name: metadataTopic, partitions: [partition] }],
  }
}

function snapshotResponse(response: ResponseOf<typeof fetchSnapshot>): RaftResponse {
  const partition = partitionOf(response, response.topics[0]?.partitions[0])
  const { currentLeader, snapshotId, unalignedRecords } = partition
  return {
    kind: 'fetch-snapshot',
    error: errorName(partition.errorCode),
    epoch: currentLeader.leaderEpoch,
    leaderId: currentLeader.leaderId,
    snapshotId,
    size: Number(partition.size),
    position: Number(partition.position),
    bytes: unalignedRecords ?? new Uint8Array(0),
  }
}

function partitionOf<T>(response: { errorCode: number }, partition: T | undefined): T {
  if (response.errorCode !== 0) throw new KafkaError(errorName(response.errorCode))
  if (partition === undefined)
    throw new KafkaError('INVALID_REQUEST', 'the response does not include the metadata partition')
  return partition
}

function headerOf(partition: { errorCode: number; leaderId: number; leaderEpoch: number }): {
  error: ErrorName
  epoch: number
  leaderId: number
} {
  const { errorCode, leaderId, leaderEpoch } = partition
  return { error: errorName(errorCode), epoch: leaderEpoch, leaderId }
}
