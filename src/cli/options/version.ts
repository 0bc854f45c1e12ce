import { usageError } from '../../compat/tool-error.ts'
import type { Machine } from '../run/machine.ts'
import { kafkaVersion } from './common.ts'
import type { ToolDeclaration } from './declare.ts'
import type { Options } from './options.ts'

/**
 * Handles --help, --version and an empty command line, before the tool's own checks. Returns true
 * if it has printed the version.
 */
export function printsVersion(
  options: Options,
  declaration: ToolDeclaration,
  { argv, stdout }: Machine,
): boolean {
  if (argv.length === 0) throw usageError(declaration.summary)
  if (options.has('help')) throw usageError(declaration.helpSummary ?? declaration.summary)
  if (options.has('version')) stdout.write(`${kafkaVersion}\n`)
  return options.has('version')
}
