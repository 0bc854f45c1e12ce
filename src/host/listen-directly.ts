import type net from 'node:net'

type ListenAddress = Pick<net.ListenOptions, 'path' | 'host' | 'port' | 'ipv6Only'>

/** The last step of `listen`, which Node.js keeps under this name for the packages that call it. */
interface BindingServer {
  _listen2?(address: string, port: number, family: number): void
}

/** `ipv6Only` makes no difference for these. */
const loopbackFamilies = new Map([
  ['127.0.0.1', 4],
  ['::1', 6],
])

/**
 * Like `server.listen`, but faster for unix sockets and loopback addresses. `listen` loads
 * `node:cluster` and `node:dns` and compiles a pattern for IPv6 addresses, which takes 9 ms.
 */
export function listenDirectly(server: net.Server, address: ListenAddress): void {
  const bind = (server as BindingServer)._listen2?.bind(server)
  const { path, host = '', port = -1 } = address
  const family = loopbackFamilies.get(host)
  const isValidPort = port === (port & 0xffff)
  if (bind && path) bind(path, -1, -1)
  else if (bind && family && isValidPort) bind(host, port, family)
  else server.listen(address)
}
