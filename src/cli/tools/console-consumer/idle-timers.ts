/**
 * Decides when a read stops waiting for records. The timers count empty polls instead of reading a
 * clock, so that neither a suspended process nor a blocked write runs into a timeout.
 */

// How often to check whether a range has been read. Its last offsets may belong to transaction
// markers, which poll does not return.
export const sliceMs = 200

export interface IdleTimers {
  /** Since the last record. It only runs if there is a timeout. */
  readonly idleMs: number
  readonly cutOffMs: number
}

export const startedTimers: IdleTimers = { idleMs: 0, cutOffMs: 0 }

export interface EmptyPoll {
  /** How long to wait for a record. Negative for no limit. */
  readonly timeoutMs: number
  /** Without that timeout, how long to wait while the read is cut off. */
  readonly apiTimeoutMs: number
  /** Whether all that is left to read is in partitions without a leader that responds. */
  readonly isCutOff: boolean
}

/** Returns the timers after an empty poll, or why the read ends. */
export function advanceTimers(
  timers: IdleTimers,
  { timeoutMs, apiTimeoutMs, isCutOff }: EmptyPoll,
): IdleTimers | 'timeout' | 'cut off' {
  const hasTimeout = timeoutMs >= 0
  const idleMs = hasTimeout ? timers.idleMs + sliceMs : 0
  if (hasTimeout && idleMs >= timeoutMs) return 'timeout'
  const cutOffMs = isCutOff && !hasTimeout ? timers.cutOffMs + sliceMs : 0
  if (cutOffMs > apiTimeoutMs) return 'cut off'
  return { idleMs, cutOffMs }
}
