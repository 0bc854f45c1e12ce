/** Requests for lists of groups or transactions, of which each broker has those it coordinates. */
import { KafkaError } from '../../protocol/errors.ts'
import { offsetsTopic } from '../../protocol/names.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Call, Cluster } from '../cluster.ts'
import type { BrokerMetadata } from '../metadata-cache.ts'
import { done, failed, type Result } from '../result.ts'

/** One more than a rolling restart of three brokers needs. */
const roundsMax = 5

/**
 * Asks every broker. If one fails and its partitions of `topic` have moved, asks them all again,
 * because the successors may have answered before they took over. A script for Kafka gets one
 * round, as with Kafka's admin client. Throws only if no broker can be reached.
 */
export async function requestAtAllCoordinators<T>(
  cluster: Cluster,
  call: Call,
  topic: string,
  request: (connection: Connection, brokerId: number) => Promise<T>,
): Promise<Map<BrokerMetadata, Result<T>>> {
  const { cache, outages } = cluster
  const follows = !cluster.settings.hasJavaTimeouts
  const readTopic = (on: Connection) => cluster.metadata([topic], { on })
  // A broker that is down isn't listed, so only the offsets topic reveals groups without a
  // coordinator. Another topic is only looked up after a failure.
  const readBrokers = (on: Connection) =>
    cluster.metadata(follows && topic === offsetsTopic ? [topic] : [], { on })
  /** Null if the topic's metadata is unavailable. Without the topic, nothing is coordinated yet. */
  const listLed = (id: number) => {
    const { error, partitions = [] } = cache.topics.get(topic) ?? {}
    if (error !== 'NONE' && error !== 'UNKNOWN_TOPIC_OR_PARTITION') return null
    return partitions.filter(({ leaderId }) => leaderId === id)
  }
  const hasSuccessor = (id: number) =>
    listLed(id)?.some(({ partition }) => outages.hasSuccessor({ topic, partition })) ?? true
  const replaced = new Set<number>()
  let isRepeatNeeded = true

  /** Null if the broker has failed and no longer coordinates anything. */
  async function ask({ id }: BrokerMetadata, mayGiveWay: boolean): Promise<Result<T> | null> {
    const wasCoordinator = listLed(id)?.length !== 0
    let tries = 0
    try {
      return await cluster.retrying(call, async (attempt) => {
        if (tries++ > 0 && mayGiveWay) {
          await readTopic(await cluster.any())
          const isGone = !cache.brokers.has(id)
          if (isGone || (listLed(id)?.length === 0 && !outages.isResponsive(id))) {
            if (wasCoordinator) replaced.add(id)
            isRepeatNeeded ||= wasCoordinator
            return null
          }
        }
        const connection = await cluster.requireBroker(id, { mayFailOver: hasSuccessor(id) })
        attempt.begin()
        if (replaced.size > 0 && !replaced.has(id)) await ensureCurrent(connection)
        return done(await request(connection, id))
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return failed(error)
    }
  }

  /** A successor that hasn't heard of the failover would leave out what it's about to take over. */
  async function ensureCurrent(connection: Connection): Promise<void> {
    const { topics } = await readTopic(connection)
    const isOutdated = ({ leaderId }: { leaderId: number }) =>
      replaced.has(leaderId) && !outages.isResponsive(leaderId)
    if (topics[0]?.partitions.some(isOutdated)) throw new KafkaError('COORDINATOR_LOAD_IN_PROGRESS')
  }

  for (let round = 1; ; round++) {
    await cluster.withConnection(call, () => cluster.any(), readBrokers)
    const brokers = [...cache.brokers.values()]
    isRepeatNeeded = false
    const results = await Promise.all(brokers.map((at) => ask(at, follows && round < roundsMax)))
    if (isRepeatNeeded) continue
    return new Map(results.flatMap((result, at) => (result ? [[brokers[at]!, result]] : [])))
  }
}
