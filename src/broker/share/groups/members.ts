/** ShareGroupHeartbeat and ShareGroupDescribe. */
import type { shareGroupDescribe } from '../../../protocol/apis/share-group-describe.ts'
import type { shareGroupHeartbeat } from '../../../protocol/apis/share-group-heartbeat.ts'
import { code } from '../../../protocol/errors.ts'
import type { RequestOf, SentResponseOf } from '../../../protocol/schema.ts'
import type { Broker } from '../../broker.ts'
import { groupOperations, notRequested } from '../../handlers/authorized-operations.ts'
import { clientOf } from '../../handlers/group-client.ts'
import type { Call } from '../../handlers/handler.ts'
import { requestOfClient } from './request.ts'
import { initializeState } from './state-calls.ts'

export async function heartbeat(
  broker: Broker,
  { groupId, subscribedTopicNames, ...member }: RequestOf<typeof shareGroupHeartbeat>,
  call: Call,
): Promise<SentResponseOf<typeof shareGroupHeartbeat>> {
  const { error, message, assignment, initialize, ...outcome } = await requestOfClient(
    broker,
    groupId,
    {
      kind: 'share-heartbeat',
      ...member,
      client: clientOf(call),
      topicNames: subscribedTopicNames,
    },
  )
  if (error === 'NONE') broker.groups.heard(groupId, member.memberId, call)
  // The member does not wait for the share coordinators. A later heartbeat gets the partitions.
  if (initialize !== null) void initializeState(broker, groupId, initialize)
  return {
    ...outcome,
    errorCode: code(error),
    errorMessage: message,
    assignment: assignment && { topicPartitions: assignment },
  }
}

export async function describeGroups(
  broker: Broker,
  request: RequestOf<typeof shareGroupDescribe>,
): Promise<SentResponseOf<typeof shareGroupDescribe>> {
  const authorizedOperations = request.includeAuthorizedOperations ? groupOperations : notRequested
  const groups = request.groupIds.map(async (groupId) => {
    const outcome = await requestOfClient(broker, groupId, { kind: 'share-describe' })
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
        assignment: { topicPartitions: each.assigned },
      })),
      authorizedOperations: outcome.error === 'NONE' ? authorizedOperations : notRequested,
    }
  })
  return { groups: await Promise.all(groups) }
}
