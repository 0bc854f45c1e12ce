import { expect, test } from 'vitest'
import { changeText } from '../../../src/inspect/groups/reset.ts'

test.each([
  { present: 50n, offset: 50n, text: 'stays' },
  { present: 50n, offset: 20n, text: 'reads 30 records again' },
  { present: 5n, offset: 20n, text: 'skips 10 records', why: 'the first ones were deleted' },
  { present: 99n, offset: 100n, text: 'skips 1 record' },
  { present: 120n, offset: 90n, text: 'reads 10 records again', why: 'the log ends at 100' },
  { present: 5n, offset: 10n, text: 'stays at the same records, with a valid offset' },
  { present: null, offset: 90n, text: 'begins with 10 records to read' },
])(
  'a reset from $present to $offset in a log from 10 to 100 $text',
  ({ present, offset, text }) => {
    expect(changeText({ present, offset, start: 10n, end: 100n })).toBe(text)
  },
)
