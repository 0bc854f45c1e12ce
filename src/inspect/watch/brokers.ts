/** Sends requests to single brokers, without letting one that hangs hold up the screen. */
import type { Cluster } from '../../client/cluster.ts'
import type { Purpose } from '../../client/connections.ts'
import { toGap } from '../../client/unavailable.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'
import { Answers, findOverdueMs, type Patience, stepMs } from '../lag/answers.ts'
import { type Contact, Unknown } from '../tally.ts'

type Request = (connection: Connection, id: number) => Promise<void>

export class Brokers {
  readonly #cluster: Cluster
  readonly #answers: Answers
  /** The brokers whose last request got no response. */
  readonly #failed = new Set<number>()
  /** The brokers that the local cluster reports as stopped or paused. */
  stopped: ReadonlySet<number> = new Set()

  constructor(cluster: Cluster, findPatience: () => Patience) {
    this.#cluster = cluster
    this.#answers = new Answers(cluster, findPatience)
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
    const isLate = this.#failed.has(id) || this.#hasKeptWaiting(id, findOverdueMs(this.#cluster))
    return isLate ? new Unknown('late') : 'answered'
  }

  #hasKeptWaiting(id: number, waitMs: number): boolean {
    return this.#cluster.settings.host.clock.monotonic() - this.#answers.findSentAt(id) >= waitMs
  }

  /** Asks one broker after the other until one answers. It never queues behind another request. */
  async any<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    const cluster = this.#cluster
    const isIdle = (id: number) => cluster.openConnection(id)?.isIdle === true
    const ids = [...cluster.cache.brokers.keys()]
    for (const id of [...ids.filter(isIdle), ...ids.filter((other) => !isIdle(other))]) {
      const isOut = this.stopped.has(id) || !cluster.outages.isResponsive(id)
      if (isOut || cluster.outages.isSuspect(id)) continue
      try {
        return await request(await cluster.broker(id, isIdle(id) ? 'general' : 'metadata'))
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

  /**
   * Asks all of these brokers at once, unless one is still being asked about the subject. One that
   * is out or slow isn't waited for. Returns the brokers whose request has ended meanwhile.
   */
  async each(
    subject: 'groups' | 'ends' | `replicas ${string}`,
    ids: readonly number[],
    request: Request,
  ): Promise<Set<number>> {
    const ended = new Set<number>()
    const purpose = subject === 'groups' ? 'general' : 'ends'
    const ask = (id: number) => this.#ask(id, request, purpose).then(() => ended.add(id))
    const isAwaited = (id: number) =>
      this.findOutage(id) === null && !this.#hasKeptWaiting(id, stepMs)
    const awaited = ids.filter(isAwaited)
    const others = ids.filter((id) => !awaited.includes(id) && !this.stopped.has(id))
    void this.#answers.run(subject, others, ask)
    await this.#answers.run(subject, awaited, ask)
    return ended
  }

  async #ask(id: number, request: Request, purpose: Purpose): Promise<void> {
    const connect = () => this.#cluster.broker(id, this.#cluster.choosePurpose(purpose))
    try {
      const connection = await connect()
      await request(connection, id).catch(async (error) => {
        // One lost connection doesn't mean that the broker is down.
        if (!(error instanceof KafkaError) || error.error !== 'NETWORK_EXCEPTION') throw error
        await request(await connect(), id)
      })
      this.#failed.delete(id)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      // A broker that refuses a request is reachable.
      if (isUnreachable(error)) this.#failed.add(id)
      else this.#failed.delete(id)
    }
  }
}

const isUnreachable = (error: KafkaError): boolean => toGap(error).reason === 'unreachable'
