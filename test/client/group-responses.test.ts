/** What a member of a group does after the less usual responses of its coordinator. */

import { describe, expect, test } from 'vitest'
import type { ConsumerOptions } from '../../src/client/consumer/settings.ts'
import { Consumer } from '../../src/client/consumer.ts'
import { pause } from '../../src/host/clock.ts'
import { consumerGroupHeartbeat } from '../../src/protocol/apis/consumer-group-heartbeat.ts'
import { heartbeat } from '../../src/protocol/apis/heartbeat.ts'
import { joinGroup } from '../../src/protocol/apis/join-group.ts'
import { leaveGroup } from '../../src/protocol/apis/leave-group.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { offsetCommit } from '../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../src/protocol/apis/offset-fetch.ts'
import { syncGroup } from '../../src/protocol/apis/sync-group.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import { readSubscription } from '../../src/protocol/records/member-bytes.ts'
import type { AnyApi, RequestOf } from '../../src/protocol/schema.ts'
import { begin, partitionCount } from './support/group-of-readers.ts'
import { append } from './support/lone-consumer.ts'
import { pass, play } from './support/time.ts'

const modern = { groupProtocol: 'consumer' } as const
const at = { topic: 't', partition: 0 }

/** A consumer that only polls when the test says so. It has no listener for lost partitions. */
async function createMember(options: ConsumerOptions = {}) {
  const place = await begin()
  const { clock, brokers } = place.cluster
  const broker = brokers.get(1)!
  const consumer = new Consumer(place.cluster.options(), {
    groupId: 'g',
    assignors: ['cooperative-sticky'],
    enableAutoCommit: false,
    heartbeatIntervalMs: 50,
    ...options,
  })
  const events: string[] = []
  const note = (what: string) => (list: readonly unknown[]) =>
    void events.push(`${what} ${list.length}`)
  const subscribe = (...topics: string[]) =>
    consumer.subscribe({ topics }, { assigned: note('assigned'), revoked: note('revoked') })
  const pollUntil = async (holds: () => boolean) => {
    for (let count = 0; !holds(); count++) {
      if (count > 500) throw new Error(`not true within 10 s: ${holds}`)
      await play(clock, consumer.poll(20))
    }
  }
  const own = (count = partitionCount) => pollUntil(() => consumer.assignment().length === count)
  const join = () => {
    subscribe('t')
    return own()
  }
  /** Collects the API's requests from now on. */
  const watch = <A extends AnyApi>(api: A) => {
    const requests: RequestOf<A>[] = []
    broker.edit(api, (_, { request }) => requests.push(request))
    return requests
  }
  /** Puts the error into the next response. */
  const failOnce = (api: AnyApi, error: ErrorName) =>
    broker.edit(api, (response, { count }) => {
      if (count === 0) Object.assign(response as object, { errorCode: code(error) })
    })
  const close = () => play(clock, consumer.close())
  return {
    ...place,
    clock,
    broker,
    consumer,
    events,
    subscribe,
    pollUntil,
    own,
    join,
    watch,
    failOnce,
    close,
  }
}

const never = () => false

test.each(['classic', 'consumer'] as const)(
  'a %s member that has committed before commits its later records when it closes',
  async (groupProtocol) => {
    const place = await begin()
    const reader = place.enter({ groupProtocol })
    const readUntil = (count: number) => {
      place.append(1)
      return place.until(() => reader.reads.length === count * partitionCount)
    }
    await readUntil(1)
    await play(place.cluster.clock, reader.consumer.commit())
    await readUntil(2)
    await place.close(reader)
    expect([...place.groups.committed('g', 't').values()]).toEqual(Array(partitionCount).fill(2n))
  },
)

test.each<[ErrorName, isRetried: boolean]>([
  ['COORDINATOR_LOAD_IN_PROGRESS', true],
  ['STALE_MEMBER_EPOCH', true],
  ['OFFSET_METADATA_TOO_LARGE', false],
])('a commit from outside the group that gets %s is retried: %s', async (error, isRetried) => {
  const { clock, broker, consumer, groups, watch } = await createMember()
  const requests = watch(offsetCommit)
  broker.edit(offsetCommit, ({ topics }, { count }) => {
    if (count === 0) topics[0]!.partitions[0]!.errorCode = code(error)
  })
  const commit = consumer.commit([{ ...at, offset: 3n, leaderEpoch: null }])
  const outcome = await play(clock, commit).catch((thrown) => thrown.error)
  expect([outcome, requests.length]).toEqual(isRetried ? [undefined, 2] : [error, 1])
  expect(groups.committed('g', 't').get(0)).toBe(3n)
})

test.each<[ErrorName, of: 'partition' | 'group', outcome: unknown]>([
  ['UNSTABLE_OFFSET_COMMIT', 'partition', { ok: true, value: { offset: 3n } }],
  ['TOPIC_AUTHORIZATION_FAILED', 'partition', { ok: false }],
  ['STALE_MEMBER_EPOCH', 'group', { ok: true, value: { offset: 3n } }],
  ['GROUP_AUTHORIZATION_FAILED', 'group', { message: 'Not authorized to access group: g' }],
])('a lookup of committed offsets handles %s for the %s', async (error, of, outcome) => {
  const { clock, broker, consumer } = await createMember()
  await play(clock, consumer.commit([{ ...at, offset: 3n, leaderEpoch: null }]))
  broker.edit(offsetFetch, ({ groups: [group] }, { count }) => {
    const failing = of === 'group' ? group! : group!.topics[0]!.partitions[0]!
    if (count === 0) failing.errorCode = code(error)
  })
  const found = consumer.committed([at]).then(
    ([first]) => first!.result,
    (thrown) => thrown,
  )
  expect(await play(clock, found)).toMatchObject(outcome as object)
})

test('a consumer starts at the committed offset of each topic, unless it has sought', async () => {
  const { cluster, clock, consumer, pollUntil, watch } = await createMember()
  cluster.addTopic('u', [1])[0]!.logStartOffset = 4n
  const partitions = [at, { topic: 'u', partition: 0 }]
  const offsets = partitions.map((each, index) => ({
    ...each,
    offset: 4n * BigInt(index),
    leaderEpoch: null,
  }))
  await play(clock, consumer.commit(offsets))
  consumer.assign(partitions)
  const listPositions = () => partitions.map((each) => consumer.position(each))
  await pollUntil(() => !listPositions().includes(null))
  expect(listPositions()).toEqual([0n, 4n])
  const lookups = watch(offsetFetch)
  consumer.seekTo(at, 'latest')
  await pollUntil(() => consumer.position(at) !== null)
  expect(lookups).toEqual([])
})

test.each([{}, modern])(
  'poll throws the error of a rebalance listener as it is (%o)',
  async (options) => {
    const { consumer, pollUntil } = await createMember(options)
    const error = new TypeError('a bug in the application')
    consumer.subscribe({ topics: ['t'] }, { assigned: () => Promise.reject(error) })
    await expect(pollUntil(never)).rejects.toBe(error)
  },
)

test('an automatic commit that is retried leaves out a partition that was given up', async () => {
  const member = await createMember({ enableAutoCommit: true, autoCommitIntervalMs: 300 })
  const { clock, consumer, groups } = member
  consumer.assign([at, { topic: 't', partition: 1 }])
  let failures = 0
  groups.refuses = (api) => api === 'OffsetCommit' && failures++ === 0
  await member.pollUntil(() => failures > 0)
  consumer.assign([at])
  await pass(clock, 200)
  expect([...groups.committed('g', 't').keys()]).toEqual([0])
})

describe('a member of the classic protocol', () => {
  test.each<[ErrorName, events: string[], keepsId: boolean]>([
    ['REBALANCE_IN_PROGRESS', ['assigned 0'], true],
    ['COORDINATOR_LOAD_IN_PROGRESS', ['assigned 0'], true],
    ['UNKNOWN_TOPIC_OR_PARTITION', ['assigned 0'], true],
    ['ILLEGAL_GENERATION', ['revoked 6', 'assigned 6'], true],
    ['UNKNOWN_MEMBER_ID', ['revoked 6'], false],
  ])('joins again after SyncGroup fails with %s', async (error, expected, keepsId) => {
    const { events, join, watch, failOnce, pollUntil } = await createMember()
    await join()
    events.length = 0
    const joins = watch(joinGroup)
    failOnce(heartbeat, 'REBALANCE_IN_PROGRESS')
    failOnce(syncGroup, error)
    await pollUntil(() => joins.length > 1 && events.length >= expected.length)
    expect([events, joins[1]!.memberId]).toEqual([expected, keepsId ? joins[0]!.memberId : ''])
  })

  test('revokes nothing if it is fenced before it has partitions', async () => {
    const { events, join, failOnce } = await createMember()
    failOnce(syncGroup, 'ILLEGAL_GENERATION')
    await join()
    expect(events).toEqual(['assigned 6'])
  })

  test('throws if another process has taken its instance ID, but not after a passing error', async () => {
    const { clock, consumer, join, failOnce, pollUntil } = await createMember()
    await join()
    failOnce(heartbeat, 'UNKNOWN_TOPIC_OR_PARTITION')
    await play(clock, consumer.poll(200))
    failOnce(heartbeat, 'FENCED_INSTANCE_ID')
    await expect(pollUntil(never)).rejects.toMatchObject({ error: 'FENCED_INSTANCE_ID' })
  })

  test('rebalances as the leader when a topic gets more partitions', async () => {
    const { cluster, consumer, events, join, own } = await createMember()
    await join()
    cluster.addTopic('t', Array(8).fill(1))
    consumer.cluster.markStale()
    await own(8)
    expect(events).toEqual(['assigned 6', 'assigned 2'])
  })

  test('throws if the group chooses an assignor that it did not offer', async () => {
    const { broker, join } = await createMember()
    broker.edit(joinGroup, (response) => Object.assign(response, { protocolName: 'range' }))
    await expect(join()).rejects.toThrow('the group chose the assignor range')
  })

  test('reports no empty assignment before it throws for a refused topic', async () => {
    const { broker, events, join } = await createMember()
    broker.edit(metadata, ({ topics }) => {
      const refused = { errorCode: code('TOPIC_AUTHORIZATION_FAILED'), partitions: [] }
      for (const topic of topics) Object.assign(topic, refused)
    })
    await expect(join()).rejects.toThrow('Not authorized to access topics: [t]')
    expect(events).toEqual([])
  })

  test('ignores the late error of a heartbeat from before its last join', async () => {
    const { clock, broker, events, join, subscribe, pollUntil } = await createMember()
    await join()
    let isAsked = false
    broker.edit(heartbeat, async (response, { count }) => {
      if (count > 0) return
      isAsked = true
      response.errorCode = code('ILLEGAL_GENERATION')
      await pause(clock, 100)
    })
    await pollUntil(() => isAsked)
    subscribe('t', 'missing')
    const end = clock.monotonic() + 300
    await pollUntil(() => clock.monotonic() > end)
    expect(events).toEqual(['assigned 6', 'assigned 0'])
  })

  test.each([
    { why: "doesn't know it", isKnown: false, expected: ['revoked 6', 'assigned 6', 'read'] },
    { why: 'still knows it', isKnown: true, expected: ['read'] },
  ])('reads a record once from a new cluster that $why', async ({ isKnown, expected }) => {
    const { cluster, clock, broker, consumer, groups, events, join } = await createMember()
    await join()
    await play(clock, consumer.idle(100))
    events.length = 0
    const loadedAt = clock.monotonic() + 2000
    broker.edit(heartbeat, (response) => {
      if (clock.monotonic() < loadedAt) response.errorCode = code('COORDINATOR_LOAD_IN_PROGRESS')
    })
    for (const any of cluster.brokers.values())
      any.edit(metadata, (response) => Object.assign(response, { clusterId: 'new' }))
    if (!isKnown) groups.groups.clear()
    append(cluster.recreateTopic('t', Array(partitionCount).fill(1))[0]!, ['new'])
    while (clock.monotonic() < loadedAt + 5000)
      if ((await play(clock, consumer.poll(100)))?.next()) events.push('read')
    expect(events).toEqual(expected)
  })

  test('refuses an unknown assignor', async () => {
    const { subscribe } = await createMember({ assignors: ['random'] })
    expect(() => subscribe('t')).toThrow('unknown assignor random; the supported ones are range')
  })

  test('names its rack, and leaves a broker that only has LeaveGroup 2', async () => {
    const { broker, groups, join, watch, close } = await createMember({ clientRack: 'east' })
    broker.limit(leaveGroup, 2)
    const joins = watch(joinGroup)
    await join()
    expect(readSubscription(joins[0]!.protocols[0]!.metadata)?.rackId).toBe('east')
    await close()
    expect(groups.groups.get('g')!.classic!.members.size).toBe(0)
  })

  test.each([
    ['GROUP_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED'],
    ['INVALID_SESSION_TIMEOUT', 'INVALID_SESSION_TIMEOUT'],
  ] as const)('that gets %s for a refused topic throws %s', async (refusal, error) => {
    const { broker, join, failOnce } = await createMember()
    broker.edit(metadata, ({ topics }) => {
      for (const topic of topics) topic.errorCode = code('TOPIC_AUTHORIZATION_FAILED')
    })
    failOnce(joinGroup, refusal)
    await expect(join()).rejects.toMatchObject({ error })
  })

  test('returns at once from a poll that was woken up before it began to join', async () => {
    const { clock, consumer, groups, subscribe } = await createMember()
    groups.isSilent = () => true
    subscribe('t')
    consumer.wakeup()
    await play(clock, consumer.poll(1000))
    expect(clock.monotonic()).toBe(0)
  })

  test('takes no partitions if it is closed while it waits for them', async () => {
    const { clock, broker, consumer, events } = await createMember()
    broker.edit(syncGroup, () => pause(clock, 50))
    const shared = new Consumer(consumer.cluster, { groupId: 'g' })
    shared.subscribe({ topics: ['t'] }, { assigned: () => void events.push('assigned') })
    while (!broker.requests.includes('SyncGroup')) await play(clock, shared.poll(10))
    await play(clock, shared.close())
    await pass(clock, 100)
    expect([events, shared.assignment()]).toEqual([[], []])
  })
})

describe('a member of the consumer protocol', () => {
  test.each<[ErrorName, events: string[], epoch: 'new' | 'same']>([
    ['FENCED_MEMBER_EPOCH', ['revoked 6'], 'new'],
    ['UNKNOWN_MEMBER_ID', ['revoked 6'], 'new'],
    ['COORDINATOR_LOAD_IN_PROGRESS', [], 'same'],
    ['UNKNOWN_TOPIC_OR_PARTITION', [], 'same'],
  ])('sends all fields again after %s', async (error, expected, epoch) => {
    const member = await createMember({ ...modern, clientRack: 'east' })
    await member.join()
    await pass(member.clock, 10)
    const { generation } = member.consumer.member
    const sent = member.watch(consumerGroupHeartbeat)
    member.failOnce(consumerGroupHeartbeat, error)
    await member.pollUntil(() => sent.length > 1)
    expect(sent.slice(0, 2)).toMatchObject([
      { rackId: null, subscribedTopicNames: null },
      {
        rackId: 'east',
        subscribedTopicNames: ['t'],
        memberEpoch: epoch === 'new' ? 0 : generation,
      },
    ])
    expect(member.events.filter((event) => event.startsWith('revoked'))).toEqual(expected)
  })

  test('revokes nothing if it is fenced before it has partitions', async () => {
    const { events, join, failOnce } = await createMember(modern)
    failOnce(consumerGroupHeartbeat, 'FENCED_MEMBER_EPOCH')
    await join()
    expect(events).toEqual(['assigned 6'])
  })

  test.each<[ErrorName, change: 'topic' | 'subscription']>([
    ['GROUP_ID_NOT_FOUND', 'topic'],
    ['GROUP_ID_NOT_FOUND', 'subscription'],
    ['UNKNOWN_MEMBER_ID', 'topic'],
  ])(
    'joins again once after %s, if its %s changes during that heartbeat',
    async (error, change) => {
      const member = await createMember(modern)
      const { cluster, clock, consumer } = member
      await member.join()
      await pass(clock, 10)
      const { generation } = consumer.member
      const epochs: number[] = []
      member.broker.edit(consumerGroupHeartbeat, async (response, { request, count }) => {
        epochs.push(request.memberEpoch)
        if (!epochs.includes(0)) response.errorCode = code(error)
        if (count === 0) await pause(clock, 1000)
      })
      await member.pollUntil(() => epochs.length > 0)
      if (change === 'topic') cluster.recreateTopic('t', [1])
      else member.subscribe('t', 'missing')
      consumer.cluster.markStale()
      await member.pollUntil(() => member.events.length > 2 && consumer.isReadable(at))
      expect(epochs.slice(0, 2)).toEqual([generation, 0])
      const assigned = `assigned ${change === 'topic' ? 1 : 6}`
      expect(member.events).toEqual(['assigned 6', 'revoked 6', assigned])
    },
  )

  test('sends a subscription that changes during a heartbeat right after it', async () => {
    const { clock, broker, join, subscribe, watch, pollUntil } = await createMember(modern)
    await join()
    await pass(clock, 10)
    const sent = watch(consumerGroupHeartbeat)
    broker.edit(consumerGroupHeartbeat, async (response, { count }) => {
      response.heartbeatIntervalMs = 60_000
      if (count === 0) subscribe('t', 'u')
      await pause(clock, 100)
    })
    await pollUntil(() => sent.length > 1)
    await pass(clock, 1000)
    expect(sent.map((request) => request.subscribedTopicNames)).toEqual([null, ['t', 'u']])
  })

  test("doesn't join again until it has given up the partitions that it lost", async () => {
    const { clock, events, join, subscribe, watch, failOnce, pollUntil } =
      await createMember(modern)
    await join()
    await pass(clock, 10)
    const sent = watch(consumerGroupHeartbeat)
    failOnce(consumerGroupHeartbeat, 'FENCED_MEMBER_EPOCH')
    await pass(clock, 1000)
    subscribe('t', 'missing')
    await pass(clock, 1000)
    expect(sent).toHaveLength(1)
    await pollUntil(() => events.length > 2)
    expect(events).toEqual(['assigned 6', 'revoked 6', 'assigned 6'])
  })

  test('joins with epoch 0 if it polls while it is leaving for a late poll', async () => {
    const member = await createMember({ ...modern, maxPollIntervalMs: 1000 })
    await member.join()
    const epochs: number[] = []
    member.broker.edit(consumerGroupHeartbeat, async (_, { request }) => {
      epochs.push(request.memberEpoch)
      if (request.memberEpoch < 0) await pause(member.clock, 2000)
    })
    await pass(member.clock, 2000)
    await member.pollUntil(() => member.events.length > 2)
    expect(epochs.slice(epochs.indexOf(-1)).slice(0, 2)).toEqual([-1, 0])
  })

  test('throws the error of a heartbeat that no retry can solve', async () => {
    const { join, failOnce } = await createMember(modern)
    failOnce(consumerGroupHeartbeat, 'UNRELEASED_INSTANCE_ID')
    await expect(join()).rejects.toMatchObject({ error: 'UNRELEASED_INSTANCE_ID' })
  })

  test('suggests the classic protocol if the broker lacks the new one', async () => {
    const { broker, join } = await createMember(modern)
    broker.limit(consumerGroupHeartbeat, -1)
    await expect(join()).rejects.toThrow('Set group.protocol=classic')
  })

  test('lets a coordinator with version 0 choose its ID (KIP-1082)', async () => {
    const { broker, join, watch } = await createMember(modern)
    broker.limit(consumerGroupHeartbeat, 0)
    const sent = watch(consumerGroupHeartbeat)
    await join()
    expect(sent[0]!.memberId).toBe('')
  })

  test.each([
    ['leaves with epoch −1', null, true, [-1]],
    ['leaves with epoch −2 if it is static', 'one', true, [-2]],
    ['sends nothing at its close if it never polled', null, false, []],
  ])('%s', async (_why, groupInstanceId, hasJoined, epochs) => {
    const member = await createMember({ ...modern, groupInstanceId })
    if (hasJoined) await member.join()
    else member.subscribe('t')
    await pass(member.clock, 10)
    const sent = member.watch(consumerGroupHeartbeat)
    await member.close()
    expect(sent.map(({ memberEpoch }) => memberEpoch)).toEqual(epochs)
  })

  test('applies an assignment that arrives while its listener is still busy', async () => {
    const { cluster, clock, broker, consumer, own } = await createMember(modern)
    const topicPartitions = [{ topicId: cluster.topics.get('t')!.id, partitions: [0] }]
    broker.edit(consumerGroupHeartbeat, (response, { count }) => {
      response.heartbeatIntervalMs = 20
      if (count > 0) response.assignment = count === 1 ? { topicPartitions } : null
    })
    consumer.subscribe({ topics: ['t'] }, { assigned: () => pause(clock, 100) })
    await own(1)
    expect(consumer.assignment()).toEqual([at])
  })

  test('sends no heartbeat after it has left, even if its listener was still busy', async () => {
    const { clock, consumer: owner, watch } = await createMember()
    const consumer = new Consumer(owner.cluster, { groupId: 'g', ...modern })
    consumer.subscribe({ topics: ['t'] }, { assigned: () => pause(clock, 100) })
    while (consumer.assignment().length === 0) await play(clock, consumer.poll(10))
    const sent = watch(consumerGroupHeartbeat)
    await play(clock, consumer.close())
    await pass(clock, 200)
    expect(sent.map(({ memberEpoch }) => memberEpoch)).toEqual([-1])
  })

  test('takes a newly subscribed topic once the metadata has its name', async () => {
    const { cluster, broker, consumer, events, join, subscribe, own } = await createMember(modern)
    await join()
    await pass(cluster.clock, 10)
    cluster.addTopic('u', [1])
    const knownAt = cluster.clock.monotonic() + 800
    broker.edit(metadata, (response, { call, count }) => {
      if (count === 1) call.drop()
      if (cluster.clock.monotonic() >= knownAt) return
      response.topics = response.topics.filter(({ name }) => name !== 'u')
    })
    subscribe('t', 'u')
    await own(partitionCount + 1)
    expect(consumer.assignment().at(-1)).toEqual({ topic: 'u', partition: 0 })
    expect(events).toEqual(['assigned 6', 'assigned 1'])
  })
})
