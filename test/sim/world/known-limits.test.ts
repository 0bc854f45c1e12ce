/**
 * A seed for each limit that docs/internals/simulation.md lists. Any change to the simulator can
 * make a seed play differently, so one that stops failing doesn't show that its limit is gone. Run
 * it with the previous simulator and your `src`. If it fails there, search for a new seed.
 */
import { expect, test } from 'vitest'
import { loadPlays } from '../plant.ts'

const lacksRecords = /lacks \[.*\], which the intact broker \d had in sync/

const limits = [
  { seed: 20134, limit: 'two of three brokers lose their metadata', failure: lacksRecords },
  { seed: 60489, limit: "full disks, then a leader's directory is lost", failure: lacksRecords },
  {
    seed: 60566,
    limit: "full disks, then a leader's last records are lost",
    failure: lacksRecords,
  },
  { seed: 60475, limit: 'retention on full disks, then a power failure', failure: lacksRecords },
  { seed: 60541, limit: 'all metadata is removed or restored', failure: /all are in sync/ },
]

test('the seeds of the documented limits still reach them', async () => {
  const { disasters } = await loadPlays()
  for (const { seed, limit, failure } of limits) {
    const [outcome] = ((await disasters(seed)) ?? 'it passes').split('\n')
    expect.soft(outcome, `seed ${seed}: ${limit}`).toMatch(failure)
  }
})
