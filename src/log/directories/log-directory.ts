/**
 * One of `log.dirs`: its owner, its partitions and its checkpoints. If its disk fails, only this
 * directory goes offline, until the broker restarts (KIP-112).
 */
import { dirname } from 'node:path'
import { AssertionFailure } from '../../base/assert.ts'
import { smaller } from '../../base/bigint.ts'
import { uuidFrom } from '../../base/uuid.ts'
import type { DirectoryLock } from '../../host/directory-lock.ts'
import { DirectorySyncError, type Disk } from '../../host/disk.ts'
import { isDiskFull } from '../../host/full-disk.ts'
import { nameUnknownError } from '../../host/system-errors.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { isInternalTopic } from '../../protocol/names.ts'
import type { LogContext } from '../context.ts'
import { FlushRounds } from '../flushing/flush-rounds.ts'
import type { PartitionLog } from '../partition-log.ts'
import { DamagedRecords } from '../segments/damage.ts'
import { AbortedChecksums } from './aborted-checksums.ts'
import { CheckpointFiles } from './checkpoint-files.ts'
import {
  type Checkpoint,
  type CheckpointEntry,
  type CheckpointName,
  readCheckpoint,
  withoutCheckpoint,
} from './checkpoints.ts'
import { ClosedLogs, writeClosedLogs } from './closed-logs.ts'
import {
  formatCleanShutdown,
  formatMetaProperties,
  type MetaProperties,
  readCleanShutdown,
  readMetaProperties,
} from './directory-files.ts'
import { adviceOn } from './disk-error-advice.ts'
import { DiskSpace, type SpaceUse } from './disk-space.ts'
import { checkpointFiles, cleanShutdownFile, metadataTopic, metaPropertiesFile } from './names.ts'
import { Trash } from './trash.ts'

export type DirectoryHost = Omit<
  LogContext,
  | 'rounds'
  | 'offline'
  | 'handleDiskError'
  | 'claimSpace'
  | 'damaged'
  | 'removeLater'
  | 'lowerCheckpoints'
  | 'removeFromCheckpoints'
  | 'lowerCleanedUpTo'
  | 'recordStart'
  | 'removeStart'
>

export class LogDirectory {
  readonly path: string
  readonly context: LogContext
  readonly logs = new Map<string, PartitionLog>()
  /** Future logs: copies that will replace a log in another directory. */
  readonly futures = new Map<string, PartitionLog>()
  readonly trash: Trash
  readonly space: DiskSpace
  readonly abortedChecksums: AbortedChecksums
  /** The broker epoch at the last clean stop. Null after a crash, and in a new directory. */
  stoppedAtEpoch: bigint | null = null
  /** Null once the logs are compared with the metadata, or if nothing is known of the last stop. */
  closedLogs: ClosedLogs | null = null
  /** The checkpoints as they were at the start. */
  checkpoints: { [name in CheckpointName]: Checkpoint } = noCheckpoints()
  #ignoresCase: boolean | undefined
  #isStartDue = false
  #startWrites: Promise<void> | null = null
  #identity: MetaProperties | null = null
  #lock: DirectoryLock | null = null
  #failure: KafkaError | null = null
  readonly #onOffline: (directory: LogDirectory, cause: KafkaError) => void
  readonly #damages = new Set<string>()
  readonly #files: CheckpointFiles

  constructor(
    path: string,
    host: DirectoryHost,
    onOffline: (directory: LogDirectory, cause: KafkaError) => void,
  ) {
    this.path = path
    this.#onOffline = onOffline
    this.trash = new Trash(host, () => this.space.isLow)
    this.space = new DiskSpace(host, path, this.trash)
    this.abortedChecksums = new AbortedChecksums(host.disk, path)
    const rounds = new FlushRounds()
    this.#files = new CheckpointFiles({ disk: host.disk, rounds }, path)
    this.context = {
      ...host,
      rounds,
      offline: () => this.#failure,
      handleDiskError: (error, options) => this.handleDiskError(error, options),
      claimSpace: (topic, bytes, use) => this.#claimSpace(topic, bytes, use),
      damaged: (damage) => this.#reportDamage(damage),
      removeLater: (paths, delayMs) => this.trash.removeLater(paths, delayMs),
      lowerCheckpoints: (logName, offset) => this.#lowerCheckpoints(logName, offset),
      removeFromCheckpoints: (logName) => this.removeFromCheckpoints([logName]),
      lowerCleanedUpTo: (logName, offset) => this.#lowerCleanedUpTo(logName, offset),
      recordStart: (logName) => this.#recordStart(logName),
      removeStart: (logName) => this.#removeStart(logName),
    }
  }

  get id(): string {
    return this.#identity?.directoryId ?? ''
  }

  get identity(): MetaProperties | null {
    return this.#identity
  }

  /** True by default on Windows and macOS. Requires `meta.properties`, which `claim` writes. */
  get ignoresCase(): boolean {
    const probe = `${this.path}/${metaPropertiesFile.toUpperCase()}`
    try {
      this.#ignoresCase ??= this.context.disk.stat(probe) !== null
    } catch {
      // The controller asks too. The next write finds the failure and takes the directory offline.
      return false
    }
    return this.#ignoresCase
  }

  /** An existing name that this file system can't tell apart from the given one. */
  findOtherSpelling(name: string): string | undefined {
    const { disk } = this.context
    if (!this.ignoresCase || disk.stat(`${this.path}/${name}`) === null) return undefined
    const lowerCase = name.toLowerCase()
    return disk
      .names(this.path)
      .find((other) => other !== name && other.toLowerCase() === lowerCase)
  }

  /** All logs in this directory. No partition is both current and future here. */
  *held(): Iterable<PartitionLog> {
    yield* this.logs.values()
    yield* this.futures.values()
  }

  get online(): boolean {
    return this.#failure === null
  }

  /** Whether a full disk has kept `log-start-offset-checkpoint` from following retention. */
  get hasOutdatedStarts(): boolean {
    return this.#files.hasOutdatedStarts
  }

  /** Creates the folder if necessary, locks it and reads `meta.properties`. */
  open(): void {
    const { disk } = this.context
    createFlushed(disk, this.path)
    if (disk.stat(this.path)?.isDirectory === false) throw notAFolder(this.path)
    this.#lock = disk.lock(this.path, (error) => this.handleDiskError(error, { final: true }))
    this.#identity = readMetaProperties(disk, this.path)
  }

  /** Writes the ids of the cluster and the node into a new directory. */
  claim({ clusterId, nodeId }: { clusterId: string; nodeId: number }): void {
    if (this.#identity === null || this.#identity.directoryId === '') {
      const { disk, clock, random } = this.context
      this.#identity = { clusterId, nodeId, directoryId: uuidFrom(random) }
      const text = formatMetaProperties(this.#identity, new Date(clock.now()))
      disk.replaceFile(`${this.path}/${metaPropertiesFile}`, Buffer.from(text))
    }
    this.#lock?.pin?.(metaPropertiesFile)
  }

  /**
   * Reads the checkpoints and what a clean stop has left. Removes the mark of that stop, because
   * the directory is in use from now on.
   */
  readStopState(): void {
    const { disk } = this.context
    this.stoppedAtEpoch = readCleanShutdown(disk, this.path)
    for (const name of Object.keys(checkpointFiles) as CheckpointName[]) {
      this.checkpoints[name] = this.#readCheckpoint(name)
      this.#files.remember(name, this.checkpoints[name])
    }
    this.abortedChecksums.read()
    if (this.stoppedAtEpoch !== null) {
      this.closedLogs = ClosedLogs.read(disk, this.path, this.stoppedAtEpoch)
      disk.remove(`${this.path}/${cleanShutdownFile}`)
      disk.syncDirectory(this.path)
    }
    // It only comes back with a backup that is copied over the directory file by file.
    this.#lock?.forbid?.(cleanShutdownFile)
  }

  /** Replaces the file if its content has changed. */
  writeCheckpoint(name: CheckpointName, offsetOf: (log: PartitionLog) => bigint | null): void {
    if (!this.online) return
    try {
      this.#replaceCheckpoint(name, offsetOf)
    } catch (error) {
      this.context.handleDiskError(error)
    }
  }

  /**
   * Call this before segments below the log start offsets are removed. If the disk is too full to
   * record the offsets, it marks the checkpoint as outdated, so that the removal is no loss.
   */
  recordStartsForRemoval(): void {
    if (!this.online) return
    try {
      this.#replaceCheckpoint('logStart', startToWrite)
    } catch (error) {
      this.handleDiskError(error)
      try {
        if (this.online) this.#files.markStartsOutdated()
      } catch (error) {
        this.handleDiskError(error)
      }
    }
  }

  /** Like `writeCheckpoint`, but the broker does not wait for the disk. */
  async writeCheckpointLater(
    name: CheckpointName,
    offsetOf: (log: PartitionLog) => bigint | null,
  ): Promise<void> {
    if (!this.online) return
    try {
      await this.#files.writeLater(name, this.#checkpointEntries(offsetOf))
    } catch (error) {
      this.context.handleDiskError(error)
    }
  }

  #replaceCheckpoint(name: CheckpointName, offsetOf: (log: PartitionLog) => bigint | null): void {
    if (name === 'recoveryPoint') this.abortedChecksums.write(this.logs.values())
    const entries = this.#checkpointEntries(offsetOf)
    if (name === 'logStart') this.#files.writeStarts(entries)
    else this.#files.write(name, entries)
  }

  #checkpointEntries(offsetOf: (log: PartitionLog) => bigint | null): CheckpointEntry[] {
    const entries: CheckpointEntry[] = []
    for (const log of this.held()) {
      const offset = offsetOf(log)
      if (offset !== null) entries.push({ topic: log.topic, partition: log.partition, offset })
    }
    return entries
  }

  /**
   * Call this before a partition is created. Checkpoints and damage known under its name belong to
   * an older topic.
   */
  forget(logName: string): void {
    for (const checkpoint of Object.values(this.checkpoints)) checkpoint.delete(logName)
    this.#files.forget([logName])
    for (const each of this.#damages) {
      if (each.startsWith(`${this.path}/${logName}/`)) this.#damages.delete(each)
    }
  }

  /**
   * Removes the lines of logs that are about to be replaced from the checkpoints. `forget` then
   * need not write the files for each of them. A log that is open keeps its start: deleted records
   * could otherwise be back after a crash.
   */
  removeFromCheckpoints(logNames: readonly string[]): void {
    try {
      this.#files.forget(logNames, (each) => this.logs.has(each) || this.futures.has(each))
    } catch (error) {
      throw this.context.handleDiskError(error)
    }
  }

  #lowerCheckpoints(logName: string, offset: bigint): void {
    const log = this.logs.get(logName) ?? this.futures.get(logName)
    if (log === undefined) return
    try {
      this.#replaceCheckpoint('recoveryPoint', (each) =>
        each === log ? smaller(offset, log.recoveryPoint) : each.recoveryPoint,
      )
      // The next start would take a high watermark beyond the end of the log for a loss.
      if (offset < log.highWatermark) {
        this.#replaceCheckpoint('highWatermark', (each) =>
          each === log ? offset : each.highWatermark,
        )
      }
      if (offset < log.logStartOffset) {
        this.#replaceCheckpoint('logStart', (each) => (each === log ? null : startToWrite(each)))
      }
    } catch (error) {
      throw this.context.handleDiskError(error)
    }
  }

  #recordStart(logName: string): void {
    if (!this.logs.has(logName) || this.#files.hasStart(logName)) return
    this.#isStartDue = true
    this.#startWrites ??= this.#writeStarts()
  }

  /** One write at a time, which all logs that have rolled meanwhile share. */
  async #writeStarts(): Promise<void> {
    do {
      this.#isStartDue = false
      await this.writeCheckpointLater('logStart', startToWrite)
    } while (this.#isStartDue)
    this.#startWrites = null
  }

  #removeStart(logName: string): void {
    try {
      this.#files.removeStart(logName)
    } catch (error) {
      throw this.context.handleDiskError(error)
    }
  }

  /** Records that the log is compacted up to the offset. */
  setCleanedUpTo(logName: string, offset: bigint): void {
    this.checkpoints.cleaner.set(logName, offset)
    this.writeCleanedUpTo()
  }

  writeCleanedUpTo(): void {
    this.writeCheckpoint('cleaner', (log) => this.#cleanedUpTo(log))
  }

  /**
   * Call this after the logs are open. A log may have lost its end in a crash, after it was
   * compacted up to there.
   */
  limitCleanedUpTo(): void {
    const { cleaner } = this.checkpoints
    const shorter = [...this.logs.values()].filter(({ name, logEndOffset }) => {
      return (cleaner.get(name) ?? 0n) > logEndOffset
    })
    for (const { name, logEndOffset } of shorter) cleaner.set(name, logEndOffset)
    if (shorter.length > 0) this.writeCleanedUpTo()
  }

  #lowerCleanedUpTo(logName: string, offset: bigint): void {
    const known = this.checkpoints.cleaner.get(logName)
    if (known === undefined || known <= offset) return
    this.checkpoints.cleaner.set(logName, offset)
    try {
      this.#replaceCheckpoint('cleaner', (log) => this.#cleanedUpTo(log))
    } catch (error) {
      throw this.context.handleDiskError(error)
    }
  }

  #cleanedUpTo({ name }: PartitionLog): bigint | null {
    return this.checkpoints.cleaner.get(name) ?? null
  }

  /** Call this after all logs were closed, and before `markClean`. */
  writeClosedLogs(brokerEpoch: bigint): void {
    if (!this.online) return
    const known = [...this.logs.values()].filter(({ topicId, directory }) => {
      return topicId !== '' && !this.trash.foldersWithRest.has(directory)
    })
    try {
      writeClosedLogs(this.context.disk, this.path, brokerEpoch, known)
      // That has read the indexes that an earlier release left without a checksum.
      this.abortedChecksums.write(this.logs.values())
    } catch (error) {
      // Without the file the next start only takes longer.
      this.context.handleDiskError(error)
    }
  }

  markClean(brokerEpoch: bigint): void {
    this.#isStartDue = false
    if (!this.online) return
    try {
      const text = formatCleanShutdown(brokerEpoch)
      this.#lock?.verify?.()
      this.#lock?.forbid?.(null)
      this.context.disk.replaceFile(`${this.path}/${cleanShutdownFile}`, Buffer.from(text))
    } catch (error) {
      this.context.handleDiskError(error)
    }
  }

  release(): void {
    this.#isStartDue = false
    this.#lock?.release()
    this.#lock = null
  }

  #claimSpace(topic: string, bytes: number, use: SpaceUse): void {
    if (topic === metadataTopic) return
    if (this.space.admits(bytes, isInternalTopic(topic) ? 'state' : use)) return
    if (this.space.quotaError !== null) throw this.handleDiskError(this.space.quotaError)
    const error = new Error('ENOSPC: the rest is reserved for metadata')
    throw this.handleDiskError(Object.assign(error, { code: 'ENOSPC' }))
  }

  handleDiskError(error: unknown, { final }: { final: boolean } = { final: false }): KafkaError {
    if (error instanceof DamagedRecords) this.#reportDamage(error)
    if (error instanceof KafkaError) return error
    if (!(error instanceof Error) || error instanceof AssertionFailure) throw error
    const { code } = error as NodeJS.ErrnoException
    if (code === undefined) throw error
    const full = isDiskFull(error)
    const advice = adviceOn(code)
    const reason = nameUnknownError(error.message, error)
    const failure = new KafkaError(
      'KAFKA_STORAGE_ERROR',
      full
        ? `the disk of ${this.path} is full (${reason}): free some space, or set a retention limit`
        : `the log directory ${this.path} failed (${reason})${advice === null ? '' : `: ${advice}`}`,
      { cause: error },
    )
    if (full && !final && !(error instanceof DirectorySyncError)) return failure
    this.#goOffline(failure)
    return failure
  }

  /** Logs each damage only once, because clients retry. */
  #reportDamage({ message }: DamagedRecords): void {
    if (this.#damages.has(message)) return
    this.#damages.add(message)
    this.context.logger.error(
      { directory: this.path },
      `${message}: consumers that reach these records get CORRUPT_MESSAGE. Stop the broker and restore the file from a backup, or move the consumers past these records`,
    )
  }

  #goOffline(cause: KafkaError): void {
    if (this.#failure !== null) return
    this.#failure = cause
    this.context.logger.error(
      { directory: this.path, error: cause },
      `${cause.message}: the log directory is offline until the broker restarts`,
    )
    for (const log of this.held()) log.close()
    this.#onOffline(this, cause)
  }

  /**
   * An unreadable checkpoint is ignored, as in Kafka. Recovery then starts at the first record, and
   * logs start at their first segment.
   */
  #readCheckpoint(name: CheckpointName): Checkpoint {
    try {
      return readCheckpoint(this.context.disk, this.path, name)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.context.logger.warn(
        { directory: this.path },
        `${error.message}: the file will be ignored and rewritten. ${withoutCheckpoint[name]}`,
      )
      return new Map()
    }
  }
}

/**
 * The log start to write to the checkpoint at a clean stop. Null if the first segment starts there,
 * and its name is flushed: then no line is needed.
 */
export function startAtStop({ store, logStartOffset }: PartitionLog): bigint | null {
  const told = store.folderSafe && logStartOffset === store.segments.first.baseOffset
  return told || logStartOffset === 0n ? null : logStartOffset
}

/** After a crash, only a line shows that the first of several segments is missing. */
export const startToWrite = (log: PartitionLog): bigint | null =>
  log.store.segments.count > 1 ? log.logStartOffset : startAtStop(log)

const notAFolder = (path: string) =>
  Object.assign(new Error(`ENOTDIR: it is a file, '${path}'`), { code: 'ENOTDIR' })

/**
 * Creates a folder and its parents, and flushes each name. Otherwise a power cut could remove the
 * whole directory with its flushed files.
 */
function createFlushed(disk: Disk, path: string): void {
  if (disk.stat(path) !== null) return
  const parent = dirname(path)
  createFlushed(disk, parent)
  disk.makeDirectory(path)
  disk.syncDirectory(parent)
}

function noCheckpoints(): { [name in CheckpointName]: Checkpoint } {
  return {
    recoveryPoint: new Map(),
    highWatermark: new Map(),
    logStart: new Map(),
    cleaner: new Map(),
  }
}
