/**
 * A member by the classic protocol.
 *
 *   to join ──JoinGroup, SyncGroup──▶ stable ──rebalance, new topics──▶ to join
 *      ▲                                │
 *      └──fenced, no poll in time───────┘   other members may own the partitions already
 *
 * A stable member sends heartbeats in the background. Everything else happens in `update`.
 */
import { pause } from '../../host/clock.ts'
import { heartbeat } from '../../protocol/apis/heartbeat.ts'
import { leaveGroup } from '../../protocol/apis/leave-group.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { Assignor } from '../assignors/assignor.ts'
import { retryWaitMs } from '../backoff.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'
import type { CommitIdentity } from './commit.ts'
import { assignmentChange, type MemberCallbacks, type Membership } from './group.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import { Heartbeats } from './heartbeats.ts'
import { type Joined, type Joining, joinOnce } from './join.ts'
import type { ConsumerSettings } from './settings.ts'

/** After these errors the group has continued without this member. */
const fencingErrors: readonly ErrorName[] = ['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION']

const noMember = { memberId: '', generation: -1 }

export class ClassicMember implements Membership {
  readonly #cluster: Cluster
  readonly #settings: ConsumerSettings
  readonly #groupId: string
  readonly #coordinator: GroupCoordinator
  readonly #callbacks: MemberCallbacks
  readonly #assignors: readonly Assignor[]
  readonly #isCooperative: boolean
  readonly #heartbeats: Heartbeats
  #memberId = noMember.memberId
  #generation = noMember.generation
  #joined: Joined | null = null
  /** The subscription at the last join. */
  #topics: readonly string[] = []
  /** Why the member has to join; null if it need not. */
  #joinReason: string | null = ''
  #isFenced = false
  #error: KafkaError | null = null
  #polledAt: number
  /** When the last successful heartbeat was sent, or the last join ended. */
  #confirmedAt = Number.NEGATIVE_INFINITY
  /** The cluster whose coordinator has last confirmed this member. */
  #clusterId: string | null = null
  #joinFailures = 0
  /** Grows with each join. Errors of heartbeats from before the last join are ignored. */
  #joinCount = 0
  #isLeaving = false

  constructor(
    cluster: Cluster,
    settings: ConsumerSettings & { groupId: string },
    group: {
      coordinator: GroupCoordinator
      callbacks: MemberCallbacks
      assignors: readonly Assignor[]
    },
  ) {
    this.#cluster = cluster
    this.#settings = settings
    this.#groupId = settings.groupId
    this.#coordinator = group.coordinator
    this.#callbacks = group.callbacks
    this.#assignors = group.assignors
    // A member keeps its partitions during a rebalance only if all its assignors are cooperative
    // (KIP-429).
    this.#isCooperative = group.assignors.every((assignor) => assignor.isCooperative)
    this.#polledAt = this.#now()
    this.#heartbeats = new Heartbeats(cluster.settings.host.clock, () => this.#sendHeartbeat())
  }

  get needsUpdate(): boolean {
    return this.#joinReason !== null || this.#isFenced || this.#error !== null
  }

  get mayHaveExpired(): boolean {
    const { sessionTimeoutMs, maxPollIntervalMs, heartbeatIntervalMs } = this.#settings
    // A rebalance goes on without a member that hasn't joined within `max.poll.interval.ms`.
    const rebalanceMs = Math.max(maxPollIntervalMs, 2 * heartbeatIntervalMs)
    return this.#now() - this.#confirmedAt >= Math.min(sessionTimeoutMs, rebalanceMs)
  }

  polled(): void {
    this.#polledAt = this.#now()
  }

  topicsChanged(): void {
    this.#clusterId ??= this.#cluster.cache.clusterId
    if (!this.ownsTopic()) this.#heartbeats.skipPause()
    const topics = this.#callbacks.topics()
    if (!areSame(topics, this.#topics)) this.#rejoin('the subscription has changed')
    const joined = this.#joined
    if (joined === null || !joined.isLeader) return
    for (const [topic, count] of joined.partitionCounts) {
      const now = this.#cluster.cache.topics.get(topic)?.partitions.length ?? 0
      if (now !== count) this.#rejoin('the number of partitions has changed')
    }
    for (const topic of topics) {
      if (joined.partitionCounts.has(topic)) continue
      const count = this.#cluster.cache.topics.get(topic)?.partitions.length ?? 0
      if (count > 0) this.#rejoin('a subscribed topic was created')
    }
  }

  /** This protocol assigns by name, which says nothing about the topics of another cluster. */
  ownsTopic(): boolean {
    return this.#clusterId === null || this.#clusterId === this.#cluster.cache.clusterId
  }

  identity(): CommitIdentity {
    const { groupInstanceId } = this.#settings
    return {
      groupId: this.#groupId,
      memberId: this.#memberId,
      generation: this.#generation,
      groupInstanceId,
    }
  }

  async update(): Promise<void> {
    while (this.needsUpdate && !this.#isLeaving) {
      if (this.#error !== null) throw this.#error
      if (this.#isFenced) await this.#losePartitions()
      await this.#revokeBeforeJoin()
      await this.#join()
    }
  }

  async leave(): Promise<void> {
    // A running `update` ends without another join.
    this.#isLeaving = true
    this.#heartbeats.stop()
    if (this.#memberId === '' || this.#settings.groupInstanceId !== null) return
    await this.#sendLeaveGroup('the consumer is being closed')
    this.#resetIdentity()
  }

  /** An eager member revokes all partitions, a cooperative one those of topics that it left. */
  async #revokeBeforeJoin(): Promise<void> {
    this.#topics = [...this.#callbacks.topics()]
    const owned = this.#callbacks.owned()
    if (owned.length === 0) return
    await this.#callbacks.commitProcessed()
    const unwanted = this.#isCooperative
      ? owned.filter(({ topic }) => !this.#topics.includes(topic))
      : owned
    if (unwanted.length > 0) await this.#callbacks.revoke(unwanted)
  }

  async #join(): Promise<void> {
    const joining: Joining = {
      groupId: this.#groupId,
      memberId: this.#memberId,
      groupInstanceId: this.#settings.groupInstanceId,
      sessionTimeoutMs: this.#settings.sessionTimeoutMs,
      rebalanceTimeoutMs: this.#settings.maxPollIntervalMs,
      waitMs: this.#settings.joinTimeoutMs ?? this.#settings.maxPollIntervalMs,
      assignors: this.#assignors,
      topics: this.#topics,
      owned: this.#callbacks.owned(),
      generation: this.#generation,
      rack: this.#settings.clientRack,
      reason: this.#joinReason ?? '',
    }
    this.#joinReason = null
    try {
      const connection = await this.#coordinator.connection()
      this.#heartbeats.stop()
      this.#joinCount++
      this.#polledAt = this.#now()
      const joined = await joinOnce(this.#cluster, connection, joining)
      this.#memberId = joining.memberId
      this.#joinFailures = 0
      if (!this.#isLeaving) await this.#takeAssignment(joined)
    } catch (error) {
      this.#memberId = joining.memberId
      if (!(error instanceof KafkaError)) throw error
      if (this.#isLeaving) return
      this.#joinReason ??= joining.reason
      await this.#handleJoinError(error)
    }
  }

  async #takeAssignment(joined: Joined): Promise<void> {
    this.#joined = joined
    this.#generation = joined.generation
    this.#confirmedAt = this.#now()
    this.#clusterId = this.#cluster.cache.clusterId
    this.#polledAt = this.#now()
    this.#heartbeats.start(this.#settings.heartbeatIntervalMs)
    const { added, removed } = assignmentChange(this.#callbacks.owned(), joined.assignment)
    if (removed.length > 0) {
      await this.#callbacks.revoke(removed)
      // The next rebalance assigns these partitions to their new owners.
      this.#rejoin('partitions were revoked')
    }
    await this.#callbacks.assign(added)
  }

  async #handleJoinError(error: KafkaError): Promise<void> {
    if (fencingErrors.includes(error.error)) {
      if (error.error === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
      this.#isFenced = true
      return
    }
    const isRetriable =
      this.#coordinator.handleError(error) || error.error === 'REBALANCE_IN_PROGRESS'
    if (!isRetriable && error.fate === 'final') throw error
    const { settings } = this.#cluster
    await pause(settings.host.clock, retryWaitMs(settings, this.#joinFailures++))
  }

  async #losePartitions(): Promise<void> {
    this.#isFenced = false
    this.#joinReason ??= 'the member was fenced'
    this.#generation = noMember.generation
    this.#joined = null
    const owned = this.#callbacks.owned()
    if (owned.length > 0) await this.#callbacks.lose(owned)
  }

  /** Returns the time until the next heartbeat. */
  async #sendHeartbeat(): Promise<number> {
    const { heartbeatIntervalMs, maxPollIntervalMs, sessionTimeoutMs } = this.#settings
    const { requestTimeoutMs, retryBackoffMs } = this.#cluster.settings
    if (this.#now() - this.#polledAt > maxPollIntervalMs) {
      // A static member does not leave. It keeps its partitions until its session ends (KIP-345).
      if (this.#settings.groupInstanceId === null) {
        await this.#sendLeaveGroup('consumer poll timeout has expired.')
      }
      this.#resetIdentity()
      this.#isFenced = true
      this.#heartbeats.stop()
      this.#callbacks.wake()
      return heartbeatIntervalMs
    }
    const joinCount = this.#joinCount
    try {
      const connection = await this.#coordinator.connection()
      const sentAt = this.#now()
      const { clusterId } = this.#cluster.cache
      const response = await connection.call(
        heartbeat,
        {
          groupId: this.#groupId,
          generationId: this.#generation,
          memberId: this.#memberId,
          groupInstanceId: this.#settings.groupInstanceId,
        },
        { timeoutMs: Math.min(requestTimeoutMs, sessionTimeoutMs) },
      )
      ensureNone(response.errorCode)
      if (this.mayHaveExpired || !this.ownsTopic()) this.#callbacks.wake()
      this.#clusterId = clusterId ?? this.#clusterId
      this.#confirmedAt = Math.max(this.#confirmedAt, sentAt)
      return heartbeatIntervalMs
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // A member without a response stays in the group. Only the coordinator ends a session.
      if (joinCount === this.#joinCount) this.#handleHeartbeatError(error)
      return error.fate === 'final' ? heartbeatIntervalMs : retryBackoffMs
    }
  }

  #handleHeartbeatError(error: KafkaError): void {
    if (this.#coordinator.handleError(error)) return
    if (error.error === 'REBALANCE_IN_PROGRESS') this.#rejoin('the group is rebalancing')
    else if (fencingErrors.includes(error.error)) {
      if (error.error === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
      this.#isFenced = true
    } else if (error.fate === 'final') this.#error = error
    this.#callbacks.wake()
  }

  #rejoin(reason: string): void {
    this.#joinReason ??= reason
    this.#callbacks.wake()
  }

  #resetIdentity(): void {
    this.#memberId = noMember.memberId
    this.#generation = noMember.generation
  }

  /** Without retries: if it fails, the coordinator removes the member at the end of its session. */
  async #sendLeaveGroup(reason: string): Promise<void> {
    try {
      const connection = await this.#coordinator.connection()
      const member = {
        memberId: this.#memberId,
        groupInstanceId: this.#settings.groupInstanceId,
        reason,
      }
      const isSingle = (connection.version(leaveGroup) ?? 0) < 3
      await connection.call(leaveGroup, {
        groupId: this.#groupId,
        ...(isSingle ? { memberId: this.#memberId, members: [] } : { members: [member] }),
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
  }

  #now(): number {
    return this.#cluster.settings.host.clock.monotonic()
  }
}

function areSame(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each) => b.includes(each))
}
