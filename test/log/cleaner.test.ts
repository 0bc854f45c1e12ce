/** The cleaner at its limits: a small map of keys, a throttle, and a log with compact,delete. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { BrokerConfigs } from '../../src/protocol/configs/effective.ts'
import { SimDisk } from '../sim/disk.ts'
import {
  append,
  contents,
  defaults,
  listeningLogger,
  topicId,
  type World,
  type WorldOptions,
  world,
} from './support.ts'

const config: LogConfig = {
  ...defaults,
  segmentBytes: 20_000,
  cleanupPolicies: ['compact'],
  dirtyRatioMin: 0.01,
}
const otherId = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** The smallest possible map, with room for 768 keys. */
const smallMap = { 'log.cleaner.dedupe.buffer.size': '1024' }

interface Cleaning extends World {
  readonly log: PartitionLog
  readonly lines: string[]
  readonly later: (ms: number) => Promise<void>
  /** Advances the clock in small steps until a matching line is logged. */
  readonly until: (said: RegExp, times?: number) => Promise<void>
}

async function cleaning(
  properties: WorldOptions['properties'],
  topic: LogConfig = config,
): Promise<Cleaning> {
  const logger = listeningLogger()
  const opened = await world(new SimDisk(), {
    properties: { 'log.cleaner.backoff.ms': '1000', ...properties },
    config: () => topic,
    logger,
  })
  const { lines } = logger
  const later = async (ms: number) => {
    opened.clock.advance(ms)
    for (let turn = 0; turn < 5; turn++) await null
  }
  const until = async (said: RegExp, times = 1) => {
    for (let i = 0; i < 100_000; i++) {
      if (lines.filter((line) => said.test(line)).length >= times) return
      await later(10)
    }
    throw new Error(`no line matches ${said}:\n${lines.join('\n')}`)
  }
  return { ...opened, log: opened.logs.create('t', 0, topicId, topic), lines, until, later }
}

/** Appends batches of 50 records. The keys take turns, and each value is the record's offset. */
function fill(log: PartitionLog, { keys, count }: { keys: number; count: number }): void {
  for (let sent = 0; sent < count; sent += 50) {
    const offsets = Array.from({ length: 50 }, (_, i) => Number(log.logEndOffset) + i)
    append(log, { records: offsets.map((offset) => `k${offset % keys}=${offset}`) })
  }
  log.advanceHighWatermark(log.logEndOffset)
}

/** The expected records: the last one of each key before the active segment, and all after it. */
function compacted(log: PartitionLog, keys: number): string[] {
  const end = Number(log.store.segments.active.baseOffset)
  const offsets = Array.from({ length: Number(log.logEndOffset) }, (_, offset) => offset)
  return offsets
    .filter((offset) => offset >= end || offset + keys >= end)
    .map((offset) => `${offset} k${offset % keys}=${offset}`)
}

test('the cleaner compacts a log in several rounds if its keys do not fit into the map', async () => {
  const { log, until, lines } = await cleaning(smallMap)
  fill(log, { keys: 2000, count: 6000 })
  const end = log.store.segments.active.baseOffset
  // Each round handles 768 keys.
  const rounds = Math.ceil(Number(end) / 768)
  expect(rounds).toBeGreaterThan(5)
  await until(/compacted t-0 up to/, rounds)
  expect(lines.at(-1)).toContain(`up to offset ${end}`)
  expect(contents(log)).toEqual(compacted(log, 2000))
})

test('a round stops when the map is full, and the next one continues there', async () => {
  const { log, disk, logs, until, lines } = await cleaning(smallMap)
  fill(log, { keys: 2000, count: 3000 })
  await until(/compacted t-0 up to/)
  const [, upTo] = /up to offset (\d+)/.exec(lines.at(-1)!)!
  // The round ends after a whole batch of 50 records.
  expect(upTo).toBe('750')
  expect(Buffer.from(disk.readFile('/data/cleaner-offset-checkpoint')).toString()).toBe(
    '0\n1\nt 0 750\n',
  )
  await until(/compacted t-0 up to/, 2)
  expect(/up to offset (\d+)/.exec(lines.at(-1)!)![1]).toBe('1500')
  await logs.close({ brokerEpoch: 1n })
})

test('a log with a batch of more keys than the map is reported once and skipped, and other logs are compacted', async () => {
  const { logs, log, until, later, lines } = await cleaning(smallMap)
  const keys = Array.from({ length: 800 }, (_, i) => `k${i}=${i}`)
  for (let i = 0; i < 4; i++) append(log, { records: keys })
  log.advanceHighWatermark(log.logEndOffset)
  const other = logs.create('u', 0, topicId, config)
  fill(other, { keys: 10, count: 3000 })
  const before = contents(log)
  await until(/compacted u-0/)
  // The cleaner does not retry with the same map.
  for (let i = 0; i < 100; i++) await later(100)
  const errors = lines.filter((line) => line.startsWith('error'))
  expect(errors).toHaveLength(1)
  expect(errors[0]).toContain(
    'cannot compact t-0: a single batch has too many keys for log.cleaner.dedupe.buffer.size',
  )
  expect(contents(log)).toEqual(before)
  expect(contents(other)).toEqual(compacted(other, 10))
  logs.settings = new BrokerConfigs({
    fixed: new Map([['log.cleaner.backoff.ms', '1000']]),
  })
  await until(/compacted t-0/)
  expect(contents(log)).toHaveLength(2 * 800)
})

test('a new topic is compacted even if a deleted topic with its name was damaged', async () => {
  const { log, logs, disk, until } = await cleaning({})
  fill(log, { keys: 10, count: 3000 })
  const { path } = log.store.segments.first.log
  disk.writeFile(path, Buffer.from(disk.readFile(path)).fill(0, 100, 200))
  await until(/cannot compact t-0/)
  logs.delete('t', 0)
  const anew = logs.create('t', 0, otherId, config)
  fill(anew, { keys: 10, count: 3000 })
  await until(/compacted t-0/)
  expect(contents(anew)).toEqual(compacted(anew, 10))
})

test('each cleaner round applies retention.ms to topics with compact,delete', async () => {
  const both: LogConfig = {
    ...config,
    cleanupPolicies: ['compact', 'delete'],
    retentionMs: 60_000,
  }
  const { log, logs, until } = await cleaning({}, both)
  const onlyDeleted = logs.create('u', 0, otherId, { ...both, cleanupPolicies: ['delete'] })
  for (const each of [log, onlyDeleted]) fill(each, { keys: 10, count: 3000 })
  // The cleaner does this after a minute, although log.retention.check.interval.ms is five minutes.
  await until(/t-0 now begins at offset 3000: retention.ms is exceeded/)
  expect(log.logStartOffset).toBe(3000n)
  expect(onlyDeleted.logStartOffset).toBe(0n)
})

test('the cleaner reads and writes at most log.cleaner.io.max.bytes.per.second', async () => {
  const bytesPerSecond = 10_000
  const { log, until, lines } = await cleaning({
    'log.cleaner.io.max.bytes.per.second': String(bytesPerSecond),
  })
  fill(log, { keys: 500, count: 10_000 })
  let dirtyBytes = 0
  for (const segment of log.store.segments) dirtyBytes += segment.size
  dirtyBytes -= log.store.segments.active.size
  await until(/compacted t-0/)
  const { bytesBefore, bytesAfter, ms } = JSON.parse(/\{.*\}/.exec(lines.at(-1)!)![0])
  expect(bytesBefore).toBe(dirtyBytes)
  // The log is read twice, once for the map and once to copy it. There is no wait after the last
  // part.
  const dueMs = ((2 * bytesBefore + bytesAfter) / bytesPerSecond) * 1000
  const lastMs = ((config.segmentBytes * 2) / bytesPerSecond) * 1000
  expect(ms).toBeGreaterThan(dueMs - lastMs)
  expect(ms).toBeLessThan(dueMs + 100)
})

test('a log with timestamps in the future, which retention.ms cannot delete, is reported once', async () => {
  const { logs, clock, lines } = await cleaning({}, { ...config, cleanupPolicies: ['delete'] })
  const log = logs.get('t', 0)!
  const value = 'v'.repeat(15_000)
  for (const hours of [0.9, 0, 0]) {
    append(log, { records: [`k=${value}`], at: clock.now() + hours * 3_600_000 })
  }
  log.advanceHighWatermark(log.logEndOffset)
  for (const _ of [1, 2]) logs.applyRetention()
  expect(lines.filter((line) => line.includes('timestamps in the future'))).toHaveLength(1)
  clock.advance(3_600_000)
  logs.applyRetention()
  expect(lines.filter((line) => line.includes('timestamps in the future'))).toHaveLength(1)
})

test('the cleaner finishes a sync before it stops, but does not wait for the throttle', async () => {
  const slow = { 'log.cleaner.io.max.bytes.per.second': '100' }
  const { log, logs, disk, later } = await cleaning(slow)
  fill(log, { keys: 10, count: 3000 })
  const synced = deferred<void>()
  disk.syncing = () => synced.promise
  await later(1000)
  await later(1000)
  expect(log.compacting).toBe(true)
  const stopped = logs.close({ brokerEpoch: 1n })
  disk.syncing = null
  synced.resolve()
  await stopped
  expect(log.compacting).toBe(false)
})

test('compact,delete deletes old segments, and keeps the last record of each key in the others', async () => {
  const both: LogConfig = {
    ...config,
    cleanupPolicies: ['compact', 'delete'],
    retentionMs: 3_600_000,
    segmentBytes: 4000,
  }
  const { log, logs, clock, until } = await cleaning({}, both)
  const at = clock.now()
  const sent: string[] = []
  const send = (key: string, time: number) => {
    const offset = log.logEndOffset
    append(log, { records: [`${key}=${offset}`], at: time })
    sent.push(`${offset} ${key}=${offset}`)
  }
  for (let i = 0; i < 200; i++) send(`old${i % 5}`, at - 7_200_000)
  for (let i = 0; i < 200; i++) send(`new${i % 5}`, at)
  log.advanceHighWatermark(log.logEndOffset)
  await until(/compacted t-0/)
  // Compaction keeps the last record of a key, however old it is.
  expect(contents(log).filter((text) => text.includes(' old'))).toEqual(sent.slice(195, 200))
  logs.applyRetention()
  const left = contents(log)
  const start = Number(log.logStartOffset)
  expect(start).toBeGreaterThan(0)
  // Retention deletes whole segments, so an old record stays in a segment with newer ones.
  const bases = [...log.store.segments].map(({ baseOffset }) => Number(baseOffset))
  expect(bases[0]).toBe(start)
  expect(left.every((text) => Number(text.split(' ')[0]) >= start)).toBe(true)
  expect(left.slice(-5)).toEqual(sent.slice(395))
  // The cleaner continues after the new log start.
  for (let i = 0; i < 200; i++) send(`new${i % 5}`, at)
  log.advanceHighWatermark(log.logEndOffset)
  await until(/compacted t-0/, 2)
  const end = Number(log.store.segments.active.baseOffset)
  expect(
    contents(log).filter(
      (text) => Number(text.split(' ')[0]) >= 400 && Number(text.split(' ')[0]) < end,
    ),
  ).toEqual(sent.slice(end - 5, end))
})
