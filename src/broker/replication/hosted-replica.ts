/** A replica on this broker: its log, and the state of the partition core. */
import type { PartitionLog } from '../../log/partition-log.ts'
import type { MovePhase } from '../../partition/directory-move.ts'
import {
  newPartition,
  type PartitionEffect,
  type PartitionEvent,
  step,
} from '../../partition/partition.ts'
import type { Partition } from '../../partition/partition-state.ts'

/** A move to another log directory. `future` is the copy there that will replace the log. */
export interface DirectoryMove {
  readonly future: PartitionLog
  phase: MovePhase
}

export class HostedReplica {
  readonly state: Partition
  move: DirectoryMove | null = null
  /** How often `notify` was called. */
  changes = 0
  /** This replica may have missed an unclean election, and its leader hasn't confirmed its log yet. */
  mayHaveDiverged = false
  /** Where the partition's latest rollback has left its log, or 0. */
  rollbackEndOffset = 0n
  #log: PartitionLog
  readonly #listeners = new Set<() => void>()

  constructor(brokerId: number, log: PartitionLog) {
    this.#log = this.#watch(log)
    const { logEndOffset, highWatermark } = log
    this.state = newPartition(brokerId, { logEndOffset, highWatermark })
  }

  /** A move to another directory replaces this object. */
  get log(): PartitionLog {
    return this.#log
  }

  get leading(): boolean {
    return this.state.role === 'leading'
  }

  /** Completes a move. The new log has the same records, and all of them are flushed. */
  replaceLog(log: PartitionLog): void {
    this.#log = this.#watch(log)
    this.move = null
    this.forgetRolledBackProducers()
    this.notify()
  }

  /**
   * A connected producer continues after the records that a rollback has removed. A log that was
   * copied or recovered since has learned its earlier sequence numbers from the remaining records,
   * and would refuse it.
   */
  forgetRolledBackProducers(): void {
    if (this.rollbackEndOffset > 0n) this.#log.producers.forgetBefore(this.rollbackEndOffset)
  }

  /** Replaces the log by the one that `restore` returns, for a rollback. */
  rollBack(restore: (log: PartitionLog) => PartitionLog, now: number): void {
    step(this.state, { kind: 'rolling-back' }, now)
    this.notify()
    this.#log = this.#watch(restore(this.#log))
    this.move = null
    step(this.state, { kind: 'rolled-back', logEndOffset: this.#log.logEndOffset }, now)
  }

  /** Removes records that the leader does not have, also from a future log. */
  truncateTo(offset: bigint): void {
    this.#log.truncateTo(offset)
    this.#changeFuture((future) => future.truncateTo(offset))
  }

  restartAt(offset: bigint): void {
    this.#log.restartAt(offset)
    this.#changeFuture((future) => future.restartAt(offset))
  }

  /** A follower's fetch may be waiting for records. Its response has the new log start. */
  #watch(log: PartitionLog): PartitionLog {
    log.onStartMoved = this.notify
    return log
  }

  /**
   * Runs one step of the partition core. The caller carries out the returned effects. `now` is on
   * the monotonic clock, so that setting the time neither hides a dead follower nor evicts one.
   */
  step(event: PartitionEvent, now: number): PartitionEffect[] {
    const followerStart = this.#followerStart(event)
    const effects = step(this.state, event, now)
    for (const effect of effects) {
      if (effect.kind === 'high-watermark') this.log.advanceHighWatermark(effect.offset)
    }
    const hasChanged =
      effects.length > 0 ||
      event.kind === 'appended' ||
      event.kind === 'assigned' ||
      followerStart !== this.#followerStart(event)
    if (hasChanged) this.notify()
    return effects
  }

  /** The log start offset of the follower that fetched. DeleteRecords waits for it to advance. */
  #followerStart(event: PartitionEvent): bigint | null {
    if (event.kind !== 'fetched') return null
    return this.state.followers.get(event.by.replicaId)?.logStartOffset ?? null
  }

  /** Calls the listener after every change. Returns a function that removes it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  notify = (): void => {
    this.changes++
    for (const listener of [...this.#listeners]) listener()
  }

  /**
   * Waits for a flush of the log. The flush may fail because a move replaced the log meanwhile.
   * That is no error, because all records were flushed in the new directory.
   */
  waitForFlush(flush: Promise<void>): Promise<void> {
    const log = this.#log
    return flush.catch((error) => {
      if (this.#log === log) throw error
    })
  }

  /** If the directory of the future log fails, the move ends, but the replica stays. */
  #changeFuture(change: (future: PartitionLog) => void): void {
    if (this.move === null || this.move.future.offline) return
    try {
      change(this.move.future)
    } catch (error) {
      if (!this.move.future.offline) throw error
    }
  }
}
