/** Where a consumer continues, and what it throws, after the less usual responses of a broker. */

import { describe, expect, test } from 'vitest'
import { zeroUuid } from '../../src/base/uuid.ts'
import { RecordRun } from '../../src/client/consumer/record-run.ts'
import { pause } from '../../src/host/clock.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { listOffsets } from '../../src/protocol/apis/list-offsets.ts'
import { metadata } from '../../src/protocol/apis/metadata.ts'
import { offsetForLeaderEpoch } from '../../src/protocol/apis/offset-for-leader-epoch.ts'
import { controlKey } from '../../src/protocol/batch/control.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { code } from '../../src/protocol/errors.ts'
import type { ResponseOf } from '../../src/protocol/schema.ts'
import { messages, wrapper } from '../support/legacy-messages.ts'
import { append, at, begin } from './support/lone-consumer.ts'
import type { ScriptedBroker } from './support/scripted-broker.ts'
import { pass, play } from './support/time.ts'

type Fetched = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]

/** Overwrites fields of the partition in the broker's first Fetch response, or in all. */
function editFetch(broker: ScriptedBroker, fields: Partial<Fetched>, { isAlways = false } = {}) {
  broker.edit(fetch, ({ responses }, { count }) => {
    if (isAlways || count === 0) Object.assign(responses[0]!.partitions[0]!, fields)
  })
}

const quick = { fetchMaxWaitMs: 20 }

test.each([
  ['read_uncommitted', 9n],
  ['read_committed', 5n],
] as const)('the end of the log for %s is offset %s', async (isolationLevel, end) => {
  const { cluster, partitions, consumer, assign, read } = await begin([1], { isolationLevel })
  append(partitions[0]!, ['a'])
  editFetch(
    cluster.brokers.get(1)!,
    { highWatermark: 9n, lastStableOffset: 5n },
    { isAlways: true },
  )
  assign()
  await read(1)
  expect(consumer.endOffset(at())).toBe(end)
})

const whole = encodeBatch({}, [{ key: null, value: Buffer.from('a') }])

test.each([
  ['null records', null, null],
  ['only a part of a batch', whole.subarray(0, -1), 'MESSAGE_TOO_LARGE'],
  ['a batch with an impossible size', Buffer.alloc(20), 'CORRUPT_MESSAGE'],
  ['only a batch before the position', whole, null],
])('a consumer keeps its position after a response with %s', async (_why, records, error) => {
  const { cluster, partitions, consumer, assign, read } = await begin([1], quick)
  for (const value of 'abc') append(partitions[0]!, [value])
  editFetch(cluster.brokers.get(1)!, { records })
  assign()
  consumer.seek(at(), 2n)
  if (error !== null) await expect(read(1)).rejects.toMatchObject({ error })
  expect(await read(1)).toEqual(['c'])
})

test('a consumer names a topic whose ID the metadata lacks', async () => {
  const { cluster, assign, read } = await begin([1], quick)
  const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 1n, records: whole }
  cluster.brokers
    .get(1)!
    .edit(metadata, ({ topics }) => {
      for (const topic of topics) topic.topicId = zeroUuid
    })
    .on(fetch, async ({ topics }) => {
      await pause(cluster.clock, 20)
      const partitions = [{ ...partition, abortedTransactions: null }]
      return { sessionId: 0, responses: [{ topic: topics[0]!.topic, partitions }] }
    })
  assign()
  expect(await read(1)).toEqual(['a'])
})

test.each([
  ['single messages of magic 0', Buffer.concat(messages(0, 0, ['k=a', 'k=b', 'k=c']).slice(1))],
  ['a wrapper of magic 0', wrapper(0, 0, ['k=a', 'k=b', 'k=c'])],
  ['a wrapper of magic 1', wrapper(1, 0, ['k=a', 'k=b', 'k=c'])],
])('a consumer reads %s from its position', async (_why, records) => {
  const { cluster, partitions, consumer, assign, read } = await begin([1], quick)
  append(partitions[0]!, ['not', 'these', 'ones'])
  editFetch(cluster.brokers.get(1)!, { records })
  assign()
  consumer.seek(at(), 1n)
  expect([await read(2), consumer.position(at())]).toEqual([['b', 'c'], 3n])
})

test.each([
  ['was removed by compaction', []],
  ['has no key', [{ key: null, value: null }]],
  ['is of another type', [{ key: controlKey('COMMIT'), value: Buffer.alloc(6) }]],
])('a control record that %s does not end an aborted transaction', async (_why, records) => {
  const found = await begin([1], { ...quick, isolationLevel: 'read_committed' })
  const partition = found.partitions[0]!
  const producer = { producerId: 1n, transactional: true }
  const control = { ...producer, control: true }
  append(partition, ['aborted'], producer)
  partition.batches.push(encodeBatch({ ...control, baseOffset: 1n, lastOffsetDelta: 0 }, records))
  append(partition, ['aborted'], producer)
  append(partition, ['ABORT'], control)
  append(partition, ['committed'], producer)
  found.cluster.aborted = [{ producerId: 1n, firstOffset: 0n }]
  found.assign()
  expect(await found.read(1)).toEqual(['committed'])
})

describe('a leader that prefers another replica (KIP-392)', () => {
  /** Broker 2 serves the log of broker 1, which names a replica in its first response. */
  async function redirect(preferredReadReplica: number) {
    const found = await begin([1], { ...quick, autoOffsetReset: 'none' }, { brokers: 2 })
    const [leader, follower] = [1, 2].map((id) => found.cluster.brokers.get(id)!)
    follower!.on(fetch, leader!.scriptOf(fetch) as never)
    editFetch(leader!, { preferredReadReplica, records: new Uint8Array(0) })
    append(found.partitions[0]!, ['a'])
    found.assign()
    found.consumer.seek(at(), 0n)
    const countFetches = () => follower!.requests.filter((api) => api === 'Fetch').length
    return { ...found, follower: follower!, countFetches }
  }

  test.each([
    ['is followed to a known broker', 2, true],
    ['is read itself if the broker is unknown', 9, false],
  ])('%s', async (_why, replica, isFollowed) => {
    const { read, countFetches } = await redirect(replica)
    expect([await read(1), countFetches() > 0]).toEqual([['a'], isFollowed])
  })

  test('decides itself whether an offset that the replica lacks is out of range', async () => {
    const { follower, read, countFetches } = await redirect(2)
    editFetch(follower, { errorCode: code('OFFSET_OUT_OF_RANGE') }, { isAlways: true })
    expect([await read(1), countFetches()]).toEqual([['a'], 1])
  })

  test('is asked again after metadata.max.age.ms', async () => {
    const { cluster, consumer, read, countFetches } = await redirect(2)
    consumer.cluster.settings.metadataMaxAgeMs = 100
    await read(2, 150)
    const count = countFetches()
    await pass(cluster.clock, 100)
    expect([count > 0, countFetches()]).toEqual([true, count])
  })
})

test('a consumer follows a leader that only the old leader’s response names', async () => {
  const { cluster, partitions, assign, consumer, read } = await begin([1], quick, { brokers: 2 })
  append(partitions[0]!, ['a'])
  cluster.fenced.add(2)
  cluster.brokers.get(2)!.on(fetch, cluster.brokers.get(1)!.scriptOf(fetch) as never)
  cluster.brokers.get(1)!.edit(fetch, (response) => {
    response.nodeEndpoints = [{ nodeId: 2, host: 'b2', port: 9092, rack: null }]
    Object.assign(response.responses[0]!.partitions[0]!, {
      errorCode: code('NOT_LEADER_OR_FOLLOWER'),
      currentLeader: { leaderId: 2, leaderEpoch: 1 },
    })
  })
  assign()
  consumer.seek(at(), 0n)
  expect(await read(1, 50)).toEqual(['a'])
})

test('fetched records are still returned if the next offset has been deleted', async () => {
  const { cluster, partitions, assign, read } = await begin([1], quick)
  append(partitions[0]!, ['a', 'b'])
  assign()
  expect(await read(1)).toEqual(['a'])
  append(partitions[0]!, ['deleted'])
  append(partitions[0]!, ['d'])
  partitions[0]!.logStartOffset = 3n
  await pass(cluster.clock, 25)
  expect(await read(2)).toEqual(['b', 'd'])
})

test.each([
  [1, 64 * 1024],
  [100_000, 200_000],
])('a short read with fetch.min.bytes=%s asks for %s bytes', async (fetchMinBytes, expected) => {
  const found = await begin([1], { ...quick, fetchMinBytes, fetchMaxBytes: 200_000 })
  const sizes: number[] = []
  found.cluster.brokers.get(1)!.edit(fetch, (_, { request }) => sizes.push(request.maxBytes))
  append(found.partitions[0]!, ['a'])
  found.consumer.expect(1)
  found.assign()
  await found.read(1)
  expect(sizes[0]).toBe(expected)
})

describe('a consumer that validates its position at a new leader (KIP-320)', () => {
  type EpochEnd = ResponseOf<typeof offsetForLeaderEpoch>['topics'][number]['partitions'][number]

  /** The consumer has read a and b. The new leader has only a, and then c and d. */
  async function diverge(autoOffsetReset: 'earliest' | 'none') {
    const found = await begin([1], { ...quick, autoOffsetReset }, { brokers: 2 })
    const partition = found.partitions[0]!
    for (const value of 'ab') append(partition, [value])
    found.assign()
    found.consumer.seek(at(), 0n)
    await found.read(2)
    found.cluster.move('t', 0, 2)
    partition.batches.pop()
    for (const value of 'cd') append(partition, [value])
    return { ...found, leader: found.cluster.brokers.get(2)! }
  }

  test.each<[string, Partial<EpochEnd>, first: string]>([
    ['asks again after an error', { errorCode: code('UNKNOWN_LEADER_EPOCH'), endOffset: 9n }, 'c'],
    ['asks again after a response for another partition', { partition: 7, endOffset: 9n }, 'c'],
    ['resets it if the leader knows no end', { endOffset: -1n }, 'a'],
    ['resets it if the leader knows no epoch', { leaderEpoch: -1 }, 'a'],
  ])('%s', async (_why, fields, first) => {
    const { leader, read } = await diverge('earliest')
    leader.edit(offsetForLeaderEpoch, ({ topics }, { count }) => {
      if (count === 0) Object.assign(topics[0]!.partitions[0]!, fields)
    })
    expect(await read(1)).toEqual([first])
  })

  test('asks again after a lost connection', async () => {
    const { leader, read } = await diverge('earliest')
    leader.edit(offsetForLeaderEpoch, (_, { call, count }) => count === 0 && call.drop())
    expect(await read(1)).toEqual(['c'])
  })

  test('ignores the response after a seek', async () => {
    const { leader, consumer, read } = await diverge('earliest')
    leader.edit(offsetForLeaderEpoch, () => consumer.seek(at(), 2n))
    expect(await read(1)).toEqual(['d'])
  })

  test('throws with auto.offset.reset=none', async () => {
    const { read } = await diverge('none')
    await expect(read(1)).rejects.toThrow('Truncated partition t-0 at 2, which ends at 1')
  })
})

describe('a consumer that looks up its first offset', () => {
  test.each([
    ['the first record of that age', 5000n, 1n],
    ['the end if all records are older', 500n, 2n],
  ])('starts by duration at %s', async (_why, ageMs, position) => {
    const found = await begin([1], { ...quick, autoOffsetReset: { ageMs } })
    const now = BigInt(found.cluster.clock.now())
    for (const age of [9000n, 1000n])
      append(found.partitions[0]!, ['v'], { baseTimestamp: now - age })
    found.assign()
    await play(found.cluster.clock, found.consumer.poll(50))
    expect(found.consumer.position(at())).toBe(position)
  })

  test.each([
    ['asks again for the earliest one if the leader has none', { offset: -1n }, false, 'a'],
    ['ignores the offset after a seek', {}, true, 'b'],
    [
      'ignores a refusal after a seek',
      { errorCode: code('TOPIC_AUTHORIZATION_FAILED') },
      true,
      'b',
    ],
  ])('%s', async (_why, fields, seeks, first) => {
    const { cluster, partitions, consumer, assign, read } = await begin([1], quick)
    append(partitions[0]!, ['a', 'b'])
    cluster.brokers.get(1)!.edit(listOffsets, ({ topics }, { count }) => {
      if (count === 0) Object.assign(topics[0]!.partitions[0]!, fields)
      if (seeks) consumer.seek(at(), 1n)
    })
    assign()
    expect(await read(1)).toEqual([first])
  })

  test('throws a refusal although another partition only has no leader', async () => {
    const { cluster, assign, read } = await begin([-1, 1], { defaultApiTimeoutMs: 50 })
    const error = 'TOPIC_AUTHORIZATION_FAILED'
    cluster.brokers.get(1)!.edit(listOffsets, ({ topics }) => {
      topics[0]!.partitions[0]!.errorCode = code(error)
    })
    assign()
    await expect(read(1)).rejects.toMatchObject({ error })
  })
})

test.each([
  ['INVALID_TOPIC_EXCEPTION', 'Invalid topics: [t]'],
  ['TOPIC_AUTHORIZATION_FAILED', 'Not authorized to access topics: [t]'],
] as const)('poll throws if the metadata has %s', async (error, message) => {
  const { cluster, consumer, read } = await begin([1])
  cluster.brokers.get(1)!.edit(metadata, ({ topics }) => {
    for (const topic of topics) Object.assign(topic, { errorCode: code(error), partitions: [] })
  })
  consumer.follow({ topics: ['t'] })
  await expect(read(1)).rejects.toMatchObject({ error, message })
})

test('a consumer without a group continues in a topic that stale metadata left out', async () => {
  const { cluster, partitions, consumer, read } = await begin([1], quick)
  append(partitions[0]!, ['a'])
  consumer.follow({ topics: ['t'] })
  expect(await read(1)).toEqual(['a'])
  const topic = cluster.topics.get('t')!
  cluster.topics.delete('t')
  await read(1, 400)
  expect(consumer.assignment()).toEqual([])
  cluster.topics.set('t', topic)
  append(partitions[0]!, ['b'])
  expect(await read(1)).toEqual(['b'])
})

test('a consumer without a group starts anew in a topic that vanished before it had a position', async () => {
  const { cluster, partitions, consumer, read } = await begin([-1], quick)
  append(partitions[0]!, ['a'])
  consumer.follow({ topics: ['t'] })
  await read(1, 20)
  const topic = cluster.topics.get('t')!
  cluster.topics.delete('t')
  await play(cluster.clock, consumer.cluster.refresh())
  await read(1, 5)
  expect(consumer.assignment()).toEqual([])
  partitions[0]!.leader = 1
  cluster.topics.set('t', topic)
  expect(await read(1)).toEqual(['a'])
})

test('an old message is never transactional, whatever its timestamp', () => {
  const bytes = messages(1, 0, ['k=v'])[0]!
  // A batch of magic 2 has its attributes here.
  bytes.fill(0x10, 21, 23)
  const fetched = { ...at(), bytes, startOffset: 0n, aborted: null, checkCrcs: false }
  const run = new RecordRun(fetched, new RecordCursor())
  expect([run.next(), run.isTransactional]).toEqual([true, false])
})

test('a consumer that seeks during a fetch drops its response', async () => {
  const { cluster, partitions, consumer, assign, read } = await begin([1], quick)
  for (const value of 'abc') append(partitions[0]!, [value])
  cluster.brokers.get(1)!.edit(fetch, (_, { count }) => count === 0 && consumer.seek(at(), 0n))
  assign()
  consumer.seek(at(), 2n)
  expect(await read(4)).toEqual(['a', 'b', 'c'])
})
