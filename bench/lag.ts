/**
 * Lag reports of many groups over a link with a round trip of 100 ms, beside the offsets alone:
 * `consumer-groups --describe --all-groups` in a script, with our tool and with Apache Kafka's.
 * Each group has its own offsets in one topic of three partitions. The broker is ours.
 *
 * Thousands of groups are measured without Kafka's tool, which would take half an hour.
 *
 *   npm run bench -- lag
 *
 * The environment may set GROUP_COUNTS=1,60,600, CPU_GROUP_COUNTS=400,4000, ROUNDS=3 and ALONE=1.
 */
import { alterGroupOffsets } from '../src/client/admin/group-offsets.ts'
import { createTopics } from '../src/client/admin/topics.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import { orThrow } from '../src/client/result.ts'
import { writeRecords } from '../src/client/write-records.ts'
import { startBrokerProxy } from '../test/support/broker-proxy.ts'
import { jackdawCommand, startJackdaw } from '../test/support/jackdaw-cluster.ts'
import { kinds, ours, theirs } from './support/contestants.ts'
import { type Measured, measure, median, sideBySide } from './support/measure.ts'
import { print, row } from './support/table.ts'

const parseCounts = (list: string) => (list.match(/\d+/g) ?? []).map(Number)
const groupCounts = parseCounts(process.env.GROUP_COUNTS ?? '1,60,600')
const cpuGroupCounts = parseCounts(process.env.CPU_GROUP_COUNTS ?? '400,4000')
const rounds = Number(process.env.ROUNDS ?? 3)
const partitions = [0, 1, 2]
const describeAll = ['--describe', '--all-groups']
const reports = {
  lag: [],
  metrics: ['--output', 'prometheus'],
  gate: ['--max-lag', '1000000'],
}

/** Kafka's tool takes several round trips for each group and reads no batches, so it runs once. */
const apacheSeconds = new Map<number, number>()

for (const groupCount of groupCounts) {
  await compare(groupCount, { name: '16 kB', count: groupCount, records: 75 })
  await compare(groupCount, { name: '1 MB', count: 4, records: 4700 })
}
for (const groupCount of cpuGroupCounts)
  await compare(groupCount, { name: '16 kB', count: groupCount, records: 75 })
print(['"÷ offsets" is the time of a report over that of our consumer-groups in a script'])

type Batches = { name: string; count: number; records: number }

async function compare(groupCount: number, batches: Batches): Promise<void> {
  const jackdaw = await startJackdaw()
  const admin = new Cluster({ bootstrap: parseBootstrap(jackdaw.bootstrap) })
  const proxy = await startBrokerProxy([jackdaw.bootstrap], { roundTripMs: 100 })
  try {
    await fill(admin, groupCount, batches)
    const address = proxy.addresses[0]!
    const commands = {
      offsets: ours('consumer-groups', address, describeAll),
      ...Object.fromEntries(
        Object.entries(reports).map(([name, words]) => [
          name,
          jackdawCommand('jackdaw', ['lag', '-b', address, ...words])!,
        ]),
      ),
    }
    const names = Object.keys(commands) as (keyof typeof commands)[]
    const runs = await sideBySide<string, Measured>(names, rounds, (name) =>
      measure(commands[name as keyof typeof commands]),
    )
    if (
      kinds.includes('apache') &&
      groupCounts.includes(groupCount) &&
      !apacheSeconds.has(groupCount)
    ) {
      const { seconds } = await measure(theirs('kafka-consumer-groups', address, describeAll))
      apacheSeconds.set(groupCount, seconds)
    }
    const apache = apacheSeconds.get(groupCount) ?? []
    const listSeconds = (name: string) => runs[name]!.map(({ seconds }) => seconds)
    const job = `${groupCount} groups, batches of ${batches.name}`
    for (const name of names) {
      row(`${job}: ${name}, s`, { jackdaw: listSeconds(name), apache }, 2)
      const ratio = median(listSeconds(name)) / median(listSeconds('offsets'))
      if (name !== 'offsets') row(`${job}: ${name} ÷ offsets`, { jackdaw: ratio }, 2)
    }
    const listCpu = (name: string) => runs[name]!.map(({ cpuSeconds }) => cpuSeconds)
    row(`${job}: metrics, CPU s`, { jackdaw: listCpu('metrics') }, 2)
    const cpuRatio = median(listCpu('metrics')) / median(listCpu('offsets'))
    row(`${job}: metrics ÷ offsets, CPU`, { jackdaw: cpuRatio }, 2)
    row(`${job}: lag, peak MB`, { jackdaw: runs.lag!.map(({ peakMb }) => peakMb) }, 0)
  } finally {
    proxy.close()
    admin.close()
    await jackdaw.stop()
  }
}

async function fill(admin: Cluster, groupCount: number, batches: Batches): Promise<void> {
  const topic = 'orders'
  for (const result of (await createTopics(admin, [{ name: topic, partitions: 3 }])).values())
    orThrow(result)
  const value = Buffer.alloc(200, 'x')
  const records = partitions.flatMap((partition) =>
    Array.from({ length: batches.records }, () => ({ partition, key: null, value })),
  )
  const options = { batchSize: 1_000_000, lingerMs: 1000 }
  for (let index = 0; index < batches.count; index++)
    await writeRecords(admin.settings, [{ topic, records }], options)
  for (let index = 0; index < groupCount; index++) {
    const offset = BigInt(Math.floor((index * batches.count * batches.records) / groupCount))
    const offsets = partitions.map((partition) => ({ topic, partition, offset }))
    orThrow(await alterGroupOffsets(admin, `g${index}`, offsets))
  }
}
