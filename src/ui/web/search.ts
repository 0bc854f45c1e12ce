/** A search for records that runs on the server, and what it has found so far. */
import { signal } from '@preact/signals'
import type {
  SearchProgress,
  SearchResult,
  SearchStart,
  TopicChange,
} from '../../inspect/messages/types.ts'
import type { MessageRow, RowsInput } from '../api.ts'
import { fromWire, toWire } from '../wire.ts'
import { messageOf, stream } from './server.ts'
import { abortedWhenHidden, untilVisible } from './state.ts'
import { Tail, type TailView } from './tail.ts'

export interface SearchState {
  readonly phase: 'new' | 'running' | 'ended'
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

/** `fromWire` looks at every field, which is slow for thousands of records a second. */
const parseUpdate = (text: string): unknown =>
  text.includes('"result":') ? fromWire(text) : JSON.parse(text)

/** Whether two searches find the same records, and only show other fields of them. */
const isSameBut = (one: RowsInput, other: RowsInput): boolean =>
  toWire({ ...one, fields: [] }) === toWire({ ...other, fields: [] })

/** A live search that also finds the records since then. */
const since = (time: number, query: RowsInput): RowsInput => ({
  ...query,
  from: { time: Math.max(0, time) },
  follows: true,
})

export class Search {
  readonly state = signal(fresh)
  readonly rows = signal<TailView<MessageRow>>(new Tail<MessageRow>().view({ isReversed: false }))
  /** The topic that the rows belong to. */
  topicId: string | undefined
  onRecreated = (): void => {}
  #tail = new Tail<MessageRow>()
  #query: RowsInput | null = null
  #running: AbortController | null = null
  #isHeld = false

  /** All matches so far. */
  get added(): number {
    return this.#tail.added
  }

  start(query: RowsInput): void {
    const first = this.#isLive && isSameBut(query, this.#query!) ? this.#tail.first : undefined
    this.#tail = new Tail()
    this.#query = query
    this.topicId = undefined
    this.#draw()
    void this.#run(first === undefined ? query : since(first.timestamp, query))
  }

  /** Goes on where the search has ended. */
  resume(from: SearchStart): void {
    void this.#run({ ...this.#query!, from })
  }

  stop(): void {
    this.#running?.abort()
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

  async #run(query: RowsInput): Promise<void> {
    this.#running?.abort()
    const controller = new AbortController()
    this.#running = controller
    // A search through old records goes on while somebody looks at another tab.
    const hidden = abortedWhenHidden({ isPatient: !this.#isLive })
    hidden.signal.addEventListener('abort', () => controller.abort())
    let tail = this.#tail
    let state: SearchState = { ...fresh, phase: 'running' }
    this.state.value = state
    let timer: ReturnType<typeof setTimeout> | undefined
    const show = () => {
      clearTimeout(timer)
      timer = undefined
      if (this.#running !== controller) return
      this.#draw()
      this.state.value = { ...state, perSecond: tail.perSecond(performance.now()) }
    }
    try {
      await stream(
        'messages',
        { ...query, topicId: this.topicId },
        {
          signal: controller.signal,
          parse: parseUpdate,
          onValue: ({
            found,
            skipped = 0,
            progress = state.progress,
            result = null,
            topicChange,
          }) => {
            if (this.#running !== controller) return
            if (topicChange === 'recreated' || topicChange === 'returned') {
              tail = this.#tail = new Tail()
              this.rows.value = tail.view({ isReversed: true })
              this.onRecreated()
            }
            if (topicChange !== undefined) state = { ...state, topicChange }
            this.topicId = progress?.topicId ?? this.topicId
            tail.add(found)
            state = { ...state, progress, result, skipped: state.skipped + skipped }
            timer ??= setTimeout(show, drawMs)
          },
        },
      )
    } catch (error) {
      if (!controller.signal.aborted) state = { ...state, error: messageOf(error) }
    }
    hidden.end()
    if (hidden.signal.aborted) return this.#returnTo(controller, query)
    state = { ...state, phase: 'ended' }
    show()
  }

  /** Goes on when somebody sees the page again. New records from the meantime are not missed. */
  async #returnTo(running: AbortController, query: RowsInput): Promise<void> {
    const time = Date.now()
    // This timer stands still in a page that the browser keeps for its Back button.
    await new Promise((resolve) => setTimeout(resolve, returnMs))
    await untilVisible()
    if (this.#running !== running) return
    if (this.#isLive) void this.#run(since(time, query))
    else this.start(this.#query!)
  }
}
