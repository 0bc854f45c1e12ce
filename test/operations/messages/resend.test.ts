import { expect, test } from 'vitest'
import { librdkafkaDefault } from '../../../src/cli/connect/settings/librdkafka-partitioners.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import type { Partitioning } from '../../../src/client/producer/key-partition.ts'
import { readMessage } from '../../../src/inspect/messages/records-at.ts'
import type { ResendRequest } from '../../../src/inspect/messages/types.ts'
import { originalTopic } from '../../../src/operations/messages/original-topic.ts'
import { produceMessage } from '../../../src/operations/messages/produce.ts'
import { resendMessages } from '../../../src/operations/messages/resend.ts'
import { encodeBatch, type NewRecord } from '../../../src/protocol/batch/encode.ts'
import { records } from '../../../src/protocol/batch/reader.ts'
import {
  endOffset,
  ScriptedCluster,
  type ScriptedPartition,
} from '../../client/support/scripted-cluster.ts'
import { play } from '../../client/support/time.ts'

const bytes = (text: string) => Buffer.from(text)

const append = (partition: ScriptedPartition, written: readonly NewRecord[]) =>
  partition.batches.push(encodeBatch({ baseOffset: endOffset(partition) }, written))

const letter = (value: string, from = 'orders'): NewRecord => ({
  key: bytes('k'),
  value: bytes(value),
  timestamp: 5n,
  headers: [{ key: '__connect.errors.topic', value: bytes(from) }],
})

async function begin() {
  const scripted = await ScriptedCluster.start(1)
  const [dead] = scripted.addTopic('dead', [1])
  const [orders] = scripted.addTopic('orders', [1])
  const cluster = new Cluster(scripted.options())
  const resend = (request: Partial<ResendRequest>) =>
    play(scripted.clock, resendMessages(cluster, { topic: 'dead', records: [], ...request }))
  return { scripted, cluster, dead: dead!, orders: orders!, resend }
}

const firstTwo = [0n, 1n].map((offset) => ({ partition: 0, offset }))

const recordsOf = ({ batches }: ScriptedPartition) =>
  batches.flatMap((batch) => [...records(batch)])

test('resending returns records to the topic in their header, with the same bytes', async () => {
  const { dead, orders, resend } = await begin()
  const odd = { key: null, value: Buffer.from([0, 255, 1]), headers: letter('').headers! }
  append(dead, [letter('a'), letter('b'), odd, letter('c', 'no-such-topic')])
  const places = [3n, 0n, 2n, 77n].map((offset) => ({ partition: 0, offset }))
  const result = await resend({ records: places })
  expect(result).toEqual({
    sent: [{ topic: 'orders', count: 2 }],
    withoutTarget: 1,
    problems: ['there is no topic no-such-topic'],
    missing: 1,
    error: null,
    uncertain: 0,
    left: null,
  })
  const parts = (all: ReturnType<typeof recordsOf>) =>
    all.map(({ key, value, headers }) => ({ key, value, headers }))
  const [first, , third] = parts(recordsOf(dead))
  expect(parts(recordsOf(orders))).toEqual([first, third])
})

test('resending duplicates no record if a response is lost', async () => {
  const { scripted, dead, orders, resend } = await begin()
  append(dead, [letter('a'), letter('b')])
  let requests = 0
  scripted.produceFault = () => (++requests === 1 ? { kind: 'lose-response' } : null)
  const result = await resend({ records: firstTwo })
  expect(result.sent).toEqual([{ topic: 'orders', count: 2 }])
  expect(orders.values).toEqual(['a', 'b'])
})

test('a record whose response is lost and whose retry is refused is not left to send', async () => {
  const { scripted, dead, orders, resend } = await begin()
  append(dead, [letter('a')])
  let requests = 0
  scripted.produceFault = () =>
    ++requests === 1
      ? { kind: 'lose-response' }
      : { kind: 'error', error: 'TOPIC_AUTHORIZATION_FAILED' }
  const result = await resend({ records: [{ partition: 0, offset: 0n }] })
  expect(orders.values).toEqual(['a'])
  expect(result).toMatchObject({ sent: [], uncertain: 1 })
  expect(result.left?.records ?? []).toEqual([])
})

test('after a failure, a second call sends only the remaining records', async () => {
  const { scripted, dead, orders, resend } = await begin()
  append(dead, [letter('a'), letter('b')])
  scripted.produceFault = () => ({ kind: 'error', error: 'TOPIC_AUTHORIZATION_FAILED' })
  const failed = await resend({ records: firstTwo })
  expect(failed).toMatchObject({ sent: [], uncertain: 0 })
  expect(failed.error).toContain('Not authorized to access topics: [orders]')
  append(dead, [letter('later')])
  scripted.produceFault = () => null
  const second = await resend(failed.left!)
  expect(second).toMatchObject({ sent: [{ topic: 'orders', count: 2 }], left: null })
  expect(orders.values).toEqual(['a', 'b'])
})

test('after a failed read, a second call sends only the remaining records', async () => {
  const { scripted, dead, orders, resend } = await begin()
  // The first response has no room for the third record.
  const text = 'x'.repeat(70_000)
  for (const value of ['a', 'b', text, 'c']) append(dead, [letter(value)])
  let requests = 0
  scripted.fetchFault = () => (++requests > 1 ? 'TOPIC_AUTHORIZATION_FAILED' : null)
  const records = [0n, 1n, 2n, 3n].map((offset) => ({ partition: 0, offset }))
  const failed = await resend({ records })
  expect(failed.error).toContain('Topic authorization failed')
  expect(failed.left).not.toBeNull()
  scripted.fetchFault = () => null
  expect(await resend(failed.left!)).toMatchObject({ error: null, left: null })
  expect(orders.values).toEqual(['a', 'b', text, 'c'])
})

test('a record is produced with headers, and a tombstone without a value', async () => {
  const { scripted, cluster, orders } = await begin()
  const produce = (message: Partial<Parameters<typeof produceMessage>[1]>) => {
    const given = { topic: 'orders', key: bytes('k'), value: bytes('v'), ...message }
    return play(scripted.clock, produceMessage(cluster, given))
  }
  const headers = [{ key: 'trace', value: null }]
  expect(await produce({ headers, timestamp: 7 })).toEqual({ partition: 0, offset: 0n })
  expect(await produce({ value: null })).toEqual({ partition: 0, offset: 1n })
  expect(recordsOf(orders)).toMatchObject([{ timestamp: 7n, headers }, { value: null }])
  await expect(produce({ partition: 1 })).rejects.toThrow('orders has no partition 1')
  await expect(produce({ topic: 'oders' })).rejects.toThrow(
    'there is no topic oders; did you mean orders?',
  )
  expect(scripted.topics.has('oders')).toBe(false)
})

// Of 12 partitions, the key u4 has 6 in Java and 5 in librdkafka.
async function beginWithUsers(partitioning: Partitioning = {}) {
  const scripted = await ScriptedCluster.start(1)
  const users = scripted.addTopic('users', new Array(12).fill(1))
  const copies = scripted.addTopic('copies', new Array(12).fill(1))
  append(users[3]!, [{ key: bytes('u4'), value: bytes('v') }])
  const cluster = new Cluster({ ...scripted.options(), partitioning })
  const resend = (topic: string, request: Partial<ResendRequest> = {}) => {
    const records = [{ partition: 3, offset: 0n }]
    return play(
      scripted.clock,
      resendMessages(cluster, { topic: 'users', records, to: { topic }, ...request }),
    )
  }
  return { scripted, cluster, users, copies, resend }
}

test.each([
  { hash: "Java's hash", partitioning: {}, partition: 6 },
  {
    hash: "the connection's partitioner",
    partitioning: { partitioner: librdkafkaDefault },
    partition: 5,
  },
])('a record without a partition is placed by $hash', async ({ partitioning, partition }) => {
  const { scripted, cluster, copies, resend } = await beginWithUsers(partitioning)
  const writing = produceMessage(cluster, { topic: 'copies', key: bytes('u4'), value: bytes('w') })
  expect((await play(scripted.clock, writing)).partition).toBe(partition)
  await resend('copies')
  expect(copies[partition]!.values).toEqual(['w', 'v'])
})

test('a record that is resent to its own topic keeps its partition, as the dry run says', async () => {
  const { users, resend } = await beginWithUsers()
  expect((await resend('users', { isDryRun: true })).placement).toBe(
    'It stays in partition 3, although the partitioner would choose 6 for its key.',
  )
  await resend('users')
  expect(users[3]!.values).toEqual(['v'])
})

test('a record is read with all its bytes, or is null if it was deleted', async () => {
  const { scripted, cluster, dead } = await begin()
  append(dead, [letter('a'), letter('x'.repeat(100_000))])
  const read = (offset: bigint) =>
    play(scripted.clock, readMessage(cluster, { topic: 'dead', partition: 0, offset }))
  expect((await read(1n))?.value).toHaveLength(100_000)
  expect(await read(2n)).toBeNull()
  expect(await read(200n)).toBeNull()
})

test.each([
  { headers: ['kafka_dlt-original-topic'], found: true, by: 'Spring Kafka' },
  { headers: ['X-Original-Topic'], found: true, by: 'an application' },
  { headers: ['__streams.errors.topic'], found: true, by: 'Kafka Streams' },
  { headers: ['topic'], found: false, by: 'nobody' },
])('the original topic is in the header $headers, as written by $by', ({ headers, found }) => {
  const written = headers.map((key) => ({ key, value: bytes('orders') }))
  expect(originalTopic(written)).toBe(found ? 'orders' : null)
  expect(originalTopic(written, headers)).toBe('orders')
})
