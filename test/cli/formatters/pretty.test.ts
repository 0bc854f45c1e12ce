import { Chalk } from 'chalk'
import { expect, test } from 'vitest'
import { OutputBuffer } from '../../../src/base/output-buffer.ts'
import { PrettyFormatter } from '../../../src/cli/formatters/pretty.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch, type NewRecord } from '../../../src/protocol/batch/encode.ts'

const now = new Date(2026, 10, 25, 12).getTime()
const at = BigInt(new Date(2026, 10, 25, 9, 41, 7, 123).getTime())
const bytes = (text: string) => Buffer.from(text, 'latin1')

test('time, offset and key form columns beside the value', () => {
  const records = [
    { key: 'user-1', value: '{"status":200,"path":"/"}' },
    { key: null, value: 'plain text' },
    { key: 'u2', value: '{"status":500,"message":"the upstream server did not answer in time"}' },
    { key: 'u3', value: null },
  ]
  expect(shown(records.map((each) => record(each)))).toBe(
    [
      '09:41:07.123  3:0  user-1  {"status": 200, "path": "/"}',
      '09:41:07.123  3:1          plain text',
      '09:41:07.123  3:2  u2',
      '  {"status": 500, "message": "the upstream server did not answer in time"}',
      '09:41:07.123  3:3  u3      no value',
      '',
    ].join('\n'),
  )
})

test('null, an empty text and the text "null" look different', () => {
  const texts = [null, '', 'null']
  const lines = texts.map((text) => {
    const headers = [{ key: 'h', value: text === null ? null : bytes(text) }]
    return [
      shown([record({ key: text, value: 'v' })]),
      shown([record({ key: 'k', value: text })]),
      shown([{ ...record({ key: 'k', value: 'v' }), headers }]),
    ]
  })
  expect(new Set(lines.flat()).size).toBe(9)
})

test('a long key continues on the next lines, and headers are below the value', () => {
  const headers = [
    { key: 'trace', value: bytes('1') },
    { key: 'trace', value: null },
  ]
  const long = record({ key: '0123456789abcdefXYZ', value: 'v' })
  expect(shown([{ ...long, headers }])).toBe(
    [
      '09:41:07.123  3:0  0123456789abcdef  v',
      '                   XYZ               trace=1  trace',
      '',
    ].join('\n'),
  )
})

test('a record of another day has a date, and a record without a timestamp has no time', () => {
  const old = { value: bytes('v'), key: null, timestamp: at - 86_400_000n }
  expect(shown([old, { ...old, timestamp: -1n }])).toBe(
    '2026-11-24 09:41:07  3:0  v\n-                    3:1  v\n',
  )
})

test('control characters of a record never reach the terminal', () => {
  const nasty = '\x1b]0;title\x07\u009b31m\u202e\x7f'
  const nastyRecord = (text: string) => record({ key: text, value: `${text}\nsecond\tline` })
  const json = record({ key: null, value: JSON.stringify({ [nasty]: nasty }) })
  const text = shown([
    nastyRecord(nasty),
    json,
    { ...json, headers: [{ key: nasty, value: bytes(nasty) }] },
  ])
  expect(text.replaceAll('\n', '')).toMatch(/^[\x20-\x7e]*$/)
  expect(text).toContain('\\u001b]0;title\\u0007\\u009b31m\\u202e\\u007f')
  expect(text).toContain('second\\tline')
})

test('a value that is not text is shown as bytes', () => {
  const value = Buffer.concat([Buffer.from([0xff, 0]), Buffer.alloc(40)])
  expect(shown([{ key: bytes('\xfe'), value, timestamp: at }])).toBe(
    `09:41:07.123  3:0  1 byte: fe  42 bytes: ff ${'00 '.repeat(31)}…\n`,
  )
})

function record({ key, value }: { key: string | null; value: string | null }): NewRecord {
  const utf8 = (text: string | null) => (text === null ? null : Buffer.from(text))
  return { key: utf8(key), value: utf8(value), timestamp: at }
}

function shown(records: readonly NewRecord[]): string {
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 0n }, records), 0)
  const formatter = new PrettyFormatter({
    colour: new Chalk({ level: 0 }),
    columns: () => 80,
    now,
    isOfSeveral: false,
  })
  const out = new OutputBuffer()
  while (cursor.next()) formatter.write({ topic: 't', partition: 3, leaderEpoch: 0, cursor }, out)
  return out.take().toString()
}

test('a dead letter has a line for each header, with numbers decoded and long values cut', () => {
  const headers = [
    { key: 'kafka_dlt-original-offset', value: bytes('\0\0\0\0\0\0\x0bt') },
    { key: 'trace', value: bytes('at Main\n'.repeat(100)) },
  ]
  const lines = shown([{ ...record({ key: null, value: 'v' }), headers }]).split('\n')
  expect(lines.slice(1)).toEqual([
    '  kafka_dlt-original-offset=2932',
    expect.stringMatching(/^ {2}trace=at Main.{40,60}… \(800 bytes\)$/),
    '',
  ])
})
