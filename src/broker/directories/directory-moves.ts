/**
 * Moves replicas between the log directories of this broker, as AlterReplicaLogDirs demands
 * (KIP-113, KIP-858). `partition/directory-move.ts` has the rules. Here the replicas are copied one
 * after the other, a piece at a time, within `replica.alter.log.dirs.io.max.bytes.per.second`.
 */
import { resolve } from 'node:path'
import { type Clock, pause } from '../../host/clock.ts'
import { appendCopied } from '../../log/append-copied.ts'
import { futureFolderFits } from '../../log/directories/names.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { recordVersions } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { commonEnd, type EpochHistory, nextMoveStep } from '../../partition/directory-move.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Settings } from '../configs/settings.ts'
import type { Logger } from '../logger.ts'
import type { DirectoryMove, HostedReplica } from '../replication/hosted-replica.ts'
import { RateLimit } from '../replication/rate-limit.ts'

export interface DirectoryMovesOptions {
  readonly brokerId: number
  readonly clock: Clock
  readonly logger: Logger
  readonly logs: LogManager
  readonly settings: Settings
  readonly image: () => MetadataImage
  /** Reports to the controller which directories replicas are in, or are about to move to. */
  readonly report: () => void
}

/**
 * When a copy replaces its log, at most this much may be missing. It is copied without a pause, so
 * that nothing is appended meanwhile.
 */
const lastPieceBytesMax = 8 << 20
const pollMs = 1000

export class DirectoryMoves {
  readonly #options: DirectoryMovesOptions
  readonly #limit: RateLimit
  readonly #moving = new Map<
    HostedReplica,
    { readonly move: DirectoryMove; readonly removeListener: () => void }
  >()
  #buffer: Buffer | null = null
  #running = false
  #closed = false
  #isWoken = false
  #endPause: () => void = () => {}

  constructor(options: DirectoryMovesOptions) {
    this.#options = options
    const { settings } = options
    const seconds = settings.get('alter.log.dirs.replication.quota.window.size.seconds')
    const count = settings.get('alter.log.dirs.replication.quota.window.num')
    const name = 'replica.alter.log.dirs.io.max.bytes.per.second'
    this.#limit = new RateLimit({ ...options, name, window: { count, lengthMs: seconds * 1000 } })
  }

  /** Starts the move of one partition. `hosted`: the replica, if this broker has one. */
  start(
    at: { topic: string; partition: number },
    destination: string,
    hosted: HostedReplica | undefined,
  ): ErrorName | 'NONE' {
    const { logs, image, logger } = this.#options
    const { topic, partition } = at
    if (!futureFolderFits(topic, partition)) return 'INVALID_TOPIC_EXCEPTION'
    const path = resolve(destination)
    const directory = logs.directoryPlaces().find((place) => place.path === path)
    if (directory === undefined) return 'LOG_DIR_NOT_FOUND'
    if (!directory.online) return 'KAFKA_STORAGE_ERROR'
    if (directory.cordoned) return 'INVALID_REPLICA_ASSIGNMENT'
    if (hosted === undefined) {
      logs.futures.prefer(topic, partition, path)
      const isKnown = image().topicsByName.get(topic)?.partitions[partition] !== undefined
      return isKnown ? 'REPLICA_NOT_AVAILABLE' : 'UNKNOWN_TOPIC_OR_PARTITION'
    }
    if (hosted.log.offline) return 'KAFKA_STORAGE_ERROR'
    const isThere = (log: PartitionLog) => logs.directoryIdOf(log) === directory.id
    if (hosted.move !== null && !isThere(hosted.move.future)) this.#cancel(hosted)
    if (isThere(hosted.log) || hosted.move !== null) return 'NONE'
    try {
      this.#begin(hosted, logs.futures.begin(hosted.log, path))
      logger.info({ log: hosted.log.name, to: path }, 'moving to another log directory')
      return 'NONE'
    } catch (error) {
      if (error instanceof KafkaError) return error.error
      throw error
    }
  }

  /** Resumes a move that the last stop of the broker interrupted. */
  resume(hosted: HostedReplica): void {
    const { logs, logger } = this.#options
    const { log } = hosted
    const future = logs.futures.get(log.topic, log.partition)
    if (future === undefined || hosted.move !== null || this.#closed) return
    if (future.topicId !== log.topicId) return logs.futures.putAside(log.topic, log.partition)
    const end = commonEnd(epochsOf(future), epochsOf(log))
    logger.info({ log: log.name, from: end, to: future.directory }, 'resuming the move')
    try {
      future.truncateTo(end)
      this.#begin(hosted, future)
    } catch (error) {
      logger.warn({ log: log.name, error }, 'cannot resume the move')
    }
  }

  close(): void {
    this.#closed = true
    this.#wake()
    for (const { removeListener } of this.#moving.values()) removeListener()
    this.#moving.clear()
  }

  #begin(hosted: HostedReplica, future: PartitionLog): void {
    // The controller may have recorded the new directory before a restart. Then the broker must not
    // report the old one again.
    const phase = this.#isRecorded(hosted, future) ? 'reported' : 'copying'
    const move: DirectoryMove = { future, phase }
    hosted.move = move
    hosted.log.copying = true
    this.#moving.set(hosted, { move, removeListener: hosted.onChange(() => this.#wake()) })
    if (!this.#running) void this.#run()
    this.#wake()
  }

  #cancel(hosted: HostedReplica): void {
    const { logs, report } = this.#options
    const { topic, partition } = hosted.log
    this.#end(hosted)
    logs.futures.cancel(topic, partition)
    report()
  }

  #end(hosted: HostedReplica): void {
    this.#moving.get(hosted)?.removeListener()
    this.#moving.delete(hosted)
    hosted.log.copying = false
    hosted.move = null
  }

  async #run(): Promise<void> {
    const { clock, settings } = this.#options
    this.#running = true
    while (!this.#closed && this.#moving.size > 0) {
      let hasWorked = false
      this.#isWoken = false
      for (const [hosted, { move }] of [...this.#moving]) {
        while (this.#limit.isExceeded && !this.#closed) {
          await pause(clock, settings.get('replica.fetch.backoff.ms'))
        }
        if (this.#closed) break
        if (await this.#step(hosted, move)) hasWorked = true
        // Let the broker handle requests between two steps.
        await pause(clock, 0)
      }
      if (!hasWorked && !this.#isWoken) await this.#pause()
    }
    this.#running = false
    this.#buffer = null
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#options.clock.schedule(pollMs, resolve)
      this.#endPause = () => {
        cancel()
        resolve()
      }
    })
  }

  #wake(): void {
    this.#isWoken = true
    this.#endPause()
  }

  /** Returns false if the move has to wait. */
  async #step(hosted: HostedReplica, move: DirectoryMove): Promise<boolean> {
    const { logs, logger, report } = this.#options
    const { log } = hosted
    const { future } = move
    // The topic may be deleted, the replica removed from this broker, or a directory offline.
    const isCurrent = logs.futures.get(log.topic, log.partition) === future && hosted.move === move
    if (!isCurrent || log.offline || future.offline || log.closed) {
      if (this.#moving.get(hosted)?.move === move) this.#end(hosted)
      report()
      return true
    }
    try {
      switch (this.#nextStep(hosted, move)) {
        case 'restart':
          future.restartAt(log.logStartOffset)
          this.#copy(hosted, future)
          return true
        case 'copy':
          return this.#copy(hosted, future) > 0
        case 'report':
          move.phase = 'reported'
          report()
          return true
        case 'wait':
          return false
        case 'replace':
          await future.flush()
          this.#replace(hosted, move)
          return true
      }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // The next step finds out whether a directory is offline. A full disk may get room again.
      logger.warn({ log: log.name, error }, 'cannot copy to another log directory; retrying')
      return false
    }
  }

  #nextStep(hosted: HostedReplica, { future, phase }: DirectoryMove) {
    const { logStartOffset, logEndOffset, compacting } = hosted.log
    return nextMoveStep({
      phase,
      copyEnd: future.logEndOffset,
      logStartOffset,
      logEndOffset,
      isRecorded: this.#isRecorded(hosted, future),
      isCompacting: compacting,
    })
  }

  /** Copies a piece and returns its size in bytes. */
  #copy({ log }: HostedReplica, future: PartitionLog): number {
    const { bytes } = log.read(future.logEndOffset, {
      bytesMax: this.#options.settings.get('replica.fetch.max.bytes'),
      upTo: log.logEndOffset,
      atLeastOneBatch: true,
      room: (size) => this.#room(size),
    })
    if (bytes.length > 0) appendCopied(future, bytes)
    this.#limit.record(bytes.length)
    future.advanceHighWatermark(log.highWatermark)
    if (log.logStartOffset <= future.highWatermark) future.advanceLogStartOffset(log.logStartOffset)
    return bytes.length
  }

  #room(size: number): Buffer {
    if (this.#buffer === null || this.#buffer.length < size) {
      this.#buffer = Buffer.allocUnsafeSlow(size)
    }
    return this.#buffer.subarray(0, size)
  }

  /**
   * Copies the last records and replaces the log. It must not wait for anything, so that nothing is
   * appended in between. If too much was appended since the flush, the move goes on as before.
   */
  #replace(hosted: HostedReplica, move: DirectoryMove): void {
    const { future } = move
    const { log } = hosted
    if (hosted.move !== move || log.offline || future.offline) return
    let bytes = 0
    while (this.#nextStep(hosted, move) === 'copy' && bytes < lastPieceBytesMax) {
      bytes += this.#copy(hosted, future)
    }
    if (this.#nextStep(hosted, move) !== 'replace') return
    this.#copy(hosted, future)
    const { logs, report } = this.#options
    const replaced = logs.futures.replace(log)
    this.#end(hosted)
    hosted.replaceLog(replaced)
    report()
  }

  #isRecorded({ log }: HostedReplica, future: PartitionLog): boolean {
    const { image, brokerId, logs } = this.#options
    if (!recordVersions(image()).directories) return true
    const known = image().topicsById.get(log.topicId)?.partitions[log.partition]
    const index = known?.replicas.indexOf(brokerId) ?? -1
    return index >= 0 && known?.directories[index] === logs.directoryIdOf(future)
  }
}

function epochsOf(log: PartitionLog): EpochHistory {
  const { logEndOffset } = log
  const endOfEpoch = (leaderEpoch: number) => log.epochEndOffset(leaderEpoch)
  return { logEndOffset, latestEpoch: log.epochs.latest, endOfEpoch }
}
