import { expect, test } from 'vitest'
import {
  describeEffect,
  describeTotalEffect,
  measureReset,
} from '../../../src/operations/groups/reset-effect.ts'

const log = { start: 10n, end: 100n, isDense: true }

test.each([
  { present: 50n, offset: 50n, text: 'stays' },
  { present: 50n, offset: 20n, text: 'replays 30 records' },
  { present: 5n, offset: 20n, text: 'skips 10 records', why: 'the first ones were deleted' },
  { present: 99n, offset: 100n, text: 'skips 1 record' },
  { present: 120n, offset: 90n, text: 'replays 10 records', why: 'the log ends at 100' },
  {
    present: 5n,
    offset: 10n,
    text: 'moves without skipping or replaying records',
  },
  { present: null, offset: 90n, text: 'no commit; starts with 10 records to consume' },
])(
  'a reset from $present to $offset in a log from 10 to 100 $text',
  ({ present, offset, text }) => {
    expect(describeEffect(measureReset(present, offset, log))).toBe(text)
  },
)

test('a reset counts no reverted offsets, and says "up to" if other offsets may lack a record', () => {
  const reverted = [{ from: 30n, to: 40n }]
  expect(describeEffect(measureReset(50n, 20n, { ...log, reverted }))).toBe('replays 20 records')
  expect(describeEffect(measureReset(50n, 20n, { ...log, isDense: false }))).toBe(
    'replays up to 30 records',
  )
})

test('the total of a reset keeps replayed, skipped and uncommitted partitions apart', () => {
  const effects = [
    measureReset(50n, 20n, log),
    measureReset(90n, 20n, log),
    measureReset(10n, 20n, { ...log, isDense: false }),
    measureReset(null, 20n, log),
  ]
  expect(describeTotalEffect(effects)).toBe(
    'replay 100 records, and skip up to 10 records, and start with 80 records to consume in 1 partition without a commit',
  )
  expect(describeTotalEffect([measureReset(50n, 50n, log)])).toBe(
    'neither replay nor skip any record',
  )
})
