/** The share partitions of one partition of `__share_group_state` that this broker leads. */
import type { Clock } from '../../../host/clock.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import type { ErrorName } from '../../../protocol/errors.ts'
import {
  decodeRecord,
  encodeRecord,
  type ShareStateKey,
  type ShareStateRecord,
} from '../../../shares/state/records.ts'
import { apply, type ShareState } from '../../../shares/state/state.ts'
import { coldSnapshots, refuse, type ShareStateEvent, step } from '../../../shares/state/step.ts'
import { CoordinatorState } from '../../coordinators/coordinator-state.ts'
import type { CoordinatorJournal } from '../../coordinators/journal.ts'
import type { Logger } from '../../logger.ts'

export interface ShareStateOutcome {
  readonly error: ErrorName
  readonly message: string | null
  /** After the request. Null: there is none, or the request was refused. */
  readonly state: ShareState | null
}

export interface ShardOptions {
  readonly partition: number
  readonly journal: CoordinatorJournal
  readonly clock: Clock
  readonly logger: Logger
  readonly image: () => MetadataImage
  readonly updatesPerSnapshot: number
  /** The end of the partition's log on this broker. */
  readonly logEndOffset: () => bigint
  readonly deleteRecordsBefore: (offset: bigint) => void
}

interface Entry {
  readonly key: ShareStateKey
  readonly state: ShareState
  /** All records before this offset are older than the snapshot. */
  readonly neededFrom: bigint
}

export class ShareStateShard {
  readonly #options: ShardOptions
  readonly #state: CoordinatorState<ShareStateEvent, ShareStateOutcome>
  #entries = new Map<string, Entry>()

  constructor(options: ShardOptions) {
    this.#options = options
    this.#state = new CoordinatorState<ShareStateEvent, ShareStateOutcome>({
      ...options,
      what: 'share groups',
      onRecord: (key, value, offset) => {
        const decoded = key && decodeRecord(key, value)
        if (decoded !== null) this.#apply(decoded.key, decoded.record, offset)
      },
      counts: () => ({ sharePartitions: this.#entries.size }),
      onLoaded: () => this.topicsDeleted(),
      forget: () => {
        this.#entries = new Map()
      },
      refuse: (_, error) => refused(error),
      tooLarge: () => 'UNKNOWN_SERVER_ERROR',
      isRead: ({ kind }) => kind === 'read' || kind === 'summary',
    })
    this.#state.begin()
  }

  async list(limit: number): Promise<Pick<Entry, 'key' | 'state'>[]> {
    const take = (): Entry[] => [...this.#entries.values()].slice(0, limit)
    return (await this.#state.readReplicated(take)) ?? []
  }

  request(key: ShareStateKey, event: ShareStateEvent): Promise<ShareStateOutcome> {
    const { clock, image, updatesPerSnapshot } = this.#options
    return this.#state.request(event, (requestId) => {
      const decision = step(this.#stateOf(key), event, {
        now: clock.now(),
        partition: key.partition,
        partitionCount: image().topicsById.get(key.topicId)?.partitions.length ?? 0,
        updatesPerSnapshot,
      })
      const { error, message, record } = decision
      if (record !== null) {
        if (!this.#state.mayWrite({ isOwn: false })) return this.#state.refuseWrite(requestId)
        this.#write(key, record)
      }
      const outcome = { error, message, state: error === 'NONE' ? this.#stateOf(key) : null }
      this.#state.writes.afterWrites(() => this.#state.answer(requestId, outcome))
    })
  }

  /** Deletes the state of topics that are gone. */
  topicsDeleted(): void {
    if (!this.#state.isLoaded) return
    const { topicsById } = this.#options.image()
    const tombstones = [...this.#entries.values()]
      .filter(({ key }) => !topicsById.has(key.topicId))
      .map(({ key }) => [key, { kind: 'snapshot', value: null }] as const)
    if (this.#writeOwn(tombstones)) return
    this.#state.retryLater('topics-deleted', () => this.topicsDeleted())
  }

  snapshotCold(olderThanMs: number): void {
    if (!this.#state.isLoaded) return
    const states = new Map([...this.#entries.values()].map(({ key, state }) => [key, state]))
    const now = this.#options.clock.now()
    if (this.#writeOwn([...coldSnapshots(states, { now, olderThanMs })])) return
    this.#state.retryLater('snapshots', () => this.snapshotCold(olderThanMs))
  }

  /** Deletes the records before the oldest snapshot that is still needed. */
  async prune(): Promise<void> {
    if (!this.#state.isActive) return
    let neededFrom = this.#options.logEndOffset()
    for (const entry of this.#entries.values()) {
      if (entry.neededFrom < neededFrom) neededFrom = entry.neededFrom
    }
    // Older records may only go when the newer ones are replicated.
    if (await this.#state.writes.confirm()) this.#options.deleteRecordsBefore(neededFrom)
  }

  settled(): Promise<void> {
    return this.#state.writes.settled()
  }

  close(): void {
    this.#state.close()
  }

  #stateOf(key: ShareStateKey): ShareState | null {
    return this.#entries.get(coordinatorKey(key))?.state ?? null
  }

  /** Returns false if the records can't be written now. */
  #writeOwn(records: readonly (readonly [ShareStateKey, ShareStateRecord])[]): boolean {
    if (records.length > 0 && !this.#state.mayWrite({ isOwn: true })) {
      this.#state.refuseWrite(null)
      return false
    }
    for (const [key, record] of records) this.#write(key, record)
    return true
  }

  #write(key: ShareStateKey, record: ShareStateRecord): void {
    // The record gets this offset, or a higher one if others are still to be written.
    this.#apply(key, record, this.#options.logEndOffset())
    this.#state.writes.write([encodeRecord(key, record)])
  }

  #apply(key: ShareStateKey, record: ShareStateRecord, offset: bigint): void {
    const id = coordinatorKey(key)
    const entry = this.#entries.get(id)
    const state = apply(entry?.state ?? null, record)
    if (state === null) this.#entries.delete(id)
    else {
      const neededFrom = record.kind === 'snapshot' ? offset : (entry?.neededFrom ?? offset)
      this.#entries.set(id, { key, state, neededFrom })
    }
  }
}

export const refused = (error: ErrorName): ShareStateOutcome => ({ ...refuse(error), state: null })

/** Its hash decides which broker is the coordinator. */
export const coordinatorKey = ({ groupId, topicId, partition }: ShareStateKey): string =>
  `${groupId}:${topicId}:${partition}`
