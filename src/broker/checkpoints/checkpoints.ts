/**
 * Takes checkpoints: copies of the replicas on this broker, and of the cluster's metadata and
 * committed offsets. There is one checkpoint at a time.
 */
import type { Clock } from '../../host/clock.ts'
import type { Disk } from '../../host/disk.ts'
import { hasOnlyGrown, savedBatches } from '../../log/saved-log.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { presentTopic, savedMetadata } from '../../metadata/roll-back.ts'
import type { saveCheckpoint } from '../../protocol/apis/save-checkpoint.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { MetadataQuorum } from '../quorum/metadata-quorum.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'
import { CheckpointFolder } from './checkpoint-folder.ts'
import { RevertedRanges } from './reverted-ranges.ts'

export interface CheckpointsOptions {
  /** Null: this broker has no folder for checkpoints. */
  readonly path: string | null
  readonly disk: Disk
  readonly clock: Clock
  readonly image: () => MetadataImage
  readonly quorum: () => MetadataQuorum
  readonly replica: (topic: string, partition: number) => HostedReplica | undefined
}

/** Why a broker can't restore its copy of the checkpoint that was taken at this time. */
export interface CheckpointDamage {
  readonly takenAt: bigint
  readonly text: string
}

/** A rollback copies the records back while the broker waits, so they must be few. */
const bytesMax = 256 << 20

export class Checkpoints {
  readonly #options: CheckpointsOptions
  readonly folder: CheckpointFolder | null
  readonly reverted: RevertedRanges | null

  constructor(options: CheckpointsOptions) {
    this.#options = options
    const { disk, path } = options
    this.folder = path === null ? null : new CheckpointFolder(disk, path)
    this.reverted = path === null ? null : new RevertedRanges(disk, `${path}.reverted`)
  }

  /** Whether a rollback is possible. */
  get exists(): boolean {
    return this.folder !== null && this.folder.latest !== null
  }

  /** Checks the size of every file, and the checksums in those that a rollback would copy back. */
  findDamage(): CheckpointDamage | null {
    const { folder } = this
    const { image, replica } = this.#options
    const checkpoint = folder?.latest ?? null
    if (folder === null || checkpoint === null) return null
    const kept = new Set(
      checkpoint.metadata.topics
        .filter((topic) => presentTopic({ image: image() }, topic) !== undefined)
        .map(({ name }) => name),
    )
    const text = folder.findDamage(checkpoint, (saved) => {
      if (!kept.has(saved.topic)) return true
      const log = replica(saved.topic, saved.partition)?.log
      return log !== undefined && !log.offline && !hasOnlyGrown(log, folder.log(saved))
    })
    return text === null ? null : { takenAt: checkpoint.takenAt, text }
  }

  /**
   * Waits until this broker's replicas have all records up to the given offsets, and saves them.
   * They become the checkpoint with a second request, unless the client has `disconnected` before.
   */
  async save(request: RequestOf<typeof saveCheckpoint>, disconnected: AbortSignal): Promise<void> {
    const { folder } = this
    if (folder === null) {
      throw new KafkaError(
        'INVALID_REQUEST',
        'this broker has no folder for checkpoints; "jackdaw start" gives it one (jackdaw.checkpoint.folder)',
      )
    }
    if (request.deletes) return folder.delete()
    if (request.isSavedByAll) return folder.useNext(request.takenAt)
    const { clock, image, quorum } = this.#options
    const deadline = clock.monotonic() + request.timeoutMs
    await quorum().catchUp(request.timeoutMs)
    const replicas = this.#replicas(request)
    checkSize(replicas.map(({ hosted }) => hosted.log.sizeBytes))
    for (const each of replicas) await this.#untilStable(each, deadline)
    for (const { hosted } of replicas) if (isWorthRolling(hosted.log)) hosted.log.roll()
    const found = new Map(replicas.map((each) => [each.hosted.log.name, each]))
    const logs = replicas.map(({ hosted: { log }, endOffset }) => ({
      topic: log.topic,
      partition: log.partition,
      logStartOffset: log.logStartOffset,
      logEndOffset: endOffset,
      leaderEpoch: log.epochs.epochAt(endOffset - 1n),
    }))
    const { takenAt, groups, shareGroups } = request
    const metadata = savedMetadata(image())
    await folder.save({ takenAt, metadata, groups, shareGroups, logs }, ({ topic, partition }) => {
      const { hosted, endOffset } = found.get(`${topic}-${partition}`)!
      return savedBatches(hosted.log, endOffset)
    })
    const discard = () => folder.discardNext(takenAt)
    if (disconnected.aborted) discard()
    else disconnected.addEventListener('abort', discard, { once: true })
  }

  #replicas({ topics }: RequestOf<typeof saveCheckpoint>): Saved[] {
    return topics.flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partitionIndex, endOffset, leaderEpoch }) => {
        const hosted = this.#options.replica(name, partitionIndex)
        return hosted === undefined ? [] : { hosted, endOffset, leaderEpoch }
      }),
    )
  }

  /** Waits for the records, and for the end of their transactions. */
  #untilStable({ hosted, endOffset, leaderEpoch }: Saved, deadline: number): Promise<void> {
    const isStable = (): boolean => {
      const { lastStableOffset, highWatermark, logEndOffset, epochs } = hosted.log
      if (hosted.leading) return lastStableOffset >= endOffset
      if (highWatermark >= endOffset) return true
      // A follower learns of the high watermark late. Above it, only records of the leader's own
      // epoch are known to be the leader's: those of an earlier one may be about to be truncated.
      return logEndOffset >= endOffset && epochs.epochAt(endOffset - 1n) >= leaderEpoch
    }
    if (isStable()) return Promise.resolve()
    const { clock } = this.#options
    return new Promise((resolve, reject) => {
      const end = () => {
        removeListener()
        cancel()
      }
      const removeListener = hosted.onChange(() => {
        if (!isStable()) return
        end()
        resolve()
      })
      const cancel = clock.schedule(deadline - clock.monotonic(), () => {
        end()
        const { log } = hosted
        const reason =
          log.highWatermark >= endOffset
            ? 'has a transaction that is still open: commit or abort it first'
            : 'is still being replicated'
        reject(new KafkaError('REQUEST_TIMED_OUT', `${log.name} ${reason}`))
      })
    })
  }
}

interface Saved {
  readonly hosted: HostedReplica
  readonly endOffset: bigint
  readonly leaderEpoch: number
}

/** A revert rewrites the segment in which the checkpoint ends, so that one should be small. */
const rewrittenBytesMax = 1 << 20

/** Rolling a compacted log would let the cleaner remove records of the checkpoint. */
const isWorthRolling = ({ store, config }: HostedReplica['log']): boolean =>
  store.segments.active.size > rewrittenBytesMax && !config.cleanupPolicies.includes('compact')

function checkSize(sizes: readonly number[]): void {
  const size = sizes.reduce((sum, each) => sum + each, 0)
  if (size <= bytesMax) return
  const megabytes = (bytes: number) => `${Math.ceil(bytes / (1 << 20))} MB`
  throw new KafkaError(
    'INVALID_REQUEST',
    `a checkpoint holds ${megabytes(bytesMax)} of records on each broker, and there are ${megabytes(size)}`,
  )
}
