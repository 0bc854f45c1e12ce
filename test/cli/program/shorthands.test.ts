import { expect, test } from 'vitest'
import { findShorthand, translateShorthand } from '../../../src/cli/program/shorthands.ts'
import { scriptedMachine } from '../machine.ts'

test.each([
  ['consume orders', true, '--output pretty --topic orders', 'a terminal gets a readable form'],
  ['consume orders', false, '--output jsonl --topic orders', 'a script gets JSON'],
  [
    'consume orders --output objects',
    true,
    '--topic orders --output objects',
    'the user has selected a form',
  ],
  ['consume orders -output=plain', true, '--topic orders -output=plain', 'a single dash is enough'],
  ['consume --include o.*', false, '--output jsonl --include o.*', 'there is no topic'],
  ['lag billing --watch', true, '--describe --any-type --group billing --watch', 'one group'],
  ['lag --json', false, '--describe --any-type --all-groups --output=json', 'all groups'],
  [
    'consume -t orders -n 2 --json',
    true,
    '--topic orders --max-messages 2 --output=jsonl',
    'aliases',
  ],
  [
    'consume orders --grep -n',
    false,
    '--output jsonl --topic orders --grep -n',
    'a value is never an alias',
  ],
  [
    'consume --since=5m orders',
    false,
    '--output jsonl --topic orders --from=5m',
    'the topic may follow options',
  ],
  ['produce orders v', true, '--topic orders v', 'a value after the topic'],
])('jackdaw %s (terminal: %s) runs the tool with %s: %s', async (line, terminal, expected) => {
  expect((await translate(line, terminal)).argv.join(' ')).toBe(expected)
})

test('lag rejects an option of consumer-groups without mentioning --describe', async () => {
  await expect(translate('lag billing --reset-offsets', false)).rejects.toThrow(
    /^--reset-offsets doesn't apply to this command$/,
  )
})

async function translate(line: string, terminal: boolean) {
  const [name, ...argv] = line.split(' ')
  const shorthand = findShorthand(name!)!
  const { declaration } = await shorthand.load()
  return translateShorthand(shorthand, declaration, scriptedMachine({ argv, terminal }))
}
