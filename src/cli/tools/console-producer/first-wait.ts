/** How long a write waits for the brokers until its topic is open. */
import { durationText } from '../../../base/duration.ts'
import { findNearMiss } from '../../../base/near-miss.ts'
import { type CreatedTopic, createTopics, listTopics } from '../../../client/admin/topics.ts'
import type { Cluster } from '../../../client/cluster.ts'
import { describeLastAttempt } from '../../../client/last-attempt.ts'
import type { MetadataResponse } from '../../../client/metadata-cache.ts'
import { MetadataCall } from '../../../client/metadata-call.ts'
import type { Producer, ProducerTopic } from '../../../client/producer.ts'
import { within } from '../../../client/within.ts'
import { code, type ErrorName, KafkaError } from '../../../protocol/errors.ts'
import { openMissingTopic, type TopicUser } from '../../connect/missing-topics.ts'
import { isForPerson, isKafkaScript } from '../../run/audience.ts'
import { SuspensionWatch } from './suspension.ts'

/**
 * The shortest timeout of a lookup, even if `max.block.ms` is used up. Without it, a broker that
 * starts just before the limit would have no time to respond. The round trips are added for a
 * distant broker's TLS and SASL handshakes.
 */
const grace = { ms: 1000, roundTrips: 8 }
/** Requests carry their timeout as an INT32, while `max.block.ms` is a long. */
const timeoutMsMax = 2 ** 31 - 1
/** The errors at the end of `max.block.ms`, and of a terminal's limit for the first connection. */
const timeouts: readonly ErrorName[] = ['REQUEST_TIMED_OUT', 'BROKER_NOT_AVAILABLE']

/**
 * Shares one `max.block.ms` among the lookups that precede the first record. Only the time in which
 * no broker was available uses it up: stdin, a prompt, the registry and slow responses don't.
 */
export class FirstWait {
  readonly cluster: Cluster
  readonly topic: string
  readonly #producer: Producer
  readonly #user: TopicUser
  #spentMs = 0
  /** False in a script for Kafka, and once the topic is open. The client's own timeouts apply. */
  #isLimited: boolean

  constructor(producer: Producer, topic: string, { tool, machine }: Omit<TopicUser, 'cluster'>) {
    this.cluster = producer.cluster
    this.topic = topic
    this.#producer = producer
    this.#user = { tool, machine, cluster: producer.cluster }
    this.#isLimited = !isKafkaScript(machine)
  }

  /** The timeout for a call that the write needs. */
  get timeoutMs(): number {
    if (!this.#isLimited) return this.cluster.settings.defaultApiTimeoutMs
    const leftMs = this.#producer.settings.maxBlockMs - this.#spentMs
    return Math.ceil(Math.min(Math.max(leftMs, this.#graceMs), timeoutMsMax))
  }

  get #graceMs(): number {
    return grace.ms + this.#distanceMs
  }

  get #distanceMs(): number {
    return grace.roundTrips * this.cluster.longestRoundTripMs
  }

  /** Starts the limit again, for a line that gets a wait of its own. */
  renew(): void {
    this.#spentMs = 0
  }

  /** Creates no topic. Throws if no broker responds in time. */
  readMetadata(topics: readonly string[]): Promise<MetadataResponse> {
    if (!this.#isLimited) return this.cluster.metadata(topics)
    return this.#retryIfSuspended(() => this.#awaitMetadata(topics))
  }

  /** A wait that ran out while the process was suspended says nothing about the brokers now. */
  async #retryIfSuspended<T>(wait: () => Promise<T>): Promise<T> {
    const { clock } = this.cluster.settings.host
    const [beganAt, spentMs] = [clock.monotonic(), this.#spentMs]
    const watch = new SuspensionWatch(clock)
    try {
      return await wait()
    } catch (error) {
      const isTimeout = error instanceof KafkaError && timeouts.includes(error.error)
      if (!isTimeout || !watch.wasSuspended) throw error
      this.#spentMs = spentMs + clock.monotonic() - beganAt
      return wait()
    } finally {
      watch.stop()
    }
  }

  async #awaitMetadata(topics: readonly string[]): Promise<MetadataResponse> {
    const { cluster, timeoutMs } = this
    const { clock } = cluster.settings.host
    const call = new MetadataCall(cluster, topics, timeoutMs)
    let outcome = await within(clock, timeoutMs, call.response)
    // `timeoutMs` was computed before any round trip was measured. If a handshake has begun since,
    // a distant broker gets the time for its remaining round trips.
    if (!outcome.ended) outcome = await within(clock, this.#distanceMs, call.response)
    this.#spentMs += call.unavailableMs
    if (outcome.ended) return outcome.value
    const lastAttempt = call.lastError === null ? '' : `; ${describeLastAttempt(call.lastError)}`
    const limit = `${durationText(this.#producer.settings.maxBlockMs)} (max.block.ms)`
    throw new KafkaError('REQUEST_TIMED_OUT', `no broker responded within ${limit}${lastAttempt}`)
  }

  /** The topic's metadata, which may be an error such as a denial. Null if it doesn't exist. */
  async findTopic(): Promise<Pick<MetadataResponse['topics'][number], 'partitions'> | null> {
    const [found] = (await this.readMetadata([this.topic])).topics
    return found?.errorCode === code('UNKNOWN_TOPIC_OR_PARTITION')
      ? null
      : (found ?? { partitions: [] })
  }

  /** Makes a call that the write can do without. Null if it throws one of Kafka's errors. */
  async tryCall<T>(call: (limit: { timeoutMs: number }) => Promise<T>): Promise<T | null> {
    const shareMs = Math.ceil(Math.max(this.timeoutMs / 2, this.#graceMs))
    try {
      return await call({ timeoutMs: Math.min(shareMs, this.cluster.settings.defaultApiTimeoutMs) })
    } catch (error) {
      if (error instanceof KafkaError) return null
      throw error
    } finally {
      if (this.#isLimited) this.cluster.dropPendingRequests()
    }
  }

  /**
   * What a missing topic would be like, or null if that is unknown. Throws if its name collides with
   * another topic's, because the brokers would then never create it.
   */
  async tryCreation(): Promise<CreatedTopic | null> {
    const { cluster, topic } = this
    const results = await this.tryCall((limit) =>
      createTopics(cluster, [{ name: topic }], { validateOnly: true, ...limit }),
    )
    const result = results?.get(topic)
    if (result?.ok === false && result.error.error === 'INVALID_TOPIC_EXCEPTION') throw result.error
    return result?.ok ? result.value : null
  }

  /** The names that a mistyped topic is compared with. Empty if they are late. */
  async listTopicNames(): Promise<string[]> {
    const topics = await this.tryCall((limit) => listTopics(this.cluster, limit))
    return topics?.map(({ name }) => name) ?? []
  }

  /** Ends the first wait if it succeeds. The brokers may create a missing topic. */
  async openTopic({ checksName }: { checksName: boolean }): Promise<ProducerTopic> {
    const { topic } = this
    const { maxBlockMs } = this.#producer.settings
    const open = () =>
      this.#isLimited
        ? this.#retryIfSuspended(() =>
            this.#producer.topic(topic, Math.min(maxBlockMs + this.#distanceMs, this.timeoutMs)),
          )
        : this.#producer.topic(topic, maxBlockMs)
    const isMissing = isForPerson(this.#user.machine) && (await this.findTopic()) === null
    if (isMissing && checksName) await this.tryCreation()
    const meant = isMissing ? findNearMiss(topic, await this.listTopicNames()) : null
    const opened = await (isMissing ? openMissingTopic(topic, this.#user, { meant }, open) : open())
    this.#isLimited = false
    return opened
  }
}
