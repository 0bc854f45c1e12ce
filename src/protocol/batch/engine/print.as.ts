/**
 * Prints records as text or JSON. `printer.ts` lays out the memory, and leaves enough room for the
 * longest possible output. The functions that write take an address and return the next one.
 */
import { copy } from './bytes.as'
import {
  backslash,
  closeBrace,
  colon,
  comma,
  hasLineBreak,
  isBase64Object,
  isBlank,
  markSpecial,
  measureCharacter,
  nullWord,
  openBrace,
  openBracket,
  quote,
  skipBlanks,
  skipString,
  skipValue,
} from './syntax.as'

/** In the order of `steps` in `printer.ts`, which describes them. */
enum Step {
  text,
  offset,
  timestamp,
  key,
  value,
  headerSeparator,
  headers,
  jsonKey,
  jsonValue,
  jsonHeaders,
  keyText,
  valueText,
  keySize,
  valueSize,
  valueSizeBytes,
  kcatHeaders,
}

/** In the order of `words` in `printer.ts`. */
enum Word {
  noHeaders,
  headerKey,
  headerValue,
  base64,
  unicodeEscape,
}

/** Each word has sixteen bytes, with its length in the last one. They start the memory. */
function writeWord(out: usize, word: Word): usize {
  const at = (<usize>word) << 4
  return copy(out, at, load<u8>(at, 15))
}

const rowBytes: usize = 40
/** U+FFFD in UTF-8. */
const replacement: u32 = 0xbdbfef

/** The number that was printed last, whose digits `cache` has. */
let cached: i64 = 0
let cachedSize: i32 = 0
/** Whether embedding the last key or value has dropped whitespace. */
let isInexact: bool = false
/** Whether it was printed as JSON, rather than as a string or base64. */
let isEmbedded: bool = false
/** The last number that `readSize` has read. */
let size: i32 = 0

/**
 * Runs the steps for each row, and returns the end of the output. A step is its kind, the size of
 * its text, and that text. `source` is the address that the rows' positions count from.
 */
export function printRecords(
  steps: usize,
  stepsEnd: usize,
  rows: usize,
  count: i32,
  source: usize,
  baseOffset: i64,
  baseTimestamp: i64,
  embedsJson: bool,
  cache: usize,
  start: usize,
): usize {
  let out = start
  for (let row = rows; row < rows + <usize>count * rowBytes; row += rowBytes) {
    const keyStart = load<i32>(row)
    const keySize = keyStart < 0 ? -1 : load<i32>(row, 4) - keyStart
    const valueStart = load<i32>(row, 8)
    const valueSize = valueStart < 0 ? -1 : load<i32>(row, 12) - valueStart
    const key = source + keyStart
    const value = source + valueStart
    let isKeyInexact = false
    let isValueInexact = false
    let separator: usize = 0
    for (let step = steps; step < stepsEnd; ) {
      const text = step + 8
      const textSize = load<i32>(step, 4)
      switch (load<i32>(step)) {
        case Step.text:
          out = copy(out, text, textSize)
          break
        case Step.offset:
          out = writeInteger(out, baseOffset + <i64>load<f64>(row, 24))
          break
        case Step.timestamp:
          out = writeRepeated(out, baseTimestamp + <i64>load<f64>(row, 32), cache)
          break
        case Step.key:
          out = keySize < 0 ? copy(out, text, textSize) : copy(out, key, keySize)
          break
        case Step.value:
          out = valueSize < 0 ? copy(out, text, textSize) : copy(out, value, valueSize)
          break
        case Step.headerSeparator:
          separator = step
          break
        case Step.headers:
          out = writeHeaders(out, source + load<i32>(row, 20), load<i32>(row, 16), separator, step)
          break
        case Step.jsonKey:
          out = writePart(out, key, keySize, embedsJson, true)
          isKeyInexact = isInexact || (isEmbedded && hasOtherSpellings(key, key + keySize))
          break
        case Step.jsonValue:
          out = writePart(out, value, valueSize, embedsJson, true)
          isValueInexact = isInexact
          break
        case Step.jsonHeaders:
          out = writeJsonHeaders(out, source + load<i32>(row, 20), load<i32>(row, 16), embedsJson)
          break
        case Step.keySize:
          out = writeInteger(out, keySize)
          break
        case Step.valueSize:
          out = writeInteger(out, valueSize)
          break
        case Step.valueSizeBytes:
          store<i32>(out, bswap<i32>(valueSize))
          out += 4
          break
        case Step.kcatHeaders:
          out = writeKcatHeaders(out, source + load<i32>(row, 20), load<i32>(row, 16), step)
          break
        case Step.keyText:
          if (isKeyInexact) out = writeString(copy(out, text, textSize), key, key + keySize, false)
          break
        default:
          if (isValueInexact)
            out = writeString(copy(out, text, textSize), value, value + valueSize, false)
      }
      step = text + textSize
    }
  }
  return out
}

/** Splits a number below 10⁸ into halves three times, which leaves a digit in each byte. */
function writeSmallInteger(out: usize, value: u32): usize {
  const high = value / 10000
  const fours = <u64>high | ((<u64>(value - high * 10000)) << 32)
  // Multiplying by 10486 / 2²⁰ divides by 100, and by 103 / 2¹⁰ divides by 10.
  const hundreds = ((fours * 10486) >> 20) & everyLane(0x7f)
  const twos = hundreds | ((fours - hundreds * 100) << 16)
  const tens = ((twos * 103) >> 10) & everyLane(0x000f000f)
  const digits = tens | ((twos - tens * 10) << 8)
  const zeroBits = ctz(digits | ((<u64>1) << 56)) & 56
  store<u64>(out, (digits | everyLane(0x30303030)) >> zeroBits)
  return out + 8 - <usize>(zeroBits >> 3)
}

function everyLane(half: u64): u64 {
  return half | (half << 32)
}

function writeInteger(start: usize, value: i64): usize {
  if (<u64>value < 100000000) return writeSmallInteger(start, <u32>value)
  let out = start
  if (value < 0) store<u8>(out++, 0x2d)
  let rest = <u64>(value < 0 ? -value : value)
  let end = out + 1
  for (let limit: u64 = 10; rest >= limit && end < out + 19; limit *= 10) end++
  for (let at = end; at > out; rest /= 10) store<u8>(--at, <u8>(0x30 + (rest % 10)))
  return end
}

/** For a number that is usually the same as in the record before. */
function writeRepeated(out: usize, value: i64, cache: usize): usize {
  if (value !== cached || cachedSize === 0) {
    cached = value
    cachedSize = <i32>(writeInteger(cache, value) - cache)
  }
  return copy(out, cache, cachedSize)
}

/** Reads a varint that the cursor has checked into `size`. */
function readSize(start: usize): usize {
  let at = start
  let raw: u32 = 0
  let byte: u32 = 0x80
  for (let shift = 0; byte > 0x7f; shift += 7) {
    byte = load<u8>(at++)
    raw |= (byte & 0x7f) << shift
  }
  size = <i32>(raw >> 1) ^ -(<i32>(raw & 1))
  return at
}

function writeStepText(out: usize, step: usize): usize {
  return copy(out, step + 8, load<i32>(step, 4))
}

/** As Kafka's formatter does. `nullStep` has the text for null. */
function writeHeaders(
  start: usize,
  from: usize,
  count: i32,
  separator: usize,
  nullStep: usize,
): usize {
  let out = start
  if (count === 0) return writeWord(out, Word.noHeaders)
  for (let i = 0, at = from; i < count; i++) {
    if (i > 0) out = writeStepText(out, separator)
    at = readSize(at)
    for (const end = at + size; at < end; ) {
      const bytes = load<u8>(at) < 0x80 ? 1 : measureCharacter(at, end)
      store<u32>(out, bytes < 0 ? replacement : load<u32>(at))
      out += bytes < 0 ? 3 : bytes
      at += abs(bytes)
    }
    store<u8>(out++, colon)
    at = readSize(at)
    out = size < 0 ? writeStepText(out, nullStep) : copy(out, at, size)
    at += max(size, 0)
  }
  return out
}

function writeKcatHeaders(start: usize, from: usize, count: i32, nullStep: usize): usize {
  let out = start
  for (let i = 0, at = from; i < count; i++) {
    if (i > 0) store<u8>(out++, comma)
    at = readSize(at)
    out = writeCString(out, at, size)
    store<u8>(out++, 0x3d)
    at = readSize(at + size)
    out = size < 0 ? writeStepText(out, nullStep) : writeCString(out, at, size)
    at += max(size, 0)
  }
  return out
}

/** kcat prints headers with `printf`, which stops at a zero byte. */
function writeCString(out: usize, from: usize, bytes: i32): usize {
  let length = 0
  while (length < bytes && load<u8>(from + length) !== 0) length++
  return copy(out, from, length)
}

function writeJsonHeaders(start: usize, from: usize, count: i32, embedsJson: bool): usize {
  let out = start
  for (let i = 0, at = from; i < count; i++) {
    if (i > 0) store<u8>(out++, comma)
    at = readSize(at)
    out = writeString(writeWord(out, Word.headerKey), at, at + size, true)
    at = readSize(at + size)
    out = writePart(writeWord(out, Word.headerValue), at, size, embedsJson, false)
    at += max(size, 0)
    store<u8>(out++, closeBrace)
  }
  return out
}

/** Writes null, embedded JSON, a string or base64. `mayCompact`: embedding may drop whitespace. */
function writePart(out: usize, from: usize, bytes: i32, embedsJson: bool, mayCompact: bool): usize {
  isInexact = false
  isEmbedded = false
  if (bytes < 0) {
    store<u32>(out, nullWord)
    return out + 4
  }
  const end = from + bytes
  if (embedsJson && isEmbeddable(from, end, out)) {
    const hasBreak = hasLineBreak(from, end)
    const losesBlanks = hasBreak || isBlank(load<u8>(from)) || isBlank(load<u8>(end - 1))
    if (mayCompact || !losesBlanks) {
      isInexact = losesBlanks
      isEmbedded = true
      return hasBreak ? writeWithoutBlanks(out, from, end) : copy(out, from, bytes)
    }
  }
  const next = writeString(out, from, end, false)
  return next === 0 ? writeBase64(out, from, end) : next
}

/** An object such as `{"base64": "…"}` stays a string, because a reader would decode it. */
function isEmbeddable(from: usize, end: usize, stack: usize): bool {
  const start = skipBlanks(from, end)
  const first = load<u8>(start)
  if (start === end || (first !== openBrace && first !== openBracket)) return false
  const jsonEnd = skipValue(start, end, stack, end - start)
  return jsonEnd !== 0 && skipBlanks(jsonEnd, end) === end && !isBase64Object(start, jsonEnd)
}

/**
 * Whether a tool such as jq would spell this JSON in another way, which makes it another key: it
 * has a blank between its tokens, an escape, or a DEL, which jq escapes.
 */
function hasOtherSpellings(from: usize, end: usize): bool {
  let isInString = false
  for (let at = from; at < end; at++) {
    const byte = load<u8>(at)
    if (byte === backslash || byte === 0x7f || (!isInString && isBlank(byte))) return true
    if (byte === quote) isInString = !isInString
  }
  return false
}

function writeWithoutBlanks(start: usize, from: usize, end: usize): usize {
  let out = start
  for (let at = skipBlanks(from, end); at < end; ) {
    const next = load<u8>(at) === quote ? skipString(at, end) : at + 1
    out = copy(out, at, <i32>(next - at))
    at = skipBlanks(next, end)
  }
  return out
}

/** Escapes as `JSON.stringify` does. Returns 0 for invalid UTF-8, unless it `replaces` that. */
function writeString(start: usize, from: usize, end: usize, replaces: bool): usize {
  let out = start
  store<u8>(out++, quote)
  for (let at = from; at < end; ) {
    v128.store(out, v128.load(at))
    const plain = min<usize>(ctz(markSpecial(at) | 0x10000), end - at)
    at += plain
    out += plain
    if (plain === 16 || at === end) continue
    if (load<u8>(at) < 0x80) {
      out = writeEscape(out, load<u8>(at++))
      continue
    }
    do {
      const character = measureCharacter(at, end)
      if (character < 0 && !replaces) return 0
      store<u32>(out, character < 0 ? replacement : load<u32>(at))
      out += character < 0 ? 3 : character
      at += abs(character)
    } while (at < end && load<u8>(at) >= 0x80)
  }
  store<u8>(out, quote)
  return out + 1
}

function writeEscape(out: usize, byte: u8): usize {
  store<u8>(out, backslash)
  // The letters for the bytes from 8 to 13: b, t, n, none, f and r.
  const letters: u64 = 0x7266006e7462
  const letter =
    byte >= 0x20 ? byte : byte >= 8 && byte < 14 ? <u8>(letters >> ((byte - 8) * 8)) : 0
  if (letter !== 0) {
    store<u8>(out, letter, 1)
    return out + 2
  }
  const low = byte & 15
  const digits = writeWord(out, Word.unicodeEscape)
  store<u8>(digits, 0x30 + (byte >> 4))
  store<u8>(digits, low < 10 ? 0x30 + low : 0x57 + low, 1)
  return digits + 2
}

function writeBase64(start: usize, from: usize, end: usize): usize {
  let out = writeWord(start, Word.base64)
  for (let at = from; at < end; at += 12) {
    v128.store(out, encodeTwelve(at, end))
    out += ((min<usize>(end - at, 12) + 2) / 3) * 4
  }
  for (let padding = (3 - (<i32>(end - from) % 3)) % 3; padding > 0; padding--)
    store<u8>(out - padding, 0x3d)
  store<u8>(out, quote)
  store<u8>(out, closeBrace, 1)
  return out + 2
}

/** The sixteen digits of twelve bytes. Those after the end count as zero. */
function encodeTwelve(at: usize, end: usize): v128 {
  const positions = i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15)
  const isPresent = i8x16.lt_u(positions, i8x16.splat(<i8>min<usize>(end - at, 12)))
  const bytes = v128.and(v128.load(at), isPresent)
  const words = i8x16.swizzle(bytes, i8x16(2, 1, 0, -1, 5, 4, 3, -1, 8, 7, 6, -1, 11, 10, 9, -1))
  const first = v128.or(
    i32x4.shr_u(words, 18),
    v128.and(i32x4.shr_u(words, 4), i32x4.splat(0x3f00)),
  )
  const third = v128.and(i32x4.shl(words, 10), i32x4.splat(0x3f0000))
  const fourth = v128.and(i32x4.shl(words, 24), i32x4.splat(0x3f000000))
  const sextets = v128.or(first, v128.or(third, fourth))
  // The alphabet is five ranges: A to Z, a to z, 0 to 9, + and /.
  let shift = i8x16.splat(65)
  shift = v128.bitselect(i8x16.splat(71), shift, i8x16.gt_s(sextets, i8x16.splat(25)))
  shift = v128.bitselect(i8x16.splat(-4), shift, i8x16.gt_s(sextets, i8x16.splat(51)))
  shift = v128.bitselect(i8x16.splat(-19), shift, i8x16.gt_s(sextets, i8x16.splat(61)))
  shift = v128.bitselect(i8x16.splat(-16), shift, i8x16.gt_s(sextets, i8x16.splat(62)))
  return i8x16.add(sextets, shift)
}
