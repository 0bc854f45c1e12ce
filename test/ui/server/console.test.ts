import { expect, test } from 'vitest'
import type { Focus } from '../../../src/inspect/types.ts'
import { accessCalls } from '../../../src/ui/server/access-calls.ts'
import { clusterCalls } from '../../../src/ui/server/cluster-calls.ts'
import { Permission } from '../../../src/ui/server/console.ts'
import { groupCalls } from '../../../src/ui/server/group-calls.ts'
import { messageCalls } from '../../../src/ui/server/message-calls.ts'
import { schemaCalls } from '../../../src/ui/server/schema-calls.ts'
import { Updates } from '../../../src/ui/server/updates.ts'
import { whyCalls } from '../../../src/ui/server/why-calls.ts'
import { sampleViews } from '../../support/sample-views.ts'

test.each([
  ['the local cluster', { isLocal: true, isReadOnly: false }, 'changed', 'changed'],
  ['another cluster', { isLocal: false, isReadOnly: false }, /locked/, 'changed'],
  ['a read-only console', { isLocal: true, isReadOnly: true }, /--read-only/, /--read-only/],
])('%s can be changed as far as allowed', (_, given, before, after) => {
  const permission = new Permission(given)
  const expectChange = (expected: string | RegExp) =>
    expected === 'changed'
      ? expect(() => permission.ensureMayChange()).not.toThrow()
      : expect(() => permission.ensureMayChange()).toThrow(expected)
  expectChange(before)
  permission.unlock()
  expectChange(after)
})

test('a read-only console only runs calls that change nothing', () => {
  const nothing = {} as never
  const table = {
    ...clusterCalls(nothing),
    ...groupCalls(nothing),
    ...messageCalls(nothing, nothing, nothing),
    ...schemaCalls(nothing, ''),
    ...accessCalls(nothing, null),
    ...whyCalls(nothing, nothing),
  }
  const allowed = Object.entries(table).flatMap(([name, call]) => ('isChange' in call ? [] : name))
  expect(allowed.sort()).toEqual([
    'chooseGivenUp',
    'deadLetterTopic',
    ...[
      'explainNoMatch',
      'fields',
      'focus',
      'formats',
      'lanes',
      'messages',
      'passages',
      'previewGroup',
      'previewRecords',
      'previewReset',
    ],
    'previewSendBack',
    ...[
      'record',
      'recordLines',
      'registry',
      'rules',
      'schema',
      'settings',
      'subjects',
      'summaries',
    ],
    ...['timeline', 'topicSchemas', 'trySchema', 'users', 'watch', 'why'],
  ])
})

test('an update has only what has changed since the last one', () => {
  const watched = sampleViews({ topics: [{ name: 'orders', partitions: 2 }], groups: ['billing'] })
  const updates = new Updates(watched)
  const first = updates.next({ topic: 'orders' }, 'full')
  expect(first.topics.set.map(({ name }) => name)).toEqual(['orders'])
  expect(first.places).toHaveLength(2)
  expect(first.topic?.name).toBe('orders')
  const second = updates.next({ topic: 'orders' }, 'full')
  expect(second.topics).toEqual({ set: [], gone: [] })
  expect(second).not.toHaveProperty('places')
  expect(second).not.toHaveProperty('topic')
  expect(updates.next({}, 'full').topic).toBeNull()
})

test('an update has the rates of the topics on the screen only', () => {
  const topics = [
    { name: 'orders', partitions: 1 },
    { name: 'payments', partitions: 1 },
  ]
  const updates = new Updates(sampleViews({ topics }))
  const lengths = (focus: Focus) =>
    updates.next(focus, 'full').topics.set.map(({ name, rates }) => [name, rates.length])
  expect(lengths({ topics: ['orders'] })).toEqual([
    ['orders', 60],
    ['payments', 0],
  ])
  expect(lengths({ topics: ['orders', 'payments'] })).toEqual([['payments', 60]])
  expect(lengths({ topics: ['orders', 'payments'] })).toEqual([])
})

test('an update has no list of partitions if there are very many', () => {
  const watched = sampleViews({ topics: [{ name: 'orders', partitions: 10_000 }] })
  expect(new Updates(watched).next({}, 'full').places).toBeNull()
})
