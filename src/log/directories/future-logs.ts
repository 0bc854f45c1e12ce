/**
 * Future logs: copies that will replace a partition's log when it moves to another log directory
 * (KIP-113).
 *
 *   begin ──▶ the broker copies the records ──▶ replace, or cancel
 *
 * Invariant: After a crash or power cut there is always either the whole original or a complete
 * copy. There are never two folders with the partition's name, because a start refuses them.
 */
import { basename } from 'node:path'
import { assert } from '../../base/assert.ts'
import type { Disk } from '../../host/disk.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../context.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { LogDirectory } from './log-directory.ts'
import { moveFolder } from './move-folder.ts'
import { attempt, type PartitionFolders } from './partition-folders.ts'

export interface FutureLogsOptions {
  readonly disk: Disk
  readonly logger: Logger
  readonly directories: readonly LogDirectory[]
  readonly folders: PartitionFolders
  readonly checkpoint: (directory: LogDirectory) => void
}

interface Place {
  readonly directory: LogDirectory
  readonly log: PartitionLog
}

type Offsets = Pick<PartitionLog, 'logStartOffset' | 'highWatermark' | 'config'>

const preferredMax = 10_000

export class FutureLogs {
  readonly #options: FutureLogsOptions
  /** The log directory that was requested for partitions that this broker does not have yet. */
  readonly #preferred = new Map<string, string>()

  constructor(options: FutureLogsOptions) {
    this.#options = options
  }

  get(topic: string, partition: number): PartitionLog | undefined {
    return this.#find(`${topic}-${partition}`)?.log
  }

  *all(): Iterable<PartitionLog> {
    for (const { futures } of this.#options.directories) yield* futures.values()
  }

  prefer(topic: string, partition: number, path: string): void {
    this.#preferred.set(`${topic}-${partition}`, path)
    if (this.#preferred.size > preferredMax) {
      this.#preferred.delete(this.#preferred.keys().next().value!)
    }
  }

  /** Returns the requested directory and forgets the request. */
  takePreferred(topic: string, partition: number): string | undefined {
    const name = `${topic}-${partition}`
    const path = this.#preferred.get(name)
    this.#preferred.delete(name)
    return path
  }

  /** Creates an empty future log. Throws KAFKA_STORAGE_ERROR if the disk fails. */
  begin({ topic, partition, topicId, config }: PartitionLog, path: string): PartitionLog {
    const { directories, folders, checkpoint } = this.#options
    const directory = directories.find((each) => each.path === path)
    assert(directory?.online === true, 'only a directory that works gets a copy')
    const at = { topic, partition, topicId }
    const future = folders.create(directory, at, config, { asFuture: true })
    // Update the checkpoints, so that lines of an earlier log with this name do not count for the
    // new one.
    checkpoint(directory)
    return future
  }

  /** Closes the future log and removes it after `file.delete.delay.ms`. */
  cancel(topic: string, partition: number): void {
    const found = this.#takeOut(`${topic}-${partition}`)
    if (found === undefined) return
    const { directory, log } = found
    attempt(directory, () => {
      this.#options.folders.discard(
        directory,
        basename(log.directory),
        log.config.fileDeleteDelayMs,
      )
    })
  }

  /** Closes the future log and keeps its folder as `-stray`. */
  putAside(topic: string, partition: number): void {
    const found = this.#takeOut(`${topic}-${partition}`)
    if (found === undefined) return
    this.#options.folders.putAside(found.directory, basename(found.log.directory))
  }

  /**
   * Replaces the current log by its complete copy. Returns the partition's new log.
   *
   * Throws KAFKA_STORAGE_ERROR if a directory fails. The partition then stays where it was.
   */
  replace(current: PartitionLog): PartitionLog {
    const { name, topic, partition } = current
    const { directory: target, log: future } = this.#find(name)!
    const source = this.#options.directories.find(({ logs }) => logs.get(name) === current)
    assert(source !== undefined && future.logEndOffset === current.logEndOffset, 'it is complete')
    closeFlushed(target, future)
    const { cleaner } = source.checkpoints
    const cleanedUpTo = cleaner.get(name)
    const aside = this.#setAside(source, current)
    let log: PartitionLog
    try {
      log = this.#promote({ directory: target, log: future }, current, cleanedUpTo ?? null)
    } catch (error) {
      target.handleDiskError(error, { final: true })
      return this.#restore(source, current, { aside, cleanedUpTo: cleanedUpTo ?? null })
    }
    for (const { epoch, startOffset } of current.epochs.all()) log.epochs.assign(epoch, startOffset)
    cleaner.delete(name)
    target.checkpoints.cleaner.delete(name)
    if (cleanedUpTo !== undefined) target.checkpoints.cleaner.set(name, cleanedUpTo)
    for (const directory of [target, source]) this.#checkpoint(directory)
    source.trash.removeLater([aside], current.config.fileDeleteDelayMs)
    const [from, to] = [source.path, target.path]
    this.#options.logger.info({ topic, partition, from, to }, 'moved to another log directory')
    return log
  }

  /**
   * Called at the start if a partition has a future log but no current one. Either the broker
   * stopped during `replace`, or the current log's directory failed after the controller had
   * learned of the copy (KAFKA-16082). Returns undefined if neither is certain.
   */
  recover(at: {
    topic: string
    partition: number
    topicId: string
    /** The directory of the replica according to the metadata. */
    directoryId: string | undefined
  }): PartitionLog | undefined {
    const { directories, logger } = this.#options
    const found = this.#find(`${at.topic}-${at.partition}`)
    if (found === undefined) return undefined
    const { directory, log: future } = found
    if (future.topicId !== at.topicId) {
      this.putAside(at.topic, at.partition)
      return undefined
    }
    const isKnown = directory.id === at.directoryId || directories.every(({ online }) => online)
    if (!isKnown) return undefined
    this.#options.folders.syncRenames(directory)
    closeFlushed(directory, future)
    const cleanedUpTo = directory.checkpoints.cleaner.get(future.name) ?? null
    try {
      const log = this.#promote(found, future, cleanedUpTo)
      logger.warn({ path: log.directory }, 'the log was missing, so its future replica replaced it')
      return log
    } catch (error) {
      throw directory.handleDiskError(error, { final: true })
    }
  }

  #find(name: string): Place | undefined {
    for (const directory of this.#options.directories) {
      const log = directory.online ? directory.futures.get(name) : undefined
      if (log !== undefined) return { directory, log }
    }
    return undefined
  }

  #takeOut(name: string): Place | undefined {
    const found = this.#find(name)
    found?.directory.futures.delete(name)
    found?.log.close()
    return found
  }

  /**
   * Renames the current log's folder and returns the new path. The rename is flushed before another
   * folder gets the name.
   */
  #setAside(source: LogDirectory, log: PartitionLog): string {
    const { disk, folders } = this.#options
    log.close()
    try {
      const path = folders.renameTo(source, log.name, 'delete')
      disk.syncDirectory(source.path)
      source.logs.delete(log.name)
      return path
    } catch (error) {
      throw source.handleDiskError(error, { final: true })
    }
  }

  #promote({ directory, log: future }: Place, like: Offsets, cleanedUpTo: bigint | null) {
    const { disk, folders } = this.#options
    const { name, topic, partition, topicId } = future
    folders.freeName(directory, name)
    moveFolder(disk, directory.path, { from: basename(future.directory), to: name })
    disk.syncDirectory(directory.path)
    directory.futures.delete(name)
    const { config, highWatermark, logStartOffset } = like
    const known = { config, highWatermark, logStartOffset, cleanedUpTo, recoveryPoint: null }
    const at = { topic, partition, topicId }
    const log = folders.open(directory, name, at, { ...known, clean: true })
    directory.logs.set(name, log)
    return log
  }

  /** Opens the current log again, because the other directory failed. */
  #restore(
    source: LogDirectory,
    log: PartitionLog,
    { aside, cleanedUpTo }: { aside: string; cleanedUpTo: bigint | null },
  ): PartitionLog {
    const { disk, folders } = this.#options
    const { name, topic, partition, topicId, config, highWatermark, logStartOffset } = log
    try {
      moveFolder(disk, source.path, { from: basename(aside), to: name })
      disk.syncDirectory(source.path)
      const known = { config, highWatermark, logStartOffset, cleanedUpTo }
      const { recoveryPoint } = log
      const at = { topic, partition, topicId }
      const again = folders.open(source, name, at, { ...known, recoveryPoint, clean: false })
      source.logs.set(name, again)
      return again
    } catch (error) {
      throw source.handleDiskError(error, { final: true })
    }
  }

  #checkpoint(directory: LogDirectory): void {
    this.#options.checkpoint(directory)
    directory.writeCleanedUpTo()
  }
}

/** Flushes and closes the log as a clean stop does, so that it can be opened without recovery. */
function closeFlushed(directory: LogDirectory, log: PartitionLog): void {
  try {
    log.writeIndexesAndSnapshot()
    // Flush the names too: an earlier broker process may have been killed before it did.
    log.store.folderDirty = true
    log.store.parentDirty = true
    log.flushNow()
  } catch (error) {
    throw error instanceof KafkaError ? error : directory.handleDiskError(error, { final: true })
  }
  log.close()
}
