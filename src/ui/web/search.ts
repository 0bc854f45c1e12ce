/** A search for records that runs on the server, and what it has found so far. */
import { signal } from '@preact/signals'
import { smaller } from '../../base/bigint.ts'
import { continueQuery, joinProgress, joinResults } from '../../inspect/messages/coverage.ts'
import type {
  Bookmark,
  SearchProgress,
  SearchResult,
  TopicChange,
} from '../../inspect/messages/types.ts'
import type { MessageRow, MessageUpdate, RowsInput } from '../api.ts'
import { fromWire, toWire } from '../wire.ts'
import { CallError, messageOf, stream } from './server.ts'
import { abortedWhenHidden, untilVisible } from './state.ts'
import { keptMax, Tail, type TailView } from './tail.ts'

export interface SearchState {
  readonly phase: 'new' | 'running' | 'ended'
  /** Whether a live search is connected, and will list the next record that is written. */
  readonly isFollowing: boolean
  /** A continued search reads some records again, so its progress counts them twice. */
  readonly isContinued: boolean
  readonly progress: SearchProgress | null
  readonly result: SearchResult | null
  readonly skipped: number
  /** Of a live search, now. */
  readonly perSecond: number
  readonly error: string | null
  readonly topicChange: TopicChange | null
}

const fresh: SearchState = {
  phase: 'new',
  isFollowing: false,
  isContinued: false,
  progress: null,
  result: null,
  skipped: 0,
  perSecond: 0,
  error: null,
  topicChange: null,
}

/** Nobody reads faster, and each drawing costs processor time. */
const drawMs = 150
const returnMs = 100
const retryMs = 1000

/** `fromWire` looks at every field, which is slow for thousands of records a second. */
const parseUpdate = (text: string): unknown =>
  text.includes('"result":') ? fromWire(text) : JSON.parse(text)

const noDisplay = { fields: [], keyFormat: undefined, valueFormat: undefined }

/** Whether two searches find the same records, and only show other fields or formats of them. */
const isSameBut = (one: RowsInput, other: RowsInput): boolean =>
  toWire({ ...one, ...noDisplay }) === toWire({ ...other, ...noDisplay })

/** The live search that continues at this bookmark. */
const continueAt = ({ next, offline }: Bookmark, query: RowsInput): RowsInput => ({
  ...query,
  from: { newer: next },
  offline,
  follows: true,
})

/** The bookmark from which a live search lists these rows again. */
function rewind(bookmark: Bookmark, rows: TailView<MessageRow>): Bookmark {
  const offsets = new Map(bookmark.next.map(({ partition, offset }) => [partition, offset]))
  for (let index = 0; index < rows.length; index++) {
    const { partition, offset } = rows.at(index)!
    offsets.set(partition, smaller(offsets.get(partition)!, BigInt(offset)))
  }
  const next = bookmark.next.map((at) => ({ ...at, offset: offsets.get(at.partition)! }))
  return { ...bookmark, next }
}

/** The lowest offset in each partition to which a live search has gone back since `before`. */
function findCuts(
  before: Bookmark | null,
  places: readonly { readonly partition: number; readonly offset: bigint | string }[],
): Map<number, bigint> {
  const reached = new Map(before?.next.map(({ partition, offset }) => [partition, offset]))
  const cuts = new Map<number, bigint>()
  for (const { partition, offset } of places) {
    if (BigInt(offset) < (cuts.get(partition) ?? reached.get(partition) ?? 0n))
      cuts.set(partition, BigInt(offset))
  }
  return cuts
}

/** The server has understood the query and refused it, for example for an invalid filter. */
const isRefusal = (error: unknown): boolean => error instanceof CallError && error.status === 200

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

export class Search {
  readonly state = signal(fresh)
  readonly rows = signal<TailView<MessageRow>>(new Tail<MessageRow>().view({ isReversed: false }))
  /** The topic that the rows belong to. */
  topicId: string | undefined
  onRecreated = (): void => {}
  #tail = new Tail<MessageRow>()
  /** What `state` becomes with the next drawing. */
  #state = fresh
  #timer: ReturnType<typeof setTimeout> | undefined
  #query: RowsInput | null = null
  /** Where a live search is after the rows so far. Null until the server has found the end. */
  #bookmark: Bookmark | null = null
  #running: AbortController | null = null
  #isHeld = false

  /** All matches so far. */
  get added(): number {
    return this.#tail.added
  }

  /** The rows of the previous search go at once, even if this one begins after a delay. */
  start(query: RowsInput, delayMs = 0): void {
    const kept = this.#isLive && isSameBut(query, this.#query!) ? this.#bookmark : null
    this.#bookmark = kept && rewind(kept, this.#tail.view({ isReversed: false }))
    if (kept === null) this.topicId = undefined
    this.#tail = new Tail()
    this.rows.value = this.#tail.view({ isReversed: false })
    this.#query = query
    void this.#run(query, null, delayMs)
  }

  /** Goes on where the search has ended. A live one skips what was written meanwhile. */
  resume(): void {
    const { result } = this.#state
    this.#bookmark = null
    if (this.#isLive) void this.#run(this.#query!, null)
    else {
      const rest = continueQuery(this.#query!, result!)!
      void this.#run({ ...rest, limit: Math.min(rest.limit!, keptMax - this.added) }, result)
    }
  }

  /** Whether `resume` has anything to read. A search that was stopped doesn't know where it was. */
  get canResume(): boolean {
    const { result } = this.#state
    return this.#isLive || (result !== null && continueQuery(this.#query!, result) !== null)
  }

  /** Whether more matches would push the first ones out of a list that isn't live. */
  get isFull(): boolean {
    return !this.#isLive && this.added >= keptMax
  }

  stop(): void {
    this.#running?.abort()
    this.#running = null
    this.#show({ phase: 'ended', error: null })
  }

  /** Rows that somebody reads stay where they are. */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld
    if (!isHeld && this.#query !== null) this.#draw()
  }

  /** Whether new records are not shown, because somebody reads the others. */
  get isHeld(): boolean {
    return this.#isHeld && this.#isLive
  }

  get #isLive(): boolean {
    return this.#query?.from === 'live'
  }

  #draw(): void {
    if (this.isHeld && this.rows.peek().length > 0) return
    this.rows.value = this.#tail.view({ isReversed: this.#isLive })
  }

  #show(change: Partial<SearchState> = {}): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#state = { ...this.#state, ...change }
    this.#draw()
    this.state.value = { ...this.#state, perSecond: this.#tail.perSecond(performance.now()) }
  }

  /** A live search connects again and again, until it is stopped or replaced. */
  async #run(query: RowsInput, earlier: SearchResult | null, delayMs = 0): Promise<void> {
    this.#running?.abort()
    const running = new AbortController()
    this.#running = running
    const progress = earlier?.progress ?? null
    this.#show({ ...fresh, phase: 'running', isContinued: earlier !== null, progress })
    if (delayMs > 0) await sleep(delayMs)
    while (!running.signal.aborted) {
      // A search through old records goes on while somebody looks at another tab.
      const hidden = abortedWhenHidden({ isPatient: !this.#isLive })
      const asked = this.#bookmark === null ? query : continueAt(this.#bookmark, query)
      const attempt = new AbortController()
      const { signal } = attempt
      hidden.signal.onabort = running.signal.onabort = () => attempt.abort()
      const failure = await this.#receive(asked, earlier, signal).catch((error: unknown) => error)
      hidden.end()
      if (running.signal.aborted) return
      const error = failure === undefined || signal.aborted ? null : messageOf(failure)
      const isFinal = !this.#isLive || (this.#bookmark === null && isRefusal(failure))
      if (isFinal && !signal.aborted) return this.#show({ phase: 'ended', error })
      // The server ends a live search without an error if it needs the connection for a moment.
      this.#show({ error, isFollowing: failure === undefined })
      // This timer stands still in a page that the browser keeps for its Back button.
      await sleep(signal.aborted ? returnMs : retryMs)
      await untilVisible()
      if (!this.#isLive && !running.signal.aborted) return this.start(this.#query!)
    }
  }

  #receive(query: RowsInput, earlier: SearchResult | null, signal: AbortSignal): Promise<void> {
    const { progress: before } = this.#state
    // A live search still owes the records of a skipped partition, and reports it if it's still out.
    let base = before && this.#isLive ? { ...before, outages: [] } : before
    const onValue = ({ found, skipped = 0, bookmark, topicChange, ...update }: MessageUpdate) => {
      if (signal.aborted) return
      let state = { ...this.#state, skipped: this.#state.skipped + skipped }
      if (topicChange !== undefined) state = { ...state, topicChange, error: null }
      if (topicChange === 'recreated' || topicChange === 'returned') {
        this.#tail = new Tail()
        this.#bookmark = { next: [] }
        this.rows.value = this.#tail.view({ isReversed: true })
        this.onRecreated()
        base = null
      }
      const progress = update.result?.progress ?? update.progress
      if (progress !== undefined) {
        this.topicId = progress.topicId
        state = { ...state, progress: base === null ? progress : joinProgress(base, progress) }
      }
      if (update.result !== undefined) {
        const { result } = update
        state = { ...state, result: earlier === null ? result : joinResults(earlier, result) }
      }
      if (bookmark !== undefined) {
        const next: Bookmark = fromWire(bookmark)
        // The log was truncated, and other records get the offsets of these rows.
        const cuts = findCuts(this.#bookmark, [...found, ...next.next])
        if (cuts.size > 0)
          this.#tail.remove((row) => BigInt(row.offset) >= (cuts.get(row.partition) ?? Infinity))
        this.#bookmark = next
        state = { ...state, isFollowing: true, error: null }
      }
      this.#tail.add(found)
      this.#state = state
      this.#timer ??= setTimeout(() => this.#show(), drawMs)
    }
    const input = { ...query, topicId: this.topicId }
    return stream('messages', input, { signal, parse: parseUpdate, onValue })
  }
}
