import { expect, test } from 'vitest'
import type { ConsumerHeartbeatEvent } from '../../../src/groups/events.ts'
import { commit, committed } from '../classic-requests.ts'
import { defaults, GroupHarness, topicId } from '../harness.ts'
import {
  ConsumerClient,
  describe,
  heartbeat,
  heartbeatUntilStable,
  held,
  join,
  partitions,
} from './consumer-client.ts'

test('the first member gets all partitions', () => {
  const harness = new GroupHarness()
  const outcome = join(harness, 'm')
  expect(outcome).toMatchObject({
    error: 'NONE',
    memberId: 'm',
    memberEpoch: 2,
    heartbeatIntervalMs: 5000,
  })
  expect(held(outcome)).toEqual({ t: [0, 1, 2] })
  expect(harness.kinds()).toEqual(['member', 'groupEpoch', 'target', 'targetEpoch', 'current'])
  const [member, groupEpoch, target, targetEpoch, current] = harness.records.map(
    ({ value }) => value,
  )
  expect(member).toEqual({
    instanceId: null,
    rackId: null,
    clientId: 'c',
    clientHost: '/127.0.0.1',
    subscribedTopicNames: ['t'],
    subscribedTopicRegex: '',
    rebalanceTimeoutMs: 60_000,
    serverAssignor: null,
    classicMemberMetadata: null,
  })
  expect(groupEpoch).toMatchObject({ epoch: 2, metadataHash: expect.any(BigInt) })
  expect(target).toEqual({ topicPartitions: [{ topicId: topicId('t'), partitions: [0, 1, 2] }] })
  expect(targetEpoch).toEqual({ assignmentEpoch: 2, assignmentTimestamp: 1_000_000n })
  expect(current).toEqual({
    memberEpoch: 2,
    previousMemberEpoch: 0,
    state: 0,
    assignedPartitions: [
      { topicId: topicId('t'), partitions: [0, 1, 2], assignmentEpochs: [2, 2, 2] },
    ],
    partitionsPendingRevocation: [],
  })
  expect(describe(harness)).toMatchObject({
    state: 'Stable',
    epoch: 2,
    targetEpoch: 2,
    assignor: 'uniform',
    members: [
      {
        memberId: 'm',
        memberEpoch: 2,
        assigned: [{ topicName: 't', partitions: [0, 1, 2] }],
        isClassic: false,
      },
    ],
  })
})

test('a heartbeat without changes writes no records and returns no assignment', () => {
  const harness = new GroupHarness()
  join(harness, 'm')
  const before = harness.records.length
  expect(heartbeat(harness, { memberEpoch: 2 })).toMatchObject({ memberEpoch: 2, assignment: null })
  expect(harness.records.length).toBe(before)
  const full = { rebalanceTimeoutMs: 60_000, topicNames: ['t'], reported: partitions({ t: [0] }) }
  expect(held(heartbeat(harness, { memberEpoch: 2, ...full }))).toEqual({ t: [0, 1, 2] })
})

test('the last member that leaves is deleted with three tombstones, and both epochs are raised', () => {
  const harness = new GroupHarness()
  join(harness, 'm')
  const before = harness.records.length
  expect(heartbeat(harness, { memberEpoch: -1 })).toMatchObject({ error: 'NONE', memberEpoch: -1 })
  expect(harness.kinds().slice(before)).toEqual([
    'current deleted',
    'target deleted',
    'member deleted',
    'groupEpoch',
    'targetEpoch',
  ])
  expect(harness.records.slice(-2).map(({ value }) => value)).toEqual([
    { epoch: 3, metadataHash: 0n },
    { assignmentEpoch: 3, assignmentTimestamp: 0n },
  ])
  expect(describe(harness)).toMatchObject({ state: 'Empty', assignor: 'uniform', members: [] })
})

test('a new member gets a partition only after the owner has revoked it', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  const b = new ConsumerClient(harness, 'b').join()
  expect(b.held).toEqual({})
  expect(describe(harness).state).toBe('Reconciling')
  // The first member must revoke two of its three partitions and has not reported that yet.
  a.heartbeat()
  const kept = a.held.t!.length
  expect(kept).toBeLessThan(3)
  b.heartbeat()
  expect(b.held).toEqual({})
  a.heartbeat()
  expect(a.epoch).toBe(3)
  b.heartbeat()
  expect(kept + b.held.t!.length).toBe(3)
  expect(describe(harness).state).toBe('Stable')
})

test('the partitions of a member that leaves go to the others', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  const b = new ConsumerClient(harness, 'b').join()
  heartbeatUntilStable(harness, a, b)
  b.leave()
  heartbeatUntilStable(harness, a)
  expect(a.held).toEqual({ t: [0, 1, 2] })
})

test.each<{ given: Partial<ConsumerHeartbeatEvent>; message: string }>([
  { given: { memberId: '' }, message: "MemberId can't be empty." },
  { given: { memberId: '', apiVersion: 0, memberEpoch: 1 }, message: "MemberId can't be empty." },
  { given: { instanceId: '' }, message: "InstanceId can't be empty." },
  { given: { rackId: ' ' }, message: "RackId can't be empty." },
  {
    given: { rebalanceTimeoutMs: -1 },
    message: 'RebalanceTimeoutMs must be provided in first request.',
  },
  { given: { reported: null }, message: 'TopicPartitions must be empty when (re-)joining.' },
  {
    given: { reported: partitions({ t: [0] }) },
    message: 'TopicPartitions must be empty when (re-)joining.',
  },
  {
    given: { topicNames: null },
    message:
      'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
  },
  { given: { memberEpoch: -3 }, message: 'MemberEpoch is invalid.' },
  { given: { memberEpoch: -2 }, message: "InstanceId can't be null." },
])('INVALID_REQUEST: $message', ({ given, message }) => {
  const harness = new GroupHarness()
  expect(join(harness, 'm', given)).toMatchObject({ error: 'INVALID_REQUEST', message })
  expect(harness.records).toEqual([])
})

test('a heartbeat with an empty group id is invalid', () => {
  expect(join(new GroupHarness({}, ''), 'm')).toMatchObject({
    error: 'INVALID_REQUEST',
    message: "GroupId can't be empty.",
  })
})

test('in version 0, the coordinator generates the member id', () => {
  const outcome = join(new GroupHarness(), '', { apiVersion: 0 })
  expect(outcome).toMatchObject({ error: 'NONE', memberId: 'made-by-the-server' })
})

test('the members vote for the assignor, and unknown assignors are refused', () => {
  const harness = new GroupHarness()
  expect(join(harness, 'm', { serverAssignor: 'sticky' })).toMatchObject({
    error: 'UNSUPPORTED_ASSIGNOR',
    message: 'ServerAssignor sticky is not supported. Supported assignors: uniform, range.',
  })
  join(harness, 'm', { serverAssignor: 'range' })
  expect(describe(harness).assignor).toBe('range')
})

test.each([
  ['uniform', 0],
  ['range', 1],
])(
  'a member that starts to prefer the assignor %s raises the epoch by %i',
  (serverAssignor, step) => {
    const harness = new GroupHarness()
    const { memberEpoch } = join(harness, 'm')
    harness.advance(10_000)
    expect(heartbeat(harness, { memberEpoch, serverAssignor }).memberEpoch).toBe(memberEpoch + step)
  },
)

test('heartbeats with an unknown group, member or epoch fail', () => {
  const harness = new GroupHarness()
  expect(heartbeat(harness, { memberEpoch: 5 })).toMatchObject({
    error: 'GROUP_ID_NOT_FOUND',
    message: 'Consumer group g not found.',
  })
  join(harness, 'm')
  expect(heartbeat(harness, { memberId: 'x', memberEpoch: 5 })).toMatchObject({
    error: 'UNKNOWN_MEMBER_ID',
    message: 'Member x is not a member of group g.',
  })
  expect(heartbeat(harness, { memberEpoch: 9 })).toMatchObject({
    error: 'FENCED_MEMBER_EPOCH',
    message:
      'The consumer group member has a greater member epoch (9) than the one known by the ' +
      'group coordinator (2). The member must abandon all its partitions and rejoin.',
  })
  expect(heartbeat(harness, { memberEpoch: 1 }).error).toBe('FENCED_MEMBER_EPOCH')
  // The history has the reason.
  const member = { memberId: 'm', instanceId: null, clientId: 'c', clientHost: '/127.0.0.1' }
  expect(harness.history.filter(({ kind }) => kind === 'fenced')).toEqual([
    { kind: 'fenced', member, reason: 'it sent epoch 9, but its epoch is 2' },
    { kind: 'fenced', member, reason: 'it sent epoch 1, but its epoch is 2' },
  ])
})

test('a member that missed a response can use its previous epoch if it reports no other partitions', () => {
  const harness = new GroupHarness()
  join(harness, 'm')
  heartbeat(harness, { memberEpoch: 2, topicNames: ['t', 'u'] })
  const late = { memberEpoch: 2, reported: partitions({ t: [0] }) }
  expect(heartbeat(harness, late)).toMatchObject({ error: 'NONE', memberEpoch: 3 })
  const tooMuch = { memberEpoch: 2, reported: partitions({ none: [0] }) }
  expect(heartbeat(harness, tooMuch).error).toBe('FENCED_MEMBER_EPOCH')
})

test('a fenced member can rejoin with its member id', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  const b = new ConsumerClient(harness, 'b').join()
  heartbeatUntilStable(harness, a, b)
  b.join()
  heartbeatUntilStable(harness, a, b)
  expect([...a.held.t!, ...b.held.t!].sort()).toEqual([0, 1, 2])
})

test('a member that sends no heartbeats is removed after its session timeout', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  new ConsumerClient(harness, 'b').join()
  for (let i = 0; i < 9; i++) {
    harness.advance(5000)
    a.heartbeat()
  }
  expect(describe(harness).members.map(({ memberId }) => memberId)).toEqual(['a'])
  heartbeatUntilStable(harness, a)
  expect(a.held).toEqual({ t: [0, 1, 2] })
})

test('a member that does not revoke partitions within its rebalance timeout is removed', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join({ rebalanceTimeoutMs: 20_000 })
  const b = new ConsumerClient(harness, 'b').join()
  a.heartbeat()
  for (let i = 0; i < 4; i++) {
    harness.advance(5000)
    // The member sends heartbeats but still reports all partitions.
    if (i < 3) heartbeat(harness, { memberId: 'a', memberEpoch: a.epoch })
    b.heartbeat()
  }
  expect(describe(harness).members.map(({ memberId }) => memberId)).toEqual(['b'])
})

test('a static member can rejoin a full group', () => {
  const harness = new GroupHarness({ groupConsumerMaxSize: 1 })
  join(harness, 'a', { instanceId: 'i' })
  heartbeat(harness, { memberId: 'a', memberEpoch: -2, instanceId: 'i' })
  expect(join(harness, 'b', { instanceId: 'i' })).toMatchObject({ error: 'NONE' })
})

test('a full group refuses new members', () => {
  const harness = new GroupHarness({ groupConsumerMaxSize: 1 })
  join(harness, 'a')
  expect(join(harness, 'b')).toMatchObject({
    error: 'GROUP_MAX_SIZE_REACHED',
    message: 'The consumer group has reached its maximum capacity of 1 members.',
  })
  expect(join(harness, 'a').error).toBe('NONE')
})

test('members learn of new partitions, new topics and deleted topics with their next heartbeat', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join({ topicNames: ['t', 'later'] })
  harness.topic('t', 4)
  a.heartbeat()
  expect(a.held).toEqual({ t: [0, 1, 2, 3] })
  harness.topic('later', 1)
  a.heartbeat()
  expect(a.held).toEqual({ t: [0, 1, 2, 3], later: [0] })
  harness.topics.delete('t')
  harness.topicsVersion++
  a.heartbeat().heartbeat()
  expect(a.held).toEqual({ later: [0] })
  harness.topic('unrelated', 1)
  const { epoch } = a
  expect(a.heartbeat().epoch).toBe(epoch)
})

test('at most one assignment is computed in each assignment interval', () => {
  const harness = new GroupHarness({
    consumer: () => ({
      sessionTimeoutMs: 45_000,
      heartbeatIntervalMs: 5000,
      assignmentIntervalMs: 1000,
    }),
  })
  const a = new ConsumerClient(harness, 'a').join()
  const b = new ConsumerClient(harness, 'b').join()
  expect(describe(harness)).toMatchObject({ state: 'Assigning', epoch: 3, targetEpoch: 2 })
  expect([b.epoch, b.held]).toEqual([2, {}])
  harness.advance(1000)
  heartbeatUntilStable(harness, a, b)
  expect(describe(harness)).toMatchObject({ epoch: 3, targetEpoch: 3 })
})

test('a subscription by regular expression follows created and deleted topics', () => {
  const harness = new GroupHarness()
  harness.topic('logs-a', 1)
  const a = new ConsumerClient(harness, 'a').join({ topicNames: null, regex: 'logs-.*' })
  expect(a.held).toEqual({})
  a.heartbeat()
  expect(a.held).toEqual({ 'logs-a': [0] })
  const regex = harness.records.find(({ kind }) => kind === 'regex')!
  expect(regex.value).toEqual({ topics: ['logs-a'], version: 77n, timestamp: 1_000_000n })
  harness.topic('logs-b', 2)
  harness.topic('xlogs-c', 2)
  a.heartbeat()
  expect(a.held).toEqual({ 'logs-a': [0], 'logs-b': [0, 1] })
  a.heartbeat({ regex: 't|u' })
  a.heartbeat()
  expect(a.held).toEqual({ t: [0, 1, 2], u: [0, 1] })
  expect(harness.group.consumer!.regexes.has('logs-.*')).toBe(false)
  a.leave()
  expect(harness.group.consumer!.regexes.size).toBe(0)
})

test('a member that joins with a new regular expression is asked back at once', () => {
  const harness = new GroupHarness()
  const byRegex = { topicNames: null, regex: 't' }
  const first = { memberEpoch: 1, assignment: [], heartbeatIntervalMs: 100 }
  expect(join(harness, 'a', byRegex)).toMatchObject(first)
  expect(join(harness, 'a', byRegex)).toMatchObject({ memberEpoch: 2, heartbeatIntervalMs: 5000 })
  expect(join(harness, 'b', byRegex)).toMatchObject({ memberEpoch: 3, heartbeatIntervalMs: 5000 })
})

test('a new topic reaches a member although another one left right after its creation', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join({ topicNames: null, regex: 'logs-.*' })
  const b = new ConsumerClient(harness, 'b').join({ topicNames: ['t'] })
  harness.topic('logs-a', 1)
  b.leave()
  a.heartbeat()
  expect(a.held).toEqual({ 'logs-a': [0] })
})

test('an invalid regular expression is refused', () => {
  const harness = new GroupHarness()
  expect(join(harness, 'm', { regex: 'a(b' })).toMatchObject({
    error: 'INVALID_REGULAR_EXPRESSION',
    message: 'SubscribedTopicRegex `a(b` is not a valid regular expression: missing closing ).',
  })
})

test('a member must revoke an unsubscribed topic at once', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join({ topicNames: ['t', 'u'] })
  expect(a.held).toEqual({ t: [0, 1, 2], u: [0, 1] })
  a.heartbeat({ topicNames: ['u'] })
  expect(a.held).toEqual({ u: [0, 1] })
  heartbeatUntilStable(harness, a)
})

const staticJoin = { instanceId: 'i' }

test('a member that unsubscribes topics one by one keeps its epoch until there is a new assignment', () => {
  const consumer = () => ({ ...defaults.consumer('g'), assignmentIntervalMs: 60_000 })
  const harness = new GroupHarness({ consumer })
  const { memberEpoch } = join(harness, 'm', { topicNames: ['t', 'u'] })
  const t = partitions({ t: [0, 1, 2] })
  const both = partitions({ t: [0, 1, 2], u: [0, 1] })
  const beat = (given: object) => heartbeat(harness, { memberEpoch, ...given }).memberEpoch
  expect(beat({ topicNames: ['t'], reported: both })).toBe(memberEpoch)
  expect(beat({ topicNames: [], reported: t })).toBe(memberEpoch)
  expect(describe(harness).targetEpoch).toBe(memberEpoch)
  harness.advance(40_000)
  expect(beat({ reported: new Map() })).toBe(memberEpoch)
  harness.advance(20_000)
  expect(beat({})).toBe(memberEpoch + 2)
})

test('a static member that leaves temporarily keeps its partitions', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  const b = new ConsumerClient(harness, 'b').join(staticJoin)
  heartbeatUntilStable(harness, a, b)
  const { epoch } = describe(harness)
  const mine = b.held
  heartbeat(harness, { memberId: 'b', memberEpoch: -2, instanceId: 'i' })
  expect(describe(harness).epoch).toBe(epoch)
  const again = new ConsumerClient(harness, 'b2').join(staticJoin)
  expect([again.held, again.epoch]).toEqual([mine, epoch])
  expect(describe(harness)).toMatchObject({ epoch, state: 'Stable' })
  expect(harness.replayed().consumer!.staticMembers.get('i')).toBe('b2')
})

test('an instance id in use is refused to others, and the former member of a released one is fenced', () => {
  const harness = new GroupHarness()
  new ConsumerClient(harness, 'b').join(staticJoin)
  expect(join(harness, 'x', staticJoin)).toMatchObject({
    error: 'UNRELEASED_INSTANCE_ID',
    message:
      'Static member x with instance id i cannot join the group because the instance id is ' +
      'owned by b member.',
  })
  heartbeat(harness, { memberId: 'b', memberEpoch: -2, instanceId: 'i' })
  join(harness, 'x', staticJoin)
  expect(heartbeat(harness, { memberId: 'b', memberEpoch: 2, instanceId: 'i' }).error).toBe(
    'FENCED_INSTANCE_ID',
  )
  expect(heartbeat(harness, { memberId: 'b', memberEpoch: 2, instanceId: 'j' }).error).toBe(
    'UNKNOWN_MEMBER_ID',
  )
})

test('a static member that does not rejoin is removed after its session timeout', () => {
  const harness = new GroupHarness()
  new ConsumerClient(harness, 'b').join(staticJoin)
  heartbeat(harness, { memberId: 'b', memberEpoch: -2, instanceId: 'i' })
  harness.advance(45_000)
  expect(describe(harness).state).toBe('Empty')
})

test('a new coordinator keeps the epochs and assignments and restarts the sessions', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  const b = new ConsumerClient(harness, 'b').join()
  a.heartbeat()
  const before = describe(harness)
  harness.failover()
  expect(describe(harness)).toEqual(before)
  harness.advance(44_999)
  heartbeatUntilStable(harness, a, b)
  expect([...a.held.t!, ...b.held.t!].sort()).toEqual([0, 1, 2])
})

test('a commit needs a member that has owned the partitions since the epoch of the request', () => {
  const harness = new GroupHarness()
  const a = new ConsumerClient(harness, 'a').join()
  const by = (memberId: string, generation: number, partition = 0) =>
    commit(harness, 5, { memberId, generation, partition })
  expect(by('a', 2)).toBe('NONE')
  expect(by('a', 3)).toBe('STALE_MEMBER_EPOCH')
  expect(by('x', 2)).toBe('UNKNOWN_MEMBER_ID')
  expect(commit(harness, 5)).toBe('UNKNOWN_MEMBER_ID')
  expect(commit(harness, 5, { memberId: 'a', generation: 2, apiVersion: 8 })).toBe(
    'UNSUPPORTED_VERSION',
  )
  const b = new ConsumerClient(harness, 'b').join()
  heartbeatUntilStable(harness, a, b)
  // With epoch 2, the member can commit partitions that it has owned since then, but no revoked
  // ones.
  expect(by('a', 2, a.held.t![0])).toBe('NONE')
  expect(by('a', 2, b.held.t![0])).toBe('STALE_MEMBER_EPOCH')
  expect(by('b', 2, b.held.t![0])).toBe('STALE_MEMBER_EPOCH')
  expect(committed(harness)).toBe(5)
})

test('OffsetFetch of a member needs its current epoch', () => {
  const harness = new GroupHarness()
  join(harness, 'm')
  const fetch = (memberId: string | null, memberEpoch: number) =>
    harness.request({
      kind: 'fetch-offsets',
      memberId,
      memberEpoch,
      topics: [{ topic: { name: 't' }, partitions: [0] }],
      byId: false,
      requireStable: true,
    }).outcome.error
  expect([fetch('m', 2), fetch('m', 1), fetch('x', 2), fetch(null, -1)]).toEqual([
    'NONE',
    'STALE_MEMBER_EPOCH',
    'UNKNOWN_MEMBER_ID',
    'NONE',
  ])
})

test('DeleteGroups deletes all records of a group, but only if it has no members', () => {
  const harness = new GroupHarness()
  const remove = () => harness.request({ kind: 'delete-group' }).outcome.error
  const a = new ConsumerClient(harness, 'a').join()
  commit(harness, 1, { memberId: 'a', generation: a.epoch })
  expect(remove()).toBe('NON_EMPTY_GROUP')
  a.leave()
  expect(remove()).toBe('NONE')
  expect(describe(harness)).toMatchObject({
    error: 'GROUP_ID_NOT_FOUND',
    message: 'Group g not found.',
  })
  const { consumer, classic, offsets } = harness.replayed()
  expect([consumer, classic, offsets.size]).toEqual([null, null, 0])
})

test('DescribeGroups is for classic groups, ConsumerGroupDescribe for consumer groups', () => {
  const harness = new GroupHarness()
  join(harness, 'm')
  expect(harness.request({ kind: 'describe-classic' }).outcome).toMatchObject({
    error: 'GROUP_ID_NOT_FOUND',
    message: 'Group g is not a classic group.',
    state: 'Dead',
  })
  const other = new GroupHarness()
  commit(other, 1)
  expect(describe(other).message).toBe('Group g is not a consumer group.')
})

test('a simple group that becomes a consumer group keeps its offsets', () => {
  const harness = new GroupHarness()
  commit(harness, 3)
  join(harness, 'm')
  expect(describe(harness).state).toBe('Stable')
  expect(committed(harness)).toBe(3)
  expect(harness.replayed().classic).toBeNull()
})

test('a member that joins after the clock was set back gets partitions, also after a failover', () => {
  const harness = new GroupHarness({
    consumer: () => ({
      sessionTimeoutMs: 45_000,
      heartbeatIntervalMs: 5000,
      assignmentIntervalMs: 1000,
    }),
  })
  new ConsumerClient(harness, 'a').join()
  harness.now -= 600_000
  harness.failover()
  new ConsumerClient(harness, 'b').join()
  expect(describe(harness)).toMatchObject({ epoch: 3, targetEpoch: 3 })
})

test('a member that rejoins with another instance ID releases its former one', () => {
  const harness = new GroupHarness()
  join(harness, 'a', { instanceId: 'old' })
  join(harness, 'a', { instanceId: 'new' })
  expect([...harness.replayed().consumer!.staticMembers]).toEqual([['new', 'a']])
  expect(join(harness, 'b', { instanceId: 'old' }).error).toBe('NONE')
})
