/** A suggested config means what the user meant, on a topic, a group and a broker. */
import { expect, test } from 'vitest'
import { readDuration } from '../../../src/base/duration.ts'
import { editDistance } from '../../../src/base/nearest.ts'
import {
  describeUnknownConfig,
  resemblesAccessConfig,
} from '../../../src/broker/configs/misspelt-configs.ts'
import { supportOf } from '../../../src/broker/configs/supported-configs.ts'
import { unknownConfigHint } from '../../../src/cli/connect/settings/unknown-config.ts'
import { formatConfigValue } from '../../../src/cli/output/config-value.ts'
import { findMeantEntry } from '../../../src/operations/apply/topic-file.ts'
import { brokerConfigs } from '../../../src/protocol/configs/broker.ts'
import { consumerConfigs } from '../../../src/protocol/configs/consumer.ts'
import { groupConfigs } from '../../../src/protocol/configs/group.ts'
import { producerConfigs } from '../../../src/protocol/configs/producer.ts'
import { topicConfigs } from '../../../src/protocol/configs/topic.ts'

const places = ['topic', 'group', 'broker'] as const
type Place = (typeof places)[number]

function suggest(place: Place, pair: string): string | null {
  const [name = '', value = '1'] = pair.split('=')
  const text =
    place === 'broker'
      ? describeUnknownConfig(name, value)
      : unknownConfigHint(`Unknown ${place} config name: ${name}`, {
          argv: ['--config', pair],
          verb: 'topics',
        })
  return /did you mean (.*)\?$/i.exec(text ?? '')?.[1] ?? null
}

test.each<[Place, string, string | null]>([
  // Typos
  ['topic', 'retention.m', 'retention.ms'],
  ['topic', 'retention-ms', 'retention.ms'],
  ['topic', 'retentionMs', 'retention.ms'],
  ['topic', 'retension.ms', 'retention.ms'],
  ['topic', 'min.insync.replica', 'min.insync.replicas'],
  ['topic', 'min.in.sync.replicas', 'min.insync.replicas'],
  ['topic', 'compression.codec', 'compression.type'],
  ['topic', 'local.retention.m', 'local.retention.ms'],
  ['topic', 'nonsense', null],
  ['broker', 'num.prtitions', 'num.partitions'],
  ['broker', 'log.retention.hous=24', 'log.retention.hours'],
  ['broker', 'KAFKA_LOG_RETENTION_HOURS=24', 'log.retention.hours'],
  // Names from another place
  ['topic', 'log.retention.ms', 'retention.ms'],
  ['topic', 'log.retention.bytes', 'retention.bytes'],
  ['topic', 'log.cleanup.policy', 'cleanup.policy'],
  ['topic', 'log.segment.bytes', 'segment.bytes'],
  ['topic', 'message.max.bytes', 'max.message.bytes'],
  ['topic', 'topic.retention.ms', 'retention.ms'],
  ['topic', 'log.local.retention.ms', null],
  ['group', 'group.consumer.session.timeout.ms', 'consumer.session.timeout.ms'],
  ['broker', 'retention.ms', 'log.retention.ms'],
  ['broker', 'retention.bytes', 'log.retention.bytes'],
  ['broker', 'segment.bytes', 'log.segment.bytes'],
  ['broker', 'segment.ms', 'log.roll.ms'],
  ['broker', 'max.message.bytes', 'message.max.bytes'],
  // Units
  ['topic', 'retention.days=30', 'retention.ms=30d'],
  ['topic', 'retention.days=0.5', 'retention.ms=0.5d'],
  ['topic', 'retention.days=30d', 'retention.ms=30d'],
  ['topic', 'retention.minutes=90', 'retention.ms=90m'],
  ['topic', 'log.retention.hours=168', 'retention.ms=168h'],
  ['topic', 'log.retention.hous=168', 'retention.ms=168h'],
  ['topic', 'log.retention.hours=-1', 'retention.ms=-1'],
  ['topic', 'segment.mb=100', 'segment.bytes=104857600'],
  ['group', 'consumer.session.timeout.seconds=50', 'consumer.session.timeout.ms=50s'],
  ['broker', 'log.retention.days=30', 'log.retention.ms=2592000000'],
  ['broker', 'retention.hours=24', 'log.retention.hours'],
  ['broker', 'offsets.retention.days=7', 'offsets.retention.minutes=10080'],
  // Doubts
  ['topic', 'retention.days=many', null],
  ['topic', 'retention.months=1', null],
  ['topic', 'retention.time=30', null],
  ['topic', 'segment.kb=1', null],
  ['topic', 'message.retention.ms', null],
  ['topic', 'default.retention.ms', null],
  ['group', 'group.initial.rebalance.delay.ms', null],
  ['broker', 'offsets.retention.ms=1000', null],
  ['broker', 'fetch.min.bytes', null],
  ['broker', 'delegation.token.min.lifetime.ms', null],
  ['broker', 'log.cleaner.io.max.bytes.per.minute', null],
])('on a %s, %s leads to %s', (place, pair, meant) => {
  expect(suggest(place, pair)).toBe(meant)
})

test("a hint of Kafka's tool reads the value from a list, and says nothing about another unit without it", () => {
  const error = 'Unknown topic config name: retention.days'
  expect(unknownConfigHint(error, { argv: ['--add-config=a=[1,2],retention.days=2'] })).toBe(
    'Did you mean retention.ms=172800000?',
  )
  expect(unknownConfigHint(error, { argv: ['--add-config-file', 'f'] })).toBeNull()
  expect(unknownConfigHint('The topic is gone', { argv: [] })).toBeNull()
  expect(unknownConfigHint('Unknown topic config name: message.format.version', { argv: [] })).toBe(
    'Kafka 4 no longer needs it, so remove it',
  )
})

test('a topic file gets the converted value in its own syntax', () => {
  expect(findMeantEntry('retention.days', '30')).toBe('retention.ms: 30d')
  expect(findMeantEntry('retention.ms', 'many')).toBeNull()
})

const units: Record<string, readonly [dimension: string, size: number]> = {
  ms: ['time', 1],
  millis: ['time', 1],
  secs: ['time', 1000],
  seconds: ['time', 1000],
  minutes: ['time', 60_000],
  hours: ['time', 3_600_000],
  days: ['time', 86_400_000],
  bytes: ['size', 1],
  kb: ['size', 2 ** 10],
  mb: ['size', 2 ** 20],
  gb: ['size', 2 ** 30],
}
const findUnit = (name: string) => units[name.split('.').at(-1)!]

test.each(places)(
  'no name with any unit leads a %s to another amount or an ignored config',
  (place) => {
    const known = [
      topicConfigs,
      groupConfigs,
      brokerConfigs,
      producerConfigs,
      consumerConfigs,
    ].flatMap((table) => Object.keys(table))
    const stems = known.filter(findUnit).map((name) => name.replace(/\w+$/, ''))
    const typed = new Set([
      ...known,
      ...stems.flatMap((stem) => Object.keys(units).map((unit) => stem + unit)),
    ])
    const wrong: string[] = []
    let count = 0
    for (const name of typed) {
      const meant = supportOf(place, name) === null ? suggest(place, `${name}=2`) : null
      if (meant === null) continue
      count++
      const [config = '', value = '2'] = meant.split('=')
      const [from, to] = [findUnit(name), findUnit(config)]
      const isSameAmount =
        2 * (from?.[1] ?? 1) === (readDuration(value) ?? Number(value)) * (to?.[1] ?? 1)
      const isObeyed =
        supportOf(place, config)?.fate === 'obeyed' || editDistance(name, config) <= 2
      const isOpposite = /\bmin\b/.test(name) && /\bmax\b/.test(config) && !/\bmax\b/.test(name)
      if (from?.[0] !== to?.[0] || !isSameAmount || !isObeyed || isOpposite)
        wrong.push(`${name}=2: ${meant}`)
    }
    expect(wrong).toEqual([])
    expect(count).toBeGreaterThan(50)
  },
)

test.each(['client.auth', 'sll.client.auth'])('%s stops a broker’s start, with a hint', (name) => {
  expect(resemblesAccessConfig(name)).toBe(true)
  expect(suggest('broker', name)).toBe('ssl.client.auth')
})

test('a time below a second is confirmed with its unit', () => {
  const values = ['30', '0', '-1'].map((value) => formatConfigValue('retention.ms', value))
  expect(values).toEqual(['30 (30ms)', '0', '-1'])
})
