import { expect, test } from 'vitest'
import { decodeEntry, encodeEntry, LinkHistory } from '../../../src/operations/copy/link-history.ts'

const step = (start: number, more = '') =>
  `{"partition":0,"read":[${start},${start + 10}],"runs":[${start},${start},10],"hasMarker":true${more}}`
const numbered = (start: number, sequence: number, generation = 0) =>
  step(start, `,"generation":${generation},"sequence":${sequence}`)

// biome-ignore format: one row per line
test.each([
  ['consecutive steps', [numbered(0, 0), numbered(10, 1)], '0-20 start'],
  ['a missing step', [numbered(0, 0), numbered(20, 2)], '0-10 20-30 start gap'],
  ['a missing first step', [numbered(10, 1)], '10-20 gap'],
  ['steps without numbers', [step(0), step(10)], '0-20'],
  ['steps with and without numbers', [step(0), numbered(10, 1), step(20), numbered(30, 3)], '0-40'],
  ['a reset after a gap', [numbered(10, 1), '{"forget":true,"generation":5}', numbered(0, 0, 5)], '0-10 start'],
  ['a reset without a generation', [step(10), '{"forget":true}', step(0)], '0-10 start'],
  ['a generation that the other direction began', [numbered(10, 0), numbered(0, 0, 5)], '0-10 start'],
])('a journal with %s', (_, values, expected) => {
  const history = new LinkHistory()
  for (const [index, value] of values.entries()) {
    history.apply(decodeEntry(value)!, { offset: BigInt(index), timestamp: 0 })
  }
  const words = history.partitions.get(0)!.read.map(({ start, end }) => `${start}-${end}`)
  if (history.hasStart) words.push('start')
  if (history.hasGap) words.push('gap')
  expect(words.join(' ')).toBe(expected)
})

test('an entry keeps all of its fields', () => {
  const value = step(
    0,
    ',"lost":[10,15],"epochs":[3,4,5,10],"targetEpoch":2,"generation":7,"sequence":1',
  )
  expect(JSON.parse(String(encodeEntry(decodeEntry(value)!)))).toEqual(JSON.parse(value))
})
