import { expect, test } from 'vitest'
import { type SliceOptions, sliceOf } from '../../../src/cli/commands/copy/slice.ts'
import type { Slice } from '../../../src/operations/copy/plan.ts'

const now = Date.UTC(2026, 10, 25, 12)
const minute = 60_000

test.each<[SliceOptions, Slice, string]>([
  [{}, {}, 'the whole topic'],
  [{ last: '10m' }, { from: now - 10 * minute }, 'a time range that ends now'],
  [{ last: '1000' }, { last: 1000 }, 'a number of records'],
  [{ from: '2h', to: '30m' }, { from: now - 120 * minute, to: now - 30 * minute }, 'a range'],
  [{ to: '2026-11-25T11:00Z' }, { to: now - 60 * minute }, 'a range with one end'],
])('%j is %j: %s', (options, slice) => {
  expect(sliceOf(options, now)).toEqual(slice)
})

test.each([
  [{ last: 'soon' }, '--last must be a duration'],
  [{ last: '1h', from: '2h' }, '--last cannot be used with --from'],
  [{ from: 'x' }, '--from must be a time'],
])('%j is refused: %s', (options, why) => {
  expect(() => sliceOf(options, now)).toThrow(why)
})
