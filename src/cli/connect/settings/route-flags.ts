/** `--ssh`, `--proxy` and `--connect-to`. Like the login flags, no properties file can set them. */

import { refused } from '../../../compat/tool-error.ts'
import { formatTcpAddress, type TcpAddress } from '../../../host/routes/dial.ts'
import { type ProxyServer, parseProxyUrl } from '../../../host/routes/proxy-settings.ts'
import type { Route, RoutePlan } from '../../../host/routes/route.ts'
import { printWarning } from '../../output/messages.ts'
import type { Machine } from '../../run/machine.ts'

export interface RouteFlags {
  readonly ssh?: string | undefined
  readonly proxy?: string | undefined
  readonly connectTo?: readonly string[] | undefined
}

/** Undefined if none of the flags is given. Throws if one is invalid. */
export function selectRouteFlags({ ssh, proxy, connectTo }: RouteFlags): RouteFlags | undefined {
  const flags = { ssh, proxy, connectTo }
  if (Object.values(flags).every((value) => value === undefined)) return undefined
  parseRoute(flags)
  return flags
}

export async function openRoute(
  flags: RouteFlags | undefined,
  machine?: Pick<Machine, 'stderr'>,
): Promise<Route | undefined> {
  if (flags === undefined) return undefined
  const plan = parseRoute(flags)
  const warn = machine && ((text: string) => printWarning(machine, text))
  return (await import('../../../host/routes/route.ts')).createRoute(plan, warn)
}

function parseRoute({ ssh, proxy, connectTo = [] }: RouteFlags): RoutePlan {
  if (ssh !== undefined && proxy !== undefined) {
    throw refused("--ssh can't be used with --proxy; set ProxyCommand in ssh's config instead")
  }
  if (ssh !== undefined && !/^[^-\s\p{Cc}][^\s\p{Cc}]*$/u.test(ssh)) {
    throw refused(
      '--ssh takes a destination such as USER@HOST or ssh://USER@HOST:PORT\n' +
        "It can't start with - or contain spaces. Put ssh's options in ~/.ssh/config.",
    )
  }
  const redirects = new Map<string, TcpAddress>()
  for (const text of connectTo.flatMap((list) => list.split(','))) {
    const [from, to, ...rest] = text.split('=').map(parseTcpAddress)
    if (!from || !to || rest.length > 0) {
      throw refused(`--connect-to takes HOST:PORT=HOST:PORT, not "${text}"`)
    }
    const key = formatTcpAddress(from).toLowerCase()
    if (redirects.has(key)) throw refused(`--connect-to names ${key} twice`)
    redirects.set(key, to)
  }
  return { ssh: ssh ?? null, proxy: proxy === undefined ? null : parseProxy(proxy), redirects }
}

function parseTcpAddress(text: string): TcpAddress | null {
  const [, bracketed, name, digits] = /^(?:\[([\w:.%]+)\]|([\w.-]+)):(\d+)$/.exec(text.trim()) ?? []
  const port = Number(digits)
  return port >= 1 && port <= 65_535 ? { host: (bracketed ?? name)!, port } : null
}

function parseProxy(text: string): ProxyServer {
  const proxy = parseProxyUrl(text)
  if (proxy !== null) return proxy
  // The text may have a password, so the error doesn't repeat it.
  throw refused(
    '--proxy takes socks5://HOST:PORT or http://HOST:PORT\n' +
      'Put a login before the host, as a percent-encoded USER:PASSWORD@.',
  )
}

/** Describes two brokers whose addresses lead to the same place. Null if there are none. */
export function findSharedTarget(route: Route, brokers: readonly TcpAddress[]): string | null {
  const seen = new Map<string, string>()
  for (const broker of brokers) {
    const target = formatTcpAddress(route.redirect(broker)).replace(/^localhost:/, '127.0.0.1:')
    const other = seen.get(target)
    if (other !== undefined) {
      return `--connect-to sends both ${other} and ${formatTcpAddress(broker)} to ${target}, but each broker needs its own port`
    }
    seen.set(target, formatTcpAddress(broker))
  }
  return null
}
