import { api, int32, int64, string, structs, uuid } from '../schema.ts'
import { stateResults } from '../share-structs.ts'

/** Initializes the state of a share partition (KIP-932). */
export const initializeShareGroupState = api({
  key: 83,
  name: 'InitializeShareGroupState',
  versions: [0, 0],
  flexible: 0,
  clusterAction: true,
  request: {
    groupId: string,
    topics: structs({
      topicId: uuid,
      partitions: structs({
        partition: int32,
        stateEpoch: int32,
        startOffset: int64,
      }),
    }),
  },
  response: {
    results: stateResults,
  },
})
