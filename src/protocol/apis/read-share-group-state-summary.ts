import {
  api,
  ignorable,
  int16,
  int32,
  int64,
  optional,
  since,
  string,
  structs,
  uuid,
} from '../schema.ts'
import { readStateRequest } from '../share-structs.ts'

/** Reads the start offset of a share partition (KIP-932). */
export const readShareGroupStateSummary = api({
  key: 87,
  name: 'ReadShareGroupStateSummary',
  versions: [0, 1],
  flexible: 0,
  clusterAction: true,
  request: readStateRequest,
  response: {
    results: structs({
      topicId: uuid,
      partitions: structs({
        partition: int32,
        errorCode: int16,
        errorMessage: optional(string),
        stateEpoch: int32,
        leaderEpoch: int32,
        startOffset: int64,
        deliveryCompleteCount: ignorable(since(1, int32, -1)),
      }),
    }),
  },
})
