/** The checks of a StreamsGroupHeartbeat, in Kafka's order and with Kafka's messages. */
import { isInternalTopic, topicNameFault } from '../../protocol/names.ts'
import {
  type Fault,
  fault,
  instanceFault,
  unknownMember,
  unreleasedFault,
} from '../consumer/validate.ts'
import type { Step } from '../effects.ts'
import { encodeRecord, type GroupRecord } from '../records.ts'
import type { StreamsHeartbeatEvent } from './events.ts'
import type { ConfiguredTopology } from './set-up.ts'
import { findStaticMember, joinEpoch, type Member, staticLeaveEpoch } from './state.ts'
import { contains, forEachRole, type Role, roles, type Tasks, tasksFrom } from './tasks.ts'
import { namedTopics, sameTopology, type Topology } from './topology.ts'

/** The time to set up a topology grows with the square of this number. */
const subtopologiesMax = 2000
/** One member may get all tasks. Its record needs 8 bytes for each, and may have 1 MB. */
const tasksMax = 100_000

const invalid = (message: string): Fault => fault('INVALID_REQUEST', message)
export const invalidTopology = (message: string): Fault =>
  fault('STREAMS_INVALID_TOPOLOGY', message)

/** Null: the request does not say which tasks the member owns. */
export const reportedTasks = ({ reported }: StreamsHeartbeatEvent): Tasks | null =>
  reported.active === null ? null : forEachRole((role) => tasksFrom(reported[role] ?? []))

/** The checks that do not depend on the group. */
export function requestFault(groupId: string, event: StreamsHeartbeatEvent): Fault | null {
  return (
    (event.topology && topicNamesFault(event.topology)) ??
    unsupportedFault(event) ??
    emptyIdFault(groupId, event) ??
    (event.memberEpoch === joinEpoch ? joiningFault(event) : stayingFault(event))
  )
}

export function topicNamesFault(topology: Topology): Fault | null {
  const names = [...namedTopics(topology)]
  const internal = names.filter(isInternalTopic)
  if (internal.length > 0) {
    return invalidTopology(
      `Use of Kafka internal topics ${internal} in a Kafka Streams topology is prohibited.`,
    )
  }
  const wrong = names.filter((name) => topicNameFault(name) !== null)
  if (wrong.length === 0) return null
  return invalidTopology(`Topic names ${listed(wrong)} are not valid topic names.`)
}

/** The text of an error may have 32,767 bytes, and so may each name in a request. */
const listedLengthMax = 4000

function listed(names: readonly string[]): string {
  const text = names.join(',')
  return text.length > listedLengthMax ? `${text.slice(0, listedLengthMax)}...` : text
}

function unsupportedFault(event: StreamsHeartbeatEvent): Fault | null {
  // Version 0 is answered as by Kafka 4.3, whose clients send none of these.
  if (event.apiVersion === 0) {
    if (event.instanceId !== null) return invalid('Static membership is not yet supported.')
    if (event.taskOffsets !== null) return invalid('TaskOffsets are not supported yet.')
    if (event.taskEndOffsets !== null) return invalid('TaskEndOffsets are not supported yet.')
    if (event.reported.warmup?.length) return invalid('WarmupTasks are not supported yet.')
  }
  if (event.topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0)) {
    return invalid('Regular expressions for source topics are not supported yet.')
  }
  return null
}

function emptyIdFault(
  groupId: string,
  { memberId, instanceId, rackId }: StreamsHeartbeatEvent,
): Fault | null {
  if (memberId.trim() === '') return invalid("MemberId can't be empty.")
  if (groupId.trim() === '') return invalid("GroupId can't be empty.")
  if (instanceId?.trim() === '') return invalid("InstanceId can't be empty.")
  return rackId?.trim() === '' ? invalid("RackId can't be empty.") : null
}

const fieldNames: Record<Role, string> = {
  active: 'ActiveTasks',
  standby: 'StandbyTasks',
  warmup: 'WarmupTasks',
}

function joiningFault(event: StreamsHeartbeatEvent): Fault | null {
  const { rebalanceTimeoutMs, reported, topology } = event
  if (rebalanceTimeoutMs === -1) {
    return invalid('RebalanceTimeoutMs must be provided in first request.')
  }
  const role = roles.find((each) => reported[each]?.length !== 0)
  if (role !== undefined) return invalid(`${fieldNames[role]} must be empty when (re-)joining.`)
  if (topology === null) return invalid('Topology must be non-null when (re-)joining.')
  return shapeFault(topology)
}

function shapeFault({ subtopologies }: Topology): Fault | null {
  const changelogs = subtopologies.flatMap((each) => each.stateChangelogTopics)
  const counted = changelogs.find(({ partitions }) => partitions !== 0)
  if (counted !== undefined) {
    return invalidTopology(
      `Changelog topic ${counted.name} must have an undefined partition count, but it is set to ` +
        `${counted.partitions}.`,
    )
  }
  // Kafka has no answer to the following two.
  if (subtopologies.length > subtopologiesMax) {
    return invalidTopology(
      `The topology has ${subtopologies.length} subtopologies. The limit is ${subtopologiesMax}.`,
    )
  }
  const ids = new Set<string>()
  const repeated = subtopologies.find(({ subtopologyId: id }) => ids.size === ids.add(id).size)
  if (repeated === undefined) return null
  return invalidTopology(`The topology has two subtopologies ${listed([repeated.subtopologyId])}.`)
}

function stayingFault({
  memberEpoch,
  instanceId,
  reported,
  topology,
}: StreamsHeartbeatEvent): Fault | null {
  if (memberEpoch === staticLeaveEpoch && instanceId === null)
    return invalid("InstanceId can't be null.")
  if (memberEpoch < staticLeaveEpoch) {
    return invalid(`MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`)
  }
  if (new Set(roles.map((role) => reported[role] === null)).size > 1) {
    return invalid('If one task-type is non-null, all must be non-null.')
  }
  return topology === null ? null : invalid('Topology can only be provided when (re-)joining.')
}

/** Only a joining member can create a streams group, or make one of an empty classic group. */
export function groupFault({ group }: Step, { memberEpoch }: StreamsHeartbeatEvent): Fault | null {
  const { id, streams, classic, consumer } = group
  if (streams !== null) return null
  const isJoining = memberEpoch === joinEpoch
  if (consumer !== null || (classic !== null && !(isJoining && classic.state === 'Empty'))) {
    return fault('GROUP_ID_NOT_FOUND', `Group ${id} is not a streams group.`)
  }
  if (isJoining) return null
  // Kafka looks for the group of a leaving member in another way.
  const what = memberEpoch < joinEpoch ? 'Group' : 'Streams group'
  return fault('GROUP_ID_NOT_FOUND', `${what} ${id} not found.`)
}

export function memberFault({ group, world }: Step, event: StreamsHeartbeatEvent): Fault | null {
  if (group.streams === null) return null
  const { members } = group.streams
  const { memberId, memberEpoch, instanceId } = event
  if (memberEpoch === joinEpoch) {
    const former = findStaticMember(group.streams, instanceId)
    if (former !== undefined) return unreleasedFault(memberId, former)
    const sizeMax = world.config.groupStreamsMaxSize
    if (members.size < sizeMax) return null
    const message = `The streams group has reached its maximum capacity of ${sizeMax} members.`
    return fault('GROUP_MAX_SIZE_REACHED', message)
  }
  const wrong = instanceId === null ? null : instanceFault(group.streams, { memberId, instanceId })
  if (wrong !== null) return wrong
  const member = members.get(memberId)
  if (member === undefined) return unknownMember(memberId, group.id)
  return memberEpoch < joinEpoch ? null : epochFault(member, event)
}

function epochFault(member: Member, event: StreamsHeartbeatEvent): Fault | null {
  const { memberEpoch } = event
  if (memberEpoch === member.epoch) return null
  const reported = reportedTasks(event)
  // The response that raised the member's epoch may have been lost.
  const mayBeLate = memberEpoch < member.epoch && memberEpoch === member.previousEpoch
  if (mayBeLate && reported !== null && contains(member.assigned, reported)) return null
  const how = memberEpoch > member.epoch ? 'greater' : 'smaller'
  return fault(
    'FENCED_MEMBER_EPOCH',
    `The streams group member has a ${how} member epoch (${memberEpoch}) than the one known by ` +
      `the group coordinator (${member.epoch}). The member must abandon all its partitions and rejoin.`,
  )
}

/** A group keeps its first topology. A member with an older one may join. */
export function updateFault(known: Topology | null, sent: Topology | null): Fault | null {
  if (known === null || sent === null || sent.epoch < known.epoch) return null
  return sameTopology(known, sent) ? null : invalid('Topology updates are not supported yet.')
}

export function taskCountFault({ tasks }: ConfiguredTopology): Fault | null {
  const count = [...tasks.values()].reduce((sum, each) => sum + each, 0)
  if (count <= tasksMax) return null
  return invalidTopology(`The topology has ${count} tasks. The limit is ${tasksMax}.`)
}

/**
 * A member may report a task that it was given, even if a topic was created again with fewer
 * partitions since then. It is told to give the task up.
 */
export function tasksFault(
  { tasks, obstacle }: ConfiguredTopology,
  { assigned, revoking }: Member,
  { reported }: StreamsHeartbeatEvent,
): Fault | null {
  if (obstacle !== null) return null
  for (const role of roles) {
    for (const { subtopologyId: id, partitions } of reported[role] ?? []) {
      const count = tasks.get(id)
      if (count === undefined) {
        return invalid(`Subtopology ${listed([id])} does not exist in the topology.`)
      }
      const wasGiven = (partition: number) =>
        assigned[role].get(id)?.has(partition) || revoking[role].get(id)?.has(partition)
      const wrong = partitions.find((each) => (each < 0 || each >= count) && !wasGiven(each))
      if (wrong === undefined) continue
      return invalid(
        `Task ${wrong} for subtopology ${listed([id])} is invalid. Number of tasks for this ` +
          `subtopology: ${count}`,
      )
    }
  }
  return null
}

/** A failed write would make the coordinator load all groups of the partition again. */
export function sizeFault({ world }: Step, what: string, record: GroupRecord): Fault | null {
  const { key, value } = encodeRecord(record)
  const bytes = key.length + (value?.length ?? 0)
  const bytesMax = world.config.recordMaxBytes
  if (bytes <= bytesMax) return null
  return invalid(
    `The ${what} needs ${bytes} bytes, but max.message.bytes of __consumer_offsets is ${bytesMax}.`,
  )
}
