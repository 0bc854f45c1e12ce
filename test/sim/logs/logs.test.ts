/**
 * Logs that change while they are compacted. `JACKDAW_SEEDS` sets the number of seeds,
 * `JACKDAW_SEED` the first one (docs/internals/simulation.md).
 */
import { expect, test } from 'vitest'
import { playLogsSeed } from './logs-play.ts'

const seeds = Number(process.env.JACKDAW_SEEDS ?? 40)
const first = Number(process.env.JACKDAW_SEED ?? 1)

test('a consumer sees the latest value of each key, and a producer gets correct responses, during compaction', async () => {
  const faults: string[] = []
  for (let seed = first; seed < first + seeds && faults.length < 3; seed++) {
    const fault = await playLogsSeed(seed)
    if (fault !== null) faults.push(fault)
  }
  expect(faults).toEqual([])
}, 600_000)
