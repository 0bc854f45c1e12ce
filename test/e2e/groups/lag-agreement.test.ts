/**
 * Situations whose lag is known by construction. `jackdaw lag`, its gates, `why` and the model
 * behind `top` and the web UI must all report that number.
 */
import kafkajs from 'kafkajs'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { exactText } from '../../../src/base/format.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Watch } from '../../../src/inspect/watch/watch.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { newSession, type Session } from '../session.ts'

let server: Jackdaw
let session: Session
let watch: Watch
let admin: kafkajs.Admin
let producer: kafkajs.Producer
const closers: (() => unknown)[] = []

const connect = (clientId: string) =>
  new kafkajs.Kafka({
    clientId,
    brokers: server.bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
  })

const buildMessages = (count: number, partition = 0) =>
  Array.from({ length: count }, (_, index) => ({ value: `${index}`, partition }))

const produce = (topic: string, count: number, partition = 0) =>
  producer.send({ topic, messages: buildMessages(count, partition) })

async function transact(topic: string, count: number, end: 'commit' | 'abort' | 'open') {
  const transactional = connect('writer').producer({
    transactionalId: `${topic}-${end}`,
    idempotent: true,
    maxInFlightRequests: 1,
    transactionTimeout: 900_000,
  })
  await transactional.connect()
  closers.push(() => transactional.disconnect())
  const transaction = await transactional.transaction()
  await transaction.send({ topic, messages: buildMessages(count) })
  if (end !== 'open') await transaction[end]()
}

const commit = (groupId: string, topic: string, ...offsets: number[]) =>
  admin.setOffsets({
    groupId,
    topic,
    partitions: offsets.map((offset, partition) => ({ partition, offset: `${offset}` })),
  })

async function consumeWithoutCommits(groupId: string, topic: string, fromBeginning: boolean) {
  const consumer = connect(groupId).consumer({ groupId, maxWaitTimeInMs: 200 })
  await consumer.connect()
  closers.push(() => consumer.disconnect())
  await consumer.subscribe({ topic, fromBeginning })
  await consumer.run({ autoCommit: false, eachMessage: async () => {} })
}

type Situation = {
  readonly group: string
  readonly lag: number
  /** The records that were deleted unread, which only limits and metrics count. */
  readonly deleted?: number
  /** The LAG column of Kafka's report. */
  readonly kafkaLags: readonly string[]
  readonly note?: string
  setUp(group: string, topic: string): Promise<unknown>
}

const situations: readonly Situation[] = [
  {
    group: 'behind',
    lag: 7,
    kafkaLags: ['7'],
    setUp: (group, topic) => produce(topic, 10).then(() => commit(group, topic, 3)),
  },
  {
    group: 'past-the-end',
    lag: 100,
    kafkaLags: ['-490', '100'],
    note: 'past-the-end-topic 0: the committed offset is past the end of the log',
    async setUp(group, topic) {
      await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] })
      await produce(topic, 10)
      await produce(topic, 100, 1)
      await commit(group, topic, 500, 0)
    },
  },
  {
    group: 'uncommitted-partition',
    lag: 500,
    kafkaLags: ['0'],
    note: 'uncommitted-partition-topic 1: no committed offset, so the lag counts from the start of the log',
    async setUp(group, topic) {
      await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] })
      await produce(topic, 10)
      await produce(topic, 500, 1)
      await commit(group, topic, 10)
    },
  },
  {
    group: 'deleted',
    lag: 4,
    deleted: 4,
    kafkaLags: ['8'],
    note: 'deleted-topic 0: records were deleted before they were consumed',
    async setUp(group, topic) {
      await produce(topic, 10)
      await commit(group, topic, 2)
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '6' }] })
    },
  },
  {
    group: 'at-a-marker',
    lag: 0,
    kafkaLags: ['1'],
    note: 'at-a-marker-topic 0: only transaction markers or aborted records remain',
    setUp: (group, topic) => transact(topic, 5, 'commit').then(() => commit(group, topic, 5)),
  },
  {
    group: 'before-aborted',
    lag: 0,
    kafkaLags: ['5'],
    note: 'before-aborted-topic 0: only transaction markers or aborted records remain',
    async setUp(group, topic) {
      await transact(topic, 5, 'commit')
      await transact(topic, 3, 'abort')
      await commit(group, topic, 5)
    },
  },
  {
    group: 'record-after-aborted',
    lag: 5,
    kafkaLags: ['5'],
    async setUp(group, topic) {
      await transact(topic, 3, 'abort')
      await produce(topic, 1)
      await commit(group, topic, 0)
    },
  },
  {
    group: 'before-open',
    lag: 3,
    kafkaLags: ['3'],
    async setUp(group, topic) {
      await produce(topic, 2)
      await transact(topic, 3, 'open')
      await commit(group, topic, 2)
    },
  },
  {
    group: 'started-at-end',
    lag: 0,
    kafkaLags: ['-'],
    note: 'started-at-end-topic 0: no committed offset, so the lag counts from where the consumer started',
    setUp: (group, topic) =>
      produce(topic, 1000).then(() => consumeWithoutCommits(group, topic, false)),
  },
  {
    group: 'started-at-start',
    lag: 1000,
    kafkaLags: ['-'],
    note: 'started-at-start-topic 0: no committed offset, so the lag counts from where the consumer started',
    setUp: (group, topic) =>
      produce(topic, 1000).then(() => consumeWithoutCommits(group, topic, true)),
  },
]

beforeAll(async () => {
  server = await startJackdaw({ config: { 'group.initial.rebalance.delay.ms': 0 } })
  session = newSession()
  admin = connect('admin').admin()
  producer = connect('writer').producer()
  await Promise.all([admin.connect(), producer.connect()])
  closers.push(
    () => admin.disconnect(),
    () => producer.disconnect(),
  )
  const topics = [
    ...situations.map(({ group }) => `${group}-topic`),
    'a',
    'b',
    'unread',
    '_schemas',
  ]
  await admin.createTopics({ topics: topics.map((topic) => ({ topic, numPartitions: 1 })) })
  await Promise.all(situations.map(({ group, setUp }) => setUp(group, `${group}-topic`)))
  await Promise.all([produce('a', 10), produce('b', 20)])
  await commit('both', 'a', 10)
  await Promise.all([commit('both', 'b', 5), commit('only-b', 'b', 18)])
  await commit('console-consumer-4711', 'b', 0)
  const cluster = new Cluster({ bootstrap: parseBootstrap(server.socket) })
  watch = new Watch(cluster, { name: 'test' })
  closers.push(
    () => watch.close(),
    () => cluster.close(),
  )
})

afterAll(async () => {
  await Promise.all(closers.map((close) => close()))
  await session?.end()
  await server?.stop()
})

const run = (line: string) => session.sh(`jackdaw ${line} --bootstrap-server ${server.socket}`)

const parseLagColumn = (report: string): string[] =>
  [...report.matchAll(/^\S+ +\S+ +\d+ +\S+ +\d+ +(\S+)/gm)].map(([, lag]) => lag!)

const readWatchedLag = async (group: string) =>
  watch.view.groups.find(({ id }) => id === group)?.lag

test.each(situations)('$group has a lag of $lag everywhere', async (situation) => {
  const { group, lag, deleted = 0, kafkaLags, note } = situation
  await retryUntil(
    () => readWatchedLag(group),
    (watched) => watched === BigInt(lag),
  )
  // A marker is written after its transaction ends, and a consumer fetches after it joins.
  const report = await retryUntil(
    () => run(`lag ${group}`),
    ({ stderr }) => note === undefined || stderr.includes(note),
  )
  const lags = parseLagColumn(report.stdout).map(Number)
  expect(Math.min(...lags)).toBeGreaterThanOrEqual(0)
  expect(lags.reduce((sum, partitionLag) => sum + partitionLag)).toBe(lag)

  const [json, table, within, until, kafkas] = await Promise.all([
    run(`lag ${group} --output json`),
    run(`consumer-groups --describe --group ${group} --output table`),
    run(`lag ${group} --max-lag ${lag + deleted} --output json`),
    run(`lag ${group} --until-lag 0 --timeout ${lag === 0 ? 60_000 : 2000}`),
    run(`consumer-groups --describe --group ${group}`),
  ])
  expect(JSON.parse(json.stdout)).toMatchObject([{ totalLag: lag }])
  const bound = note?.endsWith('from the start of the log') ? 'up to ' : ''
  const verdict = lag === 0 ? 'is caught up' : `has a lag of (up to )?${exactText(lag)} record`
  expect(table.stdout).toMatch(new RegExp(`^${group} ${verdict}`, 'm'))
  expect(table.stdout).toContain(note?.replace(/^\S+ \d+: /, '') ?? '')
  expect(within.code).toBe(0)
  expect(JSON.parse(within.stdout).groups).toMatchObject([{ lag }])
  expect(until.code).toBe(lag === 0 ? 0 : 1)
  if (lag > 0) expect(until.stderr).toContain(`group ${group} has a lag of ${bound}${lag}\n`)
  expect(parseLagColumn(kafkas.stdout)).toEqual(kafkaLags)
})

test('--watch and the Prometheus metrics report the same lags', async () => {
  const watching = session.start(
    `exec jackdaw lag --watch --output json --bootstrap-server ${server.socket}`,
  )
  await watching.outputs((text) => text.includes(']}\n'), 60_000)
  watching.child.kill('SIGINT')
  const [line] = String((await watching.finished).stdout).split('\n')
  const { stdout: metrics } = await run('lag --output prometheus')
  for (const { group, lag, deleted = 0 } of situations) {
    expect(JSON.parse(line!).groups).toContainEqual(expect.objectContaining({ group, lag }))
    expect(metrics).toContain(`kafka_consumergroup_total_lag{group="${group}"} ${lag + deleted}\n`)
  }
})

test('why sees no waiting record behind a marker, and still finds a start at the end', async () => {
  const findCauses = async (group: string) =>
    JSON.parse((await run(`why ${group} --json`)).stdout).causes
  expect(JSON.stringify(await findCauses('behind'))).toContain('7 records in behind-topic')
  expect(JSON.stringify(await findCauses('at-a-marker'))).not.toContain('waiting')
  expect((await findCauses('started-at-end'))[0].text).toMatch(/^Group started-at-end started at/)
})

test('a record that follows the marker counts again', async () => {
  await produce('at-a-marker-topic', 1)
  await retryUntil(
    () => readWatchedLag('at-a-marker'),
    (lag) => lag === 2n,
  )
  expect(await run('lag at-a-marker --max-lag 0')).toMatchObject({ code: 1 })
})

test.each([
  ['both', { both: 15 }],
  ['both --topic a', { both: 0 }],
  ['both --topic b:0', { both: 15 }],
  ['--topic a', { both: 0 }],
  ['b', { both: 15, 'only-b': 2 }],
  ['unread', {}],
])('jackdaw lag %s selects its groups and topics', async (words, lags) => {
  const { code, stdout } = await run(`lag ${words} --output json`)
  expect(code).toBe(0)
  const groups: { group: string; totalLag: number }[] = JSON.parse(stdout)
  expect(Object.fromEntries(groups.map(({ group, totalLag }) => [group, totalLag]))).toEqual(lags)
})

test.each([
  ['both --topic a --until-lag 0', 0, ''],
  ['b --output prometheus', 0, 'measuring the groups of that topic'],
  ['b --max-lag 15', 1, 'there is no group b'],
  ['b --until-lag 15 --timeout 1000', 1, 'use --topic b'],
  ['--topic b --max-lag 15', 0, ''],
  ['both --topic a:0,7 --max-lag 99', 1, 'no lag was measured for a:7'],
  ['both --topic a --topic unread --max-lag 99', 1, 'no lag was measured for unread'],
  ['--topic b --max-lag 14', 1, 'group both has a lag of 15'],
  ['only-b --topic a --max-lag 9', 1, "group only-b doesn't consume a"],
  ['only-b --topic a', 1, "group only-b doesn't consume a"],
  ['both --topic missing', 1, 'there is no topic missing'],
  ['unread --max-lag 9', 1, 'there is no group unread'],
  ['--topic unread --max-lag 9', 1, 'no group consumes unread'],
])('jackdaw lag %s exits with %i', async (words, code, text) => {
  const result = await run(`lag ${words}`)
  expect(result.stdout + result.stderr).toContain(text)
  expect(result.code).toBe(code)
})

test("the tools' own groups and topics don't count as the user's", async () => {
  const leftover = 'console-consumer-4711'
  expect((await run('lag')).stdout).not.toContain(leftover)
  expect((await run(`lag ${leftover}`)).stdout).toContain(leftover)
  expect((await run('consumer-groups --describe --all-groups')).stdout).toContain(leftover)
  expect(watch.view.groups.map(({ id }) => id)).not.toContain(leftover)
  expect(watch.view.topics.find(({ name }) => name === '_schemas')?.isInternal).toBe(true)
})

test('--since says that a group without commits has no samples', async () => {
  const { stdout } = await run('lag started-at-end --since 30m')
  expect(stdout).toMatch(/^started-at-end {2}no lag samples in the last 30m/)
})
