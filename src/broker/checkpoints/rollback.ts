/**
 * This broker's part of a rollback to its checkpoint.
 *
 *   prepare ──▶ the controller changes the metadata ──▶ complete
 *
 * The logs are replaced when the new metadata are applied, together with the leader epochs. So no
 * client sees the old records in the new epoch. If the rollback ends before that, nothing has
 * happened. If the broker stops during it, the other replicas or the next rollback correct its
 * logs.
 */
import type { Clock } from '../../host/clock.ts'
import type { LogManager } from '../../log/log-manager.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { fillLog, isAsSaved } from '../../log/saved-log.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { restoredTopicId } from '../../metadata/roll-back.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Logger } from '../logger.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'
import type { Checkpoint, CheckpointFolder, CheckpointLog } from './checkpoint-folder.ts'
import { OldCommits } from './old-commits.ts'
import { OldPositions } from './old-positions.ts'

export interface RollbackOptions {
  readonly folder: CheckpointFolder | null
  readonly logs: LogManager
  readonly clock: Clock
  readonly logger: Logger
  readonly image: () => MetadataImage
  readonly replica: (topic: string, partition: number) => HostedReplica | undefined
}

interface Begun {
  /** Whether the client that asked for the rollback is still connected. */
  readonly isWanted: () => boolean
  /** The replicas that have changed since the checkpoint and aren't restored yet, by name. */
  readonly changed: Map<string, CheckpointLog>
  /** The names of the topics by the id that they get if they are created again. */
  readonly restored: ReadonlyMap<string, string>
}

export class Rollback {
  readonly oldPositions: OldPositions
  readonly oldCommits: OldCommits
  /** Fetches of share groups that wait for the end of the rollback. */
  readonly waiting = new Set<() => void>()
  /** Whether a rollback has started since this broker did. Only then can positions be stale. */
  hasOccurred = false
  readonly #options: RollbackOptions
  #begun: Begun | null = null
  #client: AbortSignal | null = null

  constructor(options: RollbackOptions) {
    this.#options = options
    this.oldPositions = new OldPositions(options.clock)
    this.oldCommits = new OldCommits(this.oldPositions)
  }

  /** Whether this broker has the checkpoint of the rollback that is under way. */
  get isTakingPart(): boolean {
    return this.#begun !== null
  }

  /** Logs and share state go back at different times, and on different brokers. */
  get isHoldingShares(): boolean {
    return this.#client?.aborted === false
  }

  /** Share groups get no records until the client of the rollback has disconnected. */
  holdShares(disconnected: AbortSignal): void {
    if (this.#client === disconnected) return
    this.#client = disconnected
    disconnected.addEventListener('abort', () => {
      for (const wake of this.waiting) wake()
    })
  }

  /**
   * Returns the checkpoint and the replicas that have changed since. Null if there is no whole
   * checkpoint of this time; −1 stands for any.
   */
  prepare(
    { rollbackId, takenAt }: { rollbackId: string; takenAt: bigint },
    isWanted: () => boolean,
  ): { checkpoint: Checkpoint; changed: CheckpointLog[] } | null {
    this.#begun = null
    const { folder, logs } = this.#options
    const checkpoint = folder?.latest ?? null
    if (folder === null || checkpoint === null) return null
    this.hasOccurred = true
    this.oldCommits.beginRollback()
    if (takenAt >= 0n && checkpoint.takenAt !== takenAt) return null
    // After a power cut. This broker then follows the others.
    if (!folder.isWhole(checkpoint)) return null
    const changed = checkpoint.logs.filter((each) => this.#hasChanged(each))
    const names = changed.map(({ topic, partition }) => `${topic}-${partition}`)
    logs.removeFromCheckpoints(names)
    this.#begun = {
      isWanted,
      changed: new Map(changed.map((each, i) => [names[i]!, each])),
      restored: new Map(
        checkpoint.metadata.topics.map(({ name }) => [restoredTopicId(rollbackId, name), name]),
      ),
    }
    return { checkpoint, changed }
  }

  #hasChanged(saved: CheckpointLog): boolean {
    const log = this.#options.replica(saved.topic, saved.partition)?.log
    if (log === undefined || log.offline) return false
    return !isAsSaved(log, this.#options.folder!.log(saved))
  }

  /**
   * Called before the replica gets a new leader epoch. Replaces its log if the epoch is that of the
   * rollback. A failover also starts one, while the controller may have accepted nothing.
   */
  beforeNewEpoch(hosted: HostedReplica): void {
    const { log } = hosted
    const saved = this.#wanted()?.changed.get(log.name)
    if (saved === undefined || this.#wanted()!.restored.has(log.topicId)) return
    const { folder, logs, clock, logger, image } = this.#options
    const assignment = image().topicsById.get(log.topicId)?.partitions[log.partition]
    if ((assignment?.rollbacks?.at(-1)?.leaderEpoch ?? -1) <= hosted.state.leaderEpoch) {
      return logger.debug({ log: log.name }, 'a failover during a rollback')
    }
    const [from, to] = [log.logEndOffset, saved.logEndOffset]
    logger.info({ log: log.name, from, to }, 'rolling back')
    hosted.rollBack((old) => logs.restore(old, folder!.log(saved)), clock.monotonic())
    this.#begun!.changed.delete(log.name)
    this.oldPositions.rolledBack(hosted)
  }

  /** Whether a rollback is bringing this topic back. Only until it ends can its logs be filled. */
  isRestoring(topicId: string): boolean {
    return this.#wanted()?.restored.has(topicId) === true
  }

  /** Called for each new log. Fills it if it belongs to a topic that the rollback brings back. */
  fill(log: PartitionLog): void {
    const topic = this.#wanted()?.restored.get(log.topicId)
    if (topic === undefined) return
    const { folder } = this.#options
    const saved = folder!.latest!.logs.find(
      (each) => each.topic === topic && each.partition === log.partition,
    )
    if (saved !== undefined) fillLog(log, folder!.log(saved))
  }

  #wanted(): Begun | null {
    return this.#begun?.isWanted() === true ? this.#begun : null
  }

  /** A log that still has its later records. The controller of an earlier release leaves some. */
  #findMissed(): PartitionLog | undefined {
    for (const { topic, partition } of this.#begun?.changed.values() ?? []) {
      const log = this.#options.replica(topic, partition)?.log
      if (log !== undefined && !log.offline && !this.#begun!.restored.has(log.topicId)) return log
    }
    return undefined
  }

  /** Called when the metadata of the rollback are applied. */
  complete(): void {
    const { folder, image, replica } = this.#options
    const checkpoint = folder?.latest ?? null
    // Replicas that are still to be created need the records, too.
    for (const { topic, partition } of checkpoint?.logs ?? []) replica(topic, partition)
    const missed = this.#findMissed()
    this.#begun = null
    if (missed !== undefined) {
      throw new KafkaError('INVALID_REQUEST', `the controller didn't roll back ${missed.name}`)
    }
    if (folder === null || checkpoint === null) return
    const { metadata } = checkpoint
    const { topicsByName } = image()
    const topics = metadata.topics.map((topic) => {
      // A client may have deleted the topic already.
      return { ...topic, topicId: topicsByName.get(topic.name)?.id ?? topic.topicId }
    })
    const isSame = topics.every(({ topicId }, i) => topicId === metadata.topics[i]!.topicId)
    // The next rollback must recognize topics that this one has created again.
    if (!isSame) folder.changeMetadata({ ...metadata, topics })
  }

  /** Resolves once the checkpoint's records are flushed in this broker's replicas. */
  async flushRestored(): Promise<void> {
    const { folder, replica } = this.#options
    const flushes = (folder?.latest?.logs ?? []).flatMap(({ topic, partition, logEndOffset }) => {
      const log = replica(topic, partition)?.log
      if (log === undefined || log.offline || log.flushedTo >= logEndOffset) return []
      // A client may delete the topic meanwhile.
      return log.flush().catch((error) => {
        if (!log.closed) throw error
      })
    })
    await Promise.all(flushes)
  }
}
