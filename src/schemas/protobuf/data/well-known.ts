/** The types of google/protobuf that have a JSON of their own. */
import { checkUnicode, DataError, type JsonForm } from '../../format.ts'
import { isJsonArray, isJsonObject, JsonNumber, type JsonValue } from '../../json-value.ts'
import type { MessageField, MessageType } from './message-type.ts'
import { durationText, parseDuration, parseTimestamp, timestampText } from './times.ts'
import { emptyMessage, type MessageValue, type Single, setValue, type Value } from './values.ts'

/** Prints the values inside. */
export interface Printer {
  readonly form: JsonForm
  message(message: MessageValue): string
  /** Without the braces. */
  members(message: MessageValue): string
  /** Prints the default value where nothing is set. */
  single(field: MessageField, value: Single | undefined): string
  quoted(text: string): string
  /** Reads the message in a google.protobuf.Any. Undefined if the schema does not know its type. */
  unpack(typeName: string, data: Uint8Array): MessageValue | undefined
}

/** Reads the values inside. */
export interface Reader {
  readonly form: JsonForm
  message(type: MessageType, json: JsonValue): MessageValue
  fields(type: MessageType, json: JsonValue): MessageValue
  single(field: MessageField, json: JsonValue): Single
  /** The type of the message in a google.protobuf.Any. */
  typeNamed(fullName: string): MessageType | undefined
  pack(message: MessageValue): Uint8Array
}

interface WellKnown {
  readonly print: (message: MessageValue, printer: Printer) => string
  readonly read: (type: MessageType, json: JsonValue, reader: Reader) => MessageValue
}

/** Undefined: the type has no JSON of its own. */
export function printWellKnown(message: MessageValue, printer: Printer): string | undefined {
  return wellKnownOf(message.type)?.print(message, printer)
}

export function readWellKnown(
  type: MessageType,
  json: JsonValue,
  reader: Reader,
): MessageValue | undefined {
  return wellKnownOf(type)?.read(type, json, reader)
}

function wellKnownOf({ fullName }: MessageType): WellKnown | undefined {
  return fullName.startsWith(home) ? wellKnown.get(fullName.slice(home.length)) : undefined
}

const home = 'google.protobuf.'

const wrapper: WellKnown = {
  print: ({ type, values }, printer) =>
    printer.single(type.fields[0]!, values[0] as Single | undefined),
  read: (type, json, reader) => withValue(type, 'value', reader.single(type.fields[0]!, json)),
}

const timestamp: WellKnown = {
  print: (message) => `"${timestampText(...secondsAndNanos(message))}"`,
  read: (type, json, { form }) =>
    ofTime(type, parseTimestamp(textOf(json, 'a time such as 2026-12-24T08:00:00Z'), form)),
}

const duration: WellKnown = {
  print: (message) => `"${durationText(...secondsAndNanos(message))}"`,
  read: (type, json) => ofTime(type, parseDuration(textOf(json, 'a duration such as 1.5s'))),
}

const fieldMask: WellKnown = {
  print: (message, printer) => {
    const paths = (message.values[0] ?? []) as string[]
    // Such paths wouldn't survive the conversion to lowerCamelCase and back.
    if (printer.form === 'plain' && paths.some((path) => /^$|[A-Z,]/.test(path))) {
      return `{${printer.members(message)}}`
    }
    const inJson = paths.map((path) => path.replace(/_([a-z])/g, (_, next) => next.toUpperCase()))
    return printer.quoted(inJson.join(','))
  },
  read: (type, json, reader) => {
    if (reader.form === 'plain' && isJsonObject(json)) return reader.fields(type, json)
    const text = textOf(json, 'paths of fields such as a.b,c')
    if (reader.form === 'plain') checkUnicode(text)
    const paths = text.split(',')
    const written = paths.filter((path) => path !== '')
    return withValue(
      type,
      'paths',
      written.map((path) => path.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)),
    )
  },
}

const struct: WellKnown = {
  print: ({ values }, printer) => {
    const entries = [...((values[0] ?? new Map()) as Map<string, MessageValue>)]
    const members = entries.map(([key, entry]) => {
      const value = entry.values[1] as MessageValue | undefined
      return `${printer.quoted(key)}:${value === undefined ? 'null' : printer.message(value)}`
    })
    return `{${members.join(',')}}`
  },
  read: (type, json, reader) => reader.fields(type, new Map([['fields', json]])),
}

const listValue: WellKnown = {
  print: ({ values }, printer) =>
    `[${((values[0] ?? []) as MessageValue[]).map((each) => printer.message(each)).join(',')}]`,
  read: (type, json, reader) => reader.fields(type, new Map([['values', json]])),
}

const value: WellKnown = {
  print: ({ type, values, chosen }, printer) => {
    const position = chosen?.get('kind')
    return position === undefined
      ? 'null'
      : printer.single(type.fields[position]!, values[position] as Single)
  },
  read: (type, json, reader) => reader.fields(type, new Map([[`${kindOf(json)}_value`, json]])),
}

function kindOf(json: JsonValue): string {
  if (json === null) return 'null'
  if (typeof json === 'string') return 'string'
  if (typeof json === 'boolean') return 'bool'
  if (json instanceof JsonNumber) return 'number'
  return isJsonArray(json) ? 'list' : 'struct'
}

/** A message of any type, which is named by an address: `type.googleapis.com/shop.Order`. */
const any: WellKnown = {
  print: ({ values: [address, data = new Uint8Array()] }, printer) => {
    if (address === undefined) return '{}'
    const name = `"@type":${printer.quoted(String(address))}`
    const message = printer.unpack(typeNameOf(String(address)), data as Uint8Array)
    // The message stays visible, though only as bytes.
    if (message === undefined)
      return `{${name},"value":"${Buffer.from(data as Uint8Array).toString('base64')}"}`
    if (wellKnownOf(message.type) !== undefined)
      return `{${name},"value":${printer.message(message)}}`
    const members = printer.members(message)
    return members === '' ? `{${name}}` : `{${name},${members}}`
  },
  read: (type, json, reader) => {
    if (!isJsonObject(json)) throw new DataError('expected an object with "@type"')
    if (json.size === 0) return emptyMessage(type)
    const address = textOf(json.get('@type') ?? null, 'a type in "@type"')
    const inner = reader.typeNamed(typeNameOf(address))
    const rest = new Map([...json].filter(([name]) => name !== '@type'))
    if (inner === undefined) {
      if (reader.form === 'plain' && rest.size === 1 && rest.has('value')) {
        return reader.fields(type, rest.set('type_url', address))
      }
      const advice = reader.form === 'plain' ? '; import it, or give its base64 in "value"' : ''
      throw new DataError(`the schema does not know the type ${address}${advice}`)
    }
    const isWellKnown = wellKnownOf(inner) !== undefined
    const extra = isWellKnown ? [...rest.keys()].find((name) => name !== 'value') : undefined
    if (extra !== undefined && reader.form === 'plain') {
      throw new DataError(`${inner.fullName} belongs in "value"`, extra)
    }
    const message = reader.message(inner, isWellKnown ? (rest.get('value') ?? null) : rest)
    const packed = withValue(type, 'type_url', address)
    setValue(packed, type.byName.get('value')!, reader.pack(message))
    return packed
  },
}

function typeNameOf(address: string): string {
  return address.slice(address.lastIndexOf('/') + 1)
}

const wellKnown: ReadonlyMap<string, WellKnown> = new Map([
  ...['Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32', 'Bool', 'String', 'Bytes'].map(
    (name) => [`${name}Value`, wrapper] as const,
  ),
  ['Timestamp', timestamp],
  ['Duration', duration],
  ['FieldMask', fieldMask],
  ['Struct', struct],
  ['ListValue', listValue],
  ['Value', value],
  ['Any', any],
])

function withValue(type: MessageType, name: string, given: Value): MessageValue {
  const message = emptyMessage(type)
  setValue(message, type.byName.get(name)!, given)
  return message
}

function secondsAndNanos({ values }: MessageValue): [seconds: bigint, nanos: number] {
  return [BigInt((values[0] ?? 0) as number | bigint), Number(values[1] ?? 0)]
}

function ofTime(
  type: MessageType,
  { seconds, nanos }: { readonly seconds: number; readonly nanos: number },
): MessageValue {
  return { ...emptyMessage(type), values: [seconds, nanos] }
}

function textOf(json: JsonValue, expected: string): string {
  if (typeof json === 'string') return json
  throw new DataError(`expected ${expected}`)
}
