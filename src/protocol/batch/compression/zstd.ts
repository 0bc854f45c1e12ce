import { type Codec, loadLibrary, messageOf, tooLarge, unreadable } from './codec.ts'
import { loadZstd, type ZstdLibrary } from './zstd-libraries.ts'

/**
 * Zstandard frames (RFC 8878), with or without the size of their content. Java writes them without
 * it.
 *
 *   0       4            5        …               …             n
 *   | magic | descriptor | window | dictionary id | contentSize | block header | block | … | CRC
 *     LE      1            0–1      0–4             0–8           3, LE                      0–4
 *
 *   descriptor:    length of contentSize | one segment | 0 | 0 | checksum | length of dictionary id
 *   block header:  size (21 bits) | raw, repeated byte, compressed (2 bits) | last (1 bit)
 *
 * No block decompresses to more than the window or 128 KiB, so the headers give the maximum size of
 * the result. The library has no limit of its own, and gets the frames only after that check.
 */
const magic = 0xfd2fb528
const skippableMagic = 0x184d2a50
const blockBytesMax = 128 * 1024
const levelDefault = 3

let library: ZstdLibrary | undefined

function loaded(): ZstdLibrary {
  library ??= loadLibrary('zstd', loadZstd)
  return library
}

export const zstd: Codec = {
  compress: (bytes, level = levelDefault) => loaded().compress(bytes, level),
  compressInBackground: (bytes, level = levelDefault) =>
    loaded().compressInBackground(bytes, level),
  decompress: (bytes, sizeMax) => {
    const frames = splitFrames(bytes, sizeMax)
    const { decompress } = loaded()
    try {
      return decompress(bytes, frames)
    } catch (error) {
      throw unreadable('zstd', messageOf(error), error)
    }
  },
}

/** Leaves out skippable frames. Throws if the content could be larger than `sizeMax`. */
function splitFrames(bytes: Uint8Array, sizeMax: number): Uint8Array[] {
  const frames: Uint8Array[] = []
  let total = 0
  let at = 0
  while (at < bytes.length) {
    const { end, contentSizeMax } = measure(bytes, at)
    if (littleEndian(bytes, at, 4) === magic) frames.push(bytes.subarray(at, end))
    total += contentSizeMax
    at = end
  }
  if (total > sizeMax) throw tooLarge('zstd', sizeMax)
  // Some versions of node:zlib would return the content so far.
  if (at > bytes.length) throw unreadable('zstd', 'the frame is cut off')
  return frames
}

function measure(bytes: Uint8Array, start: number): { end: number; contentSizeMax: number } {
  const frameMagic = littleEndian(bytes, start, 4)
  if ((frameMagic & 0xfffffff0) >>> 0 === skippableMagic) {
    return { end: start + 8 + littleEndian(bytes, start + 4, 4), contentSizeMax: 0 }
  }
  if (frameMagic !== magic) throw unreadable('zstd', 'no frame begins here')
  const header = readHeader(bytes, start)
  let at = header.end
  let contentSize = 0
  for (let last = false; !last; ) {
    const field = littleEndian(bytes, at, 3)
    const size = field >> 3
    const kind = (field >> 1) & 0x03
    last = (field & 1) === 1
    contentSize += kind === compressed ? header.blockSizeMax : size
    at += 3 + (kind === repeatedByte ? 1 : size)
  }
  return { end: at + header.checksumSize, contentSizeMax: contentSize }
}

const repeatedByte = 1
const compressed = 2

function readHeader(bytes: Uint8Array, start: number) {
  const descriptor = littleEndian(bytes, start + 4, 1)
  const oneSegment = (descriptor & 0x20) !== 0
  const contentSizeLength = [oneSegment ? 1 : 0, 2, 4, 8][descriptor >> 6]!
  const dictionaryIdLength = [0, 1, 2, 4][descriptor & 0x03]!
  const contentSizeAt = start + 5 + (oneSegment ? 0 : 1) + dictionaryIdLength
  // The two-byte form counts from 256.
  const windowSize = oneSegment
    ? littleEndian(bytes, contentSizeAt, contentSizeLength) + (contentSizeLength === 2 ? 256 : 0)
    : windowSizeOf(littleEndian(bytes, start + 5, 1))
  return {
    end: contentSizeAt + contentSizeLength,
    blockSizeMax: Math.min(windowSize, blockBytesMax),
    checksumSize: descriptor & 0x04 ? 4 : 0,
  }
}

function windowSizeOf(field: number): number {
  const base = 2 ** (10 + (field >> 3))
  return base + (base / 8) * (field & 0x07)
}

function littleEndian(bytes: Uint8Array, at: number, size: number): number {
  if (at + size > bytes.length) throw unreadable('zstd', 'the frame is cut off')
  let value = 0
  for (let i = size - 1; i >= 0; i--) value = value * 256 + bytes[at + i]!
  return value
}
