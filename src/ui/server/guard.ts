/**
 * Decides which requests the server of `jackdaw ui` answers. Any web site that is open in the same
 * browser can send requests to this machine, so a request must prove that our own page sent it:
 *
 * - `Host` is an address of ours. Otherwise a site could point its own name at this machine (DNS
 *   rebinding), and would then share the origin of our page.
 * - `Origin` is ours. The cookie alone is not enough: a page on another port of localhost belongs
 *   to the same site, so a browser sends it our SameSite=Strict cookie.
 * - A call is a POST with the type of JSON, which no form and no image can send.
 * - A call carries the cookie of this server, which only the address with the token gives, or a
 *   browser that was let in before (known-browsers.ts).
 *
 * The files of the page hold no secret and need no cookie.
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
  readonly cookie: { readonly name: string; readonly value: string }
}

/** The calls of the page are below this path. */
export const callsPath = '/call/'
/** With requests below this path, a browser comes back that has no cookie yet. */
export const browsersPath = '/browser/'

/** Null if the request may be answered. */
export function refusalOf(
  { method, path, headers }: { method: string; path: string; headers: IncomingHttpHeaders },
  { isOwnHost, cookie }: Secrets,
): Refusal | null {
  const { host = '', origin } = headers
  if (!isOwnHost(host))
    return refusal(403, 'Unrecognized host name. Use the URL that "jackdaw ui" printed.')
  if (origin !== undefined && origin !== `http://${host}`) {
    return refusal(403, "Cross-site requests aren't allowed.")
  }
  const isFromElsewhere = !['same-origin', 'none', undefined].includes(siteOf(headers))
  const needsCookie = path.startsWith(callsPath)
  if (!needsCookie && !path.startsWith(browsersPath)) {
    if (method !== 'GET' && method !== 'HEAD') return refusal(405, 'Static files are read-only.')
    // A link from another site may lead here, but no other site may use the files.
    if (isFromElsewhere && headers['sec-fetch-mode'] !== 'navigate') {
      return refusal(403, "Cross-site requests aren't allowed.")
    }
    return null
  }
  if (method !== 'POST') return refusal(405, 'API calls must use POST.')
  if (origin === undefined || isFromElsewhere) {
    return refusal(403, "API calls must come from the web UI's own origin.")
  }
  if (headers['content-type'] !== 'application/json') {
    return refusal(415, 'API calls must have the content type application/json.')
  }
  if (needsCookie && !hasCookie(headers.cookie ?? '', cookie)) {
    return refusal(
      401,
      'Authentication required. Open the URL that "jackdaw ui" printed, which contains the access token.',
    )
  }
  return null
}

const refusal = (status: number, reason: string): Refusal => ({ status, reason })

/** Where the request comes from, as the browser says. Older browsers do not. */
const siteOf = (headers: IncomingHttpHeaders) => headers['sec-fetch-site'] as string | undefined

function hasCookie(header: string, { name, value }: Secrets['cookie']): boolean {
  return header.split(/;\s*/).some((each) => isSecret(each, `${name}=${value}`))
}

/** Compares in constant time, so that an attacker cannot guess the secret piece by piece. */
export function isSecret(given: string, secret: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(secret)]
  return one.length === other.length && timingSafeEqual(one, other)
}
