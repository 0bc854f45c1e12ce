/** An empty shell variable leaves an option without its value, or gives it an empty one. */
import { describe, expect, test } from 'vitest'
import { loadDeclarations } from '../../../src/cli/declarations.ts'
import { type Command, isShorthand } from '../../../src/cli/options/command.ts'
import { commands, findOwnCommand } from '../../../src/cli/program/commands.ts'
import { correct } from '../../../src/cli/program/guesses/correct.ts'
import { findSyntax } from '../../../src/cli/program/guesses/syntax.ts'
import { parseCommand } from '../../../src/cli/program/parse-command.ts'
import { findRoute } from '../../../src/cli/program/route.ts'
import { listActions } from '../../../src/cli/program/short-forms.ts'
import { adviseOnSwallowed, prepareWords } from '../../../src/cli/run/run-tool.ts'
import { scriptedMachine } from '../machine.ts'

type Caller = { terminal?: boolean; env?: Record<string, string> }

/** The message of a line that is refused before it runs, or null. No cluster is contacted. */
async function findRefusal(argv: readonly string[], caller: Caller = {}): Promise<string | null> {
  const route = await findRoute(scriptedMachine({ argv, ...caller }))
  if (route.kind === 'tool help') return null
  let machine = route.kind === 'tool' ? route.machine : null
  try {
    if (route.kind === 'program') {
      parseCommand(findOwnCommand(route.argv[0]) as Command, route.argv.slice(1))
    } else {
      machine = { ...route.machine, ...route.translate?.() }
      await route.tool.check(await prepareWords(route.tool, machine))
    }
    return null
  } catch (error) {
    const advice = route.kind === 'tool' ? await adviseOnSwallowed(route.tool, machine!) : null
    return advice?.replace(/^[^:]*: |\n.*/gs, '') ?? (error as Error).message
  }
}

const split = (line: string) => line.split(' ').map((word) => (word === "''" ? '' : word))

const safeguards = [
  ...['-b', '--bootstrap-server', '--bootstrap-controller', '--cluster', '--profile', '--home'],
  ...['--from-cluster', '--to-cluster', '--from-bootstrap-server', '--to-bootstrap-server'],
  ...['--registry', '--from-registry', '--to-registry'],
  ...['--dry-run', '--plan', '--verify', '--read-only'],
]

const paths = [
  ...commands.flatMap((command) => [
    [command.name],
    ...(isShorthand(command) ? [] : (command.subcommands ?? [])).map(({ name }) => [
      command.name,
      name,
    ]),
  ]),
  ...(await loadDeclarations()).flatMap(({ name }) => [
    [name],
    ...listActions(name).map((action) => [name, action.name]),
  ]),
]

test('no option with a required value takes one that chooses the cluster or prevents a change', async () => {
  const wrong: string[] = []
  let count = 0
  for (const path of paths) {
    const { options } = (await findSyntax(path))!
    const lost = safeguards.filter(
      // The --cluster of acls is a resource, and the --registry of start takes no URL.
      (name) =>
        options.has(name) &&
        !(path[0] === 'acls' && name === '--cluster') &&
        !(name === '--registry' && options.get(name)!.value === 'none'),
    )
    for (const [word, { value }] of options) {
      if (value !== 'required' || !/^(--|-.$)/.test(word)) continue
      for (const next of lost) {
        const expected = `${word} needs a value, but is followed by ${next}`
        const rest = options.get(next)!.value === 'required' ? ['x'] : []
        const refusal = await findRefusal([...path, word, next, ...rest], { terminal: true })
        // A tool may report an alias by its long name.
        const spellOut = (text: string) =>
          text.replace(/--?\w[\w.-]*/g, (name) => options.get(name)?.name ?? name)
        if (spellOut(refusal ?? '') !== spellOut(expected))
          wrong.push(`${[...path, word, next].join(' ')}: ${refusal}`)
        if (!word.startsWith('--')) continue
        const joined = await findRefusal([...path, `${word}=${next}`], { terminal: true })
        if (joined?.includes('but is followed by'))
          wrong.push(`${path.join(' ')} ${word}=${next}: ${joined}`)
        count++
      }
    }
  }
  expect(wrong).toEqual([])
  expect(count).toBeGreaterThan(3000)
})

const address = '--bootstrap-server h:1'
const reset = 'consumer-groups --reset-offsets --all-topics --to-earliest'

test.each([
  ['produce t --key --cluster staging', '--key', '--cluster'],
  ['produce t --key --cluster=staging', '--key', '--cluster'],
  ['schemas register s.avsc --subject --registry=http://h:1', '--subject', '--registry'],
  ['produce t --key -b127.0.0.1:9092', '--key', '-b'],
  [`console-producer --topic ${address}`, '--topic', '--bootstrap-server'],
  [`topics --create --topic ${address}`, '--topic', '--bootstrap-server'],
  ['topics --create --topic -bootstrap-server h:1', '--topic', '-bootstrap-server'],
  [`topics --create --home d --topic ${address}`, '--topic', '--bootstrap-server'],
  ['topics --create --topic --home d', '--topic', '--home'],
  [`log-dirs --describe --broker-list 1 --topic-list ${address}`, '--topic-list', address],
  ['replica-verification --topics-include --broker-list h:1', '--topics-include', '--broker-list'],
  [`streams-application-reset --application-id ${address}`, '--application-id', address],
  [`${reset} --group --dry-run`, '--group', '--dry-run'],
  [`${reset} -b h:1 --group --dry-run`, '--group', '--dry-run'],
  [`${reset} ${address} --output json --group --dry-run`, '--group', '--dry-run'],
  ['copy t --to-cluster staging --yes --as --dry-run', '--as', '--dry-run'],
  ['apply topics.yaml --prune --registry --dry-run', '--registry', '--dry-run'],
  ['apply --registry --prune topics.yaml --home --plan', '--home', '--plan'],
  ['start --port --brokers 3 --apply', '--port', '--brokers'],
])('a script is told that `%s` lacks a value', async (line, word, next) => {
  expect(await findRefusal(split(line))).toBe(
    `${word} needs a value, but is followed by ${next.split(' ')[0]}`,
  )
})

describe('a line that Kafka accepts', () => {
  const lines = [
    `${reset} ${address} --group --dry-run`,
    `topics ${address} --create --topic --cluster`,
    `topics ${address} --delete --topic ''`,
  ]

  test.each([
    ...lines,
    `consumer-groups --validate-regex ${address}`,
    'streams-application-reset --application-id --dry-run',
  ])('stays accepted in a script: %s', async (line) => {
    expect(await findRefusal(split(line))).toBeNull()
  })

  test.each(lines)('stays accepted under Kafka’s name at a terminal: %s', async (line) => {
    const env = { JACKDAW_COMMAND: `kafka-${split(line)[0]}.sh` }
    expect(await findRefusal(split(line), { terminal: true, env })).toBeNull()
  })
})

test.each([
  [`topics --topic ${address}`, /^Command must include exactly one action/],
  [`topics --create --bogus --topic ${address}`, /^unknown option --bogus/],
  [`features --command-config ${address} describe`, /expected one argument/],
])('a script keeps Kafka’s error for `%s`', async (line, error) => {
  expect(await findRefusal(split(line))).toMatch(error)
})

test.each([
  'produce t --key -1',
  'produce t --key -bar',
  'produce t --key --anything',
  'produce t --key --sync',
  'produce t -- --key --cluster',
  "produce t ''",
  'groups reset g --shift-by -1',
  `consumer-groups --list --state ${address}`,
  'acls --list --topic --cluster',
  'run --brokers 1 program --port --home',
  'user add anna --password -b3',
  'find t -- --key --home',
])('`%s` is not blamed for a missing value', async (line) => {
  const refusal = await findRefusal(split(line), { terminal: true })
  expect(refusal).toBe(line.startsWith('find') ? 'unexpected argument "--home"' : null)
})

test.each([
  ['console-consumer --topic pay --group --max-messages 1', '--group', '--max-messages'],
  [
    'topics --create --topic t --partitions --replication-factor 3',
    '--partitions',
    '--replication-factor',
  ],
  ['topics --create --topic --partitions 3', '--topic', '--partitions'],
  ['topics create t -p -r 3', '-p', '-r'],
  ['topics --topic --list', '--topic', '--list'],
])('`%s` is refused for its missing value, and gets no guess', async (line, word, next) => {
  expect(await findRefusal(split(line), { terminal: true })).toBe(
    `${word} needs a value, but is followed by ${next}`,
  )
  expect(await correct(split(line), scriptedMachine())).toBeNull()
})

test('a guess still reads an option of another CLI that takes no value there', async () => {
  const guess = await correct(split('consume orders -f -b h:1'), scriptedMachine())
  expect(guess?.command).toBe('jackdaw consume orders --follow -b h:1')
})

test('every tool refuses an empty --home, also in a script for Kafka', async () => {
  for (const { name, options, commands: nested } of await loadDeclarations()) {
    // Their parser first asks for its required options.
    if (nested !== undefined || /^(verifiable|producer-perf)/.test(name)) continue
    const given = options.some((option) => option.name === 'bootstrap-server') ? split(address) : []
    const refusal = await findRefusal([name, '--home', '', ...given], {
      terminal: given.length === 0,
    })
    expect(refusal, name).toBe('--home requires a directory')
  }
  expect(await findRefusal(split("features describe --home ''"))).toBe(
    '--home requires a directory',
  )
})

test.each([
  "topics delete '' --yes",
  "topics delete '' orders --if-exists",
  "topics alter '' -p 3",
  "topics alter '' --delete-config retention.ms",
  "topics --delete --topic ''",
  "configs --alter --topic '' --delete-config retention.ms",
  "consume ''",
  "produce '' hello",
  "find '' text",
  "fail Produce NOT_ENOUGH_REPLICAS --topic ''",
])('`%s` is refused for its empty name', async (line) => {
  expect(await findRefusal(split(line))).toBe('the topic name is empty')
})
