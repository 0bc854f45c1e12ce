/** The runner of every tool: it parses the command line and hands the tool its invocation. */
import type { ToolError } from '../../compat/tool-error.ts'
import type { ToolOption } from '../option-names.ts'
import type { OptionName, ToolDeclaration } from '../options/declare.ts'
import type { Options } from '../options/options.ts'
import { parse } from '../options/parse.ts'
import { printsVersion } from '../options/version.ts'
import { createInvocation, type LazyInvocation } from './invocation.ts'
import type { Machine } from './machine.ts'
import type { Tool } from './tool.ts'

/** Returns an exit code instead if it has answered `--help` or `--version`. */
export type Parser = (
  declaration: ToolDeclaration,
  machine: Machine,
) => { readonly options: Options; readonly command?: string | null } | number

/** The options that a tool can read. */
export type Declared<Declaration extends ToolDeclaration> = OptionName<Declaration> & ToolOption

export function defineTool<Declaration extends ToolDeclaration>(
  declaration: Declaration,
  {
    parser = joptSimple(),
    run,
    ...traits
  }: Omit<Tool, 'declaration' | 'run'> & {
    parser?: Parser
    /** Returns the exit code. */
    run: (invocation: LazyInvocation<Declared<Declaration>>) => Promise<number>
  },
): Tool {
  return {
    ...traits,
    declaration,
    async run(machine) {
      const parsed = parser(declaration, machine)
      if (typeof parsed === 'number') return parsed
      const options = parsed.options as Options<Declared<Declaration>>
      return run(createInvocation(declaration.name, { options, machine }, parsed.command))
    },
  }
}

/** The parser of most of Kafka's tools. `report` gives its errors the form that the tool prints. */
export const joptSimple =
  (report?: (error: ToolError) => unknown): Parser =>
  (declaration, machine) => {
    const options = parse(machine.argv, declaration.options, report)
    return printsVersion(options, declaration, machine) ? 0 : { options }
  }
