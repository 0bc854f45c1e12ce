/** Which sequence number a producer may start with in a partition that doesn't know it. */
import { expect, test, vi } from 'vitest'
import type { Fault } from '../../../src/broker/faults/faults.ts'
import { firstBatchWaitMs } from '../../../src/broker/replication/first-batches.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { revert } from '../../../src/client/checkpoints/revert.ts'
import { alterPartitionReassignments } from '../../../src/protocol/apis/alter-partition-reassignments.ts'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../../src/protocol/apis/delete-topics.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { code, type ErrorName, errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import { RestartWorld, soonMs } from './restart-world.ts'
import { withTraceOnFailure } from './three.ts'

const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}
const topic = 'fresh'
const large = 'x'.repeat(2000)
const refused = 'NOT_LEADER_OR_FOLLOWER'

/** Three brokers, a producer, and a topic whose only replica is on the first. */
class Scene extends RestartWorld {
  producerId = -1n

  get #first() {
    return this.brokers[0]!.node!
  }

  get #sockets() {
    return this.brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
  }

  async #settle(work: Promise<unknown>): Promise<void> {
    await this.settle('a request', work)
    await this.run(1000)
  }

  async start(): Promise<void> {
    for (const broker of this.brokers) broker.start()
    await this.until(soonMs, 'all are ready', () => this.brokers.every(({ isReady }) => isReady))
    await this.waitForSync()
  }

  async newProducer(): Promise<void> {
    this.producerId = await this.settle('a producer ID', this.#first.producerIds.next())
    await this.run(1000)
  }

  create(): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
    const configs = [{ name: 'max.message.bytes', value: '1000' }]
    const topics = [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs }]
    const request = { topics, timeoutMs: 5000, validateOnly: false }
    return this.#settle(this.#first.quorum.forward(createTopics, request))
  }

  delete(): Promise<void> {
    const topics = [{ name: topic, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }]
    const request = { topics, topicNames: [], timeoutMs: 5000 }
    return this.#settle(this.#first.quorum.forward(deleteTopics, request))
  }

  reassign(): Promise<void> {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, replicas: [2] }] }]
    const request = { topics, timeoutMs: 5000, allowReplicationFactorChange: true }
    return this.#settle(this.#first.quorum.forward(alterPartitionReassignments, request))
  }

  deleteRecords = () =>
    this.#settle(deleteRecords(this.client.admin, [{ topic, partition: 0, beforeOffset: -1n }]))

  checkpoint = () => this.#settle(takeCheckpoint(this.#sockets, this.client.admin.settings))
  rollBack = () => this.#settle(rollBack(this.#sockets, this.client.admin.settings))

  async revert(): Promise<void> {
    const reverted = revert(this.#sockets, this.client.admin.settings)
    // The brokers load this code on first use, which takes real time.
    for (let i = 0; i < 50; i++) {
      await this.run(10)
      await vi.dynamicImportSettled()
    }
    await this.#settle(reverted)
  }

  /** Sends a batch to the leader, unless `to` names a broker. */
  async send(baseSequence: number, { to = 0, values = ['v'], topicId = '' } = {}): Promise<string> {
    const leader = this.brokers.find(({ node }) => node!.replicas.get(topic, 0)?.leading)
    const node = (this.brokers[to - 1] ?? leader)!.node!
    const { producerId } = this
    const baseTimestamp = BigInt(node.clock.now())
    const records = encodeBatch(
      { producerId, producerEpoch: 0, baseSequence, baseTimestamp },
      values.map((value) => ({ key: null, value: Buffer.from(value) })),
    )
    const topicData = [{ name: topic, topicId, partitionData: [{ index: 0, records }] }]
    const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }
    const version = topicId === '' ? 9 : 13
    const { responses } = await ask(this, node.id, produce, request, { version })
    return errorName(responses[0]!.partitionResponses[0]!.errorCode)
  }

  /** Sends a batch that a fault answers with this error. */
  inject(error: ErrorName, sequence: number, { isById = false } = {}): Promise<void> {
    const { faults, clock, image } = this.#first
    const fault: Fault = {
      ...{ id: 'f', action: 'respond', apiKey: produce.key, errorCode: code(error), delayMs: 0 },
      ...{ topic, clientId: null, followers: false, times: 1, durationMs: 0 },
    }
    faults.change({ added: [fault], removed: [] }, clock)
    return this.#expect(error, sequence, {
      topicId: isById ? image.topicsByName.get(topic)!.id : '',
    })
  }

  async #expect(error: string, ...batch: Parameters<Scene['send']>): Promise<void> {
    expect(await this.send(...batch)).toBe(error)
  }

  write = () => this.#expect('NONE', 0)
  writeTooEarly = () => this.#expect('UNKNOWN_TOPIC_OR_PARTITION', 0, { to: 1 })
  writeLaterTooEarly = () => this.#expect('UNKNOWN_TOPIC_OR_PARTITION', 6, { to: 1 })
  writeToNextLeader = () => this.#expect('NOT_LEADER_OR_FOLLOWER', 0, { to: 2 })
  writeLargeRecord = () => this.#expect('MESSAGE_TOO_LARGE', 0, { values: [large] })
  writeLargeBatch = () => this.#expect('MESSAGE_TOO_LARGE', 0, { values: ['v', large] })
  giveUp = () => this.run(firstBatchWaitMs)
  useEarlierCluster = () => (this.producerId = 5n)

  /** The first broker learns of the topic late, and the producer only names its ID. */
  async writeByIdTooEarly(): Promise<void> {
    await this.create()
    const { topicsById, topicsByName } = this.#first.image
    const created = topicsByName.get(topic)!
    topicsById.delete(created.id)
    await this.#expect('UNKNOWN_TOPIC_ID', 0, { topicId: created.id })
    topicsById.set(created.id, created)
  }
}

type Step = { [K in keyof Scene]: Scene[K] extends () => unknown ? K : never }[keyof Scene]

async function play(steps: readonly Step[]): Promise<Scene> {
  const options = { seed: 1, voters: 3, others: 0, troubleMs: 0, properties }
  const scene = withTraceOnFailure(new Scene(options))
  // The invariants don't expect the high watermark of a sole replica to go back.
  for (const { id } of scene.brokers) scene.history.damagedIds.add(id)
  for (const step of ['start', 'newProducer', ...steps] as const) await scene[step]()
  return scene
}

test.each<[string, Step[]]>([
  ['the broker did not know the topic', ['writeTooEarly', 'create']],
  ['the broker did not know the topic ID', ['writeByIdTooEarly']],
  ['the broker was not the leader yet', ['create', 'writeToNextLeader', 'reassign']],
  ['the producer may split it', ['create', 'writeLargeBatch']],
])('a second batch waits for a first one that was refused if %s', async (_, steps) => {
  const scene = await play(steps)
  const outcomes = [await scene.send(1), await scene.send(0), await scene.send(1)]
  expect(outcomes).toEqual([refused, 'NONE', 'NONE'])
})

test.each<[string, Step[]]>([
  ['its first record was refused for good', ['create', 'writeLargeRecord']],
  ['its retry was refused for good', ['writeTooEarly', 'create', 'writeLargeRecord']],
  ['it has given up its first batch', ['writeTooEarly', 'create', 'giveUp']],
  ['only a later batch was refused', ['writeLaterTooEarly', 'create']],
  ["the refused batch was another producer's", ['writeTooEarly', 'create', 'newProducer']],
  ['the records were deleted', ['create', 'write', 'deleteRecords', 'newProducer']],
  ['the topic was recreated', ['writeTooEarly', 'create', 'write', 'delete', 'create']],
  ['a rollback emptied the partition', ['create', 'checkpoint', 'write', 'rollBack']],
  ['a rollback recreated the topic', ['create', 'checkpoint', 'write', 'delete', 'rollBack']],
  ['its ID comes from an earlier cluster', ['create', 'useEarlierCluster']],
])('a producer continues its sequence in an empty partition if %s', async (_, steps) => {
  expect(await (await play(steps)).send(7)).toBe('NONE')
})

test('a new leader accepts a second batch if the old leader has accepted the first', async () => {
  const scene = await play(['create', 'writeToNextLeader', 'write', 'reassign'])
  expect(await scene.send(1)).toBe('NONE')
})

const retriable = 'NOT_ENOUGH_REPLICAS'

test.each<[string, Step[], number]>([
  ['new', ['create'], 0],
  ['seeded', ['create', 'write', 'newProducer'], 0],
  ['reverted', ['create', 'checkpoint', 'write', 'revert', 'newProducer'], 5],
  ['rolled back', ['create', 'checkpoint', 'write', 'rollBack'], 1],
])("a batch with an injected error isn't overtaken in a %s partition", async (_, steps, first) => {
  const scene = await play(steps)
  await scene.inject(retriable, first)
  const outcomes = [
    await scene.send(first + 1),
    await scene.send(first),
    await scene.send(first + 1),
  ]
  expect(outcomes).toEqual([refused, 'NONE', 'NONE'])
})

test.each<[string, [ErrorName, number][], string]>([
  [
    'the lowest sequence is awaited',
    [
      [retriable, 7],
      [retriable, 8],
    ],
    refused,
  ],
  [
    'a lower sequence replaces it',
    [
      [retriable, 9],
      [retriable, 7],
    ],
    refused,
  ],
  ['an earlier batch passes', [[retriable, 9]], 'NONE'],
  ['a final error holds nothing back', [['INVALID_RECORD', 7]], 'NONE'],
  [
    'a final error for the retry ends the wait',
    [
      [retriable, 7],
      ['INVALID_RECORD', 7],
    ],
    'NONE',
  ],
  [
    "a final error for a later batch doesn't",
    [
      [retriable, 7],
      ['INVALID_RECORD', 9],
    ],
    refused,
  ],
])('after injected errors, %s', async (_, errors, outcome) => {
  const scene = await play(['create'])
  for (const [error, sequence] of errors) await scene.inject(error, sequence, { isById: true })
  expect(await scene.send(8)).toBe(outcome)
})

test("the refusal of a later batch doesn't renew the wait, but an injected error does", async () => {
  const scene = await play(['create'])
  const pause = () => scene.run(firstBatchWaitMs * 0.6)
  await scene.inject(retriable, 7)
  await pause()
  await scene.inject(retriable, 8)
  await pause()
  expect(await scene.send(8)).toBe(refused)
  await pause()
  expect(await scene.send(9)).toBe('NONE')
})
