/**
 * The loops for every byte of a pipe and every record that a broker gets, in AssemblyScript. `npm
 * run engine` compiles them into `engine-bytes.ts`. WebAssembly needs no warm-up, and handles
 * sixteen bytes at a time.
 * `engine.ts` calls these functions and lays out the memory.
 */

import { copy, spanBytes, varint, width, zigzag } from './bytes.as'

export { checkRecords } from './check.as'
export { findField, findKeys } from './fields.as'
export { scanRecords } from './json.as'
export { packRows } from './rows.as'
export { findOddQuotes, findUnbalancedLine } from './whole.as'

const newline: u8 = 10
const carriageReturn: u8 = 13

/**
 * Finds the lines between two addresses. Writes the start and end of each one into `bounds`,
 * relative to the source. `result` gets the start of the first line that does not end there or has
 * no room in `bounds`. Returns the number of lines.
 */
export function cutLines(
  source: usize,
  from: usize,
  end: usize,
  bounds: usize,
  countMax: i32,
  result: usize,
): i32 {
  const newlines = i8x16.splat(newline)
  const returns = i8x16.splat(carriageReturn)
  let start = from
  let count = 0
  for (let at = from; at < end && count < countMax; at += 16) {
    const bytes = v128.load(at)
    let found = i8x16.bitmask(v128.or(i8x16.eq(bytes, newlines), i8x16.eq(bytes, returns)))
    if (end - at < 16) found &= (1 << (<i32>(end - at))) - 1
    for (; found !== 0 && count < countMax; found &= found - 1) {
      const lineEnd = at + ctz(found)
      // This newline belongs to the carriage return before it.
      if (lineEnd < start) continue
      const bound = bounds + ((<usize>count) << 3)
      count++
      store<i32>(bound, <i32>(start - source))
      store<i32>(bound, <i32>(lineEnd - source), 4)
      start = lineEnd + 1
      const isReturn = load<u8>(lineEnd) === carriageReturn
      if (isReturn && start < end && load<u8>(start) === newline) start++
    }
  }
  store<i32>(result, <i32>(start - source))
  return count
}

/**
 * Parses headers such as `key:value,key:value` before a delimiter, and writes them as a batch has
 * them. `rests` gets the bounds of what follows them in each line. Returns false if a line has no
 * delimiter, a header has no separator, or the headers need more room.
 */
export function splitHeaders(
  source: usize,
  bounds: usize,
  count: i32,
  delimiter: usize,
  delimiterSize: usize,
  separator: usize,
  separatorSize: usize,
  keySeparator: usize,
  keySeparatorSize: usize,
  rests: usize,
  spans: usize,
  headers: usize,
  headersSizeMax: usize,
): bool {
  let at = headers
  for (let i = 0; i < count; i++) {
    const start = load<i32>(bounds)
    const end = load<i32>(bounds, 4)
    const headersEnd = find(source, start, end, delimiter, delimiterSize)
    if (headersEnd < 0) return false
    store<i32>(spans, <i32>(at - headers), 20)
    let headerCount = 0
    for (let from = start; from <= headersEnd; headerCount++) {
      const found = find(source, from, headersEnd, separator, separatorSize)
      const headerEnd = found < 0 ? headersEnd : found
      const keyEnd = find(source, from, headerEnd, keySeparator, keySeparatorSize)
      if (keyEnd < 0) return false
      const valueStart = keyEnd + <i32>keySeparatorSize
      if (at + (headerEnd - from) + overheadMax > headers + headersSizeMax) return false
      at = varint(at, zigzag(keyEnd - from))
      at = copy(at, source + from, keyEnd - from)
      at = varint(at, zigzag(headerEnd - valueStart))
      at = copy(at, source + valueStart, headerEnd - valueStart)
      from = headerEnd + <i32>separatorSize
    }
    store<i32>(spans, headerCount, 16)
    store<i32>(spans, <i32>(at - headers), 24)
    store<i32>(rests, headersEnd + <i32>delimiterSize)
    store<i32>(rests, end, 4)
    bounds += 8
    rests += 8
    spans += spanBytes
  }
  return true
}

/**
 * Converts lines to spans. Without a separator the whole line is the value. Otherwise the key is
 * before the separator and the value after it. Returns the number of converted lines: it stops at a
 * line without a separator, unless keys are optional. `hasHeaders`: the spans have the places of
 * the headers already.
 */
export function splitLines(
  source: usize,
  bounds: usize,
  count: i32,
  separator: usize,
  separatorSize: usize,
  isKeyed: bool,
  isKeyOptional: bool,
  hasHeaders: bool,
  spans: usize,
): i32 {
  for (let i = 0; i < count; i++) {
    const start = load<i32>(bounds)
    const end = load<i32>(bounds, 4)
    let keyEnd = -1
    if (isKeyed) {
      keyEnd = find(source, start, end, separator, separatorSize)
      if (keyEnd < 0 && !isKeyOptional) return i
    }
    store<i32>(spans, keyEnd < 0 ? -1 : start)
    store<i32>(spans, keyEnd, 4)
    store<i32>(spans, keyEnd < 0 ? start : keyEnd + <i32>separatorSize, 8)
    store<i32>(spans, end, 12)
    if (!hasHeaders) {
      store<i32>(spans, 0, 16)
      store<i64>(spans, 0, 20)
    }
    bounds += 8
    spans += spanBytes
  }
  return count
}

function find(source: usize, start: i32, end: i32, pattern: usize, size: usize): i32 {
  if (size === 0) return start
  const last = source + end - size
  const firsts = i8x16.splat(load<u8>(pattern))
  for (let at = source + start; at <= last; at += 16) {
    let found = i8x16.bitmask(i8x16.eq(v128.load(at), firsts))
    for (; found !== 0; found &= found - 1) {
      const place = at + ctz(found)
      if (place > last) return -1
      if (size === 1 || memory.compare(place, pattern, size) === 0) return <i32>(place - source)
    }
  }
  return -1
}

/**
 * Writes records at `out`. Stops at a record that does not fit, or whose bytes are not loaded: only
 * the bytes between `low` and `high` of the source and of the headers are in memory. `source` is
 * the address of the source's first byte, loaded or not. Returns the position of the next record in
 * `order`. `result` gets the number of bytes and the largest timestamp delta.
 */
export function writeRecords(
  spans: usize,
  order: usize,
  from: i32,
  to: i32,
  source: usize,
  low: i32,
  high: i32,
  headers: usize,
  headersLow: i32,
  headersHigh: i32,
  timestamps: usize,
  presetTime: f64,
  baseTime: f64,
  offsetDelta: i32,
  out: usize,
  outEnd: usize,
  result: usize,
): i32 {
  let at = out
  let largest = -Infinity
  let next = from
  for (; next < to; next++) {
    const index = order === 0 ? next : load<i32>(order + ((<usize>next) << 2))
    const span = spans + <usize>index * spanBytes
    const keyStart = load<i32>(span)
    const keyEnd = load<i32>(span, 4)
    const valueStart = load<i32>(span, 8)
    const valueEnd = load<i32>(span, 12)
    const headerCount = load<i32>(span, 16)
    if (keyStart >= 0 && (keyStart < low || keyEnd > high)) break
    if (valueStart >= 0 && (valueStart < low || valueEnd > high)) break
    let headersStart = 0
    let headersSize = 0
    if (headerCount > 0) {
      headersStart = load<i32>(span, 20)
      headersSize = load<i32>(span, 24) - headersStart
      if (headersStart < headersLow || headersStart + headersSize > headersHigh) break
    }
    const keySize = keyStart < 0 ? 0 : keyEnd - keyStart
    const valueSize = valueStart < 0 ? 0 : valueEnd - valueStart
    const partsSize = keySize + valueSize + headersSize
    if (at + partsSize + overheadMax > outEnd) break
    const own = timestamps === 0 ? -1.0 : load<f64>(timestamps + ((<usize>index) << 3))
    const timestampDelta = (own < 0 ? presetTime : own) - baseTime
    if (timestampDelta > largest) largest = timestampDelta
    const time = zigzag(<i64>timestampDelta)
    const offset = zigzag(offsetDelta++)
    const keyLength = zigzag(keyStart < 0 ? -1 : keySize)
    const valueLength = zigzag(valueStart < 0 ? -1 : valueSize)
    const count = zigzag(headerCount)
    const size =
      1 +
      width(time) +
      width(offset) +
      width(keyLength) +
      width(valueLength) +
      width(count) +
      partsSize
    at = varint(at, zigzag(size))
    store<u8>(at++, 0)
    at = varint(at, time)
    at = varint(at, offset)
    at = varint(at, keyLength)
    if (keySize > 0) at = copy(at, source + keyStart, keySize)
    at = varint(at, valueLength)
    if (valueSize > 0) at = copy(at, source + valueStart, valueSize)
    at = varint(at, count)
    if (headersSize > 0) at = copy(at, headers + headersStart, headersSize)
  }
  store<i32>(result, <i32>(at - out))
  store<f64>(result, largest, 8)
  return next
}

/** More than the varints and the attributes of a record need. */
const overheadMax: usize = 40
