import type { CommandNames } from '../../compat/command-names.ts'
import type { Clock } from '../../host/clock.ts'
import type { EndingSignal } from '../../host/ending-signals.ts'
import type { Input, Output } from '../../host/stdio.ts'
import type { Spellings } from '../options/words.ts'

/** The environment of a tool. Tests replace it. */
export interface Machine {
  readonly argv: readonly string[]
  /** The words after `--exec PROGRAM`. They aren't in `argv`, so nothing takes them for options. */
  readonly programArguments?: readonly string[]
  readonly env: { readonly [name: string]: string | undefined }
  readonly stdin: Input
  readonly stdout: Output
  readonly stderr: Output
  readonly clock: Clock
  /** Reads a line from the terminal, and leaves piped input alone. */
  readonly readAnswer?: (withdrawn?: Promise<void>) => Promise<string>
  /** The verb of `jackdaw` that runs the tool, such as `produce`. */
  readonly verb?: string
  /** The tool or command that is running, for the messages of code that several of them share. */
  readonly command?: string
  /** Whether Kafka's tool would accept the parsed command line. Only `audience.ts` reads it. */
  readonly hasKafkaSyntax?: boolean
  /** The real outputs, while a `kafka-*` launcher treats them as pipes. See `audience.ts`. */
  readonly hiddenTerminal?: Pick<Machine, 'stdout' | 'stderr'> | undefined
  /** Whether stdout carries CSV or JSON, which a notice would corrupt. */
  readonly printsDocument?: boolean
  readonly commands: CommandNames
  /** The aliases that the user typed, so that errors can use the same names. */
  readonly spellings?: Spellings
  /** Set if `--home` names another cluster than the default. It already applies to stderr. */
  readonly homeAdvice?: HomeAdvice
  /**
   * `take` is called once, for the first Ctrl-C, SIGTERM or closed terminal. A second signal ends
   * the process immediately, after a call of `beforeExit`.
   */
  onSignal(take: (signal: Signal) => void, beforeExit?: () => void): void
}

export interface HomeAdvice {
  /** Adds `--home` to each suggested command in double quotes. */
  complete(text: string): string
  /** Marks a text as the user's, so that no command in it is changed. */
  keep(text: string): void
}

/**
 * The name that precedes a message. Shared code passes `jackdaw` as the tool. A terminal always
 * gets `jackdaw COMMAND`, however the command was started.
 */
export function commandName(
  tool: string,
  { verb, command, stderr }: Pick<Machine, 'verb' | 'command' | 'stderr'>,
): string {
  const name = tool === 'jackdaw' ? command : tool
  const shown = verb ?? (stderr.isTerminal ? name : undefined)
  return shown === undefined ? tool : `jackdaw ${shown}`
}

/** The same machine, but without output to stderr. */
export function silent(machine: Machine): Machine {
  return { ...machine, stderr: { ...machine.stderr, write() {} } }
}

/** The same machine, but without any output. */
export const mute = (machine: Machine): Machine => ({
  ...silent(machine),
  stdout: { ...machine.stdout, write() {} },
})

export type Signal = EndingSignal

/** The exit codes that shells expect after a signal. */
export const exitCodeOf = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const satisfies Record<
  Signal,
  number
>
