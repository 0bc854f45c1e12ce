/** Groups that follow a formula, so that their true rates and times can be worked out. */
import { expect, test } from 'vitest'
import { GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import { buildGroup, buildRow } from './samples.ts'

/** The committed offset or the end of the log at a given second. */
type Offset = (second: number) => number
const grow =
  (rate: number, from = 0, everySeconds = 1): Offset =>
  (second) =>
    from + rate * everySeconds * Math.floor(second / everySeconds)
const limit = (offset: Offset, first: number, last: number) => (second: number) =>
  offset(Math.max(0, Math.min(second, last) - first))
const jump = (before: Offset, at: number, by: number) => (second: number) =>
  before(second) + (second < at ? 0 : by)

/** Samples the partitions of one member each second. `past` is where the brokers' records start. */
function watch(partitions: Offset[][], [first, last]: number[], more = {}): string {
  const { past = [], since = 0, hasMembers = true } = more as Record<string, never>
  const tracker = new GroupTracker()
  const record = (side: number) =>
    partitions.map((offsets, partition) => {
      const seconds = Array.from({ length: first! / 5 }, (_, step) => 5 * step)
      const points = seconds
        .filter((second) => second >= (past[2 * partition + side] ?? 0))
        .map((second) => ({ at: 1000 * second, offset: BigInt(offsets[side]!(second)) }))
        .filter(({ offset }, index, all) => offset !== all[index - 1]?.offset)
      return [`t-${partition}`, { topic: 't', partition, points }] as const
    })
  const recorded = { committed: record(0).map(([, each]) => each), ends: new Map(record(1)) }
  for (let second = first!; ; second++) {
    const rows = partitions.map((offsets, partition) => {
      const [currentOffset = 0n, logEndOffset = 0n] = offsets.map((offset) =>
        BigInt(offset(second)),
      )
      const consumerId = hasMembers ? 'm' : null
      return buildRow({ partition, currentOffset, logEndOffset, consumerId })
    })
    const group = buildGroup(rows, { hasMembers })
    tracker.add(1000 * second, group)
    if (second === first) tracker.addHistory(recorded, 1000 * since)
    if (second < last!) continue
    const { trend, produced, consumed, drainedInMs } = tracker.rate(group)
    const figures = [produced, consumed, drainedInMs && drainedInMs / 1000]
    return [trend, ...figures.map((each) => each && Math.round(each))].map(String).join(' ')
  }
}

const [still, read] = [grow(0), grow(50)]
const burst = jump(grow(0, 3000), 10, 1000)

// The result is the trend, the records written and read per second, and the seconds to drain.
test.for([
  [
    'a burst after catching up',
    [limit(read, 10, 99), jump(still, 10, 1000)],
    16,
    'draining 0 50 14',
  ],
  ['a burst on a backlog may repeat', [read, burst], 16, 'draining 0 50 null'],
  ['a burst has not repeated for 30 seconds', [read, burst], 45, 'draining 0 50 35'],
  ['bursts add half of what is read', [read, grow(25, 5200, 20)], 65, 'draining 25 50 129'],
  ['bursts add nearly all that is read', [read, grow(48, 5200, 20)], 65, 'draining 48 50 null'],
  ['the lag ends before the next burst', [read, grow(25, 2200, 20)], 65, 'draining 25 50 9'],
  ['bursts have stopped', [read, limit(grow(25, 5200, 20), 0, 40)], 95, 'draining 0 50 29'],
  ['the last commit is due', [limit(read, 0, 20), grow(0, 1100)], 21, 'draining 0 50 1'],
  ['the last commit is overdue', [limit(read, 0, 20), grow(0, 1100)], 28, 'draining 0 50 null'],
  ['a rare commit is awaited', [grow(50, 0, 9), grow(0, 1400)], 31, 'draining 0 50 5'],
  ['a steady backlog never drains', [read, grow(50, 5000)], 60, 'steady 50 50 null'],
  ['a small lag that grows never drains', [read, grow(55)], 20, 'growing 55 50 null'],
] as const)('live: %s', ([, offsets, second, result]) => {
  expect(watch([[...offsets]], [0, second])).toBe(result)
})

const written = grow(10, 18_000)
const usual = [read, written]

test.for([
  ['one sample is enough', [usual], {}, 'draining 10 50 150'],
  ["a member's partitions add up", [usual, usual], {}, 'draining 20 100 150'],
  [
    'a waiting partition has no estimate',
    [usual, [still, grow(0, 2000)]],
    {},
    'draining 10 50 null',
  ],
  [
    'partitions with unequal histories add up',
    [usual, usual],
    { past: [0, 0, 250, 250] },
    'draining 20 100 150',
  ],
  [
    'a lag without a past hides the trend',
    [usual, usual],
    { past: [0, 0, 0, 300] },
    'null 10 50 null',
  ],
  ['commits older than the ends are left out', [usual], { past: [0, 250] }, 'draining 10 50 150'],
  [
    'commits before a reset are ignored',
    [[jump(read, 280, -4000), written]],
    {},
    'draining 10 50 250',
  ],
  [
    'a reset just now leaves no figures',
    [[jump(read, 300, -4000), written]],
    {},
    'null null null null',
  ],
  ['a new assignment leaves no trend', [usual], { since: 299 }, 'null 10 50 null'],
  ['a long stall shows at once', [[still, written]], {}, 'growing 10 0 null'],
  ["idle time isn't a stall", [[still, limit(grow(10), 280, 300)]], {}, 'null 10 0 null'],
  ["without members, a move isn't reading", [usual], { hasMembers: false }, 'growing 10 0 null'],
] as const)("with the brokers' history, %s", ([, partitions, more, result]) => {
  expect(watch(partitions as never, [300, 300], more)).toBe(result)
})
