/**
 * How Confluent's serializers name the schema of a key or value: in a prefix, or in a header.
 *
 *   | 0 | id (int32) | data |        __value_schema_id: | 1 | guid (16 bytes) | message indexes |
 */

import { copyInto, int32At, setInt32 } from '../../base/bytes.ts'
import { readVarint } from '../../base/varint.ts'
import type { Header } from '../../protocol/batch/headers.ts'

export type Side = 'key' | 'value'

/** The data of a key or value, and the id or the guid (in hex) of its schema. */
export type Framed = { readonly schema: number | string; readonly data: Uint8Array }

const prefixSize = 5
/** Where the guid ends in a header. */
export const guidEnd = 17

/** What Confluent's serializers write before the data: a zero, and the id of the schema. */
export function headOf(id: number): Uint8Array {
  const head = Buffer.alloc(prefixSize)
  head.writeInt32BE(id, 1)
  return head
}

export function prefixData(id: number, data: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(prefixSize + data.length)
  writePrefix(bytes, 0, id)
  copyInto(bytes, prefixSize, data, 0, data.length)
  return bytes
}

export function writePrefix(bytes: Uint8Array, at: number, id: number): void {
  bytes[at] = 0
  setInt32(bytes, at + 1, id)
}

/** `start` is negative for null. */
export function readPrefix(bytes: Uint8Array, start: number, end: number): Framed | null {
  if (start < 0 || end - start < prefixSize || bytes[start] !== 0) return null
  const id = int32At(bytes, start + 1)
  return id > 0 ? { schema: id, data: bytes.subarray(start + prefixSize, end) } : null
}

/** The index of the header that names the schema of this side, or -1. */
export function findIdHeader(headers: readonly Header[], side: Side): number {
  if (headers.length === 0) return -1
  const at = headers.findLastIndex(({ key }) => key === `__${side}_schema_id`)
  const value = headers[at]?.value
  return value && value[0] === 1 && value.length >= guidEnd ? at : -1
}

export function readIdHeader(
  headers: readonly Header[],
  side: Side,
  part: Uint8Array | null,
): Framed | null {
  const header = headers[findIdHeader(headers, side)]?.value
  if (part === null || !header) return null
  const guid = Buffer.from(header.subarray(1, guidEnd)).toString('hex')
  // The message indexes of Protobuf belong to the data.
  return { schema: guid, data: Buffer.concat([header.subarray(guidEnd), part]) }
}

/** The size of Protobuf's message indexes at the start of the data: a count, and the numbers. */
export function measureIndexes(data: Uint8Array): number {
  const place = { bytes: data, position: 0, end: data.length }
  for (let left = readVarint(place); left > 0; left--) readVarint(place)
  return place.position
}
