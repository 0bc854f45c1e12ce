/** Converts the text of a JSON number without changing its value unnoticed. */
import { shortestFloat } from '../base/shortest-float.ts'

export const decimalForm = /^([+-]?)(\d+\.?|(?=\.\d))(?:\.?(\d+))?(?:[eE]([+-]?\d+))?$/

const digitsMax = 100

/** A double holds every integer of this many digits, and also twice its value. */
const exactDigitsMax = 15

/** The usual integer, which needs no BigInt. Undefined for any other text, and for a longer one. */
export function parseShortInteger(text: string): number | undefined {
  const start = text.charCodeAt(0) === 0x2d ? 1 : 0
  if (text.length === start || text.length - start > exactDigitsMax) return undefined
  let value = 0
  for (let at = start; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 0x30
    if (digit < 0 || digit > 9) return undefined
    value = value * 10 + digit
  }
  // Unlike a minus sign, a subtraction doesn't give -0.
  return start === 0 ? value : 0 - value
}

/** Undefined if the text isn't a whole number. `1.0` and `1e3` are, and keep all their digits. */
export function parseWholeNumber(text: string): bigint | undefined {
  if (/^-?\d{1,20}$/.test(text)) return BigInt(text)
  if (text.length > digitsMax || !decimalForm.test(text)) return undefined
  const [number, exponent = '0'] = text.toLowerCase().split('e') as [string, string?]
  const [whole, fraction = ''] = number.split('.') as [string, string?]
  const shift = Number(exponent) - fraction.length
  if (Math.abs(shift) > digitsMax) return undefined
  const digits = BigInt(`${whole.replace(/^\+/, '')}${fraction}`)
  if (shift >= 0) return digits * 10n ** BigInt(shift)
  const divisor = 10n ** BigInt(-shift)
  return digits % divisor === 0n ? digits / divisor : undefined
}

/**
 * Why a float or double can't hold this number, or undefined if it can. Fractions may be rounded,
 * because few are exact in binary. Overflow, underflow and a changed integer are data loss.
 */
export function findFloatLoss(
  text: string,
  kind: 'float' | 'double',
  number = Number(text),
): string | undefined {
  const stored = kind === 'float' ? Math.fround(number) : number
  if (!Number.isFinite(stored)) return `${text} is too large for a ${kind}`
  if (stored === 0) {
    return /^[^eE]*[1-9]/.test(text) ? `${text} is too close to zero for a ${kind}` : undefined
  }
  if (Math.abs(stored) < (kind === 'float' ? 2 ** 24 : 2 ** 53)) return undefined
  if (!/^-?\d+$/.test(text) || BigInt(text) === BigInt(stored)) return undefined
  // Large values are printed with only the digits that identify them, padded with zeros.
  const printed = kind === 'float' ? shortestFloat(stored) : String(stored)
  if (parseWholeNumber(printed) === BigInt(text)) return undefined
  return `a ${kind} would round ${text} to ${BigInt(stored)}; write ${text}.0 to allow rounding`
}
