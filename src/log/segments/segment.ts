/**
 * A segment: one `.log` file with its indexes. A sealed segment is opened and read only when it is
 * needed.
 *
 * Offsets in the indexes are numbers relative to the base offset.
 *
 * Invariant: The first `size` bytes of the file are whole batches.
 */

import { isIntact } from '../../protocol/batch/integrity.ts'
import { baseOffsetOf } from '../../protocol/batch/layout.ts'
import * as names from '../directories/names.ts'
import { type AppendedBatch, lastOffsetOf, leaderEpochOf, maxTimestampOf } from './batch-fields.ts'
import { type BatchPosition, BatchScan } from './batch-scan.ts'
import { checkEnd, wrongChecksum } from './damage.ts'
import { OffsetIndex, offsetEntrySize } from './offset-index.ts'
import type { OpenFiles, PooledFile } from './open-files.ts'
import { ReadHints } from './read-hints.ts'
import { TimeIndex, timeEntrySize } from './time-index.ts'
import { TransactionIndex } from './transaction-index.ts'

export interface SegmentOptions {
  readonly files: OpenFiles
  readonly directory: string
  readonly baseOffset: bigint
  /** Ignore and overwrite existing files. */
  readonly fresh: boolean
  readonly createdMs: number
  /** The end of the file names: `.cleaned` while the cleaner writes the segment. */
  readonly suffix?: string
}

export const relativeOffsetMax = 0x7fffffff
const scanChunkBytes = 8192

export class Segment {
  readonly baseOffset: bigint
  readonly createdMs: number
  readonly log: PooledFile
  readonly offsetIndex: OffsetIndex
  readonly timeIndex: TimeIndex
  readonly transactionIndex: TransactionIndex
  bytesSinceIndexEntry = 0
  /** Written to since it was opened or sealed. A clean stop has to complete the indexes then. */
  changed: boolean
  readonly #files: OpenFiles
  #size: number
  #maxTimestamp: bigint | null
  #offsetOfMax = 0
  #firstTimestamp: bigint | null = null
  /** Null until a read needs it: most segments are never read. */
  #hints: ReadHints | null = null

  constructor({ files, directory, baseOffset, fresh, createdMs, suffix = '' }: SegmentOptions) {
    const path = `${directory}/${names.offsetName(baseOffset)}`
    this.baseOffset = baseOffset
    this.createdMs = createdMs
    this.#files = files
    this.log = files.file(path + names.logSuffix + suffix)
    this.offsetIndex = new OffsetIndex(files, path + names.offsetIndexSuffix + suffix, { fresh })
    this.timeIndex = new TimeIndex(files, path + names.timeIndexSuffix + suffix, { fresh })
    this.transactionIndex = new TransactionIndex(
      files,
      path + names.transactionIndexSuffix + suffix,
      { fresh },
    )
    this.changed = fresh
    this.#size = fresh ? 0 : -1
    this.#maxTimestamp = fresh ? -1n : null
    if (fresh) this.log.truncate(0)
  }

  get size(): number {
    if (this.#size < 0) this.#size = this.log.size()
    return this.#size
  }

  /** The largest timestamp; −1 if no record has one. After a start it comes from the time index. */
  get maxTimestamp(): bigint {
    if (this.#maxTimestamp === null) this.#loadMaxTimestamp()
    return this.#maxTimestamp!
  }

  /** The largest timestamp in ms. If no record has one, the time of the last write. */
  largestTimestamp(): number {
    const { maxTimestamp } = this
    return maxTimestamp >= 0n ? Number(maxTimestamp) : this.modifiedMs()
  }

  modifiedMs(): number {
    return this.#files.disk.stat(this.log.path)?.modifiedMs ?? this.createdMs
  }

  /**
   * The largest timestamp of the first batch, from which `segment.ms` counts. −1 if there is none.
   */
  firstTimestamp(): bigint {
    if (this.#firstTimestamp === null && this.size > 0) {
      const scan = this.scan({ start: 0 })
      this.#firstTimestamp = scan.next() ? maxTimestampOf(scan.bytes, scan.at) : -1n
    }
    return this.#firstTimestamp ?? -1n
  }

  indexIsFull(indexBytes: number): boolean {
    return (
      this.offsetIndex.count >= Math.floor(indexBytes / offsetEntrySize) ||
      this.timeIndex.count >= Math.floor(indexBytes / timeEntrySize) - 1
    )
  }

  /**
   * Appends whole batches and returns their position. If this throws, a part of them may be in the
   * file: call `cutTail`.
   */
  append(bytes: Uint8Array): number {
    const position = this.size
    this.changed = true
    this.log.write(bytes, position)
    this.#size = position + bytes.length
    return position
  }

  /** Removes what a failed `append` left in the file. */
  cutTail(): void {
    this.log.truncate(this.size)
  }

  /**
   * Updates the timestamps for a batch that was appended, and adds an entry to the indexes every
   * `index.interval.bytes`.
   */
  updateIndexes(batch: AppendedBatch, indexIntervalBytes: number): void {
    const offset = Number(batch.lastOffset - this.baseOffset)
    if (batch.maxTimestamp > this.maxTimestamp) {
      this.#maxTimestamp = batch.maxTimestamp
      this.#offsetOfMax = offset
    }
    if (batch.position === 0) this.#firstTimestamp = batch.maxTimestamp
    if (this.bytesSinceIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(offset, batch.position)
      this.timeIndex.append(this.maxTimestamp, this.#offsetOfMax)
      this.bytesSinceIndexEntry = 0
    }
    this.bytesSinceIndexEntry += batch.size
  }

  /** The offset after the last batch. */
  readNextOffset(): bigint {
    return this.readEnd().nextOffset
  }

  /**
   * The offset after the last batch, and what is wrong with that batch or the bytes after it, if
   * anything. `lastEpoch` is that batch's leader epoch, or −1.
   */
  readEnd(): { nextOffset: bigint; lastEpoch: number; fault: string | null } {
    let nextOffset = this.baseOffset
    if (this.size === 0) return { nextOffset, lastEpoch: -1, fault: null }
    const scan = this.#scanFromLastEntry()
    while (scan.next()) nextOffset = lastOffsetOf(scan.bytes, scan.at) + 1n
    if (scan.fault !== null) return { nextOffset, lastEpoch: -1, fault: scan.fault }
    scan.load()
    const fault = isIntact(scan.bytes, scan.at) ? null : wrongChecksum
    return { nextOffset, lastEpoch: leaderEpochOf(scan.bytes, scan.at), fault }
  }

  /** Throws if one of the files is a folder. */
  checkFiles(): void {
    for (const file of this.#allFiles()) file.size()
  }

  /**
   * Throws if one of the files is read-only, so that a start finds out and not the first append.
   * The `.log` file stays open because it is needed next.
   */
  openToWrite(): void {
    for (const file of this.#allFiles()) {
      if (file !== this.log && this.#files.disk.stat(file.path) === null) continue
      file.openToWrite()
      if (file !== this.log) file.close()
    }
  }

  /**
   * The first batch that contains the offset or follows it; null if there is none. Throws
   * DamagedRecords.
   */
  find(offset: bigint): BatchPosition | null {
    const scan = this.scanTowards(offset)
    while (scan.next()) if (lastOffsetOf(scan.bytes, scan.at) >= offset) return scan
    checkEnd(this, scan)
    return null
  }

  /** A scan that starts at or before the batch with this offset. */
  scanTowards(offset: bigint): BatchScan {
    const relative = Number(offset - this.baseOffset)
    if (relative <= 0) return this.scan({ start: 0 })
    const hinted = this.#hints?.positionOf(relative) ?? -1
    if (hinted >= 0) return this.scan({ start: hinted })
    const start = this.offsetIndex.lookup(relative)
    if (start === 0) return this.scan({ start })
    // An index has no checksum, and a damaged entry must not make a reader skip records.
    const scan = this.scan({ start })
    const isRight =
      start > 0 && start < this.size && scan.next() && baseOffsetOf(scan.bytes, scan.at) <= offset
    return isRight ? scan.rewind() : this.scan({ start: 0 })
  }

  /**
   * A read ended just before this offset, which is at this position. The next read will start
   * there.
   */
  hint(offset: bigint, position: number): void {
    this.#hints ??= new ReadHints()
    this.#hints.add(Number(offset - this.baseOffset), position)
  }

  scan({ start, whole = false }: { start: number; whole?: boolean }): BatchScan {
    const chunk = whole ? {} : { chunkBytes: scanChunkBytes }
    return new BatchScan(this.log, { start, end: this.size, whole, ...chunk })
  }

  /** Removes everything from the offset on. Returns the number of bytes removed. */
  truncateTo(offset: bigint): number {
    this.changed = true
    const found = this.find(offset)
    const position = found?.position ?? this.size
    const cut = this.size - position
    if (cut > 0) this.log.truncate(position)
    this.#size = position
    const relative = Number(offset - this.baseOffset)
    this.offsetIndex.truncateTo(relative)
    this.timeIndex.truncateTo(relative)
    this.transactionIndex.truncateTo(offset)
    this.bytesSinceIndexEntry = 0
    this.#hints = null
    if (position === 0) this.#firstTimestamp = null
    this.#loadMaxTimestamp()
    this.#findLaterTimestamps()
    return cut
  }

  /** Cuts the file to this size. For recovery, which then builds the indexes again. */
  resize(size: number): void {
    if (size !== this.size) this.log.truncate(size)
    this.#size = size
  }

  /** Empties the indexes. The caller fills them again through `updateIndexes`. */
  resetIndexes(): void {
    this.changed = true
    this.offsetIndex.entries.reset()
    this.timeIndex.entries.reset()
    this.#maxTimestamp = -1n
    this.#offsetOfMax = 0
    this.#firstTimestamp = null
    this.bytesSinceIndexEntry = 0
  }

  /** Adds the last entry of the time index. */
  completeIndexes(): void {
    if (this.size > 0) this.timeIndex.append(this.maxTimestamp, this.#offsetOfMax)
  }

  /** Completes the indexes and writes them to their files. */
  seal(): void {
    this.completeIndexes()
    this.offsetIndex.entries.seal()
    this.timeIndex.entries.seal()
    this.changed = false
  }

  /** Whether the files of the indexes have changed since the segment was opened. */
  get hasChangedIndexes(): boolean {
    return this.offsetIndex.entries.changed || this.timeIndex.entries.changed
  }

  saveIndexes(): void {
    this.offsetIndex.entries.save()
    this.timeIndex.entries.save()
  }

  /** Flushes the files of the segment that have changed, but not the folder. */
  async sync(): Promise<void> {
    this.saveIndexes()
    await Promise.all(this.#filesToSync().map((file) => file.sync()))
  }

  syncNow(): void {
    this.saveIndexes()
    for (const file of this.#filesToSync()) file.syncNow()
  }

  /** Renames the existing files of the segment to another suffix. */
  changeSuffix(from: string, to: string): void {
    for (const file of this.#allFiles()) {
      if (this.#files.disk.stat(file.path) !== null) file.changeSuffix(from, to)
    }
  }

  paths(): string[] {
    return this.#allFiles().map(({ path }) => path)
  }

  close(): void {
    for (const file of this.#allFiles()) file.close()
  }

  #filesToSync(): PooledFile[] {
    const indexes = [this.offsetIndex.entries, this.timeIndex.entries, this.transactionIndex]
    return [this.log, ...indexes.filter(({ needsSync }) => needsSync).map(({ file }) => file)]
  }

  #allFiles(): PooledFile[] {
    return [
      this.log,
      this.offsetIndex.entries.file,
      this.timeIndex.entries.file,
      this.transactionIndex.file,
    ]
  }

  /**
   * The time index does not cover the batches after the last entry of the offset index. Scan them.
   */
  #findLaterTimestamps(): void {
    const scan = this.#scanFromLastEntry()
    while (scan.next()) {
      const maxTimestamp = maxTimestampOf(scan.bytes, scan.at)
      if (maxTimestamp <= this.maxTimestamp) continue
      this.#maxTimestamp = maxTimestamp
      this.#offsetOfMax = Number(lastOffsetOf(scan.bytes, scan.at) - this.baseOffset)
    }
  }

  #scanFromLastEntry(): BatchScan {
    const { count } = this.offsetIndex
    return this.scan({ start: count === 0 ? 0 : this.offsetIndex.position(count - 1) })
  }

  #loadMaxTimestamp(): void {
    const { count } = this.timeIndex
    this.#maxTimestamp = count === 0 ? -1n : this.timeIndex.timestamp(count - 1)
    this.#offsetOfMax = count === 0 ? 0 : this.timeIndex.offset(count - 1)
  }
}
