/**
 * Only one registry of a cluster writes: the leader of the Kafka group `schema-registry`, in which
 * Confluent's registries are as well. All members get the same assignment, which names the leader.
 * Jackdaw's registry joins with its first change, and leaves again if another one leads.
 */
import { retryWaitMs } from '../../client/backoff.ts'
import type { Cluster } from '../../client/cluster.ts'
import { GroupCoordinator } from '../../client/consumer/group-coordinator.ts'
import { Heartbeats } from '../../client/consumer/heartbeats.ts'
import { ensureNone } from '../../client/result.ts'
import { within } from '../../client/within.ts'
import { pause } from '../../host/clock.ts'
import { heartbeat } from '../../protocol/apis/heartbeat.ts'
import { joinGroup } from '../../protocol/apis/join-group.ts'
import { leaveGroup } from '../../protocol/apis/leave-group.ts'
import { syncGroup } from '../../protocol/apis/sync-group.ts'
import { code, type ErrorName, KafkaError } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../protocol/schema.ts'
import { Refusal } from '../core/refusal.ts'
import { assignmentFor, type Identity, leaderIn } from './leader-election.ts'

export const groupId = 'schema-registry'
const protocolType = 'sr'
const protocolName = 'v0'

/** After a crash, the next leader has to wait so long. */
const sessionTimeoutMs = 6000
const heartbeatMs = 1000
/** Longer than a rebalance, in which all members have to join again. */
const joinTimeoutMs = 30_000
/** So long another leader is not asked for again, which would cost the group a rebalance. */
const leaderKnownForMs = 30_000

/** The group goes on, and this member has to join again. */
const rejoinErrors: readonly ErrorName[] = [
  'REBALANCE_IN_PROGRESS',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
]

export class Leadership {
  readonly #cluster: Cluster
  readonly #coordinator: GroupCoordinator
  readonly #heartbeats: Heartbeats
  readonly #identity: Identity
  #memberId = ''
  #generation = -1
  #joins = 0
  #isJoined = false
  #isLeader = false
  #joining: Promise<void> | null = null
  /** The address of another registry, at the last join. */
  #leader: string | null = null
  #leaderKnownUntil = Number.NEGATIVE_INFINITY

  constructor(cluster: Cluster, identity: Identity) {
    this.#cluster = cluster
    this.#identity = identity
    this.#coordinator = new GroupCoordinator(cluster, groupId)
    this.#heartbeats = new Heartbeats(cluster.settings.host.clock, () => this.#stayInGroup())
  }

  /** Returns the time until the next heartbeat. The next change reports errors that last. */
  async #stayInGroup(): Promise<number> {
    const generation = this.#generation
    const isConfirmed = await this.#isConfirmed().catch(() => false)
    // The others wait in a rebalance until this member joins again.
    if (!isConfirmed && generation === this.#generation) this.#join().catch(() => {})
    return heartbeatMs
  }

  /** The address of the registry that leads, or null if it is this one. Throws a Refusal. */
  async otherLeader(): Promise<string | null> {
    const { clock } = this.#cluster.settings.host
    if (clock.monotonic() < this.#leaderKnownUntil) return this.#leader
    const { ended } = await within(clock, 2 * joinTimeoutMs, this.#confirm())
    if (ended && this.#isLeader) return null
    await this.leave()
    if (this.#leader === null) {
      throw new Refusal(50004, `The group ${groupId} has not chosen a leader. Try again.`)
    }
    this.#leaderKnownUntil = clock.monotonic() + leaderKnownForMs
    return this.#leader
  }

  /** Changes whenever another registry may have led in between. */
  get term(): number {
    return this.#joins
  }

  /** The other leader does not answer. */
  forgetLeader(): void {
    this.#leaderKnownUntil = Number.NEGATIVE_INFINITY
  }

  /**
   * A heartbeat before each change proves that no other registry leads yet: it would have to wait
   * for the end of this member's session.
   */
  async #confirm(): Promise<void> {
    while (!this.#isJoined || !(await this.#isConfirmed())) await this.#join()
  }

  async #isConfirmed(): Promise<boolean> {
    const generation = this.#generation
    try {
      const connection = await this.#coordinator.connection()
      const { errorCode } = await connection.call(
        heartbeat,
        { groupId, generationId: generation, memberId: this.#memberId },
        { timeoutMs: sessionTimeoutMs },
      )
      ensureNone(errorCode)
      return true
    } catch (error) {
      if (generation === this.#generation) this.#handle(error)
      return false
    }
  }

  /** Throws an error that another attempt cannot solve. */
  #handle(error: unknown): void {
    this.#isJoined = false
    if (!(error instanceof KafkaError)) throw error
    if (this.#coordinator.handleError(error)) return
    if (!rejoinErrors.includes(error.error)) {
      if (error.fate === 'final') throw error
      return
    }
    if (error.error === 'REBALANCE_IN_PROGRESS') return
    // Another registry may lead already.
    this.#isLeader = false
    if (error.error === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
  }

  #join(): Promise<void> {
    this.#joining ??= this.#joinWithRetries().finally(() => {
      this.#joining = null
    })
    return this.#joining
  }

  async #joinWithRetries(): Promise<void> {
    const { settings } = this.#cluster
    for (let failures = 0; ; failures++) {
      try {
        return await this.#joinOnce()
      } catch (error) {
        this.#handle(error)
        await pause(settings.host.clock, retryWaitMs(settings, failures))
      }
    }
  }

  async #joinOnce(): Promise<void> {
    this.#heartbeats.stop()
    const connection = await this.#coordinator.connection()
    const joined = await this.#sendJoinGroup()
    const { generationId, memberId } = joined
    const isChoosing = joined.leader === memberId
    const { errorCode, assignment } = await connection.call(
      syncGroup,
      {
        ...{ groupId, generationId, memberId, protocolType, protocolName },
        assignments: isChoosing ? assignmentFor(joined.members) : [],
      },
      { timeoutMs: joinTimeoutMs },
    )
    ensureNone(errorCode)
    const leader = leaderIn(assignment)
    this.#generation = generationId
    this.#joins++
    this.#isLeader = leader?.memberId === memberId
    this.#leader = leader?.address ?? null
    this.#isJoined = true
    this.#heartbeats.start(heartbeatMs)
  }

  async #sendJoinGroup(): Promise<ResponseOf<typeof joinGroup>> {
    const connection = await this.#coordinator.connection()
    const identity = { ...this.#identity, leader: this.#isLeader }
    for (;;) {
      const response = await connection.call(
        joinGroup,
        {
          ...{ groupId, protocolType, memberId: this.#memberId },
          ...{ sessionTimeoutMs, rebalanceTimeoutMs: sessionTimeoutMs },
          protocols: [{ name: protocolName, metadata: Buffer.from(JSON.stringify(identity)) }],
        },
        { timeoutMs: joinTimeoutMs },
      )
      this.#memberId = response.memberId
      // The response to the first request only gives a member id (KIP-394).
      if (response.errorCode === code('MEMBER_ID_REQUIRED')) continue
      ensureNone(response.errorCode)
      return response
    }
  }

  /** Without retries: if it fails, the coordinator removes the member at the end of its session. */
  async leave(): Promise<void> {
    this.#heartbeats.stop()
    const memberId = this.#memberId
    this.#memberId = ''
    this.#generation = -1
    this.#isJoined = false
    this.#isLeader = false
    if (memberId === '') return
    try {
      const connection = await this.#coordinator.connection()
      const isSingle = (connection.version(leaveGroup) ?? 0) < 3
      await connection.call(leaveGroup, {
        groupId,
        ...(isSingle ? { memberId, members: [] } : { members: [{ memberId }] }),
      })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
  }
}
