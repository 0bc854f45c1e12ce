/**
 * An idempotent producer sends batches again if it got no acknowledgement, even after a restart of
 * the broker.
 */
import { expect, test } from 'vitest'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import { batch, defaults, topicId, type World, world } from '../support.ts'

interface Sent {
  readonly sequence: number
  readonly count?: number
  readonly producerEpoch?: number
  readonly value?: string
  readonly producerId?: bigint
}

function send(log: PartitionLog, sent: Sent) {
  const { sequence, count = 1, producerEpoch = 0, value = 'v', producerId = 7n } = sent
  const records = Array.from({ length: count }, () => `k=${value}`)
  const fields = { producerId, producerEpoch, baseSequence: sequence }
  const options = { leaderEpoch: 0, origin: 'client', now: 1_800_000_000_000 } as const
  return log.appendAsLeader(batch({ records, ...fields }), options)
}

const config = { ...defaults, segmentBytes: 300 }
const restarts: Record<string, (opened: World) => Promise<World>> = {
  'a clean stop': async ({ logs, disk }) => {
    await logs.close({ brokerEpoch: 1n })
    return world(disk, { config: () => config })
  },
  'kill -9': ({ disk }) => world(disk.afterKill(), { config: () => config }),
}

/** Restarts the broker after the first batches, and sends the batches in `then`. */
async function restarted(how: string, first: readonly Sent[]): Promise<PartitionLog> {
  const opened = await world(undefined, { config: () => config })
  const log = opened.logs.create('t', 0, topicId, config)
  for (const each of first) expect(send(log, each)).toMatchObject({ ok: true, duplicate: false })
  const { logs } = await restarts[how]!(opened)
  return logs.get('t', 0)!
}

const inOrder = Array.from({ length: 12 }, (_, i) => ({ sequence: 2 * i, count: 2 }))

test.each(Object.keys(restarts))(
  'a log recognizes each producer’s last five batches after %s, with their offsets',
  async (how) => {
    const log = await restarted(how, inOrder)
    for (const [index, sent] of inOrder.entries()) {
      const baseOffset = BigInt(2 * index)
      expect(send(log, sent), `sequence ${sent.sequence}`).toMatchObject(
        index >= 7
          ? { ok: true, duplicate: true, baseOffset, lastOffset: baseOffset + 1n }
          : { ok: false, error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' },
      )
    }
    expect(send(log, { sequence: 24 })).toMatchObject({ ok: true, duplicate: false })
  },
)

test.each([
  { limits: { messageBytesMax: 50 }, error: 'MESSAGE_TOO_LARGE' },
  { limits: { timestampBeforeMaxMs: -1n }, error: 'INVALID_TIMESTAMP' },
])(
  'a log acknowledges a repeated batch that its topic no longer allows ($error)',
  async ({ limits, error }) => {
    const log = await restarted('a clean stop', inOrder)
    log.config = { ...config, ...limits }
    expect(send(log, { sequence: 20, count: 2 })).toMatchObject({ duplicate: true })
    expect(send(log, { sequence: 24, count: 2 })).toMatchObject({ ok: false, error })
  },
)

test.each(Object.keys(restarts))(
  'a log does not acknowledge a batch that was never appended after %s',
  async (how) => {
    // The first batch got a retriable error, and the second one was appended.
    const log = await restarted(how, [{ sequence: 1 }])
    expect(send(log, { sequence: 0 })).toMatchObject({
      ok: false,
      error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    })
    expect(log.logEndOffset).toBe(1n)
  },
)

test.each<{ sent: Sent; why: string }>([
  { sent: { sequence: 20, count: 3 }, why: 'overlaps with two' },
  { sent: { sequence: 20, count: 2, producerEpoch: 1 }, why: 'belongs to another epoch' },
])('a batch that $why is not a duplicate', async ({ sent }) => {
  const log = await restarted('a clean stop', inOrder)
  expect(send(log, sent)).toMatchObject({ ok: false, error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
})

test('a log does not search for duplicates far from its end', async () => {
  // Each batch has an entry in the offset index. The search covers a thousand batches.
  const value = 'v'.repeat(5000)
  const { logs, disk } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  for (let sequence = 0; sequence < 3; sequence++) {
    send(log, { sequence, producerId: 8n })
    for (let i = 0; i < 450; i++) send(log, { sequence: 450 * sequence + i, value })
  }
  await logs.close({ brokerEpoch: 1n })
  const again = (await world(disk)).logs.get('t', 0)!
  expect(send(again, { sequence: 1, producerId: 8n })).toMatchObject({
    duplicate: true,
    baseOffset: 451n,
  })
  expect(send(again, { sequence: 0, producerId: 8n })).toMatchObject({
    error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
  })
})

test.each([
  { last: 2 ** 31 - 1, next: 0, ok: true },
  { last: 2 ** 31 - 1, next: 1, ok: false },
  { last: 2 ** 31 - 2, next: 0, ok: false },
])(
  'a sequence wraps to 0 only after its maximum ($last, then $next)',
  async ({ last, next, ok }) => {
    const log = (await world()).logs.create('t', 0, topicId, defaults)
    // An empty log would insist on sequence 0.
    send(log, { sequence: 0, producerId: 8n })
    expect(send(log, { sequence: last })).toMatchObject({ ok: true })
    expect(send(log, { sequence: next })).toMatchObject(
      ok ? { ok, duplicate: false } : { error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' },
    )
  },
)

test('a log recognizes a producer’s last batch after its records were deleted', async () => {
  const opened = await world(undefined, { config: () => config })
  const before = opened.logs.create('t', 0, topicId, config)
  send(before, { sequence: 0 })
  before.roll()
  before.advanceHighWatermark(1n)
  before.advanceLogStartOffset(1n)
  before.dropSegments([before.store.segments.first])
  const log = (await restarts['a clean stop']!(opened)).logs.get('t', 0)!
  expect(send(log, { sequence: 5 })).toMatchObject({ error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
  expect(send(log, { sequence: 0 })).toMatchObject({ duplicate: true, baseOffset: 0n })
})

test('a start replaces a damaged producer snapshot with the records', async () => {
  const { disk, logs } = await world(undefined, { config: () => config })
  const before = logs.create('t', 0, topicId, config)
  for (const sent of inOrder) send(before, sent)
  await logs.close({ brokerEpoch: 1n })
  const path = before.store.snapshots.path(24n)
  disk.writeFile(path, Buffer.from(disk.readFile(path)).fill(0xff, 12, 14))
  const log = (await world(disk, { config: () => config })).logs.get('t', 0)!
  expect(send(log, inOrder.at(-1)!)).toMatchObject({ duplicate: true, baseOffset: 22n })
  expect(disk.stat(path)).toBeNull()
})
