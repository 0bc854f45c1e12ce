import { expect, test } from 'vitest'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'

test('a follower that stops fetching leaves the ISR in time after the clock was set back', async () => {
  const world = await threeBrokers({
    seed: 1,
    properties: { 'replica.lag.time.max.ms': '2000', 'broker.session.timeout.ms': '600000' },
  })
  await withTopic(world)
  const { brokers, client } = world
  const { leader } = brokers[0]!.node!.image.topicsByName.get(topic)!.partitions[0]!
  const follower = brokers.find(({ id, node }) => id !== leader && !node!.quorum.isActive)!
  follower.machine.pause()
  await world.run(100)
  for (const { machine } of brokers) machine.clockOffsetMs = -3_600_000
  client.write(0)
  await world.until(soonMs, 'the record is acknowledged', () => client.acknowledged.size === 1)
  const { image } = brokers.find(({ id }) => id === leader)!.node!
  expect(image.topicsByName.get(topic)!.partitions[0]!.isr).not.toContain(follower.id)
})
