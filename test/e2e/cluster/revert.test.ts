// @module-tag slow-file
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import kafkajs from 'kafkajs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import { startApacheKafka } from '../../support/apache-cluster.ts'
import { apache } from '../../support/apache-tools.ts'
import { end } from '../../support/processes.ts'
import { until } from '../../support/until.ts'
import { newSession } from '../session.ts'

const connect = (bootstrap: string) =>
  new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })

/** A cluster with the seed records 0 to 2 in `seeded`, a compacted topic, and an empty one. */
async function begin(brokers = 1) {
  const topic = { partitions: 1, replicas: brokers }
  const kafka = await startKafka({
    brokers,
    config: { 'group.initial.rebalance.delay.ms': 0 },
    topics: {
      seeded: topic,
      empty: topic,
      keyed: { ...topic, config: { 'cleanup.policy': 'compact' } },
    },
  })
  const session = newSession()
  session.env.JACKDAW_HOME = kafka.home
  const client = connect(kafka.bootstrapServers)
  const admin = client.admin()
  await admin.connect()
  const cluster = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  onTestFinished(async () => {
    cluster.close()
    await admin.disconnect()
    await kafka.stop()
    await session.end()
  })
  const write = (name: string, ...values: string[]) =>
    kafka.produce(
      name,
      values.map((value) => ({ key: 'k', value, partition: 0 })),
    )
  await write('seeded', 'a', 'b', 'c')
  await write('keyed', 'seed')
  return {
    kafka,
    client,
    admin,
    session,
    write,
    async run(line: string) {
      const { code, stdout, stderr } = await session.sh(line)
      expect(code, `${line}\n${stdout}${stderr}`).toBe(0)
      return stdout
    },
    read: async (name: string) =>
      (await kafka.records(name)).map(({ offset, value }) => `${offset} ${value}`),
    range: async (name: string) =>
      (await admin.fetchTopicOffsets(name)).map(({ low, high }) => `${low}-${high}`),
    async commit(groupId: string, name: string, offset: number) {
      const offsets = [{ topic: name, partition: 0, offset: BigInt(offset) }]
      for (const result of orThrow(await alterGroupOffsets(cluster, groupId, offsets)).values())
        orThrow(result)
    },
    async committed(groupId: string) {
      const topics = await admin.fetchOffsets({ groupId })
      return topics
        .flatMap(({ topic, partitions }) => partitions.map(({ offset }) => `${topic} ${offset}`))
        .sort()
    },
  }
}

describe.each([1, 3])('with %i brokers', (brokers) => {
  test('later records are gone on every replica, also after a crash, and no offset moves back', async () => {
    const { kafka, admin, write, read, range, run } = await begin(brokers)
    await kafka.checkpoint()
    await kafka.createTopics({
      added: { partitions: 1, replicas: brokers, config: { 'cleanup.policy': 'compact' } },
    })
    await admin.createPartitions({ topicPartitions: [{ topic: 'seeded', count: 2 }] })
    await run(
      'configs --alter --entity-type topics --entity-name seeded --add-config retention.ms=99999999',
    )
    await run(
      'configs --alter --entity-type clients --entity-name c --add-config producer_byte_rate=1000',
    )
    for (const round of [1, 2]) {
      for (const name of ['seeded', 'empty', 'keyed', 'added']) await write(name, 'x', 'y')
      await kafka.revert()
      expect(await range('seeded')).toEqual(expect.arrayContaining([`0-${3 + 2 * round}`, '0-0']))
      expect(await range('empty')).toEqual([`${2 * round}-${2 * round}`])
      expect(await range('added')).toEqual([`${2 * round}-${2 * round}`])
    }
    const described = await run('topics --describe')
    expect(described).not.toContain('retention.ms=99999999')
    expect(described).toMatch(/Topic: added.*cleanup.policy=compact/)
    expect(await run('configs --describe --entity-type clients')).toBe('')
    await kafka.kill()
    await kafka.start()
    await write('seeded', 'new')
    expect(await Promise.all(['seeded', 'empty', 'keyed', 'added'].map(read))).toEqual([
      ['0 a', '1 b', '2 c', '7 new'],
      [],
      ['0 seed'],
      [],
    ])
    const files = await run(
      'dump-log --print-data-log --files "$(find "$JACKDAW_HOME" -name "0*.log" ! -path "*/__*" | paste -sd, -)"',
    )
    expect(files.match(/payload: seed/g)).toHaveLength(brokers)
    expect(files).not.toMatch(/payload: [xy]/)
  })
})

test('a group moves to the end if it has members or had no lag, and otherwise goes back', async () => {
  const { kafka, client, write, commit, committed, admin, run } = await begin()
  await commit('caught-up', 'seeded', 3)
  await commit('behind', 'seeded', 1)
  await commit('behind', 'empty', 0)
  await commit('active', 'seeded', 0)
  await kafka.checkpoint()
  await write('seeded', 'x', 'y')
  await write('empty', 'x')
  await commit('behind', 'seeded', 4)
  await commit('new', 'seeded', 5)
  const member = client.consumer({ groupId: 'active', maxWaitTimeInMs: 50 })
  await member.subscribe({ topics: ['seeded', 'empty'] })
  await member.run({ autoCommit: false, eachMessage: async () => {} })
  await until(async () =>
    expect((await admin.describeGroups(['active'])).groups[0]!.state).toBe('Stable'),
  )
  await kafka.revert()
  await member.disconnect()
  expect(await Promise.all(['caught-up', 'behind', 'active', 'new'].map(committed))).toEqual([
    ['seeded 5'],
    ['empty 1', 'seeded 1'],
    ['empty 1', 'seeded 5'],
    [],
  ])

  // A commit from before the revert may arrive after it.
  await commit('behind', 'empty', 0)
  await write('seeded', 'new')
  expect(JSON.parse(await run('jackdaw lag behind --json'))[0].totalLag).toBe(3)
  const why = await run(
    'jackdaw why behind; jackdaw why seeded 0:4 2>&1; jackdaw why seeded 0:5; true',
  )
  expect(why).toContain('3 records in seeded are waiting')
  expect(why).toContain('seeded 0:4 was removed when the cluster was reverted')
  expect(why).toContain("behind hasn't reached it yet: 2 records are ahead of it")
  expect(why).not.toMatch(/deleted|retention/)

  await kafka.rollback()
  await write('seeded', 'x', 'y')
  expect(JSON.parse(await run('jackdaw lag behind --json'))[0].totalLag).toBe(4)
})

test('share groups follow the same rule', async () => {
  const { kafka, session, write, run } = await begin()
  for (const group of ['behind', 'active']) {
    await run(
      `configs --alter --entity-type groups --entity-name ${group} --add-config share.auto.offset.reset=earliest`,
    )
  }
  const consume = (count: number) =>
    run(`console-share-consumer --topic seeded --group behind --max-messages ${count}`)
  expect(await consume(1)).toBe('a\n')
  await kafka.checkpoint()
  const member = session.start('exec console-share-consumer --topic seeded --group active')
  onTestFinished(async () => void (await end(member, 'SIGKILL')))
  let expected = 'a\nb\nc\n'
  for (const value of ['x', 'y']) {
    await write('seeded', value)
    expected += `${value}\n`
    await until(() => expect(member.stdout().toString()).toBe(expected))
    expect(await consume(3)).toBe(`b\nc\n${value}\n`)
    await kafka.revert()
  }
  await write('seeded', 'z')
  await until(() => expect(member.stdout().toString()).toBe(`${expected}z\n`))
})

test('an open transaction is aborted, and an idempotent producer continues its sequence', async () => {
  const { kafka, client, read, session } = await begin()
  const idempotent = client.producer({ idempotent: true })
  const transactional = client.producer({ transactionalId: 't' })
  await Promise.all([idempotent.connect(), transactional.connect()])
  const send = (value: string) => idempotent.send({ topic: 'seeded', messages: [{ value }] })
  await send('d')
  await kafka.checkpoint()
  await send('x')
  const transaction = await transactional.transaction()
  await transaction.send({ topic: 'seeded', messages: [{ value: 'open' }] })
  expect(await session.sh('jackdaw revert')).toEqual({
    code: 0,
    stdout: 'Reverted to the checkpoint.\n',
    stderr: expect.stringContaining('transactional ID "t" (client "kafkajs")'),
  })
  await send('new')
  await Promise.all([idempotent.disconnect(), transactional.disconnect()])
  expect(await read('seeded')).toEqual(['0 a', '1 b', '2 c', '3 d', '7 new'])
})

test('a revert names a producer whose open transaction has only offsets', async () => {
  const { kafka, client, session } = await begin()
  const producer = client.producer({ transactionalId: 't' })
  await producer.connect()
  await kafka.checkpoint()
  const transaction = await producer.transaction()
  const topics = [{ topic: 'seeded', partitions: [{ partition: 0, offset: '1' }] }]
  await transaction.sendOffsets({ consumerGroupId: 'processor', topics })
  const { stderr } = await session.sh('jackdaw revert')
  expect(stderr).toContain('transactional ID "t" (client "kafkajs")')
  await producer.disconnect()
})

test.each(['revert', 'rollback'] as const)('a %s lets a processor commit first', async (reset) => {
  const { kafka, client, read } = await begin()
  await kafka.checkpoint()
  const member = client.consumer({ groupId: 'processor', maxWaitTimeInMs: 50 })
  await member.subscribe({ topics: ['seeded'] })
  await member.run({ eachMessage: async () => {} })
  const producer = client.producer({ transactionalId: 't' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'empty', messages: [{ value: 'open' }] })
  // The hits of a fault that changes nothing show that the reset has looked more than once.
  const polls = await kafka.fail({ api: 'ListTransactions', delayMs: 1, times: 1000 })
  const finished = kafka[reset]()
  await until(async () => expect(await polls.hits()).toBeGreaterThan(1))
  await transaction.commit()
  await finished
  await Promise.all([producer.disconnect(), member.disconnect()])
  expect(await read('empty')).toEqual([])
})

test('a fetch from a reverted offset continues at the log start, unless records were deleted', async () => {
  const { kafka, admin, write, session } = await begin()
  await kafka.checkpoint()
  await write('empty', 'x', 'y')
  await kafka.revert()
  await write('empty', 'a', 'b')
  const line = 'console-consumer --topic empty --partition 0 --offset 1 --max-messages 1'
  const consume = () => session.sh(`${line} --command-property auto.offset.reset=none`)
  expect(await consume()).toMatchObject({ stdout: 'a\n' })
  await admin.fetchTopicOffsets('empty')
  await admin.deleteTopicRecords({ topic: 'empty', partitions: [{ partition: 0, offset: '3' }] })
  expect(await consume()).toMatchObject({ stdout: '' })
})

test.each([
  [
    'seed records were deleted',
    'echo \'{"partitions":[{"topic":"seeded","partition":0,"offset":1}]}\' > d.json; delete-records --offset-json-file d.json',
  ],
  ['their topic was deleted', 'topics --delete --topic seeded'],
  [
    'their topic was recreated',
    'topics --delete --topic seeded; printf "a\\nb\\nc\\n" | jackdaw produce seeded',
  ],
])('if %s, a revert changes nothing and names rollback', async (_, damage) => {
  const { kafka, write, read, run } = await begin()
  await kafka.checkpoint()
  await write('empty', 'x')
  await run(damage)
  await expect(kafka.revert()).rejects.toThrow('nothing was reverted; use rollback')
  expect(await read('empty')).toEqual(['0 x'])
  await kafka.rollback()
  await write('seeded', 'x')
  await kafka.revert()
  expect(await read('seeded')).toEqual(['0 a', '1 b', '2 c'])
})

test('a deleted topic without seed records comes back, and a later checkpoint can be reverted to', async () => {
  const { kafka, write, read, run } = await begin()
  await kafka.checkpoint()
  await write('seeded', 'x')
  await run('topics --delete --topic empty')
  await kafka.revert()
  await write('empty', 'x')
  await kafka.revert()
  await write('empty', 'second seed')
  await kafka.checkpoint()
  for (const name of ['seeded', 'empty']) await write(name, 'y')
  await kafka.revert()
  expect([await read('seeded'), await read('empty')]).toEqual([
    ['0 a', '1 b', '2 c'],
    ['1 second seed'],
  ])
})

test('a revert refuses while a replica is down, and finishes after a crash when it runs again', {
  tags: 'slow',
}, async () => {
  const { kafka, write, read, session } = await begin(3)
  await kafka.checkpoint()
  await write('seeded', 'x')
  await kafka.kill(3)
  await expect(kafka.revert()).rejects.toThrow('broker 3 has a replica of')
  await kafka.start(3)
  // The brokers apply the removal at different moments, so the kill leaves any of its states.
  await Promise.allSettled([
    session.sh('jackdaw revert'),
    until(async () => expect(await read('seeded')).toHaveLength(3)).then(() => kafka.kill()),
  ])
  await kafka.start()
  await kafka.revert()
  for (const id of [1, 2, 3]) {
    await kafka.stop(id)
    expect(await read('seeded')).toEqual(['0 a', '1 b', '2 c'])
    await kafka.start(id)
  }
})

test.skipIf(!apache().ok)(
  'Apache Kafka opens the directory after a revert',
  { tags: 'slow' },
  async () => {
    const { kafka, write, session } = await begin()
    await kafka.checkpoint()
    for (const name of ['seeded', 'empty']) await write(name, 'x', 'y')
    await kafka.revert()
    await write('seeded', 'new')
    const { dataDirectory } = (await session.status()).brokers[0]!
    await kafka.kill()
    cpSync(dataDirectory, join(session.folder, 'data-1'), { recursive: true })
    const java = await startApacheKafka({ dataDirectory: session.folder })
    onTestFinished(() => java.kill())
    const consume = (name: string) =>
      session.sh(`jackdaw consume ${name} -e --output plain -b ${java.bootstrap}`)
    expect(await consume('seeded')).toMatchObject({ code: 0, stdout: 'a\nb\nc\nnew\n' })
    expect(await consume('empty')).toMatchObject({ code: 0, stdout: '' })
  },
)
