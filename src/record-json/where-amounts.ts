/** Amounts with separators, such as `1,250.75` and `12,5`, in the orders of `--where`. */
import { type Comparison, rewrite } from './where-syntax.ts'

/** What the comma in an amount such as `12,000` stands for. */
export type Comma = 'thousands' | 'decimal'

/** The amount as a plain number, for each meaning of its comma. Most have only one reading. */
export type Readings = { readonly [comma in Comma]: string }

/** Commas group by three, or by two before the last three as in India. Spaces and apostrophes too. */
const withPoint =
  /^[-+]?[1-9](?:\d{0,2}([,\x27\u2019\x20\xa0\u202f])\d{3}(?:\1\d{3})*|\d?(?:,\d\d)+,\d{3})(?:\.\d+)?$/
/** Dots only group in front of a decimal comma, so versions and IP addresses stay text. */
const withComma =
  /^[-+]?(?:\d+|[1-9]\d{0,2}(?<s>[.\x27\u2019\x20\xa0\u202f])\d{3}(?:\k<s>\d{3})*),\d+$/

/** Advice joins their sources in this order, and a user copies that from a wrapped line into apostrophes. */
export const amountPatterns = [withPoint, withComma]

/** Null unless the text is an amount with separators. */
export function readAmount(text: string): Readings | null {
  const thousands = withPoint.test(text) ? text.replaceAll(/[^-\d.]/g, '') : null
  const decimal = withComma.test(text) ? text.replaceAll(/[^-\d,]/g, '').replace(',', '.') : null
  const either = thousands ?? decimal
  return either === null ? null : { thousands: either, decimal: decimal ?? either }
}

/** A comparison of the condition, whose `test` is true if an amount meets it. */
interface Order extends Comparison {
  readonly test: (amount: string, comma: Comma) => unknown
}

/** The condition `text` for each meaning of the comma, with a pattern that settles each order. */
export function adviseOnAmounts(text: string, orders: readonly Order[]): string {
  const settle = (comma: Comma): string =>
    rewrite(text, orders, (order, source) => {
      const addition = settleOrder(order, comma)
      if (addition === null) return source
      return source === text.trim() ? source + addition : `(${source}${addition})`
    })
  return [
    'If the comma separates thousands, use this condition:',
    `  ${settle('thousands')}`,
    "If it's a decimal comma, use this one:",
    `  ${settle('decimal')}`,
  ].join('\n')
}

/** Null if both readings of every amount give the same answer. */
function settleOrder({ field, test }: Order, comma: Comma): string | null {
  const fits = (amount: string, reading: Comma) => test(amount, reading) === true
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
