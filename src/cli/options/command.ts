/**
 * Declares one of Jackdaw's own commands as data. The parser, `--help`, shell completion and the
 * pages in docs/reference/cli are all generated from it.
 */

import type { Context } from '../run/context.ts'
import type { Machine } from '../run/machine.ts'
import type { Tool } from '../run/tool.ts'
import type { CommandValues } from './command-values.ts'
import type { Example } from './declare.ts'

export const commandGroups = [
  'Cluster',
  'Data',
  'Monitoring',
  'Testing',
  'Migration',
  'Setup',
] as const

/** How the help presents a command's options. It names them with their dashes. */
export interface HelpLayout {
  /** The options of `-h`, each with one short line. By default, it has all but the shared ones. */
  readonly main?: { readonly [option: string]: string }
  /** The options under each heading of `--help`, separated by spaces. */
  readonly sections?: { readonly [heading: string]: string }
  /** Replacements for descriptions that only make sense in the help of a Kafka tool. */
  readonly descriptions?: { readonly [option: string]: string }
}

interface Described extends HelpLayout {
  readonly name: string
  /** One line without a full stop, short enough for `jackdaw help --all`. */
  readonly summary: string
  /** Paragraphs that follow the summary in the help. */
  readonly details?: readonly string[]
  /** Internal commands have no group, and aren't listed anywhere. */
  readonly group?: (typeof commandGroups)[number]
  /** The commonest ones come first, because `-h` shows as many as it has room for. */
  readonly examples: readonly Example[]
}

/** A command that commander parses. */
export interface Command extends Described {
  /** Replaces the usage that is derived from the arguments. */
  readonly usage?: string
  readonly arguments?: readonly CommandArgument[]
  readonly options?: readonly CommandOption[]
  /** Options that many commands have. The help lists them last. */
  readonly shared?: readonly CommandOption[]
  readonly subcommands?: readonly Command[]
  /** The command or Kafka tool that this is a subcommand of, if it's declared apart from that. */
  readonly parent?: string
  /** The exit code for errors such as an invalid command line, if 1 has another meaning. */
  readonly errorExitCode?: (error: unknown) => number
  /** Options after the first argument belong to another program. */
  readonly passesThrough?: true
  /** The command may print indefinitely, so it exits when its stdout is closed. */
  readonly endsWithReader?: true
  /** The command runs brokers or a user's program, so `nohup` doesn't change what SIGHUP does. */
  readonly keepsHangUp?: true
  /**
   * Imports the command's code and runs it. Resolves with the exit code, or with nothing for 0.
   * `values` has the arguments and options by their names in camel case.
   */
  readonly run?: (context: Context, values: Values) => Promise<unknown>
}

// biome-ignore lint/suspicious/noExplicitAny: `defineCommand` gives each command its own type
export type Values = any

/** Declares a command whose `run` can read only the arguments and options that it declares. */
export const defineCommand = <
  const Arguments extends readonly CommandArgument[] = [],
  const Own extends readonly CommandOption[] = [],
  const Shared extends readonly CommandOption[] = [],
>(
  command: Omit<Command, 'arguments' | 'options' | 'shared' | 'run'> & {
    readonly arguments?: Arguments
    readonly options?: Own
    readonly shared?: Shared
    readonly run?: (
      context: Context,
      values: NoInfer<CommandValues<Arguments[number], Own[number] | Shared[number]>>,
    ) => Promise<unknown>
  },
): Command => command

/** What the shell offers for a value: names to look up, or a fixed list. */
export type Completion =
  | ('file' | 'topic' | 'group' | 'topic-or-group' | 'cluster' | 'subject' | 'broker')
  | readonly string[]

export interface CommandArgument {
  /** As commander writes it: `<topic>`, `[ids...]`. */
  readonly syntax: string
  /** Its name in `values`, if that differs from the name in the syntax. */
  readonly key?: string
  readonly description: string
  readonly completes?: Completion
}

export interface CommandOption {
  /** As commander writes them: `--port <number>`, `-f, --follow`, `--no-registry`. */
  readonly flags: string
  readonly description: string
  /** Only for the help. The command applies the default itself. */
  readonly default?: string
  /** Other names of the option. */
  readonly aliases?: readonly string[]
  readonly repeatable?: true
  readonly required?: true
  /** The option makes the command change or delete what it would otherwise show or keep. */
  readonly changes?: true
  readonly completes?: Completion
  /** The option is rejected without one of these options, because it would have no effect. */
  readonly needs?: readonly string[]
  /** The option is rejected together with any of these options. */
  readonly conflicts?: readonly string[]
}

/** A command that runs a Kafka tool with other defaults, such as `jackdaw consume`. */
export interface Shorthand extends Described {
  readonly usage: string
  readonly tool: string
  readonly load: () => Promise<Tool>
  /** The tool's option that receives the first argument. */
  readonly subject: 'topic' | 'group'
  /** Whether several adjacent names are allowed. The subject gets them as a list with commas. */
  readonly takesSeveral?: true
  /** The tool's options that this command implies. */
  readonly presets: (words: readonly string[], machine: Machine) => string[]
  /** The tool's options that make no sense for this command, and are rejected. */
  readonly inapplicable?: readonly string[]
  /** Other names of the tool's options. A replacement such as `--to=end` includes the value. */
  readonly aliases?: { readonly [alias: string]: string }
}

export const isShorthand = (command: Command | Shorthand): command is Shorthand => 'tool' in command

/** The long name with its dashes, such as `--follow` or `--no-registry`. */
export const optionName = ({ flags }: CommandOption): string => /--[\w-]+/.exec(flags)![0]
