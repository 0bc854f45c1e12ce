/**
 * Looks at groups until it's known whether they make progress. With a client timeline, one look is
 * enough. Other clusters must be watched for some seconds.
 */
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import {
  endOffsetHistories,
  type GroupHistory,
  groupHistories,
  type HistoryEvent,
  type OffsetHistory,
} from '../../client/admin/history.ts'
import type { GroupListing } from '../../client/admin/list-groups.ts'
import { recordTimes } from '../../client/admin/record-times.ts'
import type { Cluster } from '../../client/cluster.ts'
import { done, type Result } from '../../client/result.ts'
import { keyOf, partitionKey, type TopicPartition } from '../../client/topic-partition.ts'
import { pause } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { memberEvents } from '../groups/churn.ts'
import { type Position, readShareProgress } from '../groups/positions.ts'
import { offsetAt } from '../lag/past-lag.ts'
import { GroupSamples, type LogOffsets, updateHints } from '../watch/group-samples.ts'
import type { GroupFacts, Point, WatchedPartition } from './facts.ts'
import { isRebalancing } from './member-causes.ts'

export type MeasureOptions = {
  readonly timeoutMs: number
  /** How long to measure groups whose speed is not known yet. */
  readonly patienceMs: number
  readonly hasTimeline: boolean
  /** Only groups that read this topic. Null: all. */
  readonly topic: string | null
  readonly countPartitions: (topic: string) => number
  readonly readLogs: (partitions: readonly TopicPartition[]) => Promise<Map<string, LogOffsets>>
}

const roundMs = 1000
/** Longer than the trend and the rates look back. */
const replayedMs = 35_000
/** The whole history of a few groups, and only the last minutes of many. */
const wholeHistoriesMax = 20
const historyMs = 5 * 60_000
/** The number of a share group's ranges of records that each broker lists. */
const rangesMax = 200
/** Each partition of a group costs a fetch of one batch. */
const oldestMax = 20

export async function measureGroups(
  cluster: Cluster,
  listings: readonly GroupListing[],
  { timeoutMs, patienceMs, hasTimeline, topic, countPartitions, readLogs }: MeasureOptions,
): Promise<{ groups: GroupFacts[]; silent: Map<string, KafkaError> }> {
  const { clock } = cluster.settings.host
  const samples = new Map(listings.map((each) => [each.groupId, new GroupSamples(each, -1)]))
  const silent = new Map<string, KafkaError>()
  const histories = new Map<string, GroupHistory>()
  const trails = new Map([...samples.keys()].map((id) => [id, new Map<string, Trail>()]))
  const watchedSince = clock.now()
  const deadline = clock.monotonic() + patienceMs
  for (let round = 0; samples.size > 0; round++) {
    const ids = [...samples.keys()]
    const [described, positions] = await Promise.all([
      describeAnyGroups(cluster, ids, { timeoutMs }),
      readPositions(cluster, samples, timeoutMs),
    ])
    const committed = new Map<string, readonly Position[]>()
    for (const [id, group] of samples) {
      const [description, found] = [described.get(id)!, positions.get(id)!]
      if (!description.ok || !found.ok) {
        const [error] = [description, found].flatMap((result) => (result.ok ? [] : result.error))
        if (error!.error !== 'GROUP_ID_NOT_FOUND') silent.set(id, error!)
        samples.delete(id)
        continue
      }
      const known = found.value
      group.describe(clock.now(), description.value)
      group.listing = { ...group.listing, state: description.value.state }
      group.coordinator = description.value.coordinator.id
      const places = [...known, ...assignedTo(group)]
      if (topic !== null && !places.some((each) => each.topic === topic)) samples.delete(id)
      else committed.set(id, group.withUncommitted(known, countPartitions))
    }
    const logs = await readLogs(
      [...samples].flatMap(([id, group]) => [...committed.get(id)!, ...assignedTo(group)]),
    )
    const logOf = (name: string, partition: number) =>
      logs.get(partitionKey(name, partition)) ?? { start: null, end: null }
    const requests = [...samples].flatMap(([id, group]) =>
      group.listHintRequests(committed.get(id)!, logOf),
    )
    if (round === 0) await replayHistories(cluster, { samples, histories, logOf, timeoutMs })
    await updateHints({ cluster, timeoutMs }, samples, requests)
    const at = clock.now()
    for (const [id, group] of samples) {
      group.measure(at, committed.get(id)!, logOf)
      if (!hasTimeline) extendTrails(trails.get(id)!, group, at)
    }
    const isDone = [...samples.values()].every(
      (group) =>
        (hasTimeline && !group.isShareGroup) || isKnown(group, trails.get(group.listing.groupId)!),
    )
    if (isDone || clock.monotonic() >= deadline) break
    await pause(clock, roundMs)
  }
  const oldest = hasTimeline ? null : await readOldestTimes(cluster, samples, timeoutMs)
  const groups = [...samples].map(([id, group]): GroupFacts => {
    const { events = [], committed = [] } = histories.get(id) ?? {}
    const since = readsSince(events)
    return {
      group: group.view(),
      detail: group.detail(),
      partitions: group.detail().partitions.map(({ topic, partition }): WatchedPartition => {
        const key = partitionKey(topic, partition)
        const { commits = [], ends = [] } = trails.get(id)!.get(key) ?? {}
        const gap = group.getHints({ topic, partition })?.gap
        const nextRecord = gap === undefined ? null : gap.isBounded ? gap.to : 'none'
        return {
          topic,
          partition,
          commits,
          ends,
          nextRecord,
          reverted: group.getReverted({ topic, partition }),
          oldestAt: oldest?.get(`${key} ${id}`) ?? null,
        }
      }),
      watchedSince,
      hasNeverJoined:
        group.description?.type === 'classic' && group.description.protocolType === '',
      readsSince: since,
      events: histories.has(id) ? memberEvents(events) : group.events,
      isNew: since !== null && committed.every(({ points }) => points[0]!.at >= since),
    }
  })
  return { groups, silent }
}

type Trail = { readonly commits: Point[]; readonly ends: Point[] }

function extendTrails(trails: Map<string, Trail>, group: GroupSamples, at: number): void {
  for (const { committed, end, ...partition } of group.detail().partitions) {
    const trail = trails.get(keyOf(partition)) ?? { commits: [], ends: [] }
    trails.set(keyOf(partition), trail)
    for (const [points, value] of [
      [trail.commits, committed],
      [trail.ends, end],
    ] as const) {
      if (value !== null && Number(value) !== points.at(-1)?.offset)
        points.push({ at, offset: Number(value) })
    }
  }
}

/** The timestamps of the first waiting records, by partition key and group. */
async function readOldestTimes(
  cluster: Cluster,
  samples: ReadonlyMap<string, GroupSamples>,
  timeoutMs: number,
): Promise<Map<string, number>> {
  const positions = [...samples].flatMap(([id, group]) =>
    group.view().members === 0
      ? []
      : group
          .unread()
          .slice(0, oldestMax)
          .map((position) => ({ ...position, id })),
  )
  if (positions.length === 0) return new Map()
  const times = await recordTimes(cluster, positions, { timeoutMs })
  return new Map(
    [...times].flatMap(([position, time]) =>
      time.ok && time.value !== null && time.value >= 0n
        ? [[`${keyOf(position)} ${position.id}`, Number(time.value)]]
        : [],
    ),
  )
}

const shareGroupsIn = (samples: ReadonlyMap<string, GroupSamples>): string[] =>
  [...samples].flatMap(([id, { isShareGroup }]) => (isShareGroup ? [id] : []))

/** Gives the samples of share groups their deliveries. */
async function readPositions(
  cluster: Cluster,
  samples: ReadonlyMap<string, GroupSamples>,
  timeoutMs: number,
): Promise<Map<string, Result<readonly Position[]>>> {
  const others = [...samples].filter(([, { isShareGroup }]) => !isShareGroup)
  const [offsets, shares] = await Promise.all([
    groupOffsets(cluster, new Map(others.map(([id]) => [id, null])), { timeoutMs }),
    readShareProgress(cluster, shareGroupsIn(samples), { timeoutMs, rangesMax }),
  ])
  const positions = new Map<string, Result<readonly Position[]>>()
  for (const [id, found] of offsets) {
    if (!found.ok) {
      positions.set(id, found)
      continue
    }
    const known = found.value.flatMap(({ result, ...at }) =>
      result.ok && result.value.offset >= 0n ? [{ ...at, offset: result.value.offset }] : [],
    )
    positions.set(id, done(known))
  }
  for (const [id, found] of shares) {
    positions.set(id, found.ok ? done(found.value.positions) : found)
    if (found.ok) samples.get(id)!.deliveries = found.value.deliveries
  }
  return positions
}

const assignedTo = ({ description }: GroupSamples): TopicPartition[] =>
  description?.members.flatMap(({ assignment }) => assignment) ?? []

function isKnown(group: GroupSamples, trails: ReadonlyMap<string, Trail>): boolean {
  const { lag, trend, members, state } = group.view()
  if (state === 'NotReady') return true
  if (members === 0) {
    // Only its commits reveal a consumer that uses assign().
    const mayBeManual =
      group.description?.type === 'classic' && group.description.protocolType === ''
    return (
      !mayBeManual || lag === 0n || [...trails.values()].some(({ commits }) => commits.length > 1)
    )
  }
  if (isRebalancing(group.view())) return false
  if (lag === 0n) return true
  const isRead = group.detail().partitions.some(({ read }) => read !== null)
  return (state === 'Stable' && lag === null) || (trend !== null && isRead)
}

/** Since the first assignment after the group was empty. */
function readsSince(events: readonly HistoryEvent[]): number | null {
  const emptied = events.findLastIndex(({ kind }) => kind === 'emptied')
  const first = events.slice(emptied + 1).find(({ kind }) => kind === 'assigned')
  return first === undefined ? null : Number(first.timestamp)
}

type Replay = {
  readonly samples: ReadonlyMap<string, GroupSamples>
  readonly histories: Map<string, GroupHistory>
  readonly logOf: (topic: string, partition: number) => LogOffsets
  readonly timeoutMs: number
}

/** Measures the last seconds with the offsets that Jackdaw's brokers have recorded. */
async function replayHistories(
  cluster: Cluster,
  { samples, histories, logOf, timeoutMs }: Replay,
): Promise<void> {
  const now = cluster.settings.host.clock.now()
  const ids = [...samples.keys()]
  if (ids.length === 0) return
  try {
    const since = ids.length <= wholeHistoriesMax ? 0 : now - historyMs
    const options = { since, timeoutMs, shareGroupIds: shareGroupsIn(samples) }
    for (const [id, result] of await groupHistories(cluster, ids, options)) {
      if (result.ok) histories.set(id, result.value)
    }
    const partitions = new Map(
      ids.flatMap((id) =>
        [...(histories.get(id)?.committed ?? []), ...assignedTo(samples.get(id)!)].map(
          ({ topic, partition }) => [partitionKey(topic, partition), { topic, partition }],
        ),
      ),
    )
    const from = now - replayedMs
    const led = [...partitions.values()].filter((at) => logOf(at.topic, at.partition).end !== null)
    const ends = await endOffsetHistories(cluster, led, { since: from, timeoutMs })
    for (const [id, { events, committed }] of histories) {
      const group = samples.get(id)!
      group.begin([], memberEvents(events))
      replay(group, { committed, ends, from: Math.max(from, readsSince(events) ?? from), logOf })
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    // Other brokers record nothing.
  }
}

function replay(
  group: GroupSamples,
  {
    committed,
    ends,
    from,
    logOf,
  }: {
    readonly committed: readonly OffsetHistory[]
    readonly ends: ReadonlyMap<string, OffsetHistory>
    readonly from: number
    readonly logOf: Replay['logOf']
  },
): void {
  const own = [...committed, ...assignedTo(group)]
  const trails = [...committed, ...own.flatMap((at) => ends.get(keyOf(at)) ?? [])]
  const times = new Set([from])
  for (const { points } of trails) for (const { at } of points) if (at > from) times.add(at)
  for (const at of [...times].sort((a, b) => a - b)) {
    const offsets = committed.flatMap(({ topic, partition, points }) => {
      const offset = offsetAt(points, at)
      return offset === null ? [] : [{ topic, partition, offset }]
    })
    group.measure(at, offsets, (topic, partition) => ({
      ...logOf(topic, partition),
      end: offsetAt(ends.get(partitionKey(topic, partition))?.points ?? [], at),
    }))
  }
}
