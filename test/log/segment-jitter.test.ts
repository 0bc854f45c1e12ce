import { expect, test } from 'vitest'
import { SeededRandom } from '../sim/random.ts'
import { append, defaults, topicId, world } from './support.ts'

// The log draws 0.5 when it's created, and 0.25 from then on.
test.each([
  ['keeps its jitter when another setting changes', { retentionMs: 5 }, 800],
  ['draws a new jitter when segment.jitter.ms changes', { segmentJitterMs: 200 }, 950],
  ['limits its jitter to segment.ms', { segmentJitterMs: 9000 }, 750],
])('a segment %s', async (_why, change, ageMaxMs) => {
  const random = new SeededRandom(1)
  const { logs } = await world(undefined, { random })
  const config = { ...defaults, segmentMs: 1000, segmentJitterMs: 400 }
  random.number = () => 0.5
  const log = logs.create('t', 0, topicId, config)
  random.number = () => 0.25
  log.config = { ...config, ...change }
  for (const ageMs of [0, ageMaxMs, ageMaxMs + 1]) append(log, { records: ['k=v'], at: 1 + ageMs })
  expect([...log.store.segments].map(({ baseOffset }) => baseOffset)).toEqual([0n, 2n])
})
