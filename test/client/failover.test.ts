/** Requests that a live broker can't finish until a dead one is replaced. Time is simulated. */
import { expect, onTestFinished, test } from 'vitest'
import { deleteGroups } from '../../src/client/admin/group-offsets.ts'
import { shareGroupOffsets } from '../../src/client/admin/share-groups.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { Producer } from '../../src/client/producer.ts'
import { orThrow } from '../../src/client/result.ts'
import { pause } from '../../src/host/clock.ts'
import { readTopicConfigs } from '../../src/operations/copy/topic-configs.ts'
import { deleteGroups as deleteGroupsApi } from '../../src/protocol/apis/delete-groups.ts'
import { describeConfigs } from '../../src/protocol/apis/describe-configs.ts'
import { describeShareGroupOffsets } from '../../src/protocol/apis/describe-share-group-offsets.ts'
import { listGroups } from '../../src/protocol/apis/list-groups.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

/** Broker 1 leads the only partition of `t`, and coordinates every group. */
async function begin(settings = {}, brokerCount = 3) {
  const scripted = await ScriptedCluster.start(brokerCount)
  const partition = scripted.addTopic('t', [1])[0]!
  const cluster = new Cluster({ ...scripted.options(), caller: 'command', ...settings })
  onTestFinished(() => cluster.close())
  return { scripted, cluster, partition, clock: scripted.clock, broker: scripted.brokers.get(1)! }
}

const consoleDefaults = { retries: 3, requestTimeoutMs: 1500, awaitsFailover: true }
const unanswered = { kind: 'no-response' } as const
const refused = (error: ErrorName) => ({ kind: 'error', error }) as const

test.each([
  ['a dead follower delays it', unanswered, 12_000, {}, 3, 'stored'],
  ['the new leader is late', refused('NOT_LEADER_OR_FOLLOWER'), 3000, {}, 3, 'stored'],
  ['no failover comes', unanswered, 30_000, {}, 3, 'failed'],
  ['the user has set the retries', unanswered, 8000, { awaitsFailover: false }, 3, 'failed'],
  ['a retry could duplicate it', unanswered, 8000, { idempotence: false }, 3, 'failed'],
  ['there is one replica', unanswered, 8000, {}, 1, 'failed'],
  ['its sole replica is still opening', refused('NOT_LEADER_OR_FOLLOWER'), 15_000, {}, 1, 'stored'],
  [
    "its leader doesn't know it yet",
    refused('UNKNOWN_TOPIC_OR_PARTITION'),
    15_000,
    {},
    1,
    'stored',
  ],
  ["its leader doesn't know the ID yet", refused('UNKNOWN_TOPIC_ID'), 15_000, {}, 3, 'stored'],
  ['its sole replica never opens', refused('NOT_LEADER_OR_FOLLOWER'), 30_000, {}, 1, 'failed'],
  [
    'the user has set them, and it is opening',
    refused('UNKNOWN_TOPIC_ID'),
    3000,
    { awaitsFailover: false },
    1,
    'failed',
  ],
  ['no failover explains the error', refused('NOT_ENOUGH_REPLICAS'), 3000, {}, 3, 'failed'],
])('a record has three retries, and %s', async (_, fault, forMs, settings, brokers, outcome) => {
  const { scripted, cluster, clock, partition } = await begin({}, brokers)
  const outcomes: string[] = []
  const producer = new Producer(cluster, {
    ...consoleDefaults,
    ...settings,
    onFailure: () => void outcomes.push('failed'),
    onDelivered: () => void outcomes.push('stored'),
  })
  const topic = await play(clock, producer.topic('t'))
  // A later failover gets the same time as the first.
  for (const value of outcome === 'stored' ? ['a', 'b'] : ['a']) {
    const endsAt = clock.monotonic() + forMs
    scripted.produceFault = () => (clock.monotonic() < endsAt ? fault : null)
    topic.append(1, null, Buffer.from(value))
    await play(clock, producer.flush())
  }
  await play(clock, producer.close())
  expect(new Set(outcomes)).toEqual(new Set([outcome]))
  if (outcome === 'stored') expect(partition.values).toEqual(['a', 'b'])
})

// biome-ignore format: one row per line
test.each([
  ['its retries', { retries: 1 }, 'command', /^Messages are rejected.*required; the retries ran out$/],
  ['its time', { deliveryTimeoutMs: 3000 }, 'command', /^the time ran out after 3000 ms.* got NOT_ENOUGH_REPLICAS/],
  ['its retries in a script for Kafka', { retries: 1 }, 'kafka-script', /^Messages are rejected.*required\.$/],
  ['its time in a script for Kafka', { deliveryTimeoutMs: 3000 }, 'kafka-script', /^Expiring 1 record/],
])("a record's error says what it got when it has used up %s", async (_, limit, caller, text) => {
  const { scripted, cluster, clock } = await begin({ caller })
  scripted.produceFault = () => refused('NOT_ENOUGH_REPLICAS')
  const errors: string[] = []
  const producer = new Producer(cluster, {
    requestTimeoutMs: 1500,
    ...limit,
    onFailure: ({ error }) => void errors.push(error.message),
  })
  const topic = await play(clock, producer.topic('t'))
  topic.append(1, null, Buffer.from('a'))
  await play(clock, producer.close())
  expect(errors).toEqual([expect.stringMatching(text)])
})

test('a record is delivered although another broker denies knowing its new topic', async () => {
  const { scripted, cluster, clock, broker } = await begin()
  broker.edit(produce, () => pause(clock, 500))
  scripted.brokers.get(2)!.edit(metadata, (response) => {
    const unknown = { errorCode: code('UNKNOWN_TOPIC_OR_PARTITION'), partitions: [] }
    Object.assign(response.topics[0]!, unknown, { topicId: 'AAAAAAAAAAAAAAAAAAAAAA' })
  })
  const errors: string[] = []
  const producer = new Producer(cluster, { onFailure: ({ error }) => errors.push(error.message) })
  const topic = await play(clock, producer.topic('t'))
  topic.append(1, null, Buffer.from('a'))
  await pass(clock, 100)
  await play(clock, cluster.metadata(['t'], { on: await play(clock, cluster.broker(2)) }))
  await play(clock, producer.close())
  expect(errors).toEqual([])
})

test.each<[string, ErrorName, string | null, boolean, boolean]>([
  ['succeeds after a timeout', 'COORDINATOR_NOT_AVAILABLE', 'g', false, true],
  ['fails if it never existed', 'COORDINATOR_NOT_AVAILABLE', 'other', false, false],
  ["fails if the coordinator couldn't list it", 'COORDINATOR_NOT_AVAILABLE', null, false, false],
  ['fails after a timeout in a script for Kafka', 'COORDINATOR_NOT_AVAILABLE', 'g', true, false],
  ['fails after an attempt without effect', 'COORDINATOR_LOAD_IN_PROGRESS', 'g', false, false],
])('deleting a group that is gone %s', async (_, first, listed, isScript, ok) => {
  const { cluster, clock, broker } = await begin({ caller: isScript ? 'kafka-script' : 'command' })
  broker.on(listGroups, () => ({
    errorCode: listed === null ? code('COORDINATOR_NOT_AVAILABLE') : 0,
    groups: listed !== null && errors.length > 0 ? [{ groupId: listed, protocolType: '' }] : [],
  }))
  const errors = [first]
  broker.on(deleteGroupsApi, () => ({
    results: [{ groupId: 'g', errorCode: code(errors.shift() ?? 'GROUP_ID_NOT_FOUND') }],
  }))
  expect((await play(clock, deleteGroups(cluster, ['g']))).get('g')).toMatchObject({ ok })
})

test.each([
  ['hangs until after the failover', { hangMs: 60_000 }, 7n, 15_000],
  ['fails until the failover', {}, 7n, 15_000],
  ['is only slow', { hangMs: 25_000, isHealthy: true }, 7n, 26_000],
  ['fails and no replica could take over', { isReplicated: false }, null, 1000],
  ['fails and no failover comes', { failoverMs: 1e9 }, null, 23_000],
  ["fails for longer than the user's timeout", { timeoutMs: 5000 }, null, 5000],
])("a share group's offsets are read while its coordinator %s", async (_, how, offset, limitMs) => {
  const defaults = { hangMs: 0, failoverMs: 9000, timeoutMs: 30_000, isHealthy: false }
  const { hangMs, failoverMs, timeoutMs, isHealthy } = { ...defaults, ...how }
  const { scripted, cluster, clock, broker } = await begin()
  scripted.isReplicated = !('isReplicated' in how)
  if (!isHealthy) clock.schedule(failoverMs, () => scripted.fenced.add(2))
  broker.on(describeShareGroupOffsets, async () => {
    const isDead = !scripted.fenced.has(2)
    if (isDead) await pause(clock, hangMs)
    const found =
      isDead && !isHealthy
        ? { errorCode: code('NETWORK_EXCEPTION'), startOffset: -1n }
        : { errorCode: 0, startOffset: 7n }
    const partitions = [{ partitionIndex: 0, leaderEpoch: 0, lag: 0n, ...found }]
    const topics = [{ topicName: 't', topicId: scripted.topics.get('t')!.id, partitions }]
    return { groups: [{ groupId: 'g', errorCode: 0, topics }] }
  })
  const results = shareGroupOffsets(cluster, ['g'], { timeoutMs, keepsFailed: true })
  expect(orThrow((await play(clock, results)).get('g')!)).toMatchObject([{ startOffset: offset }])
  expect(clock.monotonic()).toBeLessThan(limitMs)
})

test.each([
  ['is fenced', true, 9000, 2, 14_000],
  ['is never fenced', true, 1e9, "broker 2 (b2:9092) doesn't respond", 23_000],
  ['has no successor', false, 9000, "broker 2 (b2:9092) doesn't respond", 5000],
])(
  "copy reads each broker's configs while a silent one %s",
  async (_, isReplicated, fencedMs, outcome, limitMs) => {
    const { scripted, cluster, clock } = await begin()
    scripted.isReplicated = isReplicated
    scripted.net.silent.add('b2:9092')
    clock.schedule(fencedMs, () => scripted.fenced.add(2))
    for (const broker of scripted.brokers.values()) {
      const result = { errorCode: 0, errorMessage: null, resourceType: 2, resourceName: 't' }
      broker.on(describeConfigs, () => ({ results: [{ ...result, configs: [] }] }))
    }
    const read = readTopicConfigs({ cluster } as never, 't').then(
      (lists) => lists!.length,
      ({ message }) => message,
    )
    expect(await play(clock, read)).toBe(outcome)
    expect(clock.monotonic()).toBeLessThan(limitMs)
  },
)

test('copy lists the brokers although one restarts during the request', async () => {
  const { scripted, cluster, clock } = await begin()
  let isDue = true
  for (const broker of scripted.brokers.values()) {
    broker.edit(metadata, (_, { call }) => {
      if (isDue) call.drop()
      isDue = false
    })
  }
  expect(await play(clock, cluster.listBrokers())).toEqual([1, 2, 3])
})

test('a write backs off while it waits for in-sync replicas, but not in a failover', async () => {
  const { scripted, cluster, clock, partition } = await begin()
  const producer = new Producer(cluster, consoleDefaults)
  const topic = await play(clock, producer.topic('t'))
  const countAttempts = async (error: ErrorName) => {
    let count = 0
    scripted.produceFault = () => {
      count++
      return refused(error)
    }
    await pass(clock, 10_000)
    return count
  }
  topic.append(1, null, Buffer.from('before'))
  await play(clock, producer.flush())
  topic.append(1, null, Buffer.from('during'))
  // The wait doubles from 100 ms to a second, with a jitter of 20%.
  expect(await countAttempts('NOT_ENOUGH_REPLICAS')).toSatisfy((count) => count > 9 && count < 18)
  expect(await countAttempts('NOT_LEADER_OR_FOLLOWER')).toBeGreaterThan(40)
  scripted.produceFault = () => null
  await play(clock, producer.flush())
  expect(partition.values).toEqual(['before', 'during'])
})
