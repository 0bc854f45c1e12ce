/** `why` while its own lookups are slow, or meet a deleted topic. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Fault } from '../../../src/broker/faults/faults.ts'
import { alterGroupOffsets } from '../../../src/client/admin/group-offsets.ts'
import { createTopics, deleteTopics } from '../../../src/client/admin/topics.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { pause } from '../../../src/host/clock.ts'
import * as listeners from '../../../src/inspect/why/check-listeners.ts'
import { diagnose } from '../../../src/inspect/why/diagnose.ts'
import { readFacts } from '../../../src/inspect/why/read-facts.ts'
import { describeTimeline } from '../../../src/protocol/apis/describe-timeline.ts'
import { listOffsets } from '../../../src/protocol/apis/list-offsets.ts'
import { code } from '../../../src/protocol/errors.ts'
import { bootstrapOf } from './broker.ts'
import { soonMs, withTraceOnFailure } from './three.ts'
import { ClusterWorld } from './world.ts'

const limitMs = 300_000
const properties = {
  'jackdaw.peers': '1',
  'jackdaw.controller.socket': '/run/controller-{}.sock',
  'jackdaw.socket': '/run/{id}.sock',
  'offsets.topic.replication.factor': '1',
}

/** The group `well` has been keeping up with `live` for a while, and nobody reads `other`. */
async function startScene(hasTimeline: boolean) {
  // That check uses the real network.
  const check = vi.spyOn(listeners, 'checkListeners').mockResolvedValue([])
  onTestFinished(() => check.mockRestore())
  const world = withTraceOnFailure(
    new ClusterWorld({ seed: 1, voters: 1, others: 0, troubleMs: 0, properties }),
  )
  const broker = world.brokers[0]!
  broker.start()
  await world.until(soonMs, 'the broker is ready', () => broker.isReady)
  const node = broker.node!
  const { admin, machine } = world.client
  const { host } = admin.settings
  // Two machines of this world don't agree on the time.
  vi.spyOn(machine, 'now').mockImplementation(() => broker.machine.now())
  const topics = ['live', 'other'].map((name) => ({ name, partitions: 1, replicationFactor: 1 }))
  await world.settle('the topics are created', createTopics(admin, topics))
  await world.settle('the producer is ready', world.client.open('live'))

  const activity = { isWriting: true, isHanging: false }
  const overTcp = { host, bootstrap: bootstrapOf([1]) }
  const consumer = new Consumer(overTcp, { groupId: 'well', autoOffsetReset: 'earliest' })
  consumer.subscribe({ topics: ['live'] })
  async function write() {
    for (; activity.isWriting; await pause(machine, 1000)) world.client.write(0)
  }
  async function read() {
    while (!activity.isHanging) {
      const records = await consumer.poll(1000)
      while (records?.next());
    }
  }
  void write()
  void read()
  await world.run(23_000)

  return {
    world,
    activity,
    failLookups(topic: string | null, fields: Partial<Fault>) {
      const fault: Fault = {
        ...{ id: 'f', action: 'respond', apiKey: listOffsets.key, topic, clientId: 'why' },
        ...{ errorCode: 0, delayMs: 0, times: 1, followers: false, durationMs: 0, ...fields },
      }
      node.faults.change({ added: [fault], removed: [] }, node.clock)
    },
    async ask() {
      const bootstrap = hasTimeline ? [{ path: '/run/1.sock' }] : overTcp.bootstrap
      const cluster = new Cluster({ host, bootstrap, clientId: 'why', caller: 'command' })
      cluster.details.doWithout()
      const facts = await world.settle(
        'why',
        readFacts(cluster, null, { watchMs: 12_000 }),
        limitMs,
      )
      const { news, causes, notes } = diagnose(facts)
      return { facts, news, findings: [...causes, ...notes].map(({ text }) => text) }
    },
  }
}

describe.each([
  { cluster: 'with a timeline', hasTimeline: true },
  { cluster: 'without a timeline', hasTimeline: false },
])('on a cluster $cluster, why', ({ hasTimeline }) => {
  test.each([
    { topic: 'that nobody reads', hasOffsets: false },
    { topic: 'in which a group has offsets', hasOffsets: true },
  ])('skips a topic $topic if it is deleted during a lookup', async ({ hasOffsets }) => {
    const { world, failLookups, ask } = await startScene(hasTimeline)
    const { admin, machine } = world.client
    const offsets = hasOffsets ? [{ topic: 'other', partition: 0, offset: 0n }] : []
    await world.settle('a commit', alterGroupOffsets(admin, 'left', offsets))
    const delayMs = 15_000
    failLookups('other', { delayMs })
    machine.schedule(delayMs - 1000, () => void deleteTopics(admin, ['other']))
    const askedAt = world.time.now
    const { facts, findings } = await ask()
    expect(world.time.now - askedAt, 'simulated time').toBeLessThan(2 * delayMs)
    expect(facts.gaps).toEqual([])
    expect(facts.topics.filter(({ isInternal }) => !isInternal)).toMatchObject([{ name: 'live' }])
    expect(facts.groups.flatMap(({ detail }) => detail.partitions)).toMatchObject([
      { topic: 'live' },
    ])
    expect(findings.join('\n')).not.toContain('Group well')
  })

  test("doesn't take a slow lookup for the silence of a consumer", async () => {
    const { failLookups, ask } = await startScene(hasTimeline)
    failLookups('other', { delayMs: 25_000 })
    expect(await ask()).toMatchObject({
      news: 'No problems found in 2 topics and 1 group.',
      findings: [],
    })
  })

  test("finds a consumer that hangs, although it's slow to look", async () => {
    const { world, activity, failLookups, ask } = await startScene(hasTimeline)
    activity.isHanging = true
    await world.run(30_000)
    failLookups('other', { delayMs: 25_000 })
    expect((await ask()).findings).toEqual([expect.stringMatching(/^Group well hasn't /)])
  })

  test("waits for a listed topic whose leader doesn't know it yet", async () => {
    const { failLookups, ask } = await startScene(hasTimeline)
    failLookups('other', { errorCode: code('UNKNOWN_TOPIC_OR_PARTITION'), times: 12 })
    const { facts } = await ask()
    expect(facts.topics.find(({ name }) => name === 'other')!.partitions).toMatchObject([
      { start: 0n, end: 0n },
    ])
  })
})

test("why doesn't blame a group that catches up during a slow lookup of its own topic", async () => {
  const { activity, failLookups, ask } = await startScene(true)
  activity.isWriting = false
  failLookups('live', { delayMs: 28_000 })
  expect((await ask()).findings.join('\n')).not.toMatch(/group well/i)
})

test("why doesn't call a group stuck if its coordinator's timeline is late", async () => {
  const { failLookups, ask } = await startScene(true)
  failLookups(null, { apiKey: describeTimeline.key, delayMs: 60_000, times: 10 })
  const { news, findings } = await ask()
  expect(news).toContain('The diagnosis is incomplete')
  expect(findings).toEqual([expect.stringContaining('waiting for group well')])
})
