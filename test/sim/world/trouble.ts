/** Chooses the failures of the world by its seed, and ends them. */
import type { SimBroker } from './broker.ts'
import { LongFaults } from './long-faults.ts'
import type { ClusterWorld } from './world.ts'

export const kinds = [
  'kill',
  'kill two',
  'power cut',
  'stop',
  'pause',
  'cut off',
  'cut one way',
  'broken connections',
  'slow disk',
  'disk error',
  'slow network',
] as const
export type Kind = (typeof kinds)[number]

const everyMs = 900
const lastingMs = 2500
const longFaultMsMax = 60_000

export class Trouble {
  readonly #world: ClusterWorld
  readonly happened = new Map<Kind, number>()
  readonly #cures = new Set<() => void>()
  /** How many faults hold each path or pause, so that a short one doesn't end a long one. */
  readonly #holds = new Map<string, number>()
  #longFaults: LongFaults | null = null
  #cancelNext = () => {}
  #isWatching = false
  /**
   * A broker whose disk may have lost records. Until all replicas are in sync again, no other disk
   * may lose any.
   */
  #lost: SimBroker | null = null

  constructor(world: ClusterWorld) {
    this.#world = world
  }

  get isAtRisk(): boolean {
    return this.#lost !== null
  }

  /** Can be called again after `end`. With `firstApi`, its next request starts a long fault. */
  begin(firstApi: string | null = null): void {
    if (!this.#isWatching) this.#world.shownCommits.begin()
    this.#isWatching = true
    this.#longFaults = new LongFaults(this.#world, this)
    this.#longFaults.begin(firstApi)
    if (this.#world.shape.hasShortFaults) this.#next()
  }

  /** Begins, and runs the world for this time and until the last long fault is over. */
  async run(ms: number): Promise<void> {
    this.begin()
    await this.#world.run(ms)
    await this.outlast()
  }

  /** Starts no more long faults, and runs the world until the present one is over. */
  async outlast(): Promise<void> {
    const longFaults = this.#longFaults!
    longFaults.end()
    await this.#world.until(longFaultMsMax, 'the long fault ends', () => !longFaults.isActive)
  }

  /** Ends all short failures. */
  end(): void {
    this.#cancelNext()
    this.#world.trace.add('trouble', 'ends')
    for (const cure of [...this.#cures]) cure()
  }

  /**
   * Whether any broker may be fenced now. While one that has lost records counts as in sync, it
   * could become the last in-sync replica, in Apache Kafka too.
   */
  mayFence(): boolean {
    if (this.#world.operator.isChangingMinInSync) return false
    return this.#lost === null || this.#world.isOutOfSync(this.#lost.id)
  }

  /** Cuts paths that are written as `from to`. Returns the function that heals them. */
  cut(paths: readonly string[]): () => void {
    const { net, trace } = this.#world
    trace.add('network', 'is cut from and to', paths)
    for (const path of paths) net.cuts.add(path)
    const releases = paths.map((path) => this.#hold(path, () => net.cuts.delete(path)))
    return () => {
      for (const release of releases) release()
      trace.add('network', 'is whole again between', paths)
    }
  }

  /** Returns the function that resumes the broker. */
  pause({ machine }: SimBroker): () => void {
    machine.pause()
    return this.#hold(machine.name, () => machine.resume())
  }

  #hold(key: string, release: () => void): () => void {
    this.#holds.set(key, (this.#holds.get(key) ?? 0) + 1)
    return () => {
      this.#holds.set(key, this.#holds.get(key)! - 1)
      if (this.#holds.get(key) === 0) release()
    }
  }

  #next(): void {
    const { time, random } = this.#world
    this.#cancelNext = time.after(random.number() * 2 * everyMs, () => {
      this.#happen(random.pick(kinds))
      this.#next()
    })
  }

  #happen(kind: Kind): void {
    const { random, brokers, net, operator } = this.#world
    const victim = random.pick(brokers)
    this.happened.set(kind, (this.happened.get(kind) ?? 0) + 1)
    this.#world.trace.add('trouble', kind, 'at', victim.machine.name)
    switch (kind) {
      case 'kill':
        return this.#down(victim, (broker) => broker.kill())
      case 'kill two': {
        const other = random.pick(brokers)
        this.#down(victim, (broker) => broker.kill())
        return this.#down(other, (broker) => broker.kill())
      }
      case 'power cut':
        // A power failure loses what was only in the page cache. Kafka keeps acknowledged records
        // as long as one in-sync replica keeps its log.
        if (this.isAtRisk || !operator.mayLoseOne || !this.#world.mayLoseOne()) return
        // A long fault is about to shrink the in-sync replicas, perhaps to this broker.
        if (this.#world.shape.replicas === 1 || this.#longFaults!.isActive) return
        this.#lost = victim
        this.#world.history.hasLostOne = true
        this.#down(victim, (broker) =>
          !broker.isVoter && random.chance(0.3) ? broker.loseDisk() : broker.cutPower(),
        )
        return this.#safeAgain()
      case 'stop':
        if (!victim.isReady || victim.machine.isPaused || !this.#mayEnd(victim)) return
        return victim.stop(() => this.#backSoon(victim))
      case 'pause':
        return this.#undo(this.pause(victim))
      case 'cut off':
        return this.#cut(victim, true, true)
      case 'cut one way':
        return this.#cut(victim, random.chance(0.5), false)
      case 'broken connections':
        return net.break(0.3)
      case 'slow disk':
        victim.syncMsMax = 400
        return this.#undo(() => {
          victim.syncMsMax = 1
        })
      case 'disk error':
        return this.#breakDisk(victim)
      case 'slow network':
        net.hiccupMs = 300
        return this.#undo(() => {
          net.hiccupMs = 0
        })
    }
  }

  /** The next operation of a kind fails. A broker with one log directory ends, and is restarted. */
  #breakDisk(broker: SimBroker): void {
    const { random, directories } = this.#world
    if (!broker.isReady || directories.length > 1) return
    const { faults } = broker.disk
    const failing = random.pick(['read', 'read', 'write', 'sync'] as const)
    const folder = `/data/${random.pick(['orders', '__consumer_offsets', '__transaction', '__cluster'])}`
    faults.refuse = ({ kind, path }) => {
      if (kind !== failing || !path.startsWith(folder) || !path.endsWith('.log')) return null
      if (!this.#world.isInStep || !this.#mayEnd(broker)) return null
      delete faults.refuse
      this.#world.trace.add('trouble', "can't", kind, path, 'at', broker.machine.name)
      broker.onDiskFailure = () => {
        broker.kill()
        this.#world.time.after(random.number() * lastingMs, () => broker.start())
      }
      return 'EIO'
    }
    this.#undo(() => delete faults.refuse, 4 * lastingMs)
  }

  #down(broker: SimBroker, end: (broker: SimBroker) => void): void {
    if (!broker.isUp || !this.#mayEnd(broker)) return
    end(broker)
    this.#backSoon(broker)
  }

  /**
   * True if this broker may stop now. A kill is an unclean shutdown, after which the broker is no
   * eligible leader replica (KIP-966). If all others were killed while a broker that lost records
   * still counts as in sync, that broker would lead and acknowledged records would be lost, in
   * Apache Kafka too.
   */
  #mayEnd(broker: SimBroker): boolean {
    const lost = this.#lost
    if (this.#world.operator.isChangingMinInSync) return false
    return lost === null || lost === broker || this.#world.isOutOfSync(lost.id)
  }

  #backSoon(broker: SimBroker): void {
    const { random } = this.#world
    // Half of the brokers restart at once, as a supervisor would restart them.
    this.#undo(() => broker.start(), random.chance(0.5) ? 50 : lastingMs)
  }

  #safeAgain(): void {
    this.#world.time.after(200, () => {
      if (this.#world.inSync() && this.#world.brokers.every(({ isUp }) => isUp)) this.#lost = null
      else this.#safeAgain()
    })
  }

  /** Cuts the paths from this machine to some of the others, the paths back, or both. */
  #cut({ machine }: SimBroker, outward: boolean, bothWays: boolean): void {
    const { brokers, random, client } = this.#world
    const others = [...brokers.map((each) => each.machine), client.machine]
    const cuts: string[] = []
    for (const other of others) {
      if (other === machine || random.chance(0.3)) continue
      if (outward || bothWays) cuts.push(`${machine.name} ${other.name}`)
      if (!outward || bothWays) cuts.push(`${other.name} ${machine.name}`)
    }
    this.#undo(this.cut(cuts))
  }

  /** Ends a failure after a random time, or when all failures end. */
  #undo(cure: () => void, withinMs = lastingMs): void {
    const { time, random } = this.#world
    const once = () => {
      if (this.#cures.delete(once)) cure()
    }
    this.#cures.add(once)
    time.after(random.number() * withinMs, once)
  }
}
