/**
 * Which offset of the source became which offset of the target. Transactions, compaction and
 * retention leave gaps in the source, and markers and other producers leave gaps in the target. So
 * the map consists of runs of records that follow each other on both sides.
 */
import { larger, smaller } from '../../base/bigint.ts'
import { lastWhere } from '../../base/last-where.ts'
import { addRange, type Range } from '../../client/offset-ranges.ts'

/** Records at offsets that follow each other. */
export type Stretch = { readonly offset: bigint; count: number }

export type Run = { readonly source: bigint; readonly target: bigint; readonly count: number }

/** What one transaction has copied of one partition. */
export type Step = {
  readonly partition: number
  /** The offsets that were read, with those that have no record. */
  readonly read: readonly Range[]
  readonly runs: readonly Run[]
  /** A transaction's marker follows the records in the target. */
  readonly hasMarker: boolean
  /** The offsets that the source deleted before they could be read. */
  readonly lost?: readonly Range[]
  /** The offset at which the source's partition was empty, if it had no earlier step. */
  readonly emptyAt?: bigint | undefined
  /** Where the target's partition ended at that time. */
  readonly targetEnd?: bigint | undefined
  /** For each leader epoch of the source, the offset after the last record that was read in it. */
  readonly epochs?: ReadonlyMap<number, bigint>
  /** The target's leader epoch after the records were written. */
  readonly targetEpoch?: number
}

/** Both lists have the same records in the same order. */
export function pairStretches(read: readonly Stretch[], written: readonly Stretch[]): Run[] {
  const runs: Run[] = []
  let index = 0
  let used = 0
  for (const stretch of read) {
    for (let done = 0; done < stretch.count; ) {
      const batch = written[index]!
      const count = Math.min(stretch.count - done, batch.count - used)
      const [source, target] = [stretch.offset + BigInt(done), batch.offset + BigInt(used)]
      const last = runs.at(-1)
      const length = BigInt(last?.count ?? 0)
      if (
        last !== undefined &&
        last.source + length === source &&
        last.target + length === target
      ) {
        runs[runs.length - 1] = { ...last, count: last.count + count }
      } else runs.push({ source, target, count })
      done += count
      used += count
      if (used < batch.count) continue
      index++
      used = 0
    }
  }
  return runs
}

/** Each run is three numbers: its distances from the end of the run before, and its count. */
export function encodeStep(step: Step): object {
  const { partition, read, runs, hasMarker, lost, emptyAt, targetEnd, epochs, targetEpoch } = step
  let [source, target] = [0n, 0n]
  const numbers = runs.flatMap((run) => {
    const distances = [Number(run.source - source), Number(run.target - target)]
    source = run.source + BigInt(run.count)
    target = run.target + BigInt(run.count)
    return [...distances, run.count]
  })
  return {
    ...{ partition, read: encodeRanges(read), runs: numbers, hasMarker, targetEpoch },
    ...(lost?.length ? { lost: encodeRanges(lost) } : {}),
    ...(emptyAt === undefined ? {} : { emptyAt: Number(emptyAt) }),
    ...(targetEnd === undefined ? {} : { targetEnd: Number(targetEnd) }),
    ...(epochs?.size ? { epochs: [...epochs].flat().map(Number) } : {}),
  }
}

const encodeRanges = (ranges: readonly Range[]): number[] =>
  ranges.flatMap(({ start, end }) => [Number(start), Number(end)])

const decodePairs = (numbers: readonly number[]): [number, number][] =>
  Array.from({ length: numbers.length / 2 }, (_, at) => [numbers[2 * at]!, numbers[2 * at + 1]!])

const decodeRanges = (numbers: readonly number[]): Range[] =>
  decodePairs(numbers).map(([start, end]) => ({ start: BigInt(start), end: BigInt(end) }))

/** Null for a value that `encodeStep` has not made. */
export function decodeStep(value: { readonly [name: string]: unknown }): Step | null {
  const { partition, read: ranges, runs: numbers, hasMarker, lost, epochs, targetEpoch } = value
  if (typeof partition !== 'number' || typeof hasMarker !== 'boolean') return null
  if (!areGroups(ranges, 2) || !areGroups(numbers, 3)) return null
  const runs: Run[] = []
  let [source, target] = [0n, 0n]
  for (let at = 0; at < numbers.length; at += 3) {
    const count = numbers[at + 2]!
    source += BigInt(numbers[at]!)
    target += BigInt(numbers[at + 1]!)
    runs.push({ source, target, count })
    source += BigInt(count)
    target += BigInt(count)
  }
  return {
    ...{ partition, read: decodeRanges(ranges), runs, hasMarker },
    ...(areGroups(lost, 2) && { lost: decodeRanges(lost) }),
    ...(Number.isSafeInteger(value.emptyAt) && { emptyAt: BigInt(value.emptyAt as number) }),
    ...(Number.isSafeInteger(value.targetEnd) && { targetEnd: BigInt(value.targetEnd as number) }),
    ...(areGroups(epochs, 2) && {
      epochs: new Map(decodePairs(epochs).map(([epoch, end]) => [epoch, BigInt(end)])),
    }),
    ...(typeof targetEpoch === 'number' && { targetEpoch }),
  }
}

const areGroups = (value: unknown, size: number): value is number[] =>
  Array.isArray(value) && value.length % size === 0 && value.every(Number.isSafeInteger)

/** The sum of the steps of a partition. It has no runs, so it does not grow with the records. */
export class Copied {
  /** Offsets of the source. */
  readonly read: Range[] = []
  /** Offsets of the target that have a copied record, or a marker between two of these. */
  readonly written: Range[] = []
  /** The offset after the last copied record, if a marker is still to follow. Else null. */
  markerFrom: bigint | null = null
  /** The target's offsets that have been `markerFrom`, and aren't part of `written`. */
  readonly markers: Range[] = []
  /** Offsets that the source deleted before a run could read them. */
  readonly lost: Range[] = []
  /** The offset at which a run found the source's partition empty, before any other step. */
  emptyAt: bigint | null = null
  /** Where the target's partition ended at that time, if the step has recorded it. */
  targetEnd: bigint | null = null
  /** The offset that each leader epoch must still reach, unless the log was rolled back. */
  readonly sourceEpochs = new Map<number, bigint>()
  readonly targetEpochs = new Map<number, bigint>()
  /** When the last step was written, other than one with `emptyAt`. */
  timestamp: number | null = null

  add({ read, runs, hasMarker, lost = [], emptyAt, targetEnd, epochs, targetEpoch }: Step): void {
    this.emptyAt ??= emptyAt ?? null
    this.targetEnd ??= targetEnd ?? null
    for (const range of read) addRange(this.read, range)
    for (const range of lost) addRange(this.lost, range)
    for (const [epoch, end] of epochs ?? []) {
      this.sourceEpochs.set(epoch, larger(end, this.sourceEpochs.get(epoch) ?? 0n))
    }
    if (runs.length === 0) return
    // The marker lies before the next transaction, so a gap of one offset is the marker.
    const { target: first } = runs[0]!
    if (this.markerFrom === first - 1n) addRange(this.written, this.markers.pop()!)
    for (const { target, count } of runs) {
      addRange(this.written, { start: target, end: target + BigInt(count) })
    }
    if (targetEpoch !== undefined) this.targetEpochs.set(targetEpoch, this.written.at(-1)!.end)
    this.markerFrom = hasMarker ? this.written.at(-1)!.end : null
    if (hasMarker) this.markers.push({ start: this.markerFrom!, end: this.markerFrom! + 1n })
  }
}

/** Finds the place in the target for one offset of the source, from runs in any order. */
export class Translation {
  readonly offset: bigint
  /** The first offset in the target with a record from `offset` or later. */
  firstUnread: bigint | null = null
  /** The offset in the target after the last record from before `offset`. */
  afterRead: bigint | null = null

  constructor(offset: bigint) {
    this.offset = offset
  }

  /** The runs ascend on both sides, as those of one step do. */
  add(runs: readonly Run[]): void {
    // The first run that ends after the offset.
    const endsBefore = ({ source, count }: Run) => source + BigInt(count) <= this.offset
    const low = lastWhere(runs.length, (index) => endsBefore(runs[index]!)) + 1
    const [before, run] = [runs[low - 1], runs[low]]
    if (before !== undefined) this.#noteRead(before.target + BigInt(before.count))
    if (run === undefined) return
    const first = run.target + larger(0n, this.offset - run.source)
    if (first > run.target) this.#noteRead(first)
    this.firstUnread = smaller(this.firstUnread ?? first, first)
  }

  #noteRead(end: bigint): void {
    this.afterRead = larger(this.afterRead ?? end, end)
  }
}

/** The runs of a copy in the other direction. */
export const reversed = (runs: readonly Run[]): Run[] =>
  runs.map(({ source, target, count }) => ({ source: target, target: source, count }))
