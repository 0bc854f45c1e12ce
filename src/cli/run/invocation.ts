/** Decides who is calling a tool and which cluster they mean, once its command line is parsed. */

import { formatCommand } from '../../inspect/connect-options.ts'
import { findTarget, readTargetOptions, type Target } from '../connect/target.ts'
import type { ToolOption } from '../option-names.ts'
import type { Options } from '../options/options.ts'
import { warnAboutData } from '../output/data-warning.ts'
import { commandName, isForPerson, type Machine } from './machine.ts'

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
  readonly behaviour: Behaviour
  readonly presentation: Presentation
  resolve(): Promise<Invocation<Name>>
}

export interface Invocation<Name extends ToolOption = ToolOption>
  extends Omit<LazyInvocation<Name>, 'command' | 'resolve'> {
  readonly target: Target
}

/**
 * What is validated, stored, created and committed depends on this, on the options and on the
 * input. The only exceptions are in `terminal-rules.ts`.
 */
export interface Behaviour {
  /** Whether the tool runs as one of Jackdaw's own commands, such as `jackdaw produce`. */
  readonly isOwnCommand: boolean
}

/** How results and failures are reported. */
export interface Presentation {
  /** The prefix of messages, such as `jackdaw produce`. */
  readonly name: string
  /** Whether messages are sentences instead of Java's exceptions and log events. */
  readonly isForPerson: boolean
  readonly isKafkaScript: boolean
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
  const machine = { ...call.machine, isKafkaScript: isKafkaScript(call) }
  const parts = {
    tool,
    options,
    machine,
    behaviour: { isOwnCommand: machine.verb !== undefined },
    presentation: resolvePresentation(tool, call),
  }
  const resolve = async () => ({
    ...parts,
    target: knownTarget ?? (await findTarget(options, machine)),
  })
  return { ...parts, command, resolve }
}

export function resolvePresentation(tool: string, call: Call): Presentation {
  const { machine } = call
  const name = commandName(tool, machine)
  return {
    name,
    isForPerson: isForPerson(machine),
    isKafkaScript: isKafkaScript(call),
    warn: (...lines) => warnAboutData(machine, name, ...lines),
    notify: (text) => notify(machine, text),
  }
}

export function notify({ verb, stdout, stderr }: Machine, text: string): void {
  ;(verb === undefined ? stdout : stderr).write(text)
}

/**
 * Jackdaw's options that still leave a command line a Kafka script, because they change no result.
 */
const neutralOptions = ['debug', 'home', 'no-start', 'allow-writes']

/**
 * Whether Apache Kafka's tool could run this command line, and no person reads the output. Such a
 * script gets exactly the output and the exit codes of that tool, even if ours would be better.
 */
export function isKafkaScript({ options, machine }: Call): boolean {
  const addresses = (['bootstrap-server', 'bootstrap-controller'] as const).filter((name) =>
    options.declares(name),
  )
  return (
    !isForPerson(machine) &&
    (addresses.length === 0 || addresses.some((name) => options.has(name))) &&
    options.ours.every((name) => neutralOptions.includes(name))
  )
}

/** The exit code for a failure after which Kafka's tool exits with 0. */
export const failureCode = (call: Call): number => (isKafkaScript(call) ? 0 : 1)

/** Formats a command for the cluster of this call, spelled like the command that was typed. */
export const suggest = (words: readonly string[], { options, machine }: Call): string =>
  formatCommand(words, readTargetOptions(options), machine.commands.of)
