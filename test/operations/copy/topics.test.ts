import { expect } from 'vitest'
import { createPartitions } from '../../../src/client/admin/topics.ts'
import { setTopicConfigs } from '../../../src/operations/copy/topic-configs.ts'
import { journalConfigs, journalTopic } from '../../../src/operations/journal-topic.ts'
import { copyTest } from './copy-test.ts'

const compact = { 'cleanup.policy': 'compact' }
const into = (name: string) => ({ one: { topic: 't', name } })

copyTest(
  "a target's shorter retention is overridden, unless it was set on the topic",
  async ({ source, target, copy }) => {
    await source.create('t', { 'segment.ms': '7200000', 'message.timestamp.type': 'LogAppendTime' })
    await source.write('t', ['a'])
    await target.create(journalTopic)
    for (const name of ['inherits', 'sample']) await target.create(name)
    await target.create('explicit', { 'retention.ms': '60000' })
    await target.create('longer', { 'retention.ms': '-1' })
    await expect(copy(into('explicit'))).rejects.toThrow('retention.ms')
    for (const [name, options, retention] of [
      ['created', {}, '604800000'],
      ['unchecked', { configCheck: false }, '3600000'],
      ['inherits', {}, '604800000'],
      ['sample', { isSample: true }, '3600000'],
      ['longer', {}, '-1'],
      ['explicit', { configCheck: false }, '60000'],
      ['explicit', { keep: true }, '-1'],
      ['explicit', { keep: true }, '-1'],
    ] as const) {
      expect(await copy({ ...into(name), ...options })).toBe(true)
      expect((await target.readConfigs(name))['retention.ms'], name).toBe(retention)
    }
    expect(await target.readConfigs(journalTopic)).toMatchObject(journalConfigs)
  },
  { target: { 'log.retention.ms': '3600000' } },
)

copyTest(
  'a target that would alter timestamps is refused only if there are records to copy',
  async ({ source, target, copy }) => {
    await target.create('t', { 'message.timestamp.type': 'LogAppendTime' })
    await target.write('t', ['a'])
    expect(await copy({ source: target, target: source })).toBe(true)
    expect(await copy({ dryRun: true })).toBe(true)
    await source.write('t', ['b'])
    await expect(copy()).rejects.toThrow('message.timestamp.type')
    await expect(copy({ slice: { last: 1 } })).rejects.toThrow('message.timestamp.type')
  },
)

copyTest(
  'records that retention would delete at once require --keep',
  async ({ source, target, copy }) => {
    await source.create('t', { 'retention.ms': '60000', 'retention.bytes': '10' })
    await source.write('t', [{ value: 'a', timestamp: source.clock.now() - 90_000 }, 'b'])
    await expect(copy()).rejects.toThrow('1 of these records is older')
    expect(await copy({ dryRun: true, isSample: true })).toBe(true)
    expect(await copy({ dryRun: true, configCheck: false })).toBe(true)
    expect(await copy({ dryRun: true, slice: { last: 1 } })).toBe(true)
    expect(await copy({ keep: true })).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  },
)

copyTest(
  "a copy warns if it would push the target's own records over retention.bytes",
  async ({ source, target, copy }) => {
    for (const side of [source, target]) await side.create('t', { 'retention.bytes': '1000' })
    await source.write('t', ['x'.repeat(500)])
    for (const size of [1, 500]) {
      await target.write('t', ['x'.repeat(size)])
      expect(await copy({ dryRun: true })).toBe(true)
    }
  },
)

copyTest(
  "partitions are added or left over only if that separates no key's records",
  async ({ source, target, copy }) => {
    await source.create('t', {}, 2)
    await source.write('t', [{ key: 'k', value: 'a' }, 'b'])
    await target.write('fewer', ['own'])
    await target.create('more', {}, 3)
    await target.create('t')
    await expect(copy(into('fewer'))).rejects.toThrow('the copy needs 2')
    await expect(copy(into('more'))).rejects.toThrow('a different partition')
    expect(await copy({ ...into('more'), dryRun: true, slice: { last: 1 } })).toBe(true)
    expect(await copy({ ...into('more'), dryRun: true, isSample: true })).toBe(true)
    expect(await copy({ isSample: true })).toBe(true)
    await createPartitions(source.cluster, new Map([['t', { count: 3 }]]))
    await source.wait()
    await source.cluster.metadata(['t'])
    await source.write('t', [{ value: 'c', partition: 2 }])
    expect(await copy()).toBe(true)
    expect(await target.readValues('t', 2)).toEqual(['c'])
  },
)

copyTest(
  'a compacted target gets neither keyless records nor older values after newer ones',
  async ({ source, target, copy }) => {
    await source.write('t', ['a', 'b', { key: 'k', value: 'c' }, { key: 'k', value: 'd' }])
    await setTopicConfigs(source, 't', { ...compact, 'delete.retention.ms': '3000' })
    await source.wait()
    await expect(copy()).rejects.toThrow('2 records without a key')
    expect(await copy({ slice: { last: 1 } })).toBe(true)
    await expect(copy({ slice: { last: 3 } })).rejects.toThrow('1 record without a key')
    await expect(copy({ slice: { last: 2 } })).rejects.toThrow('compaction would replace')
    await source.write('t', [{ key: 'k', value: 'e' }])
    expect(await copy({ slice: { last: 1 }, dryRun: true })).toBe(true)
    await source.wait(3000)
    expect(await copy({ slice: { last: 1 } })).toBe(true)
    expect(await target.readValues('t')).toEqual(['d', 'e'])
  },
)

copyTest(
  "a topic that rejects its records doesn't stop the others",
  async ({ source, target, copy }) => {
    await source.write('large', ['x'.repeat(500)])
    await source.write('t', ['a'])
    await target.create('large', { 'max.message.bytes': '200' })
    expect(await copy({ one: null, configCheck: false })).toBe(false)
    expect(await target.readValues('t')).toEqual(['a'])
  },
)
