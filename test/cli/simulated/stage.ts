/** A simulated cluster with a writer and groups whose true lag is known at every moment. */
import { vi } from 'vitest'
import { changeFaults, faultOf } from '../../../src/client/admin/faults.ts'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Producer } from '../../../src/client/producer.ts'
import { orThrow } from '../../../src/client/result.ts'
import { pause } from '../../../src/host/clock.ts'
import { Watch } from '../../../src/inspect/watch/watch.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { SimulatedCluster, socketOf } from './cluster.ts'
import { Process } from './process.ts'
import { Shell } from './shell.ts'

export const writtenPerSecond = 30
const tickMs = 200
/** That of the tools. */
const observerId = ''

export type Route = 'socket' | 'TCP'
type Effect = { hold: true } | { error: string } | { delayMs: number }

export class Stage {
  /** The key of each API that an observer has sent. */
  readonly sent = new Map<string, number>()
  /** The records in orders, and those that billing has committed. */
  readonly truth = [{ at: 0, written: 0, committed: 0 }]
  /** The keys of APIs that the brokers seem to lack from now on. */
  readonly hiddenKeys = new Set<number>()
  readonly sim: SimulatedCluster
  readonly #route: Route
  readonly #own: Process
  readonly #observers = new Set<unknown>()
  #admin!: Cluster
  #producer!: Producer

  static async start(route: Route = 'socket', config = {}): Promise<Stage> {
    const sim = await SimulatedCluster.start(3, { 'offsets.topic.num.partitions': '3', ...config })
    return new Stage(sim, route)
  }

  private constructor(sim: SimulatedCluster, route: Route) {
    this.sim = sim
    this.#route = route
    this.#own = new Process(sim)
    const { call } = Connection.prototype
    const { hiddenKeys } = this
    const note = (name: string, key: number) => {
      if (this.#observers.has(sim.client)) this.sent.set(name, key)
    }
    vi.spyOn(Connection.prototype, 'call').mockImplementation(function (this: Connection, ...args) {
      // The brokers use this class too.
      if (sim.hasClientRun) note(args[0].name, args[0].key)
      for (const key of hiddenKeys) (this.supported as Map<number, unknown>).delete(key)
      return call.apply(this, args)
    })
  }

  get now(): number {
    return this.sim.time.now
  }

  async sh(line: string): Promise<void> {
    const output = await new Shell(this.sim).run(line)
    if (/\[\d+\]$/.test(output.at(-1) ?? '')) throw new Error(`${line}\n${output.join('\n')}`)
  }

  /** Runs client code that no fault applies to. */
  async call<T>(work: (admin: Cluster) => Promise<T>): Promise<T> {
    let outcome: PromiseSettledResult<T> | undefined
    this.#own.after(0, async () => {
      const options = { bootstrap: parseBootstrap(this.sim.bootstrap), clientId: 'stage' }
      this.#admin ??= new Cluster(options)
      this.#producer ??= new Producer(options)
      ;[outcome] = await Promise.allSettled([work(this.#admin)])
    })
    await this.sim.until(() => outcome !== undefined)
    if (outcome?.status !== 'fulfilled') throw outcome?.reason ?? new Error('timed out')
    return outcome.value
  }

  write(topic: string, count: number, partitions = [0]): Promise<void> {
    return this.call(() => this.#append(topic, count, partitions))
  }

  commit(group: string, topic: string, offset: number, partitions = [0]): Promise<void> {
    return this.call(() => this.#commit(group, topic, offset, partitions))
  }

  async #append(name: string, count: number, partitions: number[]): Promise<void> {
    const topic = await this.#producer.topic(name)
    for (const partition of partitions)
      for (let left = count; left > 0; left--)
        topic.append(this.#own.now(), null, Buffer.from('x'), [], partition)
    await this.#producer.flush()
  }

  async #commit(group: string, topic: string, offset: number, partitions: number[]) {
    const offsets = partitions.map((partition) => ({ topic, partition, offset: BigInt(offset) }))
    for (const result of orThrow(await alterGroupOffsets(this.#admin, group, offsets)).values())
      orThrow(result)
  }

  /** Fills the three partitions of orders, of which billing commits every second record's worth. */
  async startTraffic(): Promise<void> {
    await this.call(async () => {})
    this.#own.after(0, async () => {
      for (let ticks = 1, began = this.now; ; ticks++) {
        await this.#append('orders', 2, [0, 1, 2])
        await this.#commit('billing', 'orders', ticks, [0, 1, 2])
        this.truth.push({ at: this.now, written: 6 * ticks, committed: 3 * ticks })
        await pause(this.#own, Math.max(0, began + ticks * tickMs - this.now))
      }
    })
    await this.sim.until(() => this.truth.length > 1)
  }

  /** Applies to the observers' requests. Null ends the fault. */
  fault(api: string, effect: Effect | null, { brokers = [1, 2, 3], topic = '' } = {}) {
    const options = { api: 'Fetch', client: observerId, times: 1e9, topic: topic || undefined }
    const added = effect && [
      { ...faultOf(api, { ...options, ...effect }), apiKey: this.sent.get(api)! },
    ]
    return this.call(async () => {
      for (const id of brokers)
        await changeFaults(socketOf(id), added ? { added } : { removed: [api] })
    })
  }

  /** Starts a command in the background. */
  run(
    line: string,
    { tool = 'jackdaw', columns }: { tool?: string; columns?: number } = {},
  ): Process {
    const address = this.#route === 'TCP' ? ['-b', this.sim.bootstrap] : []
    const process = new Process(this.sim, {
      words: [tool, ...line.split(' '), ...address],
      columns,
    })
    this.#observers.add(process)
    return process
  }

  /** Starts the model behind `top` and the web UI. */
  async watch(): Promise<{ watch: Watch; process: Process }> {
    const process = new Process(this.sim)
    this.#observers.add(process)
    const bootstrap =
      this.#route === 'TCP'
        ? parseBootstrap(this.sim.bootstrap)
        : [1, 2, 3].map((id) => ({ path: socketOf(id) }))
    let watch: Watch | undefined
    process.after(0, () => {
      watch = new Watch(new Cluster({ bootstrap, caller: 'command', clientId: observerId }), {
        name: 'test',
      })
      watch.focus({ topic: 'orders', group: 'billing' })
    })
    await this.sim.until(() => watch !== undefined)
    return { watch: watch!, process }
  }
}

/** The last report of `lag --watch --output json`. */
export function readLastReport(process: Process) {
  const line = String(process.read('stdout')).trimEnd().split('\n').at(-1)
  return line ? JSON.parse(line) : { groups: [] }
}
