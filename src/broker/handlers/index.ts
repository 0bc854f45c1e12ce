import { isOwnApi } from '../../protocol/schema.ts'
import { aclHandlers } from './acls.ts'
import addOffsetsToTxn from './add-offsets-to-txn.ts'
import addPartitionsToTxn from './add-partitions-to-txn.ts'
import { alterConfigsHandlers } from './alter-configs.ts'
import alterFaults from './alter-faults.ts'
import alterReplicaLogDirs from './alter-replica-log-dirs.ts'
import apiVersions from './api-versions.ts'
import completeRollback from './complete-rollback.ts'
import consumerGroupDescribe from './consumer-group-describe.ts'
import consumerGroupHeartbeat from './consumer-group-heartbeat.ts'
import { controllerHandlers } from './controller.ts'
import { delegationTokenHandlers } from './delegation-tokens.ts'
import deleteGroups from './delete-groups.ts'
import deleteRecords from './delete-records.ts'
import deleteTopics from './delete-topics.ts'
import { deliveryHandlers } from './deliveries.ts'
import describeClientQuotas from './describe-client-quotas.ts'
import describeCluster from './describe-cluster.ts'
import describeConfigs from './describe-configs.ts'
import describeExpiry from './describe-expiry.ts'
import describeGroups from './describe-groups.ts'
import describeHistory from './describe-history.ts'
import describeLogDirs from './describe-log-dirs.ts'
import describeProducers from './describe-producers.ts'
import describeTimeline from './describe-timeline.ts'
import describeTopicPartitions from './describe-topic-partitions.ts'
import describeTransactions from './describe-transactions.ts'
import describeUserScramCredentials from './describe-user-scram-credentials.ts'
import endTxn from './end-txn.ts'
import envelope from './envelope.ts'
import fetch from './fetch.ts'
import findCoordinator from './find-coordinator.ts'
import type { Handler } from './handler.ts'
import heartbeat from './heartbeat.ts'
import initProducerId from './init-producer-id.ts'
import joinGroup from './join-group.ts'
import leaveGroup from './leave-group.ts'
import listConfigResources from './list-config-resources.ts'
import listGroups from './list-groups.ts'
import listOffsets from './list-offsets.ts'
import listTransactions from './list-transactions.ts'
import metadata from './metadata.ts'
import offsetCommit from './offset-commit.ts'
import offsetDelete from './offset-delete.ts'
import offsetFetch from './offset-fetch.ts'
import offsetForLeaderEpoch from './offset-for-leader-epoch.ts'
import prepareRollback from './prepare-rollback.ts'
import produce from './produce.ts'
import { quorumHandlers } from './quorum.ts'
import { revertHandlers } from './revert.ts'
import { saslHandlers } from './sasl.ts'
import saveCheckpoint from './save-checkpoint.ts'
import { shareFetchHandlers } from './share-fetch.ts'
import { shareGroupHandlers } from './share-groups.ts'
import { shareStateHandlers } from './share-state.ts'
import { streamsGroupHandlers } from './streams-groups.ts'
import syncGroup from './sync-group.ts'
import txnOffsetCommit from './txn-offset-commit.ts'
import writeTxnMarkers from './write-txn-markers.ts'

/** All handlers. ApiVersions advertises exactly these. */
export const handlers: readonly Handler[] = [
  produce,
  fetch,
  listOffsets,
  metadata,
  apiVersions,
  deleteRecords,
  initProducerId,
  addPartitionsToTxn,
  addOffsetsToTxn,
  txnOffsetCommit,
  endTxn,
  writeTxnMarkers,
  describeTransactions,
  listTransactions,
  offsetForLeaderEpoch,
  describeLogDirs,
  describeCluster,
  describeProducers,
  describeTopicPartitions,
  ...alterConfigsHandlers,
  alterReplicaLogDirs,
  deleteTopics,
  describeClientQuotas,
  describeConfigs,
  describeUserScramCredentials,
  envelope,
  listConfigResources,
  findCoordinator,
  consumerGroupHeartbeat,
  consumerGroupDescribe,
  ...streamsGroupHandlers,
  joinGroup,
  syncGroup,
  heartbeat,
  leaveGroup,
  offsetCommit,
  offsetFetch,
  offsetDelete,
  listGroups,
  describeGroups,
  deleteGroups,
  ...shareGroupHandlers,
  ...shareStateHandlers,
  ...shareFetchHandlers,
  alterFaults,
  describeHistory,
  describeTimeline,
  describeExpiry,
  ...deliveryHandlers,
  saveCheckpoint,
  prepareRollback,
  completeRollback,
  ...revertHandlers,
  ...controllerHandlers,
  ...quorumHandlers,
  ...aclHandlers,
  ...saslHandlers,
  ...delegationTokenHandlers,
]

export const byKey: ReadonlyMap<number, Handler> = new Map(
  handlers.map((each) => [each.api.key, each]),
)

/**
 * The handlers for one kind of listener: `broker` for clients, `controller` for the quorum. Our own
 * APIs are only served on the unix socket.
 */
export function servedOn(
  listener: 'broker' | 'controller',
  { isSocket }: { isSocket: boolean },
): ReadonlyMap<number, Handler> {
  return new Map(
    [...byKey].filter(
      ([, { api }]) => api.listeners.includes(listener) && (isSocket || !isOwnApi(api)),
    ),
  )
}
