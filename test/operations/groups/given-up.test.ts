import { expect, test } from 'vitest'
import { type OffsetRange, offsetsText } from '../../../src/inspect/groups/deliveries.ts'
import { common, joined, portionsOf } from '../../../src/operations/groups/given-up.ts'

/** From a text such as `0:1-3 1:7`. */
const ranges = (text: string): OffsetRange[] =>
  [...text.matchAll(/(\d+):(\d+)(?:-(\d+))?/g)].map(([, partition, first, last = first]) => ({
    topic: 'jobs',
    partition: Number(partition),
    offset: BigInt(first!),
    count: Number(last) - Number(first) + 1,
  }))

test.each([
  ['two brokers have noted the same record', '0:3-5 0:1-4 0:2', '0:0-9', '0:1-5'],
  ['a record has left the list meanwhile', '0:1 0:3', '0:1-3', '0:1 0:3'],
  ['single records of a range are chosen', '0:0-9 1:0-9', '0:9 1:2 1:4', '0:9 1:2 1:4'],
  ['only another partition has the offset', '1:5 2:5', '0:5 2:5 3:5', '2:5'],
])('each chosen record is sent once if %s', (_, all, wanted, expected) => {
  const chosen = common(joined(ranges(all)), joined(ranges(wanted)))
  expect(chosen.map((each) => `${each.partition}:${offsetsText(each)}`).join(' ')).toBe(expected)
})

test('a long range is sent in portions', () => {
  const portions = [...portionsOf(ranges('0:0-5999 1:0-1'))].map(({ records }) => records)
  expect(portions.map(({ length }) => length)).toEqual([5000, 1002])
  expect(portions[1]![0]).toEqual({ partition: 0, offset: 5000n })
})
