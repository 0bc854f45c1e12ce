/**
 * Finds out what it means that a replica is missing from the ISR: whether a reassignment is adding
 * it, and whether writes fail without it. A cluster that lacks none gets no request.
 */
import { listPartitionReassignments } from '../../client/admin/cluster.ts'
import { describeConfigs } from '../../client/admin/configs.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { TopicMetadata } from '../../client/metadata-cache.ts'
import { keyOf, partitionKey } from '../../client/topic-partition.ts'
import { within } from '../../client/within.ts'
import { ignoreKafkaError, KafkaError } from '../../protocol/errors.ts'
import { Denials } from '../denials.ts'
import type { TopicEvidence } from './evidence.ts'
import { lacksReplica, listOutOfSync, type Replicas } from './partitions.ts'

export interface Replication {
  /** By `partitionKey`: what to add to the metadata, or to replace in it. */
  readonly partitions: ReadonlyMap<string, Partial<Replicas>>
  readonly minIsrs: ReadonlyMap<string, number>
  /** Whether the controller hasn't listed the reassignments in time. */
  readonly isLate: boolean
}

export const noReplication: Replication = {
  partitions: new Map(),
  minIsrs: new Map(),
  isLate: false,
}

interface Reading {
  /** False during an outage of the quorum, when a broker would only hold the request. */
  readonly asksController: boolean
  readonly timeoutMs?: number
  readonly denials?: Denials
  /** The values that needn't be read again. */
  readonly minIsrs?: Replication['minIsrs']
}

const defaultTimeoutMs = 5000
/** For a new connection with TLS and a login, and the request. */
const roundTripsAllowed = 8

export const toTopicEvidence = (
  { name, partitions }: TopicMetadata,
  isInternal: boolean,
): TopicEvidence => ({
  name,
  isInternal,
  partitions: partitions.map(({ partition, leaderId, replicas, isr }) => ({
    partition,
    leader: leaderId < 0 ? null : leaderId,
    replicas,
    isr,
  })),
})

export function addReplication<Topic extends TopicEvidence>(
  topic: Topic,
  { partitions, minIsrs }: Replication,
): Topic & TopicEvidence {
  if (!topic.partitions.some(lacksReplica)) return topic
  return {
    ...topic,
    minIsr: minIsrs.get(topic.name) ?? topic.minIsr,
    partitions: topic.partitions.map((partition) => ({
      ...partition,
      ...partitions.get(partitionKey(topic.name, partition.partition)),
    })),
  }
}

export async function readReplication(
  cluster: Cluster,
  topics: readonly TopicEvidence[],
  reading: Reading,
): Promise<Replication> {
  const impaired = topics.filter(({ partitions }) => partitions.some(lacksReplica))
  if (impaired.length === 0) return noReplication
  const { denials = new Denials(cluster.settings.host.clock), minIsrs: known = new Map() } = reading
  const timeoutMs =
    (reading.timeoutMs ?? defaultTimeoutMs) + roundTripsAllowed * cluster.longestRoundTripMs
  const unknown = impaired.map(({ name }) => name).filter((name) => !known.has(name))
  const [minIsrs, moves] = await Promise.all([
    readMinIsrs(cluster, unknown, { timeoutMs, denials }),
    reading.asksController ? readMoves(cluster, { timeoutMs, denials }) : null,
  ])
  const found = {
    partitions: moves instanceof Map ? moves : new Map(),
    minIsrs: new Map([...known, ...minIsrs]),
    isLate: moves === 'late',
  }
  if (!(moves instanceof Map)) return found
  const unexplained = impaired.map((topic) => addReplication(topic, found))
  const settled = await readSettled(cluster, unexplained, timeoutMs)
  return { ...found, partitions: new Map([...moves, ...settled]) }
}

type Limits = Required<Pick<Reading, 'timeoutMs' | 'denials'>>

/** Null if the work fails or is late. A screen then shows what the metadata says. */
async function attempt<T>(
  cluster: Cluster,
  timeoutMs: number,
  work: Promise<T>,
): Promise<T | null> {
  const caught = work.catch(ignoreKafkaError)
  const outcome = await within(cluster.settings.host.clock, timeoutMs, caught)
  return outcome.ended ? outcome.value : null
}

async function readMinIsrs(
  cluster: Cluster,
  names: readonly string[],
  { timeoutMs, denials }: Limits,
): Promise<[string, number][]> {
  const asking = denials.ask('min ISR', names, async (allowed) => {
    const resources = allowed.map((name) => ({ type: 'topic' as const, name }))
    const options = { names: ['min.insync.replicas'], timeoutMs }
    const configs = await describeConfigs(cluster, resources, options)
    return new Map([...configs].map(([{ name }, entries]) => [name, entries]))
  })
  return [...((await attempt(cluster, timeoutMs, asking)) ?? [])].flatMap(([name, entries]) => {
    const entry = entries.ok && entries.value.find((at) => at.name === 'min.insync.replicas')
    return entry && entry.value !== null ? [[name, Number(entry.value)] as [string, number]] : []
  })
}

/** Null if the user may not list them. */
async function readMoves(
  cluster: Cluster,
  { timeoutMs, denials }: Limits,
): Promise<Map<string, Partial<Replicas>> | 'late' | null> {
  if (denials.find('reassignments') !== null) return null
  const request = new AbortController()
  const options = { timeoutMs, signal: request.signal, isAside: true }
  const listing = listPartitionReassignments(cluster, null, options).catch((error) => {
    if (error instanceof KafkaError) denials.note(error, 'reassignments')
    throw error
  })
  const moves = await attempt(cluster, timeoutMs, listing)
  if (moves !== null)
    return new Map(moves.map((at) => [keyOf(at), { reassignment: { adding: at.addingReplicas } }]))
  request.abort()
  return denials.find('reassignments') === null ? 'late' : null
}

/**
 * A reassignment that ends after the metadata was read is no longer listed, so its new replica would
 * look out of sync. Returns the partitions that are complete by now.
 */
async function readSettled(
  cluster: Cluster,
  topics: readonly TopicEvidence[],
  timeoutMs: number,
): Promise<[string, Replicas][]> {
  const mayHaveMoved = (partition: Replicas) =>
    listOutOfSync(partition).some((id) => cluster.cache.brokers.has(id))
  const names = topics.flatMap(({ name, partitions }) =>
    partitions.some(mayHaveMoved) ? name : [],
  )
  if (names.length === 0) return []
  const reading = cluster.any().then((on) => cluster.metadata(names, { on }))
  if ((await attempt(cluster, timeoutMs, reading)) === null) return []
  return names.flatMap((name) => {
    const metadata = cluster.cache.topics.get(name)
    return (metadata === undefined ? [] : toTopicEvidence(metadata, false).partitions)
      .filter((partition) => !lacksReplica(partition))
      .map((partition): [string, Replicas] => [partitionKey(name, partition.partition), partition])
  })
}
