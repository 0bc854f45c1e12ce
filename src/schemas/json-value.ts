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
    const first = this.#text[this.#at]
    if (first === '"') return this.#string()
    if (first === '{') return this.#nested(() => this.#object())
    if (first === '[') return this.#nested(() => this.#array())
    number.lastIndex = this.#at
    const digits = number.exec(this.#text)
    if (digits !== null) {
      this.#at = number.lastIndex
      return new JsonNumber(digits[0])
    }
    for (const [word, value] of words) {
      if (!this.#text.startsWith(word, this.#at)) continue
      this.#at += word.length
      return value
    }
    this.#fail('a JSON value')
  }

  #nested<T>(parse: () => T): T {
    if (++this.#depth > jsonNestingMax) {
      throw new JsonLimitError(`the JSON is nested deeper than ${jsonNestingMax} levels`)
    }
    this.#at++
    this.#skipBlanks()
    const value = parse()
    this.#depth--
    return value
  }

  #object(): JsonObject {
    const members = new Map<string, JsonValue>()
    if (this.#skipSign('}')) return members
    do {
      if (this.#text[this.#at] !== '"') this.#fail('a name in double quotes')
      const name = this.#string()
      if (this.#rejectsDuplicates && members.has(name)) {
        throw new JsonError(`${name}: this name appears twice in one object`)
      }
      this.#skipBlanks()
      if (!this.#skipSign(':')) this.#fail("':'")
      members.set(name, this.#value())
      this.#skipBlanks()
    } while (this.#skipSign(','))
    if (!this.#skipSign('}')) this.#fail("',' or '}'")
    return members
  }

  #array(): JsonValue[] {
    const elements: JsonValue[] = []
    if (this.#skipSign(']')) return elements
    do {
      elements.push(this.#value())
      this.#skipBlanks()
    } while (this.#skipSign(','))
    if (!this.#skipSign(']')) this.#fail("',' or ']'")
    return elements
  }

  #string(): string {
    const text = this.#text
    const start = this.#at
    let end = text.indexOf('"', start + 1)
    while (end > 0 && isEscaped(text, end)) end = text.indexOf('"', end + 1)
    if (end < 0) this.#fail('a string that ends')
    this.#at = end + 1
    const content = text.slice(start + 1, end)
    if (!/[\\\0-\x1f]/.test(content)) return content
    try {
      return JSON.parse(text.slice(start, end + 1)) as string
    } catch {
      this.#at = start
      this.#fail('a string without control characters and unknown escapes')
    }
  }

  /** Skips the sign, and the blanks after it. */
  #skipSign(sign: string): boolean {
    if (this.#text[this.#at] !== sign) return false
    this.#at++
    // The blanks after the last bracket belong to the caller, as after any value.
    if (sign !== '}' && sign !== ']') this.#skipBlanks()
    return true
  }

  #skipBlanks(): void {
    const next = this.#text.charCodeAt(this.#at)
    if (next > blankMax && next !== slash) return
    this.#blanks.lastIndex = this.#at
    this.#blanks.exec(this.#text)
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
