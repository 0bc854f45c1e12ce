/**
 * Hands out records to a member, the lowest offsets first. It gets whole batches of the log, unless
 * it wants an exact number of records.
 */
import { releaseRange } from './release.ts'
import {
  addMissing,
  advanceStart,
  type ExhaustedRecords,
  isAvailable,
  offsetAt,
  type RecordRange,
  rangeAt,
  recordStates,
  relativeTo,
  type ShareLimits,
  type SharePartition,
  splitAt,
  suspiciousCountMin,
} from './share-partition.ts'

/** Where the next records for a member are. */
export interface Acquirable {
  readonly offset: bigint
  /** The number of offsets from there on that a member can get together. */
  readonly count: number
}

/** Batches of the log, read from the offset that `nextAcquirable` has returned. */
export interface ReadBatches {
  /** The first offset of the first batch. Compaction may have removed records before it. */
  readonly firstOffset: bigint
  /** The last offset of each batch. */
  readonly lastOffsets: readonly bigint[]
  /**
   * Transaction markers, and for `read_committed` the batches of aborted transactions. Some clients
   * never acknowledge a marker, which would block the group until its delivery limit.
   */
  readonly undeliverable: readonly OffsetRange[]
}

export interface OffsetRange {
  readonly firstOffset: bigint
  readonly lastOffset: bigint
}

export interface AcquireRequest {
  readonly memberId: string
  readonly recordsMax: number
  /** The wanted size of the returned ranges. They end where a batch of the log ends. */
  readonly batchSize: number
  /** At most `recordsMax` (`record_limit`). Otherwise the last batch is taken whole. */
  readonly isExact: boolean
}

export interface AcquiredRecords extends OffsetRange {
  readonly deliveryCount: number
}

export interface Acquisition {
  readonly acquired: readonly AcquiredRecords[]
  /** Records that were delivered too often, because the limit is lower now. */
  readonly exhausted: readonly ExhaustedRecords[]
}

/** Null: no record is available, and too many are in flight for a new one. */
export function nextAcquirable(
  partition: SharePartition,
  limits: Pick<ShareLimits, 'recordLocksMax'>,
): Acquirable | null {
  const { ranges, end } = partition
  let index = rangeAt(partition, partition.availableFrom)
  while (index < ranges.length && !isAvailable(ranges[index]!)) index++
  const first = ranges[index]?.first ?? end
  partition.availableFrom = first
  let next = first
  for (; index < ranges.length && isAvailable(ranges[index]!); index++) {
    next = ranges[index]!.last + 1
  }
  const count = next - first + (next === end ? roomFor(partition, limits) : 0)
  return count === 0 ? null : { offset: offsetAt(partition, first), count }
}

/** The last offset of the first `recordsMax` records that a member can get. There must be one. */
export function lastAcquirable(
  partition: SharePartition,
  limits: Pick<ShareLimits, 'recordLocksMax'>,
  recordsMax: number,
): bigint {
  const { ranges, end } = partition
  let wanted = recordsMax
  let last = end
  let index = rangeAt(partition, partition.availableFrom)
  for (; index < ranges.length && wanted > 0; index++) {
    const range = ranges[index]!
    if (!isAvailable(range)) continue
    last = Math.min(range.last, range.first + wanted - 1)
    wanted -= last - range.first + 1
  }
  const newCount = Math.min(wanted, roomFor(partition, limits))
  return offsetAt(partition, newCount > 0 ? end + newCount - 1 : last)
}

/** How many new records may be in flight. */
const roomFor = (
  { start, end }: SharePartition,
  { recordLocksMax }: Pick<ShareLimits, 'recordLocksMax'>,
): number => Math.max(0, recordLocksMax - (end - start))

export function acquire(
  partition: SharePartition,
  request: AcquireRequest,
  { firstOffset, lastOffsets, undeliverable }: ReadBatches,
  limits: ShareLimits,
  now: number,
): Acquisition {
  const batchEnds = lastOffsets.map((offset) => relativeTo(partition, offset) + 1)
  const readEnd = batchEnds.at(-1)
  if (readEnd === undefined) return { acquired: [], exhausted: [] }
  const portions = new Portions(partition, request, { batchEnds, limits, now })
  const readStart = relativeTo(partition, firstOffset)
  archive(partition, partition.availableFrom, readStart)
  addMissing(partition, readStart, recordStates.archived)
  const archiveUndeliverable = () => {
    for (const range of undeliverable) {
      const end = relativeTo(partition, range.lastOffset) + 1
      archive(partition, relativeTo(partition, range.firstOffset), end)
    }
  }
  archiveUndeliverable()
  portions.takeUpTo(readEnd)
  const newMax = Math.min(portions.wanted, roomFor(partition, limits))
  if (newMax > 0 && readEnd > partition.end) {
    addMissing(partition, portions.endOf(newMax, partition.end, readEnd), recordStates.available)
    archiveUndeliverable()
    portions.takeUpTo(readEnd)
  }
  advanceStart(partition)
  return { acquired: portions.acquired(), exhausted: portions.exhausted }
}

/** Archives available records that nobody can get. A new leader finds out again. */
function archive(partition: SharePartition, from: number, to: number): void {
  const first = Math.max(from, partition.start)
  if (to <= first || first >= partition.end) return
  const start = splitAt(partition, first)
  const end = splitAt(partition, to)
  for (const range of partition.ranges.slice(start, end)) {
    if (!isAvailable(range)) continue
    range.state = recordStates.archived
    range.write = 0
  }
}

interface Taken {
  readonly first: number
  end: number
  readonly deliveryCount: number
}

/** Takes available records for one request. */
class Portions {
  readonly exhausted: ExhaustedRecords[] = []
  /** How many records the member may still get. */
  wanted: number
  readonly #taken: Taken[] = []
  readonly #partition: SharePartition
  readonly #request: AcquireRequest
  readonly #batchEnds: readonly number[]
  readonly #limits: ShareLimits
  readonly #now: number

  constructor(
    partition: SharePartition,
    request: AcquireRequest,
    context: { batchEnds: readonly number[]; limits: ShareLimits; now: number },
  ) {
    this.wanted = request.recordsMax
    this.#partition = partition
    this.#request = request
    this.#batchEnds = context.batchEnds
    this.#limits = context.limits
    this.#now = context.now
  }

  takeUpTo(readEnd: number): void {
    const { ranges, availableFrom, end } = this.#partition
    let index = rangeAt(this.#partition, availableFrom)
    for (; this.wanted > 0; index++) {
      const range = ranges[index]
      if (range === undefined || range.first >= readEnd) break
      if (!isAvailable(range) || this.#archiveExhausted(range)) continue
      const portionEnd = this.#portionEnd(range, Math.min(range.last + 1, readEnd))
      if (portionEnd === range.first) break
      splitAt(this.#partition, portionEnd)
      this.#take(range)
    }
    this.#partition.availableFrom = ranges[index]?.first ?? end
  }

  /** Where `count` records from `first` on end. Unless the count is exact, a batch ends there. */
  endOf(count: number, first: number, max: number): number {
    const end = first + count
    if (end >= max) return max
    if (this.#request.isExact) return end
    return Math.min(max, this.#batchEnds.find((each) => each >= end) ?? end)
  }

  /** The ranges for the response: not much larger than the member wants. */
  acquired(): AcquiredRecords[] {
    const { batchSize, isExact } = this.#request
    return this.#taken.flatMap(({ first, end, deliveryCount }) => {
      const ends: number[] = []
      let start = first
      for (const batchEnd of isExact ? [] : this.#batchEnds) {
        if (batchEnd >= end) break
        if (batchEnd - start < batchSize) continue
        ends.push(batchEnd)
        start = batchEnd
      }
      return [...ends, end].map((each, index) => ({
        firstOffset: offsetAt(this.#partition, ends[index - 1] ?? first),
        lastOffset: offsetAt(this.#partition, each - 1),
        deliveryCount,
      }))
    })
  }

  /**
   * One bad record can make a member fail with all that it has. So records that have been delivered
   * several times come alone. Their portion is the size of their first delivery, halved for each
   * delivery from half the limit on, and the last time they come one by one.
   */
  #portionEnd({ first, deliveryCount, firstDeliverySize }: RecordRange, max: number): number {
    const { deliveryCountMax } = this.#limits
    const suspiciousCount = Math.max(suspiciousCountMin, Math.ceil(deliveryCountMax / 2))
    if (deliveryCount < suspiciousCount) return this.endOf(this.wanted, first, max)
    if (this.#taken.length > 0) return first
    const halved = Math.floor(firstDeliverySize / 2 ** (deliveryCount - suspiciousCount + 1))
    const portion = deliveryCount === deliveryCountMax - 1 ? 1 : Math.max(1, halved)
    const end = Math.min(max, first + Math.min(portion, this.wanted))
    this.wanted = 0
    return end
  }

  #take(range: RecordRange): void {
    range.state = recordStates.acquired
    if (range.deliveryCount === 0) range.firstDeliverySize = range.last + 1 - range.first
    range.deliveryCount++
    range.memberId = this.#request.memberId
    range.acquiredAt = this.#now
    range.lockedUntil = this.#now + this.#limits.lockDurationMs
    const { first, last, deliveryCount } = range
    const end = last + 1
    this.wanted = Math.max(0, this.wanted - (end - first))
    const before = this.#taken.at(-1)
    if (before?.end === first && before.deliveryCount === deliveryCount) before.end = end
    else this.#taken.push({ first, end, deliveryCount })
  }

  /** The group's limit of deliveries may have become lower. */
  #archiveExhausted(range: RecordRange): boolean {
    if (range.deliveryCount < this.#limits.deliveryCountMax) return false
    const records = releaseRange(this.#partition, range, this.#limits)
    if (records !== null) this.exhausted.push(records)
    range.write = this.#partition.write
    this.#partition.isChanged = true
    return true
  }
}
