/**
 * A producer that makes its batches larger than `batchSize` loses no record that batches of this
 * size would deliver, and keeps the order.
 */
import { describe, expect, test } from 'vitest'
import type { DeliveryFailure, ProducerOptions } from '../../src/client/producer/settings.ts'
import { Producer } from '../../src/client/producer.ts'
import { pause } from '../../src/host/clock.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import type { SentResponseOf } from '../../src/protocol/schema.ts'
import { SeededRandom } from '../sim/random.ts'
import { type Fault, ScriptedCluster } from './support/scripted-cluster.ts'
import { play } from './support/time.ts'

const values = Array.from({ length: 2000 }, (_, i) => `record ${i}`.padEnd(90))
const batchSize = 1000
const batchSizeMax = 16_000

/** Sends all values, as console-producer does with a pipe. */
async function send(cluster: ScriptedCluster, options: ProducerOptions = {}, partitionCount = 1) {
  const partitions = cluster.addTopic('t', Array(partitionCount).fill(1))
  const sizes: number[] = []
  const broker = cluster.brokers.get(1)!
  const append = broker.scriptOf(produce)!
  broker.on(produce, (request, call) => {
    sizes.push(request.topicData[0]!.partitionData[0]!.records!.length)
    return append(request, call) as SentResponseOf<typeof produce>
  })
  const failures: DeliveryFailure[] = []
  const producer = new Producer(cluster.options(), {
    batchSize,
    batchSizeMax,
    bufferMemory: 4 * batchSizeMax,
    lingerMs: 0,
    retries: 3,
    onFailure: (failure) => failures.push(failure),
    ...options,
  })
  const topic = await play(cluster.clock, producer.topic('t'))
  for (const [number, value] of values.entries()) {
    const hasRoom = topic.append(1, null, Buffer.from(value), [], number % partitionCount)
    if (!hasRoom) await play(cluster.clock, producer.room())
  }
  await play(cluster.clock, producer.close())
  const lost = failures.flatMap((failure) => [...failure.records()].map(({ number }) => number))
  const written = partitions.flatMap((partition) => partition.values)
  return { written, lost, failures, largest: Math.max(...sizes), requests: sizes.length }
}

const without = (lost: readonly number[]) => values.filter((_, number) => !lost.includes(number))

describe('a producer with enlarged batches', () => {
  test.each<ProducerOptions>([
    { compression: 'none', acks: -1 },
    { compression: 'gzip', acks: -1 },
    { compression: 'none', acks: 1 },
  ])(
    'loses no more records next to a refused one than with small batches (acks $acks, $compression)',
    async (options) => {
      const cluster = await ScriptedCluster.start(1)
      for (const number of [1000, 1001, 1500]) cluster.refusedValues.add(values[number]!)
      const { written, lost, largest } = await send(cluster, options)
      expect(lost).toEqual(expect.arrayContaining([1000, 1001, 1500]))
      expect(lost.length).toBeLessThanOrEqual((3 * batchSize) / values[0]!.length)
      expect(written).toEqual(without(lost))
      if (options.compression === 'none') expect(largest).toBeGreaterThan(3 * batchSize)
    },
  )

  test.each([-1, 1] as const)('sends small batches after a refusal (acks %i)', async (acks) => {
    const cluster = await ScriptedCluster.start(1)
    cluster.batchBytesMax = 2 * batchSize
    const { written, lost, requests } = await send(cluster, { acks })
    expect(lost).toEqual([])
    expect(written).toEqual(values)
    expect(requests).toBeLessThan((1.3 * values.join('').length) / (0.9 * batchSize))
  })

  test.each(['none', 'gzip'] as const)(
    'falls back to the largest size that was accepted (%s)',
    async (compression) => {
      const cluster = await ScriptedCluster.start(1)
      cluster.batchBytesMax = compression === 'none' ? 8 * batchSize : 700
      const { written, requests, largest } = await send(cluster, { compression })
      expect(largest).toBeGreaterThan(cluster.batchBytesMax)
      expect(written).toEqual(values)
      // With batches of the usual size, there would be more than 200.
      expect(requests).toBeLessThan(140)
    },
  )

  test('stores no record twice if the limit is lowered after a lost response', async () => {
    const cluster = await ScriptedCluster.start(1)
    let requests = 0
    cluster.produceFault = () => {
      if (++requests === 91) cluster.batchBytesMax = 2 * batchSize
      return requests === 90 ? { kind: 'lose-response' } : null
    }
    const { written, failures } = await send(cluster, { maxInFlight: 1 })
    expect(written).toEqual(values)
    expect(new Set(failures.map(({ fate }) => fate))).toEqual(new Set(['unknown']))
  })

  test.each([3, 8, 15])(
    'splits the batches that exceed a socket.request.max.bytes of %i kB',
    async (kilobytes) => {
      const cluster = await ScriptedCluster.start(1)
      cluster.requestBytesMax = kilobytes * 1000
      const { written, lost, largest } = await send(cluster)
      expect(largest).toBeGreaterThan(cluster.requestBytesMax)
      expect([written, lost]).toEqual([values, []])
      expect(cluster.clock.monotonic()).toBeLessThan(20_000)
    },
  )

  test('splits batches of a size that the broker accepted before its limit was lowered', async () => {
    const cluster = await ScriptedCluster.start(1)
    const isLate = () => cluster.topics.get('t')!.partitions[0]!.values.length > 1500
    cluster.produceFault = () => {
      if (isLate()) cluster.requestBytesMax = 3 * batchSize
      return null
    }
    const { written } = await send(cluster)
    expect(written).toEqual(values)
  })

  test('stores no record twice if it splits a batch that the broker has appended', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.produceFault = (_, bytes) => (bytes > 8 * batchSize ? { kind: 'lose-response' } : null)
    const { written, failures } = await send(cluster)
    expect(written).toEqual(values)
    expect(new Set(failures.map(({ fate }) => fate))).toEqual(new Set(['unknown']))
  })

  test.each(Array.from({ length: Number(process.env.JACKDAW_BATCH_SEEDS ?? 12) }, (_, n) => n))(
    'stores each record once or reports it, under a request limit and faults (seed %i)',
    async (seed) => {
      const random = new SeededRandom(seed)
      const cluster = await ScriptedCluster.start(1)
      const limit = random.pick([3000, 8000, 15_000])
      const faults: Fault[] = [{ kind: 'drop' }, { kind: 'lose-response' }]
      cluster.produceFault = (_, bytes) =>
        bytes > limit || random.chance(0.1) ? random.pick(faults) : null
      const { written, lost } = await send(cluster)
      const stored = new Set(written)
      expect(written).toEqual(values.filter((value) => stored.has(value)))
      expect(without(lost).filter((value) => !stored.has(value))).toEqual([])
    },
  )

  test('without idempotence, names socket.request.max.bytes and delivers the later batches', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.requestBytesMax = 3 * batchSize
    const { written, lost, failures } = await send(cluster, { acks: 1 })
    expect(written).toEqual(without(lost))
    expect(lost.length).toBeLessThan(values.length / 10)
    expect(failures[0]!.error.message).toMatch(/^broker 1 closes .*socket.request.max.bytes/)
  })

  test('keeps the usual batches for small input, however it trickles in', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.requestBytesMax = 2 * batchSize
    const [partition] = cluster.addTopic('t', [1])
    const options = { batchSize, batchSizeMax, smallInputBytes: 4 * batchSizeMax, lingerMs: 0 }
    const producer = new Producer(cluster.options(), options)
    const topic = await play(cluster.clock, producer.topic('t'))
    const input = values.slice(0, 500)
    for (const [number, value] of input.entries()) {
      topic.append(1, null, Buffer.from(value))
      if (number % 100 === 99) await play(cluster.clock, producer.flush())
    }
    await play(cluster.clock, producer.close())
    expect(partition!.values).toEqual(input)
  })

  test('sends fewer batches in a request if together they exceed socket.request.max.bytes', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.requestBytesMax = 6 * batchSize
    const { written, lost } = await send(cluster, { batchSizeMax: 4 * batchSize }, 12)
    expect([written.toSorted(), lost]).toEqual([values.toSorted(), []])
  })

  test.each<{ why: string; fault: Fault }>([
    { why: 'connections break', fault: { kind: 'drop' } },
    { why: 'responses are lost', fault: { kind: 'lose-response' } },
    { why: 'too few replicas are in sync', fault: { kind: 'error', error: 'NOT_ENOUGH_REPLICAS' } },
    { why: 'the broker reports a timeout', fault: { kind: 'error', error: 'REQUEST_TIMED_OUT' } },
    { why: 'the broker fails', fault: { kind: 'error', error: 'UNKNOWN_SERVER_ERROR' } },
  ])('loses no more records than with small batches if $why for a while', async ({ fault }) => {
    const outcomes = []
    for (const largest of [batchSize, batchSizeMax]) {
      const cluster = await ScriptedCluster.start(1)
      const [from, to] = [20, 40]
      let request = 0
      cluster.produceFault = () => (request++ >= from && request <= to ? fault : null)
      const { written, lost } = await send(cluster, { batchSizeMax: largest })
      expect(written.filter((value) => !lost.includes(values.indexOf(value)))).toEqual(
        without(lost),
      )
      expect(new Set(written).size).toBe(written.length)
      outcomes.push(lost.length)
    }
    expect(outcomes[1]).toBeLessThanOrEqual(outcomes[0]!)
  })

  test('delivers everything if the network becomes 20 times slower', async () => {
    const cluster = await ScriptedCluster.start(1)
    const broker = cluster.brokers.get(1)!
    const append = broker.scriptOf(produce)!
    let requests = 0
    let free = 0
    broker.on(produce, async (request, call) => {
      const size = request.topicData[0]!.partitionData[0]!.records!.length
      const now = cluster.clock.monotonic()
      free = Math.max(free, now) + size / (requests++ < 12 ? 200 : 10)
      await pause(cluster.clock, free - now)
      return append(request, call) as SentResponseOf<typeof produce>
    })
    const { written, lost } = await send(cluster, { requestTimeoutMs: 1500 })
    expect(lost).toEqual([])
    expect(written).toEqual(values)
  })

  test.each(Array.from({ length: 6 }, (_, seed) => seed))(
    'writes every record once and in order with refusals and lost responses (seed %i)',
    async (seed) => {
      const random = new SeededRandom(seed)
      const cluster = await ScriptedCluster.start(1)
      cluster.batchBytesMax = random.pick([900, 3000, 10_000])
      cluster.produceFault = () =>
        random.chance(0.8)
          ? null
          : random.pick<Fault>([
              { kind: 'drop' },
              { kind: 'lose-response' },
              { kind: 'error', error: 'NOT_LEADER_OR_FOLLOWER' },
            ])
      const { written, lost } = await send(cluster, { retries: 100, deliveryTimeoutMs: 3_600_000 })
      expect(lost).toEqual([])
      expect(written).toEqual(values)
    },
  )
})

test('without idempotence, the parts of a refused batch keep their order', async () => {
  const cluster = await ScriptedCluster.start(1)
  cluster.batchBytesMax = 300
  const [partition] = cluster.addTopic('t', [1])
  const producer = new Producer(cluster.options(), { acks: 1, lingerMs: 50_000 })
  const topic = await play(cluster.clock, producer.topic('t'))
  // The second half of the batch is small enough, the first half is not.
  const written = ['a', 'b', 'c'].map((letter) => letter.repeat(120)).concat('short')
  for (const value of written) topic.append(1, null, Buffer.from(value))
  await play(cluster.clock, producer.close())
  expect(partition!.values).toEqual(written)
})

test.each([0, 1] as const)('a producer with acks=%i joins up to 5 small batches', async (acks) => {
  const { written, largest } = await send(await ScriptedCluster.start(1), { acks })
  expect(largest).toBeLessThanOrEqual(5 * batchSize)
  expect(largest).toBeGreaterThan(4 * batchSize)
  expect(written).toEqual(values)
})

test('with acks=0, a refused record loses at most one small batch', async () => {
  const cluster = await ScriptedCluster.start(1)
  cluster.refusedValues.add(values[1000]!)
  const { written, lost } = await send(cluster, { acks: 0 })
  expect(lost).toEqual([])
  const missing = values.filter((value) => !written.includes(value))
  expect(missing).toContain(values[1000])
  expect(missing.length).toBeLessThanOrEqual(batchSize / values[0]!.length)
  expect(written).toEqual(values.filter((value) => !missing.includes(value)))
})

test('with acks=0, no record is written twice if responses are lost', async () => {
  const cluster = await ScriptedCluster.start(1)
  let requests = 0
  cluster.produceFault = () => (++requests % 10 === 0 ? { kind: 'lose-response' } : null)
  const { written, lost } = await send(cluster, { acks: 0 })
  expect(lost).toEqual([])
  expect(new Set(written).size).toBe(written.length)
})
