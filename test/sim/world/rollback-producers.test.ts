/** A connected idempotent producer goes on after a rollback, whichever log takes its next batch. */
import { expect, test } from 'vitest'
import { alterPartitionReassignments } from '../../../src/client/admin/cluster.ts'
import { alterReplicaLogDirs } from '../../../src/client/admin/log-dirs.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { findLeader } from './script.ts'
import { soonMs, threeBrokers } from './three.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

const properties = {
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.checkpoint.folder': '/checkpoints',
}
const at = { topic, partition: 0 }

const findReplica = ({ brokers }: ClusterWorld, id: number) =>
  brokers[id - 1]!.node?.replicas.get(topic, 0)

async function moveTo(world: ClusterWorld, id: number): Promise<void> {
  const moved = alterPartitionReassignments(world.client.admin, [{ ...at, replicas: [id] }])
  await world.settle('the move starts', moved)
  await world.until(soonMs, 'the move ends', () => findReplica(world, id)?.leading === true)
  await world.run(500)
}

const changes = {
  'a move to another broker': (world: ClusterWorld) => moveTo(world, 3),
  async 'a move to another log directory'(world: ClusterWorld) {
    const { log } = findReplica(world, 1)!
    const path = log.directory.startsWith('/data') ? '/more' : '/data'
    const moved = alterReplicaLogDirs(world.client.admin, [{ ...at, brokerId: 1, path }])
    await world.settle('the move starts', moved)
    await world.until(soonMs, 'the move ends', () => findReplica(world, 1)!.log !== log)
  },
  async 'a crash of the leader'(world: ClusterWorld) {
    world.brokers[0]!.kill()
    world.brokers[0]!.start()
    await world.until(soonMs, 'it leads again', () => findReplica(world, 1)?.leading === true)
  },
}

const cases = Object.entries(changes).flatMap(([name, change]) => [
  { name, change, rollback: 'a rollback' },
  { name, change, rollback: 'a rollback that recreates the topic' },
])

test.each(cases)('a producer goes on after $rollback and $name', async ({ change, rollback }) => {
  const world = await threeBrokers({ seed: 1, directories: 2, properties })
  const { brokers, client, history } = world
  history.hasRollbacks = true
  await world.settle('the topic', createTopics(client.admin, [{ name: topic, assignments: [[1]] }]))
  await world.until(soonMs, 'it has a leader', () => findReplica(world, 1)?.leading === true)
  const append = (baseSequence: number) => {
    const header = { baseTimestamp: 0n, producerId: 7n, producerEpoch: 0, baseSequence }
    const batch = encodeBatch(header, [{ key: null, value: Buffer.from('x') }])
    const { replicas } = findLeader(world, topic).node!
    const outcome = replicas.append(at, batch, { acks: 1, origin: 'client' })
    return outcome.ok ? outcome.appended.baseOffset : outcome.error
  }
  const sockets = brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
  append(0)
  await world.settle('the checkpoint', takeCheckpoint(sockets, client.admin.settings))
  append(1)
  if (rollback !== 'a rollback') await moveTo(world, 2)
  await world.settle('the rollback', rollBack(sockets, client.admin.settings))

  await change(world)
  expect(append(2)).toBe(1n)
  // From then on, the log knows the producer again, and so does the next leader.
  await moveTo(world, 2)
  expect([append(2), append(4), append(3)]).toEqual([1n, 'OUT_OF_ORDER_SEQUENCE_NUMBER', 2n])
})
