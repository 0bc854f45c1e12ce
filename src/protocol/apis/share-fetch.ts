import {
  api,
  boolean,
  defaulted,
  ignorable,
  int8,
  int16,
  int32,
  int64,
  nullableString,
  optional,
  records,
  since,
  string,
  structs,
  uuid,
} from '../schema.ts'
import { acknowledgedTopics } from '../share-structs.ts'
import { brokerEndpoints, currentLeader, partitionsById } from '../structs.ts'

/** Acquires records of a share group (KIP-932). */
export const shareFetch = api({
  key: 78,
  name: 'ShareFetch',
  versions: [1, 2],
  flexible: 1,
  request: {
    groupId: optional(string),
    memberId: nullableString,
    shareSessionEpoch: int32,
    maxWaitMs: int32,
    minBytes: int32,
    maxBytes: defaulted(int32, 2147483647),
    maxRecords: int32,
    batchSize: int32,
    shareAcquireMode: ignorable(since(2, int8)),
    isRenewAck: since(2, boolean),
    topics: acknowledgedTopics,
    forgottenTopicsData: partitionsById,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: optional(string),
    acquisitionLockTimeoutMs: int32,
    responses: structs({
      topicId: uuid,
      partitions: structs({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: optional(string),
        acknowledgeErrorCode: int16,
        acknowledgeErrorMessage: optional(string),
        currentLeader,
        records: defaulted(records, null),
        acquiredRecords: structs({
          firstOffset: int64,
          lastOffset: int64,
          deliveryCount: int16,
        }),
      }),
    }),
    nodeEndpoints: brokerEndpoints,
  },
})
