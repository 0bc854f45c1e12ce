/**
 * Valid requests that reveal a secret of the guarded cluster to a super user. Random requests
 * rarely get that far, so the generated ones include these, and variations of them.
 */
import { consumerGroupDescribe } from '../../../src/protocol/apis/consumer-group-describe.ts'
import { consumerGroupHeartbeat } from '../../../src/protocol/apis/consumer-group-heartbeat.ts'
import { describeConfigs } from '../../../src/protocol/apis/describe-configs.ts'
import { describeDelegationToken } from '../../../src/protocol/apis/describe-delegation-token.ts'
import { describeGroups } from '../../../src/protocol/apis/describe-groups.ts'
import { describeLogDirs } from '../../../src/protocol/apis/describe-log-dirs.ts'
import { describeShareGroupOffsets } from '../../../src/protocol/apis/describe-share-group-offsets.ts'
import { describeTopicPartitions } from '../../../src/protocol/apis/describe-topic-partitions.ts'
import { describeTransactions } from '../../../src/protocol/apis/describe-transactions.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { listGroups } from '../../../src/protocol/apis/list-groups.ts'
import { listTransactions } from '../../../src/protocol/apis/list-transactions.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { shareFetch } from '../../../src/protocol/apis/share-fetch.ts'
import { shareGroupDescribe } from '../../../src/protocol/apis/share-group-describe.ts'
import { resourceTypes } from '../../../src/protocol/configs/resource-types.ts'
import type { Principal } from '../../../src/protocol/principal.ts'
import type { AnyApi } from '../../../src/protocol/schema.ts'
import { names } from './generate-requests.ts'
import { type GuardedCluster, type Secret, standing } from './guarded-cluster.ts'

export interface Probe {
  readonly why: string
  readonly api: AnyApi
  /** By default, the latest. */
  readonly version?: number
  readonly reveals: Secret
  /** What the request implies, although it doesn't contain it. */
  readonly knows?: Secret
  /** Called for each use, because a session only takes one request with each epoch. */
  readonly build: (cluster: GuardedCluster, principal: Principal) => object | Promise<object>
}

const fromStart = [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1000 }]
const fetchByName = {
  maxWaitMs: 0,
  minBytes: 0,
  isolationLevel: 0,
  topics: [{ topic: names.secret, partitions: fromStart }],
}

const patternResolutionMs = 1500

let memberCount = 0
const newMemberId = () => `member-${memberCount++}`

function beginShareSession(cluster: GuardedCluster) {
  const partitions = [{ partitionIndex: 0, acknowledgementBatches: [] }]
  return {
    groupId: standing.shareGroup,
    memberId: newMemberId(),
    shareSessionEpoch: 0,
    maxWaitMs: 100,
    minBytes: 1,
    maxRecords: 1,
    batchSize: 1,
    topics: [{ topicId: cluster.findTopicId(names.secret)!, partitions }],
    forgottenTopicsData: [],
  }
}

export const probes: readonly Probe[] = [
  { why: 'as a consumer', api: fetch, version: 12, reveals: 'content', build: () => fetchByName },
  {
    why: 'as a follower',
    api: fetch,
    version: 12,
    reveals: 'content',
    build: () => ({ ...fetchByName, replicaId: 2 }),
  },
  {
    why: "in another client's session",
    api: fetch,
    version: 12,
    reveals: 'content',
    // As in Kafka, whoever has the random ID of a session gets an error for each of its topics.
    knows: 'name',
    async build(cluster) {
      const { sessionId } = await cluster.prepare(fetch, { ...fetchByName, sessionEpoch: 0 }, 12)
      return { ...fetchByName, topics: [], sessionId, sessionEpoch: 1 }
    },
  },
  { why: 'in a new session', api: shareFetch, reveals: 'content', build: beginShareSession },
  {
    why: "in another member's session",
    api: shareFetch,
    reveals: 'content',
    knows: 'topic ID',
    async build(cluster) {
      const first = beginShareSession(cluster)
      await cluster.dispatchAll([{ api: shareFetch, request: first, staysConnected: true }])
      return { ...first, topics: [], shareSessionEpoch: 1 }
    },
  },
  {
    why: 'with a pattern',
    api: consumerGroupHeartbeat,
    reveals: 'topic ID',
    async build(cluster, principal) {
      const member = { groupId: cluster.takeUnusedGroup(), memberId: newMemberId() }
      const subscription = { subscribedTopicRegex: '[os].*', topicPartitions: [] }
      const request = { ...member, ...subscription, memberEpoch: 0, rebalanceTimeoutMs: 1000 }
      const [joined] = await cluster.dispatchAll([
        { api: consumerGroupHeartbeat, request, principal },
      ])
      await cluster.world.run(patternResolutionMs)
      return { ...member, memberEpoch: joined!.response.memberEpoch }
    },
  },
  {
    why: 'of a group that reads the topic',
    api: consumerGroupDescribe,
    reveals: 'name',
    build: () => ({ groupIds: [standing.consumerGroup], includeAuthorizedOperations: false }),
  },
  {
    why: 'of a group that reads the topic',
    api: shareGroupDescribe,
    reveals: 'name',
    build: () => ({ groupIds: [standing.shareGroup], includeAuthorizedOperations: false }),
  },
  {
    why: 'of all topics',
    api: describeShareGroupOffsets,
    reveals: 'name',
    build: () => ({ groups: [{ groupId: standing.shareGroup, topics: null }] }),
  },
  {
    why: 'of a classic member',
    api: describeGroups,
    reveals: 'description',
    build: () => ({ groups: [standing.classicGroup], includeAuthorizedOperations: false }),
  },
  ...[names.open, names.secret].map(
    (groupId): Probe => ({
      why: `of all topics of the group ${groupId}`,
      api: offsetFetch,
      version: 9,
      reveals: 'description',
      build: () => ({ groups: [{ groupId, topics: null }], requireStable: false }),
    }),
  ),
  {
    why: 'of a transaction that writes to the topic',
    api: describeTransactions,
    reveals: 'name',
    build: () => ({ transactionalIds: [standing.transactionalId] }),
  },
  {
    why: 'of all transactions',
    api: listTransactions,
    reveals: 'name',
    build: () => ({ stateFilters: [], producerIdFilters: [] }),
  },
  { why: 'of all groups', api: listGroups, reveals: 'name', build: () => ({}) },
  {
    why: 'of all owners',
    api: describeDelegationToken,
    reveals: 'token',
    build: () => ({ owners: null }),
  },
  { why: 'of all topics', api: metadata, reveals: 'topic ID', build: () => ({ topics: null }) },
  { why: 'of all topics', api: describeLogDirs, reveals: 'name', build: () => ({ topics: null }) },
  {
    why: 'of all topics',
    api: describeTopicPartitions,
    reveals: 'name',
    build: () => ({ topics: [], responsePartitionLimit: 100, cursor: null }),
  },
  {
    why: 'of the topic',
    api: describeConfigs,
    reveals: 'content',
    build: () => ({
      resources: [
        { resourceType: resourceTypes.topic, resourceName: names.secret, configurationKeys: null },
      ],
      includeSynonyms: false,
    }),
  },
]
