import type { ToolError } from '../../compat/tool-error.ts'
import { parseCommand } from '../options/argparse.ts'
import { kafkaVersion } from '../options/common.ts'
import { askedHelp } from '../options/help.ts'
import type { Parser } from './define-tool.ts'

export interface ArgparseStyle {
  /** The output for an error in the command line, if it is not the usage and the error. */
  readonly parserFailure?: (error: ToolError) => ToolError
  /** The exit code after `--help`. */
  readonly helpCode?: number
  /** The output of `--version`. */
  readonly version?: string
  /** Whether an empty command line prints the help and succeeds. */
  readonly helpsIfEmpty?: boolean
}

/** The parser of Kafka's tools with commands, and of its verifiable clients. */
export const argparse4j =
  ({
    parserFailure,
    helpCode = 0,
    version = kafkaVersion,
    helpsIfEmpty,
  }: ArgparseStyle = {}): Parser =>
  (declaration, machine) => {
    const answer = (text: string, code: number) => {
      machine.stdout.write(text)
      return code
    }
    if (helpsIfEmpty && machine.argv.length === 0) return answer(askedHelp(declaration, machine), 0)
    const parsed = parseCommand(machine.argv, declaration, parserFailure)
    if (parsed.options.has('help')) return answer(askedHelp(declaration, machine), helpCode)
    return parsed.options.has('version') ? answer(`${version}\n`, 0) : parsed
  }
