/** Old clients get an error that they know in place of a newer one. */
import { expect, test } from 'vitest'
import { fetch, noSession } from '../../../src/protocol/apis/fetch.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import type { SimBroker } from './broker.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

const logOf = ({ node }: SimBroker, partition: number) => node!.replicas.get(topic, partition)!

const leaderOf = (world: ClusterWorld, partition: number): SimBroker =>
  world.brokers.find((broker) => logOf(broker, partition).leading)!

async function fetched(world: ClusterWorld, partitionIndex: number, version: number) {
  const { id } = leaderOf(world, partitionIndex)
  const partition = { partition: partitionIndex, fetchOffset: 0n, partitionMaxBytes: 1 << 20 }
  const request = {
    maxWaitMs: 0,
    minBytes: 0,
    isolationLevel: 0,
    ...noSession,
    topics: [{ topic, partitions: [partition] }],
    rackId: '',
  }
  const { responses } = await ask(world, id, fetch, request, { version })
  const { errorCode, records } = responses[0]!.partitions[0]!
  return { error: errorName(errorCode), bytes: records?.length ?? 0 }
}

async function withRecord(configs: Record<string, string>): Promise<ClusterWorld> {
  const world = await threeBrokers({ seed: 1, directories: 2 })
  await withTopic(world, configs)
  for (const partition of [0, 1]) world.client.write(partition)
  await world.until(soonMs, 'all is acknowledged', () => world.client.acknowledged.size === 2)
  return world
}

test.each([
  { version: 5, error: 'NOT_LEADER_OR_FOLLOWER' },
  { version: 6, error: 'KAFKA_STORAGE_ERROR' },
])(
  'a broker responds to Fetch version $version with $error if the disk fails',
  async ({ version, error }) => {
    const world = await withRecord({})
    // Without the first directory, which has the metadata, the broker would end.
    const isInSecond = (partition: number) =>
      logOf(leaderOf(world, partition), partition).log.directory.startsWith('/more/')
    const partition = [0, 1].find(isInSecond)!
    const { faults } = leaderOf(world, partition).disk
    faults.refuse = ({ path }) => (path.startsWith('/more') ? 'EIO' : null)
    expect((await fetched(world, partition, version)).error).toBe(error)
  },
)

test('as in Kafka 4, a Fetch from before zstd gets the records of a zstd topic', async () => {
  const world = await withRecord({ 'compression.type': 'zstd' })
  const { error, bytes } = await fetched(world, 0, 9)
  expect({ error, isRead: bytes > 0 }).toEqual({ error: 'NONE', isRead: true })
})
