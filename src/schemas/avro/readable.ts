/** Decimals, dates and times as people write them: `12.34`, `2026-12-24T18:30:00.000Z`. */
import { DataError, UnprintableError } from '../format.ts'
import { quoted } from '../java-json.ts'
import { isJsonObject, JsonNumber, type JsonValue } from '../json-value.ts'
import { expandZone } from '../time-zone.ts'
import { unscaledBytes, unscaledBytesMax, unscaledDigitsMax, unscaledText } from '../unscaled.ts'
import { type LogicalType, logicalTypeOf } from './logical-types.ts'
import type { AvroType } from './types.ts'

type Decimal = Extract<LogicalType, { name: 'decimal' }>
type Time = Extract<LogicalType, { unit: string }>
/** `variable-decimal` is Debezium's record of a scale and an unscaled value. */
export type ReadableType = Decimal | Time | { readonly name: 'date' | 'uuid' | 'variable-decimal' }

const readableTypes = new WeakMap<AvroType, ReadableType | null>()

/** Undefined: the values of this type have no other form for people. */
export function readableType(type: AvroType): ReadableType | undefined {
  if (type.kind === 'union' || (type.kind !== 'record' && type.properties.size === 0))
    return undefined
  let readable = readableTypes.get(type)
  if (readable === undefined) {
    readable = findLogical(type) ?? findConnectType(type) ?? null
    readableTypes.set(type, readable)
  }
  return readable ?? undefined
}

function findLogical(type: AvroType): ReadableType | undefined {
  const logical = logicalTypeOf(type)
  if (logical === undefined) return undefined
  if (logical.name === 'uuid') return type.kind === 'fixed' ? { name: 'uuid' } : undefined
  if ('unit' in logical || logical.name === 'decimal') return logical
  return logical.name === 'date' ? { name: 'date' } : undefined
}

const connect = 'org.apache.kafka.connect.data'
const debezium = 'io.debezium.time'

/** By `connect.name` and Avro type. Debezium's timestamps come from columns without a time zone. */
const connectTypes = new Map<string, ReadableType>([
  [`${connect}.Date int`, { name: 'date' }],
  [`${connect}.Time int`, { name: 'time', unit: 'millis' }],
  [`${connect}.Timestamp long`, { name: 'timestamp', unit: 'millis' }],
  [`${debezium}.Date int`, { name: 'date' }],
  [`${debezium}.Time int`, { name: 'time', unit: 'millis' }],
  [`${debezium}.MicroTime long`, { name: 'time', unit: 'micros' }],
  [`${debezium}.NanoTime long`, { name: 'time', unit: 'nanos' }],
  [`${debezium}.Timestamp long`, { name: 'local-timestamp', unit: 'millis' }],
  [`${debezium}.MicroTimestamp long`, { name: 'local-timestamp', unit: 'micros' }],
  [`${debezium}.NanoTimestamp long`, { name: 'local-timestamp', unit: 'nanos' }],
])

/** Kafka Connect's Avro converter names its logical types in the property `connect.name`. */
function findConnectType(type: Exclude<AvroType, { kind: 'union' }>): ReadableType | undefined {
  const name = type.properties.get('connect.name')
  if (type.kind === 'record') {
    if ((name ?? type.name.full) !== 'io.debezium.data.VariableScaleDecimal') return undefined
    const fields = type.fields.map((field) => `${field.name} ${field.type.kind}`).join()
    return fields === 'scale int,value bytes' ? { name: 'variable-decimal' } : undefined
  }
  if (name !== `${connect}.Decimal`) return connectTypes.get(`${name} ${type.kind}`)
  const parameters = type.properties.get('connect.parameters')
  const scale = isJsonObject(parameters) ? parameters.get('scale') : undefined
  if (type.kind !== 'bytes' || typeof scale !== 'string' || !/^\d{1,3}$/.test(scale))
    return undefined
  return { name: 'decimal', precision: unscaledDigitsMax, scale: Number(scale) }
}

/** What a value of the type looks like, for error messages. */
export function describeReadable(type: ReadableType): string {
  if (type.name === 'uuid') return 'a UUID such as "123e4567-e89b-12d3-a456-426614174000"'
  if (type.name === 'date') return 'a date such as "2026-12-24"'
  if (!('unit' in type)) return 'a decimal as a number without quotes, such as 12.5'
  const fraction = `.${'0'.repeat(fractionDigits[type.unit])}`
  if (type.name === 'time') return `a time of day such as "18:30:00${fraction}"`
  const example = `2026-12-24T18:30:00${fraction}`
  return type.name === 'timestamp'
    ? `a timestamp with a time zone, such as "${example}Z"`
    : `a timestamp without a time zone, such as "${example}"`
}

/** As JSON. A number that is no date stays a number. */
export function readableText(type: ReadableType, value: number | bigint | Buffer): string {
  if (typeof value === 'object') {
    if (type.name === 'uuid') return quoted(uuidText(value))
    const text = unscaledText(value, (type as Decimal).scale)
    if (text !== undefined) return text
    throw new UnprintableError(
      `expected a decimal of 1 to ${unscaledBytesMax} bytes, got ${value.length}`,
    )
  }
  const text = 'unit' in type ? timeText(BigInt(value), type) : dateText(Number(value))
  return text === undefined ? String(value) : quoted(text)
}

/** Undefined: the value is not in the readable form. Throws a DataError if it does not fit. */
export function parseReadable(type: ReadableType, value: JsonValue): bigint | Buffer | undefined {
  if (type.name === 'decimal') return parseDecimal(type, value)
  if (typeof value !== 'string' || type.name === 'variable-decimal') return undefined
  if (type.name === 'uuid') {
    const hex = value.replaceAll('-', '')
    return /^[\da-f]{32}$/i.test(hex) ? Buffer.from(hex, 'hex') : undefined
  }
  return 'unit' in type ? parseTime(type, value) : parseDate(value)
}

const uuidText = (bytes: Buffer): string =>
  bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')

function parseDecimal({ precision, scale }: Decimal, value: JsonValue): Buffer | undefined {
  if (typeof value === 'string' && /^-?\d+(\.\d+)?$/.test(value)) {
    throw new DataError(`expected a decimal as a number: ${value}, without quotes`)
  }
  if (!(value instanceof JsonNumber)) return undefined
  const [, sign, whole, fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:[eE](.+))?$/.exec(value.text)!
  const digits = `${whole}${fraction}`.replace(/^0+/, '')
  const shift = scale - fraction.length + Number(exponent)
  if (digits === '') return Buffer.of(0)
  if (digits.length + shift > Math.min(precision, unscaledDigitsMax)) {
    throw new DataError(`expected a decimal of at most ${precision} digits, got ${value.text}`)
  }
  const unscaled = shift < 0 ? digits.slice(0, shift) : digits.padEnd(digits.length + shift, '0')
  if (shift < 0 && /[1-9]/.test(digits.slice(shift))) {
    throw new DataError(`expected at most ${scale} digits after the point, got ${value.text}`)
  }
  return unscaledBytes(BigInt(`${sign}${unscaled || '0'}`))
}

const dayMs = 86_400_000
const unitMs = { millis: 1, micros: 10 ** -3, nanos: 10 ** -6 }

/**
 * The day that a number stands for, if it's unlikely to be meant. `20240115` days are in the year
 * 57385, and seconds in a field of milliseconds are in January 1970. Zero and the year 9999 are
 * common placeholders.
 */
export function describeImplausible(type: ReadableType, number: number): string | undefined {
  const isTimestamp = type.name === 'timestamp' || type.name === 'local-timestamp'
  if (!isTimestamp && type.name !== 'date') return undefined
  const ms = number * (isTimestamp ? unitMs[type.unit] : dayMs)
  const year = 1970 + ms / (365.2425 * dayMs)
  const isTooSmall = isTimestamp && ms > 0 && ms < 60 * dayMs
  const isTooLarge = year > 2300 && !(year >= 9999 && year < 10_000.1)
  if (!isTooSmall && !isTooLarge) return undefined
  return year < 10_000 ? dateText(Math.floor(ms / dayMs)) : `a day in the year ${Math.floor(year)}`
}

/**
 * The same for a number in a table. Spreadsheets count days from 1900, and `1830` may be 18:30, so
 * no number for a date or a time of day can be trusted.
 */
export function describeDoubtful(type: ReadableType, number: number): string | undefined {
  const implausible = describeImplausible(type, number)
  if (implausible || !['date', 'time'].includes(type.name) || !Number.isInteger(number))
    return implausible
  return /^"(.*)"$/.exec(readableText(type, number))?.[1] ?? `a ${type.name} that is out of range`
}

function dateText(days: number): string | undefined {
  return isoText(days * dayMs)?.replace(/T.*/, '')
}

/** Undefined outside the years that JavaScript knows, 270,000 before and after today. */
function isoText(ms: number): string | undefined {
  const date = new Date(ms)
  return Number.isNaN(date.getTime()) ? undefined : date.toISOString()
}

function parseDate(text: string): bigint | undefined {
  const ms = /^(\d{4}|[+-]\d{6})-\d\d-\d\d$/.test(text) ? Date.parse(`${text}T00:00:00Z`) : NaN
  // Date.parse turns February 30 into March 2.
  return dateText(ms / dayMs) === text ? BigInt(ms / dayMs) : undefined
}

const fractionDigits = { millis: 3, micros: 6, nanos: 9 }

function timeText(value: bigint, { name, unit }: Time): string | undefined {
  const digits = fractionDigits[unit]
  const second = 10n ** BigInt(digits)
  const fraction = ((value % second) + second) % second
  const seconds = Number((value - fraction) / second)
  const isTime = name === 'time'
  if (isTime && (seconds < 0 || seconds >= 86_400)) return undefined
  const text = isoText(seconds * 1000)?.replace(/\.\d+Z$/, '')
  if (text === undefined) return undefined
  const whole = isTime ? text.replace(/.*T/, '') : text
  return `${whole}.${String(fraction).padStart(digits, '0')}${name === 'timestamp' ? 'Z' : ''}`
}

function parseTime({ name, unit }: Time, text: string): bigint | undefined {
  const match =
    /^(?:(.+)[T ])?((?:[01]\d|2[0-3]):\d\d)(?:(:\d\d)(?:\.(\d+))?)?(Z|[+-]\d\d(?::?\d\d)?)?$/.exec(
      text,
    )
  if (match === null) return undefined
  const [, date, minute, second = '', fraction = '', zone] = match
  // Without a zone nobody can tell which moment a timestamp is.
  if ((date === undefined) !== (name === 'time')) return undefined
  if ((zone === undefined) !== (name !== 'timestamp')) return undefined
  const days = date === undefined ? 0n : parseDate(date)
  const ms = Date.parse(`1970-01-01T${minute}${second}${expandZone(zone ?? 'Z')}`)
  const digits = fractionDigits[unit]
  if (days === undefined || Number.isNaN(ms)) return undefined
  if (/[1-9]/.test(fraction.slice(digits))) {
    throw new DataError(`expected at most ${digits} digits after the seconds, got ${quoted(text)}`)
  }
  const seconds = days * 86_400n + BigInt(ms / 1000)
  return seconds * 10n ** BigInt(digits) + BigInt(fraction.slice(0, digits).padEnd(digits, '0'))
}
