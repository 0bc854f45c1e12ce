/**
 * A share group on whole brokers. `JACKDAW_WORLDS` sets the number of seeds, `JACKDAW_SEED` the
 * first one.
 */
import { expect, test } from 'vitest'
import { playAll } from '../crew.ts'

const seeds = Number(process.env.JACKDAW_WORLDS ?? 4)
const first = Number(process.env.JACKDAW_SEED ?? 1)

// Brokers import the code of share groups on demand. Only in a bundle does that take no real time,
// in which the simulated time would run on.
test('a share group works on every record, and gets no acknowledged one again', async () => {
  const faults: string[] = []
  await playAll({ sim: 'shares', first, seeds, workers: 1 }, (fault) => faults.push(fault))
  expect(faults).toEqual([])
})
