/** Notices a broker that repeats something without a pause. */

/** Far above what a step of any seed needs. A loop without a timer would never end the step. */
const clockReadsPerStepMax = 200_000
const warningsPerSecondMax = 100
/** The timers and requests that a broker needs each second, and for each request of a client. */
const initiativesPerSecondMax = { idle: 1500, perRequest: 20 }

export class SpinGuard {
  /** What the broker has overdone, or null. */
  fault: string | null = null
  #step = -1
  #clockReads = 0
  #second = { number: -1, initiatives: 0, requests: 0, warnings: 0 }

  /** Throws, which is the only way out of such a loop. */
  noteClockRead(step: number): void {
    if (step !== this.#step) this.#clockReads = 0
    this.#step = step
    if (++this.#clockReads < clockReadsPerStepMax) return
    this.#clockReads = 0
    this.fault ??= 'loops without ever waiting'
    throw new Error(this.fault)
  }

  noteWarning(message: string): void {
    if (++this.#second.warnings > warningsPerSecondMax) this.fault ??= `keeps logging "${message}"`
  }

  /** The figures are totals: of the broker's timers and requests, and of all clients' requests. */
  check(nowMs: number, { initiatives, requests }: { initiatives: number; requests: number }): void {
    const number = Math.floor(nowMs / 1000)
    if (number !== this.#second.number)
      this.#second = { number, initiatives, requests, warnings: 0 }
    const { idle, perRequest } = initiativesPerSecondMax
    const max = idle + perRequest * (requests - this.#second.requests)
    if (initiatives - this.#second.initiatives > max) {
      this.fault ??= `has over ${max} timers and requests in a second`
    }
  }
}
