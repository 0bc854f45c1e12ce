/** What the brokers saw of a command's clients. These are facts, which needn't be why it failed. */
import { joinWords, plural } from '../../../base/format.ts'
import type { BrokerProcess } from '../../../cluster/brokers.ts'
import type { Clock } from '../../../host/clock.ts'
import { rejectedCertificatePrefix, systemNet } from '../../../host/net.ts'
import { describeTimeline } from '../../../protocol/apis/describe-timeline.ts'
import { saslHandshake } from '../../../protocol/apis/sasl-handshake.ts'
import { notServedSuffix, unexpectedTlsReason } from '../../../protocol/reasons.ts'
import type { ResponseOf } from '../../../protocol/schema.ts'
import { securityProtocols } from '../../../protocol/security-protocols.ts'
import { Connection } from '../../../wire/connection.ts'

type Timeline = ResponseOf<typeof describeTimeline>

interface FinishedRun {
  readonly temporary: readonly BrokerProcess[]
  /** The running brokers of the local cluster. */
  readonly local: readonly BrokerProcess[]
  /** When the command started. */
  readonly since: number
  readonly hasFailed: boolean
}

/** The command may have left a broker paused. */
const timeoutMs = 3000
const versionLinesMax = 3
/** Keeps the list of topics within 80 columns. */
const topicColumnsMax = 68

/** Returns the lines to print. A broker that doesn't respond contributes nothing. */
export async function describeClients(
  clock: Clock,
  { temporary, local, since, hasFailed }: FinishedRun,
): Promise<string[]> {
  const readAll = (brokers: readonly BrokerProcess[]) =>
    Promise.all(brokers.map(({ socket }) => readTimeline(clock, socket).catch(() => null)))
  const timelines = await readAll(temporary)
  if (timelines.every((timeline) => timeline !== null && isUnused(timeline, since))) {
    const isUsed = (await readAll(local)).some(
      (timeline) => timeline !== null && hasNewTcpClient(timeline, since),
    )
    return isUsed ? describeLocalUse(local[0]!.address) : []
  }
  const known = timelines.filter((timeline) => timeline !== null)
  if (!hasFailed) return []
  return [
    ...describeProtocols(known),
    ...describeCertificates(known),
    ...describeVersions(known),
    ...describeTopics(known),
  ]
}

/** Sends no Metadata request, so that it doesn't count as a client. */
async function readTimeline(clock: Clock, path: string): Promise<Timeline> {
  const connection = await Connection.open({
    net: systemNet,
    clock,
    address: { path },
    clientId: 'jackdaw-run',
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
  })
  try {
    return await connection.call(describeTimeline, {
      afterSequence: 0,
      topics: [],
      includeClients: true,
    })
  } finally {
    connection.close()
  }
}

/** A broker that has restarted doesn't know its earlier clients. */
const isUnused = (timeline: Timeline, since: number): boolean =>
  timeline.startedAt <= since && timeline.metadataAt <= since && !hasNewTcpClient(timeline, since)

const hasNewTcpClient = ({ connections }: Timeline, since: number): boolean =>
  connections.some(({ isUnixSocket, openedAt }) => !isUnixSocket && openedAt >= since)

const describeLocalUse = (address: string): string[] => [
  `jackdaw: the command may have used the local cluster on ${address}.`,
  'That cluster got a new client meanwhile, and the temporary one had none.',
  `If the address is fixed, run "jackdaw stop", and add "--port ${address.split(':').at(-1)}".`,
]

/** At most one line each for TLS and SASL. */
function describeProtocols(timelines: readonly Timeline[]): string[] {
  const ports = { TLS: new Set<number>(), SASL: new Set<number>() }
  for (const { refusals, listeners } of timelines) {
    for (const { api, reason, listener: name } of refusals) {
      const listener = listeners.find((known) => known.name === name)
      if (listener === undefined) continue
      if (reason === unexpectedTlsReason) ports.TLS.add(listener.port)
      // A listener with SASL also refuses a handshake, if the client has already logged in.
      if (api === saslHandshake.name && !saslProtocols.includes(listener.securityProtocol)) {
        ports.SASL.add(listener.port)
      }
    }
  }
  return Object.entries(ports).flatMap(([protocol, found]) => {
    if (found.size === 0) return []
    const list = joinWords([...found].sort((a, b) => a - b).map(String))
    const where = found.size === 1 ? `port ${list}, which has` : `ports ${list}, which have`
    return `jackdaw: a client spoke ${protocol} to ${where} no ${protocol}`
  })
}

const saslProtocols: readonly number[] = [
  securityProtocols.SASL_PLAINTEXT,
  securityProtocols.SASL_SSL,
]

function describeCertificates(timelines: readonly Timeline[]): string[] {
  const reasons = timelines
    .flatMap(({ refusals }) => refusals)
    .filter(({ reason }) => reason.startsWith(rejectedCertificatePrefix))
    .map(({ reason }) => reason.slice(rejectedCertificatePrefix.length))
  return [...new Set(reasons)].map((why) => `jackdaw: a client's certificate was rejected: ${why}`)
}

function describeVersions(timelines: readonly Timeline[]): string[] {
  const requests = timelines
    .flatMap(({ refusals }) => refusals)
    .filter(({ reason }) => reason.endsWith(notServedSuffix))
    .map(({ reason, apiVersion, lowestVersion }) => {
      const detail = apiVersion < lowestVersion ? `the oldest is ${lowestVersion}` : 'not supported'
      return `${reason.slice(0, -notServedSuffix.length)} (${detail})`
    })
  const shown = [...new Set(requests)]
  if (shown.length > versionLinesMax) {
    shown.push(plural(shown.splice(versionLinesMax - 1).length, 'other API version'))
  }
  return shown.map((request) => `jackdaw: a broker refused ${request}`)
}

function describeTopics(timelines: readonly Timeline[]): string[] {
  const topics = [...new Set(timelines.flatMap(({ missingTopics }) => missingTopics))]
  if (topics.length === 0) return []
  const shown = topics.filter(
    (_, index) => index === 0 || topics.slice(0, index + 1).join(', ').length <= topicColumnsMax,
  )
  return [
    `jackdaw: clients asked for ${topics.length === 1 ? 'a topic' : 'topics'} that didn't exist at the time:`,
    `  ${joinWords(shown.length < topics.length ? [...shown, 'more'] : shown)}`,
  ]
}
