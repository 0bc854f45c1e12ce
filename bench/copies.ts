/**
 * Three replicas and acks=all: three brokers of Jackdaw against three of Apache Kafka, warmed up
 * and with the same clients.
 *
 *   npm run bench -- copies              ROUNDS=3 LINES=1000000 as the environment;
 *                                        ALONE=1: without Apache Kafka
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createTopics, deleteTopics } from '../src/client/admin/topics.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { java, kcat, kinds, producer } from './support/contestants.ts'
import { javaProducerSpeed } from './support/java-producer.ts'
import { waitForCalm } from './support/machine.ts'
import { measure } from './support/measure.ts'
import { each, print, row } from './support/table.ts'
import { type Contestant, startThree, withAdmin } from './support/three-brokers.ts'
import { addCpuRow, measureCost, warmSideBySide } from './support/warm-up.ts'

const rounds = Number(process.env.ROUNDS ?? 3)
const count = Number(process.env.LINES ?? 1_000_000)

const folder = mkdtempSync(join(tmpdir(), 'bench-'))
const file = join(folder, 'lines.txt')
writeFileSync(
  file,
  Array.from({ length: count }, (_, i) => `${i}`.padEnd(99, 'x')).join('\n') + '\n',
)
const clusters = new Map<Kind, Contestant>()
try {
  for (const kind of kinds) clusters.set(kind, await startThree(kind))
  if (kcat !== null) {
    await compare('kcat', (bootstrap, topic) =>
      measure(producer('kcat', bootstrap, topic, 'all'), file),
    )
  }
  if (java.ok) {
    await compare('kafka-producer-perf-test', (bootstrap, topic) =>
      javaProducerSpeed(bootstrap, topic, count),
    )
  }
} finally {
  for (const cluster of clusters.values()) await cluster.stop()
  rmSync(folder, { recursive: true, force: true })
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

async function compare(
  client: string,
  produce: (bootstrap: string, topic: string) => Promise<unknown>,
): Promise<void> {
  const configs = { 'min.insync.replicas': '2' }
  let runs = 0
  const costs = await warmSideBySide(rounds, async (kind) => {
    const cluster = clusters.get(kind)!
    const name = `${client}-${runs++}`
    const topic = { name, partitions: 6, replicationFactor: 3, configs }
    await withAdmin(cluster, (admin) => createTopics(admin, [topic]))
    await waitForCalm()
    const cost = await measureCost(await cluster.pids(), () => produce(cluster.bootstrap, name))
    await withAdmin(cluster, (admin) => deleteTopics(admin, [name]))
    return cost
  })
  const seconds = each(costs, (cost) => cost.seconds)
  row(`${client} writes ${count} records to three replicas, s`, seconds, 2)
  addCpuRow(costs)
}
