/**
 * Measures brokers in their steady state. A JVM needs many seconds of load before it has compiled
 * its hot code, and an earlier figure would flatter Jackdaw.
 */
import type { Kind } from '../../test/support/launch-node.ts'
import { kinds } from './contestants.ts'
import { waitForCalm } from './machine.ts'
import { cpuSeconds, sideBySide } from './measure.ts'
import { each, row } from './table.ts'

export interface Cost {
  readonly seconds: number
  /** The user and system time of all threads of the brokers. */
  readonly brokerCpuSeconds: number
}

const warmUpRoundsMin = 6
const warmUpRoundsMax = 15
/** A broker is warm once this many rounds in a row have gained less than `gainMin`. */
const steadyRounds = 3
const gainMin = 0.05

export async function measureCost(
  pids: readonly number[],
  work: () => Promise<unknown>,
): Promise<Cost> {
  const sumCpuSeconds = () => pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0)
  const cpuBefore = sumCpuSeconds()
  const began = performance.now()
  await work()
  const seconds = (performance.now() - began) / 1000
  return { seconds, brokerCpuSeconds: sumCpuSeconds() - cpuBefore }
}

export async function warmSideBySide<T extends Cost>(
  rounds: number,
  job: (kind: Kind) => Promise<T>,
): Promise<Partial<Record<Kind, T[]>>> {
  await warmUp(job)
  return sideBySide(kinds, rounds, job)
}

/** Repeats the job on each broker until its cost stops falling. */
export async function warmUp(job: (kind: Kind) => Promise<Cost>): Promise<void> {
  for (const kind of kinds) {
    const costs: Cost[] = []
    while (!isWarm(costs)) {
      // The JVM's compiler needs the idle time, too.
      await waitForCalm()
      costs.push(await job(kind))
    }
    const history = costs.map(({ brokerCpuSeconds }) => brokerCpuSeconds.toFixed(2)).join(' ')
    console.error(`warm-up of ${kind}, broker CPU time, s: ${history}`)
  }
}

function isWarm(costs: readonly Cost[]): boolean {
  if (costs.length < warmUpRoundsMin) return false
  if (costs.length >= warmUpRoundsMax) return true
  return (['seconds', 'brokerCpuSeconds'] as const).every((name) => {
    const figures = costs.map((cost) => cost[name])
    const earlier = Math.min(...figures.slice(0, -steadyRounds))
    // Without /proc, CPU times are NaN and only the elapsed time counts.
    return !(Math.min(...figures.slice(-steadyRounds)) < earlier * (1 - gainMin))
  })
}

/** Adds the brokers' CPU time below the row of a job. */
export function addCpuRow(costs: Partial<Record<Kind, Cost[]>>): void {
  const figures = each(costs, (cost) => cost.brokerCpuSeconds)
  row('   broker CPU time, s', figures, 2)
}
