/** Chooses the configurations for the copy of a topic. */
import type { ConfigEntry } from '../../client/admin/configs.ts'
import { topicConfigs } from '../../protocol/configs/topic.ts'
import { type Config, type ConfigValue, parseConfig } from '../../protocol/configs.ts'

/** Configurations that are not copied, and the reason for each. */
const unsuitable: { readonly [name: string]: string } = {
  'leader.replication.throttled.replicas': 'refers to source brokers',
  'follower.replication.throttled.replicas': 'refers to source brokers',
  'remote.storage.enable': 'requires tiered storage',
  'remote.log.copy.disable': 'requires tiered storage',
  'remote.log.delete.on.disable': 'requires tiered storage',
  'local.retention.ms': 'requires tiered storage',
  'local.retention.bytes': 'requires tiered storage',
  'message.timestamp.before.max.ms': 'would reject old records',
}

export const unknownText = 'is not supported by the target'

export type CopiedSettings = {
  readonly configs: Readonly<Record<string, string>>
  /** The configurations that were not copied, and the reasons. */
  readonly omitted: readonly { readonly name: string; readonly why: string }[]
}

/**
 * Selects the configs that are set on the topic, and the source's broker defaults that differ from
 * Kafka's. `replicas` is the replication factor of the copy.
 */
export function settingsForCopy(
  entries: readonly ConfigEntry[],
  { replicas }: { replicas: number },
): CopiedSettings {
  const configs: Record<string, string> = {}
  const omitted: { name: string; why: string }[] = []
  for (const { name, value, source } of entries) {
    if (source === 'DEFAULT_CONFIG' || value === null) continue
    if (source !== 'DYNAMIC_TOPIC_CONFIG' && isDefault(name, value)) continue
    const why = Object.hasOwn(topicConfigs, name)
      ? whyUnsuitable(name, value, replicas)
      : unknownText
    if (why === null) configs[name] = value
    // Only report configurations that somebody has set on the topic. Another distribution of Kafka
    // may set others for all topics.
    else if (source === 'DYNAMIC_TOPIC_CONFIG') omitted.push({ name, why })
  }
  return { configs, omitted }
}

function whyUnsuitable(name: string, value: string, replicas: number): string | null {
  if (name === 'min.insync.replicas' && Number(value) > replicas) {
    return `is ${value}, and the copy has ${replicas === 1 ? '1 replica' : `${replicas} replicas`}`
  }
  if (name === 'message.timestamp.type' && value === 'LogAppendTime') {
    return 'would overwrite record timestamps'
  }
  return unsuitable[name] ?? null
}

function isDefault(name: string, text: string): boolean {
  if (!Object.hasOwn(topicConfigs, name)) return false
  const config = topicConfigs[name as keyof typeof topicConfigs] as Config
  const parsed = parseConfig<ConfigValue>(config, text)
  return parsed.ok && String(parsed.value) === String(config.default)
}
