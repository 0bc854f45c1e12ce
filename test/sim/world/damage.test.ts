/**
 * One broker's files are damaged after a full outage. `JACKDAW_WORLDS` sets the number of seeds,
 * `JACKDAW_SEED` the first one.
 */
import { expect, test } from 'vitest'
import { loadPlays } from '../plant.ts'

const { damage: playDamageSeed } = await loadPlays()

const seeds = Number(process.env.JACKDAW_WORLDS ?? 60)
const first = Number(process.env.JACKDAW_SEED ?? 1)

test.each(Array.from({ length: seeds }, (_, i) => first + i))(
  'three brokers survive a damaged file, and one broker reports the loss (seed %i)',
  async (seed) => {
    expect(await playDamageSeed(seed)).toBeNull()
  },
)

test.each([
  { seed: 164, what: 'a flipped offset in a compacted topic' },
  { seed: 182, what: 'a metadata log that is cut below its snapshot' },
  { seed: 988, what: 'a flipped bit that directory.id does not use' },
  { seed: 1229, what: 'a flipped offset that looks like a million lost records' },
  { seed: 3308, what: 'a follower that truncates without its high watermark' },
])('three brokers survive $what', async ({ seed }) => {
  expect(await playDamageSeed(seed)).toBeNull()
})
