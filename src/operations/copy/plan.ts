/** Plans `jackdaw copy`: the offsets to read from each partition, and their size. */
import { smaller } from '../../base/bigint.ts'
import { groupBy } from '../../base/group-by.ts'
import type { TopicDescription } from '../../client/admin/describe-topics.ts'
import { describeLogDirs } from '../../client/admin/log-dirs.ts'
import { type IsolationLevel, type OffsetSpec, toTimeSpec } from '../../client/admin/offsets.ts'
import { findFirstRecords } from '../../client/admin/record-times.ts'
import type { Cluster } from '../../client/cluster.ts'
import { offsetsIn, type Range, without } from '../../client/offset-ranges.ts'
import { readOffsets } from '../../client/read-committed.ts'
import { type TopicPartition, withoutRepeats } from '../../client/topic-partition.ts'
import { startOfLast } from '../../inspect/messages/last-records.ts'

/**
 * The part of a topic to copy. Times are in milliseconds since 1970. Absent fields set no limit.
 */
export type Slice = {
  readonly from?: number | undefined
  readonly to?: number | undefined
  /** The number of records to copy from the end of each partition. */
  readonly last?: number | undefined
}

export type CopyRange = TopicPartition & Range

export type Bounds = TopicPartition & {
  /** The partition's offsets, up to the first open transaction. */
  readonly log: Range
  /** The offsets of the slice that can be read now, which may be none. */
  readonly slice: Range
  /** The offsets of the slice up to the high watermark, which the target must end up with. */
  readonly selected: Range
  readonly highWatermark: bigint
}

export type Plan = {
  /** In the order of partitions and offsets. None is empty. */
  readonly ranges: readonly CopyRange[]
  /** The number of offsets in all ranges. After compaction or transactions, some have no record. */
  readonly offsets: bigint
  /** The size of the stored records. Null if the cluster does not report it. */
  readonly bytes: number | null
  /** The timestamp of the first committed record. Null if there are no records. */
  readonly firstTime: number | null
}

/** Records of transactions that have not ended are left out. */
const isolationLevel: IsolationLevel = 'read_committed'

export const listPartitions = ({ name, partitions }: TopicDescription) => ({
  topic: name,
  partitions: partitions.map(({ partition }) => partition),
})

/** The offsets of each partition, up to the first open transaction. */
export async function readLogs(
  cluster: Cluster,
  at: { topic: string; partitions: readonly number[] },
): Promise<Map<number, Range>> {
  const starts = await readOffsets(cluster, at, 'earliest')
  const ends = await readOffsets(cluster, at, 'latest')
  return new Map(
    [...starts].map(([partition, start]) => [partition, { start, end: ends.get(partition)! }]),
  )
}

export async function readBounds(
  cluster: Cluster,
  { topic, partitions }: { topic: string; partitions: readonly number[] },
  { from, to, last }: Slice,
): Promise<Bounds[]> {
  const at = (spec: OffsetSpec) =>
    readOffsets(cluster, { topic, partitions }, spec, 'read_uncommitted')
  const begins = await at('earliest')
  // The high watermark comes first, so that only an open transaction leaves the stable end below
  // it.
  const ends = await at('latest')
  const stableEnds = await readOffsets(cluster, { topic, partitions }, 'latest')
  const starts = from === undefined ? begins : await at(toTimeSpec(from))
  const stops = to === undefined ? ends : await at(toTimeSpec(to))
  return Promise.all(
    partitions.map(async (partition) => {
      const [begin, highWatermark] = [begins.get(partition)!, ends.get(partition)!]
      const end = smaller(stableEnds.get(partition)!, highWatermark)
      // −1: no record is as late as that.
      const found = (offset: bigint) =>
        offset < 0n ? highWatermark : smaller(offset, highWatermark)
      const first =
        last === undefined
          ? found(starts.get(partition)!)
          : await startOfLast(
              cluster,
              { topic, partition },
              { count: last, begin, end, isCommittedOnly: true },
            )
      const start = first > begin ? first : begin
      const selected = { start, end: found(stops.get(partition)!) }
      const slice = { start: smaller(start, end), end: smaller(selected.end, end) }
      return { topic, partition, log: { start: begin, end }, slice, selected, highWatermark }
    }),
  )
}

/** The ranges of the slices, without the offsets that the target has already. */
export function findMissingRanges(
  bounds: readonly Bounds[],
  present: (partition: number) => readonly Range[],
): CopyRange[] {
  return bounds.flatMap(({ topic, partition, slice }) =>
    without(slice, present(partition)).map((range) => ({ topic, partition, ...range })),
  )
}

export async function planRecords(
  cluster: Cluster,
  bounds: readonly Bounds[],
  ranges: readonly CopyRange[],
): Promise<Plan> {
  const wholes = new Map(bounds.map(({ partition, log }) => [partition, log.end - log.start]))
  const [bytes, firstTime] = await Promise.all([
    estimateBytes(cluster, ranges, wholes).catch(() => null),
    findFirstTime(cluster, ranges),
  ])
  return { ranges, offsets: offsetsIn(ranges), bytes, firstTime }
}

/** Each range has its share of its partition's size. Only some users may ask for sizes. */
async function estimateBytes(
  cluster: Cluster,
  ranges: readonly CopyRange[],
  wholes: ReadonlyMap<number, bigint>,
): Promise<number> {
  const leaders = groupBy(
    ranges,
    ({ topic, partition }) => cluster.leaderOf(topic, partition)?.id ?? -1,
  )
  const sizes = await Promise.all(
    [...leaders].map(async ([leader, of]) => {
      const dirs = await describeLogDirs(cluster, leader, { of: withoutRepeats(of)[0]! })
      const replicas = dirs.flatMap((dir) => dir.replicas).filter(({ isFuture }) => !isFuture)
      return of.map(({ partition, start, end }) => {
        const replica = replicas.find((each) => each.partition === partition)
        const share = Number(end - start) / Number(wholes.get(partition)!)
        return Number(replica?.sizeBytes ?? 0n) * share
      })
    }),
  )
  return Math.round(sizes.flat().reduce((sum, size) => sum + size, 0))
}

async function findFirstTime(
  cluster: Cluster,
  ranges: readonly CopyRange[],
): Promise<number | null> {
  const places = ranges
    .filter(({ partition }, index) => partition !== ranges[index - 1]?.partition)
    .map((range) => ({ ...range, offset: range.start }))
  const found = await findFirstRecords(cluster, places, { isolationLevel })
  const times = [...found.values()].flatMap((first) => {
    const timestamp = first.ok ? first.value.timestamp : null
    return timestamp !== null && timestamp >= 0n ? [Number(timestamp)] : []
  })
  return times.length === 0 ? null : Math.min(...times)
}

/** How many of the offsets of one topic belong to records that are older than this time. */
export async function countOffsetsBefore(
  cluster: Cluster,
  ranges: readonly CopyRange[],
  time: number,
): Promise<bigint> {
  if (ranges.length === 0) return 0n
  const partitions = [...new Set(ranges.map(({ partition }) => partition))]
  const at = { topic: ranges[0]!.topic, partitions }
  const found = await readOffsets(cluster, at, toTimeSpec(time))
  let count = 0n
  for (const { partition, start, end } of ranges) {
    const offset = found.get(partition)!
    const first = offset < 0n || offset > end ? end : offset
    if (first > start) count += first - start
  }
  return count
}
