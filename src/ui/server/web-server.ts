/**
 * The web server of `jackdaw ui`: the files of the page, and the calls that the page sends. The
 * answer to a call is a stream of lines. Each line is JSON: `{"value": …}` or, at last,
 * `{"error": "…"}`.
 */

import { createHash } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type HttpServer, readBody, serveHttp } from '../../host/http.ts'
import { hostCheck, inUrl, isEverywhere } from '../../host/http-hosts.ts'
import type { ClusterIdentity } from '../api.ts'
import { identityHeader, type Line } from '../calls.ts'
import { browsersPath, callsPath, isSecret, type Refusal, refusalOf } from './guard.ts'
import { GuessLimit } from './guess-limit.ts'
import type { KnownBrowsers } from './known-browsers.ts'

export interface Reply<Value = unknown> {
  /** Aborted when the page no longer waits for the answer. */
  readonly signal: AbortSignal
  /** Sends one value. Resolves when the page can take more. */
  readonly send: (value: Value) => Promise<void>
}

export interface Calls {
  /** Answers a call. If the returned value is not undefined, it is sent as the last value. */
  call(name: string, input: unknown, reply: Reply, shown: ClusterIdentity | null): Promise<unknown>
  /** Converts values to JSON and back. */
  stringify(value: unknown): string
  parse(text: string): unknown
  /** The last line of a failed call. */
  explain(error: unknown): Line<never>
}

export interface PageFile {
  readonly type: string
  readonly bytes: Uint8Array
}

export interface WebServerOptions {
  readonly address: string
  readonly port: number
  readonly randomText: () => string
  /** A monotonic clock, in milliseconds. */
  readonly now: () => number
  /** What the address must contain. By default, it is new with every start. */
  readonly token?: string | undefined
  /**
   * The files by path. For all other paths, the server returns `/`, and the page shows the view for
   * the path.
   */
  readonly files: ReadonlyMap<string, PageFile>
  readonly calls: Calls
  /** Null if a browser needs the address with the token after each start. */
  readonly browsers?: KnownBrowsers | null
}

export interface WebServer {
  /** The address with the token. */
  readonly url: string
  /**
   * The address with a token that only works once. Other users of this machine can see the
   * arguments of the browser's process.
   */
  readonly urlForBrowser: string
  close(): void
}

/** Larger than any record that can be edited in a page. */
const bodyBytesMax = 32 * 1024 * 1024
/** Larger than a public key with its signature. */
const keyBytesMax = 4096

const safety = {
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' data:",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; '),
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
}

export async function startWebServer(options: WebServerOptions): Promise<WebServer> {
  const { address, randomText, files, calls, browsers = null } = options
  const { token = randomText() } = options
  // With a fixed token, open tabs keep working after a restart.
  const session = createHash('sha256').update(`session ${token}`).digest('hex')
  const guesses = new GuessLimit(options.now)
  const server: HttpServer = await serveHttp({ host: address, port: options.port }, answer)
  const { port } = server
  const isOwnHost = hostCheck({ address, port })
  let browserToken: string | null = randomText()
  const host = isEverywhere(address) ? '127.0.0.1' : inUrl(address)
  const urlWith = (given: string) => `http://${host}:${port}/?token=${encodeURIComponent(given)}`
  return {
    url: urlWith(token),
    urlForBrowser: urlWith(browserToken),
    close: () => server.close(),
  }

  function answer(request: IncomingMessage, response: ServerResponse): void {
    for (const [name, value] of Object.entries(safety)) response.setHeader(name, value)
    const { method = '', headers } = request
    const [path = '', query = ''] = (request.url ?? '/').split('?', 2)
    const client = request.socket.remoteAddress ?? ''
    const refused = refusalOf(
      { method, path, headers },
      { isOwnHost, authenticate: (given) => authenticate(client, given) },
    )
    if (refused !== null) return sendText(response, refused.status, refused.reason)
    if (path.startsWith(callsPath)) {
      void answerCall(request, response, path.slice(callsPath.length))
      return
    }
    if (path.startsWith(browsersPath)) {
      void answerBrowser(request, response, path.slice(browsersPath.length))
      return
    }
    const parameters = new URLSearchParams(query)
    const given = parameters.get('token')
    if (given !== null) return exchangeToken(response, { client, given, path, parameters })
    const isFile = files.has(path)
    const { type, bytes } = files.get(isFile ? path : '/')!
    // A changed file has another address, so browsers may cache it for ever.
    const isNamedByContent = query !== '' || /-[A-Z\d]{8}\.js$/.test(path)
    const keep = isFile && isNamedByContent ? 'max-age=31536000, immutable' : 'no-cache'
    response.writeHead(200, {
      'content-type': type,
      'content-length': bytes.length,
      'cache-control': keep,
    })
    response.end(method === 'HEAD' ? undefined : bytes)
  }

  /** The session secret is as hard to guess as the token that it is derived from. */
  function authenticate(client: string, given: string): Refusal | null {
    if (guesses.isBlocked(client))
      return { status: 429, reason: 'Too many wrong tokens. Try again in a minute.' }
    if (isSecret(given, session) || isSecret(given, token)) return null
    guesses.addWrongGuess(client, given)
    return {
      status: 401,
      reason:
        'Authentication required. Open the URL that "jackdaw ui" printed, which contains the access token.',
    }
  }

  /** Replaces the token in the URL with a session, so that a copied link has no token. */
  function exchangeToken(
    response: ServerResponse,
    {
      client,
      given,
      path,
      parameters,
    }: { client: string; given: string; path: string; parameters: URLSearchParams },
  ): void {
    const isOfBrowser = browserToken !== null && isSecret(given, browserToken)
    if (isOfBrowser) browserToken = null
    const refused = isOfBrowser ? null : authenticate(client, given)
    if (refused?.status === 429) return sendText(response, refused.status, refused.reason)
    if (refused !== null) {
      return sendText(
        response,
        403,
        'This token has already been used, or belongs to an earlier "jackdaw ui". Open the URL that the running one printed.',
      )
    }
    parameters.delete('token')
    const rest = parameters.size === 0 ? '' : `?${parameters}`
    // Browsers never send a fragment to a server, and the page removes it from the URL.
    const ticket = browsers === null ? '' : `&ticket=${browsers.newTicket()}`
    response.writeHead(303, {
      // Two slashes at the beginning would redirect to another host.
      location: `${path.replace(/^[/\\]+/, '/')}${rest}#session=${session}${ticket}`,
      'cache-control': 'no-store',
    })
    response.end()
  }

  /** Remembers a browser with a ticket, and lets it in again after another start. */
  async function answerBrowser(
    request: IncomingMessage,
    response: ServerResponse,
    name: string,
  ): Promise<void> {
    const origin = request.headers.origin!
    let isAllowed = false
    try {
      const input = JSON.parse((await readBody(request, keyBytesMax)) ?? 'null')
      if (name === 'challenge' && browsers !== null) {
        return sendText(response, 200, browsers.challenge)
      }
      if (name === 'remember') isAllowed = (await browsers?.remember(origin, input)) ?? false
      if (name === 'return' && (await browsers?.isKnown(origin, input)))
        return sendText(response, 200, session)
    } catch {
      // What is no key or no signature is refused, too.
    }
    if (!isAllowed)
      return sendText(
        response,
        401,
        'This browser isn\'t authenticated. Open the URL that "jackdaw ui" printed.',
      )
    response.writeHead(204, { 'cache-control': 'no-store' })
    response.end()
  }

  async function answerCall(
    request: IncomingMessage,
    response: ServerResponse,
    name: string,
  ): Promise<void> {
    const left = new AbortController()
    response.on('close', () => left.abort())
    const send = (line: Line<unknown>): Promise<void> => {
      if (left.signal.aborted || response.write(`${calls.stringify(line)}\n`)) {
        return Promise.resolve()
      }
      return new Promise((resolve) => {
        const goOn = () => {
          response.off('drain', goOn)
          response.off('close', goOn)
          resolve()
        }
        response.on('drain', goOn)
        response.on('close', goOn)
      })
    }
    try {
      const body = await readBody(request, bodyBytesMax)
      if (body === null) return sendText(response, 413, 'The request is too large.')
      response.writeHead(200, {
        'content-type': 'application/x-ndjson',
        'cache-control': 'no-store',
      })
      const reply: Reply = { signal: left.signal, send: (value) => send({ value }) }
      const value = await calls.call(name, calls.parse(body), reply, readIdentity(request))
      if (value !== undefined) await send({ value })
    } catch (error) {
      await send(calls.explain(error))
    }
    response.end()
  }
}

function readIdentity({ headers }: IncomingMessage): ClusterIdentity | null {
  const text = headers[identityHeader]
  if (typeof text !== 'string') return null
  const fields = new URLSearchParams(text)
  return { location: fields.get('location') ?? '', clusterId: fields.get('clusterId') ?? '' }
}

function sendText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' })
  response.end(`${text}\n`)
}
