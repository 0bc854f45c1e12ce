import { expect, test } from 'vitest'
import describeTimeline from '../../src/broker/handlers/describe-timeline.ts'
import { servedOn } from '../../src/broker/handlers/index.ts'
import { observe } from '../../src/broker/timeline/observe.ts'
import { ClientTimeline, type TimelineLimits } from '../../src/broker/timeline/timeline.ts'
import type { BrokerTimeline } from '../../src/client/admin/timeline.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { findCoordinator } from '../../src/protocol/apis/find-coordinator.ts'
import { joinGroup } from '../../src/protocol/apis/join-group.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { offsetCommit } from '../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { code } from '../../src/protocol/errors.ts'
import type { AnyApi } from '../../src/protocol/schema.ts'

function newBroker(limits?: TimelineLimits) {
  const clock = { time: 0, now: () => clock.time }
  const timeline = new ClientTimeline(clock, limits)
  const image = {
    topicsByName: new Map(),
    topicsById: new Map([['id', { name: 'orders' }]]),
    brokers: new Map(),
  }
  const settings = { log: () => ({ messageBytesMax: 1000 }) }
  const broker = { clock, timeline, image, settings } as never
  function connect() {
    const { signal: disconnected } = new AbortController()
    timeline.open(disconnected, { host: '10.0.0.7', listener: 'PLAINTEXT', isUnixSocket: false })
    const principal = { type: 'User', name: 'anna' }
    const call = { clientId: 'shop', principal, disconnected, apiVersion: 12 } as never
    return {
      answer: (api: AnyApi, request: unknown, response: unknown) =>
        observe(broker, api, call, request, response),
      /** Serves one batch with the offsets from `from` up to `to`, and the start of another. */
      fetch(from: number, to: number, partition = 0) {
        const records = Buffer.alloc(to > from ? 61 + 30 : 0)
        if (to > from) {
          records.writeBigInt64BE(BigInt(from))
          records.writeInt32BE(49, 8)
          records.writeInt32BE(to - from - 1, 23)
        }
        const target = { requested: { partition, fetchOffset: BigInt(from) } }
        const fetched = { name: 'orders', target, outcome: { error: 'NONE', records } }
        timeline.recordFetch(call, false, [fetched as never])
      },
      close: () => timeline.close(disconnected),
    }
  }
  const describe = (afterSequence = 0): BrokerTimeline =>
    describeTimeline.handle(broker, { afterSequence, topics: null, includeClients: true }, null!)
  const listSteps = (afterSequence = 0) =>
    describe(afterSequence).connections.flatMap(({ activities }) =>
      activities.flatMap(({ steps }) => steps.map(({ from, to }) => [from, to])),
    )
  return { clock, timeline, connect, describe, listSteps }
}

const denied = { errorCode: code('GROUP_AUTHORIZATION_FAILED') }
const hidden = { errorCode: code('TOPIC_AUTHORIZATION_FAILED') }
const billing = { groupId: 'billing', topics: [], protocols: [{ name: 'range' }] }

test.each<[string, AnyApi, unknown, unknown, object]>([
  [
    'records that are too large',
    produce,
    null,
    {
      responses: [
        { name: 'orders', partitionResponses: [{ errorCode: code('MESSAGE_TOO_LARGE') }] },
      ],
    },
    {
      api: 'Produce',
      topic: 'orders',
      error: 'MESSAGE_TOO_LARGE',
      reason: 'max.message.bytes=1000',
    },
  ],
  [
    'a topic that the request names by its id',
    fetch,
    { replicaId: -1 },
    { responses: [{ topic: '', topicId: 'id', partitions: [{ errorCode: 0 }, hidden, hidden] }] },
    { api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' },
  ],
  [
    'a topic that the client may not see',
    metadata,
    {},
    { topics: [{ name: 'orders', ...hidden }] },
    { api: 'Metadata', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' },
  ],
  ['a rejected member', joinGroup, billing, denied, { group: 'billing', reason: 'range' }],
  [
    'a group that the client may not look up',
    findCoordinator,
    { keyType: 0, key: '', coordinatorKeys: ['billing'] },
    { coordinators: [{ key: 'billing', ...denied }] },
    { api: 'FindCoordinator', group: 'billing' },
  ],
  [
    'a rejected commit',
    offsetCommit,
    billing,
    { topics: [{ name: 'orders', partitions: [hidden] }] },
    { api: 'OffsetCommit', group: 'billing', topic: 'orders' },
  ],
  [
    'a group in a batch of lookups',
    offsetFetch,
    { groupId: '', groups: [{ groupId: 'billing', topics: null }] },
    { groups: [{ groupId: 'billing', topics: [], ...denied }] },
    { api: 'OffsetFetch', group: 'billing' },
  ],
  [
    'a producer that must wait for its quota',
    produce,
    null,
    { responses: [], throttleTimeMs: 700 },
    { api: 'Produce', error: 'NONE', throttledMs: 1400 },
  ],
])('the broker counts %s across connections', (_, api, request, response, expected) => {
  const { clock, connect, describe } = newBroker()
  for (clock.time = 1; clock.time <= 2; clock.time++) connect().answer(api, request, response)
  expect(describe().refusals).toMatchObject([
    { ...expected, clientId: 'shop', principal: 'User:anna', count: 2, times: [1, 2] },
  ])
})

test("a lookup of an internal topic that doesn't exist yet isn't a client's error", () => {
  const { connect, describe } = newBroker()
  const errorCode = code('UNKNOWN_TOPIC_OR_PARTITION')
  const topics = ['__transaction_state', 'order'].map((name) => ({ name, errorCode }))
  connect().answer(metadata, { topics }, { topics })
  expect(describe().refusals).toMatchObject([{ topic: 'order' }])
})

test('fetches add a step when they get records or rewind, and can be followed', () => {
  const { connect, describe, listSteps } = newBroker()
  const consumer = connect()
  consumer.fetch(0, 10)
  consumer.fetch(10, 10)
  const { sequence } = describe()
  consumer.fetch(7, 10)
  expect(listSteps()).toEqual([
    [0, 10],
    [7, 10],
  ])
  expect(listSteps(sequence)).toEqual([[7, 10]])
})

test("a repeated commit adds a step if another client has moved the group's offset", () => {
  const { connect, listSteps } = newBroker()
  const [former, owner] = [connect(), connect()]
  for (const [client, committedOffset] of [
    [former, 46n],
    [owner, 80n],
    [former, 46n],
    [former, 46n],
  ] as const) {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }]
    client.answer(offsetCommit, { groupId: 'billing', topics }, { topics })
  }
  expect(listSteps().map(([offset]) => offset)).toEqual([46, 46, 80])
})

test('only accepted commits of a new offset add a step', () => {
  const { connect, listSteps } = newBroker()
  const consumer = connect()
  for (const [offset, errorCode] of [
    [5n, 0],
    [5n, 0],
    [9n, code('UNKNOWN_MEMBER_ID')],
  ]) {
    const partitions = [{ partitionIndex: 0, committedOffset: offset, errorCode }]
    const topics = [{ name: 'orders', partitions }]
    consumer.answer(offsetCommit, { groupId: 'billing', topics }, { topics })
  }
  expect(listSteps()).toEqual([[5, 5]])
})

test('a busy consumer keeps its first and last offset and its count in few steps', () => {
  const { clock, connect, describe } = newBroker()
  const consumer = connect()
  for (; clock.time < 1_000_000; clock.time += 100) consumer.fetch(clock.time, clock.time + 100)
  const { steps } = describe().connections[0]!.activities[0]!
  expect(steps).toHaveLength(160)
  expect([steps[0]!.to, steps.at(-1)!.to]).toEqual([100, 1_000_000])
  expect(steps.reduce((sum, { count }) => sum + count, 0)).toBe(10_000)
})

test('the timeline stays within its limits, and marks a connection that it cuts short', () => {
  const limits = { closed: 3, closedIdle: 2, activities: 10, steps: 100 }
  const { connect, describe, listSteps } = newBroker(limits)
  for (let i = 0; i < 600; i++) {
    const client = connect()
    if (i % 2 === 0) client.fetch(0, 1)
    client.answer(metadata, {}, { topics: [{ name: `t${i}`, ...hidden }] })
    client.close()
  }
  expect(describe().connections).toHaveLength(5)
  expect(describe().refusals).toHaveLength(500)
  expect(describe().refusals.at(-1)!.topic).toBe('t599')
  const wide = connect()
  for (let i = 0; i < 1000; i++) wide.fetch(i, i + 1, i % 20)
  expect(describe().connections.at(-1)).toMatchObject({ isComplete: false })
  expect(describe().connections.flatMap(({ activities }) => activities)).toHaveLength(10)
  expect(listSteps().length).toBeLessThanOrEqual(100)
})

test('the offsets and errors of a deleted topic are forgotten', () => {
  const { timeline, connect, describe, listSteps } = newBroker()
  connect().answer(metadata, {}, { topics: [{ name: 'orders', ...hidden }] })
  connect().fetch(0, 10)
  timeline.forgetTopics(['other'])
  expect(listSteps()).toHaveLength(1)
  expect(describe().refusals).toHaveLength(1)
  timeline.forgetTopics(['orders'])
  expect(listSteps()).toEqual([])
  expect(describe().refusals).toEqual([])
})

test('only the unix socket serves the timeline', () => {
  const { key } = describeTimeline.api
  expect(servedOn('broker', { isSocket: true }).has(key)).toBe(true)
  expect(servedOn('broker', { isSocket: false }).has(key)).toBe(false)
})

test('deleting topics frees their entries while their connection stays open', () => {
  const { timeline, connect, describe, listSteps } = newBroker()
  const longLived = connect()
  for (let partition = 0; partition < 10_000; partition++) longLived.fetch(0, 1, partition)
  timeline.forgetTopics(['orders'])
  connect().fetch(0, 10)
  longLived.fetch(0, 5)
  expect(describe().connections.map(({ isComplete }) => isComplete)).toEqual([true, true])
  expect(listSteps()).toHaveLength(2)
})
