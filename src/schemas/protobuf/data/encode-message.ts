import { writeUnsignedVarlong } from '../../../base/varint.ts'
import { DataBuffer } from '../../data-buffer.ts'
import type { MessageField } from './message-type.ts'
import type { MessageValue, Single } from './values.ts'
import { wireTypes } from './wire-input.ts'

// One buffer for all records. Nothing else runs while a record is written.
const output = new DataBuffer()

/** Fields in the order of their numbers, as Java writes them. */
export function encodeMessage(message: MessageValue, head: Uint8Array = new Uint8Array()): Buffer {
  output.length = 0
  output.all(head)
  writeFields(message)
  return output.copy()
}

function writeFields({ type, values, unknown, writesDefaults }: MessageValue): void {
  // Unknown fields keep the place that their writer, who knew them, gave them.
  const pending = unknown && [...unknown].sort(([a], [b]) => b - a)
  for (const field of type.fields) {
    if (pending !== undefined) writeUnknown(pending, field.number)
    const value = values[field.position]
    if (value === undefined) continue
    if (value instanceof Map) for (const entry of value.values()) writeField(field, entry)
    else if (!Array.isArray(value)) {
      const isKept = writesDefaults || field.hasPresence || field.kind === 'message'
      if (isKept || !isZero(value)) writeField(field, value)
    } else if (!field.isPacked) for (const each of value) writeField(field, each)
    else if (value.length > 0) {
      writeTag(field, wireTypes.bytes)
      withLength(() => {
        for (const each of value) writeSingle(field, each)
      })
    }
  }
  if (pending !== undefined) writeUnknown(pending, Infinity)
}

/** Writes and removes the fields below this number. `pending` has the highest number first. */
function writeUnknown(pending: [number, Uint8Array[]][], below: number): void {
  while (pending.length > 0 && pending.at(-1)![0] < below) {
    for (const bytes of pending.pop()![1]) output.all(bytes)
  }
}

/** Proto3 does not write these values. -0 is another one. */
function isZero(value: Single): boolean {
  if (typeof value === 'object') return 'length' in value && value.length === 0
  return Object.is(value, 0) || value === 0n || value === '' || value === false
}

function writeField(field: MessageField, value: Single): void {
  writeTag(field, field.wireType)
  if (field.wireType !== wireTypes.groupStart) return writeSingle(field, value)
  writeFields(value as MessageValue)
  writeTag(field, wireTypes.groupEnd)
}

function writeTag({ number }: MessageField, wireType: number): void {
  writeVarint(number * 8 + wireType)
}

function writeSingle(field: MessageField, value: Single): void {
  if (typeof value === 'string') return writeString(value)
  if (typeof value === 'boolean') return output.byte(Number(value))
  if (typeof value === 'object') {
    return withLength(() => ('type' in value ? writeFields(value) : output.all(value)))
  }
  switch (field.kind) {
    case 'double':
      return writeFixed(8, (bytes, at) => bytes.writeDoubleLE(Number(value), at))
    case 'float':
      return writeFixed(4, (bytes, at) => bytes.writeFloatLE(Number(value), at))
    case 'fixed32':
    case 'sfixed32':
      return writeFixed(4, (bytes, at) => bytes.writeUInt32LE(Number(value) >>> 0, at))
    case 'fixed64':
    case 'sfixed64': {
      const raw = BigInt.asUintN(64, BigInt(value))
      return writeFixed(8, (bytes, at) => bytes.writeBigUInt64LE(raw, at))
    }
    case 'sint32':
    case 'sint64':
      return writeVarint(value < 0 ? -2n * BigInt(value) - 1n : 2n * BigInt(value))
    default:
      return writeVarint(value)
  }
}

function writeString(text: string): void {
  if (output.tryAscii(text.length, text)) return
  writeVarint(Buffer.byteLength(text))
  output.text(text)
}

function writeFixed(size: number, write: (bytes: Buffer, at: number) => void): void {
  write(output.room(size), output.length)
  output.length += size
}

const varintBytesMax = 10

/** A negative number takes ten bytes. */
function writeVarint(value: number | bigint): void {
  if (typeof value === 'number' && value >= 0) {
    output.length = writeUnsignedVarlong(output.room(varintBytesMax), output.length, value)
    return
  }
  let rest = BigInt.asUintN(64, BigInt(value))
  for (; rest > 0x7fn; rest >>= 7n) output.byte(Number(rest & 0x7fn) | 0x80)
  output.byte(Number(rest))
}

/** Writes the value, then its length in front of it. */
function withLength(write: () => void): void {
  const start = output.length
  write()
  const end = output.length
  writeVarint(end - start)
  const size = output.length - end
  if (size === 1) {
    const byte = output.bytes[end]!
    output.bytes.copyWithin(start + 1, start, end)
    output.bytes[start] = byte
    return
  }
  const bytes = Buffer.from(output.bytes.subarray(end, output.length))
  output.bytes.copyWithin(start + size, start, end)
  output.bytes.set(bytes, start)
}
