/** What recovery keeps, reports as missing and sets aside, for files that are written here. */

import { expect, test } from 'vitest'
import { offsetName } from '../../src/log/directories/names.ts'
import { type LoadOptions, loadPartition } from '../../src/log/recovery/load.ts'
import { findMissingEnd } from '../../src/log/recovery/missing-records.ts'
import { setAsideBytesMax } from '../../src/log/recovery/set-aside.ts'
import { DamagedMetadata } from '../../src/log/segments/damage.ts'
import { batch, contents, defaults, topicId, world } from './support.ts'

const folder = '/data/t-0'
const at = (offset: number, records = ['k=v']) =>
  Buffer.from(batch({ records, baseOffset: BigInt(offset), partitionLeaderEpoch: 3 }))
const torn = (offset: number) => at(offset).subarray(0, -2)
const corrupt = (offset: number) => at(offset).fill(0xff, 17, 21)
const overlong = (offset: number) => at(offset).fill(1, 9, 10)

/** The batches of each file. `2.log` is the segment at offset 2. A number is an intact batch. */
type Files = Record<string, (number | Buffer)[]>

async function recover(files: Files, options: Partial<LoadOptions> = {}, epochs?: string) {
  const { disk, logs } = await world()
  const { context } = logs.create('other', 0, topicId, defaults).store
  disk.makeDirectory(folder)
  for (const [name, parts] of Object.entries(files)) {
    const bytes = Buffer.concat(parts.map((part) => (typeof part === 'number' ? at(part) : part)))
    disk.writeFile(`${folder}/${name.replace(/^\d+/, (base) => offsetName(BigInt(base)))}`, bytes)
  }
  if (epochs) disk.writeFile(`${folder}/leader-epoch-checkpoint`, Buffer.from(epochs))
  const log = loadPartition({
    ...{ context, folder, topic: 't', partition: 0, config: defaults, clean: false },
    ...{ recoveryPoint: null, logStartOffset: null, highWatermark: null, cleanedUpTo: null },
    ...options,
  })
  const missing = log.damage.missing.map(({ from, to, unless }) =>
    `${from}..${to ?? ''} ${unless ?? ''}`.trim(),
  )
  const listCopies = () =>
    disk
      .names('/data')
      .filter((name) => name.endsWith('-stray'))
      .flatMap((name) => disk.names(`/data/${name}`))
      .filter((name) => name.endsWith('.log'))
      .map((name) => Number.parseInt(name, 10))
      .sort()
  return { disk, log, missing, listCopies }
}

const compacted = { cleanedUpTo: 0n }
const flushed = (offset: bigint) => ({ recoveryPoint: offset, highWatermark: offset })
const skipping = { '0.log': [0, 3] }
/** An offset index entry that points into the middle of the first batch. */
const misplacedEntry = Buffer.from([0, 0, 0, 1, 0, 0, 0, 30])
const misindexed = { '0.log': [0, 1], '0.index': [misplacedEntry], '0.timeindex': [] }
const emptied = { '0.log': [], '0.timeindex': [Buffer.alloc(12).fill(1, 7, 8)] }
const apart = { '0.log': [0], '3.log': [3] }
const reverted = Buffer.from(batch({ records: [], baseOffset: 3n, lastOffsetDelta: 0 }))
const fromZero = { logStartOffset: 0n }
type Row = [why: string, Files, Partial<LoadOptions>, end: bigint, missing: string[], number[]?]

test.each<Row>([
  ['intact segments', { '0.log': [0], '1.log': [1] }, {}, 2n, []],
  ['a torn last write', { '0.log': [0, torn(1)] }, {}, 1n, []],
  ['a torn header', { '0.log': [0, at(1).subarray(0, 5)] }, {}, 1n, []],
  ['a torn flushed batch', { '0.log': [0, torn(1)] }, flushed(2n), 1n, ['1..2'], [1]],
  ['a torn older segment', { '0.log': [0, torn(1)], '2.log': [2] }, {}, 1n, ['1..'], [1, 2]],
  ['a bad checksum', { '0.log': [0], '1.log': [1, corrupt(2)], '3.log': [] }, {}, 2n, ['2..'], [2]],
  ['a bad length at the end', { '0.log': [0, overlong(1)] }, {}, 1n, ['1..'], [1]],
  ['a bad length in the middle', { '0.log': [0, overlong(1), 2] }, {}, 1n, ['1..'], [1]],
  ['a torn write before an old batch', { '0.log': [0, overlong(1), 0] }, {}, 1n, []],
  ['a torn write before a foreign batch', { '0.log': [0, overlong(1), 2 ** 32] }, {}, 1n, []],
  ['a repeated batch', { '0.log': [0, 1, 1] }, {}, 2n, ['2..'], [2]],
  ['an overlapping batch', { '0.log': [0, at(0, ['a=1', 'b=2'])] }, {}, 1n, ['1..'], [1]],
  ['an offset beyond the index range', { '0.log': [0, 2 ** 32] }, {}, 1n, ['1..'], [1]],
  ['a stale segment', { '0.log': [0, 1, 2], '1.log': [1] }, flushed(2n), 3n, []],
  ['skipped offsets', skipping, { highWatermark: 1n }, 4n, ['1..3 compacted']],
  ['skipped offsets below the start', skipping, { logStartOffset: 3n }, 4n, []],
  ['a compacted gap', skipping, compacted, 4n, []],
  ['a committed gap', skipping, { ...compacted, highWatermark: 3n }, 4n, []],
  ['an uncommitted gap', skipping, { ...compacted, highWatermark: 2n }, 4n, ['1..3 copied']],
  ['an older gap', { ...skipping, '4.log': [] }, { ...compacted, highWatermark: 2n }, 4n, []],
  ['a gap before a torn write', { '0.log': [0, 3, torn(4)] }, compacted, 4n, []],
  [
    'a gap before a lower offset',
    { '0.log': [0, 3, 2] },
    compacted,
    4n,
    ['1..3 copied', '4..'],
    [4],
  ],
  ['a lost unflushed segment', apart, {}, 1n, ['1..'], [3]],
  ['a lost flushed segment', apart, flushed(4n), 4n, ['1..3 compacted']],
  ['a lost, partly flushed segment', apart, flushed(2n), 4n, ['1..3 compacted']],
  ['a deleted segment', apart, { logStartOffset: 3n }, 4n, []],
  ['a segment that compaction removed', apart, compacted, 4n, []],
  ['an orphaned index', { ...apart, '1.timeindex': [] }, compacted, 4n, ['1..3']],
  ['an orphaned first index', { '0.timeindex': [], '3.log': [3] }, {}, 4n, ['0..3']],
  ['an orphaned last index', { '0.log': [0], '1.timeindex': [] }, {}, 1n, []],
  ['an index below the start', { ...apart, '1.timeindex': [] }, { logStartOffset: 3n }, 4n, []],
  ['a merged segment', { ...apart, '0.log': [0, 1], '1.timeindex': [] }, compacted, 4n, []],
  ['half a deletion', { ...apart, '1.timeindex': [], '1.log.deleted': [] }, compacted, 4n, []],
  ['half a swap', { ...apart, '1.timeindex': [], '0.log.swap': [0] }, compacted, 4n, []],
  ['flushed damage', { ...apart, '0.log': [0, corrupt(1)] }, flushed(4n), 4n, ['1..3']],
  ['a shortened flushed segment', { ...apart, '0.log': [0, torn(1)] }, flushed(4n), 4n, ['1..3']],
  [
    'deleted damage',
    { ...apart, '0.log': [torn(0)] },
    { ...flushed(4n), logStartOffset: 3n },
    4n,
    [],
  ],
  ['a wrong index entry', { ...misindexed, '2.log': [2] }, flushed(3n), 3n, []],
  ['a wrong index and a gap', { ...apart, ...misindexed }, flushed(4n), 4n, ['2..3 compacted']],
  ['an emptied segment', { ...apart, ...emptied }, { ...flushed(4n), ...compacted }, 4n, ['0..3']],
  ['an empty cleaned segment', { ...apart, '0.log': [] }, { ...flushed(4n), ...compacted }, 4n, []],
  ['a torn write before another one', { '0.log': [0, overlong(1), torn(2)] }, {}, 1n, []],
  ['a lost first segment', { '3.log': [3] }, fromZero, 4n, ['0..3 wrong-checkpoint']],
  ['a first segment with an index', { '0.timeindex': [], '3.log': [3] }, fromZero, 4n, ['0..3']],
  [
    'a lost first segment and a later one',
    { '3.log': [3], '4.timeindex': [], '6.log': [6] },
    { ...fromZero, ...compacted },
    7n,
    ['0..3 wrong-checkpoint', '4..6'],
  ],
  ['a reverted range', { ...apart, '3.log': [reverted] }, flushed(4n), 4n, []],
  ['a gap before an empty segment', { ...apart, '3.log': [] }, flushed(3n), 3n, ['1..3 compacted']],
  ['a lost end', { '0.log': [0] }, flushed(3n), 1n, ['1..3']],
  ['a gap and a lost end', skipping, flushed(6n), 4n, ['1..3 compacted', '4..6']],
  ['an end before the start', { '0.log': [0] }, { logStartOffset: 5n }, 5n, ['0..1'], [0]],
  ['damage after a clean stop', { '0.log': [0, corrupt(1)] }, { clean: true }, 1n, ['1..'], [1]],
])('recovery accounts for %s', async (_why, files, options, end, missing, copies = []) => {
  const found = await recover(files, options)
  expect([found.log.logEndOffset, found.missing, found.listCopies()]).toEqual([
    end,
    missing,
    copies,
  ])
  expect(found.log.damage.keptCopy !== null).toBe(copies.length > 0)
})

test.each<[string, Files, Partial<LoadOptions>]>([
  ['skips flushed offsets', skipping, { flushedTo: 2n }],
  ['lacks a flushed segment', apart, { flushedTo: 2n }],
  ['has a torn flushed batch', { '0.log': [0, torn(1)] }, { flushedTo: 2n }],
  ['is torn after a clean stop', { '0.log': [0, torn(1)] }, { clean: true }],
])('recovery refuses a metadata log that %s', async (_why, files, options) => {
  const topic = '__cluster_metadata'
  await expect(recover(files, { topic, ...options })).rejects.toThrow(DamagedMetadata)
  await recover(files, { topic, flushedTo: 1n })
})

test('a log whose records were all deleted needs no file of epochs', async () => {
  const { log } = await recover({ '0.log': [0, 1] }, { clean: true, logStartOffset: 2n })
  expect(log.damage.repairs).not.toContain('leader-epoch-checkpoint')
})

test.each([
  ['right', '0\n1\n3 0\n', false],
  ['missing', undefined, true],
  ['wrong', '0\n1\n2 0\n', true],
  ['of another version', '1\n1\n3 0\n', true],
  ['miscounted', '0\n2\n3 0\n', true],
  ['malformed', '0\n1\n3 x\n', true],
])('a log has the epochs of its batches if their file is %s', async (_why, text, isRepaired) => {
  for (const options of [{ clean: true }, flushed(2n)]) {
    const { log } = await recover({ '0.log': [0, 1], '2.log': [] }, options, text)
    expect(log.epochs.all()).toEqual([{ epoch: 3, startOffset: 0n }])
    expect(log.damage.repairs.includes('leader-epoch-checkpoint')).toBe(isRepaired)
    expect(log.damage.repairs.some((name) => name.includes('indexes'))).toBe('clean' in options)
  }
})

test.each([
  [5n, 5n, null],
  [7n, 6n, [7n, 'recovery', undefined]],
  [6n, 7n, [7n, 'replication', undefined]],
  [7n, 5n, [7n, 'recovery', 'wrong-checkpoint']],
  [null, 7n, [7n, 'replication', 'wrong-checkpoint']],
])(
  'it takes both checkpoints to prove a lost end: %s, %s',
  (recoveryPoint, highWatermark, expected) => {
    const missing = findMissingEnd(5n, { recoveryPoint, highWatermark })
    expect(missing && [missing.to, missing.reason.split('-')[0], missing.unless]).toEqual(expected)
  },
)

test.each([
  [0n, [0, 3]],
  [2n, [1, 3]],
  [3n, [3]],
  [4n, []],
])('setting aside offset %s copies its batch and all later ones', async (offset, copies) => {
  const { log, listCopies } = await recover({ '0.log': [0, at(1, ['a=1', 'b=2'])], '3.log': [3] })
  expect(log.setAside(offset)).toEqual(copies.length ? expect.stringContaining(' are in ') : null)
  expect(listCopies()).toEqual(copies)
  expect(contents(log)).toHaveLength(4)
})

test.each([true, false])('loading an empty log keeps no file open (clean: %s)', async (clean) => {
  const countOpen = async (files: Files) => {
    const { log } = await recover(files, { clean })
    const pool = log.store.context.files
    const before = pool.openCount
    log.close()
    return before - pool.openCount
  }
  expect(await countOpen({ '0.log': [] })).toBe(0)
  expect(await countOpen({ '0.log': [0] })).toBeGreaterThan(0)
})

test.each([
  ['before an unfinished segment is completed', '3.log.cleaned', ['0', '2', '3']],
  ['of an unfinished segment is dropped', '1.index.cleaned', ['0', '1', '2', '3']],
])('a swap %s, and other segments stay', async (_why, unfinished, offsets) => {
  const files = { '0.log': [0], '1.log': [1, 2], '1.log.swap': [2], '3.log': [3] }
  const { log } = await recover({ ...files, [unfinished]: [] }, compacted)
  expect(contents(log)).toEqual(offsets.map((offset) => `${offset} k=v`))
})

test.each<[string, Partial<LoadOptions>, string]>([
  ['whose records are all deleted', { logStartOffset: 2n, clean: true }, '0\n1\n3 2\n'],
  ['with an outdated .txnindex checksum', { abortedChecksums: { 0: 1 } }, '0\n1\n3 0\n'],
])('recovery reports no repair of a log %s', async (_why, options, epochs) => {
  const files = { '0.log': [0, 1], '2.log': [] }
  const { log } = await recover(files, { ...flushed(2n), ...options }, epochs)
  expect(log.damage.repairs.filter((name) => !name.includes('indexes'))).toEqual([])
})

test.each([
  [at(0).length * 2 + 1, 'the bytes that were cut are in', [0, 0, 1]],
  [at(0).length - 1, 'only the start of', [0, 0]],
  [0, "aren't kept, because /data already keeps", [0]],
])('setting aside with %s bytes left says "%s"', async (roomBytes, message, copies) => {
  const { disk, log, listCopies } = await recover({ '0.log': [0], '1.log': [1] })
  const earlier = `/data/u-0.${'0'.repeat(32)}-stray`
  const copy = `${earlier}/${offsetName(0n)}.log`
  disk.makeDirectory(earlier)
  for (const path of [`${earlier}/set-aside`, copy]) disk.writeFile(path, new Uint8Array(0))
  const stat = disk.stat.bind(disk)
  disk.stat = (path) =>
    path === copy ? { ...stat(path)!, size: setAsideBytesMax - roomBytes } : stat(path)
  expect(log.setAside(0n)).toContain(message)
  expect(listCopies()).toEqual(copies)
})

test('setting aside leaves no partial copy on a full disk, and fails on a broken one', async () => {
  const { disk, log, listCopies } = await recover({ '0.log': [0], '1.log': [1] })
  const refuseSecond = (code: string) => {
    disk.faults.refuse = ({ kind, path }) =>
      kind === 'write' && path.endsWith('1.log') ? code : null
  }
  refuseSecond('ENOSPC')
  expect(log.setAside(0n)).toContain("aren't kept, because the disk is full")
  expect([listCopies(), log.offline]).toEqual([[], false])
  refuseSecond('EIO')
  expect(() => log.setAside(0n)).toThrow('EIO')
  expect(log.offline).toBe(true)
})
