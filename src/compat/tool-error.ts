import { UserError } from '../base/user-error.ts'
import type { CommandNames } from './command-names.ts'

/** What the user can do about the error. A function gets the names of the commands. */
export type Hint = string | ((commands: CommandNames) => string) | null

export const tryHelp: Hint = ({ own }) => `Try: ${own} --help`

/** An exception of Kafka's tools: the name of its class, and its text if it has one. */
export type Exception = { readonly name: string; readonly text: string | null }

/** The whole output of Kafka's tool for an error. */
export type Output = { readonly stdout?: string; readonly stderr?: string }

/**
 * The error that the tools throw. Its message is a sentence for a person. If Kafka's tool prints
 * something else, scripts get that: either an `exception`, which each tool prints in its own form,
 * or the complete `output`.
 */
export class ToolError extends UserError<Hint> {
  override name = 'ToolError'
  readonly exception: Exception | null
  readonly output: Output | null
  /** Whether scripts also get the tool's help, as from Kafka's tools after a wrong command line. */
  readonly withHelp: boolean
  readonly code: number

  constructor(
    sentence: string,
    {
      exception = null,
      output = null,
      withHelp = false,
      cause,
      hint = cause instanceof UserError ? cause.hint : null,
      code = 1,
    }: {
      exception?: Exception | null
      output?: Output | null
      withHelp?: boolean
      cause?: unknown
      /** The default is the hint of the cause. */
      hint?: Hint | undefined
      code?: number
    } = {},
  ) {
    super(sentence, { hint, cause })
    this.exception = exception
    this.output = output
    this.withHelp = withHelp
    this.code = code
  }

  /** Adds the name of the file to the sentence, which may begin with `line 3: `. */
  inFile(path: string): this {
    this.message = `${path}${/^line \d/.test(this.message) ? ', ' : ': '}${this.message}`
    return this
  }
}

/**
 * An error in the command line. Scripts get the message and the help, as from Kafka's tools.
 * `sentence` is for people, if they need another one.
 */
export function usageError(message: string, sentence = message): ToolError {
  const output = sentence === message ? null : { stderr: `${message}\n` }
  return new ToolError(sentence, { output, withHelp: true, hint: tryHelp })
}

/** The error for an invalid value of an option that only Jackdaw has. */
export function refused(message: string, cause?: unknown): ToolError {
  return new ToolError(message, { hint: tryHelp, cause })
}

/** Whether the error already has its output, so that the tool does not decide its form. */
export function isFinal(error: unknown): error is UserError<Hint> {
  return error instanceof ToolError ? error.exception === null : error instanceof UserError
}

export function isClosedPipe(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'EPIPE'
}
