/**
 * Warnings about configurations that were set while the cluster ran and have no effect. The
 * controller accepts them, as Kafka's does, and they are stored and shown.
 */
import type { MetadataDelta } from '../../metadata/delta.ts'
import { configsOf, type MetadataImage } from '../../metadata/image.ts'
import { clientMetricsConfigs } from '../../protocol/configs/client-metrics.ts'
import { brokerConfig } from '../../protocol/configs/effective.ts'
import { groupConfigs } from '../../protocol/configs/group.ts'
import { resourceTypes } from '../../protocol/configs/resource-types.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { own } from '../../protocol/configs.ts'
import type { Logger } from '../logger.ts'
import { hasNoEffect, supportOfName } from './check-properties.ts'
import { type Support, supportOf } from './supported-configs.ts'

const kinds = ['broker', 'topic', 'group', 'clientMetrics'] as const
type Kind = (typeof kinds)[number]

const tables = { topic: topicConfigs, group: groupConfigs, clientMetrics: clientMetricsConfigs }

/** Whether the broker supports a configuration, by the kind of its resource. */
export const supportFor: { readonly [K in Kind]: (name: string) => Support | null } = {
  broker: supportOfName,
  topic: (name) => supportOf('topic', name),
  group: (name) => supportOf('group', name),
  clientMetrics: () => ({ fate: 'unused', why: 'clients are not asked for metrics' }),
}

export class ConfigWarnings {
  readonly #logger: Logger
  readonly #brokerId: number
  /** The last warning for each resource, so that it is not repeated after other changes. */
  readonly #warned = new Map<string, string>()

  constructor({ logger, brokerId }: { logger: Logger; brokerId: number }) {
    this.#logger = logger
    this.#brokerId = brokerId
  }

  /** Called at the start, and when a snapshot has replaced the metadata. */
  checkAll(image: MetadataImage): void {
    for (const kind of kinds) {
      for (const name of image.configs.get(resourceTypes[kind])?.keys() ?? []) {
        this.#check(image, kind, name)
      }
    }
  }

  check(image: MetadataImage, delta: MetadataDelta): void {
    for (const kind of kinds) {
      for (const name of delta.configs.get(resourceTypes[kind]) ?? []) {
        this.#check(image, kind, name)
      }
    }
  }

  #check(image: MetadataImage, kind: Kind, name: string): void {
    // Each broker warns about its own configurations and about those for all brokers.
    if (kind === 'broker' && name !== '' && name !== String(this.#brokerId)) return
    const reasons = [...configsOf(image, kind, name)].flatMap(([config, text]) => {
      const support = supportFor[kind](config)
      if (support === null || support.fate === 'obeyed') return []
      const declared = kind === 'broker' ? brokerConfig(config) : own(tables[kind], config)
      return hasNoEffect(declared, text) ? [] : [`${config} (${support.why})`]
    })
    const resource = `${kind} ${name === '' ? 'default' : name}`
    this.#warn(
      resource,
      reasons.length === 0 ? '' : `${resource}: ignored configs: ${reasons.join(', ')}`,
    )
  }

  #warn(resource: string, text: string): void {
    if (text === '') this.#warned.delete(resource)
    else if (this.#warned.get(resource) !== text) {
      this.#warned.set(resource, text)
      this.#logger.warn({}, text)
    }
  }
}
