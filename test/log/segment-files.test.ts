/** The indexes of a segment, and the lookups that use them. */
import { expect, test } from 'vitest'
import { BatchScan } from '../../src/log/segments/batch-scan.ts'
import { OffsetIndex } from '../../src/log/segments/offset-index.ts'
import { OpenFiles } from '../../src/log/segments/open-files.ts'
import { TimeIndex } from '../../src/log/segments/time-index.ts'
import { TransactionIndex } from '../../src/log/segments/transaction-index.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { SimDisk } from '../sim/disk.ts'
import { batch, defaults, topicId, world } from './support.ts'

const path = '/data/file'
const existing = { fresh: false }

function createFile(bytes: Uint8Array): OpenFiles {
  const disk = new SimDisk()
  disk.makeDirectory('/data')
  disk.writeFile(path, bytes)
  return new OpenFiles(disk)
}

const encodeWords = (words: number[]) => Buffer.from(Int32Array.from(words).buffer).swap32()

test.each([
  ['no entries', [], true],
  ['only offset 0', [0, 0], true],
  ['ascending entries', [1, 10, 2, 99], true],
  ['half an entry', [1, 10, 2], false],
  ['a negative offset', [-1, 10], false],
  ['trailing zeros', [1, 10, 0, 0], false],
  ['a position beyond the log', [1, 100], false],
])('an offset index with %s is checked', (_why, words, isValid) => {
  const index = new OffsetIndex(createFile(encodeWords(words)), path, existing)
  expect(index.fault(100) === null).toBe(isValid)
})

test.each([
  ['no entries', [], true],
  ['ascending entries', [0, 10, 0, 0, 20, 1], true],
  ['half an entry', [0, 10, 0, 0], false],
  ['a negative offset', [0, 10, -1], false],
  ['trailing zeros', [0, 10, 1, 0, 0, 0], false],
])('a time index with %s is checked', (_why, words, isValid) => {
  expect(new TimeIndex(createFile(encodeWords(words)), path, existing).fault() === null).toBe(
    isValid,
  )
})

const encodeAborted = (lastOffset: number) => Buffer.alloc(34).fill(lastOffset, 25, 26)

test.each([
  ['markers at both ends', Buffer.concat([10, 19].map(encodeAborted)), true],
  ['a marker before the segment', encodeAborted(9), false],
  ['a marker after the segment', encodeAborted(20), false],
  ['an unknown version', encodeAborted(10).fill(1, 1, 2), false],
  ['a partial entry', encodeAborted(10).subarray(0, 33), false],
])('a transaction index with %s is checked', (_why, bytes, isValid) => {
  const index = new TransactionIndex(createFile(bytes), path, existing)
  expect(index.fault(10n, 20n) === null).toBe(isValid)
})

test('a transaction index of an unknown version is not read', () => {
  const index = new TransactionIndex(createFile(Buffer.alloc(34, 1)), path, existing)
  expect(() => [...index.all()]).toThrow('version')
})

test('a fresh index ignores and replaces the file that has its name', () => {
  const files = createFile(Buffer.alloc(80, 1))
  expect(new TransactionIndex(files, path, { fresh: true }).count).toBe(0)
  const index = new OffsetIndex(files, path, { fresh: true })
  expect(index.count).toBe(0)
  index.append(1, 10)
  index.entries.save()
  expect(Buffer.from(files.disk.readFile(path))).toEqual(encodeWords([1, 10]))
})

test('large indexes ignore unordered entries and answer alike in memory and on disk', () => {
  const files = createFile(Buffer.alloc(0))
  const offsets = new OffsetIndex(files, path, existing)
  const times = new TimeIndex(files, `${path}.time`, existing)
  for (let offset = 1; offset <= 1200; offset++) {
    offsets.append(offset, offset * 10)
    offsets.append(offset, 1)
    times.append(BigInt(offset * 10), offset)
    times.append(BigInt(offset * 10), offset + 1)
    times.append(BigInt(offset * 10 + 1), offset - 1)
  }
  for (const last of [1200, 1200, 700, 700, 0]) {
    for (const index of [offsets, times]) index.truncateTo(last + 1)
    for (const offset of [1200, 0, 513, 1, 1100]) {
      expect(offsets.lookup(offset)).toBe(Math.min(offset, last) * 10)
      expect(times.lookup(BigInt(offset * 10 + 5))).toBe(Math.min(offset, last))
    }
    for (const { entries } of [offsets, times]) {
      entries.seal()
      expect(entries.file.size()).toBe(last * entries.entrySize)
    }
  }
})

test.each([
  ['a magic above 2', 16, 3],
  ['a negative magic', 16, 0xff],
  ['less than a header', 11, 20],
])('only a lenient scan accepts a batch with %s', (_why, position, value) => {
  const bytes = batch({ records: ['k=v'] }).fill(value, position, position + 1)
  for (const lenient of [false, true]) {
    const options = { start: 0, end: bytes.length, whole: true, lenient }
    expect(new BatchScan(createFile(bytes).file(path), options).next()).toBe(lenient)
  }
})

test('lookups by time agree with a linear search while the log shrinks at both ends', async () => {
  const config = { ...defaults, segmentBytes: 400, indexIntervalBytes: 100 }
  const log = (await world()).logs.create('t', 0, topicId, config)
  const times = Array.from({ length: 36 }, (_, offset) => BigInt(offset + ((offset * 7) % 17)))
  for (let offset = 0; offset < times.length; offset += 3) {
    const records = times
      .slice(offset, offset + 3)
      .map((timestamp) => ({ key: null, value: null, timestamp }))
    log.appendAsFollower(encodeBatch({ baseOffset: BigInt(offset), baseTimestamp: 0n }, records))
  }
  log.advanceHighWatermark(36n)
  const wanted = Array.from({ length: 55 }, (_, time) => BigInt(time))
  for (let start = 0; start < times.length; start++) {
    log.advanceLogStartOffset(BigInt(start))
    log.truncateTo(BigInt(times.length))
    const search = (from: bigint) =>
      times.findIndex((time, offset) => offset >= start && time >= from)
    const found = wanted.map((time) => Number(log.offsetForTimestamp(time)?.offset ?? -1))
    expect(found).toEqual(wanted.map(search))
    expect(log.offsetOfMaxTimestamp()?.timestamp).toBe(BigInt(Math.max(...times.map(Number))))
    times.length -= 3
  }
})
