import { api, array, int32, optional, string } from '../schema.ts'
import { groupHeartbeatResponse } from '../structs.ts'

/** A member of a share group joins, reports and leaves (KIP-932). */
export const shareGroupHeartbeat = api({
  key: 76,
  name: 'ShareGroupHeartbeat',
  versions: [1, 1],
  flexible: 1,
  request: {
    groupId: string,
    memberId: string,
    memberEpoch: int32,
    rackId: optional(string),
    subscribedTopicNames: optional(array(string)),
  },
  response: groupHeartbeatResponse,
})
