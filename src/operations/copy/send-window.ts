/**
 * Limits the bytes that wait for the target to about what it accepted in the last two seconds. A
 * commit has to wait for all of them, so under a quota or on a slow network a fixed limit would let
 * the transaction time out. On a fast connection, the window doubles with every round trip.
 */

export const windowBytesMin = 16 * 1024
export const windowBytesMax = 8 * 1024 * 1024
const periodMs = 1000

export class SendWindow {
  #period = 0
  #current = 0
  #previous = 0

  noteDelivered(bytes: number, now: number): void {
    this.#advance(now)
    this.#current += bytes
  }

  sizeAt(now: number): number {
    this.#advance(now)
    return Math.min(Math.max(this.#current + this.#previous, windowBytesMin), windowBytesMax)
  }

  #advance(now: number): void {
    const period = Math.floor(now / periodMs)
    if (period === this.#period) return
    this.#previous = period === this.#period + 1 ? this.#current : 0
    this.#current = 0
    this.#period = period
  }
}
