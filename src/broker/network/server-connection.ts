/**
 * The connection of one client. As in Kafka, its requests are handled one after the other and
 * answered in their order.
 *
 * There is one exception. While a Produce request waits for replicas, the Produce requests after it
 * are handled already. Their records are appended in the order of the requests, and share one round
 * of replication.
 *
 * The memory for a client that does not read its responses is limited: the broker stops reading
 * from it, too. What remains are the queue, one response, and the small responses to Produce
 * requests.
 */

import { ReusableBuffers, returnBuffer } from '../../base/reusable-buffers.ts'
import type { Cancel } from '../../host/clock.ts'
import { type Address, HandshakeFailed, type Socket, type SocketEvents } from '../../host/net.ts'
import type { ConnectionError } from '../../protocol/apis/describe-timeline.ts'
import { produce } from '../../protocol/apis/produce.ts'
import { anonymous } from '../../protocol/principal.ts'
import { unexpectedTlsReason } from '../../protocol/reasons.ts'
import { FrameReader, FrameTooLarge } from '../../wire/frames.ts'
import type { Broker } from '../broker.ts'
import { DropConnection } from '../faults/faults.ts'
import { CloseConnection, type Handler, isOnControllerListener } from '../handlers/handler.ts'
import { clip } from '../timeline/client-connection.ts'
import type { ClientSession } from './client-session.ts'
import type { ConnectionLog } from './connection-log.ts'
import { type ConnectionControl, dispatch, type EncodedResponse } from './dispatch.ts'

export interface ServerConnectionOptions {
  readonly broker: Broker
  readonly log: ConnectionLog
  readonly handlers: ReadonlyMap<number, Handler>
  readonly name: string
  /** Where the server listens. */
  readonly address: Address
  readonly requestBytesMax: number
  readonly ready: Promise<void>
  /** Finds out who the client is. Absent: the listener does not ask. */
  readonly newSession?: (socket: Socket) => ClientSession
}

// Beyond one of these limits the connection is not read from. A larger request can wait alone.
const queueMax = 16
const queuedBytesMax = 1 << 20
// While a fault holds a request, the connection reads on up to these limits. A disconnect arrives
// behind everything that the client has sent, and it must discard those requests.
const queueWhileHoldingMax = 100_000
const queuedBytesWhileHoldingMax = 128 << 20
/** The limit for Produce requests that are handled before an earlier one is answered. */
const pipelinedMax = 64
/** More responses are not held back for the next one. */
const heldMax = 8
/** The bytes of a larger request are not kept while it waits for replicas. */
const waitingBytesMax = 64 * 1024
/** After handling a client's requests for this long, the broker turns to the others. */
const turnMs = 100
const apiKeyBytes = 2

/** `starting`: the broker is not ready yet. */
type Phase = 'starting' | 'idle' | 'handling' | 'writing'

type PendingResponse = EncodedResponse | Promise<EncodedResponse>

export class ServerConnection implements SocketEvents {
  readonly #socket: Socket
  readonly #options: ServerConnectionOptions
  readonly #frames: FrameReader
  readonly #session: ClientSession | null
  readonly #queue: Uint8Array[] = []
  /** The responses to Produce requests that were handled early, in their order. */
  readonly #pipelined: PendingResponse[] = []
  readonly #disconnected = new AbortController()
  #control: ConnectionControl | null = null
  readonly whenClosed: Promise<void>
  #resolveClosed!: () => void
  #phase: Phase = 'starting'
  /** The current request is a Produce whose records are appended. The next one may be handled. */
  #isAppended = false
  /**
   * The pieces of responses to Produce requests that arrived with the next one. They are written
   * together with its response, because a system call costs more than a small request.
   */
  #held: Uint8Array[] = []
  /** For the current Fetch. The next one starts when its response has been sent. */
  readonly #buffers: ReusableBuffers
  #queuedBytes = 0
  #paused = false
  /** A fault holds the current request. */
  #isHolding = false
  /** No more requests are accepted. The connection ends after the responses to the others. */
  #finishing = false
  #closed = false
  #isInTimeline = false
  /** The connection is closed for this reason when all requests before it are answered. */
  #fault: FrameTooLarge | null = null
  #drained: (() => void) | null = null
  /** The client isn't read from until then: it has exceeded a quota (KIP-219), or had its turn. */
  #mutedUntil: number | null = null
  #cancelUnmute: Cancel = () => {}
  #lastActiveAt: number
  /** The time that this connection's requests have taken since it last yielded. */
  #busyMs = 0

  constructor(socket: Socket, options: ServerConnectionOptions) {
    this.#socket = socket
    this.#options = options
    this.#buffers = new ReusableBuffers(options.broker.responseBudget)
    this.#frames = new FrameReader(options.requestBytesMax)
    this.#session = options.newSession?.(socket) ?? null
    this.#lastActiveAt = options.broker.clock.monotonic()
    this.whenClosed = new Promise((resolve) => {
      this.#resolveClosed = resolve
    })
    options.ready.then(() => void this.#run())
  }

  get lastActiveAt(): number {
    return this.#lastActiveAt
  }

  /** A unix socket has no remote address. Kafka's tools show 127.0.0.1 for a local client. */
  get #clientHost(): string {
    return this.#socket.remoteHost === '' ? '127.0.0.1' : this.#socket.remoteHost
  }

  room(): Uint8Array | null {
    return this.#finishing || this.#fault !== null ? null : this.#frames.room()
  }

  data(chunk: Uint8Array): void {
    if (this.#finishing || this.#fault !== null) return
    this.#lastActiveAt = this.#options.broker.clock.monotonic()
    const isLoggingIn = this.#session?.isLoggedIn === false
    this.#frames.bytesMax = isLoggingIn
      ? this.#session!.loginBytesMax
      : this.#options.requestBytesMax
    try {
      this.#frames.push(chunk, (frame) => this.#enqueue(frame))
    } catch (error) {
      if (!(error instanceof FrameTooLarge)) throw error
      this.#fault = error
    }
    if (this.#phase === 'idle') void this.#run()
    else if (this.#isAppended) this.#pipeline()
    this.#pauseOrResume()
  }

  drain(): void {
    this.#lastActiveAt = this.#options.broker.clock.monotonic()
    this.#drained?.()
  }

  /** The client sends no more, but may still read. Its requests are answered without a wait. */
  ended(): void {
    this.#finishing = true
    this.#disconnected.abort()
    if (this.#phase === 'idle' && this.#queue.length === 0) this.#socket.end()
    // Before the broker is ready, a client without requests is not waiting for anything.
    if (this.#phase === 'starting' && this.#queue.length === 0) this.destroy()
  }

  close(cause?: Error): void {
    if (cause instanceof HandshakeFailed) {
      this.#options.log.add('warn', 'connection closed: SSL handshake failed', {
        client: this.#socket.remoteHost,
        reason: cause.message,
      })
      this.#recordRefusal('TLS_HANDSHAKE_FAILED', cause.message)
    }
    this.#options.broker.timeline.close(this.#disconnected.signal)
    if (this.#control !== null) this.#options.broker.faults.connections.delete(this.#control)
    this.#closed = true
    this.#cancelUnmute()
    this.#disconnected.abort()
    this.#clearQueue()
    this.#drained?.()
    this.#resolveClosed()
  }

  /** Called when the broker stops. Answers the current request, then closes the connection. */
  finish(): void {
    this.#clearQueue()
    this.#unmute()
    this.ended()
  }

  /** Closes the connection if the client was not active since then, and waits for no response. */
  closeIfIdle(since: number): void {
    if (this.#lastActiveAt > since || this.#phase === 'handling' || this.#phase === 'starting')
      return
    const { broker, name } = this.#options
    const fields = { listener: name, client: this.#socket.remoteHost }
    broker.logger.debug(fields, 'connection closed: it was idle')
    this.destroy()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  async #run(): Promise<void> {
    try {
      for (let next = this.#next(); next !== undefined; next = this.#next()) {
        this.#phase = 'handling'
        let { response } = next
        if (response instanceof Promise) {
          this.#writeHeld()
          this.#isAppended = next.isProduce
          this.#pipeline()
          this.#pauseOrResume()
          response = await response
          this.#isAppended = false
        }
        if (this.#closed) return
        this.#phase = 'writing'
        if (next.isProduce && this.#isProduceNext) {
          this.#held.push(...(response ?? []))
          continue
        }
        if (response !== null && !this.#socket.write([...this.#held.splice(0), ...response])) {
          await this.#untilDrained()
          // The socket has sent the whole response.
          if (!this.#closed) this.#buffers.release()
        }
        this.#buffers.discard()
        if (this.#session?.refusal) throw new CloseConnection(this.#session.refusal)
        this.#pauseOrResume()
      }
      this.#writeHeld()
      this.#phase = 'idle'
      // A muted client gets the responses to its other requests later.
      if (this.#queue.length > 0) return
      if (this.#fault !== null) this.#fail(this.#fault)
      else if (this.#finishing) this.#socket.end()
    } catch (error) {
      this.#isAppended = false
      this.#writeHeld()
      this.#fail(error)
    } finally {
      this.#buffers.discard()
    }
  }

  get #isProduceNext(): boolean {
    const [frame] = this.#queue
    if (frame === undefined || this.#session?.refusal) return false
    return isProduceRequest(frame) && this.#held.length < heldMax
  }

  #writeHeld(): void {
    if (this.#held.length > 0) this.#socket.write(this.#held.splice(0))
  }

  /** The next response to send. Handles the next request if none was handled early. */
  #next(): { response: PendingResponse; isProduce: boolean } | undefined {
    const response = this.#pipelined.shift()
    if (response !== undefined) return { response, isProduce: true }
    if (this.#mutedUntil !== null) return undefined
    const frame = this.#dequeue()
    if (frame === undefined) return undefined
    const isProduce = this.#mayPipeline && isProduceRequest(frame)
    return { response: this.#handle(frame), isProduce }
  }

  /**
   * A login is answered before the next message is read, so that its delay cannot be avoided. While
   * a test delays requests, no records may overtake those of an earlier request.
   */
  get #mayPipeline(): boolean {
    return this.#session?.isLoggedIn !== false && !this.#options.broker.faults.isActive
  }

  /** Handles the Produce requests after the current one, which waits for replicas. */
  #pipeline(): void {
    while (this.#isAppended && this.#mutedUntil === null && this.#pipelined.length < pipelinedMax) {
      const [frame] = this.#queue
      if (frame === undefined || !isProduceRequest(frame) || !this.#mayPipeline) return
      this.#dequeue()
      this.#pipelined.push(this.#handleEarly(frame))
    }
  }

  /** An error becomes a rejected promise, so that it counts only after the earlier responses. */
  #handleEarly(frame: Uint8Array): PendingResponse {
    try {
      const response = this.#handle(frame)
      if (response instanceof Promise) response.catch(() => {})
      return response
    } catch (error) {
      const rejected = Promise.reject(error)
      rejected.catch(() => {})
      return rejected
    }
  }

  #handle(frame: Uint8Array): PendingResponse {
    const { clock } = this.#options.broker
    const startedAt = clock.monotonic()
    const response = this.#dispatch(frame)
    this.#busyMs += clock.monotonic() - startedAt
    if (this.#busyMs >= turnMs) {
      this.#busyMs = 0
      this.#mute(0)
    }
    if (!isProduceRequest(frame)) return response
    // With the response, the records are in the log, and nobody needs the request. After an error,
    // other partitions of the request may still wait for their transaction coordinator.
    const returnFrame = (encoded: EncodedResponse) => {
      returnBuffer(frame)
      return encoded
    }
    if (!(response instanceof Promise)) return returnFrame(response)
    return frame.length > waitingBytesMax ? response : response.then(returnFrame)
  }

  /** Called on first use, so that a client that never completes a request takes less memory. */
  #enterTimeline(): void {
    if (this.#isInTimeline || this.#closed) return
    this.#isInTimeline = true
    const { broker, handlers, name, address } = this.#options
    if (isOnControllerListener({ served: handlers })) return
    const origin = { host: this.#clientHost, listener: name, isUnixSocket: 'path' in address }
    broker.timeline.open(this.#disconnected.signal, origin)
  }

  /** Also called on first use. */
  #createControl(): ConnectionControl {
    const control: ConnectionControl = {
      clientId: null,
      disconnected: this.#disconnected.signal,
      mute: (throttleMs) => this.#mute(throttleMs),
      setHolding: (isHolding) => {
        this.#isHolding = isHolding
        this.#pauseOrResume()
      },
      destroy: () => {
        this.#clearQueue()
        this.#disconnected.abort()
        this.destroy()
      },
    }
    if (!this.#closed) this.#options.broker.faults.connections.add(control)
    return control
  }

  #dispatch(frame: Uint8Array): PendingResponse {
    this.#enterTimeline()
    this.#control ??= this.#createControl()
    const { broker, handlers, name, address } = this.#options
    const disconnected = this.#disconnected.signal
    const origin = {
      clientHost: this.#clientHost,
      principal: anonymous,
      isOwner: 'path' in address,
      listener: name,
      served: handlers,
      disconnected,
      buffers: this.#buffers,
    }
    if (this.#session === null) return dispatch(broker, frame, origin, this.#control)
    const response = this.#session.answer(frame, origin, this.#control)
    if (response !== undefined) return response
    const { principal } = this.#session
    return dispatch(broker, frame, { ...origin, principal }, this.#control)
  }

  #mute(throttleMs: number): void {
    if (this.#closed) return
    const { clock } = this.#options.broker
    const until = clock.monotonic() + throttleMs
    if (this.#mutedUntil !== null && until <= this.#mutedUntil) return
    this.#mutedUntil = until
    this.#cancelUnmute()
    this.#cancelUnmute = clock.schedule(throttleMs, () => this.#unmute())
  }

  #unmute(): void {
    this.#cancelUnmute()
    this.#mutedUntil = null
    this.#pauseOrResume()
    if (this.#phase === 'idle') void this.#run()
    else if (this.#isAppended) this.#pipeline()
  }

  #enqueue(frame: Uint8Array): void {
    this.#queue.push(frame)
    this.#queuedBytes += frame.length
  }

  #dequeue(): Uint8Array | undefined {
    const frame = this.#queue.shift()
    this.#queuedBytes -= frame?.length ?? 0
    return frame
  }

  #clearQueue(): void {
    this.#queue.length = 0
    this.#queuedBytes = 0
  }

  /** Reads from the client only while it is not muted and there is room in the queue. */
  #pauseOrResume(): void {
    const isMuted = this.#mutedUntil !== null
    const isFull = this.#isHolding
      ? this.#queue.length > queueWhileHoldingMax || this.#queuedBytes > queuedBytesWhileHoldingMax
      : this.#queue.length > queueMax || this.#queuedBytes > queuedBytesMax
    if (this.#paused) {
      if (isMuted || (this.#isHolding ? isFull : this.#queue.length > 0)) return
      this.#paused = false
      this.#socket.resume()
    } else if (isMuted || isFull) {
      this.#paused = true
      this.#socket.pause()
    }
  }

  #untilDrained(): Promise<void> {
    return new Promise((resolve) => {
      this.#drained = () => {
        this.#drained = null
        resolve()
      }
    })
  }

  /** Closes the connection after the responses that were already written. */
  #fail(error: unknown): void {
    const { log } = this.#options
    const client = this.#socket.remoteHost
    const clientId = this.#control?.clientId
    const who = { client, ...(clientId && { clientId: clip(clientId) }) }
    this.#clearQueue()
    this.#pipelined.length = 0
    if (error instanceof DropConnection) {
      log.add('info', 'connection closed', { ...who, reason: `${error.message} by a fault` })
    } else if (error instanceof CloseConnection || error instanceof FrameTooLarge) {
      const isTls = error instanceof FrameTooLarge && error.size >>> 16 === startOfTls
      const reason = isTls ? unexpectedTlsReason : error.message
      log.add('warn', 'connection closed', { ...who, reason })
      const isLogin = this.#session?.isLoggedIn === false || Boolean(this.#session?.refusal)
      const kind = isTls ? 'TLS_HANDSHAKE_FAILED' : isLogin ? 'LOGIN_FAILED' : 'CONNECTION_CLOSED'
      this.#recordRefusal(kind, reason, error instanceof CloseConnection ? error : undefined)
    } else {
      const reason = 'a request failed with an unexpected error'
      log.add('error', 'connection closed', { ...who, error, reason })
    }
    this.#finishing = true
    this.#socket.end()
  }

  #recordRefusal(error: ConnectionError, reason: string, closing?: CloseConnection): void {
    this.#enterTimeline()
    const { timeline } = this.#options.broker
    const connection = timeline.find({ disconnected: this.#disconnected.signal })
    if (connection === undefined) return
    // No response has recorded the client ID if this was the connection's first request.
    connection.clientId ??= clip(this.#control?.clientId ?? '')
    const request = error === 'CONNECTION_CLOSED' ? closing?.request : null
    const topic = closing?.topic ?? ''
    timeline.recordRefusal(connection, { api: 'Connection', error, reason, topic, ...request })
  }
}

/** The first two bytes of a client that speaks TLS: a handshake, and the version 3.x. */
const startOfTls = 0x1603

const isProduceRequest = (frame: Uint8Array): boolean =>
  frame.length >= apiKeyBytes && (frame[0]! << 8) + frame[1]! === produce.key
