import { expect, test } from 'vitest'
import { csvHead, csvRow } from '../../../src/inspect/messages/csv.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'

function rowOf(key: string | Uint8Array | null, value: string | null, fields: string[][] = []) {
  const record = {
    key: key === null ? null : Buffer.from(key),
    value: value === null ? null : Buffer.from(value),
    timestamp: 1700000000123n,
    headers: [],
  }
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 7n }, [record]), 0)
  expect(cursor.next()).toBe(true)
  return csvRow({ topic: 't', partition: 2, leaderEpoch: 0, cursor }, fields)
}

const start = '2023-11-14 22:13:20.123'

test('a row has the whole record, and the chosen fields before the value', () => {
  expect(csvHead(['$.customer.city', '$.n'])).toBe(
    '\ufefftime (UTC),partition,offset,key,customer.city,n,value\r\n',
  )
  const value = '{"n":12345678901234567890,"customer":{"city":"Bern"}}'
  expect(rowOf('k', value, [['customer', 'city'], ['n'], ['none']])).toBe(
    `${start},2,7,k,Bern,12345678901234567890,,"${value.replaceAll('"', '""')}"\r\n`,
  )
})

test('a timestamp in nanoseconds stays a number', () => {
  const record = { key: null, value: null, timestamp: 1700000000123456789n, headers: [] }
  const cursor = new RecordCursor().open(encodeBatch({}, [record]), 0)
  cursor.next()
  const row = csvRow({ topic: 't', partition: 2, leaderEpoch: 0, cursor }, [])
  expect(row).toBe('1700000000123456789,2,0,,\r\n')
})

test.each([
  ['a formula', '=HYPERLINK(1)', "'=HYPERLINK(1)"],
  ['a formula with a comma and quotes', '=A("x",1)', `"'=A(""x"",1)"`],
  ['a text that begins with a sign', '+cmd', "'+cmd"],
  ['a function of older spreadsheets', '@SUM(A1)', "'@SUM(A1)"],
  ['a tab before a formula', '\t=1', `"'\t=1"`],
  ['a sum', '-1+2', "'-1+2"],
  ['a negative number', '-12.5', '-12.5'],
  ['a line break', 'a\nb', '"a\nb"'],
  ['bytes that are not text', Uint8Array.of(0xff, 1), '0xff01'],
  ['the long 42', Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 42), '0x000000000000002a'],
  ['long binary data', new Uint8Array(70_000), `0x${'00'.repeat(70_000)}`],
  ['no key', null, ''],
])('a key stays what it is in a spreadsheet: %s', (_, key, cell) => {
  expect(rowOf(key, null)).toBe(`${start},2,7,${cell},\r\n`)
})

test('the name of a field cannot become a formula', () => {
  expect(csvHead(['$["=1+1"]', '$.-1+a'])).toContain(',"[""=1+1""]",\'-1+a,')
})
