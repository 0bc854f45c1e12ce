/**
 * The entry point of `jackdaw`. Kafka's tools parse their own options, exactly as Apache's do.
 * Jackdaw's own commands go through `program/`.
 */

import { findRoute } from './program/route.ts'
import { runTool, systemMachine } from './run/run-tool.ts'

void main()

async function main(): Promise<never> {
  const machine = systemMachine('jackdaw')
  const route = await findRoute(machine)
  if (route.kind === 'program') {
    const { runProgram } = await import('./program/program.ts')
    process.exit(await runProgram({ ...machine, argv: route.argv }))
  }
  if (route.kind === 'tool help') {
    const { runToolHelp } = await import('./program/print-help.ts')
    process.exit(await runToolHelp(route, machine))
  }
  const { tool, translate, guess } = route
  const advise = async (error: unknown) =>
    guess === undefined ? null : (await import('./program/advise.ts')).advise(guess, error, machine)
  return runTool(tool, route.machine, { translate, advise })
}
