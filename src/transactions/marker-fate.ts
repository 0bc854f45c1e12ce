import type { ErrorName } from '../protocol/errors.ts'

/**
 * What follows from a leader's response to a marker. `fenced`: the partition has a marker of a
 * newer coordinator, so this one must stop. `ahead`: the partition has seen a later transaction of
 * the producer, and so needs no marker for this one.
 */
export type MarkerFate = 'done' | 'retry' | 'fenced' | 'ahead'

export function markerFate(error: ErrorName): MarkerFate {
  switch (error) {
    case 'NONE':
    // A log in an old message format has neither markers nor transactions.
    case 'UNSUPPORTED_FOR_MESSAGE_FORMAT':
      return 'done'
    case 'INVALID_PRODUCER_EPOCH':
      return 'ahead'
    case 'TRANSACTION_COORDINATOR_FENCED':
      return 'fenced'
    default:
      return 'retry'
  }
}
