/** Amounts with separators, such as `1,250.75` and `12,5`, in the orders of `--where`. */
import { UserError } from '../base/user-error.ts'
import type { RecordView } from './record-view.ts'
import type { Comparison } from './where-syntax.ts'

/** What the comma in an amount such as `12,000` stands for. */
export type Comma = 'thousands' | 'decimal'

/** The amount as a plain number, for each meaning of its comma. Most have only one reading. */
export type Readings = { readonly [comma in Comma]: string }

/** Commas group by three, or by two before the last three as in India. Spaces and apostrophes too. */
const withPoint =
  /^[-+]?[1-9](?:\d{0,2}([,'\u2019 \xa0\u202f])\d{3}(?:\1\d{3})*|\d?(?:,\d\d)+,\d{3})(?:\.\d+)?$/
/** Dots only group in front of a decimal comma, so versions and IP addresses stay text. */
const withComma = /^[-+]?(?:\d+|[1-9]\d{0,2}([.'\u2019 \xa0\u202f])\d{3}(?:\1\d{3})*),\d+$/

/** Null unless the text is an amount with separators. */
export function readAmount(text: string): Readings | null {
  const thousands = withPoint.test(text) ? text.replaceAll(/[^-\d.]/g, '') : null
  const decimal = withComma.test(text) ? text.replaceAll(/[^-\d,]/g, '').replace(',', '.') : null
  const either = thousands ?? decimal
  return either === null ? null : { thousands: either, decimal: decimal ?? either }
}

/** Whether a record meets the conditions depends on how an amount in it is read. */
export class AmbiguousAmount extends UserError {
  override name = 'AmbiguousAmount'

  constructor(field: string, amount: string, record: RecordView, advice: string) {
    const { thousands, decimal } = readAmount(amount)!
    const place = `offset ${record.cursor.offset()} of partition ${record.partition} of ${record.topic}`
    super(
      `${field} is "${amount}" at ${place}, and the result depends on whether that means ${thousands} or ${Number(decimal)}\n${advice}`,
    )
  }
}

/** A comparison of the condition, and whether an amount meets it. */
export interface Order extends Comparison {
  readonly fits: (amount: string, comma: Comma) => boolean
}

/** The condition `text` for each meaning of the comma, with a pattern that settles each order. */
export function adviseOnAmounts(text: string, orders: readonly Order[]): string {
  const rewrite = (comma: Comma): string =>
    // From right to left, so that a replacement doesn't move the other comparisons.
    orders.toReversed().reduce((condition, order) => {
      const [before, after] = [condition.slice(0, order.start), condition.slice(order.end)]
      const source = text.slice(order.start, order.end).trimEnd()
      const addition = settleOrder(order, comma)
      if (addition === null) return condition
      const isAlone = (before + after).trim() === ''
      return isAlone ? source + addition : `${before}(${source}${addition})${after}`
    }, text)
  return [
    'If the comma separates thousands, use this condition:',
    `  ${rewrite('thousands')}`,
    "If it's a decimal comma, use this one:",
    `  ${rewrite('decimal')}`,
  ].join('\n')
}

/** Null if both readings of every amount give the same answer. */
function settleOrder({ field, fits }: Order, comma: Comma): string | null {
  // The amounts whose readings disagree are a range that includes one of these.
  const disputed = ['1,000', '999,999', '-1,000', '-999,999'].find(
    (amount) => fits(amount, 'thousands') !== fits(amount, 'decimal'),
  )
  if (disputed === undefined) return null
  const answer = fits(disputed, comma)
  const isNegative = disputed.startsWith('-')
  const agrees = (amount: string) => fits(isNegative ? `-${amount}` : amount, comma) === answer
  const amounts =
    agrees('1,000') && agrees('999,999')
      ? String.raw`[1-9]\d{0,2},\d{3}`
      : `(${['#,###', '##,###', '###,###'].flatMap((shape) => listPatterns('', shape, agrees)).join('|')})`
  const pattern = `^${isNegative ? '-' : '\\+?'}${amounts}$`
  return answer ? ` or ${field}~${pattern}` : ` and ${field}!~${pattern}`
}

/** Patterns for the texts of this shape that are in a range with one open end. `#` is a digit. */
function listPatterns(prefix: string, shape: string, isIn: (text: string) => boolean): string[] {
  const rest = shape.slice(1)
  if (shape.startsWith(',')) return listPatterns(`${prefix},`, rest, isIn)
  const digits = [...(prefix === '' ? '123456789' : '0123456789')]
  const countEnds = (digit: string) =>
    ['0', '9'].filter((fill) => isIn(prefix + digit + rest.replaceAll('#', fill))).length
  const whole = digits.filter((digit) => countEnds(digit) === 2)
  const split = digits.filter((digit) => countEnds(digit) === 1)
  const range = `${prefix}[${whole[0]}-${whole.at(-1)}]${rest.replaceAll('#', '\\d')}`
  return [
    ...split.flatMap((digit) => listPatterns(prefix + digit, rest, isIn)),
    ...(whole.length > 0 ? [range] : []),
  ]
}
