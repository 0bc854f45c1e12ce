/**
 * A local cluster with a random history of elections, rollbacks and deletions, and an operator who
 * starts it as `jackdaw start` does. What must survive is known from the leaders' high watermarks.
 */

import { uuidFrom } from '../../../src/base/uuid.ts'
import { orderPath } from '../../../src/broker/history-files.ts'
import { formatNewNode } from '../../../src/broker/quorum/format.ts'
import { holdBackOutdated } from '../../../src/broker/recovery/outdated-voters.ts'
import { readOrder, writeOrder } from '../../../src/broker/recovery/quorum-order.ts'
import { planQuorum } from '../../../src/broker/recovery/quorum-plan.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import { createTopics } from '../../../src/protocol/apis/create-topics.ts'
import { deleteTopics } from '../../../src/protocol/apis/delete-topics.ts'
import { electLeaders } from '../../../src/protocol/apis/elect-leaders.ts'
import { updateFeatures } from '../../../src/protocol/apis/update-features.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import type { AnyApi, RequestOf } from '../../../src/protocol/schema.ts'
import type { SimDisk } from '../disk.ts'
import { clusterId, type SimBroker } from './broker.ts'
import { ensure } from './history.ts'
import type { Plot } from './plots.ts'
import { RestartWorld, readValues, soonMs } from './restart-world.ts'
import { topic } from './topics.ts'

export const partitionIds = [0, 1]
const historyPath = '/history'
export const checkpointMs = 1000
const retentionCheckMs = 2000
const sessionMs = 3000

/** The settings of a broker in a local cluster. */
export const localProperties = (voters: number) => ({
  listeners: 'PLAINTEXT://broker{id}:9092',
  'controller.quorum.voters': '',
  'jackdaw.peers': Array.from({ length: voters }, (_, i) => i + 1).join(','),
  'jackdaw.socket': '/run/{id}.sock',
  'jackdaw.controller.socket': '/run/controller-{}.sock',
  'jackdaw.history.file': historyPath,
  'jackdaw.checkpoint.folder': '/checkpoints',
  'initial.broker.registration.timeout.ms': '600000',
  'controller.quorum.retry.backoff.ms': '100',
  'log.initial.task.delay.ms': '1000',
  'log.retention.check.interval.ms': String(retentionCheckMs),
  'replica.high.watermark.checkpoint.interval.ms': String(checkpointMs),
})

/** Compares the brokers' files as `jackdaw start` does. Returns those that have an order then. */
export function findHeldBack(
  brokers: readonly Pick<SimBroker, 'id' | 'disk' | 'isUp'>[],
): number[] {
  const paths = { dataPath: '/data', orderPath: orderPath(historyPath) }
  holdBackOutdated(brokers.map(({ id, disk, isUp }) => ({ id, disk, isRunning: isUp, ...paths })))
  return brokers.filter(({ disk }) => readOrder(disk, paths.orderPath) !== null).map(({ id }) => id)
}

export class ElectionsWorld extends RestartWorld {
  /** The committed values of each partition that nobody has removed, with their offsets. */
  expected = partitionIds.map(() => new Map<string, bigint>())
  readonly rolledBack = new Set<string>()
  readonly deleted = new Set<string>()
  readonly otherTopics: string[] = []
  readonly backups = new Map<SimBroker, SimDisk>()
  /** The partitions in the newest metadata that a broker has had. */
  assignments: readonly PartitionImage[] = []
  hasUncleanElection = false
  /** Whether a broker has crashed, or has been away while the topic was recreated. */
  mayHaveStrays = false
  /** Whether the operator has gone on without a voter. */
  isForced = false
  /** Whether files may have been damaged, or the operator may force the quorum. */
  mayBeDamaged = false
  hasCrashed = false
  topicId = ''
  #metadataOffset = -1n
  #checkpoint: Map<string, bigint>[] | null = null
  #written = 0
  #minInSync = 1
  #replicas = 3
  #allowsUncleanElections = false

  pick<T>(list: readonly T[]): T {
    return list[this.random.below(list.length)]!
  }

  get running(): SimBroker[] {
    return this.brokers.filter(({ isUp }) => isUp)
  }

  get hasMajority(): boolean {
    return this.running.length > this.brokers.length / 2
  }

  /** Whether every running broker serves, and every partition can commit. */
  get isServing(): boolean {
    const canCommit = (partition: number) => {
      const hosted = this.findLeader(partition)?.node?.replicas.get(topic, partition)
      if (hosted === undefined) return false
      const { state, log } = hosted
      const running = state.replicas.filter((id) => this.brokers[id - 1]!.isUp)
      const isSettled = String(running.toSorted()) === String(state.inSync.toSorted())
      return (
        isSettled && running.length >= state.minInSync && log.highWatermark === log.logEndOffset
      )
    }
    return (
      this.hasMajority &&
      this.running.every(({ isReady }) => isReady) &&
      partitionIds.every(canCommit)
    )
  }

  format(): void {
    const { brokers, random } = this
    const nodes = brokers.map(({ id }) => ({
      id,
      directory: '/data',
      directoryId: uuidFrom(random),
    }))
    for (const [index, { disk, machine }] of brokers.entries()) {
      formatNewNode({ disk, clock: machine }, nodes[index]!, { clusterId, nodes })
      disk.syncDirectory('/')
    }
  }

  async setUp({ hasElr = true, minInSync, replicas = 3, twist }: Plot): Promise<void> {
    const { brokers } = this
    this.history.hasRollbacks = true
    this.#minInSync = minInSync
    this.#replicas = replicas
    this.#allowsUncleanElections = twist === 'unclean elections'
    this.format()
    await this.startBrokers(brokers)
    if (!hasElr) {
      const feature = 'eligible.leader.replicas.version'
      const featureUpdates = [
        { feature, maxVersionLevel: 0, upgradeType: 2, allowDowngrade: false },
      ]
      await this.#ask(updateFeatures, { timeoutMs: 5000, featureUpdates, validateOnly: false })
    }
    await this.#createTopic(topic)
    await this.waitForSync()
    await this.write(6)
    for (const broker of brokers) this.backups.set(broker, broker.disk.afterKill())
  }

  #ask<A extends AnyApi>(api: A, request: RequestOf<A>) {
    const broker = this.running.find(({ isReady }) => isReady)!
    return this.settle(api.name, broker.node!.quorum.forward(api, request))
  }

  async #createTopic(name: string): Promise<void> {
    const configs = [
      { name: 'min.insync.replicas', value: String(this.#minInSync) },
      { name: 'internal.segment.bytes', value: '300' },
    ]
    if (this.#allowsUncleanElections)
      configs.push({ name: 'unclean.leader.election.enable', value: 'true' })
    const size = name === topic ? this.#replicas : 1
    const assignments = (name === topic ? partitionIds : [0]).map((partitionIndex) => {
      const candidates = this.shuffle().filter(({ isUp }) => isUp || name === topic)
      return { partitionIndex, brokerIds: candidates.slice(0, size).map(({ id }) => id) }
    })
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }]
    const response = await this.#ask(createTopics, { topics, timeoutMs: 5000, validateOnly: false })
    if (name === topic) this.topicId = response.topics[0]!.topicId
    ensure(
      response.topics[0]!.errorCode === 0,
      `${name} was refused: ${response.topics[0]!.errorMessage}`,
    )
  }

  findLeader(partition: number): SimBroker | undefined {
    return this.running.find(({ node }) => node!.replicas.get(topic, partition)?.leading)
  }

  /** Whether this broker started so late that an unclean election has gone on without it. */
  hasMissedElection({ id, node, startedAt }: SimBroker, partition: number): boolean {
    const { lossyElection } = node!.image.topicsByName.get(topic)!.partitions[partition]!
    const isLate = this.brokers.some((other) => startedAt - other.startedAt > sessionMs)
    return this.#allowsUncleanElections && isLate && (lossyElection?.leader ?? id) !== id
  }

  /** A topic that allows it elects a stale replica whenever the others are away for too long. */
  noteElections(): void {
    if (!this.#allowsUncleanElections) return
    const partitions = this.running.flatMap(
      ({ node }) => node!.image.topicsByName.get(topic)?.partitions ?? [],
    )
    if (!partitions.some(({ lossyElection }) => lossyElection)) return
    this.hasUncleanElection = true
    this.mayHaveStrays = true
  }

  /** Notes what the leaders have committed, and the newest metadata. */
  observe(): void {
    for (const { node } of this.running) {
      const partitions = node!.image.topicsByName.get(topic)?.partitions
      if (partitions === undefined || node!.image.offset <= this.#metadataOffset) continue
      this.#metadataOffset = node!.image.offset
      this.assignments = [...partitions]
    }
    this.noteElections()
    for (const partition of partitionIds) {
      const leader = this.findLeader(partition)
      if (leader === undefined) continue
      const { logStartOffset } = leader.node!.replicas.get(topic, partition)!.log
      for (const [index, value] of readValues(leader, partition)!.entries()) {
        ensure(!this.rolledBack.has(value), `${value} is back after its rollback`)
        if (!this.deleted.has(value))
          this.expected[partition]!.set(value, logStartOffset + BigInt(index))
      }
    }
  }

  /** Appends as with `acks=1`, so a leader without enough followers gets an uncommitted tail. */
  async write(count = 1 + this.random.below(5)): Promise<void> {
    for (let left = count; left > 0; left--) {
      for (const partition of partitionIds) {
        const leader = this.findLeader(partition)
        if (leader === undefined) continue
        const value = Buffer.from(String(this.#written++))
        const batch = encodeBatch({ baseTimestamp: BigInt(leader.machine.now()) }, [
          { key: null, value },
        ])
        this.trace.add('client', 'writes', String(value), 'to', partition, 'on', leader.id)
        leader.node!.replicas.append({ topic, partition }, batch, { acks: 1, origin: 'client' })
      }
      await this.run(left > 1 ? 5 : this.pick([0, 50, 50]))
    }
    this.observe()
  }

  async stop(broker: SimBroker | undefined, { isKilled = false } = {}): Promise<void> {
    if (!broker?.isUp) return
    this.observe()
    this.mayHaveStrays ||= isKilled || !broker.isReady
    this.hasCrashed ||= isKilled
    if (isKilled) broker.kill()
    else await this.settle('a broker stops', new Promise<void>((done) => broker.stop(done)))
    await this.run(this.pick([20, 300]))
    this.observe()
  }

  checkVoters(): void {
    const heldBack = findHeldBack(this.brokers)
    ensure(this.mayBeDamaged || heldBack.length === 0, `the undamaged [${heldBack}] are held back`)
  }

  /** Starts the brokers, and follows the advice that it gets, until they serve. */
  async startBrokers(
    brokers: readonly SimBroker[],
    onRefusal?: (broker: SimBroker) => void,
  ): Promise<void> {
    this.checkVoters()
    const shuffled = this.shuffle().filter((broker) => brokers.includes(broker))
    for (const [index, broker] of shuffled.entries()) {
      if (index > 0 && this.random.chance(0.12)) await this.pause()
      broker.start()
    }
    await this.awaitProcesses()
    if (!this.hasMajority && onRefusal === undefined) return this.run(300)
    const deadline = this.time.now + soonMs
    while (!brokers.every(({ isReady }) => isReady)) {
      ensure(this.time.now < deadline, 'the cluster neither starts nor gives advice')
      await this.run(50)
      for (const broker of brokers.filter(({ refusal }) => refusal !== null)) {
        onRefusal!(broker)
        broker.refusal = null
        broker.start()
        await this.awaitProcesses()
      }
      await this.recoverQuorum({ isExpected: onRefusal !== undefined })
    }
  }

  /** As `jackdaw restart`. Some broker is the last in sync, and may be the last to start. */
  async restartAll(): Promise<void> {
    await this.startBrokers(this.brokers)
    await this.waitForSync()
    const listElections = () => String(this.assignments.map((at) => at.lossyElection?.leaderEpoch))
    this.observe()
    const before = listElections()
    await this.stopAll()
    for (const broker of this.shuffle()) {
      broker.start()
      await this.run(this.pick([0, 30, 400]))
    }
    await this.waitForSync()
    this.observe()
    ensure(listElections() === before, 'a restart has elected a replica that was out of sync')
  }

  /** Retention removes the segments of deleted records meanwhile. A broker's end frees its disk. */
  async fillDisks(): Promise<void> {
    await this.write(5)
    if (!(await this.#settle())) return
    for (const { disk } of this.running) disk.isFull = this.random.chance(0.8)
    await this.deleteRecords()
    await this.run(retentionCheckMs)
    await this.write()
  }

  freeDisks(): void {
    for (const { disk } of this.brokers) disk.isFull = false
  }

  /** Goes on with these brokers alone, as with `start --force-quorum` and an unclean election. */
  async force(brokers: readonly SimBroker[]): Promise<void> {
    await this.startBrokers(brokers, ({ refusal }) => ensure(false, refusal!.message))
    await this.electUncleanly()
    await this.run(300)
    await this.write()
    for (const broker of brokers) await this.stop(broker)
  }

  awaitProcesses(): Promise<void> {
    return this.until(soonMs, 'the processes exist', () => true)
  }

  async recoverQuorum({ isExpected = false } = {}): Promise<void> {
    const { running, brokers } = this
    const nodes = brokers.map(({ id, node }) => ({ id, standing: node?.status().standing ?? null }))
    if (running.some(({ id }) => nodes[id - 1]!.standing === null)) return
    const plan = planQuorum(nodes, brokers.length)
    if (plan === null) return
    this.trace.add('operator', JSON.stringify({ plan, nodes }))
    ensure(isExpected, 'an undamaged majority cannot vote')
    this.isForced ||= plan.absent.length > 0
    await this.settle(
      'they stop',
      Promise.all(running.map((broker) => new Promise<void>((done) => broker.stop(done)))),
    )
    // The operator may be interrupted, and then runs the same command again.
    const count = this.random.chance(0.1) ? this.random.below(plan.orders.length) : Infinity
    for (const [id, order] of plan.orders.slice(0, count)) {
      writeOrder(brokers[id - 1]!.disk, orderPath(historyPath), order)
    }
    for (const broker of running) broker.start()
    await this.awaitProcesses()
  }

  async crashAll(): Promise<void> {
    this.observe()
    this.mayHaveStrays = true
    this.hasCrashed = true
    for (const broker of this.running) broker.kill()
    await this.run(10)
  }

  #listSockets() {
    return this.running.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
  }

  async #settle(): Promise<boolean> {
    await this.run(300)
    this.observe()
    return this.isServing
  }

  async takeCheckpoint(): Promise<void> {
    if (!(await this.#settle()) || this.running.length < this.brokers.length) return
    await this.settle(
      'the checkpoint',
      takeCheckpoint(this.#listSockets(), this.client.admin.settings),
    )
    this.#checkpoint = this.expected.map((values) => new Map(values))
  }

  async rollBack(): Promise<void> {
    const saved = this.#checkpoint
    if (saved === null || !(await this.#settle())) return
    const { image } = this.running[0]!.node!
    const hasLeader = ({ leader }: PartitionImage) => this.brokers[leader - 1]?.isUp
    if (![...image.topicsByName.values()].every(({ partitions }) => partitions.every(hasLeader)))
      return
    await this.settle('the rollback', rollBack(this.#listSockets(), this.client.admin.settings))
    for (const partition of partitionIds) {
      for (const value of this.expected[partition]!.keys()) {
        // After an unclean election, a replica may have any records of another history.
        if (!saved[partition]!.has(value) && !this.hasUncleanElection) this.rolledBack.add(value)
      }
      const restored = [...saved[partition]!.keys()].filter((value) => this.deleted.delete(value))
      // An absent broker has to refill its whole log then, and keeps what it cuts.
      this.mayHaveStrays ||= restored.length > 0 && this.running.length < this.brokers.length
    }
    this.expected = saved.map((values) => new Map(values))
    const { topicsByName } = this.running[0]!.node!.image
    const kept = this.otherTopics.filter((name) => topicsByName.has(name))
    this.mayHaveStrays ||=
      this.running.length < this.brokers.length && kept.length < this.otherTopics.length
    this.otherTopics.splice(0, Infinity, ...kept)
  }

  async deleteRecords(): Promise<void> {
    if (!(await this.#settle())) return
    const values = this.expected[0]!
    const beforeOffset = this.pick([...values.values(), 0n])
    const { highWatermark } = this.findLeader(0)!.node!.replicas.get(topic, 0)!.log
    if (beforeOffset > highWatermark) return
    for (const [value, offset] of values) {
      if (offset >= beforeOffset) continue
      values.delete(value)
      this.deleted.add(value)
    }
    await this.settle(
      'the deletion',
      deleteRecords(this.client.admin, [{ topic, partition: 0, beforeOffset }]),
    )
    await this.run(checkpointMs)
  }

  async recreateTopic(): Promise<void> {
    if (!(await this.#settle()) || this.running.length < this.brokers.length) return
    const topics = [{ name: topic, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }]
    await this.#ask(deleteTopics, { topics, topicNames: [], timeoutMs: 5000 })
    await this.#createTopic(topic)
    await this.run(300)
    this.expected = partitionIds.map(() => new Map())
    this.#checkpoint = null
    await this.write()
  }

  async createOtherTopic(): Promise<void> {
    if (!(await this.#settle())) return
    const name = `other${this.#written++}`
    await this.#createTopic(name)
    this.otherTopics.push(name)
    await this.run(50)
  }

  async electUncleanly(): Promise<void> {
    const hasQuorum = this.hasMajority || this.isForced
    if (!hasQuorum || !this.running.every(({ isReady }) => isReady)) return
    if (partitionIds.every((partition) => this.findLeader(partition) !== undefined)) return
    const isFenced = ({ id, isUp }: SimBroker) =>
      isUp || this.running[0]!.node!.image.brokers.get(id)!.fenced
    await this.until(soonMs, 'the stopped brokers are fenced', () => this.brokers.every(isFenced))
    this.hasUncleanElection = true
    this.mayHaveStrays = true
    const topicPartitions = [{ topic, partitions: partitionIds }]
    await this.#ask(electLeaders, { electionType: 1, topicPartitions, timeoutMs: 5000 })
    await this.run(300)
  }
}
