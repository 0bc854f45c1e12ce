import { describe, expect, test } from 'vitest'
import { expandInSync, isJoining, outOfSync } from '../../src/partition/in-sync.ts'
import { newPartition, step } from '../../src/partition/partition.ts'
import type { Follower, Partition } from '../../src/partition/partition-state.ts'
import { caughtUp } from './follower.ts'

/** Broker 1 leads since offset 8. Its log ends at 10, and the high watermark is 6. */
function led(inSync: number[], follower: Partial<Follower>): Partition {
  return {
    ...newPartition(1, { logEndOffset: 10n, highWatermark: 6n }),
    ...{ role: 'leading', leaderId: 1, inSync, epochStartOffset: 8n, lagTimeMaxMs: 30_000 },
    followers: new Map([[2, { ...caughtUp, ...follower }]]),
  }
}

describe('a follower may join the in-sync replicas', () => {
  test.each([
    { logEndOffset: 8n, isr: [1, 2, 3], why: 'when it has reached the start of the leader epoch' },
    { logEndOffset: 7n, isr: null, why: 'not before that: it may still have to truncate its log' },
    { logEndOffset: 5n, isr: null, why: 'not below the high watermark' },
  ])('$why', ({ logEndOffset, isr }) => {
    expect(expandInSync(led([1, 3], { logEndOffset }), 2)).toEqual(isr)
  })

  test('not below a high watermark that has passed the start of the epoch', () => {
    expect(expandInSync({ ...led([1], { logEndOffset: 8n }), highWatermark: 9n }, 2)).toBe(null)
  })

  test('not if the leader knows nothing about it', () => {
    expect(expandInSync(led([1], {}), 3)).toBe(null)
  })

  test('not if it is one of them already', () => {
    expect(expandInSync(led([1, 2], {}), 2)).toBe(null)
  })
})

describe('with a replica.lag.time.max.ms of 30 s, a follower is', () => {
  test.each([
    {
      follower: { logEndOffset: 9n, caughtUpAt: 69_999 },
      late: [2],
      why: 'out of sync when it caught up more than 30 s ago',
    },
    {
      follower: { logEndOffset: 9n, caughtUpAt: 70_000 },
      late: [],
      why: 'in sync when it caught up 30 s ago',
    },
    {
      follower: { logEndOffset: 10n, caughtUpAt: 0 },
      late: [],
      why: 'in sync for as long as it has the whole log',
    },
  ])('$why', ({ follower, late }) => {
    expect(outOfSync(led([1, 2], follower), 100_000)).toEqual(late)
  })

  test('not reported if it is not an in-sync replica', () => {
    expect(outOfSync(led([1], { logEndOffset: 1n }), 100_000)).toEqual([])
  })
})

test.each([
  { fetches: true, effects: [], why: 'stays in sync if it kept fetching' },
  { fetches: false, effects: ['propose'], why: 'leaves the in-sync replicas if it did not' },
])('when a record comes after a long pause, a follower $why', ({ fetches, effects }) => {
  const partition = led([1, 2], {})
  if (fetches) step(partition, { kind: 'fetched-again', replicaId: 2 }, 100_000)
  step(partition, { kind: 'appended', logEndOffset: 11n }, 100_001)
  const kinds = step(partition, { kind: 'check-in-sync' }, 100_002).map(({ kind }) => kind)
  expect(kinds.filter((kind) => kind === 'propose')).toEqual(effects)
})

test.each<[string, boolean, number[], Partial<Follower>]>([
  ['has had the whole log for a long time', true, [1], {}],
  ['caught up 30 s ago', true, [1], { logEndOffset: 9n, caughtUpAt: 70_000 }],
  ['caught up before that', false, [1], { logEndOffset: 9n, caughtUpAt: 69_999 }],
  ['is not eligible', false, [1], { isEligible: false }],
  ['is already in sync', false, [1, 2], {}],
])('a follower that %s is about to join: %s', (_why, expected, inSync, follower) => {
  expect(isJoining(led(inSync, follower), 2, 100_000)).toBe(expected)
})
