/** Protobuf's JSON as Java's JsonFormat prints it: https://protobuf.dev/programming-guides/json/ */
import { javaDouble } from '../../../base/java-double.ts'
import { shortestFloat } from '../../../base/shortest-float.ts'
import type { JsonForm } from '../../format.ts'
import { quoted } from '../../java-json.ts'
import { quotedForHtml } from './html-json.ts'
import type { EnumType, MessageField } from './message-type.ts'
import { printReadable } from './readable.ts'
import {
  emptyMessage,
  type MessageValue,
  type Single,
  unknownMember,
  type Value,
} from './values.ts'
import { type Printer, printWellKnown } from './well-known.ts'

export interface PrintOptions {
  readonly form: JsonForm
  /** Names of fields as in the schema, and not in lowerCamelCase. */
  readonly keepsFieldNames?: boolean
  /** Prints only fields that are set. */
  readonly leavesOutDefaults?: boolean
  readonly unpack: Printer['unpack']
}

export class MessagePrinter implements Printer {
  readonly form: JsonForm
  readonly quoted: Printer['quoted']
  readonly unpack: Printer['unpack']
  readonly #options: PrintOptions

  constructor(options: PrintOptions) {
    this.#options = options
    this.form = options.form
    this.unpack = options.unpack
    this.quoted = options.form === 'standard' ? quotedForHtml : quoted
  }

  message(message: MessageValue): string {
    const readable = this.#options.form === 'plain' ? printReadable(message) : undefined
    return readable ?? printWellKnown(message, this) ?? `{${this.members(message)}}`
  }

  members({ type, values, unknown }: MessageValue): string {
    const { keepsFieldNames = false, leavesOutDefaults = false } = this.#options
    let json = ''
    for (const field of type.fields) {
      // A default that is printed for an unset field would set the field when it is read back.
      const isOmitted = leavesOutDefaults || (this.form === 'plain' && field.hasPresence)
      const value = values[field.position] ?? (isOmitted ? undefined : defaultValue(field))
      if (value === undefined) continue
      if (json !== '') json += ','
      json += `${keepsFieldNames ? `"${field.name}"` : field.quotedName}:${this.#value(field, value)}`
    }
    if (unknown === undefined || this.form === 'standard') return json
    const fields = [...unknown].map(
      ([number, parts]) => `"${number}":"${base64(Buffer.concat(parts))}"`,
    )
    return `${json}${json === '' ? '' : ','}"${unknownMember}":{${fields.join(',')}}`
  }

  single(field: MessageField, given: Single | undefined): string {
    const value = given ?? zeroValue(field) ?? emptyMessage(field.message())
    switch (typeof value) {
      case 'string':
        return this.quoted(value)
      case 'boolean':
        return String(value)
      case 'object':
        return 'type' in value ? this.message(value) : `"${base64(value)}"`
    }
    if (field.enum !== undefined) return this.#enum(field.enum, Number(value))
    if (field.kind === 'double' || field.kind === 'float') {
      return this.#float(Number(value), field.kind)
    }
    return this.#options.form === 'standard' && field.kind.endsWith('64')
      ? `"${value}"`
      : `${value}`
  }

  #float(value: number, kind: 'float' | 'double'): string {
    if (!Number.isFinite(value)) return `"${value}"`
    if (Object.is(value, -0)) return '-0.0'
    const text = kind === 'float' ? shortestFloat(value) : String(value)
    return this.#options.form === 'standard' ? javaDouble(Number(text)) : text
  }

  #value(field: MessageField, value: Value): string {
    if (value instanceof Map) {
      const entries = [...value].map(([key, { type, values }]) => {
        const printed = this.single(type.fields[1]!, values[1] as Single | undefined)
        return `${this.quoted(key)}:${printed}`
      })
      return `{${entries.join(',')}}`
    }
    if (!Array.isArray(value)) return this.single(field, value)
    return `[${value.map((each) => this.single(field, each)).join(',')}]`
  }

  #enum(type: EnumType, number: number): string {
    if (type.fullName === 'google.protobuf.NullValue') return 'null'
    const name = type.nameOf.get(number)
    return name === undefined ? String(number) : `"${name}"`
  }
}

/** What stands for a field that is not set. Undefined: nothing. */
function defaultValue(field: MessageField): Value | undefined {
  if (field.isMap) return new Map()
  if (field.isRepeated) return []
  return field.oneof !== undefined || field.isProto3Optional ? undefined : zeroValue(field)
}

/** The default value of a scalar or an enum. */
function zeroValue({ kind, enum: type, defaultText }: MessageField): Single | undefined {
  switch (kind) {
    case 'message':
      return undefined
    case 'enum':
      return defaultText === undefined ? type!.first : type!.numberOf.get(defaultText)
    case 'string':
      return defaultText ?? ''
    case 'bytes':
      return Buffer.from(defaultText ?? '', 'latin1')
    case 'bool':
      return defaultText === 'true'
    case 'float':
    case 'double':
      return defaultNumber(defaultText ?? '0')
    default:
      return defaultInteger(defaultText ?? '0')
  }
}

/** Decimal or hexadecimal. A schema in the topic may have a default that fits no number. */
function defaultInteger(text: string): bigint {
  const digits = /^-?(0x[\da-f]+|\d+)$/i.exec(text)?.[1] ?? '0'
  return text.startsWith('-') ? -BigInt(digits) : BigInt(digits)
}

function defaultNumber(text: string): number {
  const special: { readonly [text: string]: number | undefined } = {
    ...{ inf: Infinity, '-inf': -Infinity, nan: Number.NaN },
  }
  return special[text] ?? Number(text)
}

function base64({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64')
}
