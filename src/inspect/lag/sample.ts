/** The lag of groups at one moment. docs/concepts/lag.md has the definitions. */
import { describeAnyGroups } from '../../client/admin/any-groups.ts'
import type { GroupDescription } from '../../client/admin/describe-groups.ts'
import { recordTimes } from '../../client/admin/record-times.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import type { Clock } from '../../host/clock.ts'
import type { Deliveries } from '../groups/deliveries.ts'
import { failureOf, type LagSource, readOffsets } from './offsets.ts'
import { keepsAll, type Retention, readRetentions } from './retention.ts'
import { type GroupMembers, type OffsetRow, readRows, withShareProgress } from './rows.ts'

export type LagRow = OffsetRow &
  Retention & {
    readonly logStartOffset: bigint | null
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
}

export async function takeLagSample(
  source: LagSource,
  groupIds: readonly string[],
  { clock, isComplete = true }: SampleOptions,
): Promise<LagSample> {
  const groups = await withShareProgress(source, await describeSampledGroups(source, groupIds))
  const rows = [...(await readRows(source, groups)).values()].flat()
  const known = rows.filter(({ logEndOffset }) => logEndOffset !== null)
  const partitions = distinct(known)
  const [starts, stable, retentions] = await Promise.all([
    readOffsets(source, partitions, 'earliest'),
    isComplete
      ? readOffsets(source, partitions, 'latest', { isolationLevel: 'read_committed' })
      : new Map<string, bigint>(),
    isComplete ? readRetentions(source, partitions) : new Map<string, Retention>(),
  ])
  const at = clock.now()
  const times = await findOldestUnread(source, known, { starts, groups })
  return {
    at,
    groups: groups.map(({ group, state, type, share }) => ({
      group,
      state,
      type,
      deliveries: share?.deliveries,
    })),
    rows: rows.map((row) => {
      const logStartOffset = starts.get(keyOf(row)) ?? null
      const unread = unreadOf({ ...row, logStartOffset })
      const time = times.get(row) ?? null
      const age = time === null ? null : Math.max(0, at - time)
      return {
        ...row,
        logStartOffset,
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

type Ends = Pick<LagRow, 'currentOffset' | 'logEndOffset' | 'logStartOffset'>

/**
 * The number of records between the committed offset and the end of the log. Without a committed
 * offset all records count. Null for a partition without a leader.
 */
export function unreadOf({ currentOffset, logEndOffset, logStartOffset }: Ends): bigint | null {
  if (logEndOffset === null) return null
  const start = logStartOffset ?? 0n
  const from = currentOffset === null || currentOffset < start ? start : currentOffset
  return logEndOffset > from ? logEndOffset - from : 0n
}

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
  rows: readonly OffsetRow[],
  { starts, groups }: { starts: ReadonlyMap<string, bigint>; groups: readonly GroupMembers[] },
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
    const logStartOffset = starts.get(keyOf(row)) ?? null
    const unread = unreadOf({ ...row, logStartOffset })
    if (unread === null || unread === 0n) continue
    const { topic, partition } = row
    const told = oldest.get(row.group)!.get(keyOf(row))
    const offset = oldestUnread(told, logStartOffset, row.logEndOffset! - unread)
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
