/** Copies whose source deletes records between two runs. */
import { expect, test } from 'vitest'
import { journalTopic } from '../../../src/operations/journal-topic.ts'
import { type Given, playCopies, type Scene } from './copy-test.ts'

const warning = (topic: string) =>
  `warning: the source has deleted up to 2 records of ${topic} that were not copied`

/** `a` is copied, and the source deletes `b` and `c` before the next run. */
async function leaveGap({ source, copy }: Scene, rest: string[], topic = 't'): Promise<void> {
  await source.write(topic, ['a'])
  expect(await copy({ one: { topic, name: topic } })).toBe(true)
  await source.write(topic, ['b', 'c', ...rest])
  await source.truncate(topic, 3n)
}

test.each<[string, string[], Given]>([
  ['with more records', ['d'], {}],
  ['with nothing to copy', [], {}],
  ['after a confirmation', [], { confirm: async () => true }],
  ['without transactions', [], { transactions: false }],
  ['among all topics', ['d'], { one: null }],
])('the run that finds a gap %s fails, and later ones warn', (_, rest, given) =>
  playCopies(async (scene) => {
    const { source, target, copy, output } = scene
    await leaveGap(scene, rest)
    expect(await copy(given)).toBe(false)
    expect(output.at(-1)).toBe(
      'warning: the copy in new is incomplete:\n' +
        't-0: old deleted up to 2 records (offsets 1 to 2) before they could be copied',
    )
    expect(await copy({ yes: false })).toBe(true)
    expect(output.slice(-2)).toEqual([warning('t'), 'new has the records that remain in old.'])
    await source.write('t', ['e'])
    expect(await copy()).toBe(true)
    expect(await target.readValues('t')).toEqual(['a', ...rest, 'e'])
  }),
)

test('a dry run and an unconfirmed run leave the gap to the next one', () =>
  playCopies(async (scene) => {
    const { target, copy } = scene
    await leaveGap(scene, [])
    const entries = await target.readValues(journalTopic)
    expect(await copy({ dryRun: true })).toBe(true)
    await expect(copy({ yes: false })).rejects.toThrow('requires confirmation')
    expect(await target.readValues(journalTopic)).toEqual(entries)
    expect(await copy()).toBe(false)
  }))

test('a second gap fails another run', () =>
  playCopies(async (scene) => {
    const { source, copy, output } = scene
    await leaveGap(scene, ['d'])
    expect(await copy()).toBe(false)
    await source.write('t', ['e'])
    await source.truncate('t', 5n)
    expect(await copy()).toBe(false)
    expect(output.at(-1)).toContain('old deleted up to 1 record (offset 4)')
  }))

test.each<[string, string, Given]>([
  ['in a sample', 't', { isSample: true }],
  ['with --to', 't', { slice: { to: 4e12 } }],
  ['in a topic that Kafka Streams purges', 'app-x-repartition', {}],
  ['in a named foreign-key join', 'app-x-subscription-response-topic', {}],
  ['in an unnamed one', 'app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic', {}],
])('a gap only warns %s', (_, topic, given) =>
  playCopies(async (scene) => {
    await leaveGap(scene, ['d'], topic)
    expect(await scene.copy({ one: { topic, name: topic }, ...given })).toBe(true)
    expect(scene.output).toContain(warning(topic))
  }),
)

test.each(['delete', 'compact,delete'])(
  'a source with transactions and cleanup.policy=%s may delete what was copied',
  (policy) =>
    playCopies(async ({ source, target, copy, output }) => {
      await source.create('t', { 'cleanup.policy': policy })
      await (await source.begin('t', { key: 'k', value: 'a' }))('commit')
      await (await source.begin('t', { key: 'k', value: 'aborted' }))('abort')
      expect(await copy()).toBe(true)
      await source.truncate('t', 4n)
      await source.write('t', [{ key: 'k', value: 'b' }])
      expect(await copy()).toBe(true)
      expect(output.join()).not.toContain('deleted')
      expect(await target.readValues('t')).toEqual(['a', 'b'])
    }),
)

/** Partition 0 is empty at offset 2 while partition 1 is copied. */
async function copyBesideEmpty({ source, copy }: Scene, configs = {}): Promise<void> {
  await source.create('t', configs, 2)
  await source.write('t', keyed('x', 'y'))
  await source.truncate('t', 2n)
  await source.write('t', [{ key: 'k', value: 'other', partition: 1 }])
  expect(await copy()).toBe(true)
}

const keyed = (...values: string[]) => values.map((value) => ({ key: value, value }))

test.each([
  [2n, null],
  [3n, 'up to 1 record (offset 2)'],
  [5n, 'up to 3 records (offsets 2 to 4)'],
])('a partition that was empty at offset 2 and now starts at %i has lost %s', (start, loss) =>
  playCopies(async (scene) => {
    const { source, copy, output } = scene
    await copyBesideEmpty(scene)
    await source.write('t', ['a', 'b', 'c'])
    await source.truncate('t', start)
    expect(await copy()).toBe(loss === null)
    expect(output.at(-1)).toContain(loss ?? 'has all records')
    expect(await copy()).toBe(true)
  }),
)

test('records that --from has excluded from a partition that was empty are no loss', () =>
  playCopies(async (scene) => {
    const { source, copy, output } = scene
    await copyBesideEmpty(scene)
    await source.write('t', ['a', 'b'])
    await source.wait(1000)
    const from = source.clock.now()
    await source.write('t', ['c'])
    expect(await copy({ slice: { from } })).toBe(true)
    await source.truncate('t', 4n)
    expect(await copy()).toBe(true)
    expect(output.join()).not.toContain('deleted')
  }))

test('the first records of a partition that was empty raise no warning about tombstones', () =>
  playCopies(async (scene) => {
    const { source, copy, output } = scene
    const configs = { 'cleanup.policy': 'compact,delete', 'delete.retention.ms': '1000' }
    await copyBesideEmpty(scene, configs)
    await source.wait(2000)
    await source.write('t', keyed('a'))
    expect(await copy()).toBe(true)
    expect(output.join()).not.toContain('tombstones')
  }))

test('an empty partition is noted once, and an empty topic never', () =>
  playCopies(async ({ source, target, copy }) => {
    await source.create('t', {}, 2)
    expect(await copy()).toBe(true)
    expect(target.has(journalTopic)).toBe(false)
    for (const value of ['a', 'b']) {
      await source.write('t', [value])
      expect(await copy()).toBe(true)
    }
    const steps = await target.readValues(journalTopic)
    expect(steps.filter((step) => step!.includes('"partition":1'))).toHaveLength(1)
  }))

test.each([
  ['the copy', 1n, true, null],
  ['the copy and its marker', 2n, true, null],
  ['one record of its own', 3n, true, 'up to 1 record (offset 2)'],
  ['one record of its own, and there is no marker', 2n, false, 'up to 1 record (offset 1)'],
])('the first copy back, after the target has deleted %s', (_, start, transactions, loss) =>
  playCopies(async ({ source, target, copy, output }) => {
    await source.write('t', ['a'])
    expect(await copy({ transactions })).toBe(true)
    await target.write('t', ['own', 'later'])
    await source.write('t', ['b'])
    expect(await copy({ transactions })).toBe(true)
    await target.truncate('t', start)
    expect(await copy({ source: target, target: source })).toBe(loss === null)
    expect(output.at(-1)).toContain(loss ?? 'has all records')
  }),
)

test.each([
  ['a new topic', 0, 5n, 'up to 5 records (offsets 0 to 4)'],
  ['a new topic', 0, 0n, null],
  ['a topic that had deleted 3 records', 3, 3n, null],
  ['a topic that had deleted 3 records', 3, 4n, 'up to 1 record (offset 3)'],
])(
  'a partition that was empty at the copy into %s (%i) starts at %i at the first copy back',
  (_, deleted, start, loss) =>
    playCopies(async ({ source, target, copy, output }) => {
      await source.create('t', {}, 2)
      await source.write('t', [{ value: 'a', partition: 1 }])
      if (deleted > 0) {
        await target.create('t', {}, 2)
        await target.write('t', Array(deleted).fill('old'))
        await target.truncate('t', BigInt(deleted))
      }
      expect(await copy()).toBe(true)
      await target.write('t', Array(10).fill('own'))
      await target.truncate('t', start)
      const back = { source: target, target: source }
      expect(await copy(back)).toBe(loss === null)
      expect(output.at(-1)).toContain(loss ?? 'has all records')
      expect(await copy(back)).toBe(true)
    }),
)

test("a step for an empty partition without the target's offset shows no loss to a copy back", () =>
  playCopies(async ({ source, target, copy }) => {
    for (const side of [source, target]) await side.create('t')
    await target.write('t', ['old', 'own'])
    await target.truncate('t', 1n)
    const key = [source, target]
      .map(({ clusterId, cluster }) => `${clusterId}/t/${cluster.cache.idOf('t')}`)
      .join(' ')
    const step = { partition: 0, read: [], runs: [], hasMarker: true, emptyAt: 0, sequence: 0 }
    await target.write(journalTopic, [{ key, value: JSON.stringify(step) }])
    expect(await copy({ source: target, target: source })).toBe(true)
    expect(await source.readValues('t')).toEqual(['own'])
  }))

test('the marker of a copy back may expire', () =>
  playCopies(async ({ source, target, copy, output }) => {
    await source.write('t', ['a'])
    expect(await copy()).toBe(true)
    await target.write('t', ['own'])
    expect(await copy({ source: target, target: source })).toBe(true)
    await source.write('t', ['b'])
    await source.truncate('t', 3n)
    expect(await copy()).toBe(true)
    expect(output.at(-1)).toBe('new has all records.')
    expect(await target.readValues('t')).toEqual(['a', 'own', 'b'])
  }))

test('a gap in a changelog fails', () =>
  playCopies(async (scene) => {
    const topic = 'app-x-changelog'
    await leaveGap(scene, ['d'], topic)
    expect(await scene.copy({ one: { topic, name: topic } })).toBe(false)
  }))

test('a journal without steps for empty partitions resumes with the next record', () =>
  playCopies(async ({ source, target, copy }) => {
    for (const side of [source, target]) {
      await side.create('t', {}, 2)
      await side.write('t', ['a', 'b'])
    }
    const key = [source, target]
      .map(({ clusterId, cluster }) => `${clusterId}/t/${cluster.cache.idOf('t')}`)
      .join(' ')
    const step = { partition: 0, read: [0, 2], runs: [0, 0, 2], hasMarker: false, sequence: 0 }
    await target.write(journalTopic, [{ key, value: JSON.stringify(step) }])
    await source.write('t', ['c'])
    expect(await copy()).toBe(true)
    await source.write('t', [{ value: 'd', partition: 1 }])
    expect(await copy()).toBe(true)
    expect([await target.readValues('t'), await target.readValues('t', 1)]).toEqual([
      ['a', 'b', 'c'],
      ['d'],
    ])
  }))
