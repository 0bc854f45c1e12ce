import {
  api,
  boolean,
  defaulted,
  ignorable,
  int8,
  int16,
  int32,
  int64,
  nullable,
  optional,
  since,
  string,
  struct,
  structs,
  until,
} from '../schema.ts'
import { keyValues, subtopologies, taskIds, taskOffsets, userEndpoint } from '../streams-structs.ts'
import { partitionsByTopic } from '../structs.ts'

/** A member of a streams group joins, reports and leaves (KIP-1071). */
export const streamsGroupHeartbeat = api({
  key: 88,
  name: 'StreamsGroupHeartbeat',
  versions: [0, 1],
  flexible: 0,
  request: {
    groupId: string,
    memberId: string,
    memberEpoch: int32,
    endpointInformationEpoch: int32,
    instanceId: optional(string),
    rackId: optional(string),
    rebalanceTimeoutMs: defaulted(int32, -1),
    topology: optional(
      struct({
        epoch: int32,
        subtopologies,
      }),
    ),
    activeTasks: optional(taskIds),
    standbyTasks: optional(taskIds),
    warmupTasks: optional(taskIds),
    processId: optional(string),
    userEndpoint: optional(userEndpoint),
    clientTags: optional(keyValues),
    taskOffsets: optional(taskOffsets),
    taskEndOffsets: optional(taskOffsets),
    shutdownApplication: boolean,
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    errorCode: int16,
    errorMessage: optional(string),
    memberId: string,
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    acceptableRecoveryLagLegacy: until(0, int32),
    taskOffsetIntervalMs: int32,
    acceptableRecoveryLag: ignorable(since(1, int64, -1n)),
    status: nullable(
      structs({
        statusCode: int8,
        statusDetail: string,
      }),
    ),
    activeTasks: optional(taskIds),
    standbyTasks: optional(taskIds),
    warmupTasks: optional(taskIds),
    topologyDescriptionRequired: since(1, boolean),
    endpointInformationEpoch: int32,
    partitionsByUserEndpoint: optional(
      structs({
        userEndpoint,
        activePartitions: partitionsByTopic,
        standbyPartitions: partitionsByTopic,
      }),
    ),
  },
})
