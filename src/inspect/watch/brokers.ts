/** Sends requests to single brokers, without letting one that hangs hold up the screen. */
import type { Cluster } from '../../client/cluster.ts'
import { toGap } from '../../client/unavailable.ts'
import { within } from '../../client/within.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import { type Contact, Unknown } from '../tally.ts'

/** How long the screen waits for a response. A later one is still used. */
const lateMs = 1500

type Request = (connection: Connection, id: number) => Promise<void>

export class Brokers {
  readonly #cluster: Cluster
  /** The brokers that haven't answered their last request yet. */
  readonly #busy = new Set<number>()
  /** The brokers whose last request got no response. */
  readonly #failed = new Set<number>()
  /** The brokers that the local cluster reports as stopped or paused. */
  stopped: ReadonlySet<number> = new Set()
  /** Whether to wait for every response, because the result is only shown once. */
  isPatient = false

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Why it's no use to ask the broker. Null if it may answer. */
  findOutage(id: number): KafkaError | null {
    const { outages } = this.#cluster
    const isUp = !this.stopped.has(id) && !this.#failed.has(id) && outages.isResponsive(id)
    return isUp ? null : outages.explain(id)
  }

  /** A request that times out or is dropped doesn't make its broker unreachable. */
  findContact(id: number): Contact {
    if (this.stopped.has(id) || !this.#cluster.outages.isResponsive(id)) return 'unreachable'
    return this.#failed.has(id) ? new Unknown('late') : 'answered'
  }

  /** Resolves when the work is done, or when the screen should go on without it. */
  async awaitBriefly(work: Promise<unknown>): Promise<void> {
    await (this.isPatient ? work : within(this.#cluster.settings.host.clock, lateMs, work))
  }

  /** Asks one broker after the other until one answers. */
  async any<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    for (const id of this.#cluster.cache.brokers.keys()) {
      const connection = this.#cluster.openConnection(id)
      if (connection === null || this.#busy.has(id) || this.findOutage(id) !== null) continue
      if (this.#cluster.outages.isSuspect(id)) continue
      try {
        return await request(connection)
      } catch (error) {
        if (!(error instanceof KafkaError && isUnreachable(error))) throw error
        this.#failed.add(id)
      }
    }
    // No known broker has answered. At the start, only the bootstrap addresses are known.
    const { cache, settings } = this.#cluster
    for (let retries = cache.brokers.size === 0 ? settings.bootstrap.length : 0; ; retries--) {
      const connection = await this.#cluster.any()
      try {
        return await request(connection)
      } catch (error) {
        // A broker that is restarting says nothing about the others, so that gets one more attempt.
        const isLast = retries <= (connection.isLost ? -1 : 0)
        if (isLast || !(error instanceof KafkaError && isUnreachable(error))) throw error
      }
    }
  }

  /** Asks all of these brokers at once. One that is out is asked too, but isn't waited for. */
  async each(ids: readonly number[], request: Request): Promise<void> {
    const asked = ids.map(async (id) => {
      if (this.stopped.has(id) || this.#busy.has(id)) return
      const isOut = this.findOutage(id) !== null
      const asking = this.#ask(id, request)
      if (!isOut) await asking
    })
    await this.awaitBriefly(Promise.all(asked))
  }

  async #ask(id: number, request: Request): Promise<void> {
    this.#busy.add(id)
    try {
      const connection = await this.#cluster.broker(id)
      await request(connection, id).catch(async (error) => {
        // One lost connection doesn't mean that the broker is down.
        if (!(error instanceof KafkaError) || error.error !== 'NETWORK_EXCEPTION') throw error
        await request(await this.#cluster.broker(id), id)
      })
      this.#failed.delete(id)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // A broker that refuses a request is reachable.
      if (isUnreachable(error)) this.#failed.add(id)
      else this.#failed.delete(id)
    } finally {
      this.#busy.delete(id)
    }
  }
}

const isUnreachable = (error: KafkaError): boolean => toGap(error).reason === 'unreachable'
