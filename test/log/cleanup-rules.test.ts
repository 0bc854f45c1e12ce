/** Which records compaction and retention may remove. */

import { expect, test } from 'vitest'
import { clean } from '../../src/log/cleaner/clean.ts'
import { cleanable, groupSegments, worthCleaning } from '../../src/log/cleaner/select.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { advanceLogStart, findExpiredEnd } from '../../src/log/retention.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { records } from '../../src/protocol/batch/reader.ts'
import type { SimDisk } from '../sim/disk.ts'
import {
  append,
  appendMarker,
  batch,
  contents,
  defaults,
  failDirectory,
  listeningLogger,
  marker,
  play,
  readAll,
  topicId,
  world,
} from './support.ts'

const batchBytes = batch({ records: ['k=v'] }).length

/** Each record gets a segment of its own. Their timestamps are 100, 200 and so on. */
async function createLog(config: Partial<LogConfig> = {}, records = ['k=0', 'k=1', 'k=2']) {
  const log = (await world()).logs.create('t', 0, topicId, defaults)
  for (const [index, record] of records.entries()) {
    append(log, { records: [record], at: 100 * (index + 1) })
    log.roll()
  }
  log.advanceHighWatermark(log.logEndOffset)
  log.config = { ...defaults, cleanupPolicies: ['compact'], deleteRetentionMs: 100, ...config }
  return log
}

const compact = (log: PartitionLog, now = 1000) =>
  clean(log, cleanable(log, undefined, now), { now, memoryBytes: 1024, seed: 1 })

test.each<[string, Partial<LogConfig>, bigint | undefined, [bigint, bigint, boolean]]>([
  ['a log without a checkpoint', {}, undefined, [0n, 3n, true]],
  ['a mostly clean log', {}, 2n, [2n, 3n, false]],
  ['a checkpoint beyond the end', {}, 4n, [0n, 3n, true]],
  ['a checkpoint before the start', {}, -1n, [0n, 3n, true]],
  ['young records', { compactionLagMinMs: 100 }, 0n, [0n, 1n, true]],
  ['young records that are clean', { compactionLagMinMs: 100 }, 2n, [2n, 2n, false]],
  ['overdue records', { compactionLagMaxMs: 49, dirtyRatioMin: 1 }, 1n, [1n, 3n, true]],
  ['records that are not due', { compactionLagMaxMs: 50, dirtyRatioMin: 1 }, 1n, [1n, 3n, false]],
])('the cleaner chooses its range for %s', async (_why, config, checkpoint, expected) => {
  const log = await createLog(config)
  const range = cleanable(log, checkpoint, 250)
  const isWorth = worthCleaning(range, log.config.dirtyRatioMin)
  expect([range.firstDirtyOffset, range.firstUncleanableOffset, isWorth]).toEqual(expected)
})

test.each([
  ['no limit', {}, [3]],
  ['the size', { segmentBytes: 2 * batchBytes }, [2, 1]],
  ['a size below one segment', { segmentBytes: 1 }, [1, 1, 1]],
  ['the offset index', { indexEntries: 2 }, [2, 1]],
  ['the time index', { timeIndexEntries: 2 }, [2, 1]],
  ['the offset range', { offsetsMax: 2n }, [2, 1]],
])('the cleaner merges segments up to %s', async (_why, limit, sizes) => {
  const segments = [...(await createLog()).store.segments].slice(0, 3)
  for (const { offsetIndex } of segments) offsetIndex.append(0, 0)
  const limits = {
    segmentBytes: 999,
    indexEntries: 9,
    timeIndexEntries: 9,
    offsetsMax: 9n,
    ...limit,
  }
  expect(groupSegments(segments, 3n, limits).map(({ length }) => length)).toEqual(sizes)
})

test.each<[string, (log: PartitionLog) => unknown]>([
  ['truncated', (log) => log.truncateTo(2n)],
  ['being moved', (log) => Object.assign(log, { copying: true })],
  ['no longer compacted', (log) => Object.assign(log, { config: defaults })],
])('a compaction is abandoned without a trace when its log is %s', async (_why, change) => {
  const log = await createLog()
  const hasOutput = () => log.store.context.disk.names(log.directory).join().includes('.cleaned')
  const work = compact(log)
  for (let step = work.next(); !step.done && !hasOutput(); step = work.next()) {
    if ('wait' in step.value) await step.value.wait
  }
  expect(hasOutput()).toBe(true)
  change(log)
  expect(await play(work)).toBeNull()
  expect(contents(log).slice(0, 2)).toEqual(['0 k=0', '1 k=1'])
  expect(hasOutput()).toBe(false)
})

test('compaction removes keyless records at once, and tombstones after a delay', async () => {
  const log = await createLog({}, ['=0', 'a=1', 'a=', 'b=3'])
  for (const now of [1000, 1099, 1100]) {
    await play(compact(log, now))
    expect(contents(log)).toEqual(now < 1100 ? ['2 a=', '3 b=3'] : ['3 b=3'])
  }
})

test('compaction keeps needed markers and the last batch of each producer', async () => {
  const log = await createLog({}, [])
  const send = (producerId: bigint, baseSequence: number, record: string) =>
    append(log, {
      records: [record],
      producerId,
      producerEpoch: 0,
      baseSequence,
      transactional: true,
    })
  send(1n, 0, 'a=committed')
  appendMarker(log, marker('COMMIT', { producerId: 1n }))
  send(1n, 1, 'a=aborted')
  send(1n, 2, 'b=aborted')
  appendMarker(log, marker('ABORT', { producerId: 1n }))
  send(2n, 0, 'c=replaced')
  appendMarker(log, marker('COMMIT', { producerId: 2n }))
  appendMarker(log, marker('ABORT', { producerId: 2n, producerEpoch: 1 }))
  append(log, 'c=plain')
  log.roll()
  log.advanceHighWatermark(log.logEndOffset)
  // The offset and record count of each batch.
  for (const [now, expected] of [
    [1000, '0:1 1:1 3:0 4:1 6:1 7:1 8:1'],
    [1099, '0:1 1:1 3:0 4:1 6:1 7:1 8:1'],
    [1100, '0:1 1:1 3:0 4:1 6:1 7:0 8:1'],
    [1199, '0:1 1:1 3:0 4:1 7:0 8:1'],
  ] as const) {
    await play(compact(log, now))
    const batches = readAll(log).map(
      (bytes) => `${bytes.readBigInt64BE()}:${bytes.readInt32BE(57)}`,
    )
    expect(batches.join(' '), `at ${now}`).toBe(expected)
  }
})

test.each<[string, Partial<LogConfig>, expiredEnd: bigint, start: bigint]>([
  ['no limits', { retentionMs: -1 }, 0n, 0n],
  ['a time limit', { retentionMs: 200 }, 1n, 1n],
  ['a time limit that all records exceed', { retentionMs: 0 }, 3n, 3n],
  ['a size limit', { retentionBytes: batchBytes + 1 }, 0n, 1n],
  ['a size limit of 0', { retentionBytes: 0 }, 0n, 3n],
  ['only compaction', { cleanupPolicies: ['compact'], retentionMs: 0 }, 0n, 0n],
])('retention moves the start of a log with %s', async (_why, config, expiredEnd, start) => {
  const log = await createLog({ cleanupPolicies: ['delete'], ...config })
  const logger = listeningLogger()
  expect(findExpiredEnd(log, 400, () => true)).toBe(expiredEnd)
  expect(findExpiredEnd(log, 400, () => false)).toBe(0n)
  Array.from(advanceLogStart(log, { now: 400, logger }))
  expect(log.logStartOffset).toBe(start)
  expect(logger.lines.join()).not.toContain('warn')
})

test.each<[string, Partial<LogConfig>]>([
  ['time', { retentionMs: 0 }],
  ['size', { retentionBytes: 0 }],
])('retention by %s keeps a segment that reaches past the high watermark', async (_, config) => {
  const log = await createLog({ cleanupPolicies: ['delete'], ...config })
  append(log, { records: ['replicated=3'], at: 100 })
  log.advanceHighWatermark(log.logEndOffset)
  append(log, { records: ['unreplicated=4'], at: 100 })
  log.roll()
  Array.from(advanceLogStart(log, { now: 400, logger: listeningLogger() }))
  expect([log.logStartOffset, log.highWatermark]).toEqual([3n, 4n])
})

test('an aborted transaction stays indexed until compaction finds no batch of it', async () => {
  const log = await createLog({}, [])
  const producer = { producerId: 1n, producerEpoch: 0, transactional: true }
  for (const [baseSequence, outcome] of (['ABORT', 'COMMIT'] as const).entries()) {
    append(log, { ...producer, baseSequence, records: ['k=v'] })
    appendMarker(log, marker(outcome, producer))
  }
  log.roll()
  log.advanceHighWatermark(log.logEndOffset)
  for (const expected of [[{ producerId: 1n, firstOffset: 0n, lastOffset: 1n }], []]) {
    await play(compact(log))
    expect([...log.store.segments.first.transactionIndex.all()]).toMatchObject(expected)
  }
})

test('a producer snapshot is deleted with its segment, and survives its compaction', async () => {
  const log = await createLog({}, [])
  for (const baseSequence of [0, 1, 2, 3]) {
    append(log, { records: ['k=v'], producerId: 1n, producerEpoch: 0, baseSequence })
    log.roll()
  }
  log.advanceHighWatermark(4n)
  expect(log.store.snapshots.offsets).toEqual([1n, 2n, 3n, 4n])
  log.advanceLogStartOffset(2n)
  log.dropSegments([...log.store.segments].slice(0, 2))
  expect(log.store.snapshots.offsets).toEqual([2n, 3n, 4n])
  await play(compact(log))
  expect(log.store.snapshots.offsets).toEqual([2n, 4n])
})

test.each([
  ['uncommitted records', false, 1n, 1n],
  ['an open transaction', true, 3n, 1n],
  ['the active segment', false, 3n, 3n],
])('the cleaner stops before %s', async (_why, transactional, highWatermark, end) => {
  const log = await createLog({ compactionLagMinMs: 1 }, ['k=0'])
  const producer = { producerId: 1n, producerEpoch: 0, transactional }
  for (const baseSequence of [0, 1]) {
    append(log, { ...producer, baseSequence, records: ['k=v'], at: 100 })
    log.roll()
  }
  log.advanceHighWatermark(highWatermark)
  expect(cleanable(log, undefined, 1000).firstUncleanableOffset).toBe(end)
})

test('compaction removes aborted transactions that span segments, and keeps them indexed', async () => {
  const log = await createLog({}, ['a=0'])
  const send = (producerId: bigint, baseSequence: number, record: string) =>
    append(log, {
      producerId,
      producerEpoch: 0,
      baseSequence,
      transactional: true,
      records: [record],
    })
  send(1n, 0, 'b=aborted')
  log.roll()
  send(1n, 1, 'a=aborted')
  send(2n, 0, 'a=aborted')
  log.roll()
  for (const producerId of [2n, 1n]) appendMarker(log, marker('ABORT', { producerId }))
  log.roll()
  log.advanceHighWatermark(log.logEndOffset)
  await play(compact(log))
  expect(contents(log).filter((text) => / [ab]=/.test(text))).toEqual(['0 a=0'])
  expect([...log.store.segments.first.transactionIndex.all()]).toMatchObject([
    { producerId: 2n, firstOffset: 3n, lastOffset: 4n },
    { producerId: 1n, firstOffset: 1n, lastOffset: 5n },
  ])
})

test.each([
  [false, 2],
  [true, 1],
])('an emptied batch only stays for a known producer (expired: %s)', async (isExpired, count) => {
  const log = await createLog({}, [])
  append(log, { records: ['k=0'], producerId: 1n, producerEpoch: 0, baseSequence: 0, at: 0 })
  append(log, { records: ['k=1'], at: 0 })
  log.roll()
  log.advanceHighWatermark(2n)
  log.producers.expire(1000, isExpired ? 1000 : 1001)
  await play(compact(log))
  expect(readAll(log)).toHaveLength(count)
})

const farApart = [5n, 7n, 2n ** 60n + 1n]

test.each([
  ['more than 2^53 ms apart', {}, farApart.slice(1)],
  ['set by the broker', { timestampType: 'LogAppendTime', maxTimestamp: 9n }, [9n, 9n]],
] as const)('a rewritten batch keeps timestamps that are %s', async (_why, fields, expected) => {
  const log = await createLog({}, [])
  const sent = [...'aab'].map((key, index) => {
    return { key: Buffer.from(key), value: Buffer.from('v'), timestamp: farApart[index]! }
  })
  log.appendAsFollower(encodeBatch({ baseTimestamp: 5n, ...fields }, sent))
  log.roll()
  log.advanceHighWatermark(3n)
  await play(compact(log))
  expect([...records(readAll(log)[0]!)].map(({ timestamp }) => timestamp)).toEqual(expected)
})

test('a compaction touches no file after its directory has failed', async () => {
  const log = await createLog()
  const disk = log.store.context.disk as SimDisk
  const work = compact(log)
  while (!disk.names(log.directory).join().includes('.cleaned')) {
    const step = work.next()
    if (!step.done && 'wait' in step.value) await step.value.wait
  }
  failDirectory(log)
  const { operations } = disk
  expect([await play(work), disk.operations]).toEqual([null, operations])
})

test('retention dates records without timestamps by their file, and skips a failed log', async () => {
  const log = await createLog({ cleanupPolicies: ['delete'], retentionMs: 100 }, [])
  log.appendAsFollower(batch({ records: ['k=v'], at: -1 }))
  log.store.context.disk.setModified(log.store.segments.first.log.path, 200)
  const findEnd = () => findExpiredEnd(log, 400, (timestamp) => timestamp === 200)
  expect(findEnd()).toBe(1n)
  failDirectory(log)
  expect(findEnd()).toBe(0n)
})
