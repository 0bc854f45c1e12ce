/**
 * The start offset of each leader epoch (KIP-101, KIP-279). A follower compares them with its
 * leader's to find the offset where their logs diverge. Epochs and offsets both ascend.
 *
 *   leader-epoch-checkpoint:  "0" LF, number of entries LF, then a line "epoch startOffset" each
 */
import type { Disk } from '../host/disk.ts'
import { baseOffsetOf } from '../protocol/batch/layout.ts'
import { KafkaError } from '../protocol/errors.ts'
import { lastOffsetOf, leaderEpochOf } from './segments/batch-fields.ts'

export interface EpochStart {
  readonly epoch: number
  readonly startOffset: bigint
}

const undefinedEpoch = -1
const undefinedOffset = -1n

/**
 * The file is written when the partition is flushed, not when an epoch starts. Otherwise a broker
 * that becomes the leader of a thousand partitions would wait for two thousand syncs. Nothing is
 * lost: recovery reads the records that were not flushed, and each batch has its epoch.
 */
export class LeaderEpochs {
  /** The entries have changed since the file was written. */
  #changed = false
  /** During and after recovery: a crash may have come before the file was flushed. */
  #mayBeUnflushed = false
  readonly #disk: Disk
  readonly #path: string
  #entries: EpochStart[]
  /** The entries in the file. */
  #savedEntries: readonly EpochStart[]
  #writes = 0
  /** The content that `prepare` has written for the next `save`. */
  #prepared: string | null = null
  /** During recovery: entries of the file that no batch has confirmed yet. */
  #unconfirmed: EpochStart[] = []
  /** During recovery: the offset after the last batch that was read. */
  #confirmedTo = 0n

  constructor(disk: Disk, path: string, entries: readonly EpochStart[] = []) {
    this.#disk = disk
    this.#path = path
    this.#entries = [...entries]
    this.#savedEntries = entries
  }

  /** Null if the file is malformed. */
  static open(disk: Disk, path: string): LeaderEpochs | null {
    const text = Buffer.from(disk.readFile(path)).toString()
    try {
      return new LeaderEpochs(disk, path, parseEpochs(text, path))
    } catch (error) {
      if (error instanceof KafkaError) return null
      throw error
    }
  }

  /** Replaces the entries if they differ below the offset. Returns whether they did. */
  restore(entries: readonly EpochStart[], logEndOffset: bigint): boolean {
    const wanted = startingBefore(logEndOffset, entries)
    this.truncateFromStart(wanted[0]?.startOffset ?? logEndOffset)
    const own = startingBefore(logEndOffset, this.#entries)
    if (formatEpochs(own) === formatEpochs(wanted)) return false
    this.#entries = wanted
    this.saveNow()
    return true
  }

  /**
   * Whether the file has to be written. A start ignores epochs that begin at the end of the log,
   * because they have no records. So the file stays as it is when a leader appended nothing.
   */
  isDirty(logEndOffset: bigint): boolean {
    if (!this.#changed || this.#mayBeUnflushed) return this.#changed
    const saved = startingBefore(logEndOffset, this.#savedEntries)
    const current = startingBefore(logEndOffset, this.#entries)
    return (
      saved.length !== current.length ||
      saved.some(({ epoch, startOffset }, index) => {
        return epoch !== current[index]!.epoch || startOffset !== current[index]!.startOffset
      })
    )
  }

  all(): readonly EpochStart[] {
    return this.#entries
  }

  /** The latest epoch; −1 if there is none. */
  get latest(): number {
    return this.#entries.at(-1)?.epoch ?? undefinedEpoch
  }

  /** Adds an epoch. Earlier entries that contradict it are removed. */
  assign(epoch: number, startOffset: bigint): void {
    const last = this.#entries.at(-1)
    if (last !== undefined && last.epoch === epoch && startOffset >= last.startOffset) return
    while (this.#entries.length > 0) {
      const { epoch: known, startOffset: start } = this.#entries.at(-1)!
      if (known < epoch && start < startOffset) break
      this.#entries.pop()
    }
    this.#entries.push({ epoch, startOffset })
    this.#changed = true
  }

  /**
   * Call this for each batch that is appended. It adds the batch's epoch if it is new.
   *
   * It also removes newer epochs, in which this broker led and wrote nothing. They would otherwise
   * claim the batches of the next leader.
   */
  addBatch(batches: Uint8Array, at: number): void {
    const epoch = leaderEpochOf(batches, at)
    if (epoch === this.latest || epoch < 0) return
    // The epoch may have started before this batch, if compaction removed the leader's first
    // records.
    while (epoch < this.latest) this.#entries.pop()
    this.#changed = true
    if (epoch > this.latest) this.assign(epoch, baseOffsetOf(batches, at))
  }

  /**
   * Starts a recovery from the offset on; `confirm` then gets each batch.
   *
   * Recovery needs both batches and file. The batches do not tell where an epoch started if
   * compaction removed its first records. The file may have epochs that were truncated before the
   * crash.
   */
  startRecovery(offset: bigint): void {
    this.#unconfirmed = this.#entries.filter(({ startOffset }) => startOffset >= offset)
    this.#confirmedTo = offset
    this.truncateFromEnd(offset)
    this.#mayBeUnflushed = true
  }

  /**
   * Call this for each batch during recovery. An entry of the file is right if its start is between
   * two batches and its epoch fits between theirs.
   */
  confirm(batches: Uint8Array, at: number): void {
    const epoch = leaderEpochOf(batches, at)
    const baseOffset = baseOffsetOf(batches, at)
    while (this.#unconfirmed.length > 0 && this.#unconfirmed[0]!.startOffset <= baseOffset) {
      const known = this.#unconfirmed.shift()!
      if (known.startOffset >= this.#confirmedTo && known.epoch <= epoch) {
        this.assign(known.epoch, known.startOffset)
      }
    }
    this.addBatch(batches, at)
    this.#confirmedTo = lastOffsetOf(batches, at) + 1n
  }

  /**
   * The largest epoch that is not above `requestedEpoch`, and its end offset; −1 and −1 if unknown.
   */
  endOffset(
    requestedEpoch: number,
    logEndOffset: bigint,
  ): { leaderEpoch: number; endOffset: bigint } {
    const unknown = { leaderEpoch: undefinedEpoch, endOffset: undefinedOffset }
    if (requestedEpoch === undefinedEpoch) return unknown
    if (requestedEpoch === this.latest)
      return { leaderEpoch: requestedEpoch, endOffset: logEndOffset }
    const higher = this.#entries.findIndex(({ epoch }) => epoch > requestedEpoch)
    if (higher < 0) return unknown
    // All known epochs are newer, so the older records are deleted. The follower has to start at
    // our log start.
    const leaderEpoch = higher === 0 ? requestedEpoch : this.#entries[higher - 1]!.epoch
    return { leaderEpoch, endOffset: this.#entries[higher]!.startOffset }
  }

  /** The epoch in which the record at the offset was written; −1 if unknown. */
  epochAt(offset: bigint): number {
    let found = undefinedEpoch
    for (const { epoch, startOffset } of this.#entries) {
      if (startOffset > offset) break
      found = epoch
    }
    return found
  }

  /**
   * Removes the epochs from the offset on, for a truncation. The file is written at once: after a
   * crash, recovery of a compacted log could take its old entries for right.
   *
   * If this throws, nothing has changed.
   */
  truncateFromEndNow(endOffset: bigint): void {
    const isSaved = this.#savedEntries.some(({ startOffset }) => startOffset >= endOffset)
    if (isSaved) this.#write(startingBefore(endOffset, this.#entries))
    this.truncateFromEnd(endOffset)
    if (isSaved) this.#changed = false
  }

  truncateFromEnd(endOffset: bigint): void {
    const kept = startingBefore(endOffset, this.#entries)
    if (kept.length === this.#entries.length) return
    this.#entries = kept
    this.#changed = true
  }

  /** For a new log start: removes older epochs. The epoch at the new start then starts there. */
  truncateFromStart(startOffset: bigint): void {
    const first = this.#entries.findLastIndex((each) => each.startOffset <= startOffset)
    if (first < 0 || (first === 0 && this.#entries[0]!.startOffset === startOffset)) return
    const { epoch } = this.#entries[first]!
    this.#entries = [{ epoch, startOffset }, ...this.#entries.slice(first + 1)]
    this.#changed = true
  }

  /** For a log that restarts. The caller syncs the folder. */
  clear(): void {
    this.#writes++
    this.#disk.remove(this.#path)
    this.#savedEntries = []
    this.#entries = []
    this.#changed = false
  }

  /**
   * Writes the new content beside the file, for the next `save`.
   *
   * A file system takes long to create a file while it syncs others. Before many logs are flushed,
   * call this for all of them.
   */
  prepare(logEndOffset: bigint): void {
    const text = formatEpochs(startingBefore(logEndOffset, this.#entries))
    this.#disk.writeFile(this.#temporaryPath, Buffer.from(text))
    this.#prepared = text
  }

  /**
   * Writes the file; the caller syncs the folder. It leaves out an epoch without records, which a
   * start would ignore, and a truncation would have to remove with a blocking write.
   *
   * If `isWanted` returns false at the end, the file is not replaced. The log may have been deleted
   * meanwhile, and its folder's name reused.
   */
  async save(logEndOffset: bigint, isWanted: () => boolean): Promise<void> {
    const entries = startingBefore(logEndOffset, this.#entries)
    this.#changed = entries.length < this.#entries.length
    const write = ++this.#writes
    // A later write has newer entries.
    const isLast = () => write === this.#writes
    try {
      if (this.#prepared !== formatEpochs(entries)) this.prepare(logEndOffset)
      this.#prepared = null
      await this.#syncTemporary()
      if (isWanted() && isLast()) this.#disk.rename(this.#temporaryPath, this.#path)
      if (isLast()) this.#saved(entries)
    } catch (error) {
      this.#changed = true
      throw error
    }
  }

  async #syncTemporary(): Promise<void> {
    const file = this.#disk.open(this.#temporaryPath, 'write')
    try {
      await file.sync()
    } finally {
      file.close()
    }
  }

  get #temporaryPath(): string {
    return `${this.#path}.tmp`
  }

  saveNow(): void {
    this.#write([...this.#entries])
    this.#changed = false
  }

  #write(entries: readonly EpochStart[]): void {
    this.#writes++
    this.#prepared = null
    this.#disk.replaceFile(this.#path, Buffer.from(formatEpochs(entries)))
    this.#saved(entries)
  }

  #saved(entries: readonly EpochStart[]): void {
    this.#savedEntries = entries
    this.#mayBeUnflushed = false
  }
}

function startingBefore(offset: bigint, entries: readonly EpochStart[]): EpochStart[] {
  return entries.filter(({ startOffset }) => startOffset < offset)
}

export function formatEpochs(entries: readonly EpochStart[]): string {
  const lines = entries.map(({ epoch, startOffset }) => `${epoch} ${startOffset}\n`)
  return `0\n${entries.length}\n${lines.join('')}`
}

export function parseEpochs(text: string, path: string): EpochStart[] {
  if (text === '') return []
  const [version, count, ...lines] = text.split('\n')
  const entries = lines.filter((line) => line !== '').map((line) => entryOf(line, path))
  if (version !== '0' || Number(count) !== entries.length) throw malformed(path)
  return entries
}

function entryOf(line: string, path: string): EpochStart {
  const match = /^(\d+) (\d+)$/.exec(line)
  if (match === null) throw malformed(path)
  return { epoch: Number(match[1]), startOffset: BigInt(match[2]!) }
}

function malformed(path: string): KafkaError {
  return new KafkaError(
    'KAFKA_STORAGE_ERROR',
    `${path} is malformed: expected "0", the number of entries, and one "epoch startOffset" line per entry`,
  )
}
