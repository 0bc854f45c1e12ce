/** Decides whether a supervisor restarts a broker that has ended, and when. */

export interface BrokerEnd {
  /** Null if a signal ended the process. */
  readonly code: number | null
  /** Nobody has run `stop` or `kill` for this broker since it started. */
  readonly isWanted: boolean
  /** Whether the broker answered clients before it ended. */
  readonly hasRun: boolean
  readonly ranMs: number
  /** The number of crashes in a row before this one. */
  readonly failures: number
}

export interface Restart {
  readonly delayMs: number
  readonly failures: number
}

const delayFirstMs = 200
const delayMaxMs = 30_000
/** A broker that ran for this long counts as healthy, and its failures as over. */
const steadyMs = 60_000
/** The exit codes of an orderly stop, and of a second SIGINT or SIGTERM during one. */
const orderlyExitCodes = [0, 130, 143]

export const isOrderlyExit = (code: number | null): boolean =>
  code !== null && orderlyExitCodes.includes(code)

/**
 * Returns null if the broker should not be restarted. If it fails before it answers clients,
 * another start would not help.
 */
export function restartAfter({
  code,
  isWanted,
  hasRun,
  ranMs,
  failures,
}: BrokerEnd): Restart | null {
  if (!isWanted || isOrderlyExit(code)) return null
  if (failures === 0 && !hasRun) return null
  const before = ranMs >= steadyMs ? 0 : failures
  return { delayMs: Math.min(delayMaxMs, delayFirstMs * 2 ** before), failures: before + 1 }
}
