/** How much of a log a start and a lookup by time read. The simulated disk counts it. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import type { File } from '../../src/host/disk.ts'
import { offsetName, offsetOf } from '../../src/log/directories/names.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, defaults, topicId, world } from './support.ts'

/** Counts the bytes that are read from each file. */
class ReadingDisk extends SimDisk {
  readonly bytes = new Map<string, number>()
  reads = 0

  override open(...args: Parameters<SimDisk['open']>): File {
    const [path] = args
    const file = super.open(...args)
    const read = file.read.bind(file)
    file.read = (into, position) => {
      const size = read(into, position)
      this.reads++
      this.bytes.set(path, (this.bytes.get(path) ?? 0) + size)
      return size
    }
    return file
  }

  /** The bytes read from the .log file of each segment, by base offset. */
  logs(): Map<number, number> {
    const found = new Map<number, number>()
    for (const [path, bytes] of this.bytes) {
      const base = offsetOf(path.slice(path.lastIndexOf('/') + 1), '.log')
      if (base !== null) found.set(Number(base), bytes)
    }
    return found
  }

  total(): number {
    return [...this.bytes.values()].reduce((sum, each) => sum + each, 0)
  }
}

const value = 'v'.repeat(1000)
const config: LogConfig = { ...defaults, segmentBytes: 100_000 }
const start = 1_800_000_000_000
/** The sizes of a read for the next batch and of a read in an index. */
const chunkBytes = 8192
const windowBytes = 4096

function fill(log: PartitionLog, { count, batch = 1 }: { count: number; batch?: number }): void {
  for (let sent = 0; sent < count; sent += batch) {
    const records = Array.from({ length: batch }, () => `k=${value}`)
    append(log, { records, at: start + Number(log.logEndOffset) })
  }
  log.advanceHighWatermark(log.logEndOffset)
}

test('a recovery reads nothing below the recovery point except the end of each segment', async () => {
  const { disk, logs, clock } = await world(new SimDisk(), { config: () => config })
  const log = logs.create('t', 0, topicId, config)
  fill(log, { count: 1000 })
  await log.flush()
  const { recoveryPoint } = log
  clock.advance(60_000)
  fill(log, { count: 250 })
  const sizes = new Map([...log.store.segments].map((each) => [Number(each.baseOffset), each.size]))
  const bases = [...sizes.keys()]
  const first = bases.findLast((base) => base <= recoveryPoint)!
  expect(recoveryPoint).toBeGreaterThan(900n)
  expect(bases.indexOf(first)).toBeGreaterThan(5)
  expect(bases.length - bases.indexOf(first)).toBeGreaterThan(2)

  const killed = new ReadingDisk(disk.afterKill().root)
  const { logs: again } = await world(killed, { config: () => config })
  expect(again.get('t', 0)!.logEndOffset).toBe(1250n)
  const read = killed.logs()
  for (const base of bases.filter((each) => each < first)) {
    expect(read.get(base)).toBeLessThanOrEqual(2 * chunkBytes)
  }
  // The following segments are read once.
  for (const base of bases.filter((each) => each >= first)) {
    expect(read.get(base)).toBe(sizes.get(base))
  }
})

test('a start after a clean stop reads the same amount of each segment, whatever its size', async () => {
  const totals: number[] = []
  for (const segmentBytes of [50_000, 1_000_000]) {
    const large = { ...config, segmentBytes }
    const { disk, logs } = await world(new SimDisk(), { config: () => large })
    const log = logs.create('t', 0, topicId, large)
    while (log.store.segments.count < 4) fill(log, { count: 40 })
    await logs.close({ brokerEpoch: 1n })
    const stopped = new ReadingDisk(disk.afterKill().root)
    const { logs: again } = await world(stopped, { config: () => large })
    expect(again.get('t', 0)!.logEndOffset).toBe(log.logEndOffset)
    for (const bytes of stopped.logs().values()) expect(bytes).toBeLessThanOrEqual(2 * chunkBytes)
    totals.push(stopped.total())
  }
  // A start reads the last entries of both indexes, and the batches after them.
  expect(totals[0]).toBeLessThanOrEqual(4 * (2 * chunkBytes + 4 * windowBytes))
  expect(totals[1]).toBeLessThanOrEqual(4 * (2 * chunkBytes + 4 * windowBytes))
})

test('a lookup by time is a binary search: for a hundred times the entries it needs seven more reads', async () => {
  const cost = async (count: number) => {
    // The index has an entry for every batch.
    const dense = { ...config, segmentBytes: 1 << 30, indexIntervalBytes: 1 }
    const { disk, logs } = await world(new SimDisk(), { config: () => dense })
    const log = logs.create('t', 0, topicId, dense)
    for (let i = 0; i < count; i++) append(log, { records: ['k=v'], at: start + i })
    log.advanceHighWatermark(log.logEndOffset)
    log.roll()
    append(log, { records: ['k=v'], at: start + count })
    await logs.close({ brokerEpoch: 1n })
    const stopped = new ReadingDisk(disk.afterKill().root)
    const { logs: again } = await world(stopped, { config: () => dense })
    const opened = again.get('t', 0)!
    const time = Math.floor(count / 3)
    stopped.reads = 0
    stopped.bytes.clear()
    expect(opened.offsetForTimestamp(BigInt(start + time))?.offset).toBe(BigInt(time))
    expect(stopped.bytes.get(`/data/t-0/${offsetName(0n)}.log`)).toBeLessThanOrEqual(2 * chunkBytes)
    return stopped.reads
  }
  const few = await cost(100)
  expect(await cost(10_000)).toBeLessThanOrEqual(few + 2 * 7)
})

test('high watermarks are written to replication-offset-checkpoint within its interval', async () => {
  const properties = { 'replica.high.watermark.checkpoint.interval.ms': '5000' }
  const { disk, logs, clock } = await world(new SimDisk(), { properties, config: () => config })
  const path = '/data/replication-offset-checkpoint'
  const said = () => (disk.stat(path) === null ? null : Buffer.from(disk.readFile(path)).toString())
  const [log, other] = [0, 1].map((partition) => logs.create('t', partition, topicId, config))
  fill(log!, { count: 3 })
  append(other!, 'k=not yet replicated')
  clock.advance(4999)
  expect(said()).toBeNull()
  clock.advance(1)
  await turns()
  expect(said()).toBe('0\n2\nt 0 3\nt 1 0\n')
  other!.advanceHighWatermark(1n)
  clock.advance(5000)
  await turns()
  expect(said()).toBe('0\n2\nt 0 3\nt 1 1\n')
  // After a kill, the log has this high watermark, although more records were appended.
  append(log!, 'k=more')
  const { logs: again } = await world(disk.afterKill(), { config: () => config })
  expect([again.get('t', 0)!.highWatermark, again.get('t', 0)!.logEndOffset]).toEqual([3n, 4n])
})

test('the broker serves clients while it syncs the high watermarks, and a new topic does not get an old one', async () => {
  const { disk, logs, clock } = await world(new SimDisk(), { config: () => config })
  const path = '/data/replication-offset-checkpoint'
  fill(logs.create('t', 0, topicId, config), { count: 3 })
  const synced = deferred<void>()
  disk.syncing = () => synced.promise
  clock.advance(5000)
  expect(disk.stat(path)).toBeNull()
  logs.delete('t', 0)
  logs.create('t', 0, topicId, config)
  synced.resolve()
  await turns()
  expect(disk.stat(path)).toBeNull()
  clock.advance(5000)
  await turns()
  expect(Buffer.from(disk.readFile(path)).toString()).toBe('0\n1\nt 0 0\n')
})

/** Runs all callbacks that do not wait for a timer. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await null
}
