/** What this broker has of one share group: the sessions of its members, and its partitions. */

import { hasDeadLetterTopics } from '../../../metadata/features.ts'
import {
  type ExhaustedRecords,
  isDone,
  recordStates,
  type SharePartition,
} from '../../../shares/partition/share-partition.ts'
import type { LineFileOptions } from '../../groups/line-file.ts'
import { shareGroupConfig } from '../../groups/share-config.ts'
import type { HostedReplica } from '../../replication/hosted-replica.ts'
import type { SharePersister } from '../state/persister.ts'
import type { DeadLetterBroker } from './dead-letters.ts'
import type { GivenUpNotes } from './given-up-notes.ts'
import { LedPartition, notLeader, type ShareConfig } from './led-partition.ts'
import { partitionKey, type ShareSession } from './session.ts'

/** The parts of the broker that share groups need on a leader. */
export interface LeadingBroker extends DeadLetterBroker {
  readonly shareStates: DeadLetterBroker['shareStates'] & { readonly persister: SharePersister }
  readonly givenUpFile?: LineFileOptions | null
}

/** Records may be given up after their member has left. The note still names its client. */
const departedMax = 1000

export class LedGroup {
  readonly id: string
  /** By member id. */
  readonly sessions = new Map<string, ShareSession>()
  /** By `partitionKey`. */
  readonly partitions = new Map<string, LedPartition>()
  readonly #broker: LeadingBroker
  readonly #notes: GivenUpNotes
  /** The client ids of members that have left, by member id. The oldest comes first. */
  readonly #departed = new Map<string, string>()
  readonly #onEmpty: () => void
  #config: { readonly metadataOffset: bigint; readonly values: ShareConfig } | null = null

  constructor(id: string, broker: LeadingBroker, notes: GivenUpNotes, onEmpty: () => void) {
    this.id = id
    this.#broker = broker
    this.#notes = notes
    this.#onEmpty = onEmpty
  }

  readonly config = (): ShareConfig => {
    const metadataOffset = this.#broker.image.offset
    if (this.#config?.metadataOffset === metadataOffset) return this.#config.values
    const config = shareGroupConfig(this.#broker.settings, this.id)
    const values = {
      deliveryCountMax: config.deliveryCountLimit,
      recordLocksMax: config.partitionMaxRecordLocks,
      lockDurationMs: config.recordLockDurationMs,
      autoOffsetReset: config.autoOffsetReset,
      isReadCommitted: config.isReadCommitted,
      mayRenewLocks: config.mayRenewLocks,
      hasDeadLetters: config.deadLetterTopic !== '' && hasDeadLetterTopics(this.#broker.image),
    }
    this.#config = { metadataOffset, values }
    return values
  }

  /** The share partition of a replica that leads. A new one begins to read its share state. */
  open(topicId: string, hosted: HostedReplica): LedPartition {
    const { partition } = hosted.log
    const id = partitionKey(topicId, partition)
    const known = this.partitions.get(id)
    if (known !== undefined) return known
    const { clock, shareStates } = this.#broker
    const led: LedPartition = new LedPartition({
      key: { groupId: this.id, topicId, partition },
      hosted,
      clock,
      persister: shareStates.persister,
      config: this.config,
      onGivenUp: (records) => this.#givenUp(led, records),
      writeDeadLetters: async (records) => {
        if (!this.config().hasDeadLetters) return
        const { writeDeadLetters } = await import('./dead-letters.ts')
        const source = { groupId: this.id, log: hosted.log, isClosed: () => led.failure !== null }
        await writeDeadLetters(this.#broker, source, records)
      },
      onLoaded: (state, isNew) => this.#forgetUndone(led, state, isNew),
      onSettled: () => {
        if (led.failure === null) return this.#closeIfUnused(led)
        this.partitions.delete(id)
        this.#endIfEmpty()
      },
    })
    this.partitions.set(id, led)
    return led
  }

  /** Ends the member's session and releases its records. Resolves when that is written. */
  async removeMember(memberId: string): Promise<void> {
    this.#departed.set(memberId, this.clientIdOf(memberId))
    if (this.#departed.size > departedMax)
      this.#departed.delete(this.#departed.keys().next().value!)
    this.sessions.delete(memberId)
    const partitions = [...this.partitions.values()]
    const released = partitions.map((each) => each.release(memberId))
    for (const each of partitions) this.#closeIfUnused(each)
    this.#endIfEmpty()
    await Promise.all(released)
  }

  /** Drops the locks and all else that is only in memory. Fetches read the share state again. */
  closePartitions(): void {
    for (const each of [...this.partitions.values()]) each.close(notLeader)
  }

  /**
   * A member that has left the group may have kept its session, while an administrator changed the
   * share state. So a new session makes partitions without work read their state again.
   */
  closeIdle(): void {
    for (const each of [...this.partitions.values()]) if (each.isIdle) each.close(notLeader)
  }

  /** Empty if the member is not known. */
  clientIdOf(memberId: string): string {
    return this.sessions.get(memberId)?.clientId ?? this.#departed.get(memberId) ?? ''
  }

  /** Every record that is rejected or reaches the limit of deliveries passes through here. */
  #givenUp({ key }: LedPartition, all: readonly ExhaustedRecords[]): void {
    const at = this.#broker.clock.now()
    this.#notes.add(
      all.map(({ firstOffset, lastOffset, deliveryCount, memberId, isRejected }) => ({
        at,
        ...key,
        first: Number(firstOffset),
        last: Number(lastOffset),
        reason: isRejected ? 'rejected' : 'delivery-limit',
        deliveryCount,
        memberId,
        clientId: this.clientIdOf(memberId),
      })),
    )
  }

  /** After a reset of the offsets or a deletion of the group, noted records may come again. */
  #forgetUndone({ key }: LedPartition, state: SharePartition, isNew: boolean): void {
    const { topicId, partition } = key
    const base = Number(state.base)
    const undone = state.ranges
      .filter((range) => !isDone(range) && range.state !== recordStates.archiving)
      .map(({ first, last }) => ({ topicId, partition, first: base + first, last: base + last }))
    const first = isNew ? 0 : base + state.end
    const rest = { topicId, partition, first, last: Number.MAX_SAFE_INTEGER }
    this.#notes.forget(this.id, [...undone, rest])
  }

  /** Without members, an administrator may change the share state. */
  #closeIfUnused(partition: LedPartition): void {
    if (this.sessions.size === 0 && !partition.isBusy) partition.close(notLeader)
  }

  #endIfEmpty(): void {
    if (this.sessions.size === 0 && this.partitions.size === 0) this.#onEmpty()
  }
}
