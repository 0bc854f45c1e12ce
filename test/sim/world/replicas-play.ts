/**
 * Plays one seed of situations in which the choice of in-sync replicas and leaders is most likely
 * to go wrong. The seed chooses one of six.
 */
import { movePartitions } from '../../../src/client/admin/cluster.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import type { PartitionImage } from '../../../src/metadata/image.ts'
import type { Trace } from '../trace.ts'
import type { SimBroker } from './broker.ts'
import { SimClient } from './client.ts'
import { ensure } from './history.ts'
import { LedgerWorld } from './ledger-world.ts'
import { formatAt, knowsAll, levels, upgradeTo } from './old-metadata.ts'
import { faultOf } from './play.ts'
import { chooseShape } from './shape.ts'
import { topic } from './topics.ts'
import { UncleanWorld, uncleanElections } from './unclean-elections.ts'
import { ClusterWorld } from './world.ts'

const soonMs = 60_000
const timeoutMs = 10_000

interface Topic {
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: Readonly<Record<string, string>>
}

/** Starts the brokers, creates the topic and waits until all replicas are in sync. */
async function begun(world: ClusterWorld, wanted: Topic): Promise<void> {
  const { brokers, client } = world
  for (const broker of brokers) broker.start()
  await world.until(soonMs, 'all come up', () => brokers.every(({ isReady }) => isReady))
  let isOpen = false
  createTopics(client.admin, [{ name: topic, ...wanted }])
    .then(() => client.open(topic))
    .then(() => {
      isOpen = true
    })
  await world.until(soonMs, 'the topic is there', () => isOpen)
  await world.until(soonMs, 'all replicas are in sync', () =>
    partitionsOf(brokers[0]!).every(({ isr }) => isr.length === wanted.replicationFactor),
  )
}

const partitionsOf = ({ node }: SimBroker): readonly PartitionImage[] =>
  node?.image.topicsByName.get(topic)?.partitions ?? []

const isWritten = ({ client }: ClusterWorld) => client.acknowledged.size === client.written.length

/** Moves the partition to these brokers. Returns when the controller has agreed. */
async function move(world: ClusterWorld, replicas: readonly number[]): Promise<void> {
  let isAgreed = false
  const wanted = { topic, partition: 0, replicas }
  void movePartitions(world.client.admin, [wanted], { timeoutMs }).then((results) => {
    isAgreed = results.get(wanted)!.ok
  })
  await world.until(soonMs, `the move to ${replicas} begins`, () => isAgreed)
}

/** The first partition in the metadata of a broker that is up. */
function seen({ brokers }: ClusterWorld): PartitionImage {
  return partitionsOf(brokers.find(({ isReady }) => isReady)!)[0]!
}

const isMoved = (world: ClusterWorld, wanted: readonly number[]): boolean => {
  const { replicas, isr, leader } = seen(world)
  return replicas.join() === wanted.join() && isr.length === wanted.length && leader > 0
}

/**
 * A leader proposes a follower for the in-sync replicas of two partitions, one after the other, but
 * cannot reach the controller. Before it can, the follower loses its power and some of its records.
 * The follower registers again, but cannot fetch from the leader. The later proposal must not bring
 * it in.
 */
async function restartBeforeProposal(world: LedgerWorld): Promise<void> {
  const { brokers, client, net, random } = world
  const configs = { 'min.insync.replicas': '2' }
  await begun(world, { partitions: 6, replicationFactor: 3, configs })
  for (let round = 0; round < 4; round++) {
    const controller = brokers.find(({ node }) => node!.quorum.isActive)!
    const ledBy = ({ id }: SimBroker) =>
      [...partitionsOf(controller).keys()].filter((i) => partitionsOf(controller)[i]!.leader === id)
    const [leader, follower] = brokers
      .filter((each) => each !== controller)
      .toSorted((a, b) => ledBy(b).length - ledBy(a).length) as [SimBroker, SimBroker]
    const led = ledBy(leader)
    follower.kill()
    const isOut = () => partitionsOf(controller).every(({ isr }) => !isr.includes(follower.id))
    await world.until(soonMs, 'it is out of sync', isOut)
    // Written one by one, so that the follower needs many fetches and catches up late.
    for (let i = 10 + random.below(50); i >= 0; i--) {
      client.write(led[0] ?? 0)
      await world.run(5)
    }
    await world.until(soonMs, 'records are acknowledged', () => isWritten(world))
    follower.start()
    const proposals = () =>
      led.filter((i) => {
        const state = leader.node?.replicas.get(topic, i)?.state
        return state?.proposed?.includes(follower.id) || state?.inSync.includes(follower.id)
      })
    await world.until(soonMs, 'it is proposed', () => led.length === 0 || proposals().length > 0)
    const toController = `${leader.machine.name} ${controller.machine.name}`
    const between = [
      `${leader.machine.name} ${follower.machine.name}`,
      `${follower.machine.name} ${leader.machine.name}`,
    ]
    net.cuts.add(toController)
    await world.run(random.number() * 600)
    for (const way of between) net.cuts.add(way)
    const image = () => controller.node!.image.brokers.get(follower.id)
    const before = image()?.epoch ?? -1n
    follower.cutPower()
    follower.start()
    await world.until(soonMs, 'it is back', () => image()!.epoch > before && !image()!.fenced)
    net.cuts.delete(toController)
    await world.run(500)
    const hasJoined = partitionsOf(controller).some(
      (each) => each.leader === leader.id && each.isr.includes(follower.id),
    )
    ensure(!hasJoined, `broker ${follower.id} is in sync without a fetch since its restart`)
    for (const way of between) net.cuts.delete(way)
    await world.until(soonMs, 'all are in sync again', () => world.inSync())
  }
}

/**
 * A follower returns and a partition moves, while records come faster than the network carries them
 * to a follower.
 */
async function steadyLoad(world: ClusterWorld): Promise<void> {
  const { brokers, net, random, time } = world
  const configs = { 'min.insync.replicas': '1' }
  await begun(world, { partitions: 1, replicationFactor: 2, configs })
  net.slowMs = 4 + random.below(4)
  // Each producer waits for responses now and then. Together they leave no pause that is long
  // enough for a fetch.
  const writers = Array.from({ length: 6 }, () => {
    return new SimClient(
      brokers.map(({ id }) => id),
      { time, net, random },
    )
  })
  let isWriting = true
  const write = (writer: SimClient) => {
    writer.write(0)
    if (isWriting) writer.machine.after(1 + random.number(), () => write(writer))
  }
  for (const writer of writers) void writer.open(topic).then(() => write(writer))
  const isSafe = (each: SimClient) => each.acknowledged.size === each.written.length
  const isBusy = () => writers.every(({ acknowledged }) => acknowledged.size > 0)
  await world.until(soonMs, 'all of them write', isBusy)
  const { replicas, leader } = seen(world)
  const follower = brokers.find(({ id }) => id !== leader && replicas.includes(id))!
  follower.kill()
  await world.until(soonMs, 'it is out of sync', () => seen(world).isr.length === 1)
  follower.start()
  const isBack = () => seen(world).isr.length === 2
  await world.until(10_000, 'it comes back while records are written', isBack)
  const fresh = brokers.find(({ id }) => !replicas.includes(id))!
  const wanted = [fresh.id, follower.id]
  await move(world, wanted)
  await world.until(10_000, 'the move ends while records are written', () => isMoved(world, wanted))
  isWriting = false
  await world.until(soonMs, 'all is acknowledged', () => writers.every(isSafe))
}

/**
 * A cluster that an older Kafka formatted is upgraded to the latest metadata.version in steps,
 * while brokers fail.
 */
async function upgrade(world: ClusterWorld): Promise<void> {
  const { brokers, client, random, directories } = world
  const all = Object.values(levels)
  const from = random.below(all.length - 1)
  for (const broker of brokers) formatAt(broker, directories, all[from]!)
  let steps = all.slice(from + 1)
  const raise = () => {
    const next = () => client.machine.after(random.number() * 1500, raise)
    if (steps.length === 0) return
    upgradeTo(client, steps[0]!).then((isDone) => {
      if (isDone) steps = steps.slice(1)
      next()
    }, next)
  }
  client.machine.after(2000, raise)
  await world.play()
  await world.until(soonMs, 'the latest level is reached', () => steps.length === 0)
  await world.run(3000)
  await world.until(soonMs, 'all replicas are in sync', () => world.inSync())
  await world.until(soonMs, 'all directories are known', () => brokers.every(knowsAll))
}

/**
 * The only replica is down when its partition moves. Unclean elections are allowed, but the replica
 * returns soon and must not lose its records.
 */
async function loneReplicaDown(world: ClusterWorld): Promise<void> {
  const { brokers, client, random, history } = world
  const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }
  await begun(world, { partitions: 1, replicationFactor: 1, configs })
  for (let i = 0; i < 20; i++) client.write(0)
  await world.until(soonMs, 'records are acknowledged', () => isWritten(world))
  const old = brokers.find(({ id }) => id === seen(world).leader)!
  const others = brokers.filter((each) => each !== old)
  const next = random.pick(others)
  old.kill()
  await world.until(soonMs, 'nobody leads', () => seen(world).leader < 0)
  await move(world, [next.id])
  const restarted = random.pick(others)
  // Two of the three voters must stay up.
  if (random.chance(0.5)) restarted.stop(() => restarted.start())
  await world.run(random.number() * 2000)
  old.start()
  await world.until(soonMs, 'the move ends', () => next.isReady && isMoved(world, [next.id]))
  const values = () => history.valuesOf(next, topic, 0)
  await world.until(soonMs, 'what was written is there', () => values().length > 0)
  ensure(
    values().join() === client.written.join(),
    `the new replica has ${values().length} records`,
  )
}

/**
 * A reassignment reduces the replicas while one that stays is not in sync. The others must stay
 * until it is.
 */
async function fewerReplicas(world: ClusterWorld): Promise<void> {
  const { brokers, client, random } = world
  const configs = { 'min.insync.replicas': '1' }
  await begun(world, { partitions: 1, replicationFactor: 3, configs })
  const away = random.pick(brokers)
  const others = brokers.filter((each) => each !== away)
  away.kill()
  await world.until(soonMs, 'it is out of sync', () =>
    others.some((each) => partitionsOf(each)[0]?.isr.includes(away.id) === false),
  )
  const wanted = [random.pick(others).id, away.id]
  await move(world, wanted)
  client.write(0)
  await world.run(random.number() * 3000)
  const { isr } = partitionsOf(others.find(({ isReady }) => isReady)!)[0]!
  ensure(isr.length === 2, `only ${isr} has a copy`)
  away.start()
  await world.until(soonMs, 'the move ends', () => isMoved(world, wanted))
  await world.until(soonMs, 'all is acknowledged', () => isWritten(world))
}

/** Returns null if all went well, otherwise the failure and its time. */
export function playReplicasSeed(seed: number, trace?: Trace): Promise<string | null> {
  const quiet = { seed, voters: 3, others: 0, troubleMs: 0, trace }
  const play = <W extends ClusterWorld>(world: W, story: (world: W) => Promise<void>) =>
    faultOf(seed, world, story(world))
  switch (seed % 6) {
    case 0:
      return play(
        new LedgerWorld({ ...quiet, properties: { 'replica.fetch.max.bytes': '100' } }),
        restartBeforeProposal,
      )
    case 1:
      return play(new ClusterWorld(quiet), steadyLoad)
    case 2:
      return play(
        new ClusterWorld({
          ...quiet,
          shape: chooseShape(seed),
          troubleMs: 8000,
          directories: 1 + (seed % 2),
        }),
        upgrade,
      )
    case 3:
      return play(new ClusterWorld(quiet), loneReplicaDown)
    case 4:
      return play(new ClusterWorld(quiet), fewerReplicas)
    default:
      return play(new UncleanWorld(quiet), uncleanElections)
  }
}
