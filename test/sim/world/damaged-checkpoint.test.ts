/** Rollbacks to a checkpoint in which a bit of a partition's records is flipped. */
import { expect, test } from 'vitest'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { createTopics, deleteTopics } from '../../../src/client/admin/topics.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { addPartitionsToTxn } from '../../../src/protocol/apis/add-partitions-to-txn.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { listTransactions } from '../../../src/protocol/apis/list-transactions.ts'
import type { SimBroker } from './broker.ts'
import { RestartWorld, readValues, soonMs } from './restart-world.ts'
import { withTraceOnFailure } from './three.ts'
import { topic } from './topics.ts'

const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}
const file = `/checkpoints/${topic}-0`
const saved = ['0', '1', '2']

/** Three brokers, and a checkpoint with three records. */
async function createScene({ replicationFactor = 3 } = {}) {
  const options = { seed: 1, voters: 3, others: 0, troubleMs: 0, properties }
  const world = withTraceOnFailure(new RestartWorld(options))
  const { brokers, client } = world
  const { admin } = client
  world.history.hasRollbacks = true
  for (const broker of brokers) broker.start()
  await world.until(soonMs, 'all are ready', () => brokers.every(({ isReady }) => isReady))
  const wanted = { name: topic, partitions: 1, replicationFactor }
  await world.settle('the topic', createTopics(admin, [wanted]))
  await world.settle('the producer', client.open(topic))
  await world.waitForSync()
  async function write() {
    client.write(0)
    await world.until(soonMs, 'acks', () => client.acknowledged.size === client.written.length)
  }
  for (const _ of saved) await write()
  const sockets = brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
  await world.settle('the checkpoint', takeCheckpoint(sockets, admin.settings))
  const holders = brokers.filter(({ disk }) => disk.stat(file) !== null)
  const changes = {
    'more records': write,
    'deleted records': () => deleteRecords(admin, [{ topic, partition: 0, beforeOffset: 2n }]),
    'a deleted topic': () => deleteTopics(admin, [topic]),
  }
  const warnings: string[] = []
  return {
    world,
    holders,
    warnings,
    leader: holders.find(({ node }) => node!.replicas.get(topic, 0)!.leading)!,
    async change(name: keyof typeof changes) {
      await (name === 'more records' ? write() : world.settle<unknown>(name, changes[name]()))
      await world.run(1000)
    },
    async rollBack() {
      const warn = (warning: string) => warnings.push(warning)
      await world.settle('the rollback', rollBack(sockets, admin.settings, { warn }))
      await world.waitForSync()
      await world.run(1000)
      return holders.map((broker) => readValues(broker, 0))
    },
  }
}

function flipBit({ disk }: SimBroker) {
  const bytes = Buffer.from(disk.readFile(file))
  bytes[bytes.length - 2]! ^= 1
  disk.writeFile(file, bytes)
}

test.each(['deleted records', 'a deleted topic'] as const)(
  'after %s, a leader with a damaged copy gets the records from the others',
  async (change) => {
    const scene = await createScene()
    // A copy that was intact at an earlier rollback is checked again once it has changed.
    await scene.change(change)
    await scene.rollBack()
    await scene.change(change)
    flipBit(scene.leader)
    expect(await scene.rollBack()).toEqual([saved, saved, saved])
    expect(scene.warnings).toEqual([expect.stringContaining(`${file} is damaged, so broker`)])
  },
)

test.each([1, 3])('a rollback refuses if all %i copies are damaged', async (replicationFactor) => {
  const scene = await createScene({ replicationFactor })
  await scene.change('a deleted topic')
  for (const broker of scene.holders) flipBit(broker)
  await expect(scene.rollBack()).rejects.toThrow(`${file} is damaged, and no other running broker`)
  await scene.world.run(1000)
  const topics = scene.world.brokers.map(({ node }) => node!.image.topicsByName.has(topic))
  expect(topics).toEqual([false, false, false])
})

test('a rollback that is refused leaves a transaction open', async () => {
  const scene = await createScene()
  const { admin } = scene.world.client
  await scene.change('deleted records')
  for (const broker of scene.holders) flipBit(broker)
  async function beginTransaction() {
    const transactionalId = 'tx'
    const coordinator = await coordinatorOf(admin, 'transaction', transactionalId)
    const connection = await admin.broker(coordinator.id)
    const asked = { transactionalId, transactionTimeoutMs: 60_000 }
    const { producerId, producerEpoch } = await connection.call(initProducerId, asked)
    const added = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [0] }],
      transactions: [],
    }
    await connection.call(addPartitionsToTxn, added, { version: 3 })
    return connection
  }
  const connection = await scene.world.settle('the transaction', beginTransaction())
  await expect(scene.rollBack()).rejects.toThrow('is damaged')
  const listing = connection.call(listTransactions, { stateFilters: [], producerIdFilters: [] })
  const { transactionStates } = await scene.world.settle('the list', listing)
  expect(transactionStates).toMatchObject([{ transactionState: 'Ongoing' }])
})

test('a rollback ignores the damage to a copy that it has no need of', async () => {
  const scene = await createScene({ replicationFactor: 1 })
  await scene.change('more records')
  flipBit(scene.leader)
  expect(await scene.rollBack()).toEqual([saved])
  expect(scene.warnings).toEqual([])
})
