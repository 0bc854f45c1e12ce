/**
 * Flushes a partition and tells how far it is flushed.
 *
 * Callers that arrive during a flush share the next one, so one fdatasync serves all writes that
 * wait for it. `flush-rounds.ts` does the same across the partitions of a directory.
 */

import { dirname } from 'node:path'
import { smaller } from '../../base/bigint.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { formatTopicId } from '../directories/directory-files.ts'
import { partitionMetadataFile } from '../directories/names.ts'
import type { LeaderEpochs } from '../leader-epochs.ts'
import type { PooledFile } from '../segments/open-files.ts'
import type { SegmentStore } from '../segments/segment-store.ts'

export interface FlushingParts {
  readonly store: SegmentStore
  readonly epochs: LeaderEpochs
  readonly recoveryPoint: bigint
}

export class Flushing {
  /** All records below this offset are flushed. Their indexes may not be. */
  flushedTo: bigint
  lastFlushMs: number
  /** How often the log was truncated. */
  truncations = 0
  readonly #store: SegmentStore
  readonly #epochs: LeaderEpochs
  readonly #logEndOffset: () => bigint
  #current: Promise<void> | null = null
  /** Whether the current flush has started. Until then it also covers new appends. */
  #started = false
  #next: Promise<void> | null = null
  #isClosed = false

  constructor({ store, epochs, recoveryPoint }: FlushingParts, logEndOffset: () => bigint) {
    this.#store = store
    this.#epochs = epochs
    this.flushedTo = recoveryPoint
    this.#logEndOffset = logEndOffset
    this.lastFlushMs = store.context.clock.now()
  }

  /**
   * Where recovery has to start. It reads the segment with this offset and all later ones.
   *
   * As long as the indexes of a segment are not flushed, the recovery point therefore stays at or
   * below its last offset, even if all its records are flushed.
   */
  get recoveryPoint(): bigint {
    const { segments, sealed, syncing } = this.#store
    const { active } = segments
    let point = this.flushedTo
    for (const segment of [...sealed, ...syncing, ...(active.changed ? [active] : [])]) {
      if (segment.size === 0) continue
      const end = segments.after(segment)?.baseOffset ?? this.#logEndOffset()
      point = smaller(point, end - 1n)
    }
    return point
  }

  get dirty(): boolean {
    const { folderDirty, sealed } = this.#store
    const logEndOffset = this.#logEndOffset()
    return (
      this.flushedTo < logEndOffset ||
      folderDirty ||
      sealed.size > 0 ||
      this.#epochs.isDirty(logEndOffset)
    )
  }

  /** Creates the file that the next flush needs. Call this before many logs are flushed. */
  prepare(): void {
    const isFree = this.#current === null
    const logEndOffset = this.#logEndOffset()
    if (isFree && this.#epochs.isDirty(logEndOffset)) this.#epochs.prepare(logEndOffset)
  }

  /** Resolves when everything that was appended before this call is flushed. */
  flush(): Promise<void> {
    if (this.#current === null) {
      if (this.#isClosed && this.dirty) return Promise.reject(closed())
      if (!this.dirty) return Promise.resolve()
      return this.#start((run) => this.#store.context.rounds.join(run))
    }
    if (!this.#started) return this.#current
    const again = () => {
      this.#next = null
      return this.flush()
    }
    this.#next ??= this.#current.then(again, again)
    return this.#next
  }

  /**
   * Like `flush`, when nobody waits for the result. It runs beside the rounds and does not delay
   * them.
   */
  flushInBackground(): Promise<void> {
    const { rounds } = this.#store.context
    if (this.#current !== null) return this.flush()
    const isFree = () => this.#current === null && this.dirty
    return rounds.inBackground(() => (isFree() ? this.#start((run) => run()) : this.flush()))
  }

  /** After this call a missing file is not a disk error: the log may have been deleted. */
  close(): void {
    this.#isClosed = true
  }

  flushNow(): void {
    const { context, segments, snapshots } = this.#store
    const target = this.#logEndOffset()
    try {
      if (this.#epochs.isDirty(target)) this.#epochs.saveNow()
      for (const segment of this.#store.sealed) segment.saveIndexes()
    } catch (error) {
      throw context.handleDiskError(error)
    }
    try {
      for (const segment of segments.from(this.flushedTo)) segment.log.syncNow()
      this.#store.takeSealed()
      for (const segment of this.#store.syncing) segment.syncNow()
      snapshots.syncNow()
      if (this.#store.folderDirty) syncFolderNow(this.#store)
    } catch (error) {
      throw context.handleDiskError(error, { final: true })
    }
    this.#setFlushedTo(target)
  }

  truncatedTo(offset: bigint): void {
    this.truncations++
    if (offset < this.flushedTo) this.flushedTo = offset
  }

  #start(schedule: (run: () => Promise<void>) => Promise<void>): Promise<void> {
    const done = () => {
      this.#current = null
    }
    this.#started = false
    const current = schedule(() => {
      this.#started = true
      return this.#run()
    })
    this.#current = current
    current.then(done, done)
    return current
  }

  async #run(): Promise<void> {
    if (this.#isClosed) throw closed()
    const target = this.#logEndOffset()
    const { truncations } = this
    const epochsDirty = this.#epochs.isDirty(target)
    const folderDirty = this.#store.folderDirty || epochsDirty
    this.#ensureOnline()
    const epochs = epochsDirty ? this.#epochs.save(target, () => !this.#isClosed) : undefined
    // Wait for all. A full disk can make the epoch file fail first, which must not hide a failed
    // sync.
    const { parentDirty } = this.#store
    const newFolder = parentDirty ? this.#orGoOffline(syncNewFolder(this.#store)) : undefined
    const done = await Promise.allSettled([this.#sync(), epochs, newFolder])
    const failed = done.find(({ status }) => status === 'rejected')
    if (failed !== undefined) throw this.#failed((failed as PromiseRejectedResult).reason)
    if (this.#isClosed) throw closed()
    if (folderDirty) await this.#orGoOffline(syncFolder(this.#store))
    // A sync that succeeds after another one has failed proves nothing.
    this.#ensureOnline()
    if (truncations === this.truncations) this.#setFlushedTo(target)
  }

  #ensureOnline(): void {
    const offline = this.#store.context.offline()
    if (offline !== null) throw offline
  }

  /**
   * For the active segment only the records are flushed. Recovery rebuilds its indexes after a
   * crash.
   */
  async #sync(): Promise<void> {
    const { segments, snapshots, syncing } = this.#store
    const sealed = this.#store.takeSealed()
    const others = segments.from(this.flushedTo).filter((each) => !sealed.includes(each))
    await this.#orGoOffline(Promise.all([...others.map(({ log }) => log.sync()), snapshots.sync()]))
    // A recovery can seal thousands of segments. Limit the number of open files.
    for (let index = 0; index < sealed.length; index += segmentSyncsMax) {
      // Another topic may have the folder's name by now. A sync would create an empty segment
      // there.
      if (this.#isClosed) throw closed()
      const some = sealed.slice(index, index + segmentSyncsMax).filter((each) => syncing.has(each))
      await this.#orGoOffline(Promise.all(some.map((segment) => segment.sync())))
    }
  }

  /**
   * After a failed sync nobody knows what was written, and a second sync may succeed without
   * writing it. The directory goes offline, even if the disk is only full.
   */
  async #orGoOffline<T>(work: Promise<T>): Promise<T> {
    try {
      return await work
    } catch (error) {
      throw this.#failed(error, { final: true })
    }
  }

  #failed(error: unknown, options?: { final: boolean }): KafkaError {
    const wasDeleted = this.#isClosed && (error as NodeJS.ErrnoException).code === 'ENOENT'
    return wasDeleted ? closed() : this.#store.context.handleDiskError(error, options)
  }

  #setFlushedTo(target: bigint): void {
    this.#store.syncing.clear()
    if (target > this.flushedTo) this.flushedTo = target
    this.lastFlushMs = this.#store.context.clock.now()
  }
}

const segmentSyncsMax = 8

const closed = () =>
  new KafkaError('KAFKA_STORAGE_ERROR', 'the log was closed before it was flushed')

/**
 * Runs `work` with `partition.metadata`. Writes its content again: a power cut may have taken it
 * before the last start, which does not read the file of a log without records.
 */
function withTopicId<T>(
  { context, folder, topicId }: SegmentStore,
  work: (file: PooledFile) => T,
): T {
  const file = context.files.file(`${folder}/${partitionMetadataFile}`)
  if (topicId !== '') file.write(Buffer.from(formatTopicId(topicId)), 0)
  const result = work(file)
  file.close()
  return result
}

/** Flushes the topic id of a new folder, and its name in the log directory. */
async function syncNewFolder(store: SegmentStore): Promise<void> {
  const { context, folder } = store
  store.parentDirty = false
  await Promise.all([
    withTopicId(store, (file) => file.sync()),
    context.rounds.syncDirectory(() => context.disk.syncDirectoryLater(dirname(folder))),
  ])
}

/** Flushes the names in the folder. */
async function syncFolder(store: SegmentStore): Promise<void> {
  store.folderDirty = false
  store.folderSyncing = true
  await store.context.disk.syncDirectoryLater(store.folder)
  store.folderSyncing = false
}

export function syncFolderNow(store: SegmentStore): void {
  const { context, folder, parentDirty } = store
  if (parentDirty) withTopicId(store, (file) => file.syncNow())
  context.disk.syncDirectory(folder)
  store.folderDirty = false
  if (parentDirty) context.disk.syncDirectory(dirname(folder))
  store.parentDirty = false
}
