/** A proxy's URL, and the proxy that the environment names. The variables are curl's. */
import { BlockList, isIP } from 'node:net'
import type { TcpAddress } from './dial.ts'

export interface ProxyServer extends TcpAddress {
  readonly kind: 'socks' | 'http'
  /** Without the login. */
  readonly name: string
  readonly login: { readonly user: string; readonly password: string } | null
}

/** Null if it isn't the URL of a SOCKS5 or HTTP proxy. */
export function parseProxyUrl(text: string): ProxyServer | null {
  if (!/^(socks5h?|http):\/\/[^/?#]+\/?$/i.test(text) || !URL.canParse(text)) return null
  const { protocol, host, hostname, port, username, password } = new URL(text)
  const kind = protocol === 'http:' ? 'http' : 'socks'
  try {
    const login = { user: decodeURIComponent(username), password: decodeURIComponent(password) }
    return {
      kind,
      name: `${protocol}//${host}`,
      host: withoutBrackets(hostname),
      port: Number(port || (kind === 'http' ? 80 : 1080)),
      login: username === '' ? null : login,
    }
  } catch {
    return null
  }
}

const loopback = 'localhost,127.0.0.0/8,::1,0.0.0.0,::'

/** Null means a direct connection, also if the variable names an unsupported kind of proxy. */
export function findEnvironmentProxy(url: URL, env: NodeJS.ProcessEnv): ProxyServer | null {
  const read = (name: string) => (env[name] || env[name.toUpperCase()])?.trim()
  const text = read(`${url.protocol.slice(0, -1)}_proxy`) || read('all_proxy')
  if (!text) return null
  const exceptions = `${loopback},${read('no_proxy') ?? ''}`.toLowerCase().split(/[\s,]+/)
  if (exceptions.some((exception) => covers(exception, url))) return null
  return parseProxyUrl(text.includes('://') ? text : `http://${text}`)
}

/** An entry of `no_proxy` is `*`, a domain, an address or a CIDR range, and may have a port. */
function covers(entry: string, url: URL): boolean {
  if (entry === '*') return true
  const [, name = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? []
  if (port !== undefined && port !== (url.port || (url.protocol === 'https:' ? '443' : '80'))) {
    return false
  }
  const host = withoutBrackets(url.hostname).replace(/\.$/, '')
  const [address = '', prefix] = withoutBrackets(name).split('/')
  if (isIP(address) === 0 || isIP(host) === 0) {
    const domain = name.replace(/^\*?\.|\.$/g, '')
    return domain !== '' && isIP(host) === 0 && `.${host}`.endsWith(`.${domain}`)
  }
  const bitsMax = isIP(address) === 4 ? 32 : 128
  if (prefix !== undefined && !(/^\d+$/.test(prefix) && Number(prefix) <= bitsMax)) return false
  const range = new BlockList()
  range.addSubnet(address, Number(prefix ?? bitsMax), familyOf(address))
  return range.check(host, familyOf(host))
}

const familyOf = (address: string) => (isIP(address) === 4 ? 'ipv4' : 'ipv6')
const withoutBrackets = (host: string): string => host.replace(/^\[|\]$/g, '')
