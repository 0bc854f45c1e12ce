import { expect, test } from 'vitest'
import { BacklogPace, backlogIn, paces } from '../../src/broker/fetching/backlog-pace.ts'
import { failedRead } from '../../src/broker/fetching/read-partition.ts'
import apiVersions from '../../src/broker/handlers/api-versions.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'

/** How long a full queue stops the fetches in each release, by the time since the first fetch. */
const pausesMs: Record<string, (ms: number) => number> = {
  '2.2': () => 1000,
  '2.0': (ms) => 1000 - (ms % 1000),
}

type Client = {
  perMs: number
  total?: number
  each?: number
  responseMs?: number
  release?: string
  /** `queued.min.messages` */
  queueRecords?: number
  /** How long the process is suspended, by the number of records that it has fetched. */
  stallsMs?: Record<number, number> | undefined
}

/** A model of librdkafka. `perMs` is the rate of the application. */
function read(pace: BacklogPace | null, client: Client) {
  const { perMs, total = 2_000_000, each = 10_000, responseMs = 3, release = '2.2' } = client
  const { queueRecords = 100_000, stallsMs = {} } = client
  const seen = { ms: 0, delayedMs: 0 }
  let queued = 0
  const pass = (ms: number) => {
    seen.ms += ms
    queued = Math.max(0, queued - ms * perMs)
  }
  for (let left = total; left > 0; left -= each) {
    const delayMs = pace?.delayMs(seen.ms) ?? 0
    seen.delayedMs += delayMs
    pass(delayMs)
    pace?.answered(seen.ms, { records: each, hasMore: left > each })
    pass(responseMs)
    queued += each
    seen.ms += stallsMs[total - left + each] ?? 0
    while (queued >= queueRecords && left > each) pass(pausesMs[release]!(seen.ms))
  }
  pass(queued / perMs)
  return seen
}

const pacedShare = (client: Client) => read(new BacklogPace(), client).ms / read(null, client).ms

test.each([200, 400, 800, 1500])(
  'an application that reads %d records a ms ends sooner',
  (perMs) => {
    expect(pacedShare({ perMs })).toBeLessThan(0.7)
  },
)

test.each([
  { perMs: 200, shareMax: 0.7, who: 'a slow application' },
  { perMs: 400, shareMax: 0.7, who: 'an application like Python' },
  { perMs: 1500, shareMax: 0.7, who: 'a quick application' },
  { perMs: 400, release: '2.0', shareMax: 0.7, who: 'an application on librdkafka 2.0' },
  { perMs: 1400, responseMs: 6, release: '2.0', shareMax: 0.7, who: 'kcat with its short pauses' },
  { perMs: 200, responseMs: 120, each: 40_000, shareMax: 0.85, who: 'a client on a slow network' },
])('$who reads a long backlog sooner if it is paced', ({ shareMax, ...client }) => {
  expect(pacedShare({ total: 5_000_000, ...client })).toBeLessThan(shareMax)
})

test.each(['2.0', '2.2'])(
  'pacing makes no application on librdkafka %s more than 2 % slower',
  (release) => {
    for (const perMs of [5, 50, 90, 110, 300, 1000, 2000, 3000]) {
      for (const each of [2000, 10_000, 50_000]) {
        expect(pacedShare({ perMs, each, release }), `${perMs} a ms, ${each} each`).toBeLessThan(
          1.02,
        )
      }
    }
  },
)

test('a client that keeps up is never held back', () => {
  expect(read(new BacklogPace(), { perMs: 5000 }).delayedMs).toBe(0)
})

test.each<Pick<Client, 'stallsMs'> & { when: string }>([
  { stallsMs: { 500000: 950 }, when: 'for as long as a pause' },
  { stallsMs: { 500000: 150 }, when: 'for as long as a pause of librdkafka 2.0' },
  { stallsMs: { 500000: 950, 15000000: 950 }, when: 'twice, with a long read in between' },
  { stallsMs: { 500000: 950, 700000: 5000, 900000: 950 }, when: 'for varying times' },
])("a client with a large queue isn't held back after it is suspended $when", ({ stallsMs }) => {
  const client = { perMs: 3000, total: 20_000_000, queueRecords: 10_000_000, stallsMs }
  expect(read(new BacklogPace(), client).delayedMs).toBe(0)
})

test.each([
  { records: 9000, hasMore: true, gapMs: 1000, why: 'its queue cannot be full' },
  { records: 50_000, hasMore: false, gapMs: 1000, why: 'it has read everything' },
  { records: 50_000, hasMore: true, gapMs: 80, why: 'it was busy for a moment' },
  { records: 50_000, hasMore: true, gapMs: 60_000, why: 'it has paused its partitions' },
])('a gap is no reason to slow a client if $why', ({ gapMs, ...response }) => {
  const pace = new BacklogPace()
  for (const start of [-gapMs, 0]) {
    pace.delayMs(start)
    for (let now = start; now < start + 10; now++) pace.answered(now, response)
  }
  for (let now = gapMs; now < gapMs + 100; now++) {
    expect(pace.delayMs(now)).toBe(0)
    pace.answered(now, { records: 50_000, hasMore: true })
  }
})

test('a response counts its records, and has more if it ends before the high watermark', () => {
  const batch = (baseOffset: bigint) =>
    encodeBatch(
      { baseOffset },
      [1, 2].map(() => ({ key: null, value: null })),
    )
  const empty = failedRead('NOT_LEADER_OR_FOLLOWER', null)
  const records = Buffer.concat([batch(0n), batch(50n)])
  expect(backlogIn([empty, { ...empty, records, highWatermark: 52n }])).toEqual({
    records: 4,
    hasMore: false,
  })
  expect(backlogIn([{ ...empty, records, highWatermark: 53n }, empty]).hasMore).toBe(true)
})

test.each([
  { client: 'kcat', name: 'librdkafka', isPaced: true },
  { client: "Confluent's client for Python", name: 'confluent-kafka-python', isPaced: true },
  { client: 'the crate rdkafka', name: 'rust-rdkafka', isPaced: true },
  { client: "Java's client", name: 'apache-kafka-java', isPaced: false },
  { client: 'kafkajs, which sends no name', name: '', isPaced: false },
  { client: 'franz-go', name: 'kgo', isPaced: false },
  { client: 'kcat, with pacing turned off', name: 'librdkafka', isPaced: false, isOff: true },
])('only clients on librdkafka can be paced: $client', async ({ name, isPaced, isOff }) => {
  const broker = { pacesBacklogs: !isOff, image: emptyImage(), quorum: { kraftVersion: 1 } }
  const call = { apiVersion: 2, served: new Map(), disconnected: new AbortController().signal }
  const request = { clientSoftwareName: name, clientSoftwareVersion: '1' }
  await apiVersions.handle(broker as never, request, call as never)
  expect(paces.has(call.disconnected)).toBe(isPaced)
})
