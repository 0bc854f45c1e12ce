import { expect, test } from 'vitest'
import { churnOf, eventsBetween, type MemberEvent } from '../../../src/inspect/groups/churn.ts'

const now = 1_000_000

/** Every 10 s a worker leaves and another one joins. The partitions are distributed in 4 s. */
const replacements = (count: number, endedAgoMs = 0): MemberEvent[] =>
  Array.from({ length: count }, (_, i) => {
    const at = now - endedAgoMs - (count - i) * 10_000
    const name = `worker-${i}`
    return [
      { at, kind: 'left', name },
      { at, kind: 'rebalance-began', name: null },
      { at, kind: 'joined', name: `worker-${i + 1}` },
      { at: at + 4000, kind: 'assigned', name: null },
    ]
  }).flat()

test('members that are replaced all the time are noticed, with the time that it costs', () => {
  expect(churnOf(replacements(6), now)).toEqual({
    rebalances: 6,
    overMs: 60_000,
    pausedShare: 0.4,
    left: ['worker-5', 'worker-4', 'worker-3', 'worker-2', 'worker-1', 'worker-0'],
    removedBecause: null,
  })
})

test.each([
  ['two members were replaced', replacements(2)],
  ['the members have stayed for two minutes', replacements(6, 120_000)],
  [
    'a rolling restart replaces each member once',
    replacements(6).map((event) =>
      event.kind === 'joined' ? { ...event, memberId: `new-${event.name}` } : event,
    ),
  ],
  ['members only joined', replacements(6).filter(({ kind }) => kind !== 'left')],
])('a group is settled if %s', (_, events) => {
  expect(churnOf(events, now)).toBeNull()
})

test('two descriptions of a group show who came and left', () => {
  const group = (state: string, ...ids: string[]) => ({
    state,
    members: ids.map((memberId) => ({ memberId, clientId: `client-${memberId}` })),
  })
  expect(eventsBetween(group('Stable', 'a'), group('PreparingRebalance', 'b'), 7)).toEqual([
    { at: 7, kind: 'left', name: 'client-a', memberId: 'a' },
    { at: 7, kind: 'joined', name: 'client-b', memberId: 'b' },
    { at: 7, kind: 'rebalance-began', name: null },
  ])
  expect(eventsBetween(group('PreparingRebalance', 'b'), group('Stable', 'b'), 8)).toEqual([
    { at: 8, kind: 'assigned', name: null },
  ])
  expect(eventsBetween(group('Stable', 'a'), group('Stable', 'a'), 9)).toEqual([])
  expect(eventsBetween(group('Stable', 'a'), group('Empty'), 10).map(({ kind }) => kind)).toEqual([
    'left',
    'emptied',
  ])
})
