/** The groups of one partition of __consumer_offsets that this broker leads. */

import { unreachable } from '../../base/assert.ts'
import { applyTransactionEnd } from '../../groups/apply.ts'
import {
  hasFetchingMembers,
  listAssignments,
  type MemberAssignment,
} from '../../groups/assigned.ts'
import { type GroupSummary, summaryOf } from '../../groups/describe.ts'
import type { GroupEffect } from '../../groups/effects.ts'
import type {
  GroupEvent,
  OutcomeOf,
  Outcomes,
  RequestEvent,
  SavedOffset,
} from '../../groups/events.ts'
import { copyGroup, type Group, isVacant, newGroup } from '../../groups/group.ts'
import {
  findLazyTypeOfEvent,
  findLazyTypeOfGroup,
  loadedHandlers,
} from '../../groups/lazy-types.ts'
import { hasOffsetsOf } from '../../groups/offsets/deleted-topics.ts'
import { findExpiredOffsets } from '../../groups/offsets/expire.ts'
import { decodeRecord, encodeRecord, type GroupRecord, groupIdOf } from '../../groups/records.ts'
import { refuse } from '../../groups/refuse.ts'
import { completeReplay, replay } from '../../groups/replay.ts'
import { requestKinds } from '../../groups/request-kinds.ts'
import { step } from '../../groups/step.ts'
import type { CoordinatorConfig, Topics } from '../../groups/world.ts'
import type { Clock } from '../../host/clock.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { CoordinatorState } from '../coordinators/coordinator-state.ts'
import type { CoordinatorJournal, JournalMarker, RecordListener } from '../coordinators/journal.ts'
import { retryDelayMs } from '../coordinators/own-writes.ts'
import type { Logger } from '../logger.ts'
import { logGroupEvent } from './event-log.ts'
import type { History } from './history.ts'
import { loadGroupType } from './load-group-type.ts'
import type { GroupOffset } from './offset-history.ts'
import { Timers } from './timers.ts'

export interface ShardOptions {
  readonly partition: number
  readonly journal: CoordinatorJournal
  readonly clock: Clock
  readonly logger: Logger
  readonly config: CoordinatorConfig
  readonly topics: Topics
  readonly history: History
}

export interface WrittenMarker {
  readonly isAppended: boolean
  /** Resolves when the marker is replicated. */
  readonly error: ErrorName | Promise<ErrorName>
}

export class Shard {
  readonly #options: ShardOptions
  readonly #timers: Timers
  readonly #state: CoordinatorState<RequestEvent, Outcomes[keyof Outcomes]>
  #groups = new Map<string, Group>()
  /** The groups with members. A test suite leaves thousands of others, which a fetch must not walk. */
  readonly #fetching = new Map<string, Group>()
  /** Producer id → the groups with pending offsets of its transaction. */
  readonly #inTransactions = new Map<bigint, Set<string>>()

  constructor(options: ShardOptions) {
    this.#options = options
    this.#timers = new Timers(options.clock, (groupId, timer) => {
      // Repeated as the same timer, so that a heartbeat can still postpone or cancel it.
      if (!this.#handle(groupId, { kind: 'timeout', timer }, { isOwn: true })) {
        this.#timers.arm(groupId, timer, retryDelayMs)
      }
    })
    this.#state = new CoordinatorState<RequestEvent, Outcomes[keyof Outcomes]>({
      ...options,
      what: 'groups',
      onRecord: (...record) => this.#replay(...record),
      onMarker: (ended) => this.#replayEnd(ended),
      prepare: async () => {
        for (const group of this.#groups.values()) {
          const kind = findLazyTypeOfGroup(group)
          if (kind !== null) await loadGroupType(kind)
        }
      },
      counts: () => ({ groups: this.#groups.size }),
      onLoaded: () => {
        completeReplay(this.#groups)
        // Topics may have been deleted while the groups had no coordinator.
        this.topicsDeleted(null)
        for (const groupId of [...this.#groups.keys()]) this.#handleOwn(groupId, { kind: 'loaded' })
      },
      forget: () => {
        this.#timers.clear()
        this.#groups = new Map()
        this.#fetching.clear()
        this.#inTransactions.clear()
      },
      refuse,
      tooLarge: ({ kind }) =>
        kind === 'commit' ? 'INVALID_COMMIT_OFFSET_SIZE' : 'UNKNOWN_SERVER_ERROR',
      isRead: ({ kind }) => requestKinds[kind] !== 'change',
    })
    this.#state.begin()
  }

  get isLoaded(): boolean {
    return this.#state.isLoaded
  }

  request<E extends RequestEvent>(groupId: string, event: E): Promise<OutcomeOf<E>> {
    const kind = findLazyTypeOfEvent(event)
    if (kind !== null && !loadedHandlers.has(kind)) {
      return loadGroupType(kind).then(() => this.request(groupId, event))
    }
    if (this.#state.isActive && this.#isFenced(event)) {
      return Promise.resolve(refuse(event, 'INVALID_PRODUCER_EPOCH') as OutcomeOf<E>)
    }
    const answered = this.#state.request(event, (requestId) => {
      // Object.assign instead of a copy: V8 gives each copy its own hidden class, which slows down
      // all code that reads the event.
      this.#handle(groupId, Object.assign(event, { requestId }) as GroupEvent)
    })
    return answered as Promise<OutcomeOf<E>>
  }

  /** Null while the groups aren't loaded. */
  summaries(): Promise<GroupSummary[] | null> {
    return this.#state.readReplicated(() =>
      [...this.#groups.values()].map(summaryOf).filter((each) => each !== null),
    )
  }

  async listCommitted(limit: number): Promise<GroupOffset[]> {
    return (await this.#state.readReplicated(() => takeOffsets(this.#groups, limit))) ?? []
  }

  /** Adds those of the members with this client ID, unless the groups aren't loaded. */
  collectAssignments(clientId: string, assignments: MemberAssignment[]): void {
    if (this.#fetching.size === 0 || !this.isLoaded) return
    for (const group of this.#fetching.values()) {
      assignments.push(...listAssignments(group, clientId, this.#options.topics))
    }
  }

  /** Applies or drops the pending offsets of a transaction when its marker is replicated. */
  async endTransaction(ended: JournalMarker, write: () => WrittenMarker): Promise<ErrorName> {
    // Records of earlier steps must precede the marker in the log.
    await this.#state.writes.settled()
    if (!this.#state.isActive) return 'NOT_LEADER_OR_FOLLOWER'
    const isStillActive = this.#state.activeCheck()
    const written = write()
    const error = await written.error
    if (!isStillActive() || !written.isAppended) return error
    if (error !== 'NONE') this.#state.drop(new KafkaError(error))
    else
      this.#endInGroups(ended, (groupId) =>
        this.#handle(groupId, { kind: 'transaction-ended', ...ended }),
      )
    return error
  }

  /** The groups with an offset that is past its retention and that `isCounted` accepts. */
  listExpiring(isCounted: (since: number, retentionMs: number) => boolean): string[] {
    const { clock, config } = this.#options
    const world = { now: clock.now(), config }
    return [...this.#groups.values()]
      .filter((group) =>
        findExpiredOffsets(group, world).some(({ since, retentionMs }) =>
          isCounted(since, retentionMs),
        ),
      )
      .map(({ id }) => id)
  }

  cleanUp(): void {
    for (const groupId of [...this.#groups.keys()]) this.#handleOwn(groupId, { kind: 'clean-up' })
  }

  memberGone(groupId: string, memberId: string): void {
    this.#handleOwn(groupId, { kind: 'disconnected', memberId }, memberId)
  }

  topicsDeleted(topics: ReadonlySet<string> | null): void {
    const names = [...(topics ?? [])].join()
    for (const [groupId, group] of [...this.#groups]) {
      const isConcerned = topics === null || group.share !== null || hasOffsetsOf(group, topics)
      if (isConcerned) this.#handleOwn(groupId, { kind: 'topics-deleted', topics }, names)
    }
  }

  /**
   * Sets the offsets of all groups to those of a checkpoint. Resolves when they are written, or
   * with false if that has failed.
   */
  async restoreOffsets(saved: ReadonlyMap<string, readonly SavedOffset[]>): Promise<boolean> {
    if (!this.#state.isActive) return false
    for (const groupId of new Set([...this.#groups.keys(), ...saved.keys()])) {
      const offsets = saved.get(groupId) ?? null
      if (!this.#handle(groupId, { kind: 'rolled-back', offsets })) return false
    }
    return this.#state.writes.confirm()
  }

  /** Resolves when all records are written. */
  settled(): Promise<void> {
    return this.#state.writes.settled()
  }

  close(): void {
    this.#state.close()
  }

  /** Handles an event that nobody else would repeat. `detail` tells events of one kind apart. */
  #handleOwn(groupId: string, event: GroupEvent, detail = ''): void {
    if (this.#handle(groupId, event, { isOwn: true })) return
    const key = JSON.stringify([groupId, event.kind, detail])
    this.#state.retryLater(key, () => this.#handleOwn(groupId, event, detail))
  }

  /** Returns false if the step has records that can't be written. The group is then unchanged. */
  #handle(groupId: string, event: GroupEvent, { isOwn = false } = {}): boolean {
    if (!this.#state.isLoaded) return true
    const { clock, config, topics } = this.#options
    const group = this.#groups.get(groupId) ?? newGroup(groupId)
    const isRead = 'requestId' in event && requestKinds[event.kind] === 'read'
    const before = isRead || this.#state.mayWrite({ isOwn }) ? null : copyGroup(group)
    const effects = step(group, event, { now: clock.now(), config, topics })
    const persisted = effects.filter((each) => each.kind === 'persist')
    if (before !== null && persisted.length > 0) {
      this.#keep(before)
      this.#state.refuseWrite('requestId' in event ? event.requestId : null)
      return false
    }
    this.#keep(group)
    // All records of a step belong to the transaction of one producer, or to none.
    const producer = persisted[0]?.producer
    if (producer !== undefined) this.#addTransaction(producer.producerId, groupId)
    const records = persisted.map(({ record }) => encodeRecord(record))
    if (records.length > 0) this.#state.writes.write(records, producer)
    for (const effect of effects) this.#perform(groupId, effect)
    return true
  }

  #keep(group: Group): void {
    if (isVacant(group)) this.#groups.delete(group.id)
    else this.#groups.set(group.id, group)
    if (hasFetchingMembers(group)) this.#fetching.set(group.id, group)
    else this.#fetching.delete(group.id)
  }

  #perform(groupId: string, effect: GroupEffect): void {
    switch (effect.kind) {
      case 'persist':
        return
      case 'reply':
        return this.#state.writes.afterWrites(() =>
          this.#state.answer(effect.requestId, effect.outcome),
        )
      case 'arm':
        if (effect.onlyIfIdle && this.#timers.isArmed(groupId, effect.timer)) return
        return this.#timers.arm(groupId, effect.timer, effect.at - this.#options.clock.now())
      case 'disarm':
        return this.#timers.disarm(groupId, effect.timer)
      case 'history': {
        const { clock, history, logger } = this.#options
        const at = clock.now()
        // An event only belongs to the history once its records are written.
        this.#state.writes.afterWrites(() => history.add(groupId, effect.event, at))
        return logGroupEvent(logger, groupId, effect.event)
      }
      default:
        return unreachable(effect)
    }
  }

  #replay(...[key, value, offset, producerId]: Parameters<RecordListener>): void {
    const record = key === null ? null : this.#decode(key, value, offset)
    if (record === null) return
    replay(this.#groups, record, producerId)
    if (producerId !== null) this.#addTransaction(producerId, groupIdOf(record))
  }

  /** Skips a record that cannot be read, so that the other groups of the partition are loaded. */
  #decode(key: Uint8Array, value: Uint8Array | null, offset: bigint): GroupRecord | null {
    try {
      return decodeRecord(key, value)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      const { logger, partition } = this.#options
      logger.warn({ partition, offset, error }, 'skipped a record of __consumer_offsets')
      return null
    }
  }

  #replayEnd(ended: JournalMarker): void {
    this.#endInGroups(ended, (groupId) => {
      const group = this.#groups.get(groupId)
      if (group !== undefined) applyTransactionEnd(group, ended)
    })
  }

  #addTransaction(producerId: bigint, groupId: string): void {
    const groups = this.#inTransactions.get(producerId)
    if (groups === undefined) this.#inTransactions.set(producerId, new Set([groupId]))
    else groups.add(groupId)
  }

  #endInGroups({ producerId }: JournalMarker, each: (groupId: string) => void): void {
    const groups = this.#inTransactions.get(producerId) ?? []
    this.#inTransactions.delete(producerId)
    for (const groupId of groups) each(groupId)
  }

  #isFenced(event: RequestEvent): boolean {
    if (event.kind !== 'commit' || event.producer === undefined) return false
    const { journal, partition } = this.#options
    return journal.isFenced(partition, event.producer)
  }
}

function takeOffsets(groups: ReadonlyMap<string, Group>, limit: number): GroupOffset[] {
  const taken: GroupOffset[] = []
  for (const [groupId, { offsets }] of groups) {
    for (const [topic, partitions] of offsets) {
      for (const [partition, { topicId, offset }] of partitions) {
        if (taken.length === limit) return taken
        taken.push([groupId, { topic, topicId, partition, offset: Number(offset) }])
      }
    }
  }
  return taken
}
