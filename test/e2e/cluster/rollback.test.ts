// @module-tag slow-file
/** `checkpoint` and `rollback`, with clients that stay connected. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { describeConfigs, incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { describeTopics } from '../../../src/client/admin/describe-topics.ts'
import { alterGroupOffsets, groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import type { Resource } from '../../../src/client/admin/resources.ts'
import { createPartitions, deleteTopics, listTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import type { Kafka } from '../../../src/library/types.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { pythonWith } from '../../support/client-programs.ts'
import { jackdawCommand } from '../../support/jackdaw-cluster.ts'
import { run, start } from '../../support/processes.ts'
import { projectRoot } from '../../support/project.ts'
import { until } from '../../support/until.ts'

const timeoutMs = 120_000
const rounds = 20

describe.each([1, 3])('with %i brokers', (brokers) => {
  let kafka: Kafka
  let admin: Cluster
  beforeAll(async () => {
    kafka = await startKafka({ brokers })
    admin = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  })
  afterAll(async () => {
    admin?.close()
    await kafka?.stop()
    expect(existsSync(kafka.home)).toBe(false)
  })

  const create = (topics: readonly string[]) =>
    kafka.createTopics(
      Object.fromEntries(topics.map((name) => [name, { partitions: 2, replicas: brokers }])),
    )

  async function stateOf(topics: readonly string[]) {
    const names = (await listTopics(admin)).map(({ name }) => name)
    const described = await describeTopics(admin, topics)
    const resources = topics.map((name): Resource => ({ type: 'topic', name }))
    const configs = await describeConfigs(admin, resources, { names: ['retention.ms'] })
    const records = []
    for (const topic of topics) {
      const read = await kafka.records(topic)
      records.push(read.map(({ partition, offset, value }) => `${partition} ${offset} ${value}`))
    }
    const offsets = await groupOffsets(admin, new Map([['workers', null]]))
    return {
      names: names.filter((name) => !name.startsWith('__')).sort(),
      partitions: [...described.values()].map((topic) => orThrow(topic).partitions.length),
      configs: [...configs.values()].map((found) => orThrow(found)[0]!.value),
      records: records.map((each) => each.sort()),
      offsets: orThrow(offsets.get('workers')!).map(({ result }) => orThrow(result).offset),
    }
  }

  test(
    'a rollback restores topics, records, configurations and offsets',
    async () => {
      const topics = ['kept', 'deleted', 'emptied', 'widened'] as const
      await create(topics)
      for (const topic of topics) await kafka.produce(topic, ['one', 'two', 'three'])
      const commit = (offset: bigint) =>
        alterGroupOffsets(admin, 'workers', [{ topic: 'kept', partition: 0, offset }])
      await commit(1n)
      const before = await stateOf(topics)
      await kafka.checkpoint()
      for (const _ of [1, 2]) {
        await deleteTopics(admin, ['deleted'])
        await create(['new'])
        await kafka.produce('new', 'four')
        await kafka.produce('kept', 'four')
        await deleteRecords(
          admin,
          [0, 1].map((partition) => ({ topic: 'emptied', partition, beforeOffset: -1n })),
        )
        await createPartitions(admin, new Map([['widened', { count: 5 }]]))
        const change = { operation: 'set', name: 'retention.ms', value: '1000' } as const
        await incrementalAlterConfigs(admin, new Map([[{ type: 'topic', name: 'kept' }, [change]]]))
        await commit(2n)
        await kafka.rollback()
        expect(await stateOf(topics)).toEqual(before)
      }
      await kafka.produce('deleted', 'five')
      const later = await stateOf(topics)
      await kafka.checkpoint()
      await kafka.produce('deleted', 'six')
      await kafka.rollback()
      expect(await stateOf(topics)).toEqual(later)
    },
    timeoutMs,
  )

  test(
    `librdkafka reads each record once over ${rounds} rollbacks`,
    async (ctx) => {
      const folder = join(projectRoot, 'test', 'client-libraries', 'confluent-kafka')
      const python = pythonWith(join(folder, 'requirements.txt'), 'confluent-kafka')
      if (!python.ok) return ctx.skip(python.reason)
      await create(['rd'])
      await kafka.produce('rd', { value: 'seed', partition: 0 })
      const args = [join(folder, 'session.py'), kafka.bootstrapServers, 'rd']
      const session = start({ command: python.value, args }, { keepStdinOpen: true })
      const readers = ['first', 'last', 'member']
      const send = (how: string, value: string) => session.child.stdin!.write(`${how} ${value}\n`)
      const whoRead = (value: string) =>
        [
          ...session
            .stdout()
            .toString()
            .matchAll(/^(\w+) \d+ (.+)$/gm),
        ]
          .flatMap(([, reader, read]) => (read === value ? reader! : []))
          .sort()
      try {
        await session.outputs((text) => text.includes('ready'), 60_000)
        let begun = 0
        await vi.waitFor(
          async () => {
            send('plain', `begin-${begun++}`)
            await until(() =>
              expect(session.stdout().toString()).toContain(`sent begin-${begun - 1}`),
            )
            expect(session.stdout().toString()).toMatch(/^last/m)
          },
          { timeout: 30_000, interval: 100 },
        )
        await until(() => expect(whoRead(`begin-${begun - 1}`)).toEqual(readers))
        await kafka.checkpoint()
        for (let round = 0; round < rounds; round++) {
          const value = `round-${round}`
          send(round % 3 === 0 ? 'transaction' : 'plain', value)
          await until(() => expect(whoRead(value)).toEqual(readers))
          await kafka.rollback()
        }
        for (let round = 0; round < rounds; round++) {
          expect(whoRead(`round-${round}`)).toEqual(readers)
        }
      } finally {
        session.child.kill()
        await session.finished
      }
    },
    timeoutMs,
  )

  test(
    'a client that prefetches without leader epochs only gets an error once it fetches again',
    async () => {
      await kafka.createTopics({ prefetched: { partitions: 1, replicas: brokers } })
      await kafka.produce('prefetched', 'seed')
      await kafka.checkpoint()
      await kafka.produce('prefetched', 'gone')
      const topic = orThrow((await describeTopics(admin, ['prefetched'])).get('prefetched')!)
      const connection = await admin.broker(topic.partitions[0]!.leader!, 'fetch')
      const fetchAtOldEnd = async (maxWaitMs: number) => {
        const partitions = [{ partition: 0, fetchOffset: 2n, partitionMaxBytes: 1024 }]
        const { responses } = await connection.call(fetch, {
          maxWaitMs,
          minBytes: 1,
          isolationLevel: 0,
          topics: [{ topic: 'prefetched', topicId: topic.topicId!, partitions }],
          forgottenTopicsData: [],
        })
        const { errorCode, records } = responses[0]!.partitions[0]!
        return { error: errorName(errorCode), bytes: records?.length ?? 0 }
      }
      expect(await fetchAtOldEnd(0)).toEqual({ error: 'NONE', bytes: 0 })
      const prefetch = fetchAtOldEnd(timeoutMs)
      await kafka.rollback()
      await kafka.produce('prefetched', ['one', 'two'])
      expect(await prefetch).toEqual({ error: 'NONE', bytes: 0 })
      expect(await fetchAtOldEnd(0)).toEqual({ error: 'OFFSET_OUT_OF_RANGE', bytes: 0 })
    },
    timeoutMs,
  )

  test(
    'a rollback aborts an open transaction',
    async () => {
      await create(['tx'])
      await kafka.checkpoint()
      const client = new kafkajs.Kafka({
        brokers: [...kafka.brokers],
        logLevel: kafkajs.logLevel.NOTHING,
      })
      const producer = client.producer({
        ...{ transactionalId: 'tx', idempotent: true, maxInFlightRequests: 1 },
      })
      await producer.connect()
      try {
        const open = await producer.transaction()
        await open.send({ topic: 'tx', messages: [{ value: 'open' }] })
        await kafka.rollback()
        await open.abort().catch(() => {})
        const next = await producer.transaction()
        await next.send({ topic: 'tx', messages: [{ value: 'next' }] })
        await next.commit()
      } finally {
        await producer.disconnect()
      }
      expect((await kafka.records('tx')).map(({ value }) => value)).toEqual(['next'])
    },
    timeoutMs,
  )

  test(
    'rollbacks at the same time wait for each other',
    async () => {
      await create(['shared'])
      await kafka.produce('shared', 'one')
      await kafka.checkpoint()
      await deleteTopics(admin, ['shared'])
      await Promise.all([kafka.rollback(), kafka.rollback(), kafka.rollback()])
      expect((await kafka.records('shared')).map(({ value }) => value)).toEqual(['one'])
    },
    timeoutMs,
  )

  test(
    'a broker that was killed is rolled back when it returns',
    async () => {
      await create(['killed'])
      await kafka.produce('killed', ['one', 'two'])
      await kafka.checkpoint()
      await kafka.produce('killed', ['three', 'four'])
      await kafka.kill(1)
      if (brokers === 1) await expect(kafka.rollback()).rejects.toThrow('no broker is running')
      else await kafka.rollback()
      await kafka.start(1)
      if (brokers === 1) await kafka.rollback()
      const values = async () => (await kafka.records('killed')).map(({ value }) => value).sort()
      expect(await values()).toEqual(['one', 'two'])
      await kafka.produce('killed', 'five')
      await kafka.rollback()
      expect(await values()).toEqual(['one', 'two'])
    },
    timeoutMs,
  )
})

test(
  'programs in other languages roll back with the standard input of start, or with a command',
  async () => {
    const attached = start(jackdawCommand('jackdaw', ['start', '--attached'])!, {
      keepStdinOpen: true,
    })
    const answers = async (count: number) => {
      await attached.outputs((text) => text.split('}\n').length > count, 60_000)
      return attached
        .stdout()
        .toString()
        .split('\n')
        .slice(0, count)
        .map((line) => JSON.parse(line))
    }
    const jackdaw = async (...args: string[]) => {
      const { code, stdout, stderr } = await run(jackdawCommand('jackdaw', args)!)
      return { code, text: `${stdout}${stderr}` }
    }
    const [{ home }] = await answers(1)
    attached.child.stdin!.write('rollback\ncheck')
    const [, early] = await answers(2)
    expect(early.error).toContain('take one first')
    attached.child.stdin!.write('point\nrollback\nother\n')
    expect((await answers(5)).slice(2)).toEqual([
      { done: 'checkpoint' },
      { done: 'rollback' },
      { error: 'expected checkpoint, rollback or {"command": …}, not "other"' },
    ])
    expect(await jackdaw('checkpoint', '--home', home)).toMatchObject({ code: 0 })
    expect(await jackdaw('rollback', '--home', home)).toMatchObject({ code: 0 })
    attached.child.stdin!.end()
    expect((await attached.finished).code).toBe(0)
    expect(await jackdaw('rollback', '--home', home)).toEqual({
      code: 1,
      text: `jackdaw rollback: no broker is running in ${home}\n`,
    })
  },
  timeoutMs,
)
