import { describe, expect, test, vi } from 'vitest'
import { Consumer } from '../../src/client/consumer.ts'
import { fetch } from '../../src/protocol/apis/fetch.ts'
import { offsetForLeaderEpoch } from '../../src/protocol/apis/offset-for-leader-epoch.ts'
import type { BatchFields } from '../../src/protocol/batch/fields.ts'
import { recordValue } from '../../src/protocol/batch/reader.ts'
import { append, at, begin } from './support/lone-consumer.ts'
import type { ScriptedPartition } from './support/scripted-cluster.ts'
import { pass, play } from './support/time.ts'

describe('a consumer', () => {
  test('reads all records, in the order of each partition', async () => {
    const { partitions, assign, read } = await begin([1, 1])
    for (let i = 0; i < 50; i++) append(partitions[i % 2]!, [`${i} a`, `${i} b`, `${i} c`])
    assign()
    const values = await read(150)
    expect(values).toHaveLength(150)
    for (const parity of [0, 1]) {
      const ours = values.filter((value) => Number(value.split(' ')[0]) % 2 === parity)
      const expected = Array.from({ length: 25 }, (_, i) => 2 * i + parity)
      expect(ours).toEqual(expected.flatMap((i) => [`${i} a`, `${i} b`, `${i} c`]))
    }
  })

  test('returns records that are appended while it waits', async () => {
    const { cluster, partitions, assign, read } = await begin([1])
    assign()
    const reading = read(2, 10_000)
    await pass(cluster.clock, 700)
    append(partitions[0]!, ['late', 'later'])
    expect(await reading).toEqual(['late', 'later'])
  })

  test('continues in the middle of a batch after a seek', async () => {
    const { partitions, consumer, assign, read } = await begin([1])
    append(partitions[0]!, ['a', 'b', 'c'])
    append(partitions[0]!, ['d', 'e'])
    assign()
    consumer.seek(at(), 1n)
    expect(await read(4)).toEqual(['b', 'c', 'd', 'e'])
  })

  test('reads only new records with auto.offset.reset=latest', async () => {
    const { cluster, partitions, assign, read } = await begin([1], { autoOffsetReset: 'latest' })
    append(partitions[0]!, ['old'])
    assign()
    expect(await read(1)).toEqual([])
    append(partitions[0]!, ['new'])
    await pass(cluster.clock, 10)
    expect(await read(1)).toEqual(['new'])
  })

  test('returns the rest of an unfinished run at the next poll', async () => {
    const { cluster, partitions, consumer, assign } = await begin([1])
    append(partitions[0]!, ['a', 'b', 'c'])
    assign()
    const first = await play(cluster.clock, consumer.poll(1000))
    expect(first!.next()).toBe(true)
    expect(consumer.position(at())).toBe(1n)
    const second = await play(cluster.clock, consumer.poll(1000))
    expect(second!.next()).toBe(true)
    expect(second!.offset()).toBe(1n)
    expect(second!.next()).toBe(true)
    expect(second!.next()).toBe(false)
    expect(consumer.position(at())).toBe(3n)
  })

  test('skips a paused partition, and continues at its position after resume', async () => {
    const { partitions, consumer, assign, read } = await begin([1, 1])
    append(partitions[0]!, ['a', 'b'])
    append(partitions[1]!, ['c'])
    assign()
    consumer.pause([at(0)])
    expect(await read(3)).toEqual(['c'])
    consumer.resume([at(0)])
    expect(await read(2)).toEqual(['a', 'b'])
  })

  test('stops fetching ahead when the buffer of a partition is full', async () => {
    const { cluster, partitions, consumer, assign } = await begin([1], {
      maxPartitionFetchBytes: 200,
      prefetchBytes: 1000,
    })
    for (let i = 0; i < 200; i++) append(partitions[0]!, [`record ${i}`])
    assign()
    await play(cluster.clock, consumer.poll(1000))
    await pass(cluster.clock, 500)
    const fetches = cluster.brokers.get(1)!.requests.filter((name) => name === 'Fetch').length
    expect(fetches).toBeGreaterThan(3)
    expect(fetches).toBeLessThan(12)
  })

  test('that reuses memory: returns all records, and needs few buffers for many responses', async () => {
    const maxPartitionFetchBytes = 300_000
    const options = { maxPartitionFetchBytes, prefetchBytes: 1, reusesMemory: true }
    const { cluster, partitions, consumer, assign } = await begin([1], options)
    const letters = [...'abcdefghij']
    for (const letter of letters) append(partitions[0]!, [letter.repeat(maxPartitionFetchBytes)])
    assign()
    const read: string[] = []
    const buffers = new Set<ArrayBufferLike>()
    while (read.length < letters.length) {
      const run = await play(cluster.clock, consumer.poll(1000))
      while (run?.next()) {
        const value = Buffer.from(recordValue(run.cursor)!)
        expect(value.equals(Buffer.alloc(value.length, value[0]))).toBe(true)
        read.push(value.toString('latin1', 0, 1))
        buffers.add(run.cursor.bytes.buffer)
      }
    }
    expect(read).toEqual(letters)
    expect(buffers.size).toBeLessThan(5)
  })

  test('returns from poll after wakeup', async () => {
    const { cluster, consumer, assign } = await begin([1])
    assign()
    const polling = consumer.poll(1_000_000)
    await pass(cluster.clock, 100)
    consumer.wakeup()
    expect(await play(cluster.clock, polling)).toBeNull()
    expect(cluster.clock.monotonic()).toBeLessThan(1000)
  })
})

describe('a consumer of transactions', () => {
  const transactional = (producerId: bigint): BatchFields => ({
    producerId,
    producerEpoch: 0,
    baseSequence: 0,
    transactional: true,
  })
  const marker = (producerId: bigint): BatchFields => ({
    ...transactional(producerId),
    control: true,
  })

  function fill(partition: ScriptedPartition): void {
    append(partition, ['plain 0'])
    append(partition, ['aborted 1', 'aborted 2'], transactional(7n))
    append(partition, ['kept 3'], transactional(8n))
    append(partition, ['ABORT'], marker(7n))
    append(partition, ['COMMIT'], marker(8n))
    append(partition, ['kept 6'], transactional(7n))
    append(partition, ['COMMIT'], marker(7n))
    append(partition, ['plain 8'])
  }

  test('returns only committed records with read_committed', async () => {
    const { cluster, partitions, consumer, assign, read } = await begin([1], {
      isolationLevel: 'read_committed',
    })
    fill(partitions[0]!)
    cluster.aborted = [{ producerId: 7n, firstOffset: 1n }]
    assign()
    expect(await read(10)).toEqual(['plain 0', 'kept 3', 'kept 6', 'plain 8'])
    expect(consumer.position(at())).toBe(9n)
  })

  test('returns all records but no markers with read_uncommitted', async () => {
    const { partitions, assign, read } = await begin([1])
    fill(partitions[0]!)
    assign()
    const all = ['plain 0', 'aborted 1', 'aborted 2', 'kept 3', 'kept 6', 'plain 8']
    expect(await read(10)).toEqual(all)
  })

  test('moves its position past a response with nothing but a marker', async () => {
    const { cluster, partitions, consumer, assign, read } = await begin([1])
    append(partitions[0]!, ['COMMIT'], marker(7n))
    assign()
    expect(await read(1)).toEqual([])
    await pass(cluster.clock, 10)
    expect(consumer.position(at())).toBe(1n)
  })
})

describe('a consumer continues or reports an error', () => {
  test('when the leader moves: it validates its position at the new leader and continues', async () => {
    const { cluster, partitions, assign, read } = await begin([1], {}, { brokers: 2 })
    append(partitions[0]!, ['a'])
    assign()
    expect(await read(1)).toEqual(['a'])
    cluster.move('t', 0, 2)
    append(partitions[0]!, ['b'])
    expect(await read(1, 10_000)).toEqual(['b'])
    expect(cluster.brokers.get(2)!.requests).toContain('Fetch')
    expect(cluster.brokers.get(2)!.requests).toContain('OffsetForLeaderEpoch')
  })

  test('when its connection breaks: it connects again', async () => {
    const { cluster, partitions, assign, read } = await begin([1])
    append(partitions[0]!, ['a'])
    assign()
    expect(await read(1)).toEqual(['a'])
    cluster.brokers.get(1)!.dropAll()
    append(partitions[0]!, ['b'])
    expect(await read(1, 10_000)).toEqual(['b'])
  })

  test('when the broker is unreachable for a while: it continues afterwards', async () => {
    const { cluster, partitions, assign, read } = await begin([1])
    append(partitions[0]!, ['a'])
    assign()
    expect(await read(1)).toEqual(['a'])
    cluster.net.unreachable.add('b1:9092')
    cluster.brokers.get(1)!.dropAll()
    const reading = read(1, 60_000)
    await pass(cluster.clock, 3000)
    append(partitions[0]!, ['b'])
    cluster.net.unreachable.delete('b1:9092')
    expect(await reading).toEqual(['b'])
  })

  test.each([
    'LEADER_NOT_AVAILABLE',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'OFFSET_NOT_AVAILABLE',
    'KAFKA_STORAGE_ERROR',
    'REPLICA_NOT_AVAILABLE',
  ] as const)('when a Fetch gets %s: it retries', async (error) => {
    const { cluster, partitions, assign, read } = await begin([1])
    append(partitions[0]!, ['a'])
    let left = 3
    cluster.fetchFault = () => (left-- > 0 ? error : null)
    assign()
    expect(await read(1, 10_000)).toEqual(['a'])
  })

  test.each([
    { error: 'TOPIC_AUTHORIZATION_FAILED' as const, text: 'Not authorized to access topics: [t]' },
    {
      error: 'CORRUPT_MESSAGE' as const,
      text: 'Encountered corrupt message when fetching offset 0 for topic-partition t-0',
    },
  ])(
    'when a Fetch gets $error: poll throws, and the next request comes after a back-off',
    async ({ error, text }) => {
      const { cluster, partitions, assign, read } = await begin([1])
      append(partitions[0]!, ['a'])
      cluster.fetchFault = () => error
      assign()
      await expect(read(1)).rejects.toMatchObject({ error, message: text })
      await pass(cluster.clock, 1000)
      const { requests } = cluster.brokers.get(1)!
      expect(requests.filter((name) => name === 'Fetch').length).toBeLessThan(15)
    },
  )

  test('when a batch is corrupt: poll throws', async () => {
    const { partitions, assign, read } = await begin([1])
    append(partitions[0]!, ['a', 'b'])
    partitions[0]!.batches[0]![70]! ^= 1
    assign()
    await expect(read(1)).rejects.toMatchObject({ error: 'CORRUPT_MESSAGE' })
  })

  test.each([
    { reset: 'earliest' as const, expected: ['c'] },
    { reset: 'latest' as const, expected: [] },
  ])(
    'when its position is no longer in the log: it continues at the $reset offset',
    async ({ reset, expected }) => {
      const { partitions, consumer, assign, read } = await begin([1], { autoOffsetReset: reset })
      append(partitions[0]!, ['a', 'b'])
      append(partitions[0]!, ['c'])
      partitions[0]!.batches.shift()
      partitions[0]!.logStartOffset = 2n
      assign()
      consumer.seek(at(), 0n)
      expect(await read(1)).toEqual(expected)
    },
  )

  test('when its position is no longer in the log with auto.offset.reset=none: poll throws', async () => {
    const { partitions, consumer, assign, read } = await begin([1], { autoOffsetReset: 'none' })
    partitions[0]!.logStartOffset = 2n
    assign()
    consumer.seek(at(), 0n)
    await expect(read(1)).rejects.toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' })
  })

  test('when there is no committed offset with auto.offset.reset=none: poll throws', async () => {
    const { assign, read } = await begin([1], { autoOffsetReset: 'none' })
    assign()
    await expect(read(1)).rejects.toMatchObject({
      message: 'Undefined offset with no reset policy for partitions: [t-0]',
    })
  })

  test('when the new leader lacks records that were read: it continues at the end of that log', async () => {
    const { cluster, partitions, assign, read } = await begin([1], {}, { brokers: 2 })
    append(partitions[0]!, ['a'])
    append(partitions[0]!, ['lost b', 'lost c'])
    assign()
    expect(await read(3)).toEqual(['a', 'lost b', 'lost c'])
    partitions[0]!.batches.pop()
    cluster.move('t', 0, 2)
    append(partitions[0]!, ['new b'])
    append(partitions[0]!, ['new c', 'new d'])
    expect(await read(3, 10_000)).toEqual(['new b', 'new c', 'new d'])
  })

  test('when the new leader lacks records in the buffer: it drops them and reads those of the new leader', async () => {
    const { cluster, partitions, consumer, assign, read } = await begin([1], {}, { brokers: 2 })
    append(partitions[0]!, ['a'])
    append(partitions[0]!, ['lost b', 'lost c'])
    assign()
    expect(await read(1)).toEqual(['a'])
    partitions[0]!.batches.pop()
    cluster.move('t', 0, 2)
    append(partitions[0]!, ['new b'])
    append(partitions[0]!, ['new c', 'new d'])
    await pass(cluster.clock, 2000)
    // The application polls, and then takes long to process the records.
    await play(cluster.clock, consumer.poll(10))
    await pass(cluster.clock, 2000)
    expect(await read(3, 10_000)).toEqual(['new b', 'new c', 'new d'])
  })

  test('when the leader moves while records are in the buffer: it returns them once', async () => {
    const { cluster, partitions, consumer, assign, read } = await begin([1], {}, { brokers: 2 })
    append(partitions[0]!, ['a', 'b', 'c'])
    append(partitions[0]!, ['d'])
    assign()
    // After a seek there is no leader epoch, so that the position cannot be validated.
    consumer.seek(at(), 1n)
    expect(await read(1)).toEqual(['b'])
    cluster.move('t', 0, 2)
    await pass(cluster.clock, 2000)
    expect(await read(3)).toEqual(['c', 'd'])
    expect(consumer.position(at())).toBe(4n)
  })

  test.each(['Fetch', 'OffsetForLeaderEpoch'] as const)(
    'when the response to %s lacks the partition: it retries after a back-off',
    async (name) => {
      const { cluster, partitions, assign, read } = await begin([1], {}, { brokers: 2 })
      append(partitions[0]!, ['a'])
      assign()
      expect(await read(1)).toEqual(['a'])
      cluster.move('t', 0, 2)
      const leader = cluster.brokers.get(2)!
      const api = name === 'Fetch' ? fetch : offsetForLeaderEpoch
      const answer = leader.scriptOf(api)!
      leader.on(api, () => ({ topics: [], responses: [] }) as never)
      const reading = read(1, 60_000)
      await pass(cluster.clock, 3000)
      // Both waits advance the clock: 6 s, with a back-off of 100 ms between two requests.
      const count = leader.requests.filter((each) => each === name).length
      expect(count).toBeGreaterThan(1)
      expect(count).toBeLessThan(100)
      leader.on(api, answer as never)
      append(partitions[0]!, ['b'])
      expect(await reading).toEqual(['b'])
    },
  )
})

test('a consumer closes its own connections, but not those of a shared cluster', async () => {
  const { cluster, consumer } = await begin([1])
  const close = vi.spyOn(consumer.cluster, 'close')
  await play(cluster.clock, new Consumer(consumer.cluster).close())
  expect(close).not.toHaveBeenCalled()
  await play(cluster.clock, Promise.all([consumer.close(), consumer.close()]))
  expect(close).toHaveBeenCalledOnce()
  await expect(consumer.poll(0)).rejects.toThrow('already been closed')
})

test('a consumer refuses a partition that it no longer has, and a group without an ID', async () => {
  const { consumer, assign } = await begin([1, 1])
  assign()
  consumer.seek(at(0), 5n)
  consumer.assign([at(0)])
  expect(consumer.position(at(0))).toBe(5n)
  expect(() => consumer.seek(at(1), 0n)).toThrow('t-1 is not assigned')
  expect(() => consumer.subscribe({ topics: ['t'] })).toThrow('valid group.id')
})

test('a member without partitions revokes none when it closes', async () => {
  const { cluster, consumer } = await begin([1], { groupId: 'g' })
  const revoked = vi.fn()
  consumer.subscribe({ topics: ['t'] }, { revoked })
  await play(cluster.clock, consumer.close())
  expect(revoked).not.toHaveBeenCalled()
})

test("a malformed record before the position doesn't move the position back", async () => {
  const { partitions, consumer, assign, read } = await begin([1], { checkCrcs: false })
  append(partitions[0]!, ['a', 'b', 'c'])
  const firstRecordLengthAt = 61
  partitions[0]!.batches[0]![firstRecordLengthAt] = 0x7e
  assign()
  consumer.seek(at(), 2n)
  await expect(read(1)).rejects.toThrow()
  expect(consumer.position(at())).toBe(2n)
})
