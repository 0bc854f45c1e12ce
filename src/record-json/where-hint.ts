/**
 * What the bytes of a record must contain to meet a condition of `--where`. A search tests this
 * first, because decoding a record takes much longer.
 */
import { parseMoment } from '../base/moment.ts'
import { bareName } from './json-path.ts'
import { type Comparison, type Expression, tryParseExpression } from './where-syntax.ts'
import { parseWantedTime } from './where-times.ts'

/**
 * Regular expressions for the bytes as Latin-1, all of which match if a record meets the condition.
 * Empty if nothing is certain. Bytes that match may still not meet the condition.
 */
export function listWhereHints(condition: string): string[] {
  const expression = tryParseExpression(condition)
  return expression === null ? [] : listHints(expression)
}

function listHints(expression: Expression): string[] {
  if (expression.kind === 'comparison') {
    const hint = findHint(expression)
    return hint === null ? [] : [hint]
  }
  const hints = expression.parts.map(listHints)
  if (expression.kind === 'and') return hints.flat()
  // One alternative without a hint can be met by any bytes.
  return hints.some(({ length }) => length === 0) ? [] : [hints.map(([hint]) => hint).join('|')]
}

/** A time equals its other spellings, except in a key. */
function findHint(comparison: Comparison): string | null {
  const { field, operator, wanted } = comparison
  const isTime = operator === '=' && field !== 'key' && parseWantedTime(wanted, 0) !== null
  if (!isTime) return findLiteralHint(comparison)
  if (!/^\d+$/.test(wanted)) return findLiteralHint({ ...comparison, operator: undefined })
  // Such digits are usually an ID, and keep a narrow hint. A zone shifts the date by a day at most.
  const ms = parseMoment(wanted, 0)!
  const dates = [-1, 0, 1].map((days) =>
    new Date(ms + days * 86_400_000).toISOString().slice(-24, -14).replaceAll('-', '-?'),
  )
  const hint = findLiteralHint(comparison)
  return hint === null ? null : [hint, ...dates].join('|')
}

function findLiteralHint({ field, operator, wanted }: Comparison): string | null {
  if (operator?.startsWith('!') === true) return null
  // A null key, value or header equals `null`, and so does a missing one. None has any bytes.
  if (operator === '=' && wanted === 'null') return null
  if (field.startsWith('$')) return jsonHint(field, operator, wanted)
  if (!/^(?:key|value|headers?\..*)$/s.test(field)) return null
  if (operator === '=') return textHint(wanted)
  const literal = operator === '~' ? /^\^?([\w -]+)\$?$/.exec(wanted)?.[1] : undefined
  return literal === undefined ? null : `${bytesPattern(literal)}|${escaped}`
}

/** In JSON any character may be written as an escape sequence, which begins like this. */
const escaped = '\\\\u'

/** Digits may be an index in an array. */
const lastName = new RegExp(String.raw`\.(?!\d+$)(${bareName})$`, 'u')

function jsonHint(path: string, operator: string | undefined, wanted: string): string | null {
  // The length of an array is not in its bytes.
  if (/\blength\W*$/.test(path)) return null
  const value = operator === '=' ? jsonValueHint(wanted) : null
  if (value !== null) return value
  const name = lastName.exec(path)?.[1]
  return name === undefined ? null : `${bytesPattern(name)}|${escaped}`
}

function jsonValueHint(wanted: string): string | null {
  if (/^-?\d+$/.test(wanted)) return integerHint(wanted)
  // There is no hint for numbers, which have many notations, for objects, which may contain blanks,
  // and for characters that JSON escapes in other ways.
  if (!/^[A-Za-z][\w .:@-]{2,}$/.test(wanted)) return null
  return `${bytesPattern(wanted)}|${escaped}`
}

/**
 * `1234` may be `1.234e3`, or `1233.99999999999999999`, which a double rounds. `1200` may also be
 * `12e2`, without its last digits.
 */
function integerHint(wanted: string): string | null {
  const digits = wanted.replace(/^-?0*/, '')
  if (digits.length < 3) return null
  const exponent = digits.endsWith('0') ? '|\\d[eE][-+]?\\d' : ''
  return `${[...digits].join('\\.?')}${exponent}|\\.\\d{9}|${escaped}`
}

/** Bytes that are not UTF-8 are decoded as U+FFFD. */
const textHint = (text: string): string | null =>
  text === '' || text.includes('\ufffd') ? null : bytesPattern(text)

const bytesPattern = (text: string): string =>
  [...Buffer.from(text)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')
