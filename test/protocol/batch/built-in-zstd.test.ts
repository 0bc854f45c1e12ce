/** zstd from `node:zlib`: where the addon doesn't load, and for decoding from zstd 1.6 on. */
import zlib from 'node:zlib'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Codec } from '../../../src/protocol/batch/compression/codec.ts'
import { zstd as addon } from '../../../src/protocol/batch/compression/zstd.ts'

const content = Buffer.from('records '.repeat(50_000))
const sizeMax = 1 << 24

/** Before Node.js 22.15, the addon stands in. Like node:zlib, it reads only the first frame. */
const standIn = {
  constants: { ZSTD_c_compressionLevel: 100 },
  zstdCompressSync: (bytes: Uint8Array) => addon.compress(bytes),
  zstdCompress: (bytes: Uint8Array, _: object, done: (error: null, result: Uint8Array) => void) =>
    done(null, addon.compress(bytes)),
  zstdDecompressSync(bytes: Uint8Array) {
    const next = Buffer.from(bytes).indexOf(bytes.subarray(0, 4), 4)
    return addon.decompress(next < 0 ? bytes : bytes.subarray(0, next), sizeMax)
  },
}

describe('without the addon', () => {
  let builtIn: Codec
  // Test files share modules. So load these again, and discard them afterwards.
  beforeAll(async () => {
    vi.resetModules()
    vi.doMock('../../../src/base/lazy.ts', () => ({
      lazily(name: string) {
        if (name !== 'node:zlib') throw new Error(`Cannot find native binding of ${name}`)
        return 'zstdCompressSync' in zlib ? zlib : standIn
      },
    }))
    builtIn = (await import('../../../src/protocol/batch/compression/zstd.ts')).zstd
  })
  afterAll(() => {
    vi.doUnmock('../../../src/base/lazy.ts')
    vi.resetModules()
  })

  test('the addon reads what node:zlib writes', async () => {
    const written = [builtIn.compress(content, 1), await builtIn.compressInBackground!(content)]
    for (const bytes of written) expect(content.equals(addon.decompress(bytes, sizeMax))).toBe(true)
  })

  test('node:zlib reads every frame, and passes over skippable ones', () => {
    const frame = addon.compress(content)
    const bytes = Buffer.concat([frame, Buffer.from('502a4d180100000000', 'hex'), frame])
    expect(Buffer.concat([content, content]).equals(builtIn.decompress(bytes, sizeMax))).toBe(true)
  })

  test.each([0, 1, 16_383, 16_384, 16_385, 131_072])(
    'node:zlib reads frames of %d bytes that follow each other',
    (size) => {
      const parts = ['a', 'b', 'c'].map((letter) => Buffer.alloc(size, letter))
      const bytes = Buffer.concat([...parts, content].map((part) => addon.compress(part)))
      const expected = Buffer.concat([...parts, content])
      expect(expected.equals(builtIn.decompress(bytes, sizeMax))).toBe(true)
    },
  )

  test.each([
    { error: 'INVALID_RECORD', end: -1, limit: sizeMax, why: 'it is cut off' },
    { error: 'INVALID_RECORD', end: 0, limit: sizeMax, why: 'it has no bytes' },
    { error: 'MESSAGE_TOO_LARGE', end: undefined, limit: 1000, why: 'it exceeds the limit' },
  ])('a frame gets $error if $why', ({ error, end, limit }) => {
    const bytes = addon.compress(content).subarray(0, end)
    expect(() => builtIn.decompress(bytes, limit)).toThrow(expect.objectContaining({ error }))
  })
})

test('a node:zlib that reads every frame gets all of them in one call', async () => {
  const decode = vi.fn((bytes: Uint8Array) => addon.decompress(bytes, sizeMax))
  const { decompress } = await loadWith('1.6.0', {
    'node:zlib': { ...standIn, zstdDecompressSync: decode },
  })
  const frames = Array<Uint8Array>(1000).fill(addon.compress(Buffer.from('a')))
  expect(String(decompress(Buffer.concat(frames), frames))).toBe('a'.repeat(1000))
  // The other call finds out that it can.
  expect(decode).toHaveBeenCalledTimes(2)
})

/** An addon that `libraries` doesn't have fails to load. */
async function loadWith(version: string, libraries: Record<string, object>, node = '24.24.0') {
  vi.resetModules()
  vi.doMock('../../../src/base/lazy.ts', () => ({ lazily: (name: string) => libraries[name] }))
  onTestFinished(() => {
    vi.doUnmock('../../../src/base/lazy.ts')
    vi.resetModules()
  })
  const { loadZstd } = await import('../../../src/protocol/batch/compression/zstd-libraries.ts')
  return loadZstd(version, node)
}

test.each([
  { version: '', decoder: 'addon' },
  { version: '1.5.7', decoder: 'addon' },
  { version: '1.6.0', decoder: 'zlib' },
  { version: '1.6.0', node: '22.24.0', decoder: 'addon' },
  { version: '1.10.0', decoder: 'zlib' },
  { version: '2.0.0', decoder: 'zlib' },
])('if Node.js has zstd $version, the $decoder decodes and the addon encodes', async (row) => {
  const named = (name: string) => () => Buffer.from(name)
  class Coder {
    encodeSync = named('addon')
    decodeSync = named('addon')
  }
  const { compress, decompress } = await loadWith(
    row.version,
    {
      '@toondepauw/node-zstd': { Encoder: Coder, Decoder: Coder },
      'node:zlib': { zstdCompressSync: named('zlib'), zstdDecompressSync: named('zlib') },
    },
    row.node,
  )
  expect([compress(content, 3), decompress(content, [content])].map(String)).toEqual([
    'addon',
    row.decoder,
  ])
})
