/**
 * Decides which requests the server of `jackdaw ui` answers. Any web site that is open in the same
 * browser can send requests to this machine, so a request must prove that our own page sent it:
 *
 * - `Host` is an address of ours. Otherwise a site could point its own name at this machine (DNS
 *   rebinding), and would then share the origin of our page.
 * - `Origin` is ours. Only a script, which is no browser, may omit it.
 * - A call is a POST with the type of JSON, which no form and no image can send.
 * - A call has `Authorization: Bearer` with the access token, or with the session secret that a
 *   browser gets for the token or as a known browser (known-browsers.ts). A cookie won't do,
 *   because browsers send cookies to every port of a host.
 *
 * The static files hold no secret and need no authentication.
 */
import { timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'

export interface Refusal {
  readonly status: number
  readonly reason: string
}

export interface Secrets {
  /** Whether this value of `Host` means this server. */
  readonly isOwnHost: (host: string) => boolean
  /** Checks a bearer token, which is empty if the request has none. */
  readonly authenticate: (given: string) => Refusal | null
}

/** The calls of the page are below this path. */
export const callsPath = '/call/'
/** With requests below this path, a known browser gets a new session. */
export const browsersPath = '/browser/'

/** Null if the request may be answered. */
export function refusalOf(
  { method, path, headers }: { method: string; path: string; headers: IncomingHttpHeaders },
  { isOwnHost, authenticate }: Secrets,
): Refusal | null {
  const { host = '', origin } = headers
  if (!isOwnHost(host))
    return refusal(403, 'Unrecognized host name. Use the URL that "jackdaw ui" printed.')
  if (origin !== undefined && origin !== `http://${host}`) {
    return refusal(403, "Cross-site requests aren't allowed.")
  }
  const isFromElsewhere = !['same-origin', 'none', undefined].includes(siteOf(headers))
  const isCall = path.startsWith(callsPath)
  if (!isCall && !path.startsWith(browsersPath)) {
    if (method !== 'GET' && method !== 'HEAD') return refusal(405, 'Static files are read-only.')
    // A link from another site may lead here, but no other site may use the files.
    if (isFromElsewhere && headers['sec-fetch-mode'] !== 'navigate') {
      return refusal(403, "Cross-site requests aren't allowed.")
    }
    return null
  }
  if (method !== 'POST') return refusal(405, 'API calls must use POST.')
  if (isFromElsewhere || (origin === undefined && !isCall)) {
    return refusal(403, "API calls must come from the web UI's own origin.")
  }
  if (headers['content-type'] !== 'application/json') {
    return refusal(415, 'API calls must have the content type application/json.')
  }
  if (!isCall) return null
  const [, given = ''] = /^Bearer +(.+)$/i.exec(headers.authorization ?? '') ?? []
  return authenticate(given)
}

const refusal = (status: number, reason: string): Refusal => ({ status, reason })

/** Where the request comes from, as the browser says. Older browsers do not. */
const siteOf = (headers: IncomingHttpHeaders) => headers['sec-fetch-site'] as string | undefined

/** Compares in constant time, so that an attacker cannot guess the secret piece by piece. */
export function isSecret(given: string, secret: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(secret)]
  return one.length === other.length && timingSafeEqual(one, other)
}
