// Draws docs/images/top.svg from a real screen of `jackdaw top`. Three brokers, programs that write
// and programs that read run for five minutes, so that the small lines are full.
//
//   node scripts/top-picture.mjs
import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import './ts.mjs'

const { startKafka } = await import('../src/library/kafka.ts')
const { parseBootstrap } = await import('../src/client/bootstrap.ts')
const { Cluster } = await import('../src/client/cluster.ts')
const { Consumer } = await import('../src/client/consumer.ts')
const { Producer } = await import('../src/client/producer.ts')
const { systemClock } = await import('../src/host/clock.ts')
const { TopConsole } = await import('../src/cli/top/console.ts')
const { Watch } = await import('../src/inspect/watch/watch.ts')
const { svgOf } = await import('./screen-svg.ts')

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const minutes = Number(process.argv[2] ?? 5)
const size = { width: 80, height: 9 }

/** Records per second over time, and the groups that read the topic. */
const topics = {
  orders: {
    partitions: 6,
    rate: (at) => 160 + 120 * Math.sin(at / 40),
    readers: ['billing', 'warehouse'],
  },
  payments: { partitions: 3, rate: (at) => 90 + 60 * Math.sin(at / 40 - 1), readers: ['billing'] },
  'page-views': {
    partitions: 6,
    rate: (at) => (at % 90 < 30 ? 700 : 250),
    readers: ['search-index'],
  },
  'orders.dead-letters': { partitions: 1, rate: (at) => (at % 70 < 4 ? 3 : 0), readers: [] },
}

const kafka = await startKafka({
  brokers: 3,
  topics: Object.fromEntries(
    Object.entries(topics).map(([name, { partitions }]) => [name, { partitions, replicas: 3 }]),
  ),
})
try {
  const bootstrap = parseBootstrap(kafka.bootstrapServers)
  const producer = new Producer({ bootstrap }, { lingerMs: 50 })
  const began = performance.now()
  const isOver = () => performance.now() - began > minutes * 60_000
  const programs = []
  for (const [name, { rate, readers }] of Object.entries(topics)) {
    programs.push(write(producer, name, rate, isOver))
    for (const reader of readers) programs.push(read({ bootstrap }, reader, name, isOver))
  }
  const cluster = new Cluster({ bootstrap })
  const watch = new Watch(cluster, { name: 'local cluster' })
  const console = new TopConsole({
    ...{ watch, cluster, local: null, clock: systemClock, isUnicode: true },
    redraw() {},
    quit() {},
  })
  while (!isOver()) {
    console.draw(size.width, size.height)
    await pause(500)
  }
  const picture = svgOf(console.draw(size.width, size.height), 'jackdaw top')
  writeFileSync(join(root, 'docs/images/top.svg'), picture)
  console.close()
  watch.close()
  cluster.close()
  await Promise.all(programs)
  await producer.close()
} finally {
  await kafka.stop()
}

async function write(producer, name, rate, isOver) {
  const topic = await producer.topic(name)
  const stepMs = 200
  let due = 0
  for (let at = 0; !isOver(); at += stepMs / 1000) {
    for (due += (rate(at) * stepMs) / 1000; due >= 1; due--) {
      topic.append(Date.now(), null, Buffer.from('x'.repeat(120)), [], null)
    }
    await pause(stepMs)
  }
}

async function read(options, groupId, topic, isOver) {
  const consumer = new Consumer(options, {
    groupId,
    clientId: groupId,
    autoOffsetReset: 'earliest',
  })
  consumer.subscribe({ topics: [topic] })
  while (!isOver()) {
    const run = await consumer.poll(200)
    while (run?.next()) {
      // Each record counts as processed at once.
    }
  }
  await consumer.close()
}
