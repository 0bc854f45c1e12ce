/** Consumers with constant rates, whose trend is known by construction. */
import { expect, test } from 'vitest'
import { GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import type { Trend } from '../../../src/inspect/types.ts'
import { SeededRandom } from '../../sim/random.ts'
import { buildGroup, buildRow } from './samples.ts'
import { countSeeds } from './seeds.ts'

const seeds = countSeeds(40)

type Workload = {
  readonly truth: Trend
  readonly periodMs: number
  readonly intervalMs: number
  readonly durationMs: number
  readonly partitions: readonly { written: number; read: number; lag: number; phaseMs: number }[]
}

function generate(random: SeededRandom): Workload {
  const between = (min: number, max: number) => min * (max / min) ** random.number()
  const truth = random.pick(['steady', 'growing', 'draining'] as const)
  const periodMs = random.chance(0.3)
    ? random.pick([100, 1000, 5000, 60_000])
    : between(100, 60_000)
  const durationMs = Math.max(240_000, 10 * periodMs)
  const ratio = { steady: 1, growing: 1 - between(0.1, 0.9), draining: 1 + between(0.1, 2) }[truth]
  const hasBacklog = random.chance(0.5)
  const partitions = Array.from({ length: 1 + random.below(4) }, () => {
    const written = between(2, 5000)
    const read = written * ratio
    const drained = (Math.max(0, read - written) * (durationMs + periodMs)) / 1000
    const lag = drained + (hasBacklog || truth === 'draining' ? written * between(5, 1000) : 0)
    return { written, read, lag, phaseMs: random.number() * periodMs }
  })
  return {
    truth,
    periodMs,
    intervalMs: random.pick([200, 1000, 1000, 2000]),
    durationMs,
    partitions,
  }
}

/** The trends of the samples, each with the fewest commits that a partition has made by then. */
function watch({ periodMs, intervalMs, durationMs, partitions }: Workload, random: SeededRandom) {
  const tracker = new GroupTracker()
  const samples: { trend: Trend | null; commits: number }[] = []
  for (let at = 0; at < durationMs; at += intervalMs * (1 + 0.1 * random.number())) {
    const endAt = at + 0.1 * intervalMs * random.number()
    const counts = partitions.map(({ phaseMs }) => Math.floor((at + phaseMs) / periodMs))
    const rows = partitions.map(({ written, read, lag, phaseMs }, partition) => {
      const committedAt = counts[partition]! * periodMs - phaseMs
      return buildRow({
        partition,
        currentOffset: BigInt(Math.floor(1e6 + (read * committedAt) / 1000)),
        logEndOffset: BigInt(Math.floor(1e6 + lag + (written * endAt) / 1000)),
      })
    })
    samples.push({
      trend: tracker.add(endAt, buildGroup(rows)).trend,
      commits: Math.min(...counts),
    })
  }
  return samples
}

test('with constant rates, the trend is never wrong about a direction, and soon right', () => {
  const total = { right: 0, all: 0 }
  for (let seed = 1; seed <= seeds; seed++) {
    const random = new SeededRandom(seed)
    const workload = generate(random)
    const { truth } = workload
    const samples = watch(workload, random).filter(({ trend }) => trend !== 'drained')
    const about = `seed ${seed}: ${JSON.stringify(workload)}`
    const wrong = samples.find(
      ({ trend }) => trend !== null && trend !== 'steady' && trend !== truth,
    )
    expect(wrong, about).toBeUndefined()
    const late = samples.filter(({ commits }) => commits >= 4)
    const right = late.filter(({ trend }) => trend === truth).length
    // Commits that are more frequent than samples take some seconds to show a small difference.
    expect(right, about).toBeGreaterThanOrEqual(0.85 * late.length)
    total.right += right
    total.all += late.length
  }
  expect(total.right / total.all).toBeGreaterThanOrEqual(0.95)
})

type Script = {
  /** The offsets at a second. */
  committed(second: number): number
  end(second: number): number
  hasMembers?: boolean
}

/** The trends, with the second at which each began. */
function listChanges({ committed, end, hasMembers = true }: Script): string[] {
  const tracker = new GroupTracker()
  const changes: string[] = []
  let before: Trend | null = null
  for (let second = 0; second < 150; second++) {
    const row = buildRow({
      currentOffset: BigInt(committed(second)),
      logEndOffset: BigInt(end(second)),
    })
    const { trend } = tracker.add(second * 1000, buildGroup([row], { hasMembers }))
    if (trend !== before) changes.push(`${second} ${trend}`)
    before = trend
  }
  return changes
}

const end = (second: number) => 10_000 + 20 * second
const every = (period: number, second: number) => second - (second % period)

test.each<[string, Script, string[]]>([
  ['has no members', { committed: () => 0, end, hasMembers: false }, ['1 growing']],
  [
    'has no members or new records',
    { committed: () => 0, end: () => 9, hasMembers: false },
    ['1 steady'],
  ],
  [
    'commits without joining',
    { committed: (second) => 40 * every(5, second), end, hasMembers: false },
    ['1 growing', '15 draining'],
  ],
  ['has members, but never commits', { committed: () => 0, end }, ['123 growing']],
  [
    'stops committing',
    { committed: (second) => 20 * every(5, Math.min(second, 30)), end },
    ['15 steady', '43 growing'],
  ],
  [
    'is reset to an earlier offset',
    { committed: (second) => 20 * every(5, second) + (second < 42 ? 5000 : 0), end },
    ['15 steady', '42 null', '55 steady'],
  ],
  [
    'falls behind by 3%',
    { committed: (second) => Math.round(19.4 * every(5, second)), end },
    ['15 steady', '50 growing'],
  ],
  [
    'keeps a backlog from one burst',
    { committed: (second) => 20 * every(5, second), end: (at) => end(at) + (at < 32 ? 0 : 500) },
    ['15 steady', '32 null', '35 growing', '40 null', '45 steady'],
  ],
  [
    'was idle, and gets records that it never commits',
    { committed: () => 0, end: (second) => 100 * Math.max(0, second - 30) },
    ['0 drained', '31 null'],
  ],
])('the trend of a group that %s', (_, script, changes) => {
  expect(listChanges(script)).toEqual(changes)
})

test.each([0, 1, 2, 3, 4])("the brokers' history gives a trend at once, at phase %i", (phase) => {
  const points = (getOffset: (second: number) => number, shift: number) =>
    Array.from({ length: 12 }, (_, step) => 5 * step + shift).map((second) => ({
      at: second * 1000,
      offset: BigInt(getOffset(second)),
    }))
  const committed = (second: number) => 20 * every(5, second + 2)
  const place = { topic: 't', partition: 0 }
  const tracker = new GroupTracker()
  for (let second = 60; second < 90; second++) {
    const offsets = { currentOffset: BigInt(committed(second)), logEndOffset: BigInt(end(second)) }
    const group = buildGroup([buildRow(offsets)])
    tracker.add(second * 1000, group)
    if (second === 60) {
      const ends = new Map([['t-0', { ...place, points: points(end, phase) }]])
      tracker.addHistory({ committed: [{ ...place, points: points(committed, 4) }], ends }, 0)
    }
    expect(tracker.rate(group).trend, `at ${second} s`).toBe('steady')
  }
})
