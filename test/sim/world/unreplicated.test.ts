/** Coordinators whose writes have an unknown outcome, or can't be made at all. */
import { describe, expect, test } from 'vitest'
import { transactionsTopic } from '../../../src/broker/metadata/internal-topics.ts'
import { incrementalAlterConfigs } from '../../../src/client/admin/configs.ts'
import { createTopics, deleteTopics } from '../../../src/client/admin/topics.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { describeTransactions } from '../../../src/protocol/apis/describe-transactions.ts'
import { endTxn } from '../../../src/protocol/apis/end-txn.ts'
import { initProducerId } from '../../../src/protocol/apis/init-producer-id.ts'
import { offsetCommit } from '../../../src/protocol/apis/offset-commit.ts'
import { offsetFetch } from '../../../src/protocol/apis/offset-fetch.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { isControl } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { offsetsTopic } from '../../../src/protocol/names.ts'
import { ask, send } from './asking.ts'
import type { SimBroker } from './broker.ts'
import { batchesOf } from './history.ts'
import { findLeader, isolate, isWhole } from './script.ts'
import { soonMs, threeBrokers } from './three.ts'
import type { ClusterWorld } from './world.ts'

const properties = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

async function startWithCoordinator(kind: 'group' | 'transaction') {
  const world = await threeBrokers({ seed: 1, properties })
  const { admin } = world.client
  const topics = [1, 2, 3].map((id) => ({ name: `on-${id}`, assignments: [[id]] }))
  await world.settle('the topics exist', createTopics(admin, topics))
  const lookUp = () => coordinatorOf(admin, kind, 'billing').catch(() => null)
  while ((await world.settle('the lookup ends', lookUp())) === null) await world.run(100)
  await world.run(1000)
  const topic = kind === 'group' ? offsetsTopic : transactionsTopic
  const coordinator = findLeader(world, topic)
  return { world, coordinator, others: world.brokers.filter((other) => other !== coordinator) }
}

async function requireAllReplicas(world: ClusterWorld, name: string) {
  const change = { operation: 'set', name: 'min.insync.replicas', value: '3' } as const
  const changes = new Map([[{ type: 'topic', name } as const, [change]]])
  await world.settle('the minimum is set', incrementalAlterConfigs(world.client.admin, changes))
  await world.run(500)
}

const stop = (world: ClusterWorld, broker: SimBroker) =>
  world.settle('the broker stops', new Promise<void>((resolve) => broker.stop(resolve)))

const listWarnings = ({ warnings }: SimBroker) =>
  warnings.filter((text) => text.includes('a write of the coordinator'))

describe('transactions', () => {
  const transactionalId = 'billing'

  /** Opens a transaction with a record on each of the brokers. */
  async function begin(world: ClusterWorld, { id }: SimBroker, transactionTimeoutMs: number) {
    const request = { transactionalId, transactionTimeoutMs }
    const { producerId, producerEpoch } = await ask(world, id, initProducerId, request)
    for (const broker of world.brokers) {
      const fields = { producerId, producerEpoch, transactional: true, baseSequence: 0 }
      const baseTimestamp = BigInt(broker.machine.now())
      const batch = encodeBatch({ ...fields, baseTimestamp }, [
        { key: null, value: Buffer.from('x') },
      ])
      const topicData = [{ name: `on-${broker.id}`, partitionData: [{ index: 0, records: batch }] }]
      const written = { transactionalId, acks: -1, timeoutMs: 1000, topicData }
      const { responses } = await ask(world, broker.id, produce, written, { version: 12 })
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0)
    }
    return { transactionalId, producerId, producerEpoch, committed: true }
  }

  /** The first marker on each broker, which decides what consumers get. */
  const listOutcomes = ({ brokers }: ClusterWorld) =>
    brokers.map(({ id, node }) => {
      const { log } = node!.replicas.get(`on-${id}`, 0)!
      const batch = [...batchesOf(log, 0n, log.logEndOffset)].find((found) => isControl(found))
      if (batch === undefined) return 'open'
      const [marker] = records(batch)
      return Buffer.from(marker!.key!).readInt16BE(2) === 1 ? 'commit' : 'abort'
    })

  const awaitEnd = (world: ClusterWorld) =>
    world.until(soonMs, 'the transaction ends', () => !listOutcomes(world).includes('open'))

  test("a cut-off coordinator sends no marker for a commit that it couldn't replicate", async () => {
    const { world, coordinator } = await startWithCoordinator('transaction')
    const commit = await begin(world, coordinator, 10_000)
    const heal = isolate(world, coordinator)
    const { errorCode } = await ask(world, coordinator.id, endTxn, commit)
    expect(errorName(errorCode)).toBe('COORDINATOR_NOT_AVAILABLE')
    await world.run(3000)
    heal()
    await awaitEnd(world)
    expect(listOutcomes(world)).toEqual(['abort', 'abort', 'abort'])
  })

  test("a cut-off coordinator doesn't abort a transaction that its successor has committed", async () => {
    const { world, coordinator } = await startWithCoordinator('transaction')
    const commit = await begin(world, coordinator, 9000)
    const heal = isolate(world, coordinator)
    await world.run(7000)
    const { errorCode } = await ask(world, findLeader(world, transactionsTopic).id, endTxn, commit)
    expect(errorName(errorCode)).toBe('NONE')
    await world.run(12_000)
    expect(listWarnings(coordinator)).toHaveLength(1)
    heal()
    await awaitEnd(world)
    expect(listOutcomes(world)).toEqual(['commit', 'commit', 'commit'])
  })

  test('with too few replicas, a coordinator describes its decision but sends no marker', async () => {
    const { world, coordinator, others } = await startWithCoordinator('transaction')
    await requireAllReplicas(world, transactionsTopic)
    const commit = await begin(world, coordinator, 60_000)
    const follower = others.find(({ node }) => !node!.quorum.isActive)!
    const heal = isolate(world, follower)
    await ask(world, coordinator.id, endTxn, commit)
    await world.run(5000)
    const asked = { transactionalIds: [transactionalId] }
    const { transactionStates } = await ask(world, coordinator.id, describeTransactions, asked)
    expect(transactionStates[0]!.transactionState).toBe('PrepareCommit')
    const repeated = await ask(world, coordinator.id, endTxn, commit)
    expect(errorName(repeated.errorCode)).toBe('COORDINATOR_NOT_AVAILABLE')
    expect(listOutcomes(world)).toEqual(['open', 'open', 'open'])
    heal()
    await awaitEnd(world)
    expect(listOutcomes(world)).toEqual(['commit', 'commit', 'commit'])
  })
})

describe('groups', () => {
  const groupId = 'billing'

  async function sendCommit(world: ClusterWorld, { id }: SimBroker, name: string, offset: bigint) {
    const partitions = [{ partitionIndex: 0, committedOffset: offset, committedMetadata: '' }]
    const request = { groupId, memberId: '', topics: [{ name, partitions }] }
    const { topics } = await send(world, id, offsetCommit, request, { version: 9 })
    return errorName(topics[0]!.partitions[0]!.errorCode)
  }

  const commit = (...args: Parameters<typeof sendCommit>) =>
    args[0].settle('the commit is answered', sendCommit(...args))

  async function fetchOffsets(world: ClusterWorld, { id }: SimBroker) {
    const request = { groups: [{ groupId, topics: null }], requireStable: false }
    const [group] = (await ask(world, id, offsetFetch, request, { version: 9 })).groups
    if (group!.errorCode !== 0) return errorName(group!.errorCode)
    return group!.topics.map(({ name, partitions }) => `${name} ${partitions[0]!.committedOffset}`)
  }

  test('a cut-off coordinator shows no failed commit, and sends its clients elsewhere', async () => {
    const { world, coordinator } = await startWithCoordinator('group')
    expect(await commit(world, coordinator, 'on-1', 10n)).toBe('NONE')
    const heal = isolate(world, coordinator)
    const failed = sendCommit(world, coordinator, 'on-1', 500n)
    expect(await world.settle('the commit fails', failed)).toBe('COORDINATOR_NOT_AVAILABLE')
    await world.run(6000)
    // COORDINATOR_LOAD_IN_PROGRESS would keep them at this broker.
    expect(await fetchOffsets(world, coordinator)).toBe('COORDINATOR_NOT_AVAILABLE')
    const sampled = coordinator.node!.groups.offsets.committed(groupId, 0)
    expect(sampled.flatMap(({ points }) => points.map(({ offset }) => offset))).not.toContain(500)
    heal()
    await world.until(soonMs, 'all are in sync', () => isWhole(world))
    await world.run(500)
    expect(await fetchOffsets(world, findLeader(world, offsetsTopic))).toEqual(['on-1 10'])
  })

  test('a new coordinator with too few replicas shows what its predecessor acknowledged', async () => {
    const { world, coordinator } = await startWithCoordinator('group')
    await requireAllReplicas(world, offsetsTopic)
    const committing = sendCommit(world, coordinator, 'on-1', 10n)
    const { state, log } = coordinator.node!.replicas.get(offsetsTopic, 0)!
    await world.until(soonMs, 'the commit is replicated', () => state.highWatermark > 0n)
    // The followers never hear of the new high watermark.
    isolate(world, coordinator)
    expect(await world.settle('the commit is answered', committing)).toBe('NONE')
    await world.run(8000)
    const successor = findLeader(world, offsetsTopic)
    const hosted = successor.node!.replicas.get(offsetsTopic, 0)!
    expect(hosted.state.highWatermark).toBeLessThan(log.logEndOffset)
    expect(await fetchOffsets(world, successor)).toEqual(['on-1 10'])
  })

  test("a clean-up that can't be written warns once, delays no read, and is made later", async () => {
    const { world, coordinator, others } = await startWithCoordinator('group')
    await requireAllReplicas(world, offsetsTopic)
    const name = `on-${coordinator.id}`
    expect(await commit(world, coordinator, name, 10n)).toBe('NONE')
    await stop(world, others[0]!)
    await world.run(3000)
    await world.settle('the topic is deleted', deleteTopics(world.client.admin, [name]))
    await world.run(500)
    for (let round = 0; round < 5; round++) {
      const refused = sendCommit(world, coordinator, `on-${others[1]!.id}`, 20n)
      expect(await fetchOffsets(world, coordinator)).toEqual([`${name} 10`])
      expect(await world.settle('the commit fails', refused)).toBe('COORDINATOR_NOT_AVAILABLE')
      await world.run(700)
    }
    expect(listWarnings(coordinator)).toHaveLength(1)
    others[0]!.start()
    await world.until(soonMs, 'all are in sync', () => isWhole(world))
    await world.run(1000)
    expect(await fetchOffsets(world, findLeader(world, offsetsTopic))).toEqual([])
  })
})
