/** How long a broker with `jackdaw.early.fetch` lets an empty fetch wait, in simulated time. */
import { expect, test, vi } from 'vitest'
import type { Fault } from '../../../src/broker/faults/faults.ts'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { alterClientQuotas } from '../../../src/protocol/apis/alter-client-quotas.ts'
import { consumerGroupHeartbeat } from '../../../src/protocol/apis/consumer-group-heartbeat.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { findCoordinator } from '../../../src/protocol/apis/find-coordinator.ts'
import { leaveGroup } from '../../../src/protocol/apis/leave-group.ts'
import { produce } from '../../../src/protocol/apis/produce.ts'
import { shareFetch } from '../../../src/protocol/apis/share-fetch.ts'
import { shareGroupHeartbeat } from '../../../src/protocol/apis/share-group-heartbeat.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { Connection } from '../../../src/wire/connection.ts'
import { type FetchFields, fetchOnce, joinAlone } from '../../support/raw-member.ts'
import { RawShareSession } from '../../support/share-session.ts'
import { ask } from './asking.ts'
import { clientPort, hostOf } from './broker.ts'
import { withTraceOnFailure } from './three.ts'
import { ClusterWorld } from './world.ts'

const topic = 'events'
const first = { topic, partitions: [0] }
const requestedMs = 5000
const limitMs = 200_000

/** The simulated network takes a few milliseconds, and a broker's clock is up to 5% off. */
const about = (ms: number) =>
  expect.toSatisfy((actual: number) => Math.abs(actual - ms) <= 10 + ms * 0.06, `about ${ms} ms`)

async function startScene(properties: Record<string, string> = { 'jackdaw.early.fetch': 'true' }) {
  const world = withTraceOnFailure(
    new ClusterWorld({
      ...{ seed: 1, voters: 1, others: 0, troubleMs: 0 },
      properties: {
        'offsets.topic.replication.factor': '1',
        'share.coordinator.state.topic.replication.factor': '1',
        'share.coordinator.state.topic.min.isr': '1',
        'share.coordinator.state.topic.num.partitions': '1',
        'jackdaw.end.sessions': 'true',
        ...properties,
      },
    }),
  )
  const broker = world.brokers[0]!
  broker.start()
  await world.until(limitMs, 'the broker is ready', () => broker.isReady)
  const { machine, admin } = world.client

  async function settle<T>(work: Promise<T>): Promise<T> {
    let isOver = false
    const end = () => {
      isOver = true
    }
    work.then(end, end)
    await world.until(limitMs, 'the response arrives', () => isOver)
    return work
  }
  const connect = (clientId = 'app') =>
    settle(
      Connection.open({
        ...{ net: world.net.of(machine), clock: machine, clientId },
        address: { host: hostOf(broker.id), port: clientPort },
        ...{ connectTimeoutMs: limitMs, requestTimeoutMs: limitMs },
      }),
    )
  function time(work: Promise<unknown>): Promise<number> {
    const startedAt = world.time.now
    return work.then(() => world.time.now - startedAt)
  }

  await settle(createTopics(admin, [{ name: topic, partitions: 2, replicationFactor: 1 }]))
  await ask(world, broker.id, findCoordinator, { coordinatorKeys: ['g'] })
  await world.run(1000)
  const coordinator = await connect()
  const node = broker.node!
  const records = encodeBatch({}, [{ key: null, value: Buffer.from('a') }])
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
  const record = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData }
  return {
    ...{ world, node, coordinator, settle, connect, time },
    join: (groupId = 'g') => settle(joinAlone(coordinator, groupId, first)),
    write: () => ask(world, broker.id, produce, record, { version: 9 }),
    /** How long a fetch of the first partition takes. */
    measure: (connection: Connection, fields?: FetchFields) =>
      settle(time(fetchOnce(connection, first, fields))),
  }
}

type Scene = Awaited<ReturnType<typeof startScene>>

function addFault({ node }: Scene, fields: Partial<Fault>): void {
  const fault: Fault = {
    ...{ id: 'f', action: 'respond', apiKey: fetch.key, errorCode: 0, delayMs: 1 },
    ...{ topic: null, clientId: null, followers: false, times: 100, durationMs: 0, ...fields },
  }
  node.faults.change({ added: [fault], removed: [] }, node.clock)
}

test("a member's waits grow while it's idle, and start again after a record", async () => {
  const { join, connect, measure, write, world } = await startScene()
  await join()
  const member = await connect()
  const waitsMs = []
  for (let i = 0; i < 6; i++) waitsMs.push(await measure(member))
  expect(waitsMs).toEqual([100, 110, 220, 440, 500, 500].map(about))

  await write()
  await measure(member)
  // The time that the member takes for the record isn't idle time.
  await world.run(2000)
  expect(await measure(member, { fetchOffset: 1n })).toEqual(about(20))
})

test("a member's fetch waits as long as it asks to by default", async () => {
  const { join, connect, measure, node } = await startScene({})
  await join()
  expect(await measure(await connect())).toEqual(about(requestedMs))
  expect(node.earlyFetches).toBeNull()
})

test("the timeline has the client's own wait", async () => {
  const { join, connect, measure, node } = await startScene()
  await join()
  expect(await measure(await connect())).toEqual(about(100))
  const reported = node.timeline.connections.map(({ fetchMaxWaitMs }) => fetchMaxWaitMs)
  expect(reported.filter((waitMs) => waitMs > 0)).toEqual([requestedMs])
})

type Change = (scene: Scene, memberId: string) => unknown

const addReader =
  (clientId: string, partitions = first, { isClosed = false } = {}): Change =>
  async ({ connect, settle, world }) => {
    const other = await connect(clientId)
    await settle(fetchOnce(other, partitions, { maxWaitMs: 50 }))
    if (isClosed) other.close()
    await world.run(50)
  }

const leave: Change = ({ settle, coordinator }, memberId) =>
  settle(coordinator.call(leaveGroup, { groupId: 'g', memberId }, { version: 2 }))

const addQuota: Change = async ({ world, node }) => {
  const entity = [{ entityType: 'client-id', entityName: 'app' }]
  const ops = [{ key: 'consumer_byte_rate', value: 1e6, remove: false }]
  await ask(world, node.id, alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false })
  await world.until(limitMs, 'the broker knows the quota', () => node.quotas.isActive)
}

const slowDown: Change = ({ node }) =>
  node.network.add({ id: 'f', brokerId: -1, cutFrom: 'none', delayMs: 1, durationMs: 0 })

// The broker only follows the connections of members on loopback, which the simulation lacks.
const killMember: Change = ({ node }, memberId) =>
  node.groups.heard('g', memberId, { clientHost: '127.0.0.1', disconnected: AbortSignal.abort() })

const addSecondGroup: Change = async (scene, memberId) => {
  await scene.join('other')
  await addReader('app')(scene, memberId)
}

test.each<[string, Change, number]>([
  ['the member has left', leave, requestedMs],
  ['the member was killed', killMember, requestedMs],
  ['another connection with its client ID reads the partition', addReader('app'), requestedMs],
  ['that connection has closed', addReader('app', first, { isClosed: true }), 100],
  ['that connection reads another partition', addReader('app', { topic, partitions: [1] }), 100],
  ['that connection has another client ID', addReader('tool'), 100],
  ['a member of another group accounts for that connection', addSecondGroup, 100],
  ['there is a quota', addQuota, requestedMs],
  ['the network is slow', slowDown, requestedMs],
  ['fetches are delayed', (scene) => addFault(scene, {}), requestedMs],
  ["followers' fetches are delayed", (scene) => addFault(scene, { followers: true }), 100],
  ['writes are delayed', (scene) => addFault(scene, { apiKey: produce.key }), 100],
])("the wait of a fetch with a member's client ID if %s", async (_, change, waitMs) => {
  const scene = await startScene()
  await change(scene, await scene.join())
  expect(await scene.measure(await scene.connect())).toEqual(about(waitMs))
})

test.each<[string, Change, number]>([
  ['another connection with its client ID starts to read', addReader('app'), requestedMs],
  ['a fault is injected', (scene) => addFault(scene, {}), requestedMs],
  ['the member leaves, as one that closes does', leave, 100],
])("the wait of a member's fetch if meanwhile %s", async (_, change, waitMs) => {
  const scene = await startScene()
  const memberId = await scene.join()
  const waiting = scene.time(fetchOnce(await scene.connect(), first))
  await scene.world.run(20)
  await change(scene, memberId)
  expect(await scene.settle(waiting)).toEqual(about(waitMs))
})

test('a member is answered early again once another reader with its client ID disconnects', async () => {
  const { join, connect, measure, settle, time, world } = await startScene()
  await join()
  const [member, other] = [await connect(), await connect()]
  await measure(member)
  await measure(other, { maxWaitMs: 50 })
  const waiting = time(fetchOnce(member, first))
  await world.run(2000)
  other.close()
  expect(await settle(waiting)).toEqual(about(2050))
})

test('a reader without a group keeps waiting when the member beside it disconnects', async () => {
  const { join, connect, measure, settle, time, world } = await startScene()
  await join()
  const member = await connect()
  await measure(member)
  const waiting = time(fetchOnce(await connect(), first))
  await world.run(50)
  member.close()
  expect(await settle(waiting)).toEqual(about(requestedMs))
})

test('a member that has left and stays connected accounts for its own connection only', async () => {
  const scene = await startScene()
  const { join, connect, measure } = scene
  const memberId = await join()
  await join('other')
  const [stopped, remaining] = [await connect(), await connect()]
  await measure(stopped)
  await leave(scene, memberId)
  expect(await measure(remaining)).toEqual(about(100))
  expect(await measure(await connect())).toEqual(about(requestedMs))
})

type Stranger = { clientId?: string; partitions?: number[]; fields?: FetchFields }

test.each<[string, Stranger]>([
  ['has another client ID', { clientId: 'tool' }],
  ["includes a partition that isn't the member's", { partitions: [0, 1] }],
  ['asks for two bytes', { fields: { minBytes: 2 } }],
  ['asks for a second', { fields: { maxWaitMs: 1000 } }],
  ['asks for over a minute', { fields: { maxWaitMs: 61_000 } }],
])('a fetch beside a member waits if it %s', async (_, given) => {
  const { clientId = 'app', partitions = [0], fields = {} } = given
  const { join, connect, settle, time } = await startScene()
  await join()
  const waiting = time(fetchOnce(await connect(clientId), { topic, partitions }, fields))
  expect(await settle(waiting)).toEqual(about(fields.maxWaitMs ?? requestedMs))
})

test("a follower's fetch waits even if it has a member's client ID", async () => {
  const { join, connect, measure, node } = await startScene()
  await join()
  // The only broker has no followers, and would refuse the fetch.
  vi.spyOn(node.replicas.get(topic, 0)!.state.followers, 'has').mockReturnValue(true)
  expect(await measure(await connect(), { replicaId: 2 })).toEqual(about(requestedMs))
})

test('a fetch that began before there was a member waits for its record', async () => {
  const { join, connect, settle, write, world } = await startScene()
  const fetching = fetchOnce(await connect(), first)
  await join()
  await world.run(1000)
  await write()
  expect(await settle(fetching)).toBe(true)
})

test('a member of the consumer protocol is answered early', async () => {
  const { settle, coordinator, connect, measure } = await startScene()
  const { assignment } = await settle(
    coordinator.call(consumerGroupHeartbeat, {
      ...{ groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: limitMs },
      ...{ subscribedTopicNames: [topic], topicPartitions: [] },
    }),
  )
  expect(assignment?.topicPartitions).toHaveLength(1)
  expect(await measure(await connect())).toEqual(about(100))
  expect(await measure(await connect('tool'))).toEqual(about(requestedMs))
})

async function openShareSession({ settle, coordinator, connect, world, node }: Scene) {
  const member = { groupId: 'g', memberId: 'm' }
  const joining = { ...member, memberEpoch: 0, subscribedTopicNames: [topic] }
  const topicId = node.image.topicsByName.get(topic)!.id
  const opener = new RawShareSession(await connect(), { groupId: 'g', memberId: 'o', topicId })
  // The broker loads the code of share groups on first use, which takes real time.
  for (const send of [
    () => coordinator.call(shareGroupHeartbeat, joining),
    () => opener.fetch({ maxWaitMs: 100 }),
  ]) {
    const sent = send()
    for (let i = 0; i < 20; i++) {
      await world.run(50)
      await vi.dynamicImportSettled()
    }
    await settle<unknown>(sent)
  }
  return new RawShareSession(await connect(), { ...member, topicId })
}

test("a share consumer's wait is shortest after a record", async () => {
  const scene = await startScene()
  const session = await openShareSession(scene)
  const measure = () => scene.settle(scene.time(session.fetch({ maxWaitMs: requestedMs })))
  expect(await measure()).toEqual(about(100))
  await scene.write()
  expect((await scene.settle(session.fetch())).acquired).toEqual(['0-0 #1'])
  expect(await measure()).toEqual(about(20))
})

test.each<[string, Record<string, string> | undefined, (scene: Scene) => void, number]>([
  ['by default', {}, () => {}, 1],
  ['for two bytes', undefined, () => {}, 2],
  ['under a fault', undefined, (scene) => addFault(scene, { apiKey: shareFetch.key }), 1],
])('a share consumer waits as long as it asks to %s', async (_, properties, change, minBytes) => {
  const scene = await startScene(properties)
  const session = await openShareSession(scene)
  change(scene)
  const waiting = scene.time(session.fetch({ maxWaitMs: requestedMs, minBytes }))
  expect(await scene.settle(waiting)).toEqual(about(requestedMs))
})
