/** Writes zip archives (PKWARE's APPNOTE, section 4.3). The same files give the same bytes. */
import { crc32, deflateRawSync } from 'node:zlib'

export interface ZipEntry {
  readonly path: string
  readonly bytes: Uint8Array
}

const version = 20
const utf8Names = 0x800
const deflated = 8
/** The date that npm gives to files, 1985-10-26 08:15, in the format of MS-DOS. */
const modified = { time: (8 << 11) | (15 << 5), date: (5 << 9) | (10 << 5) | 26 }

export function createZip(entries: readonly ZipEntry[]): Buffer {
  const files: Buffer[] = []
  const index: Buffer[] = []
  let offset = 0
  for (const { path, bytes } of entries) {
    const name = Buffer.from(path)
    const data = deflateRawSync(bytes)
    const header = Buffer.concat([
      encode(2, version, utf8Names, deflated, modified.time, modified.date),
      encode(4, crc32(bytes), data.length, bytes.length),
      encode(2, name.length, 0),
    ])
    const file = Buffer.concat([encode(4, 0x04034b50), header, name, data])
    files.push(file)
    // No comment, the first disk, and no attributes.
    const rest = [encode(2, 0, 0, 0), encode(4, 0, offset)]
    index.push(encode(4, 0x02014b50), encode(2, version), header, ...rest, name)
    offset += file.length
  }
  const directory = Buffer.concat(index)
  return Buffer.concat([
    ...[...files, directory, encode(4, 0x06054b50)],
    encode(2, 0, 0, entries.length, entries.length),
    encode(4, directory.length, offset),
    encode(2, 0),
  ])
}

/** Throws if a value would need Zip64. */
function encode(size: 2 | 4, ...values: number[]): Buffer {
  const bytes = Buffer.alloc(size * values.length)
  for (const [index, value] of values.entries()) bytes.writeUIntLE(value, index * size, size)
  return bytes
}
