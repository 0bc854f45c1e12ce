import { afterEach, expect, test } from 'vitest'
import { Cluster } from '../../../src/client/cluster.ts'
import { pause } from '../../../src/host/clock.ts'
import type { LocalBroker, LocalBrokers } from '../../../src/inspect/types.ts'
import { Watch } from '../../../src/inspect/watch/watch.ts'
import { describeLogDirs } from '../../../src/protocol/apis/describe-log-dirs.ts'
import { describeQuorum } from '../../../src/protocol/apis/describe-quorum.ts'
import { listGroups } from '../../../src/protocol/apis/list-groups.ts'
import { code } from '../../../src/protocol/errors.ts'
import { pass } from '../../client/support/time.ts'
import { type ScriptedView, scriptedView } from '../scripted-view.ts'

const open: { close(): void }[] = []
afterEach(() => {
  for (const each of open.splice(0)) each.close()
})

function watch({ cluster }: ScriptedView, local: LocalBrokers | null = null): Watch {
  const client = new Cluster(cluster.options())
  const watched = new Watch(client, { name: 'scripted', local })
  open.push(watched, client)
  return watched
}

const topicOf = ({ view }: Watch, name: string) => view.topics.find((each) => each.name === name)!
const groupOf = ({ view }: Watch, id: string) => view.groups.find((each) => each.id === id)!

test('a topic has its records, size, rate and recent rates', async () => {
  const scripted = await scriptedView(2)
  scripted.cluster.addTopic('orders', [1, 2])
  scripted.ends.set('orders', [100n, 50n])
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 500)
  expect(topicOf(watched, 'orders')).toMatchObject({ records: 150n, recordsPerSecond: null })
  for (let second = 0; second < 20; second++) {
    scripted.ends.get('orders')![0]! += 40n
    await pass(scripted.cluster.clock, 1000)
  }
  const { records, recordsPerSecond, rates, bytes, replicationFactor } = topicOf(watched, 'orders')
  expect(records).toBe(950n)
  expect(recordsPerSecond).toBeGreaterThan(35)
  expect(recordsPerSecond).toBeLessThan(45)
  expect(rates.length).toBeGreaterThanOrEqual(3)
  expect(rates.at(-1)).toBeGreaterThan(30)
  expect(bytes).toBeGreaterThan(0n)
  expect(replicationFactor).toBe(2)
})

test('a group that is faster than its producers has an estimated time without lag', async () => {
  const scripted = await scriptedView(1)
  scripted.cluster.addTopic('orders', [1])
  scripted.ends.set('orders', [1000n])
  scripted.committed.set('billing', new Map([['orders', [0n]]]))
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 500)
  expect(groupOf(watched, 'billing')).toMatchObject({ lag: 1000n, topics: ['orders'] })
  for (let second = 0; second < 10; second++) {
    scripted.ends.get('orders')![0]! += 10n
    scripted.committed.get('billing')!.get('orders')![0]! += 30n
    await pass(scripted.cluster.clock, 1000)
  }
  const { lag, trend, drainedInMs } = groupOf(watched, 'billing')
  expect(lag).toBe(800n)
  expect(trend).toBe('draining')
  // 800 records at 20 a second.
  expect(drainedInMs).toBeGreaterThan(35_000)
  expect(drainedInMs).toBeLessThan(45_000)
  expect(topicOf(watched, 'orders').groups).toEqual(['billing'])
  expect(watched.group('billing')!.partitions).toMatchObject([
    { topic: 'orders', partition: 0, committed: 300n, end: 1100n, lag: 800n },
  ])
})

test.each([
  ['topic', []],
  ['partition', [1]],
])('a group has its lag in a %s that is newer than the metadata', async (_, leaders) => {
  const scripted = await scriptedView(1)
  if (leaders.length > 0) scripted.cluster.addTopic('orders', leaders)
  scripted.ends.set('orders', [9n, 9n])
  scripted.committed.set('billing', new Map([['orders', [2n, 3n]]]))
  const broker = scripted.cluster.brokers.get(1)!
  const list = broker.scriptOf(listGroups)!
  broker.on(listGroups, (request, call) => {
    scripted.cluster.addTopic('orders', [1, 1])
    return list(request, call) as never
  })
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 500)
  expect(groupOf(watched, 'billing')).toMatchObject({ lag: 13n, notes: [] })
})

test('a broker that does not answer is reported, and the others are still measured', async () => {
  const scripted = await scriptedView(2)
  scripted.cluster.addTopic('orders', [1, 2])
  scripted.ends.set('orders', [1n, 1n])
  scripted.committed.set('billing', new Map([['orders', [0n, 0n]]]))
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 1500)
  expect(watched.view.problems).toEqual([])
  scripted.hanging.add(2)
  await pass(scripted.cluster.clock, 4000)
  scripted.ends.set('orders', [500n, 500n])
  await pass(scripted.cluster.clock, 4000)
  expect(watched.view.problems).toEqual(['broker 2 is unreachable'])
  expect(topicOf(watched, 'orders')).toMatchObject({ records: null, unreachable: 1 })
  expect(watched.topic('orders')!.partitions.map(({ end }) => end)).toEqual([500n, null])
  expect(groupOf(watched, 'billing')).toMatchObject({
    ...{ lag: 500n, isLagLowerBound: true, trend: null },
    notes: [expect.stringMatching(/^orders 1: the lag is unknown: broker 2 /)],
  })
})

test('a user who may not describe the quorum sees an unknown controller, not a problem', async () => {
  const scripted = await scriptedView(1)
  const errorCode = code('CLUSTER_AUTHORIZATION_FAILED')
  const refusal = { errorCode, errorMessage: null, topics: [], nodes: [] }
  scripted.cluster.brokers.get(1)!.on(describeQuorum, () => refusal)
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 500)
  expect(watched.view).toMatchObject({ problems: [], isControllerUnknown: true })
})

test('a view of everything has the lag of more groups than a round usually measures', async () => {
  const scripted = await scriptedView(1)
  scripted.cluster.addTopic('orders', [1])
  scripted.ends.set('orders', [9n])
  for (let i = 0; i < 120; i++) scripted.committed.set(`g${i}`, new Map([['orders', [2n]]]))
  const watched = watch(scripted)
  watched.focus({ isEverything: true })
  await pass(scripted.cluster.clock, 500)
  expect(watched.view.groups.map(({ lag }) => lag)).toEqual(new Array(120).fill(7n))
})

const nothing = async () => {}
const signals = {
  ...{ kill: nothing, stop: nothing, pause: nothing },
  ...{ resume: nothing, start: nothing, startAll: nothing },
}

test('a local broker that is paused gets no requests', async () => {
  const scripted = await scriptedView(2)
  scripted.cluster.addTopic('orders', [1, 2])
  scripted.ends.set('orders', [1n, 1n])
  const states: LocalBroker[] = [
    { id: 1, state: 'running', address: '127.0.0.1:9092' },
    { id: 2, state: 'paused', address: '127.0.0.1:9093' },
  ]
  const watched = watch(scripted, { states: () => states, ...signals })
  await pass(scripted.cluster.clock, 1500)
  expect(watched.view.brokers).toMatchObject([
    { id: 1, state: 'running', host: '127.0.0.1', port: 9092, canSignal: true, leads: 1 },
    { id: 2, state: 'paused', port: 9093, leads: 1 },
  ])
  expect(scripted.cluster.brokers.get(2)!.requests).toEqual([])
})

test('a stopped cluster is one problem, and its data keeps the time of its measurement', async () => {
  const scripted = await scriptedView(1)
  scripted.cluster.addTopic('orders', [1])
  scripted.ends.set('orders', [7n])
  let state: LocalBroker['state'] = 'running'
  const states = () => [{ id: 1, state, address: '127.0.0.1:9092' }]
  const watched = watch(scripted, { states, ...signals })
  await pass(scripted.cluster.clock, 1500)
  expect(watched.view).toMatchObject({ isSilent: false, problems: [], controllerId: 1 })
  const { at } = watched.view
  state = 'stopped'
  await pass(scripted.cluster.clock, 30_000)
  expect(watched.view).toMatchObject({
    ...{ isSilent: true, problems: ['the cluster is stopped'], controllerId: null },
    topics: [{ name: 'orders', records: 7n }],
  })
  expect(watched.view.at - at).toBeLessThan(2000)
  state = 'running'
  await pass(scripted.cluster.clock, 3000)
  expect(watched.view).toMatchObject({ isSilent: false, problems: [], controllerId: 1 })
})

test('of 20,000 partitions, each second measures some, and always those on the screen', async () => {
  const scripted = await scriptedView(1)
  for (let i = 0; i < 20; i++) {
    scripted.cluster.addTopic(`t${i}`, new Array(1000).fill(1))
    scripted.ends.set(`t${i}`, new Array(1000).fill(1n))
  }
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 8000)
  expect(watched.view.topics.every(({ records }) => records === 1000n)).toBe(true)
  watched.focus({ topics: ['t7'] })
  const before = scripted.askedPartitions
  for (let second = 0; second < 2; second++) {
    scripted.ends.set('t7', new Array(1000).fill(BigInt(second + 2)))
    await pass(scripted.cluster.clock, 1000)
  }
  expect(topicOf(watched, 't7').records).toBeGreaterThan(2000n - 1n)
  expect(scripted.askedPartitions - before).toBeLessThan(20_000)
})

test('parts of a view that have not changed are the same objects', async () => {
  const scripted = await scriptedView(1)
  scripted.cluster.addTopic('busy', [1])
  scripted.cluster.addTopic('quiet', [1])
  scripted.ends.set('busy', [1n])
  scripted.ends.set('quiet', [1n])
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 7000)
  const before = { busy: topicOf(watched, 'busy'), quiet: topicOf(watched, 'quiet') }
  scripted.ends.set('busy', [2n])
  await pass(scripted.cluster.clock, 1000)
  expect(topicOf(watched, 'busy')).not.toBe(before.busy)
  expect(topicOf(watched, 'quiet')).toBe(before.quiet)
})

test('a partition that answers later does not make the lag grow', async () => {
  const scripted = await scriptedView(2)
  scripted.cluster.addTopic('orders', [1, 2])
  scripted.ends.set('orders', [1000n, 90_000n])
  scripted.committed.set('billing', new Map([['orders', [0n, 0n]]]))
  scripted.hanging.add(2)
  const watched = watch(scripted)
  await pass(scripted.cluster.clock, 20_000)
  scripted.hanging.delete(2)
  for (let second = 0; second < 25; second++) {
    scripted.committed.get('billing')!.get('orders')![1]! += 30n
    await pass(scripted.cluster.clock, 1000)
  }
  expect(groupOf(watched, 'billing')).toMatchObject({ trend: 'draining' })
})

test('late sizes are unknown, and neither hold up the other figures nor raise an alarm', async () => {
  const scripted = await scriptedView(1)
  const { clock, brokers } = scripted.cluster
  scripted.cluster.addTopic('orders', [1])
  brokers.get(1)!.edit(describeLogDirs, () => pause(clock, 15_000))
  const watched = watch(scripted)
  for (let records = 1n; records < 10n; records++) {
    scripted.ends.set('orders', [records])
    await pass(clock, 4000)
    expect(watched.view.problems).toEqual([])
    expect(topicOf(watched, 'orders')).toMatchObject({ records, bytes: null })
  }
})

test("groups are loading until they're listed, and a lag that may be hidden isn't drawn as 0", async () => {
  const scripted = await scriptedView(1)
  const { clock, brokers } = scripted.cluster
  scripted.committed.set('payroll', new Map())
  brokers.get(1)!.edit(listGroups, () => pause(clock, 800))
  const watched = watch(scripted)
  await pass(clock, 500)
  expect(watched.view).toMatchObject({ groups: [], isLoadingGroups: true })
  await pass(clock, 15_000)
  expect(watched.view.isLoadingGroups).toBe(false)
  expect(groupOf(watched, 'payroll')).toMatchObject({ lag: null, trend: null })
  expect(groupOf(watched, 'payroll').lags).not.toContain(0)
})
