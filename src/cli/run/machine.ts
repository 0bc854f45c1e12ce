import type { CommandNames } from '../../compat/command-names.ts'
import type { Clock } from '../../host/clock.ts'
import type { Input, Output } from '../../host/stdio.ts'
import type { Spellings } from '../options/words.ts'

/** The environment of a tool. Tests replace it. */
export interface Machine {
  readonly argv: readonly string[]
  readonly env: { readonly [name: string]: string | undefined }
  readonly stdin: Input
  readonly stdout: Output
  readonly stderr: Output
  readonly clock: Clock
  /** Reads a line from the terminal, and leaves piped input alone. */
  readonly readAnswer?: () => Promise<string>
  /** The verb of `jackdaw` that runs the tool, such as `produce`. */
  readonly verb?: string
  /** Whether Kafka's tool would accept the parsed command line. Only `audience.ts` reads it. */
  readonly hasKafkaSyntax?: boolean
  readonly commands: CommandNames
  /** The aliases that the user typed, so that errors can use the same names. */
  readonly spellings?: Spellings
  /**
   * `take` is called once, for the first Ctrl-C, SIGTERM or closed terminal. A second signal ends
   * the process immediately, after a call of `beforeExit`.
   */
  onSignal(take: (signal: Signal) => void, beforeExit?: () => void): void
}

/** The name of a tool in its messages. */
export function commandName(tool: string, { verb }: Pick<Machine, 'verb'>): string {
  return verb === undefined ? tool : `jackdaw ${verb}`
}

/** The same machine, but without output to stderr. */
export function silent(machine: Machine): Machine {
  return { ...machine, stderr: { ...machine.stderr, write() {} } }
}

export type Signal = 'SIGHUP' | 'SIGINT' | 'SIGTERM'

/** The exit codes that shells expect after a signal. */
export const exitCodeOf = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const satisfies Record<
  Signal,
  number
>
