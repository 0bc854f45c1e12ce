/**
 * The HTTP client for schema registries and identity providers. It reuses a few connections, tries
 * each server of a list, and repeats the requests that are safe to repeat.
 */
import http, { type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http'
import type { Duplex } from 'node:stream'
import { jackdawVersion } from '../base/version.ts'
import { pause, systemClock } from './clock.ts'
import { readBody } from './http.ts'
import {
  type HttpAccess,
  HttpConnector,
  HttpTimeout,
  ProxyAndDirectFailed,
} from './http-connector.ts'
import { PendingStream } from './pending-stream.ts'
import { type Cancel, timers } from './timers.ts'

export interface HttpEndpoint extends HttpAccess {
  /** A request's path is appended to this. */
  readonly url: string
  /** The limit for a response, including its body. */
  readonly readTimeoutMs: number
  /** Called for each attempt, so that a token is still valid when it's sent. */
  readonly getHeaders?: () => Promise<OutgoingHttpHeaders>
}

export interface HttpRequest {
  readonly method: string
  readonly path: string
  readonly headers?: OutgoingHttpHeaders
  readonly body?: string
  /** Whether sending it twice has the same effect and response as sending it once. */
  readonly isRepeatable: boolean
}

export interface HttpResponse {
  /** The URL of the endpoint that responded. */
  readonly url: string
  readonly status: number
  readonly headers: IncomingHttpHeaders
  /** Null if it's larger than the limit. */
  readonly text: string | null
}

/** No response arrived. The cause is the error of the socket or the route, or an HttpTimeout. */
export class HttpFailure extends Error {
  override name = 'HttpFailure'
  readonly url: string
  readonly mayBeDelivered: boolean
  readonly code: string | undefined

  constructor(
    url: string,
    cause: NodeJS.ErrnoException,
    mayBeDelivered: boolean,
    code = cause.code,
  ) {
    // The error of a name with several addresses has only a code.
    super(cause.message || cause.code, { cause })
    this.code = code
    this.url = url
    this.mayBeDelivered = mayBeDelivered
  }
}

/** A request failed in a tunnel through the environment's proxy. */
class TunnelFailure extends HttpFailure {
  readonly isFirstExchange: boolean

  constructor(url: string, proxy: string, cause: NodeJS.ErrnoException, isFirstExchange: boolean) {
    super(url, new Error(`through ${proxy}: ${cause.message}`), true, cause.code)
    this.isFirstExchange = isFirstExchange
  }
}

export interface HttpOptions {
  readonly bytesMax: number
  readonly retriesMax?: number
}

/** The statuses that Confluent's client retries. They say nothing about the request itself. */
export const isTemporaryStatus = (status: number): boolean =>
  [408, 429, 500, 502, 503, 504].includes(status)

/** Below sshd's default MaxStartups of 10, for an ssh that can't share its login. */
const connectionsMax = 8
/** Node's own servers close an idle connection after five seconds. */
const idleMs = 4000
/** As in Confluent's client. Only retries during which no other request succeeded count. */
const usualRetriesMax = 3
const attemptsMax = 20
const backoffMs = 100
/** The total for one request. A server that asks for more is reported instead. */
const waitMsMax = 60_000
const redirectsMax = 5
/** Common firewall rules refuse a request without one (RFC 9110, section 10.1.5). */
const userAgent = `jackdaw/${jackdawVersion}`

type Outcome = HttpResponse | HttpFailure

export class HttpClient {
  /** The server that responded last is first. */
  #servers: readonly Server[]
  readonly #retriesMax: number
  #successes = 0

  constructor(endpoints: readonly HttpEndpoint[], options: HttpOptions) {
    this.#servers = endpoints.map((endpoint) => new Server(endpoint, options.bytesMax))
    this.#retriesMax = options.retriesMax ?? usualRetriesMax
  }

  /** Resolves with the last response if the retries run out. Rejects with an HttpFailure. */
  async send(request: HttpRequest): Promise<HttpResponse> {
    let candidates = this.#servers
    let reported: Outcome | undefined
    let [retries, waitedMs, successes] = [0, 0, this.#successes]
    for (let attempt = 1; ; attempt++) {
      const busy: Server[] = []
      for (const server of candidates) {
        const outcome = await server.send(request)
        if (!(outcome instanceof HttpFailure || isTemporaryStatus(outcome.status))) {
          this.#successes++
          this.#servers = [server, ...this.#servers.filter((other) => other !== server)]
          return outcome
        }
        if (!request.isRepeatable && mayHaveTakenEffect(outcome)) return settle(outcome)
        // A response explains more than another server's silence does.
        if (!(outcome instanceof HttpFailure && reported && 'status' in reported))
          reported = outcome
        if (isWorthRetrying(outcome)) busy.push(server)
      }
      if (this.#successes !== successes) retries = 0
      successes = this.#successes
      if (busy.length === 0 || retries >= this.#retriesMax || attempt === attemptsMax) break
      const askedMs = Math.min(...busy.map((server) => server.pauseMs))
      const waitMs = Math.max(askedMs, backoffMs * 2 ** retries * (1 + Math.random()))
      waitedMs += waitMs
      if (waitedMs > waitMsMax) break
      await pause(systemClock, waitMs + 1)
      retries++
      candidates = busy
    }
    return settle(reported!)
  }
}

function settle(outcome: Outcome): HttpResponse {
  if (outcome instanceof HttpFailure) throw outcome
  return outcome
}

const mayHaveTakenEffect = (outcome: Outcome): boolean =>
  outcome instanceof HttpFailure ? outcome.mayBeDelivered : ![408, 429].includes(outcome.status)

/** A server that is down or silent would only delay the error. */
const isWorthRetrying = (outcome: Outcome): boolean =>
  !(outcome instanceof HttpFailure) || ['ECONNRESET', 'EPIPE'].includes(outcome.code ?? '')

class Server {
  readonly #endpoint: HttpEndpoint
  readonly #bytesMax: number
  readonly #connector: HttpConnector
  readonly #pool: http.Agent
  #refusal: { readonly response: HttpResponse; readonly until: number } | null = null
  readonly #waiting: (() => void)[] = []
  #inFlight = 0
  #cancelIdleTimer: Cancel | undefined

  constructor(endpoint: HttpEndpoint, bytesMax: number) {
    this.#endpoint = endpoint
    this.#bytesMax = bytesMax
    this.#connector = new HttpConnector(new URL(endpoint.url), endpoint)
    this.#pool = this.#connector.createAgent({ keepAlive: true })
  }

  /** What is left of the last Retry-After. It applies to all requests. */
  get pauseMs(): number {
    return Math.max(0, (this.#refusal?.until ?? 0) - systemClock.monotonic())
  }

  /** Node's `maxSockets` doesn't count the connections that are still being opened. */
  async send(request: HttpRequest): Promise<Outcome> {
    this.#cancelIdleTimer?.()
    if (this.#inFlight < connectionsMax) this.#inFlight++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      // The last refusal stands in for a response until the pause is over.
      return this.pauseMs > 0 ? this.#refusal!.response : await this.#follow(request)
    } finally {
      const next = this.#waiting.shift()
      if (next !== undefined) next()
      else if (--this.#inFlight === 0) {
        this.#cancelIdleTimer = timers.runAfter(idleMs, () => this.#pool.destroy(), false)
      }
    }
  }

  async #follow(request: HttpRequest): Promise<Outcome> {
    const headers = { ...request.headers, ...(await this.#endpoint.getHeaders?.()) }
    let url = new URL(this.#endpoint.url + request.path)
    for (let redirects = 0; ; redirects++) {
      const outcome = await this.#reach(url, { ...request, headers })
      if (outcome instanceof HttpFailure) return outcome
      const askedMs = isTemporaryStatus(outcome.status) ? parseRetryAfter(outcome.headers) : 0
      if (askedMs > this.pauseMs) {
        this.#refusal = { response: outcome, until: systemClock.monotonic() + askedMs }
      }
      const next = findRedirect(url, request.method, outcome)
      if (next === null || redirects === redirectsMax) return outcome
      url = next
    }
  }

  /** Some proxies accept every CONNECT, and only refuse a host when they see the request. */
  async #reach(target: URL, request: HttpRequest): Promise<Outcome> {
    const connector = this.#connector
    // The server may be closing a pooled connection, which would leave the outcome unknown.
    const agent = request.isRepeatable ? this.#pool : connector.createAgent({})
    const first = await this.#exchange(target, request, agent)
    if (!(first instanceof TunnelFailure && first.isFirstExchange && request.isRepeatable)) {
      return first
    }
    const directAgent = connector.createAgent({}, { isDirect: true })
    const direct = await this.#exchange(target, request, directAgent)
    if (direct instanceof HttpFailure) {
      const message = `${first.message}; directly: ${direct.message}`
      const cause = new ProxyAndDirectFailed(message, direct.cause)
      return new HttpFailure(first.url, cause, true, first.code)
    }
    connector.isProxyBypassed = true
    return direct
  }

  #exchange(target: URL, { method, headers, body = '' }: HttpRequest, agent: http.Agent) {
    const { url, readTimeoutMs } = this.#endpoint
    const request = http.request({
      agent,
      // The agent ignores the address, but an HTTP mock matches its rules against it.
      ...this.#connector.address,
      method,
      path: target.pathname + target.search,
      headers: {
        'user-agent': userAgent,
        ...headers,
        host: target.host,
        'content-length': Buffer.byteLength(body),
      },
    })
    let cancelTimer: Cancel | undefined
    let proxy: string | undefined
    return new Promise<Outcome>((resolve) => {
      const fail = (cause: Error) => {
        proxy ??= this.#connector.findProxy(cause)
        resolve(
          proxy === undefined
            ? new HttpFailure(url, cause, cancelTimer !== undefined)
            : new TunnelFailure(url, proxy, cause, !request.reusedSocket),
        )
        request.destroy()
      }
      const begin = (stream: Duplex) => {
        proxy = this.#connector.findProxy(stream)
        const timeOut = () => fail(new HttpTimeout(readTimeoutMs))
        cancelTimer = timers.runAfter(readTimeoutMs, timeOut, true)
      }
      // An HTTP mock supplies a socket of its own.
      request.once('socket', (socket: Duplex) =>
        socket instanceof PendingStream ? socket.whenOpen(begin) : begin(socket),
      )
      request.on('error', fail).on('response', (response) => {
        const { statusCode: status = 0, headers } = response
        if (proxy !== undefined && !request.reusedSocket && mayBeFromProxy(target, response)) {
          return fail(new Error(`HTTP ${status}`))
        }
        readBody(response, this.#bytesMax).then((text) => {
          resolve({ url, status, headers, text })
          if (text === null) request.destroy()
        }, fail)
      })
      request.end(body)
    }).finally(() => cancelTimer?.())
  }
}

/** A proxy can't respond inside TLS, and registries and identity providers refuse in JSON. */
const mayBeFromProxy = (target: URL, { statusCode, headers }: http.IncomingMessage): boolean =>
  target.protocol === 'http:' &&
  (statusCode === 403 || statusCode === 407) &&
  !headers['content-type']?.includes('json')

/** In milliseconds. The header has seconds or a date (RFC 9110, section 10.2.3). */
function parseRetryAfter(headers: IncomingHttpHeaders): number {
  const { 'retry-after': text = '', date = '' } = headers
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1000
  return Math.max(0, Date.parse(text) - (Date.parse(date) || systemClock.now()) || 0)
}

/** Another origin must not get the credentials, and only 307 and 308 preserve a request's body. */
function findRedirect(from: URL, method: string, { status, headers }: HttpResponse): URL | null {
  const { location } = headers
  const statuses = method === 'GET' ? [301, 302, 303, 307, 308] : [307, 308]
  if (!statuses.includes(status) || !location || !URL.canParse(location, from.href)) return null
  const next = new URL(location, from)
  return next.origin === from.origin ? next : null
}
