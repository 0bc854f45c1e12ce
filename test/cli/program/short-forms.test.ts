import { expect, test } from 'vitest'
import { loadDeclaration } from '../../../src/cli/declarations.ts'
import { expandDurations } from '../../../src/cli/options/words.ts'
import { findShortForm, translateWords } from '../../../src/cli/program/short-forms.ts'
import { scriptedMachine } from '../machine.ts'

test.each([
  [
    'topics create a -p 3 -r 1',
    false,
    'topics --create --topic a --partitions 3 --replication-factor 1',
  ],
  ['topics create a b c -p 3', false, 'topics --create --topic a,b,c --partitions 3'],
  ['topics create a 3', false, 'topics --create --topic a 3'],
  ['topics create a partitions 3', false, 'topics --create --topic a partitions 3'],
  ['topics delete a b', false, 'topics --delete --topic a,b'],
  ['topics -b h:1 delete a', false, 'topics --delete --bootstrap-server h:1 --topic a'],
  ['topics create --partitions 3 list', false, 'topics --create --partitions 3 --topic list'],
  ['topics describe --topic a --json', false, 'topics --describe --topic a --output=json'],
  ['topics', true, 'topics --list'],
  ['topics --cluster staging', true, 'topics --list --cluster staging'],
  ['groups delete g', false, 'consumer-groups --delete --group g'],
  ['groups delete a,b 7 c', false, 'consumer-groups --delete --group a,b --group 7 --group c'],
  ['groups delete g dry-run', false, 'consumer-groups --delete --group g dry-run'],
  ['topics alter a --delete-config x', false, 'topics --alter --topic a --delete-config x'],
  ['groups describe g', false, 'lag g'],
  [
    'groups reset g --to-earliest',
    false,
    'consumer-groups --reset-offsets --all-topics --group g --to-earliest',
  ],
  [
    'groups reset g --topic t --shift-by -1',
    false,
    'consumer-groups --reset-offsets --group g --topic t --shift-by -1',
  ],
  [
    'consumer-groups reset --from-file f g',
    false,
    'consumer-groups --reset-offsets --from-file f --group g',
  ],
  ['share-groups', true, null],
  ['share-groups --describe --group archived', true, null],
  ['topics', false, 'topics --list'],
  ['topics --bootstrap-server h:1', false, null],
  ['topics --help', true, null],
  ['topics --topic delete', true, null],
  ['topics delete --list', false, null],
])('jackdaw %s (terminal: %s) means %s', async (line, terminal, expected) => {
  const [name, ...argv] = line.split(' ')
  const form = findShortForm(await loadDeclaration(name!), scriptedMachine({ argv, terminal }))
  const command = form?.command ?? name!
  const declaration = await loadDeclaration(command === 'lag' ? 'consumer-groups' : command)
  expect(form && [command, ...translateWords(declaration, form).argv].join(' ')).toBe(expected)
})

test.each([
  ['topics --config retention.ms=7d', '--config retention.ms=604800000'],
  ['topics --config=segment.ms=1h30m', '--config=segment.ms=5400000'],
  [
    'topics --config retention.ms=-1 --config retention.bytes=5m',
    '--config retention.ms=-1 --config retention.bytes=5m',
  ],
  ['topics --topic retention.ms=7d', '--topic retention.ms=7d'],
  [
    'configs --add-config retention.ms=1s,cleanup.policy=[a,b],flush.ms=2s',
    '--add-config retention.ms=1000,cleanup.policy=[a,b],flush.ms=2000',
  ],
  ['console-consumer --timeout-ms 3s --max-messages 5m', '--timeout-ms 3000 --max-messages 5m'],
  ['consumer-groups --timeout=2m --since 5m', '--timeout=120000 --since 5m'],
])('for a person, %s means %s', async (line, expected) => {
  const [name, ...words] = line.split(' ')
  const { options } = await loadDeclaration(name!)
  expect(expandDurations(words, options).join(' ')).toBe(expected)
})
