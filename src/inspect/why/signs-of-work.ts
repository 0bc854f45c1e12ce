/** Evidence that a consumer whose committed offset stands still is working nevertheless. */
import type { Family } from '../../client/libraries.ts'
import { isOpen } from './clients.ts'
import type { GroupCase, PartitionCase } from './group-case.ts'
import { findEnd, noticeMs, stallMinMs } from './progress.ts'
import { listReplays } from './repeats.ts'

/** KafkaJS's default session timeout, which is also the longest that one record may take there. */
const heartbeatMaxMs = 30_000

const listOpenFetchers = (partitions: readonly PartitionCase[]) =>
  partitions.flatMap(({ fetchers }) => fetchers.filter(({ connection }) => isOpen(connection)))

/**
 * The size of the batch that the partition's owner may still be working through, or else 0. KafkaJS
 * sends heartbeats only between records, so they prove progress. The Java client fetches and
 * commits only in `poll()`, so until its first commit, it has the whole poll interval for a batch.
 */
export function measureOpenBatch(group: GroupCase, at: PartitionCase, family: Family): number {
  const { id, clients, facts, evidence } = group
  const membership = clients?.findMembership(id, at.memberId)
  if (membership === undefined || !isOpen(membership.connection)) return 0
  const owned = evidence.filter(({ owner }) => owner === at.owner)
  const fetchedAt = Math.max(0, ...listOpenFetchers(owned).map(({ lastAt }) => lastAt))
  const size = owned.reduce((sum, partition) => {
    const reached = listOpenFetchers([partition]).map(({ steps }) => steps.at(-1)?.to ?? 0)
    return sum + Math.max(0, Math.max(0, ...reached) - partition.nextOffset)
  }, 0)
  const busyMs = facts.now - fetchedAt
  const isHeard =
    membership.heardAt > Math.max(fetchedAt + noticeMs / 2, facts.now - heartbeatMaxMs)
  if (size < 2 || busyMs < noticeMs || !isHeard) return 0
  if (family === 'kafkajs') return busyMs < size * heartbeatMaxMs ? size : 0
  const isFirst = owned.every(({ commits }) => commits.every(({ at }) => at < membership.joinedAt))
  return family === 'java' && isFirst && busyMs < membership.rebalanceTimeoutMs ? size : 0
}

/** The time that a replay may take for each record before it counts as a stall. */
const replayRecordMs = 1000

/**
 * The number of committed records that the partition's owner may still be reading again, or else 0.
 * librdkafka doesn't commit a lower offset, so the offset stands still until the replay passes it.
 */
export function measureReplay(group: GroupCase, { owner }: PartitionCase): number {
  const replays = group.evidence.flatMap((at) => {
    const replay = at.owner === owner ? listReplays(listOpenFetchers([at])).at(-1) : undefined
    if (!replay?.isSeek || replay.from >= Number(at.committed ?? 0)) return []
    // One commit may follow the seek, for what the consumer had processed before it.
    const later = at.commits.filter((commit) => commit.at > replay.at)
    const isPending = later.length <= 1 && at.commits.every(({ offset }) => offset <= at.committed!)
    return isPending ? { at: replay.at, count: Number(at.committed) - replay.from } : []
  })
  const count = replays.reduce((sum, replay) => sum + replay.count, 0)
  return replays.some(({ at }) => group.facts.now - at < count * replayRecordMs) ? count : 0
}

/** Whether its fetches advance, or follow the end of every log. */
export function keepsFetching({ facts: { now } }: GroupCase, partitions: readonly PartitionCase[]) {
  const isAdvancing = listOpenFetchers(partitions).some(({ steps }) =>
    steps.some(
      ({ from, to, lastAt }, index) =>
        to > from && from === steps[index - 1]?.to && lastAt > now - stallMinMs,
    ),
  )
  const followsEnd = (at: PartitionCase) =>
    listOpenFetchers([at]).some(
      ({ steps, lastAt }) =>
        lastAt > now - stallMinMs && (steps.at(-1)?.to ?? 0) >= findEnd(at, now - noticeMs),
    )
  return isAdvancing || partitions.every(followsEnd)
}
