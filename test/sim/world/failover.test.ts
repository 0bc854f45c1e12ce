/** Requests to the remaining brokers just after the leader of a partition was killed. */
import { expect, test } from 'vitest'
import { alterPartitionReassignments } from '../../../src/client/admin/cluster.ts'
import { electLeaders } from '../../../src/client/admin/elect-leaders.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { metadata } from '../../../src/protocol/apis/metadata.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../../src/protocol/names.ts'
import type { AnyApi, ResponseOf, SentRequestOf } from '../../../src/protocol/schema.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { hostOf, type SimBroker } from './broker.ts'
import { soonMs, threeBrokers, withTopic } from './three.ts'
import { topic } from './topics.ts'
import type { ClusterWorld } from './world.ts'

const seeds = Array.from({ length: 10 }, (_, i) => i + 1)
const groupId = 'readers'
const offsetsPartitions = 2

const ask = <A extends AnyApi>(
  world: ClusterWorld,
  connection: Connection,
  api: A,
  request: SentRequestOf<A>,
): Promise<ResponseOf<A>> => world.settle(`${api.name} is answered`, connection.call(api, request))

function connect(world: ClusterWorld, { id }: SimBroker): Promise<Connection> {
  const { machine } = world.client
  const opening = Connection.open({
    net: world.net.of(machine),
    clock: machine,
    clientId: 'a client',
    address: { host: hostOf(id), port: 9092 },
    connectTimeoutMs: 1000,
    requestTimeoutMs: 5000,
  })
  return world.settle('the client is connected', opening)
}

const leaderOf = ({ brokers }: ClusterWorld, name: string, partition: number): SimBroker =>
  brokers.find(({ node }) => node?.replicas.get(name, partition)?.state.role === 'leading')!

/** New connections to the two other brokers. */
async function survivorsOf(world: ClusterWorld, leader: SimBroker, seed: number) {
  const survivors = world.brokers.filter((broker) => broker !== leader)
  const connections = new Map<number, Connection>()
  for (const each of survivors) connections.set(each.id, await connect(world, each))
  return { connections, asked: connections.get(survivors[seed % 2]!.id)! }
}

function recordOf(value: string) {
  const records = encodeBatch({ baseTimestamp: 0n }, [{ key: null, value: Buffer.from(value) }])
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  return { transactionalId: null, acks: -1, timeoutMs: 1000, topicData }
}

const topicAsked = { topics: [{ name: topic }], allowAutoTopicCreation: false }

test.each(seeds)(
  'a broker names the new leader in its first Metadata response after a kill (seed %i)',
  async (seed) => {
    const world = await threeBrokers({ seed })
    await withTopic(world)
    const leader = leaderOf(world, topic, 0)
    const { connections, asked } = await survivorsOf(world, leader, seed)

    leader.kill()
    const killedAt = world.time.now
    const { topics, brokers } = await ask(world, asked, metadata, topicAsked as never)
    const { errorCode, leaderId } = topics[0]!.partitions.find((each) => each.partitionIndex === 0)!
    expect(errorCode).toBe(0)
    expect([...connections.keys()]).toContain(leaderId)
    // Clients forget a broker that is not listed.
    expect(brokers.map(({ nodeId }) => nodeId)).toEqual([1, 2, 3])
    expect(world.time.now - killedAt).toBeLessThan(900)
  },
)

test.each(seeds)(
  'a broker names the new coordinator of a group at once after a kill (seed %i)',
  async (seed) => {
    const world = await threeBrokers({ seed })
    const { brokers } = world
    const question = { coordinatorKeys: [groupId] }
    // The first request creates the offsets topic with all replicas in sync.
    await ask(world, await connect(world, brokers[0]!), findCoordinator, question)
    const partition = coordinatorPartition(groupId, offsetsPartitions)
    const leads = () => leaderOf(world, offsetsTopic, partition) !== undefined
    await world.until(soonMs, 'the group has a coordinator', leads)
    const coordinator = leaderOf(world, offsetsTopic, partition)
    const { connections, asked } = await survivorsOf(world, coordinator, seed)

    coordinator.kill()
    const { coordinators } = await ask(world, asked, findCoordinator, question)
    expect(coordinators[0]!.errorCode).toBe(0)
    expect([...connections.keys()]).toContain(coordinators[0]!.nodeId)
  },
)

test.each(seeds)(
  'a new leader accepts records that arrive before it knows that it leads (seed %i)',
  async (seed) => {
    const world = await threeBrokers({ seed })
    await withTopic(world)
    const { brokers, net, client } = world
    const controller = brokers.find(({ node }) => node!.quorum.isActive)!
    const isOther = (each: SimBroker) => each !== controller && each !== leaderOf(world, topic, 0)
    const next = brokers.find(isOther)!
    const connection = await connect(world, next)
    const replicas = [next, ...brokers.filter((each) => each !== next)].map(({ id }) => id)
    const partition = { topic, partition: 0 }
    await world.settle(
      'it is preferred',
      alterPartitionReassignments(client.admin, [{ ...partition, replicas }]),
    )
    const election = electLeaders(client.admin, 'PREFERRED', [partition])
    const isElected = () =>
      controller.node!.image.topicsByName.get(topic)!.partitions[0]!.leader === next.id
    await world.until(soonMs, 'the controller has elected it', isElected)

    const way = `${controller.machine.name} ${next.machine.name}`
    net.cuts.add(way)
    const answers = ['1', '2', '3'].map((value) =>
      connection.call(produce, recordOf(value), { version: 12 }),
    )
    await world.run(20)
    expect(next.node!.replicas.get(topic, 0)!.leading).toBe(false)
    net.cuts.delete(way)
    const answered = await world.settle('the records are answered', Promise.all(answers))
    const partitions = answered.map(({ responses }) => responses[0]!.partitionResponses[0]!)
    expect(partitions.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0])
    expect(partitions.map(({ baseOffset }) => baseOffset)).toEqual([0n, 1n, 2n])
    await world.settle('the election is answered', election)
  },
)

test.each(seeds.slice(0, 3))(
  'a former leader refuses records only when its successor of Apache Kafka takes them (seed %i)',
  async (seed) => {
    const world = await threeBrokers({ seed, likeApache: [2, 3] })
    await withTopic(world)
    const { brokers, client } = world
    const controller = brokers.find(({ node }) => node!.quorum.isActive)!
    const former = brokers[0]!
    const next = brokers.find((each) => each !== former && each !== controller)!
    const partition = { topic, partition: 0 }
    const prefer = (first: SimBroker) => {
      const replicas = [first, ...brokers.filter((each) => each !== first)].map(({ id }) => id)
      const moved = alterPartitionReassignments(client.admin, [{ ...partition, replicas }])
      return world.settle('it is preferred', moved)
    }
    const leads = ({ node }: SimBroker) => node!.replicas.get(topic, 0)!.leading
    await prefer(former)
    await world.settle('it is elected', electLeaders(client.admin, 'PREFERRED', [partition]))
    await world.until(soonMs, 'broker 1 leads', () => leads(former))
    await prefer(next)
    const connection = await connect(world, former)

    // The successor gets the metadata late, but the former leader still reaches it.
    const { replicas } = next.node!
    const { topicChanged } = replicas
    replicas.topicChanged = (name, partitions) =>
      void next.machine.after(600, () => topicChanged.call(replicas, name, partitions))
    const election = electLeaders(client.admin, 'PREFERRED', [partition])
    await world.until(soonMs, 'broker 1 leads no more', () => !leads(former))
    expect(leads(next)).toBe(false)
    const lostAt = world.time.now
    const { responses } = await world.settle(
      'the record is answered',
      connection.call(produce, recordOf('1'), { version: 12 }),
    )
    expect(errorName(responses[0]!.partitionResponses[0]!.errorCode)).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(leads(next)).toBe(true)
    expect(world.time.now - lostAt).toBeLessThan(1000)
    await world.settle('the election is answered', election)
  },
)

test.each([
  { hasBatch: true, error: 'NONE' },
  { hasBatch: false, error: 'NOT_LEADER_OR_FOLLOWER' },
])(
  'a leader that moves answers $error for a waiting batch if its successor has it: $hasBatch',
  async ({ hasBatch, error }) => {
    const world = await threeBrokers({ seed: 1, likeApache: [2, 3] })
    await withTopic(world)
    const { brokers, client } = world
    const [former, next, third] = brokers as [SimBroker, SimBroker, SimBroker]
    former.node!.settings.remote = {
      ...{ listeners: [], interBrokerListener: 'PLAINTEXT', protocol: 'PLAINTEXT' },
      ...{ principal: null, configs: new Map() },
    }
    const partition = { topic, partition: 0 }
    const elect = async (...order: SimBroker[]) => {
      const replicas = order.map(({ id }) => id)
      await alterPartitionReassignments(client.admin, [{ ...partition, replicas }])
      await electLeaders(client.admin, 'PREFERRED', [partition])
    }
    const replicaOn = ({ node }: SimBroker) => node!.replicas.get(topic, 0)!
    await world.settle('broker 1 is elected', elect(former, next, third))
    await world.run(1000)
    const connection = await connect(world, former)

    // A follower that does not fetch keeps the batch waiting. The next leader makes it fetch again.
    const idle = hasBatch ? third : next
    idle.node!.replication.perform(replicaOn(idle), [{ kind: 'resigned' }])
    const answer = connection.call(produce, { ...recordOf('1'), timeoutMs: 4000 }, { version: 12 })
    await world.run(200)
    expect([replicaOn(former).log.logEndOffset, replicaOn(former).state.highWatermark]).toEqual([
      1n,
      0n,
    ])
    await world.settle('broker 2 is elected', elect(next, former, third))
    const { responses } = await world.settle('the record is answered', answer)
    expect(errorName(responses[0]!.partitionResponses[0]!.errorCode)).toBe(error)
    await world.run(1000)
    expect(replicaOn(next).state.highWatermark).toBe(hasBatch ? 1n : 0n)
  },
)
