/**
 * TLS at the broker, beside a warm Apache Kafka with the same key and beside the listeners without TLS:
 * new connections per second, and bytes per second in both directions. The client runs on the same
 * machine and encrypts as well, so the processor time of the broker says more than the rate.
 *
 *   npm run bench -- tls      ROUNDS=3 CONNECTIONS=300 MB=64 as the environment
 *                                    HALF_SENT=10000,50000 ALONE=1 (without Apache Kafka)
 *                                    SHORT=1 (only memory and full handshakes)
 */
import { once } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import { apiVersions } from '../src/protocol/apis/api-versions.ts'
import { fetch } from '../src/protocol/apis/fetch.ts'
import { produce } from '../src/protocol/apis/produce.ts'
import { encodeBatch } from '../src/protocol/batch/encode.ts'
import type { Kind } from '../test/support/launch-node.ts'
import { connect } from '../test/support/one-broker.ts'
import { createTopic } from '../test/support/send-batches.ts'
import { startBrokers } from './support/brokers-side-by-side.ts'
import { kinds } from './support/contestants.ts'
import { residentMb } from './support/measure.ts'
import { encoded, RawClient, type Security } from './support/raw-client.ts'
import { each, print, row } from './support/table.ts'
import { type Cost, measureCost, warmSideBySide } from './support/warm-up.ts'

const rounds = Number(process.env.ROUNDS ?? 3)
const connectionCount = Number(process.env.CONNECTIONS ?? 300)
const megabytes = Number(process.env.MB ?? 64)
/** After so many clients that have sent only half of their first message, the memory is measured. */
const halfSentCounts = (process.env.HALF_SENT ?? '10000,50000').split(',').map(Number)
/** So many of them stay open, unless the broker closes them. A process may not open all at once. */
const openMax = 10_000
/** So many connections are opened or used at once. */
const atOnce = 4
/** Each connection sends the next request before the response to this many has arrived. */
const pipelined = 2

const greeting = encoded(apiVersions, 0, {})
/** The beginning of a record with a ClientHello of 200 bytes (RFC 8446, section 5.1). */
const halfHello = Buffer.from('16030100c8010000c40303', 'hex')
const topic = 'bench'
const records = encodeBatch(
  { baseOffset: 0n, partitionLeaderEpoch: -1 },
  Array.from({ length: 1000 }, () => ({
    key: null,
    value: Buffer.alloc(1000, 'x'),
    timestamp: BigInt(Date.now()),
  })),
)
const produceVersion = 9
const produceRequest = encoded(produce, produceVersion, {
  transactionalId: null,
  acks: 1,
  timeoutMs: 30_000,
  topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
})
const fetchVersion = 12
const fetchRequest = encoded(fetch, fetchVersion, {
  clusterId: null,
  replicaId: -1,
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 2 ** 20,
  isolationLevel: 0,
  sessionId: 0,
  sessionEpoch: -1,
  topics: [
    {
      topic,
      partitions: [
        {
          partition: 0,
          currentLeaderEpoch: -1,
          fetchOffset: 0n,
          lastFetchedEpoch: -1,
          logStartOffset: -1n,
          partitionMaxBytes: 2 ** 20,
        },
      ],
    },
  ],
  forgottenTopicsData: [],
  rackId: '',
})

interface Result extends Cost {
  readonly perSecond: number
  readonly cpuMicroseconds: number
}

const perSecondOf = ({ perSecond }: Result) => perSecond
const cpuMicrosecondsOf = ({ cpuMicroseconds }: Result) => cpuMicroseconds

const { brokers, certificate, stop } = await startBrokers()
const secureContext = tls.createSecureContext({ ca: certificate })
const secured = { secureContext }
/** Those that make a full handshake although the client offers a session. */
const notResuming = new Set<Kind>()
try {
  for (const kind of kinds) {
    const connection = await connect(brokers[kind]!.plain)
    await createTopic(connection, topic)
    connection.close()
  }
  await halfSentHandshakes()
  await connections('full handshake', () => secured)
  if (process.env.SHORT !== '1') await compareWithPlaintext()
} finally {
  await stop()
}
print([
  `medians of ${rounds} rounds; a ratio above 1: ours is better`,
  `at most ${openMax} half-sent handshakes are open at once`,
  ...[...notResuming].map(
    (kind) => `${kind} makes a full handshake instead of resuming the session`,
  ),
])

async function compareWithPlaintext(): Promise<void> {
  await connections('without TLS', () => null)
  const sessions = new Map<Kind, Buffer>()
  for (const kind of kinds) sessions.set(kind, await sessionOf(kind))
  await connections('resumed session', (kind) => ({ ...secured, session: sessions.get(kind) }))
  for (const [what, request] of [
    ['in', produceRequest],
    ['out', fetchRequest],
  ] as const) {
    await transfer(`${what}, without TLS`, request, null)
    await transfer(`${what}, TLS`, request, secured)
  }
}

/** First of all, because a process keeps the memory that it has had. */
async function halfSentHandshakes(): Promise<void> {
  const megabytes = halfSentCounts.map((): Partial<Record<Kind, number>> => ({}))
  for (const kind of kinds) {
    const [host, port] = brokers[kind]!.secure.split(':') as [string, string]
    const { pid } = brokers[kind]!
    const before = residentMb(pid)
    const sockets: net.Socket[] = []
    const sendHalf = async (sent: number) => {
      const socket = net.connect({ host, port: Number(port) })
      await once(socket, 'connect')
      // The broker may close the connection.
      socket.on('error', () => {})
      socket.write(halfHello)
      sockets[sent % openMax]?.destroy()
      sockets[sent % openMax] = socket
    }
    let sent = 0
    for (const [index, count] of halfSentCounts.entries()) {
      const worker = async () => {
        while (sent < count) await sendHalf(sent++)
      }
      await Promise.all(Array.from({ length: atOnce }, worker))
      megabytes[index]![kind] = residentMb(pid) - before
    }
    for (const socket of sockets) socket.destroy()
  }
  for (const [index, count] of halfSentCounts.entries()) {
    const handshakes = `${count.toLocaleString('en')} half-sent handshakes`
    row(`memory after ${handshakes}, MB`, megabytes[index]!, 0)
  }
}

/** New connections per second, each up to its first response. */
async function connections(how: string, securityOf: (kind: Kind) => Security): Promise<void> {
  const results = await warmSideBySide(rounds, (kind) => {
    const security = securityOf(kind)
    return measured(kind, connectionCount, async () => {
      const client = await RawClient.open(addressOf(kind, security), security)
      await client.exchange(greeting)
      const isResumed = security !== null && (client.socket as tls.TLSSocket).isSessionReused()
      if (security?.session !== undefined && !isResumed) notResuming.add(kind)
      client.close()
    })
  })
  row(`new connections/s, ${how}`, each(results, perSecondOf), 0, 'more')
  row('   processor time of each, µs', each(results, cpuMicrosecondsOf), 0)
}

/** In requests or responses of 1 MB. */
async function transfer(what: string, request: Uint8Array, security: Security): Promise<void> {
  const results = await warmSideBySide(rounds, async (kind) => {
    const open = () => RawClient.open(addressOf(kind, security), security)
    const clients = await Promise.all(Array.from({ length: atOnce }, open))
    const result = await measured(
      kind,
      megabytes,
      async (i) => void (await clients[i % atOnce]!.exchange(request)),
      atOnce * pipelined,
    )
    for (const client of clients) client.close()
    return result
  })
  row(`MB/s ${what}`, each(results, perSecondOf), 0, 'more')
  row('   processor time of each MB, µs', each(results, cpuMicrosecondsOf), 0)
}

/** Does a job so many times, some at once. */
async function measured(
  kind: Kind,
  count: number,
  job: (index: number) => Promise<void>,
  jobsAtOnce = atOnce,
): Promise<Result> {
  let next = 0
  const worker = async () => {
    while (next < count) await job(next++)
  }
  const cost = await measureCost([brokers[kind]!.pid], () =>
    Promise.all(Array.from({ length: jobsAtOnce }, worker)),
  )
  const cpuMicroseconds = (cost.brokerCpuSeconds / count) * 1e6
  return { ...cost, perSecond: count / cost.seconds, cpuMicroseconds }
}

function addressOf(kind: Kind, security: Security): string {
  const { plain, secure } = brokers[kind]!
  return security === null ? plain : secure
}

/** The broker sends its session after the handshake (RFC 8446, section 4.6.1). */
async function sessionOf(kind: Kind): Promise<Buffer> {
  const client = await RawClient.open(brokers[kind]!.secure, secured)
  const session = new Promise<Buffer>((resolve) => client.socket.once('session', resolve))
  await client.exchange(greeting)
  const received = await session
  client.close()
  return received
}
