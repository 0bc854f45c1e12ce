/**
 * Plays one seed: a history of elections, a full outage, damage to any number of brokers, and a
 * start. A seed without damage has a longer history.
 */
import { larger } from '../../../src/base/bigint.ts'
import { surveyMetadata } from '../../../src/broker/recovery/metadata-survey.ts'
import { comparePositions } from '../../../src/broker/recovery/quorum-order.ts'
import { readWitness } from '../../../src/broker/recovery/witness.ts'
import { readCheckpoint } from '../../../src/log/directories/checkpoints.ts'
import { describeQuorum } from '../../../src/protocol/apis/describe-quorum.ts'
import { isIntact } from '../../../src/protocol/batch/integrity.ts'
import { baseOffsetOf, batches, leaderEpochOf } from '../../../src/protocol/batch/layout.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import type { SimDisk } from '../disk.ts'
import type { Trace } from '../trace.ts'
import type { SimBroker } from './broker.ts'
import { type Disaster, disasters, listSegments } from './disasters.ts'
import { checkpointMs, ElectionsWorld, localProperties, partitionIds } from './elections-world.ts'
import { ensure } from './history.ts'
import { faultOf } from './play.ts'
import { type Ending, endings, findPlot, type Outage, type Plot, type Twist } from './plots.ts'
import { readValues, soonMs } from './restart-world.ts'
import { topic } from './topics.ts'

const findFolder = (partition: number) => `/data/${topic}-${partition}`

class DisastersWorld extends ElectionsWorld {
  #outage: Outage = 'stop'
  #twist: Twist | undefined
  readonly #damaged = new Map<SimBroker, string[]>()
  readonly #disasters: string[] = []
  /** The disks as they were after the damage. */
  readonly #remains = new Map<SimBroker, SimDisk>()

  async tell(plot: Plot): Promise<void> {
    const { random, history } = this
    const { hasDamage, hasElr = true, twist } = plot
    this.#twist = twist
    await this.setUp(plot)
    const isGentle = random.chance(0.25) || !hasElr || plot.ending !== undefined
    const steps = hasDamage || plot.ending ? random.below(5) : 10 + random.below(10)
    for (let step = 0; step < steps; step++)
      await this.#act({ isGentle, mayLose: !hasDamage && !plot.ending, twist })
    const ending = plot.ending ?? this.pick([...(Object.keys(endings) as Ending[]), null, null])
    if (ending !== null && (hasElr || plot.ending) && (!hasDamage || ending !== 'stale leader')) {
      await this.startBrokers(this.brokers)
      await this.waitForSync()
      await endings[ending](this)
    }
    if (twist === 'forced twice') return this.#forceTwice()
    if (twist === 'full disk') await this.fillDisks()
    if (twist === 'unclean elections' && !hasDamage) await this.restartAll()
    if (plot.ending || random.chance(0.6)) await this.run(1.2 * checkpointMs)
    this.observe()
    // A stale replica either stays away at first, or competes in the election.
    const isStaleAway = plot.ending ? plot.ending === 'stale follower' : random.chance(0.5)
    const inSync = this.isServing && isStaleAway ? this.running : null
    const outages: Outage[] = hasDamage
      ? ['stop', 'kill', 'power failure']
      : ['kill', 'kill', 'stop']
    this.#outage =
      plot.outage ?? (!hasElr || (isGentle && !hasDamage) ? 'stop' : this.pick(outages))
    await this.#endAll()
    if (hasDamage) {
      this.mayBeDamaged = true
      for (const { id } of this.brokers) history.damagedIds.add(id)
      if (plot.disaster === undefined) this.#damageAtRandom()
      else
        this.#strike(
          plot.disaster,
          0,
          plot.victims === 'majority'
            ? this.shuffle().slice(Math.floor(this.brokers.length / 2))
            : this.#listInSync(0).slice(0, plot.victims === 'one' ? 1 : undefined),
        )
    }
    for (const broker of this.brokers) this.#remains.set(broker, broker.disk.afterKill())
    history.remembersEpochs = !this.#hasOldMajority()
    try {
      if (hasDamage) await this.#startDamaged()
      else await this.#startUndamaged(inSync)
      await this.waitForSync()
      await this.run(600)
      this.noteElections()
      this.#judge({ hasDamage })
      if (hasDamage) await this.#checkQuorum()
    } catch (error) {
      ensure(false, `${[this.#outage, ...this.#disasters].join(', ')}: ${(error as Error).message}`)
    }
  }

  async #act({
    isGentle,
    mayLose,
    twist,
  }: {
    isGentle: boolean
    mayLose: boolean
    twist: Twist | undefined
  }): Promise<void> {
    const broker = this.pick(this.brokers)
    const startAll = () => this.startBrokers(this.brokers)
    const gentle = {
      write: () => this.write(),
      'write again': () => this.write(),
      stop: () => this.stop(broker),
      'stop a leader': () => this.stop(this.findLeader(0)),
      start: () => this.startBrokers([broker]),
      'start all': startAll,
      'back up': async () => {
        await this.stopAll()
        for (const stopped of this.brokers) this.backups.set(stopped, stopped.disk.afterKill())
        await startAll()
      },
      checkpoint: () => this.takeCheckpoint(),
      'roll back': () => this.rollBack(),
      'roll back without a broker': () => endings['missed rollback'](this),
      'delete records': () => this.deleteRecords(),
      'recreate the topic': () => this.recreateTopic(),
      'create a topic': () => this.createOtherTopic(),
    }
    const rough = {
      kill: () => this.stop(broker, { isKilled: true }),
      'kill all': () => this.crashAll().then(startAll),
    }
    const unclean = { 'elect a stale replica': () => endings['stale leader'](this) }
    const actions = {
      ...gentle,
      ...(!isGentle && rough),
      ...(twist === 'full disk' && {
        'fill disks': () => this.fillDisks().then(() => this.freeDisks()),
      }),
      ...(twist === 'unclean elections' && { restart: () => this.restartAll() }),
      ...(mayLose && this.random.chance(0.2) && unclean),
    }
    const [name, act] = this.pick(Object.entries(actions))
    this.trace.add('world', name, broker.id)
    await act()
    this.observe()
  }

  /** Two minorities go on in turn. Records are lost then, but the replicas must not differ. */
  async #forceTwice(): Promise<void> {
    await this.startBrokers(this.brokers)
    await this.waitForSync()
    await this.stopAll()
    for (const { id } of this.brokers) this.history.damagedIds.add(id)
    this.mayBeDamaged = true
    this.history.remembersEpochs = true
    const shuffled = this.shuffle()
    const findSize = () => 1 + this.random.below(Math.floor(shuffled.length / 2))
    const epochs = new Set<string>()
    for (const group of [shuffled.slice(0, findSize()), shuffled.slice(-findSize())]) {
      await this.force(group)
      for (const used of new Set(group.flatMap(({ disk }) => listForcedEpochs(disk)))) {
        ensure(!epochs.has(used), `both groups have written ${used}`)
        epochs.add(used)
      }
    }
    await this.#startDamaged()
    await this.waitForSync()
    await this.run(600)
    ensure(this.#listIncidents('loss').length > 0, 'no loss is reported')
    const { partitions } = this.brokers[0]!.node!.image.topicsByName.get(topic)!
    for (const [partition, { replicas }] of partitions.entries()) {
      const logs = replicas.map((id) => readValues(this.brokers[id - 1]!, partition)!)
      const [longest] = logs.toSorted((a, b) => b.length - a.length) as [string[]]
      const ends = replicas.map(
        (id) => this.brokers[id - 1]!.node!.logs.get(topic, partition)!.logEndOffset,
      )
      // A crash may have undone a deletion on some of them, so others may lack deleted records.
      const isSame = (values: string[]) => {
        const start = longest.length - values.length
        const lacksOnlyDeleted = longest.slice(0, start).every((value) => this.deleted.has(value))
        return lacksOnlyDeleted && String(longest.slice(start)) === String(values)
      }
      ensure(
        new Set(ends).size === 1 && logs.every(isSame),
        `the replicas of ${partition} differ: ${logs.join(' | ')}`,
      )
    }
    await this.#checkQuorum()
  }

  async #endAll(): Promise<void> {
    if (this.#outage === 'kill') return this.crashAll()
    if (this.#outage === 'stop') {
      for (const broker of this.shuffle()) await this.stop(broker)
      return
    }
    this.observe()
    for (const broker of this.running) broker.cutPower()
    await this.run(10)
  }

  #listInSync(partition: number): SimBroker[] {
    const { isr, elr } = this.assignments[partition]!
    return this.shuffle().filter(({ id }) => isr.includes(id) || elr.includes(id))
  }

  #damageAtRandom(): void {
    const { random } = this
    const { length } = this.brokers
    for (let rounds = this.pick([0, 1, 1, 1, 1, 2, 2, 3]); rounds > 0; rounds--) {
      const partition = this.pick([0, 0, 1])
      const count = this.pick([1, Math.ceil(length / 2), 1 + random.below(length)])
      const victims = random.chance(0.5) ? this.#listInSync(partition) : this.shuffle()
      this.#strike(
        this.pick(Object.keys(disasters) as Disaster[]),
        partition,
        victims.slice(0, count),
      )
    }
  }

  #strike(name: Disaster, partition: number, victims: readonly SimBroker[]): void {
    const [{ random }, folder] = [this, findFolder(partition)]
    for (const broker of victims) {
      const target = { disk: broker.disk, backup: this.backups.get(broker)!, random, folder }
      this.#noteDamage(broker, name, disasters[name](target))
    }
  }

  #noteDamage(broker: SimBroker, name: string, paths: readonly string[]): void {
    this.#damaged.set(broker, [...(this.#damaged.get(broker) ?? []), ...paths])
    this.#disasters.push(`${name} on ${broker.id} (${paths})`)
    this.trace.add('world', this.#disasters.at(-1))
  }

  /** Whether a majority may have gone back to a copy, with no newer log left to show it. */
  #hasOldMajority(): boolean {
    // A power failure may also take the hidden file back, because it's never synced.
    const hasOldHiddenFiles =
      this.#outage === 'power failure' ||
      this.#disasters.some((text) => text.startsWith('log directory removed'))
    const isCopy = (text: string) =>
      text.startsWith('log directory restored') ||
      (hasOldHiddenFiles && text.startsWith('all but the hidden'))
    const isRestored = this.#disasters.some(isCopy)
    const isDamaged = (broker: SimBroker) => this.#isDamaged(broker, '/data/__cluster_metadata-0')
    if (!isRestored || this.brokers.filter(isDamaged).length <= this.brokers.length / 2)
      return false
    // An untouched log shows it with a later epoch, or with a later record known to be committed.
    const findEnd = (disk: SimDisk) => surveyMetadata(disk, '/data', null).position
    const copies = this.brokers.filter(isDamaged).map((old) => findEnd(this.backups.get(old)!))
    const isNewer = (broker: SimBroker) => {
      const disk = this.#remains.get(broker)!
      const endOffset = readWitness(disk, '/data')?.committedTo ?? '0'
      const committed = { lastEpoch: findEnd(disk).lastEpoch, endOffset }
      return copies.every((copy) => comparePositions(committed, copy) > 0)
    }
    return !this.brokers.some((broker) => !isDamaged(broker) && isNewer(broker))
  }

  #isDamaged(broker: SimBroker, folder: string): boolean {
    const affects = (path: string) =>
      folder.startsWith(path) || path.startsWith(folder) || !/-\d+(\/|$)/.test(path)
    return this.#damaged.get(broker)?.some(affects) === true
  }

  async #startUndamaged(inSync: readonly SimBroker[] | null): Promise<void> {
    if (inSync !== null && this.#outage === 'kill') {
      await this.startBrokers(inSync)
      const haveLeaders = () => partitionIds.every((partition) => this.findLeader(partition))
      await this.until(soonMs, 'the replicas that were in sync elect leaders', haveLeaders)
    }
    await this.startBrokers(this.brokers)
  }

  async #startDamaged(): Promise<void> {
    // The advice of a broker that can't tell who it is, or whether there are other voters.
    const moveAway = (broker: SimBroker) => {
      ensure(this.#damaged.has(broker), `it refuses to start: ${broker.refusal!.message}`)
      this.#noteDamage(broker, `moved away after "${broker.refusal!.message}"`, ['/data'])
      broker.disk.removeTree('/data')
      this.#remains.set(broker, broker.disk.afterKill())
    }
    for (const broker of this.brokers) broker.mayRefuse = true
    if (this.random.chance(0.2)) {
      await this.startBrokers(this.shuffle().slice(this.pick([1, 1, 2])), moveAway)
      await this.run(this.pick([0, 3500]))
    }
    await this.startBrokers(this.brokers, moveAway)
  }

  #listIncidents(wanted: string, partition?: number): string[] {
    return this.brokers.flatMap(({ id, node }) =>
      node!.incidents.all().flatMap(({ kind, replica, text }) => {
        const isMeant =
          partition === undefined ||
          replica === undefined ||
          (replica.topic === topic && replica.partition === partition)
        return kind === wanted && isMeant
          ? `${id} ${replica?.topic}-${replica?.partition}: ${text}`
          : []
      }),
    )
  }

  #judge({ hasDamage }: { hasDamage: boolean }): void {
    const { topicsByName, topicsById } = this.brokers[0]!.node!.image
    const losses = this.#listIncidents('loss')
    const isReported = this.brokers.some(({ node }) =>
      node!.incidents.all().some(({ kind, replica }) => kind === 'loss' && !replica),
    )
    ensure(
      this.#listIncidents('refill').length === 0,
      `still waiting: ${this.#listIncidents('refill')}`,
    )
    if (
      !hasDamage ||
      (this.#damaged.size === 0 && this.#outage !== 'power failure' && !this.isForced)
    ) {
      ensure(this.hasUncleanElection || losses.length === 0, `a false alarm: ${losses}`)
      ensure(!isReported, `a false alarm about metadata: ${losses}`)
      const strays = this.brokers.flatMap(({ disk }) =>
        disk.names('/data').filter((name) => name.endsWith('-stray')),
      )
      ensure(this.mayHaveStrays || strays.length === 0, `clean restarts have left ${strays}`)
      this.observe()
    }
    const lost = [topic, ...this.otherTopics].filter((name) => !topicsByName.has(name))
    const isAnother = !topicsById.has(this.topicId)
    if (lost.length > 0 || isAnother) {
      ensure(isReported || this.#hasOldMajority(), `the topics [${lost}] are lost without a report`)
      if (isAnother) return
    }
    for (const partition of partitionIds) {
      // Any of them may lead next.
      for (const id of topicsByName.get(topic)!.partitions[partition]!.replicas) {
        this.#judgeReplica(this.brokers[id - 1]!, partition, { hasDamage })
      }
    }
  }

  #judgeReplica(host: SimBroker, partition: number, { hasDamage }: { hasDamage: boolean }): void {
    const values = readValues(host, partition)
    ensure(values !== null, `partition ${partition} is unreadable`)
    const missing = [...this.expected[partition]!].filter(([value]) => !values.includes(value))
    const what = `partition ${partition} on ${host.id} lacks [${missing.map(([value]) => value)}]`
    const isReported = this.#listIncidents('loss', partition).length > 0
    if (!hasDamage) ensure(missing.length === 0 || (this.hasUncleanElection && isReported), what)
    if (!hasDamage) return this.#judgeCopies(partition, missing)
    if (missing.length === 0) return
    if (this.#hasUnnoticedEmptyLeader(partition)) return this.#judgeCopies(partition, missing)
    const lostStart = this.#findLostStart(partition)
    const mayGoOnWithout = isReported || this.#outage === 'power failure'
    for (const broker of this.#hasOldMajority() ? [] : this.brokers) {
      if (this.#isDamaged(broker, findFolder(partition))) continue
      if (mayGoOnWithout && this.hasMissedElection(broker, partition)) continue
      const disk = this.#remains.get(broker)!
      // A power failure may take the topic ID of a new partition.
      const idPath = `${findFolder(partition)}/partition.metadata`
      if (!disk.stat(idPath) || !Buffer.from(disk.readFile(idPath)).includes(this.topicId)) continue
      const held = readPrefix(disk, findFolder(partition))
      // After a clean stop all damage shows, so a complete copy counts even if it had left the ISR.
      const isComplete =
        !this.hasCrashed &&
        this.#outage === 'stop' &&
        [...this.expected[partition]!.keys()].every((value) => held.includes(value))
      if (!isComplete && !this.#listInSync(partition).includes(broker)) continue
      const kept = missing.find(([value, offset]) => held.includes(value) && offset >= lostStart)
      ensure(kept === undefined, `${what}, which the intact broker ${broker.id} had in sync`)
    }
    ensure(
      isReported ||
        this.#isInvisible(
          partition,
          missing.map(([, offset]) => offset).filter((offset) => offset >= lostStart),
        ),
      `${what}, and no loss is reported`,
    )
  }

  /** After a stop with full disks, only the followers can tell that their leader has lost its log. */
  #hasUnnoticedEmptyLeader(partition: number): boolean {
    const isNoticed = (text: string) => text.includes('copy of this log ends at offset 0;')
    return this.#twist === 'full disk' && this.#listIncidents('loss', partition).some(isNoticed)
  }

  /** What a follower gives up after an unclean election may be the last copy. */
  #judgeCopies(partition: number, missing: readonly (readonly [string, bigint])[]): void {
    const kept = this.brokers.flatMap(({ disk }) =>
      disk
        .names('/data')
        .filter((name) => name.startsWith(`${topic}-${partition}.`) && name.endsWith('-stray'))
        .flatMap((name) => readPrefix(disk, `/data/${name}`)),
    )
    const gone = missing.find(([value]) => !this.hasCrashed && !kept.includes(value))
    ensure(gone === undefined, `no copy of ${gone?.[0]} is kept`)
  }

  /**
   * The latest start of a log whose broker crashed, and whose `log-start-offset-checkpoint` is no
   * evidence. Only the records before it can go unnoticed for that reason.
   */
  #findLostStart(partition: number): bigint {
    const starts = [...this.#damaged].map(([broker, paths]) => {
      const disk = this.#remains.get(broker)!
      if (disk.stat('/data/.jackdaw_cleanshutdown') && disk.stat('/data/.kafka_cleanshutdown'))
        return 0n
      const first = BigInt(listSegments(disk, findFolder(partition))[0]?.slice(0, 20) ?? 0)
      const recorded = readOffset(disk, 'logStart', partition)
      const isDamaged = paths.includes('/data/log-start-offset-checkpoint')
      const isUnwritten =
        (recorded === undefined && this.#outage === 'power failure') ||
        disk.stat('/data/.jackdaw_outdated_starts') !== null
      return isDamaged || isUnwritten ? larger(first, recorded ?? 0n) : 0n
    })
    return starts.reduce(larger, 0n)
  }

  /** The losses that docs/concepts/durability.md lists, because no remaining file shows them. */
  #isInvisible(partition: number, offsets: readonly bigint[]): boolean {
    if (offsets.length === 0 || this.#hasOldMajority()) return true
    if (this.#outage === 'stop' && !this.mayHaveStrays) return false
    const inSync = this.#listInSync(partition)
    const isWiped = (broker: SimBroker) => this.#remains.get(broker)!.stat('/data') === null
    if (inSync.length > 0 && inSync.every(isWiped)) return false
    const first = offsets.reduce((a, b) => (a < b ? a : b))
    // The high watermark of a broker that has missed a rollback may count records that it removed.
    const missedBy = this.assignments[partition]!.rollbacks?.at(-1)?.missedBy ?? []
    return [...this.#remains].every(
      ([{ id }, disk]) =>
        missedBy.includes(id) || (readOffset(disk, 'highWatermark', partition) ?? 0n) <= first,
    )
  }

  /** Every broker must vote again, or the next failure would stop the cluster. */
  async #checkQuorum(): Promise<void> {
    const request = {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    }
    const deadline = this.time.now + soonMs
    for (let isWhole = false; !isWhole; await this.run(200)) {
      ensure(this.time.now < deadline, 'a broker does not become a voter again')
      const { topics } = await this.settle(
        'the quorum',
        this.brokers[0]!.node!.quorum.forward(describeQuorum, request),
      )
      const voters = topics[0]!.partitions[0]!.currentVoters.map(
        ({ replicaDirectoryId }) => replicaDirectoryId,
      )
      isWhole = this.brokers.every(({ node }) =>
        voters.includes(node!.logs.directoryPlaces()[0]!.id),
      )
    }
    for (const broker of this.shuffle().slice(0, Math.floor(this.brokers.length / 2))) broker.kill()
    await this.run(500)
    const hasController = () => this.running.some(({ node }) => node!.quorum.isActive)
    await this.until(soonMs, 'the remaining majority has a controller', hasController)
  }
}

/** The partitions and leader epochs of the batches that were written after a takeover. */
function listForcedEpochs(disk: SimDisk): string[] {
  return partitionIds.flatMap((partition) =>
    listSegments(disk, findFolder(partition)).flatMap((name) => {
      const bytes = disk.readFile(`${findFolder(partition)}/${name}`)
      const epochs = [...batches(bytes)].map((at) => leaderEpochOf(bytes, at))
      return epochs
        .filter((epoch) => epoch >= 1000)
        .map((epoch) => `${partition} in epoch ${epoch}`)
    }),
  )
}

function readOffset(disk: SimDisk, name: 'highWatermark' | 'logStart', partition: number) {
  try {
    return readCheckpoint(disk, '/data', name).get(`${topic}-${partition}`)
  } catch {
    return undefined
  }
}

/** The values in the files of a partition, up to the first gap or damage. */
function readPrefix(disk: SimDisk, folder: string): string[] {
  const values: string[] = []
  const names = listSegments(disk, folder)
  let next = BigInt(names[0]?.slice(0, 20) ?? 0)
  try {
    for (const name of names) {
      const bytes = disk.readFile(`${folder}/${name}`)
      for (const at of batches(bytes)) {
        if (!isIntact(bytes, at) || baseOffsetOf(bytes, at) !== next++) return values
        for (const { value } of records(bytes, at)) values.push(Buffer.from(value!).toString())
      }
    }
  } catch {
    // The rest is damaged.
  }
  return values
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playDisastersSeed(seed: number, trace?: Trace): Promise<string | null> {
  const plot = findPlot(seed)
  const { voters } = plot
  const properties = localProperties(voters)
  const world = new DisastersWorld({ seed, voters, others: 0, troubleMs: 0, properties, trace })
  return faultOf(seed, world, world.tell(plot))
}
