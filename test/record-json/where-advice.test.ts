/** What a value that can't be compared is called, and that its advice works as printed. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseWhere } from '../../src/record-json/where.ts'
import { describeIncomparable, type Incomparable } from '../../src/record-json/where-advice.ts'
import { answer, now, viewRecord } from './condition-answer.ts'

function explain(condition: string, x: unknown) {
  const incomparable = parseWhere(condition, { now, name: '--where' })(
    viewRecord(x),
  ) as Incomparable
  const [message, ...advice] = describeIncomparable(incomparable, 'its place').split('\n')
  return { message, advised: advice.flatMap((line) => /^ {2}(.+)/.exec(line)?.[1] ?? []) }
}

test.each([
  ['$.x>1h', 'a\n1', `$.x is "a\\n1" at its place, which can't be compared with the time 1h`],
  ['$.x<1h', 17, "$.x is 17 at its place, which can't be compared with the time 1h"],
  ['key>5', '1'.repeat(80) + 'x'.repeat(999), `key is "${'1'.repeat(80)}…" at its place`],
  ['($.odd>5 and key=other) or $.x>5', '7 days', '$.x is "7 days"'],
])('%s names the value that its answer depends on', (condition, x, message) => {
  expect(explain(condition, x).message).toContain(message)
})

test.each([
  ['$.x<1h', 17, ['$.x<1799146801', '$.x<1799146800250']],
  ['$.x>1h and $.x', '17', ['$.x>1799146800 and $.x', '$.x>1799146800250 and $.x']],
  [
    '$.x>=2027-01-04T00:00Z and $.x<2027-01-05T00:00Z',
    17,
    ['$.x>=1799020800 and $.x<1799107200', '$.x>=1799020800000 and $.x<1799107200000'],
  ],
  ['$.x>1970-01-02T00:00Z', 17, ['$.x>000086400', '$.x>000086400000']],
  ['$.x>=09:00 and $.x<17:00', '10:30:00', ['$.x>="09:00" and $.x<"17:00"']],
  ['$.x>09:00 and $.x<=17:00', '17:00:00', ['$.x>"09:00:00" and $.x<="17:00:00"']],
])('for %s on %j, the advice is %j', (condition, x, expected) => {
  const { advised } = explain(condition, x)
  expect(advised).toEqual(expected)
  for (const text of advised) {
    expect(answer(text, x)).toBeTypeOf('boolean')
    expect(answer(text, '2027-01-04T09:00:00Z')).toBeTypeOf('boolean')
  }
})

test.each([
  ['$.x>=09:00', '9:30:00'],
  ['$.x>=09:00', '10:30 PM'],
  ['$.x>=2027-01-05', '2027/01/04'],
  ['$.x>30m', '45s'],
  ['$.x>30m', '45m'],
  ['$.x>1000', '1500 €'],
  ['$.x>1.9', '1.8.2'],
  ['$.x>1h', '2027-02-30 10:00'],
])('%s on %s gets a pattern, because quotes would give a wrong order', (condition, x) => {
  const [advised, ...others] = explain(condition, x).advised
  expect([advised?.startsWith(`${condition} and $.x!~`), others]).toEqual([true, []])
  expect(answer(advised!, x)).toBe(false)
})

test('the advised pattern leaves out every value that fails, and no other', () => {
  const samples = [
    ...['1.200.000', '1.234,56', "1'250.75", '12,34,567', '1 250,5', '-1e3', '.5', '1500 €', '٣'],
    ...['2027-01-04', '2026-12', '2026-27', '0000-00-00 00:00:00', '2027-01-04t09:00z', 'n/a', ''],
    ...['20270104T083000Z', '2027-01-04 08:30:00 +0000 UTC', '2027-01-04 09:00 CET', '1\n2'],
  ]
  const damaged = fc
    .tuple(fc.constantFrom(...samples), fc.nat(12), fc.constantFrom(...'.,- :Te0', ''))
    .map(([text, at, sign]) => text.slice(0, at) + sign + text.slice(at + 1))
  const values = [...samples, 7, 1e21, null, ...fc.sample(damaged, { numRuns: 150, seed: 1 })]
  const conditions = [
    '$.x>5',
    '$.x>1000 and $.x<=3000',
    'key<1799053200',
    '$.x<1h or (header.x>=2026-12 and $.type=sale)',
    '$.type=refund or $.x<2027-01-05',
  ]
  for (const condition of conditions) {
    const { advised } = explain(condition, 'v1')
    expect(advised[0]).not.toContain("'")
    // The header is another field, with advice of its own.
    const text =
      answer(advised[0]!, 'v1') === 'fails' ? explain(advised[0]!, 'v1').advised : advised
    for (const x of values) {
      const before = answer(condition, x)
      const isBadDay = /^\d{4}-?\d\d-?00/.test(String(x))
      const isOtherProblem = before === 'fails' && !/compared/.test(explain(condition, x).message!)
      if (isBadDay || isOtherProblem) continue
      expect(answer(text[0]!, x), `${condition} on ${x}`).toBe(before === true)
    }
  }
})
