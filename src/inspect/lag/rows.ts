/**
 * The offsets of many groups: a row for each partition, read with one request to each coordinator
 * and each leader.
 */
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import { knowTopics } from '../../client/know-topics.ts'
import { distinctPartitions, PartitionMap } from '../../client/partition-map.ts'
import { orThrow } from '../../client/result.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { offsetOfPosition, readShareProgress, type ShareProgress } from '../groups/positions.ts'
import { failureOf, type LagSource, readLedEnds } from './offsets.ts'
import { listSubscribed, listUncommitted } from './uncommitted.ts'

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
  readonly subscription?: readonly string[] | undefined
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

type CommittedPartition = TopicPartition & Committed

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

/** Kafka's report only has the partitions with a committed offset or an owner. */
export async function readRows<G extends GroupMembers>(
  source: LagSource,
  groups: readonly G[],
  { includesUncommitted = false } = {},
): Promise<Map<G, OffsetRow[]>> {
  const committed = await readCommittedOffsets(source, groups)
  const listKnown = (group: G) => [
    ...committed.get(group)!,
    ...group.members.flatMap(({ assignment }) => assignment),
  ]
  const known = distinctPartitions(groups.map(listKnown))
  const subscribed = includesUncommitted
    ? groups.flatMap(({ members }) => listSubscribed(members))
    : []
  const topics = [...known, ...subscribed.map((topic) => ({ topic, partition: 0 }))]
  if (topics.length > 0) await knowTopics(source, topics)
  const countPartitions = (topic: string) =>
    includesUncommitted ? (source.cluster.cache.topics.get(topic)?.partitions.length ?? 0) : 0
  const others = listUncommitted(known, subscribed, countPartitions)
  const ends = await readLedEnds(source, [...known, ...others])
  return new Map(
    groups.map((group) => {
      const uncommitted = listUncommitted(
        listKnown(group),
        listSubscribed(group.members),
        countPartitions,
      )
      return [group, offsetRows(group, { committed: committed.get(group)!, uncommitted, ends })]
    }),
  )
}

async function readCommittedOffsets<G extends GroupMembers>(
  source: LagSource,
  groups: readonly G[],
): Promise<Map<G, readonly CommittedPartition[]>> {
  const { cluster, timeoutMs } = source
  const ids = groups.flatMap(({ group, share }) => (share === undefined ? group : []))
  const results = await groupOffsets(cluster, new Map(ids.map((id) => [id, null])), { timeoutMs })
  const listOffsets = ({ group, share }: G): CommittedPartition[] => {
    if (share !== undefined) return share.positions.map((at) => ({ ...at, leaderEpoch: null }))
    const offsets = results.get(group)!
    if (!offsets.ok) throw failureOf(source, offsets.error, 'groups')
    return offsets.value.map(({ topic, partition, result }) => {
      const { offset, leaderEpoch } = orThrow(result)
      return { topic, partition, offset, leaderEpoch }
    })
  }
  return new Map(groups.map((group) => [group, listOffsets(group)]))
}

type Offsets = {
  readonly committed: readonly CommittedPartition[]
  /** Partitions without an offset or an owner that get a row too. */
  readonly uncommitted?: readonly TopicPartition[]
  readonly ends: ReadonlyMap<string, bigint>
}

/**
 * One row for each partition. Assigned partitions come first, beginning with the member that has
 * most of them. Partitions without an owner follow. A partition that several
 * members of a share group read names the first of them.
 */
export function offsetRows(
  { group, members, share }: GroupMembers,
  { committed, uncommitted = [], ends }: Offsets,
): OffsetRow[] {
  const commits = new PartitionMap<CommittedPartition>()
  for (const commit of committed) commits.set(commit, commit)
  const row = (at: TopicPartition, member: GroupMember | null): OffsetRow => {
    const commit = commits.get(at)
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
  const held = new PartitionMap<true>()
  const assigned = busy.flatMap((member) => {
    const own = member.assignment.filter((at) => share === undefined || !held.get(at))
    for (const at of own) held.set(at, true)
    return inOrder(own).map((at) => row(at, member))
  })
  const left = [...committed, ...uncommitted].filter((at) => !held.get(at))
  return [...assigned, ...inOrder(left).map((at) => row(at, null))]
}

const inOrder = <T extends TopicPartition>(partitions: readonly T[]): T[] =>
  [...partitions].sort(comparePartitions)
