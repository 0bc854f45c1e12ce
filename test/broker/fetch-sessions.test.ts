import { describe, expect, test } from 'vitest'
import {
  type FetchingClient,
  FetchSessions,
  hasNews,
  remember,
} from '../../src/broker/fetching/fetch-sessions.ts'
import type { FetchTarget } from '../../src/broker/fetching/fetch-target.ts'
import type { ReadOutcome } from '../../src/broker/fetching/read-partition.ts'
import type { fetch } from '../../src/protocol/apis/fetch.ts'
import { fetch as fetchApi } from '../../src/protocol/apis/fetch.ts'
import { decode, encode } from '../../src/protocol/codec.ts'
import type { RequestOf } from '../../src/protocol/schema.ts'

type FetchRequest = RequestOf<typeof fetch>

function request(
  given: Partial<{
    sessionId: number
    sessionEpoch: number
    partitions: number[]
    forgotten: number[]
  }>,
): FetchRequest {
  const { sessionId = 0, sessionEpoch = -1, partitions = [], forgotten = [] } = given
  const bytes = encode(fetchApi.request, 12, {
    maxWaitMs: 0,
    minBytes: 0,
    isolationLevel: 0,
    sessionId,
    sessionEpoch,
    topics:
      partitions.length === 0
        ? []
        : [
            {
              topic: 't',
              partitions: partitions.map((partition) => ({
                partition,
                fetchOffset: 0n,
                partitionMaxBytes: 1000,
              })),
            },
          ],
    forgottenTopicsData: forgotten.length === 0 ? [] : [{ topic: 't', partitions: forgotten }],
    rackId: '',
  })
  return decode(fetchApi.request, 12, bytes)
}

const named = { byId: false, follower: null }
const follower = { byId: false, follower: { replicaId: 2, replicaEpoch: 5n, isAllowed: true } }
const evictableAfterMs = 120_000

function world({ slots = 10 } = {}) {
  let next = 0
  const time = { now: 0 }
  const random = { number: () => (next += 0.001) }
  const clock = { now: () => time.now, monotonic: () => time.now }
  const sessions = new FetchSessions({ slots, random, clock })
  const plan = (given: Parameters<typeof request>[0], how: FetchingClient = named) =>
    sessions.plan(request(given), how)
  return { sessions, plan, time }
}

const partitionsOf = (plan: ReturnType<FetchSessions['plan']>) =>
  [...plan.targets].map(({ requested }) => requested.partition)

test('a request without a session fetches the partitions that it names', () => {
  const { sessions, plan } = world()
  const planned = plan({ partitions: [0, 1] })
  expect({ id: planned.sessionId, incremental: planned.incremental }).toEqual({
    id: 0,
    incremental: false,
  })
  expect(partitionsOf(planned)).toEqual([0, 1])
  expect(sessions.size).toBe(0)
})

test.each([
  ['its next process', true, 'FETCH_SESSION_ID_NOT_FOUND'],
  ['a client without the right to follow', false, 'NONE'],
])("whether a follower's session ends at a higher epoch from %s", (_, isAllowed, error) => {
  const { plan } = world()
  const { sessionId } = plan({ sessionEpoch: 0, partitions: [0] }, follower)
  plan(
    { sessionEpoch: 0 },
    { ...follower, follower: { replicaId: 2, replicaEpoch: 9n, isAllowed } },
  )
  expect(plan({ sessionId, sessionEpoch: 1 }, follower).error).toBe(error)
})

test('a session keeps its partitions, adds new ones and drops forgotten ones', () => {
  const { plan } = world()
  const { sessionId } = plan({ sessionEpoch: 0, partitions: [0, 1] })
  expect(sessionId).toBeGreaterThan(0)
  const second = plan({ sessionId, sessionEpoch: 1, partitions: [2], forgotten: [0] })
  expect(second.incremental).toBe(true)
  expect(partitionsOf(second)).toEqual([1, 2])
})

test.each([
  { sessionId: 77, sessionEpoch: 1, how: named, error: 'FETCH_SESSION_ID_NOT_FOUND' },
  { sessionId: null, sessionEpoch: 5, how: named, error: 'INVALID_FETCH_SESSION_EPOCH' },
  {
    sessionId: null,
    sessionEpoch: 1,
    how: { ...named, byId: true },
    error: 'FETCH_SESSION_TOPIC_ID_ERROR',
  },
])(
  'a request that does not match its session gets $error',
  ({ sessionId, sessionEpoch, how, error }) => {
    const { plan } = world()
    const own = plan({ sessionEpoch: 0, partitions: [0] }).sessionId
    expect(plan({ sessionId: sessionId ?? own, sessionEpoch }, how).error).toBe(error)
  },
)

test('a request with epoch −1 closes its session and still fetches', () => {
  const { sessions, plan } = world()
  const { sessionId } = plan({ sessionEpoch: 0, partitions: [0] })
  const last = plan({ sessionId, sessionEpoch: -1, partitions: [3] })
  expect(partitionsOf(last)).toEqual([3])
  expect(sessions.size).toBe(0)
})

test('a session ends when it drops its last partition', () => {
  const { sessions, plan } = world()
  const { sessionId } = plan({ sessionEpoch: 0, partitions: [0] })
  expect(plan({ sessionId, sessionEpoch: 1, forgotten: [0] }).sessionId).toBe(0)
  expect(sessions.size).toBe(0)
})

test('a client fetches without a session while all slots are in use', () => {
  const { sessions, plan, time } = world({ slots: 1 })
  const { sessionId } = plan({ sessionEpoch: 0, partitions: [0] })
  time.now = evictableAfterMs
  const late = plan({ sessionEpoch: 0, partitions: [1] })
  expect({ id: late.sessionId, partitions: partitionsOf(late) }).toEqual({ id: 0, partitions: [1] })
  expect(plan({ sessionId, sessionEpoch: 1 }).error).toBe('NONE')
  expect(sessions.size).toBe(1)
})

test('a new session replaces the one that has been idle for longest', () => {
  const { plan, time } = world({ slots: 2 })
  const [a, b] = [0, 1].map(
    (partition) => plan({ sessionEpoch: 0, partitions: [partition] }).sessionId,
  )
  time.now = evictableAfterMs + 1
  plan({ sessionId: a!, sessionEpoch: 1 })
  expect(plan({ sessionEpoch: 0, partitions: [2] }).sessionId).toBeGreaterThan(0)
  expect(plan({ sessionId: b!, sessionEpoch: 1 }).error).toBe('FETCH_SESSION_ID_NOT_FOUND')
  expect(plan({ sessionId: a!, sessionEpoch: 2 }).error).toBe('NONE')
})

describe('when all slots are taken by sessions in use', () => {
  const small = { sessionEpoch: 0, partitions: [0] }
  const large = { sessionEpoch: 0, partitions: [0, 1, 2] }
  /** A session that has been in use for so long that another one may replace it. */
  const settled = (how: FetchingClient, first = small) => {
    const found = world({ slots: 1 })
    const { sessionId } = found.plan(first, how)
    found.time.now = evictableAfterMs
    found.plan({ sessionId, sessionEpoch: 1 }, how)
    found.time.now += 1
    found.plan({ sessionId, sessionEpoch: 2 }, how)
    return { ...found, isLeft: () => found.plan({ sessionId, sessionEpoch: 3 }, how).error }
  }

  test.each([
    { why: 'a follower replaces a consumer', holder: named, first: large, next: follower },
    {
      why: 'a session with more partitions replaces a smaller one',
      holder: named,
      first: small,
      next: named,
      wants: large,
    },
    {
      why: 'a follower with more partitions replaces another one',
      holder: follower,
      first: small,
      next: follower,
      wants: large,
    },
  ])('$why', ({ holder, first, next, wants = small }) => {
    const { plan, isLeft } = settled(holder, first)
    expect(plan(wants, next).sessionId).toBeGreaterThan(0)
    expect(isLeft()).toBe('FETCH_SESSION_ID_NOT_FOUND')
  })

  test.each([
    {
      why: 'a session does not replace one with as many partitions',
      holder: named,
      first: large,
      next: named,
      wants: large,
    },
    { why: 'a consumer never replaces a follower', holder: follower, first: small, next: named },
  ])('$why', ({ holder, first, next, wants = large }) => {
    const { plan, isLeft } = settled(holder, first)
    expect(plan(wants, next).sessionId).toBe(0)
    expect(isLeft()).toBe('NONE')
  })

  test('only a follower replaces a session that has just started', () => {
    const { plan } = world({ slots: 1 })
    plan(small)
    expect(plan(large).sessionId).toBe(0)
    expect(plan(small, follower).sessionId).toBeGreaterThan(0)
  })
})

test('a session repeats the high watermark once after a divergence', () => {
  const target = {} as FetchTarget
  const outcome = {
    error: 'NONE',
    records: new Uint8Array(0),
    highWatermark: 5n,
    lastStableOffset: 5n,
    logStartOffset: 0n,
    divergingEpoch: null,
    preferredReadReplica: null,
  } as ReadOutcome
  remember(target, { ...outcome, divergingEpoch: { epoch: 0, endOffset: 5n } })
  expect(hasNews(target, outcome)).toBe(true)
  remember(target, outcome)
  expect(hasNews(target, outcome)).toBe(false)
})
