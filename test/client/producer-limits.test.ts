import { describe, expect, test } from 'vitest'
import { partitionForKey } from '../../src/base/murmur2.ts'
import type {
  Delivery,
  DeliveryFailure,
  ProducerOptions,
} from '../../src/client/producer/settings.ts'
import { Producer } from '../../src/client/producer.ts'
import { pause } from '../../src/host/clock.ts'
import { initProducerId } from '../../src/protocol/apis/init-producer-id.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { type Slices, spanWidth } from '../../src/protocol/batch/spans.ts'
import { code } from '../../src/protocol/errors.ts'
import type { SentResponseOf } from '../../src/protocol/schema.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

async function begin(cluster: ScriptedCluster, options: ProducerOptions = {}) {
  const failures: DeliveryFailure[] = []
  const delivered: Delivery[] = []
  const producer = new Producer(cluster.options(), {
    lingerMs: 0,
    onFailure: (each) => failures.push(each),
    onDelivered: (each) => delivered.push(each),
    ...options,
  })
  const topic = await play(cluster.clock, producer.topic('t'))
  return { producer, topic, failures, delivered }
}

const bytes = (text: string) => Buffer.from(text)

/** Cuts a text into records, one for each line. A tab ends the key. */
function cut(text: string): Slices {
  const source = Buffer.from(text)
  const numbers: number[] = []
  for (let start = 0; start < source.length; ) {
    const end = source.indexOf(10, start)
    const tab = source.subarray(start, end).indexOf(9)
    if (tab < 0) numbers.push(-1, -1, start, end, 0, 0, 0)
    else numbers.push(start, start + tab, start + tab + 1, end, 0, 0, 0)
    start = end + 1
  }
  return { source, spans: Int32Array.from(numbers), count: numbers.length / spanWidth }
}

describe('a producer calls onFailure once, with the numbers of the records', () => {
  test('if the broker rejects a batch, and delivers the others', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    let request = 0
    cluster.produceFault = () =>
      request++ === 1 ? { kind: 'error', error: 'INVALID_RECORD' } : null
    const { producer, topic, failures, delivered } = await begin(cluster, { batchSize: 110 })
    for (let i = 0; i < 10; i++) topic.append(1, null, bytes(`record ${i}`))
    await play(cluster.clock, producer.close())
    expect(failures).toHaveLength(1)
    const [failure] = failures
    expect(failure).toMatchObject({ topic: 't', partition: 0, count: 2 })
    expect(failure!.error.error).toBe('INVALID_RECORD')
    const lost = failure!.ranges.flatMap(({ first, count }) =>
      Array.from({ length: count }, (_, i) => first + i),
    )
    expect(
      [...failure!.records()].map(({ number, keySize, valueSize }) => [number, keySize, valueSize]),
    ).toEqual(lost.map((number) => [number, -1, 8]))
    const kept = Array.from({ length: 10 }, (_, i) => i).filter((i) => !lost.includes(i))
    expect(partition!.values).toEqual(kept.map((i) => `record ${i}`))
    const counted = delivered.flatMap(({ ranges }) => ranges).map(({ count }) => count)
    expect(counted.reduce((a, b) => a + b)).toBe(8)
  })

  test('if the partition has no leader for longer than delivery.timeout.ms', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const { producer, topic, failures } = await begin(cluster, { deliveryTimeoutMs: 5000 })
    cluster.produceFault = () => {
      partition!.leader = -1
      return { kind: 'error', error: 'NOT_LEADER_OR_FOLLOWER' }
    }
    topic.append(1, bytes('k'), bytes('value'))
    topic.append(1, bytes('k'), bytes('value'))
    await play(cluster.clock, producer.flush())
    expect(failures).toHaveLength(1)
    expect(failures[0]!.error.error).toBe('REQUEST_TIMED_OUT')
    expect(failures[0]!.error.message).toMatch(
      /^the time ran out after 5000 ms.*the last attempt got NOT_LEADER_OR_FOLLOWER/,
    )
    expect(failures[0]!.ranges).toEqual([{ first: 0, count: 2 }])
    partition!.leader = 1
    cluster.produceFault = () => null
    topic.append(1, null, bytes('later'))
    await play(cluster.clock, producer.close())
    expect(partition!.values).toEqual(['later'])
  })

  test('after as many retries as the setting allows', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.addTopic('t', [1])
    let requests = 0
    cluster.produceFault = () => {
      requests++
      return { kind: 'error', error: 'NOT_ENOUGH_REPLICAS' }
    }
    const { producer, topic, failures } = await begin(cluster, { retries: 3 })
    topic.append(1, null, bytes('value'))
    await play(cluster.clock, producer.close())
    expect(requests).toBe(4)
    expect(failures.map(({ error }) => error.error)).toEqual(['NOT_ENOUGH_REPLICAS'])
  })

  test('for each record if none fits into buffer.memory, and still has room for the next one', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.addTopic('t', [1])
    const { producer, topic, failures } = await begin(cluster, { bufferMemory: 0 })
    expect(topic.append(1, null, bytes('one'))).toBe(true)
    expect(topic.appendSpans(1, cut('two\nthree\n'))).toBe(true)
    await producer.room()
    await play(cluster.clock, producer.close())
    expect(failures.map(({ error }) => error.error)).toEqual(
      Array.from({ length: 3 }, () => 'MESSAGE_TOO_LARGE'),
    )
  })

  test('for records above max.request.size, with the message of Kafka, before it sends anything', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const { producer, topic, failures } = await begin(cluster, { maxRequestSize: 1000 })
    topic.append(1, null, bytes('before'))
    topic.append(1, null, Buffer.alloc(1000, 120))
    const slices = cut(`short\n${'y'.repeat(2000)}\nafter\n`)
    topic.appendSpans(1, slices)
    await play(cluster.clock, producer.close())
    // 61 of the batch, 21 of the record, 1 for the null key, 2 for the length of 1000, 1 for no
    // headers
    expect(failures.map(({ error }) => error.message)).toEqual([
      'The message is 1086 bytes when serialized which is larger than 1000, which is the value of the max.request.size configuration.',
      'The message is 2086 bytes when serialized which is larger than 1000, which is the value of the max.request.size configuration.',
    ])
    expect(failures.map(({ ranges }) => ranges)).toEqual([
      [{ first: 1, count: 1 }],
      [{ first: 3, count: 1 }],
    ])
    expect(partition!.values).toEqual(['before', 'short', 'after'])
  })

  test('if the broker refuses a producer id', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.addTopic('t', [1])
    cluster.brokers.get(1)!.on(initProducerId, () => ({
      errorCode: code('CLUSTER_AUTHORIZATION_FAILED'),
      producerId: -1n,
      producerEpoch: -1,
    }))
    const { producer, topic, failures } = await begin(cluster)
    topic.append(1, null, bytes('value'))
    await play(cluster.clock, producer.close())
    expect(failures.map(({ error }) => error.error)).toEqual(['CLUSTER_AUTHORIZATION_FAILED'])
  })

  test('or throws, if the topic does not exist after max.block.ms', async () => {
    const cluster = await ScriptedCluster.start(1)
    const producer = new Producer(cluster.options(), { maxBlockMs: 1500 })
    await expect(play(cluster.clock, producer.topic('nowhere'))).rejects.toMatchObject({
      error: 'REQUEST_TIMED_OUT',
      message: expect.stringMatching(
        /^Topic nowhere not present in metadata after 1500 ms; the last attempt got UNKNOWN_TOPIC/,
      ),
    })
    await play(cluster.clock, producer.close())
  })
})

describe('a producer splits a batch that is too large for the broker', () => {
  test.each([
    { compression: 'none' as const, batchBytesMax: 300 },
    { compression: 'none' as const, batchBytesMax: 90 },
    { compression: 'gzip' as const, batchBytesMax: 200 },
  ])(
    'with compression $compression, until the parts have at most $batchBytesMax bytes',
    async ({ compression, batchBytesMax }) => {
      const cluster = await ScriptedCluster.start(1)
      const [partition] = cluster.addTopic('t', [1])
      cluster.batchBytesMax = batchBytesMax
      const { producer, topic, failures } = await begin(cluster, { compression, batchSize: 5000 })
      const values = Array.from({ length: 300 }, (_, i) => `record ${i}`)
      for (const value of values) topic.append(1, null, bytes(value))
      await play(cluster.clock, producer.close())
      expect(failures).toEqual([])
      expect(partition!.values).toEqual(values)
    },
  )

  test('until only the record that is itself too large fails', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    cluster.batchBytesMax = 200
    const { producer, topic, failures } = await begin(cluster, { batchSize: 5000 })
    const values = Array.from({ length: 40 }, (_, i) => (i === 17 ? 'x'.repeat(500) : `${i}`))
    for (const value of values) topic.append(1, null, bytes(value))
    await play(cluster.clock, producer.close())
    expect(failures.map(({ ranges }) => ranges)).toEqual([[{ first: 17, count: 1 }]])
    expect(failures[0]!.error.error).toBe('MESSAGE_TOO_LARGE')
    expect(partition!.values).toEqual(values.filter((_, i) => i !== 17))
  })
})

describe('the partitioner', () => {
  const count = 3000
  const text = Array.from({ length: count }, (_, i) => `record number ${i}\n`).join('')

  test('chooses by the hash of the key, for single records and for chunks', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', [1, 1, 1, 1, 1])
    const { producer, topic } = await begin(cluster)
    const keyed = Array.from({ length: count }, (_, i) => `key ${i % 100}\tvalue ${i}\n`)
    const slices = cut(keyed.join(''))
    topic.appendSpans(1, slices)
    for (let i = 0; i < count; i++)
      topic.append(1, bytes(`key ${i % 100}`), bytes(`value ${count + i}`))
    await play(cluster.clock, producer.close())
    const expected: string[][] = [[], [], [], [], []]
    for (let i = 0; i < 2 * count; i++) {
      expected[partitionForKey(bytes(`key ${i % 100}`), 5)]!.push(`value ${i}`)
    }
    expect(partitions.map(({ values }) => values)).toEqual(expected)
  })

  test('gives records to the partitions in turn with roundRobin, with and without a key', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', [1, 1, 1])
    const { producer, topic } = await begin(cluster, { roundRobin: true })
    topic.appendSpans(1, cut('same\ta\nb\nsame\tc\nd\n'))
    for (const value of ['e', 'f']) topic.append(1, bytes('same'), bytes(value))
    await play(cluster.clock, producer.close())
    expect(partitions.map(({ values }) => values)).toEqual([
      ['a', 'd'],
      ['b', 'e'],
      ['c', 'f'],
    ])
  })

  test('keeps records without a key together, and uses all partitions about equally', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', [1, 1, 1])
    const { producer, topic } = await begin(cluster, { batchSize: 4000, stickyBytes: 500 })
    const slices = cut(text)
    topic.appendSpans(1, slices)
    await play(cluster.clock, producer.close())
    const all = partitions.flatMap(({ values }) => values)
    expect(all).toHaveLength(count)
    expect(new Set(all).size).toBe(count)
    for (const { values } of partitions) {
      expect(values.length).toBeGreaterThan(count / 5)
      const numbers = values.map((value) => Number(value.split(' ')[2]))
      expect(numbers).toEqual([...numbers].sort((a, b) => a - b))
      const runs = numbers.filter((number, i) => number !== (numbers[i - 1] ?? -2) + 1).length
      expect(values.length / runs).toBeGreaterThan(15)
    }
  })

  test('gives no records without a key to a partition without a leader', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', [1, -1, 1])
    const { producer, topic } = await begin(cluster, { batchSize: 500 })
    const slices = cut(text)
    topic.appendSpans(1, slices)
    await play(cluster.clock, producer.close())
    expect(partitions.map(({ values }) => values.length > 0)).toEqual([true, false, true])
  })

  test('places records that are larger than stickyBytes', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', [1, 1])
    const { producer, topic } = await begin(cluster, { batchSize: 3000, stickyBytes: 100 })
    const large = Array.from(
      { length: 50 },
      (_, i) => `${i} ${'z'.repeat(i % 3 === 0 ? 4000 : 400)}\n`,
    )
    const slices = cut(large.join(''))
    topic.appendSpans(1, slices)
    await play(cluster.clock, producer.close())
    const all = partitions.flatMap(({ values }) => values)
    expect(all.map((value) => Number(value.split(' ')[0])).sort((a, b) => a - b)).toEqual(
      Array.from({ length: 50 }, (_, i) => i),
    )
  })
})

describe('a producer', () => {
  test('has no room when its buffer is full, and has room again after responses', async () => {
    const cluster = await ScriptedCluster.start(1)
    cluster.addTopic('t', [1])
    const { producer, topic } = await begin(cluster, { bufferMemory: 2000, batchSize: 500 })
    let appended = 0
    while (topic.append(1, null, Buffer.alloc(100))) appended++
    expect(appended).toBeGreaterThan(15)
    expect(appended).toBeLessThan(20)
    let hasRoom = false
    const room = producer.room().then(() => {
      hasRoom = true
    })
    await Promise.resolve()
    expect(hasRoom).toBe(false)
    await play(cluster.clock, room)
    expect(producer.bufferedBytes).toBeLessThanOrEqual(1500)
    await play(cluster.clock, producer.close())
    expect(producer.bufferedBytes).toBe(0)
  })

  test('sends half-full batches before linger.ms is over if its buffer is full', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', Array(8).fill(1))
    const lingerMs = 60_000
    const { producer, topic } = await begin(cluster, { bufferMemory: 4000, lingerMs })
    let appended = 0
    while (topic.append(1, null, Buffer.alloc(100), [], appended % 8)) appended++
    expect(partitions.every(({ values }) => values.length === 0)).toBe(true)
    const before = cluster.clock.monotonic()
    await play(cluster.clock, producer.room())
    expect(cluster.clock.monotonic() - before).toBeLessThan(lingerMs / 10)
    expect(producer.bufferedBytes).toBeLessThanOrEqual(3000)
    // The newest batches stay open.
    expect(producer.bufferedBytes).toBeGreaterThan(1000)
    await play(cluster.clock, producer.close())
    expect(partitions.reduce((sum, { values }) => sum + values.length, 0)).toBe(appended + 1)
  })

  test('sends half-full batches of a full buffer with linger.ms=0', async () => {
    const cluster = await ScriptedCluster.start(1)
    const partitions = cluster.addTopic('t', Array(8).fill(1))
    const { producer, topic } = await begin(cluster, { bufferMemory: 4000, lingerMs: 0 })
    let appended = 0
    while (topic.append(1, null, Buffer.alloc(100), [], appended % 8)) appended++
    await play(cluster.clock, producer.room())
    await play(cluster.clock, producer.close())
    expect(partitions.reduce((sum, { values }) => sum + values.length, 0)).toBe(appended + 1)
  })

  test('sends a batch that is not full after linger.ms', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const { producer, topic } = await begin(cluster, { lingerMs: 1000 })
    topic.append(1, null, bytes('value'))
    await pass(cluster.clock, 950)
    expect(partition!.values).toEqual([])
    await pass(cluster.clock, 100)
    expect(partition!.values).toEqual(['value'])
    await play(cluster.clock, producer.close())
  })

  test('fills its batches while the partition has no leader', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [-1])
    const { producer, topic, failures } = await begin(cluster, { lingerMs: 0, batchSize: 10_000 })
    const values = Array.from({ length: 50 }, (_, i) => `record ${i}`)
    for (const value of values) {
      topic.append(1, null, bytes(value))
      await pass(cluster.clock, 10)
    }
    cluster.move('t', 0, 1)
    // The batches leave without a flush.
    await pass(cluster.clock, 2000)
    expect(partition!.values).toEqual(values)
    expect(partition!.batches.length).toBeLessThan(5)
    expect(failures).toEqual([])
    await play(cluster.clock, producer.close())
  })

  test('counts records as delivered when they are sent with acks=0', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const { producer, topic, failures } = await begin(cluster, { acks: 0, batchSize: 100 })
    const values = Array.from({ length: 50 }, (_, i) => `record ${i}`)
    for (const value of values) topic.append(1, null, bytes(value))
    await play(cluster.clock, producer.flush())
    await pass(cluster.clock, 50)
    expect(failures).toEqual([])
    expect(partition!.values).toEqual(values)
    await play(cluster.clock, producer.close())
  })

  test('gives up a refused batch after delivery.timeout.ms with acks=0', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    let isDiskFull = true
    cluster.produceFault = () =>
      isDiskFull ? { kind: 'error', error: 'KAFKA_STORAGE_ERROR' } : null
    const options = { acks: 0, deliveryTimeoutMs: 1050, requestTimeoutMs: 500 } as const
    const { producer, topic } = await begin(cluster, options)
    topic.append(1, null, bytes('refused'))
    await play(cluster.clock, producer.flush())
    isDiskFull = false
    topic.append(1, null, bytes('later'))
    await play(cluster.clock, producer.close())
    expect(partition!.values).toEqual(['later'])
  })

  test('has at most max.in.flight.requests.per.connection requests in flight', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const broker = cluster.brokers.get(1)!
    const answer = broker.scriptOf(produce)!
    let most = 0
    broker.on(produce, async (request, call) => {
      await new Promise<void>((resolve) => {
        cluster.clock.schedule(50, resolve)
      })
      most = Math.max(most, broker.inFlight)
      return answer(request, call) as never
    })
    const { producer, topic } = await begin(cluster, { maxInFlight: 3, batchSize: 110 })
    for (let i = 0; i < 100; i++) topic.append(1, null, bytes(`record ${i}`))
    await play(cluster.clock, producer.close())
    expect(most).toBe(3)
    expect(partition!.values).toHaveLength(100)
  })

  test.each([
    {
      how: 'batches that grow up to the limit',
      network: 'fast',
      bytesPerMs: 1000,
      largest: 16_000,
    },
    // Five batches of 4,000 bytes would take longer than the timeout.
    { how: 'small batches', network: 'slow', bytesPerMs: 10, largest: 1000 },
  ])('sends $how on a $network network', async ({ bytesPerMs, largest }) => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const broker = cluster.brokers.get(1)!
    const append = broker.scriptOf(produce)!
    const sizes: number[] = []
    broker.on(produce, async (request, call) => {
      const size = request.topicData[0]!.partitionData[0]!.records!.length
      sizes.push(size)
      await pause(cluster.clock, size / bytesPerMs)
      return append(request, call) as SentResponseOf<typeof produce>
    })
    const { producer, topic, failures } = await begin(cluster, {
      batchSize: 1000,
      batchSizeMax: 16_000,
      bufferMemory: 64_000,
      requestTimeoutMs: 1500,
    })
    const values = Array.from({ length: 3000 }, (_, i) => `record ${i}`.padEnd(90))
    for (const value of values) {
      if (!topic.append(1, null, bytes(value))) await play(cluster.clock, producer.room())
    }
    await play(cluster.clock, producer.close())
    expect(failures).toEqual([])
    expect(partition!.values).toEqual(values)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(largest)
    expect(Math.max(...sizes)).toBeGreaterThan(0.9 * largest)
    // A second attempt would follow a timeout.
    expect(sizes.length).toBe(partition!.batches.length)
  })

  test('sends to the new leader at once if the old one names it in its response', async () => {
    const cluster = await ScriptedCluster.start(2)
    const [partition] = cluster.addTopic('t', [1])
    const { producer, topic } = await begin(cluster)
    topic.append(1, null, bytes('first'))
    await play(cluster.clock, producer.flush())
    const answer = cluster.brokers.get(1)!.scriptOf(produce)!
    cluster.brokers.get(1)!.on(produce, async (request, call) => {
      const answered = (await answer(request, call)) as {
        responses: { partitionResponses: object[] }[]
      }
      for (const each of answered.responses) {
        for (const one of each.partitionResponses) {
          Object.assign(one, { currentLeader: { leaderId: 2, leaderEpoch: 1 } })
        }
      }
      return answered as never
    })
    cluster.move('t', 0, 2)
    const metadataBefore = cluster.brokers
      .get(1)!
      .requests.filter((name) => name === 'Metadata').length
    const began = cluster.clock.monotonic()
    topic.append(1, null, bytes('second'))
    await play(cluster.clock, producer.flush())
    expect(cluster.clock.monotonic() - began).toBeLessThan(50)
    const requests = [...cluster.brokers.values()].flatMap((each) => each.requests)
    expect(requests.filter((name) => name === 'Metadata')).toHaveLength(metadataBefore)
    expect(partition!.values).toEqual(['first', 'second'])
    await play(cluster.clock, producer.close())
  })

  test('sends nothing to a broker until its throttle time is over', async () => {
    const cluster = await ScriptedCluster.start(1)
    const [partition] = cluster.addTopic('t', [1])
    const { producer, topic } = await begin(cluster)
    const answer = cluster.brokers.get(1)!.scriptOf(produce)!
    cluster.brokers.get(1)!.on(
      produce,
      async (request, call) =>
        ({
          ...((await answer(request, call)) as object),
          throttleTimeMs: 2000,
        }) as never,
    )
    topic.append(1, null, bytes('first'))
    await play(cluster.clock, producer.flush())
    topic.append(1, null, bytes('second'))
    const flushed = producer.flush()
    await pass(cluster.clock, 1900)
    expect(partition!.values).toEqual(['first'])
    await play(cluster.clock, flushed)
    expect(partition!.values).toEqual(['first', 'second'])
    await play(cluster.clock, producer.close())
  })

  test('sends a batch when a throttle ends between two readings of the clock', async () => {
    for (let readings = 1; readings <= 20; readings++) {
      const cluster = await ScriptedCluster.start(1)
      const [partition] = cluster.addTopic('t', [1])
      const { producer, topic } = await begin(cluster)
      const broker = cluster.brokers.get(1)!
      const answer = broker.scriptOf(produce)!
      let throttledAt = 0
      broker.on(produce, async (request, call) => {
        const response = (await answer(request, call)) as object
        throttledAt = cluster.clock.monotonic()
        return { ...response, throttleTimeMs: 2000 } as never
      })
      topic.append(1, null, bytes('first'))
      await play(cluster.clock, producer.flush())
      cluster.clock.advance(throttledAt + 1900 - cluster.clock.monotonic())
      topic.append(1, null, bytes('second'))
      const monotonic = cluster.clock.monotonic.bind(cluster.clock)
      let count = 0
      cluster.clock.monotonic = () => monotonic() + (++count > readings ? 200 : 0)
      void producer.flush()
      await pass(cluster.clock, 500)
      expect(partition!.values, `after ${readings} readings`).toEqual(['first', 'second'])
    }
  })
})

test.each([
  { options: { idempotence: true, acks: 1 as const }, text: /Must set acks to all/ },
  { options: { idempotence: true, maxInFlight: 6 }, text: /at most 5/ },
  { options: { retries: 0 }, text: /Must set retries to non-zero/ },
])('a producer refuses settings that contradict each other: $text', async ({ options, text }) => {
  const cluster = await ScriptedCluster.start(1)
  expect(() => new Producer(cluster.options(), options)).toThrow(text)
})

test('a producer chooses partitions only for the records of a chunk that have none', async () => {
  const cluster = await ScriptedCluster.start(1)
  const partitions = cluster.addTopic('t', [1, 1, 1])
  const { producer, topic } = await begin(cluster, { partitioner: (key) => Number(`${key}`) })
  topic.appendSpans(1, cut('1\ta\n1\tb\n2\tc\n0\td\n'), Int32Array.of(0, -1, -1, 2))
  await play(cluster.clock, producer.close())
  expect(partitions.map(({ values }) => values)).toEqual([['a'], ['b'], ['c', 'd']])
})

test('a producer reports record numbers in as few ranges as possible', async () => {
  const cluster = await ScriptedCluster.start(1)
  cluster.addTopic('t', [1])
  const { producer, topic, delivered } = await begin(cluster, {
    batchSize: 200,
    maxRequestSize: 400,
  })
  // The records of 500 bytes are rejected, and the last one needs a new batch.
  for (const size of [1, 1, 500, 1, 500, 150]) topic.appendSpans(1, cut(`${'x'.repeat(size)}\n`))
  await play(cluster.clock, producer.close())
  const batches = delivered.map(({ ranges }) =>
    ranges.map(({ first, count }) => `${first}+${count}`),
  )
  expect(batches).toEqual([['0+2', '3+1'], ['5+1']])
})

test('a producer refreshes stale metadata only when it has records to send', async () => {
  const cluster = await ScriptedCluster.start(1)
  cluster.addTopic('t', [1])
  const { producer, topic } = await begin(cluster)
  const { requests } = cluster.brokers.get(1)!
  const refreshes = async () => {
    requests.length = 0
    await play(cluster.clock, producer.flush())
    await pass(cluster.clock, 200)
    return requests.includes('Metadata')
  }
  await pass(cluster.clock, 20)
  producer.cluster.markStale()
  expect(await refreshes()).toBe(false)
  for (const isStale of [true, false]) {
    topic.append(1, null, bytes('value'))
    expect(await refreshes()).toBe(isStale)
  }
  await play(cluster.clock, producer.close())
})

test.each([
  ['waits for a silent leader that is still elected', { leader: 1, isOpen: true }],
  ['waits for a silent leader that has no successor', { leader: -1, isOpen: true }],
  ['leaves a silent leader that has a successor', { leader: 2, isOpen: false }],
])('a producer %s', async (_, { leader, isOpen }) => {
  const cluster = await ScriptedCluster.start(2)
  const [partition] = cluster.addTopic('t', [1])
  const { producer, topic, delivered } = await begin(cluster)
  const broker = cluster.brokers.get(1)!
  broker.on(produce, () => new Promise(() => {}))
  topic.append(1, null, bytes('value'))
  await pass(cluster.clock, 50)
  const connection = producer.cluster.openConnection(1)!
  cluster.move('t', 0, leader)
  await pass(cluster.clock, 400)
  expect(connection.isOpen).toBe(true)
  await pass(cluster.clock, 200)
  expect(connection.isOpen).toBe(isOpen)
  cluster.move('t', 0, 2)
  await pass(cluster.clock, 600)
  expect([delivered.length, partition!.values]).toEqual([1, ['value']])
  await play(cluster.clock, producer.close())
})
