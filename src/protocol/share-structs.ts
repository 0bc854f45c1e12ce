/** Structs that several messages and records about share groups have (KIP-932). */
import { array, int8, int16, int32, int64, optional, string, structs, uuid } from './schema.ts'

export const stateBatches = structs({
  firstOffset: int64,
  lastOffset: int64,
  deliveryState: int8,
  deliveryCount: int16,
})

export const stateResults = structs({
  topicId: uuid,
  partitions: structs({ partition: int32, errorCode: int16, errorMessage: optional(string) }),
})

export const readStateRequest = {
  groupId: string,
  topics: structs({
    topicId: uuid,
    partitions: structs({ partition: int32, leaderEpoch: int32 }),
  }),
}

export const acknowledgedTopics = structs({
  topicId: uuid,
  partitions: structs({
    partitionIndex: int32,
    acknowledgementBatches: structs({
      firstOffset: int64,
      lastOffset: int64,
      acknowledgeTypes: array(int8),
    }),
  }),
})
