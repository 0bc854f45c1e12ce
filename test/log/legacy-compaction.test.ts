/** Compaction of messages of magic 0 and 1 in data directories of an older Kafka. */

import { expect, test } from 'vitest'
import { clean } from '../../src/log/cleaner/clean.ts'
import { cleanable } from '../../src/log/cleaner/select.ts'
import type { LogConfig } from '../../src/log/log-config.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { hasSavedRecords } from '../../src/log/saved-log.ts'
import { batches } from '../../src/protocol/batch/layout.ts'
import { records } from '../../src/protocol/batch/reader.ts'
import { message, messages, startMs, wrapper } from '../support/legacy-messages.ts'
import { append, defaults, play, recordText, topicId, type World, world } from './support.ts'

const retentionMs = 86_400_000
const config: LogConfig = {
  ...defaults,
  segmentBytes: 250,
  cleanupPolicies: ['compact'],
  deleteRetentionMs: retentionMs,
}

async function opened(): Promise<World & { log: PartitionLog }> {
  const found = await world(undefined, { config: () => config })
  return { ...found, log: found.logs.create('t', 0, topicId, config) }
}

/** Appends batches from a leader that has them from an older Kafka. */
function copy(log: PartitionLog, batches: readonly Uint8Array[]): void {
  for (const bytes of batches) log.appendAsFollower(bytes)
}

/** A record so large that its segment is not merged with the next. */
const filler = (key: string) => `${key}=${'x'.repeat(70)}`

/** Compacts the whole log. `cleanedUpTo` is the end of the previous compaction. */
async function compact(log: PartitionLog, cleanedUpTo?: bigint): Promise<bigint> {
  log.advanceHighWatermark(log.logEndOffset)
  const now = startMs + 100 * retentionMs
  const work = clean(log, cleanable(log, cleanedUpTo, now), { now, memoryBytes: 1 << 16, seed: 1 })
  return (await play(work))!.cleanedUpTo
}

/** `offset key=value` of all records, without the fillers. */
function contents({ store }: PartitionLog): string[] {
  const found = [...store.segments].flatMap(({ log }) => {
    const bytes = store.context.disk.readFile(log.path)
    return [...batches(bytes)].flatMap((at) => [...records(bytes, at)].map(recordText))
  })
  return found.filter((text) => !text.includes('xxx'))
}

/**
 * Compacts two clean segments again, the first with a tombstone. The second was written this much
 * later. Returns the remaining records.
 */
async function afterAnotherRound(batches: readonly Uint8Array[], laterMs: number) {
  const { disk, log } = await opened()
  copy(log, batches)
  const magic = batches[0]![16]!
  copy(log, messages(magic, 10, [filler('g'), filler('h'), filler('i')]))
  const [first, second] = log.store.segments
  expect(log.store.segments.count).toBe(3)
  disk.setModified(first!.log.path, startMs)
  disk.setModified(second!.log.path, startMs + laterMs)
  const cleanedUpTo = await compact(log)
  const once = contents(log)
  await compact(log, cleanedUpTo)
  return { once, twice: contents(log) }
}

const single = (magic: number) => messages(magic, 0, ['a=1', 'b=1', 'a=', filler('f')])
const together = (magic: number) => [
  wrapper(magic, 0, ['a=1', 'b=1', 'a=']),
  ...messages(magic, 3, [filler('f')]),
]

test.each([
  { magic: 0, kind: 'single', batches: single(0) },
  { magic: 1, kind: 'single', batches: single(1) },
  { magic: 0, kind: 'compressed', batches: together(0) },
  { magic: 1, kind: 'compressed', batches: together(1) },
])(
  'a $kind tombstone of magic $magic is removed after delete.retention.ms',
  async ({ batches }) => {
    const young = await afterAnotherRound(batches, retentionMs - 1)
    expect(young).toEqual({ once: ['1 b=1', '2 a='], twice: ['1 b=1', '2 a='] })
    const old = await afterAnotherRound(batches, retentionMs)
    expect(old).toEqual({ once: ['1 b=1', '2 a='], twice: ['1 b=1'] })
  },
)

test('a compressed message of magic 1 loses the old value of a key that was deleted later', async () => {
  const { log } = await opened()
  // The wrapper stays, because b has no later value. If a=1 stayed with it, key a would exist again
  // as soon as the tombstone is removed.
  copy(log, [wrapper(1, 0, ['a=1', 'b=1']), ...messages(1, 2, [filler('f'), filler('g')])])
  append(log, 'a=')
  append(log, filler('h'))
  append(log, filler('i'))
  const cleanedUpTo = await compact(log)
  expect(cleanedUpTo).toBeGreaterThan(4n)
  expect(contents(log)).toEqual(['1 b=1', '4 a='])
})

test.each([0, 1])('compaction removes a message of magic %s without a key', async (magic) => {
  const { log } = await opened()
  copy(log, [message({ magic, offset: 0, key: null, value: '0' }), ...messages(magic, 1, ['a=1'])])
  log.roll()
  await compact(log)
  expect(contents(log)).toEqual(['1 a=1'])
})

test('an old tombstone stays if the map was full before the cleaner reached it', async () => {
  const { log } = await opened()
  log.config = { ...config, segmentBytes: 1 << 20 }
  const others = Array.from({ length: 1600 }, (_, index) => `${index}=xxx`)
  copy(log, [Buffer.concat(messages(1, 0, ['a=1', ...others, 'a=']))])
  log.roll()
  expect(await compact(log)).toBeLessThan(1601n)
  expect(contents(log)).toEqual(['0 a=1', '1601 a='])
})

test('messages without a leader epoch leave the known epochs alone', async () => {
  const { log } = await opened()
  append(log, 'a=1', { leaderEpoch: 3 })
  copy(log, messages(1, 1, ['b=1']))
  expect(log.epochs.all()).toEqual([{ epoch: 3, startOffset: 0n }])
})

test('recovery of old messages reports their gap, and misses no leader epochs', async () => {
  const { disk, log } = await opened()
  copy(log, [...messages(1, 0, ['a=1']), ...messages(1, 3, ['b='])])
  log.roll()
  await log.flush()
  const { damage } = (await world(disk.afterKill())).logs.get('t', 0)!
  expect(damage).toMatchObject({ missing: [{ from: 1n, to: 3n }], repairs: [] })
})

test('a log that lost an old message to compaction lacks its saved records', async () => {
  const { log } = await opened()
  const bytes = Buffer.concat(messages(1, 0, ['a=1', 'a=2']))
  copy(log, [bytes])
  log.roll()
  const outline = { logStartOffset: 0n, logEndOffset: 2n, leaderEpoch: -1, sizeBytes: bytes.length }
  const saved = { ...outline, batches: () => bytes }
  expect(hasSavedRecords(log, saved)).toBe(true)
  await compact(log)
  expect(hasSavedRecords(log, saved)).toBe(false)
})
