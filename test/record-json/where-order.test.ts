/** The table of orders in docs/reference/conditions.md, and the rules around it. */
import fc from 'fast-check'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { parseWhere } from '../../src/record-json/where.ts'
import { answer, now, viewRecord } from './condition-answer.ts'

afterEach(() => {
  vi.unstubAllEnvs()
})

test.each([
  ['$.x>1h', '2026/01/05 10:00:00', 'fails'],
  ['$.x>1h', 'Mon, 05 Jan 2026 10:00:00 GMT', 'fails'],
  ['$.x>1h', 'n/a', false],
  ['$.x>=2027-01-05', '31.12.2026', 'fails'],
  ['$.x>=2027-01-05', '2027-02-30', 'fails'],
  ['$.x<1h', 1767607200000, 'fails'],
  ['$.x<1h', '1767607200', 'fails'],
  ['$.x<1h', '12,5', 'fails'],
  ['$.x>30m', '45s', 'fails'],
  ['$.x>=09:00', '10:30:00', 'fails'],
  ['$.x>now', 'zebra', false],
  ['$.x>1h', true, false],
  ['$.x>1h', { a: 1 }, false],
  ['$.x<now', [1], false],
  ['$.x>1h', '2026-12', false],
  ['$.x>=2026-12-01', '2026-12', true],
  ['$.x>1000', '1.200.000', 'fails'],
  ['$.x>1000', '1.500,00 €', 'fails'],
  ['$.x>1000', '１５００', 'fails'],
  ['$.x>5', '2027-01-04', 'fails'],
  ['$.x>5', '2026-12', 'fails'],
  ['$.x>=2026', '31.12.2026', 'fails'],
  ['$.x>=2026', '20270104T083000Z', true],
  ['$.x>=2027-01', 1767607200, 'fails'],
  ['$.x>=2027-01', '2027/02/01', 'fails'],
  ['$.x>=2027-01', 'n/a', false],
  ['$.x>=2027-01', true, false],
  ['$.x>last week', '2026-12', 'fails'],
  ['$.x>"1h"', 'n/a', false],
  ['$.x>"09:00"', true, false],
  ['key>5', 'user-7', 'fails'],
  ['header.x>5', '7 days', 'fails'],
  ['$.x', false, false],
  ['header.x=null', undefined, true],
  ['header.x!=null', undefined, false],
  [`timestamp<${now / 1000 - 0.25 + 1}`, '', true],
  [`timestamp>="${now / 1000 - 0.25 + 1}"`, '', false],
])('%s on %j gives %s', (condition, x, expected) => {
  expect(answer(condition, x)).toBe(expected)
})

test.each([
  ['$.x>5 and $.type=refund', false],
  ['$.x>5 or $.type=sale', true],
  ['($.x>5 or $.type=refund) and key=other', false],
  ['($.x>5 and key=other) or ($.type=sale and ($.x<5 or offset=7))', true],
  ['$.x>5 and $.type=sale', 'fails'],
  ['$.x>5 or $.type=refund', 'fails'],
  ['$.x>5 or $.x<=5', 'fails'],
  ['$.x>last week or $.type=sale', true],
])(
  '%s on a date gives %s: it only fails if the answer depends on the date',
  (condition, expected) => {
    expect(answer(condition, '2027-01-04')).toBe(expected)
  },
)

test.each([
  ['7 days', '7', true],
  ['12,000', '70', true],
  ['7 days', '3', 'fails'],
])('with the headers %s and %s, an order gives %s', (first, second, expected) => {
  const limit = first.includes(',') ? 50 : 5
  expect(answer(`header.x>${limit}`, first, [second])).toBe(expected)
  expect(answer(`header.x>${limit}`, second, [first])).toBe(expected)
})

test.each([
  ['$.x>1.9.1', 'write $.x>"1.9.1"'],
  ['key=a or ($.x <= 1k and $.y)', 'write key=a or ($.x<="1k" and $.y)'],
  ['$.x>2027-31-01', 'write $.x>"2027-31-01"'],
  ['key>room 12', 'write key>"room 12"'],
  ['key>/v1/a', 'write key>"/v1/a"'],
  ['$.x>', 'write $.x>""'],
  ['($.x>= ) or key=a', 'write ($.x>="") or key=a'],
  ['$.x> and $.type=sale', 'lacks a value'],
  ['key>= and key<m', 'lacks a value'],
  ['key>=a and key<', 'lacks a value'],
])('%s is refused: %s', (condition, message) => {
  expect(() => answer(condition, '')).toThrow(message)
  if (message.startsWith('write')) expect(answer(message.slice(6), 'text')).toBeTypeOf('boolean')
})

test.each(['2 days ago', '1y', '3mo', '04.01.2027', '01/04/2027'])(
  '%s is refused without the advice to quote it, because it does not sort as text',
  (wanted) => {
    expect(() => answer(`$.x>${wanted}`, '')).toThrow(/^(?!.*character by character).*can't read/)
  },
)

describe('orders that need no advice', () => {
  test.each([
    ['$.x>5 or $.x<=5', 'n/a', false],
    ['$.x>5 or $.x<=5', '', false],
    ['$.x>5 or $.x<=5', null, false],
    ['$.x>5 or $.x<=5', undefined, false],
    ['$.x>5 or $.x<=5', [7], false],
    ['$.x>1250', '1,250.75', true],
    ['$.x>12', '12,5', true],
    ['$.x>9007199254740992', '9007199254740993', true],
    ['$.x>=2026', '2026-11-25', true],
    ['$.x>=2027', '2026-12', false],
    ['$.x>=2027-01', '2027-01-04T09:00Z', true],
    ['$.x>=2027-01', '2026-12', false],
    ['$.x>1799053200', 1799053201, true],
    ['$.x>1799053200000', '2027-01-04T09:00:01Z', true],
    ['$.x>m', 'nina', true],
    ['$.x>m', 'n7', true],
    ['$.x<m', 7, false],
    ['$.x<m', '7', false],
    ['$.x<m', '1,5', true],
    ['$.x>m', true, true],
    ['$.x>Van der Berg', 'Zola', true],
    ['key>=user-100', 'user-2', true],
    ['$.type=order and $.x>5', '1.2.3', false],
    ['$.x>"2026/01/05"', '2026/01/06', true],
    ['$.x>="09:00"', '10:30:00', true],
    ['$.x>"1.9.1"', '1.10.2', false],
    ['$.x>"1h"', 5, false],
    ['$.x>"100"', 'n/a', true],
    ['$.x>""', 'a', true],
    ['$.x=1.9.1 or $.x=1h or $.x=5 or $.x~^z', '1.10.2', false],
    ['$.x!=5 and $.x!=2027-01-04', '31.12.2026', true],
    ['$.x=2026-12-01', '2026-12', false],
    ['$.x', 0, true],
    ['$.x', 'false', true],
    ['$.x or $.x=false', false, true],
    ['header.x="null"', undefined, false],
    ['header.x!=null', 'a', true],
    ['timestamp>0 and timestamp>99999999', '', true],
    [`timestamp=${now}`, '', true],
  ])('%s on %j gives %s', (condition, x, expected) => {
    expect(answer(condition, x)).toBe(expected)
  })
})

describe('time zones', () => {
  const holdsIn = (zone: string, condition: string, x: string, expected: boolean) => {
    vi.stubEnv('TZ', zone)
    expect(answer(condition, x)).toBe(expected)
  }

  test.each([
    ['Asia/Kolkata', '$.x>=2027-01-04 14:10', '2027-01-04T08:50:00Z', true],
    ['Asia/Kolkata', '$.x>="2027-01-04 14:10"', '2027-01-04T08:50:00Z', true],
    ['Asia/Kolkata', '$.x>=2027-1-4 14:30', '2027-01-04T15:00:00+09:00', false],
    ['Asia/Kolkata', '$.x=2027-01-04T14:20', '2027-01-04T08:50:00Z', true],
    ['Asia/Kolkata', '$.x>=2027-01-05', '2027-01-04T19:00:00Z', true],
    ['America/Los_Angeles', '$.x>=2027-01-04', '2027-01-04T07:59:59Z', false],
    ['UTC', '$.x<2027-01-04 09:00', '2027-01-04T10:30:00+02:00', true],
    ['America/Los_Angeles', '$.x=2027-1-4 0:00+09:00', '2027-01-04', true],
  ])('in %s, %s on %s is %s: a time without a zone is local', holdsIn)

  test.each([
    ['Pacific/Kiritimati', '$.x=2027-01-04 and $.x<2027-01-05', '2027-01-04', true],
    ['Pacific/Apia', '$.x<2011-12-31', '2011-12-30', true],
    ['America/Los_Angeles', '$.x=2027-01-04T00:00+09:00', '2027-01-04', true],
    ['Europe/Berlin', '$.x>=2027-03-28 02:30', '2027-03-28T03:15:00', true],
    ['Europe/Berlin', '$.x<2027-03-28 03:15', '2027-03-28T02:30:00', true],
    ['Europe/Berlin', '$.x>2027-10-31 02:30', '2027-10-31T02:45:00', true],
    ['Asia/Kolkata', '$.x>2027-01-04 14:20:00.0000000001', '2027-01-04 14:20:00.0000000002', true],
    ['Asia/Kolkata', '$.x>=yesterday 14:10', '2027-01-04T08:50:00Z', true],
  ])('in %s, %s on %s stays %s', holdsIn)

  test.each([
    ['Asia/Kolkata', '$.x>1h', '2027-01-04T08:50:00', 1],
    ['Asia/Kolkata', '$.x=2027-01-04T08:50Z', '2027-01-04 08:50', 1],
    ['Asia/Kolkata', '$.x>1799053200', '2027-01-04T08:50:00', 1],
    ['Asia/Kolkata', '$.x>2027-01-04 08:00', '2027-01-04T08:50:00', 0],
    ['Asia/Kolkata', '$.x>1h', '2027-01-04T08:50:00Z', 0],
    ['Asia/Kolkata', '$.x>7d', '2027-01-04', 0],
    ['UTC', '$.x>1h', '2027-01-04T08:50:00', 0],
  ])('in %s, %s on %s gives %i notices', (zone, condition, x, count) => {
    vi.stubEnv('TZ', zone)
    const onLocalTime = vi.fn()
    const meets = parseWhere(condition, { now, name: '', onLocalTime })
    for (const record of [viewRecord(x), viewRecord(x)]) meets(record)
    expect(onLocalTime.mock.calls).toEqual(
      Array(count).fill([expect.stringContaining(`"${x}" was read as local time (UTC+05:30)`)]),
    )
  })
})

describe.each([
  ['UTC', 0],
  ['Asia/Kolkata', 330],
  ['Pacific/Honolulu', -600],
])('in %s', (zone, localMinutes) => {
  /** A value, with the number or the instant that it stands for. Other text has neither. */
  type Drawn = { x: unknown; number?: number; ms?: number; day?: string }

  const clockAt = (ms: number, minutes: number) => new Date(ms + minutes * 60_000).toISOString()
  const dayMs = 86_400_000
  const instant = fc
    .tuple(fc.integer({ min: -400, max: 2 }), fc.constantFrom(1000, 1_800_000, dayMs))
    .map(([count, unit]) => now - 250 + count * unit)
  const number = fc.oneof(
    fc.integer({ min: -3, max: 3 }).map((count) => count * 12.5),
    fc.integer({ min: 999, max: 2_000_000 }),
  )
  const spell = <T>(values: fc.Arbitrary<T>, ...forms: ((value: T) => Drawn)[]) =>
    fc.tuple(values, fc.constantFrom(...forms)).map(([value, form]) => form(value))
  const localDay = (ms: number) => clockAt(ms, localMinutes).slice(0, 10)
  const startOf = (day: string) => Date.parse(day) - localMinutes * 60_000
  const inLocale = (value: number, locale: string) =>
    value.toLocaleString(locale, { minimumFractionDigits: 2 })

  const times = spell(
    instant,
    (ms) => ({ x: clockAt(ms, 0), ms }),
    (ms) => ({ x: `${clockAt(ms, -210).slice(0, 19)}-03:30`, ms }),
    (ms) => ({ x: clockAt(ms, localMinutes).slice(0, 19).replace('T', ' '), ms }),
    (ms) => ({ x: localDay(ms), ms: startOf(localDay(ms)) }),
  )
  const numbers = spell(
    number,
    (value) => ({ x: String(value), number: value }),
    (value) => ({ x: inLocale(value, 'en-US'), number: value }),
    (value) => ({ x: inLocale(value, 'de-DE'), number: value }),
  )
  const fields: fc.Arbitrary<Drawn> = fc.oneof(
    times,
    numbers,
    spell(
      number,
      (value) => ({ x: value, number: value }),
      (value) => ({ x: `${inLocale(value, 'de-DE')} €` }),
      (value) => ({ x: `1.${Math.abs(value)}.2` }),
      (value) => ({ x: `${value}s` }),
    ),
    spell(
      instant,
      (ms) => ({ x: ms, number: ms }),
      (ms) => ({ x: clockAt(ms, 0).replaceAll(/[-:]/g, ''), ms }),
      (ms) => ({ x: localDay(ms).slice(0, 7), ms: startOf(localDay(ms).slice(0, 7)) }),
      (ms) => ({ x: localDay(ms).replaceAll('-', '/') }),
      (ms) => ({ x: new Date(ms).toUTCString() }),
      (ms) => ({ x: clockAt(ms, 0).slice(11, 19) }),
    ),
    fc.constantFrom<unknown>('n/a', '', null, undefined, true, { a: 1 }, [1]).map((x) => ({ x })),
  )
  const conditions: fc.Arbitrary<Drawn> = fc.oneof(
    times.filter(({ x }) => !/(Z|-03:30)$/.test(x as string)),
    numbers,
    spell(
      instant,
      (ms) => ({ x: `${Math.abs(now - 250 - ms) / 1000}s`, ms: now - Math.abs(now - 250 - ms) }),
      (ms) => ({ x: ms, number: ms, ms }),
      (ms) => ({ x: ms / 1000, number: ms / 1000, ms }),
      (ms) => ({ x: clockAt(ms, 0), ms }),
      () => ({ x: 'today', ms: startOf(localDay(now)) }),
    ),
    fc.constantFrom<Drawn>(
      { x: 2027, number: 2027, day: '2027' },
      { x: '2026-12', day: '2026-12' },
      { x: 'm' },
      { x: 'user-1' },
    ),
  )

  /** Whether the field is less. Undefined if the table says that it fails. */
  function isLess(field: Drawn, wanted: Drawn): boolean | undefined {
    if (field.number !== undefined)
      return wanted.number === undefined ? undefined : field.number < wanted.number
    if (field.ms === undefined) return undefined
    const text = field.x as string
    const isBasic = !text.includes('-')
    const prefix = /^\d{4}$/.test(String(wanted.x)) ? String(wanted.x) : wanted.day
    if (prefix !== undefined) return isBasic && prefix.length > 4 ? undefined : text < prefix
    if (wanted.ms === undefined) return undefined
    // A plain date takes the zone that the condition spells.
    const shift = text.length <= 10 && String(wanted.x).endsWith('Z') ? localMinutes * 60_000 : 0
    return field.ms + shift < wanted.ms
  }

  test('a field with a digit meets the right one of <X and >=X, or both fail', () => {
    vi.stubEnv('TZ', zone)
    const seen = { compared: 0, failed: 0, unmatched: 0, text: 0 }
    fc.assert(
      fc.property(fields, conditions, (field, wanted) => {
        const answers = ['<', '>='].map((operator) => answer(`$.x${operator}${wanted.x}`, field.x))
        const isText = ['string', 'number'].includes(typeof field.x)
        if ((wanted.number ?? wanted.ms ?? wanted.day) === undefined) {
          if (field.ms !== undefined || field.number !== undefined || !isText) return
          seen.text++
          expect(answers).toEqual([`${field.x}` < `${wanted.x}`, `${field.x}` >= `${wanted.x}`])
        } else if (!isText || !/\d/.test(String(field.x))) {
          seen.unmatched++
          expect(answers).toEqual([false, false])
        } else {
          const less = isLess(field, wanted)
          seen[less === undefined ? 'failed' : 'compared']++
          expect(answers).toEqual(less === undefined ? ['fails', 'fails'] : [less, !less])
        }
      }),
      { numRuns: 2000, seed: 1 },
    )
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(50)
  })
})
