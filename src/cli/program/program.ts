/** Runs one of Jackdaw's own commands, or prints help. A command loads its code when it runs. */

import { UserError } from '../../base/user-error.ts'
import { probeBrokers } from '../../cluster/brokers.ts'
import { ignoreHangUpUnderNohup } from '../../host/ending-signals.ts'
import type { Output } from '../../host/stdio.ts'
import { type Command, isShorthand, type Shorthand } from '../options/command.ts'
import { respell } from '../options/words.ts'
import { withHomeAdvice } from '../output/messages.ts'
import { context } from '../run/context.ts'
import type { Machine } from '../run/machine.ts'
import { runToEnd } from '../run/run-tool.ts'
import { applies } from '../run/terminal-rules.ts'
import { withoutStart } from '../run/without-start.ts'
import { findTool } from '../tools.ts'
import { findOwnCommand, findToolCommands } from './commands.ts'
import { parseCommand, selectSubcommand } from './parse-command.ts'
import { reportError } from './report-error.ts'
import { findAction, resolveToolAlias } from './short-forms.ts'

/** Returns the exit code. */
export async function runProgram(original: Machine): Promise<number> {
  const [name, ...words] = original.argv.filter((word) => word !== '--debug')
  const command = findOwnCommand(name)
  // The --home of another program is not ours.
  const passesThrough = command && !isShorthand(command) && command.passesThrough
  const machine = passesThrough ? original : await withHomeAdvice(original)
  const errorCode = (command && !isShorthand(command) && command.errorExitCode) || (() => 1)
  const report = (error: unknown, given: Machine) =>
    reportError(error, given, command?.name) && errorCode(error)
  const run = (given: Machine) =>
    dispatch(given).catch(async (error) => {
      const typed = name === 'help' ? [...words, '--help'] : machine.argv
      const advice = await (await import('./advise.ts')).advise(typed, error, machine)
      if (advice === null) return report(error, given)
      given.stderr.write(advice)
      return errorCode(error)
    })
  if (command && !isShorthand(command) && selectSubcommand(command, words).command.endsWithReader)
    return run(machine)
  const { code, failure } = await runToEnd(machine, run)
  return code === 0 && failure !== null ? report(failure, machine) : code
}

async function dispatch(machine: Machine): Promise<number> {
  const { argv, stdout, stderr } = machine
  const [name, ...words] = argv[0] === '--debug' ? argv.slice(1) : argv
  const command = findOwnCommand(name)
  if (command !== undefined) return runCommand(command, words, machine)
  if (name === 'complete') {
    const { complete } = await import('./complete.ts')
    await complete(machine, words[0] === '--' ? words.slice(1) : words)
    return 0
  }
  const { formatAllCommands, formatOverview, versions } = await import('./help.ts')
  const { findBriefWidth } = await import('./layout.ts')
  if (name === undefined && !applies('greet', machine)) {
    stderr.write(formatOverview(findBriefWidth(stderr)))
    return 1
  }
  const tool = resolveToolAlias(words[0] ?? '', [])
  if (name === '--version' || name === '-v') stdout.write(`${versions}\n`)
  else if (name !== undefined && !['help', '--help', '-h'].includes(name)) throw rejectUnknown(name)
  else if (words.includes('--all')) stdout.write(formatAllCommands())
  else if (words.length === 0 || ['help', '--help', '-h'].includes(words[0]!))
    stdout.write(formatOverview(findBriefWidth(stdout)))
  else if (asksForToolHelp([tool, ...words.slice(1)])) {
    const { printToolHelp } = await import('./print-help.ts')
    const action = findAction(tool, words[1] ?? '') && words[1]
    await printToolHelp({ tool, action, isBrief: name === '-h' }, stdout)
  } else return dispatch({ ...machine, argv: [...words, name === '-h' ? name : '--help'] })
  return 0
}

async function runCommand(
  declared: Command | Shorthand,
  words: readonly string[],
  machine: Machine,
): Promise<number> {
  const printHelp = async (command: Command | Shorthand, title: string, output: Output) => {
    const { printCommandHelp } = await import('./print-help.ts')
    const isBrief = words.includes('-h') && !words.includes('--help')
    await printCommandHelp(command, { title, isBrief }, output)
    return 0
  }
  // main.ts runs shorthands itself, and only passes on requests for help.
  if (isShorthand(declared)) return printHelp(declared, `jackdaw ${declared.name}`, machine.stdout)
  const { command, title, values, spellings } = parseCommand(declared, words)
  if (values === null) return printHelp(command, title, machine.stdout)
  if (command.run === undefined) {
    await printHelp(command, title, machine.stderr)
    return 1
  }
  if (!command.keepsHangUp) ignoreHangUpUnderNohup()
  const at = context(
    { ...(values.start === false ? withoutStart(machine) : machine), command: declared.name },
    values,
  )
  // A command that needs the cluster directory reports it if it's unreadable.
  await probeBrokers(at.host, at.home).catch(() => {})
  try {
    const code = await command.run(at, values)
    return typeof code === 'number' ? code : 0
  } catch (error) {
    if (error instanceof Error) error.message = respell(error.message, spellings)
    throw (await import('../../cluster/ownership.ts')).explainOwnership(error, at.home)
  }
}

function asksForToolHelp([tool = '', word]: readonly string[]): boolean {
  const isNested = findToolCommands(tool)?.subcommands?.some(({ name }) => name === word)
  return findTool(tool) !== undefined && !isNested
}

function rejectUnknown(name: string): UserError {
  if (name.startsWith('-')) {
    return new UserError(`unknown option ${name}`, {
      hint: 'Options go after the command: jackdaw <command> [options]',
    })
  }
  return new UserError(`unknown command "${name}"`, {
    hint: 'Run "jackdaw help --all" to list the commands.',
  })
}
