/**
 * Files are damaged after a full outage. `JACKDAW_WORLDS` sets the number of seeds,
 * `JACKDAW_SEED` the first one.
 */
import { expect, test } from 'vitest'
import { runsAll } from '../../support/level.ts'
import { loadPlays } from '../plant.ts'

const {
  damage: playDamageSeed,
  disasters: playDisastersSeed,
  elections: playElectionsSeed,
} = await loadPlays()

const seeds = Number(process.env.JACKDAW_WORLDS ?? (runsAll ? 30 : 10))
const first = Number(process.env.JACKDAW_SEED ?? 1)

test.each(Array.from({ length: seeds }, (_, i) => first + i))(
  'three brokers survive a damaged file, and one broker reports the loss (seed %i)',
  async (seed) => {
    expect(await playDamageSeed(seed)).toBeNull()
  },
)

test.each([
  ['a restart of a topic with unclean elections', 43],
  ['retention on a full disk', 41],
  ['two forced takeovers', 42],
  ['a first segment that is missing from all replicas', 4254],
  ['a missed rollback of a deletion', 4264],
  ['a missing first segment that only a stale replica notices', 4506],
  ['a snapshot that is the only evidence of the last commits', 30159],
])('a cluster reports exactly what it has lost after %s', async (_, seed) => {
  expect(await playDisastersSeed(seed)).toBeNull()
})

// Every fifth seed, to reach the random plots.
test.each(Array.from({ length: Math.ceil(seeds * 0.6) }, (_, i) => first + 5 * i))(
  'after any damage the cluster starts, and has all records or reports the loss (seed %i)',
  async (seed) => {
    expect(await playDisastersSeed(seed)).toBeNull()
  },
)

test.each(Array.from({ length: Math.ceil(seeds / 3) }, (_, i) => first + i))(
  'without damage, crashes and partitions never force a quorum or report a loss (seed %i)',
  async (seed) => {
    expect(await playElectionsSeed(seed)).toBeNull()
  },
)
