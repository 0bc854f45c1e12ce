/** Java's Double.toString and Double.parseDouble. */

/**
 * Java's Double.toString: it always writes a digit after the point, and uses E sooner than
 * JavaScript.
 */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  const size = Math.abs(value)
  if (size === 0 || (size >= 1e-3 && size < 1e7)) {
    const text = Object.is(value, -0) ? '-0' : String(value)
    return text.includes('.') ? text : `${text}.0`
  }
  const shortest = value.toExponential()
  // Java always writes two digits. It takes the two that are nearest to the value: 4.9E-324.
  const text = shortest.includes('.') ? shortest : value.toExponential(1)
  return text.replace(/e\+?/, 'E')
}

/**
 * Java's Double.parseDouble: it accepts a type suffix, hexadecimal numbers with a binary exponent,
 * and blanks around the number.
 */
export function parseJavaDouble(text: string): number | undefined {
  const match = form.exec(text.replace(/^[\0- ]+|[\0- ]+$/g, ''))
  if (match === null) return undefined
  const [, sign, special, decimal, whole = '', fraction = '', exponent] = match
  if (special !== undefined) return signed(sign, Number(special))
  if (decimal !== undefined) return signed(sign, Number(decimal))
  if (whole === '' && fraction === '') return undefined
  return signed(
    sign,
    binary(BigInt(`0x${whole}${fraction}`), Number(exponent) - 4 * fraction.length),
  )
}

const form =
  /^([+-]?)(?:(NaN|Infinity)|((?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)[fFdD]?|0[xX]([\da-fA-F]*)\.?([\da-fA-F]*)[pP]([+-]?\d+)[fFdD]?)$/

const signed = (sign: string | undefined, value: number): number => (sign === '-' ? -value : value)

/** In two steps: the power of two may be out of range although the product is not. */
function binary(digits: bigint, exponent: number): number {
  const power = Math.min(Math.max(exponent, -2000), 2000)
  const half = Math.trunc(power / 2)
  return Number(digits) * 2 ** half * 2 ** (power - half)
}

const floatDigitsMax = 9

/** The shortest decimal number that gives the same float, in Java's notation. */
export function javaFloat(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  for (let digits = 1; digits < floatDigitsMax; digits++) {
    const candidate = Number(value.toPrecision(digits))
    if (Math.fround(candidate) === value) return javaDouble(candidate)
  }
  return javaDouble(Number(value.toPrecision(floatDigitsMax)))
}
