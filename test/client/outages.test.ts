/** A command's client tells slow brokers from dead ones. Time is simulated. */
import { expect, onTestFinished, test } from 'vitest'
import { runReport } from '../../src/cli/connect/report.ts'
import { requestAtCoordinators } from '../../src/client/admin/at-coordinators.ts'
import { listGroups } from '../../src/client/admin/list-groups.ts'
import { listOffsets } from '../../src/client/admin/offsets.ts'
import { listTopics } from '../../src/client/admin/topics.ts'
import { listTransactions } from '../../src/client/admin/transactions.ts'
import { Cluster } from '../../src/client/cluster.ts'
import { Consumer } from '../../src/client/consumer.ts'
import { Producer } from '../../src/client/producer.ts'
import { resultOf } from '../../src/client/result.ts'
import type { ClientSettings } from '../../src/client/settings.ts'
import { toGap } from '../../src/client/unavailable.ts'
import { pause } from '../../src/host/clock.ts'
import { checkQuorum, findOutageDuring } from '../../src/inspect/check-quorum.ts'
import { explainLostMajority } from '../../src/inspect/judgment.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import { describeGroups } from '../../src/protocol/apis/describe-groups.ts'
import { describeQuorum } from '../../src/protocol/apis/describe-quorum.ts'
import { findCoordinator } from '../../src/protocol/apis/find-coordinator.ts'
import { initProducerId } from '../../src/protocol/apis/init-producer-id.ts'
import { listGroups as listGroupsApi } from '../../src/protocol/apis/list-groups.ts'
import { listOffsets as listOffsetsApi } from '../../src/protocol/apis/list-offsets.ts'
import { listTransactions as listTransactionsApi } from '../../src/protocol/apis/list-transactions.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { produce } from '../../src/protocol/apis/produce.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { records } from '../../src/protocol/batch/reader.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import { offsetsTopic } from '../../src/protocol/names.ts'
import type { AnyApi } from '../../src/protocol/schema.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

const all = [0, 1, 2].map((partition) => ({ topic: 't', partition, spec: 'latest' as const }))

/** Partition n of `t` is on broker n + 1, and has one record and no other replica. */
async function begin(settings: Partial<ClientSettings> = {}) {
  const scripted = await ScriptedCluster.start(3)
  scripted.isReplicated = false
  for (const { batches } of scripted.addTopic('t', [1, 2, 3])) {
    batches.push(encodeBatch({ baseTimestamp: 1n }, [{ key: null, value: Buffer.from('a') }]))
  }
  const warnings: string[] = []
  const warn = (text: string) => void warnings.push(text)
  const cluster = new Cluster({ ...scripted.options(), caller: 'command', warn, ...settings })
  onTestFinished(() => cluster.close())
  const { clock } = scripted
  const readEnds = async () => {
    const results = await play(clock, listOffsets(cluster, all))
    return [...results.values()].map((end) => (end.ok ? end.value.offset : toGap(end.error)))
  }
  /** Returns the function that undoes it. */
  const delay = (id: number, apis: readonly AnyApi[], delayMs: number) => {
    const broker = scripted.brokers.get(id)!
    const scripts = apis.map((api) => [api, broker.scriptOf(api)!] as const)
    for (const [api, script] of scripts) {
      broker.on(api, async (...given) => {
        await pause(clock, delayMs)
        return script(...given) as never
      })
    }
    return () => {
      for (const [api, script] of scripts) broker.on(api, script as never)
    }
  }
  const count = (name: string) =>
    [...scripted.brokers.values()].flatMap(({ requests }) => requests).filter((api) => api === name)
      .length
  return { scripted, cluster, clock, warnings, readEnds, delay, count }
}

type World = Awaited<ReturnType<typeof begin>>
const never = 1e9
const silence = ({ delay }: World) => delay(2, [apiVersions], never)
const stall = ({ delay }: World) => delay(2, [metadata, listOffsetsApi], never)
const dropPackets = ({ scripted }: World) => scripted.net.silent.add('b2:9092')
const kill = ({ scripted }: World) => scripted.net.unreachable.add('b2:9092')
const takeOffline = ({ scripted }: World) => scripted.move('t', 1, -1)
const replicated = (harm: (world: World) => unknown) => (world: World) => {
  world.scripted.isReplicated = true
  harm(world)
}
/** Kafka fences broker 2 after its session timeout, and broker 3 takes over. */
const failOver = ({ scripted, clock }: World, afterMs = 9000) =>
  clock.schedule(afterMs, () => {
    scripted.fenced.add(2)
    for (const topic of scripted.topics.keys()) scripted.move(topic, 1, 3)
  })
const silent = {
  reason: 'unreachable',
  brokers: [2],
  message: "broker 2 (b2:9092) doesn't respond",
}

test.each([
  ['a silent leader', silence, silent, 5000],
  ['a stalled leader', stall, silent, 5000],
  ['a leader behind a firewall', dropPackets, silent, 5000],
  ['no leader', takeOffline, { reason: 'leaderless' }, 5500],
  ['a dead leader', kill, { reason: 'unreachable', brokers: [2] }, 7000],
  ['a dead leader that no replica replaces', replicated(kill), { brokers: [2] }, 24_000],
  ['a silent leader that no replica replaces', replicated(silence), silent, 22_000],
])('a partition with %s is missing, and the others are not', async (_, harm, gap, limitMs) => {
  const world = await begin()
  harm(world)
  expect(await world.readEnds()).toMatchObject([1n, gap, 1n])
  const firstMs = world.clock.monotonic()
  expect(firstMs).toBeGreaterThan(3000)
  expect(firstMs).toBeLessThan(limitMs)
  // The next call doesn't wait all over again.
  expect(await world.readEnds()).toMatchObject([1n, gap, 1n])
  expect(world.clock.monotonic() - firstMs).toBeLessThan(1500)
})

test('a slow request is awaited if its broker answers a probe', async () => {
  const { delay, readEnds, warnings } = await begin()
  delay(2, [listOffsetsApi], 20_000)
  expect([await readEnds(), warnings]).toEqual([[1n, 1n, 1n], []])
})

test('a client succeeds if every response of every broker takes six seconds', async () => {
  const { delay, readEnds } = await begin()
  for (const id of [1, 2, 3]) delay(id, [apiVersions, metadata, listOffsetsApi], 6000)
  expect(await readEnds()).toEqual([1n, 1n, 1n])
})

test.each([
  ['dead', kill, 0],
  ['silent', silence, 0],
  ['stalled, with a long timeout,', stall, 60_000],
])('a client follows a %s leader to its successor', async (_, harm, userTimeoutMs) => {
  const world = await begin({ userTimeoutMs })
  replicated(harm)(world)
  failOver(world, 12_000)
  expect(await world.readEnds()).toEqual([1n, 1n, 1n])
  expect(world.clock.monotonic()).toBeLessThan(15_000)
})

/** Group `gn` belongs to partition n of the offsets topic, which broker n + 1 leads at first. */
function addGroups({ scripted }: World, leaders: number[]) {
  const partitions = leaders.length > 0 ? scripted.addTopic(offsetsTopic, leaders) : []
  for (const [id, broker] of scripted.brokers) {
    broker.on(describeGroups, () => ({ groups: [] }))
    broker.on(listGroupsApi, () => ({
      errorCode: 0,
      groups: partitions.flatMap(({ leader }, n) =>
        leader === id ? [{ groupId: `g${n}`, protocolType: 'consumer' }] : [],
      ),
    }))
  }
}

test.each([
  ['is dead until a failover', replicated(kill), [1, 2, 3], ['g0', 'g1', 'g2'], 0, 11_000],
  ['is silent until a failover', replicated(silence), [1, 2, 3], ['g0', 'g1', 'g2'], 0, 11_000],
  ['is silent and has no successor', silence, [1, 2, 3], ['g0', 'g2'], 1, 5000],
  ['is dead and coordinates nothing', kill, [1, 3], ['g0', 'g1'], 0, 1000],
  ['is dead before any group exists', kill, [], [], 0, 1000],
])('groups are listed while a broker %s', async (_, harm, leaders, names, errorCount, limitMs) => {
  const world = await begin()
  addGroups(world, leaders)
  harm(world)
  failOver(world)
  const { groups, errors } = await play(world.clock, listGroups(world.cluster))
  expect(groups.map(({ groupId }) => groupId).sort()).toEqual(names)
  expect(errors).toHaveLength(errorCount)
  expect(world.clock.monotonic()).toBeLessThan(limitMs)
})

const readNames = async ({ clock, cluster }: World) => {
  const { groups, errors } = await play(clock, listGroups(cluster))
  return [groups.map(({ groupId }) => groupId).sort(), errors]
}

test('a broker that coordinates nothing is left out, however long it has been dead', async () => {
  const world = await begin()
  addGroups(world, [1, 3])
  kill(world)
  await readNames(world)
  await pass(world.clock, 5000)
  expect(await readNames(world)).toEqual([['g0', 'g1'], []])
})

test('a group is listed if it moves to a broker that has already answered', async () => {
  const world = await begin()
  addGroups(world, [1, 2, 3])
  world.delay(2, [apiVersions], 500)
  world.clock.schedule(200, () => world.scripted.move(offsetsTopic, 1, 1))
  expect(await readNames(world)).toEqual([['g0', 'g1', 'g2'], []])
})

test('a client that may not describe the offsets topic lists the groups after a failover', async () => {
  const world = await begin()
  addGroups(world, [1, 2, 3])
  for (const broker of world.scripted.brokers.values()) {
    broker.edit(metadata, ({ topics }) => {
      const errorCode = code('TOPIC_AUTHORIZATION_FAILED')
      for (const topic of topics) Object.assign(topic, { errorCode, partitions: [] })
    })
  }
  replicated(kill)(world)
  failOver(world)
  expect(await readNames(world)).toEqual([['g0', 'g1', 'g2'], []])
})

test('a list of groups fails if the coordinators never stop moving', async () => {
  const world = await begin()
  addGroups(world, [1, 2, 3])
  const { scripted } = world
  scripted.brokers.get(1)!.edit(listGroupsApi, (_, { count }) => {
    scripted.move(offsetsTopic, 1, 3 - (count % 2))
  })
  await expect(readNames(world)).rejects.toThrow('the leaders of __consumer_offsets keep changing')
})

test('a list of transactions names the partitions that have no coordinator', async () => {
  const { scripted, cluster, clock } = await begin()
  scripted.addTopic('__transaction_state', [1, -1, 3])
  scripted.fenced.add(2)
  for (const [id, broker] of scripted.brokers) {
    const listing = { transactionalId: `t${id}`, producerId: 1n, transactionState: 'Ongoing' }
    broker.on(listTransactionsApi, () => ({
      errorCode: 0,
      unknownStateFilters: [],
      transactionStates: [listing],
    }))
  }
  const message = '1 of the 3 partitions of __transaction_state are offline on broker 2'
  const errors: string[] = []
  const onError = (_: unknown, error: Error) => void errors.push(error.message)
  const listed = await play(clock, listTransactions(cluster, { onError }))
  expect([listed.map(({ coordinator }) => coordinator), errors]).toEqual([[1, 3], [message]])
  await expect(play(clock, listTransactions(cluster))).rejects.toThrow(message)
})

test('probes become rarer while a slow broker answers them', async () => {
  const { delay, readEnds, count } = await begin()
  delay(2, [listOffsetsApi], 25_000)
  await readEnds()
  expect(count('ApiVersions')).toBeLessThanOrEqual(3 + 4)
})

test("a consumer doesn't probe during the wait that its fetch asks for", async () => {
  const { cluster, clock, count } = await begin()
  const consumer = new Consumer(cluster, { fetchMaxWaitMs: 5000 })
  consumer.assign(all)
  await play(clock, consumer.poll(500))
  const opened = count('ApiVersions')
  await play(clock, consumer.poll(12_000))
  expect(count('ApiVersions')).toBe(opened)
})

test('a producer stores everything on one connection while a quota keeps the broker from reading it', async () => {
  const { scripted, cluster, clock, count } = await begin()
  const [partition] = scripted.addTopic('u', [1])
  const broker = scripted.brokers.get(1)!
  const append = broker.scriptOf(produce)!
  let mutedUntil = 0
  broker.on(produce, async (...given) => {
    await pause(clock, Math.max(0, mutedUntil - clock.monotonic()))
    mutedUntil = clock.monotonic() + 3000
    return { ...(append(...given) as object), throttleTimeMs: 3000 } as never
  })
  const producer = new Producer(cluster, { batchSize: 200, requestTimeoutMs: 1500, retries: 1 })
  const topic = await play(clock, producer.topic('u'))
  for (let i = 0; i < 7; i++) topic.append(1, null, Buffer.alloc(100))
  await play(clock, producer.close())
  expect([partition!.values.length, count('ApiVersions')]).toEqual([7, 1])
})

test.each([
  ['waits', 5000, 0, 'answered'],
  ['answers early', 100, 3000, 'REQUEST_TIMED_OUT'],
])(
  'the request behind a waiting one only gets more time while the wait lasts (the broker %s)',
  async (_, usedMs, slowMs, outcome) => {
    const { cluster, clock, delay } = await begin({ requestTimeoutMs: 1500 })
    const connection = await play(clock, cluster.any())
    delay(1, [listOffsetsApi], usedMs)
    delay(1, [metadata], slowMs)
    const request = { replicaId: -1, topics: [] }
    void connection.call(listOffsetsApi, request, { timeoutMs: 6500, waitMs: 5000 })
    const behind = connection.call(metadata, { topics: [] }).then(
      () => 'answered',
      ({ error }) => error,
    )
    expect(await play(clock, behind)).toBe(outcome)
  },
)

test("a client names a silent broker early, but waits as long as the user's timeout", async () => {
  const world = await begin({ userTimeoutMs: 20_000 })
  world.delay(2, [apiVersions], 15_000)
  expect([await world.readEnds(), world.warnings]).toEqual([[1n, 1n, 1n], [silent.message]])
})

test('a broker is used again once it responds', async () => {
  const world = await begin()
  const undo = world.delay(2, [apiVersions], never)
  expect(await world.readEnds()).toMatchObject([1n, silent, 1n])
  undo()
  await pass(world.clock, 6000)
  expect(await world.readEnds()).toEqual([1n, 1n, 1n])
})

test('a suspended client accuses no broker', async () => {
  const { cluster, clock, delay, warnings } = await begin()
  delay(2, [listOffsetsApi, metadata], 400)
  const results = listOffsets(cluster, all)
  await pass(clock, 200)
  // Timers run before the responses that have arrived meanwhile.
  const { monotonic } = clock
  clock.monotonic = () => monotonic.call(clock) + 20_000
  expect([...(await play(clock, results)).values()].map(({ ok }) => ok)).toEqual([true, true, true])
  expect(warnings).toEqual([])
})

test.each([
  ['silent', [apiVersions], 'kafka-script' as const, 1000],
  ['stalled', [metadata], 'command' as const, 5000],
])('a %s first bootstrap address costs little', async (_, apis, caller, limitMs) => {
  const { cluster, clock, delay } = await begin({ caller })
  delay(1, apis, never)
  expect(await play(clock, listTopics(cluster))).toMatchObject([{ name: 't' }])
  expect(clock.monotonic()).toBeLessThan(limitMs)
})

test('the first contact may take longer than its timeout while it makes progress', async () => {
  const { cluster, clock, delay } = await begin({
    firstContactTimeoutMs: 5000,
    async authenticate(connection) {
      for (let step = 0; step < 3; step++) await connection.call(metadata, { topics: [] })
      return 0
    },
  })
  for (const id of [1, 2, 3]) delay(id, [apiVersions, metadata], 1900)
  expect(await play(clock, listTopics(cluster))).toMatchObject([{ name: 't' }])
})

test('leaders are looked up once, and again after an error', async () => {
  const { cluster, scripted, readEnds, count } = await begin()
  await Promise.all([readEnds(), listOffsets(cluster, all)])
  await readEnds()
  expect(count('Metadata')).toBe(1)
  scripted.move('t', 0, 3)
  expect([await readEnds(), count('Metadata')]).toEqual([[1n, 1n, 1n], 2])
})

test('connections that a NAT has forgotten are replaced within seconds', async () => {
  const { scripted, clock, readEnds, warnings } = await begin()
  const { net } = scripted
  const connect = net.connect.bind(net)
  const sockets: Awaited<ReturnType<typeof connect>>[] = []
  net.connect = async (...given) => sockets[sockets.push(await connect(...given)) - 1]!
  await readEnds()
  await pass(clock, 20_000)
  for (const socket of sockets) socket.write = () => true
  const before = clock.monotonic()
  expect([await readEnds(), warnings]).toEqual([[1n, 1n, 1n], []])
  expect(clock.monotonic() - before).toBeLessThan(3000)
})

test.each([
  ['silent', silence, 'command' as const, [silent.message]],
  [
    'offline',
    takeOffline,
    'command' as const,
    [expect.stringContaining('partition 1 of t has no leader')],
  ],
  ['silent, in a script for Kafka', silence, 'kafka-script' as const, []],
])('a consumer reads the other partitions at once if one is %s', async (_, harm, caller, said) => {
  const world = await begin({ caller })
  harm(world)
  const consumer = new Consumer(world.cluster, { autoOffsetReset: 'earliest' })
  consumer.assign(all)
  const read = async (timeoutMs: number) => {
    const run = await play(world.clock, consumer.poll(timeoutMs))
    while (run?.next());
    return run?.partition
  }
  expect([await read(500), await read(500)].sort()).toEqual([0, 2])
  expect([await read(6000), world.warnings]).toEqual([undefined, said])
  world.scripted.move('t', 1, 3)
  expect(await read(40_000)).toBe(1)
})

test.each(['none', 'gzip'] as const)(
  'on a long link, a producer joins its backlog and keeps order and times (%s)',
  async (compression) => {
    const { scripted, cluster, clock, delay, count } = await begin()
    delay(1, [apiVersions, metadata, initProducerId, produce], 100)
    const [partition] = scripted.addTopic('u', [1])
    scripted.refusedValues.add('2900'.padEnd(90))
    const sizes = { batchSize: 1000, batchSizeMax: 16_000, longLinkScale: 3 }
    const lost: number[] = []
    const producer = new Producer(cluster, {
      ...{ ...sizes, compression },
      onFailure: (failure) => lost.push(...[...failure.records()].map(({ number }) => number)),
    })
    const topic = await play(clock, producer.topic('u'))
    const numbers = Array.from({ length: 3000 }, (_, n) => n)
    for (const n of numbers) topic.append(n * 1000, null, Buffer.from(String(n).padEnd(90)))
    await play(clock, producer.close())
    const times = partition!.batches.flatMap((batch) =>
      [...records(batch)].map(({ timestamp }) => Number(timestamp) / 1000),
    )
    const kept = numbers.filter((n) => !lost.includes(n))
    expect([partition!.values.map(Number), times]).toEqual([kept, kept])
    expect(lost).toContain(2900)
    expect(lost.length).toBeLessThan(12)
    // Unjoined, there would be 330.
    expect(count('Produce')).toBeLessThan(130)
  },
)

test("a producer's batches grow on a long link, but not on a narrow one", async () => {
  const findLargest = async (apis: readonly AnyApi[]) => {
    const { scripted, cluster, clock, delay } = await begin()
    delay(1, apis, 300)
    const [partition] = scripted.addTopic('u', [1])
    const producer = new Producer(cluster, {
      batchSize: 1000,
      batchSizeMax: 16_000,
      bufferMemory: 64_000,
    })
    const topic = await play(clock, producer.topic('u'))
    for (let i = 0; i < 800; i++) {
      if (!topic.append(1, null, Buffer.alloc(100))) await play(clock, producer.room())
    }
    await play(clock, producer.close())
    return Math.max(...partition!.batches.map(({ length }) => length))
  }
  expect(await findLargest([apiVersions, metadata, initProducerId, produce])).toBeGreaterThan(3000)
  expect(await findLargest([produce])).toBeLessThan(1200)
})

test("a partition's timeout keeps the last error as its cause if it interrupts a retry", async () => {
  const { scripted, cluster, clock, delay } = await begin({ defaultApiTimeoutMs: 1000 })
  scripted.brokers.get(1)!.on(listOffsetsApi, () => {
    delay(1, [listOffsetsApi], never)
    const partitions = [{ partitionIndex: 0, errorCode: code('NOT_LEADER_OR_FOLLOWER') }]
    return { topics: [{ name: 't', partitions }] }
  })
  const [result] = (await play(clock, listOffsets(cluster, all))).values()
  expect(result).toMatchObject({ error: { cause: { error: 'NOT_LEADER_OR_FOLLOWER' } } })
})

test.each<[string, Partial<ClientSettings>, boolean, number, string[]]>([
  ['a report gives up on', {}, true, 20_000, ["broker 2 hasn't been able to load its groups"]],
  ['a report waits briefly for', {}, true, 10_000, []],
  ['a gate waits for', {}, false, 40_000, []],
  ['a report with a timeout waits for', { userTimeoutMs: 60_000 }, true, 40_000, []],
  ['a script for Kafka waits for', { caller: 'kafka-script' }, true, 40_000, []],
])('%s a coordinator that is loading', async (_, settings, isReport, loadMs, expected) => {
  const { scripted, cluster, clock } = await begin(settings)
  const loadedAt = clock.monotonic() + loadMs
  for (const [id, broker] of scripted.brokers) {
    broker.on(listGroupsApi, () => ({
      errorCode:
        id === 2 && clock.monotonic() < loadedAt ? code('COORDINATOR_LOAD_IN_PROGRESS') : 0,
      groups: [{ groupId: `g${id}`, protocolType: '' }],
    }))
  }
  if (isReport) await cluster.outages.beginReport()
  const { groups, errors } = await play(clock, listGroups(cluster))
  expect(errors.map(({ message }) => message)).toEqual(expected)
  expect(groups).toHaveLength(3 - expected.length)
})

test('a client asks another broker when a coordinator that is cut off keeps naming itself', async () => {
  const { scripted, cluster, clock } = await begin({ bootstrap: [{ host: 'b1', port: 9092 }] })
  for (const [id, broker] of scripted.brokers) {
    const nodeId = id === 1 ? 1 : 3
    broker.on(findCoordinator, () => ({
      coordinators: [
        { key: 'g', nodeId, host: `b${nodeId}`, port: 9092, errorCode: 0, errorMessage: null },
      ],
    }))
  }
  const asking = requestAtCoordinators(
    cluster,
    { callName: 'describe' },
    ['g'],
    async ({ coordinator: { id } }) =>
      new Map([['g', resultOf(id === 1 ? code('COORDINATOR_NOT_AVAILABLE') : 0, null, () => id)]]),
  )
  expect((await play(clock, asking)).get('g')).toEqual({ ok: true, value: 3 })
})

type QuorumReply = (brokerId: number, elapsedMs: number) => ErrorName | 'held'

function scriptQuorum(scripted: ScriptedCluster, reply: QuorumReply): void {
  const { clock } = scripted
  const begunAt = clock.monotonic()
  const partition = {
    partitionIndex: 0,
    errorCode: 0,
    errorMessage: null,
    leaderId: 2,
    leaderEpoch: 1,
    highWatermark: 1n,
    currentVoters: [],
    observers: [],
  }
  for (const [id, broker] of scripted.brokers) {
    broker.on(describeQuorum, async () => {
      const error = reply(id, clock.monotonic() - begunAt)
      if (error === 'held') await pause(clock, never)
      const topics = [{ topicName: '__cluster_metadata', partitions: [partition] }]
      return {
        errorCode: error === 'held' ? 0 : code(error),
        errorMessage: null,
        topics,
        nodes: [],
      }
    })
  }
}

test.each<[string, QuorumReply, unknown, boolean]>([
  ['has a leader', () => 'NONE', 2, false],
  ['is electing one', (_, ms) => (ms < 2000 ? 'NOT_LEADER_OR_FOLLOWER' : 'NONE'), 2, false],
  ['is cut off from one broker', (id) => (id === 1 ? 'held' : 'NONE'), 2, false],
  ['may not be asked', () => 'CLUSTER_AUTHORIZATION_FAILED', { reason: 'denied' }, false],
  ['never answers', () => 'held', { reason: 'late' }, true],
])('a check of a quorum that %s', async (_, reply, controllerId, isOutage) => {
  const { scripted, cluster, clock } = await begin({ bootstrap: [{ host: 'b1', port: 9092 }] })
  scriptQuorum(scripted, reply)
  const judgment = await play(clock, checkQuorum(cluster, { mustAsk: true }))
  expect(judgment.controllerId).toEqual(controllerId)
  expect(judgment.outage !== null).toBe(isOutage)
})

test.each([
  ['a report gives up on two frozen brokers of three', true, [2, 3], silent],
  ['a report waits for the successor of one frozen broker', true, [2], 1n],
  ['a gate waits for the successor of two frozen brokers', false, [2, 3], 1n],
])('while the quorum is silent, %s', async (_, isReport, frozen, expected) => {
  const { scripted, cluster, clock, delay, readEnds } = await begin()
  scripted.isReplicated = true
  scriptQuorum(scripted, () => 'held')
  for (const id of frozen) delay(id, [apiVersions], never)
  clock.schedule(15_000, () => {
    for (const id of frozen) {
      scripted.fenced.add(id)
      scripted.move('t', id - 1, 1)
    }
  })
  if (isReport) await cluster.outages.beginReport()
  const { outage } = await play(clock, checkQuorum(cluster, { mustAsk: true }))
  expect(outage).not.toBeNull()
  expect((await readEnds())[1]).toEqual(expected)
})

test.each([
  ['warns of it', false, {}, 1],
  ['leaves it to its verdict', true, {}, 0],
  ['warns before its verdict if a timeout keeps it waiting', true, { userTimeoutMs: 60_000 }, 1],
])('a slow report without a majority %s', async (_, hasVerdict, settings, warningCount) => {
  const findLostMajority = async () => explainLostMajority([{ id: 2, state: 'paused' }], {})
  const { cluster, clock, warnings, delay } = await begin({ ...settings, findLostMajority })
  for (const id of [1, 2, 3]) delay(id, [metadata], 1200)
  await cluster.outages.beginReport({ hasVerdict })
  await play(clock, listTopics(cluster))
  expect(warnings).toHaveLength(warningCount)
})

test('a waiting report names a silent quorum once it knows a broker to ask', async () => {
  const { scripted, cluster, clock, warnings, delay } = await begin()
  scriptQuorum(scripted, () => 'held')
  delay(2, [apiVersions], never)
  cluster.cache.updateBrokers([{ nodeId: 2, host: 'b2', port: 9092, rack: null }])
  const report = runReport(cluster, async () => {
    await Promise.allSettled([cluster.broker(2), pause(clock, 7000)])
    await cluster.metadata([])
    await pause(clock, 5000)
    return warnings.join()
  })
  expect(await play(clock, report)).toContain("the metadata quorum doesn't answer")
})

test.each<[string, QuorumReply, boolean, number]>([
  ['notices a leader that resigns', (_, ms) => (ms < 3000 ? 'NONE' : 'held'), true, 2],
  ['raises no alarm if the leader stays', () => 'NONE', false, 2],
  ['is only denied once', () => 'CLUSTER_AUTHORIZATION_FAILED', false, 1],
])('a diagnosis that waits for frozen brokers %s', async (_, reply, isOutage, requestCount) => {
  const { scripted, cluster, clock, delay, count } = await begin()
  scripted.isReplicated = true
  scriptQuorum(scripted, reply)
  for (const id of [2, 3]) delay(id, [apiVersions], never)
  const reading = listOffsets(cluster, all)
  const finding = findOutageDuring(cluster, reading, { mustAsk: true })
  const [outage] = await play(clock, Promise.all([finding, reading]))
  expect(outage !== null).toBe(isOutage)
  expect(count('DescribeQuorum')).toBe(requestCount)
})
