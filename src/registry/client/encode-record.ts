/**
 * Encodes the keys and values of records as Confluent's serializers do. A record that
 * `jackdaw consume` decoded gets its original bytes back, or is rejected.
 */

import { isUtf8 } from 'node:buffer'
import { succeeds } from '../../base/or-null.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { membersOf } from '../../record-json/json-text.ts'
import {
  base64In,
  formatPart,
  isRecordJson,
  readRecordMembers,
  recordFields,
  type WrittenRecord,
} from '../../record-json/record-json.ts'
import { DataError, type Schema } from '../../schemas/format.ts'
import { valueKey } from '../../schemas/json/value-text.ts'
import { JsonError, parseJson } from '../../schemas/json-value.ts'
import { encodeText, encodeValue } from './encode-value.ts'
import {
  findIdHeader,
  guidEnd,
  measureIndexes,
  prefixData,
  readIdHeader,
  readPrefix,
  type Side,
} from './frames.ts'
import { decodeText, fitsExactly, type Origin, parseOrigin } from './origin.ts'

export interface RegisteredSchema {
  readonly id: number
  readonly guid: string
  /** Names the schema in messages. */
  readonly title: string
  readonly parsed: Schema
}

/** How to encode the keys, or the values, of a topic. */
export interface Target {
  readonly subject: string
  /**
   * `file` converts everything to `schema`. With `latest`, a decoded record keeps its own version.
   * `implied` is `latest` without the user having asked, so what had no schema stays as it is.
   */
  readonly choice: 'file' | 'latest' | 'implied'
  /** For input that names no schema. Undefined: it stays as it is. */
  readonly schema: RegisteredSchema | undefined
  readonly versions: readonly RegisteredSchema[]
  /** The full name of the Protobuf message that the user chose. */
  readonly message: string | undefined
  /**
   * Present while `schema` isn't registered and has no ID. Collects the IDs of data that is encoded
   * already, for the caller to check.
   */
  readonly claimedIds?: Set<number>
}

export const schemaOptions = { key: '--key-schema', value: '--schema' } as const
export const messageOptions = { key: '--key-message', value: '--message' } as const

/** The message continues a sentence that begins with "Line 3". */
export class RecordError extends Error {
  /** Whether the message names the option that helps. */
  readonly namesOption: boolean

  constructor(
    message: string,
    { namesOption = false, ...options }: ErrorOptions & { namesOption?: boolean } = {},
  ) {
    super(message, options)
    this.namesOption = namesOption
  }
}

/** The members of a record, each as JSON. */
type Members = Map<string, string>

interface Part {
  readonly side: Side
  /** Undefined if the bytes are text that the input had outside of JSON. */
  readonly json: string | undefined
  readonly bytes: Uint8Array
  readonly headers: readonly Header[]
  readonly origin: Origin | undefined
  /** Whether the record was read from a topic. */
  readonly isConsumed: boolean
}

const sides = ['key', 'value'] as const
const bareObject = {
  side: 'value',
  json: '',
  bytes: new Uint8Array(),
  headers: [],
  origin: undefined,
  isConsumed: false,
} as const

export class RecordEncoder {
  #targets: { readonly [side in Side]: Target }
  /**
   * Whether a record has named a schema that may be one of the unregistered ones. Otherwise, each
   * part for such a schema starts with a prefix, and its ID is all that is missing.
   */
  needsRegistration = false
  #hasRestored = false
  /** The side on which a consumed record without a schema has been given one. */
  #converted: Side | undefined

  constructor(targets: { readonly [side in Side]: Target }) {
    this.#targets = targets
  }

  /** Goes on with the same input, once its schemas have been registered. */
  retarget(targets: { readonly [side in Side]: Target }): void {
    this.#targets = targets
  }

  /** A line of JSON that isn't a record is the value of one. */
  encode(line: string): WrittenRecord {
    const asValue = () => this.#encodeAsValue(line)
    if (this.#targets.value.schema !== undefined && startsWithOwnMember(line)) {
      // The codec parses the line in any case. Only a fault needs the usual order of checks.
      try {
        return asValue()
      } catch {}
    }
    if (!isRecordJson(line)) return asValue()
    const members: Members = new Map(membersOf(line).map(({ name, text }) => [name, text]))
    const { schema, message } = this.#targets.value
    const codec = schema?.parsed.codec
    // A map declares any member, but what `jackdaw consume` prints is always a record.
    const mayBeValue =
      !members.has('timestampType') &&
      codec !== undefined &&
      [...members.keys()].every((name) => codec.declares(name, message))
    if (!mayBeValue || !succeeds(() => codec.encode(line, 'plain', message))) {
      return this.#encodeRecord(members, mayBeValue ? line : undefined)
    }
    if (!succeeds(() => this.#encodeRecord(members))) return asValue()
    throw new RecordError(
      `is ambiguous: it fits ${schema!.title} both as a value and as a whole record. Wrap a value in {"value": …}, or add "headers": [] to a record`,
    )
  }

  /** An object has no origin and no headers, so only its schema has a say. */
  #encodeAsValue(line: string): WrittenRecord {
    const { schema } = this.#targets.value
    if (schema === undefined || !line.startsWith('{') || base64In(line) !== null)
      return this.#encodeRecord(new Map([['value', line]]))
    const data = this.#encodePart({ ...bareObject, json: line }, schema, undefined)
    const value = data && prefixData(schema.id, data)
    return { key: null, value, headers: [], timestamp: null, partition: null }
  }

  /** For a record whose key and value are bytes of the input, rather than members of JSON. */
  encodeBare(record: WrittenRecord): WrittenRecord {
    const describe = (_: Side, bytes: Uint8Array) => ({
      json: isUtf8(bytes) ? undefined : formatPart(Buffer.from(bytes)),
      origin: undefined,
      isConsumed: false,
    })
    return this.#encodeParts(record, describe)
  }

  /** `line` is given if it could also have been meant as the value. */
  #encodeRecord(given: Members, line?: string): WrittenRecord {
    const members = new Map(given).set('value', given.get('value') ?? 'null')
    const [keyOrigin, valueOrigin] = sides.map((side) => takeOrigin(members, `${side}Schema`))
    if (members.delete('mixedSchemas') && this.#targets.value.choice !== 'file')
      throw mixedInput('value')
    const origins = { key: keyOrigin, value: valueOrigin }
    const isDecoded = keyOrigin !== undefined || valueOrigin !== undefined
    this.#hasRestored ||= isDecoded
    const isConsumed = isDecoded || members.has('offset')
    const describe = (side: Side) => ({
      json: members.get(side),
      origin: origins[side],
      isConsumed,
    })
    return this.#encodeParts(readRecordMembers(members), describe, line)
  }

  #encodeParts(
    record: WrittenRecord,
    describe: (side: Side, bytes: Uint8Array) => Pick<Part, 'json' | 'origin' | 'isConsumed'>,
    line?: string,
  ): WrittenRecord {
    const encoded = { ...record, headers: [...record.headers] }
    const { headers } = encoded
    for (const side of sides) {
      const bytes = record[side]
      if (bytes === null) continue
      const { json, origin, isConsumed } = describe(side, bytes)
      const part = { side, json, bytes, headers, origin, isConsumed }
      const schema = this.#chooseSchema(part)
      if (schema === undefined) continue
      const data = this.#encodePart(part, schema, line)
      encoded[side] = data && frame(data, schema, side, headers)
    }
    if (this.#hasRestored && this.#converted !== undefined) throw mixedInput(this.#converted)
    return encoded
  }

  /** Undefined: the part stays as it is. */
  #chooseSchema(part: Part): RegisteredSchema | undefined {
    const { side, json, origin, isConsumed } = part
    const { subject, choice, schema, versions, claimedIds } = this.#targets[side]
    if (claimedIds !== undefined) this.needsRegistration ||= namesSchema(part)
    // The original data may be usable even if its JSON isn't, which depends on the GUID.
    if (claimedIds !== undefined && origin?.base64 !== undefined) return undefined
    if (origin !== undefined) {
      const found = choice === 'file' ? schema : versions.find(({ guid }) => guid === origin.guid)
      if (found !== undefined) return found
      throw new RecordError(
        `has a ${side} of schema ${origin.id}, which was not a version of ${subject} when this write began. If it is one now, start again. Otherwise register that schema there, or convert the records with ${schemaOptions[side]} FILE`,
        { namesOption: true },
      )
    }
    if (schema === undefined || (isConsumed && this.#isEncoded(part))) return undefined
    if (
      choice === 'implied' &&
      (base64In(json ?? '') !== null || (isConsumed && this.#hasRestored))
    ) {
      return undefined
    }
    const implied = isConsumed && side === 'value' ? this.#findImplied(part) : undefined
    if (implied !== undefined) return implied
    if (isConsumed && choice !== 'file') this.#converted = side
    if (this.#hasRestored && this.#converted !== undefined) throw mixedInput(this.#converted)
    return schema
  }

  /** `--output objects` leaves out the origin of a value if this finds its schema. */
  #findImplied({ json, bytes }: Part): RegisteredSchema | undefined {
    const { choice, versions, message } = this.#targets.value
    if (choice !== 'latest' || message !== undefined || !/^[[{]/.test(json ?? '')) return undefined
    const text = Buffer.from(bytes).toString()
    return versions.findLast(({ parsed }) => fitsExactly(text, parsed.codec))
  }

  /** Whether the bytes have a schema of the subject already. Throws if they have another one. */
  #isEncoded({ side, bytes, headers }: Part): boolean {
    const { subject, choice, schema, versions, claimedIds } = this.#targets[side]
    const inHeader = readIdHeader(headers, side, bytes)
    if (inHeader !== null) {
      const named = claimedIds
        ? schema
        : versions.find(({ guid }) => guid.replaceAll('-', '') === inHeader.schema)
      // The header stays on a record whose value has been replaced with JSON.
      return (
        named !== undefined && succeeds(() => named.parsed.codec.decode(inHeader.data, 'plain'))
      )
    }
    const id = readPrefix(bytes, 0, bytes.length)?.schema
    if (id === undefined) return false
    claimedIds?.add(Number(id))
    if (claimedIds !== undefined || versions.some((version) => version.id === id)) return true
    const problem =
      choice === 'file'
        ? `is not the file of ${schemaOptions[side]}. Omit`
        : `was not a version of ${subject} when this write began. If it is one now, start again. Otherwise omit`
    throw new RecordError(
      `has a ${side} that is already encoded with schema ${id}, which ${problem} the schema options to copy the bytes, or consume with --registry to decode them`,
      { namesOption: choice === 'file' },
    )
  }

  #encodePart(part: Part, schema: RegisteredSchema, line: string | undefined): Uint8Array | null {
    const { side, json, origin } = part
    const { choice, message: chosen } = this.#targets[side]
    const isSameSchema = origin?.guid === schema.guid
    const message = chosen ?? origin?.message
    if (
      origin?.message !== undefined &&
      origin.message !== message &&
      (isSameSchema || choice !== 'file')
    ) {
      throw new RecordError(
        `has a ${side} of the message ${origin.message}, but ${messageOptions[side]} names ${message}`,
      )
    }
    const { codec } = schema.parsed
    try {
      const original = isSameSchema ? findOriginal(part, schema.parsed) : undefined
      if (json === undefined) return encodeText(Buffer.from(part.bytes).toString(), codec, message)
      return original ?? encodeValue(json, codec, message)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      const messages = message === undefined ? (codec.listMessages?.() ?? []) : []
      const notes = [
        error.message,
        ...(messages.length > 1
          ? [`${messageOptions[side]} selects a message other than ${messages[0]}`]
          : []),
        ...(line === undefined ? [] : this.#explainAsValue(line)),
      ]
      const subject = side === 'key' ? 'has a key that ' : ''
      throw new RecordError(`${subject}${error.formatVerdict(schema.title)}: ${notes.join('; ')}`, {
        cause: error,
      })
    }
  }

  /** Why a line doesn't fit as a value either, if the schema has all of its members. */
  #explainAsValue(line: string): string[] {
    const { schema, message } = this.#targets.value
    try {
      schema!.parsed.codec.encode(line, 'plain', message)
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      return [`as a whole, the line isn't a valid value either: ${error.message}`]
    }
    return []
  }
}

/** Whether the result for this part can depend on the GUID or the ID of its schema. */
function namesSchema({ side, bytes, headers, origin, isConsumed }: Part): boolean {
  return (
    (origin?.base64 ?? origin?.message) !== undefined ||
    findIdHeader(headers, side) >= 0 ||
    (isConsumed && readPrefix(bytes, 0, bytes.length) !== null)
  )
}

function mixedInput(side: Side): RecordError {
  return new RecordError(
    `makes the input a mix of ${side}s with and without a schema. Consume without --registry and omit the schema options to copy the bytes, or convert all records with ${schemaOptions[side]} FILE`,
    { namesOption: true },
  )
}

function takeOrigin(members: Members, name: string): Origin | undefined {
  const json = members.get(name) ?? 'null'
  members.delete(name)
  return json === 'null' ? undefined : parseOrigin(json, name)
}

/** The data that the origin carries, unless someone has edited the JSON since it was decoded. */
function findOriginal({ origin, bytes }: Part, schema: Schema): Uint8Array | undefined {
  if (origin?.base64 === undefined) return undefined
  const data = Buffer.from(origin.base64, 'base64')
  const decoded = Buffer.from(decodeText(schema.uncheckedCodec ?? schema.codec, data))
  if (decoded.equals(bytes)) return data
  // A tool such as jq changes whitespace, escapes and the notation of numbers.
  const [before, after] = [decoded.toString(), Buffer.from(bytes).toString()]
  try {
    const isSame =
      /^[[{]/.test(before) && valueKey(parseJson(before)) === valueKey(parseJson(after))
    return isSame ? data : undefined
  } catch (error) {
    if (error instanceof JsonError) return undefined
    throw error
  }
}

/** Deserializers prefer a schema id in a header, so a record that has one gets it updated there. */
function frame(
  data: Uint8Array,
  schema: RegisteredSchema,
  side: Side,
  headers: Header[],
): Uint8Array {
  const at = findIdHeader(headers, side)
  if (at < 0) return prefixData(schema.id, data)
  const { key, value } = headers[at]!
  const head = Buffer.from(`01${schema.guid.replaceAll('-', '')}`, 'hex')
  const indexes = value!.subarray(guidEnd)
  if (
    head.equals(value!.subarray(0, guidEnd)) &&
    Buffer.compare(data.subarray(0, indexes.length), indexes) === 0
  ) {
    return data.subarray(indexes.length)
  }
  const start = schema.parsed.type === 'PROTOBUF' ? measureIndexes(data) : 0
  headers[at] = { key, value: Buffer.concat([head, data.subarray(0, start)]) }
  return data.subarray(start)
}

/** Whether the line starts with a member that no record has. */
function startsWithOwnMember(line: string): boolean {
  const name = /^\{\s*"([^"\\]*)"/.exec(line)?.[1]
  return name !== undefined && name !== 'base64' && !recordFields.has(name)
}
