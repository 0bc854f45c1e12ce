/** Asks the brokers whether there are records where a read hasn't been. */
import { describeTopics } from '../../../client/admin/describe-topics.ts'
import { type IsolationLevel, listOffsets } from '../../../client/admin/offsets.ts'
import type { Cluster } from '../../../client/cluster.ts'
import type { Consumer } from '../../../client/consumer.ts'
import { orThrow } from '../../../client/result.ts'
import { keyOf, type TopicPartition } from '../../../client/topic-partition.ts'
import { startOfLast } from '../../../inspect/messages/last-records.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { describeOffsets, describePartition, type Span } from './ledger.ts'
import type { ConsumePlan } from './plan.ts'
import { listMatching } from './select/start-reading.ts'

/** A consumer that has timed out shouldn't wait long for a broker again. */
export const timeoutMs = 5000

interface Leftovers {
  /** The offsets that are left, or that may be. */
  readonly unread: string[]
  /** Where an open transaction ends the read of a partition, which is no failure. */
  readonly heldBack: (TopicPartition & { offset: bigint })[]
}

export async function findLeftovers(
  consumer: Consumer,
  topics: ConsumePlan['topics'],
): Promise<Leftovers> {
  try {
    return await compareWithLog(consumer, await findPositions(consumer, topics))
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { unread: [`an unknown number of records: ${error.message}`], heldBack: [] }
  }
}

type Position = TopicPartition & { readonly offset: bigint | null }

/** The consumer's positions, or the group's committed offsets if it has no partitions. */
async function findPositions(
  consumer: Consumer,
  topics: ConsumePlan['topics'],
): Promise<Position[]> {
  const assigned = consumer.assignment().filter(({ topic }) => !consumer.isDeleted(topic))
  const partitions = assigned.length > 0 ? assigned : await listPartitions(consumer, topics)
  const positions = partitions.map((at) => ({
    ...at,
    offset: assigned.length > 0 ? consumer.position(at) : null,
  }))
  const unknown = positions.filter(({ offset }) => offset === null)
  const commits = unknown.length > 0 ? await consumer.committed(unknown, { timeoutMs }) : []
  const committed = new Map(commits.map((at) => [keyOf(at), orThrow(at.result).offset]))
  return positions.map((at) => {
    const offset = at.offset ?? committed.get(keyOf(at)) ?? -1n
    return { ...at, offset: offset < 0n ? null : offset }
  })
}

export async function listPartitions(
  consumer: Consumer,
  topics: ConsumePlan['topics'],
): Promise<TopicPartition[]> {
  const names =
    topics.include === undefined
      ? topics.names
      : await listMatching(consumer, topics.include, { timeoutMs })
  if (names.length === 0) return []
  const described = await describeTopics(consumer.cluster, names, { timeoutMs })
  return [...described].flatMap(([topic, result]) => {
    if (!result.ok && result.error.error === 'UNKNOWN_TOPIC_OR_PARTITION') return []
    return orThrow(result).partitions.map(({ partition }) => ({ topic, partition }))
  })
}

/** Narrows each span to the log, and drops those with only markers, gaps or aborted records. */
export async function keepWithRecords(
  { cluster, settings }: { cluster: Cluster; settings: { isolationLevel: IsolationLevel } },
  spans: readonly Span[],
): Promise<Span[]> {
  const isCommittedOnly = settings.isolationLevel === 'read_committed'
  const kept = await Promise.all(
    spans.map(async (span) => {
      try {
        const at = { ...span, spec: 'earliest' as const }
        const { offset } = orThrow((await listOffsets(cluster, [at], { timeoutMs })).get(at)!)
        const start = offset > span.start ? offset : span.start
        if (start >= span.end) return []
        const last = await startOfLast(cluster, span, {
          count: 1,
          begin: -1n,
          end: span.end,
          isCommittedOnly,
        })
        return last >= start && last < span.end ? { ...span, start } : []
      } catch (error) {
        if (error instanceof KafkaError) return span
        throw error
      }
    }),
  )
  return kept.flat()
}

async function compareWithLog(
  consumer: Consumer,
  positions: readonly Position[],
): Promise<Leftovers> {
  const { cluster, settings } = consumer
  const behind: Span[] = []
  const leftovers: Leftovers = { unread: [], heldBack: [] }
  if (positions.length === 0) return leftovers
  const errors = new Map<string, KafkaError>()
  const lookUp = async (spec: 'earliest' | 'latest', isolationLevel = settings.isolationLevel) => {
    const asked = positions.map((at) => ({ ...at, spec }))
    const found = await listOffsets(cluster, asked, { isolationLevel, timeoutMs })
    return asked.map((at) => {
      const result = found.get(at)!
      if (!result.ok) errors.set(keyOf(at), result.error)
      return result.ok ? result.value.offset : null
    })
  }
  const readsCommitted = settings.isolationLevel === 'read_committed'
  // The log's end comes first, so that a later stable offset is only below it in a transaction.
  const logEnds = await lookUp('latest', 'read_uncommitted')
  const isAnswered = !logEnds.includes(null)
  const ends = readsCommitted && isAnswered ? await lookUp('latest') : logEnds
  const begun = new Set(positions.flatMap(({ topic, offset }) => (offset === null ? [] : topic)))
  const readsAll = ({ topic, offset }: Position) =>
    offset === null &&
    (settings.autoOffsetReset !== 'latest' || (settings.readsLag && begun.has(topic)))
  const starts = positions.some(readsAll) ? await lookUp('earliest') : ends
  for (const [index, at] of positions.entries()) {
    const [start, end, logEnd] = [
      at.offset ?? (readsAll(at) ? starts : ends)[index],
      ends[index],
      logEnds[index],
    ]
    if (start == null || end == null || logEnd == null) {
      leftovers.unread.push(
        `the end of ${describePartition(at)}: ${errors.get(keyOf(at))!.message}`,
      )
    } else if (start < end) behind.push({ topic: at.topic, partition: at.partition, start, end })
    else if (end < logEnd) leftovers.heldBack.push({ ...at, offset: end })
  }
  leftovers.unread.push(...(await keepWithRecords(consumer, behind)).map(describeOffsets))
  return leftovers
}
