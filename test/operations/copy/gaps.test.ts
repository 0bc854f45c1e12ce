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
