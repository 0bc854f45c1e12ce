import { expect, test } from 'vitest'
import { createPartitions } from '../../src/protocol/apis/create-partitions.ts'
import { createTopics } from '../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../src/protocol/apis/delete-topics.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { Cluster, type CreateOptions } from './cluster.ts'

const zero = 'AAAAAAAAAAAAAAAAAAAAAA'

const refusals: { name: string; wanted?: CreateOptions; error: string; message: string }[] = [
  { name: 'known', error: 'TOPIC_ALREADY_EXISTS', message: "Topic 'known' already exists." },
  {
    name: '',
    error: 'INVALID_TOPIC_EXCEPTION',
    message: 'Topic name is invalid: the empty string is not allowed',
  },
  {
    name: 'a b',
    error: 'INVALID_TOPIC_EXCEPTION',
    message:
      "Topic name is invalid: 'a b' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'",
  },
  {
    name: 'dotted_name',
    error: 'INVALID_TOPIC_EXCEPTION',
    message: "Topic 'dotted_name' collides with existing topic: dotted.name",
  },
  {
    name: 't',
    wanted: { numPartitions: 0 },
    error: 'INVALID_PARTITIONS',
    message: 'Number of partitions was set to an invalid non-positive value.',
  },
  {
    name: 't',
    wanted: { replicationFactor: 0 },
    error: 'INVALID_REPLICATION_FACTOR',
    message: 'Replication factor must be larger than 0, or -1 to use the default value.',
  },
  {
    name: 't',
    wanted: { replicationFactor: 4 },
    error: 'INVALID_REPLICATION_FACTOR',
    message:
      'Unable to replicate the partition 4 time(s): The target replication factor of 4 cannot be reached because only 3 broker(s) are registered or some brokers have all their log directories cordoned.',
  },
  {
    name: 't',
    wanted: { replicas: [[1, 9]] },
    error: 'INVALID_REPLICA_ASSIGNMENT',
    message: 'The manual partition assignment includes broker 9, but no such broker is registered.',
  },
  {
    name: 't',
    wanted: { replicas: [[1, 1]] },
    error: 'INVALID_REPLICA_ASSIGNMENT',
    message: 'The manual partition assignment includes the broker 1 more than once.',
  },
  {
    name: 't',
    wanted: { replicas: [[1, 2], [3]] },
    error: 'INVALID_REPLICA_ASSIGNMENT',
    message:
      'The manual partition assignment includes a partition with 1 replica(s), but this is not consistent with previous partitions, which have 2 replica(s).',
  },
  {
    name: 't',
    wanted: { replicas: [[1]], replicationFactor: 1 },
    error: 'INVALID_REQUEST',
    message:
      'A manual partition assignment was specified, but replication factor was not set to -1.',
  },
  {
    name: 't',
    wanted: { configs: { nonsense: '1' } },
    error: 'INVALID_CONFIG',
    message: 'Unknown topic config name: nonsense',
  },
  {
    name: 't',
    wanted: { configs: { 'retention.ms': 'soon' } },
    error: 'INVALID_CONFIG',
    message: 'Invalid value soon for configuration retention.ms: Not a number of type LONG',
  },
]

test.each(refusals)('a topic is refused: $message', ({ name, wanted, error, message }) => {
  const cluster = new Cluster().brokers(3)
  cluster.create('known')
  cluster.create('dotted.name')
  const before = cluster.log.length
  const answer = cluster.create(name, wanted)
  expect([errorName(answer.errorCode), answer.errorMessage]).toEqual([error, message])
  expect(cluster.log.length, 'nothing is written').toBe(before)
})

test.each([
  { system: 'linux', name: 'Orders', says: null, reason: 'case matters' },
  { system: 'linux', name: 'nul.x', says: null, reason: 'no name is reserved' },
  { system: 'macos', name: 'Orders', says: 'existing topic: orders', reason: 'case is ignored' },
  { system: 'macos', name: 'nul.x', says: null, reason: 'no name is reserved' },
  { system: 'windows', name: 'ORDERS', says: 'existing topic: orders', reason: 'case is ignored' },
  { system: 'windows', name: 'nul.x', says: "start with 'nul.'", reason: 'nul.x-0 is a device' },
  { system: 'windows', name: 'COM1.', says: "start with 'COM1.'", reason: 'COM1.-0 is a device' },
  { system: 'windows', name: 'nul', says: null, reason: 'nul-0 is no device' },
  { system: 'windows', name: 'orders.', says: null, reason: 'orders.-0 keeps its dot' },
] as const)(
  'on $system, creating $name next to orders gives $says: $reason',
  ({ system, name, says }) => {
    const cluster = new Cluster().brokers(1)
    cluster.fileSystem = system
    cluster.create('orders')
    const { errorCode, errorMessage } = cluster.create(name)
    if (says === null) expect(errorCode).toBe(0)
    else
      expect([errorName(errorCode), errorMessage]).toEqual([
        'INVALID_TOPIC_EXCEPTION',
        expect.stringContaining(says),
      ])
  },
)

test('CreateTopics writes the topic, its configurations and its partitions, in this order', () => {
  const cluster = new Cluster().brokers(3)
  const made = cluster.records(() =>
    cluster.create('orders', {
      replicas: [
        [2, 3],
        [3, 1],
      ],
      configs: { 'min.insync.replicas': '2' },
    }),
  )
  expect(made.map(({ kind }) => kind)).toEqual([
    'topic',
    'config',
    'clearElr',
    'partition',
    'partition',
  ])
  expect(cluster.partition('orders', 1)).toMatchObject({
    replicas: [3, 1],
    isr: [3, 1],
    leader: 3,
    leaderEpoch: 0,
  })
})

test('the response has the partitions, the replication factor and all configurations', () => {
  const cluster = new Cluster({ 'num.partitions': '4', 'default.replication.factor': '2' }).brokers(
    3,
  )
  const answer = cluster.create('orders', {
    numPartitions: -1,
    replicationFactor: -1,
    configs: { 'retention.ms': '7' },
  })
  expect(answer).toMatchObject({ errorCode: 0, numPartitions: 4, replicationFactor: 2 })
  const configs = new Map(answer.configs!.map((each) => [each.name, each]))
  expect(configs.get('retention.ms')).toMatchObject({ value: '7', configSource: 1 })
  expect(configs.get('min.insync.replicas')).toMatchObject({ value: '1', configSource: 3 })
  expect(configs.get('cleanup.policy')).toMatchObject({ value: 'delete', configSource: 5 })
})

test("the response counts a broker's setting in another unit as the source", () => {
  const { configs } = new Cluster({ 'log.roll.hours': '2' }).brokers(1).create('orders')
  const segmentMs = configs!.find(({ name }) => name === 'segment.ms')
  expect(segmentMs).toMatchObject({ value: '7200000', configSource: 4 })
})

test('validateOnly returns no error and changes nothing', () => {
  const cluster = new Cluster().brokers(1)
  const made = cluster.records(() => {
    expect(cluster.create('orders', { validateOnly: true }).errorCode).toBe(0)
  })
  expect(made).toEqual([])
})

test('on macOS, only a topic that was created rules out its other spellings in the same request', () => {
  const cluster = new Cluster().brokers(1)
  cluster.fileSystem = 'macos'
  const topics = ['ORDERS', 'Orders', 'orders'].map((name, index) => ({
    name,
    numPartitions: index,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }))
  const response = cluster.ask(createTopics, { topics, timeoutMs: 0, validateOnly: false })
  expect(response.topics.map(({ errorCode }) => errorName(errorCode))).toEqual([
    'INVALID_PARTITIONS',
    'NONE',
    'INVALID_TOPIC_EXCEPTION',
  ])
})

test('CreateTopics refuses a name that occurs twice, and creates the other topics', () => {
  const cluster = new Cluster().brokers(1)
  const topic = (name: string) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  })
  const topics = [topic('a'), topic('b'), topic('a'), topic('__cluster_metadata')]
  const answer = cluster.ask(createTopics, { topics, timeoutMs: 0, validateOnly: false })
  expect(
    answer.topics.map((each) => [each.name, errorName(each.errorCode), each.errorMessage]),
  ).toEqual([
    ['b', 'NONE', null],
    ['a', 'INVALID_REQUEST', 'Duplicate topic name.'],
    [
      '__cluster_metadata',
      'INVALID_REQUEST',
      'Creation of internal topic __cluster_metadata is prohibited.',
    ],
  ])
})

test.each([
  { count: 3, error: 'INVALID_PARTITIONS', message: 'Topic already has 3 partition(s).' },
  {
    count: 2,
    error: 'INVALID_PARTITIONS',
    message: 'The topic orders currently has 3 partition(s); 2 would not be an increase.',
  },
  {
    count: 5,
    assignments: [[1, 2]],
    error: 'INVALID_REPLICA_ASSIGNMENT',
    message: 'Attempted to add 2 additional partition(s), but only 1 assignment(s) were specified.',
  },
  {
    count: 4,
    assignments: [[1, 9]],
    error: 'INVALID_REPLICA_ASSIGNMENT',
    message: 'The manual partition assignment includes broker 9, but no such broker is registered.',
  },
  { count: 5, assignments: null, error: 'NONE', message: null },
])('CreatePartitions to $count partitions: $message', ({ count, assignments, error, message }) => {
  const cluster = new Cluster().brokers(3)
  cluster.create('orders', { numPartitions: 3, replicationFactor: 2 })
  const named = assignments?.map((brokerIds) => ({ brokerIds })) ?? null
  const topics = [{ name: 'orders', count, assignments: named }]
  const { results } = cluster.ask(createPartitions, { topics, timeoutMs: 0, validateOnly: false })
  expect(results.map((each) => [errorName(each.errorCode), each.errorMessage])).toEqual([
    [error, message],
  ])
  expect(cluster.image.topicsByName.get('orders')!.partitions).toHaveLength(
    error === 'NONE' ? count : 3,
  )
})

test('DeleteTopics takes names or ids, and returns an error for each wrong one', () => {
  const cluster = new Cluster().brokers(1)
  const a = cluster.create('a', { configs: { 'retention.ms': '1' } }).topicId
  cluster.create('b')
  const asked = [
    { name: null, topicId: a },
    { name: 'b', topicId: zero },
    { name: 'none', topicId: zero },
    { name: null, topicId: zero },
    { name: 'x', topicId: a },
  ]
  const { responses } = cluster.ask(deleteTopics, { topics: asked, topicNames: [], timeoutMs: 0 })
  expect(responses.map((each) => [each.name, errorName(each.errorCode)])).toEqual([
    ['a', 'NONE'],
    ['b', 'NONE'],
    ['none', 'UNKNOWN_TOPIC_OR_PARTITION'],
    [null, 'INVALID_REQUEST'],
    ['x', 'INVALID_REQUEST'],
  ])
  expect(cluster.image.topicsByName.size).toBe(0)
  expect(cluster.image.configs.get(2)?.size ?? 0).toBe(0)
})

const wanted = (name: string, numPartitions: number) => ({
  name,
  numPartitions,
  replicationFactor: 1,
  assignments: [],
  configs: [],
})

test.each([
  { counts: [6000, 6000], why: 'Excessively large number of partitions per request.' },
  { counts: [5000, 5000], why: 'Unable to perform excessively large batch operation.' },
])('CreateTopics creates no topic if the request has too many partitions: $counts', (given) => {
  const cluster = new Cluster().brokers(1)
  const topics = given.counts.map((count, i) => wanted(`t${i}`, count))
  const answers = cluster.ask(createTopics, { topics, timeoutMs: 0, validateOnly: false }).topics
  expect(answers.map(({ errorCode }) => errorName(errorCode))).toEqual([
    'POLICY_VIOLATION',
    'POLICY_VIOLATION',
  ])
  expect(answers[0]!.errorMessage).toBe(given.why)
  expect(cluster.image.topicsByName.size).toBe(0)
})

test('CreatePartitions adds no partitions if the request has too many', () => {
  const cluster = new Cluster().brokers(1)
  for (const name of ['a', 'b']) cluster.create(name)
  const topics = ['a', 'b'].map((name) => ({ name, count: 6001, assignments: null }))
  const { results } = cluster.ask(createPartitions, { topics, timeoutMs: 0, validateOnly: false })
  expect(results.map(({ errorCode }) => errorName(errorCode))).toEqual([
    'POLICY_VIOLATION',
    'POLICY_VIOLATION',
  ])
  expect(cluster.image.topicsByName.get('a')!.partitions).toHaveLength(1)
})

test('a broker in controlled shutdown gets no new replicas', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('led', { replicas: [[3]] })
  cluster.beat(3, { wantShutDown: true })
  for (let i = 0; i < 20; i++) {
    cluster.create(`t${i}`, { replicationFactor: 2 })
    expect([...cluster.partition(`t${i}`).replicas].sort()).toEqual([1, 2])
  }
  expect(errorName(cluster.create('more', { replicationFactor: 3 }).errorCode)).toBe(
    'INVALID_REPLICATION_FACTOR',
  )
})

test.each([1, 3])(
  'each broker leads one of three partitions with %i replicas',
  (replicationFactor) => {
    const cluster = new Cluster().brokers(3)
    cluster.create('small', { numPartitions: 3, replicationFactor })
    const { partitions } = cluster.image.topicsByName.get('small')!
    expect(partitions.map(({ leader }) => leader).sort()).toEqual([1, 2, 3])
  },
)
