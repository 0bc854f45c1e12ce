import { expect, test } from 'vitest'
import { short, toolWords } from '../../../src/cli/program/shorthands.ts'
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
  ['lag --json', false, '--describe --any-type --all-groups --json', 'all groups'],
  ['produce orders', true, '--input plain --topic orders', 'a person types text'],
  ['produce orders', false, '--input jsonl --topic orders', 'a program writes JSON'],
  ['produce orders v', true, '--input jsonl --topic orders v', 'a value after the topic'],
])('jackdaw %s (terminal: %s) runs the tool with %s: %s', (line, terminal, expected) => {
  const [verb, ...words] = line.split(' ')
  expect(toolWords(short[verb!]!, words, scriptedMachine({ terminal })).join(' ')).toBe(expected)
})
