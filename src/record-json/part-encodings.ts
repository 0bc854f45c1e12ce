/** Turns text into the bytes of Kafka's serializers. `part-formats.ts` is the way back. */
import type { FormatName } from '../base/format-names.ts'

interface Encoding {
  /** Completes "must be". */
  readonly expected: string
  /** Null if the text doesn't have this format. */
  encode(text: string): Buffer | string | null
}

function defineInteger(size: number): Encoding {
  const max = (1n << BigInt(8 * size - 1)) - 1n
  const bytes = Buffer.alloc(8)
  const tail = bytes.subarray(8 - size)
  return {
    expected: `a whole number from ${-max - 1n} to ${max}`,
    encode(text) {
      const number = /^[-+]?\d{1,100}$/.test(text) ? BigInt(text) : null
      if (number === null || number > max || number < -max - 1n) return null
      bytes.writeBigInt64BE(number)
      return tail
    },
  }
}

function defineFraction(name: 'float' | 'double'): Encoding {
  const bytes = Buffer.alloc(name === 'float' ? 4 : 8)
  return {
    expected: `a number that fits into a ${name}, such as 21.5`,
    encode(text) {
      const number = name === 'float' ? Math.fround(Number(text)) : Number(text)
      const isDecimal = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i.test(text)
      if (isDecimal ? !Number.isFinite(number) : !/^(NaN|-?Infinity)$/.test(text)) return null
      if (name === 'float') bytes.writeFloatBE(number)
      else bytes.writeDoubleBE(number)
      return bytes
    },
  }
}

/** An encoding reuses its buffer for the next text. */
export const createEncodings = (): {
  readonly [name in Exclude<FormatName, 'string'>]: Encoding
} => ({
  long: defineInteger(8),
  int: defineInteger(4),
  short: defineInteger(2),
  double: defineFraction('double'),
  float: defineFraction('float'),
  boolean: {
    expected: 'true or false',
    encode: (text) => (/^true$/i.test(text) ? '\x01' : /^false$/i.test(text) ? '\0' : null),
  },
  uuid: {
    expected: 'a UUID of 36 characters',
    encode: (text) =>
      /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text) ? text.toLowerCase() : null,
  },
  hex: {
    expected: 'an even number of hexadecimal digits',
    encode(text) {
      const digits = text.replace(/^0x|\s/gi, '')
      const bytes = Buffer.from(digits, 'hex')
      return bytes.length * 2 === digits.length && !/[^\da-f]/i.test(digits) ? bytes : null
    },
  },
})

/** For a part that a user has typed into a form. A fault is a sentence. */
export function encodeTyped(
  side: 'key' | 'value',
  format: FormatName,
  text: string,
): { readonly bytes: Uint8Array } | { readonly fault: string } {
  if (format === 'string') return { bytes: Buffer.from(text) }
  const { expected, encode } = createEncodings()[format]
  const part = encode(text.trim())
  return part === null
    ? { fault: `The ${side} must be ${expected}.` }
    : { bytes: Buffer.from(part) }
}
