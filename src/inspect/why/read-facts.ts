/** Asks a cluster for everything that can explain why no records arrive. */

import { nearest } from '../../base/nearest.ts'
import { describeAcls } from '../../client/admin/acls.ts'
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import { describeCluster } from '../../client/admin/cluster.ts'
import { describeConfigs } from '../../client/admin/configs.ts'
import { describeTopics, type TopicDescription } from '../../client/admin/describe-topics.ts'
import { type GroupListing, listGroups, readsTopics } from '../../client/admin/list-groups.ts'
import { describeLogDirs } from '../../client/admin/log-dirs.ts'
import { type IsolationLevel, listOffsets, type OffsetSpec } from '../../client/admin/offsets.ts'
import { describeClientQuotas, type QuotaEntityType } from '../../client/admin/quotas.ts'
import { findFirstRecords } from '../../client/admin/record-times.ts'
import { describeTimelines } from '../../client/admin/timeline.ts'
import { listTopics } from '../../client/admin/topics.ts'
import { describeProducers, listTransactions } from '../../client/admin/transactions.ts'
import type { Cluster } from '../../client/cluster.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { toGap } from '../../client/unavailable.ts'
import { everyAcl } from '../../protocol/acls.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { readExpiry } from '../expiry.ts'
import { readDeadLetterTopic } from '../groups/dead-letters.ts'
import { checkBrokers, checkListeners } from './check-listeners.ts'
import { Clients } from './clients.ts'
import {
  type BrokerFacts,
  type Facts,
  type GroupFacts,
  isConsoleGroup,
  type ListenerFacts,
  type OpenTransaction,
  type Quota,
  type TopicFacts,
} from './facts.ts'
import { Gaps } from './gaps.ts'
import { listSubscriptions } from './group-case.ts'
import { measureGroups } from './measure-groups.ts'

/** How long a connection to an advertised address may take. */
const connectMs = 4000
/** A disk with less room than the largest batch that a topic accepts by default counts as full. */
const roomMinBytes = 1n << 20n
/** Each needs a request of its own. */
const transactionsMax = 20
/** Each partition costs a fetch of one batch. */
const abortChecksMax = 200
const otherGroupsMax = 100

/** `patienceMs` limits the time for groups whose speed is not known yet. */
export async function readFacts(
  cluster: Cluster,
  asked: string | null,
  { patienceMs }: { readonly patienceMs: number },
): Promise<Facts> {
  const gaps = new Gaps()
  const facts = await readAll(cluster, asked, { patienceMs, gaps })
  return { ...facts, gaps: gaps.list() }
}

const knowNothing = (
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
  { patienceMs, gaps }: { readonly patienceMs: number; readonly gaps: Gaps },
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
  const overview = await gaps.attempt(
    { subject: 'cluster' },
    Promise.all([
      describeCluster(cluster, { includeFenced: true }),
      listTopics(cluster),
      listGroups(cluster),
    ]),
  )
  if (overview === null) return knowNothing(clock.now(), asked, brokerAddresses)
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
  const descriptions = await describeTopics(cluster, names)
  const described = [...descriptions.values()].flatMap((each) => (each.ok ? [each.value] : []))
  const led = new Set(
    described.flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partition, leader }) =>
        leader === null ? [] : [keyOf({ topic, partition })],
      ),
    ),
  )
  const offsets = async (
    partitions: readonly TopicPartition[],
    spec: OffsetSpec,
    isolationLevel: IsolationLevel = 'read_uncommitted',
  ) => {
    const wanted = partitions
      .filter((at) => led.has(keyOf(at)))
      .map(({ topic, partition }) => ({ topic, partition, spec }))
    if (wanted.length === 0) return new Map()
    const found = await listOffsets(cluster, wanted, { isolationLevel })
    for (const [at, result] of found) {
      // Only an age depends on the newest timestamp, which older brokers can't look up.
      if (result.ok || spec === 'max-timestamp' || isGone(result.error)) continue
      const name = `${at.topic} ${at.partition}`
      gaps.add({ subject: 'offsets', name }, result.error)
    }
    return new Map([...found].flatMap(([at, each]) => (each.ok ? [[keyOf(at), each.value]] : [])))
  }
  const counts = new Map(described.map(({ name, partitions }) => [name, partitions.length]))
  const countPartitions = (topic: string) => counts.get(topic) ?? 0
  const countWritten = async (topic: string) => {
    const all = Array.from({ length: countPartitions(topic) }, (_, partition) => ({
      topic,
      partition,
    }))
    const ends = [...(await offsets(all, 'latest')).values()]
    return ends.length < all.length
      ? null
      : ends.reduce((sum, { offset }) => sum + Number(offset), 0)
  }
  const wantedGroups = listings.filter(
    (each) =>
      readsTopics(each) &&
      (asked === null ? !isConsoleGroup(each.groupId) : isTopic || each.groupId === asked),
  )
  const measured = await measureGroups(cluster, wantedGroups, {
    timeoutMs: cluster.settings.defaultApiTimeoutMs,
    patienceMs,
    hasTimeline,
    topic: isTopic && !isGroup ? asked : null,
  })
  for (const [name, error] of measured.silent) gaps.add({ subject: 'group', name }, error)
  const groups = isTopic
    ? measured.groups.filter(({ group }) => group.id === asked || group.topics.includes(asked))
    : measured.groups
  // The program of a group without members may have another group.id now.
  const isDeserted = isGroup && !isTopic && groups.some(({ group }) => group.members === 0)
  const active = listings.filter(
    (each) => isDeserted && readsTopics(each) && each.groupId !== asked && each.state !== 'Empty',
  )
  const others = await measureGroups(cluster, active.slice(0, otherGroupsMax), {
    timeoutMs: cluster.settings.defaultApiTimeoutMs,
    patienceMs: 0,
    hasTimeline,
    topic: null,
  })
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
  // A broker that hangs lets each of them wait for its timeout.
  // The timeline is read after the offsets, so that it covers every commit that those include.
  const isNarrow = isTopic || isGroup
  const [found, listeners, brokers, topics, expiry] = await Promise.all([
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
    topicFacts(cluster, relevant, offsets, gaps),
    hasTimeline ? readExpiry(cluster) : null,
  ])
  const isThrottled = found?.timelines.some(({ refusals }) =>
    refusals.some(({ throttledMs }) => throttledMs > 0),
  )
  const isDenied = found?.timelines.some(({ refusals }) =>
    refusals.some(({ error }) => error.endsWith('AUTHORIZATION_FAILED')),
  )
  return {
    now: clock.now(),
    asked,
    similar:
      asked === null || isTopic || isGroup
        ? null
        : nearest(asked, [...names, ...listings.map(({ groupId }) => groupId)]),
    brokers,
    listeners,
    topicNames: names,
    topics,
    groups: await Promise.all(
      groups.map((group) => withShareConfigs(cluster, group, countWritten)),
    ),
    otherGroups: others.groups.map(({ group }) => group),
    silentGroups: [...measured.silent.keys()],
    ...(lacksGroups && { mayLackGroups: true }),
    timelines: found?.timelines ?? null,
    ...(expiry !== null && { expiry }),
    quotas: isThrottled ? await readQuotas(cluster) : [],
    ...(isDenied && { acls: await orEmpty(() => describeAcls(cluster, everyAcl)) }),
  }
}

/** It was deleted in the meantime, or has never existed. */
const isGone = ({ error }: KafkaError): boolean =>
  ['UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_TOPIC_EXCEPTION', 'GROUP_ID_NOT_FOUND'].includes(error)

/** A list leaves out what the user may not describe. Only a request by name is denied. */
async function askByName(cluster: Cluster, name: string, gaps: Gaps): Promise<GroupListing[]> {
  const [topics, groups] = await Promise.all([
    describeTopics(cluster, [name]),
    describeAnyGroups(cluster, [name]),
  ])
  const group = groups.get(name)!
  if (group.ok && group.value.state !== 'Dead') {
    const { protocolType, state, type } = group.value
    return [{ groupId: name, protocolType, state, type }]
  }
  for (const result of [topics.get(name)!, group]) {
    if (!result.ok && result.error.error.endsWith('AUTHORIZATION_FAILED'))
      gaps.add({ subject: 'name', name }, result.error)
  }
  return []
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

type Offsets = (
  partitions: readonly TopicPartition[],
  spec: OffsetSpec,
  isolationLevel?: IsolationLevel,
) => Promise<Map<string, { readonly offset: bigint; readonly timestamp: bigint }>>

async function topicFacts(
  cluster: Cluster,
  topics: readonly TopicDescription[],
  offsets: Offsets,
  gaps: Gaps,
): Promise<TopicFacts[]> {
  const partitions = topics
    .filter(({ isInternal }) => !isInternal)
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    )
  const [starts, ends, stable, newest, configs] = await Promise.all([
    offsets(partitions, 'earliest'),
    offsets(partitions, 'latest'),
    offsets(partitions, 'latest', 'read_committed'),
    offsets(partitions, 'max-timestamp'),
    readConfigs(cluster, topics, gaps),
  ])
  const held = partitions.filter((at) => {
    const [last, end] = [stable.get(keyOf(at)), ends.get(keyOf(at))]
    return last !== undefined && end !== undefined && last.offset < end.offset
  })
  const transactions = await openTransactions(cluster, held.slice(0, transactionsMax), gaps)
  const filled = partitions.flatMap((at) => {
    const [start, end] = [starts.get(keyOf(at))?.offset, stable.get(keyOf(at))?.offset]
    return start !== undefined && end !== undefined && end > start
      ? { ...at, offset: start, end }
      : []
  })
  const aborted = await findOnlyAborted(cluster, filled.slice(0, abortChecksMax))
  return topics.map(({ name, isInternal, partitions: described }) => {
    const logs = filled.filter(({ topic }) => topic === name)
    const config = (key: string) => configs.get(name)?.get(key)
    const bytesMax = config('max.message.bytes')
    return {
      name,
      isInternal,
      inSyncMin: Number(config('min.insync.replicas') ?? 1),
      bytesMax: bytesMax === undefined ? null : Number(bytesMax),
      isCompacted: config('cleanup.policy')?.includes('compact') ?? false,
      hasAppendTimes: config('message.timestamp.type') === 'LogAppendTime',
      retentionMs: Number(config('retention.ms') ?? -1),
      hasOnlyAborted: logs.length > 0 && logs.every((log) => aborted.has(keyOf(log))),
      transactions: transactions.filter(({ topic }) => topic === name),
      partitions: described.map(({ partition, leader, replicas, isr }) => {
        const key = keyOf({ topic: name, partition })
        const time = newest.get(key)?.timestamp ?? -1n
        return {
          partition,
          leader,
          replicas,
          isr,
          start: starts.get(key)?.offset ?? null,
          end: ends.get(key)?.offset ?? null,
          stable: stable.get(key)?.offset ?? null,
          writtenAt: time < 0n ? null : Number(time),
        }
      }),
    }
  })
}

/** The keys of the partitions that have records, but none for a `read_committed` consumer. */
async function findOnlyAborted(
  cluster: Cluster,
  logs: readonly (TopicPartition & { readonly offset: bigint; readonly end: bigint })[],
): Promise<Set<string>> {
  const findFirst = (some: typeof logs, isolationLevel: IsolationLevel) =>
    orEmpty(async () =>
      some.length === 0 ? [] : [...(await findFirstRecords(cluster, some, { isolationLevel }))],
    )
  const hidden = (await findFirst(logs, 'read_committed')).flatMap(([log, first]) =>
    first.ok && first.value.timestamp === null && first.value.offset >= log.end ? log : [],
  )
  const written = await findFirst(hidden, 'read_uncommitted')
  return new Set(
    written.flatMap(([log, first]) =>
      first.ok && first.value.timestamp !== null && first.value.offset < log.end ? keyOf(log) : [],
    ),
  )
}

async function readConfigs(
  cluster: Cluster,
  topics: readonly TopicDescription[],
  gaps: Gaps,
): Promise<Map<string, Map<string, string | null>>> {
  const resources = topics.map(({ name }) => ({ type: 'topic' as const, name }))
  const names = [
    'min.insync.replicas',
    'max.message.bytes',
    'cleanup.policy',
    'retention.ms',
    'message.timestamp.type',
  ]
  const found = await describeConfigs(cluster, resources, { names })
  for (const [index, { name, isInternal, partitions }] of topics.entries()) {
    const result = found.get(resources[index]!)!
    // Without min.insync.replicas, it's unknown whether a missing replica blocks writes.
    const isDetail = partitions.every(({ isr, replicas }) => isr.length >= replicas.length)
    if (!result.ok && !isGone(result.error) && !(isInternal && isDetail))
      gaps.add({ subject: 'configs', name, isDetail }, result.error)
  }
  return new Map(
    [...found].flatMap(([{ name }, result]) =>
      result.ok ? [[name, new Map(result.value.map((each) => [each.name, each.value]))]] : [],
    ),
  )
}

async function openTransactions(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  gaps: Gaps,
): Promise<OpenTransaction[]> {
  if (partitions.length === 0) return []
  const listed = await gaps.attempt(
    { subject: 'transactional-ids', isDetail: true },
    listTransactions(cluster),
  )
  const known = new Map(listed?.map((each) => [each.producerId, each]))
  const found = await Promise.all(
    partitions.map(async ({ topic, partition }) => {
      const producers = await gaps.attempt(
        {
          subject: 'transactions',
          name: `${topic} ${partition}`,
        },
        describeProducers(cluster, { topic, partition }),
      )
      return (producers ?? [])
        .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0n)
        .map(({ producerId, currentTxnStartOffset, lastTimestamp }) => ({
          topic,
          partition,
          producerId,
          transactionalId: known.get(producerId)?.transactionalId ?? null,
          isHanging: /^(Complete|Empty)/.test(known.get(producerId)?.state ?? ''),
          firstOffset: currentTxnStartOffset,
          writtenAt: Number(lastTimestamp),
        }))
    }),
  )
  return found.flat()
}

async function fullDirectories(cluster: Cluster, id: number, gaps: Gaps): Promise<string[]> {
  const directories = await gaps.attempt(
    { subject: 'disks', isDetail: true },
    describeLogDirs(cluster, id, { of: [] }),
  )
  return (directories ?? [])
    .filter(
      ({ error, usableBytes }) =>
        error !== null || (usableBytes !== null && usableBytes < roomMinBytes),
    )
    .map(({ path }) => path)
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

/** For details that a broker may refuse or not know. The other facts are still worth showing. */
async function orEmpty<T>(request: () => Promise<T[]>): Promise<T[]> {
  try {
    return await request()
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}
