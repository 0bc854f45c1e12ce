/** Retries the partitions of a bounded read whose leaders were out at its start. */
import { groupBy } from '../../../../base/group-by.ts'
import { type Cancel, type Clock, pause } from '../../../../host/clock.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import { describeMissing, type Missing, toMissing } from '../../../output/gaps.ts'
import { findRanges, type Lookup, type Range } from './range.ts'
import type { Selection } from './selection.ts'

export type MissingPartition = Missing & { readonly topic: string; readonly partition: number }

export const retryMs = 1000

/** Looks up the ranges of each topic, in the given partitions or in those of the selection. */
export async function findAllRanges(
  topics: readonly (readonly [name: string, partitions?: readonly number[]])[],
  selection: Selection,
  lookup: Lookup,
): Promise<{ ranges: Range[]; missing: MissingPartition[] }> {
  const found = await Promise.all(
    topics.map(async ([topic, partitions]) => {
      const narrowed = { ...selection, ...(partitions && { partitions: [...partitions] }) }
      const { ranges, outages } = await findRanges(topic, narrowed, lookup)
      const missing = [...outages].map(([partition, error]) => ({
        ...toMissing({}, error),
        topic,
        partition,
      }))
      return { ranges, missing }
    }),
  )
  return {
    ranges: found.flatMap(({ ranges }) => ranges),
    missing: found.flatMap(({ missing }) => missing),
  }
}

interface Options {
  readonly selection: Selection
  readonly lookup: Lookup
  readonly onFound: (ranges: readonly Range[]) => void
  readonly onGivenUp: (missing: readonly Missing[]) => void
}

export class LateRanges {
  readonly #options: Options
  readonly #clock: Clock
  readonly #beganAt: number
  #missing: readonly MissingPartition[]
  #attempt: Promise<void> | null = null
  #cancelRetry: Cancel = () => {}
  #hasWarned = false

  constructor(missing: readonly MissingPartition[], options: Options) {
    this.#missing = missing
    this.#options = options
    this.#clock = options.lookup.cluster.settings.host.clock
    this.#beganAt = this.#clock.monotonic()
    this.#scheduleRetry()
  }

  get isMissing(): boolean {
    return this.#missing.length > 0
  }

  /** For a read that needs all its partitions from the start. */
  async waitFor(timeoutMs: number): Promise<void> {
    while (this.isMissing && this.#clock.monotonic() - this.#beganAt < timeoutMs) {
      await pause(this.#clock, retryMs / 10)
    }
  }

  /** Call this when everything else has been read. Returns whether a partition has joined. */
  async tryOnceMore(): Promise<boolean> {
    const count = this.#missing.length
    if (count > 0 && this.#clock.monotonic() - this.#beganAt >= retryMs) await this.#retry()
    return this.#missing.length < count
  }

  giveUp(): void {
    this.#cancelRetry()
    this.#options.onGivenUp(this.#missing)
    this.#missing = []
  }

  #scheduleRetry(): void {
    if (!this.isMissing) return
    this.#cancelRetry = this.#clock.schedule(retryMs, () => {
      for (const text of this.#hasWarned ? [] : describeMissing(this.#missing)) {
        this.#options.lookup.warn(`${text}; still trying`)
      }
      this.#hasWarned = true
      void this.#retry()
    })
  }

  #retry(): Promise<void> {
    this.#cancelRetry()
    this.#attempt ??= this.#lookUp().finally(() => {
      this.#attempt = null
      this.#scheduleRetry()
    })
    return this.#attempt
  }

  async #lookUp(): Promise<void> {
    const { selection, lookup, onFound } = this.#options
    const topics = [...groupBy(this.#missing, ({ topic }) => topic)].map(
      ([topic, some]) => [topic, some.map(({ partition }) => partition)] as const,
    )
    try {
      const { ranges, missing } = await findAllRanges(topics, selection, lookup)
      if (!this.isMissing) return
      this.#missing = missing
      onFound(ranges)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#missing = this.#missing.map((at) => ({ ...at, ...toMissing({}, error) }))
    }
  }
}
