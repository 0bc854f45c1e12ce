/** Rules that hold for every command, checked against the declarations. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { loadDeclarations } from '../../../src/cli/declarations.ts'
import type { ToolOption } from '../../../src/cli/option-names.ts'
import { parseCommand as parseArgparse } from '../../../src/cli/options/argparse.ts'
import { isShorthand, optionName } from '../../../src/cli/options/command.ts'
import { askedHelp } from '../../../src/cli/options/help.ts'
import { parse } from '../../../src/cli/options/parse.ts'
import {
  commands,
  documentedCommands,
  findToolCommands,
} from '../../../src/cli/program/commands.ts'
import { listOptions, parseCommand } from '../../../src/cli/program/parse-command.ts'
import { runProgram } from '../../../src/cli/program/program.ts'
import { translateShorthand } from '../../../src/cli/program/shorthands.ts'
import { toolNames } from '../../../src/cli/tools.ts'
import { projectRoot } from '../../support/project.ts'
import { splitCalls } from '../../support/split-calls.ts'
import { scriptedMachine } from '../machine.ts'

const listed = commands.filter(({ group }) => group !== undefined)
const all = [...documentedCommands, findToolCommands('share-groups')!].flatMap((command) => [
  ...(toolNames.includes(command.name) ? [] : [{ path: command.name, command }]),
  ...(isShorthand(command) ? [] : (command.subcommands ?? [])).map((subcommand) => ({
    path: `${command.name} ${subcommand.name}`,
    command: subcommand,
  })),
])
const tools = await loadDeclarations()

async function run(line: string) {
  const machine = scriptedMachine({ argv: line.split(' ') })
  return { code: await runProgram(machine), out: machine.out(), err: machine.err() }
}

const findWideLines = (text: string) => text.split('\n').filter((line) => line.length > 80)

test('jackdaw --help fits 80 × 24 and names every command of its own', async () => {
  const { out } = await run('--help')
  expect(findWideLines(out)).toEqual([])
  // The last line is the prompt's.
  expect(out.split('\n').length).toBeLessThanOrEqual(24)
  expect(out.split(/[\s,]+/)).toEqual(
    expect.arrayContaining(documentedCommands.map(({ name }) => name)),
  )
})

test('jackdaw help --all lists every command on a line of its own', async () => {
  const { out } = await run('help --all')
  const indented = out.split('\n').filter((line) => line.startsWith(' '))
  expect(findWideLines(out)).toEqual([])
  expect(indented.map((line) => /^ {2}(\S+(?: [a-z]+(?= {2}))?)/.exec(line)?.[1]).sort()).toEqual(
    [
      ...listed.map(({ name }) => name),
      ...toolNames,
      ...[
        'broker add',
        'broker balance',
        'broker remove',
        'share-groups archived',
        'share-groups deliveries',
        'user config',
        'clusters add',
        'clusters remove',
        'user add',
        'user list',
        'user remove',
      ],
      ...['check', 'compare', 'delete', 'register', 'serve', 'show'].map(
        (name) => `schemas ${name}`,
      ),
    ].sort(),
  )
})

describe.each(all)('jackdaw $path', ({ path, command }) => {
  test('has help that fits 80 columns, with examples before all options', async () => {
    const { code, out } = await run(`help ${path}`)
    expect(code).toBe(0)
    expect(findWideLines(out)).toEqual([])
    expect(out).toMatch(/\nExamples:\n {2}# .+\n[\s\S]*\n {2}-h, --help/)
    const names = isShorthand(command)
      ? (await command.load()).declaration.options.map(({ name }) => `--${name}`)
      : listOptions(command).flatMap((option) => [optionName(option), ...(option.aliases ?? [])])
    expect(out.split(/[\s,()]+/)).toEqual(expect.arrayContaining(names))
  })

  test.each(command.examples)('accepts the example $command', async ({ command: line }) => {
    const calls = splitCalls(line.replace(/^eval "\$\((.*)\)"$/, '$1')).filter(
      ([program]) => program === 'jackdaw',
    )
    expect(calls.some((words) => words.slice(1).join(' ').startsWith(path))).toBe(true)
    for (const [, name, ...argv] of calls) {
      const called =
        commands.find((candidate) => candidate.name === name) ?? findToolCommands(name!)!
      if (isShorthand(called)) {
        const { declaration } = await called.load()
        const translated = translateShorthand(called, declaration, scriptedMachine({ argv }))
        const options = parse(translated.argv, declaration.options)
        expect(declaration.options.some(({ name }) => options.has(name as ToolOption))).toBe(true)
      } else expect(parseCommand(called, argv).command.run).toBeDefined()
    }
  })
})

test('the code behind a command reads every option that the command declares', () => {
  const readSources = (directory: string) =>
    readdirSync(join(projectRoot, directory), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.endsWith('declaration.ts'))
      .map((name) => readFileSync(join(projectRoot, directory, name), 'utf8'))
  const unread = readdirSync(join(projectRoot, 'src/cli/commands')).flatMap((directory) => {
    const declaration = readFileSync(
      join(projectRoot, 'src/cli/commands', directory, 'declaration.ts'),
      'utf8',
    )
    const shared = {
      start: 'src/cli/local',
      schemas: 'src/cli/connect',
      top: 'src/cli/connect',
      copy: 'src/operations/copy',
      drill: 'src/drill',
    }[directory]
    const code = [
      ...readSources(`src/cli/commands/${directory}`),
      ...(shared === undefined ? [] : readSources(shared)),
      ...(declaration.match(/(?:values|options)\.\w+|run\(context, \{.*/g) ?? []),
    ].join('\n')
    return [...declaration.matchAll(/flags: '(?:-\w, )?--(?:no-)?([\w-]+)/g)]
      .map(([, name]) => name!.replaceAll(/-(\w)/g, (_, letter) => letter.toUpperCase()))
      .filter((key) => !new RegExp(`\\b${key}\\b`).test(code))
      .map((key) => `${directory}: ${key}`)
  })
  expect(unread).toEqual([])
})

test.each([
  'share-groups deliveries',
  'share-groups archived',
  'broker add',
  'broker remove',
  'user config',
  'schemas serve',
])('%s has help and completion under its parent', async (documented) => {
  expect((await run(`help ${documented}`)).out).toContain(`Usage: jackdaw ${documented} `)
  expect((await run(`complete -- jackdaw ${documented}`)).out).toMatch(
    `${documented.split(' ')[1]}\t`,
  )
  expect((await run(`complete -- jackdaw ${documented} --ho`)).out).toMatch(/^--home\t/m)
})

test('the help of topics begins its examples with the short forms', async () => {
  expect((await run('help topics')).out).toMatch(/Examples:\n.*\n {2}jackdaw topics create orders/)
})

test('the help of lag describes its gates, and names no action of consumer-groups', async () => {
  const [own = ''] = (await run('help lag')).out.split('Other options')
  expect(own).toMatch(/--max-time-lag <duration> +Exit/)
  expect(own).toMatch(/--timeout <\w+> +How long/)
  expect(own).not.toMatch(/--(history|describe)/)
})

describe.each(tools)('jackdaw $name', (tool) => {
  test('has help on stdout that fits 80 columns and has every option', async () => {
    const { code, out, err } = await run(`help ${tool.name}`)
    expect({ code, err }).toEqual({ code: 0, err: '' })
    expect(findWideLines(out)).toEqual([])
    const options = [tool, ...(tool.commands ?? [])].flatMap(({ options }) => options)
    expect(out.split(/[\s,]+/)).toEqual(
      expect.arrayContaining(options.map(({ name }) => `--${name}`)),
    )
    const unwrapped = out.replaceAll(/ \\\n +/g, ' ').replaceAll('jackdaw ', '')
    for (const { command } of tool.examples)
      expect(unwrapped).toContain(command.replaceAll('jackdaw ', ''))
  })

  test('has a --help that fits 80 columns in a terminal', () => {
    expect(findWideLines(askedHelp(tool, scriptedMachine({ argv: [], terminal: true })))).toEqual(
      [],
    )
  })

  test.each(tool.examples)('accepts the example $command', ({ command: line }) => {
    const calls = splitCalls(line).filter(([program]) => program === tool.name)
    expect(calls).not.toEqual([])
    for (const [, ...argv] of calls) {
      // metadata-shell adds the local cluster's log itself before it parses the line.
      if (tool.name === 'metadata-shell' && !argv.includes('-s')) argv.unshift('-s', 'log')
      if (tool.commands === undefined && !tool.options.some(({ short }) => short))
        expect(parse(argv, tool.options).operands.filter((word) => word.startsWith('-'))).toEqual(
          [],
        )
      else expect(parseArgparse(argv, tool)).toBeDefined()
    }
  })
})

test.each([
  ['user config', 'missing argument <user>'],
  ['status --jsno', 'unknown option --jsno'],
  ['start --brokers', '--brokers requires a value'],
  ['status now', 'unexpected argument "now"'],
  ['clusters show', 'unknown command "show"'],
  ['status --output yaml', '--output must be text or json, not "yaml"'],
  ['schemas check a.avsc', 'missing option --subject <name>'],
  ['schemas --json show a', 'unknown option --json'],
  ['fail --slow 1s --times 2', "--times can't be used with --slow"],
  ['fail Produce --end', `--end can't be used with the argument "Produce"`],
  ['fail Produce X --for 1s', '--for requires --hold or --cut-off or --slow'],
  ['top -b x --cluster y', "--cluster can't be used with -b"],
])('jackdaw %s is rejected: %s', (line, message) => {
  const [name, ...words] = line.split(' ')
  const command = commands.find((candidate) => candidate.name === name)!
  expect(() => !isShorthand(command) && parseCommand(command, words)).toThrow(message)
})

test.each([
  ['status --output json', { json: true }],
  ['status --output table', { json: false }],
  ['apply f --dry-run', { file: 'f', plan: true }],
  ['find t --since 5m --where a --where b', { topic: 't', from: '5m', where: ['a', 'b'] }],
  ['find t --oldest -k a --oldest --key=a', { oldest: true, key: 'a' }],
  ['graduate --to a b --yes', { to: ['a', 'b'], yes: true }],
  ['start --registry --no-registry 1 2', { registry: false, ids: ['1', '2'] }],
  ['schemas --registry show show s', { registry: 'show', subject: 's' }],
  [
    'run --brokers 3 npm test --secure',
    { brokers: '3', command: 'npm', arguments: ['test', '--secure'] },
  ],
])('jackdaw %s passes %j to the command', (line, expected) => {
  const [name, ...words] = line.split(' ')
  const command = commands.find((candidate) => candidate.name === name)!
  expect(!isShorthand(command) && parseCommand(command, words).values).toMatchObject(expected)
})

describe('an option that takes one value', () => {
  const rows = all.flatMap(({ command }) =>
    isShorthand(command)
      ? []
      : listOptions(command)
          .filter(({ flags, repeatable }) => /<[^.]*>$/.test(flags) && !repeatable)
          .map((option) => ({ command, option })),
  )
  const findRefusal = ({ command, option }: (typeof rows)[number], second: string) => {
    const names = (command.arguments ?? []).filter(({ syntax }) => syntax.startsWith('<'))
    const words = [optionName(option), 'text', option.aliases?.[0] ?? optionName(option), second]
    try {
      parseCommand(command, [...words, ...names.map(() => 'name')])
      return ''
    } catch (error) {
      return (error as Error).message
    }
  }
  const listNames = (second: string, isRefused: boolean) =>
    rows
      .filter((row) => findRefusal(row, second).includes('takes one value') === isRefused)
      .map(({ command, option }) => `${command.name} ${option.flags}`)

  test('refuses two different ones in every command, also through an alias', () => {
    expect(rows.length).toBeGreaterThan(100)
    expect(listNames('other', false)).toEqual([])
  })

  test('accepts the same one twice in every command', () => {
    expect(listNames('text', true)).toEqual([])
  })
})

test('an error names an option the way the user typed it', async () => {
  const { err } = await run('find orders --since never')
  expect(err).toContain('--since')
  expect(err).not.toContain('--from')
})
