/** Chooses how long a tool's client waits, and how it reports the problems that it retries. */
import type { ClientSettings } from '../../client/settings.ts'
import type { Address } from '../../host/net.ts'
import { addressText } from '../../wire/address.ts'
import { hasCode, warnOfConnections } from '../output/warnings.ts'
import { isKafkaScript } from '../run/audience.ts'
import type { Machine } from '../run/machine.ts'
import { applies } from '../run/terminal-rules.ts'

export type Contact = Pick<
  ClientSettings,
  'warn' | 'firstContactTimeoutMs' | 'missingTimeoutMs' | 'caller' | 'userTimeoutMs'
>

/**
 * How long tools retry for a person at a terminal. Kafka's tools retry for a minute or for ever.
 */
export const terminalTimeoutsMs = {
  firstContact: 5000,
  // A new topic takes a moment to reach all brokers.
  missing: 1000,
}

/** `userTimeoutMs` is the timeout for each call, if the user has set it with an option. */
export function contactSettings(tool: string, machine: Machine, userTimeoutMs = 0): Contact {
  const givesUpEarly = applies('giveUpEarly', machine)
  return {
    warn: warnOfConnections(tool, machine),
    firstContactTimeoutMs: givesUpEarly
      ? terminalTimeoutsMs.firstContact
      : Number.POSITIVE_INFINITY,
    missingTimeoutMs: givesUpEarly ? terminalTimeoutsMs.missing : Number.POSITIVE_INFINITY,
    caller: isKafkaScript(machine) ? 'kafka-script' : 'command',
    userTimeoutMs,
  }
}

/** Follows a refused connection with the advice to start the local cluster, if it would help. */
export function withStartAdvice(
  warn: Contact['warn'],
  bootstrap: readonly Address[],
  local: { home: string | undefined; machine: Machine },
): Contact['warn'] {
  if (isKafkaScript(local.machine)) return warn
  return (message, cause, address) => {
    warn(message, cause, address)
    if (address === undefined || !hasCode(cause, 'ECONNREFUSED')) return
    import('../local/offer-start.ts')
      .then(({ suggestStart }) =>
        suggestStart(addressText(address), bootstrap.map(addressText), local),
      )
      // An unusable home must not fail a command that names its brokers.
      .catch(() => {})
  }
}
