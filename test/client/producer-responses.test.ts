/** What a producer reports and sends next after the less usual responses of a broker. */
import { expect, test } from 'vitest'
import { zeroUuid } from '../../src/base/uuid.ts'
import { RequestSizes } from '../../src/client/producer/request-sizes.ts'
import type { DeliveryFailure, ProducerOptions } from '../../src/client/producer/settings.ts'
import { Producer } from '../../src/client/producer.ts'
import type { ClientOptions } from '../../src/client/settings.ts'
import { initProducerId } from '../../src/protocol/apis/init-producer-id.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

async function begin(options: ProducerOptions = {}, client: Partial<ClientOptions> = {}) {
  const cluster = await ScriptedCluster.start(1)
  const partition = cluster.addTopic('t', [1])[0]!
  const broker = cluster.brokers.get(1)!
  const failures: DeliveryFailure[] = []
  const producer = new Producer(
    { ...cluster.options(), ...client },
    { lingerMs: 0, onFailure: (failure) => failures.push(failure), ...options },
  )
  const open = (name = 't') => play(cluster.clock, producer.topic(name))
  /** Sends the values, and waits until each is delivered or has failed. */
  const send = async (...values: string[]) => {
    const topic = await open()
    for (const value of values) topic.append(1, null, Buffer.from(value))
    await play(cluster.clock, producer.flush())
  }
  const countRequests = (api: string) => broker.requests.filter((name) => name === api).length
  const listErrors = () => failures.map(({ error }) => error.error)
  return { cluster, partition, broker, producer, failures, open, send, countRequests, listErrors }
}

test.each<[ErrorName, idempotence: boolean, isFailure: boolean]>([
  ['DUPLICATE_SEQUENCE_NUMBER', true, false],
  ['OUT_OF_ORDER_SEQUENCE_NUMBER', false, true],
  ['UNKNOWN_PRODUCER_ID', false, true],
  ['INVALID_PRODUCER_EPOCH', false, true],
])('a producer does not retry %s (idempotent: %s)', async (error, idempotence, isFailure) => {
  const { cluster, send, countRequests, listErrors } = await begin({ idempotence, retries: 1 })
  cluster.produceFault = () => ({ kind: 'error', error })
  await send('a')
  expect([countRequests('Produce'), listErrors()]).toEqual([1, isFailure ? [error] : []])
})

test('a producer explains CLUSTER_AUTHORIZATION_FAILED as Kafka’s does', async () => {
  const { cluster, send, failures } = await begin()
  cluster.produceFault = () => ({ kind: 'error', error: 'CLUSTER_AUTHORIZATION_FAILED' })
  await send('a')
  expect(failures[0]!.error.message).toBe('The producer is not authorized to do idempotent sends')
})

test('a batch that the response leaves out does not count as delivered', async () => {
  const { broker, send, listErrors } = await begin()
  broker.on(produce, () => ({ responses: [] }))
  await send('a')
  expect(listErrors()).toEqual(['UNKNOWN_SERVER_ERROR'])
})

test.each([
  [[0], 'INVALID_TIMESTAMP'],
  [[0, 1], 'INVALID_RECORD'],
])('a broker that rejects the records %j gives the first one %s', async (indexes, error) => {
  const { cluster, broker, producer, open, failures } = await begin()
  broker.edit(produce, ({ responses }) =>
    Object.assign(responses[0]!.partitionResponses[0]!, {
      errorCode: code('INVALID_TIMESTAMP'),
      recordErrors: indexes.map((batchIndex) => ({ batchIndex, batchIndexErrorMessage: 'late' })),
    }),
  )
  const topic = await open()
  topic.append(1, Buffer.from('key'), null)
  topic.append(1, null, Buffer.from('value'))
  await play(cluster.clock, producer.close())
  expect([...failures[0]!.records()]).toMatchObject([
    { keySize: 3, valueSize: -1, error: { error, message: 'late' }, isBystander: false },
    { keySize: -1, valueSize: 5, isBystander: !indexes.includes(1) },
  ])
})

test('a tombstone with an oversized key is reported with its sizes', async () => {
  const { open, failures } = await begin({ maxRequestSize: 100 })
  const spans = Int32Array.of(10, 210, -1, -1, 0, 0, 0)
  ;(await open()).appendSpans(1, { source: Buffer.alloc(210), spans, count: 1 })
  expect([...failures[0]!.records()]).toMatchObject([{ keySize: 200, valueSize: -1 }])
})

test('a producer names a topic whose ID the metadata lacks', async () => {
  const { broker, send, listErrors } = await begin()
  const names: string[] = []
  broker.edit(metadata, ({ topics }) => {
    for (const topic of topics) topic.topicId = zeroUuid
  })
  broker.on(produce, ({ topicData }) => {
    names.push(topicData[0]!.name)
    const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 0n }]
    return { responses: [{ name: 't', partitionResponses }] }
  })
  await send('a')
  expect([names, listErrors()]).toEqual([['t'], []])
})

test('a producer asks only once for an invalid topic', async () => {
  const { broker, open, countRequests } = await begin()
  broker.edit(metadata, ({ topics }) => {
    for (const topic of topics) topic.errorCode = code('INVALID_TOPIC_EXCEPTION')
  })
  await expect(open('a b')).rejects.toThrow('Invalid topics: [a b]')
  const count = countRequests('Metadata')
  await expect(open('a b')).rejects.toMatchObject({ error: 'INVALID_TOPIC_EXCEPTION' })
  expect(countRequests('Metadata')).toBe(count)
})

test('a producer keeps its records while its request for an ID times out', async () => {
  const { cluster, broker, partition, send } = await begin({}, { defaultApiTimeoutMs: 200 })
  broker.edit(initProducerId, (response) => {
    if (cluster.clock.monotonic() < 500) response.errorCode = code('COORDINATOR_LOAD_IN_PROGRESS')
  })
  await send('a')
  expect(partition.values).toEqual(['a'])
})

test('a batch that was never sent fails even with acks=0', async () => {
  const { partition, send, listErrors } = await begin({ acks: 0, deliveryTimeoutMs: 100 })
  partition.leader = -1
  await send('a')
  expect(listErrors()).toEqual(['REQUEST_TIMED_OUT'])
})

test('records that are appended during a flush do not linger', async () => {
  const { cluster, partition, producer, open } = await begin({ lingerMs: 60_000 })
  const topic = await open()
  topic.append(1, null, Buffer.from('a'))
  const faults = [{ kind: 'drop' } as const]
  cluster.produceFault = () => faults.pop() ?? null
  const flushed = producer.flush()
  topic.append(1, null, Buffer.from('b'))
  await play(cluster.clock, flushed)
  await pass(cluster.clock, 10)
  expect(partition.values).toEqual(['a', 'b'])
})

test('a closed producer stops looking for a leader on a shared cluster', async () => {
  const { cluster, partition, producer: owner, countRequests } = await begin()
  partition.leader = -1
  const producer = new Producer(owner.cluster, { lingerMs: 0, deliveryTimeoutMs: 50 })
  const topic = await play(cluster.clock, producer.topic('t'))
  topic.append(1, null, Buffer.from('expires'))
  await play(cluster.clock, producer.close())
  const count = countRequests('Metadata')
  partition.leader = 1
  topic.append(1, null, Buffer.alloc(20_000))
  await pass(cluster.clock, 300)
  // This would wait for the late record for ever.
  await producer.close()
  expect([countRequests('Metadata'), partition.values]).toEqual([count, []])
})

test.each<[ErrorName, delivered: number, failed: number[]]>([
  ['NOT_ENOUGH_REPLICAS', 9, []],
  ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 1, [8]],
])(
  'an enlarged batch without sequences is split after %s only if that makes no duplicates',
  async (error, delivered, failed) => {
    const sizes = { batchSize: 250, batchSizeMax: 1000 }
    const found = await begin({ ...sizes, idempotence: false, retries: 0 })
    await found.send('x'.repeat(150))
    const errors = [error]
    found.cluster.produceFault = () => (errors.pop() ? { kind: 'error', error } : null)
    await found.send(...Array(8).fill('y'.repeat(50)))
    expect(found.partition.values).toHaveLength(delivered)
    expect(found.failures.map(({ count }) => count)).toEqual(failed)
  },
)

test.each([
  [false, /closes the connection at each request .* raise its socket.request.max.bytes$/],
  [true, /^Expiring 1 record/],
])(
  'a record above socket.request.max.bytes fails (with Java’s timeouts: %s)',
  async (isScript, message) => {
    const backoffs = { retryBackoffMs: 20, retryBackoffMaxMs: 20, reconnectBackoffMs: 0 }
    const { cluster, send, failures } = await begin(
      { deliveryTimeoutMs: 500, batchSize: 100 },
      { ...backoffs, caller: isScript ? 'kafka-script' : 'command' },
    )
    cluster.requestBytesMax = 2000
    await send('x'.repeat(3000))
    expect(failures.map(({ error }) => error.message)).toEqual([expect.stringMatching(message)])
  },
)

test('lost connections are not blamed on a size close to one that was answered', () => {
  const sizes = new RequestSizes(100)
  sizes.noteAnswer(800)
  for (let count = 0; count < 10; count++) sizes.noteLoss({} as never, 900)
  expect([sizes.isHopeless(900), sizes.isHopeless(901)]).toEqual([false, true])
})

test('onFailure may append records, and is not called again before it returns', async () => {
  const calls: string[] = []
  const { cluster, partition, producer, open } = await begin({
    batchSize: 0,
    deliveryTimeoutMs: 100,
    onFailure({ ranges: [range] }) {
      calls.push(`start ${range!.first}`)
      if (range!.first === 0) topic.append(1, null, Buffer.from('again'))
      calls.push(`end ${range!.first}`)
    },
  })
  partition.leader = -1
  const topic = await open()
  for (const value of 'ab') topic.append(1, null, Buffer.from(value))
  await play(cluster.clock, producer.flush())
  expect(calls).toEqual(['start 0', 'end 0', 'start 1', 'end 1'])
})
