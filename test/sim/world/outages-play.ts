/**
 * Plays one seed of consumers that lose what they depend on: their coordinator for longer than a
 * session timeout, the log of a leader whose records are in their buffers, the responses to their
 * commits, or a leader that returns without its last records. The seed chooses one of the four, or
 * long faults of the brokers.
 */
import { groupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import type { ConsumerOptions } from '../../../src/client/consumer/settings.ts'
import { orThrow } from '../../../src/client/result.ts'
import type { Trace } from '../trace.ts'
import type { SimBroker } from './broker.ts'
import { ensure } from './history.ts'
import { LedgerWorld, soonMs } from './ledger-world.ts'
import { faultOf } from './play.ts'
import { Poller } from './poller.ts'
import { chooseShape } from './shape.ts'
import { loose, partitions, topic } from './topics.ts'

const sessionTimeoutMs = 3000

const protocols: readonly ConsumerOptions[] = [
  { groupProtocol: 'classic', assignors: ['range'], sessionTimeoutMs, heartbeatIntervalMs: 500 },
  { groupProtocol: 'consumer' },
  {
    ...{ groupProtocol: 'classic', assignors: ['cooperative-sticky'] },
    ...{ sessionTimeoutMs, heartbeatIntervalMs: 500 },
  },
]

/**
 * All brokers are down for longer than a session timeout. The only member has committed nothing,
 * and must not read any record twice.
 */
async function coordinatorAway(world: LedgerWorld, protocol: ConsumerOptions): Promise<void> {
  const { brokers, client, random } = world
  await world.prepare(partitions, () => client.open(topic))
  const reader = new Poller(world, { groupId: 'g', enableAutoCommit: false, ...protocol })
  reader.subscribe(topic)
  const write = (count: number) => {
    for (let i = 0; i < count; i++) client.write(i % partitions)
  }
  const readAll = () =>
    world.until(soonMs, 'all is read', () => reader.values.size >= client.written.length)
  write(20)
  await readAll()
  for (const broker of brokers) broker.kill()
  await world.run(sessionTimeoutMs * (1.2 + random.number()))
  for (const broker of brokers) broker.start()
  write(20)
  await readAll()
  await world.run(2000)
  ensure(reader.count === reader.values.size, 'the member read a record twice')
  reader.close()
}

/**
 * A replica without some of the records that the consumer has read or fetched becomes the leader.
 * The consumer is slow, so that its buffer is not empty at that time. It must read all records that
 * the new leader has.
 */
async function uncleanElection(world: LedgerWorld): Promise<void> {
  const { brokers, client, random } = world
  await world.prepare(partitions)
  const [first, second] = brokers
  const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }
  const wanted = { name: loose, assignments: [[first!.id, second!.id]], configs }
  const made = createTopics(client.admin, [wanted]).then(() => client.open(loose))
  let isOpen = false
  void made.then(() => {
    isOpen = true
  })
  await world.until(soonMs, 'the topic is there', () => isOpen)
  const write = async (count: number) => {
    for (let i = 0; i < count; i++) {
      client.write(0)
      await world.run(5)
    }
    const isDone = () => client.acknowledged.size === client.written.length
    await world.until(soonMs, 'all is acknowledged', isDone)
  }
  await write(5)
  second!.kill()
  const reader = new Poller(world, { maxPartitionFetchBytes: 300 }, { msPerRecord: 100 })
  reader.assign(loose)
  await write(20 + random.below(20))
  await world.until(soonMs, 'it has begun', () => reader.count > random.below(15))
  first!.kill()
  second!.start()
  await write(60)
  const values = () => {
    const log = world.leading(loose, 0)
    return log === null ? [] : world.history.valuesOf(second!, loose, 0)
  }
  const missing = () => values().filter((value) => !reader.values.has(value))
  await world.run(15_000)
  await world.until(
    soonMs,
    () => `the consumer reads what the new leader has; it skipped ${missing()}`,
    () => values().length >= 60 && missing().length === 0,
  )
  reader.close()
}

/**
 * The leader loses its power and some of its records. The consumer connects to it again before it
 * learns that another broker leads, and the connection opens only afterwards. The old leader is a
 * follower then, and still lacks records that the consumer has read. The consumer must not take
 * their absence for a new start of the log.
 */
async function returningLeader(world: LedgerWorld): Promise<void> {
  const { brokers, client, net, random } = world
  await world.prepare(partitions)
  const [old, next] = brokers.filter(({ node }) => !node!.quorum.isActive) as [SimBroker, SimBroker]
  const configs = { 'min.insync.replicas': '1' }
  const wanted = { name: loose, assignments: [[old.id, next.id]], configs }
  let isOpen = false
  void createTopics(client.admin, [wanted])
    .then(() => client.open(loose))
    .then(() => {
      isOpen = true
    })
  await world.until(soonMs, 'the topic is there', () => isOpen)
  const reader = new Poller(world, {}, { socketConnectionSetupTimeoutMs: 10_000 })
  const readAll = () =>
    world.until(soonMs, 'all is read', () => reader.values.size === client.written.length)
  const write = (count: number) => {
    for (let i = 0; i < count; i++) client.write(0)
  }
  reader.assign(loose)
  for (let i = 5 + random.below(20); i >= 0; i--) {
    write(1)
    await world.run(10)
  }
  await readAll()
  const others = brokers.filter((each) => each !== old)
  net.cut(old.machine, next.machine)
  for (const { machine } of others) net.cut(reader.machine, machine)
  old.cutPower()
  await world.run(20)
  net.cut(reader.machine, old.machine)
  old.start()
  const follows = () => old.node?.replicas.get(loose, 0)?.state.role === 'following'
  await world.until(soonMs, 'the old leader follows', follows)
  // The consumer tries the old leader again after its back-off of 100 ms.
  await world.run(150)
  for (const { machine } of others) net.heal(reader.machine, machine)
  await world.run(200 + random.number() * 1000)
  net.heal(reader.machine, old.machine)
  await world.run(500)
  net.heal(old.machine, next.machine)
  write(10)
  await readAll()
  ensure(reader.count === reader.values.size, 'the consumer read a record twice')
  reader.close()
}

/**
 * Every connection breaks again and again, while members join, leave and commit automatically. A
 * commit that failed is repeated later, when another member may have committed a higher offset. The
 * committed offset must never go back.
 */
async function lostCommits(world: LedgerWorld, protocol: ConsumerOptions): Promise<void> {
  const { client, random, net, time } = world
  await world.prepare(partitions, () => client.open(topic))
  const enter = () => {
    const options = { groupId: 'g', autoCommitIntervalMs: 2500, ...protocol }
    const reader = new Poller(world, options)
    reader.subscribe(topic)
    return reader
  }
  const readers = [enter()]
  const committed = new Map<number, bigint>()
  let fault: string | null = null
  const ask = async () => {
    const found = (await groupOffsets(client.admin, new Map([['g', null]]))).get('g')
    for (const { partition, result } of found?.ok ? found.value : []) {
      if (!result.ok) continue
      const { offset } = result.value
      const before = committed.get(partition) ?? 0n
      if (offset < before)
        fault ??= `${partition} was committed at ${before}, and then at ${offset}`
      committed.set(partition, offset)
    }
    client.machine.after(10, ask)
  }
  void ask()
  let isOver = false
  const writing = () => {
    if (isOver) return
    client.write(random.below(partitions))
    time.after(random.number() * 20, writing)
  }
  writing()
  const storm = (leftMs: number) => {
    net.break(1)
    const pauseMs = 20 + random.number() * 60
    if (leftMs > 0) time.after(pauseMs, () => storm(leftMs - pauseMs))
  }
  for (let round = 0; round < 6; round++) {
    await world.run(random.number() * 1000)
    storm(800)
    if (readers.length > 1 && random.chance(0.5)) readers.pop()!.close()
    else if (readers.length < 3) readers.push(enter())
    await world.run(2500)
    ensure(fault === null, fault ?? '')
  }
  isOver = true
  ensure(committed.size > 0, 'nothing was committed')
  for (const each of readers) each.close()
  await overtakeCommits(world)
}

/** A commit loses its connection, and a later one is sent during its back-off. The later must win. */
async function overtakeCommits(world: LedgerWorld): Promise<void> {
  const { client, net, random } = world
  const groupId = 'overtaken'
  const reader = new Poller(world, { groupId, enableAutoCommit: false })
  reader.assign(topic)
  await world.settle('the first commit ends', reader.commit(topic, 0n))
  for (const offset of [2n, 4n, 6n]) {
    const earlier = reader.commit(topic, offset - 1n)
    // No message arrives this soon.
    await world.run(0.1)
    net.break(1)
    await world.run(random.number() * 80)
    await world.settle('both commits end', Promise.all([earlier, reader.commit(topic, offset)]))
    const lookup = groupOffsets(client.admin, new Map([[groupId, null]]))
    const groups = await world.settle('the offsets are fetched', lookup)
    const committed = orThrow(orThrow(groups.get(groupId)!)[0]!.result).offset
    ensure(committed === offset, `a repeated commit replaced ${offset} with ${committed}`)
  }
  reader.close()
}

/** Brokers fail for longer than their timeouts, while members commit automatically. */
async function longOutages(world: LedgerWorld, protocol: ConsumerOptions): Promise<void> {
  const { client, random, time, trouble } = world
  await world.prepare(partitions, () => client.open(topic))
  const options = { groupId: 'g', autoCommitIntervalMs: 300, ...protocol }
  const readers = [new Poller(world, options), new Poller(world, options)]
  for (const reader of readers) reader.subscribe(topic)
  let isWriting = true
  const write = () => {
    client.write(random.below(partitions))
    if (isWriting) time.after(random.number() * 100, write)
  }
  write()
  await world.until(soonMs, 'a member reads', () => readers.some(({ count }) => count > 0))
  world.aimedApis.push('OffsetCommit')
  await trouble.run(10_000)
  trouble.end()
  isWriting = false
  await world.run(200)
  const isRead = (value: string) => readers.some(({ values }) => values.has(value))
  await world.until(soonMs, 'all is read', () => client.isSettled && client.written.every(isRead))
  for (const reader of readers) reader.close()
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playOutagesSeed(seed: number, trace?: Trace): Promise<string | null> {
  const options = { seed, voters: 3, others: 0, troubleMs: 0, trace }
  const protocol = protocols[Math.floor(seed / 3) % protocols.length]!
  if (seed % 4 === 0) {
    const world = new LedgerWorld({ ...options, shape: chooseShape(seed) })
    return faultOf(seed, world, longOutages(world, protocol))
  }
  const world = new LedgerWorld(options)
  // This story always goes the same way, so one seed in ten is enough for it.
  if (seed % 10 === 1) return faultOf(seed, world, returningLeader(world))
  const stories = [coordinatorAway, uncleanElection, lostCommits]
  return faultOf(seed, world, stories[seed % stories.length]!(world, protocol))
}
