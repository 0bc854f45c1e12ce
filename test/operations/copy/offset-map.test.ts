import fc from 'fast-check'
import { expect, test } from 'vitest'
import { addRange, type Range, without } from '../../../src/client/offset-ranges.ts'
import {
  Copied,
  decodeStep,
  encodeStep,
  pairStretches,
  type Run,
  Translation,
} from '../../../src/operations/copy/offset-map.ts'

const small = fc.integer({ min: 0, max: 40 })
const range = fc.tuple(small, small).map(([a, b]) => ({ start: BigInt(a), end: BigInt(b) }))
const offsetsOf = (ranges: readonly Range[]) =>
  ranges.flatMap(({ start, end }) =>
    Array.from({ length: Math.max(0, Number(end - start)) }, (_, index) => start + BigInt(index)),
  )

test('a set of ranges has the offsets that were added, and its ranges do not touch', () => {
  fc.assert(
    fc.property(fc.array(range), range, (added, asked) => {
      const set: Range[] = []
      for (const each of added) addRange(set, each)
      const offsets = new Set(offsetsOf(added))
      expect(offsetsOf(set)).toEqual([...offsets].sort((a, b) => Number(a - b)))
      expect(set.every(({ start }, index) => start > (set[index - 1]?.end ?? -1n))).toBe(true)
      const missing = offsetsOf([asked]).filter((offset) => !offsets.has(offset))
      expect(offsetsOf(without(asked, set))).toEqual(missing)
    }),
  )
})

/** For each record: the gaps before it on both sides, and whether it begins a batch. */
const gap = fc.constantFrom(0n, 0n, 0n, 1n, 3n)
const records = fc.array(fc.tuple(gap, gap, fc.boolean()), { maxLength: 30 })

test('a group goes on at the first record that it has not read, whatever the gaps', () => {
  fc.assert(
    fc.property(records, small, (drawn, at) => {
      const pairs: { source: bigint; target: bigint }[] = []
      const read: { offset: bigint; count: number }[] = []
      const written: typeof read = []
      for (const [sourceGap, targetGap, isNewBatch] of drawn) {
        const source = (pairs.at(-1)?.source ?? -1n) + 1n + sourceGap
        const target = (pairs.at(-1)?.target ?? 99n) + 1n + targetGap
        if (pairs.length === 0 || sourceGap > 0n) read.push({ offset: source, count: 0 })
        if (pairs.length === 0 || targetGap > 0n || isNewBatch)
          written.push({ offset: target, count: 0 })
        read.at(-1)!.count++
        written.at(-1)!.count++
        pairs.push({ source, target })
      }
      const step = { partition: 0, read: [], runs: pairStretches(read, written), hasMarker: true }
      const { runs } = decodeStep(JSON.parse(JSON.stringify(encodeStep(step))))!
      const translation = new Translation(BigInt(at))
      translation.add(runs.slice(3))
      translation.add(runs.slice(0, 3))
      const lastRead = pairs.findLast(({ source }) => source < at)
      expect(translation).toMatchObject({
        firstUnread: pairs.find(({ source }) => source >= at)?.target ?? null,
        afterRead: lastRead === undefined ? null : lastRead.target + 1n,
      })
    }),
  )
})

test.each([
  [true, 11n, [[0, 21]], 'one offset between two transactions is the marker'],
  [
    true,
    12n,
    [
      [0, 10],
      [12, 22],
    ],
    'of two offsets, one may be a record of another producer',
  ],
  [
    false,
    11n,
    [
      [0, 10],
      [11, 21],
    ],
    'without transactions there is no marker',
  ],
])(
  'with hasMarker=%s and a second step at %s, the copy owns %j: %s',
  (hasMarker, target, owned) => {
    const copied = new Copied()
    const runs: Run[] = [
      { source: 0n, target: 0n, count: 10 },
      { source: 10n, target, count: 10 },
    ]
    for (const run of runs) copied.add({ partition: 0, read: [], runs: [run], hasMarker })
    expect(copied.written.map(({ start, end }) => [Number(start), Number(end)])).toEqual(owned)
  },
)

test.each([
  [{}],
  [{ partition: 0, read: [], runs: [] }],
  [{ partition: 0, read: [1], runs: [], hasMarker: true }],
  [{ partition: 0, read: [], runs: [0, 0, 1.5], hasMarker: true }],
])('%j is no step', (value) => {
  expect(decodeStep(value)).toBeNull()
})

test.each([
  { offset: 10n, afterRead: null, firstUnread: 100n },
  { offset: 12n, afterRead: 102n, firstUnread: 102n },
  { offset: 15n, afterRead: 105n, firstUnread: null },
])('a group at offset $offset has read the part of a run before it', (expected) => {
  const translation = new Translation(expected.offset)
  translation.add([{ source: 10n, target: 100n, count: 5 }])
  expect(translation).toMatchObject(expected)
})
