/**
 * `jackdaw` runs the tools, which parse their own options as Kafka's do, and its own verbs, which
 * control the local cluster.
 */

import { type Shorthand, short, toolWords } from './program/shorthands.ts'
import { runTool, systemMachine } from './run/run-tool.ts'
import { findTool } from './tools.ts'

if (process.argv[2] === 'help' && findTool(process.argv[3] ?? '') !== undefined) {
  // Each tool has its own help.
  process.argv.splice(2, 2, process.argv[3]!, '--help')
}
const machine = systemMachine('jackdaw')
const named = process.argv[2] ?? ''
const shorthand = Object.hasOwn(short, named) ? short[named] : undefined
const tool = findTool(named)
if (shorthand !== undefined && ['--help', '-h'].includes(machine.argv[1] ?? '')) {
  void printShorthandHelp(shorthand)
} else if (shorthand !== undefined) {
  passOn(toolWords(shorthand, machine.argv.slice(1), machine))
  void shorthand.load().then((tool) => runTool(tool, named))
} else if (tool !== undefined) {
  passOn(machine.argv.slice(1))
  void tool().then((loaded) => runTool(loaded))
} else {
  void import('./program/program.ts').then(async ({ runVerb }) =>
    process.exit(await runVerb(machine)),
  )
}

/** Replaces the command line of this process, because a tool reads it from there. */
function passOn(words: readonly string[]): void {
  process.argv.splice(2, process.argv.length, ...words)
  process.env.JACKDAW_COMMAND ??= `jackdaw ${named}`
}

async function printShorthandHelp(shorthand: Shorthand): Promise<void> {
  const [{ shorthandHelp }, { declaration }] = await Promise.all([
    import('./program/shorthand-help.ts'),
    shorthand.load(),
  ])
  machine.stdout.write(shorthandHelp(named, shorthand, declaration))
}
