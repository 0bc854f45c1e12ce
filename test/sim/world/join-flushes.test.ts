/** What the flush before a follower joins the ISR may cost. `power-play.ts` checks what it protects. */
import { expect, test } from 'vitest'
import { alterPartitionReassignments } from '../../../src/client/admin/cluster.ts'
import type { SimBroker } from './broker.ts'
import { findLeader } from './script.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

const listInSync = (world: ClusterWorld, partition: number) =>
  findLeader(world, topic, partition).node!.replicas.get(topic, partition)!.state.inSync

const isSegment = (path: string) => path.includes(`/${topic}-`) && path.endsWith('.log')

/** Makes each sync of a new segment of the topic take this long. Returns their paths. */
function delaySyncs({ disk, machine }: SimBroker, delayMs: number): string[] {
  const synced: string[] = []
  const open = disk.open.bind(disk)
  disk.open = (path, mode) => {
    const file = open(path, mode)
    if (!isSegment(path)) return file
    const sync = file.sync.bind(file)
    file.sync = () => {
      synced.push(path)
      return new Promise<void>((resolve) => machine.after(delayMs, resolve)).then(sync)
    }
    return file
  }
  return synced
}

function writeSteadily({ client }: ClusterWorld): void {
  const write = () => {
    for (const partition of [0, 1]) client.write(partition)
    client.machine.after(50, write)
  }
  write()
}

async function assign(world: ClusterWorld, ...lists: number[][]): Promise<void> {
  const moves = lists.map((replicas, partition) => ({ topic, partition, replicas }))
  await world.settle('the moves start', alterPartitionReassignments(world.client.admin, moves))
}

test('no replica flushes while all are in sync, also after a failover', async () => {
  const world = await threeBrokers({ seed: 1 })
  await withTopic(world)
  const leader = findLeader(world, topic)
  const others = world.brokers.filter((broker) => broker !== leader)
  const synced: string[] = []
  for (const { disk } of others) {
    disk.faults.observe = ({ kind, path }) => {
      if (kind === 'sync' && isSegment(path)) synced.push(path)
    }
  }
  writeSteadily(world)
  await world.run(1000)
  leader.kill()
  await world.run(5000)
  expect(world.client.acknowledged.size).toBeGreaterThan(200)
  expect(synced).toEqual([])
})

test.each([
  { flushMs: 1500, why: 'less than the replica lag' },
  { flushMs: 7000, why: 'longer than the replica lag and the join window' },
])(
  'a new replica joins under steady writes, which never wait for its flush of $why',
  async ({ flushMs }) => {
    const world = await threeBrokers({ seed: 2 })
    await withTopic(world)
    const { client } = world
    // Broker 2 fetches both partitions in the same requests.
    await assign(world, [1, 3], [1, 2])
    await world.until(soonMs, 'broker 1 leads both', () =>
      [0, 1].every(
        (partition) =>
          findLeader(world, topic, partition).id === 1 && listInSync(world, partition).length === 2,
      ),
    )
    const synced = delaySyncs(world.brokers[1]!, flushMs)
    writeSteadily(world)
    await world.run(500)
    await assign(world, [1, 2])
    let backlogMax = 0
    await world.until(soonMs, 'it joins', () => {
      backlogMax = Math.max(backlogMax, client.written.length - client.acknowledged.size)
      return listInSync(world, 0).includes(2)
    })
    expect(synced).toHaveLength(1)
    // The writer sends 40 records a second.
    expect(backlogMax).toBeLessThan(20)
  },
)
