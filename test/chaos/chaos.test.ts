// @module-tag slow-file
/** A short chaos test. `npm run chaos` runs it for any time. */
import { describe, expect, test } from 'vitest'
import { chaos, judged } from './chaos.ts'
import { mayBeBack } from './compacted.ts'
import type { InSyncChange } from './in-sync-history.ts'
import { judgeUnclean } from './unclean.ts'

const seed = Number(process.env.JACKDAW_SEED ?? 1)
const faultsInCi = 6

test('no acknowledged record is lost, duplicated or reordered while brokers are killed, stopped and paused', async () => {
  const { faults, cut, onBoth, undone, written, acknowledged, ...verdict } = await chaos({
    seed,
    isOver: (faults) => faults >= faultsInCi,
    lastingMs: [200, 1500],
  })
  expect(verdict).toEqual({
    refused: 0,
    lost: [],
    duplicated: [],
    reordered: [],
    unread: [],
    stale: [],
    lostByBoth: [],
    differing: [],
    uncleanElections: 1,
  })
  expect(acknowledged).toBe(written)
  expect(acknowledged).toBeGreaterThan(500)
  expect(onBoth).toBeGreaterThan(100)
}, 300_000)

describe('judged finds lost, duplicated and reordered records', () => {
  test.each([
    { found: [['w/k0/0', 'w/k0/1']], lost: ['w/k0/2'], duplicated: [], reordered: [] },
    {
      found: [['w/k0/0', 'w/k0/1', 'w/k0/1', 'w/k0/2']],
      lost: [],
      duplicated: ['w/k0/1'],
      reordered: [],
    },
    { found: [['w/k0/1', 'w/k0/0', 'w/k0/2']], lost: [], duplicated: [], reordered: ['w/k0/0'] },
    { found: [['w/k0/1', 'w/k0/2'], ['w/k0/0']], lost: [], duplicated: [], reordered: [] },
  ])('in $found', ({ found, ...verdict }) => {
    expect(judged(found, ['w/k0/0', 'w/k0/1', 'w/k0/2'])).toEqual(verdict)
  })
})

describe('an old value of a compacted topic may return', () => {
  const record = (writtenAt: number) => ({
    isDeletion: false,
    writtenAt,
    acknowledgedAt: writtenAt + 10,
  })
  const deletion = (writtenAt: number) => ({ ...record(writtenAt), isDeletion: true })
  const away = { brokers: [1], from: 1000, until: 3000 }

  test.each([
    { when: 'its leader missed the deletion', later: [deletion(2000)] },
    {
      when: 'its leader missed a newer value and the deletion',
      later: [record(1500), deletion(2000)],
    },
  ])('if $when', ({ later }) => {
    expect(mayBeBack(later, [away])).toBe(true)
  })

  test.each([
    { when: 'its leader was always in sync', later: [deletion(2000)], absences: [] },
    { when: 'the last record has a value', later: [deletion(1500), record(2000)] },
    { when: 'its leader had a newer value', later: [record(500), deletion(2000)] },
    { when: 'its leader had the deletion', later: [deletion(500)] },
    { when: 'its leader returned before delete.retention.ms', later: [deletion(2600)] },
  ])('but not if $when', ({ later, absences = [away] }) => {
    expect(mayBeBack(later, absences)).toBe(false)
  })
})

describe('a record that is missing after an unclean election', () => {
  const state = (at: number, ...isr: number[]): InSyncChange => ({
    at,
    leader: isr[0]!,
    leaderEpoch: 0,
    replicas: [1, 2],
    isr,
  })
  const lostIn = (history: InSyncChange[]): number => {
    const record = { number: 7, partition: 0, offset: 3n, writtenAt: 1000, acknowledgedAt: 1010 }
    const result = { acknowledged: [record], found: new Set<number>() }
    const { lost, cut, onBoth } = judgeUnclean(result, [history])
    expect([cut, onBoth]).toEqual(lost.length === 0 ? [1, 0] : [0, 1])
    return lost.length
  }

  test.each([
    { when: 'both replicas were always in sync', history: [state(0, 1, 2)] },
    {
      when: 'the follower returned before the record was written',
      history: [state(0, 1), state(990, 1, 2)],
    },
    {
      when: 'the follower left after the acknowledgement',
      history: [state(0, 1, 2), state(1011, 1)],
    },
  ])('counts as lost if $when', ({ history }) => {
    expect(lostIn(history)).toBe(1)
  })

  test.each([
    { when: 'only the leader was in sync', history: [state(0, 1, 2), state(500, 1)] },
    {
      when: 'the follower left before the acknowledgement',
      history: [state(0, 1, 2), state(1010, 1)],
    },
    {
      when: 'the follower returned before the acknowledgement',
      history: [state(0, 1), state(1005, 1, 2)],
    },
    {
      when: 'the follower left and returned before the acknowledgement',
      history: [state(0, 1, 2), state(1003, 1), state(1006, 1, 2)],
    },
  ])('does not count as lost if $when', ({ history }) => {
    expect(lostIn(history)).toBe(0)
  })
})
