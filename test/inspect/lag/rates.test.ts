/** Consumers that take partitions in turn, pause or get reset, and producers that send bursts. */
import { expect, test } from 'vitest'
import { formatLag } from '../../../src/inspect/lag/figure.ts'
import { GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import { SeededRandom } from '../../sim/random.ts'
import { buildGroup, buildRow } from './samples.ts'
import { generate, kinds, type Member, play, type Workload } from './workloads.ts'

const seeds = Number(process.env.JACKDAW_LAG_SEEDS ?? 12)

const isWithin = (share: number, value: number | null, truth: number) =>
  value !== null && Math.abs(value - truth) <= share * truth
const measureShare = (results: readonly boolean[]) =>
  results.filter(Boolean).length / results.length

test.each(kinds)('with %s, the read rate and the time to drain hold', (kind) => {
  const results = { rate: [] as boolean[], time: [] as boolean[], shown: [] as boolean[] }
  for (let seed = 1; seed <= seeds; seed++) {
    const random = new SeededRandom(seed)
    const workload = generate(kind, random)
    const { members, pause = [0, 0], periodMs } = workload
    const read = members.reduce((sum, member) => sum + member.read, 0)
    const neverDrains = members.some((member) => member.written > member.read)
    // Bursts have no rate until they have repeated.
    const steadyAt = Math.max(pause[1], ...members.map(({ burstMs }) => 1.5 * burstMs))
    const described = JSON.stringify(workload)
    for (const sample of play(workload, random)) {
      const { at, consumed, drainedInMs, leftMs, commits } = sample
      const about = `seed ${seed} at ${at} ms: ${described}`
      if (neverDrains && drainedInMs) expect.fail(`an estimate for ${about}`)
      if (!sample.hasMembers && consumed) expect.fail(`a read rate for ${about}`)
      if (sample.isPaused && at > pause[0] + 17_000 && drainedInMs) expect.fail(about)
      if (commits < 4) continue
      results.rate.push(isWithin(0.2, consumed, read))
      // The last commit periods can't be timed to 30%.
      if (at < steadyAt || leftMs < 2 * periodMs || !Number.isFinite(leftMs)) continue
      results.shown.push(drainedInMs !== null)
      if (drainedInMs !== null) results.time.push(isWithin(0.3, drainedInMs, leftMs))
    }
  }
  if (process.env.JACKDAW_LAG_SEEDS) console.log(kind, Object.values(results).map(measureShare))
  expect(measureShare(results.rate), 'read rates').toBeGreaterThanOrEqual(0.95)
  expect(measureShare(results.time), 'estimates').toBeGreaterThanOrEqual(0.9)
  expect(measureShare(results.shown), 'samples with an estimate').toBeGreaterThanOrEqual(0.9)
})

test.each([
  ['report fetches', true],
  ["don't report fetches", undefined],
])(
  "a member that can't reach a leader gets no estimate from brokers that %s",
  (_, reportsFetches) => {
    for (let seed = 1; seed <= seeds; seed++) {
      const random = new SeededRandom(seed)
      const { members, ...rest } = generate('in turn', random)
      const workload = {
        ...{ ...rest, reportsFetches, durationMs: 60_000 },
        ...{ brokers: 3, unreachableId: 2 + random.below(2) },
        members: members.map((member) => ({ ...member, partitions: 2 + member.partitions })),
      }
      const promise = play(workload, random).find(({ drainedInMs }) => drainedInMs)
      expect(promise, `seed ${seed}: ${JSON.stringify(workload)}`).toBeUndefined()
    }
  },
)

const member: Member = {
  ...{ partitions: 1, read: 60, written: 30, backlog: 0 },
  ...{ turn: 1000, burstMs: 0, phaseMs: 300 },
}
const watch = (given: Partial<Member>, more: Partial<Workload> = {}) =>
  play(
    {
      members: [{ ...member, ...given }],
      periodMs: 1000,
      intervalMs: 1000,
      durationMs: 120_000,
      ...more,
    },
    new SeededRandom(1),
  )

test.each([1, 3])(
  "a lag that falls after a burst isn't growing, in %i partitions",
  (partitions) => {
    const samples = watch({ burstMs: 20_000, partitions })
    const falling = samples.filter(
      ({ lag }, index) => lag > 0n && lag < (samples[index - 1]?.lag ?? 0n),
    )
    expect(falling.filter(({ trend }) => trend === 'growing')).toEqual([])
    expect(measureShare(falling.map(({ trend }) => trend === 'draining'))).toBeGreaterThan(0.8)
  },
)

test.each([0, 6000])('repeated bursts have one write rate, with a backlog of %i', (backlog) => {
  const samples = watch({ burstMs: 20_000, backlog }).filter(({ at }) => at > 35_000)
  expect(samples.filter(({ produced }) => !isWithin(0.1, produced, 30))).toEqual([])
})

test('the write rate returns to 0 after the last burst', () => {
  const tracker = new GroupTracker()
  const rates = Array.from({ length: 100 }, (_, second) => {
    const end = BigInt(300 * Math.min(4, Math.floor(second / 15)))
    const row = buildRow({ currentOffset: end, logEndOffset: end })
    return tracker.add(second * 1000, buildGroup([row])).produced
  })
  expect([rates[50], rates[70], rates[99]]).toEqual([20, 20, 0])
})

test('bursts that outpace the consumer get no estimate', () => {
  const samples = watch({ burstMs: 20_000, written: 80 })
  expect(samples.filter(({ at, drainedInMs }) => at > 30_000 && drainedInMs)).toEqual([])
})

test('a consumer that uses assign() and takes partitions in turn has one read rate', () => {
  const given = { partitions: 6, read: 50, written: 10, backlog: 6000 }
  const samples = watch(given, { isManual: true, periodMs: 5000 }).filter(({ at }) => at > 25_000)
  expect(measureShare(samples.map(({ consumed }) => isWithin(0.2, consumed, 50)))).toBeGreaterThan(
    0.95,
  )
})

const fast = (second: number) => ({ currentOffset: 50 * second, logEndOffset: 9000 })
const fastUpTo = (lastStableOffset: number) => (second: number) => ({
  ...fast(second),
  lastStableOffset,
})
const transactional = (second: number) => ({
  currentOffset: 50 * second,
  lastStableOffset: 9000 + 50 * Math.floor(second / 5),
  logEndOffset: 9000 + 10 * second,
})
const stuck = () => ({ currentOffset: 0, logEndOffset: 100 })
const stuckAt = (given: object) => () => ({ ...stuck(), ...given })
const current = (second: number) => ({ currentOffset: 9 * second, logEndOffset: 9 * second + 1 })

test.each([
  ['waits for its turn', [fast, stuck], ['m', 'm'], true],
  [
    'waits at a leader that its member may not reach',
    [fast, stuckAt({ leaderId: 2 })],
    ['m', 'm'],
    false,
  ],
  [
    "waits at the group's coordinator",
    [(second: number) => ({ ...fast(second), leaderId: 2 }), stuck],
    ['m', 'm'],
    true,
  ],
  [
    'waits in a topic that its member may not read',
    [fast, stuckAt({ topic: 'u' })],
    ['m', 'm'],
    false,
  ],
  [
    'is fetched from another leader and topic',
    [fast, stuckAt({ leaderId: 2, topic: 'u', isFetched: true })],
    ['m', 'm'],
    true,
  ],
  ["isn't fetched from the same leader", [fast, stuckAt({ isFetched: false })], ['m', 'm'], false],
  ['has no owner', [fast, stuck], ['m', null], false],
  ['belongs to a member that has stopped', [fast, stuck], ['m', 'other'], false],
  [
    'is passed over, while its member keeps up elsewhere',
    [fast, stuck, current],
    ['m', 'm', 'm'],
    false,
  ],
  [
    'is behind an open transaction',
    [fast, () => ({ ...stuck(), lastStableOffset: 0 })],
    ['m', 'm'],
    false,
  ],
  [
    'waits for its turn, and has an open transaction ahead',
    [fast, stuckAt({ lastStableOffset: 99 })],
    ['m', 'm'],
    false,
  ],
  ['is read towards an open transaction', [fastUpTo(8999)], ['m'], false],
  ['is read past an open transaction', [fastUpTo(10)], ['m'], true],
  ['is written in short transactions', [transactional], ['m'], true],
  ['belongs to a member that keeps up', [fast, current], ['m', 'other'], true],
])('a draining group has an estimate or none if a partition %s', (_, scripts, owners, hasOne) => {
  const tracker = new GroupTracker()
  const reports = Array.from({ length: 30 }, (_, second) => {
    const rows = scripts.map((script, partition) => {
      const offsets = Object.entries(script(second)).map(([name, at]) => [
        name,
        name.endsWith('Offset') ? BigInt(at as number) : at,
      ])
      return buildRow({ partition, consumerId: owners[partition]!, ...Object.fromEntries(offsets) })
    })
    return tracker.add(second * 1000, buildGroup(rows))
  })
  expect(reports.at(-1)).toMatchObject({
    trend: 'draining',
    drainedInMs: hasOne ? expect.any(Number) : null,
  })
})

test('two resets of an empty group are no reading, and its lag keeps growing', () => {
  const tracker = new GroupTracker()
  for (let second = 0; second < 60; second++) {
    const currentOffset = second < 20 ? 0n : second < 30 ? 2000n : 4000n
    const row = buildRow({ currentOffset, logEndOffset: BigInt(5000 + 10 * second) })
    const rated = tracker.add(second * 1000, buildGroup([row], { hasMembers: false }))
    if (second > 0) expect(rated, `at ${second} s`).toMatchObject({ consumed: 0, trend: 'growing' })
  }
})

const uncommitted = buildRow({ partition: 1, currentOffset: null, logEndOffset: 300n })
const committed = buildRow({ logEndOffset: 5n })

test.each([
  ['has no known start', [uncommitted], 'up to 305'],
  ['has a known start', [{ ...uncommitted, startedAt: 290n, unread: 10n }], '15'],
  [
    'has no known start, and a third no leader',
    [uncommitted, buildRow({ partition: 2, logEndOffset: null })],
    'at least 5',
  ],
])("a group's lag if a second partition %s", (_, rows, text) => {
  expect(formatLag(new GroupTracker().add(0, buildGroup([committed, ...rows])).lag)).toBe(text)
})
