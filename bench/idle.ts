/**
 * What three idle brokers cost a battery: their CPU time, and how often their threads wake up.
 *
 *   npm run bench -- idle           SETTLE_S=30 IDLE_S=30 as the environment;
 *                                   ALONE=1: without Apache Kafka
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { createTopics } from '../src/client/admin/topics.ts'
import { inSync } from '../test/chaos/chaos.ts'
import { kinds } from './support/contestants.ts'
import { countWakeUps, cpuSeconds } from './support/measure.ts'
import { type Figures, print, row } from './support/table.ts'
import { startThree, withAdmin } from './support/three-brokers.ts'

const settleSeconds = Number(process.env.SETTLE_S ?? 30)
const idleSeconds = Number(process.env.IDLE_S ?? 30)

const cpu: Figures = {}
const wakeUps: Figures = {}
for (const kind of kinds) {
  const cluster = await startThree(kind)
  try {
    await withAdmin(cluster, async (admin) => {
      await createTopics(admin, [{ name: 'idle', partitions: 3, replicationFactor: 3 }])
      await inSync(admin)
    })
    await sleep(settleSeconds * 1000)
    const pids = await cluster.pids()
    const sum = (read: (pid: number) => number) => pids.reduce((total, pid) => total + read(pid), 0)
    const before = { cpu: sum(cpuSeconds), wakeUps: sum(countWakeUps) }
    await sleep(idleSeconds * 1000)
    cpu[kind] = (100 * (sum(cpuSeconds) - before.cpu)) / idleSeconds
    wakeUps[kind] = (sum(countWakeUps) - before.wakeUps) / idleSeconds
  } finally {
    await cluster.stop()
  }
}
row('CPU of three idle brokers, % of a core', cpu, 1)
row('wake-ups of three idle brokers per second', wakeUps, 0)
print(['a ratio above 1: ours is better'])
