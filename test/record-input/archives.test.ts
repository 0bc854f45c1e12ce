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
    expect(parsed.records).not.toEqual([])
  },
)

test('plain lines in Latin-1 are blamed on their encoding', async () => {
  const { advice } = await parse(Buffer.from('Köln\n', 'latin1'), { format: 'plain' })
  expect(advice).toContain('--input-encoding windows-1252')
})
