/**
 * Plays one seed of readers and a writer that outlive their topic. Once things settle, each kind of
 * reader has printed every record of the surviving topics, or has reported it as skipped.
 */
import { TopicKeeper } from '../../../src/cli/tools/console-producer/topic-keeper.ts'
import { groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { deleteRecords } from '../../../src/client/admin/offsets.ts'
import { createPartitions, createTopics, deleteTopics } from '../../../src/client/admin/topics.ts'
import { Producer, type ProducerTopic } from '../../../src/client/producer.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { recordValue } from '../../../src/protocol/batch/reader.ts'
import { reached } from '../reach.ts'
import type { Trace } from '../trace.ts'
import { connectFrom, Follower, type Kind } from './follower.ts'
import { batchesOf, ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { Machine } from './machine.ts'
import { faultOf } from './play.ts'
import { topic as steady } from './topics.ts'

/** The topic that things happen to. Every reader also reads one that stays. */
const scratch = 'scratch'
const topics = [scratch, steady]
const stepCount = 16
const groupIds = ['eager', 'cooperative', 'kip848']

const inGroup = (name: string, options: Kind['options']): Kind => ({
  name,
  reads: 'in a group',
  options: { groupId: name, ...options },
})
const madeUp = { isOnlyMember: true, enableAutoCommit: false, autoOffsetReset: 'latest' } as const
const kinds: readonly Kind[] = [
  inGroup('eager', {}),
  inGroup('cooperative', { assignors: ['cooperative-sticky'], onDeletion: 'drop' }),
  inGroup('kip848', { groupProtocol: 'consumer' }),
  inGroup('made-up', madeUp),
  inGroup('made-up-kip848', { ...madeUp, groupProtocol: 'consumer' }),
  { name: 'alone', reads: 'all partitions', options: { autoOffsetReset: 'latest' } },
  { name: 'paced', reads: 'all partitions', options: { onDeletion: 'drop' } },
  { name: 'assigned', reads: 'partition 0', options: { autoOffsetReset: 'latest' } },
]

const harmless = [
  'add partitions',
  'suspend',
  'suspend',
  'isolate',
  'restart broker',
  'restart reader',
] as const
const destructive = ['delete', 'recreate', 'recreate', 'purge'] as const

class Story {
  readonly #world: LedgerWorld
  readonly #followers: Follower[] = []
  readonly #stopped = new Set<Follower>()
  readonly #producer: Producer
  #targets: ProducerTopic[] = []
  readonly #fates = { acknowledged: 0, failed: 0 }
  /** Each record that a log has had, as `Follower.printed` has it, by `TOPIC_ID PARTITION`. */
  readonly #stored = new Map<string, string[]>()
  /** The log start offsets that purges have left, by the same key. */
  readonly #purges: { key: string; offset: number }[] = []
  readonly #hasKeys: boolean
  #isBrokerOut = false

  constructor(world: LedgerWorld, { hasKeys }: { hasKeys: boolean }) {
    this.#hasKeys = hasKeys
    this.#world = world
    const producer = new Producer(connectFrom(new Machine('writer', world.time), world), {
      stickyBytes: 50,
      onDelivered: ({ count }) => {
        this.#fates.acknowledged += count
      },
      onFailure: ({ count, error }) => {
        this.#fates.failed += count
        if (hasKeys && error.message.includes('has no partition'))
          reached.add('a record was left without its partition')
        else world.fault ??= `a write failed: ${error.message}`
      },
    })
    const planCreation = async () => undefined
    producer.followTopics(
      new TopicKeeper({ producer, planCreation, hasSchema: false, warn: null, abort() {} }),
    )
    this.#producer = producer
  }

  async play({ isDestructive }: { isDestructive: boolean }): Promise<void> {
    const world = this.#world
    await world.prepare(2, async () => {
      await this.#create()
      this.#targets = await Promise.all(topics.map((name) => this.#producer.topic(name)))
    })
    for (const kind of kinds) {
      this.#start(kind)
      if (groupIds.includes(kind.name) && world.random.below(2) === 0) this.#start(kind)
    }
    await this.#until('all have their positions', () =>
      this.#followers.every(({ consumer }) => {
        const assigned = consumer.assignment()
        return assigned.length > 0 && assigned.every((at) => consumer.position(at) !== null)
      }),
    )
    for (let step = 0; step < stepCount; step++) {
      if (world.random.below(4) > 0) this.#write()
      await world.run(world.random.pick([20, 200, 1500]))
      await this.#happen(world.random.pick([...harmless, ...(isDestructive ? destructive : [])]))
      if (!this.#isBrokerOut) await this.#checkCommits()
    }
    await this.#settle({ isDestructive })
  }

  async #happen(event: (typeof harmless | typeof destructive)[number]): Promise<void> {
    const world = this.#world
    const { random, time, net, brokers, client } = world
    const running = this.#followers.filter((follower) => !this.#stopped.has(follower))
    const broker = random.pick(brokers)
    const end = (undo: () => void) =>
      time.after(random.number() * 5000, () => {
        undo()
        this.#isBrokerOut = false
      })
    if (event === 'delete' || event === 'recreate') {
      await world.settle(event, deleteTopics(client.admin, [scratch]))
      if (event === 'recreate') await world.settle(event, this.#create())
      if (this.#isBrokerOut) reached.add('a topic was deleted behind the back of a broker')
    } else if (event === 'add partitions') {
      const count = (this.#findTopic(scratch)?.partitions.length ?? 0) + 1
      await world.settle(event, createPartitions(client.admin, new Map([[scratch, { count }]])))
    } else if (event === 'purge') await this.#purge()
    else if (event === 'suspend') {
      for (const { machine } of running.filter(() => random.below(2) === 0)) {
        machine.pause()
        time.after(random.number() * 8000, () => machine.resume())
      }
    } else if (event === 'restart reader') {
      const member = random.pick(running.filter(({ kind }) => groupIds.includes(kind.name)))
      member.close()
      this.#stopped.add(member)
      this.#start(member.kind)
    } else if (!this.#isBrokerOut && world.inSync()) {
      this.#isBrokerOut = true
      if (event === 'restart broker') return broker.stop(() => end(() => broker.start()))
      // Clients still reach it, and get its stale metadata.
      const others = brokers.filter((other) => other !== broker).map(({ machine }) => machine)
      for (const other of others) net.cut(broker.machine, other)
      end(() => {
        for (const other of others) net.heal(broker.machine, other)
      })
    }
  }

  #start(kind: Kind): void {
    this.#followers.push(new Follower(kind, topics, this.#world))
  }

  #create() {
    const { client, random } = this.#world
    return createTopics(client.admin, [{ name: scratch, partitions: 1 + random.below(3) }])
  }

  #write(): void {
    for (let left = 2 + this.#world.random.below(20); left > 0; left--) {
      const number = Buffer.from(`${this.#producer.recordCount}`)
      this.#targets[left === 1 ? 1 : 0]!.append(
        1_800_000_000_000,
        this.#hasKeys ? number : null,
        number,
      )
    }
  }

  async #purge(): Promise<void> {
    const world = this.#world
    await this.#awaitBrokers()
    const logs = this.#readLogs().filter(({ topic }) => topic === scratch)
    const wanted = logs.map((log) => ({ ...log, beforeOffset: BigInt(log.records.length) }))
    this.#purges.push(...logs.map(({ key, records }) => ({ key, offset: records.length })))
    await world.settle('purge', deleteRecords(world.client.admin, wanted))
  }

  #findTopic(name: string) {
    return this.#world.brokers.find(({ isReady }) => isReady)!.node!.image.topicsByName.get(name)
  }

  async #awaitBrokers(): Promise<void> {
    const { brokers } = this.#world
    const listIds = () => brokers.map(({ node }) => node?.image.topicsByName.get(scratch)?.id)
    await this.#until(
      'the brokers agree',
      () => !this.#isBrokerOut && this.#world.inSync() && new Set(listIds()).size === 1,
    )
  }

  /** The partitions that exist, with all records that they have had. */
  #readLogs() {
    return topics.flatMap((topic) => {
      const { id, partitions = [] } = this.#findTopic(topic) ?? {}
      return partitions.map((_, partition) => {
        const key = `${id} ${partition}`
        const records = this.#stored.get(key) ?? []
        this.#stored.set(key, records)
        const log = this.#world.leading(topic, partition)
        for (const batch of log ? batchesOf(log, BigInt(records.length), log.highWatermark) : []) {
          for (const cursor = new RecordCursor().open(batch); cursor.next(); )
            records.push(
              `${topic} ${partition} ${cursor.offset()} ${Buffer.from(recordValue(cursor)!)}`,
            )
        }
        return { key, topic, partition, records }
      })
    })
  }

  /** The records that no reader of this name has printed or reported, up to these ends. */
  #listMissed(name: string, findEnd?: (topic: string, partition: number) => number): string[] {
    const team = this.#followers.filter(({ kind }) => kind.name === name)
    const printed = new Set(team.flatMap((follower) => follower.printed))
    return this.#readLogs().flatMap(({ key, topic, partition, records }) => {
      if (team[0]!.kind.reads === 'partition 0' && partition > 0) return []
      const skipped = team
        .flatMap((follower) => follower.listSkipped(topic))
        .filter((span) => span.partition === partition)
      // Records that were purged before a reader began aren't missing.
      for (const purge of this.#purges) {
        if (
          purge.key === key &&
          team.some(({ starts }) => starts.has(`${topic} ${partition} ${purge.offset}`))
        )
          skipped.push({ partition, start: 0, end: purge.offset })
      }
      const isSkipped = (offset: number) =>
        skipped.some(({ start, end }) => start <= offset && offset < end)
      return records
        .slice(0, findEnd?.(topic, partition))
        .filter((record, offset) => !printed.has(record) && !isSkipped(offset))
    })
  }

  async #checkCommits({ isFinal = false } = {}): Promise<void> {
    await this.#awaitBrokers()
    const id = this.#findTopic(scratch)?.id
    const wanted = new Map(groupIds.map((groupId) => [groupId, null]))
    const all = await this.#world.settle('offsets', groupOffsets(this.#world.client.admin, wanted))
    if (id !== this.#findTopic(scratch)?.id) return
    for (const [groupId, found] of all) {
      const findCommit = (topic: string, partition: number) => {
        const result = found.ok
          ? found.value.find((at) => at.topic === topic && at.partition === partition)?.result
          : undefined
        return result?.ok ? Number(result.value.offset) : 0
      }
      const [missed] = this.#listMissed(groupId, findCommit)
      ensure(missed === undefined, `${groupId} has committed past "${missed}"`)
      for (const { topic, partition, records } of isFinal ? this.#readLogs() : []) {
        const offset = findCommit(topic, partition)
        ensure(offset === records.length, `${groupId} ends at ${offset} in ${topic}-${partition}`)
      }
    }
  }

  async #settle({ isDestructive }: { isDestructive: boolean }): Promise<void> {
    const world = this.#world
    const fates = this.#fates
    await this.#awaitBrokers()
    this.#write()
    await world.settle('the writer goes on', this.#producer.flush())
    const { failed } = fates
    this.#write()
    await world.settle('the writer ends', this.#producer.flush())
    ensure(fates.failed === (isDestructive ? failed : 0), 'a write to a settled topic failed')
    ensure(fates.acknowledged + failed === this.#producer.recordCount, 'a record has no fate')
    await this.#awaitBrokers()
    // Longer than a suspension, a session and the age of metadata together.
    const endMs = world.time.now + 25_000
    await this.#until('the readers catch up', () => world.time.now >= endMs)
    for (const { name } of kinds) {
      const missed = this.#listMissed(name)
      ensure(
        missed.length === 0,
        `${name} has missed ${missed.length} records, first "${missed[0]}"`,
      )
    }
    for (const follower of this.#followers) follower.close()
    await this.#until('all have ended', () => this.#followers.every(({ isGone }) => isGone))
    await this.#checkCommits({ isFinal: true })
    for (const { kind, printed, warnings } of this.#followers) {
      const wrong = warnings.find((text) => !isDestructive || !text.includes(scratch))
      ensure(wrong === undefined, `${kind.name} warned without a reason: ${wrong}`)
      const ofSteady = printed.filter((record) => !isDestructive || record.startsWith(steady))
      const hasRepeated = new Set(ofSteady).size < ofSteady.length
      ensure(groupIds.includes(kind.name) || !hasRepeated, `${kind.name} has repeated records`)
      if (warnings.some((text) => text.includes('was recreated')))
        reached.add('a reader went on in a recreated topic')
      if (warnings.some((text) => text.startsWith('skipped')))
        reached.add('a purge overtook a reader')
    }
  }

  #until(what: string, condition: () => boolean): Promise<void> {
    return this.#world.until(soonMs, what, () => {
      for (const { failure } of this.#followers) if (failure !== null) throw failure
      return condition()
    })
  }
}

/** Every fourth seed neither deletes nor purges. Returns null if all went well. */
export function playDeletionsSeed(seed: number, trace?: Trace): Promise<string | null> {
  const properties = {
    'auto.create.topics.enable': 'true',
    'default.replication.factor': '3',
    'min.insync.replicas': '2',
  }
  const world = new LedgerWorld({ seed, voters: 3, others: 0, troubleMs: 0, properties, trace })
  return faultOf(
    seed,
    world,
    new Story(world, { hasKeys: seed % 3 !== 0 }).play({ isDestructive: seed % 4 !== 0 }),
  )
}
