/**
 * The files of a checkpoint. They are outside of the log directories, because Apache Kafka and
 * earlier releases refuse folders there that are not partitions.
 *
 *   <folder>/checkpoint.v0    metadata, groups, and the offsets of the logs
 *   <folder>/<topic>-<n>      the record batches of a partition
 *   <folder>.new/             the next checkpoint, until all brokers have theirs
 *
 * Nothing is flushed: after a power cut, sizes and checksums show whether a file is complete.
 */
import type { Disk } from '../../host/disk.ts'
import { isRestorable, type SavedLog } from '../../log/saved-log.ts'
import { savedMetadata } from '../../protocol/apis/prepare-rollback.ts'
import { savedGroups, savedShareGroups } from '../../protocol/apis/save-checkpoint.ts'
import { decodeFrom, encodeInto } from '../../protocol/codec.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { Reader } from '../../protocol/reader.ts'
import { int32, int64, message, string, structs, type ValueOf } from '../../protocol/schema.ts'
import { Writer } from '../../protocol/writer.ts'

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

export class CheckpointFolder {
  readonly #disk: Disk
  readonly #path: string
  #latest: Checkpoint | null | undefined
  #next: Checkpoint | null = null
  #whole: Checkpoint | null = null
  /** The change time of each file when its checksums were last found to be right. */
  readonly #verified = new WeakMap<CheckpointLog, number>()

  constructor(disk: Disk, path: string) {
    this.#disk = disk
    this.#path = path
  }

  /** The checkpoint that counts. Null if there is none, or if it cannot be read. */
  get latest(): Checkpoint | null {
    if (this.#latest === undefined) this.#latest = this.#read()
    return this.#latest
  }

  get #nextPath(): string {
    return `${this.#path}.new`
  }

  /**
   * Saves the next checkpoint, and keeps the latest one. `batchesOf` returns the records of a
   * partition. If this throws, nothing is left of the next checkpoint.
   */
  save(next: NewCheckpoint, batchesOf: BatchesOf): void {
    this.#next = null
    try {
      this.#disk.removeTree(this.#nextPath)
      this.#next = this.#write(next, batchesOf)
    } catch (error) {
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
    this.#writeIndex(this.#nextPath, { ...next, logs })
    return { ...next, logs }
  }

  /** Replaces the latest checkpoint by the one that was saved at this time. */
  useNext(takenAt: bigint): void {
    if (this.#next?.takenAt !== takenAt) {
      throw new KafkaError('INVALID_REQUEST', 'this broker has not saved the checkpoint')
    }
    this.#disk.removeTree(this.#path)
    this.#disk.rename(this.#nextPath, this.#path)
    this.#latest = this.#next
    this.#next = null
  }

  delete(): void {
    this.#disk.removeTree(this.#path)
    this.#latest = null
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
    this.#writeIndex(this.#path, this.#latest)
  }

  /** Describes the first unusable file, or returns null. Only those that are `isNeeded` are read. */
  findDamage(checkpoint: Checkpoint, isNeeded: (log: CheckpointLog) => boolean): string | null {
    this.#whole = null
    for (const log of checkpoint.logs) {
      const path = `${this.#path}/${logFile(log)}`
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

  #writeIndex(path: string, latest: Checkpoint): void {
    const writer = new Writer()
    encodeInto(writer, checkpoint, version, latest)
    this.#disk.writeFile(`${path}/${indexFile}`, writer.toBuffer())
  }

  #read(): Checkpoint | null {
    const path = `${this.#path}/${indexFile}`
    if (this.#disk.stat(path) === null) return null
    try {
      return decodeFrom(new Reader(this.#disk.readFile(path)), checkpoint, version) as Checkpoint
    } catch {
      return null
    }
  }
}
