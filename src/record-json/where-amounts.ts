/** Amounts with separators, such as `1,250.75` and `12,5`, in the orders of `--where`. */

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

/** Null unless the text is an amount with separators. */
export function readAmount(text: string): Readings | null {
  const thousands = withPoint.test(text) ? text.replaceAll(/[^-\d.]/g, '') : null
  const decimal = withComma.test(text) ? text.replaceAll(/[^-\d,]/g, '').replace(',', '.') : null
  const either = thousands ?? decimal
  return either === null ? null : { thousands: either, decimal: decimal ?? either }
}
