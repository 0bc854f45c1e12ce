import { expect, test } from 'vitest'
import type { Deliveries } from '../../../src/inspect/groups/deliveries.ts'
import type { GroupPartitionView, MemberView } from '../../../src/inspect/types.ts'
import { diagnose } from '../../../src/inspect/why/diagnose.ts'
import type { Facts, GroupFacts, TopicFacts } from '../../../src/inspect/why/facts.ts'

const now = 10_000_000

const topic = (
  partition: Partial<TopicFacts['partitions'][number]> = {},
  more: Partial<TopicFacts> = {},
): TopicFacts => ({
  name: 'orders',
  isInternal: false,
  inSyncMin: 1,
  bytesMax: 1000,
  isCompacted: false,
  hasOnlyAborted: false,
  transactions: [],
  partitions: [
    {
      ...{ partition: 0, leader: 1, replicas: [1], isr: [1] },
      ...{ end: 100n, stable: 100n, writtenAt: now - 1000 },
      ...partition,
    },
  ],
  ...more,
})

type Group = {
  readonly partition?: Partial<GroupPartitionView>
  readonly view?: Partial<GroupFacts['group']>
  readonly members?: readonly string[]
  readonly more?: Partial<GroupFacts>
}

/** By default, worker-1 reads the only partition as fast as it is written. */
function group({ partition = {}, view, members = ['worker-1'], more }: Group = {}): GroupFacts {
  const [holder = null] = members
  const at: GroupPartitionView = {
    ...{ topic: 'orders', partition: 0, committed: 100n, start: 0n, end: 100n, lag: 0n },
    ...{ timeLagMs: 0, written: 10, read: 10, trend: 'drained', drainedInMs: 0 },
    ...{ memberId: holder, clientId: holder },
    ...partition,
  }
  return {
    group: {
      ...{ id: 'billing', type: 'classic', state: 'Stable', members: members.length },
      ...{ topics: ['orders'], lag: at.lag, timeLagMs: at.timeLagMs, trend: at.trend },
      ...{ drainedInMs: at.drainedInMs, lags: [] },
      ...view,
    },
    detail: {
      ...{ id: 'billing', assignor: 'range', coordinator: 1, churn: null },
      members: members.map(
        (id): MemberView => ({
          ...{ id, clientId: id, instanceId: null, host: '10.0.0.7' },
          assigned: id === holder ? [at] : [],
        }),
      ),
      partitions: [at],
    },
    partitions: [],
    watchedSince: now - 12_000,
    hasNeverJoined: false,
    readsSince: now - 600_000,
    isNew: false,
    events: [{ at: now - 600_000, kind: 'joined', name: holder }],
    ...more,
  }
}

const findCauses = (observed: Facts) => diagnose(observed).causes

const withTimeline = (refusals: readonly object[] = [], connections: readonly object[] = []) => ({
  timelines: [{ brokerId: 1, startedAt: now - 900_000, connections, refusals } as never],
})

const facts = (given: Partial<Facts>): Facts => ({
  ...{ now, asked: 'orders', similar: null, silentGroups: [], quotas: [] },
  ...{ listeners: [], topicNames: ['orders'], ...withTimeline() },
  brokers: [{ id: 1, isRunning: true, fullDirectories: [] }],
  topics: [topic()],
  groups: [group()],
  ...given,
})

const refusal = (error: string, more = {}) => ({
  ...{ api: 'Produce', topic: 'orders', group: '', clientId: 'shop', clientHost: '10.0.0.8' },
  ...{ principal: 'User:anna', error, count: 3, throttledMs: 0, reason: '', listener: 'PLAINTEXT' },
  ...{ firstAt: now - 30_000, lastAt: now - 5000, times: [now - 5000], connectionId: 1 },
  ...more,
})

const behind = { lag: 60n, committed: 40n, timeLagMs: 100_000 }

test('a topic and a group that work have no cause', () => {
  expect(findCauses(facts({}))).toEqual([])
  expect(diagnose(facts({})).news).toBe(
    'No problems found: records are arriving in orders and being consumed by billing. The produce rate is 10/s.',
  )
})

test.each<[string, Partial<Facts>, string, RegExp, string]>([
  [
    'a full disk',
    { brokers: [{ id: 1, isRunning: true, fullDirectories: ['/data'] }] },
    'disk-full',
    /The disk of broker 1 is full/,
    'log-dirs --describe --broker-list 1',
  ],
  [
    'more required replicas than there are',
    { topics: [topic({}, { inSyncMin: 2 })] },
    'too-few-in-sync',
    /orders 0 has too few in-sync replicas/,
    'configs --alter --entity-type topics --entity-name orders --add-config min.insync.replicas=1',
  ],
  [
    'a group that may not be joined',
    withTimeline([refusal('GROUP_AUTHORIZATION_FAILED', { group: 'orders', topic: '' })]),
    'refused',
    /User:anna isn't authorized to join group orders/,
    'acls --add --allow-principal User:anna --operation read --group orders',
  ],
  [
    'an old producer epoch, without a sign of a second producer',
    withTimeline([refusal('INVALID_PRODUCER_EPOCH')]),
    'refused',
    /its producer epoch is no longer valid/,
    'transactions list',
  ],
  [
    'a member that has not committed for minutes',
    { groups: [group({ partition: { ...behind, read: 0, trend: 'growing' } })] },
    'stuck',
    /hasn't committed past offset 40 of orders 0/,
    'consume orders --partition 0 --offset 40 --max-messages 1',
  ],
  [
    'a rebalance that waits for a member',
    { groups: [group({ view: { state: 'PreparingRebalance' } })] },
    'rebalances',
    /Group billing has been rebalancing for at least 12s/,
    'why billing --timeline',
  ],
  [
    'members that the broker removes',
    {
      groups: [
        (() => {
          const { detail, ...rest } = group({ partition: { ...behind, read: 0, trend: 'growing' } })
          const churn = {
            ...{ rebalances: 5, overMs: 60_000, pausedShare: 0.5, left: ['worker-1'] },
            removedBecause: 'it sent no heartbeat for 6000 ms',
          }
          return { ...rest, detail: { ...detail, churn } }
        })(),
      ],
    },
    'rebalances',
    /Group billing rebalanced 5 times in the last 1m/,
    'why billing --timeline',
  ],
  [
    'a topic that nobody reads',
    { groups: [] },
    'no-group',
    /No consumer group/,
    'consumer-groups --list',
  ],
])('%s is the first cause', (_, given, kind, text, command) => {
  const [first] = findCauses(facts(given))
  expect(first).toMatchObject({ kind, text: expect.stringMatching(text) })
  expect(first!.command.join(' ')).toBe(command)
})

test('an error is no cause once its client has succeeded, or if clients retry it anyway', () => {
  const refusals = [refusal('NOT_ENOUGH_REPLICAS'), refusal('NOT_LEADER_OR_FOLLOWER')]
  const produceAt = (lastAt: number) => ({
    ...{ id: 1, clientId: 'shop', host: '10.0.0.8', listener: 'PLAINTEXT', principal: 'User:anna' },
    ...{ memberships: [], transactionalId: null },
    activities: [{ kind: 'produce', topic: 'orders', partition: 0, lastAt, steps: [] }],
  })
  expect(findCauses(facts(withTimeline(refusals, [produceAt(now - 1000)])))).toEqual([])
  expect(findCauses(facts(withTimeline(refusals, [produceAt(now - 9000)])))).toMatchObject([
    {
      kind: 'refused',
      evidence: [expect.stringContaining('NOT_ENOUGH_REPLICAS, most recently 5s')],
    },
  ])
})

test("a stranger's failed login is no cause for a topic that works", () => {
  const login = refusal('LOGIN_FAILED', { api: 'Connection', topic: '', reason: 'wrong password' })
  expect(findCauses(facts(withTimeline([login])))).toEqual([])
  const [cause] = findCauses(facts({ ...withTimeline([login]), groups: [] }))
  expect(cause).toMatchObject({ kind: 'refused', candidates: [{}, {}] })
})

test.each([
  ['an address for containers', 'elsewhere', '127.0.0.1', 'notes'],
  ['an unknown name that a remote client got', 'unresolved', '10.0.0.8', 'notes'],
  ['an unknown name that a local client got', 'unresolved', '127.0.0.1', 'causes'],
  ['a closed port', 'unreachable', '10.0.0.8', 'causes'],
] as const)('advertising %s', (_, verdict, host, list) => {
  const listeners = [{ brokerId: 1, name: 'PLAINTEXT', address: 'kafka:9092', verdict, reason: '' }]
  const stranded = {
    clientId: 'shop',
    host,
    listener: 'PLAINTEXT',
    metadataAt: now,
    memberships: [],
    activities: [],
  }
  const diagnosis = diagnose(facts({ listeners, ...withTimeline([], [stranded]) }))
  expect(diagnosis).toMatchObject({
    causes: [],
    notes: [],
    [list]: [{ kind: 'advertised-address' }],
  })
})

test('without a timeline, the diagnosis says what it could not check', () => {
  expect(diagnose(facts({})).limits).toEqual([])
  expect(diagnose(facts({ timelines: null })).limits).toEqual([
    expect.stringContaining('failed logins'),
  ])
})

test('without a name, quiet topics and spare members are no cause', () => {
  const idle = [topic({ writtenAt: 1 }), topic({ end: 0n }, { name: 'empty' })]
  const spare = group({ members: ['worker-1', 'worker-2'] })
  expect(findCauses(facts({ asked: null, topics: idle, groups: [spare] }))).toEqual([])
  expect(findCauses(facts({ asked: 'billing', groups: [spare] }))).toMatchObject([
    {
      kind: 'no-partition',
      text: expect.stringContaining('No partitions are assigned to worker-2'),
    },
  ])
})

function shareGroup(told: Partial<Deliveries>, given: Group = {}): GroupFacts {
  const { detail, ...rest } = group({ ...given, view: { type: 'share' } })
  const deliveries: Deliveries = {
    ...{ isKnown: true, missing: [], deliveryCountMax: 5, partitions: [], inFlight: [] },
    ...{ acquiredCount: 0, releasedCount: 0, givenUpCount: 0, givenUp: [], ...told },
  }
  return { ...rest, detail: { ...detail, deliveries } }
}

const delivered = {
  ...{ topic: 'orders', partition: 0, offset: 40n, count: 1, deliveryCount: 1 },
  ...{ memberId: 'abcdef', clientId: 'worker' },
}
const inWork = (more: object) => ({
  inFlight: [{ ...delivered, heldMs: 5, lockLeftMs: 5, ...more }],
})
const givenUp = (agoMs: number) => ({
  givenUpCount: 1,
  givenUp: [{ ...delivered, at: now - agoMs, agoMs, reason: 'rejected' }],
})
const standing = { partition: { ...behind, read: 0, trend: 'growing' as const } }

test.each<[string, string | null, GroupFacts, string[]]>([
  ['a second delivery is usual', 'billing', shareGroup(inWork({ deliveryCount: 2 })), []],
  ['a third one is not', null, shareGroup(inWork({ deliveryCount: 3 })), ['fails-on-record']],
  ['long work is often intended', null, shareGroup(inWork({ heldMs: 20_000 })), []],
  ['unless somebody asks', 'billing', shareGroup(inWork({ heldMs: 20_000 })), ['fails-on-record']],
  ['a record was just given up', null, shareGroup(givenUp(1000)), ['given-up']],
  ['an old one matters only to one who asks', null, shareGroup(givenUp(3_600_000)), []],
  ['Apache Kafka names no record', 'billing', shareGroup({ isKnown: false }, standing), ['stuck']],
])('a share group: %s', (_, asked, one, kinds) => {
  expect(findCauses(facts({ asked, groups: [one] })).map(({ kind }) => kind)).toEqual(kinds)
})

test('a coordinator is called unavailable only if its partition has no leader', () => {
  const findSilent = (leader: number | null) => {
    const topics = [topic({ leader }, { name: '__consumer_offsets', isInternal: true })]
    return diagnose(facts({ asked: 'billing', groups: [], silentGroups: ['billing'], topics }))
  }
  expect(findSilent(null).causes.at(-1)!.text).toMatch(
    /coordinator of group billing is unavailable/,
  )
  expect(findSilent(1)).toMatchObject({ causes: [], notes: [{ kind: 'no-coordinator' }] })
})
