/** A power failure takes the end of `__transaction_state`, while a topic keeps its later epochs. */
import { expect, test } from 'vitest'
import { deferred } from '../../../src/base/deferred.ts'
import { transactionsTopic } from '../../../src/broker/metadata/internal-topics.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { addPartitionsToTxn } from '../../../src/protocol/apis/add-partitions-to-txn.ts'
import { endTxn } from '../../../src/protocol/apis/end-txn.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { isControl } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import type { ProducerIdAndEpoch as Identity } from '../../../src/transactions/events.ts'
import { ask } from './asking.ts'
import { batchesOf } from './history.ts'
import { cutAllPower, findLeader, isolate } from './script.ts'
import { threeBrokers } from './three.ts'

const transactionalId = 'app'

/** With `raises`, the client's epoch grows with each transaction (KIP-890). */
async function begin({ raises = true } = {}) {
  const properties = { 'transaction.state.log.num.partitions': '1' }
  const world = await threeBrokers({ seed: 1, properties })
  const { admin } = world.client
  const lookUp = () => coordinatorOf(admin, 'transaction', transactionalId).catch(() => null)
  while ((await world.settle('the lookup ends', lookUp())) === null) await world.run(100)
  await world.run(1000)
  const coordinator = () => findLeader(world, transactionsTopic)
  const configs = { 'flush.messages': '1' }
  const assignments = [[(coordinator().id % 3) + 1]]
  const topics = ['pay', 'audit'].map((name) => ({ name, assignments, configs }))
  await world.settle('the topics exist', createTopics(admin, topics))
  await world.run(500)

  async function init(expected?: Identity) {
    const request = { transactionalId, transactionTimeoutMs: 600_000, ...expected }
    for (let tries = 1; ; tries++) {
      await world.run(200)
      const { errorCode, producerId, producerEpoch } = await ask(
        world,
        coordinator().id,
        initProducerId,
        request,
      )
      const error = errorName(errorCode)
      if (error === 'NONE') return { producerId, producerEpoch }
      if (error === 'PRODUCER_FENCED' || tries === 20) throw new Error(error)
    }
  }

  async function write(identity: Identity, name: string, value: string, baseSequence = 0) {
    const added = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: identity.producerId,
      v3AndBelowProducerEpoch: identity.producerEpoch,
      v3AndBelowTopics: [{ name, partitions: [0] }],
      transactions: [],
    }
    if (!raises) await ask(world, coordinator().id, addPartitionsToTxn, added, { version: 3 })
    const { id, machine } = findLeader(world, name)
    const fields = {
      ...identity,
      transactional: true,
      baseSequence,
      baseTimestamp: BigInt(machine.now()),
    }
    const batch = encodeBatch(fields, [{ key: null, value: Buffer.from(value) }])
    const topicData = [{ name, partitionData: [{ index: 0, records: batch }] }]
    const request = { transactionalId, acks: -1, timeoutMs: 1000, topicData }
    const { responses } = await ask(world, id, produce, request, { version: raises ? 12 : 11 })
    return errorName(responses[0]!.partitionResponses[0]!.errorCode)
  }

  async function commit(identity: Identity) {
    const request = { transactionalId, ...identity, committed: true }
    const { errorCode } = await ask(world, coordinator().id, endTxn, request, {
      version: raises ? 5 : 3,
    })
    return errorName(errorCode)
  }

  async function transact(value: string) {
    const identity = await init()
    expect([await write(identity, 'pay', value), await commit(identity)]).toEqual(['NONE', 'NONE'])
  }

  const flushCoordinator = () =>
    world.settle(
      'the flush ends',
      Promise.all(
        world.brokers.map(({ node }) => node!.replicas.get(transactionsTopic, 0)!.log.flush()),
      ),
    )

  /** The values and markers of a topic. */
  async function read(name: string) {
    await world.run(500)
    const { log } = findLeader(world, name).node!.replicas.get(name, 0)!
    const words = [...batchesOf(log, 0n, log.logEndOffset)].map((batch) => {
      const { key, value } = [...records(batch)][0]!
      return isControl(batch) ? ['ABORT', 'COMMIT'][key![3]!] : Buffer.from(value!).toString()
    })
    return words.join(' ')
  }
  return { world, coordinator, init, write, commit, transact, flushCoordinator, read }
}

test.each([true, false])(
  'the second start commits, and earlier producers stay fenced (KIP-890: %s)',
  async (raises) => {
    const { world, init, write, commit, transact, flushCoordinator, read } = await begin({ raises })
    await init()
    await flushCoordinator()
    for (const value of ['a', 'b', 'c']) await transact(value)
    const zombie = await init()
    await write(zombie, 'pay', 'open')
    await cutAllPower(world)

    const first = await init()
    expect(await write(first, 'audit', 'half')).toBe('NONE')
    expect(await write(first, 'pay', 'half')).toBe('INVALID_PRODUCER_EPOCH')
    await transact('new')
    for (const old of [zombie, first]) {
      expect(await write(old, 'pay', 'late', 1)).not.toBe('NONE')
      expect(await commit(old)).toBe('INVALID_PRODUCER_ID_MAPPING')
      await expect(init(old)).rejects.toThrow('PRODUCER_FENCED')
    }
    expect(await read('pay')).toBe('a COMMIT b COMMIT c COMMIT open ABORT new COMMIT')
    expect(await read('audit')).toMatch(/^half ABORT/)
  },
)

test('a commit that a partition has passed ends, and the new identity survives a failover', async () => {
  const { world, coordinator, init, write, commit, transact, flushCoordinator, read } =
    await begin()
  const identity = await init()
  for (const topic of ['pay', 'audit']) await write(identity, topic, 'a')
  // The markers are slow, so the flush covers the decision, but not the end.
  findLeader(world, 'pay').syncMsMax = 1000
  await commit(identity)
  await flushCoordinator()
  findLeader(world, 'pay').syncMsMax = 1
  await transact('b')
  await read('pay')
  await cutAllPower(world)
  expect(await read('audit')).toMatch(/^a COMMIT COMMIT/)
  const old = coordinator()
  old.kill()
  old.start()
  await world.run(8000)
  expect((await init()).producerId).not.toBe(identity.producerId)
  await transact('c')
  expect(await read('pay')).toBe('a COMMIT b COMMIT ABORT c COMMIT')
})

test("a replaced coordinator that finds a partition ahead leaves its successor's producer alone", async () => {
  const { world, coordinator, init, write, commit, read } = await begin()
  const [zombie, { transactions }] = [coordinator(), findLeader(world, 'pay').node!]
  const identity = await init()
  await write(identity, 'pay', 'a')
  // Its marker is delayed until the producer is in its next transaction.
  const { writeMarker } = transactions
  const delay = deferred<void>()
  transactions.writeMarker = async (...given) => {
    transactions.writeMarker = writeMarker
    await delay.promise
    return transactions.writeMarker(...given)
  }
  await commit(identity)
  await world.run(200)
  const heal = isolate(world, zombie)
  await world.run(7000)
  const next = await init()
  await write(next, 'pay', 'b')
  delay.resolve()
  await world.run(100)
  heal()
  await world.run(5000)
  expect(zombie.warnings).toContain('a partition has a later producer epoch than this coordinator')
  expect(await commit(next)).toBe('NONE')
  expect(await read('pay')).toBe('a COMMIT b COMMIT')
})
