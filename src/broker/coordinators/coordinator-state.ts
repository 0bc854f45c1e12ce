/**
 * The life cycle of a coordinator's state for one partition of its topic. Both the group and the
 * transaction coordinator use it. The state is loaded from the log. A step changes the state at
 * once, and replies wait until the records are written. If a write fails, the state is dropped and
 * loaded again.
 *
 *   loading ──► active ──► closed
 *      ▲──────────┘ a write failed
 */
import type { Clock } from '../../host/clock.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../logger.ts'
import type { CoordinatorJournal, JournalMarker, RecordListener } from './journal.ts'
import { WriteBehind } from './write-behind.ts'

export interface CoordinatorStateOptions<Event, Outcome> {
  /** What the state contains, for log messages: groups or transactions. */
  readonly what: string
  readonly partition: number
  readonly journal: CoordinatorJournal
  readonly clock: Clock
  readonly logger: Logger
  readonly onRecord: RecordListener
  readonly onMarker?: (marker: JournalMarker) => void
  /** Loads the code that the replayed state needs. */
  readonly prepare?: () => Promise<void>
  /** The size of the loaded state, for the log message. */
  readonly counts: () => Record<string, number>
  /** Called when the state is loaded and active. */
  readonly onLoaded: () => void
  /** Drops the state. */
  readonly forget: () => void
  readonly refuse: (event: Event, error: ErrorName) => Outcome
  readonly tooLarge: (event: Event) => ErrorName
  /** The delay between a failed write and the next load. Null: none. */
  readonly againAfterMs: number | null
}

interface Pending<Event, Outcome> {
  readonly event: Event
  readonly resolve: (outcome: Outcome) => void
}

// A load can fail because the partition has no leader yet or because a disk fails.
export const reloadDelayMs = 500
const slowLoadMs = 1000

export class CoordinatorState<Event, Outcome> {
  readonly #options: CoordinatorStateOptions<Event, Outcome>
  #phase: 'loading' | 'active' | 'closed' = 'loading'
  /** The number of the present load. Work that started under an earlier number is ignored. */
  #number = 0
  #writes!: WriteBehind
  /** Why the last load failed. The same failure is logged only once. */
  #failure: string | null = null
  #requests = new Map<number, Pending<Event, Outcome>>()
  #lastRequestId = 0

  constructor(options: CoordinatorStateOptions<Event, Outcome>) {
    this.#options = options
  }

  /** Starts the first load. The owner must be ready for the callbacks. */
  begin(): void {
    void this.#load()
  }

  get isActive(): boolean {
    return this.#phase === 'active'
  }

  get writes(): WriteBehind {
    return this.#writes
  }

  /** Returns a function that tells whether the present state is still active. */
  activeCheck(): () => boolean {
    const isThis = this.#mark()
    return () => isThis() && this.#phase === 'active'
  }

  /** Handles the event with a request id. `answer` resolves the request with this id. */
  request(event: Event, handle: (requestId: number) => void): Promise<Outcome> {
    if (this.#phase !== 'active') {
      const error = this.#phase === 'loading' ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NOT_COORDINATOR'
      return Promise.resolve(this.#options.refuse(event, error))
    }
    return new Promise((resolve) => {
      const requestId = ++this.#lastRequestId
      this.#requests.set(requestId, { event, resolve })
      handle(requestId)
    })
  }

  answer(requestId: number, outcome: Outcome): void {
    const pending = this.#requests.get(requestId)
    this.#requests.delete(requestId)
    pending?.resolve(outcome)
  }

  /** Called when a write failed. */
  drop(error: unknown): void {
    const { what, partition, logger, againAfterMs } = this.#options
    logger.warn(
      { partition, error },
      `a write of the coordinator of ${what} failed, so its records are read again`,
    )
    this.#phase = 'loading'
    this.#forget((event) => writeError(error, this.#options.tooLarge(event)))
    if (againAfterMs === null) void this.#load()
    else this.#loadIn(againAfterMs)
  }

  close(): void {
    this.#phase = 'closed'
    this.#forget(() => 'NOT_COORDINATOR')
  }

  async #load(): Promise<void> {
    const { what, journal, partition, clock, logger, onRecord, onMarker, counts } = this.#options
    this.#number++
    this.#phase = 'loading'
    const isThis = this.#mark()
    this.#writes = new WriteBehind({
      journal,
      partition,
      onFailure: (error) => {
        if (isThis() && this.#phase === 'active') this.drop(error)
      },
    })
    try {
      const began = clock.monotonic()
      await journal.replay(
        partition,
        (...record) => {
          if (isThis()) onRecord(...record)
        },
        (marker) => {
          if (isThis()) onMarker?.(marker)
        },
      )
      await this.#options.prepare?.()
      if (!isThis()) return
      const ms = Math.round(clock.monotonic() - began)
      // A start loads 50 partitions of each coordinator. Only a slow one is worth a line.
      logger[ms < slowLoadMs ? 'debug' : 'info']({ partition, ...counts(), ms }, `${what} loaded`)
    } catch (error) {
      if (!isThis()) return
      // Retry even if the log is damaged, because another broker may become the leader.
      const { message } = error as Error
      if (message !== this.#failure) {
        logger.warn({ partition, error }, `cannot load ${what} (${message}); retrying`)
      }
      this.#failure = message
      this.#options.forget()
      return this.#loadIn(reloadDelayMs)
    }
    this.#phase = 'active'
    this.#failure = null
    this.#options.onLoaded()
  }

  #loadIn(delayMs: number): void {
    const isThis = this.#mark()
    this.#options.clock.schedule(delayMs, () => {
      if (isThis() && this.#phase === 'loading') void this.#load()
    })
  }

  #mark(): () => boolean {
    const number = this.#number
    return () => this.#number === number
  }

  /** Drops the state. Waiting requests fail with the error. */
  #forget(errorFor: (event: Event) => ErrorName): void {
    this.#number++
    this.#options.forget()
    const requests = this.#requests
    this.#requests = new Map()
    for (const { event, resolve } of requests.values()) {
      resolve(this.#options.refuse(event, errorFor(event)))
    }
  }
}

/**
 * The error that a client gets after a failed write. It makes the client look up the coordinator
 * again, retry, or give up. `tooLarge`: the error for records that are too large for the topic.
 */
function writeError(cause: unknown, tooLarge: ErrorName): ErrorName {
  if (!(cause instanceof KafkaError)) return 'UNKNOWN_SERVER_ERROR'
  switch (cause.error) {
    case 'UNKNOWN_TOPIC_OR_PARTITION':
    case 'NOT_ENOUGH_REPLICAS':
    case 'NOT_ENOUGH_REPLICAS_AFTER_APPEND':
    case 'REQUEST_TIMED_OUT':
      return 'COORDINATOR_NOT_AVAILABLE'
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'KAFKA_STORAGE_ERROR':
      return 'NOT_COORDINATOR'
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
      return tooLarge
    default:
      return cause.error
  }
}
