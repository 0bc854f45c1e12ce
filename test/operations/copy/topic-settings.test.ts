import { expect, test } from 'vitest'
import type { ConfigEntry, ConfigSource } from '../../../src/client/admin/configs.ts'
import { toEffective } from '../../../src/operations/copy/topic-configs.ts'
import { settingsForCopy } from '../../../src/operations/copy/topic-settings.ts'

const own = 'DYNAMIC_TOPIC_CONFIG'

test.each([
  ['cleanup.policy', 'compact', own, true, 'a configuration of the topic'],
  ['retention.ms', '86400000', 'STATIC_BROKER_CONFIG', true, 'a default of these brokers'],
  ['retention.ms', '604800000', 'STATIC_BROKER_CONFIG', false, "Kafka's default"],
  ['segment.bytes', '1', 'DEFAULT_CONFIG', false, 'a default of that release'],
  ['min.insync.replicas', '2', own, false, 'more replicas than there are brokers here'],
  ['min.insync.replicas', '1', own, true, 'as many replicas as there are brokers here'],
  ['message.timestamp.type', 'CreateTime', own, true, 'it keeps record timestamps'],
  ['confluent.tier.enable', 'true', 'STATIC_BROKER_CONFIG', false, 'nobody chose it for the topic'],
  ['retention.ms', null, 'STATIC_BROKER_CONFIG', false, 'the broker hides the value'],
  ['message.timestamp.type', 'LogAppendTime', own, false, 'it would overwrite record timestamps'],
  ['message.timestamp.before.max.ms', '1000', own, false, 'it would reject old records'],
  ['confluent.tier.enable', 'true', own, false, 'another distribution has it'],
] as [string, string | null, ConfigSource, boolean, string][])(
  '%s=%s (%s) is copied: %s (%s)',
  (name, value, source, isCopied) => {
    const { configs, omitted } = settingsForCopy([entry(name, value, source)], { replicas: 1 })
    expect(configs).toEqual(isCopied ? { [name]: value } : {})
    const isReported = !isCopied && source === own
    expect(omitted.map((each) => each.name)).toEqual(isReported ? [name] : [])
  },
)

test.each([
  [1, 'is 3, and the copy has 1 replica'],
  [2, 'is 3, and the copy has 2 replicas'],
])('a copy with replication factor %i says why it omits min.insync.replicas', (replicas, why) => {
  const name = 'min.insync.replicas'
  expect(settingsForCopy([entry(name, '3', own)], { replicas }).omitted).toEqual([{ name, why }])
})

test('a hidden value is neither copied nor compared', () => {
  const entries = [entry('retention.ms', null, own), entry('segment.ms', '1', own)]
  expect(settingsForCopy(entries, { replicas: 1 }).configs).toEqual({ 'segment.ms': '1' })
  expect([...toEffective(entries)]).toEqual([['segment.ms', '1']])
})

function entry(name: string, value: string | null, source: ConfigSource): ConfigEntry {
  const rest = { readOnly: false, sensitive: false, synonyms: [], documentation: null }
  return { name, value, source, ...rest }
}
