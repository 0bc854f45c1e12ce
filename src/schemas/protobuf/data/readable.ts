/**
 * Decimals, dates and times that Protobuf's JSON writes as objects. Kafka Connect, for example,
 * makes them of the columns of a database. People get `12.34`, `"2026-12-24"` and `"18:30:00"`.
 */
import { isJsonObject, JsonNumber, type JsonValue } from '../../json-value.ts'
import { parseScaled, unscaledBytes, unscaledText } from '../../unscaled.ts'
import type { MessageType } from './message-type.ts'
import { fractionText } from './times.ts'
import { emptyMessage, type MessageValue } from './values.ts'

interface Readable {
  /** Undefined: the message is a partial date, or no date at all. It stays an object. */
  readonly print: (values: MessageValue['values']) => string | undefined
  readonly read: (json: JsonValue) => MessageValue['values'] | undefined
}

/** Undefined: the message has no form for people, or not with these values. */
export function printReadable({ type, values, unknown }: MessageValue): string | undefined {
  return unknown !== undefined ? undefined : readableTypes.get(type.fullName)?.print(values)
}

export function readReadable(type: MessageType, json: JsonValue): MessageValue | undefined {
  const values = isJsonObject(json) ? undefined : readableTypes.get(type.fullName)?.read(json)
  return values === undefined ? undefined : { ...emptyMessage(type), values }
}

const decimal: Readable = {
  print: ([bytes, , scale]) =>
    bytes === undefined ? undefined : unscaledText(bytes as Uint8Array, Number(scale ?? 0)),
  read: (json) => {
    const parsed = json instanceof JsonNumber ? parseScaled(json.text) : undefined
    if (parsed === undefined) return undefined
    const precision = String(parsed.unscaled).replace('-', '').length
    return [unscaledBytes(parsed.unscaled), precision, parsed.scale]
  },
}

const date: Readable = {
  print: (values) => {
    const [year, month, day] = numbersOf(values, 3)
    const text = `${padded(year!, 4)}-${padded(month!, 2)}-${padded(day!, 2)}`
    return isDate(text) ? `"${text}"` : undefined
  },
  read: (json) => {
    if (typeof json !== 'string' || !isDate(json)) return undefined
    return json.split('-').map(Number)
  },
}

const timeOfDay: Readable = {
  print: (values) => {
    const [hours, minutes, seconds, nanos] = numbersOf(values, 4)
    const text = `${padded(hours!, 2)}:${padded(minutes!, 2)}:${padded(seconds!, 2)}`
    const isTime = timeForm.test(text) && nanos! >= 0 && nanos! < 1e9
    return isTime ? `"${text}${fractionText(nanos!)}"` : undefined
  },
  read: (json) => {
    const [, time, fraction = ''] = (typeof json === 'string' ? timeForm.exec(json) : null) ?? []
    return time
      ?.split(':')
      .map(Number)
      .concat(Number(fraction.padEnd(9, '0')))
  },
}

const timeForm = /^((?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d)(?:\.(\d{1,9}))?$/

const readableTypes: ReadonlyMap<string, Readable> = new Map([
  ['confluent.type.Decimal', decimal],
  ['google.type.Date', date],
  ['google.type.TimeOfDay', timeOfDay],
])

function numbersOf(values: MessageValue['values'], count: number): number[] {
  return Array.from({ length: count }, (_, position) => Number(values[position] ?? 0))
}

function padded(number: number, size: number): string {
  return String(number).padStart(size, '0')
}

/** False for February 30, which JavaScript turns into March 2. */
function isDate(text: string): boolean {
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return false
  const time = Date.parse(`${text}T00:00:00Z`)
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(text)
}
