/** Creates views of records. */

import { isUtf8 } from 'node:buffer'
import type { Header } from '../../protocol/batch/headers.ts'
import { recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { containerText } from '../../record-json/json-container.ts'
import { decodeNumericHeader } from '../../record-json/part-formats.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import type { HeaderView, MessageView, PartView } from './types.ts'

/** A record with its bytes. */
export type Message = {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  readonly timestamp: bigint
  readonly isAppendTime: boolean
  readonly leaderEpoch: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly Header[]
}

/** The number of bytes of a key or value that is shown. */
export const partBytesDefault = 64 * 1024

export function messageView(message: Message, partBytesMax = partBytesDefault): MessageView {
  return {
    ...message,
    key: partView(message.key, partBytesMax),
    value: partView(message.value, partBytesMax),
    headers: message.headers.map(({ key, value }): HeaderView => {
      const number = decodeNumericHeader(key, value)
      return { key, value: partView(value, partBytesMax), ...(number !== null && { number }) }
    }),
  }
}

/** `decoded` is the same record with JSON in place of the parts that have a schema. */
export function decodedView(
  message: Message,
  { cursor, schema, keySchema, keyFormat, valueFormat }: RecordView,
  partBytesMax = partBytesDefault,
): MessageView {
  const [keyName, valueName] = [keySchema?.title ?? keyFormat, schema?.title ?? valueFormat]
  const key = keyName === undefined ? message.key : recordKey(cursor)
  const value = valueName === undefined ? message.value : recordValue(cursor)
  const view = messageView({ ...message, key, value }, partBytesMax)
  const named = (part: PartView | null, raw: Uint8Array | null, name: string | undefined) =>
    name === undefined ? part : { ...part!, size: raw!.length, schema: name }
  return {
    ...view,
    key: named(view.key, message.key, keyName),
    value: named(view.value, message.value, valueName),
  }
}

/** Control characters other than tab, line feed and carriage return. */
const control = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/

/** Null if the bytes are binary. */
export function readText(bytes: Buffer): string | null {
  const text = isUtf8(bytes) ? bytes.toString() : null
  return text === null || control.test(text) ? null : text
}

/** Determines the kind of a part from its first `bytesMax` bytes. */
export function partView(part: Uint8Array | null, bytesMax = partBytesDefault): PartView | null {
  if (part === null) return null
  const size = part.length
  const isCut = size > bytesMax
  const shown = isCut ? part.subarray(0, characterStart(part, bytesMax)) : part
  const buffer = Buffer.from(shown.buffer, shown.byteOffset, shown.length)
  const text = readText(buffer)
  if (text === null) return { kind: 'binary', text: buffer.toString('base64'), size, isCut }
  return { kind: isJson(shown, text, isCut) ? 'json' : 'text', text, size, isCut }
}

const isJson = (bytes: Uint8Array, text: string, isCut: boolean): boolean =>
  isCut ? /^\s*[[{]/.test(text) : containerText(bytes) !== null

/** The last position up to `end` at which a UTF-8 character begins. */
function characterStart(bytes: Uint8Array, end: number): number {
  let at = end
  while (at > end - 4 && at > 0 && (bytes[at]! & 0xc0) === 0x80) at--
  return at
}
