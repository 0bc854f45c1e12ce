import fc from 'fast-check'
import { expect, test } from 'vitest'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { parseWhere } from '../../src/record-json/where.ts'
import { listWhereHints } from '../../src/record-json/where-hint.ts'

const numbers = [
  '1200',
  '12e2',
  '1.2E3',
  '1200.0',
  '120',
  '12345678',
  '1.2345678E7',
  '123456780e-1',
]
const words = ['"red"', '"\\u0072ed"', '"1200"', '"a\\/b"', 'true', 'null', '"Grün"', '"12345678"']
const values = [...numbers, ...words, '12345677.99999999999999', '{"b":1200}', '[1200]', '-1200']

const field = fc.constantFrom('$.a', '$.a.b', '$["a"]', '$.a[0]', 'value', 'key', 'header.h', '$')
const operator = fc.constantFrom('=', '==', '~', '!=', '>=', '<', '')
const wanted = fc.constantFrom(
  '1200',
  '12345678',
  'red',
  'true',
  'null',
  'Grün',
  '^red$',
  'a/b',
  '',
)
const json = fc.constantFrom(...values).map((value) => `{"a":${value}}`)

test('a record that meets a condition contains the text of its hint', () => {
  let met = 0
  fc.assert(
    fc.property(field, operator, wanted, json, (left, sign, right, value) => {
      const spelled = right === '' && /[<>]/.test(sign) ? '""' : right
      const condition = `${left}${sign}${sign === '' ? '' : spelled}`
      const [hint = null] = listWhereHints(condition)
      const text = Buffer.from(value)
      const part = Buffer.from(right)
      const record = { key: part, value: text, headers: [{ key: 'h', value: part }] }
      const batch = encodeBatch({}, [record])
      const cursor = new RecordCursor().open(batch)
      cursor.next()
      const view = { topic: 't', partition: 0, leaderEpoch: 0, cursor }
      if (!parseWhere(condition, { now: 0, name: 'it' })(view) || hint === null) return
      met++
      const bytes = Buffer.from(batch).toString('latin1')
      expect(bytes, condition).toMatch(new RegExp(hint))
    }),
    { numRuns: 20_000, seed: 1 },
  )
  expect(met).toBeGreaterThan(1000)
})

test.each([
  { condition: '$.id=12345678', bytes: '{"id":123}', why: 'the number differs' },
  { condition: '$.color=red', bytes: '{"color":"blue"}', why: 'the text differs' },
  { condition: 'value~ERROR', bytes: 'WARN', why: 'the text of the expression is missing' },
  { condition: 'key=ann or key=bob', bytes: 'eve', why: 'both alternatives are missing' },
  { condition: '$.error', bytes: '{"id":1}', why: 'the name is missing' },
])('$condition rules out $bytes: $why', ({ condition, bytes }) => {
  expect(bytes).not.toMatch(new RegExp(listWhereHints(condition)[0]!))
})

test('a record that meets a condition with and and or contains all of its hints', () => {
  const part = fc.constantFrom(
    ...['key=ann', 'key=bob', 'key=null', 'key!=ann', 'offset=0', '$.color=red', '$.color=blue'],
    ...['$.id=1200', '$.error', '$.tags.length=1', '$.tags.0'],
  )
  const joiner = fc.constantFrom(' and ', ' or ')
  const condition = fc.tuple(part, joiner, part, joiner, part, fc.boolean())
  const key = fc.constantFrom('ann', 'bob', null)
  const value = fc.constantFrom('{"color":"red"}', '{"color":"blue","id":1200}', '{"tags":["x"]}')
  let checked = 0
  fc.assert(
    fc.property(condition, key, value, ([a, first, b, second, c, isGrouped], key, value) => {
      const text = isGrouped ? `(${a}${first}${b})${second}${c}` : a + first + b + second + c
      const record = { key: key === null ? null : Buffer.from(key), value: Buffer.from(value) }
      const batch = encodeBatch({}, [record])
      const cursor = new RecordCursor().open(batch)
      cursor.next()
      const view = { topic: 't', partition: 0, leaderEpoch: 0, cursor }
      if (!parseWhere(text, { now: 0, name: 'it' })(view)) return
      for (const hint of listWhereHints(text)) {
        checked++
        expect(Buffer.from(batch).toString('latin1'), text).toMatch(new RegExp(hint))
      }
    }),
    { numRuns: 3000, seed: 1 },
  )
  expect(checked).toBeGreaterThan(100)
})

test.each([
  ['$.at=2027-01-04T09:30:00Z', '{"at":"2027-01-04T11:30:00.000+02:00"}'],
  ['$.at=1799055000', '{"at":"2027-01-03T23:30:00-10:00"}'],
  ['$.at=now', '{"at":"1970-01-01T00:00:00Z"}'],
  ['value=2027-01-04T09:30:00Z', '2027-01-04T09:30:00.000Z'],
  ['value=1799055000000', '20270104T093000Z'],
  ['header.h=2027-01-04 09:30Z', '2027-01-04T09:30:00Z'],
])('the hints of %s allow its other spelling %s', (condition, value) => {
  const bytes = Buffer.from(value)
  const batch = encodeBatch({}, [
    { key: null, value: bytes, headers: [{ key: 'h', value: bytes }] },
  ])
  const cursor = new RecordCursor().open(batch)
  cursor.next()
  const view = { topic: 't', partition: 0, leaderEpoch: 0, cursor }
  expect(parseWhere(condition, { now: 0, name: 'it' })(view)).toBe(true)
  for (const hint of listWhereHints(condition))
    expect(Buffer.from(batch).toString('latin1')).toMatch(new RegExp(hint))
})
