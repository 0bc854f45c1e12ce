/**
 * Consumer groups on whole brokers. `JACKDAW_WORLDS` sets the number of seeds, `JACKDAW_SEED` the
 * first one.
 */
import { expect, test } from 'vitest'
import { playReadersSeed } from './readers-play.ts'

const seeds = Number(process.env.JACKDAW_WORLDS ?? 6)
const first = Number(process.env.JACKDAW_SEED ?? 1)

test.each(Array.from({ length: seeds }, (_, i) => first + i))(
  'a group reads every record and continues at committed offsets (seed %i)',
  async (seed) => {
    expect(await playReadersSeed(seed)).toBeNull()
  },
  240_000,
)
