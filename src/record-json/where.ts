/**
 * What a condition of `--where` means. `where-syntax.ts` has the grammar.
 *
 *   key=user-1       value~^ERROR    header.trace!=abc   partition<3   timestamp>=2026-11-25T09:00
 *   $.user.age>=18   $.tags[0]=red   $.error             $.status>=500 and (key=a or key=b)
 *
 * A field alone means that it exists, and is neither null nor false. `where-order.ts` has the table
 * for `<` and `>`. If several headers have the name, one match is enough; `!=` and `!~` mean that
 * none matches.
 */

import { momentForms, parseMoment, spellsDate } from '../base/moment.ts'
import { type Matcher, matchesText } from './json-escapes.ts'
import type { RecordView } from './record-view.ts'
import type { Incomparable, Unanswered } from './where-advice.ts'
import type { Comma } from './where-amounts.ts'
import {
  type Candidate,
  compileField,
  type Field,
  hidesFields,
  missing,
  numeric,
  textOf,
} from './where-fields.ts'
import { refuseMistakes } from './where-mistakes.ts'
import { compileOrder, type Order } from './where-order.ts'
import {
  type Comparison,
  ConditionError,
  type Expression,
  isOrder,
  parseExpression,
} from './where-syntax.ts'
import { compileTimeOrder, parseIsoTime, type TimeContext } from './where-times.ts'

export { ConditionError }

/** An object is no match, so compare an answer with `true`. */
export type Answer = boolean | Unanswered

/** `comma` says how to read an amount such as `12,000`, which may otherwise be incomparable. */
export type Condition = (record: RecordView, comma?: Comma) => Answer

export type Given = TimeContext & {
  /** Wraps each regular expression, so that a slow one can be interrupted. */
  readonly guardPattern?: ((pattern: RegExp) => Matcher) | undefined
  /** The option or field that takes the condition, for messages. */
  readonly name: string
}

/** A comparison in its two steps, so that a read can say which of them no record has passed. */
export interface CompiledComparison {
  readonly read: Field
  readonly isMetBy: (values: readonly Candidate[], comma?: Comma) => Answer
  /** Set for `<`, `<=`, `>` and `>=`. */
  readonly order?: Order
}

/** Throws a ConditionError. */
export function parseWhere(text: string, given: Given): Condition {
  const compile = (expression: Expression): Condition => {
    if (expression.kind !== 'comparison')
      return joinConditions(expression.parts.map(compile), expression.kind)
    const { read, isMetBy } = compileComparison(expression, text, given)
    const isPath = expression.field.startsWith('$')
    return (record, comma) => {
      const values = read(record)
      return isPath && values.length === 0 && hidesFields(record)
        ? { problem: 'undecoded', comparison: expression, text }
        : isMetBy(values, comma)
    }
  }
  return compile(parseExpression(text, given.name))
}

/** A part without an answer does no harm if another part decides. */
export function joinConditions(
  parts: readonly Condition[],
  joiner: 'and' | 'or' = 'and',
): Condition {
  const deciding = joiner === 'or'
  const join: Condition = (record, comma) => {
    let answer: Answer = !deciding
    for (let index = 0; index < parts.length; index++) {
      const own = parts[index]!(record, comma)
      if (own === deciding) return own
      if (typeof answer === 'boolean') answer = own
    }
    return answer
  }
  return (record, comma) => {
    const answer = join(record, comma)
    if (typeof answer === 'boolean' || comma !== undefined) return answer
    // Each reading of an amount may fail another part, as 12,000 does in `>100 and <1000`.
    const thousands = join(record, 'thousands')
    return typeof thousands === 'boolean' && thousands === join(record, 'decimal')
      ? thousands
      : answer
  }
}

/** `text` is the whole condition. Throws a ConditionError. */
export function compileComparison(
  comparison: Comparison,
  text: string,
  given: Given,
): CompiledComparison {
  const { field, operator, isQuoted } = comparison
  const read = compileField(field)
  if (operator === undefined)
    return { read, isMetBy: (values) => values.some((value) => value !== null && value !== false) }
  const isNegative = operator.startsWith('!')
  const meet = (fits: (value: Candidate) => boolean) => (values: readonly Candidate[]) =>
    values.some(fits) !== isNegative
  refuseMistakes(comparison, text, given.name)
  if (operator.endsWith('~')) {
    const pattern = compilePattern(comparison.wanted, text, given)
    return { read, isMetBy: meet((value) => value !== null && matchesText(pattern, textOf(value))) }
  }
  if (['partition', 'offset'].includes(field) && !numeric.test(comparison.wanted)) {
    throw new ConditionError(`${given.name} ${field} takes a number, not "${comparison.wanted}"`)
  }
  const wanted = field === 'timestamp' ? timestampOf(comparison.wanted, given) : comparison.wanted
  if (isOrder(comparison)) {
    const order = compileOrder({ ...comparison, wanted }, text, given)
    return { read, order, isMetBy: meetOrder(order, { comparison, text, now: given.now }) }
  }
  const number = numeric.test(wanted) ? Number(wanted) : null
  const spellings = field.startsWith('$') && !isQuoted ? compileIntegerText(wanted) : null
  // A key is an identity, so another spelling is another key.
  const orderTime = field === 'key' ? null : compileTimeOrder({ field, wanted }, given)
  const isSameTime = (value: string) =>
    orderTime?.(value) === 0 && parseIsoTime(value)!.unit !== 'month'
  const isMetBy = meet(
    (value) =>
      textOf(value) === wanted ||
      (typeof value === 'number' && value === number) ||
      (typeof value === 'string' && (spellings?.test(value) || isSameTime(value))),
  )
  if (isQuoted || wanted !== 'null') return { read, isMetBy }
  return { read, isMetBy: (values) => isMetBy(values === missing ? [null] : values) }
}

const meetOrder =
  ({ test }: Order, { comparison, text, now }: Omit<Incomparable, 'problem' | 'value'>) =>
  (values: readonly Candidate[], comma?: Comma): Answer => {
    let incomparable: Incomparable | undefined
    for (let index = 0; index < values.length; index++) {
      const value = values[index]!
      const outcome = test(value, comma)
      if (outcome === true) return true
      if (typeof outcome === 'string')
        incomparable ??= { problem: outcome, value, comparison, text, now }
    }
    return incomparable ?? false
  }

/**
 * Matches the JSON numbers without an exponent that equal this integer, such as `0.0` for `0`. CSV
 * input stores numbers as such strings. Null unless `wanted` is a JSON integer, so `007` stays
 * text.
 */
function compileIntegerText(wanted: string): RegExp | null {
  if (!/^-?(?:0|[1-9]\d*)$/.test(wanted)) return null
  return new RegExp(`^${Number(wanted) === 0 ? '-?0' : wanted}(?:\\.0+)?$`)
}

/** As for `--to`, 9 to 11 digits are seconds. Any other number is milliseconds. */
function timestampOf(text: string, { now, name }: Given): string {
  const moment = parseMoment(text, now)
  if (moment !== null) return String(moment)
  if (numeric.test(text) && !spellsDate(text)) return text
  throw new ConditionError(`${name} timestamp takes ${momentForms}; not "${text}"`)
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
