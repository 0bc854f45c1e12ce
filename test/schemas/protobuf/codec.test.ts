import { describe, expect, test } from 'vitest'
import { protobuf } from '../../../src/schemas/protobuf/protobuf.ts'

const proto3 = 'syntax = "proto3"; '

describe('a record in plain JSON', () => {
  test.each([
    ['64 bits, without quotes', 'uint64 a = 1;', '{"a":18446744073709551615}'],
    ['the lowest number', 'sint64 a = 1;', '{"a":-9223372036854775808}'],
    ['a short float', 'float a = 1;', '{"a":0.1}'],
    ['no number', 'double a = 1;', '{"a":"-Infinity"}'],
    ['signs of a page', 'string a = 1;', '{"a":"<b> & \'c\' = 😀"}'],
    ['a name from the schema', 'int32 a_b = 1 [json_name = "x.y"];', '{"x.y":5}'],
    ['a value that the enum lacks', 'E a = 1; enum E { Z = 0; }', '{"a":7}'],
    ['the keys of a map', 'map<sfixed64, M> a = 1;', '{"a":{"-5":{"a":{}}}}'],
    ['a negative time', 'google.protobuf.Duration a = 1;', '{"a":"-0.000000001s"}'],
    ['the first time', 'google.protobuf.Timestamp a = 1;', '{"a":"0001-01-01T00:00:00Z"}'],
    ['a decimal', 'confluent.type.Decimal a = 1;', '{"a":-1234567890123456789.10}'],
    ['a date', 'google.type.Date a = 1;', '{"a":"2026-12-24"}'],
    ['a month', 'google.type.Date a = 1;', '{"a":{"year":2026,"month":12,"day":0}}'],
    ['a time of the day', 'google.type.TimeOfDay a = 1;', '{"a":"18:30:00.500"}'],
    [
      'a message of an unknown type',
      'google.protobuf.Any a = 1;',
      '{"a":{"@type":"x/N","value":"CAE="}}',
    ],
    ['a mask with capitals', 'google.protobuf.FieldMask a = 1;', '{"a":{"paths":["aB"]}}'],
    ['a decimal with a negative scale', 'confluent.type.Decimal a = 1;', '{"a":12E3}'],
    ['a message of a named type', 'google.protobuf.Any a = 1;', '{"a":{"@type":"x/M","a":{}}}'],
  ])('has %s', (_, fields, json) => {
    const imports = [
      ...['google/protobuf/any', 'google/protobuf/duration', 'google/protobuf/timestamp'],
      ...[
        'google/protobuf/field_mask',
        'google/type/date',
        'google/type/timeofday',
        'confluent/type/decimal',
      ],
    ].map((path) => `import "${path}.proto";`)
    const { codec } = protobuf.parse(`${proto3}${imports.join('')} message M { ${fields} }`, {
      isNew: true,
    })
    expect(codec.decode(codec.encode(json, 'plain')!, 'plain')).toBe(json)
  })
})

test.each([
  ['int64', '9007199254740993.0', '9007199254740993'],
  ['int32', '1.2e3', '1200'],
  ['sint64', '"-5"', '-5'],
  ['double', '"1.5"', '1.5'],
  ['bool', '"true"', 'true'],
  ['string', '1.10', '"1.10"'],
])('a field of type %s takes %s', (type, given, kept) => {
  const { codec } = protobuf.parse(`${proto3}message M { ${type} a = 1; }`)
  expect(codec.decode(codec.encode(`{"a":${given}}`, 'plain')!, 'plain')).toBe(`{"a":${kept}}`)
})

describe('a record from another writer', () => {
  const { codec } = protobuf.parse(
    `${proto3}message M { repeated int32 a = 1; M m = 2; oneof o { int32 x = 3; int32 y = 4; } }
    message N { int32 n = 1; }`,
  )

  test.each([
    ['packs numbers or not', '000801 0a020203', '{"a":[1,2,3]}'],
    ['writes a message in parts', '001202 0801 1202 0802', '{"a":[],"m":{"a":[1,2]}}'],
    ['sets several fields of a oneof', '00 1801 2002', '{"a":[],"y":2}'],
    ['knows more fields', '00 7a0161 7b7801 7c 0801', '{"a":[1],"@unknown":{"15":"egFhe3gBfA=="}}'],
    ['writes no message indexes', '0a020102', '{"a":[1,2]}'],
    ['writes neither indexes nor fields', '', '{"a":[]}'],
    ['names the message with plain numbers', '0101 0805', '{"n":5}'],
    ['names the message', '0202 0805', '{"n":5}'],
  ])('%s', (_, hex, json) => {
    const data = Buffer.from(hex.replaceAll(' ', ''), 'hex')
    expect(codec.decode(data, 'plain')).toBe(json)
  })
})

test("a decimal has the bytes of Confluent's serializers, and is an object for scripts", () => {
  const { codec } = protobuf.parse(
    `${proto3}import "confluent/type/decimal.proto"; message M { confluent.type.Decimal a = 1; }`,
  )
  const data = codec.encode('{"a":12.34}', 'plain')!
  expect(Buffer.from(data).toString('hex')).toBe('000a080a0204d210041802')
  expect(codec.decode(data, 'standard')).toBe('{"a":{"value":"BNI=","precision":4,"scale":2}}')
  expect(() => codec.encode('{"a":12.34}', 'standard')).toThrow('a: Expect message object')
})

describe('a proto2 record', () => {
  const { codec } = protobuf.parse(`package p;
    message M {
      optional int32 id = 1; optional string s = 2 [default = "x"];
      repeated group Item = 3 { required int32 n = 4; }
      optional E e = 5; extensions 100 to 199;
    }
    enum E { A = 1; }
    extend M { optional int32 extra = 100; optional group Dropped = 101 { optional int32 n = 1; } }`)

  test.each([
    ['omits unset fields', '000801', '{"id":1,"item":[]}'],
    ['shows a default that is set', '00120178', '{"s":"x","item":[]}'],
    ['shows groups', '001b20011c1b20021c', '{"item":[{"n":1},{"n":2}]}'],
    ['shows extensions', '00a00607', '{"item":[],"[p.extra]":7}'],
    ['keeps a number that its enum lacks', '002807', '{"item":[],"@unknown":{"5":"KAc="}}'],
  ])('%s in plain JSON, and is written back unchanged', (_, hex, json) => {
    expect(codec.decode(Buffer.from(hex, 'hex'), 'plain')).toBe(json)
    expect(Buffer.from(codec.encode(json, 'plain')!).toString('hex')).toBe(hex)
  })

  test("has defaults, and no groups or extensions, in Confluent's form", () => {
    const data = Buffer.from('0008011b20011ca00607', 'hex')
    expect(codec.decode(data, 'standard')).toBe('{"id":1,"s":"x","e":"A"}')
  })
})

test.each([
  ['bytes', '"hello"', 'a: expected base64, got "hello"'],
  ['bytes', '"hi"', 'a: expected base64, got "hi"'],
  ['float', '1e-50', 'a: 1e-50 is too close to zero for a float'],
  ['float', '16777217', 'a: a float would round 16777217 to 16777216'],
  ['string', '"\\udc00"', 'a: "\\udc00" is half of a surrogate pair'],
  ['map<int32, bool>', '{"1":true,"1.0":false}', 'a: two keys of the map have the same value'],
  ['int32', '1,"@unknown":{"2":"CAE="}', '@unknown.2: the bytes belong to field 1'],
])('a field of type %s rejects %s, which it would change', (type, given, says) => {
  const { codec } = protobuf.parse(`${proto3}message M { ${type} a = 1; }`)
  expect(() => codec.encode(`{"a":${given}}`, 'plain')).toThrow(says)
})

test.each([
  ['edition = "2023";', 'Use syntax = "proto3";'],
  [`${proto3}message M { a.b\n    .C c = 1; }`, 'on one line, as a.b.C:'],
  [`${proto3}message M { repeated a.b.\n    C c = 1; }`, 'on one line, as a.b.C:'],
  [`${proto3}message M { map<string, a.b\n    .C> c = 1; }`, 'on one line, as a.b.C:'],
])('the error for an import with %j names the import and the fix', (text, advice) => {
  const references = [{ name: 'common/money.proto', text }]
  expect(() => protobuf.parse(proto3, { references })).toThrow(
    expect.objectContaining({
      reference: 'common/money.proto',
      advice: expect.stringContaining(advice),
    }),
  )
})
