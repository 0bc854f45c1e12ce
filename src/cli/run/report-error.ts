import { exceptionText, isException } from '../../compat/exceptions.ts'
import { isClosedPipe, isFinal, ToolError } from '../../compat/tool-error.ts'
import { nameUnknownError } from '../../host/system-errors.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { HungUp } from '../../wire/hung-up.ts'
import { reasonOf } from '../../wire/reasons.ts'
import type { ToolDeclaration } from '../options/declare.ts'
import { askedHelp, helpText } from '../options/help.ts'
import { respell } from '../options/words.ts'
import { rewordKafkaText } from '../output/kafka-wording.ts'
import { printProblem } from '../output/messages.ts'
import { isForPerson, isOwnCommand, revealTerminal, standsInForKafka } from './audience.ts'
import { commandName, type Machine } from './machine.ts'
import type { Tool } from './tool.ts'

/**
 * Prints an error and returns the exit code. A person at a terminal gets a sentence, a script gets
 * the output of Kafka's tool. With --debug it adds the stack trace.
 */
export function reportError(
  error: unknown,
  { tool, machine }: { tool: Tool; machine: Machine },
): number {
  try {
    return printError(error, tool, machine)
  } catch (failure) {
    // The reader of the output is gone, so the error cannot be printed.
    if (isClosedPipe(failure)) return 1
    if ((failure as NodeJS.ErrnoException).syscall !== 'write') throw failure
    printProblem(machine, commandName(tool.declaration.name, machine), describeError(failure))
    return 1
  }
}

function printError(thrown: unknown, tool: Tool, machine: Machine): number {
  // The reader has closed the pipe, as `| head` does. That is not an error.
  if (isClosedPipe(thrown)) return 0
  const { argv, stderr } = machine
  // An exception may quote a line of the user's input, so `--home` must not be added to a command
  // in it. Only an error from the cluster can contain a command that Jackdaw suggests.
  if (isException(thrown) && !hasKafkaCause(thrown)) machine.homeAdvice?.keep(thrown.message)
  if (argv.includes('--debug') && thrown instanceof Error) stderr.write(`${stacksOf(thrown)}\n`)
  const error = toToolError(isFinal(thrown) ? thrown : (tool.failure?.(thrown, machine) ?? thrown))
  // Some of Kafka's tools print an error and exit with 0, so a script can only tell by the text.
  const reader = error instanceof ToolError && error.code === 0 ? machine : revealTerminal(machine)
  if (!isForPerson(reader)) return printForScript(error, tool, machine)
  const code = printForPerson(error, tool, reader)
  const reason = standsInForKafka(machine) ? explainTimeout(error) : null
  if (reason !== null) printProblem(reader, commandName(tool.declaration.name, reader), reason)
  return code
}

const hasKafkaCause = (error: unknown): boolean =>
  error instanceof KafkaError || (error instanceof Error && hasKafkaCause(error.cause))

/** A client that imitates Kafka's doesn't say why it couldn't connect. */
function explainTimeout(error: unknown): string | null {
  if (!(error instanceof Error)) return null
  if (!(error instanceof KafkaError && error.error === 'REQUEST_TIMED_OUT'))
    return explainTimeout(error.cause)
  return error.cause instanceof HungUp
    ? 'the broker closed the connection; if it requires TLS or SASL, set security.protocol'
    : reasonOf(error)
}

/** Errors from the layers below have no Java counterpart, so scripts get their message too. */
function toToolError(error: unknown): unknown {
  if (error instanceof ToolError || !isFinal(error)) return error
  return new ToolError(error.message, { cause: error })
}

function printForScript(error: unknown, { declaration }: Tool, machine: Machine): number {
  const { stdout, stderr, commands } = machine
  if (!(error instanceof ToolError && isFinal(error))) {
    stderr.write(exceptionText(error))
    return 1
  }
  stdout.write(error.output?.stdout ?? '')
  stderr.write(error.output === null ? `${error.message}\n` : (error.output.stderr ?? ''))
  if (error.withHelp) stderr.write(helpText(declaration, commands))
  return error.code
}

/**
 * Prints a sentence and a hint. The help is only printed on request, because it would scroll the
 * error off the screen.
 */
function printForPerson(error: unknown, { declaration }: Tool, machine: Machine): number {
  const { stdout, stderr, argv, commands } = machine
  const sentence = nameUnknownError(describeError(error), error)
  if (isHelp(sentence, declaration)) {
    const wasAsked = argv.length > 0
    const output = wasAsked ? stdout : stderr
    output.write(askedHelp(declaration, machine, sentence))
    return wasAsked ? 0 : 1
  }
  const { hint = null, output = null, code = 1 } = error instanceof ToolError ? error : {}
  const hints = hint === null ? [] : [typeof hint === 'string' ? hint : hint(commands)]
  if (sentence === '') stderr.write(hints.map((line) => `${line}\n`).join(''))
  else {
    const reworded = respell(rewordKafkaText(sentence), machine.spellings)
    printProblem(machine, commandName(declaration.name, machine), reworded, ...hints)
  }
  // A script that runs Kafka's tool may parse this, even while stderr is a terminal.
  if (!stdout.isTerminal && !isOwnCommand(machine)) stdout.write(output?.stdout ?? '')
  return code
}

/**
 * Whether the sentence is only the tool's summary. The tools throw it for --help and for an empty
 * command line.
 */
const isHelp = (sentence: string, { summary, helpSummary }: ToolDeclaration): boolean =>
  [summary, helpSummary].includes(sentence)

function stacksOf(error: Error): string {
  const cause = error.cause instanceof Error ? `\nCaused by: ${stacksOf(error.cause)}` : ''
  return `${error.stack ?? error.message}${cause}`
}
