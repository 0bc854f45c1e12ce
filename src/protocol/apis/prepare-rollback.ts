import {
  api,
  array,
  boolean,
  float64,
  int8,
  int16,
  int32,
  int64,
  nullableString,
  string,
  struct,
  structs,
  tagged,
  uuid,
} from '../schema.ts'
import { partitionsByName, quotaEntity } from '../structs.ts'
import { savedGroups, savedShareGroups } from './save-checkpoint.ts'

/** The metadata of a checkpoint. */
export const savedMetadata = struct({
  /** Without internal topics. */
  topics: structs({
    name: string,
    topicId: uuid,
    partitions: structs({ replicas: array(int32) }),
  }),
  configs: structs({ resourceType: int8, resourceName: string, name: string, value: string }),
  quotas: structs({
    entity: quotaEntity,
    key: string,
    value: float64,
  }),
  /** The registered brokers. Empty in the checkpoints of earlier releases. */
  brokerIds: tagged(0, 0, array(int32)),
})

/** Where the logs started and ended at the checkpoint. */
export const savedRanges = structs({
  topic: string,
  partition: int32,
  logStartOffset: int64,
  logEndOffset: int64,
})

/**
 * Jackdaw's own API, with a key that no release of Kafka uses. It is the first step of a rollback.
 * The broker aborts the open transactions that it coordinates, and says which of its replicas have
 * changed since the checkpoint. It replaces their logs when they get their next leader epoch,
 * unless the client closes the connection before. Share groups get no records from the broker until
 * the connection is closed.
 */
export const prepareRollback = api({
  key: 30_003,
  name: 'PrepareRollback',
  versions: [0, 0],
  flexible: 0,
  request: {
    /** The ids of topics that are created again depend on it. */
    rollbackId: uuid,
    /** Only a checkpoint of this time counts. −1: the broker's checkpoint, whatever its time is. */
    takenAt: int64,
    timeoutMs: int32,
    /** The broker changes nothing, and only returns its checkpoint or the damage to it. */
    validateOnly: tagged(0, 0, boolean, false),
  },
  response: {
    throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: nullableString,
    /** −1: the broker has no such checkpoint. */
    takenAt: int64,
    /** Whether transactions were open. Their markers may have changed other brokers' replicas. */
    abortedTransactions: int32,
    metadata: savedMetadata,
    groups: savedGroups,
    changed: partitionsByName,
    shareGroups: savedShareGroups,
    ranges: tagged(1, 0, savedRanges),
    /** The time of a checkpoint that the broker has but can't restore, and the reason. */
    damagedTakenAt: tagged(2, 0, int64, -1n),
    damage: tagged(3, 0, string, ''),
  },
})
