import {
  api,
  array,
  boolean,
  defaulted,
  ignorable,
  int8,
  int16,
  int32,
  optional,
  since,
  string,
  structs,
} from '../schema.ts'
import { describedAssignment } from '../structs.ts'

/** State and members of consumer groups (KIP-848). */
export const consumerGroupDescribe = api({
  key: 69,
  name: 'ConsumerGroupDescribe',
  versions: [0, 1],
  flexible: 0,
  request: {
    groupIds: array(string),
    includeAuthorizedOperations: boolean,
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
      assignorName: string,
      members: structs({
        memberId: string,
        instanceId: optional(string),
        rackId: optional(string),
        memberEpoch: int32,
        clientId: string,
        clientHost: string,
        subscribedTopicNames: array(string),
        subscribedTopicRegex: optional(string),
        assignment: describedAssignment,
        targetAssignment: describedAssignment,
        memberType: ignorable(since(1, int8, -1)),
      }),
      authorizedOperations: defaulted(int32, -2147483648),
    }),
  },
})
