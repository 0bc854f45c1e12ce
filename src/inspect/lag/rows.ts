/**
 * The offsets of many groups: a row for each partition, read with one request to each coordinator
 * and each leader.
 */
import { groupOffsets } from '../../client/admin/group-offsets.ts'
import { distinctPartitions, PartitionMap } from '../../client/partition-map.ts'
import { orThrow } from '../../client/result.ts'
import { comparePartitions, keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { offsetOfPosition } from '../groups/positions.ts'
import { failureOf, type LagSource, logEnds } from './offsets.ts'

/** The members of a group, as far as the rows name them. */
type GroupMembers = {
  readonly group: string
  readonly members: readonly GroupMember[]
  readonly type?: string | null | undefined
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

type CommittedPartition = TopicPartition & Committed

/** Kafka's report: only the partitions with a committed offset or an owner. */
export async function readRows<G extends GroupMembers>(
  source: LagSource,
  groups: readonly G[],
): Promise<Map<G, OffsetRow[]>> {
  const { cluster, timeoutMs } = source
  const wanted = new Map(groups.map(({ group }) => [group, null]))
  const results = await groupOffsets(cluster, wanted, { timeoutMs })
  const committed = groups.map(({ group }): CommittedPartition[] => {
    const offsets = results.get(group)!
    if (!offsets.ok && groups.length > 1 && source.acceptGap?.({ group }, offsets.error)) return []
    if (!offsets.ok) throw failureOf(source, offsets.error, 'groups')
    return offsets.value.map(({ topic, partition, result }) => {
      const { offset, leaderEpoch } = orThrow(result)
      return { topic, partition, offset, leaderEpoch }
    })
  })
  const assigned = groups.flatMap(({ members }) => members.map(({ assignment }) => assignment))
  const ends = await logEnds(source, distinctPartitions([...committed, ...assigned]))
  return new Map(
    groups.map((group, index) => [
      group,
      offsetRows(group, { committed: committed[index]!, ends }),
    ]),
  )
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
  { group, members, type }: GroupMembers,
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
    const own = member.assignment.filter((at) => type !== 'share' || !held.get(at))
    for (const at of own) held.set(at, true)
    return inOrder(own).map((at) => row(at, member))
  })
  const left = [...committed, ...uncommitted].filter((at) => !held.get(at))
  return [...assigned, ...inOrder(left).map((at) => row(at, null))]
}

const inOrder = <T extends TopicPartition>(partitions: readonly T[]): T[] =>
  [...partitions].sort(comparePartitions)
