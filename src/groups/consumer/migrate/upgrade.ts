/**
 * Converts a classic group to a consumer group when a member of the consumer protocol joins. The
 * classic members stay and keep their partitions (KIP-848, "Online Migration").
 */
import { readAssignment, readSubscription } from '../../../protocol/records/member-bytes.ts'
import { consumerProtocolType, metadataOf } from '../../classic/protocols.ts'
import { answerJoin, joinTimer, refuseSync, syncTimer } from '../../classic/rebalance.ts'
import type { ClassicGroup, Member as ClassicMember } from '../../classic/state.ts'
import { addToHistory, arm, disarm, persist, type Step } from '../../effects.ts'
import { refusedJoin } from '../../refuse.ts'
import type { Topics } from '../../world.ts'
import {
  persistCurrentAssignment,
  persistGroupEpoch,
  persistMember,
  persistTargetAssignment,
  persistTargetAssignmentEpoch,
} from '../persist.ts'
import { type Member, newMember, type OwnedPartitions } from '../state.ts'
import { sessionTimer } from '../timers.ts'
import { type Fault, fault } from '../validate.ts'

export function upgradeFault({ world }: Step, classic: ClassicGroup): Fault | null {
  const { groupConsumerMigrationPolicy: policy, groupConsumerMaxSize: sizeMax } = world.config
  const cannot = (why: string) =>
    fault(
      'GROUP_ID_NOT_FOUND',
      `Cannot upgrade classic group ${classic.id} to consumer group because ${why}.`,
    )
  if (policy !== 'upgrade' && policy !== 'bidirectional')
    return cannot('online upgrade is disabled')
  if (classic.protocolType !== consumerProtocolType) {
    return cannot('the group does not use the consumer embedded protocol')
  }
  if (classic.members.size > sizeMax) {
    return cannot('the group size exceeds the consumer group maximum size')
  }
  for (const member of classic.members.values()) {
    const subscription = readSubscription(metadataFor(classic, member))
    const assignment = readAssignment(member.assignment)
    if (subscription === null || assignment === null) {
      return cannot('the embedded consumer protocol is malformed')
    }
    if ((assignment.userData?.length ?? 0) > 0) {
      return cannot(
        'an unsupported custom assignor is in use. Please refer to the documentation or switch to a ' +
          'default assignor before re-attempting the upgrade',
      )
    }
  }
  return null
}

/** Waiting JoinGroup and SyncGroup requests fail with an error that makes the members rejoin. */
export function upgrade(step: Step, classic: ClassicGroup): void {
  const { topics } = step.world
  for (const member of classic.members.values()) {
    refuseSync(step, member, 'REBALANCE_IN_PROGRESS')
    answerJoin(step, member, refusedJoin('REBALANCE_IN_PROGRESS', member.id))
  }
  for (const timer of [joinTimer, syncTimer]) disarm(step, timer)
  for (const id of classic.pendingMembers) disarm(step, sessionTimer(id))
  const members = withRevocations(
    classic,
    [...classic.members.values()].map((each) => converted(classic, each, topics)),
    topics,
  )
  persist(step, 'classicGroup', { group: classic.id }, null)
  if (members.length === 0) return
  for (const member of members) persistMember(step, member)
  // The leader may have computed the assignment with older topic metadata. Hash 0 differs from that
  // of any subscribed topics, so that the next heartbeat raises the epoch.
  persistGroupEpoch(step, classic.generation, 0n)
  for (const { id, assigned } of members) persistTargetAssignment(step, id, setOf(assigned))
  persistTargetAssignmentEpoch(step, classic.generation, 0)
  for (const member of members) {
    persistCurrentAssignment(step, member)
    arm(step, sessionTimer(member.id), member.classic!.sessionTimeoutMs)
  }
  addToHistory(step, {
    kind: 'rebalance-began',
    reason: 'the group moves to the consumer protocol',
  })
}

function converted(group: ClassicGroup, member: ClassicMember, topics: Topics): Member {
  const subscription = readSubscription(metadataFor(group, member))!
  return {
    ...newMember(member.id),
    instanceId: member.instanceId,
    rackId: subscription.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topicNames: [...new Set(subscription.topics)].sort(),
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    classic: {
      sessionTimeoutMs: member.sessionTimeoutMs,
      supportedProtocols: member.protocols,
    },
    epoch: group.generation,
    previousEpoch: group.generation,
    assigned: partitionsOf(member, group.generation, topics),
  }
}

function partitionsOf(
  { assignment }: ClassicMember,
  epoch: number,
  topics: Topics,
): OwnedPartitions {
  const owned = new Map<string, Map<number, number>>()
  for (const { topic, partitions } of readAssignment(assignment)!.assignedPartitions) {
    const id = topics.byName(topic)?.id
    if (id !== undefined) owned.set(id, new Map(partitions.map((each) => [each, epoch])))
  }
  return owned
}

/**
 * A cooperative member may still own partitions that its last assignment no longer has. It reported
 * them in its last JoinGroup. They stay in `revoking` until the member has revoked them.
 */
function withRevocations(classic: ClassicGroup, members: Member[], topics: Topics): Member[] {
  const isAssigned = (topicId: string, partition: number) =>
    members.some(({ assigned }) => assigned.get(topicId)?.has(partition))
  return members.map((member) => {
    const { ownedPartitions } = readSubscription(
      metadataFor(classic, classic.members.get(member.id)!),
    )!
    const revoking = new Map<string, Map<number, number>>()
    for (const { topic, partitions } of ownedPartitions) {
      const id = topics.byName(topic)?.id
      if (id === undefined) continue
      const held = partitions.filter((each) => !isAssigned(id, each))
      if (held.length > 0) revoking.set(id, new Map(held.map((each) => [each, member.epoch])))
    }
    return revoking.size === 0 ? member : { ...member, state: 'UnrevokedPartitions', revoking }
  })
}

/** A member that has joined during this rebalance may not support the protocol of the last one. */
function metadataFor({ protocolName }: ClassicGroup, member: ClassicMember): Uint8Array {
  const { protocols } = member
  const protocol = protocols.find(({ name }) => name === protocolName) ?? protocols[0]
  return metadataOf(member, protocol?.name ?? null)
}

const setOf = (owned: OwnedPartitions) =>
  new Map([...owned].map(([topicId, epochs]) => [topicId, new Set(epochs.keys())]))
