/** Determines the offsets to search. */
import { listOffsets, type OffsetSpec, toTimeSpec } from '../../client/admin/offsets.ts'
import type { Cluster } from '../../client/cluster.ts'
import { orThrow } from '../../client/result.ts'
import { Unavailable } from '../../client/unavailable.ts'
import { isBackwards } from './coverage.ts'
import type { Direction, OffsetRange } from './plan.ts'
import type { MessageQuery } from './types.ts'

export type SearchRanges = {
  readonly direction: Direction
  readonly ranges: readonly OffsetRange[]
  /** The first existing offset of each partition, in the same order. */
  readonly begins: readonly bigint[]
  /** The partitions that have no range, because their leaders are out. */
  readonly outages: ReadonlyMap<number, Unavailable>
  /** As in `SearchResult`. */
  readonly isCutAtUntil: boolean
}

/**
 * Timestamps needn't ascend, so records after the first one from `until` on may still match. If
 * there are no more than these, stopping early saves too little to risk that.
 */
const lateOffsetsMax = 10_000n

export async function findRanges(
  cluster: Cluster,
  {
    topic,
    from,
    since,
    until,
    allowsUnorderedTimes,
    before,
    offline,
    isCommittedOnly = false,
  }: MessageQuery,
  all: readonly number[],
): Promise<SearchRanges> {
  const outages = new Map<number, Unavailable>()
  const at = async (spec: OffsetSpec): Promise<ReadonlyMap<number, bigint>> => {
    const wanted = all.map((partition) => ({ topic, partition, spec }))
    const isolationLevel = isCommittedOnly ? 'read_committed' : 'read_uncommitted'
    const found = await listOffsets(cluster, wanted, { isolationLevel })
    const offsets = new Map<number, bigint>()
    for (const [{ partition }, result] of found) {
      if (!result.ok && result.error instanceof Unavailable) outages.set(partition, result.error)
      else offsets.set(partition, orThrow(result).offset)
    }
    return offsets
  }
  const atTime = (time: number | undefined) => (time === undefined ? null : at(toTimeSpec(time)))
  const start = typeof from === 'object' && 'time' in from ? from.time : since
  const [begins, ends, starts, stops, returns] = await Promise.all([
    at('earliest'),
    at('latest'),
    atTime(start),
    atTime(allowsUnorderedTimes ? undefined : until),
    atTime(offline?.since),
  ])
  const positions = positionsIn(from)
  const limits = new Map(before?.map(({ partition, offset }) => [partition, offset]))
  const direction = isBackwards(from) ? 'older' : 'newer'
  const partitions = all.filter((partition) => !outages.has(partition))
  // −1 means that no record is as late as that.
  const bounds = partitions.map((partition) => {
    const begin = begins.get(partition)!
    const logEnd = ends.get(partition)!
    const last = within(limits.get(partition) ?? logEnd, { begin, last: logEnd })
    return { partition, begin, last, stop: within(stops?.get(partition) ?? last, { begin, last }) }
  })
  const late = bounds.reduce((sum, { last, stop }) => sum + last - stop, 0n)
  const isCutAtUntil = late > lateOffsetsMax
  const ranges = bounds.map(({ partition, begin, last, stop }) => {
    const end = isCutAtUntil ? stop : last
    const first =
      from === 'live' ? end : within(starts?.get(partition) ?? begin, { begin, last: end })
    const position = (offline?.partitions.includes(partition) ? returns : positions)?.get(partition)
    if (position === undefined) return { partition, start: first, end }
    const reached = within(position, { begin: first, last: end })
    return direction === 'older'
      ? { partition, start: first, end: reached }
      : { partition, start: reached, end }
  })
  return {
    direction,
    ranges,
    begins: partitions.map((partition) => begins.get(partition)!),
    outages,
    isCutAtUntil,
  }
}

function within(offset: bigint, { begin, last }: { begin: bigint; last: bigint }): bigint {
  if (offset < 0n || offset > last) return last
  return offset < begin ? begin : offset
}

/** The position in each partition. Null if the search begins at an end of the log or at a time. */
export function positionsIn(from: MessageQuery['from']): {
  get(partition: number): bigint | undefined
} | null {
  if (typeof from === 'string' || 'time' in from) return null
  if ('offset' in from) return { get: () => from.offset }
  const positions = 'older' in from ? from.older : from.newer
  return new Map(positions.map(({ partition, offset }) => [partition, offset]))
}

/** The offset itself, or the nearest one that still exists. */
export async function findNearestOffset(
  cluster: Cluster,
  { topic, partition, offset }: { topic: string; partition: number; offset: bigint },
): Promise<bigint> {
  const specs = (['earliest', 'latest'] as const).map((spec) => ({ topic, partition, spec }))
  const found = await listOffsets(cluster, specs)
  const [begin, last] = specs.map((each) => orThrow(found.get(each)!).offset)
  return within(offset, { begin: begin!, last: last! })
}
