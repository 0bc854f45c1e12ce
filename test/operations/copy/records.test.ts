import { expect } from 'vitest'
import { journalTopic } from '../../../src/operations/journal-topic.ts'
import type { TestCluster } from '../simulated-clusters.ts'
import { afterPlan, copyTest } from './copy-test.ts'

copyTest(
  "each committed record arrives once, however often and whichever way it's copied",
  async ({ source, target, copy }) => {
    await source.create('t', {}, 2)
    await source.write('t', [
      { key: 'k', value: 'a', headers: { h: 1 } },
      { value: null, partition: 1 },
    ])
    await (await source.begin('t', { value: 'aborted' }))('abort')
    await source.write('t', ['b'])
    expect(await copy()).toBe(true)
    expect(await copy({ yes: false })).toBe(true)
    await target.write('t', ['c'])
    expect(await copy({ source: target, target: source })).toBe(true)
    await source.write('t', ['d'])
    expect(await copy()).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b', 'c', 'd'])
    for (const partition of [0, 1]) {
      expect(await target.read('t', partition)).toEqual(await source.read('t', partition))
    }
  },
)

copyTest(
  'nothing changes without confirmation, or if both sides are the same',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    expect(await copy({ dryRun: true })).toBe(true)
    expect(await copy({ confirm: async () => false })).toBe(true)
    await expect(copy({ yes: false })).rejects.toThrow('requires confirmation')
    await expect(copy({ one: { topic: 'absent', name: 't' } })).rejects.toThrow(
      'in old, there is no topic absent',
    )
    await expect(copy({ target: source })).rejects.toThrow('into itself')
    await expect(copy({ target: source, one: null })).rejects.toThrow('the same cluster')
    await expect(copy({ source: target, one: null })).rejects.toThrow('the same cluster')
    expect([target.has('t'), target.has(journalTopic)]).toEqual([false, false])
    expect(
      await copy({ target: source, one: { topic: 't', name: 'u' }, isSample: true, yes: false }),
    ).toBe(true)
    expect(await source.readValues('u')).toEqual(['a'])
  },
)

copyTest(
  'slices of compressed batches add up to the whole topic',
  async ({ source, target, copy }) => {
    const start = source.clock.now() - 100
    const records = [...'abcdefghi'].map((key, index) => ({
      key,
      value: key.repeat(9000),
      timestamp: start + index,
    }))
    for (const first of [0, 3, 6]) {
      await source.write('t', records.slice(first, first + 3), {
        compression: 'snappy',
        batchSize: 100_000,
      })
    }
    expect(await copy({ slice: { from: start + 1, to: start + 7 } })).toBe(true)
    expect(await copy({ slice: { last: 1 } })).toBe(true)
    expect(await copy({ slice: { from: start + 50 } })).toBe(true)
    expect(await copy()).toBe(true)
    expect(await target.read('t')).toMatchObject(
      [1, 2, 3, 4, 5, 6, 8, 0, 7].map((index) => records[index]),
    )
  },
)

copyTest(
  'a slow copy of many records and partitions keeps their order',
  async ({ simulation, source, target, copy }) => {
    const values = Array.from({ length: 5000 }, (_, index) => `${index % 997}`)
    await source.create('t', {}, 18)
    await source.write('t', [
      ...values,
      ...Array.from({ length: 17 }, (_, index) => ({ value: 'v', partition: index + 1 })),
    ])
    expect(
      await copy(
        afterPlan(async () => {
          simulation.net.slowMs = 300
        }),
      ),
    ).toBe(true)
    simulation.net.slowMs = 0
    expect(await target.readValues('t')).toEqual(values)
    expect(await target.readValues('t', 17)).toEqual(['v'])
    expect(await copy()).toBe(true)
  },
)

copyTest(
  'an open transaction leaves the copy incomplete until it has ended',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    const end = await source.begin('t', { value: 'b' })
    expect(await copy()).toBe(false)
    expect(await copy({ yes: false })).toBe(false)
    expect(await copy({ dryRun: true })).toBe(true)
    expect(await copy({ ...afterPlan(() => end('commit')), keep: true })).toBe(false)
    const endNext = await source.begin('t', { value: 'c' })
    expect(await copy(afterPlan(() => endNext('abort')))).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  },
)

copyTest('records that either side deletes are reported', async ({ source, target, copy }) => {
  await source.write('t', ['a', 'b', 'c'])
  expect(await copy(afterPlan(() => source.truncate('t', 1n)))).toBe(false)
  await source.write('t', ['d'])
  expect(await copy()).toBe(true)
  expect(await target.readValues('t')).toEqual(['b', 'c', 'd'])
  await target.truncate('t', 1n)
  expect(await copy()).toBe(false)
  await source.write('t', ['e'])
  expect(await copy(afterPlan(() => source.truncate('t', 5n)))).toBe(false)
  expect(await copy({ slice: { last: 1 } })).toBe(true)
  expect(await copy({ slice: { from: 0 } })).toBe(true)
  expect(await copy({ source: target, target: source })).toBe(true)
  expect(await source.readValues('t')).toEqual([])
})

copyTest(
  'an interrupted copy starts no other topic or group, and the next one resumes',
  async ({ source, target, copy }) => {
    await source.write('s', ['a'])
    await source.write('t', ['b'])
    await source.commit('g', 't', 1n)
    expect(await copy({ one: null, interruption: { isRequested: true, wake() {} } })).toBe(false)
    expect(await target.readValues('t')).toEqual([])
    expect(await target.readCommits('g')).toEqual([])
    expect(await copy({ one: null, transactions: false })).toBe(true)
    expect(await target.readValues('t')).toEqual(['b'])
  },
)

copyTest(
  'a copy that another one overtakes duplicates nothing',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    expect(await copy(afterPlan(copy))).toBe(true)
    await source.write('t', ['b'])
    target.before('EndTxn', copy)
    await expect(copy()).rejects.toThrow('another copy took over')
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  },
)

copyTest(
  'a copy waits for an open transaction in the journal, but not forever',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    expect(await copy()).toBe(true)
    await source.write('t', ['b'])
    const end = await target.begin(journalTopic, { value: 'unfinished' })
    await expect(copy()).rejects.toThrow('is still open')
    target.clock.schedule(1000, () => end('abort'))
    expect(await copy()).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  },
)

for (const [damage, cause, error] of [
  ['its first step', (side) => side.truncate(journalTopic, 2n), 'has lost records'],
  ['all steps', (side) => side.truncate(journalTopic, 4n), 'has lost records'],
  ['its topic', (side) => side.delete(journalTopic), 'has no record of it'],
] satisfies [string, (side: TestCluster) => Promise<void>, string][]) {
  copyTest(
    `a journal that has lost ${damage} requires --again`,
    async ({ source, target, copy }) => {
      for (const value of ['a', 'b']) {
        await source.write('t', [value])
        expect(await copy({ isSample: true })).toBe(true)
      }
      await cause(target)
      await expect(copy()).rejects.toThrow(error)
      expect(await copy({ again: true })).toBe(true)
      expect(await copy()).toBe(true)
      expect(await target.readValues('t')).toEqual(['a', 'b', 'a', 'b'])
      await target.create('unused')
      expect(await copy({ one: { topic: 't', name: 'unused' }, dryRun: true })).toBe(true)
    },
  )
}

copyTest(
  'a journal with a missing or unreadable step stops the copy',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    expect(await copy()).toBe(true)
    const [step] = await target.read(journalTopic)
    const value = JSON.stringify({ ...JSON.parse(step!.value!), sequence: 2 })
    await target.write(journalTopic, [{ ...step, value }])
    await expect(copy()).rejects.toThrow('has lost records')
    await target.write(journalTopic, [{ value: null }])
    await expect(copy()).rejects.toThrow('not written by this release')
  },
)

copyTest(
  'a source that was restored from a backup is refused, even after it has grown again',
  async ({ source, target, copy }) => {
    const { broker } = source
    await source.write('t', ['a'])
    const backup = broker.disk.afterKill()
    await source.write('t', ['b'])
    expect(await copy()).toBe(true)
    broker.kill()
    broker.disk = backup
    await source.start()
    await expect(copy()).rejects.toThrow('ends at offset 1')
    await source.write('t', ['x', 'y'])
    await expect(copy()).rejects.toThrow('different records from offset 1')
    await expect(copy({ source: target, target: source })).rejects.toThrow(
      'different records from offset 1',
    )
    expect(await target.readValues('t')).toEqual(['a', 'b'])
  },
)

copyTest(
  'a recreated source stops a running copy, and the next one appends its records',
  async ({ source, target, copy }) => {
    await source.write('t', ['a'])
    expect(await copy()).toBe(true)
    await source.write('t', ['b'])
    const recreate = () => source.recreate('t').then(() => source.write('t', ['x', 'y']))
    const duringCopy = afterPlan(async () => target.before('InitProducerId', recreate))
    await expect(copy(duringCopy)).rejects.toThrow('deleted and recreated')
    expect(await copy()).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', 'x', 'y'])
    const deleting = afterPlan(async () =>
      target.before('IncrementalAlterConfigs', () => source.delete('t')),
    )
    await expect(copy({ ...deleting, keep: true })).rejects.toThrow('was deleted in old')
  },
)
