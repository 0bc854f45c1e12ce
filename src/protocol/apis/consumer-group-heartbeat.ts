import { api, array, defaulted, int32, nullableString, optional, since, string } from '../schema.ts'
import { groupHeartbeatResponse, partitionsById } from '../structs.ts'

/**
 * A member of the consumer protocol joins, reports and leaves (KIP-848); v1: regular expressions,
 * member ids from the client (KIP-1082).
 */
export const consumerGroupHeartbeat = api({
  key: 68,
  name: 'ConsumerGroupHeartbeat',
  versions: [0, 1],
  flexible: 0,
  request: {
    groupId: string,
    memberId: string,
    memberEpoch: int32,
    instanceId: optional(string),
    rackId: optional(string),
    rebalanceTimeoutMs: defaulted(int32, -1),
    subscribedTopicNames: optional(array(string)),
    subscribedTopicRegex: since(1, nullableString, null),
    serverAssignor: optional(string),
    topicPartitions: optional(partitionsById),
  },
  response: groupHeartbeatResponse,
})
