/** Decodes keys and values that don't say what they are, as Kafka's serializers write them. */
import { isUtf8 } from 'node:buffer'
import type { FormatName } from '../base/format-names.ts'
import { javaDouble, javaFloat } from '../base/java-double.ts'

export interface PartFormat {
  readonly name: string
  /** Null if the bytes don't have this format. */
  decode(bytes: Buffer): string | null
  /** Rewrites what a user has typed the way `decode` would print it. */
  normalize(text: string): string
  /** Why the format may not be what the user means. */
  readonly warnings?: readonly string[]
}

const defineFixed = (
  name: string,
  size: number,
  read: (bytes: Buffer) => string | null,
  normalize: PartFormat['normalize'],
): PartFormat => ({
  name,
  decode: (bytes) => (bytes.length === size ? read(bytes) : null),
  normalize,
})

const normalizeInteger = (text: string) => (/^[-+]?\d+$/.test(text) ? String(BigInt(text)) : text)
const normalizeWith = (print: (value: number) => string) => (text: string) =>
  text.trim() === '' || Number.isNaN(Number(text)) ? text : print(Number(text))
const lowerCase = (text: string) => text.toLowerCase()

/** Kafka's serializer writes a UUID as text. Many other programs write its 16 bytes. */
function decodeUuid(bytes: Buffer): string | null {
  if (bytes.length === 16) {
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  }
  const text = bytes.length === 36 ? bytes.toString().toLowerCase() : ''
  return /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(text) ? text : null
}

export const partFormats: { readonly [name in FormatName]: PartFormat } = {
  string: {
    name: 'string',
    decode: (bytes) => (isUtf8(bytes) ? bytes.toString() : null),
    normalize: (text) => text,
  },
  long: defineFixed('long', 8, (bytes) => String(bytes.readBigInt64BE()), normalizeInteger),
  int: defineFixed('int', 4, (bytes) => String(bytes.readInt32BE()), normalizeInteger),
  short: defineFixed('short', 2, (bytes) => String(bytes.readInt16BE()), normalizeInteger),
  double: defineFixed(
    'double',
    8,
    (bytes) => javaDouble(bytes.readDoubleBE()),
    normalizeWith(javaDouble),
  ),
  float: defineFixed(
    'float',
    4,
    (bytes) => javaFloat(bytes.readFloatBE()),
    normalizeWith((value) => javaFloat(Math.fround(value))),
  ),
  boolean: defineFixed('boolean', 1, ([byte]) => ['false', 'true'][byte!] ?? null, lowerCase),
  uuid: { name: 'uuid', decode: decodeUuid, normalize: lowerCase },
  hex: {
    name: 'hex',
    decode: (bytes) => bytes.toString('hex'),
    normalize: (text) => text.toLowerCase().replace(/^0x|\s/g, ''),
  },
}

const numericHeader =
  /^(kafka_(dlt-)?original-(offset|partition|timestamp)|kafka_deliveryAttempt|retry_topic-attempts)$/

/** The number in a header that Spring for Apache Kafka writes in binary. Null for other headers. */
export function decodeNumericHeader(name: string, value: Uint8Array | null): string | null {
  // Other libraries use these names with digits as text, which never start with such a low byte.
  if (value === null || !numericHeader.test(name) || value[0]! >= 0x20) return null
  const bytes = Buffer.from(value)
  return partFormats.long.decode(bytes) ?? partFormats.int.decode(bytes)
}
