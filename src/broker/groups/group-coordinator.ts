/**
 * The group coordinator of a broker. It has the groups of the partitions of __consumer_offsets that
 * the broker leads. The partition is a hash of the group id.
 */

import { uuidBytes, uuidFrom } from '../../base/uuid.ts'
import type { MemberAssignment } from '../../groups/assigned.ts'
import type { GroupSummary } from '../../groups/describe.ts'
import type { OutcomeOf, RequestEvent, SavedOffset } from '../../groups/events.ts'
import { refuse } from '../../groups/refuse.ts'
import type { CoordinatorConfig } from '../../groups/world.ts'
import { type Clock, pollUntil } from '../../host/clock.ts'
import type { Random } from '../../host/random.ts'
import type { MetadataDelta } from '../../metadata/delta.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { sortLikeTimelineMap } from '../../protocol/java-hash-map.ts'
import { coordinatorPartition, offsetsTopic } from '../../protocol/names.ts'
import type { Settings } from '../configs/settings.ts'
import type { CoordinatorJournal, JournalMarker } from '../coordinators/journal.ts'
import type { Logger } from '../logger.ts'
import type { HostedReplica } from '../replication/hosted-replica.ts'
import { ClusterTopics } from './cluster-topics.ts'
import { coordinatorConfig } from './config.ts'
import { type ExpiredGroup, History, type Noted } from './history.ts'
import type { HistoryFile } from './history-file.ts'
import { MemberConnections, type MemberOrigin } from './member-connections.ts'
import { type GroupOffset, OffsetHistory } from './offset-history.ts'
import { Shard, type WrittenMarker } from './shard.ts'

export interface GroupCoordinatorOptions {
  readonly journal: CoordinatorJournal
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly settings: Settings
  readonly image: () => MetadataImage
  /** The replicas of this broker. The history of their high watermarks is kept to show lag. */
  readonly hosted?: () => Iterable<HostedReplica>
  /** How far the share groups are whose state this broker has. Their history is kept, too. */
  readonly sharePositions?: (limit: number) => Promise<GroupOffset[]>
  /** Keeps the history of groups across restarts. */
  readonly historyFile?: HistoryFile | null
  /** Whether the session of a member on this machine ends soon after its program has. */
  readonly endsSessions?: boolean
  readonly keeps?: CoordinatorConfig['keeps']
}

const loadingPollMs = 5
const loadingTimeoutMs = 4000

export class GroupCoordinator {
  readonly #options: GroupCoordinatorOptions
  readonly #shards = new Map<number, Shard>()
  /** The first and latest of the consecutive epochs in which this broker has led a partition. */
  readonly #tenures = new Map<number, { first: number; latest: number }>()
  readonly #historyFile: HistoryFile | null
  readonly #history: History
  readonly offsets: OffsetHistory
  readonly #topics: ClusterTopics
  readonly #connections: MemberConnections | null
  #cancelCleanUp: () => void = () => {}

  constructor(options: GroupCoordinatorOptions) {
    this.#options = options
    this.#topics = new ClusterTopics(options.image)
    this.#connections =
      options.endsSessions === true
        ? new MemberConnections({
            clock: options.clock,
            findTenure: (groupId) => this.#tenures.get(this.partitionOf(groupId))?.first,
            onGone: (groupId, memberId) =>
              this.#shards.get(this.partitionOf(groupId))?.memberGone(groupId, memberId),
          })
        : null
    this.#historyFile = options.historyFile ?? null
    this.#history = new History(this.#historyFile)
    this.offsets = new OffsetHistory({
      clock: options.clock,
      committed: (limit) => this.#listCommitted(limit),
      hosted: options.hosted ?? (() => []),
    })
    this.#scheduleCleanUp()
  }

  request<E extends RequestEvent>(groupId: string, event: E): Promise<OutcomeOf<E>> {
    const shard = this.#shards.get(this.partitionOf(groupId))
    if (shard !== undefined) return shard.request(groupId, event)
    return Promise.resolve(refuse(event, 'NOT_COORDINATOR') as OutcomeOf<E>)
  }

  /** Notes over which connection a member has sent its last heartbeat or JoinGroup. */
  heard(groupId: string, memberId: string, origin: MemberOrigin): void {
    this.#connections?.heard(groupId, memberId, origin)
  }

  /** Writes the marker of a transaction with offsets in this partition, and applies them. */
  endTransaction(
    partition: number,
    ended: JournalMarker,
    write: () => WrittenMarker,
  ): Promise<ErrorName> {
    const shard = this.#shards.get(partition)
    return shard?.endTransaction(ended, write) ?? Promise.resolve('NOT_LEADER_OR_FOLLOWER')
  }

  /** Generates a member id for a consumer group. */
  memberId(): string {
    return uuidFrom(this.#options.random)
  }

  /** Generates the UUID in the member id of a classic group, in the notation of Java. */
  memberUuid(): string {
    const hex = Buffer.from(uuidBytes(uuidFrom(this.#options.random))).toString('hex')
    return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  }

  /** The partition of __consumer_offsets whose leader coordinates the group. */
  partitionOf(groupId: string): number {
    const { image, settings } = this.#options
    const count = image().topicsByName.get(offsetsTopic)?.partitions.length
    return coordinatorPartition(groupId, count ?? settings.get('offsets.topic.num.partitions'))
  }

  /** Called when this broker becomes the leader of a partition. A second call loads it again. */
  load(partition: number, leaderEpoch: number): void {
    const tenure = this.#tenures.get(partition)
    this.unload(partition)
    // A broker that was suspended may never see the epochs in which another one has led.
    const isContinued = tenure !== undefined && leaderEpoch <= tenure.latest + 1
    this.#tenures.set(partition, {
      first: isContinued ? tenure.first : leaderEpoch,
      latest: leaderEpoch,
    })
    const { journal, clock, logger, settings } = this.#options
    logger.debug({ partition, leaderEpoch }, 'coordinates groups')
    const shard = new Shard({
      partition,
      journal,
      clock,
      logger,
      config: coordinatorConfig(settings, this.#options.keeps),
      topics: this.#topics,
      history: this.#history,
    })
    this.#shards.set(partition, shard)
  }

  unload(partition: number): void {
    this.#shards.get(partition)?.close()
    this.#shards.delete(partition)
    this.#tenures.delete(partition)
  }

  /** All groups of this coordinator, or an error while some are loading. */
  async list(): Promise<{ error: ErrorName; groups: GroupSummary[] }> {
    const shards = [...this.#shards.values()]
    const loading = { error: 'COORDINATOR_LOAD_IN_PROGRESS' as const, groups: [] }
    // As in Kafka, the response is never a part of the groups. Clients retry.
    if (!shards.every(({ isLoaded }) => isLoaded)) return loading
    const groups = await Promise.all(shards.map((each) => each.summaries()))
    if (!groups.every((ofShard) => ofShard !== null)) return loading
    const sorted = groups.flatMap((ofShard) =>
      sortLikeTimelineMap(ofShard, ({ groupId }) => groupId),
    )
    return { error: 'NONE', groups: sorted }
  }

  /** The assignments of this coordinator's members with this client ID, unless they have gone. */
  listAssignments(clientId: string): MemberAssignment[] {
    const assignments: MemberAssignment[] = []
    for (const shard of this.#shards.values()) shard.collectAssignments(clientId, assignments)
    return assignments.filter(
      ({ groupId, memberId }) => !this.#connections?.isDisconnected(groupId, memberId),
    )
  }

  isCoordinatorOf(groupId: string): boolean {
    return this.#shards.has(this.partitionOf(groupId))
  }

  /** The recent events of a group, oldest first. */
  history(groupId: string): readonly Noted[] {
    return this.#history.of(groupId)
  }

  /** `jackdaw start` asks for these while the groups may still be loading. */
  async listExpiring(isCounted: Parameters<Shard['listExpiring']>[0]): Promise<string[]> {
    await this.#waitUntilLoaded(loadingTimeoutMs)
    return [...this.#shards.values()].flatMap((shard) => shard.listExpiring(isCounted))
  }

  listExpired(): ExpiredGroup[] {
    return this.#history.listExpired()
  }

  /**
   * Called after each change of the metadata. Null: anything may have changed. Groups notice new
   * topics, partitions, racks and ACLs with their next heartbeat.
   */
  onMetadata(delta: MetadataDelta | null): void {
    this.#topics.changed(delta)
  }

  /** Null: any topic may have been deleted. */
  onTopicsDeleted(names: readonly string[] | null): void {
    const topics = names && new Set(names)
    for (const shard of this.#shards.values()) shard.topicsDeleted(topics)
  }

  /**
   * Sets the offsets of all groups of this coordinator to those of a checkpoint. Resolves when they
   * are written. Members stay.
   */
  async restoreOffsets(
    saved: readonly { readonly groupId: string; readonly offsets: readonly SavedOffset[] }[],
    withinMs: number,
  ): Promise<void> {
    if (!(await this.#waitUntilLoaded(withinMs)))
      throw new KafkaError('COORDINATOR_LOAD_IN_PROGRESS')
    const restored = [...this.#shards].map(([partition, shard]) => {
      const own = saved.filter(({ groupId }) => this.partitionOf(groupId) === partition)
      return shard.restoreOffsets(new Map(own.map(({ groupId, offsets }) => [groupId, offsets])))
    })
    if ((await Promise.all(restored)).every((isWritten) => isWritten)) return
    throw new KafkaError(
      'COORDINATOR_NOT_AVAILABLE',
      'the offsets of the groups could not be written',
    )
  }

  /** Waits for pending writes, then refuses all requests. */
  async close(): Promise<void> {
    this.#cancelCleanUp()
    this.offsets.close()
    await Promise.all([...this.#shards.values()].map((each) => each.settled()))
    for (const partition of [...this.#shards.keys()]) this.unload(partition)
    this.#historyFile?.close()
  }

  #waitUntilLoaded(timeoutMs: number): Promise<boolean> {
    const isLoaded = () => [...this.#shards.values()].every((shard) => shard.isLoaded)
    return pollUntil(this.#options.clock, isLoaded, { timeoutMs, intervalMs: loadingPollMs })
  }

  async #listCommitted(limit: number): Promise<GroupOffset[]> {
    const lists = [...this.#shards.values()].map((shard) => shard.listCommitted(limit))
    return (await Promise.all([...lists, this.#options.sharePositions?.(limit) ?? []])).flat()
  }

  #scheduleCleanUp(): void {
    const { clock, settings } = this.#options
    const delayMs = Number(settings.get('offsets.retention.check.interval.ms'))
    this.#cancelCleanUp = clock.schedule(delayMs, () => {
      for (const shard of this.#shards.values()) shard.cleanUp()
      this.#scheduleCleanUp()
    })
  }
}
