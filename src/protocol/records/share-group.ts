/** Records of __consumer_offsets about share groups (KIP-932). */
import {
  array,
  int8,
  int32,
  int64,
  keyedRecord,
  nullableString,
  string,
  structs,
  tagged,
  uuid,
} from '../schema.ts'
import { partitionsById, partitionsByIdAndName } from '../structs.ts'

export const shareGroupMemberMetadata = keyedRecord({
  name: 'ShareGroupMemberMetadata',
  type: 10,
  key: { groupId: string, memberId: string },
  value: {
    rackId: nullableString,
    clientId: string,
    clientHost: string,
    subscribedTopicNames: array(string),
  },
})

export const shareGroupMetadata = keyedRecord({
  name: 'ShareGroupMetadata',
  type: 11,
  key: { groupId: string },
  value: {
    epoch: int32,
    metadataHash: int64,
  },
})

export const shareGroupTargetAssignmentMetadata = keyedRecord({
  name: 'ShareGroupTargetAssignmentMetadata',
  type: 12,
  key: { groupId: string },
  value: {
    assignmentEpoch: int32,
    assignmentTimestamp: tagged(0, 0, int64),
  },
})

export const shareGroupTargetAssignmentMember = keyedRecord({
  name: 'ShareGroupTargetAssignmentMember',
  type: 13,
  key: { groupId: string, memberId: string },
  value: {
    topicPartitions: partitionsById,
  },
})

export const shareGroupCurrentMemberAssignment = keyedRecord({
  name: 'ShareGroupCurrentMemberAssignment',
  type: 14,
  key: { groupId: string, memberId: string },
  value: {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    state: int8,
    assignedPartitions: partitionsById,
  },
})

export const shareGroupStatePartitionMetadata = keyedRecord({
  name: 'ShareGroupStatePartitionMetadata',
  type: 15,
  key: { groupId: string },
  value: {
    initializingTopics: partitionsByIdAndName,
    initializedTopics: partitionsByIdAndName,
    deletingTopics: structs({
      topicId: uuid,
      topicName: string,
    }),
  },
})
