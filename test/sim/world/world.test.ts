/**
 * Whole brokers and real clients in a simulated world. `JACKDAW_WORLDS` sets the number of seeds,
 * `JACKDAW_SEED` the first one. `npm run simulate` plays more (docs/internals/simulation.md).
 */
import { expect, test } from 'vitest'
import { optionsOf, playSeed } from './play.ts'
import { ClusterWorld } from './world.ts'

const seeds = Number(process.env.JACKDAW_WORLDS ?? 80)
const first = Number(process.env.JACKDAW_SEED ?? 1)

test('brokers keep acknowledged records through failures and recover afterwards', async () => {
  const faults: string[] = []
  for (let seed = first; seed < first + seeds && faults.length < 3; seed++) {
    const fault = await playSeed(seed)
    if (fault !== null) faults.push(fault)
  }
  expect(faults).toEqual([])
}, 600_000)

// Seeds that once failed.
test.each([
  {
    seed: 1_000_309,
    why: 'a power failure lost the first segment of a log, and the followers truncated theirs',
  },
  { seed: 1_001_258, why: 'an acknowledged configuration was lost' },
  { seed: 1_001_536, why: 'a broker appended a repeated batch again after six later ones' },
  { seed: 1_001_776, why: 'the same' },
  { seed: 1_004_506, why: 'records of a deleted topic appeared in a new one of the same name' },
  { seed: 1_005_573, why: 'the leader moved, and the new one did not recognize a repeated batch' },
  { seed: 1_006_878, why: 'no replica could lead after min.insync.replicas changed' },
  { seed: 1_008_885, why: 'an old controller was asked whether a broker is empty' },
  {
    seed: 4_002_768,
    why: 'the checkpointed high watermark of a deleted topic was used for a new one of the same name',
  },
  { seed: 3_008_868, why: 'only the replica that had lost its records stayed in sync' },
  { seed: 4_005_613, why: 'the last known leader was recorded as -1, and no replica could lead' },
  { seed: 2_003_298, why: 'a snapshot replaced a log that ended at the same offset' },
  { seed: 6_013_255, why: 'a power failure restored a stray replica that had been renamed' },
  { seed: 7_029_468, why: 'a replica returned empty to a broker and became the leader' },
  { seed: 8_035_865, why: 'the same, and no replica could lead' },
  { seed: 8_030_785, why: 'records were assigned to an epoch in which nothing was written' },
  { seed: 7_031_383, why: 'the same' },
  { seed: 8_013_388, why: 'the controller recorded a directory move that had been cancelled' },
  {
    seed: 9_020_065,
    why: 'a power failure restored a replaced log beside the copy that had replaced it',
  },
  { seed: 9_024_495, why: 'the last in-sync replica had lost its disk, and no replica could lead' },
])(
  'brokers pass seed $seed, which once failed: $why',
  async ({ seed }) => {
    expect(await playSeed(seed)).toBeNull()
  },
  120_000,
)

// In the second world an operator changes the cluster.
test.each([first, first + 5])(
  'a world with the same seed has the same history (seed %i)',
  async (seed) => {
    const play = async () => {
      const world = new ClusterWorld(optionsOf(seed))
      await world.play()
      const { time, client, history, trouble, operator } = world
      return {
        now: time.now,
        steps: time.steps,
        acknowledged: [...client.acknowledged],
        checks: history.checks,
        leaderships: history.leaderships,
        trouble: [...trouble.happened],
        acts: [...operator.happened],
        changes: operator.acknowledged,
      }
    }
    const once = await play()
    expect(await play()).toEqual(once)
    expect(once.acknowledged.length).toBeGreaterThan(100)
    // A seed with only one or two elections would prove little.
    expect(once.leaderships).toBeGreaterThan(2)
  },
  120_000,
)
