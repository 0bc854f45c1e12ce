import { KafkaError } from '../../protocol/errors.ts'
import type { Machine } from '../run/machine.ts'

/**
 * The text that replaces an error's message, if the command line was a guess that the table knows.
 * `typed` has the words after `jackdaw`.
 */
export async function advise(
  typed: readonly string[],
  error: unknown,
  machine: Machine,
): Promise<string | null> {
  if (isFromCluster(error)) return null
  const { correct, formatCorrection } = await import('./guesses/correct.ts')
  const correction = await correct(
    typed.filter((word) => word !== '--debug'),
    machine,
  )
  return correction && formatCorrection(correction)
}

/** A command that got as far as the cluster was understood. A bad address never gets there. */
const isFromCluster = (error: unknown): boolean =>
  error instanceof KafkaError
    ? error.error !== 'INVALID_CONFIG'
    : error instanceof Error && isFromCluster(error.cause)
