/** What the controller does with its partitions if committed metadata may be lost. */
import { expect, test } from 'vitest'
import { Cluster } from './cluster.ts'

test.each([
  [
    'with',
    1,
    [
      [-1, []],
      [-1, []],
    ],
  ],
  [
    'without',
    0,
    [
      [-1, []],
      [1, [1]],
    ],
  ],
])('%s eligible replicas, no outdated in-sync set picks a leader', (_, level, expected) => {
  const cluster = new Cluster().brokers(3)
  cluster.image.features.set('eligible.leader.replicas.version', level)
  cluster.create('replicated', { replicas: [[1, 2, 3]] })
  cluster.create('sole', { replicas: [[1]] })
  cluster.event({ kind: 'metadata-lost', quorumEpoch: 1002 })
  const partitions = ['replicated', 'sole'].map((name) => cluster.partition(name))
  expect(partitions.map(({ leader, isr }) => [leader, isr])).toEqual(expected)
})

test('two takeovers from the same metadata share no epoch and no producer ID', () => {
  const [first, second] = [1002, 2002].map((quorumEpoch) => {
    const cluster = new Cluster().brokers(3)
    cluster.create('t', { replicas: [[1, 2, 3]] })
    cluster.event({ kind: 'metadata-lost', quorumEpoch })
    const { leaderEpoch, partitionEpoch } = cluster.partition('t')
    return [leaderEpoch, partitionEpoch, Number(cluster.image.nextProducerId)]
  })
  expect(second!.map((value, index) => value - first![index]!)).toEqual([1e5, 1e5, 1e8])
})
