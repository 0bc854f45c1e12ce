/**
 * Tells a deleted topic from stale metadata. Topic IDs have no order, and a broker that is behind
 * omits a new topic or lists its predecessor, so one Metadata response proves nothing.
 */
import { zeroUuid } from '../base/uuid.ts'
import { fetch } from '../protocol/apis/fetch.ts'
import { metadata } from '../protocol/apis/metadata.ts'
import { code, ignoreKafkaError, KafkaError } from '../protocol/errors.ts'
import type { Cluster } from './cluster.ts'
import { fetchRequest, fetchTopicIdsMin } from './consumer/fetch-request.ts'
import { isSameTopic } from './metadata-cache.ts'
import { NotYet } from './unavailable.ts'
import { within } from './within.ts'

export interface TopicIdentity {
  readonly topic: string
  readonly topicId: string
}

export class TopicDeleted extends KafkaError {
  readonly topic: string

  constructor(topic: string, message = `topic ${topic} was deleted`) {
    super('UNKNOWN_TOPIC_OR_PARTITION', message)
    this.topic = topic
  }
}

type Existence = 'exists' | 'deleted' | 'unknown'

/** How long a broker gets to respond, and how many round trips a new connection may add to that. */
const patience = { ms: 1500, roundTrips: 8 }

/** A topic is deleted if no broker knows it, and at least half of them have said so. */
export async function checkExistence(cluster: Cluster, wanted: TopicIdentity): Promise<Existence> {
  const timeoutMs = patience.ms + patience.roundTrips * cluster.longestRoundTripMs
  const inTime = async (request: Promise<Existence>): Promise<Existence> => {
    const { clock } = cluster.settings.host
    const outcome = await within(clock, timeoutMs, request).catch(ignoreKafkaError)
    return outcome?.ended ? outcome.value : 'unknown'
  }
  const answers = await Promise.all(
    [...cluster.cache.brokers.keys()].map(async (id) => {
      const listed = await inTime(askByName(cluster, id, wanted))
      if (listed !== 'deleted') return listed
      return (await inTime(askById(cluster, id, wanted))) === 'exists' ? 'exists' : listed
    }),
  )
  if (answers.includes('exists')) return 'exists'
  const denials = answers.filter((answer) => answer === 'deleted').length
  return denials > 0 && 2 * denials >= answers.length ? 'deleted' : 'unknown'
}

/** Retries until the cache lists the topic, or until the brokers agree that it's gone. */
export function isDeleted(cluster: Cluster, { topic, topicId }: TopicIdentity): Promise<boolean> {
  return cluster.atAny({ callName: 'metadata' }, async (on) => {
    await cluster.metadata([topic], { on })
    if (cluster.cache.isDenied(topic) || cluster.cache.lists(topic, topicId)) return false
    if ((await checkExistence(cluster, { topic, topicId })) === 'deleted') return true
    throw new NotYet(`the brokers disagree about whether ${topic} exists`)
  })
}

/** The response stays out of the cache, in which the slowest broker would have the last word. */
async function askByName(
  cluster: Cluster,
  brokerId: number,
  { topic, topicId }: TopicIdentity,
): Promise<Existence> {
  const connection = await cluster.broker(brokerId)
  const request = { topics: [{ name: topic }], allowAutoTopicCreation: false }
  const { brokers, topics } = await connection.call(metadata, request)
  const [found] = topics
  if (brokers.length === 0 || found === undefined) return 'unknown'
  if (found.errorCode === 0) return isSameTopic(found.topicId, topicId) ? 'exists' : 'deleted'
  return found.errorCode === code('UNKNOWN_TOPIC_OR_PARTITION') ? 'deleted' : 'unknown'
}

/** These are the responses of a broker that has resolved the topic ID. */
const resolvedCodes = (['NONE', 'OFFSET_OUT_OF_RANGE', 'NOT_LEADER_OR_FOLLOWER'] as const).map(code)

/** A broker that still serves the ID overrules its metadata. The offset is beyond every log. */
async function askById(
  cluster: Cluster,
  brokerId: number,
  wanted: TopicIdentity,
): Promise<Existence> {
  if (wanted.topicId === zeroUuid) return 'unknown'
  const connection = await cluster.broker(brokerId, 'fetch')
  if ((connection.version(fetch) ?? 0) < fetchTopicIdsMin) return 'unknown'
  const at = { ...wanted, partition: 0, fetchOffset: 2n ** 62n }
  const { request, highest } = fetchRequest(cluster, [at], {
    fetchMaxWaitMs: 0,
    fetchMinBytes: 0,
    fetchMaxBytes: 0,
    maxPartitionFetchBytes: 0,
    isolationLevel: 'read_uncommitted',
    clientRack: '',
  })
  const { responses } = await connection.call(fetch, request, { highest })
  return resolvedCodes.includes(responses[0]?.partitions[0]?.errorCode ?? -1) ? 'exists' : 'unknown'
}
