import { expect, test } from 'vitest'
import type { BatchEntry } from '../../../../src/cli/tools/dump-log/entries.ts'
import { summarizeSegment } from '../../../../src/cli/tools/dump-log/segment-table.ts'

const createBatch = (codec: string, offset: number) =>
  ({
    kind: 'batch',
    header: { baseOffset: BigInt(offset), count: 1, isControl: codec === 'marker' },
    lastOffset: BigInt(offset),
    compression: codec === 'marker' ? 'none' : codec,
    size: 78,
    isValid: true,
  }) as BatchEntry

test.each([
  ['gzip marker gzip', 'gzip'],
  ['marker gzip marker', 'gzip'],
  ['marker none gzip', 'mixed'],
  ['gzip marker lz4', 'mixed'],
])('the folded batches "%s" have the compression %s', (folded, compression) => {
  const shown: string[] = Array(5).fill('none')
  const batches = [...shown, ...folded.split(' '), ...shown].map(createBatch)
  expect(summarizeSegment('0.log', batches).rows[5]).toMatchObject({ batches: 3, compression })
})
