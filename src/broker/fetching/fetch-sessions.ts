/**
 * Incremental fetch sessions (KIP-227): the broker remembers which partitions a client fetches, the
 * client sends only changes, and a response holds only partitions with news.
 * `max.incremental.fetch.session.cache.slots` limits the number of sessions. When every slot is
 * taken, a new session replaces one that is stale or worth less; otherwise the client fetches
 * without a session.
 */
import type { Clock } from '../../host/clock.ts'
import type { fetch } from '../../protocol/apis/fetch.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { RequestOf } from '../../protocol/schema.ts'
import type { FetchTarget } from './fetch-target.ts'
import { type FetchingFollower, FollowerPartitions } from './idle-partitions.ts'
import type { ReadOutcome } from './read-partition.ts'

type FetchRequest = RequestOf<typeof fetch>
export interface FetchPlan {
  readonly error: ErrorName | 'NONE'
  readonly sessionId: number
  /** The partitions to read. For a follower, they can become more while its fetch waits. */
  readonly targets: Iterable<FetchTarget>
  /** Whether the response leaves out partitions without news. */
  readonly incremental: boolean
  readonly session: Session | null
  /** Null for a consumer, and without a session. */
  readonly follower: FollowerPartitions | null
}

interface Session {
  readonly id: number
  /** Whether requests have topic ids or names. It cannot change within a session. */
  readonly byId: boolean
  /** Null for a consumer. */
  readonly follower: FollowerPartitions | null
  readonly createdAt: number
  epoch: number
  lastUsedAt: number
  readonly targets: Map<string, FetchTarget>
}

const finalEpoch = -1
const initialEpoch = 0
const epochMax = 2 ** 31 - 1
/**
 * A session that was idle for longer is stale, and one that has been in use for longer may be
 * replaced by a larger one. The limit is Kafka's own and cannot be configured: without it, clients
 * that come and go would replace each other's sessions all the time.
 */
const evictableAfterMs = 120_000

export interface FetchingClient {
  /** The request has topic ids instead of names. */
  readonly byId: boolean
  /** Null for a consumer. */
  readonly follower: FetchingFollower | null
}

export class FetchSessions {
  readonly #slots: number
  readonly #random: { number(): number }
  readonly #clock: Pick<Clock, 'monotonic'>
  /** Ordered by the last use: the first session has been idle for longest. */
  readonly #sessions = new Map<number, Session>()

  constructor(options: {
    slots: number
    random: { number(): number }
    clock: Pick<Clock, 'monotonic'>
  }) {
    this.#slots = options.slots
    this.#random = options.random
    this.#clock = options.clock
  }

  get size(): number {
    return this.#sessions.size
  }

  /** The name and the id of each topic in a session. Only one of the two is set. */
  listTopics(sessionId: number): string[] {
    const targets = this.#sessions.get(sessionId)?.targets.values() ?? []
    return [...targets].flatMap(({ topic, topicId }) => [topic, topicId])
  }

  plan(request: FetchRequest, client: FetchingClient): FetchPlan {
    const { sessionId, sessionEpoch } = request
    if (sessionEpoch === finalEpoch || sessionEpoch === initialEpoch) {
      this.#end(sessionId)
      const targets = targetsOf(request)
      const session = sessionEpoch === initialEpoch ? this.#begin(targets, client) : null
      return full(session, targets)
    }
    const session = this.#sessions.get(sessionId)
    if (session === undefined) return refused('FETCH_SESSION_ID_NOT_FOUND')
    if (session.epoch !== sessionEpoch) return refused('INVALID_FETCH_SESSION_EPOCH')
    if (session.byId !== client.byId) return refused('FETCH_SESSION_TOPIC_ID_ERROR')
    update(session, request)
    if (session.targets.size === 0) {
      this.#end(sessionId)
      return full(null, session.targets)
    }
    this.#sessions.delete(sessionId)
    this.#sessions.set(sessionId, session)
    session.epoch = session.epoch === epochMax ? 1 : session.epoch + 1
    session.lastUsedAt = this.#clock.monotonic()
    const follower = client.follower === null ? null : session.follower
    if (client.follower !== null) {
      follower?.fetched(client.follower, session.targets.values(), this.#clock.monotonic())
    }
    const targets = follower?.due ?? [...session.targets.values()]
    return { error: 'NONE', sessionId, targets, incremental: true, session, follower }
  }

  /**
   * Forgets the session of a full fetch whose response has no partitions, or whose client has gone:
   * it never learns the id of the session.
   */
  abandon({ session, incremental }: FetchPlan): void {
    if (session !== null && !incremental) this.#end(session.id)
  }

  #end(id: number): void {
    this.#sessions.get(id)?.follower?.close()
    this.#sessions.delete(id)
  }

  #begin(targets: Map<string, FetchTarget>, client: FetchingClient): Session | null {
    const { byId } = client
    // A follower's session replaces others, so only a client with that right may begin one.
    if (client.follower?.isAllowed === false) return null
    if (client.follower !== null) this.#endOlder(client.follower)
    if (!this.#makeRoom({ ...client, targets })) return null
    const now = this.#clock.monotonic()
    const times = { createdAt: now, lastUsedAt: now }
    const follower =
      client.follower === null ? null : new FollowerPartitions(client.follower, targets.values())
    if (client.follower !== null) follower?.fetched(client.follower, [], this.#clock.monotonic())
    const session = { id: this.#freshId(), byId, follower, ...times, epoch: 1, targets }
    this.#sessions.set(session.id, session)
    return session
  }

  /**
   * Ends the sessions of the follower's previous process. Each may have thousands of partitions.
   */
  #endOlder({ replicaId, replicaEpoch }: FetchingFollower): void {
    for (const { id, follower } of [...this.#sessions.values()]) {
      if (follower?.replicaId === replicaId && follower.replicaEpoch < replicaEpoch) this.#end(id)
    }
  }

  /** Evicts a session if no slot is free; false if none may be evicted for the new one. */
  #makeRoom(candidate: Ranked): boolean {
    if (this.#sessions.size < this.#slots) return true
    const [oldest] = this.#sessions.values()
    if (oldest === undefined) return false
    const isStale = this.#clock.monotonic() - oldest.lastUsedAt > evictableAfterMs
    const evicted = isStale ? oldest : this.#leastValuableBelow(candidate)
    if (evicted === null) return false
    this.#end(evicted.id)
    return true
  }

  #leastValuableBelow(candidate: Ranked): Session | null {
    let least: Session | null = null
    for (const session of this.#sessions.values()) {
      const isSettled = session.lastUsedAt - session.createdAt > evictableAfterMs
      const isEvictable = isSettled || (isFollower(candidate) && !isFollower(session))
      if (isEvictable && isWorthLess(session, least ?? candidate)) least = session
    }
    return least
  }

  #freshId(): number {
    for (;;) {
      const id = 1 + Math.floor(this.#random.number() * (epochMax - 1))
      if (!this.#sessions.has(id)) return id
    }
  }
}

interface Ranked {
  /** Null for a consumer. */
  readonly follower: object | null
  readonly targets: ReadonlyMap<string, FetchTarget>
}

const isFollower = ({ follower }: Ranked): boolean => follower !== null

/** A follower's session is worth more than a consumer's, then the one with more partitions. */
function isWorthLess(one: Ranked, other: Ranked): boolean {
  if (isFollower(one) !== isFollower(other)) return isFollower(other)
  return one.targets.size < other.targets.size
}

/**
 * Moves a partition whose records were sent to the end of its session. Otherwise the first
 * partitions could use up `maxBytes` of every response.
 */
export function moveToEnd(plan: FetchPlan, target: FetchTarget): void {
  if (plan.session === null || !plan.incremental) return
  const key = keyOf(target.topic, target.topicId, target.requested.partition)
  plan.session.targets.delete(key)
  plan.session.targets.set(key, target)
  plan.follower?.moveToEnd(target)
}

export const hasNews = (known: FetchTarget, outcome: ReadOutcome): boolean =>
  outcome.records.length > 0 ||
  outcome.error !== 'NONE' ||
  outcome.divergingEpoch !== null ||
  outcome.preferredReadReplica !== null ||
  outcome.highWatermark !== known.highWatermark ||
  outcome.lastStableOffset !== known.lastStableOffset ||
  outcome.logStartOffset !== known.logStartOffset

/**
 * Remembers what the response says. After an error or a divergence, the next success is news,
 * because a follower that has to truncate ignores the high watermark.
 */
export function remember(target: FetchTarget, outcome: ReadOutcome): void {
  const isSuccess = outcome.error === 'NONE' && outcome.divergingEpoch === null
  target.highWatermark = isSuccess ? outcome.highWatermark : -1n
  target.lastStableOffset = outcome.lastStableOffset
  target.logStartOffset = outcome.logStartOffset
}

const full = (session: Session | null, targets: Map<string, FetchTarget>): FetchPlan => ({
  error: 'NONE',
  sessionId: session?.id ?? 0,
  targets: [...targets.values()],
  incremental: false,
  session,
  follower: session?.follower ?? null,
})

const refused = (error: ErrorName): FetchPlan => ({
  error,
  sessionId: 0,
  targets: [],
  incremental: false,
  session: null,
  follower: null,
})

function targetsOf(request: FetchRequest): Map<string, FetchTarget> {
  const targets = new Map<string, FetchTarget>()
  add(targets, request)
  return targets
}

function update({ targets, follower }: Session, request: FetchRequest): void {
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    for (const partition of partitions) {
      const key = keyOf(topic, topicId, partition)
      const target = targets.get(key)
      if (target !== undefined) follower?.forget(target)
      targets.delete(key)
    }
  }
  add(targets, request, (target) => follower?.requested(target))
}

function add(
  targets: Map<string, FetchTarget>,
  request: FetchRequest,
  onTarget: (target: FetchTarget) => void = () => {},
): void {
  for (const { topic, topicId, partitions } of request.topics) {
    for (const requested of partitions) {
      const key = keyOf(topic, topicId, requested.partition)
      const unknown = { highWatermark: -1n, lastStableOffset: -1n, logStartOffset: -1n }
      const target = targets.get(key) ?? { topic, topicId, requested, ...unknown }
      target.requested = requested
      targets.set(key, target)
      onTarget(target)
    }
  }
}

// A request has either names or ids, and the other one is empty.
const keyOf = (topic: string, topicId: string, partition: number): string =>
  `${topic}/${topicId}/${partition}`
