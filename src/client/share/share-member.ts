/**
 * A member of a share group. Its heartbeats carry its topics, and the responses carry its
 * partitions. Members share partitions, so a new assignment holds at once and nothing is revoked.
 */
import { uuidFrom } from '../../base/uuid.ts'
import { shareGroupHeartbeat } from '../../protocol/apis/share-group-heartbeat.ts'
import { type ErrorName, KafkaError } from '../../protocol/errors.ts'
import { retryWaitMs } from '../backoff.ts'
import type { Cluster } from '../cluster.ts'
import { GroupCoordinator } from '../consumer/group-coordinator.ts'
import { Heartbeats } from '../consumer/heartbeats.ts'
import { ensureNone } from '../result.ts'
import type { ShareSettings } from './settings.ts'

const joinEpoch = 0
const leaveEpoch = -1

const fencingErrors: readonly ErrorName[] = ['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID']

/**
 * The first assignment of a new group is empty, because its partitions have no state yet. A member
 * without partitions sends so many heartbeats early, instead of waiting for the whole interval.
 */
const earlyHeartbeatsMax = 8

const protocolUnsupported = () =>
  new KafkaError(
    'UNSUPPORTED_VERSION',
    'The cluster does not support the share group protocol. To use share groups, the cluster must have the share group protocol enabled.',
  )

export type MemberEvents = {
  readonly onAssignment: () => void
  readonly onError: (error: KafkaError) => void
}

export class ShareMember {
  readonly memberId: string
  assignment: readonly { readonly topicId: string; readonly partitions: readonly number[] }[] = []
  readonly #cluster: Cluster
  readonly #settings: ShareSettings
  readonly #events: MemberEvents
  readonly #coordinator: GroupCoordinator
  readonly #heartbeats: Heartbeats
  #topics: readonly string[] = []
  #epoch = joinEpoch
  /** Null after a failure. A heartbeat with topics gets the whole assignment. */
  #sentTopics: readonly string[] | null = null
  #earlyHeartbeats = 0
  #polledAt = 0
  #isActive = false
  /** Whether the coordinator may know this member. */
  #hasSent = false

  constructor(cluster: Cluster, settings: ShareSettings, events: MemberEvents) {
    const { random, clock } = cluster.settings.host
    this.memberId = uuidFrom(random)
    this.#cluster = cluster
    this.#settings = settings
    this.#events = events
    this.#coordinator = new GroupCoordinator(cluster, settings.groupId)
    this.#heartbeats = new Heartbeats(clock, () => this.#heartbeat())
  }

  subscribe(topics: readonly string[]): void {
    this.#topics = [...topics]
    this.#earlyHeartbeats = 0
    this.#heartbeats.skipPause()
  }

  /** Joins the group if this is no member, and restarts the time of `max.poll.interval.ms`. */
  polled(): void {
    this.#polledAt = this.#now()
    if (this.#isActive || this.#topics.length === 0) return
    this.#isActive = true
    this.#heartbeats.start(0)
  }

  /** Without retries: if it fails, the coordinator removes the member at the end of its session. */
  async leave(): Promise<void> {
    this.#isActive = false
    this.#heartbeats.stop()
    this.#forgetMembership()
    if (!this.#hasSent) return
    this.#hasSent = false
    const { groupId } = this.#settings
    try {
      const connection = await this.#coordinator.connection()
      const request = { groupId, memberId: this.memberId, memberEpoch: leaveEpoch }
      await connection.call(shareGroupHeartbeat, request)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#coordinator.handleError(error)
    }
  }

  /** Returns the time until the next heartbeat. */
  async #heartbeat(): Promise<number> {
    const { groupId, clientRack, maxPollIntervalMs } = this.#settings
    if (this.#now() - this.#polledAt > maxPollIntervalMs) return this.leave().then(() => 0)
    try {
      const connection = await this.#coordinator.connection()
      if (!this.#isActive) return 0
      const topics = this.#topics
      const sendsAll = topics !== this.#sentTopics
      this.#hasSent = true
      const response = await connection.call(shareGroupHeartbeat, {
        groupId,
        memberId: this.memberId,
        memberEpoch: this.#epoch,
        rackId: sendsAll && clientRack !== '' ? clientRack : null,
        subscribedTopicNames: sendsAll || this.#epoch === joinEpoch ? [...topics] : null,
      })
      if (!this.#isActive) return 0
      ensureNone(response.errorCode, response.errorMessage)
      this.#sentTopics = topics
      this.#epoch = response.memberEpoch
      if (response.assignment !== null) {
        this.assignment = response.assignment.topicPartitions
        this.#events.onAssignment()
      }
      return this.#pauseMs(response.heartbeatIntervalMs)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#handleError(error)
      return this.#cluster.settings.retryBackoffMs
    }
  }

  #pauseMs(intervalMs: number): number {
    const hasPartitions = this.assignment.some(({ partitions }) => partitions.length > 0)
    if (hasPartitions || this.#earlyHeartbeats >= earlyHeartbeatsMax) return intervalMs
    return Math.min(intervalMs, retryWaitMs(this.#cluster.settings, this.#earlyHeartbeats++))
  }

  #handleError(error: KafkaError): void {
    this.#sentTopics = null
    if (this.#coordinator.handleError(error) || error.fate !== 'final' || !this.#isActive) return
    // A group can be deleted after it has removed this member. Joining creates it again.
    const isDeleted = error.error === 'GROUP_ID_NOT_FOUND' && this.#epoch !== joinEpoch
    if (isDeleted || fencingErrors.includes(error.error)) return this.#forgetMembership()
    this.#isActive = false
    this.#heartbeats.stop()
    this.#events.onError(error.error === 'UNSUPPORTED_VERSION' ? protocolUnsupported() : error)
  }

  #forgetMembership(): void {
    this.#epoch = joinEpoch
    this.#sentTopics = null
    this.#earlyHeartbeats = 0
    this.assignment = []
  }

  #now(): number {
    return this.#cluster.settings.host.clock.monotonic()
  }
}
