/** Checks UTF-8 and JSON, as strictly as `isUtf8` and `JSON.parse` do. */

export const quote: u8 = 0x22
export const backslash: u8 = 0x5c
export const comma: u8 = 0x2c
export const colon: u8 = 0x3a
export const openBrace: u8 = 0x7b
export const closeBrace: u8 = 0x7d
export const openBracket: u8 = 0x5b
export const closeBracket: u8 = 0x5d
/** The bytes of `null` as a little-endian integer. */
export const nullWord: u32 = 0x6c6c756e
const trueWord: u32 = 0x65757274
const alseWord: u32 = 0x65736c61
/** The two halves of `"base64"`. */
const base64Start: u32 = 0x73616222
const base64End: u32 = 0x22343665

export function isBlank(byte: u8): bool {
  return byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09)
}

export function skipBlanks(start: usize, end: usize): usize {
  let at = start
  while (at < end && isBlank(load<u8>(at))) at++
  return at
}

/** The value of a hexadecimal digit, or −1. */
export function hexDigit(byte: u8): i32 {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30
  const lower = byte | 0x20
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x57 : -1
}

/**
 * The size of the character that starts with a byte above 127. If it's invalid, minus the number of
 * bytes that one U+FFFD replaces (the Encoding Standard's UTF-8 decoder).
 */
export function measureCharacter(at: usize, end: usize): i32 {
  const lead = load<u8>(at)
  if (lead < 0xc2 || lead > 0xf4) return -1
  const size = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4
  let low: u8 = lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80
  let high: u8 = lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf
  for (let i = 1; i < size; i++) {
    const byte = load<u8>(at + i)
    if (at + i >= end || byte < low || byte > high) return -i
    low = 0x80
    high = 0xbf
  }
  return size
}

/** A bit for each of sixteen bytes that needs an escape in a JSON string, or isn't ASCII. */
export function markSpecial(at: usize): u32 {
  const bytes = v128.load(at)
  const signs = v128.or(
    i8x16.eq(bytes, i8x16.splat(quote)),
    i8x16.eq(bytes, i8x16.splat(backslash)),
  )
  return i8x16.bitmask(v128.or(signs, i8x16.lt_s(bytes, i8x16.splat(0x20))))
}

/** These functions return the address after what they read, or 0 if it's invalid. */
export function skipString(start: usize, end: usize): usize {
  if (start >= end || load<u8>(start) !== quote) return 0
  for (let at = start + 1; at < end; ) {
    const special = markSpecial(at)
    at += ctz(special | 0x10000)
    if (special === 0 || at >= end) continue
    const byte = load<u8>(at)
    if (byte === quote) return at + 1
    const size = byte === backslash ? measureEscape(at) : measureCharacter(at, end)
    if (size < 0) return 0
    at += size
  }
  return 0
}

function measureEscape(at: usize): i32 {
  const kind = load<u8>(at, 1)
  if (kind !== 0x75) {
    const isLetter =
      kind === 0x62 || kind === 0x66 || kind === 0x6e || kind === 0x72 || kind === 0x74
    return isLetter || kind === quote || kind === backslash || kind === 0x2f ? 2 : -1
  }
  for (let i = 2; i < 6; i++) if (hexDigit(load<u8>(at + i)) < 0) return -1
  return 6
}

function skipDigits(start: usize, end: usize): usize {
  let at = start
  while (at < end && <u8>(load<u8>(at) - 0x30) < 10) at++
  return at === start ? 0 : at
}

function skipScalar(start: usize, end: usize): usize {
  const first = load<u8>(start)
  if (first === quote) return skipString(start, end)
  if (first === 0x66) return start + 5 <= end && load<u32>(start, 1) === alseWord ? start + 5 : 0
  const word = load<u32>(start)
  if (word === nullWord || word === trueWord) return start + 4 <= end ? start + 4 : 0
  const digits = first === 0x2d ? start + 1 : start
  let at = skipDigits(digits, end)
  if (at === 0 || (load<u8>(digits) === 0x30 && at > digits + 1)) return 0
  if (at < end && load<u8>(at) === 0x2e) at = skipDigits(at + 1, end)
  if (at === 0 || at === end || (load<u8>(at) | 0x20) !== 0x65) return at
  const sign = load<u8>(at, 1)
  return skipDigits(sign === 0x2b || sign === 0x2d ? at + 2 : at + 1, end)
}

/** Reads the name of a member and its colon. */
function skipName(start: usize, end: usize): usize {
  const nameEnd = skipString(skipBlanks(start, end), end)
  if (nameEnd === 0) return 0
  const at = skipBlanks(nameEnd, end)
  return at < end && load<u8>(at) === colon ? at + 1 : 0
}

/** `stack` is free memory with a byte for each level of nesting. Deeper JSON counts as invalid. */
export function skipValue(start: usize, end: usize, stack: usize, depthMax: usize): usize {
  let depth: usize = 0
  let at = start
  while (at !== 0) {
    at = skipBlanks(at, end)
    if (at >= end) return 0
    const first = load<u8>(at)
    const isOpening = first === openBrace || first === openBracket
    at = isOpening ? skipBlanks(at + 1, end) : skipScalar(at, end)
    if (at === 0 || (isOpening && (at >= end || depth === depthMax))) return 0
    if (isOpening) {
      const closer = first === openBrace ? closeBrace : closeBracket
      store<u8>(stack + depth++, closer)
      if (load<u8>(at) !== closer) {
        if (first === openBrace) at = skipName(at, end)
        continue
      }
    }
    for (; depth > 0; depth--) {
      at = skipBlanks(at, end)
      if (at >= end) return 0
      const byte = load<u8>(at++)
      if (byte === comma) break
      if (byte !== load<u8>(stack + depth - 1)) return 0
    }
    if (depth === 0) return at
    if (load<u8>(stack + depth - 1) === closeBrace) at = skipName(at, end)
  }
  return 0
}

/** Whether valid JSON without blanks around it is `{"base64": "…"}`, which stands for bytes. */
export function isBase64Object(start: usize, end: usize): bool {
  const name = skipBlanks(start + 1, end)
  if (load<u8>(start) !== openBrace || name + 8 > end) return false
  if (load<u32>(name) !== base64Start || load<u32>(name, 4) !== base64End) return false
  const valueEnd = skipString(skipBlanks(skipName(name, end), end), end)
  return valueEnd !== 0 && skipBlanks(valueEnd, end) === end - 1
}

export function hasLineBreak(start: usize, end: usize): bool {
  for (let at = start; at < end; at += 16) {
    const bytes = v128.load(at)
    const breaks = v128.or(i8x16.eq(bytes, i8x16.splat(0x0a)), i8x16.eq(bytes, i8x16.splat(0x0d)))
    const found = i8x16.bitmask(breaks)
    if (found !== 0) return at + ctz(found) < end
  }
  return false
}
