/**
 * A topic is deleted and created again. Checkpoints of the old topic must not apply to the new one.
 */

import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { checkpointFiles } from '../../src/log/directories/names.ts'
import { SimDisk } from '../sim/disk.ts'
import { append, contents, defaults, listeningLogger, topicId, world } from './support.ts'

const anotherId = 'BBBBBBBBBBBBBBBBBBBBBB'
const files = Object.values(checkpointFiles)

async function left(checkpoint: string): Promise<SimDisk> {
  const { disk } = await world(new SimDisk())
  const killed = disk.afterKill()
  for (const file of files) killed.writeFile(`/data/${file}`, Buffer.from(checkpoint))
  return killed
}

test('a topic that reuses a name keeps its records after a kill, and none of them counts as flushed', async () => {
  const { disk, logs } = await world(await left('0\n2\nt 0 2\nt-0 0 7\n'))
  const log = logs.create('t', 0, anotherId, defaults)
  for (const i of [0, 1, 2]) append(log, `k=${i}`)
  const killed = disk.afterKill()
  const found = (await world(killed)).logs.get('t', 0, anotherId)!
  expect(contents(found)).toEqual(['0 k=0', '1 k=1', '2 k=2'])
  expect(found.logStartOffset).toBe(0n)
  expect(found.highWatermark).toBe(0n)
})

test.each(files)(
  '%s loses the line of a deleted topic when its name is reused, and keeps the others',
  async (file) => {
    const { disk, logs } = await world(await left('0\n2\nt 0 2\nt-0 0 7\n'))
    logs.create('t', 0, topicId, defaults)
    expect(Buffer.from(disk.readFile(`/data/${file}`)).toString()).toBe('0\n1\nt-0 0 7\n')
  },
)

test('a running broker also removes the lines of a deleted topic from the checkpoints', async () => {
  const { disk, logs } = await world(new SimDisk())
  const old = logs.create('t', 0, topicId, defaults)
  for (const i of [0, 1, 2]) append(old, `k=${i}`)
  old.advanceHighWatermark(3n)
  old.advanceLogStartOffset(3n)
  await logs.close({ brokerEpoch: 1n })
  const again = await world(disk)
  expect(again.logs.get('t', 0, topicId)?.logStartOffset).toBe(3n)
  again.logs.delete('t', 0)
  append(again.logs.create('t', 0, anotherId, defaults), 'k=new')
  const killed = await world(again.disk.afterKill())
  expect(contents(killed.logs.get('t', 0, anotherId)!)).toEqual(['0 k=new'])
})

test('a flush of a deleted log creates no segment in the folder of the new one', async () => {
  const { disk, logs } = await world(new SimDisk())
  const old = logs.create('t', 0, topicId, defaults)
  append(old, 'k=1')
  old.roll()
  await old.flush()
  const synced = deferred<void>()
  disk.syncing = () => synced.promise
  append(old, 'k=2')
  old.roll()
  const flush = old.flush()
  await new Promise((resolve) => setImmediate(resolve))
  logs.delete('t', 0)
  logs.create('t', 0, anotherId, defaults)
  synced.resolve()
  await expect(flush).rejects.toThrow('the log was closed before it was flushed')
  const segments = disk.names('/data/t-0').filter((name) => name.endsWith('.log'))
  expect(segments).toEqual(['00000000000000000000.log'])
})

test('damage in a new topic is logged even if the old topic was damaged at the same place', async () => {
  const logger = listeningLogger()
  const { disk, logs } = await world(new SimDisk(), { logger })
  for (const id of [topicId, anotherId]) {
    const log = logs.create('t', 0, id, defaults)
    append(log, 'k=1')
    const { path } = log.store.segments.first.log
    disk.writeFile(path, new Uint8Array(disk.readFile(path).length))
    const options = { bytesMax: 100, upTo: 1n, atLeastOneBatch: true }
    for (const _ of [1, 2]) expect(() => log.read(0n, options)).toThrow('a batch of 0 bytes')
    logs.delete('t', 0)
  }
  expect(logger.lines.filter((line) => line.includes('CORRUPT_MESSAGE'))).toHaveLength(2)
})

test.each(['highWatermark', 'recoveryPoint'] as const)(
  'deleted logs with only a %s leave its checkpoint before their names are reused',
  async (kind) => {
    const { disk, logs, clock } = await world()
    for (const partition of [0, 1, 2]) {
      const log = logs.create('t', partition, topicId, defaults)
      // The recovery point stays at the last record, because the indexes aren't flushed.
      append(log, { records: ['a=1', 'b=2'] })
      if (kind === 'highWatermark') log.advanceHighWatermark(1n)
      else await log.flush()
    }
    clock.advance(60_000)
    await new Promise((resolve) => setImmediate(resolve))
    const read = () => Buffer.from(disk.readFile(`/data/${checkpointFiles[kind]}`)).toString()
    expect(read()).toBe('0\n3\nt 0 1\nt 1 1\nt 2 1\n')
    const { highWatermark, recoveryPoint } = logs.get('t', 0)!
    expect([highWatermark, recoveryPoint]).toContain(0n)
    for (const partition of [0, 2, 9]) logs.delete('t', partition)
    await Promise.resolve()
    expect(read()).toBe('0\n1\nt 1 1\n')
  },
)
