import { expect, test } from 'vitest'
import type { GroupHistory, HistoryEvent } from '../../../src/client/admin/history.ts'
import { passedAt } from '../../../src/inspect/why/passages.ts'

const place = { topic: 'orders', partition: 0, offset: 17n }

const event = (at: number, kind: string, more: Partial<HistoryEvent> = {}): HistoryEvent => ({
  ...{ timestamp: BigInt(at), kind, memberId: null, groupInstanceId: null, clientId: null },
  ...{ clientHost: null, reason: null, generation: 1, protocol: null, assigned: [] },
  ...{ moved: [], movedCount: 0, brokerId: 1, ...more },
})

const joined = (at: number, id: string) =>
  event(at, 'joined', { memberId: id, clientId: `c-${id}` })

const moved = (at: number, from: string | null, to: string) =>
  event(at, 'assigned', { moved: [{ topic: 'orders', partition: 0, from, to }] })

const history = (points: [at: number, offset: bigint][], events: HistoryEvent[]): GroupHistory => ({
  events,
  committed: [{ ...place, points: points.map(([at, offset]) => ({ at, offset })) }],
})

test.each<[string, GroupHistory, ReturnType<typeof passedAt>]>([
  [
    'the member that held the partition',
    history(
      [
        [10_000, 5n],
        [50_000, 18n],
        [90_000, 30n],
      ],
      [joined(1000, 'a'), moved(1000, null, 'a'), joined(20_000, 'b'), moved(20_000, 'a', 'b')],
    ),
    { at: 50_000, members: ['c-b'], isByMember: true },
  ],
  [
    'both members if the partition moved between two samples',
    history(
      [
        [10_000, 5n],
        [50_000, 18n],
      ],
      [joined(1000, 'a'), moved(1000, null, 'a'), joined(48_000, 'b'), moved(48_000, 'a', 'b')],
    ),
    { at: 50_000, members: ['c-a', 'c-b'], isByMember: true },
  ],
  [
    'the last time if the group was reset',
    history(
      [
        [10_000, 20n],
        [50_000, 0n],
        [90_000, 20n],
      ],
      [joined(1000, 'a'), moved(1000, null, 'a')],
    ),
    { at: 90_000, members: ['c-a'], isByMember: true },
  ],
  [
    'no reader if the group was empty just before, because a reset may have skipped the record',
    history(
      [
        [10_000, 5n],
        [50_000, 18n],
      ],
      [joined(1000, 'a'), moved(1000, null, 'a'), event(47_000, 'emptied')],
    ),
    { at: 50_000, members: ['c-a'] },
  ],
  [
    'no reader if a member joined just after a possible reset',
    history(
      [
        [10_000, 5n],
        [50_000, 18n],
      ],
      [joined(48_000, 'a'), moved(48_000, null, 'a')],
    ),
    { at: 50_000, members: ['c-a'] },
  ],
  [
    'no reader for a first commit, because the member may have started past the record',
    history([[50_000, 18n]], [joined(41_000, 'a'), moved(41_000, null, 'a')]),
    { at: 50_000, members: ['c-a'] },
  ],
  [
    'nothing if the record was read before the history begins',
    history([[50_000, 20n]], [joined(1000, 'a'), moved(1000, null, 'a')]),
    null,
  ],
])('the history names %s', (_, given, expected) => {
  expect(passedAt(given, place)).toEqual(expected)
})
