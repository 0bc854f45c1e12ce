/** A group reaches `--max-messages` before the leader of another partition has answered. */
import { expect, test } from 'vitest'
import { Consumption } from '../../../../src/cli/tools/console-consumer/consume.ts'
import type { ConsumerOptions } from '../../../../src/client/consumer/settings.ts'
import { Consumer } from '../../../../src/client/consumer.ts'
import { pause } from '../../../../src/host/clock.ts'
import { listOffsets } from '../../../../src/protocol/apis/list-offsets.ts'
import { encodeBatch } from '../../../../src/protocol/batch/encode.ts'
import { Place } from '../../../client/support/group-of-readers.ts'
import { ScriptedCluster } from '../../../client/support/scripted-cluster.ts'
import { pass, play } from '../../../client/support/time.ts'
import { scriptedMachine } from '../../machine.ts'

type Case = { delayMs: number; leader?: number; stopMs?: number; settings?: ConsumerOptions }

/** Partition 0 has the one wanted record, and broker 2 is late with the start of partition 1. */
async function readOne({ delayMs, leader = 2, stopMs, settings }: Case) {
  const cluster = await ScriptedCluster.start(2)
  const { clock } = cluster
  const record = { key: null, value: Buffer.from('v') }
  const [first] = cluster.addTopic('t', [1, leader])
  first!.batches.push(encodeBatch({ baseOffset: 0n, partitionLeaderEpoch: 0 }, [record]))
  const { groups } = new Place(cluster)
  const late = cluster.brokers.get(2)!
  const answer = late.scriptOf(listOffsets)!
  late.on(listOffsets, async (request, call) => {
    await pause(clock, delayMs)
    return answer(request, call) as never
  })

  const consumer = new Consumer(cluster.options(), {
    groupId: 'g',
    autoOffsetReset: 'earliest',
    ...settings,
  })
  consumer.subscribe({ topics: ['t'] })
  let notePrinted = (_at: number) => {}
  const printed = new Promise<number>((resolve) => {
    notePrinted = resolve
  })
  const consumption = new Consumption({
    consumer,
    formatter: { write: () => notePrinted(clock.monotonic()) },
    messagesMax: 1,
    timeoutMs: -1,
    bounds: null,
    accepts: null,
    schemas: null,
    skipsErrors: false,
    skipped: () => {},
    commitsFailedRecord: false,
    progress: null,
    ledger: { noteRecords: () => {} },
    machine: { ...scriptedMachine(), clock },
  })
  const ended = consumption.run().then((ending) => ({ ending, at: clock.monotonic() }))
  const printedAt = await play(clock, printed)
  if (stopMs !== undefined) {
    await pass(clock, stopMs)
    consumption.stop()
  }
  const { ending, at } = await play(clock, ended)
  await play(clock, consumer.close())
  expect(ending).toEqual({ kind: 'limit' })
  return { waitedMs: at - printedAt, committed: Object.fromEntries(groups.committed('g', 't')) }
}

test('the unread partition gets a commit, so that the next run skips nothing', async () => {
  const { committed, waitedMs } = await readOne({ delayMs: 500 })
  expect(committed).toEqual({ 0: 1n, 1: 0n })
  expect(waitedMs).toBeLessThanOrEqual(500)
})

test('a hung leader delays the end by two seconds', async () => {
  expect(await readOne({ delayMs: 20_000 })).toEqual({ committed: { 0: 1n }, waitedMs: 2000 })
})

test('a signal ends the wait', async () => {
  const { committed, waitedMs } = await readOne({ delayMs: 20_000, stopMs: 200 })
  expect(committed).toEqual({ 0: 1n })
  expect(waitedMs).toBeLessThan(500)
})

test.each([
  ['a partition without a leader', { leader: -1 }],
  ['a consumer that commits nothing', { settings: { enableAutoCommit: false } }],
])('%s causes no wait', async (_, options) => {
  expect((await readOne({ delayMs: 20_000, ...options })).waitedMs).toBe(0)
})
