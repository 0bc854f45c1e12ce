/**
 * Plays one seed in which replicas move, return and are rolled back, and the power of all brokers
 * fails during or just after that. An acknowledged record or commit that was flushed on every
 * in-sync replica must survive.
 *
 * The world flushes the disks itself, so it doesn't depend on what the brokers take for flushed. It
 * only does so while no follower is about to join the ISR, because the writes between a follower's
 * flush and its joining are exempt. A steady writer keeps adding records that may be lost.
 */
import { CheckpointFolder } from '../../../src/broker/checkpoints/checkpoint-folder.ts'
import { joinWindowMs } from '../../../src/broker/replication/join-flushes.ts'
import { alterPartitionReassignments } from '../../../src/client/admin/cluster.ts'
import { alterGroupOffsets, groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { orThrow } from '../../../src/client/result.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { isReassigning } from '../../../src/metadata/partition-change.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { reached } from '../reach.ts'
import type { Trace } from '../trace.ts'
import type { SimBroker } from './broker.ts'
import { ElectionsWorld, localProperties, partitionIds } from './elections-world.ts'
import { ensure } from './history.ts'
import { Machine } from './machine.ts'
import { faultOf } from './play.ts'
import { readValues, soonMs } from './restart-world.ts'
import { topic } from './topics.ts'

const rounds = 3
const offsetsTopic = '__consumer_offsets'
const groupId = 'g'
const writeEveryMs = 60

/** The values of each partition, with their offsets. */
type Records = Map<string, bigint>[]

const copyRecords = (records: Records): Records => records.map((values) => new Map(values))

class PowerWorld extends ElectionsWorld {
  /** What must survive. */
  #flushed: Records = partitionIds.map(() => new Map())
  #flushedCommit = -1n
  #lastCommit = 0n
  /** Null if the last checkpoint wasn't finished, so that no rollback can be relied on. */
  #saved: Records | null = null
  #hasCheckpoint = false
  #isRollingBack = false
  #count = 0
  #isWriting = false
  /** The operator loses the power too, and then connects again. */
  #operator = this.#connect()

  async tell(): Promise<void> {
    const { brokers, history, random } = this
    // The other invariants assume that no acknowledged record is lost.
    for (const { id } of brokers) history.damagedIds.add(id)
    history.remembersEpochs = true
    this.format()
    await this.startBrokers(brokers)
    const count = 1 + random.below(3)
    const assignments = partitionIds.map(() => this.#chooseReplicas(count))
    const configs = { 'min.insync.replicas': '1', 'internal.segment.bytes': '20000' }
    const created = createTopics(this.#operator.admin, [{ name: topic, assignments, configs }])
    orThrow((await this.settle('the topic is created', created)).get(topic)!)
    await this.#awaitCalm()
    for (const broker of brokers) broker.syncMsMax = random.pick([1, 30, 200])
    this.#writeSteadily()
    for (let round = 0; round < rounds; round++) {
      await this.#flushNewWrites()
      const [name, change] = random.pick(Object.entries(this.#changes))
      this.trace.add('world', name)
      this.#isWriting = random.chance(0.6)
      await change()
      await this.#cutPower()
      await this.#restart()
      await this.#judge(name)
    }
  }

  /** Each resolves at the moment for the power failure. */
  readonly #changes: Record<string, () => Promise<void>> = {
    'a move': async () => {
      this.#move((replicas) => this.#chooseReplicas(replicas.length))
      await this.#runIntoChange()
    },
    'a new replication factor': async () => {
      this.#move(() => this.#chooseReplicas(1 + this.random.below(3)))
      await this.#runIntoChange()
      await this.#maybeStopOne()
    },
    'a move to a broker that is killed': async () => {
      const broker = this.pick(this.brokers)
      this.#move(() => [broker.id])
      const hasCopied = () =>
        partitionIds.some((partition) => {
          const hosted = broker.node!.replicas.get(topic, partition)
          return hosted?.state.role === 'following' && hosted.log.logEndOffset > 0n
        })
      await this.#runUntil(hasCopied, 1000)
      broker.kill({ keepsUnsynced: true })
      await this.startBrokers([broker])
      await this.#runIntoChange()
    },
    'a returning follower': async () => {
      this.#move(() => this.#chooseReplicas(2 + this.random.below(2)))
      await this.#runUntil(() => false, 1000)
      await this.#awaitCalm()
      const absent = this.pick(this.brokers)
      const comeBack = await this.#sendAway(absent)
      await this.#flushNewWrites(absent)
      // This completes as soon as the follower is back in the ISR.
      const lowers = this.random.chance(0.6)
      if (lowers) this.#move((replicas) => (replicas.includes(absent.id) ? [absent.id] : replicas))
      await this.run(500)
      await comeBack()
      await this.#runIntoChange()
      if (!lowers) await this.#maybeStopOne()
    },
    'a checkpoint': async () => {
      await this.#takeCheckpoint()
      await this.#flushNewWrites()
      await this.#runInto(this.#takeCheckpoint({ isAwaited: false }))
    },
    'a rollback': async () => {
      if (this.#saved === null || this.random.chance(0.5)) await this.#takeCheckpoint()
      await this.#flushNewWrites()
      // Either makes the rollback refill logs from the checkpoint.
      if (this.random.chance(0.7)) await this.#deleteSome()
      if (this.random.chance(0.3)) {
        this.#move((replicas) => this.#chooseReplicas(replicas.length))
        await this.#runUntil(() => false, 1000)
        await this.#awaitCalm()
      }
      await this.#runInto(this.#rollBack())
    },
  }

  #connect() {
    const machine = new Machine('operator', this.time)
    const { settings } = this.client.admin
    const host = { ...settings.host, clock: machine, net: this.net.of(machine) }
    return { machine, host, admin: new Cluster({ ...settings, host, requestTimeoutMs: 10_000 }) }
  }

  #chooseReplicas(count: number): number[] {
    return this.shuffle()
      .slice(0, count)
      .map(({ id }) => id)
  }

  #append(partition: number): void {
    const leader = this.#findLeader(partition)
    if (leader === undefined) return
    const value = Buffer.from(String(this.#count++))
    const baseTimestamp = BigInt(leader.machine.now())
    const batch = encodeBatch({ baseTimestamp }, [{ key: null, value }])
    leader.node!.replicas.append({ topic, partition }, batch, { acks: -1, origin: 'client' })
  }

  #writeSteadily(): void {
    if (this.#isWriting) this.#append(this.pick(partitionIds))
    this.time.after(this.random.number() * 2 * writeEveryMs, () => this.#writeSteadily())
  }

  get #serving(): SimBroker[] {
    return this.brokers.filter(({ isReady, machine }) => isReady && !machine.isPaused)
  }

  /** The topics' partitions in the newest metadata. */
  #listPartitions(names = [topic, offsetsTopic]): PartitionImage[] {
    const [image] = this.#serving
      .map(({ node }) => node!.image)
      .sort((a, b) => Number(b.offset - a.offset))
    return names.flatMap((name) => image?.topicsByName.get(name)?.partitions ?? [])
  }

  #findLeader(partition: number): SimBroker | undefined {
    const leaderId = this.#listPartitions([topic])[partition]?.leader
    return this.#serving.find(
      ({ id, node }) => id === leaderId && node!.replicas.get(topic, partition)?.leading,
    )
  }

  /** Whether no move runs, and all replicas but those of `absent` are in sync. */
  #isCalm(absent?: SimBroker): boolean {
    return this.#listPartitions().every(
      (partition) =>
        !isReassigning(partition) &&
        partition.leader > 0 &&
        partition.replicas.every((id) => partition.isr.includes(id) === (id !== absent?.id)),
    )
  }

  async #awaitCalm(absent?: SimBroker): Promise<void> {
    const hasLeaders = () => partitionIds.every((partition) => this.#findLeader(partition))
    await this.until(soonMs, 'all are in sync', () => this.#isCalm(absent) && hasLeaders())
    if (absent === undefined) await this.waitForSync()
  }

  /** Writes records and a commit, and flushes every broker that doesn't lie dead. */
  async #flushNewWrites(absent?: SimBroker): Promise<void> {
    this.#isWriting = false
    await this.#awaitCalm(absent)
    for (let left = 2 + this.random.below(20); left > 0; left--) this.#append(left % 2)
    const offset = ++this.#lastCommit
    const commit = alterGroupOffsets(this.#operator.admin, groupId, [
      { topic, partition: 0, offset },
    ])
    for (const result of orThrow(await this.settle('the commit', commit)).values()) orThrow(result)
    await this.run(joinWindowMs + 500)
    await this.#awaitCalm(absent)
    for (const { disk } of this.running) disk.writeBack()
    this.#flushed = this.#readCommitted()
    this.#flushedCommit = offset
    this.trace.add('world', 'flushes', this.#flushed.map(({ size }) => size).join())
  }

  #readCommitted(): Records {
    return partitionIds.map((partition) => {
      const leader = this.#findLeader(partition)!
      const { logStartOffset } = leader.node!.replicas.get(topic, partition)!.log
      const values = readValues(leader, partition)!
      return new Map(values.map((value, index) => [value, logStartOffset + BigInt(index)]))
    })
  }

  /** Starts the moves, and doesn't wait for the controller's answer. */
  #move(choose: (replicas: readonly number[]) => readonly number[]): void {
    const moves = [topic, offsetsTopic].flatMap((name) =>
      this.#listPartitions([name]).map(({ replicas }, partition) => ({
        topic: name,
        partition,
        replicas: choose(replicas),
      })),
    )
    this.trace.add('operator', 'moves', moves.map(({ replicas }) => replicas.join()).join(' '))
    alterPartitionReassignments(this.#operator.admin, moves).catch(() => {})
  }

  /** Returns the function that brings the broker back. */
  async #sendAway(broker: SimBroker): Promise<() => Promise<void>> {
    const way = this.pick(['stop', 'kill', 'pause'])
    this.trace.add('world', way, broker.id)
    if (way === 'pause') {
      broker.machine.pause()
      return async () => broker.machine.resume()
    }
    if (way === 'kill') broker.kill({ keepsUnsynced: true })
    else await this.settle('it stops', new Promise<void>((done) => broker.stop(done)))
    return () => this.startBrokers([broker])
  }

  /** A replica that has just joined may then be the only one in sync. */
  async #maybeStopOne(): Promise<void> {
    if (!this.#isCalm() || this.random.chance(0.3)) return
    const broker = this.#findLeader(0) ?? this.pick(this.brokers)
    await this.settle('it stops', new Promise<void>((done) => broker.stop(done)))
  }

  async #runUntil(condition: () => boolean, withinMs: number): Promise<void> {
    let isOver = false
    const cancel = this.time.after(withinMs, () => {
      isOver = true
    })
    await this.until(2 * withinMs + 1, 'the time is up', () => isOver || condition())
    cancel()
  }

  /** Runs to a random moment of the moves and joins that are under way, or to their end. */
  async #runIntoChange(): Promise<void> {
    await this.#runUntil(() => !this.#isCalm(), 500)
    if (this.random.chance(0.3)) {
      await this.#runUntil(() => this.#isCalm(), this.random.number() * 600)
      if (!this.#isCalm()) reached.add('the power failed while a replica was catching up')
      return
    }
    await this.until(soonMs, 'every replica gets into the ISR', () => this.#isCalm())
    await this.run(this.pick([0, 5, 100]))
    reached.add('the power failed just after a replica had joined the ISR')
  }

  /** Runs to a random moment of the operation, or to its end. */
  async #runInto(operation: Promise<void>): Promise<void> {
    let isOver = false
    const over = operation.finally(() => {
      isOver = true
    })
    if (this.random.chance(0.5)) await this.settle('the operation ends', over)
    else await this.#runUntil(() => isOver, this.random.number() * this.pick([30, 300, 1000]))
    if (isOver) await over
  }

  #listSockets() {
    return this.brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
  }

  async #takeCheckpoint({ isAwaited = true } = {}): Promise<void> {
    const saved = this.#readCommitted()
    this.#saved = null
    const taken = takeCheckpoint(this.#listSockets(), { host: this.#operator.host })
    await (isAwaited ? this.settle('the checkpoint', taken) : taken)
    this.#saved = saved
    this.#hasCheckpoint = true
  }

  async #deleteSome(): Promise<void> {
    const values = this.#flushed[0]!
    const beforeOffset = this.pick([...values.values(), 0n])
    for (const [value, offset] of values) if (offset < beforeOffset) values.delete(value)
    const deleted = deleteRecords(this.#operator.admin, [{ topic, partition: 0, beforeOffset }])
    await this.settle('the deletion', deleted)
  }

  /** Until it has ended, the records are only safe in the checkpoint. */
  async #rollBack(): Promise<void> {
    this.#isRollingBack = true
    this.#flushedCommit = -1n
    await rollBack(this.#listSockets(), { host: this.#operator.host })
    this.#flushed = copyRecords(this.#saved!)
    this.#isRollingBack = false
    reached.add('the power failed after a rollback')
  }

  async #cutPower(): Promise<void> {
    this.#isWriting = false
    const { machine } = this.#operator
    machine.end()
    this.net.ended(machine)
    this.#operator = this.#connect()
    for (const broker of this.brokers) broker.cutPower()
    for (const { id, disk } of this.#hasCheckpoint ? this.brokers : []) {
      const folder = new CheckpointFolder(disk, '/checkpoints')
      const damage = folder.latest && folder.findDamage(folder.latest, () => true)
      ensure(folder.latest !== null, `broker ${id} has lost its checkpoint`)
      ensure(damage === null, `broker ${id}: ${damage}`)
    }
    await this.run(10)
  }

  /** A replica that starts early may lead, and make the others truncate their logs. */
  async #restart(): Promise<void> {
    if (this.random.chance(0.6)) {
      await this.startBrokers(this.shuffle().slice(1))
      await this.run(4000)
    }
    await this.startBrokers(this.brokers)
    await this.#awaitCalm()
    if (this.#isRollingBack) await this.settle('the rollback is repeated', this.#rollBack())
    await this.#awaitCalm()
    await this.run(1500)
  }

  async #judge(change: string): Promise<void> {
    for (const [partition, { replicas }] of this.#listPartitions([topic]).entries()) {
      for (const id of replicas) {
        const values = new Set(readValues(this.brokers[id - 1]!, partition))
        const lost = [...this.#flushed[partition]!.keys()].filter((value) => !values.has(value))
        const what = `partition ${partition} on broker ${id} lacks the flushed records [${lost}]`
        ensure(lost.length === 0, `after ${change}, ${what}`)
      }
    }
    const lookup = groupOffsets(this.#operator.admin, new Map([[groupId, null]]))
    const [found] = orThrow((await this.settle('the commit is read', lookup)).get(groupId)!)
    const offset = found === undefined ? -1n : orThrow(found.result).offset
    const what = `the flushed commit ${this.#flushedCommit} has gone back to ${offset}`
    ensure(offset >= this.#flushedCommit, `after ${change}, ${what}`)
  }
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playPowerSeed(seed: number, trace?: Trace): Promise<string | null> {
  const properties = { ...localProperties(3), 'offsets.topic.num.partitions': '1' }
  const world = new PowerWorld({ seed, voters: 3, others: 0, troubleMs: 0, properties, trace })
  return faultOf(seed, world, world.tell())
}
