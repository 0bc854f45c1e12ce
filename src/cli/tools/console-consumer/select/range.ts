/** Looks up the offsets that a selection stands for. */
import {
  type IsolationLevel,
  listOffsets,
  type OffsetSpec,
  toTimeSpec,
} from '../../../../client/admin/offsets.ts'
import type { Cluster } from '../../../../client/cluster.ts'
import type { TopicPartition } from '../../../../client/topic-partition.ts'
import { MissingPartition, Unavailable } from '../../../../client/unavailable.ts'
import { getCachedTopic } from '../../../../inspect/messages/existing-topic.ts'
import { startOfLast } from '../../../../inspect/messages/last-records.ts'
import type { Selection } from './selection.ts'

export type Range = TopicPartition & {
  readonly start: bigint
  /** False if a group's commit or `--offset` names an offset that the log doesn't have. */
  readonly isStartInLog: boolean
  /** The first offset that is not read. Null to follow the partition without end. */
  readonly end: bigint | null
}

export type Lookup = {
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
  /** Receives it instead if the user has asked for a record that was deleted. */
  readonly noteSkipped: (text: string) => void
  /** Receives the offset at which an open transaction ends the read of a partition. */
  readonly warnOfHeldBack: (at: TopicPartition, offset: bigint) => void
}

/** A partition whose leader is out has an error instead of a range. */
export async function findRanges(
  topic: string,
  { partitions: wanted, start, follows, until }: Selection,
  {
    cluster,
    isolationLevel,
    hasResetPolicy,
    findGroupStarts,
    warn,
    warnOfHeldBack,
    noteSkipped,
  }: Lookup,
): Promise<{ ranges: Range[]; outages: Map<number, Unavailable> }> {
  const all = await listPartitions(cluster, topic, wanted)
  const outages = new Map<number, Unavailable>()
  const listAvailable = () => all.filter((partition) => !outages.has(partition))
  const noteOutage = (partition: number, error: unknown) => {
    if (!(error instanceof Unavailable)) throw error
    outages.set(partition, error)
  }
  const lookUp = async (spec: OffsetSpec, isolation = isolationLevel) => {
    const asked = listAvailable().map((partition) => ({ topic, partition, spec }))
    const offsets = new Map<number, bigint>()
    for (const [{ partition }, result] of await listOffsets(cluster, asked, {
      isolationLevel: isolation,
    })) {
      if (result.ok) offsets.set(partition, result.value.offset)
      else noteOutage(partition, result.error)
    }
    return offsets
  }
  // The log's end comes first, so that a later stable offset is only below it in a transaction.
  const [logEnds, stableEnds, begins] = await Promise.all([
    lookUp('latest', 'read_uncommitted'),
    isolationLevel === 'read_committed' ? lookUp('latest') : null,
    lookUp('earliest'),
  ])
  const ends = stableEnds ?? logEnds
  for (const partition of listAvailable()) {
    const end = ends.get(partition)!
    if (!follows && end < logEnds.get(partition)!) warnOfHeldBack({ topic, partition }, end)
  }
  /** Where no record is that recent yet, the result is the end of the log. */
  const lookUpTime = async (time: number) => {
    const found = await lookUp(toTimeSpec(time))
    return new Map([...found].map(([at, offset]) => [at, offset < 0n ? ends.get(at)! : offset]))
  }

  async function findStarts(): Promise<Map<number, bigint>> {
    if (start.kind === 'time') return lookUpTime(start.time)
    if (start.kind === 'end') return ends
    const starts = new Map(begins)
    const partitions = listAvailable()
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
      await Promise.all(
        partitions.map((partition) =>
          findLast(partition).catch((error) => noteOutage(partition, error)),
        ),
      )
    } else if (start.kind === 'offset') {
      const { offset } = start
      for (const partition of partitions) {
        const [begin, end] = [begins.get(partition)!, logEnds.get(partition)!]
        const nearest = offset < begin ? begin : offset > end ? end : offset
        starts.set(partition, hasResetPolicy ? offset : nearest)
        if (offset >= begin && offset <= end) continue
        const side = offset < begin ? 'before the start' : 'beyond the end'
        // Offset 0 is how people ask for the oldest record.
        const report = offset > 0n && offset < begin && !hasResetPolicy ? noteSkipped : warn
        report(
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
  const ranges = listAvailable().map((partition) => ({
    topic,
    partition,
    start: starts.get(partition)!,
    isStartInLog:
      starts.get(partition)! >= begins.get(partition)! &&
      starts.get(partition)! <= logEnds.get(partition)!,
    end: follows ? null : stops.get(partition)!,
  }))
  return { ranges, outages }
}

async function listPartitions(
  cluster: Cluster,
  topic: string,
  wanted: readonly number[] | undefined,
): Promise<readonly number[]> {
  await cluster.knowLeaders([topic])
  const existing = getCachedTopic(cluster, topic).partitions.map(({ partition }) => partition)
  const missing = wanted?.find((partition) => !existing.includes(partition))
  if (missing !== undefined)
    throw new MissingPartition({ topic, partition: missing }, existing.length)
  return wanted ?? existing
}
