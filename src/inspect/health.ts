/** Judges the state of a cluster from the leaders and in-sync replicas that its brokers report. */

import { describeLeaderless } from '../base/format.ts'
import { groupBy } from '../base/group-by.ts'
import { describeConfigs } from '../client/admin/configs.ts'
import type { TopicDescription } from '../client/admin/describe-topics.ts'
import { describeTopics } from '../client/admin/describe-topics.ts'
import { replicaEnds } from '../client/admin/offsets.ts'
import { describeQuorum, type Quorum } from '../client/admin/quorum.ts'
import { listTopics } from '../client/admin/topics.ts'
import { Cluster } from '../client/cluster.ts'
import { partitionKey, type TopicPartition } from '../client/topic-partition.ts'
import type { BrokerStatus } from '../cluster/brokers.ts'
import { isMajorityLost } from '../cluster/majority.ts'
import { describeTimeline } from '../protocol/apis/describe-timeline.ts'
import { KafkaError } from '../protocol/errors.ts'
import { describeBrokerState, noQuorumLeader } from './judgment.ts'
import { isRefusedConnection } from './refused-connection.ts'
import { Tally, Unknown } from './tally.ts'

export interface BrokerHealth {
  readonly id: number
  readonly leads: number
  readonly replicas: number
  /** The number of its replicas that are not in sync. */
  readonly behind: number
  /** The number of records that its replicas lack. Null if the broker does not answer. */
  readonly lag: number | null
  /** The partitions that lack records, with the largest lag first. */
  readonly lagging: readonly (TopicPartition & { readonly lag: number })[]
  /** How far it is behind in the metadata log, even while it is down. Null if that is unknown. */
  readonly metadataLag: number | null
}

export interface Partitions {
  readonly total: number
  readonly offline: number
  readonly underReplicated: number
}

export interface Health {
  /** `unknown` if no problem was found, but an answer that could show one is missing. */
  readonly verdict: 'healthy' | 'degraded' | 'down' | 'unknown'
  /** The reasons if it is not healthy, one sentence each. */
  readonly problems: readonly string[]
  /** Null if there is no controller, or if no broker names it. */
  readonly controllerId: number | null
  readonly partitions: Partitions | null
  readonly brokers: readonly BrokerHealth[]
}

/** The responses of the cluster. */
export interface Answers {
  /** Null if the quorum has no leader. */
  readonly controllerId: number | Unknown | null
  readonly topics: readonly TopicDescription[]
  /**
   * The end offsets of each broker's replicas, by `partitionKey`. Brokers that do not answer are
   * missing.
   */
  readonly ends: ReadonlyMap<number, ReadonlyMap<string, bigint>>
  readonly quorum: Quorum | null
  /** The topics that allow an unclean election, and have a partition that may need one. */
  readonly uncleanTopics?: ReadonlySet<string>
  /** The advertised addresses that clients on this machine can't use, as sentences. */
  readonly addressNotes?: readonly string[]
}

const askTimeoutMs = 5000
// Short, so that a broker that hangs does not delay requests to the others.
const oneTimeoutMs = 1000
/** Enough for two attempts to read the end offsets. */
const endsTimeoutMs = 2 * oneTimeoutMs

/** Asks only the running brokers, because a paused one would delay the answer. */
async function listAddressNotes(
  cluster: Cluster,
  running: readonly BrokerStatus[],
): Promise<string[]> {
  const { checkListeners } = await import('./why/check-listeners.ts')
  const { describeListener } = await import('./why/listener-causes.ts')
  const request = { afterSequence: 0, topics: null, includeClients: false }
  const notes = running.map(async ({ id: brokerId, brokerProcess }) => {
    try {
      const { listeners } = await (await cluster.broker(brokerId)).call(describeTimeline, request)
      const options = {
        clock: cluster.settings.host.clock,
        clusterId: brokerProcess?.clusterId ?? null,
      }
      const checked = await checkListeners([{ brokerId, listeners }], options)
      return checked.filter(({ verdict }) => verdict !== 'reachable').map(describeListener)
    } catch (error) {
      if (error instanceof KafkaError) return []
      throw error
    }
  })
  return (await Promise.all(notes)).flat()
}

async function listUncleanTopics(
  cluster: Cluster,
  topics: readonly TopicDescription[],
  running: readonly BrokerStatus[],
): Promise<Set<string>> {
  const isRunning = (id: number) => running.some((broker) => broker.id === id)
  const resources = topics
    .filter(({ partitions }) => partitions.some(({ isr }) => !isr.some(isRunning)))
    .map(({ name }) => ({ type: 'topic' as const, name }))
  if (resources.length === 0) return new Set()
  const options = { names: ['unclean.leader.election.enable'], timeoutMs: endsTimeoutMs }
  const configs = await describeConfigs(cluster, resources, options)
  return new Set(
    [...configs].flatMap(([{ name }, entries]) =>
      entries.ok && entries.value[0]?.value === 'true' ? name : [],
    ),
  )
}

/** Null unless the brokers have answered. */
export async function askCluster(brokers: readonly BrokerStatus[]): Promise<Answers | null> {
  const answers = await readAnswers(brokers)
  return answers instanceof Unknown ? null : answers
}

/** Sends the requests to the running brokers. Null if there is none that accepts a connection. */
export async function readAnswers(
  brokers: readonly BrokerStatus[],
  { checksAddresses = false } = {},
): Promise<Answers | Unknown | null> {
  const running = brokers.filter(({ state }) => state === 'running')
  const bootstrap = running.flatMap(({ brokerProcess }) =>
    brokerProcess !== null && brokerProcess.socket !== '' ? [{ path: brokerProcess.socket }] : [],
  )
  if (bootstrap.length === 0) return null
  const cluster = new Cluster({
    bootstrap,
    isReadOnly: true,
    // Without a majority, a broker holds Metadata back for a failover that never comes.
    requestTimeoutMs: isMajorityLost(brokers) ? askTimeoutMs : oneTimeoutMs,
    defaultApiTimeoutMs: askTimeoutMs,
    socketConnectionSetupTimeoutMs: oneTimeoutMs,
  })
  try {
    const names = (await listTopics(cluster)).map(({ name }) => name)
    // Without a majority, a broker holds this request back, and those behind it.
    const [described, heard] = await Promise.all([
      describeTopics(cluster, names),
      isMajorityLost(brokers) ? null : describeQuorum(cluster).catch(toUnknown),
    ])
    const quorum = heard instanceof Unknown ? null : heard
    const leaderId = quorum === null || quorum.leaderId < 0 ? null : quorum.leaderId
    const controllerId = heard instanceof Unknown ? heard : leaderId
    // A topic that has just been deleted is not a problem.
    const gone = (error: string) => error === 'UNKNOWN_TOPIC_OR_PARTITION'
    const topics = [...described.values()].flatMap((each) => {
      if (!each.ok && !gone(each.error.error)) throw each.error
      return each.ok ? [each.value] : []
    })
    const [ends, addressNotes, uncleanTopics] = await Promise.all([
      readEnds(cluster, topics, running),
      checksAddresses ? listAddressNotes(cluster, running) : [],
      listUncleanTopics(cluster, topics, running),
    ])
    return { controllerId, topics, quorum, ends, addressNotes, uncleanTopics }
  } catch (error) {
    const unknown = toUnknown(error)
    return cluster.cache.brokers.size === 0 && isRefusedConnection(error) ? null : unknown
  } finally {
    cluster.close()
  }
}

function toUnknown(error: unknown): Unknown {
  if (error instanceof KafkaError) return Unknown.from(error)
  throw error
}

/**
 * All brokers are asked at the same time. Otherwise records written in between would count as lag.
 */
async function readEnds(
  cluster: Cluster,
  topics: readonly TopicDescription[],
  running: readonly BrokerStatus[],
): Promise<Answers['ends']> {
  const copies = groupBy(
    topics.flatMap(({ name: topic, partitions }) =>
      partitions.flatMap(({ partition, replicas }) =>
        replicas.map((id) => ({ id, topic, partition })),
      ),
    ),
    ({ id }) => id,
  )
  const asked = running.map(async ({ id }) => {
    const partitions = copies.get(id) ?? []
    return [id, await replicaEnds(cluster, id, partitions, { timeoutMs: endsTimeoutMs })] as const
  })
  const answers = await Promise.allSettled(asked)
  return new Map(answers.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : [])))
}

/**
 * Judges the health from the responses. `fullDisks` are the data directories without room for more
 * records.
 */
export function healthOf(
  statuses: readonly BrokerStatus[],
  answers: Answers | Unknown | null,
  fullDisks: readonly string[] = [],
  { hasLoss, hasUnloadedLog }: { hasLoss?: boolean; hasUnloadedLog?: boolean } = {},
): Health {
  const obvious = [
    ...statuses.filter(({ state }) => state !== 'running').map(describeBrokerState),
    ...fullDisks.map((path) => `the disk that holds ${path} is full`),
    ...(hasLoss ? ['data was lost'] : []),
    ...(hasUnloadedLog ? ["a coordinator's log is damaged"] : []),
  ]
  if (answers === null) {
    const isAnyUp = statuses.some(({ state }) => state === 'running')
    const problems = isAnyUp ? [...obvious, 'no broker is reachable'] : obvious
    return { verdict: 'down', problems, controllerId: null, partitions: null, brokers: [] }
  }
  const findings: Finding[] = obvious.map((problem) => ['degraded', problem])
  const isLeaderless =
    isMajorityLost(statuses) || (!(answers instanceof Unknown) && answers.controllerId === null)
  if (isLeaderless) findings.push(['down', noQuorumLeader])
  if (answers instanceof Unknown) {
    findings.push([answers, describeUnknown('the running brokers', answers)])
    return { ...judge(findings), controllerId: null, partitions: null, brokers: [] }
  }
  const { controllerId, topics } = answers
  const partitions = counted(topics)
  if (!isLeaderless && controllerId instanceof Unknown)
    findings.push([controllerId, describeUnknown('the metadata quorum', controllerId)])
  if (partitions.offline > 0) findings.push(['down', describeLeaderless(partitions.offline)])
  if (partitions.underReplicated > 0) {
    const { underReplicated, total } = partitions
    findings.push(['degraded', `${underReplicated} of ${total} partitions are under-replicated`])
  }
  return {
    ...judge(findings),
    controllerId: controllerId instanceof Unknown ? null : controllerId,
    partitions,
    brokers: statuses.map(({ id }) => brokerHealth(id, answers)),
  }
}

type Finding = readonly [severity: 'degraded' | 'down' | Unknown, problem: string]

function judge(findings: readonly Finding[]): Pick<Health, 'verdict' | 'problems'> {
  const tally = new Tally(
    findings.map(([severity]) => severity),
    { isComplete: true },
  )
  const worst = (['down', 'degraded'] as const).find((severity) => tally.count(severity) > 0)
  return {
    verdict: tally.isNone('down', 'degraded') ? 'healthy' : (worst ?? 'unknown'),
    problems: findings.map(([, problem]) => problem),
  }
}

const describeUnknown = (subject: string, { reason }: Unknown): string =>
  reason === 'late' ? `no answer yet from ${subject}` : `${subject} couldn't be asked`

function counted(topics: readonly TopicDescription[]): Partitions {
  const all = topics.flatMap(({ partitions }) => partitions)
  return {
    total: all.length,
    offline: all.filter(({ leader }) => leader === null).length,
    underReplicated: all.filter(({ isr, replicas }) => isr.length < replicas.length).length,
  }
}

function brokerHealth(id: number, { topics, ends, quorum }: Answers): BrokerHealth {
  const own = topics.flatMap(({ partitions }) => partitions.filter((p) => p.replicas.includes(id)))
  const lagging = laggingOn(id, { topics, ends })
  return {
    id,
    leads: own.filter(({ leader }) => leader === id).length,
    replicas: own.length,
    behind: own.filter(({ isr }) => !isr.includes(id)).length,
    lag: ends.has(id) ? lagging.reduce((sum, { lag }) => sum + lag, 0) : null,
    lagging,
    metadataLag: quorum === null ? null : metadataLag(id, quorum),
  }
}

function laggingOn(
  id: number,
  { topics, ends }: Pick<Answers, 'topics' | 'ends'>,
): BrokerHealth['lagging'] {
  const found = topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition, leader }) => {
      const key = partitionKey(topic, partition)
      const own = ends.get(id)?.get(key)
      const leaders = leader === null ? undefined : ends.get(leader)?.get(key)
      if (own === undefined || leaders === undefined || own >= leaders) return []
      return [{ topic, partition, lag: Number(leaders - own) }]
    }),
  )
  return found.sort((a, b) => b.lag - a.lag)
}

function metadataLag(id: number, { voters, observers, leaderId }: Quorum): number | null {
  const endOf = (wanted: number) =>
    [...voters, ...observers].find((each) => each.id === wanted)?.logEndOffset
  const [own, leaders] = [endOf(id), endOf(leaderId)]
  // The end offset of a voter is unknown until it has fetched from this leader.
  if (own === undefined || leaders === undefined || own < 0n) return null
  return Number(leaders - own)
}
