/** Records of __consumer_offsets about groups of the consumer protocol (KIP-848). */
import {
  array,
  bytes,
  defaulted,
  int8,
  int32,
  int64,
  keyedRecord,
  nullable,
  nullableString,
  string,
  struct,
  structs,
  tagged,
  uuid,
} from '../schema.ts'
import { partitionsById } from '../structs.ts'

export const consumerGroupMetadata = keyedRecord({
  name: 'ConsumerGroupMetadata',
  type: 3,
  key: { groupId: string },
  value: {
    epoch: int32,
    metadataHash: tagged(0, 0, int64),
  },
})

export const consumerGroupPartitionMetadata = keyedRecord({
  name: 'ConsumerGroupPartitionMetadata',
  type: 4,
  key: { groupId: string },
  value: {
    topics: structs({
      topicId: uuid,
      topicName: string,
      numPartitions: int32,
      partitionMetadata: structs({
        partition: int32,
        racks: array(string),
      }),
    }),
  },
})

export const consumerGroupMemberMetadata = keyedRecord({
  name: 'ConsumerGroupMemberMetadata',
  type: 5,
  key: { groupId: string, memberId: string },
  value: {
    instanceId: nullableString,
    rackId: nullableString,
    clientId: string,
    clientHost: string,
    subscribedTopicNames: array(string),
    subscribedTopicRegex: nullableString,
    rebalanceTimeoutMs: defaulted(int32, -1),
    serverAssignor: nullableString,
    classicMemberMetadata: tagged(
      0,
      0,
      nullable(
        struct({
          sessionTimeoutMs: int32,
          supportedProtocols: structs({
            name: string,
            metadata: bytes,
          }),
        }),
      ),
    ),
  },
})

export const consumerGroupTargetAssignmentMetadata = keyedRecord({
  name: 'ConsumerGroupTargetAssignmentMetadata',
  type: 6,
  key: { groupId: string },
  value: {
    assignmentEpoch: int32,
    assignmentTimestamp: tagged(0, 0, int64),
  },
})

export const consumerGroupTargetAssignmentMember = keyedRecord({
  name: 'ConsumerGroupTargetAssignmentMember',
  type: 7,
  key: { groupId: string, memberId: string },
  value: {
    topicPartitions: partitionsById,
  },
})

const partitionsWithEpochs = structs({
  topicId: uuid,
  partitions: array(int32),
  assignmentEpochs: tagged(0, 0, nullable(array(int32))),
})

export const consumerGroupCurrentMemberAssignment = keyedRecord({
  name: 'ConsumerGroupCurrentMemberAssignment',
  type: 8,
  key: { groupId: string, memberId: string },
  value: {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    state: int8,
    assignedPartitions: partitionsWithEpochs,
    partitionsPendingRevocation: partitionsWithEpochs,
  },
})

export const consumerGroupRegularExpression = keyedRecord({
  name: 'ConsumerGroupRegularExpression',
  type: 16,
  key: { groupId: string, regularExpression: string },
  value: {
    topics: array(string),
    version: int64,
    timestamp: int64,
  },
})
