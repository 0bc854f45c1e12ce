import { afterEach, describe, expect, test, vi } from 'vitest'
import { stopAt, toUnsearched } from '../../src/inspect/messages/unsearched.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { parseWhere } from '../../src/record-json/where.ts'

const given = { now: Date.UTC(2027, 0, 4, 12), name: '--where' }

/** The text is the record's key, and the field `x` of its value. */
function holds(condition: string, text: string | number): boolean {
  const record = {
    key: Buffer.from(String(text)),
    value: Buffer.from(JSON.stringify({ x: text, type: 'sale' })),
  }
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 7n }, [record]), 0)
  cursor.next()
  const view = { topic: 't', partition: 2, leaderEpoch: 0, cursor }
  const answer = parseWhere(condition, given)(view)
  if (typeof answer === 'boolean') return answer
  throw stopAt(toUnsearched(view, answer))
}

afterEach(() => {
  vi.unstubAllEnvs()
})

describe.each(['Asia/Tokyo', 'America/Los_Angeles'])('in %s', (zone) => {
  test.each([
    ['$.x>2027-01-04T09:00:00Z', '2027-01-04T10:30:00+02:00', false, 'zones count'],
    ['$.x>2027-01-04T09:00:00Z', '2027-01-04T05:30:00-05:00', true, 'in both directions'],
    ['$.x>2027-01-04T09:00:00Z', '2027-01-04T14:15:00+0530', false, 'with their minutes'],
    ['$.x>2027-01-04T09:00:00Z', '2027-01-04T09:00:00.500Z', true, 'a fraction is later'],
    ['$.x>=2027-01-04 09:00Z', '2027-01-04T08:30:00Z', false, 'a space is as good as a T'],
    ['$.x>"2027-01-04 09:00Z"', '2027-01-04T08:30:00Z', false, 'also in quotes'],
    ['$.x>2027-01-04T09:00Z', '2027-01-04 10:30:00+00', true, 'as PostgreSQL writes it'],
    ['$.x>2027-01-04T09:00Z', '2027-01-04T09:30+01:00[Europe/Paris]', false, 'as Java does'],
    ['$.x>2027-01-04T09:00Z', '20270104T083000Z', false, 'and without separators'],
    ['$.x<yesterday', '2027-01-04 09:30:00 UTC', false, 'as BigQuery writes it'],
    ['$.x>2027-01-04T09:00Z', '2027-01-04 08:30:00 +0000 UTC', false, 'and Go'],
    ['$.x<yesterday', '2027-01-04T11:00:00Z', false, 'a relative time is an instant'],
    ['$.x>1h', '2027-01-04T10:59:59Z', false, 'and so is an age'],
    ['$.x>1799053200', '2027-01-04T09:00:01Z', true, 'and seconds since the epoch'],
    ['$.x=2027-01-04T09:30:00Z', '2027-01-04T09:30:00.000Z', true, 'equal instants are equal'],
    ['$.x!=2027-01-04T09:30:00Z', '2027-01-04T11:30:00+02:00', false, 'and not unequal'],
    [
      '$.x>2027-01-04T09:00:00.0001Z',
      '2027-01-04T10:00:00.0000999999+01:00',
      false,
      'all digits count',
    ],
    ['$.x<2027-1-4 9:00:00.0001Z', '2027-01-04T09:00:00.0002Z', false, 'in any form'],
    ['$.x>0100-01-01T00:00Z', '0001-01-01T00:00:00-01:00', false, 'the year 1 is not 1901'],
    ['key>2027-01-04T09:00:00Z', '2027-01-04T10:30:00+02:00', false, 'a key is ordered too'],
  ])('%s on the time %s is %s: %s', (condition, text, expected) => {
    vi.stubEnv('TZ', zone)
    expect(holds(condition, text)).toBe(expected)
  })

  test('a time without a zone is local against an instant', () => {
    vi.stubEnv('TZ', zone)
    const local = zone === 'Asia/Tokyo' ? '2027-01-04T18:00:00' : '2027-01-04T01:00:00'
    expect(holds('$.x=2027-01-04T09:00Z', local)).toBe(true)
    expect(holds('$.x=3h', local)).toBe(true)
  })

  test.each([
    ['$.x<yesterday', '2027-01-04', false],
    ['$.x<yesterday', '2027-01-03', false],
    ['$.x<yesterday', '2027-01-02', true],
    ['$.x=today', '2027-01-04', true],
    ['$.x>7d', '2027-01-01', true],
    ['$.x>1d', '2026-12-01', false],
    ['$.x<2027-1-4', '2027-01-05', false],
    ['$.x=2027-1-4', '2027-01-04', true],
    ['$.x>=2027-01-04T00:00Z', '2027-01-04', true],
    ['$.x>=2027-01-04T00:01Z', '2027-01-04', false],
  ])('%s on the date %s is %s, by its midnight', (condition, text, expected) => {
    vi.stubEnv('TZ', zone)
    expect(holds(condition, text)).toBe(expected)
  })

  test.each([
    ['$.x>=2027-01-04', '2027-01-04', true],
    ['$.x>2027-01-04T09', '2027-01-04T09:30:00', true],
    ['$.x>"2027-01-04T09"', '2027-01-04T09:30:00Z', true],
    ['$.x>="2027"', '2027-01-01T00:30:00+14:00', true],
    ['$.x>2027-01', '2027-01-01', true],
    ['$.x<=2027-01', '2027-01-01', false],
    ['$.x>=2027', 2027, true],
    ['$.x>2027', '9999-12-31T23:59:59Z', true],
    ['$.x<2027-01', '0000-01-01T00:00:00Z', true],
    ['$.x=2027-01-04T09:30Z', '2027-01-04T09:30Z INFO', false],
    ['$.x>=2027-01', '2027-01-04T09:30:00Z', true],
    ['$.x<2027-02-31', '2027-02-28', true],
    ['$.x<m', '2027-01-04T09:30:00Z', true],
    ['$.x<"v2"', '2027-01-04T09:30:00Z', true],
    ['$.x>=2027-01-04', '2027-01-03', false],
    ['$.x>=2026', '2027-01-04T09:00:00Z', true],
    ['$.x>m', 'nina', true],
    ['$.x~^2027-01-04T09', '2027-01-04T09:00:00+02:00', true],
    ['$.x>2027-01-04T09:00:00.000001Z', '2027-01-04T09:00:00.000002Z', true],
    ['key=2027-01-04T09:30:00Z', '2027-01-04T09:30:00.000Z', false],
  ])('%s on the text %s stays %s', (condition, text, expected) => {
    vi.stubEnv('TZ', zone)
    expect(holds(condition, text)).toBe(expected)
  })
})

test.each([
  ['$.x>=2027-01-08T09', '2027-01-08T08:30:00Z', true],
  ['$.x>=2027-01-08T09', '2027-01-08T13:00:00+05:30', false],
  ['$.x<2027-01-08 09', '2027-01-08 03:30:00-05', false],
  ['$.x>=20270108T09', '20270108T083000Z', true],
  ['$.x>=2027-07-08T09', '2027-07-08T07:30:00Z', true],
  ['$.x>=2027-02', '2027-01-31T23:30:00Z', true],
  ['$.x<2027', '2027-01-01T00:30:00+02:00', true],
])(
  '%s on %s is %s in Paris, because a bare hour, month or year is local',
  (condition, text, expected) => {
    vi.stubEnv('TZ', 'Europe/Paris')
    expect(holds(condition, text)).toBe(expected)
  },
)

test.each([
  ['2027-01-04 09', '2027-01-04T08:30:00Z'],
  ['last week', '2027-01-04T08:30:00Z'],
  ['Yesterday', '2027-01-04'],
  ['"2 days ago"', '2027-01-04T08:30:00Z'],
])('an order against %s refuses the time %s', (wanted, text) => {
  expect(() => holds(`$.x>${wanted}`, text)).toThrow("can't be read as one")
})

test.each([
  ['12,5', '12.5'],
  ['0,500', '0.5'],
  ['1250,000', '1250'],
  ['1,250.75', '1250.75'],
  ['-1.250,75', '-1250.75'],
  ['1,200,300', '1200300'],
  ['12,34,567', '1234567'],
  ['1 250,75', '1250.75'],
  ["1'250.75", '1250.75'],
  ['9,007,199,254,740,993', '9007199254740993'],
])('the amount %s is ordered as %s, in a record and in a condition', (amount, plain) => {
  expect(holds(`$.x>=${plain} and $.x<=${plain}`, amount)).toBe(true)
  expect(holds(`$.x>${plain} or $.x<${plain}`, amount)).toBe(false)
  expect(holds(`$.x>=${amount} and $.x<=${amount}`, plain)).toBe(true)
})

test.each([
  ['$.x>10', true, 'both readings are more'],
  ['$.x>20000', false, 'neither is'],
  ['$.x>100 and $.x<1000', false, 'neither is in the range'],
  ['$.x>1000 and $.type=refund', false, 'another comparison rejects the record'],
  ['$.x>1000 or $.type=sale', true, 'or accepts it'],
])('%s on 12,000 is %s: %s', (condition, expected) => {
  expect(holds(condition, '12,000')).toBe(expected)
})

test.each([
  ['$.x>1000 or $.x<1000', 'n/a', false],
  ['$.x>1000', '1500', true],
  ['$.x<2', '1.250', true],
  ['$.x>"100"', '9,5', true],
  ['$.x>"1,000"', 'n/a', true],
  ['$.x=1,000', '1,000', true],
  ['$.x=12000', '12,000', false],
])('%s on %s stays %s', (condition, text, expected) => {
  expect(holds(condition, text)).toBe(expected)
})

test.each(['1.200.300', '10.100.200.250', '1,2,3'])('%s is no amount', (text) => {
  expect(() => holds('$.x>1', text)).toThrow("can't be compared with the number 1")
})

test('an amount whose readings disagree fails, with its place', () => {
  expect(() => holds('$.x>1000', '12,000')).toThrow(
    '$.x is "12,000" at offset 7 of partition 2 of t, and the result depends on whether that means 12000 or 12',
  )
})

test('a typed amount with two readings is refused', () => {
  expect(() => parseWhere('$.x>1,000', given)).toThrow('write $.x>1000 or $.x>1')
})

test('a timestamp that spells a date is refused', () => {
  expect(() => parseWhere('timestamp>20270104090000', given)).toThrow('timestamp takes a time')
})

test('the suggested condition leaves out the amounts with two readings, and keeps the others', () => {
  const advised = '$.x!~^[-+]?[1-9][0-9]{0,2},[0-9]{3}$ and $.x>1000'
  expect(() => holds('$.x>1000', '12,000')).toThrow(advised)
  const amounts = ['12,000', '-999,999', '1,250.75', '1,200,300', '1500', '0,500']
  expect(amounts.filter((amount) => holds(advised, amount))).toEqual([
    '1,250.75',
    '1,200,300',
    '1500',
  ])
})
