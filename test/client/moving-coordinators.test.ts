/**
 * A list of groups is complete while coordinators move. Each seed plays restarts, crashes and
 * elections, of which every broker hears with its own delay. Time is simulated.
 */
import { expect, onTestFinished, test } from 'vitest'
import { listGroups } from '../../src/client/admin/list-groups.ts'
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

/** In each, broker 1 coordinates every group, whatever Kafka's hash says. */
interface Situation {
  readonly isUnderReplicated?: true
  readonly probeError?: ErrorName
  readonly topicError?: ErrorName
  readonly loadMs?: number
}

const failover = { isUnderReplicated: true } as const
const failingOver = '__consumer_offsets may be failing over'

// biome-ignore format: one row per line
test.each<[string, Situation, { probes: boolean; doubt: string | null }]>([
  ['the cluster is healthy', {}, { probes: false, doubt: null }],
  ["a new leader hasn't told its coordinator", { ...failover, loadMs: 2000 }, { probes: true, doubt: failingOver }],
  ['the cluster has another hash', failover, { probes: true, doubt: failingOver }],
  ['the probes are denied', { ...failover, probeError: 'GROUP_AUTHORIZATION_FAILED' }, { probes: true, doubt: failingOver }],
  ['the offsets topic is denied', { topicError: 'TOPIC_AUTHORIZATION_FAILED' }, { probes: false, doubt: 'you may not describe __consumer_offsets' }],
  ['the offsets topic is hidden', { topicError: 'UNKNOWN_TOPIC_OR_PARTITION' }, { probes: false, doubt: "the cluster doesn't describe __consumer_offsets" }],
])("a client's first list is complete if %s", async (_, situation, expected) => {
  const { isUnderReplicated, probeError, topicError, loadMs = 0 } = situation
  const scripted = await ScriptedCluster.start(ids.length)
  const { clock, brokers } = scripted
  scripted.addTopic(offsetsTopic, preferred)
  scripted.isReplicated = !isUnderReplicated
  for (const [id, broker] of brokers) {
    const isCoordinator = () => id === scripted.coordinator && clock.monotonic() >= loadMs
    broker.on(describeGroups, ({ groups }) => {
      const errorCode = code(probeError ?? (isCoordinator() ? 'NONE' : 'NOT_COORDINATOR'))
      return { groups: groups.map((groupId) => ({ ...deadGroup, groupId, errorCode })) }
    })
    broker.on(listGroupsApi, () => ({
      errorCode: 0,
      groups: isCoordinator() ? [{ groupId: 'g', protocolType: '' }] : [],
    }))
    broker.edit(metadata, ({ topics: [topic] }) => {
      if (topic && topicError) Object.assign(topic, { errorCode: code(topicError), partitions: [] })
    })
  }
  const cluster = new Cluster({ ...scripted.options(), caller: 'command' })
  onTestFinished(() => cluster.close())
  const { groups, errors, doubt } = await play(clock, listGroups(cluster))
  const probes = [...brokers.values()].some(({ requests }) => requests.includes('DescribeGroups'))
  expect([groups.map(({ groupId }) => groupId), errors]).toEqual([['g'], []])
  expect({ probes, doubt }).toEqual(expected)
  expect(clock.monotonic()).toBeLessThan(loadMs + 2000)
})
