/** Members of a streams group join, get tasks and leave. */
import { beforeAll, expect, test } from 'vitest'
import { loadGroupType } from '../../../src/broker/groups/load-group-type.ts'
import { statusCodes } from '../../../src/groups/streams/status.ts'
import { noTasks } from '../../../src/groups/streams/tasks.ts'
import { streamsDefaults } from '../harness.ts'
import {
  counting,
  durable,
  reporting,
  settle,
  stableThreads,
  stateIn,
  streamsHarness,
  streamsHeartbeat,
  Thread,
} from './streams-client.ts'
import { listed, tasks, topic, topology } from './topologies.ts'

beforeAll(() => loadGroupType('streams'))

const details = (thread: Thread) => thread.beat().statuses.map(({ detail }) => detail)

test('the first member gets all tasks, and later heartbeats write nothing', () => {
  const harness = streamsHarness()
  const a = new Thread(harness, 'a')
  expect(a.beat()).toMatchObject({ memberEpoch: 2, heartbeatIntervalMs: 5000, statuses: [] })
  expect([a.active, stateIn(harness)]).toEqual(['0:0 0:1 0:2', 'Stable'])
  expect(a.beat()).toMatchObject({ tasks: null, endpoints: null })
  expect(harness.kinds()).toEqual([
    'streamsTopology',
    'streamsMember',
    'streamsGroupEpoch',
    'streamsTarget',
    'streamsTargetEpoch',
    'streamsCurrent',
  ])
})

test('a group gets tasks when its sources and then its internal topics exist', () => {
  const harness = streamsHarness()
  const words = topology({
    0: { reads: ['lines'], writes: ['words'] },
    1: { rereads: ['words'], changelogs: ['counts'] },
  })
  const a = new Thread(harness, 'a', { topology: words })
  expect(details(a)).toEqual(['Source topics lines are missing.'])
  harness.topic('lines', 2)
  expect(a.beat().missingTopics).toEqual([topic('words:2'), topic('counts:2')])
  expect(details(a)).toEqual(['Internal topics are missing: counts, words'])
  expect([a.active, stateIn(harness)]).toEqual(['', 'NotReady'])
  harness.topic('words', 2)
  harness.topic('counts', 2)
  expect(details(a)).toEqual([])
  expect([a.active, stateIn(harness)]).toEqual(['0:0 0:1 1:0 1:1', 'Stable'])

  harness.topic('lines', 3)
  expect(a.beat().statuses).toMatchObject([{ code: statusCodes.incorrectlyPartitionedTopics }])
  expect([a.active, stateIn(harness)]).toEqual(['', 'NotReady'])
})

test('members that join within the initial delay share the first assignment', () => {
  const harness = streamsHarness({ initialRebalanceDelayMs: 3000, rackAwareTags: [] })
  const [a, b] = [new Thread(harness, 'a'), new Thread(harness, 'b')]
  const delayed = ['Assignment delayed due to the configured initial rebalance delay.']
  expect(details(a)).toEqual(delayed)
  harness.advance(2999)
  expect(details(b)).toEqual(delayed)
  expect([a.epoch, a.active, stateIn(harness)]).toEqual([1, '', 'Assigning'])
  harness.advance(1)
  expect(stateIn(harness)).toBe('Reconciling')
  expect([details(a), details(b), a.active, b.active]).toEqual([[], [], '0:0 0:2', '0:1'])
})

test('the initial delay ends when the group is empty again', () => {
  const harness = streamsHarness({ initialRebalanceDelayMs: 3000 })
  const a = new Thread(harness, 'a')
  a.beat()
  a.leave()
  expect([...harness.timers.keys()]).toEqual([])
})

test('a second assignment waits for the assignment interval', () => {
  const harness = streamsHarness({ assignmentIntervalMs: 1000 })
  stableThreads(harness, 'a')
  const b = new Thread(harness, 'b')
  expect(details(b)).toEqual(['Assignment delayed due to the configured assignment interval.'])
  harness.advance(1000)
  expect([details(b), stateIn(harness)]).toEqual([[], 'Reconciling'])
})

test('a task moves only after its owner has reported that it gave it up', () => {
  const harness = streamsHarness()
  const a = stableThreads(harness, 'a')[0]!
  const b = new Thread(harness, 'b')
  b.beat()
  a.beat()
  const written = harness.records.length
  b.beat()
  expect(harness.records.length, 'a member that only waits writes nothing').toBe(written)
  expect([a.active, a.epoch, b.active]).toEqual(['0:0 0:1', 2, ''])
  a.beat()
  b.beat()
  expect([a.epoch, b.active, stateIn(harness)]).toEqual([3, '0:2', 'Stable'])
  expect(harness.history.at(-1)).toMatchObject({
    kind: 'assigned',
    generation: 3,
    partitions: new Map(Object.entries({ a: 2, b: 1 })),
    shares: new Map([
      ['a', [{ topic: 't', partitions: [0, 1] }]],
      ['b', [{ topic: 't', partitions: [2] }]],
    ]),
  })
})

test('a member whose response was lost gets its tasks with the next one', () => {
  const harness = streamsHarness()
  const [a, b] = stableThreads(harness, 'a', 'b') as [Thread, Thread]
  b.leave()
  streamsHeartbeat(harness, { memberId: 'a', memberEpoch: a.epoch })
  a.beat()
  expect(a.active).toBe('0:0 0:1 0:2')
})

test('tasks are resent only after the next assignment if one is due', () => {
  const harness = streamsHarness({ assignmentIntervalMs: 1000 })
  const a = stableThreads(harness, 'a')[0]!
  const beat = (fields = {}) =>
    streamsHeartbeat(harness, { memberId: 'a', memberEpoch: a.epoch, ...fields }).accepted!
  // Another rack raises the group epoch, and leaves the tasks as they are.
  harness.advance(1000)
  a.beat({ rackId: 'one' })
  expect(beat({ rackId: 'two', ...reporting(noTasks) }).tasks).toBeNull()
  harness.advance(1000)
  expect(beat().tasks).not.toBeNull()
})

test('a member that rejoins with the current endpoint epoch gets no endpoints', () => {
  const harness = streamsHarness()
  expect(new Thread(harness, 'a').beat({ endpointEpoch: -1 }).endpoints).toEqual([])
  expect(new Thread(harness, 'a').beat({ endpointEpoch: 0 }).endpoints).toBeNull()
})

test('a member that keeps a task beyond its rebalance timeout is removed, also after a load', () => {
  const harness = streamsHarness()
  const a = stableThreads(harness, 'a')[0]!
  const b = new Thread(harness, 'b')
  b.beat()
  a.beat()
  harness.failover()
  harness.advance(30_000)
  b.beat()
  expect(b.active).toBe('0:0 0:1 0:2')
  expect(harness.history.filter(({ kind }) => kind !== 'assigned')).toMatchObject([
    { kind: 'joined' },
    { kind: 'joined' },
    { kind: 'taken-over' },
    { kind: 'timed-out', member: { memberId: 'a' }, reason: expect.stringContaining('give up') },
  ])
})

test('members are removed when their session ends or their program has ended', () => {
  const harness = streamsHarness()
  stableThreads(harness, 'a', 'b')
  harness.play({ kind: 'disconnected', memberId: 'a' })
  harness.advance(44_999)
  expect([...harness.group.streams!.members.keys()]).toEqual(['b'])
  harness.advance(1)
  expect([stateIn(harness), harness.group.streams!.holders.size]).toEqual(['Empty', 0])
})

test('a change of the standby replicas starts an assignment, with copies in other processes', () => {
  const harness = streamsHarness()
  const threads = ['a', 'a', 'b'].map(
    (processId, index) => new Thread(harness, `m${index}`, { processId }),
  )
  settle(harness, threads)
  harness.config = {
    ...harness.config,
    streams: () => ({ ...streamsDefaults, standbyReplicas: 2 }),
  }
  settle(harness, threads)
  const [a1, a2, b] = threads as [Thread, Thread, Thread]
  expect(listed(b.tasks.standby).split(' ')).toEqual([a1.active, a2.active].sort())
  expect(listed(a1.tasks.standby) + listed(a2.tasks.standby)).toBe(b.active)
  expect(durable(harness.replayed())).toEqual(durable(harness.group))
})

test('a member reports a task of a topic that was created again with fewer partitions', () => {
  const harness = streamsHarness()
  const a = new Thread(harness, 'a', { topology: topology({ 0: { reads: ['t'] } }) })
  a.beat()
  harness.topic('t', 1, 'AAAAAAAAAAAAAAAAAAAABA')
  settle(harness, [a])
  expect(a.active).toBe('0:0')
})

test('a member with an older topology may join and is told so', () => {
  const harness = streamsHarness()
  new Thread(harness, 'new', { topology: { ...counting, epoch: 2 } }).beat()
  const old = new Thread(harness, 'old', { topology: topology({ 0: { reads: ['u'] } }, 1) })
  const stale = ["The member's topology epoch 1 is behind the group's topology epoch 2."]
  expect([details(old), details(old)]).toEqual([stale, stale])
  expect(harness.group.streams!.topology).toEqual({ ...counting, epoch: 2 })
})

test('all members are told of the first request to shut down, until the group is empty', () => {
  const harness = streamsHarness()
  const [a, b] = stableThreads(harness, 'a', 'b') as [Thread, Thread]
  a.leave({ shutdownApplication: true })
  expect(b.beat({ shutdownApplication: true }).statuses).toEqual([
    { code: statusCodes.shutdownApplication, detail: expect.stringContaining('member a enc') },
  ])
  b.leave()
  expect(details(new Thread(harness, 'c'))).toEqual([])
})

test('members learn which endpoint has which partitions, and only when that has changed', () => {
  const harness = streamsHarness({ standbyReplicas: 1 })
  const both = topology({ 0: { reads: ['t', 'u'], changelogs: ['log'] } })
  const [one, two] = [1, 2].map((port) => ({ host: 'h', port }))
  const threads = [one!, one!, two!].map(
    (endpoint, index) =>
      new Thread(harness, `m${index}`, { topology: both, endpoint, processId: `${endpoint.port}` }),
  )
  for (const thread of threads) thread.beat()
  settle(harness, threads)
  const { endpoints, endpointEpoch } = threads[0]!.beat({ endpointEpoch: -1 })
  expect(threads.map(({ active }) => active)).toEqual(['0:0', '0:2', '0:1'])
  // Topic u has no partition 2.
  const ofOne = [
    { topic: 't', partitions: [0, 2] },
    { topic: 'u', partitions: [0] },
  ]
  const ofTwo = ['t', 'u'].map((topic) => ({ topic, partitions: [1] }))
  expect(endpoints).toEqual([
    { userEndpoint: one, activePartitions: ofOne, standbyPartitions: ofTwo },
    { userEndpoint: two, activePartitions: ofTwo, standbyPartitions: ofOne },
  ])
  expect(threads[0]!.beat({ endpointEpoch }).endpoints).toBeNull()
  threads[2]!.leave()
  expect(threads[0]!.beat({ endpointEpoch }).endpoints).toMatchObject([{ userEndpoint: one }])
})

test('a new coordinator goes on without a rebalance', () => {
  const harness = streamsHarness({ initialRebalanceDelayMs: 3000 })
  const a = new Thread(harness, 'a')
  a.beat()
  harness.advance(3000)
  a.beat()
  const written = harness.records.length
  harness.failover()
  expect(stateIn(harness)).toBe('Stable')
  expect(a.beat()).toMatchObject({ memberEpoch: 2, tasks: null, statuses: [] })
  expect(harness.records.length).toBe(written)
})

test('a group is described with its topology and the current and target tasks', () => {
  const harness = streamsHarness()
  const tags = ['zone', 'rack'].map((key) => ({ key, value: '1' }))
  new Thread(harness, 'b', { tags }).beat()
  new Thread(harness, 'a').beat()
  harness.failover()
  const only = (...partitions: number[]) => ({ activeTasks: [{ subtopologyId: '0', partitions }] })
  expect(harness.request({ kind: 'streams-describe' }).outcome.described).toMatchObject({
    state: 'Reconciling',
    epoch: 3,
    targetEpoch: 3,
    topology: { subtopologies: [{ sourceTopics: ['t'], stateChangelogTopics: [topic('log:3')] }] },
    members: [
      { memberId: 'a', assignment: { activeTasks: [] }, targetAssignment: only(2) },
      { memberId: 'b', assignment: only(0, 1, 2), clientTags: tags.toReversed() },
    ],
  })
  harness.deleteTopic('t')
  const { topology: open } = harness.request({ kind: 'streams-describe' }).outcome.described!
  expect(open!.subtopologies[0]!.stateChangelogTopics).toEqual([topic('log')])
})

test('a fenced member joins again with its id and gets its tasks back', () => {
  const harness = streamsHarness()
  const a = stableThreads(harness, 'a')[0]!
  const request = { memberId: 'a', memberEpoch: 7, ...reporting(tasks({ active: '0:0' })) }
  expect(streamsHeartbeat(harness, request).error).toBe('FENCED_MEMBER_EPOCH')
  expect(harness.history.at(-1)).toMatchObject({ kind: 'fenced' })
  Object.assign(a, { epoch: 0, tasks: noTasks })
  a.beat()
  expect([a.epoch, a.active]).toEqual([2, '0:0 0:1 0:2'])
})

test('10,000 members share 1,000 tasks and their standbys', () => {
  const harness = streamsHarness({ initialRebalanceDelayMs: 3000, standbyReplicas: 1 })
  harness.topic('t', 1000)
  harness.topic('log', 1000)
  const threads = Array.from({ length: 10_000 }, (_, index) => new Thread(harness, `m${index}`))
  for (const thread of threads) thread.beat()
  harness.advance(3000)
  settle(harness, threads)
  const owners = (role: 'active' | 'standby') => threads.filter(({ tasks }) => tasks[role].size > 0)
  expect(new Set(owners('active').map(({ active }) => active)).size).toBe(1000)
  expect([owners('active').length, owners('standby').length]).toEqual([1000, 1000])
})

test('a member that joins an emptied group does not wait for the assignment interval', () => {
  const harness = streamsHarness({ assignmentIntervalMs: 1000 })
  const [first, second] = [new Thread(harness, 'a'), new Thread(harness, 'b')]
  first.beat()
  first.leave()
  const { epoch, targetEpoch } = harness.replayed().streams!
  expect(second.beat().statuses).toEqual([])
  expect(second.active).toBe(first.active)
  expect(targetEpoch).toBe(epoch)
})
