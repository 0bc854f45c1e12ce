/** The building blocks of the drills: faults that are timed to the service's own requests. */
import type { FaultOptions } from '../client/admin/faults.ts'
import type { Run } from './run.ts'

/** Polling for a held request. The service may go on working during this time. */
const pollMs = 8
const discardMs = 5000

/** One fault on several brokers, for several topics or APIs. */
export class Fault {
  readonly #run: Run
  readonly #name: string
  readonly #parts: { readonly [id: string]: FaultOptions }

  /** No name may be the beginning of another. */
  constructor(run: Run, name: string, parts: readonly FaultOptions[]) {
    this.#run = run
    this.#name = name
    this.#parts = Object.fromEntries(parts.map((part, index) => [`${name} ${index}`, part]))
  }

  /** `replaced` ends in the same step, so the requests that it has held meet this fault. */
  async add(brokers?: readonly number[], replaced?: Fault): Promise<this> {
    const remove = replaced === undefined ? [] : Object.keys(replaced.#parts)
    await this.#run.setup.cluster.changeFaults({ add: this.#parts, remove }, brokers)
    return this
  }

  async remove(brokers?: readonly number[]): Promise<void> {
    await this.#run.setup.cluster.changeFaults({ remove: Object.keys(this.#parts) }, brokers)
  }

  /** Ends it everywhere but on one broker. */
  removeExcept(kept: number): Promise<void> {
    return this.remove(this.#run.setup.cluster.runningBrokers.filter((id) => id !== kept))
  }

  count(): ReturnType<Run['setup']['cluster']['changeFaults']> {
    return this.#run.setup.cluster.changeFaults({}, undefined, this.#name)
  }

  async findHolder(): Promise<number | null> {
    return (await this.count()).find(({ held }) => held > 0)?.broker ?? null
  }

  /** Resolves with a broker that holds a request. Null if there is none in time. */
  async untilHeld(limitMs: number): Promise<number | null> {
    let broker: number | null = null
    await this.#run.until(
      async () => {
        broker = await this.findHolder()
        return broker !== null
      },
      limitMs,
      pollMs,
    )
    return broker
  }

  untilHit(limitMs: number): Promise<boolean> {
    return this.#run.until(
      async () => (await this.count()).some(({ hits }) => hits > 0),
      limitMs,
      pollMs,
    )
  }

  /** Ends a hold after its client has died, once the brokers have discarded the requests. */
  async discard(): Promise<void> {
    await this.#run.until(async () => (await this.findHolder()) === null, discardMs, pollMs)
    await this.remove()
  }
}

/** Applies to the service's output topics only, so the drill can go on sending input. */
export const createWriteFault = (
  run: Run,
  name: string,
  topics: readonly string[],
  options: FaultOptions,
): Fault =>
  new Fault(
    run,
    name,
    topics.map((topic) => ({ ...options, api: 'Produce', topic })),
  )

export const createCommitHold = (run: Run): Fault =>
  new Fault(
    run,
    'commits',
    ['OffsetCommit', 'TxnOffsetCommit'].map((api) => ({ api, hold: true })),
  )
