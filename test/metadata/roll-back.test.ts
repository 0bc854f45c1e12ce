import { expect, test } from 'vitest'
import { zeroUuid } from '../../src/base/uuid.ts'
import { changedPartition } from '../../src/metadata/apply.ts'
import { configsOf } from '../../src/metadata/image.ts'
import { record } from '../../src/metadata/records.ts'
import { restoredTopicId, savedMetadata } from '../../src/metadata/roll-back.ts'
import { alterClientQuotas } from '../../src/protocol/apis/alter-client-quotas.ts'
import { alterPartitionReassignments } from '../../src/protocol/apis/alter-partition-reassignments.ts'
import { createPartitions } from '../../src/protocol/apis/create-partitions.ts'
import { deleteTopics } from '../../src/protocol/apis/delete-topics.ts'
import { incrementalAlterConfigs } from '../../src/protocol/apis/incremental-alter-configs.ts'
import { rollBackMetadata } from '../../src/protocol/apis/roll-back-metadata.ts'
import { resourceTypes } from '../../src/protocol/configs/resource-types.ts'
import { errorName } from '../../src/protocol/errors.ts'
import type { RequestOf } from '../../src/protocol/schema.ts'
import { Cluster, uuid } from './cluster.ts'

type Request = RequestOf<typeof rollBackMetadata>

/** Returns a function that rolls back to the present state. */
function checkpoint(cluster: Cluster) {
  const metadata = structuredClone(savedMetadata(cluster.image))
  return (changed: Record<string, number[]> = {}, more: Partial<Request> = {}) => {
    const response = cluster.ask(rollBackMetadata, {
      rollbackId: uuid('rollback'),
      metadata,
      changed: Object.entries(changed).map(([name, partitions]) => ({ name, partitions })),
      brokerIds: [1, 2, 3],
      isRevert: false,
      ranges: [],
      connectedIds: [],
      ...more,
    })
    return { error: errorName(response.errorCode), message: response.errorMessage }
  }
}

const remove = (cluster: Cluster, name: string) =>
  cluster.ask(deleteTopics, {
    topics: [{ name, topicId: zeroUuid }],
    topicNames: [],
    timeoutMs: 0,
  })

const alter = (
  cluster: Cluster,
  resourceName: string,
  name: string,
  value: string,
  kind: 'topic' | 'broker' = 'topic',
) =>
  cluster.ask(incrementalAlterConfigs, {
    resources: [
      {
        resourceType: resourceTypes[kind],
        resourceName,
        configs: [{ name, value, configOperation: 0 }],
      },
    ],
    validateOnly: false,
  })

test('a rollback without changes writes nothing', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { numPartitions: 2, replicationFactor: 3, configs: { 'segment.ms': '5000' } })
  const rollBack = checkpoint(cluster)
  expect(cluster.records(() => rollBack())).toEqual([])
})

test('a rollback raises the leader epoch of changed partitions only, and keeps their leaders', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { numPartitions: 3, replicationFactor: 3 })
  const before = [0, 1, 2].map((partition) => cluster.partition('t', partition))
  checkpoint(cluster)({ t: [1] })
  const after = [0, 1, 2].map((partition) => cluster.partition('t', partition))
  expect(after.map(({ leaderEpoch }) => leaderEpoch)).toEqual([0, 1, 0])
  expect(after.map(({ leader, isr }) => [leader, isr])).toEqual(
    before.map(({ leader, isr }) => [leader, isr]),
  )
})

test('a rollback of many topics reads each name in the list of changes once', () => {
  const cluster = new Cluster().brokers(1)
  const names = Array.from({ length: 50 }, (_, index) => `topic-${index}`)
  for (const name of names) cluster.create(name)
  let reads = 0
  const changed = names.map((name) => ({
    get name() {
      reads++
      return name
    },
    partitions: [0],
  }))
  expect(checkpoint(cluster)({}, { changed })).toEqual({ error: 'NONE', message: null })
  expect(names.map((name) => cluster.partition(name).leaderEpoch)).toEqual(names.map(() => 1))
  expect(reads).toBe(names.length)
})

test('a rollback deletes a topic that was created since, and keeps internal topics', () => {
  const cluster = new Cluster().brokers(1)
  const rollBack = checkpoint(cluster)
  cluster.create('new')
  cluster.create('__consumer_offsets')
  rollBack()
  expect([...cluster.image.topicsByName.keys()]).toEqual(['__consumer_offsets'])
})

test('a rollback restores a deleted topic with a new id, its configuration, and a higher leader epoch', () => {
  const cluster = new Cluster().brokers(3)
  const { topicId } = cluster.create('t', {
    replicas: [[2, 1]],
    configs: { 'cleanup.policy': 'compact' },
  })
  const rollBack = checkpoint(cluster)
  rollBack({ t: [0] })
  const { leaderEpoch } = cluster.partition('t')
  remove(cluster, 't')
  expect(rollBack()).toEqual({ error: 'NONE', message: null })
  const present = cluster.image.topicsByName.get('t')!
  expect(present.id).toBe(restoredTopicId(uuid('rollback'), 't'))
  expect(present.id).not.toBe(topicId)
  expect(present.partitions).toMatchObject([{ replicas: [2, 1], isr: [2, 1], leader: 2 }])
  expect(present.partitions[0]!.leaderEpoch).toBeGreaterThan(leaderEpoch)
  expect(Object.fromEntries(cluster.image.configs.get(2)!.get('t')!)).toEqual({
    'cleanup.policy': 'compact',
  })
})

test('a topic that got more partitions is created again with its old number', () => {
  const cluster = new Cluster().brokers(1)
  const { topicId } = cluster.create('t', { numPartitions: 2 })
  const rollBack = checkpoint(cluster)
  const topics = [{ name: 't', count: 5, assignments: null }]
  cluster.ask(createPartitions, { topics, timeoutMs: 0, validateOnly: false })
  rollBack()
  const present = cluster.image.topicsByName.get('t')!
  expect(present.partitions).toHaveLength(2)
  expect(present.id).not.toBe(topicId)
})

test('a topic that moved to a broker without its old records is created again on its old broker', () => {
  const cluster = new Cluster().brokers(2)
  const { topicId } = cluster.create('t', { replicas: [[1]] })
  const rollBack = checkpoint(cluster)
  cluster.ask(alterPartitionReassignments, {
    timeoutMs: 0,
    allowReplicationFactorChange: true,
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [2] }] }],
  })
  rollBack()
  expect(cluster.partition('t')).toMatchObject({ replicas: [1], addingReplicas: [] })
  expect(cluster.image.topicsByName.get('t')!.id).not.toBe(topicId)
})

test('a rollback restores configurations and quotas', () => {
  const cluster = new Cluster().brokers(1)
  cluster.create('t', { configs: { 'retention.ms': '1000' } })
  const rollBack = checkpoint(cluster)
  alter(cluster, 't', 'retention.ms', '2000')
  alter(cluster, 't', 'segment.ms', '3000')
  const entity = [{ entityType: 'user', entityName: 'u' }]
  cluster.ask(alterClientQuotas, {
    entries: [{ entity, ops: [{ key: 'producer_byte_rate', value: 7, remove: false }] }],
    validateOnly: false,
  })
  rollBack()
  expect([...cluster.image.configs.get(2)!.get('t')!]).toEqual([['retention.ms', '1000']])
  expect(cluster.image.clientQuotas.size).toBe(0)
})

test('a rollback restores a configuration even if Kafka would refuse such a large change', () => {
  const cluster = new Cluster().brokers(1)
  const rollBack = checkpoint(cluster)
  const name = 'num.io.threads'
  for (const value of ['16', '32']) {
    const configs = [{ name, value, configOperation: 0 }]
    const resources = [{ resourceType: resourceTypes.broker, resourceName: '', configs }]
    cluster.ask(incrementalAlterConfigs, { resources, validateOnly: false })
  }
  const threads = () => cluster.image.configs.get(resourceTypes.broker)?.get('')?.get(name)
  expect(threads()).toBe('32')
  expect(rollBack()).toEqual({ error: 'NONE', message: null })
  expect(threads()).toBeUndefined()
})

test('a broker without the checkpoint leaves the in-sync set and leads no changed partition', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2, 3]] })
  checkpoint(cluster)({ t: [0] }, { brokerIds: [2, 3] })
  expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 1 })
})

test('a rollback names the replicas that missed it until they are in sync again', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2, 3]] })
  const ranges = [{ topic: 't', partition: 0, logStartOffset: 0n, logEndOffset: 5n }]
  checkpoint(cluster)({ t: [0] }, { brokerIds: [2], ranges })
  const listMissing = (isr: number[]) => {
    const { value } = record('partitionChange', 2, { topicId: zeroUuid, partitionId: 0, isr })
    return changedPartition(cluster.partition('t'), value).rollbacks![0]!.missedBy
  }
  expect([[2], [2, 3], [1, 2, 3]].map(listMissing)).toEqual([[1, 3], [1], null])
})

test('nothing is rolled back if a partition would have no leader', () => {
  const cluster = new Cluster().brokers(2)
  cluster.create('lost', { replicas: [[1]] })
  const rollBack = checkpoint(cluster)
  cluster.create('new')
  const records = cluster.records(() => {
    expect(rollBack({}, { brokerIds: [2] })).toEqual({
      error: 'LEADER_NOT_AVAILABLE',
      message:
        'lost-0 was on broker 1 at the checkpoint, and none of its replicas can lead now: start the broker first',
    })
  })
  expect(records).toEqual([])
})

test('a revert adds the partitions that a topic lost by being created again', () => {
  const cluster = new Cluster().brokers(1)
  cluster.create('t', { numPartitions: 3 })
  const rollBack = checkpoint(cluster)
  remove(cluster, 't')
  cluster.create('t', { numPartitions: 1 })
  const { id } = cluster.image.topicsByName.get('t')!
  expect(rollBack({}, { isRevert: true }).error).toBe('NONE')
  const topic = cluster.image.topicsByName.get('t')!
  expect([topic.id, topic.partitions.map(({ leader }) => leader)]).toEqual([id, [1, 1, 1]])
  expect(cluster.records(() => rollBack({}, { isRevert: true }))).toEqual([])
})

const modes = [
  { mode: 'rollback', isRevert: false },
  { mode: 'revert', isRevert: true },
]

test.each(modes)("a $mode keeps the coordinators' compaction and minimum ISR", ({ isRevert }) => {
  const cluster = new Cluster().brokers(3)
  const layout = { numPartitions: 1, replicationFactor: 3 }
  cluster.create('__transaction_state', { ...layout, configs: { 'min.insync.replicas': '1' } })
  const rollBack = checkpoint(cluster)
  const created = { 'cleanup.policy': 'compact', 'compression.type': 'producer' }
  cluster.create('__consumer_offsets', { ...layout, configs: created })
  const kept = { 'cleanup.policy': 'compact', 'min.insync.replicas': '2' }
  for (const [name, value] of Object.entries({ ...kept, 'segment.ms': '5000' }))
    alter(cluster, '__transaction_state', name, value)
  rollBack({}, { isRevert })
  const read = (topic: string) => Object.fromEntries(configsOf(cluster.image, 'topic', topic))
  expect([read('__consumer_offsets'), read('__transaction_state')]).toEqual([created, kept])
})

test.each(modes)('after a $mode, a later broker has the configs of the first', ({ isRevert }) => {
  const cluster = new Cluster().brokers(3)
  alter(cluster, '1', 'log.retention.ms', '-1', 'broker')
  alter(cluster, '1', 'leader.replication.throttled.rate', '5', 'broker')
  const metadata = { ...structuredClone(savedMetadata(cluster.image)), brokerIds: [1, 2] }
  for (const id of '123') alter(cluster, id, 'log.retention.ms', '9', 'broker')
  checkpoint(cluster)({}, { isRevert, metadata })
  const read = (id: string) => Object.fromEntries(configsOf(cluster.image, 'broker', id))
  expect([read('2'), read('3')]).toEqual([{}, { 'log.retention.ms': '-1' }])
})

test.each(['was replicated', 'was deleted'])(
  'a rollback of a grown cluster gives three replicas to a _schemas that %s',
  (fate) => {
    const cluster = new Cluster().brokers(3)
    cluster.create('_schemas', { numPartitions: 1, replicationFactor: 3 })
    const metadata = { ...structuredClone(savedMetadata(cluster.image)), brokerIds: [1] }
    metadata.topics[0]!.partitions[0]!.replicas = [1]
    if (fate === 'was deleted') remove(cluster, '_schemas')
    checkpoint(cluster)({}, { metadata, brokerIds: [1] })
    const { replicas, isr } = cluster.partition('_schemas', 0)
    expect([replicas.toSorted(), isr]).toEqual([[1, 2, 3], [1]])
  },
)
