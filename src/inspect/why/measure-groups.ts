/**
 * Looks at groups until it's known whether they make progress. With a client timeline, one look is
 * enough. Other clusters must be watched for some seconds.
 */
import {
  endOffsetHistories,
  type GroupHistory,
  groupHistories,
  type HistoryEvent,
} from '../../client/admin/history.ts'
import type { GroupListing } from '../../client/admin/list-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { distinctPartitions } from '../../client/partition-map.ts'
import { keyOf } from '../../client/topic-partition.ts'
import { pause } from '../../host/clock.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { memberEvents } from '../groups/churn.ts'
import { LagSampler } from '../lag/sampler.ts'
import { wholeMs } from '../lag/trend.ts'
import { GroupSamples } from '../watch/group-samples.ts'
import type { GroupFacts, Point, WatchedPartition } from './facts.ts'
import { isRebalancing } from './member-causes.ts'
import { lookMs } from './progress.ts'

export type MeasureOptions = {
  readonly timeoutMs: number
  /** How long to measure groups whose speed is not known yet. */
  readonly watchMs: number
  readonly hasTimeline: boolean
  /** Only groups that read this topic. Null: all. */
  readonly topic: string | null
}

/** The whole history of a few groups, and only the last minutes of many. */
const wholeHistoriesMax = 20
const historyMs = 5 * 60_000
/** The number of a share group's ranges of records that each broker lists. */
const rangesMax = 200

type Measured = {
  readonly groups: GroupFacts[]
  readonly silent: Map<string, KafkaError>
  /** When the last look began. The groups' members and offsets are at least this recent. */
  readonly lookedAt: number
}

export async function measureGroups(
  cluster: Cluster,
  listings: readonly GroupListing[],
  { timeoutMs, watchMs, hasTimeline, topic }: MeasureOptions,
): Promise<Measured> {
  const { clock } = cluster.settings.host
  const samples = new Map(listings.map((each) => [each.groupId, new GroupSamples(each, -1)]))
  const silent = new Map<string, KafkaError>()
  const histories = new Map<string, GroupHistory>()
  const trails = new Map([...samples.keys()].map((id) => [id, new Map<string, Trail>()]))
  const sampler = new LagSampler({ cluster, timeoutMs })
  const watchedSince = clock.now()
  const deadline = clock.monotonic() + watchMs
  let lookedAt = watchedSince
  for (let round = 0; samples.size > 0; round++) {
    lookedAt = clock.now()
    const { at, groups } = await sampler.sample([...samples.keys()], {
      topics: topic === null ? undefined : [topic],
      rangesMax,
    })
    const sampled = new Map(groups.map((group) => [group.group, group]))
    for (const [id, group] of samples) {
      const found = sampled.get(id)
      if (found?.description == null || found.error !== null) {
        if (found?.error) silent.set(id, found.error)
        samples.delete(id)
        continue
      }
      group.listing = { ...group.listing, state: found.state }
      group.coordinator = found.description.coordinator.id
      group.add(at, found)
      if (!hasTimeline) extendTrails(trails.get(id)!, group, at)
    }
    if (round === 0) await readHistories(cluster, { samples, histories, timeoutMs })
    const isDone = [...samples.values()].every(
      (group) =>
        (hasTimeline && !group.isShareGroup) || isKnown(group, trails.get(group.listing.groupId)!),
    )
    if (isDone || clock.monotonic() >= deadline || cluster.outages.isFailoverUnlikely) break
    await pause(clock, lookMs)
  }
  const groups = [...samples].map(([id, group]): GroupFacts => {
    const { events = [], committed = [] } = histories.get(id) ?? {}
    const since = readsSince(events)
    return {
      group: group.view(),
      detail: group.detail(),
      partitions: group.rows.map((row): WatchedPartition => {
        const { topic, partition, gap, reverted, isUnconfirmed } = row
        const { commits = [], ends = [] } = trails.get(id)!.get(keyOf(row)) ?? {}
        const nextRecord = gap === undefined ? null : gap.isBounded ? gap.to : 'none'
        const oldestAt = hasTimeline || row.timeLagMs === null ? null : row.oldestAt
        return { topic, partition, commits, ends, nextRecord, isUnconfirmed, reverted, oldestAt }
      }),
      watchedSince,
      hasNeverJoined:
        group.description?.type === 'classic' && group.description.protocolType === '',
      readsSince: since,
      events: histories.has(id) ? memberEvents(events) : group.events,
      isNew: since !== null && committed.every(({ points }) => points[0]!.at >= since),
    }
  })
  return { groups, silent, lookedAt }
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

const shareGroupsIn = (samples: ReadonlyMap<string, GroupSamples>): string[] =>
  [...samples].flatMap(([id, { isShareGroup }]) => (isShareGroup ? [id] : []))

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
  readonly timeoutMs: number
}

/** Gives the groups the offsets and events that Jackdaw's brokers have recorded. */
async function readHistories(
  cluster: Cluster,
  { samples, histories, timeoutMs }: Replay,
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
    const rows = [...samples.values()].flatMap((group) => group.rows)
    const led = distinctPartitions([rows.filter(({ error }) => error === null)])
    const from = now - wholeMs
    const ends = await endOffsetHistories(cluster, led, { since: from, timeoutMs })
    for (const [id, { events, committed }] of histories) {
      const past = { points: [], events: memberEvents(events), recorded: { committed, ends } }
      samples.get(id)!.begin(past, Math.max(from, readsSince(events) ?? from))
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    // Other brokers record nothing.
  }
}
