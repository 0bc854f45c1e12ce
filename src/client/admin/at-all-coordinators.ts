/** Requests for lists of groups or transactions, of which each broker has those it coordinates. */

import { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import type { PartitionMetadata } from '../metadata-cache.ts'
import type { Result } from '../result.ts'
import type { Call } from '../retry.ts'
import { explainLeaderless, NotYet, Unavailable } from '../unavailable.ts'
import { type BrokerRole, requestAtBrokers } from './at-owners.ts'

/** Only a change of leaders causes another round, and a broker's restart makes two of them. */
const roundsMax = 10

/**
 * Asks every broker, and returns the results by broker id. A round only counts if the leaders of
 * `topic` were the same before and after it, because a group that moves between two answers is in
 * neither. A script for Kafka gets one round, as with Kafka's admin client. Throws if no broker can
 * be reached, or if no round counts. `call.prepare` runs before each round, once `topic` is cached.
 */
export async function requestAtAllCoordinators<T>(
  cluster: Cluster,
  call: Call & { readonly prepare?: (anyBroker: Connection) => Promise<void> },
  topic: string,
  request: (connection: Connection, brokerId: number) => Promise<T>,
): Promise<Map<number, Result<T>>> {
  const { cache, outages } = cluster
  const follows = !cluster.settings.imitatesKafka
  const coordinates = topic === offsetsTopic ? 'groups' : 'transactions'
  // Brokers log each denial, and a monitor lists every second.
  const isDenied = () => cache.topics.get(topic)?.error === 'TOPIC_AUTHORIZATION_FAILED'
  const readTopic = (on: Connection) =>
    cluster.metadata(follows && !isDenied() ? [topic] : [], { on })

  /** Null if the topic's metadata is unavailable. Without the topic, nothing is coordinated yet. */
  function listPartitions(): readonly PartitionMetadata[] | null {
    const { error, partitions = [] } = cache.topics.get(topic) ?? {}
    const isKnown = error === 'NONE' || error === 'UNKNOWN_TOPIC_OR_PARTITION'
    return follows && isKnown ? partitions : null
  }

  const listLed = (id: number) => listPartitions()?.filter(({ leaderId }) => leaderId === id)
  const formatLeaders = () =>
    listPartitions()
      ?.map(({ leaderId, leaderEpoch }) => `${leaderId}@${leaderEpoch}`)
      .join()

  const role: BrokerRole = {
    refresh: async () => follows && readTopic(await cluster.any()),
    mayFailOver: (id) =>
      listLed(id)?.some(({ partition }) => outages.hasSuccessor({ topic, partition })) ?? true,
    isDispensable(id) {
      const led = listLed(id)
      return led ? led.length === 0 && !outages.isResponsive(id) : follows && !cache.brokers.has(id)
    },
  }

  /** A broker answers in order, so the confirmations enclose the list without a round trip. */
  async function ask(connection: Connection, id: number): Promise<T> {
    const confirm = () => confirmLeader(connection, id)
    return (await Promise.all([confirm(), request(connection, id), confirm()]))[1]
  }

  /** A broker that has resigned, or hasn't heard of its election, leaves that partition out. */
  async function confirmLeader(connection: Connection, id: number): Promise<void> {
    const expected = listLed(id) ?? []
    if (expected.length === 0) return
    const { topics } = await readTopic(connection)
    const own = topics[0]?.partitions.filter(({ leaderId }) => leaderId === id)
    const led = new Set(own?.map(({ partitionIndex }) => partitionIndex))
    if (expected.every(({ partition }) => led.has(partition))) return
    throw new NotYet(`broker ${id} doesn't lead all its partitions of ${topic}`)
  }

  for (let round = 0; round < roundsMax; round++) {
    await cluster.atAny(call, async (on) => {
      await readTopic(on)
      await call.prepare?.(on)
    })
    const before = formatLeaders()
    // Outdated metadata may not list a leader that has just restarted.
    const leaders = listPartitions()?.map(({ leaderId }) => leaderId) ?? []
    const ids = [...new Set([...cache.brokers.keys(), ...leaders.filter((id) => id >= 0)])]
    const results = await requestAtBrokers(cluster, { ...call, role, coordinates }, ids, ask)
    const hasMoved = before === undefined ? results.size < ids.length : formatLeaders() !== before
    if (!hasMoved) return results
  }
  throw new KafkaError('COORDINATOR_NOT_AVAILABLE', `the leaders of ${topic} keep changing`)
}

/**
 * A broker that is down isn't listed, so only the topic reveals what has no coordinator. Call this
 * after `requestAtAllCoordinators`. Null if all partitions have leaders, or in a script for Kafka.
 */
export function findOfflineCoordinators(
  { cache, settings }: Cluster,
  topic: string,
): Unavailable | null {
  const partitions = cache.topics.get(topic)?.partitions ?? []
  const causes = partitions.flatMap(
    ({ partition }) => explainLeaderless(cache, { topic, partition }) ?? [],
  )
  if (causes.length === 0 || settings.imitatesKafka) return null
  const brokers = [...new Set(causes.flatMap((cause) => cause.brokers))].sort((a, b) => a - b)
  const text = `${causes.length} of the ${partitions.length} partitions of ${topic} are offline on broker ${brokers.join(', ')}`
  return new Unavailable('leaderless', brokers, text)
}

/** Waits until every partition of `topic` has a leader, or one has been without for too long. */
export async function awaitCoordinators(
  cluster: Cluster,
  call: Call,
  topic: string,
): Promise<void> {
  try {
    await cluster.atAny(call, async (on) => {
      await cluster.metadata([topic], { on })
      const offline = findOfflineCoordinators(cluster, topic)
      const isOver = cluster.cache.topics
        .get(topic)
        ?.partitions.some(({ partition }) => cluster.outages.findLeaderless({ topic, partition }))
      if (offline !== null && !isOver) throw new NotYet(offline.message)
    })
  } catch (error) {
    if (!(error instanceof KafkaError && error.cause instanceof NotYet)) throw error
  }
}
