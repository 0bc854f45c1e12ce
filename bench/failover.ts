/**
 * How long a producer gets no acknowledgement when one of three brokers hangs or is killed. Its
 * partition has three replicas, and it waits for all that are in sync. The brokers have their
 * default timeouts. A broker that hangs is suspended, which ours notice before its session ends.
 *
 *   npm run bench -- failover            TIMES=20 as the environment; ALONE=1: without Apache Kafka
 */
import { setTimeout as pause } from 'node:timers/promises'
import { createTopics } from '../src/client/admin/topics.ts'
import type { Cluster } from '../src/client/cluster.ts'
import { orThrow } from '../src/client/result.ts'
import { flowing } from '../test/chaos/chaos.ts'
import { Gaps, libraryWriter } from '../test/chaos/writers.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { chooseLeader } from './support/client-gaps.ts'
import { kinds } from './support/contestants.ts'
import { print, row } from './support/table.ts'
import {
  type Contestant,
  type Failure,
  fail,
  ids,
  startThree,
  withAdmin,
} from './support/three-brokers.ts'

const times = Number(process.env.TIMES ?? 1)
const writeEveryMs = 10
/** Acknowledgements that a broker has sent before it failed may still arrive. */
const watchedMs = 2000
const topic = 'failover'

interface Case {
  readonly what: string
  /** The active controller leads the partition as well. */
  readonly role: 'leader' | 'controller' | 'follower'
  readonly how: Failure
}

const cases: readonly Case[] = [
  { what: 'the leader is suspended', role: 'leader', how: 'hanging' },
  { what: 'the leader is suspended, the active controller', role: 'controller', how: 'hanging' },
  { what: 'a follower is suspended', role: 'follower', how: 'hanging' },
  { what: 'the leader is killed, the active controller', role: 'controller', how: 'killed' },
]

const clusters = new Map<Kind, Contestant>()
try {
  for (const kind of kinds) clusters.set(kind, await startThree(kind))
  for (const cluster of clusters.values()) {
    await withAdmin(cluster, async (admin) => {
      const configs = { 'min.insync.replicas': '2' }
      const wanted = [{ name: topic, partitions: 1, replicationFactor: 3, configs }]
      orThrow((await createTopics(admin, wanted)).get(topic)!)
    })
  }
  for (const each of cases) {
    const seconds: Partial<Record<Kind, number[]>> = {}
    for (const [kind, cluster] of clusters) {
      seconds[kind] = await withAdmin(cluster, (admin) => gapsOf(cluster, admin, each))
    }
    row(`no acknowledgement when ${each.what}, s`, seconds, 2)
  }
} finally {
  for (const cluster of clusters.values()) await cluster.stop()
}
print([`medians of ${times} failures; a ratio above 1: ours is better`])

/** In seconds. */
async function gapsOf(cluster: Contestant, admin: Cluster, { role, how }: Case): Promise<number[]> {
  const gaps = new Gaps()
  const writer = await libraryWriter(cluster, topic, gaps)
  const timer = setInterval(() => writer.write(), writeEveryMs)
  const found: number[] = []
  try {
    while (found.length < times) {
      const leader = await chooseLeader(admin, [topic], role !== 'leader')
      const failing = role === 'follower' ? ids.find((id) => id !== leader)! : leader
      await flowing(gaps)
      gaps.take()
      const undo = await fail(cluster, failing, how)
      try {
        await pause(watchedMs)
        await flowing(gaps)
        found.push(gaps.take() / 1000)
      } finally {
        await undo()
      }
    }
  } finally {
    clearInterval(timer)
    const { refused } = await writer.finish()
    if (refused > 0) console.error(`${refused} records refused`)
  }
  return found
}
