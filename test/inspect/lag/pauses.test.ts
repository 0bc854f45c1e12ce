/** Consumers that keep pausing, and estimates that the facts contradict. */
import { expect, test } from 'vitest'
import { GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import { SeededRandom } from '../../sim/random.ts'
import { buildGroup, buildRow } from './samples.ts'
import { countSeeds } from './seeds.ts'
import { play, type Workload } from './workloads.ts'

const seeds = countSeeds(12)
const firstSeed = Number(process.env.JACKDAW_LAG_FIRST_SEED ?? 1)

/** Over a whole cycle, the member reads `share` of what is written. */
function generate(random: SeededRandom, share: number, cyclesMs: readonly number[]): Workload {
  const between = (min: number, max: number) => min * (max / min) ** random.number()
  const cycleMs = between(cyclesMs[0]!, cyclesMs[1]!)
  const runShare = between(0.25, 0.75)
  const periodMs = random.pick([200, 1000, 5000, 5000])
  const written = between(10, 2000)
  const read = (share * written) / runShare
  const member = {
    ...{ read, written, burstMs: 0, phaseMs: random.number() * periodMs },
    partitions: 1 + random.below(4),
    backlog: written * (share > 1 ? 400 : between(10, 400)),
    turn: read * random.pick([0.01, 0.01, between(1, 20)]),
  }
  const limit = {
    ...{ cycleMs, runMs: runShare * cycleMs, phaseMs: random.number() * cycleMs },
    commitsMeanwhile: random.chance(0.5),
  }
  const intervalMs = random.pick([500, 1000, 1000, 2000])
  return { members: [member], limit, periodMs, intervalMs, durationMs: 400_000 }
}

function* playSeeds(share: number, cyclesMs: readonly number[]) {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const random = new SeededRandom(seed)
    const workload = generate(random, share, cyclesMs)
    yield {
      about: `seed ${seed}: ${JSON.stringify(workload)}`,
      workload,
      samples: play(workload, random),
    }
  }
}

const measureShare = <T>(items: readonly T[], matches: (item: T) => unknown) =>
  items.filter(matches).length / items.length

test.each([
  { cycles: 'up to 40 seconds', cyclesMs: [6000, 40_000], afterMs: 120_000 },
  { cycles: '90 seconds', cyclesMs: [90_000, 90_000], afterMs: 270_000 },
])(
  "a group that falls behind by a fifth in cycles of $cycles isn't draining",
  ({ cyclesMs, afterMs }) => {
    for (const { about, samples } of playSeeds(0.8, cyclesMs)) {
      const late = samples.filter(({ at }) => at > afterMs)
      const share = measureShare(
        late,
        ({ trend, drainedInMs }) => drainedInMs || trend === 'draining',
      )
      expect.soft(share, about).toBeLessThanOrEqual(0.1)
    }
  },
)

const cycles = { '30 to 40 seconds': [30_000, 40_000], '90 seconds': [90_000, 90_000] }

test.each(Object.entries(cycles))(
  'a group that gains ground in cycles of %s has an estimate late in each run',
  (_, cyclesMs) => {
    let checked = 0
    for (const { about, workload, samples } of playSeeds(1.2, cyclesMs)) {
      const { cycleMs, runMs, phaseMs } = workload.limit!
      // A trend needs a few commits, and over 3 seconds.
      const settledMs = 5000 + 3 * Math.max(workload.periodMs, workload.intervalMs)
      const running = samples.filter(({ at }) => {
        const sinceMs = (at + phaseMs) % cycleMs
        return at > cycleMs && sinceMs > settledMs && sinceMs < runMs
      })
      checked += running.length
      if (running.length === 0) continue
      expect
        .soft(
          measureShare(running, ({ drainedInMs }) => drainedInMs),
          about,
        )
        .toBeGreaterThan(0.9)
    }
    expect(checked).toBeGreaterThan(10 * seeds)
  },
)

/** Gets 10 records a second, and reads 15 a second for 20 seconds out of 40. */
function watchLimited({ limit, ...more }: Partial<Omit<Workload, 'limit'>> & { limit?: object }) {
  const member = { partitions: 1, read: 15, written: 10, backlog: 3000 }
  const workload = {
    members: [{ ...member, turn: 1, burstMs: 0, phaseMs: 300 }],
    ...{ periodMs: 5000, intervalMs: 1000, durationMs: 300_000, ...more },
    limit: { cycleMs: 40_000, runMs: 20_000, phaseMs: 0, commitsMeanwhile: true, ...limit },
  }
  return play(workload, new SeededRandom(1))
}

test('a group that loses ground is growing throughout its cycle, at its average rate', () => {
  const late = watchLimited({}).filter(({ at }) => at > 120_000)
  expect(new Set(late.map(({ trend }) => trend))).toEqual(new Set(['growing']))
  const rates = late.flatMap(({ consumed }) => consumed || [])
  expect(measureShare(rates, (rate) => Math.abs(rate - 7.5) < 1)).toBeGreaterThan(0.9)
})

test.each([
  { past: 'a rate limit that was lifted', given: { limit: { liftedAt: 160_000 } }, from: 225_000 },
  { past: 'a deploy', given: { limit: { liftedAt: 0 }, pause: [30_000, 130_000] }, from: 150_000 },
] as const)('a group that catches up after $past is draining', ({ given, from }) => {
  const late = watchLimited(given).filter(({ at }) => at > from)
  expect(measureShare(late, ({ drainedInMs }) => drainedInMs)).toBe(1)
})

/** The reports for each second, with 10 new records a second and these commits. */
function watchCommits(backlog: number, commits: Record<number, number>, seconds: number) {
  const tracker = new GroupTracker()
  let committed = 0
  return Array.from({ length: seconds }, (_, second) => {
    committed = commits[second] ?? committed
    const offsets = {
      currentOffset: BigInt(committed),
      logEndOffset: BigInt(backlog + 10 * second),
    }
    return tracker.add(1000 * second, buildGroup([buildRow({ ...offsets, consumerId: 'm' })]))
  })
}

test('an estimate counts down to the last commit, and is dropped when that is overdue', () => {
  const reports = watchCommits(850, { 5: 250, 10: 500, 15: 750, 20: 1000 }, 32)
  const secondsLeft = reports.slice(20).map(({ drainedInMs }) => drainedInMs && drainedInMs / 1000)
  expect(secondsLeft).toEqual([5, 4, 3, 2, 1, 1, 1, 1, 1, null, null, null])
})

test('a consumer that keeps up with jobs of 2 or 18 seconds has no estimate in a long one', () => {
  const commits: Record<number, number> = {}
  const longJobsAt: number[] = []
  let second = 0
  for (const jobSeconds of Array.from({ length: 4 }, () => [2, 2, 2, 2, 18, 2, 2, 2, 18]).flat()) {
    if (jobSeconds === 18) longJobsAt.push(second)
    commits[second + jobSeconds] = 10 * second
    second += jobSeconds
  }
  const reports = watchCommits(0, commits, second)
  const waiting = longJobsAt.flatMap((from) => reports.slice(from + 6, from + 18))
  expect(waiting.filter(({ drainedInMs }) => drainedInMs)).toEqual([])
})

test('a member that falls behind gets no estimate when it turns to another partition', () => {
  const tracker = new GroupTracker()
  const offsets = [0, 0]
  let committed = [0, 0]
  for (let second = 0; second < 200; second++) {
    if (second % 5 === 0) committed = [...offsets]
    offsets[Math.floor(second / 43) % 2]! += 8
    const rows = committed.map((offset, partition) =>
      buildRow({
        ...{ partition, consumerId: 'm' },
        ...{ currentOffset: BigInt(offset), logEndOffset: BigInt(600 + 5 * second) },
      }),
    )
    const rated = tracker.add(1000 * second, buildGroup(rows))
    expect(rated.drainedInMs, `at ${second} s`).toBeNull()
    expect(rated.trend, `at ${second} s`).not.toBe('draining')
  }
})

/** The reports for each second, with a large backlog, these rates and a commit every 5 seconds. */
function watchRates(findRates: (second: number) => { written: number; read: number }) {
  const tracker = new GroupTracker()
  let [end, position, committed] = [100_000, 0, 0]
  return Array.from({ length: 400 }, (_, second) => {
    const { written, read } = findRates(second)
    end += written
    position += read
    if (second % 5 === 2) committed = position
    const offsets = { currentOffset: BigInt(committed), logEndOffset: BigInt(end) }
    return tracker.add(1000 * second, buildGroup([buildRow({ ...offsets, consumerId: 'm' })]))
  })
}

test.each([
  { change: 'its producer stops', written: 0, read: 150 },
  { change: 'it reads twice as fast', written: 100, read: 300 },
])('a group that has lost ground is draining in its next run once $change', (later) => {
  const reports = watchRates((second) => {
    const { written, read } = second < 360 ? { written: 100, read: 150 } : later
    return { written, read: second % 90 < 45 ? read : 0 }
  })
  expect(reports[300]!.trend).toBe('growing')
  expect(new Set(reports.slice(380).map(({ trend }) => trend))).toEqual(new Set(['draining']))
})

test.each([
  { apartSeconds: 70, trend: null },
  { apartSeconds: 170, trend: 'draining' },
])(
  'the trend after two deploys $apartSeconds seconds apart is $trend',
  ({ apartSeconds, trend }) => {
    const isDeploying = (second: number) =>
      [30, 30 + apartSeconds].some((from) => second >= from && second < from + 40)
    const reports = watchRates((second) => ({ written: 100, read: isDeploying(second) ? 0 : 115 }))
    expect(reports[apartSeconds + 100]!.trend).toBe(trend)
    expect(reports.at(-1)!.trend).toBe('draining')
  },
)
