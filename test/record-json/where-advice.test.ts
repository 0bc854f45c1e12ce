/** What a value that can't be compared is called, and that its advice works as printed. */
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

const number = String.raw`$.x~^-?[0-9]+(\.[0-9]+)?(e[-+]?[0-9]+)?$`
const time = String.raw`$.x~^\d{4}-\d\d-\d\d([T ][\d:.]+(Z|[+-][\d:]+)?)?$`

test.each([
  ['$.x>=09:00', '9:30:00', time],
  ['$.x>=09:00', '10:30 PM', time],
  ['$.x>=2027-01-05', '2027/01/04', time],
  ['$.x>=2027', '2027/01/04', time],
  ['$.x>30m', '45s', time],
  ['$.x>30m', '45m', time],
  ['$.x>1000', '1500 €', number],
  ['$.x>1000 and $.x<3000', '1500 €', number],
  ['$.x>1.9', '1.8.2', number],
  ['$.x>1h', '2027-02-30 10:00', '$.x!="2027-02-30 10:00"'],
  ['$.x>1000', '12,000', '$.x!~^[-+]?[1-9][0-9]{0,2},[0-9]{3}$'],
])('%s on %s gets a guard, because quotes would give a wrong order', (condition, x, guard) => {
  expect(explain(condition, x).advised).toEqual([`${guard} and ${condition}`])
  expect(answer(`${guard} and ${condition}`, x)).toBe(false)
})

test.each([
  ['$.x>5', [7, '12', '-0.5', 3, 1e21], ['1500 €', '1.200.000', '2027-01-04', '1\n2', '12,5']],
  [
    '$.x<1h',
    ['2027-01-04', '2027-01-04T09:00:00.5+01:00', '2027-02-01 09:00'],
    [17, '2027-01-04 09:00 CET'],
  ],
])(
  'the advice for %s keeps the plain values, and leaves out all others',
  (condition, kept, others) => {
    const [advised] = explain(`${condition} or $.type=refund`, 'v1').advised
    for (const x of kept) expect(answer(advised!, x), String(x)).toBe(answer(condition, x))
    for (const x of others) expect(answer(advised!, x), String(x)).toBe(false)
  },
)

test('a guard leaves the other alternatives of the condition alone', () => {
  const [advised] = explain('$.x>5 or key=v2', 'v1').advised
  expect([answer(advised!, 'v1'), answer(advised!, 'v2')]).toEqual([false, true])
})
