/** The requests that wait for their responses, in order. */
import type { Cancel, Clock } from '../host/clock.ts'
import { decodeFrom, responseHeaderVersion } from '../protocol/codec.ts'
import type { KafkaError } from '../protocol/errors.ts'
import { responseHeader } from '../protocol/headers.ts'
import { malformed, Reader } from '../protocol/reader.ts'
import type { AnyApi } from '../protocol/schema.ts'
import { LostWrite } from './lost-write.ts'

export type PendingRequest = {
  readonly api: AnyApi
  readonly version: number
  readonly correlationId: number
  /** The response is not decoded, because its version is not known yet. */
  readonly isRaw: boolean
  /** Whether the request changes nothing, so that it can be abandoned and sent elsewhere. */
  readonly isRead: boolean
  readonly timeoutMs: number
  /** How long the broker may hold it back on purpose. `timeoutMs` includes this. */
  readonly waitMs?: number | undefined
  /** What it takes to send a read again on another connection. */
  readonly read?: { readonly body: unknown; readonly resend: () => void } | undefined
  resolve(answer: unknown): void
  reject(error: KafkaError): void
}

type Waiting = {
  readonly request: PendingRequest
  readonly sentAt: number
  /** Its timeout counts from here: from `sentAt`, plus the announced waits before it. */
  startAt: number
  cancelTimer: Cancel
  /** It was sent again on another connection, so this one can't fail it. */
  isResent?: boolean
}

const findWaitEnd = ({ startAt, request }: Waiting): number => startAt + (request.waitMs ?? 0)

export class Pending {
  readonly #clock: Clock
  readonly #late: (request: PendingRequest) => void
  readonly #waiting: Waiting[] = []
  /** The shortest time that a response has taken. */
  roundTripMs = Number.POSITIVE_INFINITY
  /** Called for each response that the broker couldn't hold back on purpose. */
  onRoundTrip: ((sentAt: number, answeredAt: number) => void) | undefined

  /** Calls `late` when a response has not arrived in time. */
  constructor(clock: Clock, late: (request: PendingRequest) => void) {
    this.#clock = clock
    this.#late = late
  }

  get size(): number {
    return this.#waiting.length
  }

  get hasWrite(): boolean {
    return this.#waiting.some(({ request }) => !request.isRead)
  }

  /** The first request whose caller depends on this connection. */
  get firstAwaited(): PendingRequest | undefined {
    return this.#waiting.find(({ isResent }) => !isResent)?.request
  }

  resendReads(stays: (request: PendingRequest) => boolean): void {
    for (const waiting of this.#waiting) {
      if (waiting.request.read === undefined || stays(waiting.request)) continue
      waiting.isResent = true
      waiting.cancelTimer()
      waiting.request.read.resend()
    }
  }

  /** The API of the response that arrives next. */
  get nextApi(): AnyApi | undefined {
    return this.#waiting[0]?.request.api
  }

  /** Whether the next response is one that the broker may still hold back. */
  get isWaitAnnounced(): boolean {
    const first = this.#waiting[0]
    return first !== undefined && this.#clock.monotonic() < findWaitEnd(first)
  }

  add(request: PendingRequest): void {
    const sentAt = this.#clock.monotonic()
    const last = this.#waiting.at(-1)
    const startAt = last === undefined ? sentAt : Math.max(sentAt, findWaitEnd(last))
    const waiting = { request, sentAt, startAt, cancelTimer: () => {} }
    this.#arm(waiting, sentAt)
    this.#waiting.push(waiting)
  }

  /** Moves all deadlines, as for a time in which the broker doesn't read the connection. */
  postpone(delayMs: number): void {
    const now = this.#clock.monotonic()
    for (const waiting of this.#waiting) {
      waiting.startAt = Math.max(waiting.sentAt, waiting.startAt + delayMs)
      this.#arm(waiting, now)
    }
  }

  #arm(waiting: Waiting, now: number): void {
    if (waiting.isResent) return
    const { request, startAt } = waiting
    const leftMs = Math.max(0, request.timeoutMs + (startAt - now))
    waiting.cancelTimer()
    waiting.cancelTimer = this.#clock.schedule(leftMs, () => this.#late(request), {
      keepAlive: true,
    })
  }

  /**
   * Hands the response to its request. Throws INVALID_REQUEST if no request has its correlation id.
   */
  answer(frame: Uint8Array): unknown {
    const first = this.#waiting[0]
    if (first === undefined) throw malformed('a response without a request')
    const { api, version, correlationId, isRaw, resolve } = first.request
    const reader = new Reader(frame)
    const header = decodeFrom(reader, responseHeader, responseHeaderVersion(api, version))
    if (header.correlationId !== correlationId) {
      throw malformed(`correlation id ${header.correlationId} instead of ${correlationId}`)
    }
    const answer = isRaw
      ? reader.bytes(reader.remaining)
      : decodeFrom(reader, api.response, version)
    this.#waiting.shift()
    first.cancelTimer()
    const now = this.#clock.monotonic()
    this.roundTripMs = Math.min(this.roundTripMs, now - first.sentAt)
    if (findWaitEnd(first) === first.sentAt) this.onRoundTrip?.(first.sentAt, now)
    // The requests behind it don't keep the part of its wait that the broker hasn't used.
    if (findWaitEnd(first) > now) this.postpone(now - findWaitEnd(first))
    resolve(answer)
    return answer
  }

  failAll(cause: KafkaError): void {
    for (const { request, cancelTimer, isResent } of this.#waiting.splice(0)) {
      cancelTimer()
      if (!isResent) request.reject(request.isRead ? cause : new LostWrite(cause))
    }
  }
}
