/**
 * Seeds for limits that docs/internals/simulation.md lists. Any change to the simulator can
 * make a seed play differently, so one that stops failing doesn't show that its limit is gone. Run
 * it with the previous simulator and your `src`. If it fails there, search for a new seed.
 */
import { expect, test } from 'vitest'
import { loadPlays } from '../plant.ts'

const lacksRecords = /lacks \[.*\], which the intact broker \d had in sync/

const limits = [
  { seed: 60489, limit: "full disks, then a leader's directory is lost", failure: lacksRecords },
  { seed: 60475, limit: 'retention on full disks, then a power failure', failure: lacksRecords },
  { seed: 61498, limit: 'a power failure, and cut metadata', failure: /lost without a report/ },
  { seed: 61070, limit: 'a missed rollback, then lost metadata', failure: lacksRecords },
]

test('the seeds of the documented limits still reach them', async () => {
  const { disasters } = await loadPlays()
  for (const { seed, limit, failure } of limits) {
    const [outcome] = ((await disasters(seed)) ?? 'it passes').split('\n')
    expect.soft(outcome, `seed ${seed}: ${limit}`).toMatch(failure)
  }
})
