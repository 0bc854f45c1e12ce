/** Which sequence number an unknown producer may start with in an empty partition. */
import { expect, test } from 'vitest'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { alterPartitionReassignments } from '../../../src/protocol/apis/alter-partition-reassignments.ts'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../../src/protocol/apis/delete-topics.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { RestartWorld, soonMs } from './restart-world.ts'
import { withTraceOnFailure } from './three.ts'

const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}
const topic = 'fresh'
const refused = 'OUT_OF_ORDER_SEQUENCE_NUMBER'

/** Three brokers, a topic whose only replica is on the first, and a producer. */
class Scene extends RestartWorld {
  producerId = -1n

  get #first() {
    return this.brokers[0]!.node!
  }

  get #sockets() {
    return this.brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
  }

  async #settle(work: Promise<unknown>): Promise<void> {
    await this.finish('a request', work)
    await this.run(1000)
  }

  async start(): Promise<void> {
    for (const broker of this.brokers) broker.start()
    await this.until(soonMs, 'all are ready', () => this.brokers.every(({ isReady }) => isReady))
    await this.waitForSync()
  }

  async restart(): Promise<void> {
    await this.stopAll()
    await this.start()
  }

  async newProducer(): Promise<void> {
    this.producerId = await this.finish('a producer ID', this.#first.producerIds.next())
    await this.run(1000)
  }

  create(name = topic): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    const request = { topics, timeoutMs: 5000, validateOnly: false }
    return this.#settle(this.#first.quorum.forward(createTopics, request))
  }

  delete(name = topic): Promise<void> {
    const topics = [{ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }]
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

  send(baseSequence: number): string {
    const { node } = this.brokers.find(({ node }) => node!.replicas.get(topic, 0)?.leading)!
    const { producerId } = this
    const baseTimestamp = BigInt(node!.clock.now())
    const batch = encodeBatch({ producerId, producerEpoch: 0, baseSequence, baseTimestamp }, [
      { key: null, value: Buffer.from('v') },
    ])
    const options = { acks: 1, origin: 'client' } as const
    const outcome = node!.replicas.append({ topic, partition: 0 }, batch, options)
    return outcome.ok ? 'NONE' : outcome.error
  }

  write = () => expect(this.send(0)).toBe('NONE')
  createOther = () => this.create('other')
  deleteOther = () => this.delete('other')
  useEarlierCluster = () => (this.producerId = 5000n)
}

type Step = { [K in keyof Scene]: Scene[K] extends () => unknown ? K : never }[keyof Scene]

async function play(steps: readonly Step[]): Promise<Scene> {
  const options = { seed: 1, voters: 3, others: 0, troubleMs: 0, properties }
  const scene = withTraceOnFailure(new Scene(options))
  // The invariants don't expect the high watermark of a sole replica to go back.
  for (const { id } of scene.brokers) scene.history.damagedIds.add(id)
  for (const step of ['start', 'newProducer', 'create', ...steps] as const) await scene[step]()
  return scene
}

test.each<[string, Step[]]>([
  ['it is new', []],
  ['another topic was deleted', ['createOther', 'deleteOther']],
  ['a rollback left it untouched', ['checkpoint', 'rollBack']],
  ['the producer started after a restart', ['restart', 'newProducer']],
])('an empty partition refuses a second batch before the first if %s', async (_, steps) => {
  const scene = await play(steps)
  expect([1, 0, 1].map((sequence) => scene.send(sequence))).toEqual([refused, 'NONE', 'NONE'])
})

test.each<[string, Step[]]>([
  ['its records were deleted', ['write', 'deleteRecords', 'newProducer']],
  ['the topic was recreated', ['write', 'delete', 'create']],
  ['the topic was recreated after a restart', ['write', 'delete', 'restart', 'create']],
  ['a rollback emptied it', ['checkpoint', 'write', 'rollBack']],
  ['a rollback recreated it', ['checkpoint', 'write', 'delete', 'rollBack']],
  ['it restarted after a rollback', ['checkpoint', 'write', 'rollBack', 'restart']],
  ['it moved after a rollback', ['checkpoint', 'write', 'rollBack', 'reassign']],
  ['the producer comes from an earlier cluster', ['useEarlierCluster']],
])('an empty partition lets a producer continue its sequence if %s', async (_, steps) => {
  expect((await play(steps)).send(7)).toBe('NONE')
})
