/** How long it takes to remove what a test has written: 1,000 records in 10 topics. */
import { createTopics, deleteTopics } from '../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../src/client/bootstrap.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { orThrow } from '../../src/client/result.ts'
import { startKafka } from '../../src/library/kafka.ts'
import { writeTopic } from '../../src/library/write.ts'
import { smallBroker, startApacheKafka } from '../../test/support/apache-cluster.ts'

const topics = Array.from({ length: 10 }, (_, i) => `topic-${i}`)
const lines = Array.from({ length: 100 }, (_, i) => `record ${i}`)

/** In milliseconds, for each round. */
export async function cleaningMs(
  brokers: 1 | 3,
  rounds: number,
): Promise<{ revert: number[]; rollback: number[]; recreation: number[] }> {
  await using kafka = await startKafka({ brokers })
  return await withTopics(kafka.bootstrapServers, brokers, async (recreate, write) => {
    const recreation = await timed(rounds, write, recreate)
    await kafka.checkpoint()
    const rollback = await timed(rounds, write, () => kafka.rollback())
    return { revert: await timed(rounds, write, () => kafka.revert()), rollback, recreation }
  })
}

/** Apache Kafka has no rollback. */
export async function apacheRecreationMs(nodes: 1 | 3, rounds: number): Promise<number[]> {
  const kafka = await startApacheKafka({ nodes, java: smallBroker })
  try {
    return await withTopics(kafka.bootstrap, nodes, (recreate, write) =>
      timed(rounds, write, recreate),
    )
  } finally {
    await kafka.stop()
  }
}

async function withTopics<T>(
  address: string,
  replicationFactor: number,
  use: (recreate: () => Promise<void>, write: () => Promise<void>) => Promise<T>,
): Promise<T> {
  const bootstrap = parseBootstrap(address)
  const admin = new Cluster({ bootstrap })
  const create = async () => {
    const wanted = topics.map((name) => ({ name, partitions: 1, replicationFactor }))
    for (const result of (await createTopics(admin, wanted)).values()) orThrow(result)
  }
  const recreate = async () => {
    for (const result of (await deleteTopics(admin, topics)).values()) orThrow(result)
    await create()
  }
  const write = async () => {
    await Promise.all(topics.map((topic) => writeTopic({ bootstrap }, topic, lines)))
  }
  try {
    await create()
    return await use(recreate, write)
  } finally {
    admin.close()
  }
}

async function timed(
  rounds: number,
  write: () => Promise<void>,
  clean: () => Promise<void>,
): Promise<number[]> {
  const all = []
  for (let i = 0; i < rounds; i++) {
    await write()
    const began = performance.now()
    await clean()
    all.push(performance.now() - began)
  }
  return all
}
