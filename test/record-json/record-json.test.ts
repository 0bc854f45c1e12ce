import fc from 'fast-check'
import { expect, test } from 'vitest'
import { OutputBuffer } from '../../src/base/output-buffer.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch, type NewRecord } from '../../src/protocol/batch/encode.ts'
import { readRecordJson, type WrittenRecord } from '../../src/record-json/record-json.ts'
import { RecordJsonWriter } from '../../src/record-json/record-json-writer.ts'

const part = fc.option(
  fc.oneof(
    fc.uint8Array({ maxLength: 40 }),
    fc.string({ unit: 'binary' }).map((text) => Buffer.from(text)),
  ),
)
const headers = fc.array(fc.record({ key: fc.string({ unit: 'grapheme' }), value: part }), {
  maxLength: 4,
})

test('a record that was printed and read again has the same bytes', () => {
  fc.assert(
    fc.property(part, part, headers, fc.nat(), (key, value, headers, timestamp) => {
      const read = readRecordJson(printed({ key, value, headers, timestamp: BigInt(timestamp) }))
      expect(bytesOf(read)).toEqual(bytesOf({ key, value, headers, timestamp, partition: 3 }))
    }),
  )
})

test('a record that was printed with JSON as objects and read again has the same bytes', () => {
  const json = fc.json().map((text) => Buffer.from(text))
  const anything = fc.oneof(part, json)
  const headers = fc.array(fc.record({ key: fc.string(), value: anything }), { maxLength: 4 })
  fc.assert(
    fc.property(anything, anything, headers, (key, value, headers) => {
      const record = { key, value, headers, timestamp: 1n }
      const read = readRecordJson(printed(record, { embedsJson: true }))
      expect(bytesOf(read)).toEqual(bytesOf({ ...record, timestamp: 1, partition: 3 }))
    }),
  )
})

test.each([
  ['{"a":1}', '{"a":1}', 'an object is not quoted'],
  ['[1, 2]', '[1, 2]', 'blanks are kept'],
  ['{"id":9007199254740993,"id":1.0}', '{"id":9007199254740993,"id":1.0}', 'all digits are kept'],
  ['{\n  "a b": [\n    1\n  ]\n}\n', '{"a b":[1]}', 'line breaks are removed'],
  [
    '{"base64":"aGk="}',
    '"{\\"base64\\":\\"aGk=\\"}"',
    'an object that would be read as bytes is quoted',
  ],
  ['5', '"5"', 'a number is quoted like all values of its topic'],
  ['{"a":1', '"{\\"a\\":1"', 'invalid JSON is quoted'],
])('%j is printed as %s with JSON as objects: %s', (text, shown) => {
  const line = printed({ key: null, value: Buffer.from(text) }, { embedsJson: true })
  expect(line).toContain(`"value":${shown},"headers"`)
})

test('a record is printed as by JSON.stringify', () => {
  const text = fc.string({ unit: 'binary', maxLength: 30 })
  const offset = fc.bigInt({ min: 0n, max: 2n ** 63n - 10n })
  fc.assert(
    fc.property(text, text, offset, fc.maxSafeNat(), (key, value, baseOffset, timestamp) => {
      const record = {
        key: Buffer.from(key),
        value: Buffer.from(value),
        headers: [
          { key, value: Buffer.from(value) },
          { key: '', value: null },
        ],
        timestamp: BigInt(timestamp),
      }
      const wellFormed = (part: string) => Buffer.from(part).toString()
      const parts = { key: wellFormed(key), value: wellFormed(value) }
      const expected = JSON.stringify({
        ...{ topic: 't', partition: 3, offset: 'OFFSET', leaderEpoch: 0, timestamp },
        ...{ timestampType: 'CreateTime', ...parts, headers: [parts, { key: '', value: null }] },
      })
      expect(printed(record, { baseOffset })).toBe(expected.replace('"OFFSET"', String(baseOffset)))
    }),
  )
})

test('a record without a timestamp leaves it to the producer', () => {
  const record = { key: null, value: Buffer.from('v'), timestamp: -1n }
  expect(readRecordJson(printed(record)).timestamp).toBeNull()
})

test.each([
  [
    '{"value":{"id": 9007199254740993}}',
    '{"id": 9007199254740993}',
    'JSON is kept as it is written',
  ],
  ['{"value":{"a":1,"a":1.0}}', '{"a":1,"a":1.0}', 'an object can have any content'],
  ['{"value":{\n  "a": [\n    1\n  ]\n}}', '{"a":[1]}', 'the line breaks of jq are removed'],
  ['{"value":12345678901234567890}', '12345678901234567890', 'a number keeps all digits'],
  ['{"value":true}', 'true', 'a word'],
  ['{"value":"5"}', '5', 'a string loses its quotes'],
  ['{"value":{"base64":"aGk="}}', 'hi', 'bytes'],
  [
    '{"value":{"base64":"aGk=","a":1}}',
    '{"base64":"aGk=","a":1}',
    'an object with base64 and other fields is JSON',
  ],
  ['{"value":"a","value":"b"}', 'b', 'the last of two values is used'],
])('%s has the value %s: %s', (line, value) => {
  expect(Buffer.from(readRecordJson(line).value!).toString()).toBe(value)
})

test('headers may be an object, in which names may repeat', () => {
  const line = '{"headers":{"t":"1","t":null,"b":{"base64":"/w=="},"j":{"id": 1}}}'
  const headers = readRecordJson(line).headers.map(({ key, value }) => [
    key,
    value && Buffer.from(value).toString('latin1'),
  ])
  expect(headers).toEqual([
    ['t', '1'],
    ['t', null],
    ['b', '\xff'],
    ['j', '{"id": 1}'],
  ])
})

test.each([
  ['[1]', 'a record is an object'],
  ['hello', '--input plain takes lines of text'],
  ['{"valeu":"x"}', 'a record has no field "valeu"'],
  ['{"key":{"base64":"?"}}', '"key" is not valid base64'],
  ['{"headers":{"a":{"base64":"?"}}}', '"a" is not valid base64'],
  ['{"headers":1}', '"headers" must be a list or an object'],
  ['{"headers":[{"value":"b"}]}', 'the key of a header must be a string'],
  ['{"timestamp":"now"}', '"timestamp" must be a whole number that is not negative'],
  ['{"partition":1.5}', '"partition" must be a whole number that is not negative'],
  ['{"value":', 'JSON'],
])('%s is refused: %s', (line, why) => {
  expect(() => readRecordJson(line)).toThrow(why)
})

function printed(record: NewRecord, { baseOffset = 0n, embedsJson = false } = {}): string {
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset }, [record]), 0)
  expect(cursor.next()).toBe(true)
  const out = new OutputBuffer()
  new RecordJsonWriter({ embedsJson }).write(
    { topic: 't', partition: 3, leaderEpoch: 0, cursor },
    out,
  )
  return out.take().toString().trimEnd()
}

function bytesOf(record: WrittenRecord) {
  const hex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')
  return {
    ...record,
    key: hex(record.key),
    value: hex(record.value),
    headers: record.headers.map(({ key, value }) => ({ key, value: hex(value) })),
  }
}

test('a string with a lone surrogate is rejected instead of being changed', () => {
  expect(() => readRecordJson('{"value":"\\ud83d"}')).toThrow(
    '"value" has half of a surrogate pair',
  )
})
