/** Reads the windows of a search plan, all at the same time. */
import { smaller } from '../../base/bigint.ts'
import type { Cluster } from '../../client/cluster.ts'
import type { Fetched, TopicReader } from '../../client/topic-reader.ts'
import * as layout from '../../protocol/batch/layout.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { compact } from './compact.ts'
import type { RecordFilter } from './filter.ts'
import type { Direction, Searched, Window } from './plan.ts'
import { findNearestOffset } from './ranges.ts'
import { type Match, type Scanned, scan } from './scan.ts'
import type { UnsearchedRecord } from './unsearched.ts'
import { untilAborted } from './until-aborted.ts'

type WindowsOptions = {
  readonly cluster: Cluster
  readonly topic: string
  readonly reader: TopicReader
  readonly direction: Direction
  readonly filter: RecordFilter | null
  /** The most matches that are needed from one partition. */
  readonly limit: number
  readonly signal: AbortSignal | undefined
  readonly onScanned: (scanned: Scanned, bytes: number) => void
  /** Called if the records between these offsets no longer exist. */
  readonly onMoved: (partition: number, from: bigint, to: bigint) => void
}

type Reading = {
  readonly window: Window
  /** The next offset to fetch. */
  next: bigint
  from: bigint
  to: bigint
  bytes: number
  firstTime: number | null
  lastTime: number | null
  matches: Match[]
  unsearched: UnsearchedRecord[]
  isDone: boolean
}

/** The size of one request for a partition. Larger windows need several requests. */
const chunkBytes = { min: 64 * 1024, max: 4 * 1024 * 1024 }
/** The longest time for testing records before the event loop continues. */
const scanMsMax = 30

export class WindowReader {
  readonly #options: WindowsOptions
  #chunkBytes = chunkBytes.max

  constructor(options: WindowsOptions) {
    this.#options = options
  }

  /** After an abort, returns the results up to that moment. */
  async read(
    windows: readonly Window[],
  ): Promise<(Searched<Match> & Pick<Reading, 'unsearched'>)[]> {
    const { signal } = this.#options
    const readings = windows.map(newReading)
    let left: Reading[] = [...readings]
    let pending = this.#fetch(left)
    while (left.length > 0) {
      const answers = await untilAborted(pending, signal)
      if (answers === null) break
      const fetched: [Reading, Fetched][] = []
      for (const reading of left) {
        const answer = answers.get(reading.window.partition)
        if (answer === 'moved') await this.#move(reading)
        else if (answer !== undefined && receive(reading, answer)) fetched.push([reading, answer])
      }
      // A huge batch leaves no room for other partitions in a response. Those come first in the
      // next request.
      const served = new Set(fetched.map(([reading]) => reading))
      const isStarved = (each: Reading) => !served.has(each)
      const rest = left.filter(({ isDone }) => !isDone)
      left = [...rest.filter(isStarved), ...rest.filter((each) => !isStarved(each))]
      // The broker prepares the next response while the records of this one are tested.
      if (left.length > 0) pending = this.#fetch(left)
      await this.#scanAll(fetched)
      left = left.filter(({ isDone }) => !isDone)
    }
    return readings.map(({ window: { partition }, matches, ...searched }) => {
      return { partition, ...searched, matches: compact(matches) }
    })
  }

  #fetch(readings: readonly Reading[]) {
    const answers = this.#options.reader.fetch(
      readings.map(({ window: { partition, bytesMax }, next, bytes }) => ({
        partition,
        offset: next,
        bytesMax: Math.max(chunkBytes.min, Math.min(this.#chunkBytes, bytesMax - bytes)),
      })),
    )
    // An aborted search no longer waits for this request, so its error is ignored.
    answers.catch(() => {})
    return answers
  }

  /**
   * Continues at the nearest existing offset. Retention has deleted the records, or a new leader
   * has fewer.
   */
  async #move(reading: Reading): Promise<void> {
    const { cluster, topic } = this.#options
    const { partition, to } = reading.window
    const offset = await findNearestOffset(cluster, { topic, partition, offset: reading.next })
    this.#options.onMoved(partition, reading.next, smaller(offset, to))
    if (offset > reading.next && offset < to) reading.next = offset
    else end(reading)
  }

  async #scanAll(fetched: readonly [Reading, Fetched][]): Promise<void> {
    const { clock } = this.#options.cluster.settings.host
    const began = clock.monotonic()
    for (const [reading, { bytes, aborted }] of fetched) {
      await this.#scan(reading, { bytes, aborted })
    }
    const tookMs = clock.monotonic() - began
    if (tookMs > scanMsMax) this.#chunkBytes = Math.max(chunkBytes.min, this.#chunkBytes / 2)
    else if (tookMs < scanMsMax / 4) {
      this.#chunkBytes = Math.min(chunkBytes.max, this.#chunkBytes * 2)
    }
  }

  async #scan(
    reading: Reading,
    { bytes, aborted }: Pick<Fetched, 'bytes' | 'aborted'>,
  ): Promise<void> {
    const { topic, filter, direction, limit, onScanned } = this.#options
    const { window, matches } = reading
    const isOlder = direction === 'older'
    const isFirst = reading.to === reading.from
    const scanned = await scan(
      { topic, partition: window.partition, bytes, aborted },
      {
        from: isFirst ? window.floor : reading.to,
        to: window.to,
        filter,
        onMatch: (match) => {
          matches.push(match)
          return !isOlder && matches.length >= limit
        },
      },
    )
    onScanned(scanned, bytes.length)
    reading.unsearched = reading.unsearched.concat(scanned.unsearched)
    if (isFirst && scanned.from !== null && scanned.from < reading.from) {
      reading.from = scanned.from > window.floor ? scanned.from : window.floor
    }
    const isStopped = !isOlder && matches.length >= limit
    reading.to = isStopped ? scanned.next : smaller(reading.next, window.to)
    reading.firstTime ??= scanned.firstTime
    reading.lastTime = scanned.lastTime ?? reading.lastTime
    if (isOlder) keepNewest(reading, limit)
    else if (isStopped) reading.isDone = true
  }
}

const newReading = (window: Window): Reading => ({
  window,
  next: window.from,
  from: window.from,
  to: window.from,
  bytes: 0,
  firstTime: null,
  lastTime: null,
  matches: [],
  unsearched: [],
  isDone: false,
})

/** Returns whether there are records to test. */
function receive(reading: Reading, { bytes, isFirst }: Fetched): boolean {
  if (bytes.length === 0) {
    if (isFirst) end(reading)
    return false
  }
  const { window } = reading
  reading.next = nextOffset(bytes)
  reading.bytes += bytes.length
  reading.isDone = reading.next >= window.to || window.bytesMax - reading.bytes < chunkBytes.min
  return true
}

/** The window has no more records. */
function end(reading: Reading): void {
  reading.to = reading.window.to
  reading.isDone = true
}

/** Keeps the newest matches. The range before them counts as not searched. */
function keepNewest(reading: Reading, limit: number): void {
  const { matches } = reading
  if (matches.length <= limit) return
  reading.matches = matches.slice(-limit)
  const first = reading.matches[0]!
  reading.from = first.offset
  reading.unsearched = reading.unsearched.filter(({ offset }) => offset >= first.offset)
  reading.firstTime = Number(first.timestamp)
}

/** The offset after the last whole batch. */
export function nextOffset(bytes: Uint8Array): bigint {
  const next = layout.findNextOffset(bytes)
  // Since version 3 of Fetch, a broker sends at least the first batch completely, even if it is
  // larger than the limit.
  if (next === null)
    throw new KafkaError('CORRUPT_MESSAGE', 'the broker returned an incomplete batch')
  return next
}
