/** A consumer starts at a committed offset that its partition's leader doesn't have. */
import { expect, test } from 'vitest'
import { Consumer } from '../../../src/client/consumer.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { ask } from './asking.ts'
import { bootstrapOf } from './broker.ts'
import { isolate } from './script.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'

/** The consumer knows the leader of a partition, which isn't its coordinator. */
async function prepare(seed: number) {
  const world = await threeBrokers({ seed })
  await withTopic(world)
  const { host } = world.client.admin.settings
  const consumer = new Consumer(
    { bootstrap: bootstrapOf([1, 2, 3]), host },
    { groupId: 'g', autoOffsetReset: 'none', enableAutoCommit: false },
  )
  consumer.cluster.watch([topic])
  await world.settle('the coordinator answers', consumer.committed([{ topic, partition: 0 }]))
  await world.settle('the leaders are known', consumer.cluster.refresh())
  const { coordinators } = await ask(world, 1, findCoordinator, { coordinatorKeys: ['g'] } as never)
  const partition = consumer.cluster.leaderOf(topic, 0)!.id === coordinators[0]!.nodeId ? 1 : 0
  const startAt = async (offset: bigint, leaderEpoch: number) => {
    await consumer.commit([{ topic, partition, offset, leaderEpoch }])
    consumer.assign([{ topic, partition }])
    const run = await consumer.poll(20_000)
    return run?.next() ? run.offset() : null
  }
  return { world, partition, leaderId: consumer.cluster.leaderOf(topic, partition)!.id, startAt }
}

test.each([1, 2, 3])(
  "a consumer keeps its offset if a replaced leader doesn't have it (seed %i)",
  async (seed) => {
    const { world, partition, leaderId, startAt } = await prepare(seed)
    isolate(world, world.brokers.find(({ id }) => id === leaderId)!)
    await world.run(10_000)
    // The replaced leader may get the first record too.
    for (let count = 0; count < 3; count++) {
      world.client.write(partition)
      await world.until(soonMs, 'the new leader has the record', () => world.client.isSettled)
    }
    expect(await world.settle('the poll ends', startAt(2n, 1))).toBe(2n)
  },
)

test('an offset with an epoch that no broker knows is out of range', async () => {
  const { world, startAt } = await prepare(1)
  await expect(world.settle('the poll ends', startAt(100n, 9))).rejects.toMatchObject({
    error: 'OFFSET_OUT_OF_RANGE',
  })
})
