/** Which groups have read past a record, when, and which member did it. */

import { groupOffsets } from '../../client/admin/group-offsets.ts'
import { type GroupHistory, groupHistories, type HistoryEvent } from '../../client/admin/history.ts'
import { isShareGroup, listGroups } from '../../client/admin/list-groups.ts'
import { recordTimes } from '../../client/admin/record-times.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Result } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { ignoreKafkaError } from '../../protocol/errors.ts'
import { findDeadLetter } from '../groups/dead-letters.ts'
import { type OffsetRange, reasonText, workerText } from '../groups/deliveries.ts'
import { offsetOfPosition, readShareProgress, type ShareProgress } from '../groups/positions.ts'
import { logEnds } from '../lag/offsets.ts'
import { countReverted, readReverted } from '../lag/reverted.ts'
import { AbortedRecords } from '../messages/aborted.ts'
import { readMessage } from '../messages/records-at.ts'
import type { Gaps } from './gaps.ts'

export type RecordPlace = TopicPartition & { readonly offset: bigint }

export interface Passage {
  readonly group: string
  readonly committed: bigint
  readonly hasPassed: boolean
  /** How many offsets between the committed one and the record were reverted, if any. */
  readonly revertedAhead?: bigint
  /** Up to 5 s late. Null if the history does not reach back to it. */
  readonly at: number | null
  /** The client ids of the members that held the partition at that time. */
  readonly members: readonly string[]
  /** Set if the commit must have come from one of `members`, rather than from a reset. */
  readonly isByMember?: true
  /** What a share group has made of the record, such as `has given it up: rejected`. */
  readonly delivery?: string
  /** `open`: the record is at or beyond the last stable offset. */
  readonly transaction?: 'aborted' | 'open'
}

/** The brokers record offsets every 5 s. */
const sampleMs = 5000
/** As many as a broker keeps notes of given-up records. */
const rangesMax = 10_000

/** All groups that have committed an offset in the partition. */
export async function passagesOf(
  cluster: Cluster,
  place: RecordPlace,
  {
    timeoutMs = cluster.settings.defaultApiTimeoutMs,
    gaps,
  }: { readonly timeoutMs?: number; readonly gaps?: Gaps } = {},
): Promise<Passage[]> {
  const { groups, errors } = await listGroups(cluster, { timeoutMs })
  const shareGroupIds = groups.filter(isShareGroup).map(({ groupId }) => groupId)
  const shares = await readShareProgress(cluster, shareGroupIds, { timeoutMs, rangesMax })
  const others = groups.filter((each) => !isShareGroup(each))
  const wanted = new Map(others.map(({ groupId }) => [groupId, [place]]))
  const offsets = await groupOffsets(cluster, wanted, { timeoutMs })
  for (const error of errors) gaps?.add({ subject: 'groups' }, error)
  for (const [name, found] of [...offsets, ...shares]) {
    if (!found.ok) gaps?.add({ subject: 'group', name }, found.error)
  }
  const committed = [...offsets].flatMap(([group, found]) => {
    const result = found.ok ? found.value[0]?.result : undefined
    return result?.ok && result.value.offset >= 0n ? [{ group, offset: result.value.offset }] : []
  })
  const ids = committed.map(({ group }) => group)
  const histories = await readHistories(cluster, ids, timeoutMs)
  const passages = committed.map(({ group, offset }): Passage => {
    const history = histories.get(group)
    const passed = offset > place.offset && history?.ok ? passedAt(history.value, place) : null
    return { group, committed: offset, hasPassed: offset > place.offset, ...(passed ?? unknown) }
  })
  const ends = await logEnds({ cluster, timeoutMs }, shares.size === 0 ? [] : [place])
  const end = ends.get(keyOf(place)) ?? null
  const ofShares = [...shares].flatMap(([group, found]) =>
    found.ok ? (sharePassage(group, found.value, { ...place, end }) ?? []) : [],
  )
  const withLetters = await Promise.all(
    ofShares.map((passage) => withDeadLetter(cluster, passage, place, timeoutMs)),
  )
  const reverted = (await readReverted(cluster, [place])).get(keyOf(place))
  const all = [...passages, ...withLetters]
  const transaction = all.length === 0 ? null : await findTransaction(cluster, place)
  return all.map((found) => {
    const passage = transaction === null ? found : { ...found, transaction }
    const revertedAhead = countReverted(reverted, passage.committed, place.offset)
    return revertedAhead === 0n ? passage : { ...passage, revertedAhead }
  })
}

async function findTransaction(
  cluster: Cluster,
  place: RecordPlace,
): Promise<'aborted' | 'open' | null> {
  const outcome = await new AbortedRecords(cluster).findOutcome(place, place.offset)
  if (outcome !== 'unknown') return outcome === 'aborted' ? outcome : null
  // The outcome is also unknown for a record that can't be read at all.
  const message = await readMessage(cluster, place).catch(ignoreKafkaError)
  return message === null ? null : 'open'
}

/**
 * A dead letter proves that the record was archived, even if the brokers don't say so. After a
 * reset of its offsets, the group may still have accepted the record.
 */
async function withDeadLetter(
  cluster: Cluster,
  passage: Passage,
  place: RecordPlace,
  timeoutMs: number,
): Promise<Passage> {
  const isArchived = passage.at !== null
  const letter =
    isArchived || passage.hasPassed ? await findDeadLetter(cluster, passage.group, place) : null
  if (letter === null) return passage
  if (!isArchived) {
    // A dead letter that is older than the record belongs to a deleted topic with the same name.
    const time = (await recordTimes(cluster, [place], { timeoutMs })).get(place)
    if (time?.ok && time.value !== null && letter.timestamp < time.value) return passage
  }
  const fate = isArchived ? passage.delivery : 'has archived it at least once'
  return {
    ...passage,
    delivery: `${fate} (dead letter ${letter.topic} ${letter.partition}:${letter.offset})`,
  }
}

/** Null if the group has no position in the partition. Exported for tests. */
export function sharePassage(
  group: string,
  { positions, deliveries }: ShareProgress,
  { topic, partition, offset, end }: RecordPlace & { readonly end: bigint | null },
): Passage | null {
  const isThere = (at: TopicPartition) => at.topic === topic && at.partition === partition
  const position = positions.find(isThere)
  if (position === undefined || position.offset < 0n) return null
  const committed = offsetOfPosition(position, end)
  const hasIt = (range: OffsetRange) =>
    isThere(range) && range.offset <= offset && offset < range.offset + BigInt(range.count)
  const open = { group, committed, hasPassed: false }
  const givenUp = deliveries.givenUp.find(hasIt)
  const inFlight = deliveries.inFlight.find(hasIt)
  const { clientId = null, deliveryCount = 0 } = inFlight ?? givenUp ?? {}
  const members = clientId === null ? [] : [clientId]
  if (inFlight !== undefined) {
    const delivery =
      inFlight.heldMs === null
        ? `will redeliver it after delivery attempt ${deliveryCount}`
        : `has acquired it (delivery attempt ${deliveryCount}): ${workerText(inFlight)}`
    return { ...open, at: null, members, delivery }
  }
  if (givenUp !== undefined) {
    return { ...open, at: givenUp.at, members, delivery: `has archived it: ${reasonText(givenUp)}` }
  }
  // The records up to the last one in flight are done, unless they are in flight themselves.
  const { acquiredCount = 0, releasedCount = 0 } = deliveries.partitions.find(isThere) ?? {}
  const hasPassed = offset < committed + BigInt(acquiredCount + releasedCount)
  return {
    ...open,
    ...unknown,
    hasPassed,
    ...(hasPassed && { delivery: 'has finished processing it' }),
  }
}

const unknown = { at: null, members: [] }

async function readHistories(
  cluster: Cluster,
  ids: readonly string[],
  timeoutMs: number,
): Promise<Map<string, Result<GroupHistory>>> {
  // Other brokers keep no history.
  const asking = groupHistories(cluster, ids, { since: 0, timeoutMs })
  return (await asking.catch(ignoreKafkaError)) ?? new Map()
}

/** Exported for tests. */
export function passedAt(
  { committed, events }: GroupHistory,
  place: RecordPlace,
): Pick<Passage, 'at' | 'members' | 'isByMember'> | null {
  const { points = [] } =
    committed.find((each) => each.topic === place.topic && each.partition === place.partition) ?? {}
  // A group that was reset may have read the record again.
  const index = points.findLastIndex(
    ({ offset }, i) => offset > place.offset && (points[i - 1]?.offset ?? -1n) <= place.offset,
  )
  const at = points[index]?.at
  // An older commit may be before the first point, unless the group began after that.
  const isFirst = index === 0 && Number(events[0]?.timestamp ?? 0) < (at ?? 0) - 2 * sampleMs
  if (at === undefined || isFirst) return null
  const { members, heldSince } = findHolders(events, place, at)
  // Only an empty group can be reset. A first commit may be where a consumer started, though.
  const before = points[index - 1]?.at
  const isByMember = before !== undefined && heldSince <= Math.max(before, at - 2 * sampleMs)
  return { at, members, ...(isByMember && { isByMember }) }
}

/** `heldSince` is the time from which the partition always had a holder, up to `at`. */
function findHolders(
  events: readonly HistoryEvent[],
  place: TopicPartition,
  at: number,
): { members: string[]; heldSince: number } {
  const names = new Map(events.map(({ memberId, clientId }) => [memberId, clientId]))
  let held: { memberId: string; until: number }[] = []
  let holder: string | null = null
  let heldSince = Number.POSITIVE_INFINITY
  for (const { timestamp, kind, assigned, moved } of events) {
    const time = Number(timestamp)
    if (time > at) break
    const move = moved.find(
      ({ topic, partition }) => topic === place.topic && partition === place.partition,
    )
    // The first assignment of a group has no moves.
    const only: string | null =
      kind === 'assigned' && assigned.length === 1 ? assigned[0]!.memberId : holder
    const next: string | null = kind === 'emptied' ? null : move === undefined ? only : move.to
    if (holder !== null && next !== holder) held.push({ memberId: holder, until: time })
    heldSince = next === null ? Number.POSITIVE_INFINITY : Math.min(heldSince, time)
    holder = next
  }
  held = held.filter(({ until }) => until > at - sampleMs)
  const ids = [...held.map(({ memberId }) => memberId), ...(holder === null ? [] : [holder])]
  return { members: [...new Set(ids.map((id) => names.get(id) ?? id))], heldSince }
}
