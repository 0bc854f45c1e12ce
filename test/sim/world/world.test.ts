/** Whole brokers and real clients in a simulated world. */
import { expect, test } from 'vitest'
import { optionsOf, playSeed } from './play.ts'
import { playSample } from './sample.ts'
import { ClusterWorld } from './world.ts'

const first = Number(process.env.JACKDAW_SEED ?? 1)

test(
  'brokers keep acknowledged records through failures and recover afterwards',
  () =>
    playSample(playSeed, {
      seeds: 12,
      reaches: ['a follower truncated its log', 'a producer gave up on a record'],
    }),
  600_000,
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
