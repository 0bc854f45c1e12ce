/** The two implementations of zstd: the addon, and `node:zlib` from Node.js 22.15 on. */
import { lazily } from '../../../base/lazy.ts'

export interface ZstdLibrary {
  compress(bytes: Uint8Array, level: number): Uint8Array
  compressInBackground(bytes: Uint8Array, level: number): Promise<Uint8Array>
  /** `frames` are the parts of `bytes` that have content. */
  decompress(bytes: Uint8Array, frames: readonly Uint8Array[]): Uint8Array
}

interface Addon {
  Encoder: new (
    level: number,
  ) => { encode(bytes: Uint8Array): Promise<Buffer>; encodeSync(bytes: Uint8Array): Buffer }
  Decoder: new () => { decodeSync(bytes: Uint8Array): Buffer }
}

interface ZlibOptions {
  readonly params: { readonly [parameter: number]: number }
}

interface Zlib {
  constants: { ZSTD_c_compressionLevel: number }
  zstdCompress(
    bytes: Uint8Array,
    options: ZlibOptions,
    done: (error: Error | null, compressed: Buffer) => void,
  ): void
  zstdCompressSync(bytes: Uint8Array, options: ZlibOptions): Buffer
  zstdDecompressSync(bytes: Uint8Array, options?: { chunkSize: number }): Buffer
}

/**
 * Prefers the addon, which every supported Node.js can use. It doesn't load on Windows for ARM64, or
 * without the Visual C++ runtime. Throws the addon's error if there is neither.
 *
 * Before zstd 1.6, crafted data can make the decoder return uninitialized memory (CVE-2026-124851).
 * The addon is older than that, so a fixed `node:zlib` does the decoding, except on Node.js 22.
 * That keeps each call's decoder until a garbage collection, so small batches take gigabytes.
 */
export function loadZstd(
  builtInVersion = process.versions.zstd,
  nodeVersion = process.versions.node,
): ZstdLibrary {
  let addon: ZstdLibrary
  try {
    addon = loadAddon()
  } catch (error) {
    const builtIn = loadBuiltIn(nodeVersion)
    if (builtIn === null) throw error
    return builtIn
  }
  if (nodeVersion.startsWith('22.')) return addon
  const [major = 0, minor = 0] = builtInVersion?.split('.').map(Number) ?? []
  const fixed = major > 1 || (major === 1 && minor >= 6) ? loadBuiltIn(nodeVersion) : null
  return fixed === null ? addon : { ...addon, decompress: fixed.decompress }
}

function loadAddon(): ZstdLibrary {
  const { Encoder, Decoder } = lazily('@toondepauw/node-zstd') as Addon
  const encoders = new Map<number, InstanceType<Addon['Encoder']>>()
  let decoder: InstanceType<Addon['Decoder']> | undefined
  function getEncoder(level: number) {
    if (!encoders.has(level)) encoders.set(level, new Encoder(level))
    return encoders.get(level)!
  }
  return {
    compress: (bytes, level) => getEncoder(level).encodeSync(bytes),
    compressInBackground: (bytes, level) => getEncoder(level).encode(bytes),
    decompress(bytes) {
      decoder ??= new Decoder()
      return decoder.decodeSync(bytes)
    },
  }
}

/** By default, even a tiny frame leaves 16 KiB of output buffer for the garbage collector. */
const chooseChunkSize = ({ length }: Uint8Array): number =>
  Math.min(16 * 1024, Math.max(1024, 8 * length))

function loadBuiltIn(nodeVersion: string): ZstdLibrary | null {
  const zlib = lazily('node:zlib') as Zlib
  if (!('zstdCompressSync' in zlib)) return null
  const withLevel = (level: number) => ({
    params: { [zlib.constants.ZSTD_c_compressionLevel]: level },
  })
  // Node.js 26 takes less memory without the option.
  const fitsChunks = nodeVersion.startsWith('24.')
  const decode = (bytes: Uint8Array) =>
    zlib.zstdDecompressSync(bytes, fitsChunks ? { chunkSize: chooseChunkSize(bytes) } : undefined)
  let joinsFrames: boolean | undefined
  return {
    compress: (bytes, level) => zlib.zstdCompressSync(bytes, withLevel(level)),
    compressInBackground: (bytes, level) =>
      new Promise((resolve, reject) => {
        zlib.zstdCompress(bytes, withLevel(level), (error, compressed) => {
          if (error === null) resolve(compressed)
          else reject(error)
        })
      }),
    decompress(bytes, frames) {
      if (bytes.length === 0) throw new Error('incomplete frame')
      if (frames.length === 1) return decode(frames[0]!)
      joinsFrames ??= readsEveryFrame(zlib)
      // Each call sets up a decoder, which takes seconds for a batch of many tiny frames.
      if (joinsFrames && frames.length > 0) return decode(Buffer.concat(frames))
      return Buffer.concat(frames.map(decode))
    },
  }
}

/** Node.js 22 stops after the first frame. */
function readsEveryFrame(zlib: Zlib): boolean {
  const frame = zlib.zstdCompressSync(Uint8Array.of(0), { params: {} })
  return zlib.zstdDecompressSync(Buffer.concat([frame, frame])).length === 2
}
