/**
 * Many connections to one broker, beside Apache Kafka: the memory of each, and the processor time of
 * a small Produce request with few and with many connections.
 *
 *   npm run bench -- connections
 *                                     CONNECTIONS=10000 REQUESTS=20000 ROUNDS=3 as the environment; ALONE=1: without Apache Kafka
 */
import { produce } from '../src/protocol/apis/produce.ts'
import { encodeBatch } from '../src/protocol/batch/encode.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { connect } from '../test/support/one-broker.ts'
import { createTopic } from '../test/support/send-batches.ts'
import { startBrokers } from './support/brokers-side-by-side.ts'
import { kinds } from './support/contestants.ts'
import { cpuSeconds, residentMb, sideBySide } from './support/measure.ts'
import { encoded, RawClient } from './support/raw-client.ts'
import { print, row } from './support/table.ts'

const many = Number(process.env.CONNECTIONS ?? 10_000)
const requests = Number(process.env.REQUESTS ?? 20_000)
const rounds = Number(process.env.ROUNDS ?? 3)
const few = 100
/** So many connections are opened, or wait for a response, at the same time. */
const atOnce = 50
const idleSeconds = 5

const topic = 'bench'
const version = 9
const records = encodeBatch({ baseOffset: 0n, partitionLeaderEpoch: -1 }, [
  { key: null, value: Buffer.alloc(100, 'x'), timestamp: BigInt(Date.now()) },
])
const request = encoded(produce, version, {
  transactionalId: null,
  acks: 1,
  timeoutMs: 30_000,
  topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
})

const { brokers, stop } = await startBrokers()
try {
  for (const kind of kinds) {
    const connection = await connect(brokers[kind]!.plain)
    await createTopic(connection, topic)
    connection.close()
  }
  const open = new Map<Kind, RawClient[]>()
  for (const kind of kinds) open.set(kind, await opened(kind, few))
  // Before this, the brokers compile their code.
  for (const kind of kinds) await produceFrom(kind, open.get(kind)!)
  await requestsFrom(few, (kind) => open.get(kind)!)
  const kilobytes: Partial<Record<Kind, number>> = {}
  const idleMs: Partial<Record<Kind, number>> = {}
  for (const kind of kinds) {
    const { pid } = brokers[kind]!
    const before = residentMb(pid)
    open.get(kind)!.push(...(await opened(kind, many - few)))
    kilobytes[kind] = ((residentMb(pid) - before) * 1024) / (many - few)
    const cpuBefore = cpuSeconds(pid)
    await new Promise((resolve) => setTimeout(resolve, idleSeconds * 1000))
    idleMs[kind] = ((cpuSeconds(pid) - cpuBefore) * 1000) / idleSeconds
  }
  row('memory of an idle connection, kB', kilobytes, 1)
  row(`processor time of ${many} idle connections, ms a second`, idleMs, 0)
  await requestsFrom(many, (kind) => open.get(kind)!)
  for (const kind of kinds) for (const each of open.get(kind)!) each.close()
} finally {
  await stop()
}
print([`medians of ${rounds} rounds; a ratio above 1: ours is better`])

async function requestsFrom(count: number, from: (kind: Kind) => RawClient[]): Promise<void> {
  const results = await sideBySide(kinds, rounds, (kind) => produceFrom(kind, from(kind)))
  row(`a Produce request from one of ${count} connections, µs of processor time`, results, 0)
}

/** The connections take turns. Returns the broker's processor time of one request. */
async function produceFrom(kind: Kind, clients: readonly RawClient[]): Promise<number> {
  const { pid } = brokers[kind]!
  const before = cpuSeconds(pid)
  await inTurn(requests, async (i) => void (await clients[i % clients.length]!.exchange(request)))
  return ((cpuSeconds(pid) - before) / requests) * 1e6
}

async function opened(kind: Kind, count: number): Promise<RawClient[]> {
  const clients: RawClient[] = []
  await inTurn(count, async () => void clients.push(await RawClient.open(brokers[kind]!.plain)))
  return clients
}

async function inTurn(count: number, job: (index: number) => Promise<void>): Promise<void> {
  let next = 0
  const worker = async () => {
    while (next < count) await job(next++)
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
}
