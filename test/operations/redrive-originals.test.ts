import { expect, test } from 'vitest'
import { parseFailure } from '../../src/inspect/messages/dead-letter-formats.ts'
import {
  isRival,
  type Likeness,
  matchOriginal,
} from '../../src/operations/redrive/match-original.ts'
import { toHeaders } from '../support/dead-letters.ts'

type Given = {
  key?: string | null
  value: string | null
  headers?: Record<string, string | number>
  timestamp?: number
}

const toBytes = (text: string | null) => (text === null ? null : Buffer.from(text, 'latin1'))
const toRecord = ({ key = 'k', value, headers = {}, timestamp = 5000 }: Given) => ({
  key: toBytes(key),
  value: toBytes(value),
  headers: toHeaders(headers),
  timestamp,
})
const stamped = { 'x-original-timestamp': 5000 }
const undeserializable = { 'kafka_dlt-exception-fqcn': 'a.DeserializationException' }
const nest = (json: string, depth: number) => '['.repeat(depth) + json + ']'.repeat(depth)

function toLetter(given: Given) {
  const content = toRecord({ ...given, headers: { ...given.headers, 'x-original-topic': 't' } })
  const place = { topic: 't-dlt', partition: 0, offset: 0n, original: 'no-offset' } as const
  return { ...content, ...place, failure: parseFailure(content.headers) }
}

// biome-ignore format: a table
test.each<[string, letter: Given, record: Given, Likeness]>([
  ['the bytes are equal', { value: 'v' }, { value: 'v' }, 'certain'],
  ['the class lacks a member', { value: '{"id":1}' }, { value: '{ "n": 2, "id": 1 }' }, 'similar'],
  ['the class adds a member', { value: '{"id":1,"n":null}' }, { value: '{"id":1}' }, 'similar'],
  ['a number is spelled otherwise', { value: '{"n":[1.5,2.0]}' }, { value: '{"n":[1.50,2]}' }, 'similar'],
  ['a tombstone became text', { value: 'null' }, { value: null }, 'similar'],
  ['a binary key was read as text', { key: '\xef\xbf\xbd', value: 'v' }, { key: '\xff\xfe', value: 'v' }, 'similar'],
  ['a member differs', { value: '{"id":1,"n":2}' }, { value: '{"id":2,"n":2}' }, 'none'],
  ['large IDs differ', { value: '{"id":9007199254740993}' }, { value: '{"id":9007199254740992}' }, 'none'],
  ['no member is shared', { value: '{"id":1}' }, { value: '{"n":1}' }, 'none'],
  ['the key differs', { value: 'v' }, { key: 'other', value: 'v' }, 'none'],
  ['a header differs', { value: 'v', headers: { id: 1 } }, { value: 'v', headers: { id: 2 } }, 'none'],
  ['the record is newer', { value: '{"id":1}' }, { value: '{"id":1,"n":2}', timestamp: 9000 }, 'none'],
  ['the letter is a tombstone', { value: null }, { value: 'v' }, 'none'],
  ['the stated time differs', { value: '{"id":1}', headers: stamped }, { value: '{"id":1,"n":2}', timestamp: 4999 }, 'none'],
  ['only the key and the stated time agree', { value: 'a', headers: stamped }, { value: 'b' }, 'likely'],
  ['only the stated time agrees', { value: 'a', headers: stamped }, { key: 'other', value: 'b' }, 'none'],
  ['the schemas differ', { value: '\0\0\0\0\x01a' }, { value: '\0\0\0\0\x02ab' }, 'likely'],
  ['one schema has other data', { value: '\0\0\0\0\x01a' }, { value: '\0\0\0\0\x01b' }, 'none'],
  ['a binary value was read as text', { value: 'a\xef\xbf\xbd' }, { value: 'a\xff' }, 'similar'],
  ['a binary value has other text', { value: 'a\xef\xbf\xbd' }, { value: 'b\xff' }, 'none'],
  ['only a null is shared', { value: '{"n":null,"a":1}' }, { value: '{"n":null}' }, 'none'],
  ['an array is longer', { value: '[1]' }, { value: '[1,2]' }, 'none'],
  ['an array became an object', { value: '{"id":1,"n":{}}' }, { value: '{"id":1,"n":[]}' }, 'none'],
  ['an object became a number', { value: '{"id":1,"n":{}}' }, { value: '{"id":1,"n":1}' }, 'none'],
  ['the class lacks a member at the deepest level compared', { value: nest('{"id":1}', 31) }, { value: nest('{"id":1,"n":2}', 31) }, 'similar'],
  ['the class lacks a member below that level', { value: nest('{"id":1}', 32) }, { value: nest('{"id":1,"n":2}', 32) }, 'none'],
  ['a string is escaped otherwise', { value: '["a"]' }, { value: '["\\u0061"]' }, 'similar'],
  ['the record is a tombstone', { value: 'v' }, { value: null }, 'none'],
  ['an equal record is newer', { value: 'v' }, { value: 'v', timestamp: 9000 }, 'certain'],
  ['an equal tombstone is newer', { value: null }, { value: null, timestamp: 9000 }, 'none'],
  ['the framework replaced headers', { value: 'v' }, { value: 'v', headers: { __TypeId__: 'A', ...stamped } }, 'certain'],
  ['a header has another name', { value: 'v', headers: { a: 1 } }, { value: 'v', headers: { b: 1 } }, 'none'],
  ['undeserializable bytes became Base64', { value: '"YQ=="', headers: undeserializable }, { value: 'a' }, 'certain'],
  ['the Base64 has other bytes', { value: '"YQ=="', headers: { ...undeserializable, ...stamped } }, { value: 'b' }, 'none'],
  ['nothing says that a string is Base64', { value: '"YQ=="', headers: { 'kafka_dlt-exception-fqcn': 'a.B' } }, { value: 'a' }, 'none'],
  ['the Base64 lacks its padding', { value: '"YQ"', headers: undeserializable }, { value: 'a' }, 'none'],
  ['the Base64 lacks its first quote', { value: 'xYQ=="', headers: undeserializable }, { value: 'a' }, 'none'],
  ['the Base64 lacks its last quote', { value: '"YQ==x', headers: undeserializable }, { value: 'a' }, 'none'],
  ['the schemas and keys differ', { value: '\0\0\0\0\x01a' }, { key: 'other', value: '\0\0\0\0\x02a' }, 'none'],
  ['the schemas differ without keys', { key: null, value: '\0\0\0\0\x01a' }, { key: null, value: '\0\0\0\0\x02a' }, 'none'],
  ['the schemas and headers differ', { value: '\0\0\0\0\x01a' }, { value: '\0\0\0\0\x02a', headers: { a: 1 } }, 'none'],
  ['a newer record has another schema', { value: '\0\0\0\0\x01a' }, { value: '\0\0\0\0\x02a', timestamp: 5001 }, 'none'],
])('%s', (_, given, record, expected) => {
  expect(matchOriginal(toLetter(given), toRecord(record))).toBe(expected)
})

// biome-ignore format: a table
test.each<[string, isRival: boolean, letter: string | null, similar: Given, other: Given]>([
  ['differs in a dropped member', true, '{"id":1}', { value: '{"id":1,"n":1}' }, { value: '{"id":1,"n":2}' }],
  ['differs in a kept member', false, '{"id":1}', { value: '{"id":1,"n":1}' }, { value: '{"id":2,"n":1}' }],
  ['has the same bytes', false, '{"id":1}', { value: '{"id":1,"n":1}' }, { value: '{"id":1,"n":1}' }],
  ['is a tombstone, which the letter may spell out', true, 'null', { value: 'null' }, { value: null }],
  ['has a value, unlike the letter', false, null, { value: null }, { value: 'v' }],
  ['is nested too deeply for the stack', false, '[1]', { value: '[1.0]' }, { value: nest('1', 20_000) }],
])('a neighbour that %s is a rival: %s', (_, expected, value, similar, other) => {
  expect(isRival(toLetter({ value }), toRecord(similar), toRecord(other))).toBe(expected)
})
