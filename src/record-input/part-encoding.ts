/** `--key-format` and `--value-format`: turns text into the bytes of Kafka's serializers. */
import type { FormatName } from '../base/format-names.ts'
import { rejectWithAdvice } from './input-error.ts'
import type { InputOptions } from './options.ts'
import { type Part, packEach, RecordPacker } from './packed-records.ts'
import { readPart, type Side, type Stage } from './stages.ts'

interface Encoding {
  /** Completes "must be". */
  readonly expected: string
  /** Null if the text doesn't have this format. */
  encode(text: string): Part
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

const createEncodings = (): { readonly [name in Exclude<FormatName, 'string'>]: Encoding } => ({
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

const shownMax = 40

export const encodeParts = ({ keyFormat, valueFormat }: InputOptions): Stage[] =>
  (['key', 'value'] as const).flatMap((side) => {
    const format = (side === 'key' ? keyFormat : valueFormat) ?? 'string'
    return format === 'string' ? [] : encodePart(side, format)
  })

/** Null stays null. */
function encodePart(side: Side, format: Exclude<FormatName, 'string'>): Stage {
  const { expected, encode } = createEncodings()[format]
  const packer = new RecordPacker()
  return (taken, lines) =>
    packEach(packer, { count: taken.slices.count, fault: taken.fault }, (i) => {
      const text = readPart(taken.slices, i, side)?.toString().trim()
      const part = text === undefined ? undefined : encode(text)
      if (part === null) {
        const shown = JSON.stringify(
          text!.length > shownMax ? `${text!.slice(0, shownMax)}…` : text,
        )
        throw rejectWithAdvice(
          `Line ${lines[i]!} has the ${side} ${shown}, but --${side}-format ${format} takes ${expected}`,
        )
      }
      if (side === 'key') packer.addFrom(taken, i, lines[i]!, part)
      else packer.addFrom(taken, i, lines[i]!, undefined, part)
    })
}
