import type { OutcomeOf } from '../../groups/events.ts'
import { refuse } from '../../groups/refuse.ts'
import { consumerGroupDescribe } from '../../protocol/apis/consumer-group-describe.ts'
import { code } from '../../protocol/errors.ts'
import { isProtocolEnabled } from '../groups/protocols.ts'
import { groupOperations, notRequested } from './authorized-operations.ts'
import { handler } from './handler.ts'

const memberTypes = { classic: 0, consumer: 1 }

export default handler(consumerGroupDescribe, async (broker, request) => {
  const authorizedOperations = request.includeAuthorizedOperations ? groupOperations : notRequested
  const groups = request.groupIds.map(async (groupId) => {
    const event = { kind: 'describe-consumer' } as const
    const outcome = isProtocolEnabled(broker, 'consumer')
      ? await broker.groups.request(groupId, event)
      : (refuse(event, 'UNSUPPORTED_VERSION') as OutcomeOf<typeof event>)
    return {
      groupId,
      errorCode: code(outcome.error),
      errorMessage: outcome.message,
      groupState: outcome.state,
      groupEpoch: outcome.epoch,
      assignmentEpoch: outcome.targetEpoch,
      assignorName: outcome.assignor,
      members: outcome.members.map((each) => ({
        ...each,
        subscribedTopicNames: each.topicNames,
        subscribedTopicRegex: each.regex,
        assignment: { topicPartitions: each.assigned },
        targetAssignment: { topicPartitions: each.target },
        memberType: each.isClassic ? memberTypes.classic : memberTypes.consumer,
      })),
      authorizedOperations: outcome.error === 'NONE' ? authorizedOperations : notRequested,
    }
  })
  return { groups: await Promise.all(groups) }
})
