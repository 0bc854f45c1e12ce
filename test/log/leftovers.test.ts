/** Files of interrupted operations at a start, and the order of writes that makes them safe. */
import { describe, expect, test } from 'vitest'
import { offsetName } from '../../src/log/directories/names.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import { segmentsPerTurnMax } from '../../src/log/maintenance.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { SimClock } from '../sim/clock.ts'
import { SimDisk } from '../sim/disk.ts'
import {
  append,
  batch,
  contents,
  defaults,
  listeningLogger,
  readAll,
  topicId,
  world,
} from './support.ts'

const config: LogConfig = { ...defaults, segmentBytes: 300, indexIntervalBytes: 60 }
const options = { config: () => config }
const folder = '/data/t-0'
const name = (base: number, suffix: string) => offsetName(BigInt(base)) + suffix

/** Eight records in two segments, at 0 and 4. */
async function written(): Promise<SimDisk> {
  const { disk, logs } = await world(new SimDisk(), options)
  const log = logs.create('t', 0, topicId, config)
  for (let i = 0; i < 8; i++) append(log, `k=${i}`)
  await logs.close({ brokerEpoch: 1n })
  return disk.afterKill()
}

const suffixes = ['.log', '.index', '.timeindex']

function copy(disk: SimDisk, base: number, suffix: string): void {
  for (const each of suffixes) {
    const path = `${folder}/${name(base, each)}`
    disk.writeFile(path + suffix, disk.readFile(path))
  }
}

/** One entry of a `.txnindex`. */
function aborted(producerId: bigint, firstOffset: bigint, lastOffset: bigint): Buffer {
  const bytes = Buffer.alloc(34)
  for (const [index, value] of [producerId, firstOffset, lastOffset, lastOffset + 1n].entries()) {
    bytes.writeBigInt64BE(value, 2 + 8 * index)
  }
  return bytes
}

const text = (log: PartitionLog) => contents(log).join(' ')
const all = '0 k=0 1 k=1 2 k=2 3 k=3 4 k=4 5 k=5 6 k=6 7 k=7'

describe('a start finds the file', () => {
  test.each<{ what: string; leave: (disk: SimDisk) => void; finds?: string; says: RegExp }>([
    {
      what: '.cleaned: removed',
      leave: (disk) => copy(disk, 0, '.cleaned'),
      says: /deleted files left over from an earlier shutdown/,
    },
    {
      what: '.deleted: removed',
      leave: (disk) => copy(disk, 0, '.deleted'),
      says: /deleted files left over from an earlier shutdown/,
    },
    {
      what: 'the .tmp of a checkpoint: removed',
      leave: (disk) => disk.writeFile(`${folder}/leader-epoch-checkpoint.tmp`, Buffer.from('0\n')),
      says: /deleted files left over from an earlier shutdown.*leader-epoch-checkpoint\.tmp/,
    },
    {
      what: '.swap: replaces its segment',
      leave(disk) {
        copy(disk, 0, '.swap')
        for (const each of suffixes) disk.remove(`${folder}/${name(0, each)}`)
      },
      says: /finished the swap of a cleaned segment.*0+\.log\.swap/,
    },
    {
      what: '.swap of two segments: replaces both',
      leave(disk) {
        const logs = [0, 4].map((base) => disk.readFile(`${folder}/${name(base, '.log')}`))
        disk.writeFile(`${folder}/${name(0, '.log.swap')}`, Buffer.concat(logs))
        disk.writeFile(`${folder}/${name(0, '.index.swap')}`, new Uint8Array(0))
        disk.writeFile(
          `${folder}/${name(0, '.timeindex.swap')}`,
          disk.readFile(`${folder}/${name(0, '.timeindex')}`),
        )
      },
      says: /finished the swap of a cleaned segment/,
    },
    {
      what: '.swap at or after a .cleaned: both removed, because the compaction was not complete',
      leave(disk) {
        copy(disk, 0, '.swap')
        disk.writeFile(`${folder}/${name(0, '.log.swap')}`, new Uint8Array(0))
        copy(disk, 0, '.cleaned')
      },
      says: /deleted files left over from an earlier shutdown.*\.swap/,
    },
    {
      what: 'an index without its log: removed',
      leave: (disk) => disk.writeFile(`${folder}/${name(2, '.index')}`, Buffer.alloc(8)),
      says: /deleted files left over from an earlier shutdown.*0+2\.index/,
    },
  ])('$what', async ({ leave, says }) => {
    const disk = await written()
    leave(disk)
    const logger = listeningLogger()
    const { logs } = await world(disk, { ...options, logger })
    expect(text(logs.get('t', 0)!)).toBe(all)
    expect(logger.lines.join('\n')).toMatch(says)
    const left = disk.names(folder).filter((each) => /\.(swap|cleaned|deleted|tmp)$/.test(each))
    expect(left).toEqual([])
  })

  // Apache Kafka may leave these files. Its cleaner writes no .txnindex without aborted
  // transactions, and the old .txnindex exists until the old segment is renamed to .deleted.
  test('.swap of a segment with a .txnindex: removes the old .txnindex', async () => {
    const disk = await written()
    const old = `${folder}/${name(0, '.txnindex')}`
    disk.writeFile(old, aborted(7n, 1n, 2n))
    copy(disk, 0, '.swap')
    const { logs } = await world(disk, options)
    const log = logs.get('t', 0)!
    expect(text(log)).toBe(all)
    expect(disk.stat(old)).toBeNull()
    expect(log.abortedTransactions(0n, Buffer.concat(readAll(log)), 8n)).toEqual([])
    await logs.close({ brokerEpoch: 1n })
    expect(disk.names(folder).filter((each) => each.endsWith('.swap'))).toEqual([])
  })

  test('.txnindex with its own .swap: uses that of the .swap', async () => {
    const disk = await written()
    copy(disk, 0, '.swap')
    disk.writeFile(`${folder}/${name(0, '.txnindex')}`, aborted(7n, 0n, 1n))
    disk.writeFile(`${folder}/${name(0, '.txnindex.swap')}`, aborted(8n, 1n, 2n))
    const { logs } = await world(disk, options)
    const log = logs.get('t', 0)!
    const found = log.abortedTransactions(0n, Buffer.concat(readAll(log)), 8n)
    expect(found.map(({ producerId }) => producerId)).toEqual([8n])
  })

  test('notes.tmp of a user: kept, and not a sign of incomplete work', async () => {
    const disk = await written()
    const others = ['notes.txt', 'notes.tmp', 'mine.deleted', '.vim.swap', 'x.cleaned']
    for (const each of others) disk.writeFile(`${folder}/${each}`, Buffer.from('mine'))
    copy(disk, 0, '.swap')
    disk.writeFile('/data/notes.txt', Buffer.from('mine'))
    const { logs } = await world(disk, options)
    expect(text(logs.get('t', 0)!)).toBe(all)
    expect(disk.names(folder)).toEqual(expect.arrayContaining(others))
    expect(disk.names(folder)).not.toContain(name(0, '.log.swap'))
    expect(disk.names('/data')).toContain('notes.txt')
  })
})

describe('a start finds the folder', () => {
  const hex = 'ab'.repeat(16)

  test('-delete: removed after file.delete.delay.ms', async () => {
    const disk = await written()
    const path = `/data/t-0.${hex}-delete`
    disk.rename(folder, path)
    const { logs, clock } = await world(disk, options)
    expect(logs.get('t', 0)).toBeUndefined()
    clock.advance(config.fileDeleteDelayMs - 1)
    expect(disk.stat(path)).not.toBeNull()
    clock.advance(1)
    await new Promise((resolve) => setImmediate(resolve))
    expect(disk.stat(path)).toBeNull()
  })

  test('-stray: logged and kept', async () => {
    const disk = await written()
    const path = `/data/t-0.${hex}-stray`
    disk.rename(folder, path)
    const logger = listeningLogger()
    const { logs, clock } = await world(disk, { ...options, logger })
    clock.advance(10 * config.fileDeleteDelayMs)
    expect(logs.get('t', 0)).toBeUndefined()
    expect(disk.names(path)).toContain(name(0, '.log'))
    expect(logger.lines.join('\n')).toContain('skipped a directory whose name ends in -stray')
  })

  test('of a partition that the metadata does not assign to this broker: renamed to -stray', async () => {
    const disk = await written()
    const { logs } = await world(disk, options)
    logs.putAside('t', 0)
    expect(logs.get('t', 0)).toBeUndefined()
    expect(
      disk.names('/data').filter((each) => /^t-0\.[0-9a-f]{32}-stray$/.test(each)),
    ).toHaveLength(1)
  })
})

describe('the order of writes', () => {
  const line = (disk: SimDisk, file: string) =>
    /^t 0 (\d+)$/m.exec(Buffer.from(disk.readFile(`/data/${file}`)).toString())?.[1]

  test('the recovery point stays in a segment until its indexes are flushed', async () => {
    const { disk, logs, clock } = await world(new SimDisk(), options)
    const log = logs.create('t', 0, topicId, config)
    for (let i = 0; i < 4; i++) append(log, `k=${i}`)
    await log.flush()
    clock.advance(60_000)
    // After a crash during the next roll, its indexes may be torn, and the segment must be read
    // again.
    expect(line(disk, 'recovery-point-offset-checkpoint')).toBe('3')
    append(log, 'k=4')
    await log.flush()
    expect([...log.store.segments].map(({ baseOffset }) => baseOffset)).toEqual([0n, 4n])
    log.roll()
    await log.flush()
    clock.advance(60_000)
    expect(line(disk, 'recovery-point-offset-checkpoint')).toBe('5')
  })

  test('retention removes no segment before the new log start is flushed', async () => {
    const small = { ...config, retentionBytes: 100 }
    const { disk, logs } = await world(new SimDisk(), { config: () => small })
    const log = logs.create('t', 0, topicId, small)
    for (let i = 0; i < 12; i++) append(log, `k=${i}`)
    log.advanceHighWatermark(12n)
    await log.flush()
    const starts = new Set<string | undefined>()
    disk.faults.observe = ({ kind, path }) => {
      if (kind === 'rename' && path.startsWith(folder)) {
        starts.add(line(disk, 'log-start-offset-checkpoint'))
      }
    }
    logs.applyRetention()
    expect(log.logStartOffset).toBe(8n)
    expect([...starts]).toEqual(['8'])
  })

  test('retention removes many segments in slices, and the broker serves clients in between', async () => {
    const small = { ...config, retentionBytes: 0 }
    const { logs, clock } = await world(new SimDisk(), { config: () => small })
    const log = logs.create('t', 0, topicId, small)
    const count = 2 * segmentsPerTurnMax + 50
    for (let i = 0; i < count; i++) {
      append(log, `k=${i}`)
      log.roll()
    }
    log.advanceHighWatermark(log.logEndOffset)
    logs.applyRetention()
    expect(log.logStartOffset).toBe(BigInt(count))
    expect(log.store.segments.count).toBe(count + 1 - segmentsPerTurnMax)
    clock.advance(1)
    expect(log.store.segments.count).toBe(1)
  })

  test('the broker serves clients while retention reads the timestamps of many segments', async () => {
    const { disk, logs } = await world(new SimDisk(), options)
    const log = logs.create('t', 0, topicId, config)
    for (let i = 0; i < 50; i++) {
      append(log, `k=${i}`)
      log.roll()
    }
    await logs.close({ brokerEpoch: 1n })
    const clock = new SimClock(1_800_000_000_000 + 2 * defaults.retentionMs)
    const again = (await world(disk, { ...options, clock })).logs
    const read = again.get('t', 0)!
    // Each read of the clock takes a millisecond.
    let looks = 0
    clock.monotonic = () => looks++
    read.advanceHighWatermark(50n)
    again.applyRetention()
    expect(read.logStartOffset).toBe(0n)
    for (let slice = 0; slice < 20; slice++) {
      clock.advance(1)
      await null
      await null
    }
    expect(read.logStartOffset).toBe(50n)
  })

  test('retention in slices removes no segment above the log start in the checkpoint', async () => {
    const small = { ...config, retentionBytes: -1 }
    const { logs, clock } = await world(new SimDisk(), { config: () => small })
    const log = logs.create('t', 0, topicId, small)
    const count = segmentsPerTurnMax + 50
    for (let i = 0; i < count; i++) {
      append(log, `k=${i}`)
      log.roll()
    }
    log.advanceHighWatermark(log.logEndOffset)
    const start = BigInt(count - 10)
    log.advanceLogStartOffset(start)
    logs.applyRetention()
    log.advanceLogStartOffset(log.logEndOffset)
    clock.advance(1)
    expect(log.store.segments.first.baseOffset).toBe(start)
    logs.applyRetention()
    expect(log.store.segments.count).toBe(1)
  })

  test('retention in slices stops if the log was restarted at a lower offset', async () => {
    const small = { ...config, retentionBytes: 0 }
    const { logs, clock } = await world(new SimDisk(), { config: () => small })
    const log = logs.create('t', 0, topicId, small)
    const write = (count: number) => {
      for (let i = 0; i < count; i++) {
        append(log, `k=${i}`)
        log.roll()
      }
      log.advanceHighWatermark(log.logEndOffset)
    }
    write(segmentsPerTurnMax + 50)
    logs.applyRetention()
    log.restartAt(5n)
    write(3)
    clock.advance(1)
    expect([...log.store.segments].map(({ baseOffset }) => baseOffset)).toEqual([5n, 6n, 7n, 8n])
    // The log grows past its earlier start offset.
    write(segmentsPerTurnMax + 60)
    logs.applyRetention()
    log.restartAt(5n)
    write(segmentsPerTurnMax + 100)
    log.advanceLogStartOffset(log.logEndOffset)
    clock.advance(1)
    expect(log.store.segments.first.baseOffset).toBe(5n)
  })

  test('the checkpoint keeps the log start until the name of the first segment is flushed', async () => {
    const small = { ...config, retentionBytes: 100 }
    const { disk, logs, clock } = await world(new SimDisk(), { config: () => small })
    const log = logs.create('t', 0, topicId, small)
    for (let i = 0; i < 12; i++) append(log, `k=${i}`)
    log.advanceHighWatermark(12n)
    await log.flush()
    logs.applyRetention()
    clock.advance(60_000)
    expect(line(disk, 'log-start-offset-checkpoint')).toBe('8')
    await log.flush()
    clock.advance(60_000)
    expect(line(disk, 'log-start-offset-checkpoint')).toBeUndefined()
  })

  test('retention of the metadata log removes one segment at a time and flushes each removal', async () => {
    const { disk, logs } = await world(new SimDisk(), options)
    const log = logs.metadataLog()
    for (let i = 0; i < 4; i++) {
      const bytes = batch({ records: ['k=1'] })
      log.appendAsLeader(bytes, { leaderEpoch: 1, origin: 'raft', now: 0 })
      log.roll()
    }
    log.advanceHighWatermark(4n)
    await log.flush()
    log.advanceLogStartOffset(3n)
    const steps: string[] = []
    disk.faults.observe = ({ kind, path }) => {
      if (kind === 'syncFolder' || path.endsWith('.log')) steps.push(kind)
    }
    logs.applyRetention()
    const bases = [...log.store.segments].map(({ baseOffset }) => baseOffset)
    expect(bases).toEqual([3n, 4n])
    expect(steps.join(' ')).toBe('rename syncFolder rename syncFolder rename syncFolder')
  })
})
