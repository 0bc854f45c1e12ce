import {
  api,
  array,
  boolean,
  int16,
  int32,
  int64,
  nullableString,
  string,
  structs,
  tagged,
  uuid,
} from '../schema.ts'
import { savedMetadata } from './prepare-rollback.ts'
import { savedGroups, savedShareGroups } from './save-checkpoint.ts'

/**
 * Jackdaw's own API, and the first step of a revert. The broker describes its checkpoint and the
 * current state of each partition. It changes nothing unless the request sets `begins`.
 */
export const prepareRevert = api({
  key: 30_010,
  name: 'PrepareRevert',
  versions: [0, 0],
  flexible: 0,
  request: {
    /** Aborts open transactions, and pauses share groups until the connection is closed. */
    begins: boolean,
    timeoutMs: int32,
    /** The ID that this revert's RollBackMetadata request will have. */
    rollbackId: tagged(0, 0, uuid),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullableString,
    /** −1 if the broker has no checkpoint. */
    takenAt: int64,
    abortedTransactions: int32,
    metadata: savedMetadata,
    groups: savedGroups,
    shareGroups: savedShareGroups,
    /** This broker's replicas at the checkpoint. */
    savedLogs: structs({
      topic: string,
      partition: int32,
      logStartOffset: int64,
      logEndOffset: int64,
      /** Whether the broker still has the replica, but not all of these records. */
      hasLostRecords: boolean,
    }),
    /** Every partition of the cluster, except those of internal topics. */
    partitions: structs({
      topic: string,
      topicId: uuid,
      partition: int32,
      replicas: array(int32),
      /** The remaining fields describe this broker's replica, if it has one that is online. */
      isHosted: boolean,
      isLeader: boolean,
      logStartOffset: int64,
      logEndOffset: int64,
      /** The leader epoch of the last record. */
      lastEpoch: int32,
    }),
  },
})
