import { expect, test } from 'vitest'
import { partitionForKey } from '../../../src/base/murmur2.ts'
import { Cluster } from '../../../src/client/cluster.ts'
import { continueQuery, isComplete } from '../../../src/inspect/messages/coverage.ts'
import { notSearched } from '../../../src/inspect/messages/not-searched.ts'
import { searchMessages } from '../../../src/inspect/messages/search.ts'
import type { Bookmark, MessageQuery, MessageView } from '../../../src/inspect/messages/types.ts'
import { fetch } from '../../../src/protocol/apis/fetch.ts'
import { controlKey } from '../../../src/protocol/batch/control.ts'
import { encodeBatch, type NewRecord } from '../../../src/protocol/batch/encode.ts'
import type { BatchFields } from '../../../src/protocol/batch/fields.ts'
import {
  endOffset,
  ScriptedCluster,
  type ScriptedPartition,
} from '../../client/support/scripted-cluster.ts'
import { pass, play } from '../../client/support/time.ts'

const bytes = (text: string) => Buffer.from(text)

type Written = { value?: string | null; key?: string; at?: number; headers?: NewRecord['headers'] }

function append(
  partition: ScriptedPartition,
  written: readonly Written[],
  fields: BatchFields = {},
) {
  const batch = encodeBatch(
    { baseOffset: endOffset(partition), ...fields },
    written.map(({ value = '', key, at = 1, headers = [] }) => ({
      key: key === undefined ? null : bytes(key),
      value: value === null ? null : bytes(value),
      timestamp: BigInt(at),
      headers,
    })),
  )
  partition.batches.push(batch)
}

async function begin(partitionCount: number, { brokers = 1 } = {}) {
  const scripted = await ScriptedCluster.start(brokers)
  const leaders = Array.from({ length: partitionCount }, (_, index) => 1 + (index % brokers))
  const partitions = scripted.addTopic('t', leaders)
  const cluster = new Cluster(scripted.options())
  const search = async (query: Partial<MessageQuery>, signal?: AbortSignal) => {
    const found: MessageView[] = []
    let skipped = 0
    let bookmark: Bookmark | undefined
    const searching = searchMessages(
      cluster,
      { topic: 't', from: 'newest', ...query },
      {
        onFound: (messages, more) => {
          found.push(...messages)
          skipped += more.skipped
        },
        onAdvance: (reached) => {
          bookmark = reached
        },
        ...(signal === undefined ? {} : { signal }),
      },
    )
    const result = await play(scripted.clock, searching)
    return {
      result,
      skipped,
      bookmark,
      found,
      values: found.map(({ value }) => value?.text ?? null),
    }
  }
  /** Follows the topic while `act` runs. Returns the query that continues there, too. */
  const follow = async (query: Partial<MessageQuery>, act: () => unknown = () => {}) => {
    const stop = new AbortController()
    const following = search(query, stop.signal)
    await pass(scripted.clock, 1000)
    await act()
    await pass(scripted.clock, 5000)
    stop.abort()
    const { values, bookmark, result } = await following
    const rest = {
      from: { newer: bookmark?.next ?? [] },
      offline: bookmark?.offline,
      follows: true,
    }
    return { values, rest, notes: notSearched(result.progress) }
  }
  const addPartition = () => {
    partitions.push(scripted.addTopic('spare', [1])[0]!)
    return partitions.at(-1)!
  }
  return { scripted, cluster, partitions, search, follow, addPartition }
}

/** Ten records in each partition. The partitions take turns, with a second between two records. */
async function filled(partitionCount = 3) {
  const begun = await begin(partitionCount)
  for (let i = 0; i < 10; i++) {
    for (const [index, partition] of begun.partitions.entries()) {
      const number = i * partitionCount + index
      append(partition, [{ value: `v${number}`, at: 1000 * number, key: `k${number}` }])
    }
  }
  return begun
}

test('a search returns the newest records first, and can continue in both directions', async () => {
  const { search, partitions } = await filled()
  const first = await search({ limit: 4 })
  expect(first.values).toEqual(['v29', 'v28', 'v27', 'v26'])
  expect(first.result.why).toBe('limit')
  const second = await search({ from: { older: first.result.older! }, limit: 4 })
  expect(second.values).toEqual(['v25', 'v24', 'v23', 'v22'])
  append(partitions[1]!, [{ value: 'new', at: 40_000 }])
  const newer = await search({ from: { newer: first.result.newer } })
  expect(newer.values).toEqual(['new'])
  const rest = await search({ from: { older: second.result.older! } })
  expect(rest.values).toHaveLength(22)
  expect(rest.result).toMatchObject({ why: 'end', older: null })
})

test('a search can start at the oldest record, an offset or a time', async () => {
  const { search } = await filled()
  expect((await search({ from: 'oldest', limit: 3 })).values).toEqual(['v0', 'v1', 'v2'])
  expect((await search({ from: { offset: 9n } })).values).toEqual(['v27', 'v28', 'v29'])
  const fromTime = await search({ from: { time: 14_500 }, limit: 2 })
  expect(fromTime.values).toEqual(['v15', 'v16'])
  const before = await search({ from: { older: fromTime.result.older! }, limit: 2 })
  expect(before.values).toEqual(['v14', 'v13'])
  const range = { since: 3000, until: 6000 }
  expect((await search(range)).values).toEqual(['v5', 'v4', 'v3'])
  expect((await search({ from: 'oldest', partitions: [2], limit: 2 })).values).toEqual(['v2', 'v5'])
})

test.each([
  { filter: { text: 'needle' }, found: ['needle in the value', 'key', 'name', 'header'] },
  { filter: { text: 'NEEDLE' }, found: [] },
  {
    filter: { text: 'nEEdle', ignoresCase: true },
    found: ['needle in the value', 'key', 'name', 'header'],
  },
  { filter: { text: 'ÄRGER', ignoresCase: true }, found: ['ärger'] },
  { filter: { where: ['$.id=9007199254740993'] }, found: ['{"id":9007199254740993}'] },
  { filter: { text: 'e', where: ['header.trace=needle'] }, found: ['header'] },
  { filter: { text: 'keyvalue' }, found: [] },
])('the filter $filter finds the right records', async ({ filter, found }) => {
  const { search, partitions } = await begin(1)
  const written = [
    { value: 'needle in the value' },
    { value: 'key', key: 'a needle' },
    { value: 'name', headers: [{ key: 'needle', value: null }] },
    { value: 'header', headers: [{ key: 'trace', value: bytes('needle') }] },
    { value: 'ärger' },
    { value: '{"id":9007199254740993}' },
    { value: '{"id":9007199254740992}' },
    { value: 'value', key: 'key' },
  ]
  append(partitions[0]!, written)
  append(partitions[0]!, written, { compression: 'gzip' })
  expect((await search({ from: 'oldest', filter })).values).toEqual([...found, ...found])
  expect((await search({ filter })).values).toEqual([...found, ...found].reverse())
})

test('a search for a key lists its records from all partitions, the newest first', async () => {
  const { search, partitions } = await begin(4)
  for (const [index, partition] of partitions.entries()) {
    append(partition, [
      { key: 'user-1', value: `in ${index}`, at: 1000 * (index + 1) },
      { key: 'user-10', at: 9000 },
    ])
  }
  const { values } = await search({ filter: { key: 'user-1' } })
  expect(values).toEqual(['in 3', 'in 2', 'in 1', 'in 0'])
})

const ownPartition = partitionForKey(bytes('user-1'), 4)
const otherPartition = (ownPartition + 1) % 4

test.each([
  { how: 'in all partitions', query: {} },
  { how: 'in a chosen partition', query: { partitions: [otherPartition] } },
])('a search $how finds a key that another hash has placed', async ({ query }) => {
  const { search, partitions } = await begin(4)
  append(partitions[otherPartition]!, [{ key: 'user-1', value: 'elsewhere' }])
  const { values, result } = await search({ ...query, filter: { key: 'user-1' } })
  expect(values).toEqual(['elsewhere'])
  expect(isComplete(result)).toBe(true)
})

test('a search for a key continues after a partition was added', async () => {
  const { search, partitions, addPartition, cluster, scripted } = await begin(4)
  append(
    partitions[otherPartition]!,
    ['a', 'b', 'c'].map((value) => ({ key: 'user-1', value })),
  )
  const query = { topic: 't', from: 'newest', filter: { key: 'user-1' }, limit: 2 } as const
  const first = await search(query)
  addPartition()
  await play(scripted.clock, cluster.metadata(['t']))
  const rest = await search(continueQuery(query, first.result)!)
  expect([first.values, rest.values]).toEqual([['c', 'b'], ['a']])
})

test.each([
  { times: [12, 9, 1], later: 0, found: ['9'], isWhole: true },
  { times: [9, 12, 9.5], later: 0, found: ['9', '9.5'], isWhole: true },
  { times: [12, 9, 1], later: 20_000, found: ['9'], isWhole: true },
  { times: [9, 12, 9.5], later: 20_000, found: ['9'], isWhole: false },
])(
  'a search from 9 to 10 in $times and $later later records knows whether it is complete',
  async ({ times, later, found, isWhole }) => {
    const { search, partitions } = await begin(1)
    for (const time of times) append(partitions[0]!, [{ value: `${time}`, at: 1000 * time }])
    if (later > 0) append(partitions[0]!, Array(later).fill({ at: 13_000 }))
    const { values, result } = await search({ from: 'oldest', since: 9000, until: 10_000 })
    expect([values, isComplete(result)]).toEqual([found, isWhole])
  },
)

test('a search leaves out markers, and aborted records on request, and counts only records', async () => {
  const { search, partitions, scripted } = await begin(1)
  const [partition] = partitions
  append(partition!, [{ value: 'committed' }])
  append(partition!, [{ value: 'aborted' }], {
    producerId: 5n,
    producerEpoch: 0,
    transactional: true,
  })
  const marker = { key: controlKey('ABORT'), value: Buffer.alloc(6) }
  const fields = { producerId: 5n, producerEpoch: 0, transactional: true, control: true }
  partition!.batches.push(encodeBatch({ baseOffset: 2n, ...fields }, [marker]))
  scripted.aborted = [{ producerId: 5n, firstOffset: 1n }]
  const all = await search({})
  expect(all.values).toEqual(['aborted', 'committed'])
  expect(all.result.progress.tested).toBe(2)
  expect((await search({ isCommittedOnly: true })).values).toEqual(['committed'])
})

test('a search finds a rare match in a compacted partition with large gaps', async () => {
  const { search, partitions } = await begin(1)
  const [partition] = partitions
  for (let offset = 0n; offset < 5_000_000n; offset += 100_000n) {
    const value = offset === 300_000n ? 'wanted' : 'other'
    const batch = encodeBatch({ baseOffset: offset }, [{ key: null, value: bytes(value) }])
    partition!.batches.push(batch)
  }
  const { values, result } = await search({ filter: { text: 'wanted' }, limit: 1 })
  expect(values).toEqual(['wanted'])
  expect(result.progress.tested).toBeLessThanOrEqual(50)
})

test('a search skips records that retention deletes meanwhile', async () => {
  const { search, partitions, scripted } = await filled(1)
  const [partition] = partitions
  let requests = 0
  scripted.fetchFault = () => {
    if (++requests === 1) {
      partition!.batches.splice(0, 5)
      partition!.logStartOffset = 5n
    }
    return null
  }
  expect((await search({ from: 'oldest' })).values).toEqual(['v5', 'v6', 'v7', 'v8', 'v9'])
})

test('a search continues after the leader has moved', async () => {
  const { search, partitions, scripted } = await begin(1, { brokers: 2 })
  append(partitions[0]!, [{ value: 'a' }])
  let requests = 0
  scripted.fetchFault = () => {
    if (++requests === 1) scripted.move('t', 0, 2)
    return null
  }
  expect((await search({})).values).toEqual(['a'])
})

test('a search continues after a corrupt batch', async () => {
  const { search, partitions } = await begin(1)
  append(partitions[0]!, [{ value: 'before' }])
  append(partitions[0]!, [{ value: 'broken' }])
  // Change the length of the record.
  partitions[0]!.batches[1]![61] = 0x7e
  append(partitions[0]!, [{ value: 'after' }])
  const { values, result } = await search({ filter: { text: 'e' } })
  expect(values).toEqual(['after', 'before'])
  expect(result.progress.unreadable).toBe(1)
})

test('a search reports a partition without a leader', async () => {
  const { search, scripted } = await filled(2)
  scripted.move('t', 1, -1)
  const { values, result } = await search({ limit: 2 })
  expect(values).toEqual(['v18', 'v16'])
  expect(notSearched(result.progress)).toEqual([
    expect.stringMatching(/^partition 1 has no leader and was skipped; .* broker 1/),
  ])
})

test('a live search returns new records until it is stopped, and the offsets where it stopped', async () => {
  const { search, partitions, scripted } = await filled(2)
  const stop = new AbortController()
  const live = search({ from: 'live', limit: 3 }, stop.signal)
  await pass(scripted.clock, 1000)
  append(partitions[0]!, [{ value: 'one', at: 50_000 }])
  await pass(scripted.clock, 1000)
  const many = Array.from({ length: 10 }, (_, i) => ({ value: `m${i}`, at: 60_000 + i }))
  for (const each of many) append(partitions[1]!, [each])
  await pass(scripted.clock, 1000)
  stop.abort()
  const { values, skipped, result } = await live
  expect(values).toEqual(['one', 'm7', 'm8', 'm9'])
  expect(skipped).toBe(7)
  expect(result).toMatchObject({ why: 'stopped', progress: { tested: 11, found: 11 } })
  expect(result.newer).toEqual([
    { partition: 0, offset: 11n, leaderEpoch: 0 },
    { partition: 1, offset: 20n, leaderEpoch: 0 },
  ])
})

test('a search that follows a topic first returns the existing records', async () => {
  const { search, partitions, scripted } = await filled(1)
  const stop = new AbortController()
  const following = search({ from: { offset: 8n }, follows: true }, stop.signal)
  await pass(scripted.clock, 1000)
  append(partitions[0]!, [{ value: 'new', at: 50_000 }])
  await pass(scripted.clock, 1000)
  stop.abort()
  expect((await following).values).toEqual(['v8', 'v9', 'new'])
})

test('a live search for a key reads every partition', async () => {
  const { follow, partitions } = await begin(4)
  const { values } = await follow({ from: 'live', filter: { key: 'user-1' } }, () =>
    append(partitions[otherPartition]!, [{ key: 'user-1', value: 'elsewhere' }]),
  )
  expect(values).toEqual(['elsewhere'])
})

test.each([
  { what: 'all partitions', query: {}, found: ['added'] },
  { what: 'a chosen partition', query: { partitions: [0] }, found: [] },
])('a live search of $what lists $found of a new partition', async ({ query, found }) => {
  const { follow, addPartition } = await filled(1)
  const { values } = await follow({ ...query, from: 'live' }, () =>
    append(addPartition(), [{ value: 'added' }]),
  )
  expect(values).toEqual(found)
})

test('a live search continues at its bookmark, whatever the timestamps', async () => {
  const { follow, partitions, addPartition } = await filled(2)
  const first = await follow({ from: 'live' }, () =>
    append(partitions[0]!, [{ value: 'ahead', at: 9e12 }]),
  )
  append(partitions[1]!, [{ value: 'behind', at: 1 }])
  append(addPartition(), [{ value: 'added', at: 2 }])
  const second = await follow(first.rest)
  expect([first.values, second.values, second.notes]).toEqual([['ahead'], ['behind', 'added'], []])
  expect((await follow(second.rest)).values).toEqual([])
})

test.each([{ isResumed: false }, { isResumed: true }])(
  'a live search enters a partition that was offline at its start time (%o)',
  async ({ isResumed }) => {
    const { follow, partitions, scripted } = await filled(2)
    scripted.move('t', 1, -1)
    const comeBack = () => {
      append(partitions[1]!, [{ value: 'new', at: scripted.clock.now() }])
      scripted.move('t', 1, 1)
    }
    const start = isResumed ? (await follow({ from: 'live' })).rest : ({ from: 'live' } as const)
    const { values, notes } = await follow(start, comeBack)
    expect(values).toEqual(['new'])
    expect(notes).toEqual([expect.stringMatching(/^partition 1 had no leader at first/)])
  },
)

test('a live search keeps the offset of a partition that is offline when it resumes', async () => {
  const { follow, partitions, scripted, cluster } = await filled(2)
  const first = await follow({ from: 'live' })
  append(partitions[1]!, [{ value: 'new' }])
  scripted.move('t', 1, -1)
  await play(scripted.clock, cluster.metadata(['t']))
  const second = await follow(first.rest)
  expect(second.notes).toEqual([expect.stringMatching(/^partition 1 has no leader/)])
  const third = await follow(second.rest, () => scripted.move('t', 1, 1))
  expect([third.values, third.notes]).toEqual([['new'], []])
})

test('a live search that resumes says what was deleted or truncated meanwhile', async () => {
  const { follow, partitions } = await filled(2)
  const { rest } = await follow({ from: 'live' })
  for (const value of ['gone', 'gone', 'kept']) append(partitions[0]!, [{ value }])
  partitions[0]!.batches.splice(0, 12)
  partitions[0]!.logStartOffset = 12n
  partitions[1]!.batches.splice(5)
  expect(await follow(rest)).toMatchObject({
    values: ['kept'],
    notes: [
      'up to 2 records were deleted before they could be read',
      'the log was truncated in partition 1, so records may be gone or missing',
    ],
  })
})

test('a large value is cut between two characters', async () => {
  const { search, partitions } = await begin(1)
  append(partitions[0]!, [{ value: 'ä'.repeat(1000) }, { value: null }])
  const { found } = await search({ from: 'oldest', partBytesMax: 99 })
  expect(found[0]!.value).toEqual({ kind: 'text', text: 'ä'.repeat(49), size: 2000, isCut: true })
  expect(found[1]!.value).toBeNull()
})

test('a search that follows a topic ends when the topic is deleted', async () => {
  const { search, scripted } = await filled(1)
  const following = search({ from: 'live' })
  await pass(scripted.clock, 1000)
  scripted.topics.delete('t')
  await expect(following).rejects.toThrow('topic t was deleted')
})

test('rare matches keep their bytes when the response is released', async () => {
  const { search, partitions } = await begin(1)
  const others = Array.from({ length: 100 }, (_, i) => ({ value: `other ${i}`, key: 'k' }))
  const headers = [{ key: 'h', value: bytes('header') }]
  const [one, two] = [
    { value: 'needle 1', key: 'a', headers },
    { value: null, key: 'needle 2' },
  ]
  append(partitions[0]!, [...others, one, ...others, two, ...others])
  const { found } = await search({ from: 'oldest', filter: { text: 'needle' } })
  expect(found).toMatchObject([
    { offset: 100n, key: { text: 'a' }, value: { text: 'needle 1' }, headers: [{ key: 'h' }] },
    { offset: 201n, key: { text: 'needle 2' }, value: null, headers: [] },
  ])
  expect(found[0]!.headers[0]!.value!.text).toBe('header')
})

test('a missing topic is reported at once', async () => {
  const { search } = await begin(1)
  await expect(search({ topic: 'u' })).rejects.toThrow('there is no topic u')
})

test("a search doesn't continue at its positions in a recreated topic", async () => {
  const { search, scripted } = await filled(1)
  const { newer, progress } = (await search({ from: 'oldest', limit: 1 })).result
  append(scripted.recreateTopic('t', [1])[0]!, [{ value: 'x' }, { value: 'y' }])
  await expect(search({ topicId: progress.topicId, from: { newer } })).rejects.toThrow(
    'topic t was deleted',
  )
})

test('a search whose topic is recreated names the offsets that it has not read', async () => {
  const { search, scripted } = await filled(1)
  const broker = scripted.brokers.get(1)!
  const answer = broker.scriptOf(fetch)!
  broker.on(fetch, (request, call) => {
    append(scripted.recreateTopic('t', [1])[0]!, [{ value: 'x' }])
    broker.on(fetch, answer as never)
    return answer(request, call) as never
  })
  await expect(search({ from: 'oldest' })).rejects.toThrow(
    "offsets 0 to 9 of partition 0 weren't searched",
  )
})
