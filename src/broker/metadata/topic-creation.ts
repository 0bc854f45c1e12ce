/**
 * Creates topics when they are first needed: those of the coordinators, the internal topics of
 * streams groups, and auto-created ones.
 */
import type { Clock } from '../../host/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { createTopics } from '../../protocol/apis/create-topics.ts'
import { code, errorName, KafkaError } from '../../protocol/errors.ts'
import type { Requester } from '../../protocol/principal.ts'
import type { Settings } from '../configs/settings.ts'
import type { SizedConfigs } from '../configs/sized-configs.ts'
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts'
import { internalTopic, type NewTopic } from './internal-topics.ts'

export interface TopicCreationOptions {
  readonly clock: Clock
  readonly settings: Settings
  readonly sizedConfigs?: SizedConfigs | undefined
  readonly image: () => MetadataImage
  readonly quorum: () => MetadataQuorum
}

const timeoutMs = 30_000
const metadataWaitMs = 1000
const failuresMax = 10_000

export class TopicCreation {
  readonly #options: TopicCreationOptions
  /** Many clients may need the same topic at once. They share one request to the controller. */
  readonly #pending = new Map<string, Promise<void>>()
  /** By topic, oldest first. `until` is on the monotonic clock. */
  readonly #failures = new Map<string, { readonly reason: string; readonly until: number }>()

  constructor(options: TopicCreationOptions) {
    this.#options = options
  }

  /** @throws {KafkaError} if the controller refuses to create the topic. */
  async ensureInternal(name: string): Promise<void> {
    const { settings, image, sizedConfigs } = this.#options
    if (image().topicsByName.has(name)) return
    const topic = internalTopic(name, settings, sizedConfigs?.(image().brokers.size))
    if (topic !== null) await this.#ensure(topic, null)
  }

  /**
   * Creates them on behalf of the client, whose quota counts. Ignores errors: the client then gets
   * the error for a missing topic.
   */
  async autoCreate(names: readonly string[], client: Requester): Promise<void> {
    const { settings } = this.#options
    // −1 leaves the choice to the controller.
    const getCount = (name: 'num.partitions' | 'default.replication.factor') =>
      settings.broker.text(name) === undefined ? -1 : settings.get(name)
    const counts = {
      numPartitions: getCount('num.partitions'),
      replicationFactor: getCount('default.replication.factor'),
      configs: [],
    }
    await Promise.allSettled(names.map((name) => this.#ensure({ name, ...counts }, client)))
  }

  /** Does not wait for the topic. Returns the reason of a failure in the last `backOffMs`. */
  start(topic: NewTopic, client: Requester, backOffMs: number): string | null {
    const { clock } = this.#options
    const failures = this.#failures
    const last = failures.get(topic.name)
    if (last !== undefined && clock.monotonic() < last.until) return last.reason
    failures.delete(topic.name)
    this.#ensure(topic, client).catch((error: Error) => {
      failures.set(topic.name, { reason: error.message, until: clock.monotonic() + backOffMs })
      if (failures.size > failuresMax) failures.delete(failures.keys().next().value!)
    })
    return null
  }

  #ensure(topic: NewTopic, client: Requester | null): Promise<void> {
    if (this.#options.image().topicsByName.has(topic.name)) return Promise.resolve()
    const known = this.#pending.get(topic.name)
    if (known !== undefined) return known
    const creation = this.#create(topic, client).finally(() => this.#pending.delete(topic.name))
    this.#pending.set(topic.name, creation)
    return creation
  }

  async #create(topic: NewTopic, client: Requester | null): Promise<void> {
    const quorum = this.#options.quorum()
    const request = {
      topics: [{ ...topic, configs: [...topic.configs], assignments: [] }],
      timeoutMs,
      validateOnly: false,
    }
    const response =
      client === null
        ? await quorum.forward(createTopics, request)
        : await quorum.forwardFrom(
            { ...client, apiVersion: createTopics.stable },
            createTopics,
            request,
          )
    const { errorCode = 0, errorMessage = null } = response.topics[0] ?? {}
    if (errorCode !== 0 && errorCode !== code('TOPIC_ALREADY_EXISTS')) {
      throw new KafkaError(errorName(errorCode), errorMessage)
    }
    // The caller needs the topic in this broker's metadata, which may lag behind the controller's.
    const isKnown = () => this.#options.image().topicsByName.has(topic.name)
    await quorum.until(isKnown, metadataWaitMs)
  }
}
