import { expect, test } from 'vitest'
import { createTypedFormatter } from '../../../src/registry/client/typed-cells.ts'
import { formats } from '../../../src/schemas/formats.ts'
import { jsonSchema } from '../../../src/schemas/json/json-schema.ts'

const types = { id: 'integer', zip: 'string', quantity: 'number', paid: 'boolean', a: 'number' }
const names = Object.keys(types)
const properties = Object.fromEntries(Object.entries(types).map(([name, type]) => [name, { type }]))
const { codec } = jsonSchema.parse(
  JSON.stringify({ type: 'object', properties, required: names }),
  {
    references: [],
  },
)
const good = ['1', '007', '2.5', 'true', '3']

/** The columns that the encoder's message names. */
function listBlamed(json: string): string[] {
  try {
    codec.encode(json, 'plain')
    return []
  } catch (error) {
    return names.filter((name) => new RegExp(`(^|; )${name}:`).test((error as Error).message))
  }
}

test.each([['id'], ['quantity'], ['paid'], ['a'], ['id', 'a']])(
  'a JSON Schema only blames the bad cells of a row: %s %s',
  (...bad) => {
    const format = createTypedFormatter(names, codec, undefined)
    const cells = names.map((name, index) => (bad.includes(name) ? 'n/a' : good[index]!))
    expect(listBlamed(format(cells))).toEqual(bad)
    expect(format(good)).toBe('{"id":1,"zip":"007","quantity":2.5,"paid":true,"a":3}')
  },
)

const avro = (type: unknown) =>
  ['AVRO', JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'a', type }] })] as const
const json = (schema: object) => ['JSON', JSON.stringify(schema)] as const
const proto = (field: string, syntax = 'proto3') =>
  [
    'PROTOBUF',
    `syntax = "${syntax}"; import "google/protobuf/wrappers.proto"; import "google/protobuf/timestamp.proto"; message R { ${field} a = 1; }`,
  ] as const
const micros = avro({ type: 'long', logicalType: 'timestamp-micros' })
const stamp = proto('google.protobuf.Timestamp')

/** Null is an empty cell without quotes. */
function storeCell([type, text]: readonly [string, string], cell: string | null): string {
  const { codec } = formats.get(type)!.parse(text)
  const row = createTypedFormatter(['a'], codec, undefined)([cell ?? ''], [cell === null])
  return codec.decode(codec.encode(row, 'plain')!, 'plain')
}

test.each([
  ['NULL in a union', avro(['string', 'null']), null, '{"a":null}'],
  ['NULL for a string', avro('string'), null, '{"a":""}'],
  ['NULL for an optional field', proto('optional string'), null, '{}'],
  ['"" for an optional field', proto('optional string'), '', '{"a":""}'],
  ['NULL for a wrapper', proto('google.protobuf.StringValue'), null, '{}'],
  ['NULL for a required field', proto('required string', 'proto2'), null, '{"a":""}'],
  [
    'NULL that JSON Schema allows',
    json({ properties: { a: { type: ['string', 'null'] } } }),
    null,
    '{"a":null}',
  ],
  [
    'NULL that anyOf forbids',
    json({ anyOf: [{ properties: { a: { type: 'string' } } }, { required: ['b'] }] }),
    null,
    '{"a":""}',
  ],
  ['t for a boolean', avro(['null', 'boolean']), 't', '{"a":true}'],
  ['f for a boolean', proto('optional bool'), 'f', '{"a":false}'],
  ['t for a string', avro(['boolean', 'string']), 't', '{"a":"t"}'],
  [
    'a zone of hours',
    micros,
    '2026-12-24 18:30:00.123456+01',
    '{"a":"2026-12-24T17:30:00.123456Z"}',
  ],
  [
    'a zone without a colon',
    micros,
    '2026-12-24T18:30:00-0330',
    '{"a":"2026-12-24T22:00:00.000000Z"}',
  ],
  [
    'a zone of hours in Protobuf',
    stamp,
    '2026-12-24 18:30:00.5-08',
    '{"a":"2026-12-25T02:30:00.500Z"}',
  ],
  [
    'a zone without a colon in Protobuf',
    stamp,
    '2026-12-24T18:30:00+0530',
    '{"a":"2026-12-24T13:00:00Z"}',
  ],
] as const)('a row with %s is stored as its schema allows', (_, schema, cell, stored) => {
  expect(storeCell(schema, cell)).toBe(stored)
})

test('microseconds for a timestamp in milliseconds are refused for their digits', () => {
  const millis = avro(['null', { type: 'long', logicalType: 'timestamp-millis' }])
  expect(() => storeCell(millis, '2026-12-24 18:30:00.123456+01:00')).toThrow(
    'a: expected at most 3 digits after the seconds',
  )
})

test("Confluent's form of a Protobuf timestamp still requires T and a whole zone", () => {
  const { codec } = formats.get(stamp[0])!.parse(stamp[1])
  for (const a of ['2026-12-24 18:30:00Z', '2026-12-24T18:30:00+01'])
    expect(() => codec.encode(JSON.stringify({ a }), 'standard')).toThrow('expected a time')
})
