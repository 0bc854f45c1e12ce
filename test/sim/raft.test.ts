/**
 * Raft cores in a simulated world. `JACKDAW_SEEDS` sets the number of seeds, `JACKDAW_SEED` the
 * first one (docs/internals/simulation.md).
 */
import { expect, test } from 'vitest'
import { playRaftSeed } from './raft-play.ts'

const seeds = Number(process.env.JACKDAW_SEEDS ?? 480)
const first = Number(process.env.JACKDAW_SEED ?? 1)

test('a quorum keeps committed records and recovers when the failures end', () => {
  const faults: string[] = []
  for (let seed = first; seed < first + seeds && faults.length < 3; seed++) {
    const fault = playRaftSeed(seed)
    if (fault !== null) faults.push(fault)
  }
  expect(faults).toEqual([])
}, 600_000)
