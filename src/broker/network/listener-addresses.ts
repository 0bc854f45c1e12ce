/** The values of `listeners` and `advertised.listeners`: NAME://host:port, separated by commas. */
import { findHostName } from '../../host/machine-facts.ts'
import { KafkaError } from '../../protocol/errors.ts'

export interface ListenerAddress {
  readonly name: string
  /** Empty: all interfaces. */
  readonly host: string
  readonly port: number
}

/** The name under which the unix socket is registered. `listeners` cannot have it. */
export const unixListener = 'UNIX'

const pattern = /^([A-Za-z0-9_-]+):\/\/(?:\[([0-9a-fA-F:.%]*)\]|([^:[\]]*)):(\d+)$/
const portMax = 65_535

export function parseListeners(config: string, values: readonly string[]): ListenerAddress[] {
  const listeners = values.map((text) => {
    const match = pattern.exec(text.trim())
    const port = Number(match?.[4])
    if (match === null || port > portMax) {
      throw new KafkaError('INVALID_CONFIG', `${config}: ${text} is not NAME://host:port`)
    }
    return { name: match[1]!.toUpperCase(), host: match[2] ?? match[3] ?? '', port }
  })
  const names = new Set(listeners.map(({ name }) => name))
  if (names.size !== listeners.length) {
    throw new KafkaError('INVALID_CONFIG', `${config}: each listener must have a different name`)
  }
  if (names.has(unixListener)) {
    throw new KafkaError(
      'INVALID_CONFIG',
      `${config}: ${unixListener} is the unix socket's name; see jackdaw.socket`,
    )
  }
  return listeners
}

export const hostAndPort = ({ host, port }: { host: string; port: number }): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`

export const listenerText = (listener: ListenerAddress): string =>
  `${listener.name}://${hostAndPort(listener)}`

/**
 * The addresses to listen on for the host of a listener. The first one must exist, the others may
 * be missing on this machine.
 *
 * A client's system decides whether `localhost` means 127.0.0.1 or ::1, so a listener has both. As
 * in Java, 0.0.0.0 stands for all interfaces, including those of IPv6.
 */
export function addressesOf(host: string): string[] {
  if (host === '127.0.0.1' || host === 'localhost') return ['127.0.0.1', '::1']
  return host === '0.0.0.0' ? ['0.0.0.0', '::'] : [host]
}

/**
 * The address for clients: the one in `advertised.listeners`, or else the listener's own. As in
 * Kafka, an empty host there is the machine's name, and port 0 is the listener's port.
 */
export function advertisedAddress(
  { name, host, port }: ListenerAddress,
  advertised: readonly ListenerAddress[],
): { host: string; port: number } {
  const given = advertised.find((each) => each.name === name)
  if (given !== undefined) return { host: given.host || findHostName(), port: given.port || port }
  // A client cannot connect to "all interfaces".
  return { host: isWildcard(host) ? 'localhost' : host, port }
}

export const isWildcard = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host)

export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/i.test(host)

/**
 * The entries of `advertised.listeners` that a controller needs if it lacks them. Other machines
 * learn its address from the metadata log, so `localhost` would send them to themselves.
 */
export function listImpliedAdvertised(
  controllers: readonly ListenerAddress[],
  bootstrapServers: readonly { host: string }[],
): ListenerAddress[] {
  if (bootstrapServers.every(({ host }) => isLoopback(host))) return []
  return controllers.flatMap(({ name, host }) =>
    isWildcard(host) ? { name, host: '', port: 0 } : [],
  )
}
