import { api, int16, int32, int64, optional, string, structs, uuid } from '../schema.ts'
import { readStateRequest, stateBatches } from '../share-structs.ts'

/** Reads the state of a share partition (KIP-932). */
export const readShareGroupState = api({
  key: 84,
  name: 'ReadShareGroupState',
  versions: [0, 0],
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
        startOffset: int64,
        stateBatches,
      }),
    }),
  },
})
