/**
 * The sizes of the Produce requests that one leader accepts. A broker refuses a request above its
 * `socket.request.max.bytes` only by closing the connection, as it also does when it stops. So the
 * limit is inferred from several connections that ended at a size that has never been answered.
 */
import type { Connection } from '../../wire/connection.ts'

/** One lost connection is more likely a restart. */
const lossesToShrink = 2
/** With the default back-off, these take about six seconds. */
const lossesToGiveUp = 10
/** Full batches differ by a record, so a slightly larger request is weak evidence. */
const clearlyLarger = 9 / 8
const shrinkFactor = 4

export class RequestSizes {
  /** The limit for a request with several batches. */
  bytesMax = Number.POSITIVE_INFINITY
  /** Whether a request above `bytesMax` is in flight. Any request behind it would be lost too. */
  isOnTrial = false
  readonly #usualBytes: number
  #answeredBytes = 0
  /** The same, but only since the broker last kept hanging up. */
  #trustedBytes = 0
  #lostBytes = Number.POSITIVE_INFINITY
  #losses = 0
  #lastLost: Connection | null = null
  /** The connections that have ended since the last response, at a request of any size. */
  readonly #unanswered = new Set<Connection>()

  /** Requests of up to `usualBytes` are never under suspicion. */
  constructor(usualBytes: number) {
    this.#usualBytes = usualBytes
  }

  noteAnswer(bytes: number): void {
    this.#unanswered.clear()
    this.#answeredBytes = Math.max(this.#answeredBytes, bytes)
    this.#trustedBytes = Math.max(this.#trustedBytes, bytes)
    this.bytesMax = Math.max(this.bytesMax, bytes)
    if (bytes < this.#lostBytes) return
    this.bytesMax = this.#lostBytes = Number.POSITIVE_INFINITY
    this.#losses = 0
  }

  /** The broker has closed the connection. Returns whether the size is the likely cause. */
  noteLoss(connection: Connection, bytes: number): boolean {
    if (this.#unanswered.add(connection).size >= lossesToGiveUp) {
      // The broker may have restarted with a lower limit.
      this.#trustedBytes = 0
      this.#unanswered.clear()
    }
    const safeBytes = Math.max(this.#trustedBytes, this.#usualBytes)
    if (bytes <= safeBytes) return false
    // All requests in flight fail together, and the largest is the suspect.
    const isNew = connection !== this.#lastLost
    if (isNew) this.#losses++
    this.#lostBytes = isNew ? bytes : Math.max(this.#lostBytes, bytes)
    this.#lastLost = connection
    if (this.#losses < lossesToShrink) return false
    this.bytesMax = Math.max(safeBytes, Math.min(this.bytesMax, bytes / shrinkFactor))
    return true
  }

  get keepsHangingUp(): boolean {
    return this.#losses >= lossesToGiveUp
  }

  /** Whether another attempt with a request of this size is pointless. */
  isHopeless(bytes: number): boolean {
    return this.keepsHangingUp && bytes > clearlyLarger * this.#answeredBytes
  }
}
