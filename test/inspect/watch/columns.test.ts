import { expect, test } from 'vitest'
import { bytesText, countText, heights, rateText } from '../../../src/base/format.ts'
import {
  type Column,
  groupSummaryColumns,
  sorted,
  topicColumns,
} from '../../../src/inspect/watch/columns.ts'

type Row = { name: string; lag: bigint | null }

const name: Column<Row> = {
  title: 'NAME',
  help: '',
  text: (row) => row.name,
  value: (row) => row.name,
  rank: 0,
}
const lag: Column<Row> = {
  title: 'LAG',
  help: '',
  text: (row) => countText(row.lag),
  value: (row) => row.lag,
  isNumber: true,
  rank: 0,
}
const rows: Row[] = [
  { name: 'b', lag: 5n },
  { name: 'c', lag: null },
  { name: 'a', lag: 70n },
]

test.each<[string, Column<Row>, boolean, string]>([
  ['texts are sorted from A', name, false, 'abc'],
  ['texts are sorted in reverse', name, true, 'cba'],
  ['the largest number comes first, and unknown numbers come last', lag, false, 'abc'],
  ['unknown numbers also come last in reverse', lag, true, 'bac'],
])('%s', (_, column, isReversed, expected) => {
  const names = sorted(rows, { column, isReversed }).map((row) => row.name)
  expect(names.join('')).toBe(expected)
})

test.each([
  [countText(1_234_567n), '1,234,567'],
  [countText(12_345_678n), '12.3M'],
  [countText(null), '-'],
  [bytesText(512), '512 B'],
  [bytesText(1536n), '1.5 KiB'],
  [rateText(0), '0/s'],
  [rateText(0.25), '0.3/s'],
  [rateText(9999.6), '10,000/s'],
])('a number is shown as %s', (text, expected) => {
  expect(text).toBe(expected)
})

test('a chart line joins values, keeps gaps, and ends with the newest value', () => {
  const values = [null, null, 0, 10, 20, 20]
  expect(heights(values, { width: 3, valuesMax: 6 })).toEqual([null, 0.25, 1])
  expect(heights([8], { width: 3, valuesMax: 3 })).toEqual([null, null, 1])
  expect(heights([0, 0, 0], { width: 3, valuesMax: 3 })).toEqual([0, 0, 0])
})

test('an unknown lag sorts first, and a group without partitions last', () => {
  const groups = [
    { id: 'idle', lag: null },
    { id: 'done', lag: 0n },
    { id: 'far', lag: 900n },
    { id: 'partly', lag: 5n, isLagLowerBound: true },
    { id: 'unknown', lag: null, isLagLowerBound: true },
  ].map((group) => ({ type: '', state: '', members: 0, topics: [], timeLagMs: null, ...group }))
  const order = sorted(groups, { column: groupSummaryColumns.lag, isReversed: false })
  expect(order.map(({ id }) => id)).toEqual(['unknown', 'partly', 'far', 'done', 'idle'])
})

test("the journals of copy and redrive follow the user's topics", () => {
  const topics = ['_jackdaw_redrives', 'orders'].map((name) => ({ name, isInternal: false }))
  const order = sorted(topics as never[], { column: topicColumns[0]!, isReversed: false })
  expect(order).toEqual(topics.toReversed())
})
