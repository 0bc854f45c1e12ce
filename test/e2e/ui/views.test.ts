/**
 * The functions behind `jackdaw ui` and `jackdaw top`, with a broker: they search and follow
 * records, and reset a group.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { createTopics } from '../../../src/client/admin/topics.ts'
import { parseBootstrap } from '../../../src/client/bootstrap.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { Consumer } from '../../../src/client/consumer.ts'
import { Producer } from '../../../src/client/producer.ts'
import { orThrow } from '../../../src/client/result.ts'
import { readTimeline } from '../../../src/inspect/groups/timeline.ts'
import { searchMessages } from '../../../src/inspect/messages/search.ts'
import type { MessageQuery, MessageView } from '../../../src/inspect/messages/types.ts'
import { previewReset, resetOffsets } from '../../../src/operations/groups/reset.ts'
import { produceMessage } from '../../../src/operations/messages/produce.ts'
import { resendMessages } from '../../../src/operations/messages/resend.ts'
import { type Jackdaw, jackdawCommand, startJackdaw } from '../../support/jackdaw-cluster.ts'
import { run } from '../../support/processes.ts'

const recordCount = 30_000
let jackdaw: Jackdaw
let cluster: Cluster

beforeAll(async () => {
  jackdaw = await startJackdaw({ config: { 'group.initial.rebalance.delay.ms': 0 } })
  cluster = new Cluster({ bootstrap: parseBootstrap(jackdaw.socket) })
  const topics = ['orders', 'dead'].map((name) => ({ name, partitions: 3 }))
  for (const result of (await createTopics(cluster, topics)).values()) orThrow(result)
  const producer = new Producer(cluster, { compression: 'lz4' })
  const orders = await producer.topic('orders')
  for (let i = 0; i < recordCount; i++) {
    const value = Buffer.from(JSON.stringify({ id: i, state: i % 10_000 === 5 ? 'lost' : 'paid' }))
    if (!orders.append(1_700_000_000_000 + i, Buffer.from(`k${i}`), value)) await producer.room()
  }
  await producer.close()
})

afterAll(async () => {
  cluster?.close()
  await jackdaw?.stop()
})

async function search(query: Partial<MessageQuery>) {
  const found: MessageView[] = []
  const whole = { topic: 'orders', from: 'newest', ...query } as const
  const result = await searchMessages(cluster, whole, {
    onFound: (messages) => found.push(...messages),
  })
  return { ...result, ids: found.map(({ value }) => JSON.parse(value!.text).id as number) }
}

test('a search finds rare records in all partitions, in order of time', async () => {
  const newest = await search({ filter: { where: ['$.state=lost'] } })
  expect(newest.ids).toEqual([20_005, 10_005, 5])
  expect(newest.progress).toMatchObject({ tested: recordCount, found: 3, share: 1 })
  const oldest = await search({ from: 'oldest', filter: { text: '"lost"' }, limit: 2 })
  expect(oldest.ids).toEqual([5, 10_005])
  const rest = await search({ from: { newer: oldest.newer }, filter: { text: '"lost"' } })
  expect(rest.ids).toEqual([20_005])
  const before = await search({ until: 1_700_000_000_100, limit: 2 })
  expect(before.ids).toEqual([99, 98])
  const byKey = await search({ filter: { key: 'k777' } })
  expect(byKey.ids).toEqual([777])
  expect(byKey.progress.tested).toBe(recordCount)
})

test('jackdaw find prints the newest match first, and exits with 1 without a match', async () => {
  const find = async (...args: string[]) => {
    const said = await run(jackdawCommand('jackdaw', ['find', 'orders', ...args], jackdaw.env)!)
    return { ...said, lines: said.stdout.toString().trim().split('\n') }
  }
  const found = await find('LOST', '--where', '$.id<20000')
  expect(found).toMatchObject({ code: 1, lines: [''] })
  const lost = await find('lost', '--where', '$.id<20000')
  expect(lost.code).toBe(0)
  const records = lost.lines.map((line) => JSON.parse(line))
  expect(records).toMatchObject([{ key: 'k10005' }, { key: 'k5', timestamp: 1_700_000_000_005 }])
  const first = await find('$.state=lost', '--oldest', '--limit', '1', '--output', 'pretty')
  expect(first.lines).toEqual([expect.stringMatching(/k5 {2}\{"id": 5, "state": "lost"\}$/)])
})

test('a live search shows a new record, which can be sent back to its original topic', async () => {
  const stop = new AbortController()
  const query = { topic: 'dead', from: 'live' } as const
  const found: MessageView[] = []
  const arrived = new Promise<void>((resolve, reject) => {
    const onFound = (messages: readonly MessageView[]) => {
      found.push(...messages)
      resolve()
    }
    searchMessages(cluster, query, { signal: stop.signal, onFound }).catch(reject)
  })
  const value = Buffer.from([0xff, 0x00])
  const headers = [{ key: 'x-original-topic', value: Buffer.from('orders') }]
  const written = { topic: 'dead', partition: 2, key: null, value, headers }
  // The search may look up the end of the topic after the first records were written.
  while (found.length === 0) {
    await produceMessage(cluster, written)
    await Promise.race([arrived, new Promise((resolve) => setTimeout(resolve, 200))])
  }
  stop.abort()
  expect(found[0]).toMatchObject({ partition: 2, value: { kind: 'binary', text: '/wA=', size: 2 } })
  const { partition, offset } = found[0]!
  const sent = await resendMessages(cluster, { topic: 'dead', records: [{ partition, offset }] })
  expect(sent).toMatchObject({ sent: [{ topic: 'orders', count: 1 }], missing: 0, left: null })
})

test('a reset changes the offsets of a group after a preview, but not while the group has members', async () => {
  const consumer = new Consumer(cluster, { groupId: 'billing', autoOffsetReset: 'earliest' })
  consumer.subscribe({ topics: ['orders'] })
  let read = 0
  while (read < 1000) {
    const run = await consumer.poll(10_000)
    while (run?.next() === true) read++
  }
  await consumer.commit()
  const request = { group: 'billing', target: { to: 'earliest' } } as const
  const active = await previewReset(cluster, request)
  expect(active.refusal).toContain('Stop its members first: jackdaw on ')
  await expect(resetOffsets(cluster, active)).rejects.toThrow('Stop its members first')
  await consumer.close()
  const preview = await previewReset(cluster, request)
  expect(preview).toMatchObject({ refusal: null, problems: [] })
  expect(preview.rows.some(({ text }) => /^replays [\d,]+ records$/.test(text))).toBe(true)
  await resetOffsets(cluster, preview)
  await expect(resetOffsets(cluster, preview)).rejects.toThrow('changed after the preview')
  const after = await previewReset(cluster, { group: 'billing', target: { to: 'shift', by: 5n } })
  expect(after.rows.map(({ committed, offset }) => [committed, offset])).toEqual([
    [0n, 5n],
    [0n, 5n],
    [0n, 5n],
  ])
  const { events, missing } = await readTimeline(cluster, 'billing')
  expect(missing).toBeNull()
  expect(events.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['emptied', 'left', 'assigned', 'joined']),
  )
  expect(events.at(-1)!.text).toMatch(/^jackdaw joined from /)
})
