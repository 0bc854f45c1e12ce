/**
 * The current configurations of this broker, its topics and groups: the properties file together
 * with the dynamic configurations in the metadata.
 */

import { type LogConfig, logConfig } from '../../log/log-config.ts'
import { configsOf, elrEnabled, type MetadataImage } from '../../metadata/image.ts'
import { BrokerConfigs, type Effective, type Properties } from '../../protocol/configs/effective.ts'
import type { groupConfigs } from '../../protocol/configs/group.ts'
import type { topicConfigs } from '../../protocol/configs/topic.ts'
import { schemaTopicName } from '../../protocol/names.ts'
import type { RemoteAccess } from './remote-access.ts'

type TopicSettings = Effective<typeof topicConfigs>

export class Settings {
  readonly #brokerId: number
  readonly #fixed: Properties
  readonly #image: () => MetadataImage
  #broker: BrokerConfigs
  #remote: RemoteAccess | null = null
  readonly #topics = new Map<string, TopicSettings>()
  /** For all topics without configurations of their own. */
  #unchangedTopic: TopicSettings
  readonly #logs = new WeakMap<TopicSettings, LogConfig>()

  constructor(options: { brokerId: number; fixed: Properties; image: () => MetadataImage }) {
    this.#brokerId = options.brokerId
    this.#fixed = options.fixed
    this.#image = options.image
    this.#broker = new BrokerConfigs({ fixed: options.fixed })
    this.#unchangedTopic = this.#broker.topic()
  }

  get broker(): BrokerConfigs {
    return this.#broker
  }

  /** Null: this broker has no listeners for nodes outside of its local cluster. */
  get remote(): RemoteAccess | null {
    return this.#remote
  }

  set remote(remote: RemoteAccess | null) {
    this.#remote = remote
    this.refresh()
  }

  get: BrokerConfigs['get'] = (name) => this.#broker.get(name)

  /** Called when dynamic configurations of brokers have changed. */
  refresh(): void {
    const image = this.#image()
    const added = this.#remote?.configs
    this.#broker = new BrokerConfigs({
      fixed: added === undefined ? this.#fixed : new Map([...this.#fixed, ...added]),
      clusterDefault: configsOf(image, 'broker', ''),
      broker: configsOf(image, 'broker', String(this.#brokerId)),
    })
    this.#unchangedTopic = this.#broker.topic()
    this.#topics.clear()
  }

  topicChanged(name: string): void {
    this.#topics.delete(name)
  }

  topic(name: string): TopicSettings {
    const overrides = configsOf(this.#image(), 'topic', name)
    if (overrides.size === 0) return this.#unchangedTopic
    let known = this.#topics.get(name)
    if (known === undefined) {
      known = this.#broker.topic(overrides)
      this.#topics.set(name, known)
    }
    return known
  }

  group(id: string): Effective<typeof groupConfigs> {
    return this.#broker.group(configsOf(this.#image(), 'group', id))
  }

  log(topic: string): LogConfig {
    const effective = this.topic(topic)
    let known = this.#logs.get(effective)
    if (known === undefined) {
      known = logConfig((name) => effective.get(name))
      this.#logs.set(effective, known)
    }
    // A record must not outlive its schema, whose ID the registry would give to another. A topic
    // config wouldn't ensure that, because a rollback or `apply` can remove it.
    return topic === schemaTopicName ? { ...known, flushMessages: 1 } : known
  }

  /**
   * With eligible leader replicas, only the configuration of the topic or the whole cluster counts,
   * and not that of a single broker (KIP-966).
   */
  minInSyncReplicas(topic: string): number {
    const image = this.#image()
    if (!elrEnabled(image)) return this.topic(topic).get('min.insync.replicas')
    const text =
      configsOf(image, 'topic', topic).get('min.insync.replicas') ??
      configsOf(image, 'broker', '').get('min.insync.replicas')
    return text === undefined ? 1 : Number(text)
  }

  cleanupPolicies(topic: string): readonly string[] {
    return this.topic(topic).get('cleanup.policy')
  }
}
