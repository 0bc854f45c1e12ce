/** The ways in which Kafka's tools print an exception. */

import { logTime } from '../../base/format.ts'
import { UserError } from '../../base/user-error.ts'
import { exceptionText, textOf } from '../../compat/exceptions.ts'
import { type Hint, ToolError, tryHelp } from '../../compat/tool-error.ts'
import type { Clock } from '../../host/clock.ts'
import { describeError } from '../../protocol/describe-error.ts'

/**
 * The output of most of Kafka's tools for an exception: its message, its stack trace and an empty
 * line.
 */
export function traced(
  cause: unknown,
  {
    lead = '',
    log = '',
  }: {
    /** Printed before the message. */
    lead?: string
    /** Events that Kafka's client logs before the exception. */
    log?: string
  } = {},
): ToolError {
  const stderr = `${log}${lead}${textOf(cause)}\n${exceptionText(cause)}\n`
  return new ToolError(describeError(cause), { output: { stderr }, cause })
}

/** The output of Java for an exception that the tool does not catch. */
export function uncaught(cause: unknown): ToolError {
  const stderr = `Exception in thread "main" ${exceptionText(cause)}`
  return new ToolError(describeError(cause), { output: { stderr }, cause })
}

/** The output of tools that print only the exception's text. */
export function terse(cause: unknown): ToolError {
  return new ToolError(describeError(cause), { output: { stderr: `${textOf(cause)}\n` }, cause })
}

/** The exception's text and the tool's help, for an error in the command line. */
export function withHelp(cause: unknown): ToolError {
  const hint = (cause instanceof UserError ? cause.hint : null) ?? tryHelp
  const output = { stderr: `${textOf(cause)}\n` }
  return new ToolError(describeError(cause), { output, withHelp: true, hint, cause })
}

/**
 * The output of `topics` and `groups` for a failed request: a line on stdout and the exception in
 * the log.
 */
export function executionFailure(
  cause: unknown,
  {
    what,
    logger,
    clock,
    hint,
  }: { what: string; logger: string; clock: Clock; hint?: Hint | undefined },
): ToolError {
  const output = {
    stdout: `Error while executing ${what} command : ${textOf(cause)}\n`,
    stderr: `[${logTime(clock.now())}] ERROR ${exceptionText(cause)} (${logger})\n`,
  }
  return new ToolError(describeError(cause), { output, hint, cause })
}
