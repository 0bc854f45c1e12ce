/**
 * The life cycle of a coordinator's state for one partition of its topic, which the group,
 * transaction and share coordinators have in common. A step changes the state at once, and its
 * replies wait until its records are replicated. A failed write may or may not survive, so the
 * state is dropped, and the next one isn't used until the high watermark has passed the log's end.
 *
 *                  replicated
 *   loading ──────────────────────► active ─────► loading, after a failed write
 *      │  too few in-sync replicas
 *      └──────────────────────────► unreplicated ─► loading, once there are enough
 *
 * An unreplicated state only answers reads. Every phase can end in `closed`.
 */
import type { Cancel, Clock } from '../../host/clock.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../logger.ts'
import type { CoordinatorJournal, JournalMarker, RecordListener } from './journal.ts'
import { OwnWrites } from './own-writes.ts'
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
  /** Called when the state is loaded. */
  readonly onLoaded: () => void
  /** Drops the state. */
  readonly forget: () => void
  readonly refuse: (event: Event, error: ErrorName) => Outcome
  readonly tooLarge: (event: Event) => ErrorName
  /**
   * Whether an unreplicated state may answer the request. It mustn't confirm a change, which it
   * would do without a write if a client repeats one.
   */
  readonly isRead: (event: Event) => boolean
}

interface Pending<Event, Outcome> {
  readonly event: Event
  readonly resolve: (outcome: Outcome) => void
}

// A load can fail because the partition has no leader yet or because a disk fails.
const reloadDelayMs = 500
const slowLoadMs = 1000

export class CoordinatorState<Event, Outcome> {
  readonly #options: CoordinatorStateOptions<Event, Outcome>
  readonly #ownWrites: OwnWrites
  #phase: 'loading' | 'active' | 'unreplicated' | 'closed' = 'loading'
  /**
   * Whether the followers have been silent for a write's timeout. This broker may be cut off and
   * replaced, so clients have to look the coordinator up again instead of waiting for the load.
   */
  #isStalled = false
  /** The number of the present load. Work that started under an earlier number is ignored. */
  #number = 0
  #writes!: WriteBehind
  #stopWatching: Cancel = () => {}
  /** Why the last load failed. The same failure is logged only once. */
  #failure: string | null = null
  /** Whether a failed write has been logged since the last successful one. */
  #hasWarned = false
  #requests = new Map<number, Pending<Event, Outcome>>()
  #lastRequestId = 0

  constructor(options: CoordinatorStateOptions<Event, Outcome>) {
    this.#options = options
    this.#ownWrites = new OwnWrites(options.clock)
  }

  /** Starts the first load. The owner must be ready for the callbacks. */
  begin(): void {
    void this.#load()
  }

  /** Whether the state can be read. */
  get isLoaded(): boolean {
    return this.#phase === 'active' || this.#phase === 'unreplicated'
  }

  /** Whether the state can be acted on: all records that it was loaded from are replicated. */
  get isActive(): boolean {
    return this.#phase === 'active'
  }

  get writes(): WriteBehind {
    return this.#writes
  }

  /** Returns a function that tells whether the present state is active and hasn't been dropped. */
  activeCheck(): () => boolean {
    const isThis = this.#mark()
    return () => isThis() && this.#phase === 'active'
  }

  /** Handles the event with a request id. `answer` resolves the request with this id. */
  request(event: Event, handle: (requestId: number) => void): Promise<Outcome> {
    const error = this.#findRequestError(event)
    if (error !== null) return Promise.resolve(this.#options.refuse(event, error))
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

  /**
   * Calls `read` now, and resolves with its result once the records that it may have seen are
   * replicated. Null: there is no state, or one of these records may be lost.
   */
  async readReplicated<T>(read: () => T): Promise<T | null> {
    if (!this.isLoaded) return null
    const result = read()
    return (await this.#writes.confirm()) ? result : null
  }

  /**
   * Whether a step may write now. If not, the owner must undo a step that has records, and call
   * `refuseWrite`. The state then stays loaded, so a refused write doesn't delay reads.
   */
  mayWrite({ isOwn }: { readonly isOwn: boolean }): boolean {
    const { journal, partition } = this.#options
    if (isOwn && this.#ownWrites.isPaused) return false
    return this.#phase === 'active' && !journal.lacksReplicas(partition)
  }

  /** Reports a step that was undone because of `mayWrite`, and fails its request if it has one. */
  refuseWrite(requestId: number | null): void {
    const { journal, partition, refuse } = this.#options
    if (journal.lacksReplicas(partition)) this.#warnOnce(new KafkaError('NOT_ENOUGH_REPLICAS'))
    if (requestId === null) return
    const pending = this.#requests.get(requestId)
    if (pending !== undefined) {
      this.answer(requestId, refuse(pending.event, 'COORDINATOR_NOT_AVAILABLE'))
    }
  }

  /** Repeats a step of the coordinator's own after a pause. It replaces one with the same key. */
  retryLater(key: string, retry: () => void): void {
    this.#debug('postponing a write')
    this.#ownWrites.postpone(key, retry)
  }

  /** Called when a write failed. */
  drop(error: unknown): void {
    this.#warnOnce(error)
    this.#isStalled = error instanceof KafkaError && error.error === 'REQUEST_TIMED_OUT'
    this.#phase = 'loading'
    this.#forget((event) => writeError(error, this.#options.tooLarge(event)))
    this.#ownWrites.pause()
    void this.#load()
  }

  close(): void {
    if (this.#writes.isPending) this.#debug('unloading with pending writes')
    this.#phase = 'closed'
    this.#forget(() => 'NOT_COORDINATOR')
  }

  #findRequestError(event: Event): ErrorName | null {
    switch (this.#phase) {
      case 'active':
        return null
      case 'unreplicated':
        return this.#options.isRead(event) ? null : 'COORDINATOR_NOT_AVAILABLE'
      case 'loading':
        return this.#isStalled ? 'COORDINATOR_NOT_AVAILABLE' : 'COORDINATOR_LOAD_IN_PROGRESS'
      case 'closed':
        return 'NOT_COORDINATOR'
    }
  }

  #warnOnce(error: unknown): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    const { what, partition, logger } = this.#options
    logger.warn({ partition, error }, `a write of the coordinator of ${what} failed`)
  }

  async #load(): Promise<void> {
    const { what, journal, partition, clock, logger, onRecord, onMarker, counts } = this.#options
    this.#number++
    this.#phase = 'loading'
    const isThis = this.#mark()
    this.#writes = new WriteBehind({
      journal,
      partition,
      onWritten: () => {
        this.#hasWarned = false
        this.#ownWrites.resetBackoff()
      },
      onFailure: (error) => this.drop(error),
    })
    let endOffset: bigint
    try {
      const began = clock.monotonic()
      endOffset = await journal.replay(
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
      if (isThis()) this.#retryLoad(error)
      return
    }
    this.#failure = null
    this.#awaitReplication(endOffset)
  }

  /** Retries even if the log is damaged, because another broker may become the leader. */
  #retryLoad(error: unknown): void {
    const { what, partition, clock, logger, forget } = this.#options
    const { message } = error as Error
    if (message !== this.#failure) {
      logger.warn({ partition, error }, `cannot load ${what} (${message}); retrying`)
    }
    this.#failure = message
    forget()
    const isThis = this.#mark()
    clock.schedule(reloadDelayMs, () => {
      if (isThis()) void this.#load()
    })
  }

  #awaitReplication(endOffset: bigint): void {
    const { journal, partition, clock } = this.#options
    const isThis = this.#mark()
    const check = (): void => {
      if (!isThis() || this.#phase === 'active') return
      const isReplicated = journal.isReplicated(partition, endOffset)
      const lacksReplicas = !isReplicated && journal.lacksReplicas(partition)
      if (this.#phase === 'unreplicated') {
        if (!lacksReplicas) this.#reload()
      } else if (isReplicated) this.#enter('active')
      else if (lacksReplicas) this.#enter('unreplicated')
    }
    check()
    if (this.#phase === 'active') return
    this.#debug('waiting for the high watermark')
    // The partition's core is in the middle of a step when it notifies.
    const removeListener = journal.onChange(partition, () => queueMicrotask(check))
    const cancelTimer = clock.schedule(journal.replicationTimeoutMs, () => {
      if (this.#phase !== 'loading') return
      this.#debug('the load has stalled')
      this.#isStalled = true
    })
    this.#stopWatching = () => {
      removeListener()
      cancelTimer()
    }
  }

  #enter(phase: 'active' | 'unreplicated'): void {
    if (phase === 'active') this.#stopWatching()
    else this.#debug('answering only reads: too few replicas are in sync')
    this.#phase = phase
    this.#isStalled = false
    this.#options.onLoaded()
  }

  #reload(): void {
    this.#debug('loading again: enough replicas are in sync again')
    this.#phase = 'loading'
    this.#forget(() => 'COORDINATOR_NOT_AVAILABLE')
    void this.#load()
  }

  #debug(message: string): void {
    const { what, partition, logger } = this.#options
    logger.debug({ what, partition }, message)
  }

  #mark(): () => boolean {
    const number = this.#number
    return () => this.#number === number
  }

  /** Drops the state. Waiting requests fail with the error. */
  #forget(errorFor: (event: Event) => ErrorName): void {
    this.#number++
    this.#stopWatching()
    this.#writes.abandon()
    this.#ownWrites.clear()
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
