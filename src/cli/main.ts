/**
 * The entry point of `jackdaw`. Kafka's tools parse their own options, exactly as Apache's do.
 * Jackdaw's own commands go through `program/`.
 */

import { commandNames } from '../compat/command-names.ts'
import type { ToolDeclaration } from './options/declare.ts'
import {
  findShortForm,
  formatShortForms,
  listActions,
  resolveToolAlias,
  type ShortForm,
  translateWords,
} from './program/short-forms.ts'
import { findShorthand, translateShorthand } from './program/shorthands.ts'
import { isForPerson } from './run/machine.ts'
import { runTool, systemMachine } from './run/run-tool.ts'
import { findTool } from './tools.ts'

const machine = systemMachine('jackdaw')
const [typedName = '', ...words] = machine.argv
const name = resolveToolAlias(typedName, words)

if (findShorthand(name) === undefined ? findTool(name) === undefined : asksForHelp()) {
  void runOwnCommand(machine.argv)
} else {
  void run(name, { words })
}

async function runOwnCommand(argv: readonly string[]): Promise<never> {
  const { runProgram } = await import('./program/program.ts')
  process.exit(await runProgram({ ...machine, argv }))
}

/** Runs a tool or a shorthand. `command` differs from `name` if a short form has selected it. */
async function run(command: string, form: ShortForm): Promise<never> {
  const shorthand = findShorthand(command)
  const tool = await (shorthand?.load ?? findTool(command)!)()
  const { declaration } = tool
  const called = machine.env.JACKDAW_COMMAND ?? `jackdaw ${name}`
  const commands = commandNames(called, declaration.name)
  const given = { ...machine, argv: form.words, commands }
  const own = { ...given, verb: name }
  if (shorthand !== undefined)
    return runTool(tool, own, {
      translate: () => translateShorthand(shorthand, declaration, given),
      advise,
    })
  const translate = () => translateWords(declaration, form)
  if (form.flag !== undefined) {
    const title = `${called} ${form.action ?? 'list'}`
    if (form.words.some(isHelp)) {
      const { formatShortFormHelp } = await import('./program/short-form-help.ts')
      machine.stdout.write(formatShortFormHelp(title, form, declaration))
      process.exit(0)
    }
    const named = { ...own, commands: { ...commands, own: title } }
    return runTool(tool, named, { translate, advise })
  }
  if (/^(jackdaw )?kafka-/.test(called)) return runTool(tool, given)
  const short = findShortForm(declaration, given)
  if (short?.nested !== undefined) return runOwnCommand([name, short.nested, ...short.words])
  if (short !== null) return run(short.command ?? command, short)
  if (words.length === 1 && isHelp(words[0]) && listActions(name).length > 0) {
    // In a script, the tool prints its help to stderr.
    const output = isForPerson(machine) ? machine.stdout : machine.stderr
    output.write(['Everyday tasks:', ...formatShortForms(name), '', ''].join('\n'))
  }
  return runTool(tool, given, mayBeKafkaScript(declaration) ? { translate } : { translate, advise })
}

/** `isKafkaScript` for a command line that may not parse. Such a script keeps Kafka's errors. */
function mayBeKafkaScript({ options, commands = [] }: ToolDeclaration): boolean {
  const all = [...options, ...commands.flatMap((command) => command.options)]
  const hasAddress = all.some(({ name }) => name === 'bootstrap-server')
  return !isForPerson(machine) && (!hasAddress || words.some((word) => /^--?bootstrap/.test(word)))
}

async function advise(error: unknown): Promise<string | null> {
  if (words.some(isHelp)) return null
  return (await import('./program/advise.ts')).advise([name, ...words], error)
}

function isHelp(word: string | undefined): boolean {
  return word === '--help' || word === '-h'
}

/** Only before other options, because after one the word could be its value. */
function asksForHelp(): boolean {
  return isHelp(words[0]) || (words.length === 2 && !words[0]!.startsWith('-') && isHelp(words[1]))
}
