/** Decides whether a call retries, does without a broker or a leader, or fails, and says why. */
import { type ErrorClass, isErrorIn, KafkaError } from '../protocol/errors.ts'
import { coordinatorPartition } from '../protocol/names.ts'
import type { Connections, Purpose } from './connections.ts'
import { silenceMs } from './health.ts'
import type { LocalEvidence } from './local-evidence.ts'
import type { MetadataCache } from './metadata-cache.ts'
import { formatOutageWarning, type QuorumOutage } from './quorum-outage.ts'
import type { ClientSettings } from './settings.ts'
import { keyOf, type TopicPartition } from './topic-partition.ts'
import { explainLeaderless, MissingPartition, Unanswered, Unavailable } from './unavailable.ts'

/** How long a report waits for a coordinator to load, so that it ends within `failoverMs`. */
const loadingMs = 15_000
/** A broker whose coordinator has refused for this long may be cut off, with outdated metadata. */
const suspectAfterMs = 1000
/** Refusals that are further apart than this belong to different outages. */
const refusalGapMs = 10_000
/** The local processes are looked at after every second check of the brokers, at most. */
const checksPerLook = 2

export class Outages {
  readonly #settings: ClientSettings
  readonly #cache: MetadataCache
  readonly #connections: Connections
  /** When a call first needed each broker that is missing from the metadata. */
  readonly #unlistedSince = new Map<number, number>()
  /** The start of each partition's last outage that the user has heard of. */
  readonly #warned = new Map<string, number>()
  /** When each subject of `awaitsFailover` first failed after its last success. */
  readonly #failingSince = new WeakMap<object, number>()
  #jobs = 0
  #retries = 0
  /** When each broker's coordinator first and last said that it isn't ready. */
  readonly #refusals = new Map<number, { since: number; lastAt: number }>()
  #isReport = false
  #missingWaitMs = Number.POSITIVE_INFINITY
  #hasVerdict = false
  #isQuorumSilent = false
  #lostMajority: QuorumOutage | null = null
  #local: LocalEvidence | null = null
  #warnedOfQuorum: string | null = null
  #checks = 0
  /** Looking at processes can cost a `ps`, so a client that makes progress only looks once. */
  #isLookDue = true

  constructor(settings: ClientSettings, cache: MetadataCache, connections: Connections) {
    this.#settings = settings
    this.#cache = cache
    this.#connections = connections
    if (settings.findLostMajority) connections.onCheck = (isWaiting) => void this.#look(isWaiting)
  }

  /**
   * Declares that the client only shows what it finds. It then waits for no broker or leader
   * without a majority, and less long for a coordinator. A timeout of the user's keeps the waits.
   * `hasVerdict` says that a screen with short deadlines will name a lost majority by itself.
   */
  async beginReport({ hasVerdict = false } = {}): Promise<void> {
    this.#hasVerdict = hasVerdict
    this.#isReport = this.#settings.skipsOutages && this.#settings.userTimeoutMs === 0
    await this.checkMajority()
  }

  get isReport(): boolean {
    return this.#isReport
  }

  /** Whether this is a report on a cluster that is proven to have no majority. */
  get isWaitingFutile(): boolean {
    return this.#isReport && this.#lostMajority !== null
  }

  /** Null unless the local processes prove that the metadata quorum has lost its majority. */
  async checkMajority(): Promise<QuorumOutage | null> {
    const lost = (await this.#settings.findLostMajority?.()) ?? null
    if (lost === null && this.#lostMajority !== null) this.#warnedOfQuorum = null
    this.#lostMajority = lost
    return lost
  }

  /** Null unless this is the local cluster. The client then avoids its isolated brokers. */
  async readLocalEvidence(): Promise<LocalEvidence | null> {
    this.#local = (await this.#settings.readLocalEvidence?.()) ?? null
    return this.#local
  }

  /** The last result of `readLocalEvidence`. */
  get localEvidence(): LocalEvidence | null {
    return this.#local
  }

  /**
   * Throws a retriable error while the majority is known to be lost. A controller that hasn't
   * noticed yet would log a change and commit it later, and the retry would then be refused.
   */
  async requireMajority(): Promise<void> {
    const outage = await this.checkMajority()
    if (outage === null) return
    this.warnOfQuorum(outage)
    throw new KafkaError('NETWORK_EXCEPTION', 'the cluster has no controller')
  }

  /** Warns once for each outage. */
  warnOfQuorum(outage: QuorumOutage | null): void {
    if (outage === null || outage.problem === this.#warnedOfQuorum) return
    this.#warnedOfQuorum = outage.problem
    this.#settings.warn(formatOutageWarning(outage))
  }

  async #look(isWaiting: boolean): Promise<void> {
    this.#isLookDue ||= isWaiting || this.#lostMajority !== null
    if (++this.#checks % checksPerLook !== 0 || !this.#isLookDue) return
    this.#isLookDue = false
    const outage = await this.checkMajority()
    if (!(this.#isReport && this.#hasVerdict)) this.warnOfQuorum(outage)
  }

  noteQuorum({ isSilent }: { readonly isSilent: boolean }): void {
    this.#isQuorumSilent = isSilent
  }

  /**
   * Whether a report should stop waiting for a failover, which needs the quorum. Silence alone isn't
   * enough, because the request may have been forwarded to a frozen leader that is being replaced.
   */
  get isFailoverUnlikely(): boolean {
    if (!this.#isReport || !this.#isQuorumSilent) return false
    const ids = [...this.#cache.brokers.keys()]
    const outCount = ids.filter((id) => !this.isResponsive(id)).length
    return outCount > 1 && 2 * outCount >= ids.length
  }

  /** Producers and consumers schedule their own retries, which begin with new metadata. */
  noteRefresh(): void {
    this.#isLookDue = true
  }

  /** Null unless a report needn't try this broker. */
  findAbsence(id: number): Unavailable | null {
    const absent = this.isWaitingFutile && this.#lostMajority!.absent.find((at) => at.id === id)
    return absent ? new Unavailable('unreachable', [id], `broker ${id} is ${absent.state}`) : null
  }

  /** Whether a broker is out, or a coordinator has kept refusing. */
  get hasSeenTrouble(): boolean {
    const { brokers, topics } = this.#cache
    return (
      [...brokers.keys()].some((id) => !this.isResponsive(id) || this.isSuspect(id)) ||
      [...topics.values()].some(({ partitions }) =>
        partitions.some(({ replicas }) => replicas.some((id) => !brokers.has(id))),
      )
    )
  }

  /** Takes a coordinator's error. Null unless a report should now do without its `subjects`. */
  noteRefusal(id: number, cause: KafkaError, subjects: string): Unavailable | null {
    const isUnready =
      cause.error === 'COORDINATOR_LOAD_IN_PROGRESS' || cause.error === 'COORDINATOR_NOT_AVAILABLE'
    if (!isUnready || !this.#settings.skipsOutages) return null
    const lastAt = this.#now()
    const since = this.#findRefusal(id)?.since ?? lastAt
    this.#refusals.set(id, { since, lastAt })
    const isOverdue = this.#isReport && lastAt - since >= loadingMs
    if (!isOverdue && !this.isWaitingFutile && !this.isFailoverUnlikely) return null
    const text = `broker ${id} hasn't been able to load its ${subjects}`
    return new Unavailable('unreachable', [id], text, { cause })
  }

  /** Whether another broker's metadata deserves more trust. */
  isSuspect(id: number): boolean {
    if (this.#local?.isolated.includes(id)) return true
    const refusal = this.#findRefusal(id)
    return refusal !== null && refusal.lastAt - refusal.since >= suspectAfterMs
  }

  get hasSuspects(): boolean {
    if (this.#local?.isolated.length) return true
    return [...this.#refusals.keys()].some((id) => this.isSuspect(id))
  }

  #findRefusal(id: number): { since: number; lastAt: number } | null {
    const refusal = this.#refusals.get(id)
    return refusal !== undefined && this.#now() - refusal.lastAt < refusalGapMs ? refusal : null
  }

  /**
   * Makes calls wait out their timeouts, because a job that has begun shouldn't stop half done.
   * Returns the function that ends this.
   */
  persist(): () => void {
    this.#jobs++
    return () => void this.#jobs--
  }

  /**
   * Whether another attempt may follow. A request is retried after any error that isn't final, but
   * an item of a response only after those in `retriable`.
   */
  shouldRetry(
    error: KafkaError,
    retriable: readonly ErrorClass[] = [],
    { isOfItem = false } = {},
  ): boolean {
    if (error instanceof Unavailable || error instanceof MissingPartition) return false
    if (error instanceof Unanswered) return false
    return isErrorIn(error.error, ...retriable) || (!isOfItem && error.fate !== 'final')
  }

  noteRetry(): void {
    this.#retries++
    this.#isLookDue = true
  }

  /** How often the client has waited for a broker: to retry a call, or because it was silent. */
  get waits(): number {
    return this.#retries + this.#connections.silences
  }

  /** Whether a failover may still end the errors of a subject, such as a call or a queue. */
  awaitsFailover(subject: object): boolean {
    const since = this.#failingSince.get(subject) ?? this.#now()
    this.#failingSince.set(subject, since)
    return this.#now() - since < this.#settings.failoverMs
  }

  noteSuccess(subject: object): void {
    this.#failingSince.delete(subject)
  }

  /** Whether the metadata lists the broker, and nothing suggests that it's out. */
  isResponsive(id: number): boolean {
    if (this.findAbsence(id) !== null) return false
    const address = this.#cache.addressOf(id)
    return address !== null && !this.#connections.findHealth(address).isTroubled
  }

  /** Whether any address is free of trouble, including those that haven't been tried. */
  get hasWorkingBroker(): boolean {
    return this.#connections.hasWorkingAddress
  }

  /** Null unless the broker is silent, or has no connection for this purpose and refuses one. */
  findOutage(id: number, purpose: Purpose): Unavailable | null {
    const address = this.#cache.addressOf(id)
    if (address === null) return this.explain(id)
    const { silentMs, failure } = this.#connections.findHealth(address)
    const isRefusing = failure !== null && this.#connections.ifOpen(address, purpose) === null
    return silentMs !== null || isRefusing ? this.explain(id) : null
  }

  /** Whether a live in-sync replica could take over from the partition's leader. */
  hasSuccessor({ topic, partition }: TopicPartition): boolean {
    const found = this.#cache.findPartition(topic, partition)
    return found?.isr.some((id) => id !== found.leaderId && this.isResponsive(id)) ?? false
  }

  /** The same for a coordinator. Without the metadata of its topic, assumes that there is one. */
  hasCoordinatorSuccessor(topic: string, key: string): boolean {
    const count = this.#cache.topics.get(topic)?.partitions.length ?? 0
    return count === 0 || this.hasSuccessor({ topic, partition: coordinatorPartition(key, count) })
  }

  /** Whether the broker has been out for so long that a call should do without it. */
  isOut(id: number, mayFailOver: boolean): boolean {
    const address = this.#cache.addressOf(id)
    if (address === null) {
      if (!this.#unlistedSince.has(id)) this.#unlistedSince.set(id, this.#now())
      return this.hasWaitedSince(this.#unlistedSince.get(id)!)
    }
    this.#unlistedSince.delete(id)
    const awaitsSuccessor = mayFailOver && !this.isFailoverUnlikely
    if (awaitsSuccessor && this.#findLongestOutageMs() < this.#settings.failoverMs) return false
    if (this.#connections.isAvoided(address)) return this.#jobs === 0
    const { failure } = this.#connections.findHealth(address)
    if (failure === null || !this.hasWaitedSince(failure.since)) return false
    // The whole cluster may be restarting, and then there is nothing to report yet.
    return this.#connections.hasWorkingAddress
  }

  /** The waits for several brokers overlap, so that they don't add up within a command. */
  #findLongestOutageMs(): number {
    const durations = [...this.#cache.brokers.keys()].map((id) => {
      const { silentMs, failure, failedAt } = this.#connections.findHealth(
        this.#cache.addressOf(id)!,
      )
      const failingMs = failure === null ? 0 : failedAt - failure.since
      return Math.max(failingMs, silentMs === null ? 0 : silenceMs + silentMs)
    })
    return Math.max(0, ...durations)
  }

  /** Says what is wrong with a broker that hasn't responded. */
  explain(id: number, options: ErrorOptions = {}): Unavailable {
    const address = this.#cache.addressOf(id)
    if (address === null) {
      return new Unavailable('unreachable', [id], `broker ${id} is down or doesn't exist`, options)
    }
    return this.#connections.explain(address, options)
  }

  /** Null unless the partition has been leaderless for so long that a call should do without it. */
  findLeaderless(at: TopicPartition): Unavailable | null {
    const since = this.#cache.findPartition(at.topic, at.partition)?.leaderlessSince ?? null
    return since !== null && this.hasWaitedSince(since) ? explainLeaderless(this.#cache, at) : null
  }

  /** The same for a caller that will come back to the partition, and so needn't wait at all. */
  findSkippable(at: TopicPartition): Unavailable | null {
    return this.#settings.userTimeoutMs > silenceMs ? null : explainLeaderless(this.#cache, at)
  }

  /**
   * Declares that the client only asks about partitions that it has found in the metadata. One that
   * is missing there later has been deleted, so no call waits for it longer than `waitMs`.
   */
  treatMissingAsDeleted(waitMs = 0): void {
    this.#missingWaitMs = Math.min(this.#missingWaitMs, waitMs)
  }

  /** Null while a new topic or partition may still be on its way to the brokers. */
  findMissing(at: TopicPartition, since: number): MissingPartition | null {
    const waitMs = Math.min(this.#missingWaitMs, this.#settings.missingTimeoutMs)
    if (this.#now() - since < waitMs) return null
    return new MissingPartition(at, this.#cache.topics.get(at.topic)?.partitions.length ?? 0)
  }

  /** For a client that keeps trying: names each partition once per outage. */
  warnIfLeaderless(partitions: Iterable<TopicPartition>): void {
    if (!this.#settings.skipsOutages) return
    for (const at of partitions) {
      const since = this.#cache.findPartition(at.topic, at.partition)?.leaderlessSince ?? null
      if (since === null || this.#now() - since < silenceMs) continue
      if (this.#warned.get(keyOf(at)) === since) continue
      this.#warned.set(keyOf(at), since)
      const outage = explainLeaderless(this.#cache, at)!
      this.#settings.warn(outage.message, outage)
    }
  }

  hasWaitedSince(since: number): boolean {
    if (this.isWaitingFutile) return true
    return this.#jobs === 0 && this.#now() - since >= this.#settings.outageMs
  }

  #now(): number {
    return this.#settings.host.clock.monotonic()
  }
}
