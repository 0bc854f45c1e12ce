import { expect, test } from 'vitest'
import { passageLines } from '../../../src/inspect/why/passage-text.ts'

const passed = { group: 'billing', committed: 20n, hasPassed: true }

test.each([
  [{ at: null, members: [] }, "billing has consumed it, but the history doesn't show when."],
  [{ at: 0, members: [] }, 'billing committed past it at 1970-01-01T00:00:00.000Z'],
  [{ at: 0, members: ['a', 'b'] }, 'billing committed past it at 1970-01-01T00:00:00.000Z: a or b'],
])('a group that passed the record is described with what the history knows: %j', (known, line) => {
  expect(passageLines([{ ...passed, ...known }], 17n)).toEqual([line])
})
