import { inject } from 'vitest'

declare module 'vitest' {
  interface ProvidedContext {
    /** Set by the quick project in `vitest.config.ts`. */
    isQuick?: boolean
  }
}

/** For the property tests that run both among the quick and among the thorough tests. */
export const countSeeds = (thoroughCount: number): number =>
  Number(process.env.JACKDAW_LAG_SEEDS ?? (inject('isQuick') ? 3 : thoroughCount))
