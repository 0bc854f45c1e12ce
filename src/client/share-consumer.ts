/**
 * Reads records as a member of a share group (KIP-932). Call `subscribe`, and then `poll` for runs
 * of records, whose `next()` gives them one by one. The broker locks these records for this member
 * until it acknowledges them. Nothing is fetched ahead, because each lock has a time limit and
 * counts as a delivery.
 */
import { KafkaError } from '../protocol/errors.ts'
import { retryWaitMs } from './backoff.ts'
import { Cluster } from './cluster.ts'
import { Signal } from './consumer/signal.ts'
import { areTopicsMissing, namingGroup, topicError } from './consumer/subscription.ts'
import type { ClientOptions } from './settings.ts'
import { type ShareOptions, type ShareSettings, shareSettings } from './share/settings.ts'
import { ShareMember } from './share/share-member.ts'
import type { SharePartition, ShareRun } from './share/share-run.ts'
import { type Acknowledged, ShareSession } from './share/share-session.ts'
import { within } from './within.ts'

const closeTimeoutMsDefault = 30_000

/** Only the session that has acquired records can acknowledge them. */
type Held = { readonly run: ShareRun; readonly session: ShareSession }

export class ShareConsumer {
  readonly cluster: Cluster
  readonly settings: ShareSettings
  /** Called with each answer to acknowledgements. Records with an error may be delivered again. */
  onAcknowledged: (results: readonly Acknowledged[]) => void = () => {}
  readonly #ownsCluster: boolean
  readonly #member: ShareMember
  readonly #signal: Signal
  /** By broker, the one that has fetched last at the end. */
  readonly #sessions = new Map<number, ShareSession>()
  readonly #refreshing = { isRunning: false, retryAt: 0, failures: 0 }
  #topics: readonly string[] = []
  #held: Held[] = []
  /** The next `poll` throws it. */
  #error: KafkaError | null = null
  #isWokenUp = false
  #isClosed = false

  /** A cluster serves one share consumer, because a fetch that waits blocks its connection. */
  constructor(options: ClientOptions | Cluster, shareOptions: ShareOptions) {
    this.#ownsCluster = !(options instanceof Cluster)
    this.cluster = options instanceof Cluster ? options : new Cluster(options)
    this.settings = shareSettings(shareOptions, this.cluster.settings)
    this.#signal = new Signal(this.cluster.settings.host.clock)
    this.#member = new ShareMember(this.cluster, this.settings, {
      onAssignment: () => this.#signal.raise(),
      onError: (error) => this.#fail(error),
    })
  }

  get memberId(): string {
    return this.#member.memberId
  }

  /** The next `poll` joins the group. */
  subscribe(topics: readonly string[]): void {
    this.cluster.unwatch(this.#topics)
    this.cluster.watch(topics)
    this.#topics = topics
    this.#member.subscribe(topics)
  }

  /** The partitions that the group has assigned to this member, as far as the metadata has them. */
  assignment(): SharePartition[] {
    return this.#member.assignment.flatMap(({ topicId, partitions }) => {
      const topic = this.cluster.cache.nameOf(topicId)
      if (topic !== null) return partitions.map((partition) => ({ topic, topicId, partition }))
      this.cluster.markStale()
      return []
    })
  }

  /**
   * Sends the acknowledgements, and returns new runs or the rest of the last ones. Returns none
   * after the timeout and after `wakeup`. Throws errors that no retry can solve.
   */
  async poll(timeoutMs: number): Promise<ShareRun[]> {
    const deadline = this.#now() + timeoutMs
    this.#ensureOpen()
    this.#acceptImplicitly()
    if (this.#held.some(({ run }) => run.hasUnacknowledged)) {
      const text = 'All records must be acknowledged in explicit acknowledgement mode.'
      throw new KafkaError('INVALID_REQUEST', text)
    }
    this.#collect()
    this.#held = this.#held.filter(({ run }) => !run.isOver || run.hasRenewed)
    for (let isLate = false; ; isLate = this.#now() >= deadline) {
      this.#ensureOpen()
      this.#throwError()
      this.#member.polled()
      const isOver = this.#takeWakeup() || isLate || this.#held.length > 0
      const now = this.#now()
      if (!isOver) this.#fetch(now)
      for (const session of this.#sessions.values()) void session.acknowledge()
      if (isOver) return this.#held.map(({ run }) => run)
      this.#refresh()
      await this.#signal.wait(Math.max(0, Math.min(deadline - now, this.#waitMaxMs(now))))
    }
  }

  /** Lets the current `poll` return at once, or the next one if none is running. */
  wakeup(): void {
    this.#isWokenUp = true
    this.#signal.raise()
  }

  /** Sends the acknowledgements now, and returns the answers. */
  async commit(): Promise<Acknowledged[]> {
    this.#ensureOpen()
    this.#acceptImplicitly()
    this.#collect()
    const sessions = [...this.#sessions.values()]
    return (await Promise.all(sessions.map((session) => session.acknowledge()))).flat()
  }

  /**
   * Sends the acknowledgements, and leaves the group. All records without an acknowledgement are
   * released, also in the mode `implicit`.
   */
  async close({ timeoutMs = closeTimeoutMsDefault }: { timeoutMs?: number } = {}): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#signal.raise()
    this.#collect()
    const closed = [...this.#sessions.values()].map((session) => session.close())
    const left = Promise.all([...closed, this.#member.leave()])
    try {
      await within(this.cluster.settings.host.clock, timeoutMs, left)
    } finally {
      if (this.#ownsCluster) this.cluster.close()
    }
  }

  #acceptImplicitly(): void {
    if (this.settings.acknowledgementMode !== 'implicit') return
    for (const { run } of this.#held) run.acknowledgeAll('accept')
  }

  #collect(): void {
    for (const { run, session } of this.#held) session.collect(run)
  }

  /** With `record_limit`, the leaders take turns, so that one poll keeps to the limit. */
  #fetch(now: number): void {
    const wanted = this.#assignmentByLeader()
    const isInTurns = this.settings.acquireMode === 'record_limit'
    const sessions = [...this.#sessions]
    if (isInTurns && sessions.some(([, session]) => !session.isIdle)) return
    for (const [brokerId, session] of sessions) {
      const partitions = wanted.get(session) ?? []
      if (!session.isIdle || now < session.retryAt) continue
      if (partitions.length === 0 && !session.hasPartitions) continue
      session.fetch(partitions)
      if (!isInTurns) continue
      this.#sessions.delete(brokerId)
      this.#sessions.set(brokerId, session)
      return
    }
  }

  #assignmentByLeader(): Map<ShareSession, SharePartition[]> {
    const byLeader = new Map<ShareSession, SharePartition[]>()
    for (const at of this.assignment()) {
      const leader = this.cluster.leaderOf(at.topic, at.partition)
      if (leader === null) {
        this.cluster.markStale()
        this.cluster.outages.warnIfLeaderless([at])
        continue
      }
      const session = this.#sessionWith(leader.id)
      if (!byLeader.has(session)) byLeader.set(session, [])
      byLeader.get(session)!.push(at)
    }
    return byLeader
  }

  #sessionWith(brokerId: number): ShareSession {
    const known = this.#sessions.get(brokerId)
    if (known !== undefined) return known
    const session: ShareSession = new ShareSession(this.cluster, this.settings, {
      brokerId,
      memberId: this.memberId,
      events: {
        onRecords: (run) => this.#held.push({ run, session }),
        onAcknowledged: (results) => this.onAcknowledged(results),
        onIdle: () => this.#signal.raise(),
        onError: (error) => this.#fail(error),
      },
    })
    this.#sessions.set(brokerId, session)
    return session
  }

  /** A missing topic may take long to appear, so the back-off grows until then. */
  #refresh(): void {
    const { cluster } = this
    const refreshing = this.#refreshing
    const isMissing = () => areTopicsMissing({ topics: this.#topics }, cluster.cache)
    if (isMissing()) cluster.markStale()
    if (!cluster.isStale || refreshing.isRunning || this.#now() < refreshing.retryAt) return
    refreshing.isRunning = true
    const refresh = async () => {
      try {
        await cluster.ensureFresh({ create: this.settings.allowAutoCreateTopics })
        if (!isMissing()) refreshing.failures = 0
        this.#error ??= topicError(this.#topics, cluster.cache)
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        if (error.fate === 'final') this.#fail(error)
      }
      refreshing.isRunning = false
      refreshing.retryAt = this.#now() + retryWaitMs(cluster.settings, refreshing.failures++)
      this.#signal.raise()
    }
    void refresh()
  }

  /** Back-offs and `max.poll.interval.ms` need another look after this time. */
  #waitMaxMs(now: number): number {
    const isBackingOff =
      this.cluster.isStale || [...this.#sessions.values()].some(({ retryAt }) => retryAt > now)
    return isBackingOff ? this.cluster.settings.retryBackoffMs : this.settings.maxPollIntervalMs / 3
  }

  #takeWakeup(): boolean {
    const wasWoken = this.#isWokenUp
    this.#isWokenUp = false
    return wasWoken
  }

  #fail(error: KafkaError): void {
    this.#error ??= namingGroup(error, this.settings.groupId)
    this.#signal.raise()
  }

  #throwError(): void {
    const error = this.#error
    this.#error = null
    if (error !== null) throw error
  }

  #ensureOpen(): void {
    if (!this.#isClosed) return
    throw new KafkaError('INVALID_REQUEST', 'This consumer has already been closed.')
  }

  #now(): number {
    return this.cluster.settings.host.clock.monotonic()
  }
}
