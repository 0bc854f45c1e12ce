/** A redrive's summary has a bounded size, and still counts every letter. */
import { expect, test } from 'vitest'
import { type Failure, parseFailure } from '../../src/inspect/messages/dead-letter-formats.ts'
import type { Letter } from '../../src/operations/redrive/letters.ts'
import type { Shipment } from '../../src/operations/redrive/router.ts'
import { Summary } from '../../src/operations/redrive/summary.ts'
import { toHeaders } from '../support/dead-letters.ts'

const usual = parseFailure(toHeaders({ 'kafka_dlt-original-topic': 't' }))!

const toLetter = (failure: Partial<Failure>): Letter => ({
  ...{ topic: 'dlt', partition: 0, offset: 0n, timestamp: 0, key: null, value: null, headers: [] },
  failure: { ...usual, ...failure },
  original: { headers: [], differs: false },
})

function summarize(failures: Partial<Failure>[]): Summary {
  const summary = new Summary()
  for (const failure of failures) summary.add(toLetter(failure), 't', 'exhausted')
  return summary
}

test.each([
  ['agree', ['order 1', 'order 1'], 'a.Timeout', 'Timeout: order 1'],
  ['differ', ['order 1', 'order 2'], 'a.Timeout', 'Timeout'],
  ['differ in numbers, without an exception', ['order 1', 'order 22'], '', 'order N'],
])('letters whose messages %s share a row', (_, messages, exception, reason) => {
  const { reasons } = summarize(messages.map((message) => ({ exception, message })))
  expect(reasons).toMatchObject([{ reason, count: 2 }])
})

test('reasons beyond 200 share a row, and the listed ones are still counted', () => {
  const numbers = [...Array(203).keys(), 0]
  const { reasons } = summarize(numbers.map((number) => ({ exception: `E${number}` })))
  expect(reasons).toHaveLength(201)
  expect(reasons.slice(0, 2)).toMatchObject([
    { reason: '(other reasons)', count: 3 },
    { reason: 'E0', count: 2 },
  ])
})

test('at most 1,000 failed groups are remembered', () => {
  const failures = Array.from({ length: 1001 }, (_, number) => ({ group: `g${number}` }))
  expect(summarize(failures).failedGroups.size).toBe(1000)
})

test('a repeated origin is noticed after 50,000 others, and forgotten after 100,000', () => {
  const summary = new Summary()
  const from = (offset: number) =>
    toLetter({ origin: { ...usual.origin!, offset: BigInt(offset) } })
  const counts = [0, 1].map((round) => {
    for (let index = 0; index < 50_000; index++) summary.addEarlier(from(round * 50_000 + index))
    summary.add(from(0), 't', { letter: from(0), target: { topic: 't' } } as Shipment)
    return summary.duplicates
  })
  expect(counts).toEqual([1, 1])
})
