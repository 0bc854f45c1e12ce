/**
 * Which message of the schema a record is: its position among the messages of the file, then among
 * those in this message, and so on. Enums do not count.
 */
import {
  type Place,
  readUnsignedVarint,
  readVarint,
  VarintError,
  varintSize,
  writeVarint,
} from '../../../base/varint.ts'
import { DataError } from '../../format.ts'
import { within } from '../names.ts'
import { isMapEntry } from '../normalize/normalize-file.ts'
import type { Message, ProtoFile, Type } from '../syntax/tree.ts'

/** The first message is the single byte 0, instead of a count and its position. */
export function writeIndexes(indexes: readonly number[]): Uint8Array {
  if (indexes.length === 1 && indexes[0] === 0) return new Uint8Array(1)
  const numbers = [indexes.length, ...indexes]
  const bytes = new Uint8Array(numbers.reduce((size, number) => size + varintSize(number), 0))
  let at = 0
  for (const number of numbers) at = writeVarint(bytes, at, number)
  return bytes
}

/** Undefined: there is no such message. */
export function indexesOf(file: ProtoFile, fullName: string): number[] | undefined {
  const indexes: number[] = []
  let types: readonly Type[] = file.types
  let scope = file.packageName
  while (scope !== fullName || indexes.length === 0) {
    const messages = messagesOf(types)
    const index = messages.findIndex(({ name }) => {
      const inside = within(scope, name)
      return fullName === inside || fullName.startsWith(`${inside}.`)
    })
    if (index < 0) return undefined
    indexes.push(index)
    scope = within(scope, messages[index]!.name)
    types = messages[index]!.types
  }
  return indexes
}

/** The full names of all messages in a file, each followed by those nested in it. */
export function listMessageNames(types: readonly Type[], scope: string): string[] {
  return messagesOf(types).flatMap((message) => {
    const name = within(scope, message.name)
    return isMapEntry(message) ? [] : [name, ...listMessageNames(message.types, name)]
  })
}

/** The full name of a record's message, and where its data begins. */
export function readMessageName(
  file: ProtoFile,
  data: Uint8Array,
): { readonly name: string; readonly start: number } {
  // Old releases of confluent-kafka-python write plain numbers, without a place for the sign.
  for (const read of [readVarint, readUnsignedVarint]) {
    const place = { bytes: data, position: 0, end: data.length }
    const name = follow(file, place, read)
    if (name !== undefined) return { name, start: place.position }
  }
  throw new DataError('the record names a message that the schema does not have')
}

function follow(file: ProtoFile, place: Place, read: (place: Place) => number): string | undefined {
  try {
    const count = read(place)
    if (count < 0) return undefined
    let types: readonly Type[] = file.types
    let name = file.packageName
    for (let level = 0; level < Math.max(count, 1); level++) {
      const message = messagesOf(types)[count === 0 ? 0 : read(place)]
      if (message === undefined) return undefined
      name = within(name, message.name)
      types = message.types
    }
    return name
  } catch (error) {
    if (error instanceof VarintError) return undefined
    throw error
  }
}

function messagesOf(types: readonly Type[]): Message[] {
  return types.filter((type): type is Message => type.kind === 'message')
}
