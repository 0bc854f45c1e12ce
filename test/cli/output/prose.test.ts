import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { rewordKafkaText } from '../../../src/cli/output/kafka-wording.ts'
import { wrapCommand, wrapLines, wrapProse } from '../../../src/cli/output/prose.ts'

test.each([
  {
    why: 'breaks between words',
    text: 'one two three four five six seven',
    lines: ['one two three four', 'five six seven'],
  },
  {
    why: 'keeps the indentation',
    text: '  one two three four five six',
    lines: ['  one two three four', '  five six'],
  },
  {
    why: 'prefers the end of a sentence',
    text: 'It is down. Try it again later.',
    lines: ['It is down.', 'Try it again later.'],
  },
  {
    why: 'gives a long name its own line',
    text: 'no prod.eu-west-1.checkout.v2 here',
    lines: ['no', 'prod.eu-west-1.checkout.v2', 'here'],
  },
  {
    why: 'keeps a quoted command whole',
    text: 'Run "jackdaw lag billing --members" now.',
    lines: ['Run', '"jackdaw lag billing --members"', 'now.'],
  },
  {
    why: 'keeps quotes in a command',
    text: `Run "jackdaw find t --where '$.a=="x y"' -n 1".`,
    lines: ['Run', `"jackdaw find t --where '$.a=="x y"' -n 1".`],
  },
  {
    why: 'keeps a suggested pipeline whole',
    text: 'Try: echo a b c | jackdaw produce orders',
    lines: ['Try:', 'echo a b c | jackdaw produce orders'],
  },
  {
    why: 'keeps a command after a colon whole',
    text: 'Try: jackdaw groups reset --help',
    lines: ['Try:', 'jackdaw groups reset --help'],
  },
  {
    why: 'keeps a line that is a command whole',
    text: 'jackdaw produce orders -K: --input plain',
    lines: ['jackdaw produce orders -K: --input plain'],
  },
  {
    why: "doesn't take a prefix for a command",
    text: 'jackdaw lag: there is no group x',
    lines: ['jackdaw lag: there', 'is no group x'],
  },
  {
    why: 'counts wide characters twice',
    text: '注文履歴 注文履歴 注文履歴',
    lines: ['注文履歴 注文履歴', '注文履歴'],
  },
  {
    why: "keeps a prompt's last space",
    text: 'Delete all of these topics? [y/N] ',
    lines: ['Delete all of these', 'topics? [y/N] '],
  },
])('at 20 columns, prose $why', ({ text, lines }) => {
  expect(wrapProse(text, 20)).toEqual(lines)
})

test('an indented line of a message stays whole', () => {
  expect(wrapLines('to read them all again, run:\n  topics --create --topic orders\n', 20)).toBe(
    'to read them all\nagain, run:\n  topics --create --topic orders\n',
  )
})

test.each([
  ['The topic already has 3 partition(s).', 'The topic already has 3 partitions.'],
  ['only 1 broker(s) are registered', 'only 1 broker is registered'],
  ['Invalid config(s): a', 'Invalid configs: a'],
  [
    'Invalid value 1GB: Not a number of type LONG',
    'Invalid value 1GB: expected a whole number, without a unit',
  ],
  ['there is no group cat(s)', 'there is no group cat(s)'],
])('a person reads "%s" as "%s"', (text, reworded) => {
  expect(rewordKafkaText(text)).toBe(reworded)
})

test.each([
  'jackdaw consumer-groups --reset-offsets --group audit --topic orders:0 --to-earliest --execute',
  String.raw`jackdaw lag --group 'it'\''s  a  group' --topic "two  words" --cluster production`,
])('a shell reads the same words from a wrapped command: %s', (command) => {
  const lines = wrapCommand(`   ${command}`, 40)
  const readWords = (text: string) => String(execFileSync('sh', ['-c', `printf '%s\\n' ${text}`]))
  expect(lines.filter((line) => line.length > 40)).toEqual([])
  expect(readWords(lines.join('\n'))).toBe(readWords(command))
})
