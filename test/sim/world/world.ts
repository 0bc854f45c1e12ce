/**
 * A cluster in a simulated world: whole brokers and real clients with virtual time, and a network
 * and disks that fail. One seed always gives the same history. The invariants are checked after
 * every step.
 */
import { createTopics } from '../../../src/client/admin/topics.ts'
import type { ProducerOptions } from '../../../src/client/producer/settings.ts'
import { SeededRandom } from '../random.ts'
import { Trace } from '../trace.ts'
import { SimBroker } from './broker.ts'
import { SimClient } from './client.ts'
import { ensure, History, Violation } from './history.ts'
import { SimNet } from './net.ts'
import { factOf, Operator } from './operator.ts'
import { listProperties, type Shape } from './shape.ts'
import { ShownCommits } from './shown-commits.ts'
import { WorldTime } from './time.ts'
import { loose, partitions, topic } from './topics.ts'
import { Trouble } from './trouble.ts'

export interface WorldOptions {
  readonly seed: number
  /** The number of brokers that are also controllers, and of those that are not. */
  readonly voters: number
  readonly others: number
  readonly troubleMs: number
  /** By default, three replicas of which two must be in sync, and faults of every kind. */
  readonly shape?: Shape
  /** True if an operator changes the cluster meanwhile. */
  readonly isOperated?: boolean
  /** The number of log directories of each broker, 1 by default. */
  readonly directories?: number
  /** True if brokers see that the process of another one is paused, as on one machine. */
  readonly seesPauses?: boolean
  /** The longest time that a read from a broker's disk takes, and that its timers are late. */
  readonly slowMsMax?: number
  /** The brokers that behave like those of Apache Kafka. */
  readonly likeApache?: readonly number[]
  readonly producer?: ProducerOptions
  /** Properties of each broker that replace the usual ones. */
  readonly properties?: Readonly<Record<string, string>>
  readonly trace?: Trace | undefined
}

const usualShape = { replicas: 3, minInSync: 2, coordinatorsMinInSync: 1, hasShortFaults: true }

const setUpMs = 30_000
const healMs = 120_000
const settleMs = 60_000
const writeEveryMs = 25
const stepsPerTurnOfMachine = 256

export class ClusterWorld {
  readonly random: SeededRandom
  readonly time = new WorldTime()
  readonly net: SimNet
  readonly brokers: SimBroker[] = []
  readonly client: SimClient
  readonly trace: Trace
  readonly history: History
  readonly #options: WorldOptions
  readonly #checkedTurns = new Map<SimBroker, number>()
  readonly trouble: Trouble
  readonly operator: Operator
  readonly shape: Shape
  readonly shownCommits: ShownCommits
  /** Timeouts of this world's clients, which some faults outlast like those of the brokers. */
  readonly clientTimeoutsMs: number[] = []
  /** The APIs that this world is about. Half of the long faults begin at one of them. */
  readonly aimedApis: string[] = []
  #brokerCount = 0
  /** What a client has found to be wrong, or null. */
  fault: string | null = null
  /** False while the simulator itself looks at the brokers, which no fault may disturb. */
  isInStep = false

  constructor(options: WorldOptions) {
    const { seed, voters, others } = options
    this.#options = options
    this.shape = options.shape ?? usualShape
    this.random = new SeededRandom(seed)
    this.trace = options.trace ?? new Trace()
    this.trace.clock = () => this.time.now
    this.net = new SimNet(this.random, this.trace)
    this.history = new History(this.trace)
    const { time, net, random } = this
    const ids = Array.from({ length: voters + others }, () => this.addBroker().id)
    this.client = new SimClient(ids, { time, net, random }, options.producer)
    this.trouble = new Trouble(this)
    this.operator = new Operator(this)
    this.shownCommits = new ShownCommits(this)
  }

  /** The log directories of each broker. */
  get directories(): readonly string[] {
    return ['/data', '/more', '/most'].slice(0, this.#options.directories ?? 1)
  }

  /** Adds a broker with an empty disk. The first brokers are voters. */
  addBroker(): SimBroker {
    const { time, net, random } = this
    const isPaused = (id: number) =>
      this.brokers.some((each) => each.id === id && each.machine.isPaused)
    const broker = new SimBroker({
      id: ++this.#brokerCount,
      voters: Array.from({ length: this.#options.voters }, (_, i) => i + 1),
      time,
      net,
      random,
      clockRate: 0.95 + random.number() * 0.1,
      directories: this.directories,
      isPaused: this.#options.seesPauses === true ? isPaused : undefined,
      slowMsMax: this.#options.slowMsMax ?? 0,
      isLikeApache: this.#options.likeApache?.includes(this.#brokerCount) === true,
      properties: {
        ...this.#options.properties,
        ...(this.#options.shape && listProperties(this.#options.shape)),
      },
    })
    this.brokers.push(broker)
    return broker
  }

  /** Stops a broker for good. */
  retire(broker: SimBroker): void {
    broker.retire()
    this.brokers.splice(this.brokers.indexOf(broker), 1)
  }

  /**
   * Runs the world: failures, then recovery, then the final checks. Throws a Violation if something
   * is wrong.
   */
  async play(): Promise<void> {
    for (const broker of this.brokers) broker.start()
    await this.until(setUpMs, 'all brokers are ready', () => this.brokers.every((b) => b.isReady))
    await this.#prepare()
    let isWriting = true
    const writing = () => {
      if (!isWriting) return
      this.client.write(this.random.below(partitions))
      this.client.machine.after(this.random.number() * 2 * writeEveryMs, writing)
    }
    writing()
    this.begin()
    await this.runFaults()
    this.end()
    const last = this.client.written.length
    const { written, acknowledged, abandoned } = this.client
    const isSettled = () =>
      written.slice(0, last).every((value) => acknowledged.has(value) || abandoned.has(value))
    await this.until(healMs, 'all records are acknowledged', isSettled)
    await this.until(healMs, 'all replicas are in sync', () => this.inSync())
    if (this.history.hasLostOne) this.operator.rescue()
    await this.until(
      healMs,
      () => this.operator.pending!,
      () => this.operator.pending === null,
    )
    isWriting = false
    await this.until(healMs, 'all replicas have the same records', () => this.#areEqual())
    this.#judge()
  }

  /** Starts what happens to the cluster. */
  protected begin(): void {
    this.trouble.begin()
    if (this.#options.isOperated === true) this.operator.begin()
  }

  /** Lets the time pass between `begin` and `end`. */
  protected async runFaults(): Promise<void> {
    await this.run(this.#options.troubleMs)
    await this.trouble.outlast()
  }

  /** Ends what `begin` has started. */
  protected end(): void {
    this.trouble.end()
    this.operator.end()
  }

  async run(ms: number, afterStep?: () => void): Promise<void> {
    const until = this.time.now + ms
    while (await this.#step(until)) {
      this.#check()
      afterStep?.()
    }
  }

  async until(
    withinMs: number,
    what: string | (() => string),
    condition: () => boolean,
  ): Promise<void> {
    const until = this.time.now + withinMs
    await this.#settled()
    this.#check()
    while (!condition()) {
      const isNext = await this.#step(until)
      if (!isNext)
        throw new Violation(
          `not within ${withinMs} ms: ${typeof what === 'string' ? what : what()}`,
        )
      this.#check()
    }
  }

  /** Runs the world until the promise is settled. */
  async settle<T>(what: string, work: Promise<T>, withinMs = settleMs): Promise<T> {
    let isSettled = false
    const note = () => {
      isSettled = true
    }
    work.then(note, note)
    await this.until(withinMs, what, () => isSettled)
    return work
  }

  /** Runs the next event and all that follows from it. Returns false if none is due by then. */
  async #step(until: number): Promise<boolean> {
    this.isInStep = true
    const isNext = this.time.step(until)
    if (isNext) await this.#settled()
    this.isInStep = false
    return isNext
  }

  /** True if every broker is ready and knows that all replicas are in sync. */
  inSync(): boolean {
    return this.brokers.every(({ node, isReady }) => {
      const found = node?.image.topicsByName.get(topic)?.partitions ?? []
      const isWhole = ({ isr, replicas, leader }: (typeof found)[number]) =>
        leader > 0 && isr.length === replicas.length
      return isReady && found.length === partitions && found.every(isWhole)
    })
  }

  /** True if all records are acknowledged, and every replica ends at the high watermark. */
  #areEqual(): boolean {
    // A broker may have stopped since all replicas were in sync.
    if (!this.brokers.every(({ isReady }) => isReady)) return false
    if (!this.client.isSettled) return false
    const ends = new Map<string, bigint>()
    for (const { node } of this.brokers) {
      for (const { log, state } of node?.replicas.all() ?? []) {
        const end = ends.get(log.name) ?? log.logEndOffset
        if (log.logEndOffset !== end || state.highWatermark !== end) return false
        ends.set(log.name, end)
      }
    }
    return true
  }

  /** True if a broker may lose its records: all other replicas have them and can lead. */
  mayLoseOne(): boolean {
    return this.inSync()
  }

  /**
   * True if the newest metadata that a broker has show this broker outside all in-sync replicas.
   * Other brokers may have older metadata.
   */
  isOutOfSync(id: number): boolean {
    const images = this.brokers.flatMap(({ node, isReady }) => (isReady ? [node!.image] : []))
    const [newest] = images.toSorted((a, b) => Number(b.offset - a.offset))
    const found = newest?.topicsByName.get(topic)?.partitions ?? []
    return found.length > 0 && found.every(({ isr }) => !isr.includes(id))
  }

  /**
   * Waits until all promises that follow from the last event are settled. `process.nextTick` is
   * enough for them. Now and then `setImmediate` lets the real event loop run too.
   */
  #settled(): Promise<void> {
    const isTurnOfMachine = this.time.steps % stepsPerTurnOfMachine === 0
    return new Promise((resolve) => {
      if (isTurnOfMachine) setImmediate(resolve)
      else process.nextTick(resolve)
    })
  }

  /**
   * Checks the brokers in whose process code has run since the last check. The others cannot have
   * changed.
   */
  #check(): void {
    ensure(this.fault === null, this.fault ?? '')
    for (const broker of this.brokers) {
      if (this.#checkedTurns.get(broker) === broker.machine.turns) continue
      this.#checkedTurns.set(broker, broker.machine.turns)
      const { spinGuard, machine } = broker
      spinGuard.check(this.time.now, {
        initiatives: machine.initiatives,
        requests: this.net.clientRequests,
      })
      ensure(spinGuard.fault === null, `broker ${broker.id} spins: it ${spinGuard.fault}`)
      if (broker.failure !== null) {
        const { failure } = broker
        const text = failure instanceof Error ? (failure.stack ?? failure.message) : String(failure)
        throw new Violation(`broker ${broker.id} stopped because of an error: ${text}`)
      }
      this.history.check(broker)
    }
  }

  async #prepare(): Promise<void> {
    const { replicas, minInSync } = this.shape
    const configs = { 'min.insync.replicas': String(minInSync) }
    const { admin } = this.client
    let created: unknown = null
    const wanted = { name: topic, partitions, replicationFactor: replicas, configs }
    const other = { name: loose, partitions: 1, replicationFactor: 3 }
    createTopics(admin, [wanted, other]).then((results) => {
      created = results.get(topic)
    })
    await this.until(setUpMs, 'the topic is created', () => created !== null)
    await this.until(setUpMs, 'its replicas are in sync', () => this.inSync())
    let isOpen = false
    this.client.open(topic).then(() => {
      isOpen = true
    })
    await this.until(setUpMs, 'the producer knows the topic', () => isOpen)
  }

  /**
   * Checks that every acknowledged record is there, once and in order, and that no other record is
   * there twice.
   */
  #judge(): void {
    ensure(this.client.refused.length === 0, `a record was refused: ${this.client.refused[0]}`)
    const seen = new Set<string>()
    for (let partition = 0; partition < partitions; partition++) {
      let last = -1
      for (const value of this.#valuesOf(partition)) {
        ensure(!seen.has(value), `record ${value} is there twice`)
        seen.add(value)
        ensure(Number(value) > last, `record ${value} comes after ${last}`)
        last = Number(value)
      }
    }
    for (const value of this.client.acknowledged) {
      ensure(seen.has(value), `record ${value} was acknowledged and is lost`)
    }
    const facts = new Set(this.history.metadataRecords().map(factOf))
    for (const fact of this.operator.acknowledged)
      ensure(facts.has(fact), `a change was acknowledged and is lost: ${fact}`)
    for (const broker of this.brokers) this.history.checkWhole(broker)
  }

  /** The records in the log of the leader, which not all brokers may know yet. */
  #valuesOf(partition: number): string[] {
    const epochOf = ({ node }: SimBroker) => {
      const state = node?.replicas.get(topic, partition)?.state
      return state?.role === 'leading' ? state.leaderEpoch : -1
    }
    const [leader] = this.brokers.toSorted((a, b) => epochOf(b) - epochOf(a))
    return this.history.valuesOf(leader!, topic, partition)
  }
}
