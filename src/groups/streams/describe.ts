/** StreamsGroupDescribe. Everything is sorted by id or name. */
import { reply, type Step } from '../effects.ts'
import type { RequestId } from '../events.ts'
import type { Topics } from '../world.ts'
import type { DescribedMember, DescribedSubtopology } from './events.ts'
import { listedTasks } from './persist.ts'
import { setUp } from './set-up.ts'
import { type Member, noOffsets, type StreamsGroup, stateOf } from './state.ts'
import { noTasks } from './tasks.ts'
import type { TopicInfo, Topology } from './topology.ts'

export function describeStreams(step: Step, requestId: RequestId<'streams-describe'>): void {
  const { id, streams } = step.group
  if (streams === null) {
    const error = id === '' ? 'INVALID_GROUP_ID' : 'GROUP_ID_NOT_FOUND'
    const message = id === '' ? null : `Group ${id} not found.`
    return reply(step, requestId, { error, message, described: null })
  }
  const { epoch, targetEpoch, topology } = streams
  const members = sortedBy([...streams.members.values()], (each) => each.id)
  const described = {
    state: stateOf(streams),
    epoch,
    targetEpoch,
    topology: topology && {
      epoch: topology.epoch,
      subtopologies: describedSubtopologies(topology, step.world.topics),
    },
    members: members.map((member) => describedMember(streams, member)),
  }
  reply(step, requestId, { error: 'NONE', message: null, described })
}

/** While the topics fit the topology, internal topics show their computed partitions. */
function describedSubtopologies(topology: Topology, topics: Topics): DescribedSubtopology[] {
  const configured = setUp(topology, topics)
  const counts = 'invalid' in configured || configured.obstacle !== null ? null : configured.counts
  const described = (internal: readonly TopicInfo[]): TopicInfo[] =>
    sortedBy(internal, ({ name }) => name).map((topic) => ({
      ...topic,
      partitions: counts?.get(topic.name) ?? topic.partitions,
    }))
  return sortedBy(topology.subtopologies, (each) => each.subtopologyId).map((each) => ({
    subtopologyId: each.subtopologyId,
    sourceTopics: [...each.sourceTopics].sort(),
    repartitionSinkTopics: [...each.repartitionSinkTopics].sort(),
    stateChangelogTopics: described(each.stateChangelogTopics),
    repartitionSourceTopics: described(each.repartitionSourceTopics),
  }))
}

const describedMember = ({ targets, offsets }: StreamsGroup, member: Member): DescribedMember => ({
  memberId: member.id,
  memberEpoch: member.epoch,
  instanceId: member.instanceId,
  ...(offsets.get(member.id) ?? noOffsets),
  rackId: member.rackId,
  clientId: member.clientId,
  clientHost: member.clientHost,
  topologyEpoch: member.topologyEpoch,
  processId: member.processId,
  userEndpoint: member.endpoint,
  clientTags: sortedBy(member.tags, ({ key }) => key),
  assignment: listedTasks(member.assigned),
  targetAssignment: listedTasks(targets.get(member.id) ?? noTasks),
})

const sortedBy = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  [...items].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : keyOf(a) > keyOf(b) ? 1 : 0))
