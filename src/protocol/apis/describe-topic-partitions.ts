import {
  api,
  array,
  boolean,
  defaulted,
  int16,
  int32,
  nullableString,
  optional,
  repeating,
  string,
  struct,
  structs,
  uuid,
} from '../schema.ts'

const cursor = struct({ topicName: string, partitionIndex: int32 })

/** Partitions of topics, page by page, with eligible leader replicas (KIP-966). */
export const describeTopicPartitions = api({
  key: 75,
  name: 'DescribeTopicPartitions',
  versions: [0, 0],
  flexible: 0,
  request: {
    topics: structs({
      name: string,
    }),
    responsePartitionLimit: defaulted(int32, 2000),
    cursor: optional(cursor),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    topics: structs({
      errorCode: int16,
      name: nullableString,
      topicId: uuid,
      isInternal: boolean,
      // If every broker has all replicas, these are the same for all topics.
      partitions: repeating(
        structs({
          errorCode: int16,
          partitionIndex: int32,
          leaderId: int32,
          leaderEpoch: defaulted(int32, -1),
          replicaNodes: array(int32),
          isrNodes: array(int32),
          eligibleLeaderReplicas: optional(array(int32)),
          lastKnownElr: optional(array(int32)),
          offlineReplicas: array(int32),
        }),
      ),
      topicAuthorizedOperations: defaulted(int32, -2147483648),
    }),
    nextCursor: optional(cursor),
  },
})
