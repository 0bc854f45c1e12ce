/** The addresses, credentials and TLS settings of a registry, named as in Confluent's clients. */

import { orNull } from '../../base/or-null.ts'
import { refused } from '../../compat/tool-error.ts'
import type { RegistryServer } from '../../registry/client/schema-registry.ts'

export type Settings = ReadonlyMap<string, string>

/** Where `jackdaw schemas serve` listens. */
export const usualRegistry = 'http://127.0.0.1:8081'

const prefix = 'schema.registry.'

/** `place` is where the user wrote the addresses. */
export function parseServers(urls: string, place: string): RegistryServer[] {
  // An unescaped comma in a password would split the credentials across two addresses.
  const hasSplitLogin = /:(?!\d+\/?\s*,)[^,]*,[^:]*@/.test(urls.replace(/^\s*[a-z]+:\/\//i, ''))
  return urls.split(',').map((text) => {
    const trimmed = text.trim()
    const address = /^[a-z]+:\/\//i.test(trimmed) ? trimmed : `http://${trimmed}`
    // One of these characters would end the host name in the middle of a password.
    const hasBrokenLogin = /^[a-z]+:\/\/[^/?#]*:[^/?#]*[/?#].*@/i.test(address)
    if (hasSplitLogin || hasBrokenLogin || !/^https?:/i.test(address) || !URL.canParse(address)) {
      // Don't repeat the text, which may have a password.
      const hint = /[/?#,].*@/.test(urls.replace(/[a-z]+:\/\//gi, ''))
        ? '; in a user name or password, write / as %2F, ? as %3F, # as %23 and a comma as %2C'
        : ''
      throw refused(`${place} takes an address such as ${usualRegistry}${hint}`)
    }
    const { origin, pathname, username, password } = new URL(address)
    const login =
      username === '' ? undefined : `${decodePercents(username)}:${decodePercents(password)}`
    return { url: origin + pathname.replace(/\/+$/, ''), login }
  })
}

/** A percent sign that encodes nothing stands for itself. */
function decodePercents(text: string): string {
  return orNull(() => decodeURIComponent(text)) ?? text
}

/**
 * Adds the credentials and certificates of the settings. Calls `warn` if they disable a TLS check.
 */
export async function secureServers(
  servers: readonly RegistryServer[],
  settings: Settings,
  warn: (text: string) => void,
): Promise<RegistryServer[]> {
  const read = (name: string) => settings.get(prefix + name) ?? settings.get(name)
  const login = read('basic.auth.user.info')
  const token = read('bearer.auth.token')
  const hasMore = [...settings.keys()].some((name) =>
    /^(schema\.registry\.)?(bearer\.auth\.(?!token$)|basic\.auth\.credentials\.source$)/.test(name),
  )
  const getHeaders = hasMore
    ? (await import('./registry-login.ts')).createLoginHeaders(read)
    : undefined
  const tls = servers.some(({ url }) => url.startsWith('https:'))
    ? await readTls(settings, warn)
    : undefined
  if (tls?.checksHost === false) {
    warn(
      `the registry's host name is not verified, because ${prefix}ssl.endpoint.identification.algorithm is empty`,
    )
  }
  return servers.map((server) => ({
    ...server,
    login: login ?? server.login,
    token,
    getHeaders,
    tls,
    connectTimeoutMs: parseTimeout(read, 'http.connect.timeout.ms'),
    readTimeoutMs: parseTimeout(read, 'http.read.timeout.ms'),
  }))
}

function parseTimeout(read: (name: string) => string | undefined, name: string) {
  const timeoutMs = Number(read(name))
  return timeoutMs > 0 ? Math.min(timeoutMs, 2 ** 31 - 1) : undefined
}

async function readTls(settings: Settings, warn: (text: string) => void) {
  const names = [...settings.keys()]
  if (!names.some((name) => name.startsWith(`${prefix}ssl.`)) && !process.env.KAFKA_OPTS)
    return undefined
  return (await import('./settings/security/registry-tls.ts')).readRegistryTls(settings, warn)
}

export const normalizeRegistryUrl = (url: string): string =>
  url.replace(/\/\/(localhost|\[::1\])(?=[:/]|$)/, '//127.0.0.1')
