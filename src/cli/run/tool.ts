import type { ToolDeclaration } from '../options/declare.ts'
import type { Options } from '../options/options.ts'
import type { Machine } from './machine.ts'

/** A command-line tool. `run` returns the exit code, or throws an error for `reportError`. */
export interface Tool {
  readonly declaration: ToolDeclaration
  /**
   * Whether the tool prints records or reports without end. It then ends when the reader closes the
   * pipe.
   */
  readonly endsWithReader?: true
  /** Throws for words that the parser would misread or ignore. It precedes all other checks. */
  checkWords?(machine: Machine): Promise<void>
  /** Null if the command line doesn't parse, or asks for the help or the version. */
  tryParse(machine: Machine): Options | null
  /** Throws if `run` would refuse the command line before it contacts a cluster. */
  check(machine: Machine): Promise<{ readonly joinsGroup: boolean }>
  run(machine: Machine): Promise<number>
  /**
   * Formats an error as Kafka's tool prints it. By default, it's printed like an uncaught Java
   * exception.
   */
  readonly failure?: (error: unknown, machine: Machine) => unknown
}
