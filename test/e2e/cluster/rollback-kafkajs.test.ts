/**
 * KafkaJS across rollbacks. It sends no leader epochs, and recovers a lost position through the
 * group coordinator, so it depends on more of the broker than other clients do.
 */

import kafkajs from 'kafkajs'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { deferred } from '../../../src/base/deferred.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { until } from '../../support/until.ts'

const rounds = 20

describe.each([1, 3])('with %i brokers', { timeout: 120_000 }, (brokers) => {
  let kafka: Kafka
  beforeAll(async () => {
    kafka = await startKafka({ brokers })
  })
  afterAll(() => kafka?.stop())

  const createClient = (clientId: string) =>
    new kafkajs.Kafka({ clientId, brokers: [...kafka.brokers], logLevel: kafkajs.logLevel.NOTHING })

  async function connect<T extends kafkajs.Admin | kafkajs.Producer | kafkajs.Consumer>(client: T) {
    onTestFinished(() => client.disconnect())
    await client.connect()
    return client
  }

  /** The consumers of all tests share a client ID, as they do by default. */
  async function consume(
    topic: string,
    groupId: string,
    { fromBeginning = true, onRecord = async (_value: string) => {} } = {},
  ) {
    const consumer = await connect(createClient('app').consumer({ groupId, maxWaitTimeInMs: 100 }))
    const admin = await connect(createClient('admin').admin())
    const read: string[] = []
    const fetched = new Set<number>()
    consumer.on(consumer.events.FETCH, ({ payload }) => fetched.add(payload.nodeId))
    await consumer.subscribe({ topic, fromBeginning })
    await consumer.run({
      eachMessage: ({ message }) => {
        read.push(`${message.value}`)
        return onRecord(`${message.value}`)
      },
    })
    // KafkaJS looks up the end offset once per broker, and takes the last answer as committed.
    // It never commits a record that arrives between two of the lookups.
    if (!fromBeginning) await until(() => expect(fetched.size).toBe(brokers))
    const awaitCommit = (offset: number) =>
      until(async () => {
        const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] })
        const first = committed!.partitions.find(({ partition }) => partition === 0)
        expect(first!.offset).toBe(`${offset}`)
      })
    return { consumer, admin, read, awaitCommit }
  }

  test(`consumers read each record once over ${rounds} rollbacks`, async () => {
    await kafka.createTopics({ js: { partitions: 2, replicas: brokers } })
    await kafka.produce('js', { value: 'seed', partition: 0 })
    const producer = await connect(
      createClient('app').producer({ idempotent: true, maxInFlightRequests: 1 }),
    )
    const send = (value: string) =>
      producer.send({ topic: 'js', messages: [{ value, partition: 0 }] })
    const consumers = await Promise.all([
      consume('js', 'js-first'),
      consume('js', 'js-last', { fromBeginning: false }),
    ])
    const [first, last] = consumers
    await until(() => expect(first.read).toEqual(['seed']))
    // A consumer that starts at the end skips records until it has looked up the end offset.
    while (last.read.length === 0) {
      await send('begin')
      await first.awaitCommit((await kafka.records('js')).length)
    }
    const { length } = await kafka.records('js')
    for (const { awaitCommit } of consumers) await awaitCommit(length)
    await kafka.checkpoint()
    for (let round = 0; round < rounds; round++) {
      for (const { read } of consumers) read.length = 0
      await send(`${round}`)
      await until(() => expect([first.read, last.read]).toEqual([[`${round}`], [`${round}`]]))
      await kafka.rollback()
    }
  })

  test('a consumer whose commit arrives after a rollback reads the next record', async () => {
    // One replica, so that some coordinators know nothing about the partition's log.
    await kafka.createTopics({ late: { partitions: 1, replicas: 1 } })
    await kafka.produce('late', 'seed')
    const processed = deferred<void>()
    const onRecord = async (value: string) => {
      if (value === 'slow') await processed.promise
    }
    const start = (groupId: string) => consume('late', groupId, { onRecord })
    // Consecutive names have consecutive hashes, and so different coordinators.
    const known = await Promise.all(['late-1', 'late-2', 'late-3'].map(start))
    for (const { awaitCommit } of known) await awaitCommit(1)
    await kafka.checkpoint()
    // This group has no offset in the checkpoint.
    const consumers = [...known, await start('late-4')]
    onTestFinished(() => processed.resolve())
    await kafka.produce('late', 'slow')
    for (const { read } of consumers) await until(() => expect(read).toEqual(['seed', 'slow']))
    await kafka.rollback()
    await kafka.produce('late', 'next')
    processed.resolve()
    for (const { read } of consumers) {
      await until(() => expect(read).toEqual(['seed', 'slow', 'next']))
    }
  })

  test('a consumer whose records are deleted after a rollback resets its offset', async () => {
    await kafka.createTopics({ overtaken: { partitions: 1, replicas: 1 } })
    await kafka.produce('overtaken', 'seed')
    const { consumer, admin, read, awaitCommit } = await consume('overtaken', 'overtaken')
    await awaitCommit(1)
    await kafka.checkpoint()
    await kafka.rollback()
    await consumer.stop()
    await kafka.produce('overtaken', ['deleted', 'kept'])
    const partitions = [{ partition: 0, offset: '2' }]
    await admin.deleteTopicRecords({ topic: 'overtaken', partitions })
    const successor = await consume('overtaken', 'overtaken')
    await until(() => expect([...read, ...successor.read]).toEqual(['seed', 'kept']))
  })

  test.runIf(brokers === 1)('a consumer can seek to the beginning after a rollback', async () => {
    await kafka.createTopics({ sought: { partitions: 1 } })
    await kafka.produce('sought', 'seed')
    const { consumer, read, awaitCommit } = await consume('sought', 'sought')
    await awaitCommit(1)
    await kafka.checkpoint()
    await kafka.rollback()
    consumer.seek({ topic: 'sought', partition: 0, offset: '-2' })
    await until(() => expect(read).toEqual(['seed', 'seed']))
  })
})
