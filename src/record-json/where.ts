/**
 * What a condition of `--where` means. `where-syntax.ts` has the grammar.
 *
 *   key=user-1       value~^ERROR    header.trace!=abc   partition<3   timestamp>=2026-11-25T09:00
 *   $.user.age>=18   $.tags[0]=red   $.error             $.status>=500 and (key=a or key=b)
 *
 * A field alone means that it exists and is not null. Two numbers are ordered as numbers, and two
 * texts as text. A number and a text have no order, unless quotes ask for that of text, or they are
 * a year and a date. `where-times.ts` compares times, and `where-amounts.ts` reads numbers with
 * separators. If several headers have the name, one match is enough; `!=` and `!~` mean that none
 * matches.
 */

import { momentForms, parseMoment, spellsDate } from '../base/moment.ts'
import { type Matcher, matchesText } from './json-escapes.ts'
import type { RecordView } from './record-view.ts'
import {
  AmbiguousAmount,
  adviseOnAmounts,
  type Comma,
  type Order,
  readAmount,
} from './where-amounts.ts'
import {
  type Candidate,
  compileField,
  type Field,
  integer,
  missing,
  numberOf,
  numeric,
  textOf,
} from './where-fields.ts'
import { refuseMistakes } from './where-mistakes.ts'
import {
  type Comparison,
  ConditionError,
  type Expression,
  parseExpression,
} from './where-syntax.ts'
import { compileTimeOrder, isMisorderedTime, mayMeanTime, UnreadableTime } from './where-times.ts'

export { ConditionError }

/** Without `comma`, it throws an AmbiguousAmount or an UnreadableTime rather than guess. */
export type Condition = (record: RecordView, comma?: Comma) => boolean

export type Given = {
  readonly now: number
  /** Wraps each regular expression, so that a slow one can be interrupted. */
  readonly guardPattern?: ((pattern: RegExp) => Matcher) | undefined
  /** The option or field that takes the condition, for messages. */
  readonly name: string
}

/** A comparison in its two steps, so that a read can say which of them no record has passed. */
export interface CompiledComparison {
  readonly read: Field
  readonly isMetBy: (values: readonly Candidate[], comma?: Comma) => boolean
  /** False if the comparison would have to order a number against something else. */
  readonly isComparable: (value: Candidate) => boolean
}

/** Throws a ConditionError. */
export function parseWhere(text: string, given: Given): Condition {
  const orders: Order[] = []
  const advice = new Map<string, string>()
  let dispute = null as { readonly field: string; readonly amount: string } | null
  let unreadable = null as UnreadableTime | null
  const compile = (expression: Expression): Condition => {
    if (expression.kind === 'comparison') {
      const { field, wanted } = expression
      const { read, isMetBy } = compileComparison(expression, text, given, {
        onDispute(amount) {
          dispute ??= { field, amount }
        },
        onMisorderedTime(time) {
          unreadable ??= new UnreadableTime(field, time, wanted)
        },
      })
      if (/[<>]/.test(expression.operator ?? ''))
        orders.push({ ...expression, fits: (amount, comma) => isMetBy([amount], comma) })
      return (record, comma) => isMetBy(read(record), comma)
    }
    const parts = expression.parts.map(compile)
    return expression.kind === 'and'
      ? (record, comma) => parts.every((part) => part(record, comma))
      : (record, comma) => parts.some((part) => part(record, comma))
  }
  const test = compile(parseExpression(text, given.name))
  if (orders.length === 0) return test
  const explain = ({ field, amount }: NonNullable<typeof dispute>, record: RecordView) => {
    const ofField = orders.filter((order) => order.field === field)
    if (!advice.has(field)) advice.set(field, adviseOnAmounts(text, ofField))
    return new AmbiguousAmount(field, amount, record, advice.get(field)!)
  }
  return (record, comma) => {
    dispute = null
    const isMet = test(record, comma)
    if (unreadable !== null && comma === undefined) throw unreadable
    if (dispute === null || comma !== undefined || test(record, 'decimal') === isMet) return isMet
    throw explain(dispute, record)
  }
}

/** An amount with two readings does no harm if another condition rejects its record. */
export function joinConditions(conditions: readonly Condition[]): Condition {
  const meetsAll: Condition = (record, comma) => conditions.every((test) => test(record, comma))
  return (record, comma) => {
    try {
      return meetsAll(record, comma)
    } catch (error) {
      if (!(error instanceof AmbiguousAmount)) throw error
      const isMet = meetsAll(record, 'thousands')
      if (isMet !== meetsAll(record, 'decimal')) throw error
      return isMet
    }
  }
}

/** The values whose order is in doubt. */
interface Doubts {
  /** Gets each amount whose two readings give different answers. */
  readonly onDispute?: (amount: string) => void
  /** Gets each time that is ordered as text, although the condition may have meant a time. */
  readonly onMisorderedTime?: (time: string) => void
}

/** `text` is the whole condition. Throws a ConditionError. */
export function compileComparison(
  comparison: Comparison,
  text: string,
  given: Given,
  doubts: Doubts = {},
): CompiledComparison {
  const { field, operator, isQuoted } = comparison
  const read = compileField(field)
  const isComparable = () => true
  if (operator === undefined) {
    return { read, isComparable, isMetBy: (values) => values.some((value) => value !== null) }
  }
  const isNegative = operator.startsWith('!')
  const meet = (fits: (value: Candidate) => boolean) => (values: readonly Candidate[]) =>
    values.some(fits) !== isNegative
  refuseMistakes(comparison, text, given.name)
  if (operator.endsWith('~')) {
    const pattern = compilePattern(comparison.wanted, text, given)
    const fits = (value: Candidate) => value !== null && matchesText(pattern, textOf(value))
    return { read, isComparable, isMetBy: meet(fits) }
  }
  if (['partition', 'offset'].includes(field) && !numeric.test(comparison.wanted)) {
    throw new ConditionError(`${given.name} ${field} takes a number, not "${comparison.wanted}"`)
  }
  const wanted = field === 'timestamp' ? timestampOf(comparison.wanted, given) : comparison.wanted
  if (operator !== '=' && operator !== '!=')
    return { read, ...compileOrder({ ...comparison, wanted }, given, doubts) }
  const number = numberOf(wanted)
  const spellings = field.startsWith('$') && !isQuoted ? compileIntegerText(wanted) : null
  // A key is an identity, so another spelling is another key.
  const orderTime = field === 'key' ? null : compileTimeOrder(wanted, given.now)
  const isMetBy = meet(
    (value) =>
      textOf(value) === wanted ||
      (typeof value === 'number' && value === number) ||
      (typeof value === 'string' && (spellings?.test(value) || orderTime?.(value) === 0)),
  )
  if (isQuoted || wanted !== 'null') return { read, isComparable, isMetBy }
  return { read, isComparable, isMetBy: (values) => isMetBy(values === missing ? [null] : values) }
}

function compileOrder(
  comparison: Comparison,
  given: Given,
  { onDispute, onMisorderedTime }: Doubts,
): Omit<CompiledComparison, 'read'> {
  const { operator, isQuoted } = comparison
  const wanted = readTypedAmount(comparison, given) ?? comparison.wanted
  const number = numberOf(wanted)
  const orderTime = compileTimeOrder(comparison.wanted, given.now)
  const isYear = /^\d{4}$/.test(comparison.wanted)
  const isUnread = orderTime === null && number === null && mayMeanTime(wanted, isQuoted)
  const isInOrder = orderings[operator as keyof typeof orderings]
  /** Null if the value has no order with the wanted one. */
  const findOrder = (value: Candidate, comma: Comma): number | null => {
    if (value === null) return null
    const own = numberOf(value)
    if (own !== null && number !== null) return orderNumbers(value, own, wanted, number)
    if (typeof value !== 'string')
      return own === null && number === null ? compare(textOf(value), wanted) : null
    const timeOrder = orderTime === null ? null : orderTime(value)
    if (timeOrder !== null) return timeOrder
    if (isUnread && isMisorderedTime(value, wanted)) onMisorderedTime?.(value)
    if (isQuoted || (own === null && number === null) || (isYear && isoDate.test(value)))
      return compare(value, wanted)
    const readings = number === null ? null : readAmount(value)
    if (readings === null) return null
    const [thousands, decimal] = [readings.thousands, readings.decimal].map((reading) =>
      orderNumbers(reading, Number(reading), wanted, number!),
    ) as [number, number]
    if (isInOrder(thousands) !== isInOrder(decimal)) onDispute?.(value)
    return comma === 'thousands' ? thousands : decimal
  }
  return {
    isComparable: (value) => findOrder(value, 'thousands') !== null,
    isMetBy(values, comma = 'thousands') {
      for (let index = 0; index < values.length; index++) {
        const order = findOrder(values[index]!, comma)
        if (order !== null && isInOrder(order)) return true
      }
      return false
    },
  }
}

/** Null unless the value is a bare amount with separators. Throws if it has two readings. */
function readTypedAmount(
  { field, operator, wanted, isQuoted }: Comparison,
  { name }: Given,
): string | null {
  const readings = isQuoted ? null : readAmount(wanted)
  if (readings === null) return null
  const { thousands, decimal } = readings
  if (thousands === decimal) return thousands
  throw new ConditionError(
    `${name} can read ${wanted} in two ways; write ${field}${operator}${thousands} or ${field}${operator}${Number(decimal)}`,
  )
}

const isoDate = /^\d{4}-(?:0[1-9]|1[0-2])(?:$|-\d\d)/

/**
 * Matches the JSON numbers without an exponent that equal this integer, such as `0.0` for `0`. CSV
 * input stores numbers as such strings. Null unless `wanted` is a JSON integer, so `007` stays
 * text.
 */
function compileIntegerText(wanted: string): RegExp | null {
  if (!/^-?(?:0|[1-9]\d*)$/.test(wanted)) return null
  return new RegExp(`^${Number(wanted) === 0 ? '-?0' : wanted}(?:\\.0+)?$`)
}

const orderings = {
  '<': (order: number) => order < 0,
  '<=': (order: number) => order <= 0,
  '>': (order: number) => order > 0,
  '>=': (order: number) => order >= 0,
}

/** A number is milliseconds, as records have it. */
function timestampOf(text: string, { now, name }: Given): string {
  if (numeric.test(text) && !spellsDate(text)) return text
  const moment = parseMoment(text, now)
  if (moment !== null) return String(moment)
  throw new ConditionError(`${name} timestamp takes ${momentForms}; not "${text}"`)
}

/** Negative if the candidate, whose number is `one`, is less than `wanted`, whose number is `other`. */
function orderNumbers(candidate: Candidate, one: number, wanted: string, other: number): number {
  if (one !== other || Number.isSafeInteger(one)) return one - other
  // Both may have been rounded to the same number.
  const [exact, exactWanted] = [textOf(candidate), wanted]
  return integer.test(exact) && integer.test(exactWanted)
    ? compare(BigInt(exact), BigInt(exactWanted))
    : 0
}

/** Throws a ConditionError that names `origin`, where the expression was given. */
export function compilePattern(
  source: string,
  origin: string,
  { guardPattern = (pattern) => pattern }: Pick<Given, 'guardPattern'>,
): Matcher {
  try {
    return guardPattern(new RegExp(source, 'u'))
  } catch (cause) {
    throw new ConditionError(`${(cause as Error).message} (in "${origin}")`, { cause })
  }
}

function compare<T extends string | bigint>(one: T, other: T): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
