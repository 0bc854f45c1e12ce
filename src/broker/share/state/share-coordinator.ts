/**
 * The share coordinator of a broker (KIP-932). It keeps the state of the share partitions whose
 * partition of `__share_group_state` the broker leads. That is a hash of the group, the topic id
 * and the partition.
 */
import type { Clock } from '../../../host/clock.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import { compressionOf } from '../../../protocol/batch/compression/codecs.ts'
import { coordinatorPartition } from '../../../protocol/names.ts'
import type { ShareStateKey } from '../../../shares/state/records.ts'
import type { ShareStateEvent } from '../../../shares/state/step.ts'
import type { Settings } from '../../configs/settings.ts'
import { type CoordinatorJournal, coordinatorJournal } from '../../coordinators/journal.ts'
import type { GroupOffset } from '../../groups/offset-history.ts'
import type { Logger } from '../../logger.ts'
import { shareStateTopic } from '../../metadata/internal-topics.ts'
import type { Replicas } from '../../replication/replicas.ts'
import { type PartitionResult, resultOf } from './result.ts'
import { coordinatorKey, refused, ShareStateShard } from './shard.ts'

export interface ShareCoordinatorOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly settings: Settings
  readonly image: () => MetadataImage
  readonly replicas: Replicas
}

export class ShareCoordinator {
  readonly #options: ShareCoordinatorOptions
  readonly #journal: CoordinatorJournal
  readonly #shards = new Map<number, ShareStateShard>()
  readonly #cancels = new Map<string, () => void>()

  constructor(options: ShareCoordinatorOptions) {
    this.#options = options
    const { settings } = options
    this.#journal = coordinatorJournal(options, {
      topic: shareStateTopic,
      baseSequence: 0,
      compression: compressionOf(settings.get('share.coordinator.state.topic.compression.codec')),
      replicationTimeoutMs: settings.get('share.coordinator.write.timeout.ms'),
    })
    const olderThanMs = settings.get('share.coordinator.cold.partition.snapshot.interval.ms')
    this.#every('snapshot', olderThanMs, (shard) => shard.snapshotCold(olderThanMs))
    this.#every('prune', settings.get('share.coordinator.state.topic.prune.interval.ms'), (shard) =>
      shard.prune(),
    )
  }

  async request(key: ShareStateKey, event: ShareStateEvent): Promise<PartitionResult> {
    const shard = this.#shards.get(shareStatePartition(key, this.#options.image()))
    return resultOf((await shard?.request(key, event)) ?? refused('NOT_COORDINATOR'))
  }

  /** Called when this broker becomes the leader of a partition. A second call loads it again. */
  load(partition: number, leaderEpoch: number): void {
    this.unload(partition)
    const { clock, logger, settings, image, replicas } = this.#options
    logger.debug({ partition, leaderEpoch }, 'coordinates share groups')
    const log = () => replicas.get(shareStateTopic, partition)?.log
    const shard = new ShareStateShard({
      partition,
      journal: this.#journal,
      clock,
      logger,
      image,
      updatesPerSnapshot: settings.get('share.coordinator.snapshot.update.records.per.snapshot'),
      logEndOffset: () => log()?.logEndOffset ?? 0n,
      deleteRecordsBefore: (offset) => log()?.advanceLogStartOffset(offset),
    })
    this.#shards.set(partition, shard)
  }

  unload(partition: number): void {
    this.#shards.get(partition)?.close()
    this.#shards.delete(partition)
  }

  /** The start offset of each share partition, plus the number of later records that are done. */
  async listPositions(limit: number): Promise<GroupOffset[]> {
    const lists = await Promise.all([...this.#shards.values()].map((shard) => shard.list(limit)))
    const { topicsById } = this.#options.image()
    return lists
      .flat()
      .flatMap(({ key: { groupId, topicId, partition }, state }): GroupOffset[] => {
        const topic = topicsById.get(topicId)?.name
        if (topic === undefined || state.startOffset < 0n) return []
        const offset = Number(state.startOffset) + Math.max(0, state.deliveryCompleteCount)
        return [[groupId, { topic, topicId, partition, offset }]]
      })
  }

  topicsDeleted(): void {
    for (const shard of this.#shards.values()) shard.topicsDeleted()
  }

  /** Waits for pending writes, then refuses all requests. */
  async close(): Promise<void> {
    for (const cancel of this.#cancels.values()) cancel()
    await Promise.all([...this.#shards.values()].map((each) => each.settled()))
    for (const partition of [...this.#shards.keys()]) this.unload(partition)
  }

  #every(name: string, intervalMs: number, work: (shard: ShareStateShard) => unknown): void {
    const cancel = this.#options.clock.schedule(intervalMs, () => {
      for (const shard of this.#shards.values()) void work(shard)
      this.#every(name, intervalMs, work)
    })
    this.#cancels.set(name, cancel)
  }
}

/** The partition of `__share_group_state` whose leader coordinates the share partition. */
export function shareStatePartition(
  key: ShareStateKey,
  { topicsByName }: Pick<MetadataImage, 'topicsByName'>,
): number {
  const count = topicsByName.get(shareStateTopic)?.partitions.length ?? 1
  return coordinatorPartition(coordinatorKey(key), count)
}
