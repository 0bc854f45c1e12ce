/** Looks up the offsets that a selection stands for. */
import { missingPartition } from '../../../../client/admin/at-leaders.ts'
import { describeTopics } from '../../../../client/admin/describe-topics.ts'
import {
  type IsolationLevel,
  listOffsets,
  type OffsetSpec,
} from '../../../../client/admin/offsets.ts'
import type { Cluster } from '../../../../client/cluster.ts'
import { orThrow } from '../../../../client/result.ts'
import type { TopicPartition } from '../../../../client/topic-partition.ts'
import { startOfLast } from '../../../../inspect/messages/last-records.ts'
import { describeHeldBack } from './open-transactions.ts'
import type { Selection } from './selection.ts'

export type Range = TopicPartition & {
  readonly start: bigint
  /** False if a group's commit or `--offset` names an offset that the log doesn't have. */
  readonly isStartInLog: boolean
  /** The first offset that is not read. Null to follow the partition without end. */
  readonly end: bigint | null
}

type Lookup = {
  readonly cluster: Cluster
  readonly isolationLevel: IsolationLevel
  /** Whether the user's `auto.offset.reset` decides what happens at a missing offset. */
  readonly hasResetPolicy: boolean
  /** Where the group continues in these partitions. `latest` stands for the end of the log. */
  readonly findGroupStarts: (
    partitions: TopicPartition[],
  ) => Promise<Map<number, bigint | 'latest'>>
  /** Receives a sentence for each partition that can't be read as requested. */
  readonly warn: (text: string) => void
}

export async function findRanges(
  topic: string,
  { partitions: wanted, start, follows, until }: Selection,
  { cluster, isolationLevel, hasResetPolicy, findGroupStarts, warn }: Lookup,
): Promise<Range[]> {
  const partitions = await listPartitions(cluster, topic, wanted)
  const lookUp = async (spec: OffsetSpec, isolation = isolationLevel) => {
    const asked = partitions.map((partition) => ({ topic, partition, spec }))
    const found = await listOffsets(cluster, asked, { isolationLevel: isolation })
    return new Map([...found].map(([at, result]) => [at.partition, orThrow(result).offset]))
  }
  // The log's end comes first, so that a later stable offset is only below it in a transaction.
  const logEnds = await lookUp('latest', 'read_uncommitted')
  const ends = isolationLevel === 'read_committed' ? await lookUp('latest') : logEnds
  for (const [partition, end] of ends) {
    if (!follows && end < logEnds.get(partition)!) warn(describeHeldBack({ topic, partition }, end))
  }
  const begins = await lookUp('earliest')
  /** Where no record is that recent yet, the result is the end of the log. */
  const lookUpTime = async (time: number) => {
    const found = await lookUp(BigInt(Math.max(0, Math.floor(time))))
    return new Map([...found].map(([at, offset]) => [at, offset < 0n ? ends.get(at)! : offset]))
  }

  async function findStarts(): Promise<Map<number, bigint>> {
    if (start.kind === 'time') return lookUpTime(start.time)
    if (start.kind === 'end') return ends
    const starts = new Map(begins)
    if (start.kind === 'group' && !follows) {
      const found = await findGroupStarts(partitions.map((partition) => ({ topic, partition })))
      for (const [at, offset] of found) starts.set(at, offset === 'latest' ? ends.get(at)! : offset)
    } else if (start.kind === 'last') {
      const isCommittedOnly = isolationLevel === 'read_committed'
      const findLast = async (partition: number) => {
        const bounds = { begin: begins.get(partition)!, end: ends.get(partition)! }
        const { count, since } = start
        const times = {
          ...(since !== undefined && { since }),
          ...(until !== undefined && { until }),
        }
        const last = { ...bounds, ...times, count, isCommittedOnly }
        starts.set(partition, await startOfLast(cluster, { topic, partition }, last))
      }
      await Promise.all(partitions.map(findLast))
    } else if (start.kind === 'offset') {
      const { offset } = start
      for (const [partition, end] of logEnds) {
        const begin = begins.get(partition)!
        const nearest = offset < begin ? begin : offset > end ? end : offset
        starts.set(partition, hasResetPolicy ? offset : nearest)
        if (offset >= begin && offset <= end) continue
        const side = offset < begin ? 'before the start' : 'beyond the end'
        warn(
          `offset ${offset} is ${side} of partition ${partition} of ${topic}, which starts at ` +
            `${begin} and ends at ${end}${hasResetPolicy ? '' : `; starting at ${nearest}`}`,
        )
      }
    }
    return starts
  }

  const starts = await findStarts()
  // A group commits what it skips, so it has to stop at the first record that is too recent.
  const stops = start.kind === 'group' && until !== undefined ? await lookUpTime(until) : ends
  return partitions.map((partition) => ({
    topic,
    partition,
    start: starts.get(partition)!,
    isStartInLog:
      starts.get(partition)! >= begins.get(partition)! &&
      starts.get(partition)! <= logEnds.get(partition)!,
    end: follows ? null : stops.get(partition)!,
  }))
}

async function listPartitions(
  cluster: Cluster,
  topic: string,
  wanted: readonly number[] | undefined,
): Promise<readonly number[]> {
  const described = orThrow((await describeTopics(cluster, [topic])).get(topic)!)
  const existing = described.partitions.map(({ partition }) => partition)
  const missing = wanted?.find((partition) => !existing.includes(partition))
  if (missing !== undefined) throw missingPartition({ topic, partition: missing }, existing.length)
  return wanted ?? existing
}
