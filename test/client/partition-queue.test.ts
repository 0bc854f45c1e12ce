/**
 * Which batches a partition's queue lets the sender have. A leader recognises duplicates among a
 * producer's last five batches only.
 */
import { expect, test } from 'vitest'
import {
  type PartitionBatch,
  PartitionQueue,
  ProducerBuffer,
} from '../../src/client/producer/partition-queue.ts'
import { producerSettings } from '../../src/client/producer/settings.ts'
import { ensureIntact } from '../../src/protocol/batch/integrity.ts'
import { compressionOf } from '../../src/protocol/batch/layout.ts'
import { records } from '../../src/protocol/batch/reader.ts'
import { SimClock } from './support/time.ts'

const identity = { id: 7n, epoch: 0 }
const inFlightMax = 5

/** A queue with so many finished batches of one record. */
function queueOf(count: number): PartitionQueue {
  const settings = producerSettings({}, { requestTimeoutMs: 1000 })
  const queue = new PartitionQueue('t', 0, new ProducerBuffer(settings, new SimClock()))
  for (let number = 0; number < count; number++) {
    const record = { key: null, value: Buffer.from(String(number)), headers: [] }
    queue.append(0, record, { number, sizeMax: 100 })
    queue.finish()
  }
  return queue
}

/** Sends all batches that may be sent now, and returns their places. */
function sendAll(queue: PartitionQueue): number[] {
  const sent: number[] = []
  for (;;) {
    const batch = queue.next(identity, 0, inFlightMax)
    if (batch === null) return sent
    queue.send(batch)
    sent.push(batch.order)
  }
}

const inFlight = (queue: PartitionQueue, order: number): PartitionBatch =>
  queue.inFlight.find((each) => each.order === order)!

const needsNewEpoch = false

test('a queue sends one batch, and after its response five at a time', () => {
  const queue = queueOf(9)
  expect(sendAll(queue)).toEqual([0])
  queue.delivered(inFlight(queue, 0))
  expect(sendAll(queue)).toEqual([1, 2, 3, 4, 5])
})

test('a queue that retries a batch sends no new batch until all earlier ones are delivered', () => {
  const queue = queueOf(9)
  sendAll(queue)
  queue.delivered(inFlight(queue, 0))
  sendAll(queue)
  // The leader has appended batch 1, but its response is too late. Those for 2 and 3 are not.
  queue.retry(inFlight(queue, 1), { needsNewEpoch })
  queue.delivered(inFlight(queue, 2))
  queue.delivered(inFlight(queue, 3))
  queue.retry(inFlight(queue, 4), { needsNewEpoch })
  queue.retry(inFlight(queue, 5), { needsNewEpoch })
  expect(sendAll(queue)).toEqual([1, 4, 5])
  queue.delivered(inFlight(queue, 1))
  queue.delivered(inFlight(queue, 4))
  expect(sendAll(queue)).toEqual([])
  queue.delivered(inFlight(queue, 5))
  expect(sendAll(queue)).toEqual([6, 7, 8])
})

test('a queue sends at most four batches after one without a response, delivered ones included', () => {
  const queue = queueOf(12)
  sendAll(queue)
  queue.delivered(inFlight(queue, 0))
  expect(sendAll(queue)).toEqual([1, 2, 3, 4, 5])
  // A new leader has answered these, while the old leader's response for 1 and 2 is missing.
  queue.delivered(inFlight(queue, 3))
  queue.delivered(inFlight(queue, 5))
  queue.delivered(inFlight(queue, 4))
  expect(sendAll(queue)).toEqual([])
  // Of the batches up to 5 only batch 2 has no response.
  queue.delivered(inFlight(queue, 1))
  expect(sendAll(queue)).toEqual([6])
  queue.delivered(inFlight(queue, 6))
  expect(sendAll(queue)).toEqual([])
  queue.delivered(inFlight(queue, 2))
  expect(sendAll(queue)).toEqual([7, 8, 9, 10, 11])
})

test.each(['gzip', 'lz4', 'zstd'] as const)(
  'a queue sends a large batch once %s has compressed it, and later batches after it',
  async (compression) => {
    const settings = producerSettings({ compression }, { requestTimeoutMs: 1000 })
    const buffer = new ProducerBuffer(settings, new SimClock())
    const queue = new PartitionQueue('t', 0, buffer)
    const value = Buffer.alloc(100_000, 'a line')
    for (const [number, size] of [value.length, 10].entries()) {
      const record = { key: null, value: value.subarray(0, size), headers: [] }
      queue.append(0, record, { number, sizeMax: size + 100 })
      queue.finish()
    }
    const compressed = new Promise<void>((resolve) => {
      buffer.onCompressed = resolve
    })
    expect(sendAll(queue)).toEqual([])
    await compressed
    expect(sendAll(queue)).toEqual([0])
    const { bytes } = inFlight(queue, 0)
    expect(compressionOf(bytes)).toBe(compression)
    expect(bytes.length).toBeLessThan(value.length / 2)
    ensureIntact(bytes, 0)
    expect([...records(bytes)].map((record) => value.equals(record.value!))).toEqual([true])
    queue.delivered(inFlight(queue, 0))
    expect(sendAll(queue)).toEqual([1])
  },
)

test.each([
  { link: 'a short link', roundTripMs: 1, batchSize: 2000 },
  { link: 'a long link', batchSize: 4000 },
  { link: 'a long link with small requests', maxRequestSize: 3000, batchSize: 2000 },
  { link: 'a narrow link', transferMs: 1000, batchSize: 1000 },
  { link: 'a link that only small batches have tried', memory: 100, batchSize: 1000 },
])('on $link, batches of 1000 bytes become $batchSize', (row) => {
  const { roundTripMs = 100, transferMs = 1, maxRequestSize = 1e6, memory = 1000 } = row
  const sizes = { batchSize: 1000, batchSizeMax: 2000, longLinkScale: 4, maxRequestSize }
  const settings = { ...producerSettings({}, { requestTimeoutMs: 1000 }), ...sizes }
  const buffer = new ProducerBuffer(settings, new SimClock())
  buffer.answered([{ memory } as PartitionBatch], roundTripMs + transferMs, roundTripMs)
  expect([buffer.batchSize, buffer.isScaled]).toEqual([row.batchSize, row.batchSize > 2000])
})
