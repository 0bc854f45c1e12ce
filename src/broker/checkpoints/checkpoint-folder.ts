/**
 * The files of a checkpoint. They are outside of the log directories, because Apache Kafka and
 * earlier releases refuse folders there that are not partitions.
 *
 *   <folder>/checkpoint.v0    metadata, groups, and the offsets of the logs
 *   <folder>/<topic>-<n>      the record batches of a partition
 *   <folder>.new/             the next checkpoint, until all brokers have theirs
 *   <folder>.old/             the previous checkpoint, until the new one's name is flushed
 *
 * Invariant: a checkpoint is only removed once its successor is flushed. Sizes and checksums show
 * whether a file has been damaged since.
 */

import { dirname } from 'node:path'
import { orNull } from '../../base/or-null.ts'
import type { Disk } from '../../host/disk.ts'
import { parseFolder } from '../../log/directories/names.ts'
import { syncsAtOnce } from '../../log/flushing/flush-rounds.ts'
import { isRestorable, type SavedLog } from '../../log/saved-log.ts'
import { savedMetadata } from '../../protocol/apis/prepare-rollback.ts'
import { savedGroups, savedShareGroups } from '../../protocol/apis/save-checkpoint.ts'
import { magicAt } from '../../protocol/batch/layout.ts'
import { decode, encode } from '../../protocol/codec.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { int32, int64, message, string, structs, type ValueOf } from '../../protocol/schema.ts'

const checkpoint = message({
  name: 'Checkpoint',
  versions: [0, 0],
  flexible: 0,
  fields: {
    takenAt: int64,
    metadata: savedMetadata,
    groups: savedGroups,
    /** The replicas of this broker. */
    logs: structs({
      topic: string,
      partition: int32,
      logStartOffset: int64,
      logEndOffset: int64,
      sizeBytes: int64,
      /** That of the last record. */
      leaderEpoch: int32,
    }),
    shareGroups: savedShareGroups,
  },
})

export type Checkpoint = ValueOf<typeof checkpoint>
export type CheckpointLog = Checkpoint['logs'][number]

type NewLog = Omit<CheckpointLog, 'sizeBytes'>
type NewCheckpoint = Omit<Checkpoint, 'logs'> & { readonly logs: readonly NewLog[] }
type BatchesOf = (log: NewLog) => Iterable<Uint8Array>

const version = 0
const indexFile = 'checkpoint.v0'
const logFile = ({ topic, partition }: Pick<CheckpointLog, 'topic' | 'partition'>): string =>
  `${topic}-${partition}`
/** A checkpoint has records and passwords, as the data directories do. */
const ownerOnly = 0o700

/** An interrupted save or removal leaves the files of partitions without their index. */
function isForeign(disk: Disk, path: string): boolean {
  try {
    const stat = disk.stat(path)
    if (!stat?.isDirectory) return stat !== null
    const entries = disk.list(path)
    if (entries.some(({ name }) => name === indexFile)) return false
    return entries.some(
      ({ name, isDirectory }) =>
        isDirectory || parseFolder(name) === null || !mayHoldBatches(disk, `${path}/${name}`),
    )
  } catch {
    // What can't be read can't be proved to be a checkpoint.
    return true
  }
}

/** Names such as `epoch-3` are common. Bytes that a power failure has lost read as zeros. */
function mayHoldBatches(disk: Disk, path: string): boolean {
  const start = new Uint8Array(magicAt + 1)
  const file = disk.open(path, 'read')
  try {
    file.read(start, 0)
  } finally {
    file.close()
  }
  // A batch begins with its base offset, which is far below 2^48.
  return start[0] === 0 && start[1] === 0 && start[magicAt]! <= 2
}

export class CheckpointFolder {
  readonly #disk: Disk
  readonly #usualPath: string
  #latest: Checkpoint | null | undefined
  #next: Checkpoint | null = null
  /** Counts the calls of `save`. A later one takes over the folder of the next checkpoint. */
  #saves = 0
  #whole: Checkpoint | null = null
  /** The change time of each file when its checksums were last found to be right. */
  readonly #verified = new WeakMap<CheckpointLog, number>()

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#usualPath = path
  }

  /** The checkpoint that counts. Null if there is none, or if it cannot be read. */
  get latest(): Checkpoint | null {
    if (this.#latest === undefined) this.#latest = this.#read()
    return this.#latest
  }

  /** A crash in `useNext` can leave the latest checkpoint under its other name. */
  get #path(): string {
    const has = (path: string) => this.#disk.stat(path) !== null
    return has(this.#usualPath) || !has(this.#oldPath) ? this.#usualPath : this.#oldPath
  }

  get #nextPath(): string {
    return `${this.#usualPath}.new`
  }

  get #oldPath(): string {
    return `${this.#usualPath}.old`
  }

  get #paths(): string[] {
    return [this.#nextPath, this.#oldPath, this.#usualPath]
  }

  /**
   * Saves and flushes the next checkpoint, and keeps the latest one. `batchesOf` returns the records
   * of a partition. If this throws, nothing is left of the next checkpoint.
   */
  async save(next: NewCheckpoint, batchesOf: BatchesOf): Promise<void> {
    const foreign = this.#paths.find((path) => isForeign(this.#disk, path))
    if (foreign !== undefined) {
      const text = `the checkpoint cannot be saved, because ${foreign} isn't one of Jackdaw's; move it away`
      throw new KafkaError('KAFKA_STORAGE_ERROR', text)
    }
    const save = ++this.#saves
    this.#next = null
    try {
      this.#disk.removeTree(this.#nextPath)
      const written = this.#write(next, batchesOf)
      await this.#flushNext(written)
      if (save === this.#saves) this.#next = written
    } catch (error) {
      // `useNext` refuses a checkpoint that a later one has replaced.
      if (save !== this.#saves) return
      this.#disk.removeTree(this.#nextPath)
      const { code, message } = error as NodeJS.ErrnoException
      if (error instanceof KafkaError || code === undefined) throw error
      const text = `the checkpoint cannot be saved: ${message}`
      throw new KafkaError('KAFKA_STORAGE_ERROR', text, { cause: error })
    }
  }

  #write(next: NewCheckpoint, batchesOf: BatchesOf): Checkpoint {
    const disk = this.#disk
    disk.makeDirectory(this.#nextPath, ownerOnly)
    const logs = next.logs.map((log) => {
      const file = disk.open(`${this.#nextPath}/${logFile(log)}`, 'create')
      let size = 0
      try {
        for (const bytes of batchesOf(log)) {
          file.write(bytes, size)
          size += bytes.length
        }
      } finally {
        file.close()
      }
      return { ...log, sizeBytes: BigInt(size) }
    })
    disk.writeFile(`${this.#nextPath}/${indexFile}`, encode(checkpoint, version, { ...next, logs }))
    return { ...next, logs }
  }

  async #flushNext({ logs }: Checkpoint): Promise<void> {
    const disk = this.#disk
    const names = [indexFile, ...logs.filter(({ sizeBytes }) => sizeBytes > 0n).map(logFile)]
    const flush = async (name: string) => {
      const file = disk.open(`${this.#nextPath}/${name}`, 'write')
      await file.sync().finally(() => file.close())
    }
    while (names.length > 0) await Promise.all(names.splice(0, syncsAtOnce).map(flush))
    await disk.syncDirectoryLater(this.#nextPath)
    // The first checkpoint also creates the directory that has the folders of all brokers.
    await disk.syncDirectoryLater(dirname(dirname(this.#nextPath)))
  }

  /** Replaces the latest checkpoint by the one that was saved at this time. */
  useNext(takenAt: bigint): void {
    if (this.#next?.takenAt !== takenAt) {
      throw new KafkaError('INVALID_REQUEST', 'this broker has not saved the checkpoint')
    }
    const disk = this.#disk
    if (disk.stat(this.#usualPath) !== null) {
      disk.removeTree(this.#oldPath)
      disk.rename(this.#usualPath, this.#oldPath)
    }
    disk.rename(this.#nextPath, this.#usualPath)
    this.#latest = this.#next
    this.#next = null
    disk.syncDirectory(dirname(this.#usualPath))
    disk.removeTree(this.#oldPath)
  }

  delete(): void {
    for (const path of this.#paths) if (!isForeign(this.#disk, path)) this.#disk.removeTree(path)
    this.#latest = null
    this.#next = null
  }

  /** Removes what was saved at this time and is not used. */
  discardNext(takenAt: bigint): void {
    if (this.#next?.takenAt !== takenAt) return
    this.#next = null
    this.#disk.removeTree(this.#nextPath)
  }

  /** Changes the metadata of the checkpoint. */
  changeMetadata(metadata: Checkpoint['metadata']): void {
    this.#latest = { ...this.latest!, metadata }
    this.#disk.replaceFile(`${this.#path}/${indexFile}`, encode(checkpoint, version, this.#latest))
  }

  /** Describes the first unusable file, or returns null. Only those that are `isNeeded` are read. */
  findDamage(checkpoint: Checkpoint, isNeeded: (log: CheckpointLog) => boolean): string | null {
    this.#whole = null
    const folder = this.#path
    for (const log of checkpoint.logs) {
      const path = `${folder}/${logFile(log)}`
      const stat = this.#disk.stat(path)
      if (stat === null) return `${path} is missing`
      if (stat.size !== Number(log.sizeBytes)) return `${path} has the wrong size`
      if (this.#verified.get(log) === stat.changedMs || !isNeeded(log)) continue
      if (!isRestorable(this.log(log))) return `${path} is damaged`
      this.#verified.set(log, stat.changedMs)
    }
    this.#whole = checkpoint
    return null
  }

  /** Whether the checkpoint passed the last `findDamage`. */
  isWhole(checkpoint: Checkpoint): boolean {
    return this.#whole === checkpoint
  }

  log(log: CheckpointLog): SavedLog {
    const batches = () => this.#disk.readFile(`${this.#path}/${logFile(log)}`)
    return { ...log, sizeBytes: Number(log.sizeBytes), batches }
  }

  #read(): Checkpoint | null {
    const path = `${this.#path}/${indexFile}`
    if (this.#disk.stat(path) === null) return null
    return orNull(() => decode(checkpoint, version, this.#disk.readFile(path)) as Checkpoint)
  }
}
