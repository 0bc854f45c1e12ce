/**
 * The offsets of many groups: a row for each partition, read with one request to each coordinator
 * and each leader.
 */
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import { orThrow } from '../../client/result.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { offsetOfPosition, readShareProgress, type ShareProgress } from '../groups/positions.ts'
import { failureOf, type LagSource, logEnds } from './offsets.ts'

/** The members of a group, as far as the rows name them. */
export type GroupMembers = {
  readonly group: string
  readonly members: readonly GroupMember[]
  /** Takes the place of committed offsets in a share group. */
  readonly share?: ShareProgress
}

type GroupMember = {
  readonly consumerId: string
  readonly host: string
  readonly clientId: string
  readonly assignment: readonly TopicPartition[]
}

export type OffsetRow = {
  readonly group: string
  readonly topic: string
  readonly partition: number
  readonly currentOffset: bigint | null
  readonly leaderEpoch: number | null
  readonly logEndOffset: bigint | null
  readonly lag: bigint | null
  readonly consumerId: string | null
  readonly host: string | null
  readonly clientId: string | null
}

export type Committed = {
  readonly offset: bigint
  readonly leaderEpoch: number | null
  /** As in a `Position`. */
  readonly lag?: bigint | null
}

/** Adds to each share group how far it is. */
export async function withShareProgress<
  G extends GroupMembers & { readonly type?: string | null | undefined },
>(source: LagSource, groups: readonly G[]): Promise<(G & GroupMembers)[]> {
  const ids = groups.filter(({ type }) => type === 'share').map(({ group }) => group)
  const progress = await readShareProgress(source.cluster, ids, { timeoutMs: source.timeoutMs })
  return groups.map((group) => {
    const result = progress.get(group.group)
    if (result === undefined) return group
    if (!result.ok) throw failureOf(source, result.error, 'groups')
    return { ...group, share: result.value }
  })
}

export async function readRows<G extends GroupMembers>(
  source: LagSource,
  groups: readonly G[],
): Promise<Map<G, OffsetRow[]>> {
  const committed = await readCommittedOffsets(
    source,
    groups.filter(({ share }) => share === undefined).map(({ group }) => group),
  )
  for (const { group, share } of groups) {
    const positions = share?.positions.map(
      (at) => [keyOf(at), { ...at, leaderEpoch: null }] as const,
    )
    if (positions !== undefined) committed.set(group, new Map(positions))
  }
  const partitions = new Map<string, TopicPartition>()
  for (const { group, members } of groups) {
    for (const { assignment } of members) {
      for (const at of assignment) partitions.set(keyOf(at), at)
    }
    for (const [key, at] of committed.get(group)!) partitions.set(key, at)
  }
  const ends = await logEnds(source, [...partitions.values()])
  return new Map(
    groups.map((group) => [
      group,
      offsetRows(group, { committed: committed.get(group.group)!, ends }),
    ]),
  )
}

async function readCommittedOffsets(source: LagSource, groupIds: readonly string[]) {
  const { cluster, timeoutMs } = source
  const results = await groupOffsets(cluster, new Map(groupIds.map((id) => [id, null])), {
    timeoutMs,
  })
  const committed = new Map<string, Map<string, TopicPartition & Committed>>()
  for (const groupId of groupIds) {
    const result = results.get(groupId)!
    if (!result.ok) throw failureOf(source, result.error, 'groups')
    const offsets = result.value.map(({ topic, partition, result: each }) => {
      const at = { topic, partition, ...orThrow(each) }
      return [keyOf(at), at] as const
    })
    committed.set(groupId, new Map(offsets))
  }
  return committed
}

/**
 * One row for each partition. Assigned partitions come first, beginning with the member that has
 * most of them. Partitions that only have a committed offset follow. A partition that several
 * members of a share group read names the first of them.
 */
export function offsetRows(
  { group, members, share }: GroupMembers,
  {
    committed,
    ends,
  }: {
    committed: ReadonlyMap<string, TopicPartition & Committed>
    ends: ReadonlyMap<string, bigint>
  },
): OffsetRow[] {
  const row = (at: TopicPartition, member: GroupMember | null): OffsetRow => {
    const commit = committed.get(keyOf(at))
    const end = ends.get(keyOf(at)) ?? null
    const current =
      commit === undefined || commit.offset < 0n ? null : offsetOfPosition(commit, end)
    return {
      group,
      topic: at.topic,
      partition: at.partition,
      currentOffset: current,
      leaderEpoch: commit?.leaderEpoch ?? null,
      logEndOffset: end,
      lag: current === null || end === null ? null : end - current,
      consumerId: member?.consumerId ?? null,
      host: member?.host ?? null,
      clientId: member?.clientId ?? null,
    }
  }
  const busy = [...members].sort((a, b) => b.assignment.length - a.assignment.length)
  const held = new Set<string>()
  const assigned = busy.flatMap((member) => {
    const own = member.assignment.filter((at) => share === undefined || !held.has(keyOf(at)))
    for (const at of own) held.add(keyOf(at))
    return inOrder(own).map((at) => row(at, member))
  })
  const left = [...committed.values()].filter((at) => !held.has(keyOf(at)))
  return [...assigned, ...inOrder(left).map((at) => row(at, null))]
}

const inOrder = <T extends TopicPartition>(partitions: readonly T[]): T[] =>
  [...partitions].sort(comparePartitions)
