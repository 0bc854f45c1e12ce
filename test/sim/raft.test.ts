/**
 * Raft cores in a simulated world. `JACKDAW_SEEDS` sets the number of seeds, `JACKDAW_SEED` the
 * first one (docs/internals/simulation.md).
 */
import { expect, test } from 'vitest'
import { playRaftSeed } from './raft-play.ts'

const seeds = Number(process.env.JACKDAW_SEEDS ?? 1920)
const first = Number(process.env.JACKDAW_SEED ?? 1)

test('a quorum keeps committed records and recovers when the failures end', () => {
  const faults: string[] = []
  for (let seed = first; seed < first + seeds && faults.length < 3; seed++) {
    const fault = playRaftSeed(seed)
    if (fault !== null) faults.push(fault)
  }
  expect(faults).toEqual([])
}, 600_000)

test.each([
  {
    seed: 7043,
    why: 'rounding made a timer fire again and again at the same moment',
  },
  { seed: 6_003_165, why: 'no node could be elected without the lost disk' },
  { seed: 6_003_273, why: 'no node could be elected without the lost disk, with another seed' },
])('the quorum passes seed $seed, which once failed: $why', ({ seed }) => {
  expect(playRaftSeed(seed)).toBeNull()
})
