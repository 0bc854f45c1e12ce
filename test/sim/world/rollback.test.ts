/** Rollbacks while brokers lose power, at a random moment. */
import { expect, test } from 'vitest'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'

const seeds = Array.from({ length: 12 }, (_, i) => i + 1)
const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}

test.each(seeds)(
  'the next rollback completes one that failed (seed %i)',
  async (seed) => {
    const world = await threeBrokers({ seed, properties })
    await withTopic(world)
    world.history.hasRollbacks = true
    const { brokers, client } = world
    const { settings } = client.admin
    const write = async () => {
      const count = client.acknowledged.size
      for (const partition of [0, 1, 0]) client.write(partition)
      await world.until(soonMs, 'acknowledged', () => client.acknowledged.size === count + 3)
    }
    /** Resolves with false if the brokers refuse, or do not answer. */
    const done = async (work: typeof rollBack) => {
      let outcome: boolean | null = null
      const sockets = brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
      work(sockets, settings).then(
        () => (outcome = true),
        () => (outcome = false),
      )
      await world.until(soonMs, 'there is an answer', () => outcome !== null)
      return outcome!
    }
    const ends = () =>
      brokers.map(({ node }) =>
        [0, 1].map((partition) => node?.replicas.get(topic, partition)?.log.logEndOffset),
      )
    await write()
    expect(await done(takeCheckpoint)).toBe(true)
    await write()
    const broker = brokers[seed % 3]!
    let isCut = false
    world.time.after(seed * 2, () => {
      broker.cutPower()
      isCut = true
    })
    await done(rollBack)
    // The rollback may have been faster.
    await world.until(soonMs, 'the power fails', () => isCut)
    broker.start()
    await world.until(soonMs, 'all are in sync', () => broker.isReady && world.inSync())
    expect(await done(rollBack)).toBe(true)
    await world.until(soonMs, 'all replicas have the records of the checkpoint', () =>
      ends().every(([one, other]) => one === 2n && other === 1n),
    )
    await write()
  },
  120_000,
)
