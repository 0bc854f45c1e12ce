/** Which requests a broker's replicas serve, and when they acknowledge records. */
import { expect, test } from 'vitest'
import { Settings } from '../../src/broker/configs/settings.ts'
import { Replicas, type ReplicasOptions } from '../../src/broker/replication/replicas.ts'
import type { PartitionLog } from '../../src/log/partition-log.ts'
import type { PartitionImage } from '../../src/metadata/image.ts'
import {
  append,
  batch,
  contents,
  defaults,
  listeningLogger,
  topicId,
  world,
} from '../log/support.ts'
import { Cluster } from '../metadata/cluster.ts'

/** Broker 1 leads t-0 in epoch 5. Broker 2 follows, and both must be in sync. */
async function createBroker(options: Partial<ReplicasOptions> = {}) {
  const { logs, clock, disk } = await world(undefined, { directories: ['/data', '/other'] })
  const logger = listeningLogger()
  const cluster = new Cluster().brokers(2)
  cluster.create('t', { replicas: [[1, 2]], configs: { 'min.insync.replicas': '2' } })
  const image = () => cluster.image
  const leadership: (number | null)[] = []
  const replicas = new Replicas({
    brokerId: 1,
    logs,
    clock,
    image,
    logger,
    settings: new Settings({ brokerId: 1, fixed: new Map(), image }),
    rollback: { beforeNewEpoch() {}, fill() {}, isRestoring: () => false },
    recovery: {
      noteAssignment() {},
      prepare() {},
      findRollbackEnd: () => undefined,
      journals: {} as never,
    },
    onLeadership: (_topic, _partition, leaderEpoch) => leadership.push(leaderEpoch),
    onEffects() {},
    onAssigned() {},
    onFailure: (cause) => expect.unreachable(cause.message),
    ...options,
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
  return { replicas, logs, clock, cluster, leadership, assign, produce, fetch, disk, logger }
}

type Broker = Awaited<ReturnType<typeof createBroker>>
const notLeader = 'NOT_LEADER_OR_FOLLOWER'

function refuseWrites({ disk }: Broker, prefix: string, error = 'EIO'): void {
  disk.faults = { refuse: ({ path }) => (path.startsWith(prefix) ? error : null) }
}

function failDirectory(broker: Broker, log: PartitionLog): void {
  refuseWrites(broker, log.directory)
  expect(() => append(log, 'k=v', { leaderEpoch: 5 })).toThrow()
  broker.replicas.get('t', 0)!.notify()
}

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
  [
    'KAFKA_STORAGE_ERROR',
    'the disk fails',
    (broker) => failDirectory(broker, broker.logs.get('t', 0)!),
  ],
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

test("a follower whose broker isn't registered isn't eligible", async () => {
  const { replicas, cluster, fetch } = await createBroker()
  fetch(0n)
  cluster.image.brokers.delete(2)
  replicas.brokersChanged()
  expect(replicas.get('t', 0)!.state.followers.get(2)).toMatchObject({ isEligible: false })
})

test("records that are replicated aren't acknowledged once too few replicas are in sync", async () => {
  const { replicas, produce, fetch, assign } = await createBroker()
  produce(1)
  fetch(1n)
  assign({ isr: [1] })
  expect(replicas.waitForReplication(replicas.get('t', 0)!, 1n, 100)).toBe(
    'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  )
})

test.each([
  ['succeeds', false, 'NONE', 1n],
  ['fails', true, 'KAFKA_STORAGE_ERROR', 0n],
])(
  'with flush.messages=1, a record only counts after its flush, which %s',
  async (_, fails, error, end) => {
    const broker = await createBroker()
    const { log, state } = broker.replicas.get('t', 0)!
    log.config = { ...defaults, flushMessages: 1 }
    broker.disk.faults = { refuse: ({ kind }) => (fails && kind === 'sync' ? 'EIO' : null) }
    const answer = broker.produce(1)
    expect(state.logEndOffset).toBe(0n)
    expect([await answer, state.logEndOffset]).toEqual([error, end])
  },
)

test("a flush that fails because a move has replaced the log isn't an error", async () => {
  const { replicas, logs } = await createBroker()
  const hosted = replicas.get('t', 0)!
  const flushed = hosted.waitForFlush(Promise.reject(new Error('closed')))
  hosted.replaceLog(logs.create('moved', 0, topicId, defaults))
  await expect(flushed).resolves.toBeUndefined()
})

test('a broker logs each reason for rejecting a codec once, and no other rejection', async () => {
  const { replicas, logger } = await createBroker()
  const zstd = batch({ records: ['k=v'], compression: 'zstd' })
  const corrupt = batch({ records: ['k=v'] }).fill(0, 17, 21)
  const request = { acks: 1, origin: 'client', apiVersion: 6 } as const
  const outcomes = [zstd, zstd, corrupt].map((records) =>
    replicas.append({ topic: 't', partition: 0 }, records, request),
  )
  const unsupported = { error: 'UNSUPPORTED_COMPRESSION_TYPE' }
  expect(outcomes).toMatchObject([unsupported, unsupported, { error: 'CORRUPT_MESSAGE' }])
  expect(logger.lines).toEqual([expect.stringContaining('ZStandard')])
})

test.each([
  ['is truncated with it', () => {}, [1n, false]],
  ['fails alone if its disk fails', (broker: Broker) => refuseWrites(broker, '/other'), [2n, true]],
])('when a moving replica is truncated, its copy %s', async (_, happen, expected) => {
  const broker = await createBroker()
  const hosted = broker.replicas.get('t', 0)!
  const future = broker.logs.futures.begin(hosted.log, '/other')
  for (const log of [hosted.log, future, hosted.log, future]) append(log, 'k=v', { leaderEpoch: 5 })
  hosted.move = { future, phase: 'copying' }
  happen(broker)
  hosted.truncateTo(1n)
  expect([hosted.log.logEndOffset, hosted.log.offline]).toEqual([1n, false])
  expect([future.logEndOffset, future.offline]).toEqual(expected)
})

test('a broker sets aside the future log of a partition that it has no replica of', async () => {
  const { replicas, logs } = await createBroker()
  logs.futures.prefer('stray', 0, '/data')
  for (const log of [logs.get('t', 0)!, logs.create('stray', 0, topicId, defaults)]) {
    logs.futures.begin(log, '/other')
  }
  replicas.putStraysAside()
  expect([...logs.futures.all()].map(({ name }) => name)).toEqual(['t-0'])
})

/** Creates a topic whose partitions 0 and 2 have a replica on broker 1. */
function createTopic({ cluster, replicas }: Broker): void {
  cluster.create('u', { replicas: [[1], [2], [1]] })
  replicas.topicChanged('u', [0, 1, 2])
}

const listNames = ({ replicas }: Broker) => [...replicas.all()].map(({ log }) => log.name)

test("a broker configures and deletes the partitions that it has, although they aren't adjacent", async () => {
  const broker = await createBroker()
  const { replicas, logs } = broker
  createTopic(broker)
  expect(listNames(broker)).toEqual(['t-0', 'u-0', 'u-2'])
  logs.get('u', 2)!.config = { ...defaults, flushMessages: 1 }
  replicas.configChanged('u')
  expect(logs.get('u', 2)!.config.flushMessages).toBe(defaults.flushMessages)
  replicas.topicDeleted('u')
  expect([...logs.all()].map(({ name }) => name)).toEqual(['t-0'])
})

/** Returns a function that frees the disk again. */
function leaveNoRoom({ disk, logs }: Broker): () => void {
  let usableBytes = 0n
  disk.space = () => ({ totalBytes: 1n << 30n, usableBytes })
  // Makes the broker measure its disks again.
  logs.freeSpace()
  return () => {
    usableBytes = 1n << 30n
  }
}

function refuseNewFiles({ disk }: Broker, error = 'ENOSPC'): () => void {
  disk.faults = {
    refuse: ({ path, kind }) => (path.includes('/u-') && kind === 'write' ? error : null),
  }
  return () => {
    disk.faults = {}
  }
}

test.each([
  ['has no room', leaveNoRoom, 1],
  ['refuses the files', refuseNewFiles, 3],
])('new replicas wait while the disk %s', async (_, fill, warnings) => {
  const broker = await createBroker()
  const free = fill(broker)
  createTopic(broker)
  broker.clock.advance(2000)
  expect(listNames(broker)).toEqual(['t-0'])
  expect(broker.logger.lines).toEqual(
    Array(warnings).fill(expect.stringContaining('the disk is full')),
  )
  free()
  broker.clock.advance(1000)
  expect(listNames(broker)).toEqual(['t-0', 'u-0', 'u-2'])
})

test("a replica that waits for room isn't created after its topic is deleted", async () => {
  const broker = await createBroker()
  const free = refuseNewFiles(broker)
  createTopic(broker)
  broker.cluster.image.topicsByName.delete('u')
  free()
  broker.clock.advance(1000)
  expect(listNames(broker)).toEqual(['t-0'])
})

const restoring = { rollback: { beforeNewEpoch() {}, fill() {}, isRestoring: () => true } }

test("a replica that a rollback restores doesn't wait for room, because it would come back empty", async () => {
  const broker = await createBroker(restoring)
  leaveNoRoom(broker)
  createTopic(broker)
  expect(listNames(broker)).toEqual(['t-0', 'u-0', 'u-2'])
})

test.each([
  ['a full disk during a rollback', restoring, 'ENOSPC'],
  ['a failing disk', {}, 'EIO'],
])("a replica that can't be created because of %s is an error", async (_, options, error) => {
  const broker = await createBroker(options)
  refuseNewFiles(broker, error)
  expect(() => createTopic(broker)).toThrow()
})

test("a replica in a failed log directory isn't replaced by an empty one", async () => {
  const broker = await createBroker()
  const { cluster, logs, replicas } = broker
  const log = logs.get('t', 0)!
  const directories = [logs.directoryIdOf(log)!]
  failDirectory(broker, log)
  cluster.create('u', { replicas: [[1]] })
  cluster.image.topicsByName.get('u')!.partitions[0] = { ...cluster.partition('u'), directories }
  replicas.topicChanged('u', [0])
  expect([replicas.get('u', 0), logs.get('u', 0)]).toEqual([undefined, undefined])
})

function createRecovery() {
  const recovery = {
    journals: {} as never,
    noteAssignment() {},
    prepare() {},
    findRollbackEnd: (): bigint | undefined => undefined,
  }
  return { recovery }
}

test('a replica that missed a rollback drops those records and their high watermark', async () => {
  const options = createRecovery()
  const { replicas, produce, fetch, assign } = await createBroker(options)
  produce(1)
  produce(1)
  fetch(2n)
  options.recovery.findRollbackEnd = () => 1n
  assign({ leader: 2, leaderEpoch: 6 })
  const { log, state } = replicas.get('t', 0)!
  expect([log.logEndOffset, state.highWatermark]).toEqual([1n, 1n])
})

test('a disk that fails during a repair only takes its directory offline, but a bug is thrown', async () => {
  const options = createRecovery()
  const broker = await createBroker(options)
  const { log } = broker.replicas.get('t', 0)!
  broker.produce(1)
  options.recovery.findRollbackEnd = () => expect.unreachable('a bug')
  expect(() => broker.assign({})).toThrow('a bug')
  options.recovery.findRollbackEnd = () => 0n
  refuseWrites(broker, log.directory)
  broker.assign({ leader: 2, leaderEpoch: 6 })
  expect(log.offline).toBe(true)
})

test.each([
  ['a leader', {}, [5]],
  ['a follower', { leader: 2, leaderEpoch: 6 }, [5, null]],
  ['a replica without a leader', { leader: -1, leaderEpoch: 6 }, [5, null]],
])(
  'coordinators hear once that %s whose topic is deleted no longer leads',
  async (_, change, expected) => {
    const { replicas, assign, leadership } = await createBroker()
    assign(change)
    expect(leadership).toEqual(expected)
    replicas.topicDeleted('t')
    expect(leadership).toEqual([5, null])
  },
)
