/** Retention frees a full disk although it can't record the new log start offsets. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { SimDisk } from '../sim/disk.ts'
import { append, defaults, topicId, type World, world } from './support.ts'

const checkpointIntervalMs = 60_000

/** t-0 has lost two of four segments to retention, and u-0 one record to DeleteRecords before. */
async function deleteOnFullDisk({ hasInodes = true } = {}): Promise<World> {
  const files = await world(new SimDisk())
  const { disk, logs, clock } = files
  const [t, u] = ['t', 'u'].map((name) => logs.create(name, 0, topicId, defaults))
  for (let offset = 0; offset < 4; offset++) {
    if (offset > 0) t!.roll()
    for (const log of [t!, u!]) append(log, { records: ['k=v'], at: clock.now() })
  }
  for (const log of [t!, u!]) {
    log.advanceHighWatermark(4n)
    log.flushNow()
  }
  u!.advanceLogStartOffset(1n)
  clock.advance(checkpointIntervalMs)
  await setImmediate()
  disk.isFull = true
  if (!hasInodes) disk.faults.refuse = ({ kind }) => (kind === 'create' ? 'ENOSPC' : null)
  t!.advanceLogStartOffset(2n)
  logs.applyRetention()
  await setImmediate()
  expect(t!.store.segments.first.baseOffset).toBe(2n)
  return files
}

test('a crash after retention on a full disk shows no loss, and deleted records stay deleted', async () => {
  const { disk } = await deleteOnFullDisk()
  const { logs } = await world(disk.afterKill())
  expect(logs.get('t', 0)!.damage.missing).toEqual([])
  expect(logs.get('u', 0)!.logStartOffset).toBe(1n)
})

test('retention frees a disk that has no room even for an empty file', async () => {
  const { logs } = await deleteOnFullDisk({ hasInodes: false })
  expect(logs.directoryPlaces()).toMatchObject([{ online: true }])
})

test('a missing first segment shows again once the disk has room', async () => {
  const { disk, clock } = await deleteOnFullDisk()
  disk.isFull = false
  clock.advance(checkpointIntervalMs)
  await setImmediate()
  const crashed = disk.afterKill()
  for (const name of crashed.names('/data/t-0')) {
    if (Number.parseInt(name, 10) === 2) crashed.remove(`/data/t-0/${name}`)
  }
  const { logs } = await world(crashed)
  expect(logs.get('t', 0)!.damage.missing).toMatchObject([{ from: 2n, to: 3n }])
})
