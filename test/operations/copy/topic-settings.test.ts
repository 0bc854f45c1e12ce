import { expect, test } from 'vitest'
import type { ConfigEntry, ConfigSource } from '../../../src/client/admin/configs.ts'
import { settingsForCopy } from '../../../src/operations/copy/topic-settings.ts'

const own = 'DYNAMIC_TOPIC_CONFIG'

test.each([
  ['cleanup.policy', 'compact', own, true, 'a configuration of the topic'],
  ['retention.ms', '86400000', 'STATIC_BROKER_CONFIG', true, 'a default of these brokers'],
  ['retention.ms', '604800000', 'STATIC_BROKER_CONFIG', false, "Kafka's default"],
  ['segment.bytes', '1', 'DEFAULT_CONFIG', false, 'a default of that release'],
  ['min.insync.replicas', '2', own, false, 'more replicas than there are brokers here'],
  ['message.timestamp.type', 'LogAppendTime', own, false, 'it would overwrite record timestamps'],
  ['message.timestamp.before.max.ms', '1000', own, false, 'it would reject old records'],
  ['confluent.tier.enable', 'true', own, false, 'another distribution has it'],
] as [string, string, ConfigSource, boolean, string][])(
  '%s=%s (%s) is copied: %s (%s)',
  (name, value, source, isCopied) => {
    const { configs, omitted } = settingsForCopy([entry(name, value, source)], { replicas: 1 })
    expect(configs).toEqual(isCopied ? { [name]: value } : {})
    const isReported = !isCopied && source === own
    expect(omitted.map((each) => each.name)).toEqual(isReported ? [name] : [])
  },
)

function entry(name: string, value: string, source: ConfigSource): ConfigEntry {
  const rest = { readOnly: false, sensitive: false, synonyms: [], documentation: null }
  return { name, value, source, ...rest }
}
