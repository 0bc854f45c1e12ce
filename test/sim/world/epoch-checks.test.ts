/** Which error a request gets from a broker that doesn't lead, or that doesn't know its sender. */
import { expect, test } from 'vitest'
import { fetch, noSession } from '../../../src/protocol/apis/fetch.ts'
import { listOffsets } from '../../../src/protocol/apis/list-offsets.ts'
import { offsetForLeaderEpoch } from '../../../src/protocol/apis/offset-for-leader-epoch.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { ask } from './asking.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

const getPartition = ({ brokers }: ClusterWorld) =>
  brokers.find(({ isReady }) => isReady)!.node!.image.topicsByName.get(topic)!.partitions[0]!

async function fetchError(world: ClusterWorld, id: number, replicaId: number, epoch: number) {
  const partition = {
    partition: 0,
    fetchOffset: 0n,
    partitionMaxBytes: 1,
    currentLeaderEpoch: epoch,
  }
  const topics = [{ topic, partitions: [partition] }]
  const request = { replicaId, maxWaitMs: 0, minBytes: 0, isolationLevel: 0, ...noSession, topics }
  const { responses } = await ask(world, id, fetch, request, { version: 10 })
  return errorName(responses[0]!.partitions[0]!.errorCode)
}

test('a follower checks the leader epoch before it says that it does not lead', async () => {
  const world = await threeBrokers({ seed: 1 })
  await withTopic(world)
  const first = world.brokers.find(({ id }) => id === getPartition(world).leader)!
  first.stop(() => first.start())
  const hasMoved = () => world.inSync() && getPartition(world).leaderEpoch > 0
  await world.until(soonMs, 'the leader has changed', hasMoved)
  await world.run(20_000)
  const { leader, leaderEpoch } = getPartition(world)
  const { id } = world.brokers.find((broker) => broker.id !== leader)!
  const expected = [
    [leaderEpoch - 1, 'FENCED_LEADER_EPOCH'],
    [leaderEpoch, 'NOT_LEADER_OR_FOLLOWER'],
    [leaderEpoch + 1, 'UNKNOWN_LEADER_EPOCH'],
  ] as const
  for (const [currentLeaderEpoch, error] of expected) {
    const listed = await ask(world, id, listOffsets, {
      replicaId: -1,
      isolationLevel: 0,
      timeoutMs: 0,
      topics: [
        { name: topic, partitions: [{ partitionIndex: 0, currentLeaderEpoch, timestamp: -1n }] },
      ],
    })
    const ends = await ask(world, id, offsetForLeaderEpoch, {
      topics: [{ topic, partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch: 0 }] }],
    })
    const errors = [listed, ends].map(({ topics }) =>
      errorName(topics[0]!.partitions[0]!.errorCode),
    )
    expect([...errors, await fetchError(world, id, -1, currentLeaderEpoch)]).toEqual([
      error,
      error,
      error,
    ])
  }
})

test('a leader refuses the fetch of a broker that is not a replica', async () => {
  const world = await threeBrokers({ seed: 1 })
  await withTopic(world)
  const { leader, leaderEpoch } = getPartition(world)
  expect(await fetchError(world, leader, 9, leaderEpoch)).toBe('UNKNOWN_LEADER_EPOCH')
  expect(await fetchError(world, leader, 9, -1)).toBe('NOT_LEADER_OR_FOLLOWER')
})
