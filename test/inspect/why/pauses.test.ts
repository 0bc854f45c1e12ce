/** A consumer under a rate limit, as the client timeline records it. */
import { expect, test } from 'vitest'
import { measureGrowth } from '../../../src/inspect/why/progress.ts'

/** It reads for half of each cycle, and commits every 5 seconds. 10 records arrive each second. */
function diagnoseAt(
  seconds: number,
  { read, cycleSeconds }: { read: number; cycleSeconds: number },
) {
  const commits = [{ at: 0, offset: 0 }]
  const ends = []
  for (let second = 1, position = 0; second <= seconds; second++) {
    if (second % cycleSeconds < cycleSeconds / 2) position += read
    ends.push({ at: 1000 * second, offset: 5000 + 10 * second })
    if (second % 5 === 2 && position > commits.at(-1)!.offset)
      commits.push({ at: 1000 * second, offset: position })
  }
  const group = { clients: {}, facts: { now: 1000 * seconds } }
  const partition = { owner: 'm', commits, ends, fetchers: [], end: ends.at(-1)!.offset }
  return measureGrowth(group as never, [partition as never])?.direction
}

const listDirections = (given: { read: number; cycleSeconds: number }) =>
  new Set(
    Array.from({ length: given.cycleSeconds }, (_, second) => diagnoseAt(300 + second, given)),
  )

test.each([20, 40, 90])(
  'a group that loses ground in cycles of %i seconds is growing at every moment',
  (cycleSeconds) => {
    expect(listDirections({ read: 15, cycleSeconds })).toEqual(new Set(['growing']))
  },
)

test.each([20, 40])('a group that gains ground in cycles of %i seconds is not', (cycleSeconds) => {
  const directions = listDirections({ read: 25, cycleSeconds })
  expect(directions).toContain('shrinking')
  expect(directions).not.toContain('growing')
})
