// @module-tag slow-file
/** A cluster with a history must be like one that began with its size and its settings. */
import kafkajs from 'kafkajs'
import { expect, test, vi } from 'vitest'
import { splitSlow } from '../../../support/slow.ts'
import {
  asOverrides,
  authorizer,
  createCoordinatorTopics,
  type Home,
  openHome,
  type Point,
} from './support.ts'

const settings = [
  'log.retention.hours=-1',
  'log.initial.task.delay.ms=0',
  'log.retention.check.interval.ms=200',
  'offsets.topic.num.partitions=3',
  'transaction.state.log.num.partitions=3',
  'share.coordinator.state.topic.num.partitions=3',
  authorizer,
  'allow.everyone.if.no.acl.found=true',
]
const sasl = [
  'listeners=SASL_PLAINTEXT://127.0.0.1:0',
  'sasl.enabled.mechanisms=PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";',
]

const beginnings = {
  'edited files and --secure': (home: Home, size: number) =>
    home.run(`jackdaw start --secure --brokers ${size}
      for id in $(seq ${size}); do
        printf '%s\\n' ${settings.join(' ')} >> $JACKDAW_HOME/broker-$id.properties
        jackdaw configs --alter --broker $id --add-config message.max.bytes=5000000
      done
      jackdaw restart`),
  overrides: (home: Home, size: number) =>
    home.run(`jackdaw start --brokers ${size} ${asOverrides(settings)}`),
  'a temporary home and SASL': (home: Home, size: number) =>
    home.startTemporary(`--brokers ${size} ${asOverrides([...settings, ...sasl])}`),
  'a temporary home and --secure': (home: Home, size: number) =>
    home.startTemporary(`--brokers ${size} --secure ${asOverrides(settings)}`),
}

interface Row {
  beginning: keyof typeof beginnings
  size: number
  /** Commands of `jackdaw`. `use` creates Jackdaw's own topics, and `until` kills a command. */
  history: string
  isSlow?: true
}

const additionPoints: Point[] = [
  'its file',
  'the launch',
  'one other file',
  'all files',
  'the configs',
  'one voter',
  'the voters',
  'the replicas',
]
/** Each `start` gets one step further than the command before it. */
const stepByStep = additionPoints
  .map((point, index) => `${index === 0 ? 'broker add' : 'start'} until ${point}`)
  .join(', ')

// biome-ignore format: one row per line
const rows: Row[] = [
  { beginning: 'edited files and --secure', size: 1, history: 'use, checkpoint, broker add, broker add, rollback' },
  { beginning: 'a temporary home and SASL', size: 1, history: 'stop 1, start 1, broker add, broker add' },
  { beginning: 'overrides', size: 3, history: 'restart, broker remove 1, use, broker remove 2' },
  { beginning: 'overrides', size: 1, history: 'checkpoint, use, broker add, broker add, revert, use', isSlow: true },
  { beginning: 'overrides', size: 3, history: 'use, broker remove 1, broker add', isSlow: true },
  { beginning: 'overrides', size: 4, history: 'use, broker remove 2', isSlow: true },
  { beginning: 'edited files and --secure', size: 2, history: 'use, broker add, checkpoint, broker remove 3, rollback', isSlow: true },
  { beginning: 'edited files and --secure', size: 1, history: 'use, broker add, broker remove 1' },
  { beginning: 'a temporary home and SASL', size: 3, history: 'use, kill 2 --hard, start 2, stop, topics list', isSlow: true },
  { beginning: 'a temporary home and --secure', size: 2, history: 'use, restart, broker add', isSlow: true },
  { beginning: 'a temporary home and --secure', size: 3, history: 'broker remove 3, broker remove 2', isSlow: true },
  ...['kill 1, broker remove 3, start', 'pause 1, broker remove 3, resume 1', 'fail --cut-off 1, broker remove 3, fail --end'].map((history): Row => ({ beginning: 'edited files and --secure', size: 3, history, isSlow: true })),
  { beginning: 'edited files and --secure', size: 2, history: `use, ${stepByStep}, start` },
  ...additionPoints.map((point): Row => ({ beginning: 'edited files and --secure', size: 2, history: `use, broker add until ${point}, start`, isSlow: true })),
  { beginning: 'edited files and --secure', size: 2, history: 'use, broker add until the replicas, stop, start', isSlow: true },
  { beginning: 'overrides', size: 2, history: 'use, broker add until its overrides, start', isSlow: true },
  { beginning: 'overrides', size: 2, history: 'use, broker add until its file, start', isSlow: true },
  { beginning: 'overrides', size: 2, history: 'use, broker add until the launch, start', isSlow: true },
  { beginning: 'overrides', size: 1, history: 'use, broker add until its file, broker add', isSlow: true },
  { beginning: 'a temporary home and SASL', size: 2, history: 'use, broker add until one voter, restart', isSlow: true },
]

const share =
  'jackdaw console-share-consumer --topic jobs --group workers --max-messages 1 --timeout-ms 100000'
const use = `${createCoordinatorTopics}
  echo '"string"' > name.avsc; jackdaw schemas register name.avsc --subject name-value
  jackdaw configs --alter --group workers --add-config share.auto.offset.reset=earliest
  jackdaw produce jobs job; ${share}`

for (const { rows: some, tags } of splitSlow(rows, ({ isSlow = false }) => isSlow)) {
  for (const { beginning, size, history } of some) {
    test(`${size} with ${beginning}, after ${history}`, { tags, timeout: 600_000 }, async () => {
      const home = openHome()
      await beginnings[beginning](home, size)
      await home.run(`jackdaw user add app --password secret; jackdaw topics create history -p 3
        jackdaw acls --add --topic salaries --allow-principal 'User:*' --operation Describe`)
      await writeOldRecords(await connect(home), 'history')
      const steps = history.split(', ')
      for (const step of steps) {
        const [command, point] = step.split(' until ') as [string, Point?]
        if (point) await home.interrupt(command, point)
        else await home.run(step === 'use' ? use : `jackdaw ${step}`)
      }
      expect(JSON.stringify(await home.status())).not.toContain('unfinished')
      if (!steps.includes('use')) await home.run(use)
      await home.run('jackdaw broker balance')
      const ids = await listIds(home)
      if (history.includes('its overrides')) expect(ids, 'it was never begun').toHaveLength(size)
      const wanted = await describeNewCluster(beginning, ids.length)

      for (const id of ids) {
        expect
          .soft(omit(await describeBroker(home, id), followsSize), `broker ${id}`)
          .toEqual(omit(wanted.configs, followsSize))
      }
      expect.soft(await home.describeOwnTopics()).toEqual(wanted.topics)
      await expectOldRecords(home, ids)
      await expectDenials(home, ids)
      // A lasting home's overrides end with a kill.
      await expectSurvival(home, ids, beginning === 'overrides' ? asOverrides(settings) : '')

      await home.run('jackdaw restart')
      for (const id of ids)
        expect(await describeBroker(home, id), `broker ${id}`).toEqual(wanted.configs)
    })
  }
}

const identifying = /^(node\.id|broker\.id|log\.dirs|listener.*keystore\.location)$/
const followsSize =
  /(topic|log)\.(replication\.factor|min\.isr)$|^controller\.quorum\.(election|fetch)|^broker\.(heartbeat|session)|^leader\.imbalance/

const omit = (configs: object, names: RegExp) =>
  Object.fromEntries(Object.entries(configs).filter(([name]) => !names.test(name)))

const listIds = async (home: Home) => (await home.status()).brokers.map(({ id }) => id)

async function describeBroker(home: Home, id: number) {
  const configs = await home.describe(id)
  return { ...omit(configs, identifying), listeners: configs.listeners!.replace(/:\d+/g, '') }
}

const references = new Map<string, { configs: object; topics: object }>()

async function describeNewCluster(beginning: Row['beginning'], size: number) {
  const key = `${size} ${beginning}`
  if (!references.has(key)) {
    const home = openHome()
    await beginnings[beginning](home, size)
    await home.run(use)
    const topics = await home.describeOwnTopics()
    expect(Object.keys(topics)).toHaveLength(4)
    references.set(key, { configs: await describeBroker(home, 1), topics })
    await home.stop()
  }
  return references.get(key)!
}

/** KafkaJS, on the most secure listener of these brokers. */
async function connect(home: Home, ids?: number[]) {
  const addresses = (ids ?? (await listIds(home))).map((id) => home.readStatus(id).addresses!)
  const listener = Object.keys(addresses[0]!).at(-1)!
  const login = { username: 'app', password: 'secret' }
  return new kafkajs.Kafka({
    brokers: addresses.map((byName) => byName[listener]!),
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { initialRetryTime: 50, maxRetryTime: 1000, retries: 30 },
    ...(listener === 'SASL_PLAINTEXT' && { sasl: { mechanism: 'plain', ...login } }),
    ...(listener === 'SECURE' && {
      sasl: { mechanism: 'scram-sha-512', ...login },
      ssl: { ca: home.read('security/authority.pem') },
    }),
  })
}

async function using<T extends Pick<kafkajs.Admin, 'connect' | 'disconnect'>, R>(
  client: T,
  work: (client: T) => Promise<R>,
) {
  await client.connect()
  return work(client).finally(() => client.disconnect())
}

const writeOldRecords = (kafka: kafkajs.Kafka, topic: string, partitions = [0, 1, 2]) =>
  using(kafka.producer(), (producer) =>
    producer.send({
      topic,
      messages: partitions.map((partition) => ({
        partition,
        value: 'old',
        timestamp: '1700000000000',
      })),
    }),
  )

const patience = { timeout: 60_000, interval: 100 }

/** A topic that does expire shows when each broker has applied its retention. */
async function expectOldRecords(home: Home, ids: number[]) {
  await home.run(`jackdaw topics create brief --replica-assignment ${ids} --config retention.ms=1`)
  const kafka = await connect(home, ids)
  await writeOldRecords(kafka, 'brief', [...ids.keys()])
  await using(kafka.admin(), async (admin) => {
    const count = async (topic: string) =>
      (await admin.fetchTopicOffsets(topic)).map(({ low, high }) => Number(high) - Number(low))
    await expect.poll(() => count('brief'), patience).toEqual(ids.map(() => 0))
    expect.soft(await count('history'), 'old records').toEqual([1, 1, 1])
  })
}

async function expectDenials(home: Home, ids: number[]) {
  await home.run(`jackdaw topics create salaries --replica-assignment ${ids}`)
  for (const [partition, id] of ids.entries()) {
    const outcome = await writeOldRecords(await connect(home, [id]), 'salaries', [partition]).catch(
      ({ type }) => type,
    )
    expect.soft(outcome, `broker ${id}`).toBe('TOPIC_AUTHORIZATION_FAILED')
  }
}

/** Each name has its coordinator in another of the three partitions. */
const names = ['a', 'b', 'c']

/** Each group must get exactly the records that transactions have committed since its last read. */
async function expectProgress(kafka: kafkajs.Kafka, value: string) {
  await Promise.all(
    names.map((transactionalId) =>
      using(kafka.producer({ transactionalId, idempotent: true }), async (producer) => {
        const transaction = await producer.transaction()
        await transaction.send({ topic: 'orders', messages: [{ value }] })
        await transaction.commit()
      }),
    ),
  )
  await Promise.all(
    names.map((groupId) =>
      using(kafka.consumer({ groupId, maxWaitTimeInMs: 100 }), async (consumer) => {
        const values: string[] = []
        await consumer.subscribe({ topic: 'orders', fromBeginning: true })
        await consumer.run({
          eachMessage: async ({ message }) => void values.push(`${message.value}`),
        })
        await vi.waitFor(() => expect(values).toEqual(names.map(() => value)), patience)
      }),
    ),
  )
}

async function expectSurvival(home: Home, ids: number[], startOptions: string) {
  await home.run(`jackdaw topics create orders -p 1 -r ${ids.length}`)
  await expectProgress(await connect(home, ids), 'with all')
  if (ids.length < 3) return
  // KafkaJS asks for all topics, and fails if any of them has no leader.
  await home.run("jackdaw topics alter jobs -r 3; topics --delete --topic 'history|brief|salaries'")
  for (const id of ids) {
    await home.until('jackdaw status --json', (text) => text.includes('"verdict":"healthy"'))
    await home.run(`jackdaw kill ${id} --hard`)
    await home.until(
      'jackdaw topics --describe',
      (text) => text !== '' && !text.includes(`Leader: ${id}`),
    )
    await expectProgress(
      await connect(
        home,
        ids.filter((other) => other !== id),
      ),
      `without ${id}`,
    )
    expect(await home.run(`jackdaw produce jobs job-${id}; ${share}`)).toContain(`job-${id}`)
    const registry = `--registry http://127.0.0.1:${JSON.parse(home.read('run/registry')).port}`
    await home.until(`jackdaw schemas show name-value ${registry}`, (text) =>
      text.includes('string'),
    )
    await home.run(`jackdaw start ${id} ${startOptions}`)
  }
}
