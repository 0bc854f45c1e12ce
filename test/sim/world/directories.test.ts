/**
 * Moves of a replica to another log directory while one of the disks fails or the broker is killed.
 */
import { expect, test } from 'vitest'
import { alterReplicaLogDirs } from '../../../src/client/admin/log-dirs.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { assignReplicasToDirs } from '../../../src/protocol/apis/assign-replicas-to-dirs.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { code } from '../../../src/protocol/errors.ts'
import { batch } from '../../log/support.ts'
import type { Operation } from '../disk.ts'
import { ask } from './asking.ts'
import { soonMs, threeBrokers, withTopic, withTraceOnFailure } from './three.ts'
import { topic } from './topics.ts'
import { ClusterWorld } from './world.ts'

type Broker = ClusterWorld['brokers'][number]

/** Starts one broker with a topic of one partition and some records in the first directory. */
async function started(seed: number): Promise<{ world: ClusterWorld; broker: Broker }> {
  const world = withTraceOnFailure(
    new ClusterWorld({ seed, voters: 1, others: 0, troubleMs: 0, directories: 3 }),
  )
  const { client } = world
  const broker = world.brokers[0]!
  broker.start()
  await world.until(soonMs, 'it comes up', () => broker.isReady)
  await asked(world, '/data')
  let isOpen = false
  createTopics(client.admin, [{ name: topic, partitions: 1, replicationFactor: 1 }])
    .then(() => client.open(topic))
    .then(() => {
      isOpen = true
    })
  await world.until(soonMs, 'the topic is there', () => isOpen && directoryOf(broker) !== undefined)
  expect(directoryOf(broker)).toBe('/data/orders-0')
  await written(world, 20)
  return { world, broker }
}

/** Asks the broker to move the replica to this directory. Returns the error name. */
async function asked(world: ClusterWorld, path: string): Promise<string> {
  let said: string | null = null
  const move = { topic, partition: 0, brokerId: 1, path }
  alterReplicaLogDirs(world.client.admin, [move]).then((results) => {
    const result = results.get(move)!
    said = result.ok ? 'NONE' : result.error.error
  })
  await world.until(soonMs, 'the broker answers', () => said !== null)
  return said!
}

async function written(world: ClusterWorld, count: number): Promise<void> {
  for (let i = 0; i < count; i++) world.client.write(0)
  await world.until(soonMs, 'all is acknowledged', () => {
    return world.client.acknowledged.size === world.client.written.length
  })
}

const hostedOf = ({ node }: Broker) => node?.replicas.get(topic, 0)
const directoryOf = (broker: Broker) => hostedOf(broker)?.log.directory

async function settledIn(world: ClusterWorld, broker: Broker, path: string): Promise<void> {
  const isSettled = () => {
    const hosted = hostedOf(broker)
    const { logs, image } = broker.node ?? {}
    const known = image?.topicsByName.get(topic)?.partitions[0]?.directories[0]
    return (
      hosted?.move === null &&
      hosted.log.directory === `${path}/orders-0` &&
      known === logs!.directoryIdOf(hosted.log)
    )
  }
  await world.until(soonMs, () => `it lies in ${directoryOf(broker)}, not in ${path}`, isSettled)
}

function expectAll(world: ClusterWorld, broker: Broker): void {
  expect(world.history.valuesOf(broker, topic, 0)).toEqual(world.client.written)
}

test('a replica moves to another directory during writes and is there after a restart', async () => {
  const { world, broker } = await started(1)
  expect(await asked(world, '/more')).toBe('NONE')
  await written(world, 20)
  await settledIn(world, broker, '/more')
  await written(world, 20)
  expectAll(world, broker)
  broker.kill()
  broker.start()
  await world.until(soonMs, 'it is back', () => broker.isReady)
  await settledIn(world, broker, '/more')
  expectAll(world, broker)
})

test('a broker corrects the metadata when the report of a cancelled move arrives late', async () => {
  const { world, broker } = await started(1)
  await settledIn(world, broker, '/data')
  // Until then the broker is still checking its first report.
  await world.run(2000)
  const node = broker.node!
  const { id } = node.logs.directoryPlaces().find(({ path }) => path === '/more')!
  const { topicId } = hostedOf(broker)!.log
  void node.quorum.forward(assignReplicasToDirs, {
    brokerId: 1,
    brokerEpoch: node.quorum.brokerEpoch,
    directories: [{ id, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }],
  })
  const isRecorded = () => node.image.topicsById.get(topicId)!.partitions[0]!.directories[0] === id
  await world.until(soonMs, 'the controller records the move', isRecorded)
  await settledIn(world, broker, '/data')
})

const inMore = (operation: Operation) => operation.path.startsWith('/more/')

test.each<{ when: string; isBegun: boolean; fails: (operation: Operation) => boolean }>([
  {
    when: 'the copy is created',
    isBegun: false,
    fails: (each) => inMore(each) && each.kind === 'folder',
  },
  {
    when: 'records are copied',
    isBegun: true,
    fails: (each) => inMore(each) && /\d\.log$/.test(each.path) && each.kind === 'write',
  },
  {
    when: 'the copy is flushed',
    isBegun: true,
    fails: (each) => inMore(each) && each.kind === 'sync',
  },
  {
    when: 'the copy is renamed',
    isBegun: true,
    fails: (each) => inMore(each) && each.kind === 'rename' && each.path.endsWith('-future'),
  },
])(
  'a replica stays in its directory, and can move to a third one, if the new disk fails when $when',
  async ({ fails, isBegun }) => {
    const { world, broker } = await started(2)
    broker.disk.faults.refuse = (operation) => (fails(operation) ? 'EIO' : null)
    await asked(world, '/more')
    const hasFailed = () => broker.node!.logs.directories().some(({ online }) => !online)
    await world.until(soonMs, 'the disk fails', hasFailed)
    await settledIn(world, broker, '/data')
    await written(world, 10)
    expect(await asked(world, '/more')).toBe('KAFKA_STORAGE_ERROR')
    expect(await asked(world, '/most')).toBe('NONE')
    await settledIn(world, broker, '/most')
    await written(world, 10)
    expectAll(world, broker)
    broker.kill()
    broker.start()
    await world.until(soonMs, 'it is back', () => broker.isReady)
    // The disk works again and has a copy that was begun. Like Kafka, the broker continues that
    // move.
    await settledIn(world, broker, isBegun ? '/more' : '/most')
    expectAll(world, broker)
  },
)

test.each(Array.from({ length: 40 }, (_, index) => index * 2))(
  'a broker that is killed at disk operation %i of a move completes it without losing acknowledged records',
  async (at) => {
    const { world, broker } = await started(3)
    const from = broker.disk.operations
    let isDown = false
    broker.disk.faults.observe = () => {
      if (broker.disk.operations < from + at || isDown) return
      isDown = true
      world.time.after(0, () => broker.kill())
    }
    const move = { topic, partition: 0, brokerId: 1, path: '/more' }
    const cluster = world.client.admin
    alterReplicaLogDirs(cluster, [move], { timeoutMs: 1000 }).catch(() => {})
    for (let i = 0; i < 20; i++) world.client.write(0)
    await world.run(5000)
    if (!isDown) broker.kill()
    broker.disk.faults.observe = () => {}
    broker.start()
    await world.until(soonMs, 'it is back', () => broker.isReady)
    await asked(world, '/more')
    await settledIn(world, broker, '/more')
    await written(world, 5)
    expectAll(world, broker)
    expect([...broker.node!.logs.futures.all()]).toEqual([])
  },
  60_000,
)

test('a broker starts although one of its directories cannot be read', async () => {
  const world = withTraceOnFailure(
    new ClusterWorld({ seed: 4, voters: 1, others: 0, troubleMs: 0, directories: 2 }),
  )
  const broker = world.brokers[0]!
  broker.disk.faults.refuse = ({ path }) => (path.startsWith('/more') ? 'EIO' : null)
  broker.start()
  await world.until(soonMs, 'it comes up', () => broker.isReady)
  expect(await asked(world, '/more')).toBe('KAFKA_STORAGE_ERROR')
  const registered = broker.node!.image.brokers.get(1)!.logDirs
  expect(registered).toEqual([broker.node!.logs.directories()[0]!.id])
})

test('a broker creates no empty replica for one in a failed directory, and has the records when the disk works again', async () => {
  const { world, broker } = await started(5)
  expect(await asked(world, '/more')).toBe('NONE')
  await settledIn(world, broker, '/more')
  const restart = async (fails: boolean) => {
    broker.kill()
    const isRefused = (path: string) => fails && path.startsWith('/more')
    broker.disk.faults.refuse = ({ path }) => (isRefused(path) ? 'EIO' : null)
    broker.start()
    await world.until(soonMs, 'it is back', () => broker.isReady)
  }
  await restart(true)
  await world.run(3000)
  expect(hostedOf(broker)).toBeUndefined()
  expect(broker.node!.image.topicsByName.get(topic)!.partitions[0]!.leader).toBe(-1)
  await restart(false)
  await settledIn(world, broker, '/more')
  await written(world, 5)
  expectAll(world, broker)
})

test.each([
  { seed: 6, when: 'before the controller knows the directory of the replica', afterMs: 0 },
  { seed: 7, when: 'after 3 seconds', afterMs: 3000 },
  { seed: 8, when: 'after 20 seconds', afterMs: 20_000 },
])(
  'another replica becomes leader if the directory of the leader fails $when, and the other directory stays online',
  async ({ seed, afterMs }) => {
    const world = await threeBrokers({ seed, directories: 2 })
    await withTopic(world)
    const { brokers, client } = world
    // Fail the second directory, because the first has the metadata log.
    const known = () => brokers[0]!.node!.image.topicsByName.get(topic)!.partitions
    const hit = [0, 1].find((partition) => {
      const leader = brokers.find(({ id }) => id === known()[partition]!.leader)!
      return leader.node!.replicas.get(topic, partition)!.log.directory.startsWith('/more/')
    })
    expect(hit).toBeDefined()
    const partition = hit!
    const leader = brokers.find(({ id }) => id === known()[partition]!.leader)!
    await written(world, 10)
    await world.run(afterMs)
    leader.disk.faults.refuse = ({ path }) => (path.startsWith('/more') ? 'EIO' : null)
    for (let i = 0; i < 10; i++) client.write(partition)
    await world.until(soonMs, 'all is acknowledged', () => {
      return client.acknowledged.size === client.written.length
    })
    const isOut = ({ node }: Broker) => {
      const { leader: now, isr } = node!.image.topicsByName.get(topic)!.partitions[partition]!
      return now > 0 && now !== leader.id && !isr.includes(leader.id)
    }
    await world.until(soonMs, 'another broker leads the partition', () => brokers.every(isOut))
    // The replica stays out of sync, and those in the other directory stay in sync.
    await world.run(10_000)
    expect(brokers.every(isOut)).toBe(true)
    const other = known()[1 - partition]!
    expect(other.isr.toSorted()).toEqual([1, 2, 3])
  },
  120_000,
)

test.each([
  ['ENOSPC', 'The disk of the broker is full.'],
  ['EDQUOT', 'The disk quota of the broker is spent.'],
  ['EIO', null],
] as const)('a producer is told whether the disk is full after %s', async (fault, errorMessage) => {
  const { world, broker } = await started(1)
  await asked(world, '/more')
  await settledIn(world, broker, '/more')
  await written(world, 1)
  broker.disk.faults.refuse = (operation) => (inMore(operation) ? fault : null)
  const { topicId } = hostedOf(broker)!.log
  const partitionData = [{ index: 0, records: batch({ records: ['k=v'], at: 0 }) }]
  const { responses } = await ask(world, 1, produce, {
    acks: 1,
    timeoutMs: 1000,
    topicData: [{ name: topic, topicId, partitionData }],
  })
  expect(responses[0]!.partitionResponses).toMatchObject([
    { errorCode: code('KAFKA_STORAGE_ERROR'), errorMessage },
  ])
})
