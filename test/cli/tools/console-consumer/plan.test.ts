import { describe, expect, test } from 'vitest'
import { consumeCommand } from '../../../../src/cli/commands/consume/declaration.ts'
import { parse } from '../../../../src/cli/options/parse.ts'
import { translateShorthand } from '../../../../src/cli/program/shorthands.ts'
import { createInvocation } from '../../../../src/cli/run/invocation.ts'
import { withHelp } from '../../../../src/cli/run/reports.ts'
import { consoleConsumerDeclaration as declaration } from '../../../../src/cli/tools/console-consumer/declaration.ts'
import { planConsume } from '../../../../src/cli/tools/console-consumer/plan.ts'
import { scriptedMachine } from '../../machine.ts'

/** Planning contacts no cluster. */
async function plan(line: string, terminal: boolean) {
  const [command, ...words] = `${line} --bootstrap-server localhost:1`.split(' ')
  const given = scriptedMachine({ argv: words, terminal })
  const machine =
    command === 'consume'
      ? { ...given, ...translateShorthand(consumeCommand, declaration, given), verb: 'consume' }
      : given
  const options = parse(machine.argv, declaration.options, withHelp)
  const invocation = await createInvocation(declaration.name, { options, machine }).resolve()
  const planned = planConsume(invocation, { now: 0, random: () => 0 })
  return {
    topics: planned.topics.names,
    group: planned.group,
    joins: !planned.isReadOnly,
    commits: planned.properties.get('enable.auto.commit') !== 'false',
    isolation: planned.properties.get('isolation.level'),
    reset: planned.properties.get('auto.offset.reset'),
    explainsItself: planned.explainsItself,
  }
}

const committed = { isolation: 'read_committed' }
const uncommitted = { isolation: 'read_uncommitted' }
const member = { group: 'g', joins: true, commits: true }
const bystander = { group: undefined, joins: false, commits: false }

describe.each([
  { terminal: false, place: 'in a script' },
  { terminal: true, place: 'at a terminal' },
])('$place', ({ terminal }) => {
  test.each([
    ['consume t --group g', { ...member, ...committed, reset: 'latest' }],
    ['consume t --group g --output pretty', { ...member, ...committed }],
    ['consume t --group g -e', { ...member, ...committed, reset: 'earliest' }],
    ['consume t --group g --from-beginning', { ...member, ...committed, reset: 'earliest' }],
    ['consume t --command-property group.id=g', { ...member, ...committed }],
    ['consume t --group g --isolation-level read_uncommitted', { ...member, ...uncommitted }],
    ['consume t -g g --command-property isolation.level=read_uncommitted', uncommitted],
    ['consume t', { ...bystander, ...(terminal ? uncommitted : committed), explainsItself: true }],
    ['consume t --output pretty', { ...bystander, ...uncommitted }],
    ['consume t --output jsonl', { ...bystander, ...committed }],
    ['consume t --tail 1 --command-property group.id=g', bystander],
    ['consume a,b,a', { topics: ['a', 'b'] }],
    ['consume -t a -t b', { topics: ['a', 'b'] }],
    ['console-consumer --topic a,b', { topics: ['a,b'] }],
    ['console-consumer --topic t', { ...uncommitted, joins: true, commits: false }],
    [
      'console-consumer --topic t --group g',
      { ...member, ...uncommitted, explainsItself: terminal },
    ],
    ['console-consumer --topic t --to end', { ...bystander, explainsItself: true }],
  ])('%s', async (line, expected) => {
    expect(await plan(line, terminal)).toMatchObject(expected)
  })
})
