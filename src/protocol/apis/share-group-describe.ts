import {
  api,
  array,
  boolean,
  defaulted,
  int16,
  int32,
  optional,
  string,
  structs,
} from '../schema.ts'
import { describedAssignment } from '../structs.ts'

/** State and members of share groups (KIP-932). */
export const shareGroupDescribe = api({
  key: 77,
  name: 'ShareGroupDescribe',
  versions: [1, 1],
  flexible: 1,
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
        rackId: optional(string),
        memberEpoch: int32,
        clientId: string,
        clientHost: string,
        subscribedTopicNames: array(string),
        assignment: describedAssignment,
      }),
      authorizedOperations: defaulted(int32, -2147483648),
    }),
  },
})
