import { expect, test } from 'vitest'
import { parse } from '../../../src/cli/options/parse.ts'
import { onlyAction, validateOptions } from '../../../src/cli/tools/acls/checks.ts'
import { aclsDeclaration } from '../../../src/cli/tools/acls/declaration.ts'
import { entriesOf, resourcesOf } from '../../../src/cli/tools/acls/entries.ts'
import { entryText, resourceText } from '../../../src/cli/tools/acls/show.ts'

const optionsOf = (line: string) => parse(line.split(' '), aclsDeclaration.options)

const shortened = (line: string) =>
  entriesOf(optionsOf(line)).map(({ resource, entries }) => [
    resourceText(resource).replace(/^.*Type=(.*), name=(.*), patternType=(.*)\)$/, '$1 $2 $3'),
    ...entries.map((entry) => entryText(entry).replaceAll(/[(),]|\w+=/g, '')),
  ])

const allowed = (operation: string) => `User:a * ${operation} ALLOW`

test.each([
  {
    line: '--add --topic t --allow-principal User:a',
    found: [['TOPIC t LITERAL', 'User:a * ALL ALLOW']],
    why: 'all operations from every host are the default',
  },
  {
    line: '--add --topic t --group g --allow-principal User:a --deny-principal User:b --deny-host 10.0.0.1 --operation Read',
    found: [
      ['TOPIC t LITERAL', 'User:a * READ ALLOW', 'User:b 10.0.0.1 READ DENY'],
      ['GROUP g LITERAL', 'User:a * READ ALLOW', 'User:b 10.0.0.1 READ DENY'],
    ],
    why: 'each resource gets all entries',
  },
  {
    line: '--add --topic t --topic t --allow-principal User:a --operation describeconfigs --operation DescribeConfigs',
    found: [['TOPIC t LITERAL', 'User:a * DESCRIBE_CONFIGS ALLOW']],
    why: 'a repeated option has no effect',
  },
  {
    line: '--add --cluster --topic t --resource-pattern-type prefixed --allow-principal User:a',
    found: [['TOPIC t PREFIXED', 'User:a * ALL ALLOW']],
    why: 'the cluster resource is always literal',
  },
  {
    line: '--add --producer --consumer --topic t --group g --transactional-id x --allow-principal User:a',
    found: [
      ['TOPIC t LITERAL', ...['WRITE', 'DESCRIBE', 'CREATE', 'READ'].map(allowed)],
      ['GROUP g LITERAL', ...['READ'].map(allowed)],
      ['TRANSACTIONAL_ID x LITERAL', ...['WRITE', 'DESCRIBE'].map(allowed)],
    ],
    why: '--producer and --consumer add the operations that each needs',
  },
  {
    line: '--remove --topic t',
    found: [['TOPIC t LITERAL']],
    why: 'without a principal, all entries of the resource are removed',
  },
])('$line: $why', ({ line, found }) => {
  expect(shortened(line)).toEqual(found)
})

test('--list needs no resource', () => {
  expect(resourcesOf(optionsOf('--list'))).toEqual([])
})

test.each([
  ['--topic t', 'Command must include exactly one action: --list, --add, --remove. '],
  ['--list --producer --topic t', '--list and --producer cannot be used together'],
  ['--add --producer --operation Read', '--producer and --operation cannot be used together'],
  ['--add --principal User:a', 'The --principal option is only available if --list is set'],
  ['--add --producer', 'With --producer you must specify a --topic'],
  ['--add --idempotent', 'The --idempotent option is only available if --producer is set'],
  ['--add --consumer --topic t', /^With --consumer you must specify a --topic and a --group/],
  ['--add --consumer --topic t --group g --cluster', /no --cluster or --transactional-id/],
  ['--add --topic t --allow-principal a', /^expected a string in format .* but got a$/],
  ['--add --topic t --resource-pattern-type x', /^Cannot parse argument 'x' of option/],
  ['--remove --allow-principal User:a', /^You must provide at least one resource/],
  [
    '--add --transactional-id x --allow-principal User:a --operation Read',
    'ResourceType TRANSACTIONAL_ID only supports operations [ALL, DESCRIBE, TWO_PHASE_COMMIT, WRITE]',
  ],
])('%s is refused', (line, message) => {
  const options = optionsOf(line)
  const check = () => {
    onlyAction(options)
    validateOptions(options)
    entriesOf(options)
  }
  expect(check).toThrow(message)
})
