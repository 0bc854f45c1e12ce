/**
 * The search behind `jackdaw top` and `jackdaw ui`: a seldom match in a large topic, and a topic that
 * is followed while records arrive.
 *
 *   npm run bench -- search           ROUNDS=5 RECORDS=1000000 RATE=10000 as the environment
 */
import { setTimeout as pause } from 'node:timers/promises'
import { createTopics } from '../src/client/admin/topics.ts'
import { parseBootstrap } from '../src/client/bootstrap.ts'
import { Cluster } from '../src/client/cluster.ts'
import { Producer } from '../src/client/producer.ts'
import { orThrow } from '../src/client/result.ts'
import { searchMessages } from '../src/inspect/messages/search.ts'
import type { MessageQuery } from '../src/inspect/messages/types.ts'
import { startJackdaw } from '../test/support/jackdaw-cluster.ts'
import { cpuSeconds, median } from './support/measure.ts'

const rounds = Number(process.env.ROUNDS ?? 5)
const count = Number(process.env.RECORDS ?? 1_000_000)
const rate = Number(process.env.RATE ?? 10_000)
const partitions = 4
const followSeconds = 10
/** The record that the searches look for: one in all, after a tenth of them. */
const wanted = Math.floor(count / 10)

const jackdaw = await startJackdaw()
const cluster = new Cluster({ bootstrap: parseBootstrap(jackdaw.bootstrap) })
const brokerPid = (await jackdaw.status()).brokers[0]!.pid!
try {
  for (const name of ['plain', 'lz4', 'live']) await create(name)
  await fill('plain')
  await fill('lz4')
  for (const topic of ['plain', 'lz4']) {
    await report(`${topic}: text, from the newest`, {
      topic,
      from: 'newest',
      filter: { text: 'needle' },
    })
    await report(`${topic}: text, from the oldest`, {
      topic,
      from: 'oldest',
      filter: { text: 'needle' },
    })
    await report(`${topic}: $.id, from the newest`, {
      topic,
      from: 'newest',
      filter: { where: [`$.id=${wanted}`] },
    })
    await report(`${topic}: text that is not there`, {
      topic,
      from: 'newest',
      filter: { text: 'nowhere' },
    })
    await report(`${topic}: the newest 50`, { topic, from: 'newest', limit: 50 })
  }
  await followed()
} finally {
  cluster.close()
  await jackdaw.stop()
}

async function create(name: string): Promise<void> {
  orThrow((await createTopics(cluster, [{ name, partitions }])).get(name)!)
}

async function fill(topic: string): Promise<void> {
  const options = { batchSize: 65_536, compression: topic === 'lz4' ? 'lz4' : 'none' } as const
  const producer = new Producer(cluster, options)
  const target = await producer.topic(topic)
  const began = Date.now() - count
  for (let i = 0; i < count; i++) {
    const hasRoom = target.append(began + i, Buffer.from(`key-${i % 1000}`), jsonOf(i))
    if (!hasRoom) await producer.room()
  }
  await producer.close()
}

function jsonOf(i: number): Buffer {
  const note = i === wanted ? 'needle' : 'hay'
  return Buffer.from(`{"id":${i},"name":"user ${i % 977}","note":"${note}","at":${i * 7}}`)
}

async function report(job: string, query: MessageQuery): Promise<void> {
  const runs: { ms: number; firstMs: number; cpuMs: number; tested: number; found: number }[] = []
  for (let round = 0; round < rounds; round++) {
    const before = process.cpuUsage()
    const began = performance.now()
    let firstMs = Number.NaN
    const { progress } = await searchMessages(cluster, query, {
      onFound: () => {
        if (Number.isNaN(firstMs)) firstMs = performance.now() - began
      },
    })
    const { user, system } = process.cpuUsage(before)
    const ms = performance.now() - began
    runs.push({ ms, firstMs, cpuMs: (user + system) / 1000, ...progress })
  }
  const of = (name: keyof (typeof runs)[number]) => Math.round(median(runs.map((run) => run[name])))
  console.log(
    `${job}: found after ${of('firstMs')} ms, all ${of('tested')} records searched after ${of('ms')} ms, ${of('cpuMs')} ms of processor time`,
  )
}

/** Records arrive at a steady rate, as from another program. */
async function followed(): Promise<void> {
  const stop = new AbortController()
  let seen = 0
  const query = { topic: 'live', from: 'live', partBytesMax: 300 } as const
  const idle = await cpuDuring(async () => {
    void searchMessages(cluster, query, {
      signal: stop.signal,
      onFound: (messages) => {
        seen += messages.length
      },
    })
    await pause(followSeconds * 1000)
  })
  const both = await cpuDuring(produce)
  await pause(1000)
  stop.abort()
  const alone = await cpuDuring(produce)
  const percent = (ms: number) => `${(ms / 10 / followSeconds).toFixed(1)} %`
  console.log(
    `live, nothing arrives: ${percent(idle.own)} of a core here, ${percent(idle.broker)} in the broker`,
  )
  console.log(
    `live, ${rate} records/s, ${seen} seen: ${percent(both.own - alone.own)} of a core here, ${percent(both.broker - alone.broker)} more in the broker`,
  )
}

async function cpuDuring(run: () => Promise<void>) {
  const before = process.cpuUsage()
  const broker = cpuSeconds(brokerPid)
  await run()
  const { user, system } = process.cpuUsage(before)
  return { own: (user + system) / 1000, broker: (cpuSeconds(brokerPid) - broker) * 1000 }
}

async function produce(): Promise<void> {
  const producer = new Producer(cluster, { lingerMs: 20 })
  const target = await producer.topic('live')
  const began = performance.now()
  for (let sent = 0; sent < rate * followSeconds; ) {
    const due = Math.min(
      rate * followSeconds,
      Math.floor(((performance.now() - began) / 1000) * rate),
    )
    for (; sent < due; sent++) target.append(Date.now(), Buffer.from(`k${sent}`), jsonOf(sent))
    await pause(10)
  }
  await producer.close()
}
