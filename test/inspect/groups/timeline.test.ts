import { expect, test } from 'vitest'
import type { HistoryEvent } from '../../../src/client/admin/history.ts'
import { timelineOf } from '../../../src/inspect/groups/timeline.ts'

const idOf = (client: string, end: string) => `${client}-00000000-0000-0000-0000-00000000${end}`
const [one, two, other] = [idOf('billing', 'aaaa'), idOf('billing', 'bbbb'), idOf('audit', 'cccc')]

const event = (given: Partial<HistoryEvent> & { kind: string }): HistoryEvent => ({
  timestamp: 0n,
  memberId: null,
  groupInstanceId: null,
  clientId: given.memberId?.split('-')[0] ?? null,
  clientHost: given.memberId == null ? null : '/10.0.0.5',
  reason: null,
  generation: -1,
  protocol: null,
  assigned: [],
  moved: [],
  movedCount: 0,
  brokerId: 1,
  ...given,
})

test('the timeline of a group names its members, and says why partitions moved', () => {
  const timeline = timelineOf([
    event({ kind: 'joined', memberId: one, reason: 'not provided' }),
    event({ kind: 'joined', memberId: other }),
    event({ kind: 'joined', memberId: two }),
    event({ kind: 'timed-out', memberId: one, reason: 'no heartbeat for 45000 ms' }),
    event({ kind: 'rebalance-began', timestamp: 1000n, reason: `${one} timed out` }),
    event({
      kind: 'assigned',
      timestamp: 4200n,
      assigned: [
        { memberId: two, partitions: 2 },
        { memberId: other, partitions: 1 },
      ],
      moved: [{ topic: 'orders', partition: 2, from: one, to: two }],
      movedCount: 1,
    }),
    event({ kind: 'emptied', timestamp: 9000n }),
  ])
  expect(timeline.map(({ text }) => text).reverse()).toEqual([
    'billing (…aaaa) joined from 10.0.0.5',
    'audit joined from 10.0.0.5',
    'billing (…bbbb) joined from 10.0.0.5',
    'billing (…aaaa) was removed: no heartbeat for 45s',
    'rebalance started: billing (…aaaa) timed out',
    'rebalance completed after 3s: billing (…bbbb) has 2, audit has 1',
    'the group became empty',
  ])
  expect(timeline[1]).toMatchObject({
    at: 4200,
    kind: 'assigned',
    moved: ['orders 2 from billing (…aaaa) to billing (…bbbb)'],
  })
})

test('the time without members does not count as a rebalance', () => {
  const timeline = timelineOf([
    event({ kind: 'rebalance-began', timestamp: 1000n }),
    event({ kind: 'emptied', timestamp: 1000n }),
    event({ kind: 'rebalance-began', timestamp: 60_000n }),
    event({
      kind: 'assigned',
      timestamp: 62_000n,
      assigned: [{ memberId: one, partitions: 2 }],
    }),
  ])
  expect(timeline[0]!.text).toBe(`rebalance completed after 2s: ${one} has 2`)
})
