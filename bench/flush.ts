/**
 * Writes to many partitions at once that are on the medium before they are acknowledged
 * (flush.messages=1), against Apache Kafka with the same client.
 *
 *   npm run bench -- flush          PARTITIONS=100 LANES=32 WRITES=3000 ROUNDS=3 as the environment;
 *                                   ALONE=1: without Apache Kafka
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { produce } from '../src/protocol/apis/produce.ts'
import { encodeBatch } from '../src/protocol/batch/encode.ts'
import type { Connection } from '../src/wire/connection.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { connect, type OneBroker } from '../test/support/one-broker.ts'
import { retryUntilSuccess } from '../test/support/retry-until.ts'
import { newTopic, text } from '../test/support/sample-records.ts'
import { kinds } from './support/contestants.ts'
import { killAll, started, timeoutMs } from './support/log-jobs.ts'
import { cpuSeconds, sideBySide } from './support/measure.ts'
import { each, print, row } from './support/table.ts'

const partitions = Number(process.env.PARTITIONS ?? 100)
const lanes = Number(process.env.LANES ?? 32)
const writes = Number(process.env.WRITES ?? 3000)
const rounds = Number(process.env.ROUNDS ?? 3)

const folder = mkdtempSync(join(process.env.BENCH_FOLDER ?? tmpdir(), 'bench-flush-'))
const running = new Map<Kind, OneBroker>()
const connections = new Map<Kind, Connection[]>()
try {
  for (const kind of kinds) await prepare(kind)
  const alone = await sideBySide(kinds, rounds, async (kind) => {
    const seen = await eachAlone(connections.get(kind)!)
    return { ...seen, perSecond: writes / seen.seconds }
  })
  const name = `${lanes} connections, one write each, ${partitions} partitions`
  const figure = (view: (one: Seen & { perSecond: number }) => number) => each(alone, view)
  row(
    `${name}: writes/s`,
    figure(({ perSecond }) => perSecond),
    0,
    'more',
  )
  row(
    `${name}: median, ms`,
    figure(({ latencies }) => at(latencies, 0.5)),
    2,
  )
  row(
    `${name}: 99 of 100, ms`,
    figure(({ latencies }) => at(latencies, 0.99)),
    2,
  )
  const together = await sideBySide(kinds, rounds, (kind) => allAtOnce(running.get(kind)!))
  row(`one request that writes to all ${partitions}, ms`, together, 1)
  const notes = kinds.map((kind) => {
    const seconds = cpuSeconds(running.get(kind)!.pid()!)
    return `${kind}: ${seconds.toFixed(1)} s of processor in all, start included`
  })
  print(['flush.messages=1, 100 bytes a record', ...notes])
} finally {
  for (const each of connections.values()) for (const connection of each) connection.close()
  await killAll()
  rmSync(folder, { recursive: true, force: true })
}

interface Seen {
  readonly seconds: number
  readonly latencies: readonly number[]
}

async function prepare(kind: Kind): Promise<void> {
  const broker = await started(join(folder, kind), kind)
  running.set(kind, broker)
  await newTopic(broker.connection, 'synced', { partitions, configs: { 'flush.messages': '1' } })
  const opened = Array.from({ length: lanes }, () => connect(broker.address))
  connections.set(kind, await Promise.all(opened))
  // The first run waits for the leaders, and warms up the broker.
  await allAtOnce(broker)
  await eachAlone(connections.get(kind)!)
}

/**
 * Each connection waits for its response before it sends again. Together they write to all
 * partitions.
 */
async function eachAlone(all: readonly Connection[]): Promise<Seen> {
  const latencies: number[] = []
  let next = 0
  const began = performance.now()
  const lane = async (connection: Connection) => {
    while (next < writes) {
      const index = next++ % partitions
      const sent = performance.now()
      await write(connection, [index])
      latencies.push(performance.now() - sent)
    }
  }
  await Promise.all(all.map(lane))
  return { seconds: (performance.now() - began) / 1000, latencies }
}

/** The time for one write in milliseconds, when all are sent at once. */
async function allAtOnce({ connection }: OneBroker): Promise<number> {
  const times = 20
  const indexes = Array.from({ length: partitions }, (_, index) => index)
  const began = performance.now()
  for (let i = 0; i < times; i++) await write(connection, indexes)
  return (performance.now() - began) / times
}

async function write(connection: Connection, indexes: readonly number[]): Promise<void> {
  const value = text('x'.repeat(100))
  const partitionData = indexes.map((index) => ({
    index,
    records: encodeBatch({}, [{ key: null, value, timestamp: BigInt(Date.now()) }]),
  }))
  const request = { acks: -1, timeoutMs, topicData: [{ name: 'synced', partitionData }] }
  await retryUntilSuccess(
    () => connection.call(produce, request, { version: 12, timeoutMs }),
    ({ responses }) => responses[0]!.partitionResponses.map(({ errorCode }) => errorCode),
  )
}

function at(values: readonly number[], share: number): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length * share)]!
}
