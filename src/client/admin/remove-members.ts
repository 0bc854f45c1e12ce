import { leaveGroup } from '../../protocol/apis/leave-group.ts'
import type { Cluster } from '../cluster.ts'
import { orThrow, resultOf } from '../result.ts'
import { requestAtCoordinators } from './at-coordinators.ts'
import type { MemberDescription } from './describe-groups.ts'

/** Lets members leave a consumer group (KIP-571). Throws the first error. */
export async function removeMembers(
  cluster: Cluster,
  groupId: string,
  members: readonly Pick<MemberDescription, 'memberId' | 'instanceId'>[],
): Promise<void> {
  const call = { callName: 'removeMembersFromConsumerGroup', api: 'LEAVE_GROUP' }
  const results = await requestAtCoordinators(cluster, call, [groupId], async ({ connection }) => {
    const response = await connection.call(leaveGroup, {
      groupId,
      members: members.map(({ memberId, instanceId }) => ({
        memberId: instanceId === null ? memberId : '',
        groupInstanceId: instanceId,
        reason: 'member was removed by an admin',
      })),
    })
    const failed = [response, ...response.members].find(({ errorCode }) => errorCode !== 0)
    return new Map([[groupId, resultOf(failed?.errorCode ?? 0, null, () => null)]])
  })
  orThrow(results.get(groupId)!)
}
