/** The lag of groups at one moment. docs/concepts/lag.md has the definitions. */

import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { recordTimes } from '../../client/admin/record-times.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import type { Clock } from '../../host/clock.ts'
import type { Deliveries } from '../groups/deliveries.ts'
import { computeLag, type LagHints } from './compute.ts'
import { readLagHints } from './hints.ts'
import { failureOf, type LagSource, readOffsets } from './offsets.ts'
import { keepsAll, type Retention, readRetentions } from './retention.ts'
import { type GroupMembers, type OffsetRow, readRows, withShareProgress } from './rows.ts'

/** Its `lag` is Kafka's. `computeLag` gives Jackdaw's. */
export type MeasuredRow = OffsetRow & LagHints & { readonly logStartOffset: bigint | null }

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
  const read = [...(await readRows(source, groups))]
  const led = read.flatMap(([, rows]) => rows.filter((row) => includes(row) && hasLeader(row)))
  const starts = await readOffsets(source, distinct(led), 'earliest')
  const measured = read.map(([group, rows]) => ({
    group,
    rows: rows
      .filter(includes)
      .map((row) => ({ ...row, logStartOffset: starts.get(keyOf(row)) ?? null })),
  }))
  // A share group's position is a count, not an offset to look at.
  const committing = measured.flatMap(({ group, rows }) => (group.share === undefined ? rows : []))
  const hints = await readLagHints(source, committing)
  return new Map(
    measured.map(({ group, rows }) => [group, rows.map((row) => ({ ...row, ...hints.get(row) }))]),
  )
}

const hasLeader = ({ logEndOffset }: OffsetRow): boolean => logEndOffset !== null

/** Those of the groups that have a committed offset or an assignment in one of the partitions. */
export async function findConsumingGroups(
  source: LagSource,
  groupIds: readonly string[],
  includes: PartitionFilter,
): Promise<string[]> {
  const groups = await withShareProgress(source, await describeSampledGroups(source, groupIds))
  const rows = await readRows(source, groups)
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
  const partitions = distinct(known)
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
      return {
        ...row,
        lastStableOffset: stable.get(keyOf(row)) ?? null,
        timeLagMs: unread === 0n ? 0 : age,
        ...(retentions.get(keyOf(row)) ?? keepsAll),
      }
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

function distinct(partitions: readonly TopicPartition[]): TopicPartition[] {
  return [
    ...new Map(
      partitions.map(({ topic, partition }) => [keyOf({ topic, partition }), { topic, partition }]),
    ).values(),
  ]
}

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
  // Several groups can have the same offset. Its time is requested only once.
  const places = new Map<string, { topic: string; partition: number; offset: bigint }>()
  const placeOf = new Map<OffsetRow, string>()
  for (const row of rows) {
    const unread = computeLag(row)
    if (unread === null || unread === 0n) continue
    const { topic, partition } = row
    const told = oldest.get(row.group)!.get(keyOf(row))
    const offset = oldestUnread(told, row.logStartOffset, row.logEndOffset! - unread)
    const key = `${keyOf(row)}@${offset}`
    places.set(key, { topic, partition, offset })
    placeOf.set(row, key)
  }
  const results = await recordTimes(cluster, [...places.values()], { timeoutMs })
  const found = new Map<OffsetRow, number>()
  for (const [row, key] of placeOf) {
    const result = results.get(places.get(key)!)
    // The record may have been deleted since its offset was read. Then its age is unknown in this
    // sample.
    if (result?.ok && result.value !== null && result.value >= 0n) {
      found.set(row, Number(result.value))
    }
  }
  return found
}
