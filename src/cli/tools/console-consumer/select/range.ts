/** `--from`, `--to` and `--tail`: reads a range of offsets without a group. */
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
import { refused, type ToolError } from '../../../errors/tool-error.ts'
import type { Options } from '../../../options/options.ts'
import { boundaryOf } from './conditions.ts'

export type Range = TopicPartition & {
  readonly start: bigint
  /** The first offset that is not read. Null to follow the partition without end. */
  readonly end: bigint | null
}

/** The options that define a range. Null if there are none. */
export type RangeWish = {
  readonly topic: string
  readonly partition: number | undefined
  readonly from: number | undefined
  readonly tail: number | undefined
  readonly follows: boolean
}

const makers = ['from', 'to', 'tail'] as const

export function rangeWish(
  options: Options,
  { partition, now }: { partition: number | undefined; now: number },
): RangeWish | null {
  const used = makers.find((name) => options.has(name))
  if (used === undefined) return null
  for (const other of ['group', 'offset', 'from-beginning', 'include']) {
    if (options.has(other)) throw together(used, other)
  }
  if (options.has('tail') && options.has('from')) throw together('tail', 'from')
  if (options.has('follow') && options.has('to')) throw together('follow', 'to')
  const tail = options.integer('tail')
  if (tail !== undefined && tail < 0) {
    throw refused(`--tail must be a number of records, not "${tail}"`)
  }
  return {
    topic: options.text('topic')!,
    partition,
    from: boundaryOf(options, 'from', now),
    tail,
    follows: options.has('follow'),
  }
}

function together(one: string, other: string): ToolError {
  return refused(`--${one} and --${other} cannot be used together`)
}

/** Looks up the first and last offsets of each partition. Empty ranges are left out. */
export async function findRanges(
  cluster: Cluster,
  { topic, partition, from, tail, follows }: RangeWish,
  isolationLevel?: IsolationLevel,
): Promise<Range[]> {
  const isolation = isolationLevel === undefined ? {} : { isolationLevel }
  const partitions = partition === undefined ? await listPartitions(cluster, topic) : [partition]
  const at = async (spec: OffsetSpec) => {
    const asked = partitions.map((each) => ({ topic, partition: each, spec }))
    const found = await listOffsets(cluster, asked, isolation)
    return new Map([...found].map(([each, result]) => [each.partition, orThrow(result).offset]))
  }
  const ends = await at('latest')
  const begins = await at('earliest')
  const sought = from === undefined ? null : await at(BigInt(Math.floor(from)))
  const isCommittedOnly = isolationLevel === 'read_committed'
  const start = async (each: number): Promise<bigint> => {
    const [begin, end] = [begins.get(each)!, ends.get(each)!]
    if (tail !== undefined) {
      const last = { count: tail, begin, end, isCommittedOnly }
      return startOfLast(cluster, { topic, partition: each }, last)
    }
    if (sought === null) return begin
    // There is no record at or after `from` yet. Later records may have such a time.
    return sought.get(each)! < 0n ? end : sought.get(each)!
  }
  const ranges = await Promise.all(
    partitions.map(async (each) => ({
      topic,
      partition: each,
      start: await start(each),
      end: follows ? null : ends.get(each)!,
    })),
  )
  return ranges.filter(({ start, end }) => end === null || start < end)
}

async function listPartitions(cluster: Cluster, topic: string): Promise<number[]> {
  const described = await describeTopics(cluster, [topic])
  return orThrow(described.get(topic)!).partitions.map(({ partition }) => partition)
}

/** The ranges that the consumer has not finished reading. */
export function unfinished(
  ranges: readonly Range[],
  position: (at: TopicPartition) => bigint | null,
): Range[] {
  return ranges.filter(
    (range) => range.end === null || (position(range) ?? range.start) < range.end,
  )
}
