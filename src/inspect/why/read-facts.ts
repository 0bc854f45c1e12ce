/** Asks a cluster for everything that can explain why no records arrive. */

import { describeAcls } from '../../client/admin/acls.ts'
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import { describeConfigs } from '../../client/admin/configs.ts'
import { describeTopics } from '../../client/admin/describe-topics.ts'
import { type GroupListing, listGroups, readsTopics } from '../../client/admin/list-groups.ts'
import { describeLogDirs } from '../../client/admin/log-dirs.ts'
import { describeClientQuotas, type QuotaEntityType } from '../../client/admin/quotas.ts'
import { describeTimelines } from '../../client/admin/timeline.ts'
import { listTopics } from '../../client/admin/topics.ts'
import type { Cluster } from '../../client/cluster.ts'
import { toGap } from '../../client/unavailable.ts'
import { everyAcl } from '../../protocol/acls.ts'
import { isErrorIn } from '../../protocol/errors.ts'
import { offsetsTopic, topicNameFault } from '../../protocol/names.ts'
import { readExpiry } from '../expiry.ts'
import { listUnusableDisks } from '../findings/evidence.ts'
import { lacksReplica } from '../findings/partitions.ts'
import { addReplication, readReplication } from '../findings/read-replication.ts'
import { readDeadLetterTopic } from '../groups/dead-letters.ts'
import { readCommitted } from '../lag/group-reader.ts'
import { transactionsTopic } from '../lag/topic-gaps.ts'
import { checkBrokers, checkListeners } from './check-listeners.ts'
import { Clients } from './clients.ts'
import {
  type BrokerFacts,
  type Facts,
  type GroupFacts,
  isConsoleGroup,
  type ListenerFacts,
  type Quota,
} from './facts.ts'
import { Gaps, isGone, orEmpty } from './gaps.ts'
import { listSubscriptions } from './group-case.ts'
import { measureGroups } from './measure-groups.ts'
import { omitDeletedTopics } from './omit-deleted.ts'
import { countRecords, prepareOffsets, readTopics } from './read-topics.ts'
import { findSimilarName } from './similar-name.ts'

/** How long a connection to an advertised address may take. */
const connectMs = 4000
const otherGroupsMax = 100
/** How much of the time after the last look at the groups may count as their silence. */
const lookupsMsMax = 2000

/** `watchMs` limits the time for groups whose speed is not known yet. */
export async function readFacts(
  cluster: Cluster,
  asked: string | null,
  { watchMs }: { readonly watchMs: number },
): Promise<Facts> {
  const gaps = new Gaps()
  const since = cluster.settings.host.clock.monotonic()
  cluster.outages.treatMissingAsDeleted()
  const facts = omitDeletedTopics(await readAll(cluster, asked, { watchMs, gaps }), cluster.cache)
  const missing = cluster.details.listUnanswered(since)
  gaps.addDetails(missing)
  return { ...facts, gaps: gaps.list(), unanswered: missing.map(({ detail }) => detail) }
}

export const knowNothing = (
  now: number,
  asked: string | null,
  listeners: readonly ListenerFacts[],
): Facts => ({
  ...{ now, asked, listeners, similar: null, timelines: null },
  ...{ brokers: [], topicNames: [], topics: [], groups: [], silentGroups: [], quotas: [] },
})

async function readAll(
  cluster: Cluster,
  asked: string | null,
  { watchMs, gaps }: Pick<Reading, 'watchMs' | 'gaps'>,
): Promise<Facts> {
  const { clock } = cluster.settings.host
  const outline = await describeTimelines(cluster, { includeClients: false })
  const hasTimeline = outline !== null
  const brokerAddresses = hasTimeline ? [] : await checkBrokers(cluster, connectMs)
  if (
    brokerAddresses.length > 0 &&
    brokerAddresses.every(({ verdict }) => verdict !== 'reachable')
  ) {
    // No request that needs a particular broker can succeed.
    return knowNothing(clock.now(), asked, brokerAddresses)
  }
  const reading = { asked, hasTimeline, watchMs, gaps }
  const overview = await readOverview(cluster, reading)
  if (overview === null) return knowNothing(clock.now(), asked, brokerAddresses)
  const { nodes, clusterId, names, listings, isTopic, isGroup, lacksGroups } = overview
  const descriptions = await describeTopics(cluster, names)
  const described = [...descriptions.values()].flatMap((each) => (each.ok ? [each.value] : []))
  const offsets = prepareOffsets(cluster, described, gaps)
  // The groups may be watched for longer than a reassignment takes.
  const [{ groups, otherGroups, silentGroups, lookedAt }, replication] = await Promise.all([
    readGroups(cluster, overview, reading),
    readReplication(cluster, described, { asksController: !cluster.outages.isWaitingFutile }),
  ])
  const subscribed = hasTimeline && isGroup ? await readSubscriptions(cluster, groups) : []
  const ofGroups = new Set([...groups.flatMap(({ group }) => group.topics), ...subscribed])
  const relevant = described.filter(
    ({ name, isInternal }) =>
      isInternal || asked === null || name === asked || (isGroup && ofGroups.has(name)),
  )
  const wantedTopics = [
    ...new Set([...ofGroups, ...(asked === null ? names : isTopic ? [asked] : [])]),
  ]
  const unlisted = hasTimeline ? [] : wantedTopics.filter((name) => !descriptions.has(name))
  const hidden = await describeTopics(cluster, unlisted)
  for (const name of wantedTopics) {
    const result = descriptions.get(name) ?? hidden.get(name)
    if (result?.ok === false && !isGone(result.error))
      gaps.add({ subject: 'topic', name }, result.error)
  }
  const hasUnconfirmed = groups.some(({ partitions }) => partitions.some((at) => at.isUnconfirmed))
  // A broker that hangs lets each of them wait for its timeout.
  // The timeline is read after the offsets, so that it covers every commit that those include.
  const isNarrow = isTopic || isGroup
  const [found, listeners, brokers, topics, expiry, hasNoTransactions] = await Promise.all([
    hasTimeline
      ? describeTimelines(cluster, {
          topics: isNarrow
            ? [...new Set([...relevant.map(({ name }) => name), ...ofGroups])]
            : null,
        })
      : null,
    hasTimeline ? checkListeners(outline.timelines, { clock, clusterId }) : brokerAddresses,
    Promise.all(
      nodes.map(
        async ({ id, isFenced }): Promise<BrokerFacts> => ({
          id,
          isRunning: !isFenced,
          fullDirectories: isFenced ? [] : await fullDirectories(cluster, id, gaps),
        }),
      ),
    ),
    readTopics(cluster, relevant, offsets, gaps),
    hasTimeline ? readExpiry(cluster) : null,
    !hasTimeline && hasUnconfirmed && rulesOutTransactions(cluster, overview),
  ])
  gaps.addLateTimelines(found?.silent.filter((id) => cluster.outages.isResponsive(id)) ?? [])
  const other = listings.find((listing) => listing.groupId === asked && !readsTopics(listing))
  return {
    now: Math.min(clock.now(), lookedAt + lookupsMsMax),
    asked,
    ...(other !== undefined && { otherProtocol: other.protocolType }),
    similar:
      asked === null || isTopic || isGroup
        ? null
        : findSimilarName(asked, [...names, ...listings.map(({ groupId }) => groupId)]),
    brokers,
    listeners,
    topicNames: names,
    ...(hasNoTransactions && { hasNoTransactions }),
    topics,
    impaired: described
      .filter(({ partitions }) => partitions.some((at) => at.leader === null || lacksReplica(at)))
      .map((topic) => addReplication(topic, replication)),
    groups: await Promise.all(
      groups.map((group) =>
        withShareConfigs(cluster, group, (topic) => countRecords(topic, described, offsets)),
      ),
    ),
    otherGroups,
    silentGroups,
    ...(lacksGroups && { mayLackGroups: true }),
    timelines: found?.timelines ?? null,
    ...(expiry !== null && { expiry }),
    ...(await readRestrictions(cluster, found?.timelines ?? null)),
  }
}

type Reading = {
  readonly asked: string | null
  readonly hasTimeline: boolean
  readonly watchMs: number
  readonly gaps: Gaps
}

type Overview = NonNullable<Awaited<ReturnType<typeof readOverview>>>

/** Lists the brokers, topics and groups, and finds out what the user has asked about. */
async function readOverview(cluster: Cluster, { asked, hasTimeline, gaps }: Reading) {
  const overview = await gaps.attempt(
    { subject: 'cluster' },
    Promise.all([
      describeCluster(cluster, { includeFenced: true }),
      listTopics(cluster),
      listGroups(cluster),
    ]),
  )
  if (overview === null) return null
  const [{ nodes, clusterId }, listed, { groups: listings, errors: allErrors }] = overview
  // A broker that has just stopped is still listed, but coordinates nothing.
  const errors = allErrors.filter((error) => {
    const { reason, brokers } = toGap(error)
    return (
      reason !== 'unreachable' ||
      !nodes.some(({ id, isFenced }) => isFenced && brokers.includes(id))
    )
  })
  const names = listed.map(({ name }) => name)
  const isTopic = asked !== null && names.includes(asked)
  const isListed = isTopic || listings.some(({ groupId }) => groupId === asked)
  // The unix socket, which serves the timeline, hides nothing.
  if (asked !== null && !isListed && !hasTimeline)
    listings.push(...(await askByName(cluster, asked, gaps)))
  const isGroup = asked !== null && listings.some(({ groupId }) => groupId === asked)
  const lacksGroups = errors.length > 0 && (isTopic || !isGroup)
  if (lacksGroups) for (const error of errors) gaps.add({ subject: 'groups' }, error)
  return { nodes, clusterId, names, listings, isTopic, isGroup, lacksGroups }
}

/** Whether the cluster shows its internal topics, and lacks the one that a transaction creates. */
async function rulesOutTransactions(
  cluster: Cluster,
  { names, clusterId }: Overview,
): Promise<boolean> {
  if (!names.includes(offsetsTopic) || names.includes(transactionsTopic)) return false
  // Redpanda keeps its transactions elsewhere.
  if (clusterId?.startsWith('redpanda')) return false
  // A list also leaves out a topic that the user may not describe.
  const found = (await describeTopics(cluster, [transactionsTopic])).get(transactionsTopic)
  return found?.ok === false && isGone(found.error)
}

async function readGroups(
  cluster: Cluster,
  { listings, isTopic, isGroup }: Overview,
  { asked, hasTimeline, watchMs, gaps }: Reading,
) {
  const wantedGroups = listings.filter(
    (each) =>
      readsTopics(each) &&
      (asked === null ? !isConsoleGroup(each.groupId) : isTopic || each.groupId === asked),
  )
  const measured = await measureGroups(cluster, wantedGroups, {
    timeoutMs: cluster.settings.defaultApiTimeoutMs,
    watchMs,
    hasTimeline,
    topic: isTopic && !isGroup ? asked : null,
  })
  for (const [name, error] of measured.silent) gaps.add({ subject: 'group', name }, error)
  const groups =
    isTopic && asked !== null
      ? measured.groups.filter(({ group }) => group.id === asked || group.topics.includes(asked))
      : measured.groups
  // The program of a group without members may have another group.id now.
  const isDeserted = isGroup && !isTopic && groups.some(({ group }) => group.members === 0)
  const active = listings.filter(
    (each) => isDeserted && readsTopics(each) && each.groupId !== asked && each.state !== 'Empty',
  )
  const others = await measureGroups(cluster, active.slice(0, otherGroupsMax), {
    timeoutMs: cluster.settings.defaultApiTimeoutMs,
    watchMs: 0,
    hasTimeline,
    topic: null,
  })
  return {
    groups,
    otherGroups: others.groups.map(({ group }) => group),
    silentGroups: [...measured.silent.keys()],
    lookedAt: measured.lookedAt,
  }
}

/** Quotas and ACLs are read only if a client has run into them. */
async function readRestrictions(
  cluster: Cluster,
  timelines: Facts['timelines'],
): Promise<Pick<Facts, 'quotas' | 'acls'>> {
  const isThrottled = timelines?.some(({ refusals }) =>
    refusals.some(({ throttledMs }) => throttledMs > 0),
  )
  const isDenied = timelines?.some(({ refusals }) =>
    refusals.some(({ error }) => isErrorIn(error, 'denied')),
  )
  return {
    quotas: isThrottled ? await readQuotas(cluster) : [],
    ...(isDenied && { acls: await orEmpty(() => describeAcls(cluster, everyAcl)) }),
  }
}

/** A list leaves out what the user may not describe. Only a request by name is denied. */
async function askByName(cluster: Cluster, name: string, gaps: Gaps): Promise<GroupListing[]> {
  const [topics, groups] = await Promise.all([
    // A group may have a name that a broker would reject for a topic.
    describeTopics(cluster, topicNameFault(name) === null ? [name] : []),
    describeAnyGroups(cluster, [name], { allowsAnyProtocol: true }),
  ])
  const group = groups.get(name)!
  if (group.ok && (group.value.state !== 'Dead' || (await hasOffsets(cluster, name)))) {
    const { protocolType, state, type } = group.value
    return [{ groupId: name, protocolType, state, type }]
  }
  for (const result of [...topics.values(), group]) {
    if (!result.ok && isErrorIn(result.error.error, 'denied'))
      gaps.add({ subject: 'name', name }, result.error)
  }
  return []
}

/** Azure Event Hubs neither lists nor describes a group without members, but keeps its offsets. */
async function hasOffsets(cluster: Cluster, group: string): Promise<boolean> {
  const offsets = (await readCommitted({ cluster }, [group])).get(group)!
  return offsets.ok && offsets.value.length > 0
}

/** A group without offsets or an assignment has no topics, but its members have asked for some. */
async function readSubscriptions(
  cluster: Cluster,
  groups: readonly GroupFacts[],
): Promise<string[]> {
  const clients = new Clients((await describeTimelines(cluster, { topics: [] }))?.timelines ?? [])
  return groups.flatMap((group) => listSubscriptions({ ...group, id: group.group.id, clients }))
}

async function withShareConfigs(
  cluster: Cluster,
  facts: GroupFacts,
  countWritten: (topic: string) => Promise<number | null>,
): Promise<GroupFacts> {
  const { type, id } = facts.group
  if (type !== 'share') return facts
  const names = ['share.auto.offset.reset']
  const [deadLetterTopic, [configs]] = await Promise.all([
    readDeadLetterTopic(cluster, id),
    orEmpty(async () => [
      ...(await describeConfigs(cluster, [{ type: 'group', name: id }], { names })).values(),
    ]),
  ])
  const shareOffsetReset = configs?.ok
    ? configs.value.find(({ name }) => name === names[0])?.value
    : null
  return {
    ...facts,
    ...(deadLetterTopic !== null && {
      deadLetterTopic,
      deadLetterCount: await countWritten(deadLetterTopic.name),
    }),
    ...(shareOffsetReset && { shareOffsetReset }),
  }
}

async function fullDirectories(cluster: Cluster, id: number, gaps: Gaps): Promise<string[]> {
  const directories = await gaps.attempt(
    { subject: 'disks', isDetail: true },
    describeLogDirs(cluster, id, { of: [] }),
  )
  return listUnusableDisks(id, directories ?? []).map(({ path }) => path)
}

const entityTypes = { 'client-id': 'clients', user: 'users' } as const

async function readQuotas(cluster: Cluster): Promise<Quota[]> {
  const found = await Promise.all(
    (Object.keys(entityTypes) as (keyof typeof entityTypes)[]).map(async (type) => {
      const filter = new Map<QuotaEntityType, undefined>([[type, undefined]])
      const quotas = await orEmpty(() => describeClientQuotas(cluster, filter))
      return quotas.map(({ entity, quotas }): Quota => {
        const name = entity.get(type) ?? null
        const named = name === null ? ['--entity-default'] : ['--entity-name', name]
        return {
          entity: ['--entity-type', entityTypes[type], ...named],
          clientId: type === 'client-id' ? name : null,
          names: [...quotas.keys()],
        }
      })
    }),
  )
  return found.flat()
}
