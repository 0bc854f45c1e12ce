import { expect, test } from 'vitest'
import { javaHashMapOrder, sortLikeTimelineMap } from '../../src/protocol/java-hash-map.ts'
import { javaHashCode } from '../../src/protocol/names.ts'

test.each([
  { text: '', hash: 0 },
  { text: 'a', hash: 97 },
  { text: 'retention.ms', hash: -1339220362 },
  { text: 'polygenelubricants', hash: -2147483648 },
])('javaHashCode of $text is that of Java', ({ text, hash }) => {
  expect(javaHashCode(text)).toBe(hash)
})

// Java 17 printed the keys of a HashMap in this order.
test.each([
  {
    why: 'the low bits of the hash select the bucket',
    keys: ['orders', 'payments', 'users', 'a', 'b', 'c'],
    capacity: 16,
    order: ['a', 'b', 'c', 'payments', 'orders', 'users'],
  },
  {
    why: 'a small table has fewer buckets',
    keys: ['tcf-one', 'tcf-spaces', 'tcf-two'],
    capacity: 3,
    order: ['tcf-spaces', 'tcf-two', 'tcf-one'],
  },
  {
    why: 'the table doubles when it is three quarters full',
    keys: ['t0', 't1', 't2', 't3', 't4', 't5', 't6', 't7', 't8', 't9', 't10', 't11', 't12'],
    capacity: 16,
    order: ['t4', 't5', 't6', 't7', 't8', 't9', 't10', 't12', 't11', 't0', 't1', 't2', 't3'],
  },
])('javaHashMapOrder returns Java’s order: $why', ({ keys, capacity, order }) => {
  expect(javaHashMapOrder(keys, { capacity })).toEqual(order)
})

test("groups are listed in the order of the slots of Kafka's TimelineHashMap", () => {
  const sorted = sortLikeTimelineMap([1, 2, 3, 4, 5, 6], (number) => `grp-${number}`)
  expect(sorted).toEqual([2, 4, 1, 6, 3, 5])
})
