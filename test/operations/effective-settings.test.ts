import { expect, test } from 'vitest'
import {
  compareTopicConfigs,
  isHarmful,
  pinDifferences,
} from '../../src/operations/effective-settings.ts'

const defaults =
  'cleanup.policy=delete retention.ms=1000 retention.bytes=-1 min.compaction.lag.ms=0 ' +
  'delete.retention.ms=500 max.message.bytes=100 message.timestamp.type=CreateTime ' +
  'compression.type=producer'
const parse = (text: string) =>
  new Map(
    `${defaults} ${text}`
      .trim()
      .split(' ')
      .map((pair) => pair.split('=') as [string, string]),
  )
const compact = 'cleanup.policy=compact'

// biome-ignore format: one row per line
test.each([
  ['equal configs', '', '', ''],
  ['a shorter retention', 'retention.ms=-1', '', 'retention.ms deletes'],
  ['a longer retention', '', 'retention.ms=-1', 'retention.ms keeps'],
  ['a size limit', '', 'retention.bytes=5', 'retention.bytes deletes'],
  ['compaction only in the target', '', compact, 'cleanup.policy deletes'],
  ['compaction only in the source', `${compact},delete`, '', 'cleanup.policy keeps'],
  ['retention only in the target', compact, `${compact},delete`, 'cleanup.policy deletes'],
  ['unlimited retention instead of compaction', compact, 'retention.ms=-1', 'cleanup.policy keeps'],
  ['the same policies in another order', `${compact},delete`, 'cleanup.policy=delete,compact', ''],
  ['a retention that compaction ignores', compact, `${compact} retention.ms=1`, ''],
  ['a retention that pinning activates', '', `${compact} retention.ms=1`, 'cleanup.policy deletes, retention.ms deletes'],
  ['a shorter compaction lag', `${compact} min.compaction.lag.ms=9`, compact, 'min.compaction.lag.ms deletes'],
  ['a shorter life of tombstones', compact, `${compact} delete.retention.ms=1`, 'delete.retention.ms deletes'],
  ['a lower record size limit', '', 'max.message.bytes=99', 'max.message.bytes rejects'],
  ['a higher record size limit', '', 'max.message.bytes=101', ''],
  ['broker timestamps', '', 'message.timestamp.type=LogAppendTime', 'message.timestamp.type alters'],
  ['decompression', '', 'compression.type=uncompressed', 'compression.type rejects'],
  ['a timestamp bound of another release', 'message.timestamp.difference.max.ms=9', 'message.timestamp.after.max.ms=8', 'message.timestamp.after.max.ms rejects'],
])('%s', (_, sourceText, targetText, expected) => {
  const [source, target] = [parse(sourceText), parse(targetText)]
  const differences = compareTopicConfigs(source, target)
  expect(differences.map(({ name, effect }) => `${name} ${effect}`).join(', ')).toBe(expected)
  const pinned = new Map([...target, ...Object.entries(pinDifferences(differences))])
  expect(compareTopicConfigs(source, pinned).filter(isHarmful)).toEqual([])
})
