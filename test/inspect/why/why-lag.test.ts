import { expect, test } from 'vitest'
import type { Churn } from '../../../src/inspect/groups/churn.ts'
import type {
  GroupDetail,
  GroupPartitionView,
  GroupView,
  MemberView,
  Trend,
} from '../../../src/inspect/types.ts'
import { whyLag } from '../../../src/inspect/why/why-lag.ts'

type Given = {
  /** The lag of each partition, and the member that owns it. */
  readonly partitions: readonly (readonly [lag: bigint, member: string | null])[]
  readonly members: readonly string[]
  readonly written?: number
  /** Null if the group was first seen a moment ago. */
  readonly read?: number | null
  readonly trend?: Trend
  readonly drainedInMs?: number
  /** The log start offsets. The group has committed offset 0. */
  readonly start?: bigint
  readonly churn?: Churn
}

function reasons(given: Given) {
  const {
    partitions,
    members,
    written = 0,
    read = 0,
    trend,
    drainedInMs,
    start = 0n,
    churn = null,
  } = given
  const count = partitions.length
  const views = partitions.map(
    ([lag, memberId], partition): GroupPartitionView => ({
      topic: 'orders',
      partition,
      committed: 0n,
      start,
      end: lag,
      lag,
      timeLagMs: null,
      written: written / count,
      read: read === null ? null : read / count,
      trend: trend ?? null,
      drainedInMs: null,
      memberId,
      clientId: memberId,
    }),
  )
  const group: GroupView = {
    id: 'billing',
    type: 'consumer',
    state: 'Stable',
    members: members.length,
    topics: ['orders'],
    lag: partitions.reduce((sum, [lag]) => sum + lag, 0n),
    timeLagMs: null,
    trend: trend ?? null,
    drainedInMs: drainedInMs ?? null,
    lags: [],
  }
  const detail: GroupDetail = {
    id: 'billing',
    assignor: 'range',
    coordinator: 1,
    churn,
    members: members.map(
      (id): MemberView => ({
        id,
        instanceId: null,
        clientId: id,
        host: '127.0.0.1',
        assigned: views.filter(({ memberId }) => memberId === id),
      }),
    ),
    partitions: views,
  }
  return whyLag(group, detail)
}

test.each<[string, Given, string[]]>([
  [
    'everything is read',
    { partitions: [[0n, 'a']], members: ['a'], trend: 'drained' },
    ['It is caught up.'],
  ],
  [
    'the group has no running member',
    { partitions: [[9n, null]], members: [], trend: 'steady' },
    ['It has no active members.'],
  ],
  [
    'a rebalance is running',
    { partitions: [[9n, null]], members: ['a'], trend: 'steady' },
    ['It is rebalancing.'],
  ],
  [
    'the only member does not poll',
    { partitions: [[9n, 'a']], members: ['a'], written: 5, trend: 'growing' },
    ["Its members own partitions but haven't committed recently (a)."],
  ],
  [
    'there was no time for a commit yet',
    { partitions: [[9n, 'a']], members: ['a'], written: 5, read: null, trend: 'growing' },
    ['Its consume rate will be available in a few seconds.'],
  ],
  [
    'one member for two partitions is too slow',
    {
      partitions: [
        [60n, 'a'],
        [40n, 'a'],
      ],
      members: ['a'],
      written: 500,
      read: 100,
      trend: 'growing',
    },
    [
      'It is consuming 100/s, but producers are writing 500/s.',
      'Adding consumers would help: it has 1 member for 2 partitions.',
    ],
  ],
  [
    'retention deletes records faster than the group reads',
    { partitions: [[9n, null]], members: [], trend: 'growing', written: 5, start: 7n },
    ['It has no active members.', 'Records were deleted from orders 0 before they were committed.'],
  ],
  [
    'it catches up, and one partition has most of the lag',
    {
      partitions: [
        [99n, 'a'],
        [1n, 'b'],
      ],
      members: ['a', 'b', 'c'],
      written: 10,
      read: 20,
      trend: 'draining',
      drainedInMs: 10_000,
    },
    [
      'It is catching up: 20/s consumed, 10/s produced. Estimated time remaining: 10s.',
      '99% of the lag is in orders 0, which only one member can consume.',
      'No partitions are assigned to 1 member out of 3.',
    ],
  ],
  [
    'its members come and go',
    {
      partitions: [[380n, 'a']],
      members: ['a'],
      read: 306,
      trend: 'draining',
      drainedInMs: 70_000,
      churn: {
        rebalances: 7,
        overMs: 120_000,
        pausedShare: 0.4,
        left: ['worker-5', 'worker-4', 'worker-3', 'worker-2'],
        removedBecause: null,
      },
    },
    [
      'It rebalanced 7 times in the last 2m, and was paused for 40% of that time: members keep joining and leaving (worker-5, worker-4, worker-3 and 1 more).',
      'It is catching up: 306/s consumed, 0/s produced.',
    ],
  ],
])('explains the lag if %s', (_, given, expected) => {
  expect(reasons(given)).toEqual(expected)
})
