/**
 * Three brokers for tests that cause the failures themselves, and a topic that all brokers host.
 */
// Checkpoints load these lazily, and simulated time would keep running until their requests time out.
import '../../../src/broker/checkpoints/revert.ts'
import '../../../src/broker/share/groups/checkpoint.ts'
import '../../../src/broker/share/partitions/share-leader.ts'
import '../../../src/client/admin/share-groups.ts'
import { onTestFailed } from 'vitest'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { topic } from './topics.ts'
import { ClusterWorld } from './world.ts'

export const soonMs = 60_000

/** A test that fails prints the last events of this world. */
export function withTraceOnFailure<W extends ClusterWorld>(world: W): W {
  onTestFailed(() => console.error(world.trace.explain('The world of this test:')))
  return world
}

/** Starts three brokers and waits until they are ready. */
export async function threeBrokers(options: {
  seed: number
  directories?: number
  seesPauses?: boolean
  likeApache?: readonly number[]
  properties?: Readonly<Record<string, string>>
}): Promise<ClusterWorld> {
  const world = withTraceOnFailure(
    new ClusterWorld({ ...options, voters: 3, others: 0, troubleMs: 0 }),
  )
  const { brokers } = world
  for (const broker of brokers) broker.start()
  await world.until(soonMs, 'all come up', () => brokers.every(({ isReady }) => isReady))
  return world
}

/** Creates a topic with two partitions, three replicas and `min.insync.replicas=2`. */
export async function withTopic(
  world: ClusterWorld,
  configs: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { client } = world
  let isOpen = false
  const wanted = {
    name: topic,
    partitions: 2,
    replicationFactor: 3,
    configs: { 'min.insync.replicas': '2', ...configs },
  }
  createTopics(client.admin, [wanted])
    .then(() => client.open(topic))
    .then(() => {
      isOpen = true
    })
  await world.until(soonMs, 'the topic is there', () => isOpen && world.inSync())
}
