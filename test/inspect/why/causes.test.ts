import { expect, test } from 'vitest'
import type { Deliveries } from '../../../src/inspect/groups/deliveries.ts'
import type { GroupPartitionView, MemberView } from '../../../src/inspect/types.ts'
import { causesOf, goodNews } from '../../../src/inspect/why/causes.ts'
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
    standsSince: new Map(),
    readsSince: now - 600_000,
    isNew: false,
    events: [{ at: now - 600_000, kind: 'joined', name: holder }],
    ...more,
  }
}

const facts = (given: Partial<Facts>): Facts => ({
  ...{ now, asked: 'orders', similar: null, silentGroups: [], refusals: [], quotas: [] },
  brokers: [{ id: 1, isRunning: true, fullDirectories: [] }],
  topics: [topic()],
  groups: [group()],
  ...given,
})

const refusal = (error: string, more = {}) => ({
  ...{ api: 'Produce', topic: 'orders', group: '', clientId: 'shop', clientHost: '10.0.0.8' },
  ...{ principal: 'User:anna', error, count: 3, throttledMs: 0n, brokerId: 1 },
  ...{ firstAt: BigInt(now - 30_000), lastAt: BigInt(now - 5000) },
  ...more,
})

const behind = { lag: 60n, committed: 40n, timeLagMs: 100_000 }

test('a topic and a group that work have no cause', () => {
  expect(causesOf(facts({}))).toEqual([])
  expect(goodNews(facts({}))).toBe(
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
    'a group without a coordinator',
    { asked: 'billing', groups: [], silentGroups: ['billing'] },
    'no-coordinator',
    /The coordinator of group billing is unavailable/,
    'topics --describe --topic __consumer_offsets',
  ],
  [
    'a group that may not be joined',
    { refusals: [refusal('GROUP_AUTHORIZATION_FAILED', { group: 'orders', topic: '' })] },
    'refused',
    /User:anna isn't authorized to join group orders/,
    'acls --add --allow-principal User:anna --operation read --group orders',
  ],
  [
    'two producers with one transactional id',
    { refusals: [refusal('INVALID_PRODUCER_EPOCH')] },
    'refused',
    /it was fenced by another producer with the same transactional.id/,
    'transactions list',
  ],
  [
    'a member that hangs',
    { groups: [group({ partition: { ...behind, read: 0, trend: 'growing' } })] },
    'fails-on-record',
    /is stuck at offset 40 of orders 0/,
    'consume orders --partition 0 --offset 40 --max-messages 1',
  ],
  [
    'a member that is too slow',
    { groups: [group({ partition: { ...behind, read: 5, written: 50, trend: 'growing' } })] },
    'too-slow',
    /Group billing is consuming 5.0\/s, but producers are writing 50\/s/,
    'consumer-groups --describe --group billing --watch',
  ],
  [
    'a large backlog',
    {
      groups: [
        group({
          partition: { ...behind, read: 50, written: 5, trend: 'draining', drainedInMs: 60_000 },
        }),
      ],
    },
    'behind',
    /Group billing is catching up: 50\/s consumed, 5.0\/s produced. Estimated time remaining: 1m/,
    'consumer-groups --describe --group billing --watch',
  ],
  [
    'a rebalance that waits for a member',
    { groups: [group({ view: { state: 'PreparingRebalance' } })] },
    'rebalances',
    /Group billing is rebalancing/,
    'consumer-groups --history --group billing',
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
    'consumer-groups --history --group billing',
  ],
  [
    'a producer that has stopped',
    { topics: [topic({ writtenAt: now - 300_000 })] },
    'not-written',
    /the newest record is 5m old/,
    'find orders --limit 1',
  ],
  [
    'a topic that nobody reads',
    { groups: [] },
    'no-group',
    /No consumer group/,
    'consumer-groups --list',
  ],
])('%s is the first cause', (_, given, kind, text, command) => {
  const [first] = causesOf(facts(given))
  expect(first).toMatchObject({ kind, text: expect.stringMatching(text) })
  expect(first!.command.join(' ')).toBe(command)
})

test('an error that has passed is no cause', () => {
  const refusals = [refusal('NOT_ENOUGH_REPLICAS'), refusal('NOT_LEADER_OR_FOLLOWER')]
  expect(causesOf(facts({ refusals }))).toEqual([])
  const [cause] = causesOf(facts({ refusals, topics: [topic({ writtenAt: now - 20_000 })] }))
  expect(cause).toMatchObject({ kind: 'refused', evidence: [expect.stringContaining('5s ago')] })
})

test('without a name, quiet topics and spare members are no cause', () => {
  const idle = [topic({ writtenAt: 1 }), topic({ end: 0n }, { name: 'empty' })]
  const spare = group({ members: ['worker-1', 'worker-2'] })
  expect(causesOf(facts({ asked: null, topics: idle, groups: [spare] }))).toEqual([])
  expect(causesOf(facts({ asked: 'billing', groups: [spare] }))).toMatchObject([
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
  expect(causesOf(facts({ asked, groups: [one] })).map(({ kind }) => kind)).toEqual(kinds)
})
