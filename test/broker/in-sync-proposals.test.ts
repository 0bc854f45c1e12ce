import { expect, test } from 'vitest'
import type { MetadataQuorum } from '../../src/broker/quorum/metadata-quorum.ts'
import { HostedReplica } from '../../src/broker/replication/hosted-replica.ts'
import { InSyncProposals } from '../../src/broker/replication/in-sync-proposals.ts'
import { alterPartition } from '../../src/protocol/apis/alter-partition.ts'
import { code, KafkaError } from '../../src/protocol/errors.ts'
import type { RequestOf, ResponseOf } from '../../src/protocol/schema.ts'
import { append, defaults, listeningLogger, world } from '../log/support.ts'
import { Cluster, uuid } from '../metadata/cluster.ts'

type Request = RequestOf<typeof alterPartition>
type Response = ResponseOf<typeof alterPartition>

const settled = () => new Promise((resolve) => setImmediate(resolve))

/** Restarts broker 2, which loses records that it had not flushed. */
function restart(cluster: Cluster, life: number): bigint {
  cluster.register(2, { incarnationId: uuid(`life${life}`) })
  cluster.beat(2)
  return cluster.image.brokers.get(2)!.epoch
}

/** Broker 1 leads, and proposes to add broker 2 to the ISR. `answer` handles each request. */
async function proposed(answer: (request: Request, cluster: Cluster) => Response | null) {
  const cluster = new Cluster().brokers(2)
  cluster.create('t', { replicas: [[1, 2]] })
  const brokerEpoch = restart(cluster, 2)
  const { id: topicId } = cluster.image.topicsByName.get('t')!
  const { logs, clock } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  append(log, 'a=1')
  const hosted = new HostedReplica(1, log)
  const { leader, leaderEpoch, partitionEpoch, replicas, isr } = cluster.partition('t')
  const assignment = {
    ...{ leaderId: leader, leaderEpoch, partitionEpoch, replicas, inSync: isr },
    ...{ minInSync: 1, lagTimeMaxMs: 30_000 },
  }
  hosted.step({ kind: 'assigned', assignment, logEndOffset: 1n }, clock.now())
  let requests = 0
  const forward = async (_: typeof alterPartition, request: Request) => {
    requests++
    const response = answer(request, cluster)
    if (response === null) throw new KafkaError('REQUEST_TIMED_OUT')
    return response
  }
  const quorum = { brokerEpoch: cluster.image.brokers.get(1)!.epoch, forward }
  const proposals = new InSyncProposals({
    brokerId: 1,
    clock,
    logger: listeningLogger(),
    quorum: () => quorum as unknown as MetadataQuorum,
    perform: () => {},
  })
  const by = { replicaId: 2, brokerEpoch, fetchOffset: 1n, logStartOffset: 0n }
  for (const effect of hosted.step({ kind: 'fetched', by, eligible: true }, clock.now())) {
    if (effect.kind === 'propose') proposals.propose(hosted, effect)
  }
  for (let i = 0; i < 5; i++) {
    await settled()
    clock.advance(1000)
  }
  proposals.close()
  return { cluster, hosted, requests }
}

test('a repeated proposal does not add a follower that has restarted since it caught up', async () => {
  let isFirst = true
  const { cluster, hosted, requests } = await proposed((request, cluster) => {
    if (!isFirst) return cluster.ask(alterPartition, request)
    isFirst = false
    restart(cluster, 3)
    return null
  })
  expect(requests).toBe(2)
  expect(cluster.partition('t').isr).toEqual([1])
  expect(hosted.state.proposed, 'the next proposal is possible').toBe(null)
})

test('a leader repeats a proposal until a response has its partition', async () => {
  const { cluster, requests } = await proposed((request, cluster) => {
    if (cluster.now++ < 1_000_002) return { throttleTimeMs: 0, errorCode: 0, topics: [] }
    return cluster.ask(alterPartition, request)
  })
  expect(requests).toBe(3)
  expect(cluster.partition('t').isr).toEqual([1, 2])
})

test.each([
  ['the whole request', 'NOT_CONTROLLER', 'NONE', 2, [1, 2]],
  ['the partition, with an unknown outcome', 'NONE', 'REQUEST_TIMED_OUT', 2, [1, 2]],
  ['the partition, which newer metadata will settle', 'NONE', 'INVALID_UPDATE_VERSION', 1, [1]],
] as const)(
  'a proposal stays in force after an error for %s',
  async (_, whole, own, count, isr) => {
    let isFirst = true
    const { cluster, hosted, requests } = await proposed((request, cluster) => {
      if (!isFirst) return cluster.ask(alterPartition, request)
      isFirst = false
      const partitions = [{ partitionIndex: 0, errorCode: code(own) }]
      return { errorCode: code(whole), topics: [{ ...request.topics[0], partitions }] } as Response
    })
    expect([requests, cluster.partition('t').isr]).toEqual([count, isr])
    expect(hosted.state.proposed).toEqual([1, 2])
  },
)
