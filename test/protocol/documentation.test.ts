import { expect, test } from 'vitest'
import { clientMetricsConfigs } from '../../src/protocol/configs/client-metrics.ts'
import { documentationOf } from '../../src/protocol/configs/documentation.ts'
import { groupConfigs } from '../../src/protocol/configs/group.ts'
import { topicConfigs } from '../../src/protocol/configs/topic.ts'
import type { Configs } from '../../src/protocol/configs.ts'

const tables: readonly (readonly ['topic' | 'group' | 'clientMetrics', Configs])[] = [
  ['topic', topicConfigs],
  ['group', groupConfigs],
  ['clientMetrics', clientMetricsConfigs],
]

test.each(tables)('every %s configuration has a description', (type, configs) => {
  const shown = Object.values(configs).filter(({ internal }) => internal !== true)
  const without = shown.filter(({ name }) => !/^[A-Z].+\.$/.test(documentationOf(type, name) ?? ''))
  expect(without.map(({ name }) => name)).toEqual([])
})

test('the description of a topic default names the topic configuration', () => {
  expect(documentationOf('broker', 'log.retention.hours')).toBe(
    'Default retention.ms for topics. How long to retain records before their segment can be deleted. -1 means no limit.',
  )
})

test('the description of a group limit names the group configuration', () => {
  expect(documentationOf('broker', 'group.consumer.max.session.timeout.ms')).toBe(
    'Maximum value that a group may set for consumer.session.timeout.ms.',
  )
})

test.each([
  ['broker', 'no.such.config'],
  ['topic', 'log.retention.ms'],
  ['topic', 'constructor'],
] as const)('there is no description of the %s configuration %s', (type, name) => {
  expect(documentationOf(type, name)).toBeNull()
})
