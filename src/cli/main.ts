/**
 * The entry point of `jackdaw`. Kafka's tools parse their own options, exactly as Apache's do.
 * Jackdaw's own commands go through `program/`.
 */

import { commandNames } from '../compat/command-names.ts'
import { findShortForm, type ShortForm, translateWords } from './program/short-forms.ts'
import { findShorthand, translateShorthand } from './program/shorthands.ts'
import { runTool, systemMachine } from './run/run-tool.ts'
import { findTool } from './tools.ts'

const machine = systemMachine('jackdaw')
const [name = '', ...words] = machine.argv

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
    return runTool(tool, own, () => translateShorthand(shorthand, declaration, given))
  if (form.flag !== undefined) {
    const title = `${called} ${form.action ?? 'list'}`
    if (form.words.some(isHelp)) {
      const { formatShortFormHelp } = await import('./program/short-form-help.ts')
      machine.stdout.write(formatShortFormHelp(title, form, declaration))
      process.exit(0)
    }
    const named = { ...own, commands: { ...commands, own: title } }
    return runTool(tool, named, () => translateWords(declaration, form))
  }
  if (/^(jackdaw )?kafka-/.test(called)) return runTool(tool, given)
  const short = findShortForm(declaration, given)
  if (short?.nested !== undefined) return runOwnCommand([name, short.nested, ...short.words])
  if (short !== null) return run(short.command ?? command, short)
  return runTool(tool, given, () => translateWords(declaration, form))
}

function isHelp(word: string | undefined): boolean {
  return word === '--help' || word === '-h'
}

/** Only before other options, because after one the word could be its value. */
function asksForHelp(): boolean {
  return isHelp(words[0]) || (words.length === 2 && !words[0]!.startsWith('-') && isHelp(words[1]))
}
