/** The way to a private network. It's below TLS, so certificates keep the advertised names. */
import net from 'node:net'
import { attach, type Net, systemNet } from '../net.ts'
import { type Dial, formatTcpAddress, type TcpAddress } from './dial.ts'
import { dialOverProxy } from './proxy.ts'
import type { ProxyServer } from './proxy-settings.ts'
import { dialOverSsh } from './ssh.ts'
import { findSupervisor } from './ssh-login.ts'

export interface RoutePlan {
  readonly ssh: string | null
  readonly proxy: ProxyServer | null
  /** By `HOST:PORT` in lower case. Applied before the hop. */
  readonly redirects: ReadonlyMap<string, TcpAddress>
}

export interface Route {
  /** Such as `ssh bastion`. Null if the route only redirects. */
  readonly hop: string | null
  readonly dial: Dial
  /** Without TLS. */
  readonly net: Net
  redirect(address: TcpAddress): TcpAddress
}

/**
 * Logs in to an SSH server now, so that no timeout includes a prompt. `dial` reports a failure, and
 * `warn` a login that takes long or is lost.
 */
export async function createRoute(
  { ssh, proxy, redirects }: RoutePlan,
  warn?: (text: string) => void,
): Promise<Route> {
  if (ssh) {
    const supervisor = findSupervisor(ssh)
    if (warn) supervisor.warn = warn
    await supervisor.waitForLogin()
  }
  const open = ssh ? dialOverSsh(ssh) : proxy ? dialOverProxy(proxy) : dialDirectly
  const redirect = (address: TcpAddress) =>
    redirects.get(formatTcpAddress(address).toLowerCase()) ?? address
  const dial: Dial = (address) => open(redirect(address))
  const connect: Net['connect'] = async (address, events) =>
    'path' in address
      ? systemNet.connect(address, events)
      : attach(await dial(address), () => events)
  return {
    hop: ssh ? `ssh ${ssh}` : proxy ? `proxy ${proxy.name}` : null,
    dial,
    net: { connect, listen: systemNet.listen },
    redirect,
  }
}

const dialDirectly: Dial = ({ host, port }) =>
  new Promise((resolve, reject) => {
    const socket = net.connect({ host, port, noDelay: true }, () => resolve(socket))
    socket.once('error', reject)
  })
