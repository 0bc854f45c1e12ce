/** The partition folders of a log directory: opens, creates and renames them. */

import { terminalText } from '../../base/terminal-text.ts'
import type { Disk } from '../../host/disk.ts'
import type { Random } from '../../host/random.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../context.ts'
import type { LogConfig } from '../log-config.ts'
import type { PartitionLog } from '../partition-log.ts'
import { type LoadOptions as Loading, loadPartition } from '../recovery/load.ts'
import { writeTopicId } from './directory-files.ts'
import type { LogDirectory } from './log-directory.ts'
import { type FolderMove, moveFolder } from './move-folder.ts'
import { type FolderState, markedFolder, metadataTopic, parseFolder } from './names.ts'
import { isForeignDirectory } from './partition-proof.ts'

export interface LoadOptions {
  readonly config: (topic: string) => LogConfig
}

interface PlaceOptions extends LoadOptions {
  /** Finds a partition that is already open, in any directory. */
  readonly find: (topic: string, partition: number) => PartitionLog | undefined
  readonly findFuture: (topic: string, partition: number) => PartitionLog | undefined
}

type Known = Omit<Loading, 'context' | 'folder' | 'topic' | 'partition' | 'topicId'>

export class PartitionFolders {
  readonly #host: { readonly disk: Disk; readonly random: Random; readonly logger: Logger }
  /**
   * Directories with a renamed folder that is not flushed yet. A power cut may bring the old name
   * back.
   */
  readonly #renamed = new Set<LogDirectory>()

  constructor(host: { disk: Disk; random: Random; logger: Logger }) {
    this.#host = host
  }

  /** Yields a function for each partition folder that opens it. */
  *all(directory: LogDirectory, options: PlaceOptions): Generator<() => void> {
    const { disk, logger } = this.#host
    for (const { name, isDirectory } of disk.list(directory.path)) {
      if (!isDirectory || name === 'lost+found') continue
      const path = `${directory.path}/${name}`
      const found = parseFolder(name)
      if (found === null) {
        throw new KafkaError(
          'KAFKA_STORAGE_ERROR',
          `${terminalText(path)} is not a partition directory (TOPIC-NUMBER); move it out of the log directory`,
        )
      }
      const { topic, partition, state } = found
      if (topic === metadataTopic && state === 'live') continue
      if (
        state !== 'stray' &&
        !directory.closedLogs?.find(name) &&
        isForeignDirectory(disk, path)
      ) {
        logger.warn({ path }, "skipped a directory that has none of a partition's files")
      } else if (state === 'delete') {
        directory.trash.removeLater([path], options.config(topic).fileDeleteDelayMs)
      } else if (state === 'future') {
        yield () => this.#openFuture(directory, name, { topic, partition }, options)
      } else if (state !== 'live') {
        logger.warn({ path }, `skipped a directory whose name ends in -${state}`)
      } else {
        yield () => this.#open(directory, name, { topic, partition }, options)
      }
    }
  }

  #open(
    directory: LogDirectory,
    folder: string,
    at: { topic: string; partition: number },
    { config, find }: PlaceOptions,
  ): void {
    const other = find(at.topic, at.partition)
    if (other !== undefined) {
      throw new KafkaError(
        'KAFKA_STORAGE_ERROR',
        `the partition ${folder} exists in two log directories, ${other.directory} and ${directory.path}/${folder}: move one of them away`,
      )
    }
    const log = this.load(directory, folder, at, config(at.topic))
    directory.logs.set(log.name, log)
  }

  /**
   * Opens a future log from before the last stop. If there are two of a partition, the second one
   * is removed.
   */
  #openFuture(
    directory: LogDirectory,
    folder: string,
    at: { topic: string; partition: number },
    { config, findFuture }: PlaceOptions,
  ): void {
    if (findFuture(at.topic, at.partition) !== undefined) {
      this.discard(directory, folder, config(at.topic).fileDeleteDelayMs)
      return
    }
    const log = this.load(directory, folder, at, config(at.topic))
    directory.futures.set(log.name, log)
  }

  /**
   * Renames the folder to `-stray`, and returns its path unless the disk fails. `isWithoutId`: the
   * topic id is lost, so the topic is unknown.
   */
  putAside(directory: LogDirectory, folder: string, isWithoutId = false): string | null {
    let path: string | null = null
    attempt(directory, () => {
      path = this.renameTo(directory, folder, 'stray')
      this.#host.logger.warn(
        { path },
        isWithoutId
          ? 'this partition has no topic ID, and may belong to an earlier topic with the same name'
          : 'the partition is not assigned to this broker',
      )
    })
    return path
  }

  load(
    directory: LogDirectory,
    folder: string,
    { topic, partition, topicId }: { topic: string; partition: number; topicId?: string },
    config: LogConfig,
    flushedTo = 0n,
  ): PartitionLog {
    const { checkpoints, stoppedAtEpoch } = directory
    const name = `${topic}-${partition}`
    const lastStop = directory.closedLogs?.find(folder) ?? null
    const start = lastStop?.logStartOffset
    return loadPartition({
      topic,
      partition,
      topicId,
      context: directory.context,
      folder: `${directory.path}/${folder}`,
      config,
      clean: stoppedAtEpoch !== null,
      recoveryPoint: checkpoints.recoveryPoint.get(name) ?? null,
      logStartOffset:
        start === undefined ? (checkpoints.logStart.get(name) ?? null) : BigInt(start),
      isStartOutdated: directory.hasOutdatedStarts,
      highWatermark: checkpoints.highWatermark.get(name) ?? null,
      cleanedUpTo: checkpoints.cleaner.get(name) ?? null,
      closed: directory.closedLogs?.unchanged(folder) ?? null,
      lastStop,
      abortedChecksums: directory.abortedChecksums.find(name),
      flushedTo,
    })
  }

  /** Opens an existing folder with the given offsets. */
  open(
    { context, path }: LogDirectory,
    folder: string,
    at: { topic: string; partition: number; topicId?: string },
    known: Known,
  ): PartitionLog {
    return loadPartition({ ...at, ...known, context, folder: `${path}/${folder}` })
  }

  /** Creates a partition. Throws KAFKA_STORAGE_ERROR if the disk fails. */
  create(
    directory: LogDirectory,
    at: { topic: string; partition: number; topicId: string },
    config: LogConfig,
    { asFuture = false }: { asFuture?: boolean } = {},
  ): PartitionLog {
    const { disk } = this.#host
    const name = `${at.topic}-${at.partition}`
    const folder = `${directory.path}/${asFuture ? this.#marked(name, 'future') : name}`
    this.syncRenames(directory)
    try {
      // A controller on another machine may have accepted both topics.
      const other = directory.findOtherSpelling(name)
      if (other !== undefined) {
        throw new KafkaError(
          'KAFKA_STORAGE_ERROR',
          `${name} would share its files with ${other}, because ${directory.path} ignores case: delete one of the two topics`,
        )
      }
      directory.forget(name)
      if (!asFuture) this.freeName(directory, name)
      disk.makeDirectory(folder)
      writeTopicId(disk, folder, at.topicId)
      const { context } = directory
      const nothing = {
        recoveryPoint: null,
        logStartOffset: null,
        highWatermark: null,
        cleanedUpTo: null,
      }
      const log = loadPartition({ ...at, ...nothing, context, folder, config, clean: true })
      log.store.parentDirty = true
      if (asFuture) directory.futures.set(name, log)
      else if (at.topic !== metadataTopic) directory.logs.set(name, log)
      return log
    } catch (error) {
      throw directory.handleDiskError(error)
    }
  }

  /** A user's directory must not become part of a partition, with which it would be deleted. */
  freeName(directory: LogDirectory, name: string): void {
    const { disk, logger } = this.#host
    const taken = `${directory.path}/${name}`
    if (!disk.stat(taken)?.isDirectory || !isForeignDirectory(disk, taken)) return
    const path = this.renameTo(directory, name, 'stray')
    logger.warn({ path }, 'renamed a directory whose name a partition needs')
  }

  /** Renames the folder for its new state and returns the new path. */
  renameTo(directory: LogDirectory, folder: string, state: Exclude<FolderState, 'live'>): string {
    return this.#move(directory, { from: folder, to: this.#marked(folder, state) })
  }

  /** Frees the folder's name now, and its files after the delay at the latest. */
  discard(directory: LogDirectory, folder: string, delayMs: number): void {
    const move = { from: folder, to: this.#marked(folder, 'delete'), isDiscarded: true }
    directory.trash.removeLater([this.#move(directory, move)], delayMs)
  }

  #move(directory: LogDirectory, move: FolderMove): string {
    moveFolder(this.#host.disk, directory.path, move)
    this.#renamed.add(directory)
    return `${directory.path}/${move.to}`
  }

  /**
   * Call this before a folder in `here` gets a partition's name. It flushes renames in the other
   * directories. Otherwise a power cut could bring the old folder back, and the partition would be
   * in two directories.
   */
  syncRenames(here: LogDirectory): void {
    for (const directory of this.#renamed) {
      if (directory === here) continue
      this.#renamed.delete(directory)
      if (directory.online) attempt(directory, () => this.#host.disk.syncDirectory(directory.path))
    }
  }

  #marked(folder: string, state: Exclude<FolderState, 'live'>): string {
    const { topic, partition } = parseFolder(folder)!
    const uniqueHex = Buffer.from(this.#host.random.bytes(16)).toString('hex')
    return markedFolder(topic, partition, { state, uniqueHex })
  }
}

/**
 * Runs `work`. An error of the disk takes the directory offline and is not thrown; other errors
 * are.
 */
export function attempt(directory: LogDirectory, work: () => void): void {
  try {
    work()
  } catch (error) {
    if (!directory.online) return
    if (error instanceof KafkaError) throw error
    directory.handleDiskError(error, { final: true })
  }
}
