/**
 * Packs well-formed rows of CSV as records whose values are JSON objects of strings. Every other
 * row is left to `RowCutter`, and a test compares the two.
 */
import { copy } from './bytes.as'
import { backslash, closeBrace, markSpecial, quote } from './syntax.as'

const tab: u8 = 9
const newline: u8 = 10
const carriageReturn: u8 = 13
const space: u8 = 0x20
/** The prefix of a record in `packed-records.ts`. */
const prefixBytes: usize = 32

/** What `writeRow` has found. */
let rowEnd: usize = 0
let breakCount: i32 = 0
let keyStart: usize = 0
let keyEnd: usize = 0
let isKeyQuoted: bool = false
let firstCell: usize = 0
let firstCellEnd: usize = 0
/** Whether it has given up at a closing quote with text after it. */
let hasStrayQuote: bool = false

/**
 * Packs rows until one is unusual or has no room, and returns its address. The last byte before
 * `end` is a newline. `prefixes` has the size and the JSON of what precedes each cell. `result`
 * gets the size and number of the records, the next line, and the last row's line and first cell.
 */
export function packRows(
  start: usize,
  end: usize,
  prefixes: usize,
  columnCount: i32,
  keyColumn: i32,
  delimiter: u8,
  firstLine: i32,
  outStart: usize,
  outEnd: usize,
  result: usize,
): usize {
  let row = start
  let out = outStart
  let line = firstLine
  let count = 0
  while (row < end) {
    const json = out + prefixBytes
    let jsonEnd = writeRow(
      row,
      end,
      prefixes,
      columnCount,
      keyColumn,
      delimiter,
      true,
      json,
      outEnd,
    )
    // In TSV, the quotes of such a line are text.
    if (jsonEnd === 0 && hasStrayQuote && delimiter === tab)
      jsonEnd = writeRow(row, end, prefixes, columnCount, keyColumn, delimiter, false, json, outEnd)
    if (jsonEnd === 0 || jsonEnd + (keyEnd - keyStart) > outEnd) break
    if (breakCount > 0 && mayBeSeveralRows(row, rowEnd, delimiter, columnCount)) break
    const next = keyColumn < 0 ? jsonEnd : writeKey(jsonEnd)
    store<i32>(out, <i32>(next - out))
    store<i32>(out, line, 4)
    store<i32>(out, keyColumn < 0 ? -1 : <i32>(next - jsonEnd), 8)
    store<i32>(out, <i32>(jsonEnd - json), 12)
    store<i32>(out, 0, 16)
    store<i32>(out, -1, 20)
    store<f64>(out, -1, 24)
    store<i32>(result, line, 12)
    store<i32>(result, <i32>(firstCell - outStart), 16)
    store<i32>(result, <i32>(firstCellEnd - outStart), 20)
    out = next
    line += 1 + breakCount
    count++
    row = rowEnd
  }
  store<i32>(result, <i32>(out - outStart))
  store<i32>(result, count, 4)
  store<i32>(result, line, 8)
  return row
}

/** Returns the end of the JSON, or 0 if the row is unusual. */
function writeRow(
  start: usize,
  end: usize,
  prefixes: usize,
  columnCount: i32,
  keyColumn: i32,
  delimiter: u8,
  hasQuoting: bool,
  outStart: usize,
  outEnd: usize,
): usize {
  const delimiters = i8x16.splat(delimiter)
  let at = start
  let out = outStart
  let prefix = prefixes
  let isFilled = false
  breakCount = 0
  hasStrayQuote = false
  keyEnd = keyStart
  for (let column = 0; column < columnCount; column++) {
    const prefixSize = load<i32>(prefix)
    if (out + prefixSize > outEnd) return 0
    out = copy(out, prefix + 4, prefixSize)
    const isQuoted = hasQuoting && load<u8>(at) === quote
    if (isQuoted) at++
    const from = at
    const text = out
    while (true) {
      const bytes = v128.load(at)
      v128.store(out, bytes)
      const ends = isQuoted ? 0 : i8x16.bitmask(i8x16.eq(bytes, delimiters))
      const plain = ctz((markSpecial(at) & ~i8x16.bitmask(bytes)) | ends | 0x10000)
      at += plain
      out += plain
      if (at >= end || out > outEnd) return 0
      if (plain === 16) continue
      const byte = load<u8>(at)
      if (
        isQuoted
          ? byte === quote
          : byte === delimiter || byte === newline || byte === carriageReturn
      ) {
        if (!isQuoted || load<u8>(at, 1) !== quote) break
        at++
      }
      const letter = findEscape(byte)
      if (letter === 0) return 0
      if (byte === newline) breakCount++
      store<u8>(out, backslash)
      store<u8>(out, letter, 1)
      out += 2
      at++
    }
    if (!isFilled) isFilled = at > from && isVisible(from)
    if (column === 0) {
      firstCell = text
      firstCellEnd = out
    } else if (column === 1 && <i32>(out - text) === prefixSize - 6) {
      // The row may repeat the header. The prefix is `","NAME":"`.
      if (differsOnlyInCase(text, prefix + 7, out - text)) return 0
    }
    if (column === keyColumn) {
      keyStart = from
      keyEnd = at
      isKeyQuoted = isQuoted
    }
    if (isQuoted) at++
    const isLast = column === columnCount - 1
    if (isLast && load<u8>(at) === carriageReturn) at++
    if (load<u8>(at) !== (isLast ? newline : delimiter)) {
      hasStrayQuote = isQuoted && isTextAhead(at)
      return 0
    }
    at++
    prefix += 4 + prefixSize
  }
  rowEnd = at
  store<u8>(out, quote)
  store<u8>(out, closeBrace, 1)
  return isFilled ? out + 2 : 0
}

/** One bit tells the cases apart in ASCII, and in most of Latin-1. */
function differsOnlyInCase(one: usize, other: usize, size: usize): bool {
  for (let at: usize = 0; at < size; at++) {
    if (((load<u8>(one + at) ^ load<u8>(other + at)) & ~0x20) !== 0) return false
  }
  return true
}

/** What follows the backslash, or 0 for a rare control character. */
function findEscape(byte: u8): u8 {
  if (byte >= space) return byte
  return byte === newline ? 0x6e : byte === carriageReturn ? 0x72 : byte === tab ? 0x74 : 0
}

/** Whether the character is certainly no white space. A row without such a one may be blank. */
function isVisible(at: usize): bool {
  const first = load<u8>(at)
  if (first < 0x80) return first > space
  // The first two bytes of U+00A0, U+1680, U+2000 to U+205F, U+3000 and U+FEFF.
  const two = load<u16>(at)
  return two !== 0xa0c2 && two !== 0x9ae1 && first !== 0xe2 && two !== 0x80e3 && two !== 0xbbef
}

function isTextAhead(start: usize): bool {
  let at = start
  while (load<u8>(at) === space) at++
  return isVisible(at)
}

/** Whether each line with text has at least as many delimiters as a whole row. */
function mayBeSeveralRows(start: usize, end: usize, delimiter: u8, columnCount: i32): bool {
  let count = 0
  let hasText = false
  for (let at = start; at < end; at++) {
    const byte = load<u8>(at)
    if (byte === newline) {
      if (hasText && count < columnCount - 1) return false
      count = 0
      hasText = false
    } else if (byte === delimiter) count++
    else if (byte > space && byte < 0x80) hasText = true
  }
  return columnCount > 1
}

function writeKey(start: usize): usize {
  if (!isKeyQuoted) return copy(start, keyStart, <i32>(keyEnd - keyStart))
  let out = start
  for (let at = keyStart; at < keyEnd; at++) {
    const byte = load<u8>(at)
    store<u8>(out++, byte)
    if (byte === quote) at++
  }
  return out
}
