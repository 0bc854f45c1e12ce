import { terminalText } from '../../base/terminal-text.ts'
import { UserError } from '../../base/user-error.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { isClosedPipe } from '../../compat/tool-error.ts'
import { nameUnknownError } from '../../host/system-errors.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { rewordKafkaText } from '../output/kafka-wording.ts'
import { printProblem } from '../output/messages.ts'
import type { Machine } from '../run/machine.ts'

/**
 * Prints `jackdaw <command>: <problem>` and returns the exit code. The fix goes on the next line:
 * it is either the error's hint or the second line of its message.
 */
export function reportError(
  error: unknown,
  { argv, stderr }: Machine,
  command: string | undefined,
): number {
  if (isClosedPipe(error)) return 0
  if (argv.includes('--debug') && error instanceof Error) {
    stderr.write(`${error.stack}\n`)
    return 1
  }
  const hint = findHint(error)
  const name = command === undefined ? 'jackdaw' : `jackdaw ${command}`
  // A system error quotes a path as it is.
  const sentence = isSystemError(error) ? terminalText(error.message) : describeError(error)
  printProblem(
    { stderr },
    name,
    rewordKafkaText(nameUnknownError(sentence, error)),
    ...(hint === null ? [] : [hint]),
  )
  return 1
}

function findHint(error: unknown): string | null {
  // A hint that is a function refers to the help of a Kafka tool.
  if (error instanceof UserError) return typeof error.hint === 'string' ? error.hint : null
  const isExpected =
    error instanceof ClusterError || error instanceof KafkaError || isSystemError(error)
  return isExpected ? null : 'Run the command again with --debug to see the stack trace.'
}

function isSystemError(error: unknown): error is Error {
  return error instanceof Error && 'syscall' in error
}
