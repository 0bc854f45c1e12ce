/** Consumers with a past of commit periods, pauses and idle times, on a simulated clock. */
import { expect, test } from 'vitest'
import { type GroupLag, GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import { SeededRandom } from '../../sim/random.ts'
import { buildGroup, buildRow } from './samples.ts'
import { countSeeds } from './seeds.ts'

const seeds = countSeeds(12)

type Phase = {
  /** In an `outage`, nothing is written, read or measured. */
  readonly kind: 'run' | 'pause' | 'idle' | 'outage'
  readonly ms: number
  readonly periodMs: number
}

type History = {
  readonly phases: readonly Phase[]
  readonly partitions: number
  /** For how many commits the member stays with one partition. 0 if it reads all at once. */
  readonly turn: number
  /** Records per second, which the member also reads. */
  readonly rate: number
  /** Without a backlog, the member catches up at once after a pause. */
  readonly backlog: number
  readonly intervalMs: number
}

const stepMs = 100

function generate(random: SeededRandom, takesTurns: boolean): History {
  const pickPeriod = () => random.pick([200, 1000, 3000, 5000, 5000, 15_000, 30_000, 60_000])
  let periodMs = pickPeriod()
  const phases = Array.from({ length: 6 }, (): Phase[] => {
    if (random.chance(0.3)) periodMs = pickPeriod()
    const runMs = Math.max(periodMs, 2000) * (1 + 8 * random.number())
    const run: Phase = { kind: 'run', periodMs, ms: runMs }
    if (random.chance(0.15)) return [run]
    const kind = random.pick(['pause', 'pause', 'pause', 'idle', 'outage'] as const)
    // After a delay that is too short for a stall, the lag that it has added is growth.
    return [run, { kind, periodMs, ms: (2 * periodMs + 15_000) * (1 + 2 * random.number()) }]
  }).flat()
  return {
    phases,
    partitions: takesTurns ? 2 + random.below(7) : 1 + random.below(3),
    turn: takesTurns ? random.pick([1, 1, 1.3, 2, 3.5, 8]) : 0,
    rate: random.pick([10, 100, 3000]),
    backlog: takesTurns || random.chance(0.5) ? 1e7 : 0,
    intervalMs: random.pick([500, 1000, 1000, 2000]),
  }
}

/** `seen` counts the gaps in a row that samples have shown with the current period. */
function* play({ phases, partitions, turn, rate, backlog, intervalMs }: History) {
  const tracker = new GroupTracker()
  const positions = new Array<number>(partitions).fill(0)
  let committed = [...positions]
  let [at, end, turns, committedAt, shownAt, seen] = [0, backlog, 0, 0, 0, -1]
  let shown = ''
  for (const phase of phases) {
    const { kind, periodMs } = phase
    const startedAt = at
    if (kind !== 'pause') seen = -1
    for (; at < startedAt + phase.ms; at += stepMs) {
      if (kind === 'outage') continue
      const count = (rate * stepMs) / 1000
      if (kind !== 'idle') end += count / partitions
      if (kind !== 'pause') {
        if (turn === 0) positions.fill(backlog === 0 ? end : positions[0]! + count / partitions)
        else {
          positions[Math.floor(turns + 1e-6) % partitions]! += count
          turns += stepMs / (turn * periodMs)
        }
        if (at - committedAt >= periodMs) [committed, committedAt] = [[...positions], at]
      }
      if (at % intervalMs !== 0) continue
      if (committed.map(Math.floor).join() !== shown) {
        shown = committed.map(Math.floor).join()
        shownAt = at
        if (committedAt >= startedAt) seen++
      }
      const rows = committed.map((offset, partition) => row(partition, offset, end))
      const rated = tracker.add(at, buildGroup(rows))
      yield { at, phase, seen, waitedMs: at - shownAt, rated }
    }
  }
}

const row = (partition: number, offset: number, end: number, consumerId: string | null = 'm') =>
  buildRow({
    partition,
    consumerId,
    currentOffset: BigInt(Math.floor(offset)),
    logEndOffset: BigInt(Math.floor(end)),
  })

const isStall = ({ trend, consumed }: Pick<GroupLag, 'trend' | 'consumed'>): boolean =>
  trend === 'growing' && consumed === 0

test.each([
  ['at once', false],
  ['in turn', true],
])(
  'whatever its past, a member that reads its partitions %s is only growing in a stall',
  (_, takesTurns) => {
    const checked = { laterStalls: 0, healthy: 0 }
    for (let seed = 1; seed <= seeds; seed++) {
      const history = generate(new SeededRandom(seed), takesTurns)
      const { intervalMs, phases } = history
      for (const { at, phase, seen, waitedMs, rated } of play(history)) {
        if (seen < 3) continue
        const fail = (state: string) =>
          expect.fail(
            `a ${state} group is ${rated.trend} at ${at} ms of seed ${seed}: ${JSON.stringify(history)}`,
          )
        // Samples round the period up, and see a commit up to one interval late.
        const limitMs = Math.max(
          10_000,
          2 * intervalMs * (Math.ceil(phase.periodMs / intervalMs) + 1),
        )
        if (phase.kind === 'pause' && waitedMs > limitMs) {
          if (![rated, ...rated.rows].every(isStall)) fail('stalled')
          if (phases.indexOf(phase) > 1) checked.laterStalls++
        } else if (phase.kind === 'run') {
          if (rated.trend === 'growing') fail('healthy')
          checked.healthy++
        }
      }
    }
    expect(Math.min(checked.laterStalls, checked.healthy)).toBeGreaterThan(10 * seeds)
  },
)

/** Each partition gets 10 records a second, and catches up at the seconds that its script names. */
function watch(
  scripts: readonly ((second: number) => boolean)[],
  owner: string | null = 'm',
): GroupLag[] {
  const tracker = new GroupTracker()
  const committed = scripts.map(() => 0)
  return Array.from({ length: 240 }, (_, second) => {
    const rows = scripts.map((commits, partition) => {
      if (commits(second)) committed[partition] = 10 * second
      return row(partition, committed[partition]!, 10 * second + 1, owner)
    })
    return tracker.add(1000 * second, buildGroup(rows))
  })
}

const every =
  (period: number, ...phases: number[]) =>
  (second: number) =>
    phases.includes(second % period)
/** Runs for 20 seconds, and then stands still for 30. */
const atBreakpoints = every(50, 0, 5, 10, 15, 20)

test.each([
  ['a consumer', [atBreakpoints]],
  ['a consumer of two partitions', [atBreakpoints, atBreakpoints]],
  ["one of a member's partitions", [atBreakpoints, every(5, 0)]],
])('each stall of %s looks like the first', (_, scripts) => {
  const rows = watch(scripts).map(({ rows }) => rows.find(({ partition }) => partition === 0)!)
  for (const from of [0, 50, 100, 150]) {
    expect(rows[from + 20]!.trend, `at ${from + 20} s`).toBe('steady')
    expect(rows.slice(from + 33, from + 50).filter((rated) => !isStall(rated))).toEqual([])
  }
})

test.each([
  ['slows down to a commit every 30 seconds', [(at: number) => at % (at < 30 ? 5 : 30) === 0], 'm'],
  ['wakes every 30 seconds and commits three times', [every(30, 0, 1, 2)], 'm'],
  ['commits one partition after the other', [0, 1, 2, 3, 4].map((at) => every(30, at)), 'm'],
  ['consists of consumers that use assign()', [0, 2, 4, 6].map((at) => every(30, at)), null],
  [
    'gives each partition a turn of four commits',
    [every(40, 0, 5, 10, 15), every(40, 20, 25, 30, 35)],
    'm',
  ],
])("a group that %s doesn't stall, nor does any partition", (_, scripts, owner) => {
  const stalledAt = watch(scripts, owner).findIndex(
    (rated, second) => second >= 90 && [rated, ...rated.rows].some(isStall),
  )
  expect(stalledAt).toBe(-1)
})

test("a member whose turns are about as long as its commit period isn't growing", () => {
  const phases = [{ kind: 'run', ms: 120_000, periodMs: 15_000 }] as const
  const history = { phases, partitions: 2, turn: 1.3, rate: 100, backlog: 1e7, intervalMs: 1000 }
  expect([...play(history)].map(({ rated }) => rated.trend)).not.toContain('growing')
})

/** Commits after each of these numbers of seconds, and then stands still. */
function afterGaps(...gaps: number[]): (second: number) => boolean {
  const seconds = [0]
  for (const gap of gaps) seconds.push(seconds.at(-1)! + gap)
  return (second) => seconds.includes(second)
}

test('a consumer whose jobs vary in length only stalls once it stops', () => {
  const jobs = [3, 8, 2, 14, 4, 1, 18]
  const rated = watch([afterGaps(...jobs, ...jobs, ...jobs)])
  expect(rated.slice(0, 150).findIndex(isStall)).toBe(-1)
  expect(rated.slice(190).every(isStall)).toBe(true)
})

test("a delay and a pause don't make a consumer with a timer irregular", () => {
  const rated = watch([afterGaps(5, 5, 5, 5, 11, 5, 5, 5, 22, 5)])
  expect(rated.slice(73 + 13).every(isStall)).toBe(true)
})

test("when pauses become usual, the last run's trend doesn't outlast the next one", () => {
  const rated = watch([afterGaps(5, 5, 5, 5, 30, 5, 30, 5, 30, 5)])
  expect(rated[125 + 20]).toMatchObject({ trend: null, consumed: 0 })
})
