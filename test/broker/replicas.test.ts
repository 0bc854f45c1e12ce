/** Which requests a broker's replicas serve, and when they acknowledge records. */
import { expect, test } from 'vitest'
import { Settings } from '../../src/broker/configs/settings.ts'
import { Replicas } from '../../src/broker/replication/replicas.ts'
import type { PartitionImage } from '../../src/metadata/image.ts'
import { batch, contents, defaults, listeningLogger, topicId, world } from '../log/support.ts'
import { Cluster } from '../metadata/cluster.ts'

/** Broker 1 leads t-0 in epoch 5. Broker 2 follows, and both must be in sync. */
async function createBroker() {
  const { logs, clock } = await world()
  const cluster = new Cluster().brokers(2)
  cluster.create('t', { replicas: [[1, 2]], configs: { 'min.insync.replicas': '2' } })
  const image = () => cluster.image
  const leadership: (number | null)[] = []
  const replicas = new Replicas({
    brokerId: 1,
    logs,
    clock,
    image,
    logger: listeningLogger(),
    settings: new Settings({ brokerId: 1, fixed: new Map(), image }),
    rollback: { beforeNewEpoch() {}, fill() {}, isRestoring: () => false },
    recovery: { noteAssignment() {}, prepare() {}, findRollbackEnd: () => undefined },
    onLeadership: (_topic, _partition, leaderEpoch) => leadership.push(leaderEpoch),
    onEffects() {},
    onAssigned() {},
    onFailure: (cause) => expect.unreachable(cause.message),
  })
  const assign = (change: Partial<PartitionImage>) => {
    const before = cluster.partition('t')
    const partitionEpoch = before.partitionEpoch + 1
    cluster.image.topicsByName.get('t')!.partitions[0] = { ...before, partitionEpoch, ...change }
    replicas.topicChanged('t', [0])
  }
  const produce = (acks: number) => {
    const records = batch({ records: ['k=v'], at: clock.now() })
    const outcome = replicas.append({ topic: 't', partition: 0 }, records, {
      acks,
      origin: 'client',
    })
    return outcome.ok ? replicas.acknowledged(outcome, { acks, timeoutMs: 100 }) : outcome.error
  }
  const fetch = (fetchOffset: bigint) =>
    replicas.followerFetched(replicas.get('t', 0)!, {
      replicaId: 2,
      brokerEpoch: cluster.image.brokers.get(2)!.epoch,
      fetchOffset,
      logStartOffset: 0n,
    })
  assign({ leaderEpoch: 5 })
  return { replicas, logs, clock, cluster, leadership, assign, produce, fetch }
}

type Broker = Awaited<ReturnType<typeof createBroker>>
const notLeader = 'NOT_LEADER_OR_FOLLOWER'

test.each([
  ['a leader', 1],
  ['a follower', 2],
])("%s checks a client's leader epoch (KIP-320)", async (_role, leader) => {
  const { replicas, assign } = await createBroker()
  assign({ leader, leaderEpoch: 6 })
  const hosted = replicas.get('t', 0)
  for (const [epoch, error] of [
    [-1, null],
    [5, 'FENCED_LEADER_EPOCH'],
    [6, null],
    [7, 'UNKNOWN_LEADER_EPOCH'],
  ] as const) {
    expect(replicas.readable('t', 0, epoch)).toBe(error ?? hosted)
    expect(replicas.leader('t', 0, epoch)).toBe(error ?? (leader === 1 ? hosted : notLeader))
  }
  expect(replicas.readable('t', 1, 6)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
})

test.each<[string, Partial<PartitionImage>, number, string]>([
  ['a leader without its follower', { isr: [1] }, -1, 'NOT_ENOUGH_REPLICAS'],
  ['a leader without its follower, for acks=1,', { isr: [1] }, 1, 'NONE'],
  ['a follower', { leader: 2, leaderEpoch: 6 }, 1, notLeader],
])('%s answers a producer at once', async (_why, change, acks, error) => {
  const { assign, produce, logs } = await createBroker()
  assign(change)
  expect(produce(acks)).toBe(error)
  expect(contents(logs.get('t', 0)!)).toEqual(error === 'NONE' ? ['0 k=v'] : [])
})

test.each<[string, string, (broker: Broker) => void]>([
  ['NONE', 'the follower has the record', ({ fetch }) => fetch(1n)],
  ['REQUEST_TIMED_OUT', 'the follower lacks it', ({ fetch }) => fetch(0n)],
  ['REQUEST_TIMED_OUT', 'the follower drops out', ({ assign }) => assign({ isr: [1] })],
  [notLeader, 'a new epoch begins', ({ assign }) => assign({ leaderEpoch: 6 })],
  [notLeader, 'the topic is deleted', ({ replicas }) => replicas.topicDeleted('t')],
])('a producer with acks=all gets %s when %s', async (error, _why, change) => {
  const broker = await createBroker()
  const answer = broker.produce(-1)
  change(broker)
  broker.clock.advance(100)
  expect(await answer).toBe(error)
})

test.each([
  ['is registered', true, {}],
  ['is fenced', false, { fenced: true }],
  ['is shutting down', false, { inControlledShutdown: true }],
  ['has registered again', false, { epoch: 999n }],
])('a follower whose broker %s is eligible: %s', async (_why, isEligible, change) => {
  const { replicas, cluster, fetch } = await createBroker()
  fetch(0n)
  cluster.image.brokers.set(2, { ...cluster.image.brokers.get(2)!, ...change })
  replicas.brokersChanged()
  expect(replicas.get('t', 0)!.state.followers.get(2)).toMatchObject({ isEligible })
})

test('a broker reports leadership changes and deletes a replica that moved away', async () => {
  const { assign, produce, leadership, logs } = await createBroker()
  assign({ leader: 2, leaderEpoch: 6 })
  assign({ leader: 1, leaderEpoch: 7 })
  assign({ leader: 2, leaderEpoch: 8, replicas: [2], isr: [2] })
  expect(leadership).toEqual([5, null, 7, null])
  expect([produce(1), logs.get('t', 0)]).toEqual([notLeader, undefined])
})

test('a topic that reuses a name gets an empty log', async () => {
  const { assign, produce, cluster, logs } = await createBroker()
  expect(produce(1)).toBe('NONE')
  cluster.image.topicsByName.set('t', { ...cluster.image.topicsByName.get('t')!, id: topicId })
  assign({ leaderEpoch: 0 })
  expect(produce(1)).toBe('NONE')
  expect(contents(logs.get('t', 0, topicId)!)).toEqual(['0 k=v'])
})

test('a broker sets aside only the logs that the metadata does not assign to it', async () => {
  const { replicas, logs } = await createBroker()
  logs.create('stray', 0, topicId, defaults)
  replicas.putStraysAside()
  expect([...logs.all()].map(({ name }) => name)).toEqual(['t-0'])
})
