/** Broker 1's replica of t-0, which a test stops, damages and starts again. */
import { setImmediate } from 'node:timers/promises'
import { Settings } from '../../../src/broker/configs/settings.ts'
import { IncidentLog } from '../../../src/broker/recovery/incident-log.ts'
import { LogEndsFile } from '../../../src/broker/recovery/last-run.ts'
import { ReplicaRecovery } from '../../../src/broker/recovery/replica-recovery.ts'
import { EarlierRollbacks } from '../../../src/broker/recovery/rollback-epochs.ts'
import type { PartitionLog } from '../../../src/log/partition-log.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { append, defaults, listeningLogger, type World, world } from '../../log/support.ts'
import { Cluster } from '../../metadata/cluster.ts'
import { SimDisk } from '../../sim/disk.ts'
import { SeededRandom } from '../../sim/random.ts'

const checkpointIntervalMs = 60_000

export type Damage = (disk: SimDisk) => void
export const folder = '/data/t-0'
export const sole = { replicas: [1], isr: [1], leader: 1 }

/** Removes a segment together with its indexes, so that nothing in the directory shows it. */
export const removeSegments =
  (...offsets: number[]): Damage =>
  (disk) => {
    for (const name of disk.names(folder)) {
      if (offsets.includes(Number.parseInt(name, 10))) disk.remove(`${folder}/${name}`)
    }
  }

export class DamagedBroker {
  readonly cluster = new Cluster().brokers(3)
  topicId = ''
  directories = ['/data']
  files!: World
  incidents!: IncidentLog
  recovery!: ReplicaRecovery
  readonly #random = new SeededRandom(1)
  #brokerEpoch = 100n

  /**
   * The log has the committed offsets 0 to 5 in segments of two, with epoch 1 below offset 3 and
   * epoch 2 from there. Broker 2 leads in epoch 2.
   */
  static async create(assignment: Partial<PartitionImage> = {}): Promise<DamagedBroker> {
    const broker = new DamagedBroker()
    broker.cluster.create('t', { replicas: [[1, 2, 3]] })
    broker.topicId = broker.cluster.image.topicsByName.get('t')!.id
    broker.#assign({ directories: [] })
    await broker.start(new SimDisk())
    const directories = broker.files.logs.directoryPlaces().map(({ id }) => id)
    broker.#assign({ leader: 2, leaderEpoch: 2, directories, ...assignment })
    broker.fill(6n)
    return broker
  }

  get log(): PartitionLog {
    const { logs } = this.files
    return logs.get('t', 0, this.topicId) ?? logs.create('t', 0, this.topicId, defaults)
  }

  /** Appends and commits records up to this offset, by default in their original epochs. */
  fill(endOffset: bigint, epoch?: number): void {
    const { log } = this
    for (let offset = log.logEndOffset; offset < endOffset; offset++) {
      if (offset % 2n === 0n && log.store.segments.active.size > 0) log.roll()
      append(log, `k=${offset}`, { leaderEpoch: epoch ?? (offset < 3n ? 1 : 2) })
    }
    log.advanceHighWatermark(endOffset)
  }

  /** Changes the partition in the metadata, and lets the replica take its role. */
  assign(change: Partial<PartitionImage>): void {
    const assignment = this.#assign(change)
    this.recovery.noteAssignment({ topic: 't', topicId: this.topicId, partition: 0 }, assignment)
    this.recovery.prepare(this.log, assignment)
  }

  #assign(change: Partial<PartitionImage>): PartitionImage {
    const assignment = { ...this.cluster.partition('t'), ...change }
    this.cluster.image.topicsByName.get('t')!.partitions[0] = assignment
    return assignment
  }

  /** A crash comes just after the checkpoints were written. */
  async stop(how: 'shutdown' | 'crash' = 'shutdown'): Promise<SimDisk> {
    const { disk, clock, logs } = this.files
    if (how === 'shutdown') {
      this.incidents.save()
      await logs.close({ brokerEpoch: this.#brokerEpoch })
      this.recovery.noteShutdown(this.#brokerEpoch)
    } else {
      for (const log of logs.all()) log.flushNow()
      clock.advance(checkpointIntervalMs)
      await setImmediate()
    }
    return disk.afterKill()
  }

  /** The metadata only knows the run before the last one, as after a restore. */
  forgetLastRun(): void {
    this.#brokerEpoch--
  }

  /** `change` is what has happened to the partition while the broker was away. */
  async start(disk: SimDisk, change: Partial<PartitionImage> = {}): Promise<void> {
    if (this.cluster.image.topicsByName.has('t')) this.#assign(change)
    this.files = await world(disk, { random: this.#random, directories: this.directories })
    const { logs, clock } = this.files
    const image = () => this.cluster.image
    const { uncleanEpoch: _, ...registration } = image().brokers.get(1)!
    const uncleanEpoch = this.#brokerEpoch++
    const isClean = logs.previousBrokerEpoch === uncleanEpoch
    image().brokers.set(1, isClean ? registration : { ...registration, uncleanEpoch })
    this.incidents = new IncidentLog({ disk, clock, logger: listeningLogger(), path: '/incidents' })
    this.recovery = new ReplicaRecovery({
      brokerId: 1,
      logs,
      image,
      settings: new Settings({ brokerId: 1, fixed: new Map(), image }),
      incidents: this.incidents,
      rollbacks: new EarlierRollbacks(disk, '/data'),
      logEnds: new LogEndsFile(disk, logs, '/history'),
      onLeaderless() {},
    })
    this.recovery.inspect()
  }

  async restart(damage: Damage = () => {}, change = {}, how?: 'shutdown' | 'crash'): Promise<void> {
    const disk = await this.stop(how)
    damage(disk)
    await this.start(disk, change)
  }

  /** Such as `refill 4..6`. A question mark is an unknown end. */
  listIncidents(): string[] {
    return this.incidents
      .all()
      .map(({ kind, missing }) =>
        missing ? `${kind} ${missing.from}..${missing.to ?? '?'}` : kind,
      )
  }

  listTexts(): string[] {
    return this.incidents.all().map(({ text }) => text)
  }

  listStrays(): string[] {
    return this.files.disk.names('/data').filter((name) => name.endsWith('-stray'))
  }
}
