/**
 * Parses records as `RecordJsonWriter` prints them, without creating strings or objects. Unusual
 * records, such as those with base64, fractions, unknown fields or faults, are left to
 * `readRecordJson`.
 */
import { copy, spanBytes, varint, zigzag } from './bytes.as'
import {
  backslash,
  closeBrace,
  closeBracket,
  colon,
  comma,
  hasLineBreak,
  hexDigit,
  isBase64Object,
  nullWord,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
  skipValue,
} from './syntax.as'

const nullSize: usize = 4
/** Numbers of so many digits are exact in a double. */
const digitsMax: usize = 15

/** The order of the names that `engine.ts` writes into the memory. */
enum Field {
  none = -1,
  topic,
  partition,
  offset,
  leaderEpoch,
  timestamp,
  timestampType,
  key,
  value,
  headers,
}
const fieldCount: i32 = 9
/** A name with its quotes, and its length in the last byte. */
const nameBytes: usize = 16

/**
 * The functions that read a part of a record take its address and return the one after it, or 0 if
 * the part is unusual. WebAssembly reads and writes a global in memory each time, so the address is
 * none.
 */
/** The end of the record. */
let end: usize = 0
/** Whether the last string has escapes. */
let isEscaped: bool = false
/** The last number. */
let number: i64 = 0
/** The first field of the last record. Usually all records have the same fields. */
let firstField: i32 = 0
/** Where the next header goes, and the end of the room for headers. */
let headersAt: usize = 0
let headersEnd: usize = 0
let headerCount: i32 = 0
/** Free memory for `skipValue`. */
let stack: usize = 0
let depthMax: usize = 0

/**
 * Parses records from number `from` on, and returns the number of the first one that is unusual.
 * `result` gets the size of the headers.
 */
export function scanRecords(
  source: usize,
  bounds: usize,
  from: i32,
  count: i32,
  names: usize,
  spans: usize,
  timestamps: usize,
  partitions: usize,
  headers: usize,
  headersSize: i32,
  headersSizeMax: i32,
  result: usize,
  stackStart: usize,
  stackSize: usize,
): i32 {
  stack = stackStart
  depthMax = stackSize
  headersAt = headers + headersSize
  headersEnd = headers + headersSizeMax
  let index = from
  for (; index < count; index++) {
    const bound = bounds + ((<usize>index) << 3)
    end = source + load<i32>(bound, 4)
    const headersStart = headersAt
    const span = spans + <usize>index * spanBytes
    const isUsual = scanRecord(
      source + load<i32>(bound),
      source,
      names,
      span,
      timestamps + ((<usize>index) << 3),
      partitions + ((<usize>index) << 2),
      headersStart,
    )
    if (!isUsual) {
      headersAt = headersStart
      break
    }
    store<i32>(span, headerCount, 16)
    store<i32>(span, <i32>(headersStart - headers), 20)
    store<i32>(span, <i32>(headersAt - headers), 24)
  }
  store<i32>(result, <i32>(headersAt - headers))
  return index
}

function scanRecord(
  start: usize,
  source: usize,
  names: usize,
  span: usize,
  timestamp: usize,
  partition: usize,
  headersStart: usize,
): bool {
  let keyStart: usize = 0
  let keyEnd: usize = 0
  let isKeyEscaped = false
  let valueStart: usize = 0
  let valueEnd: usize = 0
  let isValueEscaped = false
  headerCount = 0
  store<f64>(timestamp, -1)
  store<i32>(partition, -1)
  let at = byte(start, openBrace)
  if (at === 0) return false
  let field: i32 = Field.none
  let next = at
  do {
    at = blanks(at)
    const isFirst = field === Field.none
    field = fieldAt(at, isFirst ? firstField : field + 1, names)
    if (field === Field.none) return false
    if (isFirst) firstField = field
    at = byte(at + nameSize(names, field), colon)
    if (at === 0) return false
    const valueAt = blanks(at)
    const hasValue = !isNull(valueAt)
    const quoteSize: usize = load<u8>(valueAt) === quote ? 1 : 0
    switch (field) {
      case Field.topic:
      case Field.timestampType:
        at = text(valueAt)
        break
      case Field.offset:
      case Field.leaderEpoch:
        at = integer(valueAt)
        break
      case Field.timestamp:
        at = hasValue ? integer(valueAt) : valueAt + nullSize
        store<f64>(timestamp, hasValue ? <f64>number : -1)
        break
      case Field.partition:
        at = hasValue ? integer(valueAt) : valueAt + nullSize
        if (hasValue && (number < 0 || number > i32.MAX_VALUE)) return false
        store<i32>(partition, hasValue ? <i32>number : -1)
        break
      case Field.key:
        at = part(valueAt)
        keyStart = hasValue ? valueAt + quoteSize : 0
        keyEnd = at - quoteSize
        isKeyEscaped = isEscaped
        break
      case Field.value:
        at = part(valueAt)
        valueStart = hasValue ? valueAt + quoteSize : 0
        valueEnd = at - quoteSize
        isValueEscaped = isEscaped
        break
      default:
        headersAt = headersStart
        at = headerList(valueAt, names)
    }
    if (at === 0) return false
    next = byte(at, comma)
    if (next !== 0) at = next
  } while (next !== 0)
  at = byte(at, closeBrace)
  if (at === 0 || blanks(at) !== end) return false
  // The record is usual, so the escapes in its own bytes may be replaced.
  if (isKeyEscaped) keyEnd = unescaped(keyStart, keyEnd)
  if (isValueEscaped) valueEnd = unescaped(valueStart, valueEnd)
  place(span, source, keyStart, keyEnd)
  place(span + 8, source, valueStart, valueEnd)
  return true
}

function place(span: usize, source: usize, start: usize, stop: usize): void {
  store<i32>(span, start === 0 ? -1 : <i32>(start - source))
  store<i32>(span, start === 0 ? -1 : <i32>(stop - source), 4)
}

function headerList(start: usize, names: usize): usize {
  headerCount = 0
  let at = byte(start, openBracket)
  if (at === 0) return 0
  let next = byte(at, closeBracket)
  if (next !== 0) return next
  do {
    at = byte(at, openBrace)
    if (at === 0) return 0
    const keyAt = fieldValue(at, names, Field.key)
    if (keyAt === 0) return 0
    at = text(keyAt)
    if (at === 0 || !header(keyAt, at)) return 0
    at = byte(at, comma)
    if (at === 0) return 0
    const valueAt = fieldValue(at, names, Field.value)
    if (valueAt === 0) return 0
    at = textOrNull(valueAt)
    if (at === 0 || !header(valueAt, at)) return 0
    at = byte(at, closeBrace)
    if (at === 0) return 0
    headerCount++
    next = byte(at, comma)
    if (next !== 0) at = next
  } while (next !== 0)
  return byte(at, closeBracket)
}

/** Appends a string with its quotes, or null, as the key or the value of a header. */
function header(start: usize, stop: usize): bool {
  if (load<u8>(start) !== quote) {
    if (headersAt >= headersEnd) return false
    headersAt = varint(headersAt, zigzag(-1))
    return true
  }
  const size = stop - start - 2
  if (headersAt + size + varintMax > headersEnd) return false
  if (!isEscaped) {
    headersAt = varint(headersAt, zigzag(size))
    headersAt = copy(headersAt, start + 1, <i32>size)
    return true
  }
  // The size comes first, and is known only after the escapes are replaced.
  const content = headersAt + varintMax
  copy(content, start + 1, <i32>size)
  const sizeWithout = unescaped(content, content + size) - content
  headersAt = varint(headersAt, zigzag(sizeWithout))
  memory.copy(headersAt, content, sizeWithout)
  headersAt += sizeWithout
  return true
}
const varintMax: usize = 5

/** The address of this field's value. The field must come next. */
function fieldValue(at: usize, names: usize, field: i32): usize {
  const nameAt = blanks(at)
  if (!isName(nameAt, names, field)) return 0
  const next = byte(nameAt + nameSize(names, field), colon)
  return next === 0 ? 0 : blanks(next)
}

/** The field whose name is here. The likely one is tried first. */
function fieldAt(at: usize, likely: i32, names: usize): i32 {
  let field = likely
  for (let i = 0; i < fieldCount; i++) {
    if (field === fieldCount) field = 0
    if (isName(at, names, field)) return field
    field++
  }
  return Field.none
}

function nameSize(names: usize, field: i32): usize {
  return load<u8>(names + <usize>field * nameBytes, nameBytes - 1)
}

function isName(at: usize, names: usize, field: i32): bool {
  const size = nameSize(names, field)
  const wanted = (1 << (<i32>size)) - 1
  const name = v128.load(names + <usize>field * nameBytes)
  const equal = i8x16.bitmask(i8x16.eq(v128.load(at), name))
  return at + size <= end && (equal & wanted) === wanted
}

/** Reads a key or a value. JSON other than a string or null is stored as it is. */
function part(at: usize): usize {
  if (load<u8>(at) === quote || isNull(at)) return textOrNull(at)
  isEscaped = false
  const stop = skipValue(at, end, stack, depthMax)
  return stop === 0 || isBase64Object(at, stop) || hasLineBreak(at, stop) ? 0 : stop
}

function textOrNull(at: usize): usize {
  if (!isNull(at)) return text(at)
  isEscaped = false
  return at + nullSize
}

function isNull(at: usize): bool {
  return at + nullSize <= end && load<u32>(at) === nullWord
}

/** Reads a string with its quotes. */
function text(at: usize): usize {
  if (at >= end || load<u8>(at) !== quote) return 0
  isEscaped = false
  const quotes = i8x16.splat(quote)
  const backslashes = i8x16.splat(backslash)
  const firstPrintable = i8x16.splat(0x20)
  const last = end
  for (let next = at + 1; next < last; ) {
    const bytes = v128.load(next)
    const isSpecial = v128.or(
      v128.or(i8x16.eq(bytes, quotes), i8x16.eq(bytes, backslashes)),
      i8x16.lt_u(bytes, firstPrintable),
    )
    const special = i8x16.bitmask(isSpecial)
    if (special === 0) {
      next += 16
      continue
    }
    next += ctz(special)
    if (next >= last) return 0
    const found = load<u8>(next)
    if (found === quote) return next + 1
    const size = found === backslash ? escapeSize(next) : 0
    if (size === 0) return 0
    isEscaped = true
    next += size
  }
  return 0
}

/** The length of an escape sequence. 0 if it is invalid. */
function escapeSize(at: usize): usize {
  if (at + 1 >= end) return 0
  switch (load<u8>(at, 1)) {
    case quote:
    case backslash:
    case 0x2f: // slash
    case 0x62: // b
    case 0x66: // f
    case 0x6e: // n
    case 0x72: // r
    case 0x74: // t
      return 2
    case 0x75: // u
      return unicodeEscapeSize(at)
    default:
      return 0
  }
}

/** A surrogate pair counts as one escape. Half of one is left to `readRecordJson` to report. */
function unicodeEscapeSize(at: usize): usize {
  if (!isUnicodeEscape(at)) return 0
  const unit = unitAt(at + 2)
  if (!isHigh(unit)) return isLow(unit) ? 0 : 6
  return isUnicodeEscape(at + 6) && isLow(unitAt(at + 8)) ? 12 : 0
}

function isUnicodeEscape(at: usize): bool {
  if (at + 6 > end || load<u8>(at) !== backslash || load<u8>(at, 1) !== 0x75) return false
  for (let i: usize = 2; i < 6; i++) if (hexDigit(load<u8>(at + i)) < 0) return false
  return true
}

/** Reads an integer. −1 is the only negative one. */
function integer(start: usize): usize {
  const isNegative = start < end && load<u8>(start) === 0x2d
  const first = isNegative ? start + 1 : start
  let sum: i64 = 0
  let at = first
  for (; at < end; at++) {
    const digit = <i32>load<u8>(at) - 0x30
    if (digit < 0 || digit > 9 || at - first > digitsMax) break
    sum = sum * 10 + digit
  }
  const digits = at - first
  if (digits === 0 || digits > digitsMax) return 0
  if (digits > 1 && load<u8>(first) === 0x30) return 0
  if (isNegative && sum !== 1) return 0
  number = isNegative ? -1 : sum
  return at
}

/** Skips this byte, and blanks before it. */
function byte(start: usize, wanted: u8): usize {
  const at = blanks(start)
  return at < end && load<u8>(at) === wanted ? at + 1 : 0
}

function blanks(start: usize): usize {
  return skipBlanks(start, end)
}

/**
 * Replaces the escapes of a valid JSON string in place, and returns the new end. The result is
 * never longer.
 */
function unescaped(start: usize, stop: usize): usize {
  let to = start
  for (let from = start; from < stop; ) {
    const byte = load<u8>(from++)
    if (byte !== backslash) {
      store<u8>(to++, byte)
      continue
    }
    const kind = load<u8>(from++)
    if (kind !== 0x75) {
      store<u8>(to++, control(kind))
      continue
    }
    let codePoint = unitAt(from)
    from += 4
    if (isHigh(codePoint)) {
      codePoint = 0x10000 + ((codePoint - 0xd800) << 10) + (unitAt(from + 2) - 0xdc00)
      from += 6
    }
    to = writeUtf8(to, codePoint)
  }
  return to
}

/** The byte that a character after a backslash stands for. */
function control(kind: u8): u8 {
  switch (kind) {
    case 0x62: // b
      return 0x08
    case 0x66: // f
      return 0x0c
    case 0x6e: // n
      return 0x0a
    case 0x72: // r
      return 0x0d
    case 0x74: // t
      return 0x09
    default:
      return kind
  }
}

function isHigh(unit: i32): bool {
  return unit >= 0xd800 && unit < 0xdc00
}

function isLow(unit: i32): bool {
  return unit >= 0xdc00 && unit < 0xe000
}

function unitAt(digits: usize): i32 {
  let unit = 0
  for (let i: usize = 0; i < 4; i++) unit = unit * 16 + hexDigit(load<u8>(digits + i))
  return unit
}

function writeUtf8(to: usize, codePoint: i32): usize {
  if (codePoint < 0x80) {
    store<u8>(to, <u8>codePoint)
    return to + 1
  }
  const size: usize = codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4
  let rest = codePoint
  for (let i = size - 1; i > 0; i--) {
    store<u8>(to + i, <u8>(0x80 | (rest & 0x3f)))
    rest >>= 6
  }
  const marks = size === 2 ? 0xc0 : size === 3 ? 0xe0 : 0xf0
  store<u8>(to, <u8>(marks | rest))
  return to + size
}
