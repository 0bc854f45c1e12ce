/**
 * Crashes the logs of a follower and of the metadata quorum at every operation. The seeds work as
 * in `crash.test.ts`.
 */
import { expect, test } from 'vitest'
import { splitSlow } from '../../support/slow.ts'
import { everywhere } from './everywhere.ts'
import { FollowerLife } from './follower.ts'
import { MetadataLife, verifyMetadata } from './metadata.ts'
import { seedsOf } from './seeds.ts'
import { verify } from './verify.ts'

for (const { rows, tags } of splitSlow(seedsOf([2, 8, 14, 18, 28, 36, 42]), (seed) =>
  [8, 14, 18, 28, 36, 42].includes(seed),
))
  test.each(rows)(
    'a crash restores no truncated records of a follower, and loses no others (seed %i)',
    { tags },
    async (seed) => {
      const live = { seed, steps: 60, verify }
      const { tried, names } = await everywhere({
        ...live,
        live: (observe) => new FollowerLife(seed, observe),
      })
      expect(tried).toBeGreaterThan(300)
      expect(names.some((name) => /truncate .*\.log$/.test(name))).toBe(true)
    },
  )

for (const { rows, tags } of splitSlow(seedsOf([8, 18, 27, 28]), (seed) =>
  [18, 27, 28].includes(seed),
))
  test.each(rows)(
    'after a crash, the snapshots and the log give the right metadata (seed %i)',
    { tags },
    async (seed) => {
      const { tried, names } = await everywhere({
        ...{ seed, steps: 80, verify: verifyMetadata },
        live: (observe) => new MetadataLife(seed, observe),
      })
      expect(tried).toBeGreaterThan(300)
      // Other seeds may never get a snapshot from the leader.
      const wanted =
        process.env.JACKDAW_CRASH_SEEDS === undefined ? /rename .*\.part$/ : /\.checkpoint/
      expect(names.some((name) => wanted.test(name))).toBe(true)
    },
  )
