/** Chooses the groups and partitions that a lag report covers. */

import { UserError } from '../../../../base/user-error.ts'
import { describeAnyGroups } from '../../../../client/admin/any-groups.ts'
import { type GroupListing, listGroups, readsTopics } from '../../../../client/admin/list-groups.ts'
import { knowTopics } from '../../../../client/know-topics.ts'
import { orThrow } from '../../../../client/result.ts'
import type { TopicPartition } from '../../../../client/topic-partition.ts'
import type { Answers, Patience } from '../../../../inspect/lag/answers.ts'
import { type LagSample, LagSampler } from '../../../../inspect/lag/sampler.ts'
import { isToolGroup } from '../../../../inspect/tool-groups.ts'
import { topicNameFault } from '../../../../protocol/names.ts'
import { isGate, isOfAnyType } from '../../../groups/checks.ts'
import { type Admin, isConsumerGroup, type Run, selectGroups } from '../../../groups/requests.ts'
import { parseTopicArguments } from '../../../groups/reset/topic-arguments.ts'
import { describeMissing, type Missing, toMissing } from '../../../output/gaps.ts'

export type LagScope = {
  readonly groupIds: readonly string[]
  /** The topics as the user typed them. Empty for all topics. */
  readonly topics: readonly string[]
  readonly includes: (at: TopicPartition) => boolean
  /** The name was given as a group, but only a topic has it. */
  readonly isTopicName: boolean
  /** A group may have that name too, but the user may not describe it. */
  readonly isDenied?: boolean
  /** Why some groups couldn't be listed. */
  readonly unlisted: readonly Missing[]
  /** Why the list of all groups couldn't be confirmed. */
  readonly doubt?: string | null
  /** The groups of a list without `mustConfirm`. No gate may pass on them before `confirmScope`. */
  readonly provisionalIds?: ReadonlySet<string>
}

export type Measurement = { readonly scope: LagScope; readonly sample: LagSample }

/**
 * As in `jackdaw why`, the name after `jackdaw lag` can be a group or a topic. The group wins.
 * A gate only takes a group: until that has started, the lag of others must not open the gate.
 */
export async function sampleScope(
  run: Run,
  sampler: Pick<LagSampler, 'sample'>,
  list: () => Promise<Listing> = () => listWanted(run, { mustConfirm: false }),
): Promise<Measurement> {
  const { options, admin } = run
  const topics = options.all('topic')
  if (options.has('all-groups'))
    return sampleAll(sampler, await list(), { topics, isTopicName: false })
  const groupIds = options.all('group')
  const includes = buildFilter(topics)
  const sample = await sampler.sample(groupIds, { includes })
  const { state, error } = sample.groups[0] ?? {}
  // A user with rights on a topic usually has none on a group of that name.
  const isDenied = error?.error === 'GROUP_AUTHORIZATION_FAILED' && !isGate(run)
  const isTopicName =
    mayBeTopic(run) && (state === 'Dead' || isDenied) && (await isTopic(admin, groupIds[0]!))
  if (isTopicName && !isGate(run)) {
    const ofTopic = await sampleAll(sampler, await list(), { topics: groupIds, isTopicName })
    return { ...ofTopic, scope: { ...ofTopic.scope, isDenied } }
  }
  return { sample, scope: { groupIds, topics, includes, isTopicName, unlisted: [] } }
}

/** For a report without lag. It measures only if that is how to find the groups of a topic. */
export async function selectScope(run: Run): Promise<LagScope> {
  const { options, admin } = run
  const [name = ''] = options.all('group')
  const isByTopic = options.has('all-groups')
    ? options.has('topic')
    : mayBeTopic(run) && (await isMissingGroup(admin, name))
  if (!isByTopic) {
    const topics = options.all('topic')
    const groupIds = await selectGroups(run)
    return { groupIds, topics, includes: buildFilter(topics), isTopicName: false, unlisted: [] }
  }
  const { scope } = await sampleScope(run, new LagSampler(admin))
  if (scope.unlisted.length > 0) throw new UserError(describeMissing(scope.unlisted)[0]!)
  return scope
}

/** Lists the groups again, with every check. Null if the sample's list has lacked one. */
export async function confirmScope(run: Run, scope: LagScope): Promise<LagScope | null> {
  const { provisionalIds, ...rest } = scope
  if (provisionalIds === undefined) return scope
  const { listed, unlisted, doubt } = await listWanted(run, { mustConfirm: true })
  const hasAll = listed.every(({ groupId }) => provisionalIds.has(groupId))
  return hasAll ? { ...rest, unlisted, doubt } : null
}

type Listing = Pick<LagScope, 'unlisted'> & {
  readonly listed: readonly GroupListing[]
  readonly doubt: string | null
  readonly isConfirmed: boolean
}

type ListOptions = { readonly mustConfirm: boolean }

/** While a list is overdue or incomplete, a watch goes on with the groups that it knows. */
export function createLister(
  run: Run,
  answers: Answers,
): (options: ListOptions & { readonly patience: Patience }) => Promise<Listing> {
  let last: Listing | null = null
  return async (options) => {
    const found = await answers.askOnce('groups', () => listWanted(run, options))
    if (last === null || options.patience === 'all') last = orThrow(found)
    else if (found.ok || found.error.fate === 'final') last = addKnown(orThrow(found), last)
    else {
      const unlisted = [toMissing({ part: 'some groups' }, found.error)]
      last = addKnown({ ...last, listed: [], unlisted }, last)
    }
    return last
  }
}

/** Only a complete list shows that a group is gone. */
function addKnown(listing: Listing, earlier: Listing): Listing {
  if (listing.unlisted.length === 0) return listing
  const ids = new Set(listing.listed.map(({ groupId }) => groupId))
  const known = earlier.listed.filter(({ groupId }) => !ids.has(groupId))
  const listed = [...listing.listed, ...known.map((group) => ({ ...group, state: null }))]
  return { ...listing, listed }
}

async function listWanted({ options, admin }: Run, { mustConfirm }: ListOptions): Promise<Listing> {
  const { cluster, timeoutMs } = admin
  const { groups, errors, doubt } = await listGroups(cluster, { timeoutMs, mustConfirm })
  const isWanted = (group: GroupListing) => {
    if (options.has('any-type')) return readsTopics(group) && !isToolGroup(group)
    return isOfAnyType(options) ? readsTopics(group) : isConsumerGroup(group)
  }
  const unlisted = errors.map((error) => toMissing({ part: 'some groups' }, error))
  return { listed: groups.filter(isWanted), unlisted, doubt, isConfirmed: mustConfirm }
}

async function sampleAll(
  sampler: Pick<LagSampler, 'sample'>,
  { listed, unlisted, doubt, isConfirmed }: Listing,
  { topics, isTopicName }: Pick<LagScope, 'topics' | 'isTopicName'>,
): Promise<Measurement> {
  const includes = buildFilter(topics)
  const isByTopic = topics.length > 0
  const all = await sampler.sample(
    listed.map(({ groupId }) => groupId),
    {
      includes,
      topics: isByTopic ? topics.map((text) => text.split(':')[0]!) : undefined,
      types: new Map(listed.map(({ groupId, type }) => [groupId, type])),
      emptyGroups: new Set(
        listed.flatMap(({ groupId, state }) => (state === 'Empty' ? groupId : [])),
      ),
    },
  )
  const sampled = all.groups.filter(({ rows, error }) => !isByTopic || rows.length > 0 || error)
  const groupIds = sampled.map(({ group }) => group)
  return {
    sample: { ...all, groups: sampled },
    scope: {
      groupIds,
      topics,
      includes,
      isTopicName,
      unlisted,
      doubt,
      ...(!isConfirmed && { provisionalIds: new Set(listed.map(({ groupId }) => groupId)) }),
    },
  }
}

const mayBeTopic = ({ options }: Run): boolean =>
  options.has('any-type') && !options.has('topic') && options.all('group').length === 1

async function isMissingGroup(admin: Admin, name: string): Promise<boolean> {
  const group = (await describeAnyGroups(admin.cluster, [name], admin)).get(name)!
  if (group.ok) return group.value.state === 'Dead'
  return ['GROUP_ID_NOT_FOUND', 'GROUP_AUTHORIZATION_FAILED'].includes(group.error.error)
}

async function isTopic(admin: Admin, name: string): Promise<boolean> {
  if (topicNameFault(name) !== null) return false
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

/** Says that the report is about a topic's groups, although a group was asked for. */
export const formatTopicFallback = ({ topics, isDenied }: LagScope): string =>
  `${isDenied ? 'you may not describe a group named' : 'no group is named'} ${topics[0]}; measuring the groups of that topic`

export const formatNoGroups = ({ topics }: LagScope): string =>
  `no group consumes ${topics.join(', ')}`

export const formatNoPartitions = (group: string, { topics }: LagScope): string =>
  `group ${group} doesn't consume ${topics.join(', ')}`
