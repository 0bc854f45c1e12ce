/**
 * Which batches a partition's queue lets the sender have. A leader recognises duplicates among a
 * producer's last five batches only.
 */
import { expect, test, vi } from 'vitest'
import {
  type PartitionBatch,
  PartitionQueue,
  ProducerBuffer,
} from '../../src/client/producer/partition-queue.ts'
import { Partitioner } from '../../src/client/producer/partitioner.ts'
import type { ProducerOptions } from '../../src/client/producer/settings.ts'
import { producerSettings } from '../../src/client/producer/settings.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { ensureIntact } from '../../src/protocol/batch/integrity.ts'
import {
  baseSequenceOf,
  compressionOf,
  headerSize,
  producerEpochOf,
  producerIdOf,
} from '../../src/protocol/batch/layout.ts'
import { records } from '../../src/protocol/batch/reader.ts'
import { SeededRandom } from '../sim/random.ts'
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
  { link: 'a link that has had little input', smallInputBytes: 1, batchSize: 1000 },
])('on $link, batches of 1000 bytes become $batchSize', (row) => {
  const { roundTripMs = 100, transferMs = 1, maxRequestSize = 1e6, memory = 1000 } = row
  const { smallInputBytes = 0 } = row
  const sizes = { batchSize: 1000, batchSizeMax: 2000, longLinkScale: 4, maxRequestSize }
  const settings = {
    ...producerSettings({ smallInputBytes }, { requestTimeoutMs: 1000 }),
    ...sizes,
  }
  const buffer = new ProducerBuffer(settings, new SimClock())
  buffer.answered([{ memory } as PartitionBatch], roundTripMs + transferMs, roundTripMs)
  expect([buffer.batchSize, buffer.isScaled]).toEqual([row.batchSize, row.batchSize > 2000])
})

const producerOf = (bytes: Uint8Array) => [producerIdOf(bytes), producerEpochOf(bytes)]

test.each([
  ['raises its epoch', 0, [7n, 1]],
  ['takes the producer’s new ID after the last epoch', 0x7fff, [8n, 0x7fff]],
])('a queue that starts its sequences again %s', (_why, epoch, expected) => {
  const queue = queueOf(1)
  const batch = queue.next({ id: 7n, epoch }, 0, inFlightMax)!
  queue.send(batch)
  queue.retry(batch, { needsNewEpoch: true })
  queue.send(queue.next({ id: 8n, epoch }, 0, inFlightMax)!)
  expect([producerOf(batch.bytes), baseSequenceOf(batch.bytes)]).toEqual([expected, 0])
  ensureIntact(batch.bytes)
})

test.each<[string, (queue: PartitionQueue) => unknown, counts: number[]]>([
  ['are all new', () => {}, [5]],
  ['begin with one that was sent', ({ waiting }) => waiting[0]!.attempts++, [1, 1, 1, 1, 1]],
  ['include one with a sequence', ({ waiting }) => waiting[3]!.sequence++, [3, 1, 1]],
  ['include a half', ({ waiting }) => Object.assign(waiting[3]!, { width: 0.5 }), [3, 1, 1]],
  [
    'include one that is being compressed',
    ({ waiting }) => Object.assign(waiting[2]!, { isCompressing: true }),
    [1, 1, 1, 1, 1],
  ],
  [
    'end with one of another codec',
    (queue) => {
      queue.useCompression('gzip')
      queue.append(
        0,
        { key: null, value: Buffer.from('5'), headers: [] },
        { number: 5, sizeMax: 99 },
      )
      queue.finish()
    },
    [5, 1],
  ],
])('a queue joins only three or more unsent batches, if they %s', (_why, change, counts) => {
  const queue = queueOf(5)
  change(queue)
  queue.joinWaiting()
  expect(queue.waiting.map(({ count }) => count)).toEqual(counts)
  const values = queue.waiting.flatMap(({ bytes }) =>
    [...records(bytes)].map(({ value }) => value!),
  )
  expect(Buffer.concat(values).toString()).toBe('012345'.slice(0, values.length))
})

function createQueue(options: ProducerOptions) {
  const settings = producerSettings(options, { requestTimeoutMs: 1000 })
  const buffer = new ProducerBuffer(settings, new SimClock())
  const queue = new PartitionQueue('t', 0, buffer)
  const addBatch = (size = 1) => {
    const record = { key: null, value: Buffer.alloc(size), headers: [] }
    queue.append(0, record, { number: 0, sizeMax: size + 100 })
    queue.finish()
    return queue.waiting.at(-1)!
  }
  return { settings, buffer, queue, addBatch }
}

test('a flush waits for the batches before it, and for no later one', async () => {
  const { buffer, queue, addBatch } = createQueue({})
  const earlier = addBatch()
  const onSettled = vi.fn()
  buffer.settled().then(onSettled)
  queue.delivered(addBatch())
  addBatch()
  await null
  expect(onSettled).not.toHaveBeenCalled()
  queue.delivered(earlier)
  await null
  expect(onSettled).toHaveBeenCalled()
})

test.each([
  ['a short link', 1, false],
  ['a long link', 100, true],
])('only larger batches get more than buffer.memory: on %s', (_why, roundTripMs, hasRoom) => {
  const sizes = { batchSize: 1000, batchSizeMax: 2000, longLinkScale: 4, bufferMemory: 5000 }
  const { buffer, addBatch } = createQueue(sizes)
  buffer.answered([addBatch(6000)], roundTripMs, roundTripMs)
  expect(buffer.hasRoom).toBe(hasRoom)
})

// RFC 1952: the ninth byte is 2 after the best compression, and 4 after the fastest.
test.each([
  [1, 4],
  [9, 2],
])('a batch is compressed with compression.gzip.level=%s', (compressionLevel, extraFlags) => {
  const { addBatch } = createQueue({ compression: 'gzip', compressionLevel })
  expect(addBatch().bytes[headerSize + 8]).toBe(extraFlags)
})

test('a copied batch is intact without its producer if the new one is not idempotent', () => {
  const { queue } = createQueue({ idempotence: false })
  const fields = { producerId: 3n, producerEpoch: 1, baseSequence: 5, transactional: true }
  queue.appendBatch(encodeBatch(fields, [{ key: null, value: Buffer.from('v') }]))
  const { bytes } = queue.waiting[0]!
  expect(producerOf(bytes)).toEqual([-1n, -1])
  ensureIntact(bytes)
})

const byKeySize = (key: Uint8Array | null) => (key === null ? 2 : key.length)

test.each<[string, ProducerOptions, key: string | null, partitions: number[]]>([
  ['in turn although no partition has a leader', { roundRobin: true }, 'k', [0, 1, 2]],
  ['by a custom partitioner', { partitioner: byKeySize }, '', [0, 0, 0]],
  ['by a custom partitioner, without a key', { partitioner: byKeySize }, null, [2, 2, 2]],
  ['away from a long queue', {}, null, [1, 1, 1]],
  ['whatever the queues, if it is not adaptive', { isAdaptive: false }, null, [0, 0, 0]],
  // The hash of this key gives partition 2.
  ['together if keys are ignored', { ignoreKeys: true }, 'k', [1, 1, 1]],
  [
    'together if keys are ignored, despite a partitioner',
    { ignoreKeys: true, partitioner: byKeySize },
    '',
    [1, 1, 1],
  ],
])('a partitioner places records %s', (_why, options, key, expected) => {
  const { settings, buffer, queue, addBatch } = createQueue(options)
  for (let count = 0; count < 9; count++) addBatch()
  const queues = [queue, ...[1, 2].map((partition) => new PartitionQueue('t', partition, buffer))]
  const placed: number[] = []
  for (const spied of queues) spied.append = () => void placed.push(spied.partition)
  const random = Object.assign(new SeededRandom(1), { number: () => 0.3 })
  const partitioner = new Partitioner(settings, random, buffer)
  const topic = {
    topic: 't',
    queues,
    available: [],
    stickyQueue: null,
    stickyBytesLeft: 0,
    roundRobinCount: 0,
  }
  const record = { key: key === null ? null : Buffer.from(key), value: null, headers: [] }
  for (const _ of expected) partitioner.append(topic, 0, record, null)
  expect(placed).toEqual(expected)
})
