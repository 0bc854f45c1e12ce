/** Which records compaction and retention may remove. */
import { expect, test } from 'vitest'
import { clean } from '../../src/log/cleaner/clean.ts'
import { cleanable, groupSegments, worthCleaning } from '../../src/log/cleaner/select.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { advanceLogStart, findExpiredEnd } from '../../src/log/retention.ts'
import {
  append,
  appendMarker,
  batch,
  contents,
  defaults,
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
