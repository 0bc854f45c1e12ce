/** JSON as people write it: no names in unions, readable dates and decimals. */
import { describe, expect, test } from 'vitest'
import { parseAvro } from '../../../src/schemas/avro/avro.ts'

const logical = (type: string, logicalType: string, more = '') =>
  `{"type":"${type}","logicalType":"${logicalType}"${more}}`
const decimal = logical('bytes', 'decimal', ',"precision":9,"scale":2')
const address = '{"type":"record","name":"shop.Address","fields":[{"name":"city","type":"string"}]}'
const record = (name: string, fields: { readonly [name: string]: string }, more = '') =>
  `{"type":"record","name":"${name}","fields":[${Object.entries(fields).map(([name, type]) => `{"name":"${name}","type":${type}}`)}]${more}}`
const field = (type: string) => record('R', { v: type })
const events = `[${record('shop.Paid', { id: '"int"' })},${record('shop.Refunded', { id: '"int"' })},${record('Sent', { to: '"int"' })}]`
const connect = (type: string, name: string, more = '') =>
  `{"type":"${type}","connect.name":"${name}"${more}}`
const variableDecimal = record('io.debezium.data.VariableScaleDecimal', {
  scale: '"int"',
  value: '"bytes"',
})
const uuid = '{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}'
const user = `{"type":"record","name":"shop.User","fields":[
  {"name":"name","type":"string"},
  {"name":"age","type":["null","int"],"default":null},
  {"name":"home","type":["null",${address}],"default":null}]}`

describe('a value is decoded as it was written', () => {
  test.each([
    { schema: decimal, json: '12.34' },
    { schema: decimal, json: '-0.05' },
    { schema: decimal, json: '0.00' },
    { schema: logical('bytes', 'decimal', ',"precision":40,"scale":0'), json: '9'.repeat(40) },
    { schema: logical('int', 'date'), json: '"2026-12-24"' },
    { schema: logical('int', 'date'), json: '"1969-07-20"' },
    { schema: logical('int', 'time-millis'), json: '"18:30:00.250"' },
    { schema: logical('long', 'timestamp-millis'), json: '"2026-12-24T18:30:00.250Z"' },
    { schema: logical('long', 'timestamp-micros'), json: '"1969-12-31T23:59:59.999999Z"' },
    { schema: logical('long', 'local-timestamp-nanos'), json: '"2026-12-24T18:30:00.123456789"' },
    { schema: '"long"', json: '9223372036854775807' },
    { schema: '["double","long"]', json: '9007199254740993', why: 'a double would round it' },
    { schema: '"float"', json: '0.1' },
    { schema: '"double"', json: '"NaN"' },
    { schema: '"bytes"', json: '"\\u0000ÿ"' },
    { schema: user, json: '{"name":"Bo","age":5,"home":{"city":"Ulm"}}' },
    { schema: user, json: '{"name":"😀","age":null,"home":null}' },
  ])('$schema: $json', ({ schema, json }) => {
    const { codec } = parseAvro(schema)
    expect(codec.decode(codec.encode(json, 'plain')!, 'plain')).toBe(json)
  })
})

describe('plain JSON and these bytes convert to each other', () => {
  test.each([
    ['records with the same fields are named', events, '{"shop.Paid":{"id":1}}', '0002'],
    ['the second of them keeps its type', events, '{"shop.Refunded":{"id":1}}', '0202'],
    ['a record with its own fields needs no name', events, '{"to":1}', '0402'],
    ['text prefers a string to bytes', '["bytes","string"]', '"ü"', '0204c3bc'],
    ['bytes beside a string are named', '["bytes","string"]', '{"bytes":"ü"}', '0002fc'],
    ['an int after a long is named', '["long","int"]', '{"int":1}', '0202'],
    ['a long that no int holds needs no name', '["int","long"]', '4294967296', '028080808020'],
    ['NaN needs no name beside null', '["null","double"]', '"NaN"', '02000000000000f87f'],
    [
      'NaN is named beside a string',
      '["double","string"]',
      '{"double":"NaN"}',
      '00000000000000f87f',
    ],
    ['-0.0 prefers a double to an int', '["int","float"]', '-0.0', '0200000080'],
    [
      'a map that looks like a name is named',
      '["int",{"type":"map","values":"int"}]',
      '{"map":{"int":1}}',
      '020206696e740200',
    ],
    ["Debezium's date is a date", connect('int', 'io.debezium.time.Date'), '"1970-01-02"', '02'],
    [
      "Debezium's timestamp has no zone",
      connect('long', 'io.debezium.time.MicroTimestamp'),
      '"1970-01-01T00:00:00.000001"',
      '02',
    ],
    ["Debezium's decimal keeps its scale", variableDecimal, '12.340', '06043034'],
    [
      "Connect's decimal has its scale in a parameter",
      connect(
        'bytes',
        'org.apache.kafka.connect.data.Decimal',
        ',"connect.parameters":{"scale":"2"}',
      ),
      '12.34',
      '0404d2',
    ],
  ])('%s', (_, type, json, hex) => {
    const { codec } = parseAvro(field(type))
    expect(codec.decode(Buffer.from(hex, 'hex'), 'plain')).toBe(`{"v":${json}}`)
    expect(Buffer.from(codec.encode(`{"v":${json}}`, 'plain')!).toString('hex')).toBe(hex)
  })
})

describe('a value that would change is rejected with its path', () => {
  test.each([
    [
      decimal,
      '"12,50"',
      'v: expected a decimal as a number without quotes, such as 12.5, got "12,50"',
    ],
    [decimal, '"$5"', 'v: expected a decimal as a number'],
    [`["null",${decimal}]`, '{"bytes":"12,50"}', 'v: expected a decimal as a number'],
    [uuid, '"sixteen letters!"', 'v: expected a UUID'],
    ['"int"', '1.0000000000000000001', 'v: expected an int'],
    ['"int"', '2147483648', 'v: 2147483648 is out of range for an int'],
    ['"float"', '1e39', 'v: 1e39 is too large for a float'],
    ['["null","float"]', '1e-50', 'v: 1e-50 is too close to zero for a float'],
    [
      '"double"',
      '9007199254740993',
      'v: a double would round 9007199254740993 to 9007199254740992',
    ],
    ['"string"', '"\\ud83d"', 'v: "\\ud83d" is half of a surrogate pair'],
    ['{"type":"map","values":"int"}', '{"a":1,"a":2}', 'a: this name appears twice'],
    [
      logical('long', 'timestamp-nanos'),
      '"9999-01-01T00:00:00Z"',
      'v: "9999-01-01T00:00:00Z" is out of range',
    ],
    [logical('int', 'time-millis'), '"24:00"', 'v: expected a time of day'],
    [events, '{"to":1,"too":2}', 'v.too: Sent has no such field'],
  ])('%s: %s', (type, json, says) => {
    expect(() => parseAvro(field(type)).codec.encode(`{"v":${json}}`, 'plain')).toThrow(says)
  })
})

describe('a large schema', () => {
  const indexes = (length: number) => Array.from({ length }, (_, at) => at)

  test('with a union of 60 records takes 100 values of the last ones', () => {
    const types = indexes(60).map((at) => record(`R${at}`, { [`f${at}`]: '"int"' }))
    const { codec } = parseAvro(`{"type":"array","items":[${types}]}`)
    const json = `[${indexes(100).map((at) => `{"f${59 - (at % 3)}":1}`)}]`
    expect(codec.decode(codec.encode(json, 'plain')!, 'plain')).toBe(json)
  })

  test('with 60 records that differ only in an enum takes 100 values of the last one', () => {
    const kind = (at: number) => `{"type":"enum","name":"E${at}","symbols":["K${at}"]}`
    const types = indexes(60).map((at) => record(`R${at}`, { kind: kind(at) }))
    const { codec } = parseAvro(`{"type":"array","items":[${types}]}`)
    const data = codec.encode(`[${indexes(100).map(() => '{"kind":"K59"}')}]`, 'plain')!
    expect(codec.decode(data, 'plain')).toBe(
      `[${indexes(100).map(() => '{"R59":{"kind":"K59"}}')}]`,
    )
  })

  test('that needs too many attempts says that it reached a limit', () => {
    const { codec } = parseAvro(record('A', { v: `["A",${record('B', { v: '["A","B"]' })}]` }))
    const json = `${'{"v":'.repeat(40)}1${'}'.repeat(40)}`
    expect(() => codec.encode(json, 'plain')).toThrow(/reached the limit of \d+ attempts/)
  })

  test('with 30,000 fields is decoded', () => {
    const fields = Object.fromEntries(indexes(30_000).map((at) => [`f${at}`, '"int"']))
    const json = parseAvro(record('R', fields)).codec.decode(Buffer.alloc(30_000, 2), 'plain')
    expect(Object.keys(JSON.parse(json))).toEqual(Object.keys(fields))
  })
})

describe('other forms of a value are accepted', () => {
  test.each([
    { schema: '["null","int"]', json: '{"int":5}', read: '5', why: "Avro's own JSON" },
    { schema: user, json: '{"name":"Bo"}', read: '{"name":"Bo","age":null,"home":null}' },
    {
      schema: user,
      json: '{"home":{"shop.Address":{"city":"Ulm"}},"name":"Bo"}',
      read: '{"name":"Bo","age":null,"home":{"city":"Ulm"}}',
    },
    { schema: `["null",${decimal}]`, json: '{"bytes":"\\u0004\\u00d2"}', read: '12.34' },
    { schema: '"long"', json: '9007199254740993.0', read: '9007199254740993' },
    { schema: '["null","float"]', json: '52.5200066', read: '52.520008' },
    { schema: events, json: '{"Refunded":{"id":1}}', read: '{"shop.Refunded":{"id":1}}' },
    { schema: decimal, json: '1.2e1', read: '12.00' },
    { schema: logical('long', 'timestamp-millis'), json: '0', read: '"1970-01-01T00:00:00.000Z"' },
    {
      schema: logical('long', 'timestamp-millis'),
      json: '"2026-12-24 20:30:00+02:00"',
      read: '"2026-12-24T18:30:00.000Z"',
    },
  ])('$schema: $json', ({ schema, json, read }) => {
    const { codec } = parseAvro(schema)
    expect(codec.decode(codec.encode(json, 'plain')!, 'plain')).toBe(read)
  })
})

describe('a wrong value is refused, and the message names its field', () => {
  test.each([
    { schema: user, json: '{"name":5}', says: 'name: expected a string, got 5' },
    { schema: user, json: '{}', says: 'name: this field is missing, and it has no default' },
    { schema: user, json: '{"name":"Bo","nmae":1}', says: 'nmae: User has no such field' },
    {
      schema: user,
      json: '{"name":"Bo","age":"x"}',
      says: 'age: expected null or an int, got "x"',
    },
    {
      schema: user,
      json: '{"name":"Bo","home":{"city":null}}',
      says: 'home.city: expected a string, got null',
    },
    {
      schema: '{"type":"array","items":"int"}',
      json: '[1,2.5]',
      says: '[1]: expected an int, got 2.5',
    },
    {
      schema: decimal,
      json: '1.234',
      says: 'expected at most 2 digits after the point, got 1.234',
    },
    { schema: decimal, json: '12345678.90', says: 'expected a decimal of at most 9 digits' },
    {
      schema: decimal,
      json: '"12.34"',
      says: 'expected a decimal as a number: 12.34, without quotes',
    },
    {
      schema: logical('int', 'date'),
      json: '"2026-02-30"',
      says: 'expected a date such as "2026-12-24", got "2026-02-30"',
    },
    {
      schema: logical('long', 'timestamp-millis'),
      json: '"2026-12-24T18:30:00"',
      says: 'expected a timestamp with a time zone, such as "2026-12-24T18:30:00.000Z", got',
    },
    { schema: '"int"', json: '{', says: 'line 1, column 2: expected a name in double quotes' },
  ])('$json', ({ schema, json, says }) => {
    expect(() => parseAvro(schema).codec.encode(json, 'plain')).toThrow(says)
  })
})

describe('a top-level value in the standard form', () => {
  test('bytes are written without their length', () => {
    const { codec } = parseAvro('"bytes"')
    expect(codec.encode('"\\u00ffA"', 'standard')).toEqual(Buffer.of(0xff, 0x41))
    expect(codec.decode(Buffer.of(0xff, 0x41), 'standard')).toBe('"ÿA"')
  })

  test('null becomes a record without a value', () => {
    expect(parseAvro('"null"').codec.encode('null', 'standard')).toBeNull()
    expect(parseAvro('["null","int"]').codec.encode('null', 'standard')).toBeNull()
  })

  test('a union is printed without the name of its type', () => {
    const { codec } = parseAvro('["null","int"]')
    expect(codec.decode(codec.encode('{"int":5}', 'standard')!, 'standard')).toBe('5')
  })
})

test("only the standard form prints a map in the order of Java's HashMap", () => {
  const { codec } = parseAvro('{"type":"map","values":"int"}')
  const data = codec.encode('{"k":1,"n":2}', 'standard')!
  expect(codec.decode(data, 'plain')).toBe('{"n":2,"k":1}')
  expect(codec.decode(codec.encode('{"k":1,"n":2}', 'plain')!, 'plain')).toBe('{"k":1,"n":2}')
})

describe("Avro's own JSON is read as Java reads it", () => {
  const type =
    '{"type":"record","name":"R","fields":[{"name":"a","type":"int"},{"name":"b","type":"int"}]}'

  test.each([
    { json: '{"b":2,"a":1}', hex: '0204', why: 'fields in any order' },
    { json: '{"a":1.0,"b":2e0,"x":[]}', hex: '0204', why: 'unknown fields at the end' },
  ])('$why are accepted', ({ json, hex }) => {
    expect(Buffer.from(parseAvro(type).codec.encode(json, 'standard')!).toString('hex')).toBe(hex)
  })

  test.each([
    { json: '{"a":1}', why: 'a missing field' },
    { json: '{"a":1,"x":0,"b":2}', why: 'an unknown field before a known one' },
    { json: '{"a":1.5,"b":2}', why: 'a fraction for an int' },
  ])('$why is refused', ({ json }) => {
    expect(() => parseAvro(type).codec.encode(json, 'standard')).toThrow('Expected')
  })
})
