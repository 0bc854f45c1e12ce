/**
 * The few seeds of a world that CI plays. `JACKDAW_WORLDS` sets their number, and `JACKDAW_SEED`
 * the first one. `npm run simulate` plays more (docs/internals/simulation.md).
 */
import { expect } from 'vitest'
import { runsAll } from '../../support/level.ts'
import { playAll } from '../crew.ts'
import { reached, type Situation } from '../reach.ts'
import type { Sim } from '../seeds.ts'

interface Sample {
  readonly seeds: number
  /** What these seeds must reach, unless the variables choose others. */
  readonly reaches: readonly Situation[]
}

const { JACKDAW_WORLDS: count, JACKDAW_SEED: start } = process.env
const first = Number(start ?? 1)
const countSeeds = ({ seeds }: Sample) => Number(count ?? (runsAll ? 3 * seeds : seeds))

function expectReach({ reaches }: Sample, found: { has(situation: Situation): boolean }): void {
  if (count !== undefined || start !== undefined) return
  const missed = reaches.filter((situation) => !found.has(situation))
  expect(missed, 'situations that the sample no longer reaches').toEqual([])
}

export async function playSample(play: (seed: number) => Promise<string | null>, sample: Sample) {
  reached.clear()
  for (let seed = first; seed < first + countSeeds(sample); seed++) {
    expect(await play(seed)).toBeNull()
  }
  expectReach(sample, reached)
}

/**
 * For a world whose brokers import code on demand. Only in a bundle does that take no real time, in
 * which the simulated time would run on.
 */
export async function playBundledSample(sim: Sim, sample: Sample) {
  const faults: string[] = []
  const work = { sim, first, seeds: countSeeds(sample), workers: 1 }
  const reach = await playAll(work, (fault) => faults.push(fault))
  expect(faults).toEqual([])
  expectReach(sample, reach)
}
