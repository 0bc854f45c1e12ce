import { DataError, type JsonForm } from '../../format.ts'
import { type Declared, type Names, within } from '../names.ts'
import { isMapEntry, mapEntryFields } from '../normalize/normalize-file.ts'
import { optionText } from '../syntax/options.ts'
import { isScalar, type Scalar } from '../syntax/scalars.ts'
import type { Enum, Field, Group, Message, ProtoFile } from '../syntax/tree.ts'
import { quotedForHtml } from './html-json.ts'
import { wireTypes } from './wire-input.ts'

/** A message as the codec needs it: its fields, in the order of their numbers. */
export interface MessageType {
  readonly fullName: string
  readonly fields: readonly MessageField[]
  readonly byNumber: ReadonlyMap<number, MessageField>
  /** Both the name in JSON and the one in the schema. */
  readonly byName: ReadonlyMap<string, MessageField>
}

export interface MessageField {
  /** Its place in `MessageType.fields` and in the values of a message. */
  readonly position: number
  readonly name: string
  readonly jsonName: string
  /** `jsonName` in JSON. */
  readonly quotedName: string
  readonly number: number
  /** How a single value is written. */
  readonly wireType: number
  readonly kind: Scalar | 'enum' | 'message'
  readonly isRepeated: boolean
  readonly isPacked: boolean
  readonly isRequired: boolean
  /** A record says whether the field is set, also with its default value. */
  readonly hasPresence: boolean
  /** Confluent's tools omit such a field if it is unset, but print the default in proto2. */
  readonly isProto3Optional: boolean
  readonly oneof: string | undefined
  readonly defaultText: string | undefined
  /** Only of an enum. */
  readonly enum: EnumType | undefined
  /** Only of a message. The type of a map's entries has the fields `key` and `value`. */
  readonly message: () => MessageType
  readonly isMap: boolean
}

export interface EnumType {
  readonly fullName: string
  readonly nameOf: ReadonlyMap<number, string>
  readonly numberOf: ReadonlyMap<string, number>
  readonly first: number
  /** In proto2, other numbers count as unknown fields. */
  readonly isClosed: boolean
}

type UnplacedField = Omit<MessageField, 'position'>

type Part = Pick<MessageField, 'kind' | 'enum' | 'message' | 'isMap'>

/** The types of one schema. Each is made when a record needs it. */
export class MessageTypes {
  readonly names: Names
  readonly #types = new Map<Message, MessageType>()
  readonly #byName = new Map<string, MessageType>()

  readonly #form: JsonForm

  /** Confluent's tools ignore groups and extensions, so only the plain form has them. */
  constructor(names: Names, form: JsonForm = 'standard') {
    this.names = names
    this.#form = form
  }

  /** Undefined if the name is unknown, or that of an enum. */
  find(fullName: string): MessageType | undefined {
    const known = this.#byName.get(fullName)
    if (known !== undefined) return known
    const declared = this.names.type(`.${fullName}`, '')
    if (declared === undefined || declared.element.kind === 'enum') return undefined
    const type = this.#of({ ...declared, element: declared.element })
    this.#byName.set(fullName, type)
    return type
  }

  #of({ fullName, element, file }: Declared<Message>): MessageType {
    const known = this.#types.get(element)
    if (known !== undefined) return known
    const declared = [
      ...element.fields.map((field) => this.#field(field, undefined, fullName, file)),
      ...element.oneofs.flatMap(({ name, fields }) =>
        fields.map((field) => this.#field(field, name, fullName, file)),
      ),
    ]
    if (this.#form === 'plain') {
      declared.push(
        ...element.groups.map((group) => this.#group(group, undefined, fullName, file)),
        ...element.oneofs.flatMap(({ name, groups }) =>
          groups.map((group) => this.#group(group, name, fullName, file)),
        ),
        ...(element.extensions.length > 0 ? this.#extensions(fullName) : []),
      )
    }
    const type = typeOf(fullName, numberFields(declared))
    this.#types.set(element, type)
    return type
  }

  /** A group is a nested message, and a field that has its name in lower case. */
  #group(group: Group, oneof: string | undefined, scope: string, file: ProtoFile): UnplacedField {
    const { label, name, number } = group
    const fullName = within(scope, name)
    let type: MessageType | undefined
    const message = () => {
      type ??= typeOf(
        fullName,
        numberFields(group.fields.map((field) => this.#field(field, undefined, fullName, file))),
      )
      return type
    }
    const field = { ...plain, label, name: name.toLowerCase(), number, type: 'bytes' }
    return {
      ...this.#field(field, oneof, scope, file),
      ...{ kind: 'message', message, wireType: wireTypes.groupStart },
    }
  }

  /** Protobuf's JSON mapping names an extension `[package.name]`. */
  #extensions(extended: string): UnplacedField[] {
    return this.names.listExtensions(extended).map(({ fullName, element, scope, file }) => {
      const name = `[${fullName}]`
      const field = this.#field(element, undefined, scope, file)
      return { ...field, name, jsonName: name, quotedName: `"${name}"`, hasPresence: true }
    })
  }

  #field(field: Field, oneof: string | undefined, scope: string, file: ProtoFile): UnplacedField {
    const { name, number, label, options } = field
    const part = this.#part(field, scope, file)
    const isRepeated = label === 'repeated' || part.isMap
    const isProto3 = file.syntax === 'proto3'
    const packed = optionText(options, 'packed')
    const jsonName = optionText(options, 'json_name') ?? jsonNameOf(name)
    return {
      ...{ name, jsonName, quotedName: quotedForHtml(jsonName), number, oneof, isRepeated },
      ...part,
      wireType: wireTypeOf(part.kind),
      isPacked:
        isRepeated &&
        !['string', 'bytes', 'message'].includes(part.kind) &&
        (packed === undefined ? isProto3 : packed === 'true'),
      isRequired: label === 'required',
      hasPresence: !isRepeated && (!isProto3 || oneof !== undefined || label === 'optional'),
      isProto3Optional: isProto3 && label === 'optional',
      defaultText: optionText(options, 'default'),
    }
  }

  #part({ type, keyType }: Pick<Field, 'type' | 'keyType'>, scope: string, file: ProtoFile): Part {
    if (keyType !== undefined) return this.#map(keyType, type, scope, file)
    const none = { enum: undefined, message: noMessage, isMap: false }
    if (isScalar(type)) return { ...none, kind: type }
    const declared = this.names.type(type, scope)
    if (declared === undefined) throw new DataError(`The schema does not declare the type ${type}`)
    const { element } = declared
    if (element.kind === 'enum') {
      return { ...none, kind: 'enum', enum: enumOf({ ...declared, element }) }
    }
    if (isMapEntry(element)) {
      const [key, value] = mapEntryFields(element)
      return this.#map(key.type, value.type, declared.fullName, declared.file)
    }
    return { ...none, kind: 'message', message: () => this.#of({ ...declared, element }) }
  }

  #map(keyType: string, valueType: string, scope: string, file: ProtoFile): Part {
    const field = (name: string, number: number, type: string) => ({
      position: number - 1,
      ...this.#field({ ...plain, name, number, type }, undefined, scope, file),
    })
    let entry: MessageType | undefined
    const message = () => {
      entry ??= typeOf(within(scope, 'Entry'), [
        field('key', 1, keyType),
        field('value', 2, valueType),
      ])
      return entry
    }
    return { kind: 'message', enum: undefined, message, isMap: true }
  }
}

const plain = { label: undefined, keyType: undefined, options: [] } as const

function noMessage(): never {
  throw new Error('This field is no message')
}

function numberFields(fields: UnplacedField[]): MessageField[] {
  return fields
    .sort((a, b) => a.number - b.number)
    .map((field, position) => ({ position, ...field }))
}

function typeOf(fullName: string, fields: readonly MessageField[]): MessageType {
  return {
    fullName,
    fields,
    byNumber: new Map(fields.map((field) => [field.number, field])),
    byName: new Map([
      ...fields.map((field) => [field.name, field] as const),
      ...fields.map((field) => [field.jsonName, field] as const),
    ]),
  }
}

function enumOf({ fullName, element, file }: Declared<Enum>): EnumType {
  const { values } = element
  return {
    fullName,
    // Of several names for a number, the first one is written.
    nameOf: new Map(values.map(({ name, number }) => [number, name] as const).reverse()),
    numberOf: new Map(values.map(({ name, number }) => [name, number])),
    first: values[0]?.number ?? 0,
    isClosed: file.syntax !== 'proto3',
  }
}

/** lowerCamelCase, as Protobuf's compiler makes it: only underscores go. */
export function jsonNameOf(name: string): string {
  return name.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase())
}

function wireTypeOf(kind: MessageField['kind']): number {
  switch (kind) {
    case 'string':
    case 'bytes':
    case 'message':
      return wireTypes.bytes
    case 'double':
    case 'fixed64':
    case 'sfixed64':
      return wireTypes.fixed64
    case 'float':
    case 'fixed32':
    case 'sfixed32':
      return wireTypes.fixed32
    default:
      return wireTypes.varint
  }
}
