/**
 * Paces the responses to a consumer on librdkafka that reads a backlog. That client stops fetching
 * for up to a second whenever 100,000 records wait in its queue, and a quick application then has
 * nothing to do for most of that time. After two such pauses in a row, the broker sends only as
 * fast as the application reads. One pause proves nothing: the process may have been suspended.
 */
import { batches, countOf, lastOffsetOf, magicOf } from '../../protocol/batch/layout.ts'
import type { ReadOutcome } from './read-partition.ts'

/** The client's defaults `queued.min.messages` and `fetch.queue.backoff.ms`. */
const queueRecords = 100_000
const pauseMs = 1000
/** A longer gap comes from an application that is slow, or has paused its partitions. */
const pauseMsMax = 1.5 * pauseMs
/** A shorter gap between a response and the next Fetch is never a pause. */
const pauseMsMin = 100
/** A short pause is this many times as long as the connection's average gap, or longer. */
const usualGapsMin = 4
/** The broker aims below the limit of the queue, and below the rate that it has seen. */
const share = 0.8
/** The rate grows by this factor in each second without a pause: the first estimate is low. */
const growth = 1.3
const delayMsMax = 500
const responsesMax = 1024

/** The pace of each such connection, by the signal of its end. */
export const paces = new WeakMap<AbortSignal, BacklogPace>()

/** `name` is the software's name in ApiVersions. */
export const isLibrdkafka = (name: string): boolean => /rdkafka|^confluent-kafka/.test(name)

export class BacklogPace {
  /** Records in a millisecond. Null until the client has paused twice in a row. */
  #rate: number | null = null
  /** Whether `#responses` directly follow a pause. */
  #followsPause = false
  /** The records in the client's queue at the last response, if it reads at this rate. */
  #queued = 0
  /** The responses since the last gap. Each of them left records behind. */
  #responses: { readonly at: number; readonly records: number }[] = []

  /** How long a Fetch that arrives now should wait. */
  delayMs(now: number): number {
    const last = this.#responses.at(-1)
    if (last === undefined) return 0
    const gapMs = now - last.at
    if (gapMs > 0.9 * pauseMs || this.#isShortPause(gapMs)) {
      const rate = gapMs < pauseMsMax ? this.#estimateRate(now) : null
      if (rate !== null && (this.#followsPause || this.#rate !== null)) this.#rate = rate
      this.#followsPause = rate !== null
      this.#responses = []
      return 0
    }
    if (this.#rate === null) return 0
    // The next response probably has as many records as the last one.
    const surplus = this.#queuedAt(now) + last.records - share * queueRecords
    if (surplus <= 0) return 0
    const delayMs = Math.min(surplus / this.#rate, delayMsMax)
    this.#rate *= growth ** ((gapMs + delayMs) / 1000)
    return delayMs
  }

  answered(now: number, { records, hasMore }: { records: number; hasMore: boolean }): void {
    this.#queued = this.#queuedAt(now) + records
    if (hasMore && this.#responses.push({ at: now, records }) <= responsesMax) return
    // The client has caught up or has read for a long time, so its next pause is a first one again.
    this.#followsPause = false
    if (hasMore) this.#responses.shift()
    else this.#responses = []
  }

  /** Before librdkafka 2.2, a pause ends at the next tick of the client's one-second timer. */
  #isShortPause(gapMs: number): boolean {
    const gaps = this.#responses.length - 1
    if (gapMs < pauseMsMin || gaps === 0) return false
    const usualGapMs = (this.#responses[gaps]!.at - this.#responses[0]!.at) / gaps
    return gapMs > usualGapsMin * usualGapMs
  }

  #queuedAt(now: number): number {
    const last = this.#responses.at(-1)
    if (last === undefined || this.#rate === null) return 0
    return Math.max(0, this.#queued - (now - last.at) * this.#rate)
  }

  /**
   * The queue was full at the last response. So from one of the earlier responses on, the
   * application has read all but a full queue, which gives its highest possible rate. Returns
   * null if the responses can't have filled the queue.
   */
  #estimateRate(now: number): number | null {
    const end = this.#responses.at(-1)!.at
    let records = 0
    let highest = 0
    for (const response of this.#responses.toReversed()) {
      records += response.records
      if (response.at === end) continue
      highest = Math.max(highest, (records - queueRecords) / (end - response.at))
    }
    if (records < queueRecords) return null
    // Never slower than the client is with its pauses.
    const withPauses = records / (now - this.#responses[0]!.at)
    return Math.max(share * highest, withPauses, queueRecords / pauseMs)
  }
}

/** The number of records in a response, and whether a partition has more of them. */
export function backlogIn(outcomes: readonly ReadOutcome[]): { records: number; hasMore: boolean } {
  let records = 0
  let hasMore = false
  for (const { records: bytes, highWatermark } of outcomes) {
    let last = -1
    for (const at of batches(bytes)) {
      if (magicOf(bytes, at) < 2) break
      records += countOf(bytes, at)
      last = at
    }
    hasMore ||= last >= 0 && lastOffsetOf(bytes, last) + 1n < highWatermark
  }
  return { records, hasMore }
}
