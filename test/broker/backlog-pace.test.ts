import { expect, test } from 'vitest'
import { BacklogPace, backlogIn, paces } from '../../src/broker/fetching/backlog-pace.ts'
import { failedRead } from '../../src/broker/fetching/read-partition.ts'
import apiVersions from '../../src/broker/handlers/api-versions.ts'
import { emptyImage } from '../../src/metadata/image.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'

/**
 * A model of librdkafka: a response takes 3 ms, and a full queue stops the fetches for a second.
 * `perMs` is the rate of the application.
 */
function read(pace: BacklogPace | null, perMs: number, { total = 2_000_000, each = 10_000 } = {}) {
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
    pass(3)
    queued += each
    while (queued >= 100_000 && left > each) pass(1000)
  }
  pass(queued / perMs)
  return seen
}

test.each([200, 400, 800, 1500])(
  'an application that reads %d records a ms ends sooner',
  (perMs) => {
    expect(read(new BacklogPace(), perMs).ms).toBeLessThan(0.7 * read(null, perMs).ms)
  },
)

test('no rate and no size of responses makes an application more than 2 % slower', () => {
  for (const perMs of [5, 50, 90, 110, 300, 1000, 2000, 3000]) {
    for (const each of [2000, 10_000, 50_000]) {
      const { ms } = read(new BacklogPace(), perMs, { each })
      expect(ms, `${perMs} a ms, ${each} each`).toBeLessThan(1.02 * read(null, perMs, { each }).ms)
    }
  }
})

test('a client that keeps up is never held back', () => {
  expect(read(new BacklogPace(), 5000).delayedMs).toBe(0)
})

test.each([
  { records: 9000, hasMore: true, gapMs: 1000, why: 'its queue cannot be full' },
  { records: 50_000, hasMore: false, gapMs: 1000, why: 'it has read everything' },
  { records: 50_000, hasMore: true, gapMs: 60_000, why: 'it has paused its partitions' },
])('a gap is no reason to slow a client if $why', ({ gapMs, ...response }) => {
  const pace = new BacklogPace()
  for (let now = 0; now < 10; now++) pace.answered(now, response)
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
])('only clients on librdkafka can be paced: $client', async ({ name, isPaced }) => {
  const broker = { image: emptyImage(), quorum: { kraftVersion: 1 } }
  const call = { apiVersion: 2, served: new Map(), disconnected: new AbortController().signal }
  const request = { clientSoftwareName: name, clientSoftwareVersion: '1' }
  await apiVersions.handle(broker as never, request, call as never)
  expect(paces.has(call.disconnected)).toBe(isPaced)
})
