import { expect, test } from 'vitest'
import { RecordNumbers } from '../../src/client/producer/record-numbers.ts'

const show = (numbers: RecordNumbers) =>
  numbers.listRanges().map(({ first, count }) => `${first}+${count}`)

test('the numbers of keyed records become ranges, and stay with their half of a split batch', () => {
  const numbers = new RecordNumbers()
  numbers.add(8, 2)
  numbers.addOrder(10, Int32Array.of(0, 3, 4))
  numbers.add(15, 1)
  numbers.addOrder(100, Int32Array.of(7))
  expect(show(numbers)).toEqual(['8+3', '13+3', '107+1'])
  expect(numbers.split(4).map(show)).toEqual([
    ['8+3', '13+1'],
    ['14+2', '107+1'],
  ])
})
