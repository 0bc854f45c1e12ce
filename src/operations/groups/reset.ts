/** Changes the committed offsets of a group, after a preview. */

import { listSome } from '../../base/format.ts'
import { trimHost } from '../../base/host-name.ts'
import type { GroupDescription, MemberDescription } from '../../client/admin/describe-groups.ts'
import { alterGroupOffsets } from '../../client/admin/group-offsets.ts'
import { toTimeSpec } from '../../client/admin/offsets.ts'
import { alterShareGroupOffsets } from '../../client/admin/share-groups.ts'
import type { Cluster } from '../../client/cluster.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { orThrow } from '../../client/result.ts'
import {
  comparePartitions,
  keyOf,
  parsePartitionKey,
  type TopicPartition,
} from '../../client/topic-partition.ts'
import { readOffsets } from '../../inspect/lag/offsets.ts'
import { listUncommitted } from '../../inspect/lag/uncommitted.ts'
import {
  findExistingTopic,
  findShownTopics,
  listShownTopics,
  type ShownTopic,
} from '../../inspect/messages/existing-topic.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { ensureNotTruncated, pinOffset, type ShownOffset } from '../shown-offsets.ts'
import { describeLeftOut } from './left-out.ts'
import { readPositions } from './positions.ts'
import {
  describeEffect,
  describeTotalEffect,
  measureReset,
  type ResetEffect,
  readLogGaps,
  unchanged,
} from './reset-effect.ts'
import { measureShareReset } from './share-reset.ts'

export type ResetTarget =
  | { readonly to: 'earliest' | 'latest' }
  /** In milliseconds. */
  | { readonly to: 'time'; readonly time: number }
  | { readonly to: 'offset'; readonly offset: bigint }
  /** The number of records to move forward, or back if it is negative. */
  | { readonly to: 'shift'; readonly by: bigint }

export interface ResetRequest {
  readonly group: string
  /** By default all topics in which the group has committed offsets. */
  readonly topic?: string | null
  readonly partitions?: readonly number[]
  readonly target: ResetTarget
}

export interface ResetRow extends ShownOffset {
  /** The current offset. Null if the group has none for this partition. */
  readonly committed: bigint | null
  /** The new offset. */
  readonly offset: bigint
  /** A short description of the change. */
  readonly text: string
}

export interface ResetPreview {
  readonly group: string
  readonly topics: readonly ShownTopic[]
  /** The reason why the offsets cannot be changed now. Null if they can. */
  readonly refusal: string | null
  readonly rows: readonly ResetRow[]
  /** Sentences about the partitions that keep their offset, or stay without one. */
  readonly problems: readonly string[]
  /** What the group would do, such as `replay 30 records`. */
  readonly effect: string
}

export async function previewReset(cluster: Cluster, request: ResetRequest): Promise<ResetPreview> {
  const { group, target } = request
  const { description, shares, committed } = await readPositions(cluster, group)
  const refusal = refusalOf(description)
  const wanted = await listPartitions(cluster, request, committed)
  const topics = listShownTopics(
    cluster,
    wanted.map(({ topic }) => topic),
  )
  const problems = explainLeftOut(cluster, request, wanted)
  const led = wanted.filter((at) => {
    const hasLeader = cluster.leaderOf(at.topic, at.partition) !== null
    if (!hasLeader) problems.push(`${keyOf(at)} has no leader.`)
    return hasLeader
  })
  const [starts, ends, times, findGaps] = await Promise.all([
    readOffsets({ cluster }, led, 'earliest'),
    readOffsets({ cluster }, led, 'latest'),
    target.to === 'time' ? readOffsets({ cluster }, led, toTimeSpec(target.time)) : null,
    readLogGaps(cluster, led),
  ])
  const effects: ResetEffect[] = []
  const rows = led.flatMap((at): ResetRow[] => {
    const [start, end] = [starts.get(keyOf(at))!, ends.get(keyOf(at))!]
    const present = committed.get(keyOf(at)) ?? null
    const sought = offsetOf(target, { start, end, present, atTime: times?.get(keyOf(at)) })
    if (sought === null) {
      problems.push(`${keyOf(at)} has no committed offset to shift.`)
      return []
    }
    const offset = sought < start ? start : sought > end ? end : sought
    const share = shares?.get(keyOf(at))
    const log = { start, end, ...findGaps(at) }
    const effect =
      share === undefined
        ? measureReset(present, offset, log)
        : measureShareReset(share, offset, log)
    effects.push(effect)
    return [{ ...pinOffset(cluster, at, offset), committed: present, text: describeEffect(effect) }]
  })
  return { group, topics, refusal, rows, problems, effect: describeTotalEffect(effects) }
}

/**
 * Commits the offsets of the preview. Throws if the group has members, or if its offsets have
 * changed, a topic was replaced or truncated, or a new offset was deleted since the preview.
 */
export async function resetOffsets(
  cluster: Cluster,
  { group, topics, rows }: ResetPreview,
): Promise<void> {
  await findShownTopics(cluster, topics)
  await ensureNotTruncated(cluster, rows)
  const { description, shares, committed } = await readPositions(cluster, group)
  const refusal = refusalOf(description)
  if (refusal !== null) throw new KafkaError('NON_EMPTY_GROUP', refusal)
  const isShared = shares !== null
  if (rows.some((row) => (committed.get(keyOf(row)) ?? null) !== row.committed)) {
    const text = `The offsets of ${group} changed after the preview, so nothing was reset. Try again.`
    throw new KafkaError('INVALID_REQUEST', text)
  }
  const starts = await readOffsets({ cluster }, rows, 'earliest')
  const deleted = rows.find((row) => row.offset < (starts.get(keyOf(row)) ?? 0n))
  if (deleted !== undefined) {
    const text = `Offset ${deleted.offset} of ${keyOf(deleted)} was deleted after the preview, so nothing was reset. Try again.`
    throw new KafkaError('OFFSET_OUT_OF_RANGE', text)
  }
  // A share group's start offset can stay the same while its finished records are replayed.
  const changed = rows.filter(
    ({ committed: present, offset, text }) =>
      present !== offset || (isShared && text !== unchanged),
  )
  if (changed.length === 0) return
  const offsets = changed.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
  const alter = isShared ? alterShareGroupOffsets : alterGroupOffsets
  for (const result of orThrow(await alter(cluster, group, offsets)).values()) orThrow(result)
}

function explainLeftOut(
  { cache }: Cluster,
  { group, topic = null, partitions, target }: ResetRequest,
  wanted: readonly TopicPartition[],
): string[] {
  if (topic !== null) return []
  const countPartitions = (name: string) => cache.topics.get(name)?.partitions.length ?? 0
  const leftOut = listUncommitted(wanted, [], countPartitions).filter(
    ({ partition }) => partitions?.includes(partition) ?? true,
  )
  if (leftOut.length === 0) return []
  const hint = target.to === 'shift' ? [] : ['Choose a topic to include all of its partitions.']
  return [describeLeftOut(group, leftOut), ...hint]
}

const namesMax = 5

/** A member would overwrite the new offsets with its next commit, so brokers refuse them. */
function refusalOf(description: GroupDescription | null): string | null {
  if (description === null) return null
  const { state, members } = description
  if (state === 'Empty' || state === 'Dead') return null
  return members.length === 0
    ? `The group is ${state}. You can reset its offsets only when it has no active members.`
    : `Stop its members first: ${listSome(members.map(nameOf), namesMax)}.`
}

const nameOf = ({ clientId, host }: MemberDescription): string => `${clientId} on ${trimHost(host)}`

async function listPartitions(
  cluster: Cluster,
  { topic = null, partitions }: ResetRequest,
  committed: ReadonlyMap<string, bigint>,
): Promise<TopicPartition[]> {
  const isWanted = ({ partition }: TopicPartition) => partitions?.includes(partition) ?? true
  if (topic !== null) {
    const { partitions: all } = await findExistingTopic(cluster, topic)
    return all.map(({ partition }) => ({ topic, partition })).filter(isWanted)
  }
  const known = [...committed.keys()].map(parsePartitionKey)
  if (known.length > 0) await knowTopics({ cluster }, known)
  return known.filter(isWanted).sort(comparePartitions)
}

type Log = { readonly start: bigint; readonly end: bigint; readonly present: bigint | null }

function offsetOf(
  target: ResetTarget,
  { start, end, present, atTime }: Log & { atTime: bigint | undefined },
): bigint | null {
  switch (target.to) {
    case 'earliest':
      return start
    case 'latest':
      return end
    case 'time':
      return atTime ?? end
    case 'offset':
      return target.offset
    case 'shift':
      return present === null ? null : present + target.by
  }
}
