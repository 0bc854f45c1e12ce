/** Applies the records of a streams group. */
import { unreachable } from '../../base/assert.ts'
import type { OwnedPartitions } from '../consumer/state.ts'
import type { ContentOf, StreamsRecord } from '../records.ts'
import {
  type Member,
  type MemberState,
  memberStates,
  newMember,
  replaceMember,
  type StreamsGroup,
} from './state.ts'
import { forEachRole, tasksFrom } from './tasks.ts'

export function applyStreams(group: StreamsGroup, record: StreamsRecord): void {
  switch (record.kind) {
    case 'streamsGroupEpoch':
      if (record.value === null) return
      group.epoch = record.value.epoch
      group.metadataHash = record.value.metadataHash
      group.validatedTopologyEpoch = record.value.validatedTopologyEpoch
      group.assignmentConfigs = record.value.lastAssignmentConfigs ?? []
      return
    case 'streamsTopology':
      group.topology = record.value
      group.configured = null
      return
    case 'streamsMember':
      return applyMember(group, record.key.memberId, record.value)
    case 'streamsTargetEpoch':
      if (record.value === null) return
      group.targetEpoch = record.value.assignmentEpoch
      group.targetSince = Number(record.value.assignmentTimestamp)
      return
    case 'streamsTarget': {
      const { key, value } = record
      const target = value && forEachRole((role) => tasksFrom(value[`${role}Tasks`]))
      if (target === null) group.targets.delete(key.memberId)
      else group.targets.set(key.memberId, target)
      return
    }
    case 'streamsCurrent':
      return applyCurrent(group, record.key.memberId, record.value)
    default:
      return unreachable(record)
  }
}

function applyMember(
  group: StreamsGroup,
  memberId: string,
  value: ContentOf<'streamsMember'> | null,
): void {
  if (value === null) return replaceMember(group, memberId, null)
  const { userEndpoint: endpoint, clientTags: tags, ...rest } = value
  const known = group.members.get(memberId) ?? newMember(memberId)
  replaceMember(group, memberId, { ...known, ...rest, endpoint, tags })
}

type Current = ContentOf<'streamsCurrent'>

function applyCurrent(group: StreamsGroup, memberId: string, value: Current | null): void {
  const known = group.members.get(memberId)
  // The log deletes a member's assignment before the member.
  if (value === null && known === undefined) return
  const { epoch, previousEpoch, state, assigned, revoking } =
    value === null ? newMember(memberId) : progressOf(value)
  const member = known ?? newMember(memberId)
  replaceMember(group, memberId, { ...member, epoch, previousEpoch, state, assigned, revoking })
}

const states = Object.keys(memberStates) as MemberState[]

function progressOf(
  value: Current,
): Pick<Member, 'epoch' | 'previousEpoch' | 'state' | 'assigned' | 'revoking'> {
  const { memberEpoch: epoch } = value
  return {
    epoch,
    previousEpoch: value.previousMemberEpoch,
    // A newer Kafka may have written a state that this version does not know.
    state: states.find((each) => memberStates[each] === value.state) ?? 'Unknown',
    assigned: forEachRole((role) => ownedFrom(value[`${role}Tasks`], epoch)),
    revoking: forEachRole((role) => ownedFrom(value[`${role}TasksPendingRevocation`], epoch)),
  }
}

/** Only active tasks have assignment epochs in the log, and older records have none. */
const ownedFrom = (tasks: Current['activeTasks'], memberEpoch: number): OwnedPartitions =>
  new Map(
    tasks.map(({ subtopologyId, partitions, assignmentEpochs }) => [
      subtopologyId,
      new Map(partitions.map((each, index) => [each, assignmentEpochs?.[index] ?? memberEpoch])),
    ]),
  )
