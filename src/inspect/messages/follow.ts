/** Returns new records as they arrive. */
import type { Cluster } from '../../client/cluster.ts'
import type { Fetched, TopicReader } from '../../client/topic-reader.ts'
import { pause } from '../../host/clock.ts'
import * as layout from '../../protocol/batch/layout.ts'
import type { RecordFilter } from './filter.ts'
import { findNearestOffset } from './ranges.ts'
import { type Match, type Scanned, scan } from './scan.ts'
import { untilAborted } from './until-aborted.ts'
import { nextOffset } from './windows.ts'

type FollowOptions = {
  readonly cluster: Cluster
  readonly topic: string
  /** A reader whose fetches wait for records. */
  readonly reader: TopicReader
  readonly filter: RecordFilter | null
  /** The maximum number of matches that are returned at once. The newest are kept. */
  readonly limit: number
  readonly signal: AbortSignal | undefined
  readonly onScanned: (scanned: Scanned, bytes: number) => void
  /** Called after each fetch that has advanced the positions, also without matches. */
  readonly onMatches: (matches: readonly Match[], skipped: number) => Promise<void> | void
  /** Called right before each fetch. A promise says that the positions are being checked. */
  readonly checkLeaders: () => Promise<void> | null
  /** Called if the offset `from` doesn't exist, so that a partition continues at `to`. */
  readonly onMoved: (partition: number, from: bigint, to: bigint) => void
  /** Called whenever a fetch has waited in vain for new records. */
  readonly onQuiet: () => void
}

/**
 * The shortest time between two fetches, so that many records are fetched together. A fetch for
 * each record would cost more than the record. After a quiet time, a record is returned
 * immediately.
 */
const intervalMs = 100
const partitionBytesMax = 4 * 1024 * 1024

/** Advances the positions until the signal is aborted. The caller may add partitions meanwhile. */
export async function follow(
  positions: Map<number, bigint>,
  options: FollowOptions,
): Promise<void> {
  const { cluster, topic, reader, signal } = options
  const { clock } = cluster.settings.host
  while (signal?.aborted !== true) {
    const checking = options.checkLeaders()
    if (checking !== null) {
      await untilAborted(checking, signal)
      continue
    }
    const began = clock.monotonic()
    const wanted = [...positions].map(([partition, offset]) => ({
      ...{ partition, offset, bytesMax: partitionBytesMax },
    }))
    const answers = await untilAborted(reader.fetch(wanted), signal)
    if (answers === null) return
    const arrived: [number, Fetched][] = []
    for (const [partition, answer] of answers) {
      if (answer === 'moved') {
        const at = { topic, partition, offset: positions.get(partition)! }
        const nearest = await findNearestOffset(cluster, at)
        positions.set(partition, nearest)
        options.onMoved(partition, at.offset, nearest)
      } else if (answer.bytes.length > 0) arrived.push([partition, answer])
    }
    if (arrived.length > 0) await handOut(arrived, positions, options)
    else options.onQuiet()
    const restMs = intervalMs - (clock.monotonic() - began)
    if (restMs > 0) await untilAborted(pause(clock, restMs), signal)
  }
}

async function handOut(
  arrived: readonly [number, Fetched][],
  positions: Map<number, bigint>,
  { topic, filter, limit, signal, onScanned, onMatches }: FollowOptions,
): Promise<void> {
  const matches: Match[] = []
  let skipped = 0
  for (const [partition, { bytes, aborted }] of arrived) {
    const to = nextOffset(bytes)
    const position = positions.get(partition)!
    const newest =
      filter === null ? newestIn(bytes, position, limit) : { from: position, before: 0 }
    const onMatch = (match: Match) => {
      matches.push(match)
      return false
    }
    const range = { from: newest.from, to, filter, onMatch }
    const scanned = await scan({ topic, partition, bytes, aborted }, range)
    skipped += newest.before
    onScanned({ ...scanned, tested: scanned.tested + newest.before }, bytes.length)
    // An abort can end the scan in the middle of a slow regular expression.
    positions.set(partition, signal?.aborted ? scanned.next : to)
  }
  matches.sort((one, other) => Number(one.timestamp - other.timestamp))
  const shown = matches.length > limit ? matches.slice(-limit) : matches
  skipped += matches.length - shown.length
  await onMatches(shown, skipped)
}

/**
 * Returns the batches with the newest records, and the number of records before them. Those are not
 * decoded.
 */
function newestIn(
  bytes: Uint8Array,
  position: bigint,
  limit: number,
): { from: bigint; before: number } {
  const batches: { base: bigint; count: number }[] = []
  for (const at of layout.batches(bytes)) {
    if (layout.magicOf(bytes, at) < 2) return { from: position, before: 0 }
    if (layout.isControl(bytes, at)) continue
    const base = layout.baseOffsetOf(bytes, at)
    const left = Number(layout.lastOffsetOf(bytes, at) - position) + 1
    batches.push({ base, count: Math.min(layout.countOf(bytes, at), left) })
  }
  let wanted = limit
  let first = batches.length
  while (first > 0 && wanted > 0) wanted -= batches[--first]!.count
  const before = batches.slice(0, first).reduce((sum, { count }) => sum + count, 0)
  return { from: before === 0 ? position : batches[first]!.base, before }
}
