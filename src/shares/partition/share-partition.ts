import { lastWhere } from '../../base/last-where.ts'
import type { StateBatch } from '../state/batches.ts'

/** The ids are those of the share state. `archiving` records wait for their dead letters. */
export const recordStates = {
  available: 0,
  acquired: 1,
  acknowledged: 2,
  archiving: 3,
  archived: 4,
} as const
export type RecordState = (typeof recordStates)[keyof typeof recordStates]

/** Offsets are numbers, relative to `base` of the partition. */
export interface RecordRange {
  first: number
  last: number
  state: RecordState
  /** How often the records have been delivered. */
  deliveryCount: number
  /** How many records were first delivered together with these. A split doesn't change it. */
  firstDeliverySize: number
  /** The member that has acquired the records, or was the last one. Empty: none is known. */
  memberId: string
  /** When that member has acquired them. A renewal does not change it. */
  acquiredAt: number
  /** When the lock of acquired records ends. */
  lockedUntil: number
  /** The state after a successful `write`. Null: `state` is not about to change. */
  next: RecordState | null
  /** Whether `next` comes from a rejection. A gap is archived, too, but it has no record. */
  isRejected: boolean
  /** The write to the share state that has the latest change of the range. 0: it is written. */
  write: number
}

export interface SharePartition {
  readonly base: bigint
  /** The share partition's start offset. The group is done with everything before it. */
  start: number
  /** The offset after the last one that was ever acquired. */
  end: number
  readonly ranges: RecordRange[]
  /** No offset before this one is available. */
  availableFrom: number
  /** The write that takes the next changes. */
  write: number
  /** There are changes for the next write. */
  isChanged: boolean
  isWriting: boolean
}

/** The group's configurations. */
export interface ShareLimits {
  readonly deliveryCountMax: number
  /** The maximum number of offsets between `start` and `end`. */
  readonly recordLocksMax: number
  readonly lockDurationMs: number
  /** Whether the group has a dead-letter topic (KIP-1191). */
  readonly hasDeadLetters?: boolean
}

/** The state of records that were rejected or have used up their deliveries. */
export const failedState = ({
  hasDeadLetters,
}: Pick<ShareLimits, 'hasDeadLetters'>): RecordState =>
  hasDeadLetters ? recordStates.archiving : recordStates.archived

/** Whether a state counts as finished in the group's lag. */
export const isFinalState = (state: number): boolean =>
  state === recordStates.acknowledged || state === recordStates.archived

/** Records that the group gives up: they were rejected, or delivered as often as allowed. */
export interface ExhaustedRecords {
  readonly isRejected?: true
  readonly firstOffset: bigint
  readonly lastOffset: bigint
  readonly deliveryCount: number
  /** The last member that had them. Empty: it was a member of an earlier leader. */
  readonly memberId: string
}

/** As the share state has it. Offsets without a batch were never acknowledged or released. */
export type StoredBatch = StateBatch

export const offsetAt = ({ base }: SharePartition, offset: number): bigint => base + BigInt(offset)

export const relativeTo = ({ base }: SharePartition, offset: bigint): number =>
  Number(offset - base)

export const isDone = ({ state, next }: RecordRange): boolean =>
  next === null && isFinalState(state)

export const isAvailable = ({ state, next }: RecordRange): boolean =>
  next === null && state === recordStates.available

export function newRange(
  first: number,
  last: number,
  state: RecordState,
  deliveryCount = 0,
): RecordRange {
  return {
    first,
    last,
    state,
    deliveryCount,
    firstDeliverySize: last + 1 - first,
    memberId: '',
    acquiredAt: 0,
    lockedUntil: 0,
    next: null,
    isRejected: false,
    write: 0,
  }
}

/** Continues from what the share state has. The batches are in order and do not overlap. */
export function openSharePartition(
  startOffset: bigint,
  batches: readonly StoredBatch[] = [],
): SharePartition {
  const partition: SharePartition = {
    base: startOffset,
    start: 0,
    end: 0,
    ranges: [],
    availableFrom: 0,
    write: 1,
    isChanged: false,
    isWriting: false,
  }
  for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of batches) {
    const first = Math.max(relativeTo(partition, firstOffset), partition.end)
    const last = relativeTo(partition, lastOffset)
    if (last < first) continue
    addMissing(partition, first, recordStates.available)
    const isKept = isFinalState(deliveryState) || deliveryState === recordStates.archiving
    const state = isKept ? (deliveryState as RecordState) : recordStates.available
    partition.ranges.push(newRange(first, last, state, deliveryCount))
    partition.end = last + 1
  }
  advanceStart(partition)
  return partition
}

/** Fills the gap before `upTo` with one range. */
export function addMissing(partition: SharePartition, upTo: number, state: RecordState): void {
  if (upTo <= partition.end) return
  partition.ranges.push(newRange(partition.end, upTo - 1, state))
  partition.end = upTo
}

/** The index of the range that has the offset, or the number of ranges if none has it. */
export function rangeAt({ ranges }: SharePartition, offset: number): number {
  return lastWhere(ranges.length, (index) => ranges[index]!.last < offset) + 1
}

/** Makes a range begin at the offset, and returns its index. */
export function splitAt(partition: SharePartition, offset: number): number {
  const index = rangeAt(partition, offset)
  const range = partition.ranges[index]
  if (range === undefined || range.first >= offset) return index
  partition.ranges.splice(index + 1, 0, { ...range, first: offset })
  range.last = offset - 1
  return index + 1
}

/** Moves the start over all records that the group is done with, once that is written. */
export function advanceStart(partition: SharePartition): void {
  const { ranges } = partition
  let done = 0
  while (done < ranges.length && isDone(ranges[done]!) && ranges[done]!.write === 0) done++
  if (done === 0) return
  ranges.splice(0, done)
  partition.start = ranges[0]?.first ?? partition.end
}

/**
 * Forgets the records before the offset, because the log has deleted them. Acknowledgements of
 * these records are ignored.
 */
export function startAt(partition: SharePartition, offset: bigint): void {
  const start = relativeTo(partition, offset)
  if (start <= partition.start) return
  partition.ranges.splice(0, splitAt(partition, start))
  partition.start = start
  partition.end = Math.max(partition.end, start)
  advanceStart(partition)
}

/** The lowest number of deliveries from which on records can be suspicious. */
export const suspiciousCountMin = 2

/** Joins neighbours that differ in nothing that still matters. */
export function joinRanges({ ranges }: SharePartition): void {
  let kept = 0
  for (const range of ranges) {
    const last = ranges[kept - 1]
    if (last !== undefined && isAlike(last, range)) last.last = range.last
    else ranges[kept++] = range
  }
  ranges.length = kept
}

function isAlike(one: RecordRange, other: RecordRange): boolean {
  if (one.write !== other.write) return false
  if (isDone(one) && isDone(other)) {
    return (
      one.write === 0 || (one.state === other.state && one.deliveryCount === other.deliveryCount)
    )
  }
  if (!isAvailable(one) || !isAvailable(other)) return false
  // Records that were delivered more often are handed out in the portions that they have now.
  return one.deliveryCount === other.deliveryCount && one.deliveryCount < suspiciousCountMin
}
