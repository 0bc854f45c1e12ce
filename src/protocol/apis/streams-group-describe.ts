import {
  api,
  array,
  boolean,
  defaulted,
  ignorable,
  int8,
  int16,
  int32,
  nullable,
  nullableString,
  optional,
  since,
  string,
  struct,
  structs,
} from '../schema.ts'
import {
  keyValues,
  taskAssignment,
  taskOffsets,
  topicInfos,
  topologyDescription,
  userEndpoint,
} from '../streams-structs.ts'

/** Whether a group's `topologyDescription` is there, and why not (KIP-1331). */
export const descriptionStatuses = {
  notRequested: 0,
  notStored: 1,
  error: 2,
  available: 3,
} as const

/** State and members of streams groups (KIP-1071). */
export const streamsGroupDescribe = api({
  key: 89,
  name: 'StreamsGroupDescribe',
  versions: [0, 1],
  flexible: 0,
  request: {
    groupIds: array(string),
    includeAuthorizedOperations: boolean,
    includeTopologyDescription: since(1, boolean),
  },
  response: {
    throttleTimeMs: defaulted(int32, 0),
    groups: structs({
      errorCode: int16,
      errorMessage: optional(string),
      groupId: string,
      groupState: string,
      groupEpoch: int32,
      assignmentEpoch: int32,
      topology: optional(
        struct({
          epoch: int32,
          subtopologies: optional(
            structs({
              subtopologyId: string,
              sourceTopics: array(string),
              repartitionSinkTopics: array(string),
              stateChangelogTopics: topicInfos,
              repartitionSourceTopics: topicInfos,
            }),
          ),
        }),
      ),
      members: structs({
        memberId: string,
        memberEpoch: int32,
        instanceId: optional(string),
        rackId: optional(string),
        clientId: string,
        clientHost: string,
        topologyEpoch: int32,
        processId: string,
        userEndpoint: optional(userEndpoint),
        clientTags: keyValues,
        taskOffsets,
        taskEndOffsets: taskOffsets,
        assignment: struct(taskAssignment),
        targetAssignment: struct(taskAssignment),
        isClassic: boolean,
      }),
      authorizedOperations: defaulted(int32, -2147483648),
      topologyDescription: since(1, nullable(topologyDescription), null),
      topologyDescriptionStatus: since(1, int8),
      assignorName: ignorable(since(1, nullableString, null)),
    }),
  },
})
