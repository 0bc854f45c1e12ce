import { lazily } from './lazy.ts'

type Checksum = (bytes: Uint8Array) => number
type Crc32 = { crc32: Checksum; crc32c: Checksum }

let library: Crc32 | undefined

/** The tables are several times slower, but work where the native addon can't be loaded. */
function loaded(): Crc32 {
  try {
    library ??= lazily('@node-rs/crc32') as Crc32
  } catch {
    library = { crc32: createTableChecksum(0xedb88320), crc32c: crc32cByTable }
  }
  return library
}

/**
 * The library takes 6 ms to load. A start of a new cluster, or a command with a few records, has
 * fewer bytes than this, and a table computes their checksums in a fraction of that time.
 */
const tableBytesMax = 16 * 1024
let tableBytes = 0

/** CRC-32C (Castagnoli), for record batches and producer snapshots. */
export function crc32c(bytes: Uint8Array): number {
  if (library !== undefined) return library.crc32c(bytes)
  tableBytes += bytes.length
  return tableBytes > tableBytesMax ? loaded().crc32c(bytes) : crc32cByTable(bytes)
}

export const crc32cByTable: Checksum = createTableChecksum(0x82f63b78)

/** `polynomial` is in reversed bit order. */
function createTableChecksum(polynomial: number): Checksum {
  let table: Int32Array | undefined
  return (bytes) => {
    table ??= Int32Array.from({ length: 256 }, (_, byte) => {
      let crc = byte
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? polynomial : 0)
      return crc
    })
    let crc = -1
    for (let at = 0; at < bytes.length; at++) crc = table[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8)
    return ~crc >>> 0
  }
}

/** CRC-32 (IEEE 802.3), for messages of magic 0 and 1. */
export function crc32(bytes: Uint8Array): number {
  return loaded().crc32(bytes)
}
