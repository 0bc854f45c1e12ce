/** Reads Protobuf's JSON: what Java's JsonFormat accepts, so that scripts can move. */
import { DataError, type JsonForm, LimitError } from '../../format.ts'
import { isJsonArray, isJsonObject, type JsonValue } from '../../json-value.ts'
import type { MessageField, MessageType } from './message-type.ts'
import { misfit } from './misfit.ts'
import { readBase64, readScalar } from './read-scalar.ts'
import { readReadable } from './readable.ts'
import {
  addUnknown,
  emptyMessage,
  type MessageValue,
  type Single,
  setValue,
  unknownMember,
} from './values.ts'
import { type Reader, readWellKnown } from './well-known.ts'
import { depthMax, WireInput } from './wire-input.ts'

export interface ReadOptions extends Pick<Reader, 'typeNamed' | 'pack'> {
  readonly form: JsonForm
}

export class MessageReader implements Reader {
  readonly typeNamed: Reader['typeNamed']
  readonly pack: Reader['pack']
  readonly form: JsonForm
  #depth = 0

  constructor({ form, typeNamed, pack }: ReadOptions) {
    this.form = form
    this.typeNamed = typeNamed
    this.pack = pack
  }

  /** Throws a DataError that names the field which does not fit. */
  message(type: MessageType, json: JsonValue): MessageValue {
    if (++this.#depth > depthMax) throw new LimitError(`more than ${depthMax} levels of messages`)
    const readable = this.form === 'plain' ? readReadable(type, json) : undefined
    const message = readable ?? readWellKnown(type, json, this) ?? this.fields(type, json)
    this.#depth--
    return message
  }

  fields(type: MessageType, json: JsonValue): MessageValue {
    if (!isJsonObject(json)) {
      return misfit(this.form, 'Expect message object but got', 'an object', json)
    }
    const message = emptyMessage(type)
    for (const [name, value] of json) {
      try {
        this.#member(message, name, value)
      } catch (error) {
        throw error instanceof DataError ? error.within(name) : error
      }
    }
    return message
  }

  #member(message: MessageValue, name: string, json: JsonValue): void {
    if (name === unknownMember && this.form === 'plain') return readUnknown(message, json)
    const { byName, fullName } = message.type
    const field = byName.get(name)
    if (field === undefined) {
      this.#refuse(
        `Cannot find field: ${name} in message ${fullName}`,
        `${fullName} has no such field`,
      )
    }
    this.#field(message, field, json)
  }

  /** A value that is neither repeated nor a map. */
  single(field: MessageField, json: JsonValue): Single {
    if (field.kind !== 'message') return readScalar(field, json, this.form)
    return this.message(field.message(), json)
  }

  #field(message: MessageValue, field: MessageField, json: JsonValue): void {
    if (json === null && !takesNull(field)) return
    if (message.values[field.position] !== undefined) {
      this.#refuse(
        `Field ${message.type.fullName}.${field.name} has already been set.`,
        'the field is there twice, under both of its names',
      )
    }
    const other = field.oneof === undefined ? undefined : message.chosen?.get(field.oneof)
    if (other !== undefined) {
      const { name } = message.type.fields[other]!
      const { fullName } = message.type
      this.#refuse(
        `Cannot set field ${fullName}.${field.name} because another field ${fullName}.${name} belonging to the same oneof has already been set `,
        `only one field of ${field.oneof} can be set, and ${name} is`,
      )
    }
    if (field.isMap) message.values[field.position] = this.#map(field.message(), json)
    else if (field.isRepeated) message.values[field.position] = this.#list(field, json)
    else setValue(message, field, this.single(field, json))
  }

  #list(field: MessageField, json: JsonValue): Single[] {
    if (!isJsonArray(json)) {
      return misfit(this.form, 'Expect an array but found', 'an array', json)
    }
    return json.map((each, index) => inField(`[${index}]`, () => this.single(field, each)))
  }

  #map(entry: MessageType, json: JsonValue): Map<string, MessageValue> {
    if (!isJsonObject(json)) {
      return misfit(this.form, 'Expect a map object but found', 'an object', json)
    }
    const [key, value] = [entry.fields[0]!, entry.fields[1]!]
    const entries = [...json].map(([name, each]): [string, MessageValue] =>
      inField(name, () => {
        const values = [this.single(key, name), this.single(value, each)]
        return [
          String(values[0]),
          { ...emptyMessage(entry), values, writesDefaults: this.form === 'plain' },
        ]
      }),
    )
    const map = new Map(entries)
    if (map.size === entries.length || this.form === 'standard') return map
    throw new DataError('two keys of the map have the same value')
  }

  #refuse(java: string, plain: string): never {
    throw new DataError(this.form === 'standard' ? java : plain)
  }
}

/** Each value must be whole fields with the member's number, or it would corrupt the message. */
function readUnknown(message: MessageValue, json: JsonValue): void {
  if (!isJsonObject(json)) misfit('plain', '', 'an object of field numbers', json)
  for (const [name, value] of json) {
    inField(name, () => {
      const bytes = readBase64(value, 'plain')
      for (const input = new WireInput(bytes, 0); !input.isAtEnd; ) {
        const { number, wireType } = input.tag()
        if (String(number) !== name) throw new DataError(`the bytes belong to field ${number}`)
        input.skip(wireType, number)
      }
      addUnknown(message, Number(name), bytes)
    })
  }
}

/** Null means "not set", but for these two it is a value. */
function takesNull(field: MessageField): boolean {
  if (field.isRepeated) return false
  if (field.kind === 'enum') return field.enum!.fullName === 'google.protobuf.NullValue'
  return field.kind === 'message' && field.message().fullName === 'google.protobuf.Value'
}

function inField<T>(name: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw error instanceof DataError ? error.within(name) : error
  }
}
