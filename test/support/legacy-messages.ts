/** Messages of magic 0 and 1, as an older Kafka stored them. */
import { gzipSync } from 'node:zlib'
import { crc32 } from '../../src/base/checksum.ts'

/** The timestamp of each message of magic 1. */
export const startMs = 1_700_000_000_000
const gzipId = 1

interface Message {
  readonly magic: number
  readonly offset: number
  readonly key: string | null
  /** The value, or null for a tombstone. */
  readonly value: Uint8Array | string | null
  readonly codecId?: number
}

export function message({ magic, offset, key, value, codecId = 0 }: Message): Buffer {
  const field = (content: Uint8Array | string | null) => {
    const bytes = content === null ? Buffer.alloc(0) : Buffer.from(content)
    const size = Buffer.alloc(4)
    size.writeInt32BE(content === null ? -1 : bytes.length)
    return Buffer.concat([size, bytes])
  }
  const time = Buffer.alloc(magic === 1 ? 8 : 0)
  if (magic === 1) time.writeBigInt64BE(BigInt(startMs))
  const body = Buffer.concat([Buffer.from([magic, codecId]), time, field(key), field(value)])
  const head = Buffer.alloc(16)
  head.writeBigInt64BE(BigInt(offset))
  head.writeInt32BE(4 + body.length, 8)
  head.writeUInt32BE(crc32(body), 12)
  return Buffer.concat([head, body])
}

/** `a=1` is key a with value 1, and `a=` is a tombstone. */
export function messages(magic: number, offset: number, texts: readonly string[]): Buffer[] {
  return texts.map((text, i) => {
    const [key, value] = text.split('=') as [string, string]
    return message({ magic, offset: offset + i, key, value: value === '' ? null : value })
  })
}

/** Compresses messages together. */
export function wrapper(magic: number, offset: number, texts: readonly string[]): Buffer {
  const inner = Buffer.concat(messages(magic, magic === 1 ? 0 : offset, texts))
  const last = offset + texts.length - 1
  return message({ magic, offset: last, key: null, value: gzipSync(inner), codecId: gzipId })
}
