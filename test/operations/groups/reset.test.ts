import { expect, test } from 'vitest'
import { changeText } from '../../../src/operations/groups/reset.ts'

test.each([
  { present: 50n, offset: 50n, text: 'stays' },
  { present: 50n, offset: 20n, text: 'replays 30 records' },
  { present: 5n, offset: 20n, text: 'skips 10 records', why: 'the first ones were deleted' },
  { present: 99n, offset: 100n, text: 'skips 1 record' },
  { present: 120n, offset: 90n, text: 'replays 10 records', why: 'the log ends at 100' },
  {
    present: 5n,
    offset: 10n,
    text: 'moves to a valid offset without skipping or replaying records',
  },
  { present: null, offset: 90n, text: 'starts with 10 records to consume' },
])(
  'a reset from $present to $offset in a log from 10 to 100 $text',
  ({ present, offset, text }) => {
    expect(changeText({ present, offset, start: 10n, end: 100n })).toBe(text)
  },
)
