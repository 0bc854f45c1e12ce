/** Applies the records of the consumer protocol to a group. */
import { unreachable } from '../../base/assert.ts'
import { getOrCreate } from '../../base/get-or-create.ts'
import type { ConsumerRecord } from '../records.ts'
import { ownedFrom, setFrom } from './partitions.ts'
import {
  type ConsumerGroup,
  type Member,
  type MemberState,
  memberStates,
  newMember,
  type OwnedPartitions,
} from './state.ts'

export function applyConsumer(group: ConsumerGroup, record: ConsumerRecord): void {
  switch (record.kind) {
    case 'groupEpoch':
      if (record.value === null) return
      group.epoch = record.value.epoch
      group.metadataHash = record.value.metadataHash
      return
    case 'partitionMetadata':
      // Written by Kafka up to 4.0. `groupEpoch` has a hash of the topics instead.
      return
    case 'member':
      return applyMember(group, record)
    case 'targetEpoch':
      if (record.value === null) return
      group.targetEpoch = record.value.assignmentEpoch
      group.targetSince = Number(record.value.assignmentTimestamp)
      return
    case 'target':
      if (record.value === null) group.targets.delete(record.key.memberId)
      else group.targets.set(record.key.memberId, setFrom(record.value.topicPartitions))
      return
    case 'current':
      return applyCurrent(group, record)
    case 'regex':
      if (record.value === null) group.regexes.delete(record.key.regularExpression)
      else group.regexes.set(record.key.regularExpression, record.value)
      return
    default:
      return unreachable(record)
  }
}

function applyMember(
  group: ConsumerGroup,
  { key, value }: Extract<ConsumerRecord, { kind: 'member' }>,
): void {
  const known = group.members.get(key.memberId)
  // A member that rejoins may have another instance ID.
  if (known?.instanceId != null && group.staticMembers.get(known.instanceId) === known.id) {
    group.staticMembers.delete(known.instanceId)
  }
  if (value === null) {
    if (known === undefined) return
    release(group, known)
    group.members.delete(known.id)
    return
  }
  const { instanceId, classicMemberMetadata: classic } = value
  if (instanceId !== null) group.staticMembers.set(instanceId, key.memberId)
  group.members.set(key.memberId, {
    ...(known ?? newMember(key.memberId)),
    instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    topicNames: value.subscribedTopicNames,
    regex: value.subscribedTopicRegex ?? '',
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    serverAssignor: value.serverAssignor,
    classic: classic && {
      sessionTimeoutMs: classic.sessionTimeoutMs,
      supportedProtocols: classic.supportedProtocols.map(({ name, metadata }) => ({
        name,
        metadata: new Uint8Array(metadata),
      })),
    },
  })
}

const stateByCode = new Map<number, MemberState>(
  (Object.keys(memberStates) as MemberState[]).map((state) => [memberStates[state], state]),
)

function applyCurrent(
  group: ConsumerGroup,
  { key, value }: Extract<ConsumerRecord, { kind: 'current' }>,
): void {
  const known = group.members.get(key.memberId)
  if (known !== undefined) release(group, known)
  if (value === null) {
    // Without a current assignment, the member is like one that has just joined.
    if (known !== undefined) {
      const { epoch, previousEpoch, state, assigned, revoking } = newMember(known.id)
      group.members.set(known.id, { ...known, epoch, previousEpoch, state, assigned, revoking })
    }
    return
  }
  const member: Member = {
    ...(known ?? newMember(key.memberId)),
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    // A newer Kafka may have written a state that this version does not know.
    state: stateByCode.get(value.state) ?? 'Unknown',
    assigned: ownedFrom(value.assignedPartitions, value.memberEpoch),
    revoking: ownedFrom(value.partitionsPendingRevocation, value.memberEpoch),
  }
  group.members.set(member.id, member)
  claim(group, member.id, member.assigned)
  claim(group, member.id, member.revoking)
}

function claim(group: ConsumerGroup, memberId: string, partitions: OwnedPartitions): void {
  for (const [topicId, epochs] of partitions) {
    const holders = getOrCreate(group.holders, topicId, () => new Map())
    for (const partition of epochs.keys()) holders.set(partition, memberId)
  }
}

function release(group: ConsumerGroup, { id, assigned, revoking }: Member): void {
  for (const partitions of [assigned, revoking]) {
    for (const [topicId, epochs] of partitions) {
      const holders = group.holders.get(topicId)
      for (const partition of epochs.keys()) {
        // In a compacted log, the record that releases a partition may come after the one that
        // assigns it to the next member.
        if (holders?.get(partition) === id) holders.delete(partition)
      }
      if (holders?.size === 0) group.holders.delete(topicId)
    }
  }
}
