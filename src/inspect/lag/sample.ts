/** The lag of groups at one moment. docs/concepts/lag.md has the definitions. */

import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { type RecordPosition, recordTimes } from '../../client/admin/record-times.ts'
import { distinctPartitions } from '../../client/partition-map.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import type { Clock } from '../../host/clock.ts'
import type { Deliveries } from '../groups/deliveries.ts'
import { computeLag, findResumeOffset, type LagOffsets } from './compute.ts'
import { DistinctPositions } from './distinct-positions.ts'
import { readLagHints } from './hints.ts'
import { failureOf, type LagSource, readOffsets } from './offsets.ts'
import { keepsAll, type Retention, readRetentions } from './retention.ts'
import { readReverted } from './reverted.ts'
import { type GroupMembers, type OffsetRow, readRows, withShareProgress } from './rows.ts'

/** Its `lag` is Kafka's. `computeLag` gives Jackdaw's. */
export type MeasuredRow = OffsetRow & LagOffsets

export type LagRow = MeasuredRow &
  Retention & {
    /**
     * The end of the log for a consumer with `isolation.level=read_committed`. An open transaction
     * holds it back.
     */
    readonly lastStableOffset: bigint | null
    /**
     * The age of the oldest unread record. 0 if everything has been read, null if the age is
     * unknown.
     */
    readonly timeLagMs: number | null
  }

export type LagSample = {
  readonly at: number
  readonly groups: readonly {
    readonly group: string
    readonly state: string
    /** Null for a group that does not exist. */
    readonly type?: string | null
    /** Only of a share group, and without its lists of records. */
    readonly deliveries?: Deliveries | undefined
  }[]
  readonly rows: readonly LagRow[]
}

type SampleOptions = {
  readonly clock: Clock
  /**
   * Whether to look up what changes seldom or costs a request more: the last stable offsets and the
   * retention of each topic. Both are null or unlimited without it.
   */
  readonly isComplete?: boolean
  readonly includes?: PartitionFilter
}

type PartitionFilter = (at: TopicPartition) => boolean

/** The rows of each group, with everything that `computeLag` needs. */
export async function measureRows<G extends GroupMembers>(
  source: LagSource,
  groups: readonly G[],
  includes: PartitionFilter = () => true,
): Promise<Map<G, MeasuredRow[]>> {
  const read = await readRows(source, groups, { includesUncommitted: true })
  const led = [...read.values()].map((rows) =>
    rows.filter((row) => includes(row) && hasLeader(row)),
  )
  const starts = await readOffsets(source, distinctPartitions(led), 'earliest')
  const reverted = await readReverted(source.cluster)
  // The rows are extended in place, because a large cluster has hundreds of thousands.
  const measure = (row: OffsetRow): MeasuredRow => {
    const key = keyOf(row)
    return Object.assign(row, {
      logStartOffset: starts.get(key) ?? null,
      reverted: reverted.get(key),
    })
  }
  const measured = new Map(
    [...read].map(([group, rows]) => [group, rows.filter(includes).map(measure)]),
  )
  // A share group's position is a count, not an offset to look at.
  const committing = [...measured].flatMap(([{ share }, rows]) => (share === undefined ? rows : []))
  const hints = await readLagHints(source, committing)
  for (const [index, row] of committing.entries()) Object.assign(row, hints[index])
  return measured
}

const hasLeader = ({ logEndOffset }: OffsetRow): boolean => logEndOffset !== null

/** Those of the groups that have a committed offset or an assignment in one of the partitions. */
export async function findConsumingGroups(
  source: LagSource,
  groupIds: readonly string[],
  includes: PartitionFilter,
): Promise<string[]> {
  const groups = await withShareProgress(source, await describeSampledGroups(source, groupIds))
  const rows = await readRows(source, groups, { includesUncommitted: true })
  return groups.filter((group) => rows.get(group)!.some(includes)).map(({ group }) => group)
}

export async function takeLagSample(
  source: LagSource,
  groupIds: readonly string[],
  { clock, isComplete = true, includes }: SampleOptions,
): Promise<LagSample> {
  const groups = await withShareProgress(source, await describeSampledGroups(source, groupIds))
  const rows = [...(await measureRows(source, groups, includes)).values()].flat()
  const known = rows.filter(hasLeader)
  const partitions = distinctPartitions([known])
  const [stable, retentions] = await Promise.all([
    isComplete
      ? readOffsets(source, partitions, 'latest', { isolationLevel: 'read_committed' })
      : new Map<string, bigint>(),
    isComplete ? readRetentions(source, partitions) : new Map<string, Retention>(),
  ])
  const at = clock.now()
  const times = await findOldestUnread(source, known, groups)
  return {
    at,
    groups: groups.map(({ group, state, type, share }) => ({
      group,
      state,
      type,
      deliveries: share?.deliveries,
    })),
    rows: rows.map((row) => {
      const unread = computeLag(row)
      const time = times.get(row) ?? null
      const age = time === null ? null : Math.max(0, at - time)
      const key = keyOf(row)
      const lastStableOffset = stable.get(key) ?? null
      const timeLagMs = unread === 0n ? 0 : age
      return Object.assign(row, { lastStableOffset, timeLagMs }, retentions.get(key) ?? keepsAll)
    }),
  }
}

type SampledGroup = GroupMembers & { readonly state: string; readonly type: string | null }

/**
 * A group that does not exist counts as a group without partitions, because `--until-lag` may wait
 * for a group that has not started yet.
 */
async function describeSampledGroups(
  source: LagSource,
  groupIds: readonly string[],
): Promise<SampledGroup[]> {
  const ids = [...new Set(groupIds)].sort()
  const results = await describeAnyGroups(source.cluster, ids, { timeoutMs: source.timeoutMs })
  return ids.map((group) => {
    const result = results.get(group)!
    if (result.ok) {
      const { state, type } = result.value
      return {
        group,
        state,
        type: state === 'Dead' ? null : type,
        members: membersOf(result.value),
      }
    }
    if (result.error.error !== 'GROUP_ID_NOT_FOUND') {
      throw failureOf(source, result.error, 'groups')
    }
    return { group, state: 'Dead', type: null, members: [] }
  })
}

const membersOf = ({ members }: GroupDescription): GroupMembers['members'] =>
  members.map(({ memberId: consumerId, ...member }) => ({ ...member, consumerId }))

/** A share group may still work on a record that is before its position. */
export const oldestUnread = (
  oldest: bigint | undefined,
  logStart: bigint | null,
  position: bigint,
): bigint => (oldest === undefined || oldest < (logStart ?? 0n) ? position : oldest)

async function findOldestUnread(
  { cluster, timeoutMs }: LagSource,
  rows: readonly MeasuredRow[],
  groups: readonly GroupMembers[],
): Promise<Map<OffsetRow, number>> {
  const oldest = new Map(
    groups.map(({ group, share }) => [
      group,
      new Map(share?.positions.map((at) => [keyOf(at), at.oldest])),
    ]),
  )
  const positions = new DistinctPositions()
  const wanted = new Map<OffsetRow, RecordPosition>()
  for (const row of rows) {
    const unread = computeLag(row)
    if (unread === null || unread === 0n) continue
    const told = oldest.get(row.group)!.get(keyOf(row))
    const offset = oldestUnread(told, row.logStartOffset, findResumeOffset(row))
    wanted.set(row, positions.add(row, offset))
  }
  const results = await recordTimes(cluster, positions.all, { timeoutMs })
  const found = new Map<OffsetRow, number>()
  for (const [row, position] of wanted) {
    const result = results.get(position)
    // The record may have been deleted since its offset was read. Then its age is unknown in this
    // sample.
    if (result?.ok && result.value !== null && result.value >= 0n) {
      found.set(row, Number(result.value))
    }
  }
  return found
}
