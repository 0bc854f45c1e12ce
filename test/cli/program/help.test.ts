/** `-h` and `--help` of every command of Jackdaw's own and of every short form. */
import { describe, expect, test } from 'vitest'
import { loadDeclaration } from '../../../src/cli/declarations.ts'
import { isShorthand } from '../../../src/cli/options/command.ts'
import { documentedCommands, findToolCommands } from '../../../src/cli/program/commands.ts'
import { tryCommand } from '../../../src/cli/program/guesses/try-command.ts'
import { mainTools } from '../../../src/cli/program/main-tools.ts'
import { printToolHelp } from '../../../src/cli/program/print-help.ts'
import { runProgram } from '../../../src/cli/program/program.ts'
import { findRoute } from '../../../src/cli/program/route.ts'
import { listActions } from '../../../src/cli/program/short-forms.ts'
import { splitCalls } from '../../support/split-calls.ts'
import { scriptedMachine } from '../machine.ts'

const toolsWithVerbs = ['topics', 'groups', 'consumer-groups']
const shortForms = toolsWithVerbs.flatMap((tool) =>
  listActions(tool).map(({ name }) => `${tool} ${name}`),
)
const own = [...documentedCommands, findToolCommands('share-groups')!].flatMap((command) => [
  ...(command.group === undefined ? [] : [command.name]),
  ...(isShorthand(command) ? [] : (command.subcommands ?? [])).map(
    ({ name }) => `${command.name} ${name}`,
  ),
])

/** Null if the line would run a tool. */
async function readHelp(line: string, given = {}) {
  const machine = scriptedMachine({ argv: line.split(' '), ...given })
  const route = await findRoute(machine)
  if (route.kind === 'tool') return null
  if (route.kind === 'tool help') await printToolHelp(route, machine.stdout)
  else expect(await runProgram({ ...machine, argv: route.argv })).toBe(0)
  expect(machine.err()).toBe('')
  return machine.out()
}

const measureWidth = (text: string) => Math.max(...text.split('\n').map((line) => line.length))

test.each(['dump-log', 'leader-election', 'reassign-partitions'])(
  "jackdaw %s -h fits one screen, and --help stays Kafka's",
  async (tool) => {
    const help = (await readHelp(`${tool} -h`))!
    expect(measureWidth(help), help).toBeLessThanOrEqual(80)
    expect(help.trimEnd().split('\n').length, help).toBeLessThan(24)
    expect(help).toMatch(new RegExp(`\n  jackdaw ${tool} --.*\n  --`, 's'))
    expect(await readHelp(`-h ${tool}`)).toBe(help)
    expect(await readHelp(`${tool} --help`)).toBeNull()
  },
)

describe.each(Object.keys(mainTools))('jackdaw %s -h', (tool) => {
  test("fits one screen with all its tasks, in Kafka's spelling", async () => {
    const help = (await readHelp(`${tool} -h`))!
    expect(measureWidth(help), help).toBeLessThanOrEqual(80)
    expect(help.trimEnd().split('\n').length, help).toBeLessThan(24)
    const { options } = await loadDeclaration(tool)
    const kafkas = options.filter(({ ours }) => !ours).map(({ name }) => `--${name}`)
    for (const [, command] of mainTools[tool]!.tasks) {
      expect(help).toContain(`\n  jackdaw ${command}`)
      const words = command.split(' < ')[0]!.split(' ')
      expect(kafkas).toEqual(expect.arrayContaining(words.filter((word) => word.startsWith('-'))))
      expect((await tryCommand(words, scriptedMachine())).refusal, command).toBeNull()
    }
    expect(await readHelp(`-h ${tool}`)).toBe(help)
    expect(await readHelp(`${tool} --topic orders -h`)).toBe(help)
  })

  test("isn't printed for a value, or by Kafka's launchers", async () => {
    expect(await readHelp(`${tool} --topic -h`)).toBeNull()
    for (const env of [{ JACKDAW_COMMAND: `kafka-${tool}.sh` }, { JACKDAW_KAFKA_LAUNCHER: '1' }]) {
      expect((await readHelp(`${tool} -h`, { env })) ?? '').not.toContain('Short form')
    }
  })
})

test('topics -h shows how to set partitions and replicas', async () => {
  expect(await readHelp('topics -h')).toMatch(/\n {2}--partitions .*\n {2}--replication-factor /)
})

test('help --all lists every subcommand', async () => {
  const help = await readHelp('help --all')
  for (const path of own) expect(help).toContain(`\n  ${path} `)
})

describe.each([...own, ...toolsWithVerbs, ...shortForms])('jackdaw %s', (path) => {
  test('-h fits 80 × 24 with the next prompt, and ends by naming --help', async () => {
    const help = (await readHelp(`${path} -h`))!
    const lines = help.trimEnd().split('\n')
    expect(measureWidth(help), help).toBeLessThanOrEqual(80)
    expect(lines.length, help).toBeLessThan(24)
    expect(lines[1]).toMatch(`Usage: jackdaw ${path} `)
    expect(lines.at(-1)).toContain(`"jackdaw ${path} --help"`)
  })

  test('-h has examples that the command accepts', async () => {
    const [, examples = ''] = (await readHelp(`${path} -h`))!.split('\n\n')
    const calls = examples
      .split('\n')
      .map((line) =>
        line
          .trim()
          .split(/ {2,}/)[0]!
          .replace(/^eval "\$\((.*)\)"$/, '$1'),
      )
      .flatMap(splitCalls)
      .flatMap(([program, ...words]) => (program === 'jackdaw' ? [words] : []))
    expect(calls.some((words) => words.join(' ').startsWith(path))).toBe(true)
    for (const words of calls)
      expect((await tryCommand(words, scriptedMachine())).refusal, words.join(' ')).toBeNull()
  })

  test('--help uses the width of the terminal, up to 100 columns', async () => {
    const inPipe = (await readHelp(`${path} --help`))!
    const wide = (await readHelp(`${path} --help`, { terminal: true, columns: 200 }))!
    expect(measureWidth(inPipe)).toBeLessThanOrEqual(80)
    expect(measureWidth(wide)).toBeLessThanOrEqual(100)
    expect(wide.split(/\s+/)).toEqual(inPipe.split(/\s+/))
    expect(await readHelp(`help ${path}`)).toBe(inPipe)
  })
})

test('--help is shorter in a wider terminal', async () => {
  const countLines = async (columns: number) =>
    (await readHelp('consume --help', { terminal: true, columns }))!.split('\n').length
  expect(await countLines(100)).toBeLessThan(await countLines(80))
})

test.each([...own, ...shortForms])(
  'no section of %s --help has over a dozen options',
  async (path) => {
    const sections = (await readHelp(`${path} --help`))!.split('\n\n')
    const listed = sections.filter((text) => !text.startsWith('For these options'))
    for (const text of listed) expect(text.match(/^ {2}-/gm)?.length ?? 0, text).toBeLessThan(13)
  },
)

test.each(shortForms.filter((path) => !path.endsWith('s describe') || path.startsWith('topics')))(
  "%s --help mentions neither another action nor Kafka's spelling",
  async (path) => {
    expect(await readHelp(`${path} --help`)).not.toMatch(
      /--(create|list|describe|alter|delete|reset-offsets)\b(?!-)|Kafka/,
    )
  },
)

test.each([
  ['consume orders --from-beginning -n 1 -h', 'consume'],
  ['consume orders -n -h', 'consume'],
  ['produce orders hello -h', 'produce'],
  ['lag billing --watch -h', 'lag'],
  ['-h consume', 'consume'],
  ['topics -h create', 'topics create'],
  ['topics create orders -p 3 -h', 'topics create'],
  ['groups describe billing --members -h', 'groups describe'],
  ['topics -b host:9092 -h', 'topics'],
  ['find orders text --oldest -h', 'find'],
  ['schemas -h show', 'schemas show'],
])('jackdaw %s prints the screen of %s', async (line, path) => {
  expect(await readHelp(line)).toBe(await readHelp(`${path} -h`))
})

test.each([
  ['produce orders --key -h', 'it is the key'],
  ['produce orders -- -h', 'it is the value'],
  ['topics --create --help', "the line has Kafka's spelling"],
])('jackdaw %s goes to the tool, because %s', async (line) => {
  expect(await readHelp(line)).toBeNull()
})

test.each(toolsWithVerbs)('jackdaw %s --help has its verbs, and then its options', async (tool) => {
  expect(await readHelp(`${tool} --help`)).toMatch(
    /\nCommands:\n[^:]* {2}delete [\s\S]* {2}--output/,
  )
})

test.each(['kafka-topics.sh', 'topics'])("a script named %s keeps Kafka's help", async (name) => {
  expect(await readHelp('topics --help', { env: { JACKDAW_COMMAND: name } })).toBeNull()
})

test('the first page names groups', async () => {
  expect(await readHelp('--help')).toMatch(/^ {2}groups /m)
})
