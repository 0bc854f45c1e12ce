import { inject } from 'vitest'

/** For the property tests that run both among the quick and among the thorough tests. */
export const countSeeds = (thoroughCount: number): number =>
  Number(process.env.JACKDAW_LAG_SEEDS ?? (inject('isQuick') ? 3 : thoroughCount))
