import { isSocketPath } from '../base/socket-path.ts'
import type { Address } from '../host/net.ts'

/** A host can be the path of a control socket. The port is then ignored. */
export function addressOf(host: string, port: number): Address {
  return isSocketPath(host) ? { path: host } : { host, port }
}

/** The address as in a list of bootstrap servers. Two addresses are equal if their texts are. */
export function addressText(address: Address): string {
  if ('path' in address) return address.path
  const { host, port } = address
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
