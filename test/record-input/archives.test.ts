import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { parse } from './parse.ts'

test.each([[1 << 19], [1]])(
  'plain lines from a gzip file are blamed on gzip, in chunks of %i bytes',
  async (size) => {
    const parsed = await parse(gzipSync('a\nb\n'), { format: 'plain' }, { sizes: [size] })
    expect(parsed).toMatchObject({
      doubts: ['the input is compressed with gzip, but is read as text'],
      advice: 'Pipe it through gunzip first.',
    })
    expect(parsed.fault).toBe('Line 1 is not UTF-8')
  },
)

test("Kafka's tool stores plain lines from a gzip file, with the same warning", async () => {
  const parsed = await parse(gzipSync('a\nb\n'), { format: 'plain', replacesInvalidText: true })
  expect(parsed.advice).toBe('Pipe it through gunzip first.')
  expect(parsed.records).not.toEqual([])
})
