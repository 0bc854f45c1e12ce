import { expect, test } from 'vitest'
import { describeMissing, type Missing } from '../../../src/cli/output/gaps.ts'

const leaderless = (partition: number, brokers = [3]): Missing => ({
  topic: 't',
  partition,
  reason: 'leaderless',
  brokers,
  message: `cause ${partition}`,
})

test.each([
  {
    why: 'many partitions without a leader share one sentence',
    missing: Array.from({ length: 70 }, (_, partition) => leaderless(partition)),
    lines: [
      't-0, t-1, t-2, t-3, t-4, t-5, t-6, t-7 and 62 more: each has no leader, and is waiting for broker 3',
    ],
  },
  {
    why: 'a partition on other brokers keeps its own cause',
    missing: [leaderless(0, [2, 3]), leaderless(1), leaderless(2, [3, 2])],
    lines: ['t-0, t-2: each has no leader, and is waiting for broker 2 or 3', 't-1: cause 1'],
  },
  {
    why: 'one partition that two groups read keeps its cause',
    missing: ['a', 'b'].map((group) => ({ ...leaderless(0), group })),
    lines: ['t-0: cause 0'],
  },
  {
    why: 'partitions on unknown brokers keep their causes',
    missing: [leaderless(0, []), leaderless(1, [])],
    lines: ['t-0: cause 0', 't-1: cause 1'],
  },
])('in an incomplete answer, $why', ({ missing, lines }) => {
  expect(describeMissing(missing)).toEqual(lines.map((line) => `no answer for ${line}`))
})
