/**
 * Texts that a broker writes and a tool recognizes, where a response or a file has no other field
 * for them. The two may be of different releases, so don't reword these.
 */

/** Why a member joined or left, in a group's history. */
export const memberReasons = {
  notProvided: 'not provided',
  firstHeartbeat: 'first heartbeat',
  left: 'it left',
  leftTemporarily: 'a static member left temporarily',
  processExited: 'its process exited',
  /** The timeout follows. */
  noHeartbeat: 'no heartbeat',
} as const

/** How the reason for a refusal starts, in the client timeline. */
export const refusalPrefixes = {
  /** The name of the error follows. */
  unacknowledged: 'Produce with acks=0 failed: ',
  noRecords: 'Produce without records for ',
  sizeLimit: 'max.message.bytes=',
} as const

/** How the reason ends if a broker lacks an API or its version, which comes before this. */
export const notServedSuffix = ' is not served'

/** The reason if a client starts a TLS handshake on a listener without TLS. */
export const unexpectedTlsReason = 'the client speaks TLS, which this listener does not'

/** The rest of the reason, if it has this prefix. */
export function parseRefusalReason(
  reason: string,
  kind: keyof typeof refusalPrefixes,
): string | null {
  const prefix = refusalPrefixes[kind]
  return reason.startsWith(prefix) ? reason.slice(prefix.length) : null
}
