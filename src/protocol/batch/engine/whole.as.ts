/** Finds the lines that may be only a part of a JSON value or of a CSV row. */
import { backslash, closeBrace, openBrace, openBracket, quote } from './syntax.as'

/** A bracket becomes a brace when this bit is set. */
const braceBit: u8 = 0x20

/** A bit for each of the sixteen bytes that equals this one. */
function mark(bytes: v128, byte: u8): u32 {
  return i8x16.bitmask(i8x16.eq(bytes, i8x16.splat(byte)))
}

/** The bits of the bytes that come before the end. */
function before(at: usize, end: usize): u32 {
  return end - at < 16 ? (1 << (<u32>(end - at))) - 1 : 0xffff
}

export function findOddQuotes(source: usize, bounds: usize, from: i32, count: i32): i32 {
  for (let index = from; index < count; index++) {
    const bound = bounds + ((<usize>index) << 3)
    const end = source + load<i32>(bound, 4)
    let quotes: u32 = 0
    for (let at = source + load<i32>(bound); at < end; at += 16) {
      quotes ^= mark(v128.load(at), quote) & before(at, end)
    }
    if (popcnt(quotes) & 1) return index
  }
  return count
}

export function findUnbalancedLine(source: usize, bounds: usize, from: i32, count: i32): i32 {
  for (let index = from; index < count; index++) {
    const bound = bounds + ((<usize>index) << 3)
    let start = source + load<i32>(bound)
    const end = source + load<i32>(bound, 4)
    while (start < end && load<u8>(start) <= 0x20) start++
    if (start === end) continue
    const first = load<u8>(start)
    if (first === openBracket || (first === openBrace && findClosing(start, end) !== end - 1))
      return index
  }
  return count
}

/** The brace or bracket that closes the one at `start`, not counting those in strings. Or 0. */
function findClosing(start: usize, end: usize): usize {
  let depth = 0
  /** All bits are set if the next bytes start inside a string. */
  let inside: u32 = 0
  /** 1 if a backslash precedes them. */
  let escaped: u32 = 0
  for (let at = start; at < end; at += 16) {
    const bytes = v128.load(at)
    for (let left = mark(bytes, backslash) & ~escaped; left !== 0; left &= (left - 1) & ~escaped) {
      escaped |= 2 << ctz(left)
    }
    // The parity of the quotes up to each byte says whether it's in a string.
    let text = mark(bytes, quote) & ~escaped
    text ^= text << 1
    text ^= text << 2
    text ^= text << 4
    text = (text ^ (text << 8) ^ inside) & 0xffff
    inside = text >> 15 ? 0xffff : 0
    escaped >>= 16
    const braces = v128.or(bytes, i8x16.splat(braceBit))
    const opening = mark(braces, openBrace)
    let found = (opening | mark(braces, closeBrace)) & ~text & before(at, end)
    for (; found !== 0; found &= found - 1) {
      depth += (opening >> ctz(found)) & 1 ? 1 : -1
      if (depth === 0) return at + ctz(found)
    }
  }
  return 0
}
