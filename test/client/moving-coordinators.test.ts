/**
 * A list of groups is complete while coordinators move. Each seed plays restarts, crashes and
 * elections, of which every broker hears with its own delay. Time is simulated.
 */
import { expect, onTestFinished, test } from 'vitest'
import { type ListOptions, listGroups } from '../../src/client/admin/list-groups.ts'
import { Cluster } from '../../src/client/cluster.ts'
import type { MetadataResponse } from '../../src/client/metadata-cache.ts'
import { pause } from '../../src/host/clock.ts'
import { apiVersions } from '../../src/protocol/apis/api-versions.ts'
import { describeGroups } from '../../src/protocol/apis/describe-groups.ts'
import { findCoordinator } from '../../src/protocol/apis/find-coordinator.ts'
import { listGroups as listGroupsApi } from '../../src/protocol/apis/list-groups.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import { coordinatorPartition, offsetsTopic } from '../../src/protocol/names.ts'
import { SeededRandom } from '../sim/random.ts'
import { runsAll } from '../support/level.ts'
import { ScriptedCluster } from './support/scripted-cluster.ts'
import { play } from './support/time.ts'

const ids = [1, 2, 3]
const preferred = [1, 2, 3, 1, 2, 3]
/** Group `gn` belongs to partition n of the offsets topic. */
const allGroups = preferred.map((_, partition) => `g${partition}`)
const deadGroup = { groupState: 'Dead', protocolType: '', protocolData: '', members: [] }

async function begin(random: SeededRandom) {
  const scripted = await ScriptedCluster.start(ids.length)
  const { clock, net, fenced } = scripted
  const partitions = scripted.addTopic(offsetsTopic, preferred)
  const story: string[] = []
  const describe = scripted.brokers.get(1)!.scriptOf(metadata)!
  /** A broker leaves the ISR when it gives up its partitions. */
  const outOfSync = new Set<number>()
  function capture(): MetadataResponse {
    const view = describe({ topics: [{ name: offsetsTopic }] }, null!) as MetadataResponse
    const isrNodes = ids.filter((id) => !outOfSync.has(id))
    for (const partition of view.topics[0]!.partitions) Object.assign(partition, { isrNodes })
    return view
  }
  const views = [{ at: Number.NEGATIVE_INFINITY, view: capture() }]
  const wait = (maxMs: number) => pause(clock, random.number() * maxMs)

  for (const [id, broker] of scripted.brokers) {
    const lagMs = random.pick([0, 0, 100, 1000])
    const findView = (delayMs: number) =>
      views.findLastIndex(({ at }) => at <= clock.monotonic() - lagMs - delayMs)
    const readView = () => views[findView(0)]!.view
    // Kafka's coordinator hears of an election later than the broker's metadata does.
    const loadMs = random.pick([0, 300, 2000])
    const isLoaded = (partition: number) =>
      views
        .slice(findView(loadMs), findView(0) + 1)
        .every(({ view }) => view.topics[0]!.partitions[partition]!.leaderId === id)
    broker.on(findCoordinator, ({ coordinatorKeys }) => ({
      coordinators: coordinatorKeys.map((key) => {
        const { partitions } = readView().topics[0]!
        const nodeId = partitions[coordinatorPartition(key, partitions.length)]!.leaderId
        return { key, nodeId, host: `b${nodeId}`, port: 9092, errorCode: 0, errorMessage: null }
      }),
    }))
    broker.on(describeGroups, ({ groups }) => ({
      groups: groups.map((groupId) => {
        const isOwn = isLoaded(coordinatorPartition(groupId, preferred.length))
        return { ...deadGroup, groupId, errorCode: isOwn ? 0 : code('NOT_COORDINATOR') }
      }),
    }))
    broker.edit(apiVersions, () => wait(1000))
    // A broker may hold the response back until an election is over.
    broker.on(metadata, () => wait(300).then(() => readView()))
    broker.on(listGroupsApi, async () => {
      await wait(500)
      const loaded = allGroups.filter((_, partition) => isLoaded(partition))
      const groups = loaded.map((groupId) => ({ groupId, protocolType: '' }))
      return { errorCode: 0, groups }
    })
  }

  function publish(event: string) {
    views.push({ at: clock.monotonic(), view: capture() })
    story.push(`${clock.monotonic()} ms: ${event}; leaders ${partitions.map((at) => at.leader)}`)
  }

  function elect(choose: (leader: number, partition: number) => number) {
    for (const [partition, { leader }] of partitions.entries()) {
      const next = choose(leader, partition)
      if (next !== leader) scripted.move(offsetsTopic, partition, next)
    }
  }

  function resign(id: number) {
    outOfSync.add(id)
    elect((leader) => (leader === id ? random.pick(ids.filter((other) => other !== id)) : leader))
  }

  async function restart(id: number, isCrash: boolean) {
    if (!isCrash) {
      resign(id)
      publish(`broker ${id} is shutting down`)
      await wait(2000)
    }
    net.unreachable.add(`b${id}:9092`)
    scripted.brokers.get(id)!.dropAll()
    await (isCrash ? pause(clock, 9000) : wait(9000))
    resign(id)
    fenced.add(id)
    publish(`broker ${id} is fenced`)
    await wait(2000)
    net.unreachable.delete(`b${id}:9092`)
    fenced.delete(id)
    outOfSync.delete(id)
    publish(`broker ${id} is back`)
  }

  async function disturb() {
    for (const id of [2, 3, 1]) {
      await wait(1500)
      await restart(id, random.chance(0.3))
      await wait(1500)
      if (random.chance(0.5)) continue
      elect((_, partition) => preferred[partition]!)
      publish('preferred election')
    }
  }

  const cluster = new Cluster({ ...scripted.options(), caller: 'command' })
  onTestFinished(() => cluster.close())
  return { cluster, clock, story, disturb }
}

const seeds = Array.from({ length: runsAll ? 300 : 12 }, (_, index) => index + 1)

test.each(seeds)('every list of groups during a rolling restart is complete (%i)', async (seed) => {
  const { cluster, clock, story, disturb } = await begin(new SeededRandom(seed))
  let isOver = false
  void disturb().then(() => {
    isOver = true
  })
  while (!isOver) {
    const { groups, errors } = await play(clock, listGroups(cluster))
    const found = { names: groups.map(({ groupId }) => groupId).sort(), errors: errors.map(String) }
    const context = [...story, `${clock.monotonic()} ms: the list is returned`].join('\n')
    expect(found, context).toEqual({ names: allGroups, errors: [] })
  }
})

interface Situation {
  readonly isUnderReplicated?: true
  /** Broker 1 coordinates every group, whatever Kafka's hash says. */
  readonly hasOtherHash?: true
  readonly isDenied?: true
  readonly probeError?: ErrorName
  readonly topicError?: ErrorName
  /** The coordinators of these brokers are ready only after this time. */
  readonly loadMs?: { readonly [brokerId: number]: number }
  /** The brokers refuse connections for this long. */
  readonly downMs?: number
  /** Partition 1 of the offsets topic has no leader for this long. */
  readonly offlineMs?: number
}

async function arrange(situation: Situation) {
  const { hasOtherHash, isDenied, probeError, topicError, loadMs = {} } = situation
  const scripted = await ScriptedCluster.start(ids.length)
  const { clock, brokers, net } = scripted
  const partitions = scripted.addTopic(offsetsTopic, preferred)
  scripted.isReplicated = !situation.isUnderReplicated
  const findOwner = (partition: number) => (hasOtherHash ? 1 : partitions[partition]!.leader)
  const locate = (name: string) => findOwner(coordinatorPartition(name, preferred.length))
  const denial = isDenied && 'GROUP_AUTHORIZATION_FAILED'
  const names: string[] = []
  for (const [id, broker] of brokers) {
    const isReady = (owner: number) => owner === id && clock.monotonic() >= (loadMs[id] ?? 0)
    broker.on(findCoordinator, ({ coordinatorKeys }) => ({
      coordinators: coordinatorKeys.map((key) => {
        names.push(key)
        const nodeId = locate(key)
        const errorCode = code(denial || (nodeId < 0 ? 'COORDINATOR_NOT_AVAILABLE' : 'NONE'))
        return { key, nodeId, host: `b${nodeId}`, port: 9092, errorCode, errorMessage: null }
      }),
    }))
    broker.on(describeGroups, ({ groups }) => ({
      groups: groups.map((groupId) => {
        names.push(groupId)
        const error = isReady(locate(groupId)) ? 'NONE' : 'NOT_COORDINATOR'
        return { ...deadGroup, groupId, errorCode: code(denial || probeError || error) }
      }),
    }))
    broker.on(listGroupsApi, ({ statesFilter }) => ({
      errorCode: 0,
      groups: allGroups
        .filter((_, partition) => isReady(findOwner(partition)) && statesFilter.length === 0)
        .map((groupId) => ({ groupId, protocolType: '' })),
    }))
    broker.edit(metadata, ({ topics: [topic] }) => {
      if (topic && topicError) Object.assign(topic, { errorCode: code(topicError), partitions: [] })
    })
  }
  if (situation.downMs) {
    for (const id of ids) net.unreachable.add(`b${id}:9092`)
    clock.schedule(situation.downMs, () => net.unreachable.clear())
  }
  if (situation.offlineMs) {
    scripted.move(offsetsTopic, 1, -1)
    clock.schedule(situation.offlineMs, () => scripted.move(offsetsTopic, 1, 2))
  }
  const cluster = new Cluster({ ...scripted.options(), caller: 'command' })
  onTestFinished(() => cluster.close())
  const list = (options: ListOptions = {}) => play(clock, listGroups(cluster, options))
  return { clock, names, list }
}

const gate = { mustConfirm: true }
const failover = { isUnderReplicated: true } as const
const never = 1e9
const otherHash = "the cluster doesn't assign groups to coordinators as Kafka does"
const denied =
  'you may not describe the group jackdaw-probe-0, which shows whether a coordinator is ready'

// biome-ignore format: one row per line
test.each<[string, Situation, ListOptions, names: number, doubt: string | null]>([
  ['the cluster is healthy', {}, {}, 0, null],
  ['a gate lists a healthy cluster', {}, gate, 6, null],
  ["a gate meets a new leader that hasn't told its coordinator", { loadMs: { 2: 2000 } }, gate, 6, null],
  ['a gate meets an offline coordinator that comes back', { offlineMs: 2000 }, gate, 6, null],
  ['an under-replicated partition is loading', { ...failover, loadMs: { 2: 2000 } }, {}, 6, null],
  ['no coordinator has loaded, so that the first list is empty', { loadMs: { 1: 500, 2: 2000, 3: 500 } }, {}, 6, null],
  ['the client had to wait for brokers, of which one is loading', { downMs: 500, loadMs: { 2: 2000 } }, {}, 6, null],
  ['a cluster with another hash is failing over', { ...failover, hasOtherHash: true, loadMs: { 1: 2000 } }, {}, 6, otherHash],
  ['a gate meets another hash', { hasOtherHash: true }, gate, 1, otherHash],
  ["a gate's probes are denied", { isDenied: true }, gate, 1, denied],
  ['the probes of a failover are denied', { ...failover, isDenied: true }, {}, 1, denied],
  ['the probes of a failover get an unexpected error', { ...failover, probeError: 'INVALID_GROUP_ID' }, {}, 6, null],
  ['a broker says that the invented groups are missing', { probeError: 'GROUP_ID_NOT_FOUND' }, gate, 6, null],
  ['the offsets topic is denied', { topicError: 'TOPIC_AUTHORIZATION_FAILED' }, gate, 0, 'you may not describe __consumer_offsets'],
  ['the offsets topic is hidden', { topicError: 'UNKNOWN_TOPIC_OR_PARTITION' }, gate, 0, "the cluster doesn't describe __consumer_offsets"],
])("a client's first list is complete if %s", async (_, situation, options, nameCount, reason) => {
  const { clock, names, list } = await arrange(situation)
  const { groups, errors, doubt } = await list(options)
  expect([groups.map(({ groupId }) => groupId).sort(), errors]).toEqual([allGroups, []])
  expect([new Set(names).size, doubt]).toEqual([nameCount, reason])
  expect(clock.monotonic()).toBeLessThan(4500)
})

test.each<[string, Situation, waitMs: number]>([
  ['keeps loading', { loadMs: { 2: never } }, 8000],
  ['stays offline', { offlineMs: never }, 3500],
  ['gives the probe an unexpected error', { probeError: 'UNKNOWN_SERVER_ERROR' }, 0],
])("a gate's list has an error if a coordinator %s", async (_, situation, waitMs) => {
  const { clock, list } = await arrange(situation)
  expect((await list({ ...gate, timeoutMs: 10_000 })).errors).not.toEqual([])
  expect(clock.monotonic()).toBeGreaterThanOrEqual(waitMs)
  expect(clock.monotonic()).toBeLessThan(waitMs + 2500)
})

test('a filter that matches no group is no reason to probe', async () => {
  const { names, list } = await arrange({})
  expect([(await list({ states: ['Stable'] })).groups, names]).toEqual([[], []])
})

test('a client that keeps listing probes once after a wait', async () => {
  const { names, list } = await arrange({ downMs: 500 })
  await list()
  names.length = 0
  await list()
  expect(names).toEqual([])
})
