/** The committed metadata of a node: the image, its listeners, and its snapshots. */
import { assert } from '../../base/assert.ts'
import type { Clock } from '../../host/clock.ts'
import { emptyDelta, type MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { CommittedBatch, ImageLoader } from '../../metadata/image-loader.ts'
import type { BrokerConfigs } from '../../protocol/configs/effective.ts'
import type { OffsetAndEpoch } from '../../raft/log-view.ts'
import type { VoterSet } from '../../raft/voters.ts'
import { type MetadataLog, readLog } from './metadata-log.ts'
import type { QuorumFiles } from './quorum-files.ts'
import type { Recovered } from './recovery.ts'
import {
  readSnapshot,
  type Snapshot,
  snapshotName,
  snapshotsIn,
  writeSnapshot,
} from './snapshots.ts'

export interface CommittedOptions {
  readonly clock: Clock
  readonly log: MetadataLog
  readonly files: QuorumFiles
  readonly settings: () => BrokerConfigs
}

export class CommittedMetadata {
  readonly #options: CommittedOptions
  readonly #loader: ImageLoader
  readonly #listeners = new Set<(delta: MetadataDelta) => void>()
  #bytesSinceSnapshot: number
  #snapshotAt: number

  constructor(options: CommittedOptions, { loader, bytesSinceSnapshot }: Recovered) {
    this.#options = options
    this.#loader = loader
    this.#bytesSinceSnapshot = bytesSinceSnapshot
    this.#snapshotAt = options.clock.monotonic()
  }

  /** Always the same object. It is changed in place. */
  get image(): MetadataImage {
    return this.#loader.image
  }

  onChange(listener: (delta: MetadataDelta) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Applies all batches up to the high watermark. `take` returns the batch at an offset if it is
   * still in memory. The others are read from the log.
   */
  advance(offset: bigint, take: (offset: bigint) => CommittedBatch | undefined): void {
    const { image } = this
    const delta = emptyDelta()
    while (image.offset < offset) {
      const batch = take(image.offset)
      if (batch !== undefined) this.#apply(batch, delta)
      else this.#applyFromLog(offset, delta)
    }
    this.#notify(delta)
  }

  /** Replaces all metadata by a snapshot from the leader, and returns the snapshot. */
  replace(id: OffsetAndEpoch): Snapshot {
    const snapshot = readSnapshot(this.#options.files.read(snapshotName(id))!)
    this.#bytesSinceSnapshot = 0
    this.#notify(this.#loader.reset(snapshot, id))
    return snapshot
  }

  /** Writes a snapshot if one is due. `startOffset`: the log before this offset may be deleted. */
  takeSnapshot(
    votersBelow: (offset: bigint) => VoterSet,
  ): { snapshotId: OffsetAndEpoch; startOffset: bigint } | null {
    if (!this.#isSnapshotDue()) return null
    const { clock, files } = this.#options
    const lastContained = this.#loader.lastTimestamp
    const snapshotId = writeSnapshot(files, this.image, {
      lastContained,
      now: clock.now(),
      voterSet: votersBelow(this.image.offset),
    })
    this.#bytesSinceSnapshot = 0
    this.#snapshotAt = clock.monotonic()
    // Keep the previous snapshot and the log after it, so that a follower that is only a little
    // behind does not need a snapshot.
    const all = snapshotsIn(files)
    for (const id of all.slice(0, -2)) files.remove(snapshotName(id))
    return { snapshotId, startOffset: all.slice(-2)[0]!.endOffset }
  }

  #isSnapshotDue(): boolean {
    const { settings, clock } = this.#options
    const configs = settings()
    const bytesMax = Number(configs.get('metadata.log.max.record.bytes.between.snapshots'))
    const intervalMs = Number(configs.get('metadata.log.max.snapshot.interval.ms'))
    if (this.#loader.inTransaction || this.#bytesSinceSnapshot === 0) return false
    if (this.#bytesSinceSnapshot >= bytesMax) return true
    return intervalMs > 0 && clock.monotonic() - this.#snapshotAt >= intervalMs
  }

  #applyFromLog(upTo: bigint, delta: MetadataDelta): void {
    const { image } = this
    const before = image.offset
    for (const batch of readLog(this.#options.log, before, upTo)) {
      if (batch.lastOffset >= image.offset) this.#apply(batch, delta)
    }
    assert(image.offset > before, 'committed batches are in the log')
  }

  #apply(batch: CommittedBatch, delta: MetadataDelta): void {
    this.#loader.apply(batch, delta)
    this.#bytesSinceSnapshot += batch.sizeBytes
  }

  #notify(delta: MetadataDelta): void {
    for (const listener of this.#listeners) listener(delta)
  }
}
