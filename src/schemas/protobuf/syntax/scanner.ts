import { SchemaError } from '../../format.ts'
import { compareInteger, compareString } from './literals.ts'

/** Messages in messages and lists in options, together. Protobuf's own compiler allows 32. */
const nestingMax = 50

const reasonMax = 200
/** How far to look back for the start of a statement that has an error. */
const statementMax = 500
const warningsMax = 5
const moreWarnings =
  'More literals differ from here on. Correct the ones above to see the next warnings.'

/** Reads the words and signs of a .proto file, and skips blanks and comments before them. */
export class Scanner {
  /** The first literals that protoc reads in another way, each as `LINE: sentence`. */
  readonly warnings: string[] = []
  readonly #text: string
  #at = 0
  #nesting = 0

  constructor(text: string) {
    this.#text = text
  }

  isAtEnd(): boolean {
    this.#skipBlanks()
    return this.#at === this.#text.length
  }

  /** The next character, which stays. */
  peek(): string {
    if (this.isAtEnd()) throw this.fault('unexpected end of file')
    return this.#text[this.#at]!
  }

  /** Reads the character if it comes next. */
  take(char: string): boolean {
    if (this.peek() !== char) return false
    this.#at++
    return true
  }

  expect(char: string): void {
    const next = this.peek()
    if (next !== char) throw this.fault(`expected '${char}' but was '${next}'`)
    this.#at++
  }

  /** A name, a number or a type. Dots and minus signs belong to it. */
  word(): string {
    this.#skipBlanks()
    const start = this.#at
    while (isWordCode(this.#text.charCodeAt(this.#at))) this.#at++
    if (this.#at === start) throw this.fault('expected a word')
    return this.#text.slice(start, this.#at)
  }

  /** A word that names a field or an enum's value. */
  fieldName(): string {
    const name = this.word()
    if (/^\d/.test(name)) throw this.fault('field and constant names cannot start with a digit')
    return name
  }

  integer(): number {
    const word = this.word()
    const value = /^(-?\d+|0[xX][\da-fA-F]+)$/.test(word) ? Number(word) : Number.NaN
    if (value !== (value | 0)) throw this.fault(`expected an integer but was ${word}`)
    this.noteNumber(word)
    return value
  }

  /** Warns if protoc reads the number that has just been read in another way. */
  noteNumber(literal: string): void {
    if (literal.length <= reasonMax) this.#warn(compareInteger(literal))
  }

  #warn(sentence: string | undefined): void {
    if (sentence === undefined || this.warnings.length > warningsMax) return
    const line = this.#text.slice(0, this.#at).split('\n').length
    this.warnings.push(`${line}: ${this.warnings.length < warningsMax ? sentence : moreWarnings}`)
  }

  isAtString(): boolean {
    const next = this.peek()
    return next === '"' || next === "'"
  }

  /** Strings that follow each other are one string. */
  string({ isBytes = false } = {}): string {
    if (!this.isAtString()) throw this.fault('expected quoted string')
    const parts: string[] = []
    while (this.isAtString()) {
      const start = this.#at
      parts.push(this.#quoted())
      this.#warn(compareString(this.#text.slice(start, this.#at), isBytes))
    }
    return parts.join('')
  }

  /** Reads something that may contain others of its kind. */
  nested<T>(read: () => T): T {
    if (++this.#nesting > nestingMax) throw this.fault(`more than ${nestingMax} levels of nesting`)
    const value = read()
    this.#nesting--
    return value
  }

  /** Confluent's registry names the place like this. */
  fault(reason: string, advice?: string): SchemaError {
    // A word can be as long as the text.
    const message = reason.length > reasonMax ? `${reason.slice(0, reasonMax)}…` : reason
    const before = this.#text.slice(0, this.#at)
    const lineStart = before.lastIndexOf('\n') + 1
    const line = before.split('\n').length
    const error = new SchemaError(
      `Syntax error in :${line}:${this.#at - lineStart + 1}: ${message}`,
    )
    error.advice = advice ?? this.#adviseOnSplitName()
    return error
  }

  /** protoc allows blanks around the dots of a name, and Google's formatter breaks lines there. */
  #adviseOnSplitName(): string | undefined {
    const before = this.#text.slice(Math.max(0, this.#at - statementMax), this.#at + 1)
    const statement = before
      .replace(/\/\/.*/g, '')
      .split(/[;{}]/)
      .at(-1)!
    const rest = /^[\w.]*/.exec(this.#text.slice(this.#at + 1, this.#at + statementMax))![0]
    const named = (statement + rest).replace(/^\s*(?:optional|required|repeated)\s/, ' ')
    const split = /\w[\w.]*(?:\s+\.|\.\s+)\w[\w.]*/.exec(named)?.[0]
    if (split === undefined) return undefined
    return `Write the type name on one line, as ${split.replace(/\s+/, '')}: schema registries don't accept blanks in it.`
  }

  #quoted(): string {
    const quote = this.#text[this.#at++]
    let text = ''
    for (let start = this.#at; ; ) {
      const char = this.#text[this.#at]
      if (char === undefined) throw this.fault('unterminated string')
      this.#at++
      if (char === quote) return text + this.#text.slice(start, this.#at - 1)
      if (char !== '\\') continue
      text += this.#text.slice(start, this.#at - 1) + this.#escaped()
      start = this.#at
    }
  }

  #escaped(): string {
    const code = /[xX][\da-fA-F]{1,2}|[0-7]{1,3}/y
    code.lastIndex = this.#at
    const digits = code.exec(this.#text)?.[0]
    if (digits !== undefined) {
      this.#at += digits.length
      const isHex = /^x/i.test(digits)
      return String.fromCharCode(Number.parseInt(isHex ? digits.slice(1) : digits, isHex ? 16 : 8))
    }
    const char = this.#text[this.#at++]
    if (char === undefined) throw this.fault('unexpected end of file')
    if (char === 'x' || char === 'X') throw this.fault('expected a digit after \\x or \\X')
    return escapes[char] ?? char
  }

  #skipBlanks(): void {
    for (;;) {
      const char = this.#text[this.#at]
      if (char === ' ' || char === '\n' || char === '\t' || char === '\r') this.#at++
      else if (char === '/') this.#skipComment()
      else return
    }
  }

  #skipComment(): void {
    const next = this.#text[this.#at + 1]
    if (next !== '/' && next !== '*') throw this.fault("unexpected '/'")
    const end = this.#text.indexOf(next === '/' ? '\n' : '*/', this.#at + 2)
    if (end === -1 && next === '*') throw this.fault('unterminated comment')
    this.#at = end === -1 ? this.#text.length : end + (next === '/' ? 1 : 2)
  }
}

const escapes: { readonly [char: string]: string | undefined } = {
  ...{ a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' },
}

function isWordCode(code: number): boolean {
  return (
    (code >= 0x61 && code <= 0x7a) || // a to z
    (code >= 0x41 && code <= 0x5a) || // A to Z
    (code >= 0x2d && code <= 0x39 && code !== 0x2f) || // - . 0 to 9
    code === 0x5f // _
  )
}
