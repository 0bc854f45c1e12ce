import { describe, expect, test } from 'vitest'
import { alterPartition } from '../../src/protocol/apis/alter-partition.ts'
import { alterPartitionReassignments } from '../../src/protocol/apis/alter-partition-reassignments.ts'
import { electLeaders } from '../../src/protocol/apis/elect-leaders.ts'
import { incrementalAlterConfigs } from '../../src/protocol/apis/incremental-alter-configs.ts'
import { listPartitionReassignments } from '../../src/protocol/apis/list-partition-reassignments.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { Cluster, uuid } from './cluster.ts'

function move(cluster: Cluster, replicas: number[] | null, factorMayChange = true) {
  const { responses } = cluster.ask(alterPartitionReassignments, {
    timeoutMs: 0,
    allowReplicationFactorChange: factorMayChange,
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
  })
  const { errorCode, errorMessage } = responses[0]!.partitions[0]!
  return [errorName(errorCode), errorMessage]
}

/** The leader changes the ISR. */
function inSync(cluster: Cluster, isr: number[]): string {
  const { leader, leaderEpoch, partitionEpoch } = cluster.partition('t')
  const partition = {
    partitionIndex: 0,
    leaderEpoch,
    newIsr: [],
    newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1n })),
    leaderRecoveryState: 0,
    partitionEpoch,
  }
  const topicId = cluster.image.topicsByName.get('t')!.id
  const brokerEpoch = cluster.image.brokers.get(leader)!.epoch
  const request = { brokerId: leader, brokerEpoch, topics: [{ topicId, partitions: [partition] }] }
  return errorName(cluster.ask(alterPartition, request).topics[0]!.partitions[0]!.errorCode)
}

const moving = (cluster: Cluster) =>
  cluster.ask(listPartitionReassignments, { timeoutMs: 0, topics: null }).topics

const ok = ['NONE', null]

test('new replicas lead and the old ones are removed when all new ones are in sync', () => {
  const cluster = new Cluster().brokers(4)
  cluster.create('t', { replicas: [[1, 2]] })
  expect(move(cluster, [3, 4])).toEqual(ok)
  expect(cluster.partition('t')).toMatchObject({
    replicas: [3, 4, 1, 2],
    addingReplicas: [3, 4],
    removingReplicas: [1, 2],
    leader: 1,
  })
  expect(moving(cluster)).toMatchObject([{ name: 't', partitions: [{ addingReplicas: [3, 4] }] }])
  expect(inSync(cluster, [1, 2, 3])).toBe('NONE')
  expect(inSync(cluster, [1, 2, 3, 4]), 'the leader itself goes').toBe('NEW_LEADER_ELECTED')
  expect(cluster.partition('t')).toMatchObject({
    replicas: [3, 4],
    isr: [3, 4],
    leader: 3,
    addingReplicas: [],
    removingReplicas: [],
  })
  expect(moving(cluster)).toEqual([])
})

test('a cancelled reassignment removes the new replicas and keeps the old ones', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2]] })
  move(cluster, [2, 3])
  expect(move(cluster, null)).toEqual(ok)
  expect(cluster.partition('t')).toMatchObject({
    replicas: [2, 1],
    isr: [1, 2],
    leader: 1,
    addingReplicas: [],
  })
  expect(move(cluster, null)[0]).toBe('NO_REASSIGNMENT_IN_PROGRESS')
})

test('a reassignment that replaces another removes old replicas only when its own are in sync', () => {
  const cluster = new Cluster().brokers(4)
  cluster.create('t', { replicas: [[1, 2]] })
  move(cluster, [3, 4])
  expect(move(cluster, [3, 2])).toEqual(ok)
  expect(cluster.partition('t')).toMatchObject({
    replicas: [3, 2, 1],
    addingReplicas: [3],
    removingReplicas: [1],
    leader: 1,
  })
  inSync(cluster, [1, 2, 3])
  expect(cluster.partition('t')).toMatchObject({
    replicas: [3, 2],
    isr: [2, 3],
    removingReplicas: [],
  })
})

test('a reassignment to fewer replicas removes the others at once if the rest is in sync', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2, 3]] })
  expect(move(cluster, [1])).toEqual(ok)
  expect(cluster.partition('t')).toMatchObject({
    replicas: [1],
    isr: [1],
    leader: 1,
    leaderEpoch: 1,
  })
})

test('a reassignment to fewer replicas keeps the others until the rest is in sync', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2, 3]] })
  inSync(cluster, [1, 2])
  expect(move(cluster, [2, 3])).toEqual(ok)
  expect(cluster.partition('t')).toMatchObject({ replicas: [2, 3, 1], isr: [1, 2], leader: 1 })
  inSync(cluster, [1, 2, 3])
  expect(cluster.partition('t')).toMatchObject({ replicas: [2, 3], isr: [2, 3], leader: 2 })
})

/** A topic that allows unclean elections, and whose only replica is down. */
function loneReplicaDown(configs = {}): Cluster {
  const cluster = new Cluster({ 'leader.imbalance.check.interval.seconds': '5' }).brokers(3)
  const unclean = { 'unclean.leader.election.enable': 'true' }
  cluster.create('t', { replicas: [[1]], configs: { ...unclean, ...configs } })
  cluster.event({ kind: 'broker-gone', id: 1 })
  return cluster
}

/** Time passes while the live brokers send heartbeats. */
function pass(cluster: Cluster, ms: number): void {
  for (const end = cluster.now + ms; cluster.now < end; ) {
    cluster.now += 1_000
    for (const { id, fenced } of cluster.image.brokers.values()) if (!fenced) cluster.beat(id)
    cluster.event({ kind: 'sweep' })
  }
}

const back = (cluster: Cluster, id: number) => {
  const previousBrokerEpoch = cluster.image.brokers.get(id)!.epoch
  cluster.register(id, { incarnationId: uuid(`second${id}`), previousBrokerEpoch })
  cluster.beat(id)
}

describe('a new, empty replica does not lead while the old one is down', () => {
  test('when the reassignment begins', () => {
    const cluster = loneReplicaDown()
    expect(move(cluster, [2])).toEqual(ok)
    expect(cluster.partition('t')).toMatchObject({ replicas: [2, 1], leader: -1 })
    back(cluster, 1)
    expect(cluster.partition('t')).toMatchObject({ replicas: [2, 1], leader: 1, isr: [1] })
  })

  test('when its broker or another one starts again', () => {
    const cluster = loneReplicaDown()
    move(cluster, [2])
    for (const id of [2, 3]) {
      cluster.event({ kind: 'broker-gone', id })
      back(cluster, id)
    }
    expect(cluster.partition('t').leader).toBe(-1)
  })

  test('unless a user requests an unclean election, or the old replica stays away for five minutes', () => {
    const asked = loneReplicaDown()
    move(asked, [2])
    expect(elected(asked, 1, ['t'])).toEqual([['t', 'NONE']])
    expect(asked.partition('t')).toMatchObject({ replicas: [2], leader: 2 })
    const waited = loneReplicaDown()
    // The time before the reassignment does not count.
    pass(waited, 200_000)
    move(waited, [2])
    pass(waited, 299_000)
    expect(waited.partition('t')).toMatchObject({ replicas: [2, 1], leader: -1 })
    pass(waited, 2_000)
    expect(waited.partition('t')).toMatchObject({ replicas: [2], leader: 2 })
  })

  test('when the controller was suspended', () => {
    const cluster = loneReplicaDown()
    move(cluster, [2])
    cluster.now += 3_600_000
    cluster.event({ kind: 'sweep' })
    expect(cluster.partition('t').leader).toBe(-1)
  })

  test.each([
    { next: [1], replicas: [1], why: 'a second reassignment names the old replica' },
    { next: [3], replicas: [3, 1], why: 'a second reassignment names another replica' },
    { next: null, replicas: [1], why: 'the reassignment is cancelled' },
  ])('when $why', ({ next, replicas }) => {
    const cluster = loneReplicaDown()
    move(cluster, [2])
    expect(move(cluster, next)).toEqual(ok)
    expect(cluster.partition('t')).toMatchObject({ replicas, leader: -1 })
    cluster.event({ kind: 'broker-gone', id: 2 })
    back(cluster, 2)
    pass(cluster, 10_000)
    expect(cluster.partition('t').leader).toBe(-1)
    back(cluster, 1)
    expect(cluster.partition('t')).toMatchObject({ leader: 1, isr: [1] })
  })

  test('when the old replica goes down only after a second reassignment', () => {
    const cluster = new Cluster({ 'leader.imbalance.check.interval.seconds': '5' }).brokers(3)
    const configs = { 'unclean.leader.election.enable': 'true' }
    cluster.create('t', { replicas: [[1]], configs })
    move(cluster, [2])
    move(cluster, [3])
    cluster.event({ kind: 'broker-gone', id: 1 })
    pass(cluster, 10_000)
    expect(cluster.partition('t')).toMatchObject({ replicas: [3, 1], leader: -1 })
  })
})

test('a cancelled reassignment without a leader keeps the old replica eligible', () => {
  const cluster = loneReplicaDown({ 'unclean.leader.election.enable': 'false' })
  move(cluster, [2])
  expect(move(cluster, null)).toEqual(ok)
  expect(cluster.partition('t')).toMatchObject({ replicas: [1], leader: -1 })
  back(cluster, 1)
  expect(cluster.partition('t')).toMatchObject({ leader: 1, isr: [1] })
})

test.each([
  { replicas: [], message: 'The manual partition assignment includes an empty replica list.' },
  {
    replicas: [1, 9],
    message: 'The manual partition assignment includes broker 9, but no such broker is registered.',
  },
  {
    replicas: [1, 1],
    message: 'The manual partition assignment includes the broker 1 more than once.',
  },
])('the controller refuses a reassignment: $message', ({ replicas, message }) => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2]] })
  expect(move(cluster, replicas)).toEqual(['INVALID_REPLICA_ASSIGNMENT', message])
})

test('a broker whose log directories are all cordoned gets no new replicas, but keeps its own', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2]] })
  for (const id of [2, 3]) cluster.beat(id, { cordonedLogDirs: [uuid(`directory${id}`)] })
  const message =
    'The manual partition assignment includes broker 3, but all its log directories are cordoned.'
  expect(move(cluster, [1, 3])).toEqual(['INVALID_REPLICA_ASSIGNMENT', message])
  expect(move(cluster, [2, 1])).toEqual(ok)
  const created = cluster.create('u', { replicas: [[3]] })
  expect([errorName(created.errorCode), created.errorMessage]).toEqual([
    'INVALID_REPLICA_ASSIGNMENT',
    message,
  ])
  cluster.beat(3, { cordonedLogDirs: [] })
  expect(move(cluster, [1, 3])).toEqual(ok)
})

test('a reassignment cannot change the replication factor if the request forbids it', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1, 2]] })
  expect(move(cluster, [1, 2, 3], false)).toEqual([
    'INVALID_REPLICATION_FACTOR',
    'The replication factor is changed from 2 to 3',
  ])
})

function elected(cluster: Cluster, type: number, topics: string[] | null) {
  const topicPartitions = topics?.map((topic) => ({ topic, partitions: [0] })) ?? null
  const { replicaElectionResults } = cluster.ask(electLeaders, {
    electionType: type,
    topicPartitions,
    timeoutMs: 0,
  })
  return replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ errorCode }) => [topic, errorName(errorCode)]),
  )
}

test('ElectLeaders elects the preferred leader if it is in sync', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[3, 1, 2]] })
  cluster.create('well', { replicas: [[1, 2, 3]] })
  cluster.event({ kind: 'broker-gone', id: 3 })
  expect(elected(cluster, 0, ['t', 'well', 'none'])).toEqual([
    ['t', 'PREFERRED_LEADER_NOT_AVAILABLE'],
    ['well', 'ELECTION_NOT_NEEDED'],
    ['none', 'UNKNOWN_TOPIC_OR_PARTITION'],
  ])
  cluster.beat(3)
  inSync(cluster, [1, 2, 3])
  expect(elected(cluster, 0, null)).toEqual([['t', 'NONE']])
  expect(cluster.partition('t').leader).toBe(3)
})

test.each([
  { seconds: 4, enable: 'true', leader: 1, why: 'not before the interval ends' },
  { seconds: 12, enable: 'true', leader: 2, why: 'when the interval ends' },
  { seconds: 12, enable: 'false', leader: 1, why: 'not if auto.leader.rebalance.enable is false' },
])('the controller elects preferred leaders automatically: $why', ({ seconds, enable, leader }) => {
  const cluster = new Cluster({
    'leader.imbalance.check.interval.seconds': '10',
    'auto.leader.rebalance.enable': enable,
  }).brokers(2)
  cluster.create('t', { replicas: [[2, 1]] })
  const pass = (wanted: number) => {
    for (let i = 0; i < wanted; i += 2) {
      cluster.now += 2_000
      cluster.beat(1)
      cluster.beat(2)
      cluster.event({ kind: 'sweep' })
    }
  }
  // The next check follows ten seconds from here.
  pass(10)
  cluster.event({ kind: 'broker-gone', id: 2 })
  cluster.beat(2)
  inSync(cluster, [1, 2])
  pass(seconds)
  expect(cluster.partition('t').leader).toBe(leader)
})

test('a reassignment cannot be cancelled if no old replica is in sync', () => {
  const cluster = new Cluster().brokers(3)
  cluster.create('t', { replicas: [[1]] })
  move(cluster, [2, 3])
  inSync(cluster, [1, 2])
  cluster.event({ kind: 'broker-gone', id: 1 })
  expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2] })
  expect(move(cluster, null)).toEqual([
    'INVALID_REPLICA_ASSIGNMENT',
    'Unable to revert partition assignment for t:0 because it would require an unclean leader election.',
  ])
})

test('an unclean election takes place only on request, if no eligible replica is alive', () => {
  const cluster = new Cluster().brokers(2)
  cluster.create('t', { replicas: [[1, 2]], configs: { 'min.insync.replicas': '1' } })
  cluster.event({ kind: 'broker-gone', id: 2 })
  cluster.event({ kind: 'broker-gone', id: 1 })
  cluster.beat(2)
  expect(cluster.partition('t')).toMatchObject({ leader: -1, elr: [1] })
  expect(elected(cluster, 1, ['t'])).toEqual([['t', 'NONE']])
  expect(cluster.partition('t')).toMatchObject({
    leader: 2,
    isr: [2],
    leaderRecoveryState: 1,
    elr: [],
  })
})

test('a topic that allows unclean elections gets an unclean leader automatically', () => {
  const cluster = new Cluster().brokers(2)
  cluster.create('t', { replicas: [[1, 2]], configs: { 'unclean.leader.election.enable': 'true' } })
  cluster.event({ kind: 'broker-gone', id: 2 })
  cluster.event({ kind: 'broker-gone', id: 1 })
  cluster.beat(2)
  expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2], leaderRecoveryState: 1 })
})

/** Broker 1 was the last in sync, and has registered again when broker 2 is unfenced. */
function restartLastInSync(): Cluster {
  const cluster = new Cluster().brokers(2)
  cluster.create('t', { replicas: [[1, 2]], configs: { 'unclean.leader.election.enable': 'true' } })
  cluster.event({ kind: 'broker-gone', id: 2 })
  const previousBrokerEpoch = cluster.image.brokers.get(1)!.epoch
  cluster.register(1, { incarnationId: 'bZ0lkNDmTUaVFr7hEmE1Hg', previousBrokerEpoch })
  cluster.beat(2)
  return cluster
}

function passSession(cluster: Cluster, beat: () => void): void {
  for (let second = 0; second < 10; second++) {
    cluster.now += 1000
    beat()
    cluster.event({ kind: 'sweep' })
  }
}

test.each<[string, (cluster: Cluster) => unknown, number]>([
  ['is unfenced', (cluster) => cluster.beat(1), 1],
  [
    'is still loading its logs',
    (cluster) =>
      passSession(cluster, () => [cluster.beat(1, { wantFence: true }), cluster.beat(2)]),
    -1,
  ],
  ['is silent for a session', (cluster) => passSession(cluster, () => cluster.beat(2)), 2],
  ['is passed over on request', (cluster) => elected(cluster, 1, ['t']), 2],
])('who leads a topic with unclean elections if its starting replica %s', (_, act, leader) => {
  const cluster = restartLastInSync()
  expect(cluster.partition('t').leader).toBe(-1)
  act(cluster)
  const { leader: found, lossyElection } = cluster.partition('t')
  expect([found, lossyElection !== undefined]).toEqual([leader, leader === 2])
})

test.each<Record<string, string>>([
  { 'leader.imbalance.check.interval.seconds': '10' },
  { 'unclean.leader.election.interval.ms': '10000' },
])('a topic that allows unclean elections later gets a leader at the next check: %j', (file) => {
  const cluster = new Cluster(file).brokers(2)
  cluster.create('t', { replicas: [[1, 2]] })
  cluster.event({ kind: 'broker-gone', id: 2 })
  cluster.event({ kind: 'broker-gone', id: 1 })
  cluster.beat(2)
  const name = 'unclean.leader.election.enable'
  const configs = [{ name, configOperation: 0, value: 'true' }]
  cluster.ask(incrementalAlterConfigs, {
    resources: [{ resourceType: 2, resourceName: 't', configs }],
    validateOnly: false,
  })
  expect(cluster.partition('t').leader).toBe(-1)
  cluster.now += 10_000
  cluster.event({ kind: 'sweep' })
  expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2], leaderRecoveryState: 1 })
})

test.each([
  { to: [4, 2, 3], replicas: [4, 2, 3], why: 'the replication factor stays' },
  { to: [1, 2, 3, 4], replicas: [1, 2, 3, 4], why: 'it grows' },
  { to: [4, 3], replicas: [4, 3, 1, 2], why: 'it shrinks, so the move waits' },
])('a move to $to while broker 3 is out of sync ends with $replicas: $why', ({ to, replicas }) => {
  const cluster = new Cluster().brokers(4)
  cluster.create('t', { replicas: [[1, 2, 3]] })
  inSync(cluster, [1, 2])
  move(cluster, to)
  expect(moving(cluster)).toHaveLength(1)
  inSync(cluster, [1, 2, 4])
  expect(cluster.partition('t').replicas).toEqual(replicas)
})
