/** Finds where a JSON value ends in bytes that may be any text, without building the value. */

export const quote = 0x22
export const openBrace = 0x7b
export const openBracket = 0x5b
const closeBrace = 0x7d
const closeBracket = 0x5d
const backslash = 0x5c
const comma = 0x2c
const colon = 0x3a

/** The bytes are valid so far, but the value continues after them. */
export const unfinished = -1
export const invalid = -2

export const isBlank = (byte: number | undefined): boolean =>
  byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09

export function skipBlanks(bytes: Uint8Array, from: number, end: number): number {
  let at = from
  while (at < end && isBlank(bytes[at])) at++
  return at
}

type Expected = 'value' | 'first element' | 'name' | 'first name' | 'colon' | 'comma'

/** Checks JSON piece by piece. A piece must not end within a token, and no line of JSON does. */
export class JsonSyntax {
  /** Where the last `read` stopped. */
  position = 0
  /** The byte that closes each open object or array. */
  readonly #closers: number[] = []
  #expected: Expected = 'value'

  get isOpen(): boolean {
    return this.#closers.length > 0
  }

  clone(): JsonSyntax {
    const copy = new JsonSyntax()
    for (const closer of this.#closers) copy.#closers.push(closer)
    copy.#expected = this.#expected
    return copy
  }

  reset(): this {
    if (this.#closers.length > 0) this.#closers.length = 0
    this.#expected = 'value'
    return this
  }

  /** Returns the position after the value, `unfinished` or `invalid`. */
  read(bytes: Uint8Array, from: number, end: number): number {
    for (let at = skipBlanks(bytes, from, end); at < end; at = skipBlanks(bytes, at, end)) {
      this.position = at
      at = this.#readToken(bytes, at, end)
      if (at === invalid) return invalid
      if (this.#closers.length > 0) continue
      this.#expected = 'value'
      this.position = at
      return at
    }
    this.position = end
    return unfinished
  }

  #readToken(bytes: Uint8Array, at: number, end: number): number {
    const byte = bytes[at]!
    const closers = this.#closers
    const expected = this.#expected
    if (expected === 'colon') {
      this.#expected = 'value'
      return byte === colon ? at + 1 : invalid
    }
    this.#expected = 'comma'
    if (byte === closeBrace || byte === closeBracket) {
      const mayClose = expected !== 'value' && expected !== 'name'
      return mayClose && closers.pop() === byte ? at + 1 : invalid
    }
    if (expected === 'comma') {
      this.#expected = closers[closers.length - 1] === closeBrace ? 'name' : 'value'
      return byte === comma ? at + 1 : invalid
    }
    if (expected === 'name' || expected === 'first name') {
      this.#expected = 'colon'
      return byte === quote ? findStringEnd(bytes, at, end) : invalid
    }
    if (byte === quote) return findStringEnd(bytes, at, end)
    if (byte !== openBrace && byte !== openBracket) return findScalarEnd(bytes, at, end)
    closers.push(byte === openBrace ? closeBrace : closeBracket)
    this.#expected = byte === openBrace ? 'first name' : 'first element'
    return at + 1
  }
}

/** The bytes that may follow a backslash, apart from `u`. */
const escapes = new Set(Buffer.from('"\\/bfnrt'))

function findStringEnd(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start + 1; at < end; at++) {
    const byte = bytes[at]!
    if (byte === quote) return at + 1
    if (byte < 0x20 || (byte === backslash && !isEscape(bytes, ++at))) break
  }
  return invalid
}

function isEscape(bytes: Uint8Array, at: number): boolean {
  if (bytes[at] !== 0x75) return escapes.has(bytes[at]!)
  return /^[\da-f]{4}$/i.test(String.fromCharCode(...bytes.subarray(at + 1, at + 5)))
}

const words = ['true', 'false', 'null'].map((word) => Buffer.from(word))

function findScalarEnd(bytes: Uint8Array, start: number, end: number): number {
  const first = bytes[start] === 0x2d ? start + 1 : start
  let at = skipDigits(bytes, first, end)
  if (at === invalid) {
    const word = words.find((letters) => letters.every((byte, i) => bytes[start + i] === byte))
    return word === undefined || start + word.length > end ? invalid : start + word.length
  }
  if (bytes[first] === 0x30 && at > first + 1) return invalid
  if (at < end && bytes[at] === 0x2e) at = skipDigits(bytes, at + 1, end)
  if (at === invalid || at === end || (bytes[at]! | 0x20) !== 0x65) return at
  return skipDigits(bytes, bytes[at + 1] === 0x2b || bytes[at + 1] === 0x2d ? at + 2 : at + 1, end)
}

/** `invalid` unless there is at least one. */
function skipDigits(bytes: Uint8Array, start: number, end: number): number {
  let at = start
  while (at < end && bytes[at]! >= 0x30 && bytes[at]! <= 0x39) at++
  return at === start ? invalid : at
}

const shared = new JsonSyntax()

/** The position after the value that starts here. Negative if no whole value does. */
export const findJsonEnd = (bytes: Uint8Array, start: number, end: number): number =>
  shared.reset().read(bytes, start, end)
