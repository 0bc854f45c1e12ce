import type { ClientSettings } from '../../client/settings.ts'
import { Unavailable } from '../../client/unavailable.ts'
import { exceptionOf, textOf } from '../../compat/exceptions.ts'
import type { Address } from '../../host/net.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { addressText } from '../../wire/address.ts'
import { HungUp } from '../../wire/hung-up.ts'
import { reasonOf } from '../../wire/reasons.ts'
import { isKafkaScript } from '../run/audience.ts'
import { commandName, type Machine } from '../run/machine.ts'
import { adminEvent, logEvent } from './log.ts'
import { clearSpinner } from './spinner.ts'

const logger = 'org.apache.kafka.clients.NetworkClient'

type Warn = ClientSettings['warn']

/** Reports connection problems. A script for Kafka gets log events, and others a sentence. */
export function warnOfConnections(tool: string, machine: Machine): Warn {
  const { stderr, clock } = machine
  return (message, cause, address) => {
    const isOurs = cause instanceof Unavailable
    if (isKafkaScript(machine) && !isOurs) {
      stderr.write(logEvent(clock, 'WARN', message, { logger }))
      return
    }
    // The tool ends with this error, and then prints it.
    if (cause instanceof KafkaError && cause.fate === 'final') return
    const why = isOurs
      ? message
      : (stopped(cause, address) ??
        reasonOf(cause) ??
        silence(cause, address) ??
        hangUp(cause, address) ??
        message)
    clearSpinner()
    stderr.write(`${commandName(tool, machine)}: ${why}\n`)
  }
}

/** The others list a local broker for a few seconds after it has stopped and removed its socket. */
function stopped(cause: unknown, address: Address | undefined): string | null {
  const [, id] = /[\\/](\d+)\.sock$/.exec(address === undefined ? '' : addressText(address)) ?? []
  return id !== undefined && hasCode(cause, 'ENOENT') ? `broker ${id} is stopped` : null
}

export const hasCode = (error: unknown, code: string): boolean =>
  error instanceof Error &&
  ((error as NodeJS.ErrnoException).code === code || hasCode(error.cause, code))

/** The server accepted the connection, but did not answer in time. */
function silence(cause: unknown, address: Address | undefined): string | null {
  const isLate = cause instanceof KafkaError && cause.error === 'REQUEST_TIMED_OUT'
  return isLate && address !== undefined ? `${addressText(address)} doesn't respond` : null
}

function hangUp(cause: unknown, address: Address | undefined): string | null {
  if (!(cause instanceof HungUp) || address === undefined) return null
  const where = addressText(address)
  return `${where} closed the connection; run "jackdaw doctor ${where}" to find out why`
}

/** Adds the messages that Kafka's admin client logs after a refused login. */
export function warnAsAdmin(tool: string, machine: Machine, clientId: string): Warn {
  const warn = warnOfConnections(tool, machine)
  const { stderr, clock } = machine
  return (message, cause, address) => {
    const isRefused = /\.S\w+AuthenticationException$/.test(exceptionOf(cause))
    if (!isKafkaScript(machine) || !isRefused || address === undefined) {
      return warn(message, cause, address)
    }
    const node = `node -1 (${javaAddress(address)})`
    const why = `Connection to ${node} failed authentication due to: ${textOf(cause)}`
    stderr.write(adminEvent(clock, why, { of: logger, clientId }))
    const fatal = `[AdminClient clientId=${clientId}] Fatal error during metadata update`
    const about = { logger: `${adminInternals}AdminMetadataManager`, error: cause }
    stderr.write(logEvent(clock, 'WARN', fatal, about))
  }
}

const adminInternals = 'org.apache.kafka.clients.admin.internals.'

/** Java adds the name of the host to the address. */
function javaAddress(address: Address): string {
  const text = addressText(address)
  return text.replace(/^(?:127\.0\.0\.1|localhost)(?=:)/, 'localhost/127.0.0.1')
}
