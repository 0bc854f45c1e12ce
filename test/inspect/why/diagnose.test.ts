import { expect, test } from 'vitest'
import type { Deliveries } from '../../../src/inspect/groups/deliveries.ts'
import type { GroupPartitionView, MemberView } from '../../../src/inspect/types.ts'
import { omitWaitCount } from '../../../src/inspect/why/cause.ts'
import { Clients } from '../../../src/inspect/why/clients.ts'
import { diagnose } from '../../../src/inspect/why/diagnose.ts'
import type { Facts, Gap, GroupFacts, TopicFacts } from '../../../src/inspect/why/facts.ts'
import { buildGroupCase } from '../../../src/inspect/why/group-case.ts'
import { isGeneratedId } from '../../../src/inspect/why/repeats.ts'
import { accountFor, describeStage } from '../../../src/inspect/why/stages.ts'
import {
  aclOperations,
  aclPermissions,
  aclResourceTypes,
  patternTypes,
} from '../../../src/protocol/acls.ts'
import { describeFinding } from '../../situations/judge.ts'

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
    'a required replica that is down',
    { topics: [topic({ replicas: [1, 2] }, { inSyncMin: 2 })] },
    'too-few-in-sync',
    /orders 0 has too few in-sync replicas/,
    'start 2',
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
  expect(diagnose(facts({ asked: 'billing', groups: [spare] })).notes).toMatchObject([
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
  ['also if somebody asks', 'billing', shareGroup(inWork({ heldMs: 20_000 })), []],
  [
    'but not on a second delivery',
    'billing',
    shareGroup(inWork({ heldMs: 20_000, deliveryCount: 2 })),
    ['fails-on-record'],
  ],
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
  expect(findSilent(1)).toMatchObject({ causes: [], notes: [] })
})

const connection = (clientId: string, more: object = {}) => ({
  ...{ id: 1, clientId, host: '10.0.0.8', listener: 'PLAINTEXT', principal: 'User:anna' },
  ...{ library: 'librdkafka', libraryVersion: '2', openedAt: now - 800_000, closedAt: -1 },
  ...{ isComplete: true, transactionalId: null, memberships: [], activities: [] },
  ...more,
})

/** Each step is the seconds before now, and its first and last offset. */
function activity(kind: string, name: string, ...given: [number, number, number][]) {
  const steps = given.map(([ago, from, to]) => {
    const at = now - ago * 1000
    return { firstAt: at, lastAt: at, count: 1, from, to }
  })
  const place = kind === 'end-transaction' ? { topic: '' } : { topic: 'orders', partition: 0 }
  return { kind, name, ...place, firstAt: steps[0]?.firstAt, lastAt: steps.at(-1)?.lastAt, steps }
}

const timeline = (
  brokerId: number,
  upSeconds: number,
  connections: object[],
  refusals: object[] = [],
) => ({ brokerId, startedAt: now - upSeconds * 1000, connections, refusals }) as never

const producing = (ago: number, more: object = {}) =>
  connection('shop', { activities: [activity('produce', '', [ago, 99, 100])], ...more })

const ago = (seconds: number) => ({ lastAt: now - seconds * 1000, times: [now - seconds * 1000] })
const stalled = { groups: [group({ partition: behind })] }
const tooLarge = (limit: number, more = {}) =>
  refusal('MESSAGE_TOO_LARGE', { reason: `max.message.bytes=${limit}`, ...more })
const fenced = (seconds: number) =>
  refusal('FENCED_INSTANCE_ID', {
    ...{ api: 'Heartbeat', topic: '', group: 'billing', clientId: 'worker-1' },
    ...ago(seconds),
  })
const throttled = refusal('NONE', { throttledMs: 9000, ...ago(20) })
const quota = (clientId: string) => ({
  entity: ['--entity-type', 'clients', '--entity-name', clientId],
  clientId,
  names: ['producer_byte_rate'],
})
const notLeader = (...seconds: number[]) => {
  const times = seconds.map((second) => now - second * 1000)
  return refusal('NOT_LEADER_OR_FOLLOWER', { times, firstAt: times[0], lastAt: times.at(-1) })
}

/** The coordinator, broker 1, saw the group start without an offset. Broker 2 is the leader. */
const startedWith = (...leader: never[]): Partial<Facts> => ({
  topics: [topic({ leader: 2, replicas: [2, 3], isr: [2, 3] })],
  timelines: [
    timeline(1, 900, [
      connection('worker-1', { activities: [activity('resume', 'billing', [600, -1, -1])] }),
    ]),
    timeline(3, 900, []),
    ...leader,
  ],
})
const fetchingEnd = (seconds: number) =>
  connection('worker-1', { activities: [activity('fetch', '', [seconds, 100, 100])] })

const aborting = (produce: object, more: object = {}) =>
  connection('pay', {
    transactionalId: 'pay-1',
    activities: [
      produce,
      activity('end-transaction', 'pay-1', [90, 1, 1], [80, 0, 0], [70, 0, 0], [60, 0, 0]),
    ],
    ...more,
  })
const abortedWrite = activity('produce', '', [61, 5, 6])

function withOldTopic(lag = 50n): GroupFacts {
  const { detail, ...rest } = group()
  const old = {
    ...detail.partitions[0]!,
    ...{ topic: 'old', committed: 5n, start: 50n, lag, memberId: null, clientId: null },
  }
  return { ...rest, detail: { ...detail, partitions: [...detail.partitions, old] } }
}

const uncommitted = (id: string) => ({
  groups: [group({ view: { id }, partition: { committed: null, lag: 100n } })],
})

test.each<[string, Partial<Facts>, string[]]>([
  [
    'min.insync.replicas above the replication factor',
    { topics: [topic({}, { inSyncMin: 2 })] },
    [],
  ],
  ['a size limit that still applies', withTimeline([tooLarge(1000)]), ['refused']],
  ['a size limit that was raised', withTimeline([tooLarge(500)]), []],
  [
    'a large record just now, among others',
    withTimeline([tooLarge(1000)], [producing(1)]),
    ['refused'],
  ],
  [
    'a large record minutes ago, among others',
    withTimeline([tooLarge(1000, ago(200))], [producing(1)]),
    [],
  ],
  ['replicas that are back in sync', withTimeline([refusal('NOT_ENOUGH_REPLICAS', ago(30))]), []],
  ['a static member that was just fenced', withTimeline([fenced(5)]), ['refused']],
  ['a static member that was replaced minutes ago', withTimeline([fenced(200)]), []],
  ['a stall after that replacement', { ...stalled, ...withTimeline([fenced(200)]) }, ['stuck']],
  [
    'a stall while a monitoring tool is denied the group',
    {
      ...stalled,
      ...withTimeline([
        refusal('GROUP_AUTHORIZATION_FAILED', { api: 'OffsetFetch', topic: '', group: 'billing' }),
      ]),
    },
    ['refused', 'stuck'],
  ],
  ["the client's quota", { ...withTimeline([throttled]), quotas: [quota('shop')] }, ['throttled']],
  [
    "a removed quota, and another client's",
    { ...withTimeline([throttled]), quotas: [quota('x')] },
    [],
  ],
  [
    'a producer that never finds the leader',
    withTimeline([notLeader(20, 15, 10, 5, 1)]),
    ['refused'],
  ],
  [
    'a leader that moves for the second time',
    withTimeline([notLeader(500, 3, 2.5, 2, 1.5, 1)]),
    [],
  ],
  [
    'a producer that has found the new leader on an old connection',
    {
      timelines: [
        timeline(1, 900, [connection('shop')], [notLeader(20, 15, 10, 5, 3)]),
        timeline(2, 900, [
          connection('shop', { activities: [activity('produce', '', [300, 0, 1], [1, 99, 100])] }),
        ]),
      ],
    },
    [],
  ],
  [
    'a first fetch at the end',
    startedWith(timeline(2, 900, [fetchingEnd(599)])),
    ['started-at-end'],
  ],
  [
    'a leader that has restarted since the first fetch',
    startedWith(timeline(2, 30, [fetchingEnd(20)])),
    [],
  ],
  ['a producer that keeps aborting', withTimeline([], [aborting(abortedWrite)]), ['aborted']],
  ['aborts in other topics', withTimeline([], [aborting(activity('produce', '', [91, 5, 6]))]), []],
  ['aborts in a deleted topic', withTimeline([], [aborting({ ...abortedWrite, steps: [] })]), []],
  [
    'aborts of a producer that has been replaced',
    withTimeline([], [aborting(abortedWrite, { closedAt: now - 50_000 }), producing(1)]),
    [],
  ],
  [
    'expired records in a topic that the group has dropped',
    { asked: 'billing', groups: [withOldTopic()] },
    ['unsubscribed'],
  ],
  [
    'a dropped topic in which every record has expired',
    { asked: 'billing', groups: [withOldTopic(0n)] },
    ['unsubscribed'],
  ],
  [
    'one expired offset, which may be a marker',
    { groups: [group({ partition: { committed: 99n, start: 100n, lag: 0n } })] },
    [],
  ],
  ["that group's current topic", { groups: [withOldTopic()] }, []],
  ['an application that never commits', uncommitted('billing'), ['no-commits']],
  ['a console consumer, which never does', uncommitted('console-consumer-7'), []],
  [
    'lag whose commits a full timeline has left out',
    { ...stalled, ...withTimeline([], [connection('worker-1', { isComplete: false })]) },
    [],
  ],
])('the causes for %s', (_, given, kinds) => {
  expect(findCauses(facts(given)).map(({ kind }) => kind)).toEqual(kinds)
})

test("a group with lag isn't called healthy right after a broker's restart", () => {
  expect(diagnose(facts({ ...stalled, timelines: [timeline(1, 3, [])] }))).toMatchObject({
    causes: [],
    news: 'No definite problem found.',
  })
})

test('a paused partition is a candidate unless the consumer is known to fetch from it', () => {
  const [stall] = findCauses(facts(stalled))
  expect(stall!.candidates!.at(-1)!.text).toMatch(/paused the partition/)
})

test('batches that are larger than a segment point to segment.bytes', () => {
  const [cause] = findCauses(facts(withTimeline([refusal('RECORD_LIST_TOO_LARGE')])))
  expect(cause!.text).toMatch(/segment\.bytes of orders/)
})

test('a spare member is a note whose command only reads', () => {
  const { causes, notes } = diagnose(facts({ groups: [group({ members: ['a', 'b'] })] }))
  expect(causes).toEqual([])
  expect(notes[0]!.command.join(' ')).toBe('why billing --timeline')
})

test('the all-clear says what was checked, which without a timeline is no repeated read', () => {
  expect(diagnose(facts({})).checked).toContain('repeated reads')
  const { checked, limits } = diagnose(facts({ timelines: null }))
  expect(checked).toMatch(/commits and lag\.$/)
  expect(limits.join()).toContain('whether records are read twice')
})

test('a count of waiting records is a lower bound if a partition is unknown', () => {
  const known = group({ members: [], partition: behind })
  const [at] = known.detail.partitions
  const partitions = [at!, { ...at!, partition: 1, lag: null, end: null }]
  const [cause] = findCauses(
    facts({ groups: [{ ...known, detail: { ...known.detail, partitions } }] }),
  )
  expect(cause!.evidence[0]).toBe('At least 60 records in orders are waiting.')
  expect(omitWaitCount(cause!.evidence[0]!)).toBe('Records in orders are waiting.')
})

test('a member keeps its max.poll.interval.ms when its coordinator moves', () => {
  const member = (rebalanceTimeoutMs: number, heardAt: number) =>
    connection('worker-1', {
      memberships: [{ group: 'billing', memberId: 'm', topics: [], rebalanceTimeoutMs, heardAt }],
    })
  const events = [
    { at: now - 600_000, kind: 'joined', name: 'worker-1', memberId: 'm' },
    { at: now - 9000, kind: 'left', name: 'worker-1', memberId: 'm', reason: 'not provided' },
  ]
  const [cause] = findCauses(
    facts({
      groups: [group({ members: [], partition: behind, more: { events } })],
      timelines: [
        timeline(1, 900, [member(30_000, now - 300_000)]),
        timeline(2, 900, [member(-1, now - 10_000)]),
      ],
    }),
  )
  expect(cause).toMatchObject({ kind: 'poll-timeout', text: expect.stringContaining('(30s)') })
})

test("a group whose member has crashed isn't said to be consuming", () => {
  const memberships = [{ group: 'billing', memberId: 'worker-1', topics: [], heardAt: now - 3000 }]
  const diagnoseWith = (closedAt: number) =>
    diagnose(facts(withTimeline([], [connection('worker-1', { memberships, closedAt })])))
  expect(diagnoseWith(-1).notes).toEqual([])
  expect(diagnoseWith(now - 2000)).toMatchObject({
    causes: [],
    notes: [{ kind: 'no-member' }],
    news: 'No definite problem found.',
  })
})

test('a stalled member that no broker has heard from may be gone', () => {
  expect(findCauses(facts(stalled))[0]!.candidates![0]!.text).toMatch(/suspended, blocked or gone/)
})

test('a missing group names the client that is waiting to join it', () => {
  const waiting = connection('worker-1', {
    activities: [activity('find-group', 'audit', [9, 0, 0])],
  })
  const [cause] = findCauses(facts({ asked: 'audit', groups: [], ...withTimeline([], [waiting]) }))
  expect(cause!.evidence[0]).toMatch(/^worker-1 .* hasn't joined it/)
})

const worker = (activities: object[], more: object = {}, topics = ['orders']) =>
  connection('worker-1', {
    memberships: [
      {
        group: 'billing',
        memberId: 'worker-1',
        topics,
        joinedAt: now - 600_000,
        heardAt: now - 1000,
      },
    ],
    activities,
    ...more,
  })

const resumed = activity('resume', 'billing', [600, 40, 40])

function withUnowned(): GroupFacts {
  const { detail, ...rest } = group()
  const added = {
    ...detail.partitions[0]!,
    partition: 1,
    committed: null,
    lag: 100n,
    memberId: null,
    clientId: null,
  }
  return { ...rest, detail: { ...detail, partitions: [...detail.partitions, added] } }
}

const failing = (error: string, more: object = {}) => {
  const times = [40, 28, 16, 4].map((seconds) => now - seconds * 1000)
  return refusal(error, { times, firstAt: times[0], lastAt: times.at(-1), ...more })
}
const ofGroup = (api: string) => ({ api, topic: '', group: 'billing', clientId: 'worker-1' })

const denied = (permission: 'DENY' | 'ALLOW', host: string): Partial<Facts> => ({
  ...withTimeline([refusal('TOPIC_AUTHORIZATION_FAILED')]),
  acls: [
    {
      ...{
        resourceType: aclResourceTypes.TOPIC,
        resourceName: 'orders',
        patternType: patternTypes.LITERAL,
      },
      ...{
        principal: 'User:anna',
        host,
        operation: aclOperations.WRITE,
        permissionType: aclPermissions[permission],
      },
    },
  ],
})

const rejoins = [50, 40, 30, 20, 10, 2].map((seconds) => ({
  at: now - seconds * 1000,
  kind: 'assigned',
  name: null,
}))

test.each<[string, Partial<Facts>, string | undefined, RegExp, RegExp?]>([
  [
    'a partition that was added',
    { groups: [withUnowned()] },
    'no-owner',
    /^100 records in orders 1 .*were added/s,
  ],
  [
    'an owner that has never fetched',
    { ...uncommitted('billing'), ...withTimeline([], [worker([])]) },
    'not-fetched',
    /no offset to start from/,
    /handler|never commits/,
  ],
  [
    'an owner whose fetch waits for a megabyte',
    {
      ...stalled,
      ...withTimeline([], [worker([resumed], { fetchMinBytes: 1 << 20, fetchMaxWaitMs: 900_000 })]),
    },
    'not-fetched',
    /fetch\.wait\.max\.ms/,
    /handler/,
  ],
  [
    'Sarama without commits',
    {
      ...uncommitted('billing'),
      ...withTimeline(
        [],
        [
          worker(
            [
              activity('resume', 'billing', [600, -1, -1]),
              activity('fetch', '', [599, 0, 50], [1, 50, 50]),
            ],
            { library: 'sarama' },
          ),
        ],
      ),
    },
    'not-committed',
    /MarkMessage.*stores its offsets elsewhere/s,
    /enable\.auto\.commit/,
  ],
  [
    'offsets in an open transaction',
    { ...stalled, ...withTimeline([failing('UNSTABLE_OFFSET_COMMIT', ofGroup('OffsetFetch'))]) },
    'requests-fail',
    /open transaction holds the offsets/,
  ],
  [
    'an error that no rule knows',
    withTimeline([failing('POLICY_VIOLATION')]),
    'write-rejected',
    /keep failing with POLICY_VIOLATION/,
  ],
  [
    'a share consumer with the ID of a consumer group',
    withTimeline([failing('GROUP_ID_NOT_FOUND', ofGroup('ShareGroupHeartbeat'))]),
    'requests-fail',
    /billing is a classic group/,
  ],
  [
    'rebalances with the same members',
    { groups: [group({ more: { events: rejoins } })] },
    undefined,
    /rebalanced 6 times/,
  ],
  [
    'a DENY for a range',
    denied('DENY', '10.0.0.8/29'),
    'write-rejected',
    /DENY .* 10\.0\.0\.8\/29/,
    /--add/,
  ],
  [
    'an ALLOW for other hosts',
    denied('ALLOW', '10.0.1.0/24'),
    'write-rejected',
    /--allow-host 10\.0\.0\.8 /,
  ],
  [
    'records that were deleted unread',
    {
      topics: [topic({ start: 100n }, { retentionMs: 3_600_000 })],
      ...withTimeline(
        [],
        [connection('shop', { activities: [activity('produce', '', [30, 0, 100])] })],
      ),
    },
    undefined,
    /100 records were deleted before .*in seconds/s,
  ],
  [
    'archived records without a dead letter',
    {
      groups: [
        {
          ...shareGroup(givenUp(20_000)),
          deadLetterTopic: { name: 'dlq', fault: null, fix: [] },
          deadLetterCount: 0,
        },
      ],
    },
    undefined,
    /1 record .* has no dead letter in dlq/,
  ],
])('the stage and the explanations for %s', (_, given, stage, says, neverSays) => {
  const [first] = findCauses(facts(given))
  expect(first!.stage).toBe(stage)
  expect(describeFinding(first!)).toMatch(says)
  if (neverSays) expect(describeFinding(first!)).not.toMatch(neverSays)
})

test("records whose dead letters are pending aren't said to be waiting", () => {
  const archived = shareGroup(givenUp(20_000), {
    members: [],
    partition: { committed: 40n, lag: 1n },
  })
  const deadLetterTopic = { name: 'dlq', fault: null, fix: [] }
  const { causes, notes } = diagnose(
    facts({ groups: [{ ...archived, deadLetterTopic, deadLetterCount: 0 }] }),
  )
  const text = [...causes, ...notes].map(describeFinding).join('\n')
  expect(text).toMatch(/Pending dead letters/)
  expect(text).not.toMatch(/waiting/)
})

test('a broker that is down is one finding, however many topics it had', () => {
  const topics = ['a', 'b', 'c', 'd'].map((name) =>
    topic({ leader: null, replicas: [2] }, { name }),
  )
  expect(findCauses(facts({ asked: null, topics, groups: [] }))).toMatchObject([
    { kind: 'no-leader', topic: null, command: ['start', '2'] },
  ])
})

test("a share group that starts at the earliest offset isn't said to have skipped records", () => {
  const listNotes = (shareOffsetReset: string) => {
    const groups = [
      { ...shareGroup({}, { more: { isNew: true, readsSince: now - 500 } }), shareOffsetReset },
    ]
    return diagnose(facts({ groups })).notes.map(({ kind }) => kind)
  }
  expect(listNotes('latest')).toEqual(['started-at-end'])
  expect(listNotes('earliest')).toEqual([])
})

test.each<[string, object[], RegExp, RegExp]>([
  [
    'at the end',
    [activity('fetch', '', [19, 100, 100])],
    /started at the end .*auto\.offset\.reset/,
    /waiting/,
  ],
  [
    'at the beginning',
    [activity('fetch', '', [19, 0, 10])],
    /100 records in orders are waiting/,
    /latest/,
  ],
  ['nobody knows where', [], /100 records in orders may be waiting/, /are waiting/],
])('an empty group without offsets, which started %s', (_, fetches, says, neverSays) => {
  const lookup = activity('resume', 'billing', [20, -1, -1])
  const [cause] = findCauses(
    facts({
      groups: [group({ members: [], partition: { committed: null, lag: 100n } })],
      ...withTimeline([], [worker([lookup, ...fetches], { closedAt: now - 6000 })]),
    }),
  )
  expect(describeFinding(cause!)).toMatch(says)
  expect(describeFinding(cause!)).not.toMatch(neverSays)
})

const denial = (more = {}) =>
  refusal('CLUSTER_AUTHORIZATION_FAILED', { api: 'InitProducerId', topic: '', ...more })

test.each<[string, Partial<Facts>, boolean]>([
  ['nothing else is known of it', withTimeline([denial()]), true],
  [
    'it has produced elsewhere',
    withTimeline([denial()], [connection('shop', { id: 2, acks: -1 })]),
    false,
  ],
  [
    "another client has its library's default ID",
    withTimeline([denial({ clientId: 'rdkafka' })], [connection('rdkafka', { id: 2, acks: -1 })]),
    true,
  ],
  [
    'it names another group',
    withTimeline([
      refusal('GROUP_AUTHORIZATION_FAILED', { api: 'JoinGroup', topic: '', group: 'audit' }),
    ]),
    false,
  ],
])('whether a rejected client is offered for an unused topic if %s', (_, given, isOffered) => {
  const causes = findCauses(facts({ topics: [topic({ end: 0n })], groups: [], ...given }))
  expect(causes.some(({ text }) => text.includes('is rejecting'))).toBe(isOffered)
})

const instance = (id: number, clientId: string, seconds: number) =>
  connection(clientId, {
    ...{ id, transactionalId: 'pay', openedAt: now - seconds * 1000 },
    activities: [
      activity('init-producer', 'pay', [seconds, 0, 0]),
      activity('produce', '', [seconds, id, id + 1]),
    ],
  })
const staleEpoch = (clientId: string, connectionId: number, seconds: number) =>
  refusal('INVALID_PRODUCER_EPOCH', {
    api: 'EndTxn',
    topic: '',
    clientId,
    connectionId,
    ...ago(seconds),
  })

const writtenIn1970 = (partition: object): Partial<Facts> => ({
  topics: [topic(partition, { retentionMs: 600_000 })],
  groups: [group({ partition: { ...behind, start: 90n } })],
  ...withTimeline([], [producing(1)]),
})

function withoutAssignment(): GroupFacts {
  const { detail, ...rest } = group()
  const members = detail.members.map((member) => ({ ...member, assigned: [] }))
  return { ...rest, detail: { ...detail, members, partitions: [] } }
}

const removal = {
  at: now - 9000,
  kind: 'timed-out',
  name: 'worker-1',
  reason: 'it sent no heartbeat for 6000 ms',
}

test.each<[string, Partial<Facts>, RegExp, RegExp?]>([
  [
    'producers that restart and fence each other',
    withTimeline(
      [staleEpoch('a', 1, 7), staleEpoch('b', 2, 4)],
      [instance(1, 'a', 12), instance(2, 'b', 9), instance(3, 'a', 6), instance(4, 'b', 3)],
    ),
    /fenced by another producer/,
  ],
  [
    'a group that a client has yet to join',
    {
      ...{ asked: 'audit', similar: 'audio', groups: [] },
      ...withTimeline(
        [],
        [connection('worker-1', { activities: [activity('find-group', 'audit', [9, 0, 0])] })],
      ),
    },
    /^Group audit doesn't exist/,
    /audio/,
  ],
  [
    'members that joined before their topic was created',
    {
      groups: [withoutAssignment()],
      ...withTimeline(
        [
          refusal('UNKNOWN_TOPIC_OR_PARTITION', {
            api: 'Metadata',
            clientId: 'worker-1',
            ...ago(90),
          }),
        ],
        [worker([])],
      ),
    },
    /reasons:\n- The topic was created after/,
    /doesn't exist|authorized/,
  ],
  [
    'a last member that was removed',
    { groups: [group({ members: [], partition: behind, more: { events: [removal] } })] },
    /was removed 9s ago: it sent no heartbeat/,
  ],
  [
    'timestamps in seconds',
    writtenIn1970({ start: 90n, writtenAt: 10_000 }),
    /is 1970-01-01/,
    /increase/,
  ],
  [
    'a log that is emptied early',
    writtenIn1970({ start: 100n, writtenAt: null }),
    /Old timestamps/,
    /increase/,
  ],
  [
    'records that were simply old',
    writtenIn1970({ start: 90n }),
    /increase retention/,
    /timestamp/,
  ],
])('the reason for %s', (_, given, says, neverSays) => {
  const causes = findCauses(facts(given)).map(describeFinding)
  expect(causes[0]).toMatch(says)
  expect(causes.filter((cause) => cause.includes('fenced')).length).toBeLessThan(2)
  if (neverSays) expect(causes[0]).not.toMatch(neverSays)
})

test('members that come and go are said to skip records if they start at the end', () => {
  const { detail, ...rest } = group({ partition: { committed: null } })
  const churn = {
    rebalances: 5,
    overMs: 60_000,
    pausedShare: 0.5,
    left: ['worker-1'],
    removedBecause: null,
  }
  const start = [activity('resume', 'billing', [5, -1, -1]), activity('fetch', '', [4, 100, 100])]
  const [cause] = findCauses(
    facts({
      groups: [{ ...rest, detail: { ...detail, churn } }],
      ...withTimeline([], [worker(start)]),
    }),
  )
  expect(describeFinding(cause!)).toMatch(/rebalanced 5 times.*auto\.offset\.reset=latest/s)
})

test.each<[string, Partial<Facts>, RegExp]>([
  [
    'a group without partitions',
    {
      groups: [group()].map(({ detail, ...rest }) => ({
        ...rest,
        detail: { ...detail, partitions: [], members: [{ ...detail.members[0]!, assigned: [] }] },
      })),
    },
    /have no partitions assigned/,
  ],
  [
    'records that were deleted unread',
    {
      groups: [],
      topics: [topic({ start: 100n })],
      ...withTimeline(
        [],
        [{ ...worker([activity('produce', '', [30, 0, 100])]), isComplete: true }],
      ),
    },
    /deleted before any consumer fetched one/,
  ],
])('%s keeps the whole cluster from an all-clear', (_, given, text) => {
  const { news, notes } = diagnose(facts({ ...given, asked: null }))
  expect(notes.map(describeFinding).join()).toMatch(text)
  expect(news).toBe('No definite problem found.')
})

test.each([
  ['its own partition has returned', 0, false],
  ['another partition is another member', 1, true],
])('after a disconnection, a client that commits %s', (_, partition, isNoted) => {
  const member = { group: 'billing', memberId: 'worker-1', topics: ['orders'], assignors: [] }
  const closed = connection('worker-1', {
    closedAt: now - 2000,
    memberships: [{ ...member, joinedAt: now - 9000, heardAt: now - 2500 }],
  })
  const activities = [{ ...activity('commit', 'billing', [1, 100, 100]), partition }]
  const opened = connection('worker-1', { id: 2, openedAt: now - 1500, activities })
  const { notes } = diagnose(facts(withTimeline([], [closed, opened])))
  expect(notes.map(describeFinding).join().includes('has disconnected')).toBe(isNoted)
})

test('commits that move the offset back are the first reason for a stall', () => {
  const commits = activity('commit', 'billing', [90, 100, 100], [89, 40, 40])
  const writes = activity('produce', '', [91, 0, 100])
  const fetches = activity('fetch', '', [91, 0, 100], [1, 100, 100])
  const [cause] = findCauses(
    facts({
      groups: [group({ partition: behind })],
      ...withTimeline([], [worker([writes, fetches, commits])]),
    }),
  )
  expect(describeFinding(cause!)).toMatch(
    /moved back from 100 to 40.*an older offset has replaced/s,
  )
})

const reading = (activities: object[], more: object = {}) =>
  connection('tail', { id: 7, activities, ...more })
const written = connection('shop', {
  activities: [activity('produce', '', [200, 0, 50], [100, 50, 100])],
})
const withReaders = (readers: object[], refusals: object[] = []): Partial<Facts> => ({
  groups: [],
  ...withTimeline(refusals, [written, ...readers]),
})
const session = (seconds: number, from: number, to: number) =>
  reading([activity('fetch', '', [seconds, from, to])], { closedAt: now - seconds * 1000 + 500 })

test.each<[string, Partial<Facts>, string[], RegExp]>([
  [
    'keeps up',
    withReaders([reading([activity('fetch', '', [199, 0, 50], [1, 50, 100])])]),
    [],
    /but tail .* reads it without one.*reached the end of orders 0/s,
  ],
  [
    'starts after the records',
    withReaders([reading([activity('fetch', '', [2, 100, 100])])]),
    ['started-at-end'],
    /started at the end of orders 0/,
  ],
  [
    'stops fetching',
    withReaders([reading([activity('fetch', '', [199, 0, 50])])]),
    ['stuck'],
    /reached offset 50 of orders 0, where more records follow. Its last fetch was 3m 19s ago/,
  ],
  [
    'stops after an error',
    withReaders(
      [reading([])],
      [
        refusal('OFFSET_OUT_OF_RANGE', {
          ...{ api: 'Fetch', clientId: 'tail', connectionId: 7, count: 1 },
          ...ago(40),
        }),
      ],
    ),
    ['stuck'],
    /last fetch failed with OFFSET_OUT_OF_RANGE 40s ago/,
  ],
  [
    'connects every 23 seconds',
    withReaders([session(61, 0, 50), session(38, 50, 60), session(15, 60, 100)]),
    [],
    /reads it without one/,
  ],
  [
    'did so until minutes ago',
    withReaders([session(190, 0, 40), session(167, 40, 50)]),
    ['no-group'],
    /last fetch was 2m 47s ago, and it has disconnected/,
  ],
  [
    'seeks back',
    withReaders([reading([activity('fetch', '', [9, 0, 100], [1, 20, 100])])]),
    [],
    /position in orders 0 has moved back from 100 to 20/,
  ],
])('a reader without a group that %s', (_, given, kinds, says) => {
  const { causes, notes } = diagnose(facts(given))
  expect(causes.map(({ kind }) => kind)).toEqual(kinds)
  expect([...causes, ...notes].map(describeFinding).join('\n')).toMatch(says)
})

test.each<[string, [number, number, number][], string[]]>([
  [
    'is healthy if it fetches everything',
    [
      [199, 30, 50],
      [99, 50, 100],
    ],
    [],
  ],
  ['is stuck if it stops fetching', [[199, 30, 50]], ['stuck']],
])('a member that keeps its own offsets %s', (_, steps, kinds) => {
  const { causes, notes } = diagnose(
    facts({
      ...uncommitted('billing'),
      ...withTimeline([], [written, worker([activity('fetch', '', ...steps)])]),
    }),
  )
  expect(causes.map(({ kind }) => kind)).toEqual(kinds)
  expect(notes.map(describeFinding).join()).toMatch(/neither looks up nor commits/)
})

test.each([
  ['once is a note', [9], 'notes'],
  ['again and again is a cause', [15, 9, 3], 'causes'],
] as const)('a former owner that commits its old offset %s', (_, times, list) => {
  const commit = (offset: number, seconds: readonly number[]) =>
    activity(
      'commit',
      'billing',
      ...seconds.map((at): [number, number, number] => [at, offset, offset]),
    )
  const stale = connection('worker-0', { id: 2, activities: [commit(46, times)] })
  const diagnosis = diagnose(
    facts(withTimeline([], [stale, worker([commit(100, [18, 12, 6, 1])])])),
  )
  expect(diagnosis[list].map(describeFinding).join()).toMatch(
    /moved back.* from 100 to 46.*worker-0 .* committed offset 46.*owner is worker-1/s,
  )
  expect(diagnosis.news).toBe('No definite problem found.')
})

test.each<[string, object[], RegExp]>([
  ['from its delivery', [resumed, activity('fetch', '', [360, 40, 41])], / for 6m\./],
  ['as a lower bound', [], / for at least 3m 10s/],
])('a stall at a record whose append the timeline has merged is timed %s', (_, fetches, says) => {
  const step = { firstAt: now - 400_000, lastAt: now - 190_000, count: 600, from: 0, to: 100 }
  const appends = { ...activity('produce', '', [190, 0, 100]), steps: [step] }
  const clients = [connection('shop', { activities: [appends] }), worker(fetches)]
  expect(findCauses(facts({ ...stalled, ...withTimeline([], clients) }))[0]!.text).toMatch(says)
})

test.each<[string, Partial<Facts>, string[]]>([
  ['current timestamps and a long backlog', {}, ['stuck']],
  ['old event times', { topics: [topic({ writtenAt: now - 3_000_000 })] }, []],
  [
    "the broker's own timestamps",
    { topics: [topic({ writtenAt: now - 3_000_000 }, { hasAppendTimes: true })] },
    ['stuck'],
  ],
  [
    'a group that has never had a member, minutes behind',
    {
      groups: [
        group({
          members: [],
          partition: { ...behind, written: 0.1 },
          more: { hasNeverJoined: true },
        }),
      ],
    },
    ['no-member'],
  ],
  [
    'a group that has never had a member, seconds behind',
    { groups: [group({ members: [], partition: behind, more: { hasNeverJoined: true } })] },
    [],
  ],
])('without a timeline, the causes for %s', (_, given, kinds) => {
  const watched = { topic: 'orders', partition: 0, commits: [], ends: [], nextRecord: null }
  const partitions = [{ ...watched, oldestAt: now - 3_030_000 }]
  const groups = [group({ partition: { ...behind, written: 0.02 }, more: { partitions } })]
  const causes = findCauses(facts({ timelines: null, groups, ...given }))
  expect(causes.map(({ kind }) => kind)).toEqual(kinds)
})

test.each<[string, Partial<TopicFacts>, bigint, RegExp]>([
  ['a plain log', {}, 40n, /^60 records in/],
  ['a compacted log', { isCompacted: true }, 40n, /^Up to 60 records in/],
  ['a log with aborted records first', {}, 99n, /^1 record in/],
])('the waiting records of %s', (_, config, nextRecord, says) => {
  const watched = { topic: 'orders', partition: 0, commits: [], ends: [], oldestAt: null }
  const more = { partitions: [{ ...watched, nextRecord }] }
  const [cause] = findCauses(
    facts({
      topics: [topic({}, config)],
      groups: [group({ members: [], partition: behind, more })],
      ...withTimeline([], [written]),
    }),
  )
  expect(cause!.evidence[0]).toMatch(says)
})

test.each([
  [1, /^No problems found/],
  [20, /^No definite problem found/],
])('the headline after a producer has written %i times and stopped', (count, says) => {
  const steps = Array.from({ length: count }, (_, i): [number, number, number] => [
    90 - i,
    i,
    i + 1,
  ])
  const producer = connection('shop', { activities: [activity('produce', '', ...steps)] })
  expect(diagnose(facts(withTimeline([], [producer]))).news).toMatch(says)
})

test.each([
  ['is still writing gets a note that only reads', 1, 'notes', /\ntransactions list$/],
  ['is idle gets a cause that warns', 60, 'causes', /discards its records.*\n.*forceTerminate/],
] as const)('an open transaction whose producer %s', (_, seconds, list, says) => {
  const open = { topic: 'orders', partition: 0, producerId: 1n, transactionalId: 'pay' }
  const transactions = [{ ...open, firstOffset: 90n, writtenAt: now - seconds * 1000 }]
  const producer = connection('pay', { activities: [activity('produce', '', [60, 90, 91])] })
  const diagnosis = diagnose(
    facts({ topics: [topic({ stable: 90n }, { transactions })], ...withTimeline([], [producer]) }),
  )
  expect(describeFinding(diagnosis[list][0]!)).toMatch(says)
})

test("a remote cluster's offline partition gets no command for the local cluster", () => {
  const topics = [topic({ leader: null, replicas: [2] })]
  expect(findCauses(facts({ timelines: null, topics }))[0]!.command.join(' ')).toBe(
    'topics --describe --topic orders',
  )
})

test('a thousand groups that could not be read are one sentence in the headline', () => {
  const silentGroups = Array.from({ length: 1000 }, (_, index) => `g${index}`)
  const gaps = silentGroups.map(
    (name): Gap => ({
      subject: 'group',
      name,
      reason: 'unreachable',
      brokers: [2],
      message: "broker 2 doesn't respond",
    }),
  )
  const sentence = "Couldn't check groups g0, g1, g2 and 997 more: broker 2 doesn't respond."
  expect(diagnose(facts({ asked: null, groups: [], silentGroups, gaps }))).toEqual({
    ...{ faults: [], causes: [], notes: [], gaps, limits: [sentence] },
    news: `The diagnosis is incomplete. ${sentence}`,
  })
})

test.each<[string, Partial<Facts>, boolean, RegExp]>([
  [
    'a name that the user may not describe',
    {
      ...{ asked: 'hr.pay', topics: [], groups: [] },
      gaps: [{ subject: 'name', name: 'hr.pay', reason: 'denied', brokers: [], message: '' }],
    },
    false,
    /named hr.pay: you aren't authorized/,
  ],
  [
    'a running broker without a timeline',
    { brokers: [1, 2].map((id) => ({ id, isRunning: true, fullDirectories: [] })) },
    false,
    /what clients did: broker 2 doesn't respond/,
  ],
  [
    'a missing detail',
    {
      gaps: [
        {
          subject: 'disks',
          name: '',
          reason: 'unsupported',
          brokers: [],
          message: '',
          isDetail: true,
        },
      ],
    },
    true,
    /the disks: the cluster doesn't support/,
  ],
])('%s is named, and is no cause', (_, given, isComplete, says) => {
  expect(diagnose(facts(given))).toMatchObject({
    causes: [],
    gaps: isComplete ? [] : [{}],
    limits: [expect.stringMatching(says)],
  })
})

/** worker-1 has worked on partition 0 for 30 s. Broker 2 leads partition 1, which has waited. */
function takingTurns(...atSecondLeader: object[]): Facts {
  const { detail, ...rest } = group({ partition: { committed: 600n, end: 1000n, lag: 400n } })
  const waiting = { ...detail.partitions[0]!, partition: 1, committed: 0n, lag: 1000n }
  const [log] = topic({ end: 1000n, stable: 1000n }).partitions
  const commits = [1, 2, 3, 4, 5, 6].map((n): [number, number, number] => [
    31 - 5 * n,
    100 * n,
    100 * n,
  ])
  const member = { group: 'billing', memberId: 'worker-1', topics: ['orders'], assignors: [] }
  const worker = connection('worker-1', {
    memberships: [{ ...member, joinedAt: now - 32_000, heardAt: now, rebalanceTimeoutMs: 300_000 }],
    activities: [activity('fetch', '', [31, 0, 1000]), activity('commit', 'billing', ...commits)],
    fetchMaxWaitMs: 500,
  })
  const events = [{ at: now - 32_000, kind: 'assigned', name: null }] as never
  const partitions = [...detail.partitions, waiting]
  return facts({
    asked: 'billing',
    topics: [
      {
        ...topic(),
        partitions: [log!, { ...log!, partition: 1, leader: 2, replicas: [2], isr: [2] }],
      },
    ],
    groups: [{ ...rest, events, readsSince: now - 32_000, detail: { ...detail, partitions } }],
    timelines: [timeline(1, 900, [worker]), timeline(2, 900, atSecondLeader)],
  })
}

const withEstimate = (given: Facts, drainedInMs: number | null): Facts => ({
  ...given,
  groups: given.groups.map((known) => ({ ...known, group: { ...known.group, drainedInMs } })),
})

test('a partition that its member has fetched awaits its turn', () => {
  const activities = [{ ...activity('fetch', '', [31, 0, 1000]), partition: 1 }]
  const given = takingTurns(connection('worker-1', { activities }))
  expect(diagnose(withEstimate(given, 42_000))).toMatchObject({
    causes: [],
    notes: [{ text: expect.stringMatching(/catching up.*Estimated time remaining: 42s/) }],
  })
})

test('a backlog for which lag has no estimate gets none', () => {
  const activities = [{ ...activity('fetch', '', [31, 0, 1000]), partition: 1 }]
  const { notes } = diagnose(
    withEstimate(takingTurns(connection('worker-1', { activities })), null),
  )
  expect(notes).toMatchObject([{ text: expect.stringMatching(/catching up.*produced\.$/) }])
})

test("a partition that its member hasn't fetched yet gets no estimate and no all-clear", () => {
  expect(diagnose(withEstimate(takingTurns(connection('worker-1')), 42_000))).toMatchObject({
    causes: [],
    notes: [
      {
        text: expect.stringMatching(/catching up.*produced\.$/),
        evidence: [
          expect.anything(),
          expect.stringContaining('No member is fetching from orders 1'),
        ],
      },
    ],
    news: 'No definite problem found.',
  })
})

test("a partition whose leader the member isn't connected to is stuck, despite a backlog elsewhere", () => {
  expect(findCauses(takingTurns()).map(describeFinding)).toEqual([
    expect.stringMatching(/hasn't received offset 0 of orders 1.*no connection to broker 2/s),
  ])
})

test.each([
  ["one silent broker doesn't prove a wrong address", 'reachable', ['unreachable', 'no-member']],
  ['no working address does', 'unreachable', ['advertised-address', 'advertised-address']],
] as const)('over TCP, %s', (_, verdict, kinds) => {
  const listener = { name: null, address: 'kafka:9092', reason: "it doesn't respond" }
  const listeners = [
    { ...listener, brokerId: 1, verdict },
    { ...listener, brokerId: 2, verdict: 'unreachable' as const },
  ]
  const groups = [group({ members: [], partition: behind })]
  const causes = findCauses(facts({ listeners, groups, timelines: null }))
  expect(causes.map(({ kind }) => kind)).toEqual(kinds)
  expect(causes[0]!.text).toMatch(
    verdict === 'reachable' ? /^Broker 2 is unreachable/ : /advertises/,
  )
})

test("a client's errors are counted over all brokers", () => {
  const timelines = [1, 2, 3].map((id) =>
    timeline(id, 900, [], [refusal('INVALID_RECORD', { count: id })]),
  )
  expect(findCauses(facts({ timelines })).map(describeFinding)).toEqual([
    expect.stringContaining('6 Produce requests'),
  ])
})

test('of equally similar topics, the one that begins alike is suggested', () => {
  const topics = [topic({ end: 0n }, { name: 'eu-orders' })]
  const topicNames = ['au-orders', 'eu-order', 'eu-orders']
  const [cause] = findCauses(facts({ asked: 'eu-orders', topics, topicNames, groups: [] }))
  expect(describeFinding(cause!)).toContain('It writes to eu-order instead.')
})

test.each([
  ['commits its offset', true],
  ["doesn't commit", false],
])('a job that gets the last record at each start, and %s', (_, commits) => {
  const starts = [15, 10, 5]
  const runs = starts.map((seconds, id) =>
    connection('job', {
      ...{ id, closedAt: now - (seconds - 2) * 1000 },
      activities: [
        activity('resume', 'billing', [seconds, 99, 99]),
        activity('fetch', '', [seconds, 99, 100]),
        ...(commits ? [activity('commit', 'billing', [seconds - 1, 99, 99])] : []),
      ],
    }),
  )
  const events = starts.flatMap((seconds, id) => [
    { at: now - seconds * 1000, kind: 'joined', name: 'job', memberId: `job-${id}` },
    { at: now - (seconds - 2) * 1000, kind: 'left', name: 'job', memberId: `job-${id}` },
  ]) as never
  const groups = [group({ members: [], partition: { committed: 99n, lag: 1n }, more: { events } })]
  const [cause] = findCauses(facts({ groups, ...withTimeline([], runs) }))
  expect(cause!.kind).toBe('fails-on-record')
  expect(cause!.candidates![0]!.text.includes('plus one')).toBe(commits)
})

test.each([
  ['654271d1-0c2e-4b7a-9f10-3d5c6e7f8a9b', true, 'a UUID'],
  ['cache_654271D1_0C2E_4B7A_9F10_3D5C6E7F8A9B', true, 'a UUID with other separators'],
  ['cache-3fa85f6457174562', true, 'hexadecimal digits'],
  ['cache.x7Kq2mZ9pL4vB8nR', true, 'letters and digits'],
  ['svc-4f1c', false, 'a short suffix'],
  ['billing-service-production', false, 'a long name'],
  ['orders2warehouse2024', false, 'words with numbers'],
  ['report-202612301000', false, 'a time'],
])('%s is a generated group ID: %s (%s)', (id, expected) => {
  expect(isGeneratedId(id)).toBe(expected)
})

const [oldId, newId] = ['cache-3fa85f6457174562', 'cache-9b1deb4d3b7d4bad']

test.each([
  ['the same client reads under another random ID', oldId, newId, 'cache', 'orders', 'notes'],
  ['another client does', oldId, newId, 'audit', 'orders', 'causes'],
  ['it reads another topic', oldId, newId, 'cache', 'refunds', 'causes'],
  [
    'both IDs are just long',
    'billing-service-eu',
    'billing-service-us',
    'cache',
    'orders',
    'causes',
  ],
])('an abandoned group, if %s', (_, id, nextId, clientId, name, list) => {
  const member = (group: string, topic: string, ago: number) => ({
    memberships: [
      { group, memberId: group, topics: [topic], joinedAt: now - ago, heardAt: now - ago },
    ],
  })
  const connections = [
    connection('cache', { ...member(id, 'orders', 60_000), closedAt: now - 30_000 }),
    connection(clientId, member(nextId, name, 25_000)),
  ]
  const groups = [group({ members: [], partition: behind, view: { id, state: 'Empty' } })]
  expect(diagnose(facts({ asked: null, groups, ...withTimeline([], connections) }))).toMatchObject({
    causes: [],
    notes: [],
    [list]: [{ kind: 'no-member' }],
  })
})

test.each([
  ['the console consumer', 'console-consumer', 'jackdaw', true, 'nothing'],
  ['kcat, or a program that looks like it', 'rdkafka', 'librdkafka', true, 'note'],
  ['a program on librdkafka that commits nothing', 'rdkafka', 'librdkafka', false, 'cause'],
  ['an application', 'worker', 'librdkafka', true, 'cause'],
])(
  'three clean runs of %s that fetch the same offset',
  (_, clientId, library, commits, verdict) => {
    const runs = [30, 20, 10].map((ago) => ({ ago, at: now - ago * 1000, memberId: `m-${ago}` }))
    const connections = runs.map(({ ago, at, memberId }) =>
      connection(clientId, {
        ...{ library, openedAt: at, closedAt: at + 2000 },
        memberships: [
          { group: 'billing', memberId, topics: ['orders'], joinedAt: at, heardAt: at },
        ],
        activities: [
          activity('resume', 'billing', [ago, 40, 40]),
          activity('fetch', '', [ago - 0.5, 40, 100]),
          ...(commits ? [{ ...activity('commit', 'billing', [ago - 1, 1, 1]), partition: 1 }] : []),
        ],
      }),
    )
    const events = runs.flatMap(({ at, memberId }) => [
      { at, kind: 'joined', name: clientId, memberId },
      { at: at + 1900, kind: 'left', name: clientId, memberId },
    ])
    const groups = [group({ members: [], partition: behind, more: { events } })]
    const { causes, notes } = diagnose(facts({ groups, ...withTimeline([], connections) }))
    expect(causes[0]!.kind).toBe(verdict === 'cause' ? 'fails-on-record' : 'no-member')
    expect(notes.map(({ text, evidence }) => [text, ...evidence].join(' '))).toEqual(
      verdict === 'note' ? [expect.stringMatching(/offset 40 of orders.*application.*kcat/)] : [],
    )
  },
)

test.each([
  ['the console consumer', 'console-consumer', true, []],
  ['kcat, or a program that looks like it', 'rdkafka', true, ['note that mentions kcat']],
  ['a program on librdkafka that commits nothing', 'rdkafka', false, ['cause']],
  ['an application', 'worker', true, ['cause']],
])('%s reads the same records under three group IDs', (_, clientId, commits, expected) => {
  const connections = [30, 20, 10].map((ago) => {
    const [id, at] = [`billing-${ago}`, now - ago * 1000]
    return connection(clientId, {
      library: 'librdkafka',
      openedAt: at,
      closedAt: at + 2000,
      memberships: [{ group: id, memberId: id, topics: ['orders'], joinedAt: at, heardAt: at }],
      activities: [
        activity('resume', id, [ago, -1, -1]),
        activity('fetch', '', [ago - 0.5, 0, 100]),
        ...(commits ? [activity('commit', id, [ago - 1, 100, 100])] : []),
      ],
    })
  })
  const answer = diagnose(facts({ asked: null, groups: [], ...withTimeline([], connections) }))
  const list = (label: string, findings: typeof answer.causes) =>
    findings
      .filter(({ kind }) => kind === 'read-twice')
      .map(({ evidence }) => label + (/kcat/.test(evidence.join()) ? ' that mentions kcat' : ''))
  expect([...list('cause', answer.causes), ...list('note', answer.notes)]).toEqual(expected)
})

test("a member's ListOffsets that is too old is its group's only cause", () => {
  const member = { group: 'billing', memberId: 'worker-1', topics: ['orders'], heardAt: now }
  const old = refusal('CONNECTION_CLOSED', {
    ...{ api: 'ListOffsets', apiVersion: 0, lowestVersion: 1, topic: '', clientId: 'worker-1' },
  })
  const connections = [connection('worker-1', { memberships: [member], closedAt: now - 5000 })]
  const groups = [group({ members: [], partition: behind })]
  expect(
    findCauses(facts({ asked: 'billing', groups, ...withTimeline([old], connections) })),
  ).toMatchObject([{ text: expect.stringMatching(/ListOffsets version 0.*Upgrade/) }])
})

test('the all-clear says that a broker is down, and where clients were checked', () => {
  const brokers = [1, 2].map((id) => ({ id, isRunning: id === 1, fullDirectories: [] }))
  expect(diagnose(facts({ brokers }))).toMatchObject({
    news: expect.stringMatching(/^No problems found.* without broker 2, which is down\.$/),
    checked:
      'Checked: leaders, transactions, members, commits and lag, and on broker 1 also errors, fetches and repeated reads.',
    limits: ["Couldn't check what clients did on broker 2: broker 2 is down."],
  })
})

test("the all-clear of a cluster without groups doesn't claim to have checked any", () => {
  expect(diagnose(facts({ asked: null, groups: [] })).checked).toBe(
    'Checked: leaders, transactions, errors, fetches and repeated reads.',
  )
})

const local = (more: Partial<NonNullable<Facts['local']>>): NonNullable<Facts['local']> => ({
  ...{ target: {}, brokers: [], isolated: [], fullDisks: [], reports: [], faults: [] },
  ...more,
})

const holdOn = (name: string | null) => ({
  ...{ id: 'f', type: 'request' as const, effect: 'Produce requests are held', brokers: [1] },
  ...{ api: 'Produce', error: null, topic: name, client: null },
})

test.each([
  ['any topic', null, /^No definite problem found. An injected fault is active.$/, 1],
  ['the topic', 'orders', /^No definite problem found/, 1],
  ['another topic', 'audit', /^No problems found/, 0],
])('an injected fault on %s is named, and is no cause', (_, name, news, count) => {
  const found = diagnose(facts({ asked: 'orders', local: local({ faults: [holdOn(name)] }) }))
  expect(found).toMatchObject({ causes: [], news: expect.stringMatching(news) })
  expect(found.faults).toHaveLength(count)
  expect([...found.faults, ...found.notes]).toMatchObject([{ command: ['fail', '--end'] }])
})

test.each([
  ['orders', ['data-lost'], []],
  ['audit', ['never-written'], ['recovery']],
])('if %s has lost its records, and orders is empty', (name, causes, notes) => {
  const reports = [{ kind: 'loss' as const, topic: name, text: 'its directory was replaced' }]
  const found = diagnose(
    facts({
      asked: 'orders',
      topics: [topic({ end: 0n, stable: 0n, writtenAt: null })],
      groups: [group({ partition: { committed: 0n, end: 0n } })],
      local: local({ reports }),
    }),
  )
  expect(found.causes.map(({ kind }) => kind)).toEqual(causes)
  expect(found.notes.map(({ kind }) => kind)).toEqual(notes)
})

test('a partition of another topic that has no leader is only a note', () => {
  const impaired = [topic({ leader: null, replicas: [2], isr: [] }, { name: 'audit' })]
  expect(diagnose(facts({ asked: 'orders', impaired }))).toMatchObject({
    causes: [],
    notes: [{ kind: 'no-leader', topic: 'audit', command: ['why', 'audit'] }],
    news: expect.stringMatching(/^No problems found/),
  })
})

const writer = (from: number, to: number, transactionalId: string | null, topic = 'orders') => {
  const times = { firstAt: now - 200_000, lastAt: now - 100_000 }
  return {
    ...{
      id: 1,
      clientId: 'shop',
      host: '10.0.0.8',
      memberships: [],
      transactionalId,
      isComplete: true,
    },
    activities: [
      { kind: 'produce', topic, partition: 0, ...times, steps: [{ ...times, from, to }] },
    ],
  }
}
const withTransactions = (...writers: object[]) => ({
  topicNames: ['orders', '__transaction_state'],
  ...withTimeline([], writers),
})
const unconfirmed = {
  ...{ topic: 'orders', partition: 0, commits: [], ends: [] },
  ...{ nextRecord: null, oldestAt: null, isUnconfirmed: true },
}

test.each<[string, Partial<Facts>, boolean]>([
  ['the local cluster has had no transaction', {}, true],
  ['another cluster has had none', { timelines: null, hasNoTransactions: true }, true],
  ['another cluster may have had one', { timelines: null }, false],
  ['a transaction wrote the offsets', withTransactions(writer(0, 99, 'app')), false],
  [
    'only another topic has transactions',
    withTransactions(writer(0, 100, null), writer(0, 9, 'app', 'pay')),
    true,
  ],
  [
    'the topic is only compacted',
    { ...withTransactions(writer(0, 100, null)), topics: [topic({}, { isCompacted: true })] },
    true,
  ],
  ['the writes are older than the timeline', withTransactions(), false],
  ['the timeline only has earlier writes', withTransactions(writer(0, 40, null)), false],
])('an unconfirmed lag is a cause or leaves the diagnosis open if %s', (_, given, isCause) => {
  for (const members of [[], ['worker-1']]) {
    const ask = (isUnconfirmed: boolean) => {
      const more = { partitions: [{ ...unconfirmed, isUnconfirmed }] }
      const groups = [group({ partition: { ...behind, read: 0 }, members, more })]
      return diagnose(facts({ asked: null, groups, ...given }))
    }
    const [confirmed, found] = [ask(false), ask(true)]
    expect([...confirmed.causes, ...confirmed.notes]).toMatchObject([{ group: 'billing' }])
    const open = { causes: [], notes: [], gaps: [{ subject: 'records', name: 'orders 0' }] }
    expect(found).toMatchObject(isCause ? confirmed : open)
  }
})

test('a group that is seen to keep up needs no confirmation of its lag', () => {
  const commits = [
    { at: now - 6000, offset: 40 },
    { at: now - 1000, offset: 90 },
  ]
  const partition = { committed: 90n, lag: 10n, timeLagMs: null, trend: 'steady' } as const
  const groups = [group({ partition, more: { partitions: [{ ...unconfirmed, commits }] } })]
  expect(diagnose(facts({ groups, timelines: null })).news).toMatch(/^No problems found/)
})

const describeAll = (given: Partial<Facts>) => {
  const { causes, notes } = diagnose(facts(given))
  return [...causes, ...notes].map(describeFinding).join('\n')
}

test.each([
  [100, /moved back from 100 to 0, and is now at 100\./, false],
  [60, /moved back from 100 to 0, and is now at 60\./, true],
  [0, /has moved back from 100 to 0\./, true],
])(
  'a reset to the start and then to %i announces a replay only if one is left',
  (offset, says, isReplay) => {
    const resets = activity('commit', 'billing', [30, 100, 100], [20, 0, 0], [10, offset, offset])
    const partition = { committed: BigInt(offset), lag: BigInt(100 - offset) }
    const text = describeAll({
      groups: [group({ partition, members: [], view: { state: 'Empty' } })],
      ...withTimeline([], [connection('admin', { activities: [resets] })]),
    })
    expect(text).toMatch(says)
    expect(text.includes('gets the later records again')).toBe(isReplay)
  },
)

test.each([
  ['has run all along', [timeline(2, 900, [])], true],
  ['has stopped', [], false],
  ['has restarted since', [timeline(2, 5, [])], false],
])(
  "the age of a group's offsets is only given if no later commit can be missing: a broker %s",
  (_, others, hasAge) => {
    const commits = activity('commit', 'billing', [150, 40, 40])
    const given = facts({
      groups: [group({ partition: behind })],
      brokers: [1, 2].map((id) => ({
        id,
        isRunning: id === 1 || others.length > 0,
        fullDirectories: [],
      })),
      timelines: [timeline(1, 900, [worker([commits]), producing(2, { id: 2 })]), ...others],
    })
    const found = buildGroupCase(given.groups[0]!, given, new Clients(given.timelines!))
    const text = describeFinding(describeStage(found, accountFor(found, false))!)
    expect(text.includes('last changed 2m 30s ago')).toBe(hasAge)
  },
)

test.each([
  ['answers for the other partition', [40, 28, 16, 4], true],
  ['succeeds in between', [40, 28, 16, 15], false],
  ['has succeeded since', [40, 28, 16, 4, 3], false],
])('a lookup of offsets that a transaction holds %s', (_, seconds, isCause) => {
  const steps = seconds.map((at): [number, number, number] => [at, 40, 40])
  const refused = failing('UNSTABLE_OFFSET_COMMIT', ofGroup('OffsetFetch'))
  const clients = [worker([activity('resume', 'billing', ...steps)])]
  const causes = findCauses(facts({ ...stalled, ...withTimeline([refused], clients) }))
  expect(/open transaction holds the offsets/.test(causes.map(describeFinding).join())).toBe(
    isCause,
  )
})

/** A consumer that uses assign() commits in partition 0, and has lost its commit in partition 1. */
function withExpiredCommit(first: Partial<GroupPartitionView>): Partial<Facts> {
  const { detail, ...rest } = group({ partition: first, members: [], view: { state: 'Empty' } })
  const second = { ...detail.partitions[0]!, partition: 1, committed: null, lag: 100n }
  const activities = [0, 1].flatMap((partition) =>
    [
      activity('resume', 'billing', [700, 0, 0]),
      activity('fetch', '', [700, 0, 100]),
      activity('commit', 'billing', [690, 40, 40]),
    ].map((own) => ({ ...own, partition })),
  )
  const log = topic().partitions[0]!
  const expired = { group: 'billing', topics: ['orders'], at: now - 60_000, reason: 'Unused' }
  return {
    asked: 'billing',
    topics: [topic({}, { partitions: [log, { ...log, partition: 1 }] })],
    groups: [{ ...rest, detail: { ...detail, partitions: [...detail.partitions, second] } }],
    expiry: { due: null, records: [], offsets: [expired] },
    ...withTimeline([], [connection('worker-1', { activities })]),
  }
}

test('an expired commit is the cause of the lag in its partition, and no stall', () => {
  const { causes, notes } = diagnose(facts(withExpiredCommit({})))
  expect(causes.map(({ kind, text }) => [kind, text])).toEqual([
    ['expired', expect.stringContaining('so it has none in orders 1')],
  ])
  expect(notes.map(describeFinding).join()).not.toMatch(/expired|hangs/)
})

test('a hang in a partition with a commit is found beside an expired one', () => {
  expect(
    findCauses(facts(withExpiredCommit(behind)))
      .map(describeFinding)
      .join(),
  ).toMatch(/hasn't committed past offset 40 of orders 0/)
})

const event = (seconds: number, kind: string, memberId = 'worker-1') =>
  ({ at: now - seconds * 1000, kind, name: 'worker-1', memberId }) as GroupFacts['events'][number]
const empty = { members: [], view: { state: 'Empty' }, partition: behind }

test.each<[string, object, Group, string[]]>([
  [
    'the web UI, in a group that nobody has joined',
    { clientId: 'jackdaw', library: 'jackdaw' },
    { ...empty, more: { hasNeverJoined: true, events: [] } },
    ['no-member'],
  ],
  ['an admin client, in a group that has emptied', {}, empty, ['no-member']],
  [
    'an admin client, before the members came back',
    {},
    { more: { events: [event(4, 'emptied'), event(2, 'joined')] } },
    [],
  ],
  [
    'a client of a group that nobody has joined',
    {},
    { ...empty, more: { hasNeverJoined: true, events: [] } },
    ['rewound'],
  ],
])('three rewinds by %s have the causes that are true', (_, client, given, kinds) => {
  const commits = (offset: number, ...times: number[]) => [
    activity(
      'commit',
      'billing',
      ...times.map((at): [number, number, number] => [at, offset, offset]),
    ),
  ]
  const connections = [
    connection('admin', { activities: commits(40, 15, 9, 3), ...client }),
    connection('reader', { activities: commits(100, 18, 12, 6), closedAt: now - 5000 }),
  ]
  const causes = findCauses(facts({ groups: [group(given)], ...withTimeline([], connections) }))
  expect(causes.map(({ kind }) => kind)).toEqual(kinds)
})

test.each([
  { who: 'a consumer of another group', sought: ['audit'], asked: 'billing', isCause: false },
  { who: 'a consumer of the group', sought: ['audit', 'billing'], asked: 'billing', isCause: true },
  { who: 'a consumer of another group', sought: ['audit'], asked: 'orders', isCause: true },
  { who: 'a producer', sought: [], asked: 'billing', isCause: false },
  { who: 'a producer', sought: [], asked: 'orders', isCause: true },
  { who: 'a producer', sought: [], asked: null, isCause: true },
])('the typo of $who is a cause for $asked: $isCause', ({ sought, asked, isCause }) => {
  const activities = sought.map((name) => activity('find-group', name, [9, 0, 0]))
  const typo = { api: 'Metadata', topic: 'order', clientId: 'rdkafka' }
  const timelines = withTimeline(
    [refusal('UNKNOWN_TOPIC_OR_PARTITION', typo)],
    [connection('rdkafka', { activities })],
  )
  const kinds = findCauses(facts({ asked, ...timelines })).map(({ kind }) => kind)
  expect(kinds).toEqual(isCause ? ['missing'] : [])
})

test.each([
  { who: 'a stranger', id: 'shop', member: 'worker-1', topics: ['orders'], list: 'notes' },
  {
    who: "the members' default ID",
    id: 'rdkafka',
    member: 'rdkafka',
    topics: ['orders'],
    list: 'notes',
  },
  {
    who: "the members' own ID",
    id: 'worker-1',
    member: 'worker-1',
    topics: ['orders'],
    list: 'causes',
  },
  {
    who: 'a subscriber',
    id: 'rdkafka',
    member: 'rdkafka',
    topics: ['orders', 'order'],
    list: 'causes',
  },
] as const)("a typo by $who is among a group's $list", ({ id, member, topics, list }) => {
  const timelines = withTimeline(
    [refusal('UNKNOWN_TOPIC_OR_PARTITION', { api: 'Metadata', topic: 'order', clientId: id })],
    [connection(id), worker([], { id: 2, clientId: member }, [...topics])],
  )
  const diagnosis = diagnose(facts({ asked: 'billing', ...timelines }))
  expect(diagnosis[list].map(({ text }) => text).join()).toContain("order, which doesn't exist")
})

test.each([
  ['an assign() client', true, ['rewound']],
  ["an admin client with a reader's client ID", false, []],
])('three rewinds by %s, in a group that has emptied', (_, isReader, kinds) => {
  const commits = (offset: number, ...times: number[]) =>
    activity(
      'commit',
      'billing',
      ...times.map((at): [number, number, number] => [at, offset, offset]),
    )
  const reads = [activity('resume', 'billing', [30, 40, 40]), activity('fetch', '', [30, 40, 100])]
  const connections = [
    connection('rdkafka', { activities: [commits(40, 15, 9, 3), ...(isReader ? reads : [])] }),
    connection('rdkafka', {
      id: 2,
      activities: [commits(100, 18, 12, 6), ...(isReader ? [] : reads)],
    }),
  ]
  const causes = findCauses(facts({ groups: [group(empty)], ...withTimeline([], connections) }))
  expect(causes.flatMap(({ kind }) => (kind === 'rewound' ? kind : []))).toEqual(kinds)
})

test.each<[string, object[], string, RegExp]>([
  [
    'skips to the end',
    [activity('fetch', '', [89, 100, 100])],
    'offset-out-of-range',
    /continued at offset 100/,
  ],
  ['stops', [], 'offset-out-of-range', /hasn't fetched from the partition since/],
  [
    'goes on at the start, and hangs',
    [activity('fetch', '', [89, 41, 100])],
    'stuck',
    /hasn't committed/,
  ],
])("a consumer whose commit is one offset before the log's start %s", (_, fetches, kind, says) => {
  const error = { api: 'Fetch', clientId: 'worker-1', count: 1, firstAt: now - 90_000, ...ago(90) }
  const given = {
    asked: 'billing',
    groups: [group({ partition: { ...behind, start: 41n, lag: 59n, read: 0, trend: 'growing' } })],
    ...withTimeline(
      [refusal('OFFSET_OUT_OF_RANGE', error)],
      [worker([activity('resume', 'billing', [91, 40, 40]), ...fetches])],
    ),
  }
  expect(findCauses(facts(given)).map((cause) => cause.kind)).toEqual([kind])
  expect(describeAll(given)).toMatch(says)
  expect(describeAll(given)).not.toMatch(/deleted/)
})

test.each<[string, number[], number | null, boolean]>([
  ['the other group has committed what the fetch at the start got', [41, 100], 100, true],
  ['the other group has made the only fetch', [41], 60, true],
  ['nobody has fetched at the start', [100], null, true],
  ['either group may have fetched at the start', [41, 100], null, false],
  ["the other group's commit follows the fetch at the end", [41, 90], 100, false],
  ['both groups have fetched at the start', [41, 41], 100, false],
])(
  'two groups with one client ID resume before the start, and %s',
  (_, starts, commit, isCause) => {
    const clientId = 'rdkafka'
    const error = { api: 'Fetch', clientId, count: 2, firstAt: now - 9000, ...ago(9) }
    const commits = commit === null ? [] : [activity('commit', 'audit', [3, commit, commit])]
    const connections = [
      worker([activity('resume', 'billing', [10, 40, 40])], { clientId }),
      connection(clientId, {
        id: 2,
        activities: [activity('resume', 'audit', [10, 40, 40]), ...commits],
      }),
      ...starts.map((from, index) =>
        connection(clientId, {
          id: 3 + index,
          activities: [activity('fetch', '', [8, from, 100])],
        }),
      ),
    ]
    const given = {
      asked: 'billing',
      groups: [group({ partition: { ...behind, clientId, start: 41n, lag: 59n } })],
      ...withTimeline([refusal('OFFSET_OUT_OF_RANGE', error)], connections),
    }
    const kinds = findCauses(facts(given)).map(({ kind }) => kind)
    expect(kinds).toEqual(isCause ? ['offset-out-of-range'] : [])
    expect(describeAll(given)).not.toMatch(/continued at|hasn't fetched from the partition/)
  },
)

test('the warning about a reset only predicts a replay for an offset that moves back', () => {
  const partition = { committed: 10n, start: 60n, lag: 40n }
  const text = describeAll({ groups: [group({ ...empty, partition })] })
  expect(text).toContain('If it moves one back, records that the group has processed are')
})

test.each([
  ['reaches back to its start', 61, 'left the group three times'],
  ['begins later', 31, 'left the group at least three times'],
])("a crash loop's departures are counted in a history that %s", (_, seconds, says) => {
  const runs = [seconds, 21, 11]
  const events = runs.flatMap((at) => [event(at, 'joined'), event(at - 2, 'left')])
  const connections = [60, 30, 20, 10].map((at) =>
    worker([activity('resume', 'billing', [at, 40, 40]), activity('fetch', '', [at, 40, 100])], {
      closedAt: now - at * 1000 + 1000,
    }),
  )
  const groups = [group({ ...empty, more: { events } })]
  expect(describeAll({ groups, ...withTimeline([], connections) })).toContain(says)
})

/** Broker 1 took the group over some seconds ago. Broker 2 is paused. */
function takenOver(seconds: number, connections: object[], given: Group = {}): Partial<Facts> {
  const events = [event(600, 'joined'), event(seconds, 'taken-over')]
  return {
    groups: [group({ partition: behind, more: { events }, ...given })],
    brokers: [1, 2].map((id) => ({ id, isRunning: id === 1, fullDirectories: [] })),
    ...withTimeline([], [written, ...connections]),
  }
}

const heard = (first: number, last: number, more: object = {}) =>
  worker([activity('commit', 'billing', [300, 38, 38], [299, 39, 39], [298, 40, 40])], {
    memberships: [
      {
        group: 'billing',
        memberId: 'worker-1',
        topics: ['orders'],
        joinedAt: now - first * 1000,
        heardAt: now - last * 1000,
      },
    ],
    ...more,
  })
const closed = { closedAt: now - 120_000 }
const lookup = connection('worker-1', {
  activities: [activity('find-group', 'billing', [3, 0, 0])],
})

test.each<[string, Partial<Facts>, string[], RegExp]>([
  ["hasn't reached it", takenOver(90, []), [], /hasn't heard from worker-1 since/],
  [
    'is only known from its earlier term',
    takenOver(90, [heard(600, 120, closed)]),
    [],
    /^(?!.*disconnected).*hasn't heard from worker-1/s,
  ],
  [
    "hasn't had the time to reach it",
    takenOver(5, [heard(600, 120, closed)]),
    [],
    /^(?!.*(disconnected|heard))/s,
  ],
  [
    'has yet to rejoin it',
    takenOver(30, [heard(600, 120, closed)], { view: { state: 'PreparingRebalance' } }),
    ['rebalances'],
    /^(?!.*(disconnected|heard))/s,
  ],
  ['has just reached it', takenOver(90, [heard(2, 1)]), [], /^(?!.*(handler|heard))/s],
  [
    'is back on an old connection',
    takenOver(90, [heard(600, 1), lookup]),
    [],
    /^(?!.*(handler|heard))/s,
  ],
  [
    'has reached it and hangs',
    takenOver(90, [heard(85, 1)]),
    ['stuck'],
    /hasn't (committed|received)/,
  ],
  [
    'has reached it and is frozen',
    takenOver(90, [heard(85, 30)]),
    ['stuck'],
    /last heartbeat 30s ago/,
  ],
])(
  'after a coordinator has moved, a member that %s is blamed only for what is known',
  (_, given, kinds, says) => {
    const causes = findCauses(facts(given)).filter(({ group }) => group !== null)
    expect(causes.map(({ kind }) => kind)).toEqual(kinds)
    expect(describeAll(given)).toMatch(says)
  },
)

test.each([
  { history: 'that nobody has joined', hasNeverJoined: true, list: 'notes' },
  { history: 'whose members have left', hasNeverJoined: false, list: 'causes' },
] as const)(
  "without a broker's timeline, a group $history has no members in the $list",
  ({ hasNeverJoined, list }) => {
    const given = takenOver(90, [], { ...empty, more: { hasNeverJoined, events: [] } })
    expect(diagnose(facts(given))[list].map(({ text }) => text)).toContain(
      'Group billing has no active members.',
    )
  },
)
