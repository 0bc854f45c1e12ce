import { DataError, type JsonForm, type MemberType, type SchemaCodec } from '../../format.ts'
import { type JsonValue, parseJson } from '../../json-value.ts'
import { refusing } from '../../refusing.ts'
import { type Names, within } from '../names.ts'
import { decodeMessage } from './decode-message.ts'
import { encodeMessage } from './encode-message.ts'
import { draftExample } from './example.ts'
import { indexesOf, listMessageNames, readMessageName, writeIndexes } from './message-indexes.ts'
import { type MessageType, MessageTypes } from './message-type.ts'
import { MessagePrinter } from './print-message.ts'
import { MessageReader } from './read-message.ts'
import { type MessageValue, missingFields } from './values.ts'

interface RecordType {
  readonly type: MessageType
  /** Where the message begins, after its indexes. */
  readonly start: number
}

interface WrittenType {
  readonly name: string
  /** Its message indexes. */
  readonly head: Uint8Array
}

export class ProtobufCodec implements SchemaCodec {
  readonly #names: Names
  readonly #types: { readonly [form in JsonForm]: MessageTypes }
  #hasRequired: boolean | undefined
  /** By the name that the caller has given. */
  readonly #written = new Map<string | undefined, WrittenType>()
  readonly #first: { [form in JsonForm]?: MessageType } = {}

  constructor(names: Names) {
    this.#names = names
    this.#types = { standard: new MessageTypes(names), plain: new MessageTypes(names, 'plain') }
  }

  decode(data: Uint8Array, form: JsonForm, keepsFieldNames = false): string {
    return refusing(DataError, () => {
      const { type, start } = this.#typeOfRecord(data, form)
      const message = decodeMessage(type, data.subarray(start))
      this.#checkRequired(message)
      const unpack = (typeName: string, packed: Uint8Array) => {
        const type = this.#types[form].find(typeName)
        return type === undefined ? undefined : decodeMessage(type, packed)
      }
      return new MessagePrinter({ form, keepsFieldNames, unpack }).message(message)
    })
  }

  encode(json: string, form: JsonForm, message?: string): Uint8Array {
    return refusing(DataError, () => {
      const { name, head } = this.#findWritten(message)
      const value = this.#read(this.#types[form].find(name)!, jsonOf(json, form), form)
      this.#checkRequired(value)
      return encodeMessage(value, head)
    })
  }

  #findWritten(message: string | undefined): WrittenType {
    const known = this.#written.get(message)
    if (known !== undefined) return known
    const name = message ?? this.firstMessage
    const head = name === undefined ? undefined : this.encodeIndexes(name)
    if (head === undefined) throw new DataError(`The schema has no message ${name ?? ''}`.trimEnd())
    const written = { name: name!, head }
    this.#written.set(message, written)
    return written
  }

  encodeIndexes(message = this.firstMessage ?? ''): Uint8Array | undefined {
    const indexes = indexesOf(this.#names.recordFile, message)
    return indexes && Uint8Array.from(writeIndexes(indexes))
  }

  draftExample(message = this.firstMessage ?? ''): JsonValue | undefined {
    const type = this.#types.plain.find(message)
    return type && refusing(DataError, () => draftExample(type))
  }

  declares(member: string, message = this.firstMessage ?? ''): boolean {
    return this.#types.plain.find(message)?.byName.has(member) ?? false
  }

  describeMember(member: string | null, message = this.firstMessage ?? ''): MemberType | undefined {
    if (member === null) return undefined
    const field = this.#types.plain.find(message)?.byName.get(member)
    if (field === undefined || field.isRepeated || field.isMap) return undefined
    const name = field.kind === 'message' ? field.message().fullName : field.kind
    const isBytes = name === 'bytes' || name === 'google.protobuf.BytesValue'
    return isBytes ? { kind: 'bytes', encoding: 'base64' } : undefined
  }

  listMessages(): string[] {
    const { types, packageName } = this.#names.recordFile
    return listMessageNames(types, packageName)
  }

  findMessage(data: Uint8Array): string {
    return this.#typeOfRecord(data, 'plain').type.fullName
  }

  get firstMessage(): string | undefined {
    const { types, packageName } = this.#names.recordFile
    const first = types.find(({ kind }) => kind === 'message')
    return first === undefined ? undefined : within(packageName, first.name)
  }

  #read(type: MessageType, json: JsonValue, form: JsonForm): MessageValue {
    const typeNamed = (name: string) => this.#types[form].find(name)
    return new MessageReader({ form, typeNamed, pack: encodeMessage }).message(type, json)
  }

  /** Nearly all records are the first message, which a single 0 means. */
  #typeOfRecord(data: Uint8Array, form: JsonForm): RecordType {
    const first = this.#first[form]
    if (data[0] === 0 && first !== undefined) return { type: first, start: 1 }
    try {
      const { name, start } = readMessageName(this.#names.recordFile, data)
      const type = this.#types[form].find(name)!
      if (data[0] === 0) this.#first[form] = type
      return { type, start }
    } catch (error) {
      const type = form === 'plain' ? this.#findUnindexedType(data) : undefined
      if (type === undefined) throw error
      return { type, start: 0 }
    }
  }

  /**
   * @kafkajs/confluent-schema-registry writes no message indexes. Many byte strings parse as
   * unknown fields, so the data only counts as the first message if it has none.
   */
  #findUnindexedType(data: Uint8Array): MessageType | undefined {
    const type = this.#types.plain.find(this.firstMessage ?? '')
    try {
      return type && decodeMessage(type, data).unknown === undefined ? type : undefined
    } catch (error) {
      if (error instanceof DataError) return undefined
      throw error
    }
  }

  #checkRequired(message: MessageValue): void {
    this.#hasRequired ??= this.#names.haveRequiredFields
    const missing = this.#hasRequired ? missingFields(message) : []
    if (missing.length === 0) return
    throw new DataError(`Message missing required fields: ${missing.join(', ')}`)
  }
}

/** For Java, a single word is a string, also without quotes. Scripts see that in the error. */
function jsonOf(text: string, form: JsonForm): JsonValue {
  const word = text.trim()
  return form === 'standard' && /^[a-z_]\w*$/i.test(word) && !/^(true|false|null)$/.test(word)
    ? word
    : parseJson(text, { rejectsDuplicates: form === 'plain' })
}
