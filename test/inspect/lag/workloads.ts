/** Simulates producers and consumers as real ones behave, to judge the rates and estimates. */
import { GroupTracker } from '../../../src/inspect/lag/tracker.ts'
import type { SeededRandom } from '../../sim/random.ts'
import { buildGroup, buildRow } from './samples.ts'

export type Member = {
  readonly partitions: number
  /** Records per second, over all of its partitions. */
  readonly read: number
  readonly written: number
  readonly backlog: number
  /** How many records it takes from one partition before it turns to the next. */
  readonly turn: number
  /** 0: the records arrive evenly. */
  readonly burstMs: number
  readonly phaseMs: number
}

export type Workload = {
  readonly members: readonly Member[]
  readonly periodMs: number
  readonly intervalMs: number
  readonly durationMs: number
  /** The members neither read nor commit in this time. */
  readonly pause?: readonly [from: number, to: number]
  /** The members read for `runMs` of every `cycleMs`, and wait for the rest. */
  readonly limit?: {
    readonly cycleMs: number
    readonly runMs: number
    readonly phaseMs: number
    /** Whether a background thread commits during the wait, as in librdkafka. */
    readonly commitsMeanwhile: boolean
    readonly liftedAt?: number
  }
  /** During the pause, the members are gone and a tool skips this share of the lag. */
  readonly resetShare?: number
  /** The members use `assign()`. */
  readonly isManual?: boolean
  /** Partitions are led by the brokers in turn. Broker 1 is the coordinator. */
  readonly brokers?: number
  /** The first member gets no records from this broker. */
  readonly unreachableId?: number
  /** The brokers report which partitions a member fetches, as local ones do. */
  readonly reportsFetches?: boolean | undefined
}

export const kinds = ['in turn', 'bursts', 'topics', 'pauses', 'resets'] as const

export function generate(kind: (typeof kinds)[number], random: SeededRandom): Workload {
  const between = (min: number, max: number) => min * (max / min) ** random.number()
  const periodMs = random.pick([200, 1000, 1000, 5000, 5000, 5000])
  const count = kind === 'topics' ? 2 + random.below(2) : 1 + random.below(2)
  const members = Array.from({ length: count }, (_, index): Member => {
    const read = between(20, 2000)
    const isTooSlow = kind === 'topics' && index === 0 && random.chance(0.5)
    const written = read * (isTooSlow ? between(1.2, 2) : between(0.05, 0.6))
    const hasBacklog = kind !== 'bursts' || random.chance(0.5)
    return {
      partitions: 1 + random.below(6),
      read,
      written,
      backlog: hasBacklog ? Math.abs(read - written) * between(100, 200) : 0,
      turn: read * (kind === 'in turn' ? between(1, 60) : random.pick([0.01, between(1, 60)])),
      burstMs: kind === 'bursts' ? between(15_000, 40_000) : 0,
      phaseMs: random.number() * periodMs,
    }
  })
  const from = between(25_000, 40_000)
  return {
    members,
    periodMs,
    intervalMs: random.pick([500, 1000, 1000, 2000]),
    durationMs: 260_000,
    ...((kind === 'pauses' || kind === 'resets') && { pause: [from, from + between(20e3, 40e3)] }),
    ...(kind === 'resets' && { resetShare: random.pick([-0.1, 0.3]) }),
    ...(kind === 'in turn' && random.chance(0.5) && { brokers: 3, reportsFetches: true }),
  }
}

const stepMs = 100
const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0)

/** Each sample has what the tracker said, and what was true. */
export function play(workload: Workload, random: SeededRandom) {
  const { periodMs, intervalMs, durationMs, pause = [-1, -1], resetShare, isManual } = workload
  const { brokers = 1, unreachableId, reportsFetches, limit } = workload
  const findLeader = (partition: number) => 1 + (partition % brokers)
  const states = workload.members.map((member, index) => {
    const fill = (value: number) => new Array<number>(member.partitions).fill(value)
    const [positions, committed] = [fill(1e6), fill(1e6)]
    const ends = fill(1e6 + member.backlog / member.partitions)
    return {
      member,
      isReached: ends.map((_, p) => index > 0 || findLeader(p) !== unreachableId),
      positions,
      committed,
      ends,
      current: 0,
      taken: 0,
      busySince: 0,
      idleAt: [] as number[],
    }
  })
  const tracker = new GroupTracker()
  const samples = []
  for (let at = 0, sampleAt = 0; at < durationMs; at += stepMs) {
    const isPaused = at >= pause[0] && at < pause[1]
    const isLimited =
      limit !== undefined &&
      at < (limit.liftedAt ?? Infinity) &&
      (at + limit.phaseMs) % limit.cycleMs >= limit.runMs
    const isDue = (everyMs: number, phaseMs: number) => (at + phaseMs) % everyMs < stepMs
    for (const state of states) {
      const { member, positions, ends, isReached } = state
      const { partitions, burstMs, written } = member
      const ms = burstMs === 0 ? stepMs : isDue(burstMs, burstMs / 2) ? burstMs : 0
      for (let p = 0; p < partitions; p++) ends[p]! += (written * ms) / 1000 / partitions
      if (isPaused) {
        state.busySince = at
        if (resetShare === undefined || !(at >= pause[0] + 8000 && at < pause[0] + 8000 + stepMs))
          continue
        for (const [p, offset] of state.committed.entries())
          positions[p] = offset + resetShare * (ends[p]! - offset)
        state.committed = [...positions]
        continue
      }
      if (isLimited && !limit.commitsMeanwhile) continue
      let budget = isLimited ? 0 : (member.read * stepMs) / 1000
      const countLeft = (p: number) => (isReached[p] ? ends[p]! - positions[p]! : 0)
      while (budget > 1e-6 && sum(ends.map((_, p) => countLeft(p))) > 1e-3) {
        const p = state.current
        const count = Math.min(budget, countLeft(p), member.turn - state.taken)
        positions[p]! += count
        state.taken += count
        budget -= count
        if (budget > 1e-6) Object.assign(state, { current: (p + 1) % partitions, taken: 0 })
      }
      if (budget > 1e-6) {
        state.busySince = at
        state.idleAt.push(at)
      }
      if (isDue(periodMs, member.phaseMs)) state.committed = [...positions]
    }
    if (at < sampleAt) continue
    sampleAt = at + intervalMs * (1 + 0.1 * random.number())
    const hasMembers = !isManual && !(isPaused && resetShare !== undefined)
    const rows = states.flatMap(({ committed, ends, isReached }, index) =>
      ends.map((end, partition) =>
        buildRow({
          topic: `t${index}`,
          partition,
          leaderId: findLeader(partition),
          isFetched: reportsFetches && isReached[partition],
          consumerId: hasMembers ? `m${index}` : null,
          currentOffset: BigInt(Math.floor(committed[partition]!)),
          logEndOffset: BigInt(Math.floor(end)),
        }),
      ),
    )
    const { produced, consumed, trend, drainedInMs, lag } = tracker.add(
      at,
      buildGroup(rows, { hasMembers }),
    )
    // Commits that come faster than samples are seen as one.
    const busyMs = at - Math.max(...states.map(({ busySince }) => busySince))
    const commits = Math.floor(busyMs / Math.max(periodMs, intervalMs))
    samples.push({
      at,
      produced,
      consumed,
      trend,
      drainedInMs,
      lag: lag.value,
      isPaused,
      hasMembers,
      commits,
    })
  }
  return samples.map((sample) => {
    const doneAt = states.map(({ idleAt }) => idleAt.find((at) => at >= sample.at) ?? Infinity)
    return { ...sample, leftMs: Math.max(...doneAt) - sample.at }
  })
}
