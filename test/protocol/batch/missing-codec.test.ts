/** Machines on which a codec's native library is missing or cannot be loaded. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest'

// Test files share modules. So load these again, and discard them afterwards.
beforeAll(() => {
  vi.resetModules()
  vi.doMock('../../../src/base/lazy.ts', () => ({
    lazily: (name: string) => {
      if (name === 'node:zlib') return {}
      throw new Error(`Cannot find native binding of ${name}\nRequire stack: …`)
    },
  }))
})
afterAll(() => {
  vi.doUnmock('../../../src/base/lazy.ts')
  vi.resetModules()
})

test.each([
  ['zstd', '@toondepauw/node-zstd', 'KLUv/QBYdQAAQHJlY29yZHMgAQDrChc='],
  ['lz4', 'lz4-napi', 'BCJNGGBAghIAAACFcmVjb3JkcyAIAGBlY29yZHMAAAAA'],
  ['snappy', 'snappy', 'glNOQVBQWQAAAAABAAAAAQAAABkXWHJlY29yZHMgcmVjb3JkcyByZWNvcmRz'],
] as const)(
  'without the library of %s, its records get UNSUPPORTED_COMPRESSION_TYPE',
  async (name, library, bytes) => {
    const { codec } = await import('../../../src/protocol/batch/compression/codecs.ts')
    const error = {
      error: 'UNSUPPORTED_COMPRESSION_TYPE',
      message: `${name} is not possible on this machine: its library cannot be loaded (Cannot find native binding of ${library})`,
    }
    const thrown = (run: () => unknown) => {
      try {
        return run()
      } catch (failure) {
        return failure
      }
    }
    expect(
      thrown(() => codec(name).decompress(Buffer.from(bytes, 'base64'), 1_000_000)),
    ).toMatchObject(error)
    expect(thrown(() => codec(name).compress(Buffer.from('records')))).toMatchObject(error)
  },
)

test('without the checksum addon, checksums still match those of the addon', async () => {
  const { crc32, crc32c } = await import('../../../src/base/checksum.ts')
  const addon = await import('@node-rs/crc32')
  const bytes = Buffer.from(Array.from({ length: 100_000 }, (_, index) => (index * index) % 251))
  expect([crc32c(bytes), crc32(bytes)]).toEqual([addon.crc32c(bytes), addon.crc32(bytes)])
})
