/** Records of __consumer_offsets about streams groups (KIP-1071). */

import {
  array,
  defaulted,
  int8,
  int32,
  int64,
  keyedRecord,
  nullable,
  nullableString,
  optional,
  string,
  structs,
  tagged,
} from '../schema.ts'
import { keyValues, subtopologies, taskAssignment, userEndpoint } from '../streams-structs.ts'

export const streamsGroupMetadata = keyedRecord({
  name: 'StreamsGroupMetadata',
  type: 17,
  key: { groupId: string },
  value: {
    epoch: int32,
    metadataHash: int64,
    validatedTopologyEpoch: tagged(0, 0, int32, -1),
    lastAssignmentConfigs: tagged(1, 0, nullable(keyValues)),
    storedDescriptionTopologyEpoch: tagged(2, 0, int32, -1),
    failedDescriptionTopologyEpoch: tagged(3, 0, int32, -1),
  },
})

export const streamsGroupMemberMetadata = keyedRecord({
  name: 'StreamsGroupMemberMetadata',
  type: 19,
  key: { groupId: string, memberId: string },
  value: {
    instanceId: nullableString,
    rackId: nullableString,
    clientId: string,
    clientHost: string,
    rebalanceTimeoutMs: defaulted(int32, -1),
    topologyEpoch: int32,
    processId: string,
    userEndpoint: optional(userEndpoint),
    clientTags: keyValues,
  },
})

export const streamsGroupTargetAssignmentMetadata = keyedRecord({
  name: 'StreamsGroupTargetAssignmentMetadata',
  type: 20,
  key: { groupId: string },
  value: {
    assignmentEpoch: int32,
    assignmentTimestamp: tagged(0, 0, int64),
  },
})

export const streamsGroupTargetAssignmentMember = keyedRecord({
  name: 'StreamsGroupTargetAssignmentMember',
  type: 21,
  key: { groupId: string, memberId: string },
  value: taskAssignment,
})

const tasksWithEpochs = structs({
  subtopologyId: string,
  partitions: array(int32),
  assignmentEpochs: tagged(0, 0, nullable(array(int32))),
})

export const streamsGroupCurrentMemberAssignment = keyedRecord({
  name: 'StreamsGroupCurrentMemberAssignment',
  type: 22,
  key: { groupId: string, memberId: string },
  value: {
    memberEpoch: int32,
    previousMemberEpoch: int32,
    state: int8,
    activeTasks: tasksWithEpochs,
    standbyTasks: tasksWithEpochs,
    warmupTasks: tasksWithEpochs,
    activeTasksPendingRevocation: tasksWithEpochs,
    standbyTasksPendingRevocation: tasksWithEpochs,
    warmupTasksPendingRevocation: tasksWithEpochs,
  },
})

export const streamsGroupTopology = keyedRecord({
  name: 'StreamsGroupTopology',
  type: 23,
  key: { groupId: string },
  value: {
    epoch: int32,
    subtopologies,
  },
})
