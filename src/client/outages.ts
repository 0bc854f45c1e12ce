/** Decides when a call stops waiting for a broker or a leader, and says why. */
import type { Connections } from './connections.ts'
import { silenceMs } from './health.ts'
import type { MetadataCache } from './metadata-cache.ts'
import type { ClientSettings } from './settings.ts'
import { keyOf, type TopicPartition } from './topic-partition.ts'
import { explainLeaderless, Unavailable } from './unavailable.ts'

/**
 * How long a broker that refuses connections is waited for if another could take over. Kafka
 * notices a dead broker after 9 s with KRaft and after 18 s with ZooKeeper.
 */
const failoverMs = 20_000

export class Outages {
  readonly #settings: ClientSettings
  readonly #cache: MetadataCache
  readonly #connections: Connections
  /** When a call first needed each broker that is missing from the metadata. */
  readonly #unlistedSince = new Map<number, number>()
  /** The start of each partition's last outage that the user has heard of. */
  readonly #warned = new Map<string, number>()
  #jobs = 0

  constructor(settings: ClientSettings, cache: MetadataCache, connections: Connections) {
    this.#settings = settings
    this.#cache = cache
    this.#connections = connections
  }

  /**
   * Makes calls wait out their timeouts, because a job that has begun shouldn't stop half done.
   * Returns the function that ends this.
   */
  persist(): () => void {
    this.#jobs++
    return () => void this.#jobs--
  }

  /** Whether the metadata lists the broker, and nothing suggests that it's out. */
  isResponsive(id: number): boolean {
    const address = this.#cache.addressOf(id)
    return address !== null && !this.#connections.findHealth(address).isTroubled
  }

  /** Whether the broker has been out for so long that a call should do without it. */
  isOut(id: number, mayFailOver: boolean): boolean {
    const address = this.#cache.addressOf(id)
    if (address === null) {
      if (!this.#unlistedSince.has(id)) this.#unlistedSince.set(id, this.#now())
      return this.#hasWaitedSince(this.#unlistedSince.get(id)!)
    }
    this.#unlistedSince.delete(id)
    if (this.#connections.isAvoided(address)) return this.#jobs === 0
    const { failure } = this.#connections.findHealth(address)
    if (failure === null || !this.#hasWaitedSince(failure.since)) return false
    // The whole cluster may be restarting, and then there is nothing to report yet.
    if (!this.#connections.hasWorkingAddress) return false
    return !mayFailOver || this.#now() - failure.since >= failoverMs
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
    return since !== null && this.#hasWaitedSince(since) ? explainLeaderless(this.#cache, at) : null
  }

  /** For a client that keeps trying: names each partition once per outage. */
  warnIfLeaderless(partitions: Iterable<TopicPartition>): void {
    if (!Number.isFinite(this.#settings.patienceMs)) return
    for (const at of partitions) {
      const since = this.#cache.findPartition(at.topic, at.partition)?.leaderlessSince ?? null
      if (since === null || this.#now() - since < silenceMs) continue
      if (this.#warned.get(keyOf(at)) === since) continue
      this.#warned.set(keyOf(at), since)
      const outage = explainLeaderless(this.#cache, at)!
      this.#settings.warn(outage.message, outage)
    }
  }

  #hasWaitedSince(since: number): boolean {
    return this.#jobs === 0 && this.#now() - since >= this.#settings.patienceMs
  }

  #now(): number {
    return this.#settings.host.clock.monotonic()
  }
}
