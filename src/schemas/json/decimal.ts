/** Numbers of JSON with all their digits, as Java's BigDecimal has them. */
import { JsonLimitError, type JsonNumber } from '../json-value.ts'

/** `digits` times ten to the power of `exponent`. */
export interface Decimal {
  readonly digits: bigint
  readonly exponent: number
}

/** Jackson, with which Confluent's registry reads JSON, has the same limit. */
const numberLengthMax = 1000
/** The limit of Java's BigDecimal. */
const exponentMax = 2 ** 31 - 1

export function decimalOf(number: JsonNumber): Decimal {
  const { text } = number
  if (text.length > numberLengthMax) {
    throw new JsonLimitError(`a number has more than ${numberLengthMax} characters`)
  }
  if (number.isInteger) return { digits: BigInt(text), exponent: 0 }
  const [mantissa = '', power = '0'] = text.split(/[eE]/)
  const [whole = '', fraction = ''] = mantissa.split('.')
  const exponent = Number(power) - fraction.length
  if (Math.abs(exponent) > exponentMax)
    throw new JsonLimitError(`the number ${text} is out of range`)
  return { digits: BigInt(whole + fraction), exponent }
}

/** Like `compareDecimals`. Rounding keeps the order, so only equal doubles need their digits. */
export function compareNumbers(a: JsonNumber, b: JsonNumber): number {
  const isUsual = usual.test(a.text) && usual.test(b.text)
  return (isUsual && Number(a.text) - Number(b.text)) || compareDecimals(decimalOf(a), decimalOf(b))
}

/** Negative if `a` is smaller, 0 if both are equal. */
export function compareDecimals(a: Decimal, b: Decimal): number {
  const sign = signOf(a) - signOf(b)
  if (sign !== 0 || a.digits === 0n) return sign
  // Numbers of different magnitude need no common exponent, which could have 2^31 digits.
  const magnitude = magnitudeOf(a) - magnitudeOf(b)
  if (magnitude !== 0) return signOf(a) * magnitude
  const exponent = Math.min(a.exponent, b.exponent)
  return signOf({ digits: digitsAt(a, exponent) - digitsAt(b, exponent), exponent })
}

export function isMultiple(number: Decimal, divisor: Decimal): boolean {
  if (number.digits === 0n) return true
  if (divisor.digits === 0n) return false
  const difference = number.exponent - divisor.exponent
  if (difference >= 0) {
    return (number.digits * powerOfTen(difference, abs(divisor.digits))) % divisor.digits === 0n
  }
  // A number that is smaller than its divisor is no multiple.
  if (magnitudeOf(number) < magnitudeOf(divisor)) return false
  return number.digits % digitsAt(divisor, number.exponent) === 0n
}

/** The same text for equal numbers, such as `1.10` and `11e-1`. */
export function decimalKey(decimal: Decimal): string {
  const digits = String(decimal.digits)
  if (digits === '0') return '0'
  const significant = digits.replace(/0+$/, '')
  return `${significant}e${decimal.exponent + digits.length - significant.length}`
}

/** A number that stays as it is. */
const usual = /^(?:-?[1-9]\d{0,20}|0)(?:\.\d{1,6})?$/

/** As Java's BigDecimal prints it: `1.10` stays, and `1e2` becomes `1E+2`. */
export function decimalText(number: JsonNumber): string {
  if (usual.test(number.text)) return number.text
  const { digits, exponent } = decimalOf(number)
  const sign = digits < 0n ? '-' : ''
  const text = String(abs(digits))
  const power = exponent + text.length - 1
  if (exponent > 0 || power < -6) {
    const fraction = text.length > 1 ? `.${text.slice(1)}` : ''
    const suffix = power === 0 ? '' : `E${power > 0 ? '+' : ''}${power}`
    return `${sign}${text[0]}${fraction}${suffix}`
  }
  if (exponent === 0) return sign + text
  const padded = text.padStart(1 - exponent, '0')
  return `${sign}${padded.slice(0, exponent)}.${padded.slice(exponent)}`
}

const abs = (value: bigint): bigint => (value < 0n ? -value : value)
const signOf = ({ digits }: Decimal): number => Number(digits > 0n) - Number(digits < 0n)
const magnitudeOf = ({ digits, exponent }: Decimal): number => String(abs(digits)).length + exponent
const digitsAt = ({ digits, exponent }: Decimal, lower: number): bigint =>
  digits * 10n ** BigInt(exponent - lower)

function powerOfTen(power: number, modulus: bigint): bigint {
  let result = 1n
  let square = 10n % modulus
  for (let left = power; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) result = (result * square) % modulus
    square = (square * square) % modulus
  }
  return result
}
