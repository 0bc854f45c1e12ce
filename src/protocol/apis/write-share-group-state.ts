import { api, ignorable, int32, int64, since, string, structs, uuid } from '../schema.ts'
import { stateBatches, stateResults } from '../share-structs.ts'

/** Writes the state of a share partition (KIP-932). */
export const writeShareGroupState = api({
  key: 85,
  name: 'WriteShareGroupState',
  versions: [0, 1],
  flexible: 0,
  clusterAction: true,
  request: {
    groupId: string,
    topics: structs({
      topicId: uuid,
      partitions: structs({
        partition: int32,
        stateEpoch: int32,
        leaderEpoch: int32,
        startOffset: int64,
        deliveryCompleteCount: ignorable(since(1, int32, -1)),
        stateBatches,
      }),
    }),
  },
  response: {
    results: stateResults,
  },
})
