/**
 * Searches in random logs with random responses. Each must find every match once and in order,
 * wherever it was stopped.
 */
import { expect, test } from 'vitest'
import {
  type Direction,
  type OffsetRange,
  SearchPlan,
  type Window,
} from '../../../src/inspect/messages/plan.ts'
import type { Positions } from '../../../src/inspect/messages/types.ts'
import { SeededRandom } from '../../sim/random.ts'

type Found = { readonly partition: number; readonly offset: bigint; readonly timestamp: bigint }
type Batch = { readonly base: number; readonly last: number; readonly records: readonly Found[] }

/**
 * Partitions with gaps between offsets, as after compaction, and with different distances between
 * timestamps.
 */
function randomTopic(random: SeededRandom): Batch[][] {
  return Array.from({ length: 1 + random.below(5) }, (_, partition) => {
    const pace = 1 + random.below(50)
    const batches: Batch[] = []
    let [offset, time] = [random.below(100), random.below(1000)]
    for (let count = random.below(60); count > 0; count--) {
      const base = offset
      const records: Found[] = []
      for (let size = 1 + random.below(30); size > 0; size--) {
        time += random.below(pace)
        if (random.chance(0.7)) {
          records.push({ partition, offset: BigInt(offset), timestamp: BigInt(time) })
        }
        offset++
      }
      batches.push({ base, last: offset - 1, records })
      if (random.chance(0.1)) offset += random.below(500)
    }
    return batches
  })
}

const isMatch = ({ offset }: Found) => offset % 7n === 0n

/**
 * Returns whole batches as a broker does, from the one that contains `from`. Some may be missing at
 * the end.
 */
function read(batches: readonly Batch[], window: Window, { random, direction, limit }: Reader) {
  const { partition, floor, to } = window
  // The name of a field in the protocol.
  expect(window.bytesMax).toSatisfy(Number.isInteger)
  const sent = batches.filter(({ last, base }) => last >= Number(window.from) && base < Number(to))
  const count = random.chance(0.3) ? 1 + random.below(sent.length) : sent.length
  const isWhole = count >= sent.length
  const some = sent.slice(0, count)
  const first = BigInt(some[0]?.base ?? window.from)
  const from = first < window.from ? (first > floor ? first : floor) : window.from
  const reached = BigInt((some.at(-1)?.last ?? 0) + 1)
  const end = isWhole || reached > to ? to : reached
  const records = some.flatMap((batch) => batch.records)
  const inside = records.filter(({ offset }) => offset >= from && offset < end)
  const all = inside.filter(isMatch)
  const times = inside.map(({ timestamp }) => Number(timestamp))
  const searched = { partition, bytes: 97 * inside.length, from, to: end, matches: all }
  const edges = { firstTime: times[0] ?? null, lastTime: times.at(-1) ?? null }
  if (all.length <= limit) return { ...searched, ...edges }
  if (direction === 'older') {
    const matches = all.slice(-limit)
    const { offset, timestamp } = matches[0]!
    return { ...searched, ...edges, matches, from: offset, firstTime: Number(timestamp) }
  }
  const matches = all.slice(0, limit)
  const { offset, timestamp } = matches.at(-1)!
  return { ...searched, ...edges, matches, to: offset + 1n, lastTime: Number(timestamp) }
}

type Reader = { random: SeededRandom; direction: Direction; limit: number }

function rangesOf(topic: readonly Batch[][]): OffsetRange[] {
  return topic.map((batches, partition) => ({
    partition,
    start: BigInt(batches[0]?.base ?? 0),
    end: BigInt((batches.at(-1)?.last ?? -1) + 1),
  }))
}

/** Runs one search for up to `limit` matches. */
function search(topic: readonly Batch[][], ranges: readonly OffsetRange[], reader: Reader) {
  const plan = new SearchPlan<Found>(reader.direction, ranges, { firstOffsets: 5 })
  const found: Found[] = []
  for (let rounds = 0; ; rounds++) {
    if (rounds > 10_000) throw new Error('the search makes no progress')
    found.push(...plan.take(reader.limit - found.length))
    const windows = found.length < reader.limit ? plan.windows() : []
    if (windows.length === 0) return { found, rest: plan.rest(), plan }
    for (const window of windows) plan.add(read(topic[window.partition]!, window, reader))
  }
}

function restOf(ranges: readonly OffsetRange[], positions: Positions, direction: Direction) {
  return ranges.map((range) => {
    const { offset } = positions.find(({ partition }) => partition === range.partition)!
    return direction === 'older' ? { ...range, end: offset } : { ...range, start: offset }
  })
}

const idOf = ({ partition, offset }: Found) => `${partition}:${offset}`

test.each(['older', 'newer'] as const)(
  'a search for %s records finds each match once and in order',
  (direction) => {
    for (let seed = 0; seed < 100; seed++) {
      const random = new SeededRandom(seed)
      const topic = randomTopic(random)
      const all = topic
        .flat()
        .flatMap(({ records }) => records)
        .filter(isMatch)
      const found: Found[] = []
      let ranges: readonly OffsetRange[] = rangesOf(topic)
      for (let searches = 0; ; searches++) {
        const limit = 1 + random.below(40)
        const result = search(topic, ranges, { random, direction, limit })
        expect(result.found.length, `seed ${seed}`).toBeLessThanOrEqual(limit)
        found.push(...result.found)
        if (result.rest === null) break
        expect(searches, `seed ${seed}`).toBeLessThan(2000)
        ranges = restOf(ranges, result.rest, direction)
      }
      expect(found.map(idOf).sort(), `seed ${seed}`).toEqual(all.map(idOf).sort())
      const times = found.map(({ timestamp }) => Number(timestamp))
      const sorted = times.toSorted((a, b) => (direction === 'older' ? b - a : a - b))
      expect(times, `seed ${seed}`).toEqual(sorted)
    }
  },
)

test('windows double until a match is found', () => {
  const range = { partition: 0, start: 0n, end: 1_000_000n }
  const plan = new SearchPlan<Found>('older', [range], { firstOffsets: 100 })
  const lengths: number[] = []
  for (let i = 0; i < 6; i++) {
    const [window] = plan.windows()
    const { from, to } = window!
    lengths.push(Number(to - from))
    const bytes = Number(to - from) * 100
    plan.add({ partition: 0, from, to, bytes, firstTime: 1, lastTime: 2, matches: [] })
  }
  expect(lengths).toEqual([100, 200, 400, 800, 1600, 3200])
})

test('a partition that was searched further back waits for the others', () => {
  const ranges = [0, 1].map((partition) => ({ partition, start: 0n, end: 1000n }))
  const plan = new SearchPlan<Found>('older', ranges, { firstOffsets: 10 })
  const searched = { from: 990n, to: 1000n, bytes: 10, matches: [] }
  plan.add({ ...searched, partition: 0, firstTime: 9000, lastTime: 9010 })
  plan.add({ ...searched, partition: 1, firstTime: 100, lastTime: 5000 })
  expect(plan.windows().map(({ partition }) => partition)).toEqual([0])
  expect(plan.reached).toBe(9000)
})
