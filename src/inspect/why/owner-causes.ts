/** Explains partitions that nobody reads, although the group has members. */
import { pickFor, settingNames } from '../../client/libraries.ts'
import type { Candidate, Finding } from './cause.ts'
import { findAppendTime } from './clients.ts'
import { selectCandidates } from './explanation.ts'
import { findGroupFamily, type GroupCase, listSubscriptions } from './group-case.ts'
import { noticeMs } from './progress.ts'
import { type Account, describeStage } from './stages.ts'

/** The timeline keeps no more of a subscription. */
const topicsMax = 32

const isSettled = ({ group, events, facts }: GroupCase): boolean =>
  (group.state === 'Stable' || group.members === 0) &&
  !events.some(({ at }) => at > facts.now - noticeMs)

/** Some assignors consider only the leader's subscription. */
export function findMixedSubscriptions(group: GroupCase): Finding[] {
  const { id, about, detail, clients, facts } = group
  if (group.group.type !== 'classic' || !isSettled(group)) return []
  const members = detail.members.map((member) => ({
    ...member,
    topics: clients?.findMembership(id, member.id)?.topics ?? [],
  }))
  const isKnown = members.every(({ topics }) => topics.length > 0 && topics.length < topicsMax)
  const distinct = new Set(members.map(({ topics }) => [...topics].sort().join()))
  if (!isKnown || distinct.size < 2) return []
  const assigned = new Set(members.flatMap((member) => member.assigned.map(({ topic }) => topic)))
  const faults = members.flatMap(({ clientId, topics, assigned: own }) => [
    ...[...new Set(own.map(({ topic }) => topic))]
      .filter((topic) => !topics.includes(topic))
      .map(
        (topic) => `${clientId} is assigned partitions of ${topic}, which it doesn't subscribe to.`,
      ),
    ...topics
      .filter((topic) => !assigned.has(topic) && facts.topicNames.includes(topic))
      .map((topic) => `${clientId} subscribes to ${topic}, which isn't assigned to any member.`),
  ])
  if (faults.length === 0) return []
  return [
    {
      ...about,
      kind: 'no-partition',
      stage: 'no-owner',
      text: `The members of group ${id} subscribe to different topics, and some partitions have no reader.`,
      evidence: [...new Set(faults), 'Give each application its own group ID.'],
      command: ['consumer-groups', '--describe', '--group', id, '--members', '--verbose'],
    },
  ]
}

const createdLate = {
  text: "The topic was created after they joined, and they haven't noticed.",
  check: 'Restart a member. Create topics before their consumers start.',
}

/** Whether a client of the group got this error for one of these topics. */
function hasGot({ id, clients }: GroupCase, error: string, topics: readonly string[]): boolean {
  const clientIds = clients?.listClientIds(id)
  return (clients?.refusals ?? []).some(
    (refusal) =>
      refusal.error === error && topics.includes(refusal.topic) && clientIds!.has(refusal.clientId),
  )
}

/** Why no member has a partition. */
export function explainEmptyAssignment(group: GroupCase): Candidate[] {
  const isRemote = group.clients === null
  const topics = isRemote ? group.group.topics : listSubscriptions(group)
  const exists = topics.length > 0 && topics.every((name) => group.facts.topicNames.includes(name))
  const signs = {
    exists,
    mayHaveBeenMissing: isRemote || hasGot(group, 'UNKNOWN_TOPIC_OR_PARTITION', topics),
    isAllowed: exists && !isRemote && !hasGot(group, 'TOPIC_AUTHORIZATION_FAILED', topics),
  }
  return selectCandidates(signs, [
    { ...createdLate, requires: ['exists', 'mayHaveBeenMissing'] },
    {
      refutedBy: ['exists'],
      text: "The topic that they subscribe to doesn't exist, or their pattern matches none.",
      check: 'Compare the subscription with the list of topics.',
    },
    {
      refutedBy: ['isAllowed'],
      text: "They aren't authorized to see the topic.",
      check: ['acls', '--list'],
    },
  ])
}

export function findUnowned(group: GroupCase, unowned: readonly Account[]): Finding[] {
  const { evidence, facts, manualClients, detail } = group
  const finding = describeStage(group, unowned)
  if (finding === null || !isSettled(group)) return []
  const listOwned = (topic: string) =>
    evidence.filter((at) => at.topic === topic && at.owner !== null)
  const signs = {
    isManual: manualClients.length > 0,
    hasMembers: detail.members.length > 0,
    areLast: unowned.every(({ topic, partition, committed }) => {
      const owned = listOwned(topic)
      return committed === null && owned.length > 0 && owned.every((at) => at.partition < partition)
    }),
    wasMissing: unowned.every(
      ({ topic }) =>
        listOwned(topic).length === 0 && hasGot(group, 'UNKNOWN_TOPIC_OR_PARTITION', [topic]),
    ),
    isBrokerAssigned: group.group.type !== 'classic',
  }
  const refresh = pickFor(findGroupFamily(group), settingNames.metadataRefresh)
  const candidates = selectCandidates(signs, [
    {
      requires: ['isManual'],
      text: `${manualClients.join(', ')} assigns itself a fixed list of partitions, without these.`,
      check: 'Subscribe to the topic, or assign all of its partitions.',
    },
    { ...createdLate, requires: ['wasMissing', 'hasMembers'], refutedBy: ['isBrokerAssigned'] },
    {
      requires: ['areLast', 'hasMembers'],
      refutedBy: ['isBrokerAssigned'],
      text: "The partitions were added after the last rebalance, and the members haven't noticed.",
      check: `Restart a member, or wait for its metadata refresh (${refresh}).`,
    },
    {
      requires: ['hasMembers'],
      refutedBy: ['isBrokerAssigned'],
      text: 'The assignor leaves them out.',
      check: 'They still have no owner after you restart a member.',
    },
  ])
  const isOld = unowned.some(
    ({ ends, nextOffset }) => facts.now - findAppendTime(ends, nextOffset) >= noticeMs,
  )
  // Without a timeline, a consumer that uses assign() may be reading them.
  return [
    { ...finding, candidates, isNote: !isOld || (group.clients === null && !signs.hasMembers) },
  ]
}
