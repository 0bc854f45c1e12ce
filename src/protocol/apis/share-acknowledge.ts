import {
  api,
  boolean,
  defaulted,
  ignorable,
  int16,
  int32,
  nullableString,
  optional,
  since,
  string,
  structs,
  uuid,
} from '../schema.ts'
import { acknowledgedTopics } from '../share-structs.ts'
import { brokerEndpoints, currentLeader } from '../structs.ts'

/** Acknowledges records of a share group (KIP-932). */
export const shareAcknowledge = api({
  key: 79,
  name: 'ShareAcknowledge',
  versions: [1, 2],
  flexible: 1,
  request: {
    groupId: optional(string),
    memberId: nullableString,
    shareSessionEpoch: int32,
    isRenewAck: since(2, boolean),
    topics: acknowledgedTopics,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: optional(string),
    acquisitionLockTimeoutMs: ignorable(since(2, int32)),
    responses: structs({
      topicId: uuid,
      partitions: structs({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: optional(string),
        currentLeader,
      }),
    }),
    nodeEndpoints: brokerEndpoints,
  },
})
