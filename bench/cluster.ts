/**
 * A cluster of three brokers: its start, and the time until 1,000 partitions with three replicas
 * have leaders and in-sync sets again after the active controller was killed.
 *
 *   npm run bench -- cluster              KILLS=3 as the environment;
 *                                       ALONE=1: without Apache Kafka
 */
import { activeController } from '../src/client/admin/cluster.ts'
import { describeTopics } from '../src/client/admin/describe-topics.ts'
import { createTopics } from '../src/client/admin/topics.ts'
import type { Cluster } from '../src/client/cluster.ts'
import { inSync } from '../test/chaos/chaos.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { kinds } from './support/contestants.ts'
import { print, row } from './support/table.ts'
import { type Contestant, ids, startThree, withAdmin } from './support/three-brokers.ts'

const kills = Number(process.env.KILLS ?? 3)
const topics = Array.from({ length: 10 }, (_, index) => `spread-${index}`)

const clusters = new Map<Kind, Contestant>()
try {
  for (const kind of kinds) clusters.set(kind, await startThree(kind))
  row('start of three that were killed, until each answers, s', await ofEach(startSeconds), 2)
  const job = '1,000 partitions settle when the active controller is killed, ms'
  row(job, await ofEach(settling), 0)
} finally {
  for (const each of clusters.values()) await each.stop()
}
print(['a ratio above 1: ours is better'])

async function startSeconds({ kill, start }: Contestant): Promise<number> {
  await kill(...ids)
  const began = performance.now()
  await start(...ids)
  return (performance.now() - began) / 1000
}

async function settling(cluster: Contestant): Promise<number[]> {
  return await withAdmin(cluster, async (admin) => {
    await createTopics(
      admin,
      topics.map((name) => ({ name, partitions: 100, replicationFactor: 3, configs: {} })),
    )
    const found: number[] = []
    while (found.length < kills) {
      await inSync(admin)
      const id = await activeController(admin)
      if (id === null) continue
      await cluster.kill(id)
      const began = performance.now()
      while (!(await isSettled(admin, id))) await new Promise((resolve) => setTimeout(resolve, 50))
      found.push(performance.now() - began)
      await cluster.start(id)
    }
    return found
  })
}

/** Whether every partition has a live leader, and no in-sync set contains the killed broker. */
async function isSettled(admin: Cluster, dead: number): Promise<boolean> {
  const described = await describeTopics(admin, topics)
  return [...described.values()].every(
    (topic) =>
      topic.ok &&
      topic.value.partitions.every(
        ({ leader, isr }) =>
          leader !== null && leader >= 0 && leader !== dead && !isr.includes(dead),
      ),
  )
}

async function ofEach<T>(job: (of: Contestant) => Promise<T>): Promise<Record<string, T>> {
  const found: Record<string, T> = {}
  for (const [kind, cluster] of clusters) found[kind] = await job(cluster)
  return found
}
