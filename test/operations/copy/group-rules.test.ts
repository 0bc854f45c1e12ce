import { expect, test } from 'vitest'
import { decideOffset, findShareOffset } from '../../../src/operations/copy/group-rules.ts'
import { Copied, type Run, Translation } from '../../../src/operations/copy/offset-map.ts'

const range = (start: number, end: number) => ({ start: BigInt(start), end: BigInt(end) })
const run = (source: number, target: number, count: number): Run => ({
  source: BigInt(source),
  target: BigInt(target),
  count,
})

/** By default, source offsets 0 to 9 became 5 to 14, after five records of the target's own. */
const usual = {
  steps: [[run(0, 5, 10)]],
  own: [0, 1, 2, 3, 4],
  log: range(0, 16),
  current: null as number | null,
}
const twoRuns = { steps: [[run(0, 5, 5)], [run(5, 13, 5)]], log: range(0, 19) }

// biome-ignore format: one row per line
test.each([
  ['a new group resumes at its first unread record', 6, {}, 11, null],
  ['a group that has read everything is placed after the marker', 10, {}, 16, null],
  ['a group stays before the marker if records follow it', 10, { log: range(0, 18) }, 15, null],
  ['a group in a gap of the source resumes at the next record', 4, { steps: [[run(0, 5, 3), run(7, 8, 3)]] }, 8, null],
  ['a group that is already there is left alone', 6, { current: 11 }, null, null],
  ['a group never moves backwards', 6, { current: 13 }, null, 'further'],
  ['a group that has read everything on both sides gets no remark', 10, { current: 17, log: range(0, 18) }, null, null],
  ["a group doesn't skip the target's own unread records", 6, { current: 3 }, null, 'held'],
  ["a group that has read the target's own records moves", 6, { current: 5 }, 11, null],
  ['a new group stops at a record that was written between two copies', 8, { ...twoRuns, own: [11] }, 11, 'held'],
  ['a group skips markers and aborted records between two copies', 8, { ...twoRuns, own: [] }, 16, null],
  ['a group stops at an open transaction in the target', 8, { ...twoRuns, log: range(0, 11) }, 11, 'held'],
  ['a group whose record was deleted starts at the log start', 2, { log: range(9, 16) }, 9, null],
  ['a group that is past the copied records waits at the end', 12, {}, 16, 'ahead'],
  ['a group rereads older records that were appended later', 7, { steps: [[run(5, 5, 5)], [run(0, 11, 5)]], log: range(0, 17) }, 7, 'mixed'],
])('%s', async (_, offset, changes, expected, remark) => {
  const { steps, own, log, current } = { ...usual, ...changes }
  const translation = new Translation(BigInt(offset))
  const copied = new Copied()
  for (const runs of steps) {
    translation.add(runs)
    copied.add({ partition: 0, read: [range(0, 10)], runs, hasMarker: true })
  }
  const position = {
    ...{ translation, log, sliceStart: 0n, markerFrom: copied.markerFrom },
    ...{ present: copied.read, shared: copied.written },
    current: current === null ? null : BigInt(current),
  }
  const outcome = await decideOffset(
    position,
    async (gaps) =>
      own.map(BigInt).find((at) => gaps.some(({ start, end }) => start <= at && at < end)) ?? null,
  )
  expect(outcome).toEqual({ offset: expected === null ? null : BigInt(expected), remark })
})

test.each([
  ['without lag starts at the end, although its stored offset trails', 0n, 0n, 400n, 0n],
  ['that is past the end of the copy stays there', 450n, 0n, 450n, 0n],
  ['with lag keeps its start offset, and the rest is counted', 100n, 50n, 100n, 250n],
  ['that acknowledged in order repeats nothing', 350n, 50n, 350n, 0n],
  ['whose broker reports no lag keeps its start offset', 100n, null, 100n, 0n],
])('a share group %s', (_, startOffset, lag, offset, repeated) => {
  expect(findShareOffset({ startOffset, lag }, 400n)).toEqual({ offset, repeated })
})
