/** Collects the evidence for `jackdaw status`, and turns its findings into the figures of its JSON. */

import { groupBy } from '../base/group-by.ts'
import { describeConfigs } from '../client/admin/configs.ts'
import { describeTopics } from '../client/admin/describe-topics.ts'
import { replicaEnds } from '../client/admin/offsets.ts'
import { describeQuorum, type Quorum } from '../client/admin/quorum.ts'
import { listTopics } from '../client/admin/topics.ts'
import { Cluster } from '../client/cluster.ts'
import type { LocalEvidence } from '../client/local-evidence.ts'
import { partitionKey, type TopicPartition } from '../client/topic-partition.ts'
import type { BrokerStatus } from '../cluster/brokers.ts'
import { isMajorityLost, listAbsent, listConnected } from '../cluster/majority.ts'
import { describeTimeline } from '../protocol/apis/describe-timeline.ts'
import { KafkaError } from '../protocol/errors.ts'
import { type Evidence, isFencedProcess, type TopicEvidence } from './findings/evidence.ts'
import { type ClusterFinding, judge } from './findings/finding.ts'
import { listOutOfSync } from './findings/partitions.ts'
import { describeProcesses } from './findings/read-local.ts'
import { addReplication, readReplication } from './findings/read-replication.ts'
import { explainLostMajority } from './judgment.ts'
import { isRefusedConnection } from './refused-connection.ts'
import { Unknown } from './tally.ts'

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
  readonly topics: readonly TopicEvidence[]
  /** The brokers that the metadata lists. */
  readonly listed?: ReadonlySet<number>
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
  topics: readonly TopicEvidence[],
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

/**
 * Sends the requests to the running brokers. Null if there is none that accepts a connection.
 * `isThorough` adds the advertised addresses, and what a missing replica means.
 */
export async function readAnswers(
  brokers: readonly BrokerStatus[],
  { isThorough = false } = {},
): Promise<Answers | Unknown | null> {
  const running = brokers.filter(({ state }) => state === 'running')
  const bootstrap = listConnected(brokers).flatMap(({ brokerProcess }) =>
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
    readLocalEvidence: async () => ({
      ...{ target: {}, fullDisks: [], reports: [] },
      ...describeProcesses(brokers),
    }),
  })
  try {
    await cluster.outages.readLocalEvidence()
    const names = (await listTopics(cluster)).map(({ name }) => name)
    const listed = new Set(cluster.cache.brokers.keys())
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
    const asksController = typeof controllerId === 'number'
    const [ends, addressNotes, uncleanTopics, replication] = await Promise.all([
      readEnds(cluster, topics, running),
      isThorough ? listAddressNotes(cluster, running) : [],
      listUncleanTopics(cluster, topics, running),
      readReplication(cluster, isThorough ? topics : [], { asksController }),
    ])
    return {
      ...{ controllerId, listed, quorum, ends, addressNotes, uncleanTopics },
      topics: topics.map((topic) => dropAbsentLeaders(addReplication(topic, replication), brokers)),
    }
  } catch (error) {
    const unknown = toUnknown(error)
    return cluster.cache.brokers.size === 0 && isRefusedConnection(error) ? null : unknown
  } finally {
    cluster.close()
  }
}

/** Without a majority, the metadata can't change, and keeps naming leaders that are gone. */
function dropAbsentLeaders(topic: TopicEvidence, brokers: readonly BrokerStatus[]): TopicEvidence {
  const absent = isMajorityLost(brokers) ? listAbsent(brokers) : []
  const partitions = topic.partitions.map((partition) =>
    absent.some(({ id }) => id === partition.leader) ? { ...partition, leader: null } : partition,
  )
  return { ...topic, partitions }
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
  topics: readonly TopicEvidence[],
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

export function toEvidence(
  statuses: readonly BrokerStatus[],
  local: LocalEvidence,
  answers: Answers | Unknown | null,
): Evidence {
  const outage = isMajorityLost(statuses)
    ? explainLostMajority(listAbsent(statuses), local.target)
    : null
  if (answers === null || answers instanceof Unknown) {
    const contact = answers ?? { isSilent: true, message: '' }
    const quorum = { controllerId: new Unknown('unasked'), outage }
    return { local, contact, quorum, brokers: [], topics: [] }
  }
  const { topics, listed } = answers
  // A socket needs no permission, so a denial there is a failure like any other.
  const isDenied =
    answers.controllerId instanceof Unknown && answers.controllerId.reason === 'denied'
  const controllerId = isDenied ? new Unknown('failed') : answers.controllerId
  const brokers = local.brokers.map((broker) => ({
    id: broker.id,
    state: listed && isFencedProcess(broker, listed) ? ('fenced' as const) : broker.state,
  }))
  return { local, contact: 'answered', quorum: { controllerId, outage }, brokers, topics }
}

export function summarizeHealth(
  findings: readonly ClusterFinding[],
  ids: readonly number[],
  answers: Answers | null,
): Health {
  const { state: verdict, problems: found } = judge(findings)
  // A home without a cluster has nothing to name.
  const problems = ids.length === 0 ? [] : found.map(({ text }) => text)
  if (answers === null)
    return { verdict, problems, controllerId: null, partitions: null, brokers: [] }
  const { controllerId, topics } = answers
  const count = (wanted: ClusterFinding['kind']) =>
    findings.find(({ kind }) => kind === wanted)?.partitions?.length ?? 0
  return {
    verdict,
    problems,
    controllerId: controllerId instanceof Unknown ? null : controllerId,
    partitions: {
      total: topics.reduce((sum, { partitions }) => sum + partitions.length, 0),
      offline: count('no-leader'),
      underReplicated: count('under-replicated'),
    },
    brokers: ids.map((id) => brokerHealth(id, answers)),
  }
}

function brokerHealth(id: number, { topics, ends, quorum }: Answers): BrokerHealth {
  const own = topics.flatMap(({ partitions }) => partitions.filter((p) => p.replicas.includes(id)))
  const lagging = laggingOn(id, { topics, ends })
  return {
    id,
    leads: own.filter(({ leader }) => leader === id).length,
    replicas: own.length,
    behind: own.filter((partition) => listOutOfSync(partition).includes(id)).length,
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
