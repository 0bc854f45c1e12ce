import { expect, test } from 'vitest'
import { alterPartitionReassignments } from '../../src/protocol/apis/alter-partition-reassignments.ts'
import { createPartitions } from '../../src/protocol/apis/create-partitions.ts'
import { code } from '../../src/protocol/errors.ts'
import { Cluster } from './cluster.ts'

function migrateFrom(...anchorIds: number[]): Cluster {
  const cluster = new Cluster().brokers(5)
  cluster.anchorIds = anchorIds
  return cluster
}

const grow = (cluster: Cluster, count: number, assignments: { brokerIds: number[] }[] | null) =>
  cluster.ask(createPartitions, {
    ...{ timeoutMs: 0, validateOnly: false },
    topics: [{ name: 't', count, assignments }],
  }).results[0]!

test.each([1, 2, 3, 5])(
  'during an unconfirmed migration, new partitions with %d replicas fill the old brokers first',
  (replicationFactor) => {
    const cluster = migrateFrom(1, 2)
    cluster.create('t', { numPartitions: 6, replicationFactor })
    grow(cluster, 12, null)
    for (let partition = 0; partition < 12; partition++) {
      const { replicas } = cluster.partition('t', partition)
      expect(new Set(replicas).size).toBe(replicationFactor)
      expect(Math.max(...replicas.slice(0, 2))).toBeLessThanOrEqual(2)
    }
  },
)

test('during an unconfirmed migration, no request puts a partition on new brokers alone', () => {
  const cluster = migrateFrom(1)
  const refused = code('INVALID_REPLICA_ASSIGNMENT')
  const reassign = (replicas: number[]) =>
    cluster.ask(alterPartitionReassignments, {
      ...{ timeoutMs: 0, allowReplicationFactorChange: true },
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
    }).responses[0]!.partitions[0]!.errorCode
  expect(cluster.create('t', { replicas: [[2, 3]] }).errorCode).toBe(refused)
  expect(cluster.create('t', { replicationFactor: 6 }).errorMessage).toContain('only 5 broker(s)')
  expect(cluster.create('t', { replicas: [[2, 1]] }).errorCode).toBe(0)
  expect(grow(cluster, 2, [{ brokerIds: [2, 3] }]).errorCode).toBe(refused)
  expect(reassign([2])).toBe(refused)
  cluster.anchorIds = []
  expect(reassign([2])).toBe(0)
})
