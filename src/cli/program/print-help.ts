/** Loads and prints the help of one command. */

import { commandNames } from '../../compat/command-names.ts'
import type { Output } from '../../host/stdio.ts'
import { loadDeclaration } from '../declarations.ts'
import type { Command, Shorthand } from '../options/command.ts'
import type { Machine } from '../run/machine.ts'
import { describeCommand } from './command-help.ts'
import { printHelp } from './format-help.ts'
import { mainTools } from './main-tools.ts'
import { reportError } from './report-error.ts'
import type { ToolHelpRequest } from './route.ts'
import { describeShortForm } from './short-form-help.ts'
import { listActions } from './short-forms.ts'
import { describeMainTool, describeTool } from './tool-help.ts'

export async function printCommandHelp(
  command: Command | Shorthand,
  { title, isBrief }: { title: string; isBrief: boolean },
  output: Output,
): Promise<void> {
  printHelp(await describeCommand(command, title), isBrief, output)
}

/** Prints a tool's help as a command of its own, and returns the exit code. */
export const runToolHelp = (request: ToolHelpRequest, machine: Machine): Promise<number> =>
  printToolHelp(request, machine.stdout).then(
    () => 0,
    (error) => reportError(error, machine, request.tool),
  )

export async function printToolHelp(
  { tool, action, called, isBrief, isLauncher }: ToolHelpRequest,
  output: Output,
): Promise<void> {
  if (isBrief && action === undefined && !isLauncher && Object.hasOwn(mainTools, tool)) {
    const names = commandNames(called ?? '', tool)
    return printHelp(describeMainTool(await loadDeclaration(tool), names), true, output)
  }
  const help =
    action === undefined
      ? await describeTool(await loadDeclaration(tool))
      : await describeShortForm(tool, action, called)
  const hasBrief = help.main.length > 0 || listActions(tool).length > 0
  printHelp(help, isBrief && hasBrief, output)
}
