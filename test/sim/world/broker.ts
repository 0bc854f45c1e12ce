/** A broker of the simulated world: the real broker on a simulated machine, disk and network. */

import { uuidFrom } from '../../../src/base/uuid.ts'
import { Loggers } from '../../../src/broker/loggers.ts'
import { BrokerNode } from '../../../src/broker/node.ts'
import { formatDirectory } from '../../../src/broker/quorum/format.ts'
import { isFormatted } from '../../../src/broker/quorum/formatted.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { SimDisk } from '../disk.ts'
import { SeededRandom } from '../random.ts'
import { noteLogLine } from '../reach.ts'
import { ensure } from './history.ts'
import { Machine } from './machine.ts'
import type { SimNet } from './net.ts'
import { SpinGuard } from './spin-guard.ts'
import type { WorldTime } from './time.ts'

export interface BrokerOptions {
  readonly id: number
  readonly voters: readonly number[]
  readonly time: WorldTime
  readonly net: SimNet
  readonly random: SeededRandom
  readonly clockRate: number
  /** The directories in `log.dirs`. */
  readonly directories: readonly string[]
  /** Whether a node's process is paused. Absent: brokers cannot see that. */
  readonly isPaused?: ((nodeId: number) => boolean) | undefined
  /** The longest time that a read from the disk takes, and that a timer is late. */
  readonly slowMsMax: number
  /**
   * Whether the broker behaves like Apache Kafka's where that differs: it knows no `jackdaw.`
   * settings, waits for the session of a dead node to end, and neither catches up with the metadata
   * before it refuses records nor waits for its successor.
   */
  readonly isLikeApache?: boolean
  /** They replace the usual ones. `{id}` is the broker's ID, and `{}` a literal `{id}`. */
  readonly properties: Readonly<Record<string, string>>
}

export const hostOf = (id: number): string => `broker${id}`
export const clientPort = 9092
export const bootstrapOf = (ids: readonly number[]) =>
  ids.map((id) => ({ host: hostOf(id), port: clientPort }))
export const quorumPort = 9093
export const clusterId = 'AAAAAAAAAAAAAAAAAAAAAQ'

export class SimBroker {
  readonly id: number
  readonly machine: Machine
  readonly #options: BrokerOptions
  readonly #seeds: SeededRandom
  disk: SimDisk
  node: BrokerNode | null = null
  /** True when the broker has joined the cluster and answers clients. */
  isReady = false
  /** The longest time that a sync takes. */
  syncMsMax = 1
  /** The time of the world at which the process started. */
  startedAt = 0
  /** The error with which the broker ended by itself, or null. */
  failure: unknown = null
  /** Whether a start may end with an error for the user, which then goes to `refusal`. */
  mayRefuse = false
  refusal: KafkaError | null = null
  /** True from the request to stop until the broker has stopped. */
  isStopping = false
  /** The messages of all its warnings. */
  readonly warnings: string[] = []
  /** Properties of this broker alone, from its next start on. */
  readonly overrides: Record<string, string> = {}
  readonly spinGuard = new SpinGuard()
  /** Called instead of setting `failure` when the broker ends because its disk has failed. */
  onDiskFailure: (() => void) | null = null
  #isRetired = false

  constructor(options: BrokerOptions) {
    this.id = options.id
    this.#options = options
    this.machine = new Machine(hostOf(options.id), options.time, options.clockRate)
    this.#seeds = new SeededRandom(options.random.below(2 ** 31))
    this.machine.onClockRead = () => this.spinGuard.noteClockRead(options.time.steps)
    const { slowMsMax } = options
    if (slowMsMax > 0) this.machine.latenessMs = () => this.#seeds.number() * slowMsMax
    this.disk = this.#diskOver(new SimDisk())
  }

  get isVoter(): boolean {
    return this.#options.voters.includes(this.id)
  }

  get isUp(): boolean {
    return this.node !== null
  }

  start(): void {
    if (this.node !== null || this.failure !== null || this.#isRetired) return
    this.machine.begin()
    this.startedAt = this.#options.time.now
    this.#trace('starts')
    this.machine.turns++
    const { life } = this.machine
    const host = {
      clock: this.machine,
      random: new SeededRandom(this.#seeds.below(2 ** 31)),
      disk: this.disk,
      net: this.#options.net.of(this.machine),
      isPaused: this.#options.isPaused,
    }
    const fail = (error: unknown) => {
      if (life.dead) return
      if (this.mayRefuse && !this.isReady && error instanceof KafkaError) {
        this.#trace('refuses to start:', error.message)
        this.refusal = error
        this.#endWithDisk()
      } else if (this.onDiskFailure !== null) this.onDiskFailure()
      else this.failure = error
    }
    const { id, directories, isLikeApache = false } = this.#options
    const properties = this.#properties()
    if (isLikeApache) {
      for (const name of properties.keys()) if (name.startsWith('jackdaw.')) properties.delete(name)
      for (const directory of directories.filter((each) => !isFormatted(this.disk, each))) {
        const node = { id, directory, directoryId: uuidFrom(host.random) }
        formatDirectory(host, node, { clusterId, voters: [] })
      }
    }
    const warn = (fields: object, message: string) => {
      this.warnings.push(message)
      this.spinGuard.noteWarning(message)
      noteLogLine(fields, message)
    }
    const logger = { debug: noteLogLine, info: noteLogLine, warn, error: warn }
    BrokerNode.open({ host, loggers: new Loggers(logger, 'debug'), properties }).then((node) => {
      if (life.dead) return
      this.node = node
      node.failed.then(fail)
      node.start().then(() => {
        if (isLikeApache) {
          node.quorum.peerGone = () => {}
          node.leaderCatchUp.append = (_, append) => append()
          node.handOver.successorReady = () => null
        }
        this.isReady = !life.dead
        if (this.isReady) this.#trace('is ready')
      }, fail)
    }, fail)
  }

  /**
   * Kills the process, as `kill -9` does. The disk keeps all that was written. With
   * `keepsUnsynced`, a later power cut can still take what wasn't synced.
   */
  kill({ keepsUnsynced = false } = {}): void {
    this.#trace('is killed')
    const { root } = this.disk
    this.#endWithDisk()
    if (keepsUnsynced) this.disk = this.#diskOver(new SimDisk(root))
  }

  /** Cuts the power. What was not synced may be lost, and with `losesAll` it is. */
  cutPower({ losesAll = false } = {}): void {
    this.#trace('loses its power')
    this.#end()
    this.disk = this.#diskOver(
      this.disk[losesAll ? 'withoutUnsyncedWrites' : 'afterPowerCut'](this.#seeds),
    )
  }

  /** Replaces the disk. A voter must keep its disk, because its votes are stored there. */
  loseDisk(): void {
    ensure(!this.isVoter, 'a voter keeps its disk')
    this.#trace('loses its disk')
    this.#end()
    this.disk = this.#diskOver(new SimDisk())
  }

  /** Stops the broker in an orderly way. Calls back when it has stopped. */
  stop(done: () => void): void {
    const { node, machine } = this
    const { life } = machine
    if (node === null) return done()
    machine.turns++
    this.#trace('is asked to stop')
    this.isStopping = true
    node.close().then(
      () => {
        if (life.dead) return
        this.#trace('has stopped')
        this.#endWithDisk()
        done()
      },
      (error) => {
        if (life.dead) return
        if (this.onDiskFailure !== null) this.onDiskFailure()
        else this.failure = error
      },
    )
  }

  /** Stops the broker for good. */
  retire(): void {
    this.#isRetired = true
    this.#trace('leaves for good')
    this.#end()
  }

  #endWithDisk(): void {
    this.#end()
    this.disk = this.#diskOver(this.disk.afterKill())
  }

  #end(): void {
    this.machine.end()
    this.#options.net.ended(this.machine)
    this.node = null
    this.isReady = false
    this.isStopping = false
    this.onDiskFailure = null
  }

  #diskOver(disk: SimDisk): SimDisk {
    const { machine } = this
    disk.syncing = () =>
      new Promise((resolve) => machine.after(this.#seeds.number() * this.syncMsMax, resolve))
    const { slowMsMax } = this.#options
    if (slowMsMax > 0) disk.reading = () => machine.work(this.#seeds.number() * slowMsMax)
    disk.faults.observe = ({ kind, path, size }) => {
      if (kind !== 'sync' && path.endsWith('.log')) this.#trace(kind, path, size)
    }
    return disk
  }

  #trace(...what: readonly unknown[]): void {
    this.#options.net.trace.add(this.machine.name, ...what)
  }

  #properties(): Map<string, string> {
    const { id, voters, directories, properties } = this.#options
    const { isVoter } = this
    const own = hostOf(id)
    const listeners = [`PLAINTEXT://${own}:${clientPort}`]
    if (isVoter) listeners.push(`CONTROLLER://${own}:${quorumPort}`)
    return new Map(
      Object.entries({
        'process.roles': isVoter ? 'broker,controller' : 'broker',
        'node.id': String(id),
        'log.dirs': directories.join(','),
        'jackdaw.cluster.id': clusterId,
        'controller.quorum.voters': voters.map((v) => `${v}@${hostOf(v)}:${quorumPort}`).join(','),
        'controller.listener.names': 'CONTROLLER',
        'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
        listeners: listeners.join(','),
        'inter.broker.listener.name': 'PLAINTEXT',
        'controller.quorum.election.timeout.ms': '500',
        'controller.quorum.election.backoff.max.ms': '100',
        'controller.quorum.fetch.timeout.ms': '1500',
        'broker.heartbeat.interval.ms': '500',
        'broker.session.timeout.ms': '3000',
        'replica.lag.time.max.ms': '4000',
        'auto.create.topics.enable': 'false',
        'leader.imbalance.check.interval.seconds': '5',
        'offsets.topic.replication.factor': '3',
        'offsets.topic.num.partitions': '2',
        'group.initial.rebalance.delay.ms': '100',
        'group.min.session.timeout.ms': '1000',
        'group.consumer.min.session.timeout.ms': '1000',
        'group.consumer.session.timeout.ms': '3000',
        'group.consumer.min.heartbeat.interval.ms': '100',
        'group.consumer.heartbeat.interval.ms': '500',
        'transaction.state.log.num.partitions': '2',
        'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
        'metadata.log.max.record.bytes.between.snapshots': '3000',
        ...properties,
        ...this.overrides,
      }).map(([name, value]) => [name, value.replaceAll('{id}', String(id)).replace('{}', '{id}')]),
    )
  }
}
