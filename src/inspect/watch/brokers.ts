/** Sends requests to single brokers. Any of them may hang or be down. */
import type { Cluster } from '../../client/cluster.ts'
import { within } from '../../client/within.ts'
import { KafkaError } from '../../protocol/errors.ts'
import type { Connection } from '../../wire/connection.ts'

/** How long a measurement waits for one broker. A later response is still used. */
const patienceMs = 1500
const firstPatienceMs = 10_000
/** The back-off after a failure. */
const restMs = 3000

type Health = {
  /** Whether the broker has not answered its last request yet. */
  isBusy: boolean
  failure: KafkaError | null
  retryAt: number
}

export class Brokers {
  readonly #cluster: Cluster
  readonly #health = new Map<number, Health>()
  /** The brokers that the local cluster reports as stopped or paused. */
  stopped: ReadonlySet<number> = new Set()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** The reason why the broker does not answer. Null if it does, or if it was not asked yet. */
  failureOf(id: number): KafkaError | null {
    return this.#health.get(id)?.failure ?? null
  }

  isAnswering(id: number): boolean {
    const health = this.#health.get(id)
    return !this.stopped.has(id) && (health === undefined || isUsable(health))
  }

  /** Ends the back-off of a broker that has just started. */
  forgetFailure(id: number): void {
    this.#health.delete(id)
  }

  /** Asks one broker after the other until one answers. */
  async any<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    const { clock } = this.#cluster.settings.host
    for (const id of this.#cluster.cache.brokers.keys()) {
      const connection = this.#cluster.openConnection(id)
      if (connection === null || !this.isAnswering(id)) continue
      try {
        const asked = await within(clock, patienceMs, request(connection))
        if (asked.ended) return asked.value
        this.#fail(id, hangError(id))
      } catch (error) {
        if (!(error instanceof KafkaError && isUnreachable(error))) throw error
        this.#fail(id, error)
      }
    }
    // No known broker has answered. At the start, only the bootstrap addresses are known.
    const asked = this.#cluster.any().then(request)
    const { ended } = await within(clock, firstPatienceMs, asked)
    if (ended) return asked
    throw new KafkaError('REQUEST_TIMED_OUT', `no response within ${firstPatienceMs / 1000} s`)
  }

  /**
   * Runs `request` with a connection to each of these brokers at the same time. Resolves when all
   * have answered or failed, or after `patienceMs`.
   */
  async each(
    ids: Iterable<number>,
    request: (connection: Connection, id: number) => Promise<void>,
  ): Promise<void> {
    await Promise.all([...ids].map((id) => this.#one(id, request)))
  }

  async #one(
    id: number,
    request: (connection: Connection, id: number) => Promise<void>,
  ): Promise<void> {
    const { clock } = this.#cluster.settings.host
    const health = this.#healthOf(id)
    const mayAnswer = health.failure === null || clock.monotonic() >= health.retryAt
    if (this.stopped.has(id) || health.isBusy || !mayAnswer) return
    health.isBusy = true
    const asked = this.#cluster
      .broker(id)
      .then((connection) => request(connection, id))
      .then(
        () => {
          health.failure = null
        },
        (error) => {
          if (!(error instanceof KafkaError)) throw error
          // A broker that refuses a request is reachable.
          if (isUnreachable(error)) this.#fail(id, error)
        },
      )
      .finally(() => {
        health.isBusy = false
      })
    const { ended } = await within(clock, patienceMs, asked)
    if (!ended) health.failure ??= hangError(id)
  }

  #fail(id: number, error: KafkaError): void {
    const health = this.#healthOf(id)
    health.failure = error
    health.retryAt = this.#cluster.settings.host.clock.monotonic() + restMs
  }

  #healthOf(id: number): Health {
    let health = this.#health.get(id)
    if (health === undefined) {
      health = { isBusy: false, failure: null, retryAt: 0 }
      this.#health.set(id, health)
    }
    return health
  }
}

const hangError = (id: number) =>
  new KafkaError('REQUEST_TIMED_OUT', `broker ${id} accepts connections but isn't responding`)

const isUsable = ({ isBusy, failure }: Health) => !isBusy && failure === null

const isUnreachable = ({ error }: KafkaError) =>
  error === 'NETWORK_EXCEPTION' || error === 'REQUEST_TIMED_OUT'
