/**
 * A client's connection to a broker. Requests are pipelined and answered in order. A response out
 * of order or a late one ends the connection, and all pending requests fail.
 *
 *   connecting → negotiating → (authenticating) → open → closed
 */

import { type Deferred, deferred } from '../base/deferred.ts'
import { ReadOnlyError } from '../base/read-only-error.ts'
import { jackdawVersion } from '../base/version.ts'
import type { Cancel, Clock } from '../host/clock.ts'
import { type Address, HandshakeFailed, type Net, type Socket } from '../host/net.ts'
import { RouteFailed } from '../host/routes/dial.ts'
import { apiVersions } from '../protocol/apis/api-versions.ts'
import { saslAuthenticate } from '../protocol/apis/sasl-authenticate.ts'
import { saslHandshake } from '../protocol/apis/sasl-handshake.ts'
import { encodeInto, requestHeaderVersion } from '../protocol/codec.ts'
import { KafkaError } from '../protocol/errors.ts'
import { requestHeader } from '../protocol/headers.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../protocol/schema.ts'
import {
  chooseVersion,
  commonVersion,
  type SupportedVersions,
  supportedVersions,
  type Usable,
} from '../protocol/versions.ts'
import { addressText } from './address.ts'
import { FrameReader, finishFrame, frameSize, newFrame } from './frames.ts'
import { HungUp } from './hung-up.ts'
import { LostWrite } from './lost-write.ts'
import { type ApiVersionsAnswer, negotiate } from './negotiate.ts'
import { Pending, type PendingRequest } from './pending.ts'
import { describeUnsent, isReadRequest } from './read-requests.ts'

export type ConnectionOptions = {
  net: Net
  clock: Clock
  address: Address
  /** What a timeout calls the broker. By default, its address. */
  name?: string | undefined
  clientId: string | null
  connectTimeoutMs: number
  requestTimeoutMs: number
  /** A larger response ends the connection. */
  responseBytesMax?: number
  /**
   * A broker closes the connection if a request exceeds its `socket.request.max.bytes`. With the
   * same limit here the error names the reason.
   */
  requestBytesMax?: number
  /** Refuses to send any request that could change the cluster. */
  isReadOnly?: boolean
  /** The profile that makes the client read-only, which the user can override. */
  readOnlyProfile?: string | undefined
  software?: { name: string; version: string }
  /** Correlation ids count up from here, and start at 0 again after 2³¹ − 1. */
  firstCorrelationId?: number
  /**
   * Runs after the version negotiation and before any other request, for SASL. (TLS is another
   * `Net`.) Resolves with the milliseconds after which the broker wants a new authentication
   * (KIP-368), or 0.
   */
  authenticate?: (connection: Connection) => Promise<number>
  /** Between 0 and 1. Spreads the times at which many connections authenticate again. */
  chance?: number
  /** Receives the connection before it connects, so that it can be watched and closed. */
  onCreate?: (connection: Connection) => void
  /** Sees each request first, and returns an error if it isn't worth sending. */
  screen?: (api: AnyApi, request: unknown, on: Connection) => KafkaError | undefined
}

export type CallOptions = Usable & {
  /** By default the highest version that both sides support. */
  version?: number
  timeoutMs?: number
  /**
   * How long the request allows the broker to wait, as a fetch or a join does. It's a part of
   * `timeoutMs`, and extends the deadlines of the requests behind it.
   */
  waitMs?: number
}

const responseBytesMaxDefault = 2 ** 31 - 1
const requestBytesMaxDefault = 2 ** 31 - 1
const correlationIdMax = 2 ** 31 - 1
/** A session is renewed after a random part of its lifetime between these two. */
const renewalShares = [0.85, 0.95] as const
export const softwareDefault = { name: 'jackdaw', version: jackdawVersion }

export class Connection {
  readonly address: Address
  /** The broker's first ApiVersions response. */
  answer: ApiVersionsAnswer | null = null
  /**
   * Whether the broker ended the connection at the first request after the version negotiation, as
   * it does if the client should have logged in.
   */
  isRefused = false
  /** Sees each response before its caller does. */
  onResponse: ((api: AnyApi, response: unknown) => void) | null = null
  /** Whether the connection ended because a response was late. */
  hasTimedOut = false
  /** Whether the broker or the network ended the connection. */
  isLost = false
  receivedBytes = 0
  /** The responses so far, without those of the version negotiation and the login. */
  answerCount = 0
  readonly #options: ConnectionOptions
  readonly #text: string
  readonly #frames: FrameReader
  readonly #pending: Pending
  readonly #closeListeners: ((cause: KafkaError) => void)[] = []
  #supported: SupportedVersions = new Map()
  #socket: Socket | null = null
  #closed: KafkaError | null = null
  #correlationId: number
  #throttledUntil = 0
  /** Whether a request after the version negotiation was answered. */
  #hasAnswered = false
  /**
   * Requests that wait for the renewal of the session or for the end of a throttle. Null: requests
   * are sent at once.
   */
  #held: (() => void)[] | null = null
  #isRenewing = false
  #isThrottled = false
  #cancelThrottle: Cancel = () => {}
  /** Resolves when no request is pending. */
  #answered: Deferred<void> | null = null
  #cancelRenewal: Cancel = () => {}
  /** Set by `divert`. */
  #findSuccessor: (() => Promise<Connection>) | null = null

  /** Connects and negotiates versions. Throws NETWORK_EXCEPTION with the address and the cause. */
  static async open(options: ConnectionOptions): Promise<Connection> {
    const connection = new Connection(options)
    options.onCreate?.(connection)
    await connection.#connect()
    try {
      await connection.#negotiate()
      await connection.#authenticate()
    } catch (error) {
      connection.close()
      throw error
    }
    return connection
  }

  private constructor(options: ConnectionOptions) {
    this.#options = options
    this.address = options.address
    this.#correlationId = options.firstCorrelationId ?? 0
    this.#text = addressText(options.address)
    this.#pending = new Pending(options.clock, (pending) => this.#late(pending))
    this.#frames = new FrameReader(options.responseBytesMax ?? responseBytesMaxDefault)
  }

  get isOpen(): boolean {
    return this.#closed === null
  }

  /** The number of pending requests. */
  get inFlight(): number {
    return this.#pending.size
  }

  /** Whether the broker is due to accept the connection or to respond. */
  get isWaiting(): boolean {
    if (!this.isOpen || this.#isThrottled || this.#pending.isWaitAnnounced) return false
    return this.#socket === null || this.#pending.size > 0
  }

  get isIdle(): boolean {
    return this.#pending.size === 0 && this.#held === null
  }

  /** Whether closing the connection would leave the outcome of a change unknown. */
  get hasPendingWrite(): boolean {
    return this.#pending.hasWrite
  }

  /** The shortest time that a response has taken. Infinite before the first one. */
  get roundTripMs(): number {
    return this.#pending.roundTripMs
  }

  onRoundTrip(listener: Pending['onRoundTrip']): void {
    this.#pending.onRoundTrip = listener
  }

  /** The broker asks for no requests before this time of the monotonic clock (KIP-219). */
  get throttledUntil(): number {
    return this.#throttledUntil
  }

  get supported(): SupportedVersions {
    return this.#supported
  }

  /** The version that `call` would use; null if the two sides have none in common. */
  version(api: AnyApi, usable?: Usable): number | null {
    return commonVersion(api, this.#supported, usable)
  }

  /** Calls the listener with the reason when the connection ends, or at once if it has ended. */
  onClose(listener: (cause: KafkaError) => void): void {
    if (this.#closed !== null) listener(this.#closed)
    else this.#closeListeners.push(listener)
  }

  /** Sends the request before it returns, unless the broker has throttled this client. */
  call<A extends AnyApi>(
    api: A,
    request: SentRequestOf<A>,
    options: CallOptions = {},
  ): Promise<ResponseOf<A>> {
    return new Promise((resolve, reject) => {
      const send = () => {
        if (this.#findSuccessor !== null && !isOfSasl(api)) {
          const answer = this.#findSuccessor().then((next) => next.call(api, request, options))
          return void answer.then(resolve, reject)
        }
        const refusal = this.#options.screen?.(api, request, this)
        if (refusal !== undefined) return reject(refusal)
        try {
          const version = options.version ?? chooseVersion(api, this.#supported, options)
          const timeoutMs = options.timeoutMs ?? this.#options.requestTimeoutMs
          const correlationId = this.#write(api, version, request)
          const isRead = isReadRequest(api, version, request)
          const sent = { api, version, correlationId, isRaw: false, isRead, timeoutMs }
          const read = isRead ? { body: request, resend: send } : undefined
          this.#pending.add({ ...sent, read, waitMs: options.waitMs, resolve, reject })
        } catch (error) {
          reject(error)
        }
      }
      if (this.#held === null || isOfSasl(api)) send()
      else this.#held.push(send)
    }) as Promise<ResponseOf<A>>
  }

  /** The request that the others are waiting behind. */
  get firstAwaited(): PendingRequest | undefined {
    return this.#pending.firstAwaited
  }

  /**
   * Leaves the connection to the pending requests that `stays` accepts, and closes it after their
   * responses. The other reads, and all later requests, go to the successor.
   */
  divert(
    findSuccessor: () => Promise<Connection>,
    stays: (request: PendingRequest) => boolean,
  ): void {
    this.#findSuccessor = findSuccessor
    this.#cancelRenewal()
    this.#pending.resendReads(stays)
    this.#sendHeld()
  }

  /** Closes the connection, and fails its requests with this error. */
  abandon(error: KafkaError): void {
    this.#end(error)
  }

  close(reason = `the connection to ${this.#text} was closed`): void {
    this.#end(new KafkaError('NETWORK_EXCEPTION', reason))
  }

  #connect(): Promise<void> {
    const { net, clock, address, connectTimeoutMs } = this.#options
    return new Promise((resolve, reject) => {
      const fail = (why: string, cause?: unknown) =>
        this.#end(unreachable(`connecting to ${this.#text} failed: ${why}`, cause))
      const cancelTimer = clock.schedule(
        connectTimeoutMs,
        () => fail(`no answer within ${connectTimeoutMs} ms`),
        { keepAlive: true },
      )
      this.onClose((cause) => {
        cancelTimer()
        reject(cause)
      })
      const events = {
        data: (chunk: Uint8Array) => this.#receive(chunk),
        room: () => this.#frames.room(),
        drain: () => {},
        // No response can follow, and a request written before `close` would be lost.
        ended: () => this.#lost(undefined),
        close: (cause?: Error) => this.#lost(cause),
      }
      net.connect(address, events).then(
        (socket) => {
          cancelTimer()
          if (this.#closed !== null) return socket.destroy()
          this.#socket = socket
          resolve()
        },
        (error) => fail(error instanceof Error ? error.message : String(error), error),
      )
    })
  }

  async #negotiate(): Promise<void> {
    const { requestTimeoutMs: timeoutMs } = this.#options
    const exchange = (request: SentRequestOf<typeof apiVersions>, version: number) =>
      new Promise<Uint8Array>((resolve, reject) => {
        const correlationId = this.#write(apiVersions, version, request)
        const pending = {
          api: apiVersions,
          version,
          correlationId,
          isRaw: true,
          isRead: true,
          timeoutMs,
          reject,
        }
        this.#pending.add({ ...pending, resolve: resolve as (answer: unknown) => void })
      })
    this.answer = await negotiate(exchange, this.#options.software ?? softwareDefault)
    this.#supported = supportedVersions(this.answer.apiKeys)
  }

  async #authenticate(): Promise<void> {
    const { authenticate, clock, chance = 0 } = this.#options
    const lifetimeMs = (await authenticate?.(this)) ?? 0
    if (lifetimeMs <= 0 || this.#closed !== null) return
    const [least, most] = renewalShares
    const share = least + (most - least) * chance
    this.#cancelRenewal = clock.schedule(lifetimeMs * share, () => this.#renew())
  }

  /**
   * Authenticates again before the broker ends the session (KIP-368). No other request may come
   * between those of SASL. So new requests wait, and SASL waits for the pending ones, which may
   * take longer than `requestTimeoutMs`.
   */
  async #renew(): Promise<void> {
    this.#held ??= []
    this.#isRenewing = true
    if (this.#pending.size > 0) {
      this.#answered = deferred()
      await this.#answered.promise
      this.#answered = null
    }
    try {
      await this.#authenticate()
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#end(error)
    }
    this.#isRenewing = false
    this.#release()
  }

  /** Sends the waiting requests, unless there is another reason to wait. */
  #release(): void {
    if (this.#closed === null && (this.#isRenewing || this.#isThrottled)) return
    this.#sendHeld()
  }

  #sendHeld(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const send of held) send()
  }

  #write(api: AnyApi, version: number, request: unknown): number {
    if (this.#closed !== null) throw this.#closed
    const { isReadOnly, readOnlyProfile: profile } = this.#options
    if ((isReadOnly || profile !== undefined) && !isReadRequest(api, version, request)) {
      if (profile !== undefined) throw new ReadOnlyError(profile, describeUnsent(api))
      throw new KafkaError('POLICY_VIOLATION', `${api.name} was not sent: the client is read-only`)
    }
    const correlationId = this.#correlationId
    const writer = newFrame()
    encodeInto(writer, requestHeader, requestHeaderVersion(api, version), {
      requestApiKey: api.key,
      requestApiVersion: version,
      correlationId,
      clientId: this.#options.clientId,
    })
    encodeInto(writer, api.request, version, request as never)
    const size = frameSize(writer)
    const bytesMax = this.#options.requestBytesMax ?? requestBytesMaxDefault
    if (size > bytesMax) {
      throw new KafkaError(
        'INVALID_REQUEST',
        `${api.name} of ${size} bytes was not sent: the limit is ${bytesMax}`,
      )
    }
    this.#correlationId = correlationId === correlationIdMax ? 0 : correlationId + 1
    this.#socket!.write(finishFrame(writer))
    return correlationId
  }

  #receive(chunk: Uint8Array): void {
    if (this.#closed !== null) return
    this.receivedBytes += chunk.length
    try {
      this.#frames.push(chunk, (frame) => this.#take(frame))
      if (this.#findSuccessor !== null && this.firstAwaited === undefined) this.close()
    } catch (error) {
      this.#end(
        unreachable(`${this.#text} sent an invalid response: ${(error as Error).message}`, error),
      )
    }
  }

  #take(frame: Uint8Array): void {
    const api = this.#pending.nextApi
    const answer = this.#pending.answer(frame)
    if (!(answer instanceof Uint8Array)) {
      this.onResponse?.(api!, answer)
      this.#hasAnswered = true
      if (!isOfSasl(api!)) this.answerCount++
      this.#noteThrottle(answer as { throttleTimeMs?: number })
    }
    if (this.#pending.size === 0) this.#answered?.resolve()
  }

  #noteThrottle({ throttleTimeMs = 0 }: { throttleTimeMs?: number }): void {
    if (throttleTimeMs <= 0) return
    const { clock } = this.#options
    this.#throttledUntil = clock.monotonic() + throttleTimeMs
    // The broker doesn't read the requests that are already on their way either.
    this.#pending.postpone(throttleTimeMs)
    this.#held ??= []
    this.#isThrottled = true
    this.#cancelThrottle()
    const end = () => {
      this.#isThrottled = false
      this.#release()
    }
    this.#cancelThrottle = clock.schedule(throttleTimeMs, end, { keepAlive: true })
  }

  // Responses come in order, so after a missing one no other would arrive.
  #late({ api, timeoutMs, isRead, reject }: PendingRequest): void {
    const text = `${this.#options.name ?? this.#text} did not answer ${api.name} within ${timeoutMs} ms`
    this.hasTimedOut = true
    const error = new KafkaError('REQUEST_TIMED_OUT', text)
    reject(isRead ? error : new LostWrite(error))
    this.#end(unreachable(`the connection was closed: ${text}`))
  }

  #lost(cause: Error | undefined): void {
    if (this.#closed !== null) return
    this.isLost = true
    this.isRefused = !this.#hasAnswered && this.#pending.size > 0
    const text = `the connection to ${this.#text} was lost`
    if (cause === undefined) this.#end(new HungUp('NETWORK_EXCEPTION', text))
    else this.#end(unreachable(`${text}: ${cause.message}`, cause))
  }

  #end(cause: KafkaError): void {
    if (this.#closed !== null) return
    this.#closed = cause
    this.#socket?.destroy()
    this.#pending.failAll(cause)
    this.#cancelRenewal()
    this.#cancelThrottle()
    this.#answered?.resolve()
    this.#release()
    for (const listener of this.#closeListeners.splice(0)) listener(cause)
  }
}

const isOfSasl = (api: AnyApi): boolean => api === saslHandshake || api === saslAuthenticate

function unreachable(message: string, cause?: unknown): KafkaError {
  if (cause instanceof HandshakeFailed) {
    const text = `SSL handshake failed: ${cause.message}`
    return new KafkaError('SASL_AUTHENTICATION_FAILED', text, { cause })
  }
  if (cause instanceof RouteFailed && (cause.fault === 'refused' || cause.fault === 'forbidden')) {
    return new KafkaError('SASL_AUTHENTICATION_FAILED', cause.message, { cause })
  }
  return new KafkaError('NETWORK_EXCEPTION', message, cause === undefined ? undefined : { cause })
}
