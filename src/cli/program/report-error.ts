import { CommanderError } from 'commander'
import { UserError } from '../../base/user-error.ts'
import { ClusterError } from '../../cluster/brokers.ts'
import { describeError } from '../../protocol/describe-error.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isClosedPipe } from '../errors/tool-error.ts'
import type { Machine } from '../run/machine.ts'

export function reportError(error: unknown, { argv, stderr }: Machine): number {
  // commander has already printed the error. For its own help it throws as well.
  if (error instanceof CommanderError) return error.exitCode
  if (isClosedPipe(error)) return 0
  const isOurs = [ClusterError, KafkaError, UserError].some((each) => error instanceof each)
  const known = isOurs || isSystemError(error)
  if (argv.includes('--debug') && error instanceof Error) stderr.write(`${error.stack}\n`)
  else stderr.write(`jackdaw: ${describeError(error)}${known ? '' : ' (--debug shows more)'}\n`)
  return 1
}

function isSystemError(error: unknown): error is Error {
  return error instanceof Error && 'syscall' in error
}
