/**
 * A member by the protocol of KIP-848. Its heartbeats carry its subscription and the partitions
 * that it owns. The responses carry the partitions that it shall own.
 *
 *   epoch 0 ──joined──▶ stable ⇄ reconciling (revokes, takes new partitions, reports them)
 *      ▲                   │
 *      └────── fenced ─────┘
 */
import { uuidFrom } from '../../base/uuid.ts'
import { consumerGroupHeartbeat } from '../../protocol/apis/consumer-group-heartbeat.ts'
import { type ErrorName, ignoreKafkaError, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import type { Connection } from '../../wire/connection.ts'
import type { Cluster } from '../cluster.ts'
import { ensureNone } from '../result.ts'
import { byTopic, type TopicPartition } from '../topic-partition.ts'
import type { CommitIdentity } from './commit.ts'
import { assignmentChange, type MemberCallbacks, type Membership } from './group.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import { Heartbeats } from './heartbeats.ts'
import type { ConsumerSettings } from './settings.ts'

const joinEpoch = 0
const leaveEpoch = -1
const protocolUnsupported = () =>
  new KafkaError(
    'UNSUPPORTED_VERSION',
    'The cluster does not support the new CONSUMER group protocol. Set group.protocol=classic on the consumer configs to revert to the CLASSIC protocol until the cluster is upgraded.',
  )

/** A static member may come back before its session ends (KIP-345). */
const staticLeaveEpoch = -2

/** The coordinator keeps its session timeout to itself, so a member assumes a short one. */
const assumedSession = { heartbeats: 3, msMin: 3000 }

const fencingErrors: readonly ErrorName[] = ['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID']

type HeartbeatResponse = ResponseOf<typeof consumerGroupHeartbeat>
type Target = NonNullable<HeartbeatResponse['assignment']>['topicPartitions']

export class ConsumerMember implements Membership {
  readonly #cluster: Cluster
  readonly #settings: ConsumerSettings
  readonly #groupId: string
  readonly #coordinator: GroupCoordinator
  readonly #callbacks: MemberCallbacks
  readonly #heartbeats: Heartbeats
  readonly #clientMemberId: string
  #memberId = ''
  #epoch = joinEpoch
  #intervalMs = 0
  /** The assignment from the coordinator, until `update` has applied it. */
  #target: Target | null = null
  /** The topic ID with which each name was last assigned. */
  #topicIds = new Map<string, string>()
  /** The IDs of the subscribed topics in the last metadata. */
  #listedIds: string | null = null
  #isFenced = false
  #hasStarted = false
  #error: KafkaError | null = null
  #polledAt: number
  /** When the last successful heartbeat was sent. */
  #confirmedAt = Number.NEGATIVE_INFINITY
  #sentTopics = ''
  #sentOwned = ''
  /**
   * After a failure either side may have missed something. To a heartbeat with all fields the
   * coordinator answers with the whole assignment.
   */
  #mustSendAll = true
  #isPollTimedOut = false
  #isLeaving = false

  constructor(
    cluster: Cluster,
    settings: ConsumerSettings & { groupId: string },
    group: { coordinator: GroupCoordinator; callbacks: MemberCallbacks },
  ) {
    this.#cluster = cluster
    this.#settings = settings
    this.#groupId = settings.groupId
    this.#coordinator = group.coordinator
    this.#callbacks = group.callbacks
    this.#clientMemberId = uuidFrom(cluster.settings.host.random)
    this.#polledAt = this.#now()
    this.#heartbeats = new Heartbeats(cluster.settings.host.clock, () => this.#heartbeat())
  }

  get needsUpdate(): boolean {
    return !this.#hasStarted || this.#target !== null || this.#isFenced || this.#error !== null
  }

  get mayHaveExpired(): boolean {
    const sessionMs = Math.max(assumedSession.heartbeats * this.#intervalMs, assumedSession.msMin)
    return this.#now() - this.#confirmedAt >= sessionMs + 2 * this.#cluster.longestRoundTripMs
  }

  polled(): void {
    this.#polledAt = this.#now()
    if (!this.#isPollTimedOut) return
    this.#isPollTimedOut = false
    this.#isFenced = true
  }

  topicsChanged(): void {
    const { cache } = this.#cluster
    const before = this.#listedIds
    this.#listedIds = this.#callbacks
      .topics()
      .map((topic) => cache.idOf(topic))
      .join()
    const isStable = this.#epoch > joinEpoch && this.#target === null
    const hasNewIds = isStable && before !== this.#listedIds
    if (hasNewIds || this.#topicsText() !== this.#sentTopics) this.#heartbeats.skipPause()
  }

  ownsTopic(topic: string, topicId: string | null): boolean {
    return this.#topicIds.get(topic) === topicId
  }

  identity(): CommitIdentity {
    const { groupInstanceId } = this.#settings
    return {
      groupId: this.#groupId,
      memberId: this.#memberId,
      generation: this.#epoch,
      groupInstanceId,
    }
  }

  async update(): Promise<void> {
    if (this.#error !== null) throw this.#error
    if (this.#isFenced) {
      this.#isFenced = false
      this.#target = null
      const owned = this.#callbacks.owned()
      if (owned.length > 0) await this.#callbacks.lose(owned)
      if (!this.#isLeaving) this.#heartbeats.start(0)
    }
    if (!this.#hasStarted) {
      this.#hasStarted = true
      this.#heartbeats.start(0)
    }
    if (this.#target !== null) await this.#reconcile(this.#target)
  }

  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#heartbeats.stop()
    if (!this.#hasStarted || this.#epoch < 0) return
    await this.#sendLeave()
  }

  /** Revokes partitions, then takes the new ones, and then reports them with a heartbeat. */
  async #reconcile(target: Target): Promise<void> {
    const assigned = await this.#withNames(target)
    if (assigned === null) return
    const partitions = assigned.map(({ topic, partition }) => ({ topic, partition }))
    const { added, removed } = assignmentChange(this.#callbacks.owned(), partitions)
    if (removed.length > 0) {
      await this.#callbacks.commitProcessed()
      await this.#callbacks.revoke(removed)
    }
    const hasNewIds = assigned.some(({ topic, topicId }) => !this.ownsTopic(topic, topicId))
    this.#topicIds = new Map(assigned.map(({ topic, topicId }) => [topic, topicId]))
    if (added.length > 0) await this.#callbacks.assign(added)
    if (this.#target === target) this.#target = null
    if (hasNewIds || added.length + removed.length > 0) this.#heartbeats.skipPause()
  }

  /** The assignment names topics by id. Null if the metadata does not have all of them. */
  async #withNames(target: Target): Promise<(TopicPartition & { topicId: string })[] | null> {
    const { cache } = this.#cluster
    const areKnown = () => target.every(({ topicId }) => cache.nameOf(topicId) !== null)
    if (!areKnown()) {
      await this.#cluster.refresh().catch(ignoreKafkaError)
      if (!areKnown()) {
        await new Promise<void>((resolve) => {
          const { clock } = this.#cluster.settings.host
          clock.schedule(this.#cluster.settings.retryBackoffMs, resolve, { keepAlive: true })
        })
        return null
      }
    }
    return target.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => ({ topic: cache.nameOf(topicId)!, topicId, partition })),
    )
  }

  /** Returns the time until the next heartbeat. */
  async #heartbeat(): Promise<number> {
    if (this.#now() - this.#polledAt > this.#settings.maxPollIntervalMs)
      return this.#leaveAfterTimeout()
    try {
      const connection = await this.#coordinator.connection()
      const sentAt = this.#now()
      const response = await this.#send(connection)
      ensureNone(response.errorCode, response.errorMessage)
      if (this.mayHaveExpired) this.#callbacks.wake()
      this.#confirmedAt = sentAt
      this.#handleResponse(response)
      return this.#intervalMs
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return this.#handleError(error)
    }
  }

  async #send(connection: Connection): Promise<HeartbeatResponse> {
    const version = connection.version(consumerGroupHeartbeat)
    if (version === null) throw new KafkaError('UNSUPPORTED_VERSION')
    // In version 0 the coordinator chooses the member id (KIP-1082).
    if (this.#memberId === '' && version >= 1) this.#memberId = this.#clientMemberId
    const isJoining = this.#epoch === joinEpoch
    const topics = this.#topicsText()
    const owned = isJoining ? [] : this.#ownedById()
    const ownedText = JSON.stringify(owned)
    const sendsAll = isJoining || this.#mustSendAll
    const { clientRack, maxPollIntervalMs, groupRemoteAssignor } = this.#settings
    const response = await connection.call(consumerGroupHeartbeat, {
      groupId: this.#groupId,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      instanceId: this.#settings.groupInstanceId,
      rackId: sendsAll && clientRack !== '' ? clientRack : null,
      rebalanceTimeoutMs: sendsAll ? maxPollIntervalMs : -1,
      subscribedTopicNames: sendsAll || topics !== this.#sentTopics ? JSON.parse(topics) : null,
      serverAssignor: sendsAll ? groupRemoteAssignor : null,
      topicPartitions: sendsAll || ownedText !== this.#sentOwned ? owned : null,
    })
    this.#mustSendAll = false
    this.#sentTopics = topics
    this.#sentOwned = ownedText
    return response
  }

  #handleResponse(response: HeartbeatResponse): void {
    this.#memberId = response.memberId ?? this.#memberId
    this.#epoch = response.memberEpoch
    this.#intervalMs = response.heartbeatIntervalMs
    if (response.assignment === null) return
    this.#target = response.assignment.topicPartitions
    this.#callbacks.wake()
  }

  #handleError(error: KafkaError): number {
    const { retryBackoffMs, imitatesKafka } = this.#cluster.settings
    this.#mustSendAll = true
    if (this.#coordinator.handleError(error) || error.fate !== 'final') return retryBackoffMs
    // The group is gone, as after a reset. For a joining member, it has another type instead.
    const isGroupGone = error.error === 'GROUP_ID_NOT_FOUND' && this.#epoch !== joinEpoch
    if ((isGroupGone && !imitatesKafka) || fencingErrors.includes(error.error)) {
      this.#epoch = joinEpoch
      this.#isFenced = true
      this.#heartbeats.stop()
    } else this.#error = error.error === 'UNSUPPORTED_VERSION' ? protocolUnsupported() : error
    this.#callbacks.wake()
    return Math.max(this.#intervalMs, retryBackoffMs)
  }

  async #leaveAfterTimeout(): Promise<number> {
    this.#heartbeats.stop()
    this.#isPollTimedOut = true
    this.#epoch = joinEpoch
    await this.#sendLeave()
    return this.#intervalMs
  }

  /** Without retries: if it fails, the coordinator removes the member at the end of its session. */
  async #sendLeave(): Promise<void> {
    const isStatic = this.#settings.groupInstanceId !== null
    try {
      const connection = await this.#coordinator.connection()
      await connection.call(consumerGroupHeartbeat, {
        groupId: this.#groupId,
        memberId: this.#memberId,
        memberEpoch: isStatic ? staticLeaveEpoch : leaveEpoch,
        instanceId: this.#settings.groupInstanceId,
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
  }

  #ownedById() {
    return [...byTopic(this.#callbacks.owned())].map(([name, list]) => ({
      topicId: this.#topicIds.get(name)!,
      partitions: list.map(({ partition }) => partition),
    }))
  }

  #topicsText(): string {
    return JSON.stringify([...this.#callbacks.topics()].sort())
  }

  #now(): number {
    return this.#cluster.settings.host.clock.monotonic()
  }
}
