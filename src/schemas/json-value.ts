/**
 * JSON as a tree that loses nothing which decides about a schema: numbers keep their digits, and
 * members keep their order. `JSON.parse` rounds numbers, and moves keys that look like integers to
 * the front.
 */

export type JsonValue = null | boolean | string | JsonNumber | readonly JsonValue[] | JsonObject

/** If the text has a member twice, the last value counts, at the place of the first. */
export type JsonObject = ReadonlyMap<string, JsonValue>

export class JsonNumber {
  /** As it was written: `1.10`, `1e3`. */
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  /** Written without a point and without an exponent. */
  get isInteger(): boolean {
    return /^-?\d+$/.test(this.text)
  }
}

export const isJsonArray = (value: JsonValue | undefined): value is readonly JsonValue[] =>
  Array.isArray(value)

export const isJsonObject = (value: JsonValue | undefined): value is JsonObject =>
  value instanceof Map

/** The text is not JSON. The message says where, and what is expected. */
export class JsonError extends Error {
  override name = 'JsonError'
}

/** The text may be JSON, but it's nested too deep or has too long a number. */
export class JsonLimitError extends JsonError {}

/** Jackson, with which Confluent's registry reads JSON, has the same limit. */
export const jsonNestingMax = 1000

export interface JsonOptions {
  /** Comments as in JavaScript. Apache Avro accepts them in a schema. */
  readonly allowsComments?: boolean
  /** Rejects an object that repeats a name, because one of the values would be lost. */
  readonly rejectsDuplicates?: boolean
}

export function parseJson(text: string, options: JsonOptions = {}): JsonValue {
  return new Parser(text, options).document()
}

const number = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const blanks = /[ \t\r\n]*/y
const blanksAndComments = /(?:[ \t\r\n]+|\/\/[^\n]*|\/\*[^*]*\*+(?:[^/*][^*]*\*+)*\/)*/y
const blankMax = 0x20
const slash = 0x2f
const quote = 0x22
const backslash = 0x5c
const comma = 0x2c
const colon = 0x3a
const openBrace = 0x7b
const closeBrace = 0x7d
const openBracket = 0x5b
const closeBracket = 0x5d
const words: ReadonlyMap<string, null | boolean> = new Map([
  ['true', true],
  ['false', false],
  ['null', null],
])

class Parser {
  readonly #text: string
  readonly #blanks: RegExp
  readonly #rejectsDuplicates: boolean
  #at = 0
  #depth = 0

  constructor(text: string, { allowsComments, rejectsDuplicates = false }: JsonOptions) {
    this.#rejectsDuplicates = rejectsDuplicates
    this.#text = text
    this.#blanks = allowsComments ? blanksAndComments : blanks
  }

  document(): JsonValue {
    this.#skipBlanks()
    const value = this.#value()
    this.#skipBlanks()
    if (this.#at < this.#text.length) this.#fail('the end of the JSON')
    return value
  }

  #value(): JsonValue {
    const first = this.#text.charCodeAt(this.#at)
    if (first === quote) return this.#string()
    if (first === openBrace || first === openBracket) return this.#nested(first)
    const start = this.#at
    number.lastIndex = start
    if (number.test(this.#text)) {
      this.#at = number.lastIndex
      return new JsonNumber(this.#text.slice(start, this.#at))
    }
    for (const [word, value] of words) {
      if (!this.#text.startsWith(word, this.#at)) continue
      this.#at += word.length
      return value
    }
    this.#fail('a JSON value')
  }

  #nested(opening: number): JsonValue {
    if (++this.#depth > jsonNestingMax) {
      throw new JsonLimitError(`the JSON is nested deeper than ${jsonNestingMax} levels`)
    }
    this.#at++
    this.#skipBlanks()
    const value = opening === openBrace ? this.#object() : this.#array()
    this.#depth--
    return value
  }

  #object(): JsonObject {
    const members = new Map<string, JsonValue>()
    if (this.#skipSign(closeBrace)) return members
    do {
      if (this.#text.charCodeAt(this.#at) !== quote) this.#fail('a name in double quotes')
      const name = this.#string()
      if (this.#rejectsDuplicates && members.has(name)) {
        throw new JsonError(`${name}: this name appears twice in one object`)
      }
      this.#skipBlanks()
      if (!this.#skipSign(colon)) this.#fail("':'")
      members.set(name, this.#value())
      this.#skipBlanks()
    } while (this.#skipSign(comma))
    if (!this.#skipSign(closeBrace)) this.#fail("',' or '}'")
    return members
  }

  #array(): JsonValue[] {
    const elements: JsonValue[] = []
    if (this.#skipSign(closeBracket)) return elements
    do {
      elements.push(this.#value())
      this.#skipBlanks()
    } while (this.#skipSign(comma))
    if (!this.#skipSign(closeBracket)) this.#fail("',' or ']'")
    return elements
  }

  #string(): string {
    const text = this.#text
    const start = this.#at
    for (let at = start + 1; at < text.length; at++) {
      const code = text.charCodeAt(at)
      if (code === backslash || code < 0x20) break
      if (code !== quote) continue
      this.#at = at + 1
      return text.slice(start + 1, at)
    }
    return this.#escapedString()
  }

  #escapedString(): string {
    const text = this.#text
    const start = this.#at
    let end = text.indexOf('"', start + 1)
    while (end > 0 && isEscaped(text, end)) end = text.indexOf('"', end + 1)
    if (end < 0) this.#fail('a string that ends')
    this.#at = end + 1
    try {
      return JSON.parse(text.slice(start, end + 1)) as string
    } catch {
      this.#at = start
      this.#fail('a string without control characters and unknown escapes')
    }
  }

  /** Skips the sign, and the blanks after it. */
  #skipSign(sign: number): boolean {
    if (this.#text.charCodeAt(this.#at) !== sign) return false
    this.#at++
    // The blanks after the last bracket belong to the caller, as after any value.
    if (sign !== closeBrace && sign !== closeBracket) this.#skipBlanks()
    return true
  }

  #skipBlanks(): void {
    if (this.#at === this.#text.length) return
    const next = this.#text.charCodeAt(this.#at)
    if (next > blankMax && next !== slash) return
    this.#blanks.lastIndex = this.#at
    this.#blanks.test(this.#text)
    this.#at = this.#blanks.lastIndex
  }

  #fail(expected: string): never {
    const before = this.#text.slice(0, this.#at)
    const line = before.split('\n').length
    const column = this.#at - before.lastIndexOf('\n')
    const found =
      this.#at < this.#text.length ? JSON.stringify(this.#text.slice(this.#at, this.#at + 20)) : ''
    throw new JsonError(
      `line ${line}, column ${column}: expected ${expected}, found ${found || 'the end'}`,
    )
  }
}

function isEscaped(text: string, quote: number): boolean {
  let first = quote
  while (text[first - 1] === '\\') first--
  return (quote - first) % 2 === 1
}

export function sortMembers(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(sortMembers)
  if (!isJsonObject(value)) return value
  return new Map([...value.keys()].sort().map((name) => [name, sortMembers(value.get(name)!)]))
}
