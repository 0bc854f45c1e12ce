import { expect, test } from 'vitest'
import type { ErrorName } from '../../src/protocol/errors.ts'
import {
  assignment,
  describe,
  heartbeat,
  join,
  joinWithId,
  leave,
  stableGroup,
  subscription,
  sync,
} from './classic-requests.ts'
import { GroupHarness } from './harness.ts'

const settled = { groupInitialRebalanceDelayMs: 3000 }

test('the first member gets an id, waits for the initial delay and becomes the leader', () => {
  const harness = new GroupHarness(settled)
  const { memberId, joined } = joinWithId(harness)
  expect(memberId).toBe('c-u1')
  expect(joined.isAnswered).toBe(false)
  harness.advance(2999)
  expect(joined.isAnswered).toBe(false)
  harness.advance(1)
  const { members, ...rest } = joined.outcome
  expect(rest).toEqual({
    error: 'NONE',
    memberId,
    generation: 1,
    protocolType: 'consumer',
    protocolName: 'range',
    leader: memberId,
    skipAssignment: false,
  })
  expect(members.map((each) => each.memberId)).toEqual([memberId])
  const assignments = [{ memberId, assignment: assignment('t', 0, 1, 2) }]
  const synced = sync(harness, memberId, 1, { assignments })
  expect(synced.outcome.error).toBe('NONE')
  expect(Buffer.from(synced.outcome.assignment)).toEqual(assignment('t', 0, 1, 2))
  expect(describe(harness)).toMatchObject({ state: 'Stable', protocol: 'range' })
})

test('a group writes a record when it is created, when it is stable and when it is empty', () => {
  const harness = new GroupHarness()
  const { memberId } = joinWithId(harness)
  harness.advance(0)
  harness.advance(20)
  sync(harness, memberId, 1, { assignments: [{ memberId, assignment: assignment('t', 0) }] })
  harness.advance(500)
  expect(leave(harness, { memberId })).toMatchObject({ error: 'NONE' })
  const values = harness.records.map(({ value }) => value as Record<string, unknown>)
  expect(values).toMatchObject([
    { protocolType: '', generation: 0, protocol: null, leader: null, members: [] },
    {
      protocolType: 'consumer',
      generation: 1,
      protocol: 'range',
      leader: memberId,
      members: [
        {
          memberId,
          groupInstanceId: null,
          clientId: 'c',
          clientHost: '/127.0.0.1',
          rebalanceTimeout: 60_000,
          sessionTimeout: 10_000,
        },
      ],
    },
    { protocolType: 'consumer', generation: 2, protocol: null, leader: null, members: [] },
  ])
  // The timestamp is that of the last change of state, not of the write.
  expect(values.map((each) => each.currentStateTimestamp)).toEqual([
    1_000_000n,
    1_000_000n,
    1_000_520n,
  ])
  expect(describe(harness)).toMatchObject({
    state: 'Empty',
    protocolType: 'consumer',
    protocol: '',
  })
})

test('new members extend the initial rebalance delay, up to the rebalance timeout', () => {
  const harness = new GroupHarness(settled)
  const first = join(harness, { apiVersion: 3, rebalanceTimeoutMs: 7000 })
  harness.advance(2000)
  const second = join(harness, { apiVersion: 3, rebalanceTimeoutMs: 7000 })
  harness.advance(1000)
  expect(first.isAnswered).toBe(false)
  harness.advance(2000)
  join(harness, { apiVersion: 3, rebalanceTimeoutMs: 7000 })
  harness.advance(1000)
  expect(second.isAnswered).toBe(false)
  join(harness, { apiVersion: 3, rebalanceTimeoutMs: 7000 })
  harness.advance(1000)
  expect(second.outcome.generation).toBe(1)
})

test.each<{ given: Parameters<typeof join>[1]; error: ErrorName; memberId: string; why: string }>([
  { given: { sessionTimeoutMs: 5999 }, error: 'INVALID_SESSION_TIMEOUT', memberId: '', why: 'low' },
  {
    given: { sessionTimeoutMs: 1_800_001, memberId: 'm' },
    error: 'INVALID_SESSION_TIMEOUT',
    memberId: 'm',
    why: 'high',
  },
  {
    given: { protocols: [] },
    error: 'INCONSISTENT_GROUP_PROTOCOL',
    memberId: '',
    why: 'no protocol',
  },
  {
    given: { protocolType: '' },
    error: 'INCONSISTENT_GROUP_PROTOCOL',
    memberId: '',
    why: 'no protocol type',
  },
  {
    given: { memberId: 'x' },
    error: 'UNKNOWN_MEMBER_ID',
    memberId: 'x',
    why: 'the member is unknown',
  },
])('JoinGroup fails with $error: $why', ({ given, error, memberId }) => {
  const harness = new GroupHarness()
  expect(join(harness, given).outcome).toMatchObject({ error, memberId, generation: -1 })
})

test('JoinGroup for an empty group id fails', () => {
  const harness = new GroupHarness({}, '')
  expect(join(harness).outcome.error).toBe('INVALID_GROUP_ID')
  expect(sync(harness, 'm', 1).outcome.error).toBe('INVALID_GROUP_ID')
  expect(heartbeat(harness, 'm', 1)).toBe('INVALID_GROUP_ID')
  expect(leave(harness, { memberId: 'm' }).error).toBe('INVALID_GROUP_ID')
})

test('a new member needs the protocol type of the group and a protocol that all members support', () => {
  const harness = new GroupHarness()
  stableGroup(harness, 1)
  const metadata = subscription('t')
  const other = (given: Parameters<typeof join>[1]) => join(harness, given).outcome.error
  expect(other({ protocolType: 'connect' })).toBe('INCONSISTENT_GROUP_PROTOCOL')
  expect(other({ protocols: [{ name: 'roundrobin', metadata }] })).toBe(
    'INCONSISTENT_GROUP_PROTOCOL',
  )
  expect(other({ protocols: [{ name: 'range', metadata }] })).toBe('MEMBER_ID_REQUIRED')
})

test('the initial delay continues after its only member has left, and a new member can join', () => {
  const harness = new GroupHarness(settled)
  const { memberId, joined } = joinWithId(harness)
  leave(harness, { memberId })
  expect(joined.outcome.error).toBe('UNKNOWN_MEMBER_ID')
  const metadata = subscription('t')
  expect(join(harness, { protocolType: 'connect' }).outcome.error).toBe(
    'INCONSISTENT_GROUP_PROTOCOL',
  )
  const next = joinWithId(harness, { protocols: [{ name: 'sticky', metadata }] })
  harness.advance(6000)
  expect(next.joined.outcome).toMatchObject({ error: 'NONE', protocolName: 'sticky' })
})

test('an assignment that is too large for the log fails SyncGroup and changes nothing', () => {
  const harness = new GroupHarness({ recordMaxBytes: 1000 })
  const joins = [join(harness, { apiVersion: 3 }), join(harness, { apiVersion: 3 })]
  harness.advance(0)
  const [leader, other] = joins.map(({ outcome }) => outcome.memberId) as [string, string]
  const { generation } = joins[0]!.outcome
  const written = harness.records.length
  const waiting = sync(harness, other, generation)
  const assignments = [{ memberId: other, assignment: new Uint8Array(1000) }]
  expect(sync(harness, leader, generation, { assignments }).outcome.error).toBe(
    'UNKNOWN_SERVER_ERROR',
  )
  expect(waiting.outcome.error).toBe('UNKNOWN_SERVER_ERROR')
  expect(harness.records).toHaveLength(written)
  expect(describe(harness).state).toBe('PreparingRebalance')
  const again = [join(harness, { memberId: leader }), join(harness, { memberId: other })]
  expect(again.map(({ outcome }) => outcome.generation)).toEqual([generation + 1, generation + 1])
})

test('the group selects the common protocol with the most votes', () => {
  const harness = new GroupHarness(settled)
  const metadata = subscription('t')
  const speaking = (...names: string[]) =>
    join(harness, { apiVersion: 3, protocols: names.map((name) => ({ name, metadata })) })
  const [first] = [speaking('a', 'b', 'c'), speaking('b', 'a', 'x'), speaking('y', 'b', 'a')]
  harness.advance(10_000)
  expect(first!.outcome.protocolName).toBe('b')
})

test('a new member starts a rebalance, and heartbeats tell the others to rejoin', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 1)
  const [old] = memberIds as [string]
  const { memberId, joined } = joinWithId(harness)
  expect(heartbeat(harness, old, generation)).toBe('REBALANCE_IN_PROGRESS')
  expect(sync(harness, old, generation).outcome.error).toBe('REBALANCE_IN_PROGRESS')
  const rejoined = join(harness, { memberId: old })
  expect(rejoined.outcome).toMatchObject({ error: 'NONE', generation: generation + 1, leader: old })
  expect(rejoined.outcome.members).toHaveLength(2)
  expect(joined.outcome.members).toHaveLength(0)
  const waiting = sync(harness, memberId, generation + 1)
  expect(waiting.isAnswered).toBe(false)
  const bytes = assignment('t', 2)
  sync(harness, old, generation + 1, { assignments: [{ memberId, assignment: bytes }] })
  expect(Buffer.from(waiting.outcome.assignment)).toEqual(bytes)
  expect(heartbeat(harness, old, generation)).toBe('ILLEGAL_GENERATION')
  expect(heartbeat(harness, old, generation + 1)).toBe('NONE')
})

test('a member that does not rejoin within the rebalance timeout is removed', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 2, [
    { rebalanceTimeoutMs: 20_000, sessionTimeoutMs: 30_000 },
    { rebalanceTimeoutMs: 20_000, sessionTimeoutMs: 30_000 },
  ])
  const [leader, slow] = memberIds as [string, string]
  const rejoined = join(harness, { memberId: leader, rebalanceTimeoutMs: 20_000 })
  harness.advance(19_999)
  expect(rejoined.isAnswered).toBe(false)
  harness.advance(1)
  expect(rejoined.outcome.members.map((each) => each.memberId)).toEqual([leader])
  expect(heartbeat(harness, slow, generation)).toBe('UNKNOWN_MEMBER_ID')
})

test('a member whose session times out is removed, and the others rebalance', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 2)
  const [leader, silent] = memberIds as [string, string]
  for (let i = 0; i < 4; i++) {
    harness.advance(3000)
    if (i < 3) expect(heartbeat(harness, leader, generation)).toBe('NONE')
  }
  expect(heartbeat(harness, leader, generation)).toBe('REBALANCE_IN_PROGRESS')
  expect(heartbeat(harness, silent, generation)).toBe('UNKNOWN_MEMBER_ID')
  expect(harness.history.map((each) => each.kind)).toContain('timed-out')
})

test('a member whose program has ended is removed at once, and a static one stays', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 2, [{}, { instanceId: 'i', apiVersion: 9 }])
  for (const memberId of memberIds) harness.play({ kind: 'disconnected', memberId })
  expect([...harness.group.classic!.members.keys()]).toEqual([memberIds[1]])
  expect(harness.history.at(-2)).toMatchObject({ reason: 'its process exited' })
})

test('a rebalance waits for a pending member only until its session times out', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 1)
  expect(join(harness, { sessionTimeoutMs: 10_000 }).outcome.error).toBe('MEMBER_ID_REQUIRED')
  const rejoined = join(harness, { memberId: memberIds[0]! })
  expect(rejoined.isAnswered).toBe(false)
  harness.advance(10_000)
  expect(rejoined.outcome.error).toBe('NONE')
})

test('a member that joins but never sends SyncGroup is removed', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 2)
  const [leader, other] = memberIds as [string, string]
  join(harness, { memberId: leader, sessionTimeoutMs: 100_000 })
  join(harness, { memberId: other, sessionTimeoutMs: 100_000 })
  sync(harness, leader, 2, { assignments: [] })
  expect(describe(harness).state).toBe('Stable')
  harness.advance(60_000)
  expect(describe(harness).state).toBe('PreparingRebalance')
  expect(heartbeat(harness, other, 2)).toBe('UNKNOWN_MEMBER_ID')
})

test('a new rebalance fails the SyncGroup requests that wait', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 2)
  const [leader, other] = memberIds as [string, string]
  join(harness, { memberId: leader })
  join(harness, { memberId: other })
  const waiting = sync(harness, other, 2)
  joinWithId(harness)
  expect(waiting.outcome.error).toBe('REBALANCE_IN_PROGRESS')
})

test('a member that rejoins with the same metadata starts a rebalance only if it is the leader', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 2)
  const [leader, follower] = memberIds as [string, string]
  expect(join(harness, { memberId: follower }).outcome).toMatchObject({
    error: 'NONE',
    generation,
    members: [],
  })
  expect(describe(harness).state).toBe('Stable')
  join(harness, { memberId: leader })
  expect(describe(harness).state).toBe('PreparingRebalance')
})

test('a member that rejoins with other topics starts a rebalance', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 2)
  const protocols = [{ name: 'range', metadata: subscription('t', 'u') }]
  expect(join(harness, { memberId: memberIds[1]!, protocols }).isAnswered).toBe(false)
  expect(describe(harness).state).toBe('PreparingRebalance')
})

test('a full group refuses new members', () => {
  const harness = new GroupHarness({ groupMaxSize: 2 })
  stableGroup(harness, 2)
  expect(join(harness).outcome).toMatchObject({ error: 'GROUP_MAX_SIZE_REACHED', memberId: '' })
})

test('LeaveGroup removes several members at once, also pending ones, and reports unknown ones', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 3)
  const pending = join(harness).outcome.memberId
  const outcome = leave(
    harness,
    { memberId: memberIds[1]! },
    { memberId: 'stranger' },
    { memberId: pending },
  )
  expect(outcome.members.map(({ error }) => error)).toEqual(['NONE', 'UNKNOWN_MEMBER_ID', 'NONE'])
  expect(harness.group.classic!.members.size).toBe(2)
  expect(leave(new GroupHarness(), { memberId: 'm' }).members).toEqual([
    { memberId: 'm', instanceId: null, error: 'UNKNOWN_MEMBER_ID' },
  ])
})

test('SyncGroup needs the current generation and protocol', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 1)
  const [memberId] = memberIds as [string]
  const error = (given: object, at = generation) => sync(harness, memberId, at, given).outcome.error
  expect(error({}, generation - 1)).toBe('ILLEGAL_GENERATION')
  expect(error({ protocolType: 'connect' })).toBe('INCONSISTENT_GROUP_PROTOCOL')
  expect(error({ protocolType: 'consumer', protocolName: 'x' })).toBe('INCONSISTENT_GROUP_PROTOCOL')
  expect(error({ protocolType: 'consumer', protocolName: 'range' })).toBe('NONE')
})

test('a new coordinator keeps the generation and restarts the sessions', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 2)
  harness.failover()
  expect(heartbeat(harness, memberIds[0]!, generation)).toBe('NONE')
  expect(describe(harness)).toMatchObject({ state: 'Stable', protocol: 'range' })
  expect(Buffer.from(describe(harness).members[1]!.assignment)).toEqual(assignment('t', 1))
  harness.advance(10_000)
  expect(describe(harness).state).toBe('Empty')
})

test('a group that exceeds group.max.size when it is loaded rebalances and refuses surplus members', () => {
  const harness = new GroupHarness()
  const { memberIds } = stableGroup(harness, 3)
  harness.config = { ...harness.config, groupMaxSize: 2 }
  harness.failover()
  const joins = memberIds.map((memberId) => join(harness, { memberId }))
  harness.advance(60_000)
  expect(joins.map(({ outcome }) => outcome.error)).toEqual([
    'NONE',
    'NONE',
    'GROUP_MAX_SIZE_REACHED',
  ])
  expect(harness.history).toContainEqual({
    kind: 'left',
    member: expect.objectContaining({ memberId: memberIds[2] }),
    reason: 'the group is full: group.max.size is 2',
  })
})

test('DescribeGroups reports a group that does not exist', () => {
  expect(describe(new GroupHarness())).toMatchObject({
    error: 'GROUP_ID_NOT_FOUND',
    message: 'Group g not found.',
    state: 'Dead',
  })
})

test('a new member whose JoinGroup waits has a session of five minutes', () => {
  const harness = new GroupHarness()
  const { memberIds, generation } = stableGroup(harness, 1, [{ rebalanceTimeoutMs: 3_600_000 }])
  const { memberId, joined } = joinWithId(harness, { rebalanceTimeoutMs: 3_600_000 })
  const fiveMinutes = 300_000
  for (let waited = 0; waited < fiveMinutes - 5000; waited += 5000) {
    harness.advance(5000)
    expect(heartbeat(harness, memberIds[0]!, generation)).toBe('REBALANCE_IN_PROGRESS')
  }
  expect(joined.isAnswered).toBe(false)
  harness.advance(5000)
  expect(joined.outcome.error).toBe('UNKNOWN_MEMBER_ID')
  expect(harness.group.classic!.members.has(memberId)).toBe(false)
})

test('a loaded group rebalances if group.max.size is now lower than its size', () => {
  const harness = new GroupHarness()
  stableGroup(harness, 3)
  harness.config = { ...harness.config, groupMaxSize: 3 }
  harness.failover()
  expect(describe(harness).state).toBe('Stable')
  harness.config = { ...harness.config, groupMaxSize: 2 }
  harness.failover()
  expect(describe(harness).state).toBe('PreparingRebalance')
})
