/** Holds, dropped responses and disconnects, as real clients and `jackdaw fail` see them. */
import { Kafka as KafkaJs, Partitioners, type ProducerConfig } from 'kafkajs'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Failure, FailureOptions, Kafka } from '../../../src/library/types.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { run, start } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'

let kafka: Kafka
beforeAll(async () => {
  kafka = await startKafka({ brokers: 2 })
}, 60_000)
afterAll(() => kafka.stop())

let topicCount = 0
async function createTopic(): Promise<string> {
  const topic = `orders-${++topicCount}`
  await kafka.createTopics({ [topic]: { partitions: 1, replicas: 2 } })
  await kafka.produce(topic, 'first')
  return topic
}

const createClient = (clientId: string) =>
  new KafkaJs({ brokers: [...kafka.brokers], clientId, logLevel: 0 })

async function connectProducer(clientId: string, config: ProducerConfig = {}) {
  const createPartitioner = Partitioners.DefaultPartitioner
  const producer = createClient(clientId).producer({ createPartitioner, ...config })
  await producer.connect()
  onTestFinished(() => producer.disconnect())
  return producer
}

async function inject(options: FailureOptions & { followers?: boolean }): Promise<Failure> {
  const failure = await kafka.fail(options)
  onTestFinished(() => failure.end())
  return failure
}

const readValues = async (topic: string) => (await kafka.records(topic)).map(({ value }) => value)

const waitUntilHeld = (hold: Failure, count: number) =>
  vi.waitFor(async () => expect(await hold.held()).toBe(count), 30_000)

async function fail(...args: string[]): Promise<string> {
  const command = jackdawCommand('jackdaw', ['fail', ...args], { JACKDAW_HOME: kafka.home })!
  const { stdout, stderr } = await run(command, { timeoutMs: 60_000 })
  return `${stdout}${stderr}`
}

test('a held record of a killed producer never appears', async () => {
  const topic = await createTopic()
  const hold = await inject({ api: 'Produce', hold: true, topic })
  const program = `
    const producer = new (require('kafkajs').Kafka)({ brokers: ['${kafka.brokers[0]}'] }).producer()
    producer.connect().then(() => producer.send({ topic: '${topic}', messages: [{ value: 'x' }] }))`
  const env = { NODE_PATH: `${projectRoot}/node_modules` }
  const { child } = start({ command: process.execPath, args: ['-e', program], env })
  onTestFinished(() => void child.kill('SIGKILL'))
  await waitUntilHeld(hold, 1)
  child.kill('SIGKILL')
  await waitUntilHeld(hold, 0)
  await hold.end()
  await kafka.produce(topic, 'last')
  expect(await readValues(topic)).toEqual(['first', 'last'])
})

test('a hold for one topic applies to requests with its id, and to no others', async () => {
  const [topic, other] = [await createTopic(), await createTopic()]
  const hold = await inject({ api: 'Produce', hold: true, topic })
  const produced = kafka.produce(topic, 'held')
  await waitUntilHeld(hold, 1)
  await kafka.produce(other, 'passes')
  expect(await readValues(topic)).toEqual(['first'])
  await hold.end()
  await produced
  expect(await readValues(topic)).toEqual(['first', 'held'])
})

test('holding the followers keeps a record with acks=1 uncommitted', async () => {
  const topic = await createTopic()
  const producer = await connectProducer('unreplicated')
  const hold = await inject({ api: 'Fetch', hold: true, followers: true, topic })
  await waitUntilHeld(hold, 1)
  await producer.send({ topic, acks: 1, messages: [{ value: 'late' }] })
  // The metadata quorum still replicates, or this would time out.
  await kafka.createTopics(['created-during-the-hold'])
  expect(await readValues(topic)).toEqual(['first'])
  await hold.end()
  expect(await kafka.records(topic, { count: 2 })).toHaveLength(2)
})

test('--drop-response makes a producer without idempotence write a duplicate', async () => {
  const topic = await createTopic()
  const producer = await connectProducer('plain')
  expect(await fail('Produce', '--drop-response', '--topic', topic)).toBe(
    'The next Produce request to each broker: processed without a response\n',
  )
  await producer.send({ topic, messages: [{ value: 'x' }] })
  expect(await readValues(topic)).toEqual(['first', 'x', 'x'])
})

test('an idempotent producer writes once despite a dropped response', async () => {
  const topic = await createTopic()
  const drop = await inject({ api: 'Produce', dropResponse: true, topic })
  const producer = await connectProducer('idempotent', { idempotent: true })
  await producer.send({ topic, messages: [{ value: 'x' }] })
  expect(await drop.hits()).toBe(1)
  expect(await readValues(topic)).toEqual(['first', 'x'])
})

test('--disconnect closes only the connections of that client', async () => {
  const topic = await createTopic()
  for (const clientId of ['billing', 'shipping']) {
    await (await connectProducer(clientId)).send({ topic, messages: [{ value: clientId }] })
  }
  expect(await fail('--disconnect', 'billing', '--topic', topic)).toBe(
    'Closed 1 connection of billing\n',
  )
  const disconnect = async (client: string) =>
    (await kafka.fail({ disconnect: client, topic })).hits()
  expect([await disconnect('billing'), await disconnect('shipping')]).toEqual([0, 1])
})

test('--end removes a hold of the requests that tools themselves send', async () => {
  expect(await fail('ApiVersions', '--hold', '--for', '1h')).toBe(
    'Every ApiVersions request to each broker: held for 1h\n',
  )
  expect(await fail('--end')).toBe('')
  await createTopic()
})

test.each([
  { fault: { api: 'Produce', hold: true, error: 'INVALID_RECORD' }, why: "a hold can't have" },
  { fault: { api: 'Produce', dropResponse: true, error: 'INVALID_RECORD' }, why: "can't have an" },
  { fault: { api: 'Produce', hold: true, forMs: 0 }, why: 'a duration above 0' },
  { fault: { api: 'Produce', disconnect: 'billing' }, why: 'a disconnect takes only' },
])('a contradictory fault is refused: $why', async ({ fault, why }) => {
  await expect(kafka.fail(fault)).rejects.toThrow(why)
})
