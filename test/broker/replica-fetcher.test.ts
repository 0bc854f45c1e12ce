/** A follower uses a response only if it fits the log, which may have changed since the request. */
import { expect, test } from 'vitest'
import { deferred } from '../../src/base/deferred.ts'
import { Settings } from '../../src/broker/configs/settings.ts'
import { HostedReplica } from '../../src/broker/replication/hosted-replica.ts'
import {
  type FetcherOptions,
  ReplicaFetcher,
} from '../../src/broker/replication/replica-fetcher.ts'
import { ReplicationThrottle } from '../../src/broker/replication/replication-throttle.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import type { fetch } from '../../src/protocol/apis/fetch.ts'
import type { listOffsets } from '../../src/protocol/apis/list-offsets.ts'
import { resourceTypes } from '../../src/protocol/configs/resource-types.ts'
import { code, type ErrorName } from '../../src/protocol/errors.ts'
import type { RequestOf, ResponseOf } from '../../src/protocol/schema.ts'
import {
  append,
  batch,
  contents,
  defaults,
  listeningLogger,
  topicId,
  world,
} from '../log/support.ts'
import { until } from '../support/until.ts'

type Fetched = ResponseOf<typeof fetch>
type FetchRequest = RequestOf<typeof fetch>
type Listed = ResponseOf<typeof listOffsets>

const fetched = (
  error: ErrorName,
  divergingEpoch = { epoch: -1, endOffset: -1n },
): Partial<Fetched> => ({
  errorCode: 0,
  sessionId: 0,
  responses: [
    {
      topic: 't',
      topicId,
      partitions: [
        {
          partitionIndex: 0,
          errorCode: code(error),
          highWatermark: 0n,
          lastStableOffset: 0n,
          logStartOffset: 0n,
          divergingEpoch,
          currentLeader: { leaderId: -1, leaderEpoch: -1 },
          snapshotId: { endOffset: -1n, epoch: -1 },
          abortedTransactions: null,
          preferredReadReplica: -1,
          records: null,
        },
      ],
    },
  ],
})

const listed = (offset: bigint): Partial<Listed> => ({
  topics: [
    {
      name: 't',
      partitions: [
        {
          partitionIndex: 0,
          errorCode: 0,
          timestamp: -1n,
          offset,
          leaderEpoch: 0,
        },
      ],
    },
  ],
})

/** A replica with three records follows broker 2. The test answers its requests. */
async function follower(epochs = [0, 0, 0]) {
  const { logs, clock, disk } = await world()
  const log = logs.create('t', 0, topicId, defaults)
  for (const leaderEpoch of epochs) append(log, 'k=v', { leaderEpoch })
  const hosted = new HostedReplica(1, log)
  const requests: { api: string; request: FetchRequest; answer: (response: object) => void }[] = []
  const link = { isCreating: false, dropped: [] as number[] }
  const connections = {
    call: (_: number, { name }: { name: string }, request: FetchRequest) =>
      new Promise<object>((answer) => requests.push({ api: name, request, answer })),
    drop: (id: number) => link.dropped.push(id),
  } as unknown as FetcherOptions['connections']
  const image = emptyImage()
  const settings = new Settings({ brokerId: 1, fixed: new Map(), image: () => image })
  const of = { brokerId: 1, clock, settings }
  const logger = listeningLogger()
  const fetcher = new ReplicaFetcher({
    ...of,
    leaderId: 2,
    brokerEpoch: () => 1n,
    connections,
    isCreating: () => link.isCreating,
    beforeTruncation: () => {},
    logger,
    throttle: new ReplicationThrottle({ ...of, side: 'follower', image: () => image }),
  })
  const assign = (leaderId: number, leaderEpoch: number) =>
    hosted.step(
      {
        kind: 'assigned',
        assignment: {
          leaderId,
          leaderEpoch,
          partitionEpoch: leaderEpoch,
          replicas: [1, 2],
          inSync: [1, 2],
          minInSync: 1,
          lagTimeMaxMs: 30_000,
        },
        logEndOffset: log.logEndOffset,
      },
      clock.now(),
    )
  assign(2, Math.max(...epochs))
  fetcher.add(hosted)
  await settled()
  return { fetcher, hosted, log, requests, assign, logs, clock, link, image, disk, logger }
}

const settled = () => new Promise((resolve) => setImmediate(resolve))

const diverging = fetched('NONE', { epoch: 0, endOffset: 1n })
const outOfRange = fetched('OFFSET_OUT_OF_RANGE')

test('a follower truncates to the offset where its leader diverges', async () => {
  const { requests, log } = await follower()
  requests[0]!.answer(diverging)
  await settled()
  expect(log.logEndOffset).toBe(1n)
})

test('a follower truncates to its own end of the common epoch if that comes first (KIP-279)', async () => {
  // The leader has one more record of epoch 0, and never saw epoch 1.
  const { requests, log } = await follower([0, 1, 1])
  requests[0]!.answer(fetched('NONE', { epoch: 0, endOffset: 2n }))
  await settled()
  expect(log.logEndOffset).toBe(1n)
})

test('a follower with a longer log truncates to the end of its leader', async () => {
  const { requests, log } = await follower()
  requests[0]!.answer(outOfRange)
  await settled()
  expect(requests.map(({ api }) => api)).toEqual(['Fetch', 'ListOffsets'])
  requests[1]!.answer(listed(2n))
  await settled()
  expect(log.logEndOffset).toBe(2n)
})

test.each([
  {
    what: 'has led and appended meanwhile',
    happens: ({ fetcher, hosted, log, assign }: Awaited<ReturnType<typeof follower>>) => {
      fetcher.remove(hosted)
      assign(1, 1)
      append(log, 'd=4', { leaderEpoch: 1 })
      assign(2, 2)
      fetcher.add(hosted)
    },
    end: 4n,
  },
  {
    what: 'follows the same leader in another epoch',
    happens: ({ fetcher, hosted, assign }: Awaited<ReturnType<typeof follower>>) => {
      fetcher.remove(hosted)
      assign(2, 1)
      fetcher.add(hosted)
    },
    end: 3n,
  },
  {
    what: 'has been repaired in the same epoch',
    happens: ({ log }: Awaited<ReturnType<typeof follower>>) => log.truncateDamaged(2n),
    end: 2n,
  },
  {
    what: 'has become the leader',
    happens: ({ fetcher, hosted, assign }: Awaited<ReturnType<typeof follower>>) => {
      fetcher.remove(hosted)
      assign(1, 1)
    },
    end: 3n,
  },
])('a replica that $what does not truncate for an old response', async ({ happens, end }) => {
  const early = await follower()
  happens(early)
  early.requests[0]!.answer(diverging)
  await settled()
  expect(early.log.logEndOffset).toBe(end)

  const late = await follower()
  late.requests[0]!.answer(outOfRange)
  await settled()
  happens(late)
  late.requests[1]!.answer(listed(1n))
  await settled()
  expect(late.log.logEndOffset).toBe(end)

  const latest = await follower()
  for (const response of [outOfRange, listed(9n)]) {
    latest.requests.at(-1)!.answer(response)
    await settled()
  }
  happens(latest)
  latest.requests[2]!.answer(listed(8n))
  await settled()
  expect(latest.log.logEndOffset).toBe(end)
})

test('a follower retries soon after a passing error, and later after another one', async () => {
  const { requests, clock } = await follower()
  const retriedAfter = async (error: ErrorName) => {
    const before = requests.length
    requests.at(-1)!.answer(fetched(error))
    await settled()
    for (let ms = 0; ; ms += 10) {
      if (requests.length > before) return ms
      clock.advance(10)
      await settled()
    }
  }
  expect(await retriedAfter('NOT_LEADER_OR_FOLLOWER')).toBe(20)
  expect(await retriedAfter('UNKNOWN_LEADER_EPOCH')).toBe(40)
  expect(await retriedAfter('NONE')).toBe(0)
  expect(await retriedAfter('UNKNOWN_TOPIC_ID')).toBe(20)
  expect(await retriedAfter('FENCED_LEADER_EPOCH')).toBe(1000)
})

test('a fetch for an added replica waits only until another one is due for a retry', async () => {
  const { requests, clock, fetcher, logs } = await follower()
  requests[0]!.answer(fetched('FENCED_LEADER_EPOCH'))
  await settled()
  clock.advance(800)
  await settled()
  expect(requests).toHaveLength(1)
  const other = new HostedReplica(1, logs.create('t', 1, topicId, defaults))
  fetcher.add(other)
  await settled()
  expect(requests[1]!.request).toMatchObject({
    maxWaitMs: 200,
    topics: [{ partitions: [{ partition: 1 }] }],
  })
})

test('a follower names a replica again only when its offsets changed or a request failed', async () => {
  const { requests, clock } = await follower()
  const answer = async (response: object) => {
    requests.at(-1)!.answer({ ...response, sessionId: 7 })
    await settled()
    const { sessionId, sessionEpoch, topics } = requests.at(-1)!.request
    return { sessionId, sessionEpoch, partitions: topics.flatMap(({ partitions }) => partitions) }
  }
  expect(requests[0]!.request).toMatchObject({ sessionId: 0, sessionEpoch: 0, topics: [{}] })
  const unchanged = fetched('NONE')
  expect(await answer(unchanged)).toEqual({ sessionId: 7, sessionEpoch: 1, partitions: [] })
  const nothing = { errorCode: 0, responses: [] }
  expect(await answer(nothing)).toEqual({ sessionId: 7, sessionEpoch: 2, partitions: [] })
  const advanced = fetched('NONE')
  advanced.responses![0]!.partitions[0]!.highWatermark = 3n
  expect(await answer(advanced)).toMatchObject({
    sessionEpoch: 3,
    partitions: [{ partition: 0, highWatermark: 3n }],
  })
  await answer({ errorCode: code('FETCH_SESSION_ID_NOT_FOUND'), responses: [] })
  clock.advance(50)
  await settled()
  expect(requests.at(-1)!.request).toMatchObject({ sessionEpoch: 0, topics: [{}] })
})

test('a follower drops a replica from its session while it waits for a retry', async () => {
  const { requests, clock, fetcher, logs } = await follower()
  fetcher.add(new HostedReplica(1, logs.create('t', 1, topicId, defaults)))
  requests[0]!.answer({ ...fetched('NONE'), sessionId: 7 })
  await settled()
  expect(requests[1]!.request.topics[0]!.partitions).toMatchObject([{ partition: 1 }])
  requests[1]!.answer({ ...fetched('FENCED_LEADER_EPOCH'), sessionId: 7 })
  await settled()
  expect(requests[2]!.request).toMatchObject({
    topics: [],
    forgottenTopicsData: [{ topicId, partitions: [0] }],
  })
  clock.advance(1000)
  requests[2]!.answer({ errorCode: 0, sessionId: 7, responses: [] })
  await settled()
  expect(requests[3]!.request.topics[0]!.partitions).toMatchObject([{ partition: 0 }])
})

test('a follower that could not use a response begins a new session, because the leader repeats nothing', async () => {
  const { requests, fetcher, hosted, assign } = await follower()
  fetcher.remove(hosted)
  requests[0]!.answer({ ...fetched('NONE'), sessionId: 7 })
  await settled()
  assign(2, 1)
  fetcher.add(hosted)
  await settled()
  expect(requests[1]!.request).toMatchObject({ sessionId: 7, sessionEpoch: 0, topics: [{}] })
})

test.each([
  ['the last new replica', false, [2]],
  ['a replica that others will follow', true, []],
])(
  'for %s, a follower drops a waiting fetch only if no more are coming',
  async (_, isCreating, dropped) => {
    const { fetcher, logs, link } = await follower()
    link.isCreating = isCreating
    fetcher.add(new HostedReplica(1, logs.create('t', 1, topicId, defaults)))
    await settled()
    expect(link.dropped).toEqual(dropped)
  },
)

function fetchedWith(fields: Partial<Fetched['responses'][number]['partitions'][number]>) {
  const response = fetched('NONE')
  Object.assign(response.responses![0]!.partitions[0]!, fields)
  return response
}

const batchAt = (baseOffset: bigint) =>
  batch({ records: ['new=v'], baseOffset, partitionLeaderEpoch: 0 })

test.each([
  ['no records', { records: new Uint8Array(), highWatermark: 2n }, [0n, 2n, 3n]],
  ['records', { records: batchAt(3n), highWatermark: 9n }, [0n, 4n, 4n]],
  ['a log start that it has reached', { logStartOffset: 2n, highWatermark: 2n }, [2n, 2n, 3n]],
  ['a log start beyond its records', { logStartOffset: 5n, highWatermark: 9n }, [0n, 3n, 3n]],
])(
  'a follower that receives %s continues at once from its new offsets',
  async (_why, fields, [logStartOffset, highWatermark, fetchOffset]) => {
    const { requests } = await follower()
    requests[0]!.answer(fetchedWith(fields))
    await settled()
    expect(requests[1]?.request.topics[0]?.partitions).toMatchObject([
      { logStartOffset, highWatermark, fetchOffset },
    ])
  },
)

test('a follower that receives a corrupt batch backs off and fetches it again', async () => {
  const { requests, log, clock } = await follower()
  requests[0]!.answer(fetchedWith({ records: batchAt(3n).fill(0, 17, 21), highWatermark: 4n }))
  await settled()
  clock.advance(999)
  await settled()
  expect([requests.length, log.highWatermark, log.logEndOffset]).toEqual([1, 0n, 3n])
  clock.advance(1)
  await settled()
  requests[1]!.answer(fetchedWith({ records: batchAt(3n) }))
  await settled()
  expect(contents(log, 3n)).toEqual(['3 new=v'])
})

test('a follower copies a batch that is larger than its segments', async () => {
  const { requests, log } = await follower()
  log.config = { ...log.config, segmentBytes: 20 }
  requests[0]!.answer(fetchedWith({ records: batchAt(3n) }))
  await settled()
  expect(contents(log, 3n)).toEqual(['3 new=v'])
})

test.each([
  ['once about a corrupt batch', fetchedWith({ records: batchAt(3n).fill(0, 17, 21) }), 1],
  ["once about its leader's disk", fetched('KAFKA_STORAGE_ERROR'), 1],
  ['of nothing that an election explains', fetched('FENCED_LEADER_EPOCH'), 0],
])('a follower that keeps failing warns %s', async (_why, response, warnings) => {
  const { requests, clock, logger } = await follower()
  for (let failures = 0; failures < 7; failures++) {
    requests[failures]!.answer(response)
    await settled()
    clock.advance(1000)
    await settled()
  }
  expect(logger.lines.filter((line) => line.startsWith('warn'))).toHaveLength(warnings)
})

test.each([
  ['keeps its log if the leader has the next record', 3n, [0n, 3n]],
  ['starts again if the leader has deleted the next record', 4n, [4n, 4n]],
])('a follower that was out of range %s', async (_why, leaderStart, expected) => {
  const { requests, log } = await follower()
  for (const response of [outOfRange, listed(9n), listed(leaderStart)]) {
    requests.at(-1)!.answer(response)
    await settled()
  }
  expect([log.logStartOffset, log.logEndOffset]).toEqual(expected)
})

// Each rate is in force for one response. Only the first response has records.
test.each([
  ['pauses above the rate', '0:1', ['10'], 9n, true],
  ['continues below the rate', '0:1', ['1000'], 9n, false],
  ['continues once it has caught up', '0:1', ['10'], 4n, false],
  ['continues if only another replica is listed', '0:2', ['10'], 9n, false],
  ['is not charged for what it copied before a rate was set', '0:1', [null, '10'], 9n, false],
])('a follower of a throttled topic %s', async (_why, replicas, rates, highWatermark, isPaused) => {
  const { requests, image, clock } = await follower()
  const configure = (type: 'topic' | 'broker', name: string, key: string, value: string) =>
    image.configs.set(resourceTypes[type], new Map([[name, new Map([[key, value]])]]))
  configure('topic', 't', 'follower.replication.throttled.replicas', replicas)
  for (const [index, rate] of rates.entries()) {
    if (rate !== null) configure('broker', '1', 'follower.replication.throttled.rate', rate)
    const records = index === 0 ? batchAt(3n) : null
    requests[index]!.answer(fetchedWith({ records, highWatermark }))
    await settled()
  }
  expect(requests).toHaveLength(rates.length + (isPaused ? 0 : 1))
  clock.advance(20_000)
  await settled()
  expect(requests).toHaveLength(rates.length + 1)
})

test.each([
  [
    'an error',
    { topics: [{ partitions: [{ errorCode: code('OFFSET_NOT_AVAILABLE'), offset: 0n }] }] },
  ],
  ['no partition', { topics: [] }],
])(
  'a follower that asks for the end of its leader and gets %s keeps its log',
  async (_, response) => {
    const { requests, log, clock } = await follower()
    for (const answer of [outOfRange, response]) {
      requests.at(-1)!.answer(answer)
      await settled()
    }
    clock.advance(50)
    await settled()
    expect(requests.map(({ api }) => api)).toEqual(['Fetch', 'ListOffsets', 'Fetch'])
    expect(log.logEndOffset).toBe(3n)
  },
)

test("a follower skips a partition that it didn't ask for, and uses the rest", async () => {
  const { requests, log } = await follower()
  const response = fetchedWith({ records: batchAt(3n) })
  const { partitions } = response.responses![0]!
  partitions.unshift({ ...partitions[0]!, partitionIndex: 9 })
  requests[0]!.answer({ ...response, sessionId: 7 })
  await settled()
  expect([log.logEndOffset, requests[1]?.request.sessionEpoch]).toEqual([4n, 0])
})

test('with flush.messages=1, a follower only reports records once they are on disk', async () => {
  const { requests, log, disk } = await follower()
  const { promise, resolve } = deferred<void>()
  log.config = { ...defaults, flushMessages: 1 }
  disk.syncing = () => promise
  requests[0]!.answer(fetchedWith({ records: batchAt(3n) }))
  await settled()
  expect(requests).toHaveLength(1)
  resolve()
  await until(() => expect(requests).toHaveLength(2))
  expect(requests[1]!.request.topics[0]!.partitions).toMatchObject([{ fetchOffset: 4n }])
})

test.each([
  ['flush', 'sync', fetchedWith({ records: batchAt(3n) })],
  ['truncation', 'truncate', diverging],
])(
  'a follower whose %s fails reports that replica, and fetches no more',
  async (_, failing, response) => {
    const { requests, log, disk, clock, logger } = await follower()
    log.config = { ...defaults, flushMessages: 1 }
    disk.faults = { refuse: ({ kind }) => (kind === failing ? 'EIO' : null) }
    requests[0]!.answer(response)
    await until(() =>
      expect(logger.lines.at(-1)).toMatch(/cannot follow.*"t-0".*KAFKA_STORAGE_ERROR/),
    )
    clock.advance(5000)
    await settled()
    expect([log.offline, requests.length]).toEqual([true, 1])
  },
)

test('a replica that replaces another of its partition stays in the session', async () => {
  const { requests, fetcher, log } = await follower()
  const successor = new HostedReplica(1, log)
  requests[0]!.answer({ errorCode: 0, sessionId: 7, responses: [] })
  fetcher.add(successor)
  await settled()
  expect(requests[1]!.request).toMatchObject({
    sessionEpoch: 1,
    topics: [{}],
    forgottenTopicsData: [],
  })
  requests[1]!.answer({ ...fetchedWith({ records: batchAt(3n) }), sessionId: 7 })
  await settled()
  expect(successor.state.logEndOffset).toBe(4n)
})

test.each<[string, (replica: Awaited<ReturnType<typeof follower>>) => unknown, object]>([
  ['end', ({ log }) => append(log, 'k=v'), { fetchOffset: 4n }],
  ['leader epoch', ({ assign }) => assign(2, 1), { currentLeaderEpoch: 1 }],
  ['start', ({ log }) => log.advanceLogStartOffset(1n), { logStartOffset: 1n }],
])('a follower tells its session when only its %s has changed', async (_, change, expected) => {
  const replica = await follower()
  const { requests, hosted } = replica
  requests[0]!.answer({ ...fetchedWith({ highWatermark: 3n }), sessionId: 7 })
  await settled()
  change(replica)
  hosted.notify()
  requests[1]!.answer({ errorCode: 0, sessionId: 7, responses: [] })
  await settled()
  expect(requests[2]!.request).toMatchObject({
    sessionEpoch: 2,
    topics: [{ partitions: [expected] }],
  })
})
