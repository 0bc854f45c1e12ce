/** The bytes of a decimal: its digits as an integer in two's complement, the highest byte first. */

// Enough for any amount. Longer numbers would take long to print.
export const unscaledBytesMax = 256
export const unscaledDigitsMax = 617
const decimalsMax = 1000

/** `12.34` for 1234 with the scale 2. Undefined if there are no bytes, or too many. */
export function unscaledText(bytes: Uint8Array, scale: number): string | undefined {
  if (bytes.length === 0 || bytes.length > unscaledBytesMax) return undefined
  const hex = Buffer.from(bytes).toString('hex')
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x${hex}`))
  if (scale === 0) return String(unscaled)
  if (scale < 0 || scale > decimalsMax) return `${unscaled}E${-scale}`
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

/** The fewest bytes. */
export function unscaledBytes(value: bigint): Buffer {
  let size = 1
  while (BigInt.asIntN(size * 8, value) !== value) size++
  const hex = BigInt.asUintN(size * 8, value).toString(16)
  return Buffer.from(hex.padStart(size * 2, '0'), 'hex')
}

/** The inverse of `unscaledText` for a decimal that stores its own scale: `12.50` has scale 2. */
export function parseScaled(text: string): { unscaled: bigint; scale: number } | undefined {
  const match = /^(-?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,9}))?$/.exec(text)
  if (match === null) return undefined
  const [, whole, fraction = '', exponent = '0'] = match
  const digits = `${whole}${fraction}`
  if (digits.replace(/^-?0*/, '').length > unscaledDigitsMax) return undefined
  return { unscaled: BigInt(digits), scale: fraction.length - Number(exponent) }
}
