/** Offsets whose records `jackdaw revert` has removed. They count neither as lag nor as lost. */
import { larger, smaller } from '../../base/bigint.ts'
import { requestAtLeaders } from '../../client/admin/at-leaders.ts'
import type { Cluster } from '../../client/cluster.ts'
import { done } from '../../client/result.ts'
import { keyOf, type TopicPartition } from '../../client/topic-partition.ts'
import { describeReverts } from '../../protocol/apis/describe-reverts.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import type { LagSource } from './offsets.ts'

/** In ascending order, without overlaps. `to` is exclusive. */
export type Reverted = readonly { readonly from: bigint; readonly to: bigint }[]

type Range = TopicPartition & Reverted[number]

/**
 * The reverted ranges of each partition, by `keyOf`. Only local brokers report them. A range that
 * can't be read or confirmed is left out, and then counts as lag.
 */
export async function readReverted(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
): Promise<Map<string, Reverted>> {
  const keys = new Set(partitions.map(keyOf))
  const noted = (await readNotedRanges(cluster)).filter((range) => keys.has(keyOf(range)))
  return confirmRanges({ cluster }, noted)
}

/** What one broker remembers of reverts. These offsets may have records again. */
export async function readNotedRanges(cluster: Cluster): Promise<readonly Range[]> {
  try {
    return await requestRanges(await cluster.any(), [])
  } catch (error) {
    if (error instanceof KafkaError) return []
    throw error
  }
}

async function requestRanges(
  broker: Connection,
  candidates: readonly Range[],
): Promise<readonly Range[]> {
  if (broker.version(describeReverts) === null) return []
  return (await broker.call(describeReverts, { candidates })).ranges
}

/** Keeps the ranges in which the leader's log has no record, by partition key. */
export async function confirmRanges(
  { cluster, timeoutMs }: LagSource,
  noted: readonly Range[],
): Promise<Map<string, Reverted>> {
  if (noted.length === 0) return new Map()
  const identify = (range: Range) => `${keyOf(range)} ${range.from} ${range.to}`
  // One retry finds a new leader. More would delay an answer that can do without the ranges.
  const call = { callName: 'describeReverts', api: 'DESCRIBE_REVERTS', timeoutMs, retries: 1 }
  const results = await requestAtLeaders(cluster, call, noted, async (connection, candidates) => {
    // The metadata may name a port, which lacks this API, even for the broker behind our socket.
    const broker = connection.version(describeReverts) === null ? await cluster.any() : connection
    const ranges = await requestRanges(broker, candidates)
    const confirmed = new Set(ranges.map(identify))
    return new Map(candidates.map((range) => [range, done(confirmed.has(identify(range)))]))
  })
  return mergeRanges(
    [...results].flatMap(([range, found]) => (found.ok && found.value ? range : [])),
  )
}

/** By partition key. Reverts to different checkpoints can name an offset twice. */
export function mergeRanges(ranges: readonly Range[]): Map<string, Reverted> {
  const merged = new Map<string, { from: bigint; to: bigint }[]>()
  for (const range of ranges.toSorted((a, b) => Number(a.from - b.from))) {
    const known = merged.get(keyOf(range)) ?? []
    merged.set(keyOf(range), known)
    const last = known.at(-1)
    if (last !== undefined && range.from <= last.to) last.to = larger(last.to, range.to)
    else known.push({ from: range.from, to: range.to })
  }
  return merged
}

/** How many of the offsets from `start` up to `end` were reverted. */
export function countReverted(reverted: Reverted | undefined, start: bigint, end: bigint): bigint {
  let count = 0n
  for (const { from, to } of reverted ?? [])
    count += larger(0n, smaller(to, end) - larger(from, start))
  return count
}

/** The offset itself, or the first one after it that wasn't reverted. */
export function skipReverted(reverted: Reverted | undefined, offset: bigint): bigint {
  let next = offset
  for (const { from, to } of reverted ?? []) if (from <= next && next < to) next = to
  return next
}
