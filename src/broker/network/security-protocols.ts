/** Which security protocol each listener has: `listener.security.protocol.map`. */
import { KafkaError } from '../../protocol/errors.ts'
import { securityProtocols } from '../../protocol/security-protocols.ts'
import { type ListenerAddress, unixListener } from './listener-addresses.ts'

export type SecurityProtocol = keyof typeof securityProtocols

export const isProtocol = (text: string): text is SecurityProtocol =>
  Object.hasOwn(securityProtocols, text)

/**
 * The protocols of these listeners by name. Without an entry, the name of the listener is the
 * protocol.
 *
 * Another name then means PLAINTEXT, but only if no listener is secured. Otherwise a forgotten
 * entry would open the broker to everybody, so it is INVALID_CONFIG, as in Kafka. `isSecured`:
 * there are settings of TLS or SASL.
 */
export function protocolsOf(
  listeners: readonly ListenerAddress[],
  protocolMap: string,
  { isSecured = false }: { isSecured?: boolean } = {},
): ReadonlyMap<string, SecurityProtocol> {
  const entries = new Map(
    protocolMap
      .split(',')
      .filter((each) => each.trim() !== '')
      .map((each) => {
        const [name = '', protocol = ''] = each.split(':').map((part) => part.trim().toUpperCase())
        return [name, protocol]
      }),
  )
  const found = new Map<string, SecurityProtocol>()
  for (const { name } of listeners) {
    const protocol = entries.get(name) ?? name
    if (isProtocol(protocol)) found.set(name, protocol)
    else if (entries.has(name)) {
      const known = Object.keys(securityProtocols).join(', ')
      throw invalid(`${name} has ${protocol}, which is none of ${known}`)
    }
  }
  const mustBeNamed = isSecured || [...found.values()].some((each) => each !== 'PLAINTEXT')
  for (const { name } of listeners) {
    if (found.has(name)) continue
    if (mustBeNamed) throw invalid(`there is no entry for the listener ${name}`)
    found.set(name, 'PLAINTEXT')
  }
  return found
}

/**
 * The protocol of a listener, which may belong only to other nodes, such as that of controllers.
 * Without an entry, it is then PLAINTEXT: this node only connects to it.
 */
export function protocolOf(
  name: string,
  listeners: readonly ListenerAddress[],
  protocolMap: string,
): SecurityProtocol {
  const own = protocolsOf(listeners, protocolMap).get(name)
  if (own !== undefined || name === unixListener) return own ?? 'PLAINTEXT'
  return protocolsOf([{ name, host: '', port: 0 }], protocolMap).get(name)!
}

const invalid = (why: string) =>
  new KafkaError('INVALID_CONFIG', `listener.security.protocol.map: ${why}`)
