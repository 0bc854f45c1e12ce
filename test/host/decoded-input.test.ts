import fc from 'fast-check'
import { expect, test } from 'vitest'
import { loadInputDecoder } from '../../src/host/decoded-input.ts'
import type { Input } from '../../src/host/stdio.ts'

const text = 'erste Zeile\r\nzweite Zeile äöü € 🐎\r\n'
const utf16 = (what: string) => Buffer.from(what, 'utf16le')
const bigEndian = (what: string) => utf16(what).swap16()

test.each([
  { what: 'UTF-8', bytes: Buffer.from(text), heard: [] },
  { what: 'UTF-8 with a byte order mark', bytes: Buffer.from(`\ufeff${text}`), heard: [] },
  { what: 'UTF-16 LE with a byte order mark', bytes: utf16(`\ufeff${text}`), heard: ['UTF-16'] },
  {
    what: 'UTF-16 BE with a byte order mark',
    bytes: bigEndian(`\ufeff${text}`),
    heard: ['UTF-16'],
  },
  {
    what: 'UTF-16 LE, given as the encoding,',
    bytes: utf16(text),
    encoding: 'utf-16le',
    heard: [],
  },
  {
    what: 'UTF-16 BE, given as the encoding,',
    bytes: bigEndian(text),
    encoding: 'UTF-16BE',
    heard: [],
  },
  {
    what: 'UTF-8, given as the encoding,',
    bytes: Buffer.from(`\ufeff${text}`),
    encoding: 'utf8',
    heard: [],
  },
])('input in $what becomes UTF-8, wherever it is split', async ({ bytes, encoding, heard }) => {
  await fc.assert(
    fc.asyncProperty(fc.array(fc.nat(bytes.length), { maxLength: 9 }), async (places) => {
      const got = await read(bytes, { encoding, places })
      expect(got.bytes.toString()).toBe(text)
      expect(got.heard).toEqual(heard)
    }),
  )
})

test.each([
  { encoding: 'latin1', bytes: [0x67, 0xf6, 0x80], is: 'gö\x80' },
  { encoding: 'ISO-8859-1', bytes: [0x67, 0xf6, 0x80], is: 'gö\x80' },
  { encoding: 'windows-1252', bytes: [0x67, 0xf6, 0x80], is: 'gö€' },
  { encoding: 'shift_jis', bytes: [0x93, 0xfa], is: '日' },
  ...['cp949', 'ms949', 'windows-949', 'euc-kr'].map((encoding) => ({
    encoding,
    bytes: [0x8c, 0x63],
    is: '똠',
  })),
])('$bytes in $encoding becomes $is', async ({ encoding, bytes, is }) => {
  expect((await read(Buffer.from(bytes), { encoding, places: [1] })).bytes.toString()).toBe(is)
})

test.each([
  {
    what: 'bytes without a byte order mark',
    bytes: [0x61, 0, 0xff, 0xfe, 0x62, 0],
    encoding: undefined,
  },
  { what: 'half a byte order mark', bytes: [0xef, 0xbb], encoding: undefined },
  {
    what: 'a byte order mark with the encoding "bytes"',
    bytes: [0xff, 0xfe, 0x61, 0],
    encoding: 'bytes',
  },
  {
    what: 'a byte order mark of UTF-16 with the encoding UTF-8',
    bytes: [0xff, 0xfe, 0x61, 0],
    encoding: 'utf-8',
  },
])('$what: the input stays as it is', async ({ bytes, encoding }) => {
  const got = await read(Buffer.from(bytes), { encoding, places: [1] })
  expect([...got.bytes]).toEqual(bytes)
  expect(got.heard).toEqual([])
})

test('a chunk without a byte order mark is not copied', async () => {
  const chunk = Buffer.from('a\n')
  const taken: Uint8Array[] = []
  const input = (await loadInputDecoder(undefined))!(inputOf([chunk, chunk]))
  input.start({ chunk: (bytes) => taken.push(bytes), end: () => {} })
  expect(taken).toEqual([chunk, chunk])
  expect(taken.every((bytes) => bytes === chunk)).toBe(true)
})

test.each([
  { encoding: 'cp949', bad: [0x8c, 0x20] },
  { encoding: 'shift_jis', bad: [0x93, 0x20] },
  { encoding: 'gb18030', bad: [0xff] },
])('invalid $encoding ends the input and names its line', async ({ encoding, bad }) => {
  const bytes = Buffer.from([...Buffer.from('a\nb\n'), ...bad, ...Buffer.from('\nd\n')])
  const got = await read(bytes, { encoding, places: [3] })
  expect(got.bytes.toString()).toBe('a\nb\n')
  expect(String(got.cause)).toContain(`Line 3 is not valid ${encoding}`)
})

test('an unknown encoding gives null', async () => {
  expect(await loadInputDecoder('utf-7')).toBeNull()
})

async function read(
  bytes: Buffer,
  { encoding, places }: { encoding?: string | undefined; places: readonly number[] },
) {
  const ends = [...[...places].sort((a, b) => a - b), bytes.length]
  const chunks = ends.map((end, i) => bytes.subarray(ends[i - 1] ?? 0, end))
  const heard: string[] = []
  const taken: Uint8Array[] = []
  let isEnded = false
  let cause: unknown
  const decode = (await loadInputDecoder(encoding))!
  decode(inputOf(chunks), () => heard.push('UTF-16')).start({
    chunk: (piece) => taken.push(Buffer.from(piece)),
    end: (error) => {
      cause = error
      isEnded = true
    },
  })
  expect(isEnded).toBe(true)
  return { bytes: Buffer.concat(taken), heard, cause }
}

function inputOf(chunks: readonly Uint8Array[]): Input {
  return {
    isTerminal: false,
    start({ chunk, end }) {
      for (const each of chunks) chunk(each)
      end()
    },
    pause: () => {},
    resume: () => {},
  }
}
