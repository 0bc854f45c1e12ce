/** Chooses the groups and partitions that a lag report covers. */
import { describeAnyGroups } from '../../../../client/admin/any-groups.ts'
import { knowTopics } from '../../../../client/know-topics.ts'
import type { TopicPartition } from '../../../../client/topic-partition.ts'
import { findConsumingGroups } from '../../../../inspect/lag/sample.ts'
import { type Admin, listUserGroups, type Run, selectGroups } from '../../../groups/requests.ts'
import { parseTopicArguments } from '../../../groups/reset/topic-arguments.ts'

export type LagScope = {
  readonly groupIds: readonly string[]
  /** The topics as the user typed them. Empty for all topics. */
  readonly topics: readonly string[]
  readonly includes: (at: TopicPartition) => boolean
  /** The name was given as a group, but only a topic has it. */
  readonly isTopicName: boolean
}

const gates = ['until-lag', 'max-lag', 'max-time-lag']

/**
 * As in `jackdaw why`, the name after `jackdaw lag` can be a group or a topic. The group wins.
 * A gate only takes a group: until that has started, the lag of others must not open the gate.
 */
export async function selectScope(run: Run): Promise<LagScope> {
  const { options, admin } = run
  const named = options.all('group')
  const isTopicName =
    options.has('any-type') &&
    !options.has('topic') &&
    named.length === 1 &&
    (await isOnlyTopic(admin, named[0]!))
  if (isTopicName && gates.some((gate) => options.has(gate))) {
    return { groupIds: named, topics: [], includes: () => true, isTopicName }
  }
  const topics = isTopicName ? named : options.all('topic')
  const includes = buildFilter(topics)
  const candidates = isTopicName ? await listUserGroups(admin) : await selectGroups(run)
  const isByTopic = topics.length > 0 && (isTopicName || options.has('all-groups'))
  const groupIds = isByTopic ? await findConsumingGroups(admin, candidates, includes) : candidates
  return { groupIds, topics, includes, isTopicName }
}

async function isOnlyTopic(admin: Admin, name: string): Promise<boolean> {
  const group = (await describeAnyGroups(admin.cluster, [name], admin)).get(name)!
  const isMissing = group.ok
    ? group.value.state === 'Dead'
    : group.error.error === 'GROUP_ID_NOT_FOUND'
  if (!isMissing) return false
  await knowTopics(admin, [{ topic: name, partition: 0 }])
  return admin.cluster.cache.topics.get(name)?.error === 'NONE'
}

function buildFilter(texts: readonly string[]): LagScope['includes'] {
  if (texts.length === 0) return () => true
  const { topics, partitions } = parseTopicArguments(texts)
  return ({ topic, partition }) =>
    topics.includes(topic) ||
    partitions.some((wanted) => wanted.topic === topic && wanted.partition === partition)
}

/** The topics or partitions that the user named, but that none of these rows belongs to. */
export function listUnmeasured({ topics }: LagScope, rows: readonly TopicPartition[]): string[] {
  const named = parseTopicArguments(topics)
  const texts = [
    ...named.topics,
    ...named.partitions.map(({ topic, partition }) => `${topic}:${partition}`),
  ]
  return texts.filter((text) => !rows.some(buildFilter([text])))
}

export const formatNoGroups = ({ topics }: LagScope): string =>
  `no group consumes ${topics.join(', ')}`

export const formatNoPartitions = (group: string, { topics }: LagScope): string =>
  `group ${group} doesn't consume ${topics.join(', ')}`
