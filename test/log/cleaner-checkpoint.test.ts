/**
 * `cleaner-offset-checkpoint` has the offset up to which a log is compacted. After a truncation,
 * new records below that offset are not compacted yet.
 */
import { expect, test } from 'vitest'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { SimClock } from '../sim/clock.ts'
import type { SimDisk } from '../sim/disk.ts'
import { append, contents, defaults, topicId, type World, world } from './support.ts'

const config: LogConfig = {
  ...defaults,
  segmentBytes: 600,
  cleanupPolicies: ['compact'],
  dirtyRatioMin: 0,
  deleteRetentionMs: 1000,
}
const properties = { 'log.cleaner.backoff.ms': '1000' }

/** The cleaner checks the logs every second of the simulated clock. */
async function compacted({ clock }: World): Promise<void> {
  for (let i = 0; i < 400; i++) {
    clock.advance(20)
    for (let turn = 0; turn < 20; turn++) await null
  }
}

function fill(log: PartitionLog, count: number, leaderEpoch = 0): void {
  for (let i = 0; i < count; i++) append(log, `other${i % 5}=${i}`, { leaderEpoch })
  log.advanceHighWatermark(log.logEndOffset)
}

/** The first compaction sets the delete horizon of the tombstone; a later one removes it. */
async function deleted(opened: World, log: PartitionLog): Promise<void> {
  for (let round = 0; round < 2; round++) {
    fill(log, 60, 1)
    await compacted(opened)
  }
}

const keyed = (log: PartitionLog) => contents(log).filter((text) => / k=/.test(text))

const cleanerCheckpoint = (disk: SimDisk) =>
  Buffer.from(disk.readFile('/data/cleaner-offset-checkpoint')).toString()

async function begun(): Promise<World & { log: PartitionLog }> {
  const opened = await world(undefined, { properties, config: () => config })
  const log = opened.logs.create('t', 0, topicId, config)
  append(log, 'k=old')
  fill(log, 40)
  await compacted(opened)
  expect(keyed(log)).toEqual(['0 k=old'])
  return { ...opened, log }
}

test.each([
  { what: 'a truncation', shorten: (log: PartitionLog) => log.truncateTo(10n) },
  { what: 'a rollback', shorten: (log: PartitionLog) => log.rollBackTo(10n) },
])(
  '$what lowers the cleaner checkpoint, and a key that is deleted afterwards stays deleted',
  async ({ shorten }) => {
    const opened = await begun()
    const { log, logs, disk } = opened
    shorten(log)
    expect(cleanerCheckpoint(disk)).toBe('0\n1\nt 0 10\n')
    append(log, 'k=', { leaderEpoch: 1 })
    await deleted(opened, log)
    expect(keyed(log)).toEqual([])
    await logs.close({ brokerEpoch: 1n })
  },
)

test('a log that lost its end in a crash is compacted again from its new end', async () => {
  const { log, disk, clock } = await begun()
  const [damaged] = log.store.segments
  const bytes = Buffer.from(disk.readFile(damaged!.log.path))
  const after = disk.afterKill()
  // Only the first batch remains, and no checkpoint has a later flushed offset.
  after.writeFile(damaged!.log.path, bytes.subarray(0, 12 + bytes.readInt32BE(8)))
  after.remove('/data/recovery-point-offset-checkpoint')
  for (const { log: file, baseOffset } of log.store.segments) {
    if (baseOffset > 0n) after.remove(file.path)
  }
  const opened = await world(after, {
    properties,
    config: () => config,
    clock: new SimClock(clock.now()),
  })
  const again = opened.logs.get('t', 0)!
  expect(again.logEndOffset).toBe(1n)
  expect(cleanerCheckpoint(after)).toBe('0\n1\nt 0 1\n')
  append(again, 'k=', { leaderEpoch: 1 })
  await deleted(opened, again)
  expect(keyed(again)).toEqual([])
  await opened.logs.close({ brokerEpoch: 1n })
})

test('a truncation above the cleaner checkpoint does not raise it', async () => {
  const { log, disk } = await begun()
  const before = cleanerCheckpoint(disk)
  fill(log, 5)
  log.truncateTo(log.logEndOffset - 1n)
  expect(cleanerCheckpoint(disk)).toBe(before)
})

test('a cleaner that finds the disk full backs off, and tries again until there is room', async () => {
  const opened = await begun()
  const { log, disk } = opened
  append(log, 'k=new')
  fill(log, 40)
  let attempts = 0
  disk.faults.refuse = ({ kind, path }) => {
    if (kind !== 'write' || !path.endsWith('.log.cleaned')) return null
    return ++attempts > 100 ? null : 'ENOSPC'
  }
  await compacted(opened)
  expect(attempts).toBeGreaterThan(1)
  expect(attempts).toBeLessThanOrEqual(8)
  expect(keyed(log)).toEqual(['0 k=old', '41 k=new'])
  disk.faults = {}
  await compacted(opened)
  expect(keyed(log)).toEqual(['41 k=new'])
})
