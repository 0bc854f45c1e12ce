/**
 * The grammar of `--where`:
 *
 *   condition  = all { ("or" | "||") all }
 *   all        = term { ("and" | "&&") term }
 *   term       = "(" condition ")" | comparison
 *   comparison = field [ operator value ]
 *
 * A value needs no quotes. It runs to the end of the text, to the parenthesis that closes its
 * group, or to an `and` or `or` that a complete comparison follows. So `value=rock and roll` is one
 * comparison.
 */

import { bareName } from './json-path.ts'

/** The text is not a valid condition. The message explains the syntax. */
export class ConditionError extends Error {
  override name = 'ConditionError'
}

export type Operator = '=' | '!=' | '~' | '!~' | '<' | '<=' | '>' | '>='

export interface Comparison {
  readonly kind: 'comparison'
  /** Such as `key` or `$.user.id`. */
  readonly field: string
  /** Undefined for a field alone. */
  readonly operator: Operator | undefined
  /** The value, without its quotes. */
  readonly wanted: string
  readonly isQuoted: boolean
  /** Where the comparison is in the text of the condition. */
  readonly start: number
  readonly end: number
}

export type Expression =
  | Comparison
  | { readonly kind: 'and' | 'or'; readonly parts: readonly Expression[] }

const operators: { readonly [spelling: string]: Operator } = {
  '===': '=',
  '==': '=',
  '!==': '!=',
  '<>': '!=',
  '=~': '~',
}

const nestingMax = 100

export const pathStep = String.raw`\.${bareName}|\[(?:\d+|"[^"]*"|'[^']*')\]`
const fieldPattern = new RegExp(
  String.raw`(?:key|value|partition|offset|timestamp)\b|\$(?:${pathStep})*|headers?\.(?=[^=!<>~])`,
  'uy',
)
const operatorPattern = /\s*(===|!==|==|=~|!=|!~|<>|<=|>=|[=~<>])\s*/y
const joinerPattern = /\s*(&&|\|\|)|(?:\s+|(?<=[)"']))(and|or)(?=[\s(])/iy
const openingPattern = /[\s(]*/y
const closingPattern = /\s*\)/y
const blanksPattern = /\s*/y
/** Without an operator, only these fields can't be mistaken for a word of the previous value. */
const lonePattern = new RegExp(
  String.raw`(?:\$(?:${pathStep})+|headers?\.[^\s=!<>~()&|]+)(?=\s*(?:$|\)|&&|\|\|)|\s+(?:and|or)[\s(])`,
  'iuy',
)
const headerNamePattern = /[^=!<>~]{1,256}/y

/** `name` is the option or field that takes the condition. Throws a ConditionError. */
export function parseExpression(text: string, name: string): Expression {
  return new Parser(text, name).parse()
}

/** Null if the text is not a condition. */
export function tryParseExpression(text: string): Expression | null {
  try {
    return parseExpression(text, '')
  } catch (error) {
    if (error instanceof ConditionError) return null
    throw error
  }
}

export const listComparisons = (expression: Expression): Comparison[] =>
  expression.kind === 'comparison' ? [expression] : expression.parts.flatMap(listComparisons)

/** The fields that a valid condition reads. */
export const listFields = (text: string): string[] =>
  listComparisons(parseExpression(text, '')).map(({ field }) => field)

export const isOrder = ({ operator }: Comparison): boolean => /[<>]/.test(operator ?? '')

/** The condition with other text in place of these comparisons, which are in its order. */
export const rewrite = <Part extends Comparison>(
  text: string,
  comparisons: readonly Part[],
  replace: (comparison: Part, source: string) => string,
): string =>
  // From right to left, so that a replacement doesn't move the other comparisons.
  comparisons.reduceRight((condition, comparison) => {
    const { start, end } = comparison
    const replacement = replace(comparison, text.slice(start, end).trimEnd())
    return condition.slice(0, start) + replacement + condition.slice(end)
  }, text)

class Parser {
  readonly #text: string
  readonly #name: string
  /** The length without trailing blanks. */
  readonly #end: number
  #position = 0
  #depth = 0

  constructor(text: string, name: string) {
    this.#text = text
    this.#name = name
    this.#end = text.trimEnd().length
  }

  parse(): Expression {
    const expression = this.#parseJoined('or')
    if (this.#position < this.#end) throw this.#refuse(this.#position)
    return expression
  }

  #parseJoined(kind: 'and' | 'or'): Expression {
    const parts: Expression[] = []
    do parts.push(kind === 'or' ? this.#parseJoined('and') : this.#parseTerm())
    while (this.#takeJoiner(kind))
    return parts.length === 1 ? parts[0]! : { kind, parts }
  }

  #takeJoiner(kind: 'and' | 'or'): boolean {
    const match = this.#match(joinerPattern, this.#position)
    if (match === null || /^(and|&&)$/i.test(match[1] ?? match[2]!) !== (kind === 'and')) {
      return false
    }
    this.#position += match[0].length
    return true
  }

  #parseTerm(): Expression {
    this.#take(blanksPattern)
    if (this.#text[this.#position] !== '(') return this.#parseComparison()
    if (++this.#depth > nestingMax) {
      throw new ConditionError(`${this.#name} has more than ${nestingMax} nested parentheses`)
    }
    this.#position++
    const inner = this.#parseJoined('or')
    if (this.#take(closingPattern) === null) {
      if (this.#position < this.#end) throw this.#refuse(this.#position)
      throw new ConditionError(`${this.#name} lacks a closing parenthesis in "${this.#text}"`)
    }
    this.#depth--
    return inner
  }

  #parseComparison(): Comparison {
    const start = this.#position
    const prefix = this.#take(fieldPattern)?.[0]
    if (prefix === undefined) throw this.#refuse(start)
    if (prefix.startsWith('header')) this.#position = this.#findBareEnd('header name')
    const field = this.#text.slice(start, this.#position).trimEnd()
    const spelling = this.#take(operatorPattern)?.[1]
    const operator = spelling === undefined ? undefined : (operators[spelling] ?? spelling)
    const value = operator === undefined ? noValue : this.#parseValue(operator.endsWith('~'))
    return {
      kind: 'comparison',
      field,
      operator: operator as Operator | undefined,
      ...value,
      start,
      end: Math.min(this.#position, this.#end),
    }
  }

  #parseValue(isPattern: boolean): Pick<Comparison, 'wanted' | 'isQuoted'> {
    const start = this.#position
    const closing = this.#findClosingQuote()
    if (closing !== null) {
      this.#position = closing + 1
      const inner = this.#text.slice(start + 1, closing)
      // As in SQL, two single quotes stand for one. Double quotes have no escapes.
      const wanted = this.#text[start] === "'" ? inner.replaceAll("''", "'") : inner
      return { wanted, isQuoted: true }
    }
    this.#position = this.#findBareEnd(isPattern ? 'pattern' : 'text')
    return { wanted: this.#text.slice(start, this.#position).trimEnd(), isQuoted: false }
  }

  /** A quote only closes the value where the comparison can end, so `"{"a":1}"` is one value. */
  #findClosingQuote(): number | null {
    const text = this.#text
    const quote = text[this.#position]
    if (quote !== '"' && quote !== "'") return null
    let at = text.indexOf(quote, this.#position + 1)
    for (; at >= 0; at = text.indexOf(quote, at + 1)) {
      if (quote === "'" && text[at + 1] === "'") at++
      else if (this.#canEndAt(at + 1)) return at
    }
    return null
  }

  /** Whether only closing parentheses separate this place from the end or the next comparison. */
  #canEndAt(position: number): boolean {
    let at = position
    for (let depth = this.#depth; depth > 0; depth--) {
      at += this.#match(closingPattern, at)?.[0].length ?? 0
    }
    return at >= this.#end || this.#joinsAt(at, { acceptsAnyField: true })
  }

  /** Groups, classes and escapes of a regular expression are never split. */
  #findBareEnd(kind: 'text' | 'pattern' | 'header name'): number {
    const text = this.#text
    const isPattern = kind === 'pattern'
    let open = 0
    let isInClass = false
    for (let at = this.#position; at < this.#end; at++) {
      const character = text[at]!
      if (kind === 'header name' && '=!<>~'.includes(character)) return at
      if (isPattern && character === '\\') at++
      else if (isInClass) isInClass = character !== ']'
      else if (isPattern && character === '[') isInClass = true
      else if (character === '(') open++
      else if (character === ')') {
        if (open === 0 && this.#depth > 0) return at
        open = Math.max(0, open - 1)
      } else if (!(isPattern && open > 0) && /[\s&|]/.test(character)) {
        if (this.#joinsAt(at, { acceptsAnyField: false })) return at
        at += Math.max(0, this.#match(blanksPattern, at)![0].length - 1)
      }
    }
    return Math.max(this.#position, this.#end)
  }

  /** Whether `and` or `or` is here, followed by a complete comparison. */
  #joinsAt(position: number, { acceptsAnyField }: { acceptsAnyField: boolean }): boolean {
    const joiner = this.#match(joinerPattern, position)
    if (joiner === null) return false
    let at = position + joiner[0].length
    at += this.#match(openingPattern, at)![0].length
    const field = this.#match(fieldPattern, at)?.[0]
    if (field === undefined) return false
    if (this.#match(lonePattern, at) !== null) return true
    at += field.length
    if (field.startsWith('header')) at += this.#match(headerNamePattern, at)![0].length
    const operator = this.#match(operatorPattern, at)
    if (operator !== null) return at + operator[0].length < this.#end
    const next = [closingPattern, joinerPattern].some((pattern) => this.#match(pattern, at))
    return acceptsAnyField && (at >= this.#end || next)
  }

  #match(pattern: RegExp, position: number): RegExpExecArray | null {
    pattern.lastIndex = position
    return pattern.exec(this.#text)
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    const match = this.#match(pattern, this.#position)
    this.#position += match?.[0].length ?? 0
    return match
  }

  /** A name without `$.` at `position` is most likely a field of a JSON value. */
  #refuse(position: number): ConditionError {
    const [before, rest] = [this.#text.slice(0, position), this.#text.slice(position)]
    const isField = /(^|[\s(&|])$/.test(before) && /^\.?[\p{L}_][^\s=!<>~]*\s*[=!<>~]/u.test(rest)
    const path = `$.${rest.replace(/^\./, '').replace(/\s*([=!<>~]+)\s*/, '$1')}`
    const meant = isField ? `; did you mean "${(before + path).trim()}"?` : ''
    return new ConditionError(
      `${this.#name} takes a part of the record, an operator and a text (key=a, header.trace!=b, $.user.age>=18, value~^E), not "${this.#text}"${meant}`,
    )
  }
}

const noValue = { wanted: '', isQuoted: false }
