/** Metadata requests for a topic that the controller has created, to a broker that lags behind. */
import { expect, test } from 'vitest'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask, send } from './asking.ts'
import { soonMs, threeBrokers } from './three.ts'

const seeds = [1, 2, 3]
const local = { 'jackdaw.peers': '1,2,3' }
const topicNamed = (name: string) =>
  ({ topics: [{ name }], allowAutoTopicCreation: false }) as never

/** Creates the topic "new" while one broker receives nothing from the controller. */
async function createBehindOneBroker(seed: number, properties: Record<string, string>) {
  const world = await threeBrokers({ seed, properties })
  const controller = world.brokers.find(({ node }) => node!.quorum.isActive)!
  const lagging = world.brokers.find((broker) => broker !== controller)!
  const way = `${controller.machine.name} ${lagging.machine.name}`
  world.net.cuts.add(way)
  const topic = {
    name: 'new',
    numPartitions: 1,
    replicationFactor: 3,
    assignments: [],
    configs: [],
  }
  await ask(world, controller.id, createTopics, {
    topics: [topic],
    timeoutMs: 5000,
    validateOnly: false,
  })
  expect(lagging.node!.image.topicsByName.has('new')).toBe(false)
  return { world, lagging, reconnect: () => world.net.cuts.delete(way) }
}

test.each(
  seeds.flatMap((seed) => [
    { seed, cluster: 'a local cluster', properties: local, error: 'NONE' },
    { seed, cluster: 'any other cluster', properties: {}, error: 'UNKNOWN_TOPIC_OR_PARTITION' },
  ]),
)(
  'a lagging broker of $cluster answers $error for a new topic (seed $seed)',
  async ({ seed, properties, error }) => {
    const { world, lagging, reconnect } = await createBehindOneBroker(seed, properties)
    const errors: string[] = []
    send(world, lagging.id, metadata, topicNamed('new')).then(({ topics }) =>
      errors.push(errorName(topics[0]!.errorCode)),
    )
    await world.run(50)
    reconnect()
    await world.until(soonMs, 'Metadata is answered', () => errors.length > 0)
    expect(errors).toEqual([error])
  },
)

test.each(seeds)(
  'a broker that stays cut off answers with what it knows (seed %i)',
  async (seed) => {
    const { world, lagging } = await createBehindOneBroker(seed, local)
    const askedAt = world.time.now
    const { topics } = await ask(world, lagging.id, metadata, topicNamed('new'))
    expect(errorName(topics[0]!.errorCode)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    expect(world.time.now - askedAt).toBeLessThan(300)
  },
)

test.each(seeds)('a healthy broker reports a missing topic at once (seed %i)', async (seed) => {
  const world = await threeBrokers({ seed, properties: local })
  for (const { id } of world.brokers) {
    const askedAt = world.time.now
    const { topics } = await ask(world, id, metadata, topicNamed('missing'))
    expect(errorName(topics[0]!.errorCode)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    expect(world.time.now - askedAt).toBeLessThan(100)
  }
})

test('a broker with an injected delay adds no wait for a missing topic', async () => {
  const { world, lagging } = await createBehindOneBroker(1, local)
  const slow = { id: 'slow', brokerId: -1, cutFrom: 'none', delayMs: 1, durationMs: 0 } as const
  lagging.node!.network.add(slow)
  const askedAt = world.time.now
  await ask(world, lagging.id, metadata, topicNamed('missing'))
  expect(world.time.now - askedAt).toBeLessThan(100)
})
