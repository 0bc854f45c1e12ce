/** The records that are sent together: items that have just been cut, or records that were held. */
import type { Slabs } from '../base/slabs.ts'
import { loadSlices } from '../protocol/batch/engine/engine.ts'
import { type Slices, spanWidth } from '../protocol/batch/spans.ts'
import type { CutLines, LateParts, Parts, Taken } from './parts.ts'

export interface Group {
  readonly count: number
  /** The line on which each record starts. */
  readonly numbers: Int32Array
  /** The size of its input. */
  readonly bytes: number
  /** Returns these records, each at most once. The result is valid until the next call. */
  take(from: number, to: number): Taken | Promise<Taken>
}

export function groupLines(lines: CutLines, parts: Parts | LateParts): Group {
  const { source, bounds, count, numbers } = lines
  const slice = (from: number, to: number): CutLines => ({
    source,
    bounds: bounds.subarray(from * 2, to * 2),
    count: to - from,
    numbers: numbers.subarray(from, to),
  })
  const take = (from: number, to: number) => parts.take(to - from < count ? slice(from, to) : lines)
  return { count, numbers, bytes: measureLines(lines), take }
}

/** The size of the lines, with one byte for each line end. */
export const measureLines = ({ bounds, count }: CutLines): number =>
  count === 0 ? 0 : bounds[count * 2 - 1]! - bounds[0]! + 1

export interface HeldGroup extends Group {
  /** The copy itself, for changes in place. */
  readonly slices: Slices
  take(from: number, to: number): Taken
}

/** Copies the records out of the memory that their parser reuses. `bytes` is their input's size. */
export function holdGroup(taken: Taken, lines: Int32Array, bytes: number, slabs: Slabs): HeldGroup {
  const { count } = taken.slices
  const spans = slabs.copyNumbers(taken.slices.spans, count * spanWidth)
  let [partsEnd, headersEnd] = [0, 0]
  for (let at = 0; at < spans.length; at += spanWidth) {
    partsEnd = Math.max(partsEnd, spans[at + 1]!, spans[at + 3]!)
    if (spans[at + 4]! > 0) headersEnd = Math.max(headersEnd, spans[at + 6]!)
  }
  const { source: given, headers: givenHeaders = given } = taken.slices
  const isShared = givenHeaders === given
  const source = slabs.copy(given.subarray(0, Math.max(partsEnd, isShared ? headersEnd : 0)))
  const headers = isShared ? source : slabs.copy(givenHeaders.subarray(0, headersEnd))
  const timestamps = holdUnlessAbsent(taken.slices.timestamps, count, slabs)
  const partitions = holdUnlessAbsent(taken.partitions ?? undefined, count, slabs)
  const take = (from: number, to: number): Taken => {
    const part = {
      source,
      headers,
      count: to - from,
      spans: spans.subarray(from * spanWidth, to * spanWidth),
      timestamps: timestamps?.subarray(from, to),
    }
    return {
      slices: to - from < count ? part : loadSlices(part),
      partitions: partitions?.subarray(from, to) ?? null,
    }
  }
  const slices = { source, headers, count, spans, timestamps }
  return { count, numbers: slabs.copyNumbers(lines, count), bytes, slices, take }
}

/** A negative timestamp or partition is the same as none. */
function holdUnlessAbsent<T extends Int32Array | Float64Array>(
  numbers: T | undefined,
  count: number,
  slabs: Slabs,
): T | undefined {
  for (let i = 0; numbers !== undefined && i < count; i++)
    if (numbers[i]! >= 0) return slabs.copyNumbers(numbers, count)
  return undefined
}
