/**
 * The entry point of `jackdaw`. Kafka's tools parse their own options, exactly as Apache's do.
 * Jackdaw's own commands go through `program/`.
 */
import { findShorthand, translateShorthand } from './program/shorthands.ts'
import { commandNames } from './run/command-names.ts'
import { runTool, systemMachine } from './run/run-tool.ts'
import { findTool } from './tools.ts'

const machine = systemMachine('jackdaw')
const isToolHelp = machine.argv[0] === 'help' && findTool(machine.argv[1] ?? '') !== undefined
const [name = '', ...words] = isToolHelp ? [machine.argv[1]!, '--help'] : machine.argv
const shorthand = findShorthand(name)
const loadTool = shorthand?.load ?? findTool(name)

if (loadTool === undefined || (shorthand !== undefined && asksForHelp())) {
  void import('./program/program.ts').then(async ({ runProgram }) =>
    process.exit(await runProgram(machine)),
  )
} else {
  void loadTool().then((tool) => {
    const { declaration } = tool
    const called = machine.env.JACKDAW_COMMAND ?? `jackdaw ${name}`
    const given = { ...machine, argv: words, commands: commandNames(called, declaration.name) }
    if (shorthand === undefined) return runTool(tool, given)
    return runTool(tool, { ...given, verb: name }, () =>
      translateShorthand(shorthand, declaration, given),
    )
  })
}

/** Only before other options, because after one the word could be its value. */
function asksForHelp(): boolean {
  const isHelp = (word: string | undefined) => word === '--help' || word === '-h'
  return isHelp(words[0]) || (words.length === 2 && !words[0]!.startsWith('-') && isHelp(words[1]))
}
