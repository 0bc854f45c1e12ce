/**
 * Plans a search in several partitions: what to read next, and which match comes next in time.
 *
 * A search for older records reads each partition in windows from its end to its beginning. A
 * window begins where a fetch can begin, and is read forwards:
 *
 *   start          island         window       position                end
 *     │             ├───┤      ├────────────────▶│ searched before ───────│
 *
 * Windows double, so that a seldom match needs few requests and a frequent one few bytes. If the
 * records in a window are larger than expected, the fetched part becomes an island: it counts as
 * searched as soon as the search has come down to it.
 *
 * A search for newer records reads on from its position.
 */
import type { Positions } from './types.ts'

export type Direction = 'older' | 'newer'

export type OffsetRange = {
  readonly partition: number
  readonly start: bigint
  /** The offset after the last one. */
  readonly end: bigint
}

/** A range of a partition to read. */
export type Window = {
  readonly partition: number
  readonly from: bigint
  readonly to: bigint
  /** Only records from this offset on count. The first batch may begin before it. */
  readonly floor: bigint
  /** The window may end early after this number of bytes. */
  readonly bytesMax: number
}

type Found = { readonly partition: number; readonly offset: bigint; readonly timestamp: bigint }

export type Searched<M extends Found> = {
  readonly partition: number
  /** `matches` has all matches from here up to `to`, sorted by offset. */
  readonly from: bigint
  readonly to: bigint
  readonly bytes: number
  /** The timestamps of the first and the last record. Null if there were no records. */
  readonly firstTime: number | null
  readonly lastTime: number | null
  readonly matches: readonly M[]
}

type PartitionSearch<M extends Found> = OffsetRange & {
  /**
   * For `older`, everything from this offset on was searched. For `newer`, everything before it.
   */
  position: bigint
  /**
   * Matches that wait for those of other partitions. The last one in the array is the next one to
   * return.
   */
  matches: M[]
  /** The approximate timestamp of the next record. Infinite before the first record was read. */
  time: number
  /** The time between the first and the last record of the last window. */
  spanMs: number
  /** The number of offsets in the next window. */
  offsets: number
  bytesPerOffset: number
  /** Sorted by distance from the position, the nearest first. */
  islands: Searched<M>[]
}

const bytesPerOffsetFirst = 1024
const bytesMin = 64 * 1024
/** The limit for all windows that are read at the same time. */
const bytesMaxDefault = 32 * 1024 * 1024

export class SearchPlan<M extends Found> {
  readonly direction: Direction
  readonly #partitions: readonly PartitionSearch<M>[]
  readonly #byNumber: ReadonlyMap<number, PartitionSearch<M>>
  readonly #bytesMax: number
  readonly #dropped = new Set<number>()

  constructor(
    direction: Direction,
    ranges: readonly OffsetRange[],
    { firstOffsets, bytesMax = bytesMaxDefault }: { firstOffsets: number; bytesMax?: number },
  ) {
    this.direction = direction
    this.#bytesMax = bytesMax
    this.#partitions = ranges.map((range) => ({
      ...range,
      position: direction === 'older' ? range.end : range.start,
      matches: [],
      time: direction === 'older' ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY,
      spanMs: 0,
      offsets: firstOffsets,
      bytesPerOffset: bytesPerOffsetFirst,
      islands: [],
    }))
    this.#byNumber = new Map(this.#partitions.map((each) => [each.partition, each]))
  }

  /** Whether everything was searched and all matches were taken. */
  get isOver(): boolean {
    return this.#partitions.every((each) => this.#isFinished(each) && each.matches.length === 0)
  }

  /** The searched part of all offsets, from 0 to 1. */
  get share(): number {
    let [all, left] = [0, 0]
    for (const each of this.#partitions) {
      all += Number(each.end - each.start)
      left += Number(this.#left(each))
    }
    return all === 0 ? 1 : 1 - left / all
  }

  /** The time up to which all partitions were searched. Null before the first records. */
  get reached(): number | null {
    const times = this.#partitions.filter((each) => !this.#isFinished(each)).map(({ time }) => time)
    if (times.length === 0) return null
    const reached = this.direction === 'older' ? Math.max(...times) : Math.min(...times)
    return Number.isFinite(reached) ? reached : null
  }

  /** Returns the matches that come before all unread records. */
  take(countMax: number): M[] {
    const taken: M[] = []
    while (taken.length < countMax) {
      const next = this.#nextMatch()
      if (next === null || this.#waitingFor(next).length > 0) break
      taken.push(next.matches.pop()!)
    }
    return taken
  }

  /** The windows to read before more matches can be returned. Empty if there is nothing to read. */
  windows(): Window[] {
    const waiting = this.#waitingFor(this.#nextMatch())
    if (waiting.length === 0) return []
    // A partition can wait if the next window of the first partition does not reach the time of its
    // records.
    const first = waiting.reduce((one, other) =>
      this.#isBefore(other.time, one.time) ? other : one,
    )
    const sign = this.direction === 'older' ? -1 : 1
    const horizon = first.time + sign * 2 * first.spanMs
    const near = waiting.filter((each) => !this.#isBefore(horizon, each.time))
    const bytesMax = Math.max(bytesMin, this.#bytesMax / near.length)
    return near.map((each) => this.#window(each, bytesMax))
  }

  /** Stops searching a partition. Its matches so far are still returned. */
  drop(partition: number): void {
    this.#dropped.add(partition)
  }

  /** Adds the result of a window. */
  add(searched: Searched<M>): void {
    const partition = this.#byNumber.get(searched.partition)!
    const offsets = Number(searched.to - searched.from)
    if (offsets <= 0) return
    if (searched.bytes > 0) partition.bytesPerOffset = Math.max(1, searched.bytes / offsets)
    partition.offsets *= 2
    partition.spanMs = Math.abs((searched.lastTime ?? 0) - (searched.firstTime ?? 0))
    if (this.direction === 'newer') {
      partition.matches = [...searched.matches.toReversed(), ...partition.matches]
      partition.position = searched.to
      partition.time = searched.lastTime ?? partition.time
      return
    }
    partition.islands.unshift(searched)
    for (;;) {
      const island = partition.islands[0]
      if (island === undefined || island.to < partition.position) return
      partition.islands.shift()
      if (island.from >= partition.position) continue
      const { position } = partition
      const older = island.matches.filter(({ offset }) => offset < position)
      partition.matches = [...older, ...partition.matches]
      partition.position = island.from
      partition.time = island.firstTime ?? partition.time
    }
  }

  /**
   * The positions from which a later search in the same direction can continue. Null if everything
   * was searched.
   */
  rest(): Positions | null {
    return this.isOver ? null : this.positions
  }

  /** Where the search is in each partition, not counting matches that haven't been taken. */
  get positions(): Positions {
    return this.#partitions.map((each) => {
      const next = each.matches.at(-1)
      const offset =
        next === undefined
          ? each.position
          : this.direction === 'older'
            ? next.offset + 1n
            : next.offset
      return { partition: each.partition, offset }
    })
  }

  #left({ position, start, end }: PartitionSearch<M>): bigint {
    return this.direction === 'older' ? position - start : end - position
  }

  #isFinished(partition: PartitionSearch<M>): boolean {
    return this.#left(partition) <= 0n || this.#dropped.has(partition.partition)
  }

  /**
   * Whether a record with the first timestamp comes before one with the second timestamp in this
   * search.
   */
  #isBefore(one: number | bigint, other: number | bigint): boolean {
    return this.direction === 'older' ? one > other : one < other
  }

  /** The partition with the next match, as far as is known. */
  #nextMatch(): PartitionSearch<M> | null {
    let next: PartitionSearch<M> | null = null
    for (const each of this.#partitions) {
      const match = each.matches.at(-1)
      if (match === undefined) continue
      if (next === null || this.#isBefore(match.timestamp, next.matches.at(-1)!.timestamp))
        next = each
    }
    return next
  }

  /** The partitions in which an unread record may come before the next match. */
  #waitingFor(next: PartitionSearch<M> | null): PartitionSearch<M>[] {
    return this.#partitions.filter(
      (each) =>
        each.matches.length === 0 &&
        !this.#isFinished(each) &&
        (next === null || this.#isBefore(each.time, next.matches.at(-1)!.timestamp)),
    )
  }

  #window(each: PartitionSearch<M>, bytesMax: number): Window {
    const { partition, position, end, bytesPerOffset } = each
    const offsets = Math.max(1, Math.min(each.offsets, Math.floor(bytesMax / bytesPerOffset)))
    const bytes = Math.ceil(Math.min(bytesMax, Math.max(bytesMin, 2 * offsets * bytesPerOffset)))
    each.offsets = offsets
    if (this.direction === 'newer') {
      return { partition, from: position, to: end, floor: position, bytesMax: bytes }
    }
    const floor = each.islands[0]?.to ?? each.start
    const wanted = position - BigInt(offsets)
    const from = wanted > floor ? wanted : floor
    return { partition, from, to: position, floor, bytesMax: bytes }
  }
}
