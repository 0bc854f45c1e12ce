/**
 * Runs every tool with senseless values for every option. The tool must exit, and print a readable
 * message.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { OptionDeclaration } from '../../../src/cli/options/declare.ts'
import { reportError } from '../../../src/cli/run/report-error.ts'
import type { Tool } from '../../../src/cli/run/tool.ts'
import { findTool, toolNames } from '../../../src/cli/tools.ts'
import { systemClock } from '../../../src/host/clock.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { type Jackdaw, startJackdaw } from '../../support/jackdaw-cluster.ts'

const wrong = ['', 'x', '-1', '0', '99999999999999999999', 'a=b,,=', '/nowhere/at.all', '§\0 "']

/** Text that no message may contain. */
const unreadable = [
  { what: 'a stack trace', pattern: /^\s+at .*:\d+:\d+\)?$/m },
  { what: 'undefined', pattern: /\bundefined\b/ },
  { what: 'an object', pattern: /\[object / },
  { what: "JavaScript's own error", pattern: /\b(Type|Range|Reference|Syntax)Error\b/ },
  { what: 'NaN', pattern: /\bNaN\b/ },
  { what: 'a bare error code', pattern: /\berror ?codes?\b:? *-?\d+\b/i },
]

function ensureReadable(text: string, shown: string): void {
  for (const { what, pattern } of unreadable) {
    expect(pattern.test(text), `${what} in the answer to ${shown}:\n${text}`).toBe(false)
  }
}

// With these options a tool runs until it is stopped, or prints a stack on purpose.
const leftOut = new Set(['watch', 'follow', 'wait', 'debug'])

// A tool that takes longer is stopped, as with Ctrl-C.
const patienceMs = 500

const folder = mkdtempSync(join(tmpdir(), 'jackdaw-wrong-values-'))
const impatient = join(folder, 'impatient.properties')
writeFileSync(impatient, 'default.api.timeout.ms=300\nrequest.timeout.ms=300\nmax.block.ms=300\n')

let jackdaw: Jackdaw
beforeAll(async () => {
  jackdaw = await startJackdaw({ config: { 'group.initial.rebalance.delay.ms': 0 } })
})
afterAll(async () => {
  await jackdaw?.stop()
  rmSync(folder, { recursive: true })
})

const tools = await Promise.all(toolNames.map((name) => findTool(name)!()))

const rows = tools.map((tool) => ({ name: tool.declaration.name, tool }))
const verifiers = rows.filter(({ name }) => name === 'replica-verification')
const consumers = rows.filter(({ name }) => /console-(share-)?consumer$/.test(name))
const others = rows.filter((row) => !verifiers.includes(row) && !consumers.includes(row))
/** The consumers need their topic, and leave groups for the later tools. */
const isEarly = ({ name }: { name: string }) => /^topics$|console-producer$/.test(name)

describe.each(others.filter(isEarly))('$name', declareTests)
// These change no topic and mostly wait, so they overlap. The consumers keep their order, because
// the first one to use a group's name decides its type.
describe.concurrent.each(verifiers)('$name', declareTests)
describe.concurrent('consumers', () => {
  describe.sequential.each(consumers)('$name', declareTests)
})
describe.each(others.filter((row) => !isEarly(row)))('$name', declareTests)

/** These wait longest. Those for schemas and share groups share most options with the plain tools. */
const slowTools = /^replica-verification$|-console-|-share-consumer$/

function declareTests({ tool }: { tool: Tool }): void {
  const limits = { timeout: 240_000, tags: slowTools.test(tool.declaration.name) ? ['slow'] : [] }
  const { options, commands = [] } = tool.declaration
  const given = options.filter(({ argument, name }) => argument !== undefined && name !== 'home')
  test.sequential.each(given.map((option) => ({ option, name: option.name })))(
    '--$name gets a readable message for a senseless value',
    limits,
    async ({ option }) => {
      for (const value of wrong) {
        // A unix socket at which no broker listens. The tool would retry until its timeout.
        const isSilent = option.name === 'bootstrap-server' && value.startsWith('/')
        const soon = isSilent ? endsSoon(options) : []
        if (soon === null) continue
        for (const base of bases(options, option)) {
          const argv = [...base, `--${option.name}`, value, ...soon]
          const { code, text } = await run(tool, argv)
          const shown = `${tool.declaration.name} ${argv.map((word) => JSON.stringify(word)).join(' ')}`
          expect(Number.isInteger(code), shown).toBe(true)
          ensureReadable(text, shown)
        }
      }
    },
  )

  const ofCommands = commands.flatMap((command) =>
    command.options
      .filter(({ argument }) => argument !== undefined)
      .map(({ name }) => ({ command: command.name, name, all: command.options })),
  )
  test.sequential.each(ofCommands)(
    '$command --$name gets a readable message for a senseless value',
    limits,
    async ({ command, name, all }) => {
      // Options of the tool stand before the command, options of the command after it.
      const own = all.some((option) => option.name === 'bootstrap-server')
      const server = ['--bootstrap-server', jackdaw.bootstrap]
      const start = own ? [command, ...server] : [...server, command]
      for (const value of wrong) {
        const isSilent = name.startsWith('bootstrap') && value.startsWith('/')
        // A node that does not exist might still start, so the tool waits until its timeout.
        const isMissing = name === 'node-id' && value === '0'
        const soon = isSilent || isMissing ? endsSoon(options) : []
        if (soon === null) continue
        const base = name.startsWith('bootstrap') ? [command] : start
        const argv = [...soon, ...base, `--${name}`, value]
        const { code, text } = await run(tool, argv)
        const shown = `${tool.declaration.name} ${JSON.stringify(argv)}`
        expect(Number.isInteger(code), shown).toBe(true)
        ensureReadable(text, shown)
      }
    },
  )

  const flags = options.filter(({ argument, name }) => argument === undefined && !leftOut.has(name))
  test.sequential('every pair of flags gets a readable message', limits, async () => {
    for (const [index, one] of flags.entries()) {
      for (const other of flags.slice(index + 1)) {
        const argv = [
          ...['--bootstrap-server', jackdaw.bootstrap, `--${one.name}`, `--${other.name}`],
        ]
        const { code, text } = await run(tool, argv)
        const shown = `${tool.declaration.name} ${argv.join(' ')}`
        expect(Number.isInteger(code), shown).toBe(true)
        ensureReadable(text, shown)
      }
    }
  })
}

/** Options that shorten the tool's timeout of a minute. Null if the tool has none. */
function endsSoon(options: readonly OptionDeclaration[]): string[] | null {
  const takes = (option: string) => options.some(({ name }) => name === option)
  if (!takes('command-config')) return null
  return ['--command-config', impatient, ...(takes('timeout') ? ['--timeout', '300'] : [])]
}

/** Command lines with all required options, one for each action of the tool. */
function bases(options: readonly OptionDeclaration[], tried: OptionDeclaration): string[][] {
  const fill = (name: string, value: string): string[] =>
    name !== tried.name && options.some((option) => option.name === name)
      ? [`--${name}`, value]
      : []
  const common = [
    ...fill('bootstrap-server', jackdaw.bootstrap),
    ...fill('timeout-ms', '100'),
    ...fill('topic', 'wrong-values'),
    ...fill('max-messages', '3'),
  ]
  const actions = [
    'create',
    'list',
    'describe',
    'alter',
    'delete',
    'reset-offsets',
    'delete-offsets',
  ]
    .filter((action) => options.some(({ name }) => name === action))
    .map((action) => [...common, `--${action}`])
  return actions.length === 0 ? [common] : actions
}

async function run(tool: Tool, argv: readonly string[]): Promise<{ code: number; text: string }> {
  const scripted = scriptedMachine({ argv, env: { JACKDAW_NO_START: '1' } })
  let over: NodeJS.Timeout | undefined
  const machine = {
    ...scripted,
    clock: systemClock,
    onSignal: (take: (signal: 'SIGINT') => void) => {
      over = setTimeout(() => take('SIGINT'), patienceMs)
    },
  }
  let code: number
  try {
    code = await tool.run(machine)
  } catch (error) {
    code = reportError(error, { tool, machine })
  } finally {
    clearTimeout(over)
  }
  return { code, text: scripted.out() + scripted.err() }
}
