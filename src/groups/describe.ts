/** ListGroups and DescribeGroups. */
import { metadataOf } from './classic/protocols.ts'
import type { ClassicGroup } from './classic/state.ts'
import { stateOf } from './consumer/state.ts'
import { reply, type Step } from './effects.ts'
import type { DescribeClassicOutcome, RequestId } from './events.ts'
import type { Group } from './group.ts'
import { shareStateOf } from './share/state.ts'
import { stateOf as streamsStateOf } from './streams/state.ts'

export interface GroupSummary {
  readonly groupId: string
  readonly protocolType: string
  readonly state: string
  readonly type: string
}

/** Null for a group that does not exist. */
export function summaryOf(group: Group): GroupSummary | null {
  const { consumer, share, streams } = group
  if (consumer !== null) {
    return {
      groupId: group.id,
      protocolType: 'consumer',
      state: stateOf(consumer),
      type: 'consumer',
    }
  }
  if (share !== null) {
    return { groupId: group.id, protocolType: 'share', state: shareStateOf(share), type: 'share' }
  }
  if (streams !== null) {
    const state = streamsStateOf(streams)
    return { groupId: group.id, protocolType: 'streams', state, type: 'streams' }
  }
  if (group.classic === null) return null
  return {
    groupId: group.id,
    protocolType: group.classic.protocolType ?? '',
    state: group.classic.state,
    type: 'classic',
  }
}

const noBytes = new Uint8Array(0)

export function describeClassic(step: Step, requestId: RequestId<'describe-classic'>): void {
  const { group } = step
  const { classic } = group
  if (classic === null) {
    const what = group.consumer === null ? 'not found' : 'is not a classic group'
    return reply(step, requestId, notDescribed('GROUP_ID_NOT_FOUND', `Group ${group.id} ${what}.`))
  }
  const isStable = classic.state === 'Stable'
  reply(step, requestId, {
    error: 'NONE',
    message: null,
    state: classic.state,
    protocolType: classic.protocolType ?? '',
    protocol: isStable ? (classic.protocolName ?? '') : '',
    members: membersOf(classic, isStable),
  })
}

/**
 * During a rebalance the members keep their last assignment. Their metadata is left out, because
 * the group has not selected a protocol yet.
 */
function membersOf(group: ClassicGroup, isStable: boolean): DescribeClassicOutcome['members'] {
  return [...group.members.values()].map((member) => ({
    memberId: member.id,
    instanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    metadata: isStable ? metadataOf(member, group.protocolName) : noBytes,
    assignment: member.assignment,
  }))
}

function notDescribed(
  error: DescribeClassicOutcome['error'],
  message: string | null,
): DescribeClassicOutcome {
  return { error, message, state: 'Dead', protocolType: '', protocol: '', members: [] }
}
