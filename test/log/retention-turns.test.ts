/** Retention removes a few segments in each turn, and a log may change between two turns. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { segmentsPerTurnMax } from '../../src/log/maintenance.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import { append, defaults, topicId, type World, world } from './support.ts'

const waiting = 5

test.each<[string, (log: PartitionLog, opened: World) => unknown, number]>([
  ['removes the rest in the next turn', (_log, { clock }) => clock.advance(0), 0],
  [
    'removes no more in this turn if it runs again',
    (_log, { logs }) => logs.applyRetention(),
    waiting,
  ],
  [
    'leaves the rest of a log that is being compacted',
    (log, { clock }) => {
      log.compacting = true
      clock.advance(0)
    },
    waiting,
  ],
  [
    'removes nothing after the broker has stopped',
    async (_log, { logs, clock }) => {
      await logs.close({ brokerEpoch: 1n })
      clock.advance(0)
    },
    waiting,
  ],
])('retention %s', async (_why, next, left) => {
  const opened = await world()
  const log = opened.logs.create('t', 0, topicId, { ...defaults, retentionBytes: 0 })
  for (let count = 0; count < segmentsPerTurnMax + waiting; count++) {
    append(log, 'k=v')
    log.roll()
  }
  log.advanceHighWatermark(log.logEndOffset)
  opened.logs.applyRetention()
  expect(log.store.segments.count).toBe(waiting + 1)
  await next(log, opened)
  expect(log.store.segments.count).toBe(left + 1)
})

test('retention that is still reading segments at a stop changes no file afterwards', async () => {
  const { disk, logs, clock } = await world()
  for (const partition of [0, 1]) {
    const log = logs.create('t', partition, topicId, { ...defaults, retentionBytes: 0 })
    append(log, 'k=v')
    log.advanceHighWatermark(1n)
  }
  // Each step seems to take a second, so retention continues in a later turn.
  let seconds = 0
  clock.monotonic = () => 1000 * seconds++
  logs.applyRetention()
  await logs.close({ brokerEpoch: 1n })
  const { operations } = disk
  for (let turn = 0; turn < 10; turn++) {
    clock.advance(0)
    await setImmediate()
  }
  expect([disk.operations, logs.get('t', 1)!.logStartOffset]).toEqual([operations, 0n])
})
