/** A share group on three real brokers, while its share coordinator and its leader change. */
import { expect, onTestFinished, test } from 'vitest'
import { electLeaders } from '../../../src/client/admin/elect-leaders.ts'
import {
  alterShareGroupOffsets,
  shareGroupOffsets,
} from '../../../src/client/admin/share-groups.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { coordinatorOf } from '../../../src/client/coordinators.ts'
import { startKafka } from '../../../src/library/kafka.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { connect } from '../../support/one-broker.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { ack, RawShareSession } from '../../support/share-session.ts'

const at = { topic: 'jobs', partition: 0 }

test('accepted records stay away and all others come again, whichever broker fails', async () => {
  const kafka = await startKafka({
    brokers: 3,
    topics: { jobs: { partitions: 1, replicas: 3 } },
    config: {
      // These tests send one fetch, and rely on its wait.
      'jackdaw.early.fetch': false,
      'offsets.topic.num.partitions': 1,
      'share.coordinator.state.topic.num.partitions': 3,
      'group.share.max.record.lock.duration.ms': 600_000,
      'group.share.record.lock.duration.ms': 600_000,
      'auto.leader.rebalance.enable': false,
    },
  })
  const cluster = new Cluster({ bootstrap: parseBootstrap(kafka.bootstrapServers) })
  onTestFinished(async () => {
    cluster.close()
    await kafka.stop()
  })
  await kafka.produce('jobs', [...'0123456789'])

  const connectTo = async (id: number) => {
    const connection = await connect(kafka.brokers[id - 1]!)
    onTestFinished(() => connection.close())
    return connection
  }
  const topicsAt = async (id: number) => {
    const connection = await connectTo(id)
    return async () => (await connection.call(metadata, { topics: null })).topics
  }
  const jobsAt = async (id: number) => {
    const topics = await topicsAt(id)
    return async () => (await topics()).find(({ name }) => name === 'jobs')!
  }
  const restart = async (id: number, witness: number) => {
    await kafka.start(id)
    for (const each of [id, witness]) {
      await retryUntil(await topicsAt(each), (topics) =>
        topics.every(({ partitions }) => partitions.every(({ isrNodes }) => isrNodes.length === 3)),
      )
    }
  }
  const { topicId, partitions } = await retryUntil(await jobsAt(1), (topic) => topic !== undefined)
  const first = partitions[0]!.leaderId

  let groupId = ''
  let coordinator = first
  for (let i = 0; coordinator === first; i++) {
    groupId = `workers-${i}`
    coordinator = (await coordinatorOf(cluster, 'sharePartition', `${groupId}:${topicId}:0`)).id
  }
  await retryUntil(
    () => alterShareGroupOffsets(cluster, groupId, [{ ...at, offset: 0n }]),
    (result) => result.ok && [...result.value.values()].every(({ ok }) => ok),
  )
  const workerAt = async (id: number) => {
    const worker = new RawShareSession(await connectTo(id), { groupId, memberId: 'anna', topicId })
    const { acquired } = await retryUntil(
      () => worker.fetch(),
      (answer) => answer.acquired.length > 0,
    )
    return { worker, acquired }
  }

  const atFirst = await workerAt(first)
  expect(atFirst.acquired).toEqual(['0-9 #1'])
  expect(await atFirst.worker.acknowledge([[1, 2, ack.accept, ack.release]])).toBe('NONE')

  // The locks outlive the coordinator.
  await kafka.kill(coordinator)
  expect(await atFirst.worker.acknowledge([[4, 5, ack.accept, ack.reject]])).toBe('NONE')
  await restart(coordinator, first)

  // They do not outlive the leader, and neither do the deliveries that have not ended.
  await kafka.kill(first)
  const jobs = await retryUntil(await jobsAt(coordinator), ({ partitions: [only] }) =>
    [-1, first].every((id) => id !== only!.leaderId),
  )
  const second = jobs.partitions[0]!.leaderId
  const atSecond = await workerAt(second)
  expect(atSecond.acquired).toEqual(['0-0 #1', '2-2 #2', '3-3 #1', '6-9 #1'])
  expect(await atSecond.worker.acknowledge([[2, 3, ack.accept]])).toBe('NONE')
  await restart(first, second)

  // A leader that hands over answers the fetch that waits, and names its successor.
  const waiting = atSecond.worker.fetch({ maxWaitMs: 50_000 })
  await electLeaders(cluster, 'PREFERRED', [at])
  expect(await waiting).toMatchObject({
    error: 'NOT_LEADER_OR_FOLLOWER',
    partitions: [{ currentLeader: { leaderId: first } }],
    response: { nodeEndpoints: [{ nodeId: first }] },
  })
  expect(await atSecond.worker.acknowledge([[0, 0, ack.accept]])).toBe('UNKNOWN_TOPIC_OR_PARTITION')
  const atLast = await workerAt(first)
  expect(atLast.acquired).toEqual(['0-0 #1', '6-9 #1'])
  expect(
    await atLast.worker.acknowledge([
      [0, 0, ack.accept],
      [6, 9, ack.accept],
    ]),
  ).toBe('NONE')
  await retryUntil(
    async () => (await shareGroupOffsets(cluster, [groupId])).get(groupId)!,
    (result) => result.ok && result.value[0]?.lag === 0n,
  )
})
