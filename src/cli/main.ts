/**
 * The entry point of `jackdaw`. Kafka's tools parse their own options, exactly as Apache's do.
 * Jackdaw's own commands go through `program/`.
 */

import { findRoute } from './program/route.ts'
import { formatShortForms } from './program/short-forms.ts'
import { isForPerson } from './run/audience.ts'
import { runTool, systemMachine } from './run/run-tool.ts'

void main()

async function main(): Promise<never> {
  const machine = systemMachine('jackdaw')
  const route = await findRoute(machine)
  if (route.kind === 'program') {
    const { runProgram } = await import('./program/program.ts')
    process.exit(await runProgram({ ...machine, argv: route.argv }))
  }
  if (route.kind === 'short form help') {
    const { formatShortFormHelp } = await import('./program/short-form-help.ts')
    machine.stdout.write(formatShortFormHelp(route.title, route.form, route.declaration))
    process.exit(0)
  }
  const { tool, translate, guess, shortFormsOf } = route
  if (shortFormsOf !== undefined) {
    // In a script, the tool prints its help to stderr.
    const output = isForPerson(machine) ? machine.stdout : machine.stderr
    output.write(['Everyday tasks:', ...formatShortForms(shortFormsOf), '', ''].join('\n'))
  }
  const advise = async (error: unknown) =>
    guess === undefined ? null : (await import('./program/advise.ts')).advise(guess, error, machine)
  return runTool(tool, route.machine, { translate, advise })
}
