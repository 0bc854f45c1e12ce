/** Decides who is calling a tool and which cluster they mean, once its command line is parsed. */

import { formatCommand } from '../../inspect/connect-options.ts'
import { findTarget, readTargetOptions, type Target } from '../connect/target.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from '../options/options.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { shows } from '../output/display.ts'
import { isKafkaScript, isOwnCommand, withSyntax } from './audience.ts'
import { commandName, type Machine } from './machine.ts'

/** A parsed command line, and where it runs. */
export interface Call<Name extends ToolOption = ToolOption> {
  readonly options: Options<Name>
  readonly machine: Machine
}

/**
 * What the runner hands to a tool. The target is resolved on demand, because that can fail, and
 * each of Kafka's tools has its own order of errors.
 */
export interface LazyInvocation<Name extends ToolOption = ToolOption> extends Call<Name> {
  /** The name of the tool. */
  readonly tool: string
  /** The command that was selected, if the tool has commands. */
  readonly command: string | null
  readonly presentation: Presentation
  resolve(): Promise<Invocation<Name>>
}

export interface Invocation<Name extends ToolOption = ToolOption>
  extends Omit<LazyInvocation<Name>, 'command' | 'resolve'> {
  readonly target: Target
}

/** How results and failures are reported. */
export interface Presentation {
  /** The prefix of messages, such as `jackdaw produce`. */
  readonly name: string
  /** Prints a warning about data, with a hint on each further line. */
  warn(message: string, ...hints: string[]): void
  /** Prints a notice that Kafka's tool writes to stdout. Own commands keep stdout for data. */
  notify(text: string): void
}

export function createInvocation<Name extends ToolOption>(
  tool: string,
  call: Call<Name>,
  command: string | null = null,
  knownTarget?: Target,
): LazyInvocation<Name> {
  const { options } = call
  const machine = withSyntax(
    { ...call.machine, command: tool, printsDocument: asksForDocument(options) },
    options,
  )
  const parts = { tool, options, machine, presentation: resolvePresentation(tool, machine) }
  const resolve = async () => ({
    ...parts,
    target: knownTarget ?? (await findTarget(options, machine)),
  })
  return { ...parts, command, resolve }
}

const asksForDocument = (options: Options): boolean =>
  options.has('export') || options.all('output').includes('json')

export function resolvePresentation(tool: string, machine: Machine): Presentation {
  const name = commandName(tool, machine)
  return {
    name,
    warn: (...lines) => warnAboutData(machine, name, ...lines),
    notify: (text) => notify(machine, text),
  }
}

/**
 * Prints a notice that Kafka's tool writes to stdout. Own commands, exports and JSON keep stdout
 * for data, and they and terminals get `sentence` instead, if there is one.
 */
export function notify(machine: Machine, text: string, sentence?: string): void {
  const isForData = isOwnCommand(machine) || (machine.printsDocument && !isKafkaScript(machine))
  if (sentence !== undefined && (isForData || shows('layout', machine)))
    warnAboutData(machine, commandName('jackdaw', machine), sentence)
  else machine[isForData ? 'stderr' : 'stdout'].write(text)
}

/** The exit code for a failure after which Kafka's tool exits with 0. */
export const failureCode = ({ machine }: Call): number => (isKafkaScript(machine) ? 0 : 1)

/** Formats a command for the cluster of this call, spelled like the command that was typed. */
export const suggest = (words: readonly string[], { options, machine }: Call): string =>
  formatCommand(words, readTargetOptions(options), machine.commands.of)
