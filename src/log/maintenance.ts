/** Periodic work on the logs: checkpoints, flushes, retention and expiry of producers. */
import { type Cancel, type Clock, takeInSlices } from '../host/clock.ts'
import type { Random } from '../host/random.ts'
import type { BrokerConfigs } from '../protocol/configs/effective.ts'
import { Cleaner } from './cleaner/cleaner.ts'
import type { Logger } from './context.ts'
import { type LogDirectory, startToWrite } from './directories/log-directory.ts'
import type { PartitionLog } from './partition-log.ts'
import { advanceLogStart, removeBelow, removeInOrder, segmentsBelowStart } from './retention.ts'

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

interface Shortening {
  /** The log start in the checkpoint. It may have moved since. */
  readonly start: bigint
  /** Those of the log when the checkpoint was written. */
  readonly truncations: number
}

const flushLookMs = 1000
/**
 * The segments that retention removes before the broker does its other work. Each has several files
 * to rename.
 */
export const removedAtOnceMax = 20
/** How long a look for such segments may occupy the event loop at a time. */
const sliceMs = 10

export class Maintenance {
  readonly #options: MaintenanceOptions
  readonly #timers = new Map<Task, Cancel>()
  readonly #cleaner: Cleaner
  /** The logs that may still have segments below their start. */
  readonly #toShorten = new Map<PartitionLog, Shortening>()
  #cancelRemoval: Cancel | null = null
  #closed = false

  constructor(options: MaintenanceOptions) {
    this.#options = options
    const isCompacted = ({ config }: PartitionLog) => config.cleanupPolicies.includes('compact')
    const applyRetention = () => this.#applyRetention(options.clock.now(), isCompacted)
    this.#cleaner = new Cleaner({ ...options, logger: options.cleanerLogger, applyRetention })
  }

  start(): void {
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
        this.#eachDirectory(
          (each) => void each.writeCheckpointLater('highWatermark', (log) => log.highWatermark),
        ),
    )
    every(
      () => settings().get('log.flush.offset.checkpoint.interval.ms'),
      () => this.#eachDirectory((each) => this.checkpointRecoveryPoints(each)),
    )
    every(
      () => settings().get('log.flush.start.offset.checkpoint.interval.ms'),
      () => this.#eachDirectory((each) => this.checkpointLogStarts(each)),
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
      () => Math.min(flushLookMs, Number(settings().get('log.flush.scheduler.interval.ms'))),
      () => {
        const now = clock.now()
        this.#eachLog((log) => log.tick(now))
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
    if (metadataLog !== null) this.#retain(metadataLog, () => removeInOrder(metadataLog, logger))
  }

  #applyRetention(now: number, isMeant: (log: PartitionLog) => boolean): Promise<void> {
    const { clock } = this.#options
    return takeInSlices(this.#retainLogs(now, isMeant), { clock, sliceMs })
  }

  /**
   * Removal goes on even if the checkpoint cannot be written because the disk is full: it makes
   * room.
   */
  *#retainLogs(now: number, isMeant: (log: PartitionLog) => boolean): Generator<void> {
    for (const directory of this.#options.directories) {
      const logs = [...directory.logs.values()].filter(isMeant)
      for (const log of logs) {
        yield* this.#advanceLogStart(log, now)
        yield
      }
      if (this.#closed) return
      // The start of a future log moves with that of the current log.
      const held = [...logs, ...directory.futures.values()].filter(isFree)
      if (!held.some((log) => segmentsBelowStart(log).length > 0)) continue
      this.checkpointLogStarts(directory)
      for (const log of held) {
        const { logStartOffset: start, truncations } = log
        this.#toShorten.set(log, { start, truncations })
      }
    }
    if (this.#cancelRemoval === null) this.#removeSegments()
  }

  *#advanceLogStart(log: PartitionLog, now: number): Generator<void> {
    const { logger } = this.#options
    try {
      const steps = advanceLogStart(log, now, logger)
      while (!this.#closed && isFree(log) && !steps.next().done) yield
    } catch (error) {
      logger.error({ log: log.name, error }, 'retention failed')
    }
  }

  /** Removes the next segments below the log starts, and continues when clients were served. */
  #removeSegments(): void {
    const { clock, logger } = this.#options
    this.#cancelRemoval = null
    let room = removedAtOnceMax
    for (const [log, { start, truncations }] of this.#toShorten) {
      // A log that began anew has other records there, and its start may not be in the checkpoint.
      if (isFree(log) && log.truncations === truncations) {
        this.#retain(log, () => {
          room -= removeBelow(start, log, { logger, max: room })
        })
      }
      if (room === 0) break
      this.#toShorten.delete(log)
    }
    if (this.#toShorten.size === 0 || this.#closed) return
    this.#cancelRemoval = clock.schedule(0, () => this.#removeSegments())
  }

  checkpointAll(directory: LogDirectory): void {
    this.checkpointRecoveryPoints(directory)
    this.checkpointLogStarts(directory)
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

  #retain(log: PartitionLog, work: () => void): void {
    if (log.closed) return
    try {
      work()
    } catch (error) {
      this.#options.logger.error({ log: log.name, error }, 'retention failed')
    }
  }

  #expireProducers(now: number): void {
    const expirationMs = this.#options.settings().get('producer.id.expiration.ms')
    this.#eachLog((log) => log.producers.expire(now, expirationMs))
  }

  #schedule(task: Task, delayMs: number): void {
    if (this.#closed) return
    const cancel = this.#options.clock.schedule(delayMs, () => {
      task.run()
      this.#schedule(task, task.intervalMs())
    })
    this.#timers.set(task, cancel)
  }

  #eachDirectory(work: (directory: LogDirectory) => void): void {
    for (const directory of this.#options.directories) if (directory.online) work(directory)
  }

  #eachLog(work: (log: PartitionLog) => void): void {
    this.#eachDirectory((directory) => {
      for (const log of [...directory.held()]) if (!log.closed) work(log)
    })
  }
}

/** The cleaner applies retention again after a compaction. */
const isFree = ({ closed, compacting }: PartitionLog): boolean => !closed && !compacting
