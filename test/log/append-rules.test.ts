/** What a log accepts, when it starts a new segment, and where a read ends. */

import { expect, test } from 'vitest'
import { checkIncoming } from '../../src/log/check-incoming.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { ReadOptions } from '../../src/log/read.ts'
import { BatchScan } from '../../src/log/segments/batch-scan.ts'
import { append, appendMarker, batch, defaults, marker, topicId, world } from './support.ts'

const encode = (offset: number, at = 0) =>
  batch({ records: ['k=v'], baseOffset: BigInt(offset), at })
const encodeAll = (offsets: number[]) => Buffer.concat(offsets.map((offset) => encode(offset)))
const batchBytes = encode(0).length
const everything = { bytesMax: 9999, upTo: 99n, atLeastOneBatch: false }
const createLog = async (config: Partial<LogConfig> = {}) =>
  (await world()).logs.create('t', 0, topicId, { ...defaults, ...config })

test.each([
  ['No complete batch', encode(5).subarray(0, -1)],
  ['Unexpected offset', encodeAll([4, 5])],
  ['Unexpected offset', batch({ records: ['a=1', 'b=2'], baseOffset: 4n })],
  ['Out of order', encodeAll([5, 5])],
  ['Out of order', batch({ records: ['a=1'], baseOffset: 5n, lastOffsetDelta: -1 })],
])('a follower refuses fetched batches with "%s"', (message, bytes) => {
  expect(() => checkIncoming(bytes, 5n, 't-0')).toThrow(message)
})

test('a follower ignores a partial last batch', () => {
  const bytes = Buffer.concat([encode(5, 20), encode(7, 10), encode(8, 30)]).subarray(0, -1)
  expect(checkIncoming(bytes, 5n, 't-0')).toMatchObject({
    firstOffset: 5n,
    lastOffset: 7n,
    maxTimestamp: 20n,
  })
})

test.each<[string, Partial<LogConfig>, lastOffset: number, bases: number[]]>([
  ['has room', { segmentBytes: 3 * batchBytes, segmentMs: 20 }, 5, [0]],
  ['is full', { segmentBytes: 3 * batchBytes - 1 }, 5, [0, 2]],
  ['is old', { segmentMs: 19 }, 5, [0, 2]],
  ['is due for compaction', { cleanupPolicies: ['compact'], compactionLagMaxMs: 19 }, 5, [0, 2]],
  ['is not compacted', { compactionLagMaxMs: 19 }, 5, [0]],
  ['has a full index', { indexIntervalBytes: 0, segmentIndexBytes: 24 }, 5, [0, 2]],
  ['is too far back', {}, 2 ** 32, [0, 2 ** 32]],
])('an append finds its segment when the active one %s', async (_why, config, last, bases) => {
  const log = await createLog(config)
  for (const bytes of [encode(0, 0), encode(1, 10), encode(last, 20)]) log.appendAsFollower(bytes)
  expect([...log.store.segments].map(({ baseOffset }) => Number(baseOffset))).toEqual(bases)
})

test('a log refuses an oversized batch, an uncommitted start and any use once closed', async () => {
  const log = await createLog({ segmentBytes: batchBytes })
  expect(() => append(log, 'k=long')).toThrow('RECORD_LIST_TOO_LARGE')
  append(log, 'k=v')
  expect(() => log.advanceLogStartOffset(1n)).toThrow('high watermark')
  expect([9n, 1n, 0n].map((offset) => log.advanceHighWatermark(offset))).toEqual([
    true,
    false,
    false,
  ])
  for (const offset of [1n, 0n]) log.advanceLogStartOffset(offset)
  log.close()
  log.beginEpoch(7)
  expect(() => append(log, 'k=v')).toThrow('closed')
  expect(() => log.appendAsFollower(encode(1))).toThrow('closed')
  expect([log.logStartOffset, log.logEndOffset, log.epochs.latest]).toEqual([1n, 1n, 0])
})

test.each<[Partial<ReadOptions>, number[]]>([
  [{}, [1, 2, 3]],
  [{ upTo: 3n }, [1, 2]],
  [{ upTo: 1n }, []],
  [{ lastWanted: 2n }, [1, 2]],
  [{ bytesMax: 3 * batchBytes - 1 }, [1, 2]],
  [{ bytesMax: 1 }, []],
  [{ bytesMax: 1, atLeastOneBatch: true }, [1]],
])('a read with %o returns the batches %j', async (options, offsets) => {
  const log = await createLog()
  log.appendAsFollower(encodeAll([0, 1, 2, 3]))
  expect(Buffer.from(log.read(1n, { ...everything, ...options }).bytes)).toEqual(encodeAll(offsets))
})

test.each([-1, 1, 3 * batchBytes, 9999])(
  'a read ignores an index entry that points to byte %s',
  async (position) => {
    const log = await createLog()
    log.appendAsFollower(encodeAll([0, 1, 2, 3]))
    log.store.segments.active.offsetIndex.append(1, position)
    expect(Buffer.from(log.read(1n, everything).bytes)).toEqual(encodeAll([1, 2, 3]))
  },
)

test('a read lists exactly the aborted transactions that overlap it', async () => {
  const log = await createLog()
  for (const producerId of [1n, 2n, 3n]) {
    append(log, {
      records: ['k=v'],
      producerId,
      producerEpoch: 0,
      baseSequence: 0,
      transactional: true,
    })
  }
  log.roll()
  for (const producerId of [2n, 1n, 3n]) appendMarker(log, marker('ABORT', { producerId }))
  const listed = [0n, 1n, 2n, 3n, 4n, 5n, 6n].map((offset) => {
    const { bytes } = log.read(offset, { ...everything, lastWanted: offset })
    return log
      .abortedTransactions(offset, bytes, 6n)
      .map(({ producerId }) => producerId)
      .join()
  })
  expect(listed).toEqual(['1', '2,1', '2,1,3', '2,1,3', '1,3', '3', ''])
})

const first = { records: ['k=v'], producerId: 1n, producerEpoch: 1, baseSequence: 0 }

test.each([
  ['a damaged retry', batch(first).fill(0xff, 17, 21), 'CORRUPT_MESSAGE'],
  ['an older epoch', batch({ ...first, producerEpoch: 0 }), 'INVALID_PRODUCER_EPOCH'],
  ['a write outside its transaction', batch({ ...first, baseSequence: 1 }), 'INVALID_TXN_STATE'],
])('a leader neither appends nor acknowledges %s', async (_why, bytes, error) => {
  const log = await createLog()
  append(log, { ...first, transactional: true })
  const options = { leaderEpoch: 0, origin: 'client', now: 1_800_000_000_000 } as const
  expect(log.appendAsLeader(bytes, options)).toMatchObject({ ok: false, error })
  expect(log.logEndOffset).toBe(1n)
})

test('records with one timestamp get a new segment when the offset index is full', async () => {
  // 36 bytes hold four entries, and the first batch needs none.
  const log = await createLog({ indexIntervalBytes: 0, segmentIndexBytes: 36 })
  for (let count = 0; count < 6; count++) append(log, 'k=v')
  expect([...log.store.segments].map(({ baseOffset }) => baseOffset)).toEqual([0n, 5n])
})

test('a log keeps an empty segment, even if its indexes have no room', async () => {
  const log = await createLog({ segmentIndexBytes: 12 })
  log.roll()
  append(log, 'k=0')
  append(log, 'k=1')
  expect([...log.store.segments].map(({ baseOffset }) => baseOffset)).toEqual([0n, 1n])
})

test('a follower accepts a first batch that is too far from its empty segment', async () => {
  const log = await createLog()
  log.appendAsFollower(encode(2 ** 32))
  expect(log.store.segments.active.baseOffset).toBe(2n ** 32n)
})

test.each([-1, 3])('a read stops before a batch with the magic byte %s', async (magic) => {
  const log = await createLog()
  log.appendAsFollower(encodeAll([0, 1, 2]))
  log.store.segments.active.log.write(Buffer.of(magic), 2 * batchBytes + 16)
  expect(Buffer.from(log.read(0n, everything).bytes)).toEqual(encodeAll([0, 1]))
})

test('a scan of a file that has shrunk returns no batch a second time', async () => {
  const log = await createLog()
  log.appendAsFollower(encodeAll([0, 1]))
  const file = log.store.segments.active.log
  const options = { start: 0, end: 2 * batchBytes, whole: true, chunkBytes: batchBytes }
  const scan = new BatchScan(file, options)
  expect(scan.next()).toBe(true)
  file.truncate(batchBytes)
  expect([scan.next(), scan.end, scan.fault]).toEqual([false, batchBytes, expect.any(String)])
})

test.each([
  [true, 'fulfilled'],
  [false, 'rejected'],
])('a closed log only confirms a flush that is complete: %s', async (isFlushed, status) => {
  const log = await createLog()
  append(log, 'k=v')
  if (isFlushed) await log.flush()
  log.close()
  expect(await Promise.allSettled([log.flush()])).toMatchObject([{ status }])
})
