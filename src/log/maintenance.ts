/** Periodic work on the logs: checkpoints, flushes, retention and expiry of producers. */
import { type Cancel, type Clock, takeInSlices } from '../host/clock.ts'
import type { Random } from '../host/random.ts'
import type { BrokerConfigs } from '../protocol/configs/effective.ts'
import { Cleaner } from './cleaner/cleaner.ts'
import type { Logger } from './context.ts'
import { type LogDirectory, startToWrite } from './directories/log-directory.ts'
import type { PartitionLog } from './partition-log.ts'
import {
  advanceLogStart,
  type RetentionHooks,
  removeBelow,
  removeInOrder,
  segmentsBelowStart,
} from './retention.ts'

export interface MaintenanceOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly cleanerLogger: Logger
  readonly settings: () => BrokerConfigs
  readonly directories: readonly LogDirectory[]
  /** The metadata log has no checkpoints. Its start comes from a snapshot of the metadata. */
  readonly metadataLog: () => PartitionLog | null
}

interface Task {
  readonly intervalMs: () => number
  readonly run: () => void
}

interface PendingRemoval {
  /**
   * The checkpointed log start offset. Only segments below it may go, even if the log's start has
   * advanced since.
   */
  readonly start: bigint
  /** The log's truncation count when the checkpoint was written. */
  readonly truncations: number
}

const flushCheckMs = 1000
/**
 * How many segments retention removes before it yields to the event loop. Each has several files to
 * rename.
 */
export const segmentsPerTurnMax = 20
/** How long the search for expired segments may block the event loop. */
const sliceMs = 10

export class Maintenance {
  readonly #options: MaintenanceOptions
  readonly #timers = new Map<Task, Cancel>()
  readonly #cleaner: Cleaner
  /** The logs that may still have segments below their start. */
  readonly #pendingRemovals = new Map<PartitionLog, PendingRemoval>()
  #cancelRemoval: Cancel | null = null
  #hooks: RetentionHooks = {}
  #closed = false

  constructor(options: MaintenanceOptions) {
    this.#options = options
    const isCompacted = ({ config }: PartitionLog) => config.cleanupPolicies.includes('compact')
    const applyRetention = () => this.#applyRetention(options.clock.now(), isCompacted)
    this.#cleaner = new Cleaner({ ...options, logger: options.cleanerLogger, applyRetention })
  }

  start(hooks: RetentionHooks): void {
    this.#hooks = hooks
    const { settings, clock } = this.#options
    const initialMs = Number(settings().get('log.initial.task.delay.ms'))
    // Kafka declares some of these as long, some as int.
    const every = (interval: () => number | bigint, run: () => void, firstMs?: number) => {
      const intervalMs = () => Number(interval())
      this.#schedule({ intervalMs, run }, firstMs ?? intervalMs())
    }
    every(
      () => settings().get('replica.high.watermark.checkpoint.interval.ms'),
      () =>
        this.#forEachDirectory(
          (directory) =>
            void directory.writeCheckpointLater('highWatermark', (log) => log.highWatermark),
        ),
    )
    every(
      () => settings().get('log.flush.offset.checkpoint.interval.ms'),
      () => this.#forEachDirectory((directory) => this.checkpointRecoveryPoints(directory)),
    )
    every(
      () => settings().get('log.flush.start.offset.checkpoint.interval.ms'),
      () => this.#forEachDirectory((directory) => this.checkpointLogStarts(directory)),
    )
    every(
      () => settings().get('log.retention.check.interval.ms'),
      () => this.applyRetention(clock.now()),
      initialMs,
    )
    every(
      () => settings().get('producer.id.expiration.check.interval.ms'),
      () => this.#expireProducers(clock.now()),
    )
    every(
      () => Math.min(flushCheckMs, Number(settings().get('log.flush.scheduler.interval.ms'))),
      () => {
        const now = clock.now()
        this.#forEachLog((log) => log.tick(now))
      },
    )
    this.#expireProducers(clock.now())
    if (settings().get('log.cleaner.enable')) this.#cleaner.start()
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const cancel of this.#timers.values()) cancel()
    this.#timers.clear()
    this.#cancelRemoval?.()
    await this.#cleaner.close()
  }

  applyRetention(now: number): void {
    void this.#applyRetention(now, () => true)
    const { logger } = this.#options
    const metadataLog = this.#options.metadataLog()
    if (metadataLog !== null)
      this.#logFailures(metadataLog, () => removeInOrder(metadataLog, logger))
  }

  #applyRetention(now: number, isSelected: (log: PartitionLog) => boolean): Promise<void> {
    const { clock } = this.#options
    return takeInSlices(this.#retentionSteps(now, isSelected), { clock, sliceMs })
  }

  /**
   * Advances the log start offsets, checkpoints them, and only then removes segments. Removal
   * continues on a full disk, because it frees space. The checkpoint is then marked as outdated.
   */
  *#retentionSteps(now: number, isSelected: (log: PartitionLog) => boolean): Generator<void> {
    for (const directory of this.#options.directories) {
      const logs = [...directory.logs.values()].filter(isSelected)
      for (const log of logs) {
        yield* this.#advanceLogStart(log, now)
        yield
      }
      if (this.#closed) return
      // A future log's start offset follows that of the current log.
      const eligible = [...logs, ...directory.futures.values()].filter(canApplyRetention)
      if (!eligible.some((log) => segmentsBelowStart(log).length > 0)) continue
      directory.recordStartsForRemoval()
      for (const log of eligible) {
        const { logStartOffset: start, truncations } = log
        this.#pendingRemovals.set(log, { start, truncations })
      }
    }
    if (this.#cancelRemoval === null) this.#removeSegments()
  }

  *#advanceLogStart(log: PartitionLog, now: number): Generator<void> {
    const { logger } = this.#options
    try {
      const steps = advanceLogStart(log, { ...this.#hooks, now, logger })
      while (!this.#closed && canApplyRetention(log) && !steps.next().done) yield
    } catch (error) {
      logger.error({ log: log.name, error }, 'retention failed')
    }
  }

  /** Removes some segments below the log start offsets, and schedules the rest for later turns. */
  #removeSegments(): void {
    const { clock, logger } = this.#options
    this.#cancelRemoval = null
    let budget = segmentsPerTurnMax
    for (const [log, { start, truncations }] of this.#pendingRemovals) {
      // After a truncation, these offsets may hold other records, and the new start may not be
      // checkpointed yet.
      if (canApplyRetention(log) && log.truncations === truncations) {
        this.#logFailures(log, () => {
          budget -= removeBelow(start, log, { logger, max: budget })
        })
      }
      if (budget === 0) break
      this.#pendingRemovals.delete(log)
    }
    if (this.#pendingRemovals.size === 0 || this.#closed) return
    this.#cancelRemoval = clock.schedule(0, () => this.#removeSegments())
  }

  checkpointAll(directory: LogDirectory, findStart = startToWrite): void {
    this.checkpointRecoveryPoints(directory)
    directory.writeCheckpoint('logStart', findStart)
    this.checkpointHighWatermarks(directory)
  }

  checkpointRecoveryPoints(directory: LogDirectory): void {
    directory.writeCheckpoint('recoveryPoint', (log) => log.recoveryPoint)
  }

  checkpointHighWatermarks(directory: LogDirectory): void {
    directory.writeCheckpoint('highWatermark', (log) => log.highWatermark)
  }

  checkpointLogStarts(directory: LogDirectory): void {
    directory.writeCheckpoint('logStart', startToWrite)
  }

  #logFailures(log: PartitionLog, work: () => void): void {
    if (log.closed) return
    try {
      work()
    } catch (error) {
      this.#options.logger.error({ log: log.name, error }, 'retention failed')
    }
  }

  #expireProducers(now: number): void {
    const expirationMs = this.#options.settings().get('producer.id.expiration.ms')
    this.#forEachLog((log) => log.producers.expire(now, expirationMs))
  }

  #schedule(task: Task, delayMs: number): void {
    if (this.#closed) return
    const cancel = this.#options.clock.schedule(
      delayMs,
      () => {
        task.run()
        this.#schedule(task, task.intervalMs())
      },
      { mayRunEarly: true },
    )
    this.#timers.set(task, cancel)
  }

  #forEachDirectory(work: (directory: LogDirectory) => void): void {
    for (const directory of this.#options.directories) if (directory.online) work(directory)
  }

  #forEachLog(work: (log: PartitionLog) => void): void {
    this.#forEachDirectory((directory) => {
      for (const log of [...directory.held()]) if (!log.closed) work(log)
    })
  }
}

/** A log that is being compacted is skipped. The cleaner applies retention afterwards. */
const canApplyRetention = ({ closed, compacting }: PartitionLog): boolean => !closed && !compacting
