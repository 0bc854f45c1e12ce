import { expect, test } from 'vitest'
import type { BatchEntry } from '../../../../src/cli/tools/dump-log/entries.ts'
import {
  describeSegments,
  summarizeSegment,
} from '../../../../src/cli/tools/dump-log/segment-table.ts'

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
  expect(summarizeSegment('0.log', batches, 0n).rows[5]).toMatchObject({ batches: 3, compression })
})

test.each([
  { count: 10, logStart: 0n, said: undefined, why: 'nothing is deleted' },
  { count: 10, logStart: 4n, said: 'includes 4 deleted records', why: 'every offset has a record' },
  { count: 8, logStart: 4n, said: 'includes at least 2 deleted', why: 'compaction has left gaps' },
  { count: 3, logStart: 4n, said: 'may be deleted', why: 'all records may come after the start' },
  { count: 3, logStart: 10n, said: 'includes 3 deleted records', why: 'the batch lies before it' },
])('a batch of offsets 0 to 9 gets the note $said if $why', ({ count, logStart, said }) => {
  const batch = { ...createBatch('none', 9), header: { baseOffset: 0n, count } } as BatchEntry
  const segment = { ...summarizeSegment('0.log', [batch], logStart), isCutOff: false }
  expect(describeSegments([segment])[1]).toEqual(said && expect.stringContaining(said))
})
