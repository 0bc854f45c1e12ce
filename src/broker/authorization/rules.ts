/**
 * What a client needs for each API, as Kafka's `KafkaApis` and `ControllerApis` check it. The
 * controller applies the rules of requests that brokers forward. A test compares this table with
 * the list of handlers. Jackdaw's own APIs have no rule, because `authorize.ts` refuses them all.
 */

import { addOffsetsToTxn } from '../../protocol/apis/add-offsets-to-txn.ts'
import { addPartitionsToTxn } from '../../protocol/apis/add-partitions-to-txn.ts'
import { addRaftVoter } from '../../protocol/apis/add-raft-voter.ts'
import { allocateProducerIds } from '../../protocol/apis/allocate-producer-ids.ts'
import { alterClientQuotas } from '../../protocol/apis/alter-client-quotas.ts'
import { alterConfigs } from '../../protocol/apis/alter-configs.ts'
import { alterPartition } from '../../protocol/apis/alter-partition.ts'
import { alterPartitionReassignments } from '../../protocol/apis/alter-partition-reassignments.ts'
import { alterReplicaLogDirs } from '../../protocol/apis/alter-replica-log-dirs.ts'
import { alterShareGroupOffsets } from '../../protocol/apis/alter-share-group-offsets.ts'
import { alterUserScramCredentials } from '../../protocol/apis/alter-user-scram-credentials.ts'
import { apiVersions } from '../../protocol/apis/api-versions.ts'
import { assignReplicasToDirs } from '../../protocol/apis/assign-replicas-to-dirs.ts'
import { beginQuorumEpoch } from '../../protocol/apis/begin-quorum-epoch.ts'
import { brokerHeartbeat } from '../../protocol/apis/broker-heartbeat.ts'
import { brokerRegistration } from '../../protocol/apis/broker-registration.ts'
import { consumerGroupDescribe } from '../../protocol/apis/consumer-group-describe.ts'
import { consumerGroupHeartbeat } from '../../protocol/apis/consumer-group-heartbeat.ts'
import { controllerRegistration } from '../../protocol/apis/controller-registration.ts'
import { createAcls } from '../../protocol/apis/create-acls.ts'
import { createDelegationToken } from '../../protocol/apis/create-delegation-token.ts'
import { createPartitions } from '../../protocol/apis/create-partitions.ts'
import { createTopics } from '../../protocol/apis/create-topics.ts'
import { deleteAcls } from '../../protocol/apis/delete-acls.ts'
import { deleteGroups } from '../../protocol/apis/delete-groups.ts'
import { deleteRecords } from '../../protocol/apis/delete-records.ts'
import { deleteShareGroupOffsets } from '../../protocol/apis/delete-share-group-offsets.ts'
import { deleteShareGroupState } from '../../protocol/apis/delete-share-group-state.ts'
import { deleteTopics } from '../../protocol/apis/delete-topics.ts'
import { describeAcls } from '../../protocol/apis/describe-acls.ts'
import { describeClientQuotas } from '../../protocol/apis/describe-client-quotas.ts'
import { describeCluster } from '../../protocol/apis/describe-cluster.ts'
import { describeConfigs } from '../../protocol/apis/describe-configs.ts'
import { describeDelegationToken } from '../../protocol/apis/describe-delegation-token.ts'
import { describeGroups } from '../../protocol/apis/describe-groups.ts'
import { describeLogDirs } from '../../protocol/apis/describe-log-dirs.ts'
import { describeProducers } from '../../protocol/apis/describe-producers.ts'
import { describeQuorum } from '../../protocol/apis/describe-quorum.ts'
import { describeShareGroupOffsets } from '../../protocol/apis/describe-share-group-offsets.ts'
import { describeTopicPartitions } from '../../protocol/apis/describe-topic-partitions.ts'
import { describeTransactions } from '../../protocol/apis/describe-transactions.ts'
import { describeUserScramCredentials } from '../../protocol/apis/describe-user-scram-credentials.ts'
import { electLeaders } from '../../protocol/apis/elect-leaders.ts'
import { endQuorumEpoch } from '../../protocol/apis/end-quorum-epoch.ts'
import { endTxn } from '../../protocol/apis/end-txn.ts'
import { envelope } from '../../protocol/apis/envelope.ts'
import { expireDelegationToken } from '../../protocol/apis/expire-delegation-token.ts'
import { fetch } from '../../protocol/apis/fetch.ts'
import { fetchSnapshot } from '../../protocol/apis/fetch-snapshot.ts'
import { findCoordinator } from '../../protocol/apis/find-coordinator.ts'
import { heartbeat } from '../../protocol/apis/heartbeat.ts'
import { incrementalAlterConfigs } from '../../protocol/apis/incremental-alter-configs.ts'
import { initProducerId } from '../../protocol/apis/init-producer-id.ts'
import { initializeShareGroupState } from '../../protocol/apis/initialize-share-group-state.ts'
import { joinGroup } from '../../protocol/apis/join-group.ts'
import { leaveGroup } from '../../protocol/apis/leave-group.ts'
import { listConfigResources } from '../../protocol/apis/list-config-resources.ts'
import { listGroups } from '../../protocol/apis/list-groups.ts'
import { listOffsets } from '../../protocol/apis/list-offsets.ts'
import { listPartitionReassignments } from '../../protocol/apis/list-partition-reassignments.ts'
import { listTransactions } from '../../protocol/apis/list-transactions.ts'
import { metadata } from '../../protocol/apis/metadata.ts'
import { offsetCommit } from '../../protocol/apis/offset-commit.ts'
import { offsetDelete } from '../../protocol/apis/offset-delete.ts'
import { offsetFetch } from '../../protocol/apis/offset-fetch.ts'
import { offsetForLeaderEpoch } from '../../protocol/apis/offset-for-leader-epoch.ts'
import { produce } from '../../protocol/apis/produce.ts'
import { readShareGroupState } from '../../protocol/apis/read-share-group-state.ts'
import { readShareGroupStateSummary } from '../../protocol/apis/read-share-group-state-summary.ts'
import { removeRaftVoter } from '../../protocol/apis/remove-raft-voter.ts'
import { renewDelegationToken } from '../../protocol/apis/renew-delegation-token.ts'
import { saslAuthenticate } from '../../protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../../protocol/apis/sasl-handshake.ts'
import { shareAcknowledge } from '../../protocol/apis/share-acknowledge.ts'
import { shareFetch } from '../../protocol/apis/share-fetch.ts'
import { shareGroupDescribe } from '../../protocol/apis/share-group-describe.ts'
import { shareGroupHeartbeat } from '../../protocol/apis/share-group-heartbeat.ts'
import { streamsGroupDescribe } from '../../protocol/apis/streams-group-describe.ts'
import { streamsGroupHeartbeat } from '../../protocol/apis/streams-group-heartbeat.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../protocol/apis/streams-group-topology-description-update.ts'
import { syncGroup } from '../../protocol/apis/sync-group.ts'
import { txnOffsetCommit } from '../../protocol/apis/txn-offset-commit.ts'
import { unregisterBroker } from '../../protocol/apis/unregister-broker.ts'
import { unregisterController } from '../../protocol/apis/unregister-controller.ts'
import { updateFeatures } from '../../protocol/apis/update-features.ts'
import { updateRaftVoter } from '../../protocol/apis/update-raft-voter.ts'
import { vote } from '../../protocol/apis/vote.ts'
import { writeShareGroupState } from '../../protocol/apis/write-share-group-state.ts'
import { writeTxnMarkers } from '../../protocol/apis/write-txn-markers.ts'
import { errorTexts } from '../../protocol/error-texts.ts'
import { code, type ErrorName } from '../../protocol/errors.ts'
import { topicNameFault } from '../../protocol/names.ts'
import { principalText } from '../../protocol/principal.ts'
import type { AnyApi } from '../../protocol/schema.ts'
import { refusedTransaction } from '../handlers/describe-transactions.ts'
import { lacksProtocol } from '../handlers/sync-group.ts'
import { mayAlterConfigs, mayDescribeConfigs } from './config-rules.ts'
import {
  mayCommitOffsets,
  mayDescribeGroups,
  mayFindCoordinator,
  mayJoinGroup,
  visibleGroups,
  withGroupOperations,
} from './group-rules.ts'
import {
  type AnyRule,
  atTop,
  everywhere,
  filtered,
  forEach,
  inOrder,
  needs,
  needsCluster,
  onEachPartition,
  type Rule,
  unlessAllowed,
} from './rule.ts'
import { mayAcknowledgeShares, mayFetchShares } from './share-fetch-rules.ts'
import {
  mayAlterShareOffsets,
  mayDeleteShareOffsets,
  mayDescribeShareOffsets,
} from './share-group-rules.ts'
import { mayDescribeStreamsGroups, mayJoinStreamsGroup } from './streams-rules.ts'
import {
  clusterOperationsOf,
  isClusterAllowed,
  mayCreatePartitions,
  mayCreateTopics,
  mayDeleteTopics,
  mayDescribeTopics,
  mayProduce,
} from './topic-rules.ts'
import {
  mayAddPartitions,
  mayInitProducerId,
  visibleTopicsOfTransactions,
} from './transaction-rules.ts'

/** For APIs that every client may use. */
const everyone: AnyRule = () => null
/** For reads whose request doesn't name all resources. The handler authorizes each one it finds. */
const inHandler: AnyRule = () => null
/** Tokens have rules of their own, in their handlers (KIP-48). */
const tokenOwners: AnyRule = () => null

const entry = <A extends AnyApi>(api: A, rule: Rule<A>): readonly [number, AnyRule] => [
  api.key,
  rule as AnyRule,
]

/** For requests between the nodes of the cluster. */
const ofCluster = <A extends AnyApi>(api: A) =>
  entry(api, needsCluster<A>('CLUSTER_ACTION', atTop(api)))

const readsGroup = <A extends AnyApi>(api: A): Rule<A> => {
  const groupOf = (request: unknown) => (request as { groupId: string }).groupId
  return needs('READ', 'GROUP', groupOf, atTop(api))
}

const nameOf = ({ name }: { readonly name: string }) => name
const itself = (name: string) => name
const topicsIn = { list: 'topics', results: 'topics' } as const
const transactionalIdOf = ({ transactionalId }: { transactionalId: string }) => transactionalId

export const rules: ReadonlyMap<number, AnyRule> = new Map([
  entry(apiVersions, everyone),
  entry(saslHandshake, everyone),
  entry(saslAuthenticate, everyone),

  // Records
  entry(produce, mayProduce),
  // The rule is for the metadata log. For topics, the session has more partitions than the request.
  entry(fetch, (asked) =>
    asked.isFromQuorum ? needsCluster<typeof fetch>('CLUSTER_ACTION', atTop(fetch))(asked) : null,
  ),
  entry(shareFetch, mayFetchShares),
  entry(shareAcknowledge, mayAcknowledgeShares),
  entry(
    listOffsets,
    forEach(listOffsets, topicsIn, {
      errorOf: unlessAllowed('DESCRIBE', 'TOPIC', nameOf),
      refused: onEachPartition({}),
    }),
  ),
  entry(
    offsetForLeaderEpoch,
    forEach(offsetForLeaderEpoch, topicsIn, {
      errorOf: ({ topic }, { access }) =>
        isClusterAllowed(access, 'CLUSTER_ACTION') || access.allows('DESCRIBE', 'TOPIC', topic)
          ? null
          : 'TOPIC_AUTHORIZATION_FAILED',
      refused: ({ topic, partitions }, error) => ({
        topic,
        partitions: partitions.map(({ partition }) => ({ partition, errorCode: code(error) })),
      }),
    }),
  ),
  entry(
    deleteRecords,
    forEach(deleteRecords, topicsIn, {
      errorOf: unlessAllowed('DELETE', 'TOPIC', nameOf),
      refused: onEachPartition({ lowWatermark: -1n }),
    }),
  ),
  entry(
    describeProducers,
    forEach(
      describeProducers,
      { ...topicsIn, position: 'in-place' },
      {
        errorOf: ({ name }, { access }) => {
          if (topicNameFault(name) !== null) return 'INVALID_TOPIC_EXCEPTION'
          return access.allows('READ', 'TOPIC', name) ? null : 'TOPIC_AUTHORIZATION_FAILED'
        },
        refused: ({ name, partitionIndexes }, error) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({
            partitionIndex,
            errorCode: code(error),
            errorMessage: topicNameFault(name) ?? errorTexts[error],
            activeProducers: [],
          })),
        }),
      },
    ),
  ),

  // Topics and the cluster
  entry(metadata, mayDescribeTopics),
  entry(describeTopicPartitions, inHandler),
  entry(createTopics, mayCreateTopics),
  entry(deleteTopics, mayDeleteTopics),
  entry(createPartitions, mayCreatePartitions),
  entry(describeCluster, (asked) =>
    asked.isFromQuorum
      ? needsCluster<typeof describeCluster>('ALTER', atTop(describeCluster))(asked)
      : filtered<typeof describeCluster>((response, { access }) => ({
          ...response,
          clusterAuthorizedOperations: clusterOperationsOf(
            access,
            response.clusterAuthorizedOperations,
          ),
        }))(asked),
  ),
  entry(describeLogDirs, needsCluster('DESCRIBE', atTop(describeLogDirs))),
  entry(
    alterReplicaLogDirs,
    needsCluster('ALTER', ({ dirs }, errorCode) => ({
      results: dirs.flatMap(({ topics }) =>
        topics.map(({ name, partitions }) => ({
          topicName: name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
        })),
      ),
    })),
  ),
  entry(electLeaders, needsCluster('ALTER', everywhere(electLeaders))),
  entry(
    alterPartitionReassignments,
    needsCluster('ALTER', everywhere(alterPartitionReassignments)),
  ),
  entry(listPartitionReassignments, needsCluster('DESCRIBE', atTop(listPartitionReassignments))),
  entry(unregisterBroker, needsCluster('ALTER', atTop(unregisterBroker))),
  entry(unregisterController, needsCluster('ALTER', atTop(unregisterController))),
  entry(updateFeatures, needsCluster('ALTER', atTop(updateFeatures))),
  entry(describeQuorum, needsCluster('DESCRIBE', atTop(describeQuorum))),
  entry(addRaftVoter, needsCluster('ALTER', atTop(addRaftVoter))),
  entry(removeRaftVoter, needsCluster('ALTER', atTop(removeRaftVoter))),

  // Configurations, quotas, users and access control lists
  entry(describeConfigs, mayDescribeConfigs),
  ...[alterConfigs, incrementalAlterConfigs].map((api) => entry(api, mayAlterConfigs as AnyRule)),
  entry(listConfigResources, needsCluster('DESCRIBE_CONFIGS', atTop(listConfigResources))),
  entry(describeClientQuotas, needsCluster('DESCRIBE_CONFIGS', atTop(describeClientQuotas))),
  entry(
    alterClientQuotas,
    needsCluster('ALTER_CONFIGS', ({ entries }, errorCode) => ({
      entries: entries.map(({ entity }) => ({ errorCode, errorMessage: null, entity })),
    })),
  ),
  entry(
    describeUserScramCredentials,
    needsCluster('DESCRIBE', atTop(describeUserScramCredentials)),
  ),
  entry(
    alterUserScramCredentials,
    needsCluster('ALTER', ({ deletions, upsertions }, errorCode) => ({
      results: [...new Set([...deletions, ...upsertions].map(nameOf))].map((user) => ({
        user,
        errorCode,
        errorMessage: null,
      })),
    })),
  ),
  entry(describeAcls, needsCluster('DESCRIBE', atTop(describeAcls))),
  entry(createAcls, needsCluster('ALTER', everywhere(createAcls))),
  entry(deleteAcls, needsCluster('ALTER', everywhere(deleteAcls))),
  entry(createDelegationToken, ({ access, request }) => {
    const { ownerPrincipalType: type, ownerPrincipalName: name } = request
    const refuse = (error: ErrorName) => ({
      refused: atTop(createDelegationToken)(request, code(error)),
    })
    if (!name) return null
    if (type === null) return refuse('INVALID_PRINCIPAL_TYPE')
    const owner = principalText({ type, name })
    const isAllowed = owner === access.principal || access.allows('CREATE_TOKENS', 'USER', owner)
    return isAllowed ? null : refuse('DELEGATION_TOKEN_AUTHORIZATION_FAILED')
  }),
  entry(renewDelegationToken, tokenOwners),
  entry(expireDelegationToken, tokenOwners),
  entry(describeDelegationToken, tokenOwners),

  // Groups
  entry(findCoordinator, mayFindCoordinator),
  entry(joinGroup, readsGroup(joinGroup)),
  // As in Kafka, a member that names no protocol is told so before anything else.
  entry(syncGroup, (asked) =>
    lacksProtocol(asked.request, asked.apiVersion)
      ? { refused: atTop(syncGroup)(asked.request, code('INCONSISTENT_GROUP_PROTOCOL')) }
      : readsGroup(syncGroup)(asked),
  ),
  entry(heartbeat, readsGroup(heartbeat)),
  entry(leaveGroup, readsGroup(leaveGroup)),
  entry(streamsGroupHeartbeat, mayJoinStreamsGroup),
  entry(streamsGroupDescribe, mayDescribeStreamsGroups),
  entry(streamsGroupTopologyDescriptionUpdate, readsGroup(streamsGroupTopologyDescriptionUpdate)),
  entry(consumerGroupHeartbeat, mayJoinGroup(consumerGroupHeartbeat)),
  entry(offsetCommit, mayCommitOffsets(offsetCommit)),
  entry(offsetFetch, inHandler),
  entry(
    offsetDelete,
    inOrder<typeof offsetDelete>(
      needs('DELETE', 'GROUP', ({ groupId }) => groupId, atTop(offsetDelete)),
      forEach(
        offsetDelete,
        { ...topicsIn, position: 'first' },
        {
          errorOf: unlessAllowed('READ', 'TOPIC', nameOf),
          refused: onEachPartition({}),
        },
      ),
    ),
  ),
  entry(listGroups, filtered(visibleGroups)),
  entry(
    describeGroups,
    filtered(
      withGroupOperations,
      forEach(
        describeGroups,
        { list: 'groups', results: 'groups', position: 'first' },
        {
          errorOf: unlessAllowed('DESCRIBE', 'GROUP', itself),
          refused: (groupId, error) => ({
            groupId,
            errorCode: code(error),
            groupState: '',
            protocolType: '',
            protocolData: '',
            members: [],
          }),
        },
      ),
    ),
  ),
  entry(consumerGroupDescribe, mayDescribeGroups(consumerGroupDescribe)),
  entry(
    deleteGroups,
    forEach(
      deleteGroups,
      { list: 'groupsNames', results: 'results' },
      {
        errorOf: unlessAllowed('DELETE', 'GROUP', itself),
        refused: (groupId, error) => ({ groupId, errorCode: code(error) }),
      },
    ),
  ),

  // Share groups
  entry(shareGroupHeartbeat, mayJoinGroup(shareGroupHeartbeat)),
  entry(shareGroupDescribe, mayDescribeGroups(shareGroupDescribe) as AnyRule),
  entry(describeShareGroupOffsets, mayDescribeShareOffsets),
  entry(alterShareGroupOffsets, mayAlterShareOffsets),
  entry(deleteShareGroupOffsets, mayDeleteShareOffsets),

  // Transactions
  entry(initProducerId, mayInitProducerId),
  entry(addPartitionsToTxn, mayAddPartitions),
  entry(
    addOffsetsToTxn,
    inOrder<typeof addOffsetsToTxn>(
      needs('WRITE', 'TRANSACTIONAL_ID', transactionalIdOf, atTop(addOffsetsToTxn)),
      needs('READ', 'GROUP', ({ groupId }) => groupId, atTop(addOffsetsToTxn)),
    ),
  ),
  entry(
    txnOffsetCommit,
    inOrder<typeof txnOffsetCommit>(
      needs('WRITE', 'TRANSACTIONAL_ID', transactionalIdOf, everywhere(txnOffsetCommit)),
      mayCommitOffsets(txnOffsetCommit),
    ),
  ),
  entry(endTxn, needs('WRITE', 'TRANSACTIONAL_ID', transactionalIdOf, atTop(endTxn))),
  entry(writeTxnMarkers, (asked) =>
    isClusterAllowed(asked.access, 'ALTER')
      ? null
      : needsCluster<typeof writeTxnMarkers>('CLUSTER_ACTION', everywhere(writeTxnMarkers))(asked),
  ),
  entry(
    describeTransactions,
    filtered(
      visibleTopicsOfTransactions,
      forEach(
        describeTransactions,
        { list: 'transactionalIds', results: 'transactionStates' },
        {
          errorOf: unlessAllowed('DESCRIBE', 'TRANSACTIONAL_ID', itself),
          refused: refusedTransaction,
        },
      ),
    ),
  ),
  entry(
    listTransactions,
    filtered<typeof listTransactions>((response, { access }) => ({
      ...response,
      transactionStates: response.transactionStates.filter(({ transactionalId }) =>
        access.allows('DESCRIBE', 'TRANSACTIONAL_ID', transactionalId, { quiet: true }),
      ),
    })),
  ),

  // Between the nodes of the cluster
  ofCluster(envelope),
  ofCluster(vote),
  ofCluster(beginQuorumEpoch),
  ofCluster(endQuorumEpoch),
  ofCluster(fetchSnapshot),
  ofCluster(updateRaftVoter),
  ofCluster(alterPartition),
  ofCluster(brokerRegistration),
  ofCluster(brokerHeartbeat),
  ofCluster(controllerRegistration),
  ofCluster(assignReplicasToDirs),
  ofCluster(allocateProducerIds),
  ...[
    initializeShareGroupState,
    readShareGroupState,
    writeShareGroupState,
    deleteShareGroupState,
    readShareGroupStateSummary,
  ].map((api) => entry<AnyApi>(api, needsCluster('CLUSTER_ACTION', everywhere(api)))),
])

export const isForEveryone = ({ key }: AnyApi): boolean => rules.get(key) === everyone
