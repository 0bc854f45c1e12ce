/** What the console consumer and the console share consumer have in common. */

import { joinWords, plural } from '../../../base/format.ts'
import { terminalText } from '../../../base/terminal-text.ts'
import { isException, textOf } from '../../../compat/exceptions.ts'
import { isClosedPipe, refused, ToolError } from '../../../compat/tool-error.ts'
import { findFilter } from '../../../inspect/messages/filter-options.ts'
import { describeError } from '../../../protocol/describe-error.ts'
import { readTargetOptions } from '../../connect/target.ts'
import type { FormatterChoice } from '../../formatters/choice.ts'
import { listFormatWarnings, loadToolFormats, printsFormats } from '../../formatters/formats.ts'
import type { Formatter } from '../../formatters/formatter.ts'
import type { Options } from '../../options/options.ts'
import { shows } from '../../output/display.ts'
import { logEvent } from '../../output/log.ts'
import { printProblem } from '../../output/messages.ts'
import { Progress } from '../../output/progress.ts'
import { isForPerson } from '../../run/audience.ts'
import { commandName, type Machine } from '../../run/machine.ts'
import { follows } from '../../run/own-command-rules.ts'
import type { RecordSchemas } from './consume.ts'
import { defaultFormatter } from './declaration.ts'

/** How long a person at a terminal waits for the last commit. Kafka's consumer waits up to 30 s. */
export const lastCommitTimeoutMs = 5000

/** How long a read waits for a registry without which it fails. */
const requiredRegistryTimeoutMs = 10_000

/** The errors of a tool. Scripts get them as events of this logger. */
export function reportsOf(logger: string) {
  return {
    failure(error: unknown, { clock }: Machine): ToolError {
      const what = 'Unknown error when running consumer: '
      const stderr = logEvent(clock, 'ERROR', what, { logger, error })
      return new ToolError(describeError(error), { output: { stderr }, cause: error })
    },
    log(machine: Machine, message: string, error: unknown): void {
      const { stderr, clock } = machine
      if (isForPerson(machine))
        printProblem(machine, commandName('jackdaw', machine), describeError(error))
      else stderr.write(logEvent(clock, 'ERROR', message, { logger, error }))
    },
  }
}

/** `topics` is empty for a pattern. Scripts may rely on Kafka's words. */
export function printTotal(count: number, topics: readonly string[], machine: Machine): void {
  const source = topics.length === 0 ? '' : ` from ${joinWords(topics)}`
  machine.stderr.write(
    shows('remarks', machine)
      ? `Read ${plural(count, 'record')}${source}.\n`
      : `Processed a total of ${count} messages\n`,
  )
}

export function makeFormatter(choice: FormatterChoice, machine: Machine): Promise<Formatter> {
  if (isForPerson(machine)) {
    for (const note of choice.notes) machine.stderr.write(`${note}\n`)
  }
  const { log } = reportsOf(defaultFormatter)
  return choice.make(machine, (message, error) => log(machine, message, error))
}

/**
 * `pretty` prints decoded records. The forms for programs keep the bytes, so that a producer can
 * write them again, unless --registry or a format asks for the decoded records.
 */
export async function schemasFor(
  tool: string,
  { options, choice, machine }: { options: Options; choice: FormatterChoice; machine: Machine },
): Promise<RecordSchemas | null> {
  const form = options.has('format') ? 'format' : (options.text('output') ?? 'plain')
  const registry = options.text('registry')
  const { schemaProperties: properties } = choice
  const isPlain = form === 'plain' && properties === undefined
  if (isPlain && registry !== undefined) {
    throw refused('--registry requires --output pretty, jsonl or objects')
  }
  const arePrinted =
    properties === undefined &&
    (form === 'pretty' || registry !== undefined || printsFormats(options))
  const areFiltered = findFilter(options, 'readsContent') !== undefined
  if (!arePrinted && !areFiltered) return null
  const areRequired =
    follows('requireDecoding', machine) &&
    arePrinted &&
    (registry !== undefined || form !== 'pretty')
  const checksFormats = areRequired && form !== 'pretty' && !options.has('skip-message-on-error')
  const loaded = await loadToolFormats(options)
  const formats = loaded && { ...loaded, areRequired: checksFormats }
  const report = (reason: string) =>
    machine.stderr.write(`${commandName(tool, machine)}: ${terminalText(reason)}\n`)
  for (const warning of listFormatWarnings(formats)) report(warning)
  if (isPlain) {
    const { withFormats } = await import('../../../record-json/format-decoder.ts')
    return formats && { decoder: withFormats(null, formats, report), arePrinted, areRequired }
  }
  const { openDecoder } = await import('../../connect/record-decoder.ts')
  const from = { ...readTargetOptions(options), ...(properties && { properties }) }
  const patience = areRequired ? { timeoutMs: requiredRegistryTimeoutMs } : {}
  const decoder = await openDecoder(from, machine, report, formats, patience)
  return { decoder, arePrinted, areRequired, use: { awaitsRetry: areFiltered || areRequired } }
}

/**
 * Progress is only shown if the records go to a file. A program behind a pipe may write to the
 * terminal itself.
 */
export function progressOf(machine: Machine, messagesMax: unknown): Progress | null {
  if (!shows('progress', machine) || machine.stdout.isFile !== true) return null
  const isCounted = typeof messagesMax === 'number' && messagesMax > 0
  return new Progress(machine, isCounted ? { records: messagesMax } : null)
}

/**
 * The value of --max-messages, or the error in it. Kafka's tool reports that error only after it
 * has created the consumer.
 */
export function limit(options: Options): number | ToolError {
  try {
    return options.integer('max-messages') ?? -1
  } catch (error) {
    if (isException(error)) return error
    throw error
  }
}

/** Whether this is the exception of --timeout-ms. Only that one has no text in Kafka's tool. */
export const isTimeout = (error: unknown): boolean => textOf(error) === null

export function printShutdown({ stdout }: Machine): void {
  try {
    stdout.write('shutdown_complete\n')
  } catch (error) {
    if (!isClosedPipe(error)) throw error
  }
}
