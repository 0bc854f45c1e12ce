import { setFrom } from '../../groups/consumer/partitions.ts'
import { consumerGroupHeartbeat } from '../../protocol/apis/consumer-group-heartbeat.ts'
import { code } from '../../protocol/errors.ts'
import { isProtocolEnabled } from '../groups/protocols.ts'
import { clientOf, topicViewer } from './group-client.ts'
import { handler } from './handler.ts'

const disabled = {
  errorCode: code('UNSUPPORTED_VERSION'),
  errorMessage: null,
  memberId: null,
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  assignment: null,
}

export default handler(consumerGroupHeartbeat, async (broker, request, call) => {
  if (!isProtocolEnabled(broker, 'consumer')) return disabled
  const { groups } = broker
  const { groupId, subscribedTopicNames, subscribedTopicRegex, topicPartitions, ...rest } = request
  const outcome = await groups.request(groupId, {
    kind: 'consumer-heartbeat',
    ...rest,
    apiVersion: call.apiVersion,
    client: clientOf(call),
    ...topicViewer(call),
    topicNames: subscribedTopicNames,
    regex: subscribedTopicRegex,
    reported: topicPartitions === null ? null : setFrom(topicPartitions),
    uuid: groups.memberId(),
  })
  const { error, message, assignment, memberId } = outcome
  if (error === 'NONE' && memberId !== null) groups.heard(groupId, memberId, call)
  return {
    ...outcome,
    errorCode: code(error),
    errorMessage: message,
    assignment: assignment && { topicPartitions: assignment },
  }
})
