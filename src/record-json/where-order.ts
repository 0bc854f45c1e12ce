/**
 * What `<`, `<=`, `>` and `>=` mean. The condition's value chooses a row of the table once, and each
 * value of the field chooses a column.
 */
import { momentForms } from '../base/moment.ts'
import { type Comma, readAmount } from './where-amounts.ts'
import { type Candidate, integer, numeric, textOf } from './where-fields.ts'
import { type Comparison, ConditionError, rewrite } from './where-syntax.ts'
import {
  beginsAlike,
  compileTimeOrder,
  completeTime,
  mayMeanTime,
  parseIsoTime,
  parseWantedTime,
  type TimeContext,
  toLocalDigits,
} from './where-times.ts'

/**
 * The kinds of a field's value: a JSON number, a number in a string, an amount with separators, an
 * ISO date or time, other text with a digit, text without one, and a boolean, object or array.
 */
// biome-ignore format: the columns are aligned
const columns =
                ['number',  'numeral', 'amount',   'iso',    'digits', 'words',  'other' ] as const
// biome-ignore format: the columns are aligned
const table = {
  number:       ['byValue', 'byValue', 'byAmount', 'fails',  'fails',  'no',     'no'    ],
  year:         ['byValue', 'byValue', 'byAmount', 'local',  'fails',  'no',     'no'    ],
  epoch:        ['byValue', 'byValue', 'byAmount', 'byTime', 'fails',  'no',     'no'    ],
  time:         ['fails',   'fails',   'fails',    'byTime', 'fails',  'no',     'no'    ],
  timeStart:    ['fails',   'fails',   'fails',    'local',  'fails',  'no',     'no'    ],
  text:         ['no',      'no',      'asText',   'ifLike', 'asText', 'asText', 'asText'],
  quotedNumber: ['byValue', 'byValue', 'asText',   'asText', 'asText', 'asText', 'no'    ],
  quotedEpoch:  ['byValue', 'byValue', 'asText',   'byTime', 'asText', 'asText', 'no'    ],
  quotedTime:   ['no',      'asText',  'asText',   'byTime', 'asText', 'no',     'no'    ],
  quotedText:   ['no',      'asText',  'asText',   'ifLike', 'asText', 'asText', 'asText'],
} as const

type Row = keyof typeof table
export type Column = (typeof columns)[number]
type Cell = (typeof table)[Row][number]

/**
 * Why a value has no answer: it's of the wrong kind, it's an amount whose two readings disagree, or
 * it's a time and the condition has something like `last week`.
 */
export type Problem = 'wrong kind' | 'two readings' | 'unread time'

/** Null if the value has no order with the condition's, which is no match and no problem. */
type Test = (value: Candidate, comma?: Comma) => boolean | null | Problem

export interface Order {
  /** What the condition's value is, for messages. */
  readonly wantedKind: 'number' | 'time' | 'text'
  /** The columns whose values are of the wrong kind. */
  readonly failing: readonly Column[]
  readonly test: Test
}

/** `text` is the whole condition, and `name` the option that takes it. Throws a ConditionError. */
export function compileOrder(
  comparison: Comparison,
  text: string,
  context: TimeContext & { readonly name: string },
): Order {
  const { operator, isQuoted } = comparison
  const wanted = readTypedAmount(comparison, context.name) ?? comparison.wanted
  const row = chooseRow({ ...comparison, wanted }, context.now)
  if (row === null) throw refuseValue(comparison, text, context.name)
  const number = Number(wanted)
  const orderTime = compileTimeOrder(comparison, context)
  const isInOrder = orderings[operator as keyof typeof orderings]
  const mayBeTime = mayMeanTime(wanted, isQuoted)
  const byValue = (value: Candidate) => isInOrder(orderNumbers(value, wanted, number))
  const asText = (value: Candidate) => isInOrder(compare(textOf(value), wanted))
  // The order of text only means something for a time if the condition has the start of one.
  const ifLike: Test = (value) =>
    !mayBeTime || beginsAlike(value as string, wanted) ? asText(value) : 'unread time'
  const cells: Record<Cell, Test> = {
    byValue,
    byAmount(value, comma) {
      const readings = readAmount(value as string)!
      const answer = byValue(readings[comma ?? 'thousands'])
      return comma !== undefined || answer === byValue(readings.decimal) ? answer : 'two readings'
    },
    byTime: (value) => isInOrder(orderTime!(value as string)!),
    asText,
    ifLike,
    local: (value) => ifLike(toLocalDigits(value as string)),
    no: () => null,
    fails: () => 'wrong kind',
  }
  const entries = columns.map((column, index) => [column, cells[table[row][index]!]])
  const tests = Object.fromEntries(entries) as Record<Column, Test>
  return {
    wantedKind: numeric.test(wanted) ? 'number' : /time/i.test(row) ? 'time' : 'text',
    failing: columns.filter((_, index) => table[row][index] === 'fails'),
    test: (value, comma) =>
      value === null ? null : tests[chooseColumn(value, isQuoted)](value, comma),
  }
}

const anyDigit = /\p{Nd}/u

/** Null if the value is bare, and its order as text would probably surprise the user. */
function chooseRow({ wanted, isQuoted }: Comparison, now: number): Row | null {
  const isTime = parseWantedTime(wanted, now) !== null
  if (numeric.test(wanted)) {
    if (isQuoted) return isTime ? 'quotedEpoch' : 'quotedNumber'
    return isTime ? 'epoch' : /^\d{4}$/.test(wanted) ? 'year' : 'number'
  }
  if (isQuoted) return isTime ? 'quotedTime' : 'quotedText'
  if (isTime) return 'time'
  if (completeTime(wanted) !== null) return 'timeStart'
  const isText = anyDigit.test(wanted) ? /^\p{L}\S*$/u.test(wanted) : wanted !== ''
  return isText ? 'text' : null
}

/** Against a quoted value, a month such as `2026-12` is only text. */
export function chooseColumn(value: NonNullable<Candidate>, isQuoted: boolean): Column {
  if (typeof value !== 'string')
    return typeof value === 'number' || typeof value === 'bigint' ? 'number' : 'other'
  // Numbers, amounts and times begin with a digit, a sign or a point.
  if (value < ':') {
    if (numeric.test(value)) return 'numeral'
    const unit = parseIsoTime(value)?.unit
    if (unit !== undefined) return unit === 'month' && isQuoted ? 'digits' : 'iso'
    if (readAmount(value) !== null) return 'amount'
  }
  return anyDigit.test(value) ? 'digits' : 'words'
}

/** An age in another unit, or a date with the year last. Neither sorts as text. */
const otherTime =
  /^(?:[\d.]+ ?(?:y|yr|year|mo|month|w|wk|week|day|hr|hour|min|minute|sec|second)s?\b|\d\d?[./-]\d\d?[./-]\d{4}\b)/i

function refuseValue(comparison: Comparison, text: string, name: string): ConditionError {
  const { field, operator, wanted } = comparison
  const quoted = rewrite(text, [comparison], () => `${field}${operator}"${wanted}"`)
  if (wanted === '') {
    return new ConditionError(
      `${name} needs a value after ${field}${operator}; if you mean the empty text, write ${quoted}`,
    )
  }
  const problem = `${name} can't read ${wanted} as a number or as ${momentForms}`
  const isTime = otherTime.test(wanted) || mayMeanTime(wanted, true)
  return new ConditionError(
    isTime ? problem : `${problem}; to order text character by character, write ${quoted}`,
  )
}

/** Null unless the value is a bare amount with separators. Throws if it has two readings. */
function readTypedAmount(
  { field, operator, wanted, isQuoted }: Comparison,
  name: string,
): string | null {
  const readings = isQuoted ? null : readAmount(wanted)
  if (readings === null) return null
  const { thousands, decimal } = readings
  if (thousands === decimal) return thousands
  throw new ConditionError(
    `${name} can read ${wanted} in two ways; write ${field}${operator}${thousands} or ${field}${operator}${Number(decimal)}`,
  )
}

const orderings = {
  '<': (order: number) => order < 0,
  '<=': (order: number) => order <= 0,
  '>': (order: number) => order > 0,
  '>=': (order: number) => order >= 0,
}

/** Negative if the value is less than `wanted`, whose number is `other`. */
function orderNumbers(value: Candidate, wanted: string, other: number): number {
  const one = Number(value)
  if (one !== other || Number.isSafeInteger(one)) return one - other
  // Both may have been rounded to the same number.
  const exact = textOf(value)
  return integer.test(exact) && integer.test(wanted) ? compare(BigInt(exact), BigInt(wanted)) : 0
}

function compare<T extends string | bigint>(one: T, other: T): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
