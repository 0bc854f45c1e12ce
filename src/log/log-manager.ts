/** All partitions of a broker, in its log directories. */

import { dirname, resolve } from 'node:path'
import { zeroUuid } from '../base/uuid.ts'
import { type Clock, takeInSlices } from '../host/clock.ts'
import type { Disk } from '../host/disk.ts'
import type { Random } from '../host/random.ts'
import { SlicedWork } from '../host/sliced-work.ts'
import type { BrokerConfigs } from '../protocol/configs/effective.ts'
import { KafkaError } from '../protocol/errors.ts'
import type { Logger } from './context.ts'
import type { ClosedLog } from './directories/closed-logs.ts'
import { measureDisk } from './directories/disk-space.ts'
import { FutureLogs } from './directories/future-logs.ts'
import { LogDirectory, startAtStop } from './directories/log-directory.ts'
import { metadataTopic } from './directories/names.ts'
import { openDirectories } from './directories/open-directories.ts'
import { attempt, type LoadOptions, PartitionFolders } from './directories/partition-folders.ts'
import { StrayFolders } from './directories/stray-folders.ts'
import type { LogConfig } from './log-config.ts'
import { Maintenance } from './maintenance.ts'
import { openMetadataLog } from './metadata-log.ts'
import type { PartitionLog } from './partition-log.ts'
import type { MissingRecords } from './recovery/log-damage.ts'
import { findMissingEnd } from './recovery/missing-records.ts'
import type { RetentionHooks } from './retention.ts'
import { fillLog, hasOnlyGrown, type SavedLog } from './saved-log.ts'
import { OpenFiles } from './segments/open-files.ts'

export interface LogManagerOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** By default, `logger`. */
  readonly cleanerLogger?: Logger
  /** `log.dirs`. */
  readonly directories: readonly string[]
  /** `metadata.log.dir`; null for the first of `log.dirs`. */
  readonly metadataDirectory?: string | null
  readonly nodeId: number
  /** The cluster id for new directories; null to create one. */
  readonly clusterId?: string | null
  readonly settings: BrokerConfigs
  readonly openFilesMax?: number
  /** Whether a file holds disk space back for the metadata log. */
  readonly keepsReserve?: boolean
}

export interface DirectoryView {
  readonly path: string
  readonly id: string
  readonly online: boolean
  readonly cordoned: boolean
  /** False for a directory that is only in `metadata.log.dir`. */
  readonly takesPartitions: boolean
  /** −1 if unknown. */
  readonly totalBytes: bigint
  readonly usableBytes: bigint
  readonly logs: readonly PartitionLog[]
  /** Future logs: copies that will replace logs in other directories. */
  readonly futures: readonly PartitionLog[]
}

interface Stop {
  readonly brokerEpoch: bigint
  /** The broker never reached a controller, so what the previous stop recorded still holds. */
  readonly isUnused?: boolean
}

/** How long `load` may occupy the event loop at a time. */
const sliceMs = 20
/** A directory and a few small files, in blocks of 4 KiB. */
const newPartitionBytes = 16 * 1024

const hasRoomForPartition = ({ space }: LogDirectory): boolean =>
  space.admits(newPartitionBytes, 'state')

export class LogManager {
  readonly clusterId: string
  settings: BrokerConfigs
  readonly futures: FutureLogs
  readonly #options: LogManagerOptions
  #strays: StrayFolders | undefined
  readonly #directories: readonly LogDirectory[]
  readonly #metadataDirectory: LogDirectory
  readonly #listeners: ((directoryId: string, cause: KafkaError) => void)[] = []
  readonly #maintenance: Maintenance
  readonly #folders: PartitionFolders
  /** Renames the folders of deleted logs. */
  readonly #deletion: SlicedWork
  #metadataLog: PartitionLog | null = null
  #loaded = false
  /** The logs were opened with damage that nobody has acted on yet. */
  #keepsEvidence = false
  /** Deleted logs that may still have lines in the checkpoints. */
  readonly #deleted: string[] = []

  /**
   * Locks the directories and checks their owner. Throws KafkaError if the broker cannot start with
   * them.
   */
  static async open(options: LogManagerOptions): Promise<LogManager> {
    return new LogManager(options)
  }

  private constructor(options: LogManagerOptions) {
    const { disk, clock, random, logger, nodeId, clusterId = null } = options
    this.#options = options
    this.settings = options.settings
    this.#folders = new PartitionFolders({ disk, random, logger })
    this.#deletion = new SlicedWork({
      clock,
      onFailure(cause) {
        throw cause
      },
    })
    const files = new OpenFiles(disk, options.openFilesMax)
    const host = { disk, clock, random, logger, files }
    const { metadataDirectory, directories } = options
    const paths = [...new Set([...directories, ...(metadataDirectory ? [metadataDirectory] : [])])]
    this.#directories = paths.map(
      (path) => new LogDirectory(path, host, (directory, cause) => this.#offline(directory, cause)),
    )
    this.#metadataDirectory =
      this.#directories.find(({ path }) => path === metadataDirectory) ?? this.#directories[0]!
    this.#metadataDirectory.space.keepsReserve = options.keepsReserve ?? false
    try {
      const metadata = this.#metadataDirectory
      this.clusterId = openDirectories(this.#directories, { clusterId, nodeId, random, metadata })
      this.#ensureUsable()
    } catch (error) {
      for (const directory of this.#directories) directory.release()
      throw error
    }
    this.#maintenance = new Maintenance({
      clock,
      random,
      logger,
      cleanerLogger: options.cleanerLogger ?? logger,
      settings: () => this.settings,
      directories: this.#directories,
      metadataLog: () => this.#metadataLog,
    })
    this.futures = new FutureLogs({
      disk,
      logger,
      directories: this.#directories,
      folders: this.#folders,
      checkpoint: (directory) => this.#maintenance.checkpointAll(directory),
    })
  }

  /**
   * The broker epoch at the last stop, if that was clean in every directory; otherwise null
   * (KIP-966).
   */
  get previousBrokerEpoch(): bigint | null {
    const epochs = this.#online.map(({ stoppedAtEpoch }) => stoppedAtEpoch)
    return epochs.every((each) => each !== null && each === epochs[0]) ? (epochs[0] ?? null) : null
  }

  /** The log directory that has `__cluster_metadata-0`. */
  get metadataPath(): string {
    return this.#metadataDirectory.path
  }

  /**
   * Opens `__cluster_metadata-0`, or creates it. Throws DamagedMetadata rather than cut anything
   * below `flushedTo`.
   */
  metadataLog(flushedTo = 0n): PartitionLog {
    this.#metadataLog ??= openMetadataLog({
      folders: this.#folders,
      directory: this.#metadataDirectory,
      settings: this.settings,
      flushedTo,
    })
    return this.#metadataLog
  }

  /** Keeps `__cluster_metadata-0` as `-stray`, so that a new one is created. Returns its path. */
  putMetadataAside(): string | null {
    const directory = this.#metadataDirectory
    const { disk } = this.#options
    const folder = `${metadataTopic}-0`
    this.#metadataLog?.close()
    this.#metadataLog = null
    if (disk.stat(`${directory.path}/${folder}`) === null) return null
    const path = this.#folders.renameTo(directory, folder, 'stray')
    disk.syncDirectory(directory.path)
    return path
  }

  /** Call this if the broker refuses to start before it has changed anything. */
  restoreCleanMarks(): void {
    for (const directory of this.#online) {
      if (directory.stoppedAtEpoch !== null) directory.markClean(directory.stoppedAtEpoch)
    }
  }

  /**
   * Opens all other partitions. After an unclean stop it recovers them first. Lets the event loop
   * continue in between. Deletes no records before `startMaintenance`.
   */
  async load(options: LoadOptions): Promise<void> {
    if (this.#loaded) return
    this.#loaded = true
    await takeInSlices(this.#openAll(options), { clock: this.#options.clock, sliceMs })
    this.#keepsEvidence =
      [...this.all()].some(({ damage }) => damage.missing.length > 0) ||
      this.#lacksCheckpointedLog()
    for (const directory of this.#online) {
      directory.limitCleanedUpTo()
      // All logs of a clean stop are flushed. A copy of the directory may have older recovery
      // points. After a crash, damage from before the copy would then take the records after it as
      // well.
      if (directory.stoppedAtEpoch !== null) this.#maintenance.checkpointRecoveryPoints(directory)
    }
    this.#ensureUsable()
  }

  #lacksCheckpointedLog(): boolean {
    const isOpen = (name: string) => this.#online.some(({ logs }) => logs.has(name))
    return this.#online.some(({ checkpoints }) =>
      [...checkpoints.highWatermark].some(([name, offset]) => offset > 0n && !isOpen(name)),
    )
  }

  /** The log as a clean stop left it, until `dropEvidence`. */
  findLastStop(logName: string): ClosedLog | null {
    return this.#online.flatMap(({ closedLogs }) => closedLogs?.find(logName) ?? [])[0] ?? null
  }

  /** What the last run's files say about a log of this topic that wasn't found. */
  findMissingLog(logName: string, topicId: string): MissingRecords | null {
    for (const { closedLogs, checkpoints } of this.#online) {
      const lastStop = closedLogs?.find(logName) ?? null
      if (lastStop !== null && lastStop.topicId !== topicId) continue
      const start = BigInt(lastStop?.logStartOffset ?? checkpoints.logStart.get(logName) ?? 0n)
      const missing = findMissingEnd(start, {
        lastStop,
        recoveryPoint: checkpoints.recoveryPoint.get(logName) ?? null,
        highWatermark: checkpoints.highWatermark.get(logName) ?? null,
      })
      if (missing !== null) return missing
    }
    return null
  }

  /** The path of a log of this topic that an earlier run set aside as `-stray`, or null. */
  findStray(topicId: string, partition: number): string | null {
    this.#strays ??= new StrayFolders(this.#options.disk, this.#online)
    return this.#strays.find(topicId, partition)
  }

  /**
   * Call this once the damage of all logs is on record. Until then, a stop doesn't count as clean
   * and keeps the checkpoints, so that the next start finds the damage again.
   */
  dropEvidence(): void {
    for (const directory of this.#online) {
      directory.closedLogs = null
      if (this.#keepsEvidence) this.#maintenance.checkpointAll(directory)
      for (const { name, store } of directory.logs.values()) {
        if (store.segments.count > 1) directory.context.recordStart(name)
      }
    }
    this.#keepsEvidence = false
  }

  /**
   * Starts retention, compaction and the expiry of producer ids. Call this when all dynamic
   * configurations are known: those of the properties file may keep less.
   */
  startMaintenance(hooks: RetentionHooks = {}): void {
    this.#maintenance.start(hooks)
  }

  *#openAll({ config }: LoadOptions): Generator<void> {
    const find = (topic: string, partition: number) => this.get(topic, partition)
    const findFuture = (topic: string, partition: number) => this.futures.get(topic, partition)
    for (const directory of this.#online) {
      for (const open of this.#folders.all(directory, { config, find, findFuture })) {
        attempt(directory, open)
        if (!directory.online) break
        yield
      }
    }
  }

  /**
   * With a topic id, a log of an older topic with the same name does not count. It is put aside as
   * `-stray`.
   */
  get(topic: string, partition: number, topicId?: string): PartitionLog | undefined {
    if (topic === metadataTopic) return this.metadataLog()
    for (const directory of this.#directories) {
      const log = directory.online ? directory.logs.get(`${topic}-${partition}`) : undefined
      if (log === undefined) continue
      if (topicId === undefined || log.topicId === topicId) return log
      if (log.topicId === '' && log.logEndOffset === 0n) {
        log.setTopicId(topicId)
        return log
      }
      // A log without an id may belong to an older topic too.
      this.putAside(topic, partition)
      return undefined
    }
    return undefined
  }

  /**
   * Creates a partition in the requested directory, or in the one with the fewest partitions that
   * accepts new ones. Throws KAFKA_STORAGE_ERROR if the disk fails.
   */
  create(topic: string, partition: number, topicId: string, config: LogConfig): PartitionLog {
    // The folder of an older topic may still have this name.
    this.#deletion.ensure(`${topic}-${partition}`)
    const wanted = this.futures.takePreferred(topic, partition)
    const possible = this.#online.filter((each) => this.#takesPartitions(each))
    const open = possible.filter(({ path }) => !this.#isCordoned(path))
    const places = (open.length > 0 ? open : possible).sort((a, b) => a.logs.size - b.logs.size)
    const fewest = (places.length > 1 && places.find(hasRoomForPartition)) || places[0]
    const directory = possible.find(({ path }) => path === wanted) ?? fewest
    if (directory === undefined) throw this.#allOffline()
    let other: string | undefined
    try {
      other = directory.findOtherSpelling(`${topic}-${partition}`)
    } catch (error) {
      throw directory.handleDiskError(error)
    }
    if (other !== undefined) this.#deletion.ensure(other)
    return this.#folders.create(directory, { topic, partition, topicId }, config)
  }

  /** False if the disks of all log directories are too full for a new partition. */
  hasRoomForPartition(): boolean {
    const possible = this.#online.filter((each) => this.#takesPartitions(each))
    // Without any, `create` says why.
    return possible.length === 0 || possible.some(hasRoomForPartition)
  }

  /** Empties the trash and gives up the reserve. Returns true if there's more room at once. */
  freeSpace(): boolean {
    return this.#online.map(({ space }) => space.free()).includes(true)
  }

  /** Whether some log directory can't tell `Orders` from `orders`. */
  ignoresCase(): boolean {
    return this.#online.some(({ ignoresCase }) => ignoresCase)
  }

  /**
   * Makes the log what it was at a checkpoint. Returns a new log in the same directory if records
   * were also deleted or compacted since.
   */
  restore(log: PartitionLog, saved: SavedLog): PartitionLog {
    const { topic, partition, topicId, config, directory } = log
    this.futures.cancel(topic, partition)
    if (hasOnlyGrown(log, saved)) {
      log.rollBackTo(saved.logEndOffset)
      return log
    }
    this.delete(topic, partition, { delayMs: 0 })
    this.futures.prefer(topic, partition, dirname(directory))
    const restored = this.create(topic, partition, topicId, config)
    fillLog(restored, saved)
    return restored
  }

  /**
   * Call this before many logs are created or restored. Checkpoints that are known under their
   * names belong to older logs. `create` removes them too, but would write the files once for each
   * log.
   */
  removeFromCheckpoints(logNames: readonly string[]): void {
    for (const directory of this.#online) directory.removeFromCheckpoints(logNames)
  }

  /**
   * Closes the log and removes it after a delay, by default `file.delete.delay.ms`. Its future log
   * is removed too.
   */
  delete(topic: string, partition: number, { delayMs }: { delayMs?: number } = {}): void {
    this.futures.cancel(topic, partition)
    const name = `${topic}-${partition}`
    const directory = this.#directories.find(({ logs }) => logs.has(name))
    const log = directory?.logs.get(name)
    if (directory === undefined || log === undefined) return
    directory.logs.delete(name)
    log.close()
    if (log.highWatermark > 0n || log.recoveryPoint > 0n) this.#forgetSoon(name)
    this.#deletion.add(name, () => {
      if (!directory.online) return
      attempt(directory, () => {
        this.#folders.discard(directory, name, delayMs ?? log.config.fileDeleteDelayMs)
      })
    })
  }

  /**
   * After a crash, the lines of a deleted log would make a new topic with its name look like a
   * loss. All logs that are deleted together share one write.
   */
  #forgetSoon(logName: string): void {
    if (this.#deleted.push(logName) > 1) return
    queueMicrotask(() => {
      try {
        this.removeFromCheckpoints(this.#deleted.splice(0))
      } catch (error) {
        // The disk is full, or the directory has gone offline.
        if (!(error instanceof KafkaError)) throw error
      }
    })
  }

  /**
   * Closes the log and keeps its folder as `-stray`, for a partition that the metadata does not
   * assign to this broker. Returns the folder's new path.
   */
  putAside(topic: string, partition: number): string | null {
    const name = `${topic}-${partition}`
    const directory = this.#directories.find(({ logs }) => logs.has(name))
    const log = directory?.logs.get(name)
    if (directory === undefined || log === undefined) return null
    directory.logs.delete(name)
    log.close()
    return directory.online ? this.#folders.putAside(directory, name, log.topicId === '') : null
  }

  *all(): Iterable<PartitionLog> {
    for (const { logs } of this.#directories) yield* logs.values()
  }

  /**
   * Whether a replica in this directory, according to the metadata, may return: its directory may
   * be one that is offline now.
   */
  mayComeBack(directoryId: string | undefined): boolean {
    const isNew = directoryId === undefined || directoryId === zeroUuid
    const isOnline = this.#online.some(({ id }) => id === directoryId)
    return !isNew && !isOnline && this.#online.length < this.#directories.length
  }

  /** Null if the log is in none of the directories any more. */
  directoryIdOf(log: PartitionLog): string | null {
    const lies = ({ logs, futures }: LogDirectory) => {
      return (logs.get(log.name) ?? futures.get(log.name)) === log
    }
    return this.#directories.find(lies)?.id ?? null
  }

  /**
   * The directories of `log.dirs` in their order, then that of `metadata.log.dir` if it is a
   * different one.
   */
  directories(): DirectoryView[] {
    const { disk } = this.#options
    return this.#directories.map((directory) => {
      const { path, id, online, logs, futures } = directory
      return {
        path,
        id,
        online,
        cordoned: this.#isCordoned(path),
        takesPartitions: this.#takesPartitions(directory),
        ...(online ? measureDisk(disk, path) : { totalBytes: -1n, usableBytes: -1n }),
        logs: [...logs.values()],
        futures: [...futures.values()],
      }
    })
  }

  #takesPartitions({ path }: LogDirectory): boolean {
    return this.#options.directories.includes(path)
  }

  /** Like `directories`, without reading disks and logs. */
  directoryPlaces(): Pick<DirectoryView, 'path' | 'id' | 'online' | 'cordoned'>[] {
    return this.#directories.map(({ path, id, online }) => {
      return { path, id, online, cordoned: this.#isCordoned(path) }
    })
  }

  /** Whether the directory accepts no new replicas (KIP-1066). */
  #isCordoned(path: string): boolean {
    const cordoned = this.settings.get('cordoned.log.dirs')
    return cordoned.some((entry) => entry === '*' || resolve(entry) === path)
  }

  /**
   * Calls the listener when a directory fails. This broker then loses its partitions. After the
   * last directory has failed, the broker must stop.
   */
  onDirectoryOffline(listener: (directoryId: string, cause: KafkaError) => void): void {
    this.#listeners.push(listener)
  }

  /** Applies retention now. Later this happens every `log.retention.check.interval.ms`. */
  applyRetention(): void {
    this.#maintenance.applyRetention(this.#options.clock.now())
  }

  /** Flushes everything and writes the checkpoints and the mark of a clean stop. */
  async close(stop: Stop): Promise<void> {
    await this.#maintenance.close()
    this.#deletion.finish()
    await Promise.all(this.#online.map((directory) => this.#closeDirectory(directory, stop)))
    for (const directory of this.#directories) directory.release()
  }

  get #online(): LogDirectory[] {
    return this.#directories.filter(({ online }) => online)
  }

  async #closeDirectory(directory: LogDirectory, { brokerEpoch, isUnused }: Stop): Promise<void> {
    const logs = [...directory.held()]
    if (directory === this.#metadataDirectory && this.#metadataLog !== null) {
      logs.push(this.#metadataLog)
    }
    await directory.trash.close()
    // A log that fails to close takes the directory offline, which then gets no mark.
    await Promise.allSettled(logs.map((log) => log.closeCleanly()))
    if (isUnused && directory.stoppedAtEpoch !== null) {
      return directory.markClean(directory.stoppedAtEpoch)
    }
    // If the partitions were never opened, their checkpoints must stay as they are.
    if (
      !this.#loaded ||
      this.#keepsEvidence ||
      logs.some(({ recoveryPoint, logEndOffset }) => recoveryPoint < logEndOffset)
    ) {
      return
    }
    this.#maintenance.checkpointAll(directory, startAtStop)
    directory.writeClosedLogs(brokerEpoch)
    directory.markClean(brokerEpoch)
  }

  #offline(directory: LogDirectory, cause: KafkaError): void {
    for (const listener of this.#listeners) listener(directory.id, cause)
  }

  #ensureUsable(): void {
    if (!this.#metadataDirectory.online) {
      throw this.#metadataDirectory.context.offline() ?? this.#allOffline()
    }
    if (this.#online.length === 0) throw this.#allOffline()
  }

  #allOffline(): KafkaError {
    return new KafkaError('KAFKA_STORAGE_ERROR', 'all log directories have failed')
  }
}
