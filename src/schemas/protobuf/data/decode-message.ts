import { unsignedVarintSize, writeUnsignedVarint } from '../../../base/varint.ts'
import { DataError, LimitError } from '../../format.ts'
import type { MessageField, MessageType } from './message-type.ts'
import { addUnknown, emptyMessage, type MessageValue, type Single, setValue } from './values.ts'
import { depthMax, fieldsMax, WireInput, wireTypes } from './wire-input.ts'

/** Throws a DataError if the data does not fit the message to its last byte. */
export function decodeMessage(
  type: MessageType,
  data: Uint8Array,
  limit = fieldsMax,
): MessageValue {
  const message = emptyMessage(type)
  readFields(message, new WireInput(data, limit), 1)
  return message
}

/** `group` is the number of the group field whose end tag closes this message. */
function readFields(message: MessageValue, input: WireInput, depth: number, group?: number): void {
  if (depth > depthMax) throw new LimitError(`more than ${depthMax} levels of messages`)
  input.countFields(message.type.fields.length)
  while (group !== undefined || !input.isAtEnd) {
    const start = input.position
    const { number, wireType } = input.tag()
    if (wireType === wireTypes.groupEnd && number === group) return
    const field = message.type.byNumber.get(number)
    try {
      if (field === undefined) input.skip(wireType, number)
      else if (readField(message, field, wireType, input, depth)) continue
    } catch (error) {
      throw error instanceof DataError && field !== undefined ? error.within(field.name) : error
    }
    addUnknown(message, number, input.since(start))
  }
}

/** False: the value was skipped, and counts as an unknown field. */
function readField(
  message: MessageValue,
  field: MessageField,
  wireType: number,
  input: WireInput,
  depth: number,
): boolean {
  if (wireType === field.wireType) {
    const value = readSingle(message, field, input, depth)
    if (value !== undefined) add(message, field, value)
    return value !== undefined
  }
  if (!field.isRepeated || field.kind === 'message' || wireType !== wireTypes.bytes) {
    input.skip(wireType, field.number)
    return false
  }
  // Packed. Writers may choose, whatever the schema says.
  input.within(() => {
    while (!input.isAtEnd) {
      const start = input.position
      const value = readSingle(message, field, input, depth)
      if (value !== undefined) add(message, field, value)
      else addUnknown(message, field.number, Buffer.concat([encodeTag(field), input.since(start)]))
    }
  })
  return true
}

function encodeTag({ number, wireType }: MessageField): Buffer {
  const tag = number * 8 + wireType
  const bytes = Buffer.alloc(unsignedVarintSize(tag))
  writeUnsignedVarint(bytes, 0, tag)
  return bytes
}

function add(message: MessageValue, field: MessageField, value: Single): void {
  const { values } = message
  if (!field.isRepeated) return setValue(message, field, value)
  if (field.isMap) {
    const entry = value as MessageValue
    const entries = (values[field.position] ?? new Map()) as Map<string, MessageValue>
    values[field.position] = entries
    entries.set(keyText(entry), entry)
    return
  }
  const list = values[field.position] as Single[] | undefined
  if (list === undefined) values[field.position] = [value]
  else list.push(value)
}

/** The key of a map's entry. A key that is its type's default value may be left out. */
export function keyText({ type, values }: MessageValue): string {
  const key = values[0]
  if (key !== undefined) return String(key)
  const { kind } = type.fields[0]!
  return kind === 'string' ? '' : kind === 'bool' ? 'false' : '0'
}

/** Undefined: a number that the enum does not have. */
function readSingle(
  message: MessageValue,
  field: MessageField,
  input: WireInput,
  depth: number,
): Single | undefined {
  switch (field.kind) {
    case 'string':
      return input.string()
    case 'bytes':
      return input.bytes()
    case 'bool':
      return Number(input.varint()) !== 0
    case 'int32':
      return signed32(input.varint())
    case 'uint32':
      return signed32(input.varint()) >>> 0
    case 'sint32': {
      const raw = signed32(input.varint())
      return (raw >>> 1) ^ -(raw & 1)
    }
    case 'int64':
      return signed64(input.varint())
    case 'uint64':
      return input.varint()
    case 'sint64': {
      const raw = BigInt(input.varint())
      return narrowed((raw >> 1n) ^ -(raw & 1n))
    }
    case 'fixed32':
      return input.fixed32()
    case 'sfixed32':
      return input.fixed32() | 0
    case 'fixed64':
      return narrowed(input.fixed64())
    case 'sfixed64':
      return signed64(input.fixed64())
    case 'float':
      return input.float()
    case 'double':
      return input.double()
    case 'enum': {
      const number = signed32(input.varint())
      const { isClosed, nameOf } = field.enum!
      return isClosed && !nameOf.has(number) ? undefined : number
    }
    case 'message': {
      // A message that comes in parts is one message.
      const earlier = field.isRepeated ? undefined : message.values[field.position]
      const inner = (earlier as MessageValue | undefined) ?? emptyMessage(field.message())
      if (field.wireType === wireTypes.groupStart) readFields(inner, input, depth + 1, field.number)
      else input.within(() => readFields(inner, input, depth + 1))
      return inner
    }
  }
}

function signed32(value: number | bigint): number {
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value))
}

function signed64(value: number | bigint): number | bigint {
  return typeof value === 'number' ? value : narrowed(BigInt.asIntN(64, value))
}

function narrowed(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}
