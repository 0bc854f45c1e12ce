/**
 * Recognizes a producer that sends bursts. Its rate over a fixed window depends on how many bursts
 * fall into it, so this measures from one burst to another.
 */
import { burstFactor, type Cycle, cycleMinMs } from './outlook.ts'

type End = { readonly at: number; readonly end: number }

const burstsMax = 5
/** The pattern has ended if a cycle exceeds the usual time or records by this factor. */
const overdueFactor = 1.5

export class WriteCycle {
  /** The last sample before each burst, oldest first. */
  #starts: readonly End[] = []
  #burstAt = Number.NEGATIVE_INFINITY

  /** `usual` is the rate before `before`, in records per second. */
  add(before: End, now: End, usual: number): void {
    // Two more records keep a slow producer's single ones from counting.
    const isBurst = now.end - before.end > burstFactor * ((usual * (now.at - before.at)) / 1000 + 2)
    if (!isBurst) return
    if (now.at - this.#burstAt >= cycleMinMs) {
      this.#starts = [...this.#starts, before].slice(-burstsMax)
    }
    this.#burstAt = now.at
  }

  /** Null unless bursts have repeated, and the present still fits them. */
  measure(now: End): Cycle | null {
    const starts = this.#starts
    if (starts.length < 2) return null
    const [first, last] = [starts[0]!, starts.at(-1)!]
    const records = (last.end - first.end) / (starts.length - 1)
    const ms = (last.at - first.at) / (starts.length - 1)
    const fits =
      now.at - last.at <= overdueFactor * ms && now.end - last.end <= overdueFactor * records
    return fits ? { records, written: (1000 * records) / ms } : null
  }
}
