/** The entry point of a tool that has a program of its own, such as `bin/topics`. */
import { runTool, systemMachine } from '../run/run-tool.ts'
import type { Tool } from '../run/tool.ts'

export async function runDirectly(tool: Tool): Promise<never> {
  const { declaration } = tool
  const machine = systemMachine(declaration.name)
  // A tool starts sooner without the code of the help.
  const asksForHelp =
    machine.argv.includes('-h') &&
    (await import('./main-tools.ts')).asksForMainScreen(declaration, machine)
  if (!asksForHelp) return runTool(tool, machine)
  const { runToolHelp } = await import('./print-help.ts')
  const request = { tool: declaration.name, called: machine.commands.own }
  process.exit(await runToolHelp({ ...request, action: undefined, isBrief: true }, machine))
}
