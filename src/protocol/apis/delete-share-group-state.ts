import { api, int32, string, structs, uuid } from '../schema.ts'
import { stateResults } from '../share-structs.ts'

/** Deletes the state of a share partition (KIP-932). */
export const deleteShareGroupState = api({
  key: 86,
  name: 'DeleteShareGroupState',
  versions: [0, 0],
  flexible: 0,
  clusterAction: true,
  request: {
    groupId: string,
    topics: structs({
      topicId: uuid,
      partitions: structs({
        partition: int32,
      }),
    }),
  },
  response: {
    results: stateResults,
  },
})
