import { expect, test } from 'vitest'
import { findRequiredConfigs, reconcile } from '../../../src/operations/copy/config-rules.ts'

const defaults =
  'cleanup.policy=delete retention.ms=1000 max.message.bytes=100 ' +
  'message.timestamp.type=CreateTime message.timestamp.before.max.ms=9000'
/** Brokers are separated by `|`. */
const parseBrokers = (text: string) =>
  text
    .split('|')
    .map(
      (broker) =>
        new Map(
          `${defaults} ${broker}`.match(/\S+/g)!.map((pair) => pair.split('=') as [string, string]),
        ),
    )
const compact = 'cleanup.policy=compact'

// biome-ignore format: one row per line
test.each([
  ['equal configs need nothing', '', '', {}, ''],
  ['an inherited retention is overridden', 'retention.ms=-1', '', {}, 'pin retention.ms=-1'],
  ['a retention that was set on the topic is not', 'retention.ms=-1', '', { explicit: new Set(['retention.ms']) }, 'refuse retention.ms'],
  ['a default of one target broker counts', '', '|retention.ms=5|retention.ms=-1', {}, 'pin retention.ms=1000'],
  ['a default of one source broker counts', '|retention.ms=5000', '', {}, 'pin retention.ms=5000'],
  ['a longer retention is only reported', '', 'retention.ms=-1', {}, 'note retention.ms'],
  ['an empty topic loses its inherited compaction', '', compact, {}, 'pin cleanup.policy=delete'],
  ["retention isn't forced on a compacted topic with records", '', compact, { hasRecords: true }, 'refuse cleanup.policy'],
  ['broker timestamps are turned off, even if the source has them', 'message.timestamp.type=LogAppendTime', 'message.timestamp.type=LogAppendTime', {}, 'pin message.timestamp.type=CreateTime'],
  ['an age limit is lifted for older records', '', '', { ageMs: 9001 }, 'pin message.timestamp.before.max.ms=9223372036854775807'],
  ['a size limit is irrelevant without records to copy', '', 'max.message.bytes=1', { ageMs: null }, ''],
])('in an existing topic, %s', (_, source, target, changes, expected) => {
  const { pinned, conflicts, keepsMore } = reconcile(findRequiredConfigs(parseBrokers(source)), {
    ...{ brokers: parseBrokers(target), explicit: new Set<string>(), hasRecords: false, ageMs: 10 },
    ...changes,
  })
  const decisions = [
    ...pinned.map(({ name, source: value }) => `pin ${name}=${value}`),
    ...conflicts.map(({ name }) => `refuse ${name}`),
    ...keepsMore.map(({ name }) => `note ${name}`),
  ]
  expect(decisions.join()).toBe(expected)
})
