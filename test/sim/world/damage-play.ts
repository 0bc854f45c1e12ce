/**
 * Plays one seed of a full outage after which one broker's files are damaged. What must survive is
 * known from what the client was told. Of ten seeds, one has one broker, one has two, and the
 * others three. Of seven seeds, one flips a bit in the log of a group's commits, and one in a
 * checkpoint's copy of a partition.
 */
import { uuidFrom } from '../../../src/base/uuid.ts'
import { formatDirectory, kraftVersions } from '../../../src/broker/quorum/format.ts'
import { alterGroupOffsets, groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { createTopics, deleteTopics } from '../../../src/client/admin/topics.ts'
import { rollBack, takeCheckpoint } from '../../../src/client/checkpoints/checkpoints.ts'
import { revert } from '../../../src/client/checkpoints/revert.ts'
import { offsetsTopic } from '../../../src/protocol/names.ts'
import type { Trace } from '../trace.ts'
import { clusterId, hostOf, quorumPort, type SimBroker } from './broker.ts'
import { type Damage, damageOne, flipCheckedBit } from './file-damage.ts'
import { ensure } from './history.ts'
import { faultOf } from './play.ts'
import { RestartWorld, readValues, soonMs } from './restart-world.ts'
import { topic } from './topics.ts'

const checkpointMs = 1000
const partitionIds = [0, 1]
const group = 'g'

class DamageWorld extends RestartWorld {
  /** The acknowledged values of each partition that nobody has deleted. */
  #expected: string[][] = [[], []]
  /** The values that a rollback, a revert or a deletion has removed. */
  readonly #removed = new Set<string>()
  #committed = -1n
  readonly #commits = new Set([-1n])
  /** Whether the checkpoints covered every record when the brokers ended. */
  #isCheckpointed = true

  async tell({ hasStaticVoters, target }: Plot): Promise<void> {
    const { brokers, random, history } = this
    history.hasRollbacks = true
    if (!hasStaticVoters) this.#format()
    await this.#startAll()
    await this.#createTopic()
    await this.#write()
    if (target === 'commits') return this.#damageCommits()
    if (target === 'checkpoint') return this.#damageCheckpoint()
    const victim = brokers[random.below(brokers.length)]!
    const earlier = victim.disk.afterKill()
    if (random.chance(0.3)) {
      await this.stopAll()
      await this.#startAll()
    }
    await this.#write()
    await this.#removeSome()
    const isKilled = random.chance(0.5)
    await (isKilled ? this.#killAll() : this.stopAll())
    history.damagedIds.add(victim.id)
    victim.mayRefuse = true
    // As in Apache Kafka, nothing tells a static voter with a new or old disk from the real one,
    // and one of two voters can't elect a leader beside a new disk.
    const mayLoseDisk = !hasStaticVoters && brokers.length !== 2
    const isWanted = (kind: string) =>
      mayLoseDisk || (kind !== 'log directory' && kind !== 'meta.properties')
    const damage = random.chance(0.05)
      ? null
      : damageOne(victim.disk, { random, earlier, isWanted })
    this.trace.add('world', 'damages broker', victim.id, JSON.stringify(damage))
    const what = `${isKilled ? 'kill' : 'stop'}, ${damage?.path} ${damage?.harm} on ${victim.id}`
    try {
      if (brokers.length === 1) await this.#judgeAlone(victim, damage, { isKilled })
      else await this.#judgeReplicated(victim, damage, { isKilled })
    } catch (error) {
      ensure(false, `${what}: ${(error as Error).message}`)
    }
  }

  /** The preferred coordinator's log is damaged. It must never answer from the damaged batch. */
  async #damageCommits(): Promise<void> {
    const { brokers, random, history } = this
    await this.#write()
    await this.#write()
    const { logs, image } = brokers[0]!.node!
    const { partition, name } = [...logs.all()].find(
      (log) => log.topic === offsetsTopic && log.logEndOffset > 0n,
    )!
    const { replicas } = image.topicsByName.get(offsetsTopic)!.partitions[partition]!
    const victim = brokers.find(({ id }) => id === replicas[0])!
    await this.stopAll()
    history.damagedIds.add(victim.id)
    flipCheckedBit(victim.disk, `/data/${name}/${'0'.repeat(20)}.log`, random)
    await this.#startAll()
    await this.waitForSync()
    const isReported = () =>
      victim
        .node!.incidents.all()
        .some(({ isUnloaded, text }) => isUnloaded || /skipped/.test(text))
    await this.until(soonMs, 'the damaged commit is reported', isReported)
    if (brokers.length === 1) {
      const offset = await this.#readCommit()
      ensure(listIncidents(victim, 'loss').length > 0, 'no loss is reported')
      return ensure(this.#commits.has(offset as bigint), `${offset} was never committed`)
    }
    await this.#refill(victim, `/data/${name}`)
    await this.#judgeRepaired()
  }

  /** A rollback needs a damaged copy. It must use another, or leave everything as it is. */
  async #damageCheckpoint(): Promise<void> {
    const { brokers, client, random } = this
    const sockets = brokers.map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
    await this.settle('the checkpoint is taken', takeCheckpoint(sockets, client.admin.settings))
    const deletion: Promise<unknown> = random.chance(0.5)
      ? deleteTopics(client.admin, [topic])
      : deleteRecords(client.admin, [{ topic, partition: 0, beforeOffset: 2n }])
    await this.settle('it deletes', deletion)
    await this.stopAll()
    const path = `/checkpoints/${topic}-0`
    flipCheckedBit(brokers[random.below(brokers.length)]!.disk, path, random)
    await this.#startAll()
    await this.waitForSync()
    await this.run(1000)
    const before = String(readValues(brokers[0]!, 0))
    const outcome = rollBack(sockets, client.admin.settings).then(() => 'done', String)
    const said = await this.settle('the rollback ends', outcome)
    if (brokers.length === 1) {
      ensure(said.includes(`${path} is damaged`), `the rollback says: ${said}`)
      return ensure(String(readValues(brokers[0]!, 0)) === before, 'the records have changed')
    }
    ensure(said === 'done', said)
    await this.run(1000)
    await this.#judgeRepaired()
  }

  async #judgeRepaired(): Promise<void> {
    await this.waitForSync()
    await this.run(1000)
    for (const broker of this.brokers) {
      const open = [...listIncidents(broker, 'refill'), ...listIncidents(broker, 'loss')]
      const fault = this.#compare(broker) ?? open[0]
      ensure(fault === undefined, `broker ${broker.id}: ${fault}`)
    }
    const fault = await this.#compareCommit()
    ensure(fault === null, fault ?? '')
  }

  #format(): void {
    const voters = this.brokers.map(({ id }) => ({
      id,
      directoryId: uuidFrom(this.random),
      endpoints: [{ name: 'CONTROLLER', host: hostOf(id), port: quorumPort }],
      kraftVersion: kraftVersions,
    }))
    for (const [index, { disk, machine }] of this.brokers.entries()) {
      const node = { ...voters[index]!, directory: '/data' }
      formatDirectory({ disk, clock: machine }, node, { clusterId, voters })
    }
  }

  async #startAll(): Promise<void> {
    for (const [index, broker] of this.shuffle().entries()) {
      if (index > 0) await this.pause()
      broker.start()
    }
    const hasStarted = ({ isReady, refusal }: SimBroker) => isReady || refusal !== null
    await this.until(soonMs, 'all have started', () => this.brokers.every(hasStarted))
  }

  async #killAll(): Promise<void> {
    this.#isCheckpointed = this.random.chance(0.6)
    if (this.#isCheckpointed) await this.run(2 * checkpointMs)
    for (const broker of this.brokers) broker.kill()
  }

  async #createTopic(): Promise<void> {
    const { client, brokers, random } = this
    const configs = {
      'min.insync.replicas': String(1 + random.below(2)),
      'internal.segment.bytes': '400',
      'index.interval.bytes': '100',
    }
    const wanted = { name: topic, partitions: 2, replicationFactor: brokers.length, configs }
    const results = await this.settle('the topic is created', createTopics(client.admin, [wanted]))
    ensure(results.get(topic)!.ok, 'the topic was refused')
    await this.settle('the producer knows the topic', client.open(topic))
    await this.waitForSync()
  }

  async #write(): Promise<void> {
    const { client, random } = this
    for (let rounds = 4 + random.below(10); rounds > 0; rounds--) {
      for (const partition of partitionIds) {
        client.write(partition)
        this.#expected[partition]!.push(client.written.at(-1)!)
      }
      const isAcknowledged = () => client.acknowledged.size === client.written.length
      await this.until(soonMs, 'the records are acknowledged', isAcknowledged)
    }
    const offset = BigInt(this.#expected[0]!.length)
    const commit = alterGroupOffsets(client.admin, group, [{ topic, partition: 0, offset }])
    ensure((await this.settle('the offset is committed', commit)).ok, 'the commit failed')
    this.#committed = offset
    this.#commits.add(offset)
    await this.waitForSync()
  }

  /** Removes records on purpose, sometimes while a broker is down. */
  async #removeSome(): Promise<void> {
    const { client, brokers, random } = this
    const action = (['none', 'none', 'rollback', 'revert', 'records', 'topic'] as const)[
      random.below(6)
    ]
    if (action === 'none') return
    const listSockets = () =>
      brokers.filter(({ isUp }) => isUp).map(({ id }) => ({ id, socket: `/run/${id}.sock` }))
    const { settings } = client.admin
    let kept = this.#expected.map((values) => [...values])
    const committed = this.#committed
    if (action === 'rollback' || action === 'revert') {
      await this.settle('the checkpoint is taken', takeCheckpoint(listSockets(), settings))
      await this.#write()
      if (random.chance(0.5)) await this.run(2 * checkpointMs)
    }
    const mayBeAbsent = brokers.length > 2 && (action === 'rollback' || action === 'records')
    if (mayBeAbsent && random.chance(0.5)) {
      const absent = brokers[random.below(brokers.length)]!
      await this.settle('a broker stops', new Promise<void>((done) => absent.stop(done)))
      await this.run(1000)
    }
    if (action === 'records') {
      const count = 1 + random.below(kept[0]!.length)
      const wanted = { topic, partition: 0, beforeOffset: BigInt(count) }
      const results = await this.settle('it deletes', deleteRecords(client.admin, [wanted]))
      ensure(results.get(wanted)!.ok, 'the deletion failed')
      kept[0]!.splice(0, count)
      // Until its checkpoint, a log start offset may go back in any crash.
      await this.run(2 * checkpointMs)
    } else if (action === 'topic') {
      await this.settle('the topic is deleted', deleteTopics(client.admin, [topic]))
      await this.#createTopic()
      // A stop could leave the tombstones of the topic's commits on the damaged broker alone.
      const isReplicated = ({ node }: SimBroker) =>
        [...node!.logs.all()].every((log) => log.highWatermark === log.logEndOffset)
      await this.until(soonMs, 'the tombstones are replicated', () => brokers.every(isReplicated))
      kept = [[], []]
    } else {
      const work = action === 'rollback' ? rollBack : revert
      await this.settle(`the ${action} ends`, work(listSockets(), settings))
    }
    this.#committed = action === 'topic' ? -1n : committed
    // A revert moves a commit past the records that it has removed.
    if (action === 'revert') this.#committed = BigInt(await this.#readCommit())
    for (const value of this.#expected.flat()) this.#removed.add(value)
    for (const value of kept.flat()) this.#removed.delete(value)
    this.#expected = kept
  }

  async #judgeAlone(broker: SimBroker, damage: Damage | null, outage: Outage): Promise<void> {
    await this.#startAll()
    if (broker.refusal !== null) return ensure(damage !== null, broker.refusal.message)
    await this.waitForSync()
    const losses = listIncidents(broker, 'loss')
    const fault = this.#compare(broker) ?? (await this.#compareCommit())
    if (damage === null) return ensure(fault === null && losses.length === 0, `${fault} ${losses}`)
    const isExcused =
      isHidden(damage, outage) ||
      // Nothing in the directory remembers what came later.
      damage.kind === 'log directory' ||
      (!this.#isCheckpointed && /^partition (\.log|directory)$/.test(damage.kind))
    ensure(fault === null || losses.length > 0 || isExcused, `${fault}, and no loss is reported`)
  }

  async #judgeReplicated(victim: SimBroker, damage: Damage | null, outage: Outage): Promise<void> {
    await this.#startAll()
    if (victim.refusal !== null) {
      ensure(isRefusable(damage), `it refuses to start: ${victim.refusal.message}`)
      await this.#refill(victim, '/data')
    }
    const isFound = victim.node!.incidents.all().some(({ text }) => !text.startsWith('rebuilt'))
    const hidden = damage !== null && isHidden(damage, outage) && !isFound
    if (hidden) {
      await this.run(3000)
      const folder = damage.path.split('/').slice(0, 3).join('/')
      await this.#refill(
        victim,
        ...(damage.kind.startsWith('partition')
          ? [folder]
          : partitionIds.map((id) => `/data/${topic}-${id}`)),
      )
    }
    await this.waitForSync()
    await this.run(1000)
    for (const broker of this.brokers) {
      const fault = this.#compare(broker, { mayKeepDeleted: hidden })
      ensure(fault === null, `broker ${broker.id}: ${fault}`)
      const open = [
        ...listIncidents(broker, 'refill'),
        ...(hidden ? [] : listIncidents(broker, 'loss')),
      ]
      ensure(open.length === 0, `broker ${broker.id} reports: ${open}`)
      if (broker !== victim || damage === null) {
        const repairs = listIncidents(broker, 'repair')
        ensure(repairs.length === 0, `the intact broker ${broker.id} reports: ${repairs}`)
      }
    }
    const fault = await this.#compareCommit()
    ensure(fault === null, fault ?? '')
    if (this.brokers.length > 2) await this.#checkVoter(victim)
  }

  /** The others need the repaired broker's vote as soon as one of them fails. */
  async #checkVoter(victim: SimBroker): Promise<void> {
    await this.run(4000)
    this.brokers.find((broker) => broker !== victim)!.kill()
    await this.run(500)
    const hasController = () => this.brokers.some(({ node }) => node?.quorum.isActive)
    await this.until(soonMs, 'two voters have a controller', hasController)
    const created = createTopics(this.client.admin, [
      { name: 'after', partitions: 1, replicationFactor: 1 },
    ])
    ensure((await this.settle('two voters commit', created)).get('after')!.ok, 'two voters fail')
  }

  /** What docs/concepts/durability.md says: stop the broker, move the directory away, start it. */
  async #refill(broker: SimBroker, ...paths: string[]): Promise<void> {
    await this.settle('it stops', new Promise<void>((done) => broker.stop(done)))
    for (const path of paths) broker.disk.removeTree(path)
    broker.refusal = null
    broker.mayRefuse = false
    broker.start()
    await this.until(soonMs, 'it starts again', () => broker.isReady)
  }

  /** Null if the broker has exactly the expected records. */
  #compare(broker: SimBroker, { mayKeepDeleted = false } = {}): string | null {
    for (const partition of partitionIds) {
      const all = readValues(broker, partition)
      const found = all?.filter((value) => !(mayKeepDeleted && this.#removed.has(value)))
      const expected = this.#expected[partition]!
      if (String(found) !== String(expected)) {
        return `partition ${partition} has [${found ?? 'damage'}] instead of [${expected}]`
      }
    }
    return null
  }

  async #readCommit(): Promise<bigint | string> {
    const wanted = new Map([[group, [{ topic, partition: 0 }]]])
    const asking = groupOffsets(this.client.admin, wanted, { timeoutMs: 5000 })
    const found = (await this.settle('the offset is known', asking)).get(group)!
    const result = found.ok ? found.value[0]!.result : found
    return result.ok ? result.value.offset : result.error.message
  }

  async #compareCommit(): Promise<string | null> {
    const offset = await this.#readCommit()
    return offset === this.#committed ? null : `the commit is ${offset}, not ${this.#committed}`
  }
}

type Plot = { readonly hasStaticVoters: boolean; readonly target: 'commits' | 'checkpoint' | 'any' }
type Outage = { readonly isKilled: boolean }

/** The damage that docs/concepts/durability.md lists as invisible at startup. */
function isHidden({ kind, harm }: Damage, { isKilled }: Outage): boolean {
  if (kind === 'log-start-offset-checkpoint') return isKilled
  return kind === 'partition .log' && harm === 'flipped'
}

/** A broker can't tell who it is, or takes a flipped version number for a newer release. */
function isRefusable(damage: Damage | null): boolean {
  if (damage?.kind === 'meta.properties') return true
  return damage?.harm === 'flipped' && /(quorum-state|partition\.metadata)$/.test(damage.kind)
}

const listIncidents = ({ node }: SimBroker, wanted: string): string[] =>
  node!.incidents.all().flatMap(({ kind, text }) => (kind === wanted ? text : []))

/** Returns null if all went well, otherwise the failure and its time. */
export function playDamageSeed(seed: number, trace?: Trace): Promise<string | null> {
  const voters = seed % 10 === 0 ? 1 : seed % 10 === 5 ? 2 : 3
  const hasStaticVoters = seed % 4 === 3
  const servers = Array.from({ length: voters }, (_, i) => `${hostOf(i + 1)}:${quorumPort}`)
  const dynamicVoters = {
    'controller.quorum.voters': '',
    'controller.quorum.bootstrap.servers': servers.join(','),
    'controller.quorum.auto.join.enable': 'true',
  }
  const properties = {
    'jackdaw.socket': '/run/{id}.sock',
    'jackdaw.history.file': '/history',
    'jackdaw.checkpoint.folder': '/checkpoints',
    'offsets.topic.replication.factor': String(voters),
    'replica.high.watermark.checkpoint.interval.ms': String(checkpointMs),
    'log.flush.offset.checkpoint.interval.ms': String(checkpointMs),
    'log.flush.start.offset.checkpoint.interval.ms': String(checkpointMs),
    ...(hasStaticVoters ? {} : dynamicVoters),
  }
  const world = new DamageWorld({ seed, voters, others: 0, troubleMs: 0, properties, trace })
  const target = seed % 7 === 3 ? 'commits' : seed % 7 === 6 ? 'checkpoint' : 'any'
  return faultOf(seed, world, world.tell({ hasStaticVoters, target }))
}
