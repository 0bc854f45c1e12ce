import { isSocketPath } from '../base/socket-path.ts'
import { splitCommas } from '../base/split-commas.ts'
import type { Address } from '../host/net.ts'
import { KafkaError } from '../protocol/errors.ts'

export { addressOf, addressText } from '../wire/address.ts'

// A listener's name may come before the host, as in `advertised.listeners`.
const hostAndPort =
  /^(?:[0-9a-zA-Z\-%._]*:\/\/)?(?:\[([0-9a-fA-F:.%]*)\]|([0-9a-zA-Z\-%._]*)):([0-9]+)$/
const relativePath = /^\.{1,2}[/\\]/
const portMax = 65535

/** Parses `host:port`, `:port`, `[::1]:port` and paths of unix sockets, separated by commas. */
export function parseBootstrap(text: string): Address[] {
  const servers = splitCommas(text)
  if (servers.length === 0) {
    throw new KafkaError(
      'INVALID_CONFIG',
      'No resolvable bootstrap urls given in bootstrap.servers',
    )
  }
  return servers.map(parseServer)
}

function parseServer(text: string): Address {
  if (isSocketPath(text) || relativePath.test(text)) return { path: text }
  const match = hostAndPort.exec(text)
  if (match === null) {
    throw new KafkaError('INVALID_CONFIG', `Invalid url in bootstrap.servers: ${text}`)
  }
  const port = Number(match[3])
  if (port > portMax) {
    throw new KafkaError('INVALID_CONFIG', `Invalid port in bootstrap.servers: ${text}`)
  }
  // Java resolves an empty host to the loopback address, so Kafka's clients accept `:9092`.
  return { host: match[1] || match[2] || 'localhost', port }
}
