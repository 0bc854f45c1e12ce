import { describe, expect, test } from 'vitest'
import {
  type Assignment,
  highWatermarkOf,
  lowWatermarkOf,
  minInSync,
  newPartition,
  type PartitionEffect,
  step,
} from '../../src/partition/partition.ts'
import type { Partition } from '../../src/partition/partition-state.ts'
import { proposalOutcome } from '../../src/partition/proposal.ts'
import { caughtUp } from './follower.ts'

test.each([
  { current: 5n, ends: [9n, 7n, 8n], expected: 7n, why: 'the slowest in-sync replica decides' },
  { current: 5n, ends: [9n, 4n], expected: 5n, why: 'it never moves back' },
  { current: 5n, ends: [], expected: 5n, why: 'it stays if no replica is in sync' },
  { current: 0n, ends: [3n], expected: 3n, why: 'a single replica needs no other' },
])('high watermark: $why', ({ current, ends, expected }) => {
  expect(highWatermarkOf(current, ends)).toBe(expected)
})

test.each([
  { configured: 1, replicas: 3, expected: 1, why: 'as configured' },
  { configured: 3, replicas: 1, expected: 1, why: 'at most the number of replicas' },
])('min.insync.replicas: $why', ({ configured, replicas, expected }) => {
  expect(minInSync(configured, replicas)).toBe(expected)
})

const assignment = (given: Partial<Assignment> = {}): Assignment => ({
  leaderId: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  replicas: [1, 2, 3],
  inSync: [1, 2, 3],
  minInSync: 1,
  lagTimeMaxMs: 10_000,
  ...given,
})

function leader(given: Partial<Assignment> = {}, logEndOffset = 0n): Partition {
  const partition = newPartition(1, { logEndOffset: 0n, highWatermark: 0n })
  step(partition, { kind: 'assigned', assignment: assignment(given), logEndOffset }, 1000)
  return partition
}

const fetchedBy = (replicaId: number, fetchOffset: bigint, brokerEpoch = 1n) => ({
  kind: 'fetched' as const,
  by: { replicaId, fetchOffset, brokerEpoch, logStartOffset: 0n },
  eligible: true,
})

const proposals = (effects: PartitionEffect[]) =>
  effects.flatMap((each) => (each.kind === 'propose' ? [each] : []))

const watermarks = (effects: PartitionEffect[]): bigint[] =>
  effects.flatMap((each) => (each.kind === 'high-watermark' ? [each.offset] : []))

test('a leader without followers advances the high watermark with every append', () => {
  const partition = leader({ replicas: [1], inSync: [1] })
  const effects = step(partition, { kind: 'appended', logEndOffset: 7n }, 1000)
  expect(watermarks(effects)).toEqual([7n])
})

test('a leader with followers waits for the slowest in-sync follower', () => {
  const partition = leader()
  expect(watermarks(step(partition, { kind: 'appended', logEndOffset: 5n }, 1000))).toEqual([])
  expect(watermarks(step(partition, fetchedBy(2, 5n), 1001))).toEqual([])
  expect(watermarks(step(partition, fetchedBy(3, 4n), 1002))).toEqual([4n])
  expect(watermarks(step(partition, fetchedBy(3, 5n), 1003))).toEqual([5n])
})

test('the high watermark stays while fewer than min.insync.replicas replicas are in sync', () => {
  const partition = leader({ inSync: [1], minInSync: 2 })
  expect(watermarks(step(partition, { kind: 'appended', logEndOffset: 5n }, 1000))).toEqual([])
  expect(watermarks(step(partition, { kind: 'configured', minInSync: 1 }, 1000))).toEqual([5n])
})

test('a leader proposes once to remove a follower that lags for too long', () => {
  const partition = leader()
  step(partition, { kind: 'appended', logEndOffset: 5n }, 1000)
  step(partition, fetchedBy(2, 5n), 20_000)
  const check = { kind: 'check-in-sync' as const }
  expect(step(partition, check, 20_001)).toEqual([
    {
      kind: 'propose',
      inSync: [1, 2],
      brokerEpochs: [-1n, 1n],
      partitionEpoch: 0,
      leaderEpoch: 0,
    },
  ])
  expect(step(partition, check, 20_002)).toEqual([])
  // The high watermark waits for the follower until the controller has removed it.
  expect(partition.highWatermark).toBe(0n)
  const agreed = assignment({ inSync: [1, 2], partitionEpoch: 1 })
  const effects = step(
    partition,
    { kind: 'assigned', assignment: agreed, logEndOffset: 5n },
    20_003,
  )
  expect(watermarks(effects)).toEqual([5n])
})

test('a leader proposes to add a follower that has reached the high watermark', () => {
  const partition = leader({ inSync: [1, 3], replicas: [3, 1, 2] })
  step(partition, { kind: 'appended', logEndOffset: 5n }, 1000)
  step(partition, fetchedBy(3, 5n), 1001)
  expect(step(partition, fetchedBy(2, 4n), 1002)).toEqual([])
  expect(proposals(step(partition, fetchedBy(2, 5n, 7n), 1003))).toEqual([
    {
      kind: 'propose',
      inSync: [1, 2, 3],
      brokerEpochs: [-1n, 7n, 1n],
      partitionEpoch: 0,
      leaderEpoch: 0,
    },
  ])
})

describe('a follower that has almost caught up', () => {
  /**
   * Only leader 1 is in sync. At 1003 broker 2 has what leader 1 had at 1001. Since then 6 records
   * were appended.
   */
  function joining(): Partition {
    const partition = leader({ inSync: [1], replicas: [1, 2] })
    step(partition, { kind: 'appended', logEndOffset: 3n }, 1000)
    step(partition, fetchedBy(2, 0n), 1001)
    step(partition, { kind: 'appended', logEndOffset: 5n }, 1002)
    step(partition, fetchedBy(2, 3n), 1003)
    step(partition, { kind: 'appended', logEndOffset: 9n }, 1004)
    return partition
  }

  test('joins the in-sync replicas although the log grows before each of its fetches', () => {
    const partition = leader({ inSync: [1], replicas: [1, 2] })
    let proposed = proposals([])
    let known = 0n
    for (let now = 1000; now < 1100 && proposed.length === 0; now += 10) {
      step(partition, { kind: 'appended', logEndOffset: partition.logEndOffset + 30n }, now)
      proposed = proposals(step(partition, fetchedBy(2, known), now))
      // The response holds the whole log, which has grown by the time of the next fetch.
      known = partition.logEndOffset
    }
    expect(proposed).toMatchObject([{ inSync: [1, 2] }])
  })

  test('holds back the high watermark for at most replica.lag.time.max.ms', () => {
    const partition = joining()
    expect(partition.highWatermark).toBe(5n)
    expect(watermarks(step(partition, { kind: 'check-in-sync' }, 11_001))).toEqual([])
    expect(watermarks(step(partition, { kind: 'check-in-sync' }, 11_002))).toEqual([9n])
  })

  test.each([
    { isEligible: () => true, expected: [], why: 'while it is eligible' },
    { isEligible: () => false, expected: [9n], why: 'not once its broker is fenced or shuts down' },
  ])('holds back the high watermark: $why', ({ isEligible, expected }) => {
    const effects = step(joining(), { kind: 'brokers-changed', isEligible }, 1005)
    expect(watermarks(effects)).toEqual(expected)
  })

  test('no longer holds back the high watermark once it was removed from the in-sync replicas', () => {
    const partition = leader({ replicas: [1, 2], inSync: [1, 2] })
    step(partition, fetchedBy(2, 0n), 1001)
    step(partition, { kind: 'appended', logEndOffset: 5n }, 1002)
    const without = assignment({ replicas: [1, 2], inSync: [1], partitionEpoch: 1 })
    const removed = { kind: 'assigned' as const, assignment: without, logEndOffset: 5n }
    expect(watermarks(step(partition, removed, 1003))).toEqual([5n])
  })
})

test('a leader ignores a fetch that a follower sent before it was restarted', () => {
  const partition = leader({ replicas: [1, 2], inSync: [1, 2] })
  step(partition, { kind: 'appended', logEndOffset: 5n }, 1000)
  step(partition, fetchedBy(2, 2n, 9n), 1001)
  expect(step(partition, fetchedBy(2, 5n, 8n), 1002)).toEqual([])
  expect(partition.highWatermark).toBe(2n)
})

test('a proposed replica holds back the high watermark until the controller refuses it', () => {
  const partition = leader({ inSync: [1], replicas: [1, 2] })
  step(partition, { kind: 'appended', logEndOffset: 5n }, 1000)
  step(partition, fetchedBy(2, 5n), 1001)
  expect(watermarks(step(partition, { kind: 'appended', logEndOffset: 9n }, 1002))).toEqual([])
  const refused = (partitionEpoch: number) =>
    watermarks(step(partition, { kind: 'proposal-refused', partitionEpoch }, 1003))
  // The controller refuses the proposal because the follower's broker shuts down.
  const stopping = { kind: 'brokers-changed' as const, isEligible: () => false }
  expect(watermarks(step(partition, stopping, 1003))).toEqual([])
  expect(refused(-1), 'the refusal of an earlier proposal').toEqual([])
  expect(refused(0)).toEqual([9n])
})

test.each([
  { error: 'INELIGIBLE_REPLICA', fate: 'refused', why: 'the controller says so' },
  { error: 'NEW_LEADER_ELECTED', fate: 'superseded', why: 'the proposal completed a reassignment' },
  {
    error: 'INVALID_UPDATE_VERSION',
    fate: 'superseded',
    why: 'perhaps by the same proposal, sent twice',
  },
  { error: 'REQUEST_TIMED_OUT', fate: 'unknown', why: 'perhaps only the response was lost' },
  { error: 'NOT_CONTROLLER', fate: 'unknown', why: 'the next controller may commit it' },
] as const)('a proposal that gets $error is $fate: $why', ({ error, fate }) => {
  expect(proposalOutcome(error)).toBe(fate)
})

test('a replica ignores an assignment with an older partition epoch', () => {
  const partition = leader({ partitionEpoch: 4, leaderEpoch: 2 })
  const old = assignment({ leaderId: 2, partitionEpoch: 3, leaderEpoch: 1 })
  expect(step(partition, { kind: 'assigned', assignment: old, logEndOffset: 0n }, 1)).toEqual([])
  expect(partition.role).toBe('leading')
})

test('a follower takes over the leader’s high watermark, but not past the end of its own log', () => {
  const partition = newPartition(1, { logEndOffset: 4n, highWatermark: 0n })
  const follow = assignment({ leaderId: 2 })
  expect(step(partition, { kind: 'assigned', assignment: follow, logEndOffset: 4n }, 1)).toEqual([
    { kind: 'began-following', leaderId: 2, leaderEpoch: 0 },
  ])
  expect(watermarks(step(partition, { kind: 'leader-watermark', highWatermark: 9n }, 2))).toEqual([
    4n,
  ])
})

test('a leader that is no longer a replica resigns', () => {
  const partition = leader()
  const gone = assignment({
    replicas: [2, 3],
    inSync: [2, 3],
    leaderId: 2,
    partitionEpoch: 1,
    leaderEpoch: 1,
  })
  expect(step(partition, { kind: 'assigned', assignment: gone, logEndOffset: 0n }, 1)).toEqual([
    { kind: 'resigned' },
  ])
  expect(partition.role).toBe('offline')
})

test('a rollback acknowledges what waits for replicas, and then sets the high watermark back', () => {
  const partition = leader()
  step(partition, { kind: 'appended', logEndOffset: 9n }, 1)
  expect(partition.highWatermark).toBe(0n)
  step(partition, { kind: 'rolling-back' }, 2)
  expect(partition.highWatermark).toBe(9n)
  step(partition, { kind: 'rolled-back', logEndOffset: 4n }, 2)
  const next = assignment({ leaderEpoch: 1, partitionEpoch: 1 })
  step(partition, { kind: 'assigned', assignment: next, logEndOffset: 4n }, 2)
  expect(partition).toMatchObject({ highWatermark: 4n, epochStartOffset: 4n, logEndOffset: 4n })
})

const reassign = (partition: Partition, given: Partial<Assignment>) => {
  const { logEndOffset, partitionEpoch } = partition
  const next = assignment({ partitionEpoch: partitionEpoch + 1, ...given })
  return step(partition, { kind: 'assigned', assignment: next, logEndOffset }, 1000)
}

test.each([
  ['a follower whose ISR changes', { leaderId: 2 }, { leaderId: 2, inSync: [2] }, []],
  [
    'a follower in a new epoch',
    { leaderId: 2 },
    { leaderId: 2, leaderEpoch: 1 },
    ['began-following'],
  ],
  [
    'a new follower in the same epoch',
    { leaderId: 2, replicas: [2] },
    { leaderId: 2 },
    ['began-following'],
  ],
  ['a leader whose ISR changes', {}, { inSync: [1, 2] }, []],
  ['a leader in a new epoch', {}, { leaderEpoch: 1 }, ['began-leading']],
  ['a new leader in the same epoch', { leaderId: -1 }, {}, ['began-leading']],
])(
  'a replica only begins its role if the role or the epoch is new: %s',
  (_, before, after, kinds) => {
    expect(reassign(leader(before), after).map(({ kind }) => kind)).toEqual(kinds)
  },
)

test.each([
  ['a leader ignores a former leader', {}, { kind: 'leader-watermark', highWatermark: 5n }],
  ['a follower ignores a fetch', { leaderId: 2 }, fetchedBy(3, 5n)],
  ['a follower proposes nothing', { leaderId: 2 }, { kind: 'check-in-sync' }],
  ["a leader ignores a fetch by a broker that isn't a replica", {}, fetchedBy(4, 5n)],
  ['a leader ignores its repeated fetch too', {}, { kind: 'fetched-again', replicaId: 4 }],
] as const)('an event for another role changes nothing: %s', (_, given, event) => {
  const partition = leader(given, 5n)
  const before = structuredClone(partition)
  expect(step(partition, event, 50_000)).toEqual([])
  expect(partition).toEqual(before)
})

test('a leader no longer waits for a joining follower that a reassignment has removed', () => {
  const partition = leader({ inSync: [1, 2] })
  step(partition, fetchedBy(3, 0n), 1000)
  step(partition, { kind: 'appended', logEndOffset: 5n }, 1000)
  step(partition, fetchedBy(2, 5n), 1000)
  expect(watermarks(reassign(partition, { inSync: [1, 2] }))).toEqual([])
  expect(watermarks(reassign(partition, { inSync: [1, 2], replicas: [1, 2] }))).toEqual([5n])
})

test.each([
  ['an eligible follower', fetchedBy(2, 5n, 9n), 1],
  ['a follower that names no broker epoch, as before KIP-903', fetchedBy(2, 5n, -1n), 1],
  ['a fenced follower', { ...fetchedBy(2, 5n, 9n), eligible: false }, 0],
])('a leader only proposes a follower that may be in sync: %s', (_, fetch, count) => {
  const partition = leader({ inSync: [1] }, 5n)
  step(partition, fetchedBy(2, 0n, 9n), 1001)
  expect(proposals(step(partition, fetch, 1002))).toHaveLength(count)
})

const fetchedAgain = { kind: 'fetched-again', replicaId: 2 } as const

test.each([
  ['repeats a fetch at the end of the log', 5n, fetchedAgain, []],
  ['repeats a fetch that was behind', 4n, fetchedAgain, [{ inSync: [1] }]],
  ['has what the leader had at its last fetch', 3n, fetchedBy(2, 5n), []],
  ['has less than that', 3n, fetchedBy(2, 4n), [{ inSync: [1] }]],
])('whether a follower stays in sync if it %s', (_, firstOffset, second, expected) => {
  const partition = leader({ replicas: [1, 2], inSync: [1, 2] }, 5n)
  step(partition, fetchedBy(2, firstOffset), second === fetchedAgain ? 2000 : 8000)
  step(partition, { kind: 'appended', logEndOffset: 9n }, 8000)
  step(partition, second, 9000)
  expect(proposals(step(partition, { kind: 'check-in-sync' }, 15_000))).toMatchObject(expected)
})

test("a follower that left the ISR doesn't hold back the high watermark by repeating its fetch", () => {
  const partition = leader({ replicas: [1, 2], inSync: [1, 2] })
  step(partition, fetchedBy(2, 0n), 1000)
  reassign(partition, { replicas: [1, 2], inSync: [1] })
  step(partition, fetchedAgain, 1001)
  expect(watermarks(step(partition, { kind: 'appended', logEndOffset: 5n }, 1002))).toEqual([5n])
})

test.each([
  [7n, 5n],
  [3n, 3n],
])('a follower that truncates to %i has the high watermark %i', (logEndOffset, expected) => {
  const partition = leader({ leaderId: 2 }, 9n)
  step(partition, { kind: 'leader-watermark', highWatermark: 5n }, 1000)
  step(partition, { kind: 'truncated', logEndOffset }, 1000)
  expect(partition.highWatermark).toBe(expected)
})

test.each([
  ['the lowest start of a live follower', 3n, true, 3n],
  ["the leader's start, if that follower is down", 3n, false, 5n],
  ["the leader's start, if that is lower", 7n, true, 5n],
])('the low watermark is %s', (_, logStartOffset, isAlive, expected) => {
  const followers = new Map([[2, { ...caughtUp, logStartOffset }]])
  expect(lowWatermarkOf({ followers }, 5n, () => isAlive)).toBe(expected)
})
