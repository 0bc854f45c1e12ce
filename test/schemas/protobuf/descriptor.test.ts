import { expect, test } from 'vitest'
import { SchemaError } from '../../../src/schemas/format.ts'
import { protobuf } from '../../../src/schemas/protobuf/protobuf.ts'

/** What confluent-kafka-python registers: the descriptor that protoc has made of `text`. */
const descriptor =
  'CgpzaG9wLnByb3RvEgRzaG9wGh9nb29nbGUvcHJvdG9idWYvdGltZXN0YW1wLnByb3RvIp8CCgVPcmRlchIKCgJpZBgB' +
  'IAEoCRInCgZwcmljZXMYAiADKAsyFy5zaG9wLk9yZGVyLlByaWNlc0VudHJ5EhEKBG5vdGUYAyABKAlIAYgBARImCgJh' +
  'dBgEIAEoCzIaLmdvb2dsZS5wcm90b2J1Zi5UaW1lc3RhbXASDQoDY2FyGAUgASgJSAASIAoEa2luZBgGIAEoDjIQLnNo' +
  'b3AuT3JkZXIuS2luZEgAEg8KAW4YByADKAVCBBAAGAEaLQoLUHJpY2VzRW50cnkSCwoDa2V5GAEgASgJEg0KBXZhbHVl' +
  'GAIgASgDOgI4ASIUCgRLaW5kEgUKAUEQABIFCgFCEAFCBQoDd2F5QgcKBV9ub3RlSgQICRAKSgQICxANUgNvbGRiBnBy' +
  'b3RvMw=='

const text = `syntax = "proto3";
package shop;
import "google/protobuf/timestamp.proto";
message Order {
  string id = 1; map<string, int64> prices = 2; optional string note = 3;
  google.protobuf.Timestamp at = 4; oneof way { string car = 5; Kind kind = 6; }
  enum Kind { A = 0; B = 1; } reserved 9, 11 to 12; reserved "old";
  repeated int32 n = 7 [packed = false, deprecated = true];
}`

test('a schema that comes as a descriptor is the same as its text', () => {
  const schema = protobuf.parse(descriptor, { isNew: true })
  const same = protobuf.parse(text, { isNew: true })
  expect(schema.canonical).toContain('message PricesEntry {\n    option map_entry = true;')
  expect(schema.normalized).toBe(same.normalized)
  expect(schema.differencesFrom(same, { reader: 'new' })).toEqual([])

  const json = '{"id":"a","prices":{"x":5},"car":"red","n":[1]}'
  const data = same.codec.encode(json, 'plain')!
  expect(schema.codec.encode(json, 'plain')).toEqual(data)
  expect(schema.codec.decode(data, 'plain')).toBe(json)
})

test('the defaults of a descriptor are in its text, which can be read again', () => {
  // optional bytes a = 1 [default = "\377\000\"x"]; bytes b = 2 [default = ""];
  // bytes c = 3 [default = "abc"]; float f = 4 [default = 1000000]; string s = 5 [default = "\"é"];
  const defaults =
    'CgdkLnByb3RvIloKAUESFgoBYRgBIAEoDDoLXDM3N1wwMDBcIngSCwoBYhgCIAEoDDoAEg4KAWMYAyABKAw6A2FiYxIQ' +
    'CgFmGAQgASgCOgUxZSswNhIOCgFzGAUgASgJOgMiw6k='
  const { canonical } = protobuf.parse(defaults, { isNew: true })
  expect([...canonical.matchAll(/default = (.*)\]/g)].map(([, value]) => value)).toEqual([
    ...['"\\377\\000\\042x"', '""', 'abc', '1e06', '"\\"é"'],
  ])
  const again = protobuf.parse(canonical, { isNew: true })
  expect(again.canonical).toBe(canonical)
  expect(protobuf.parse(again.formatted('serialized')).canonical).toBe(canonical)
  expect(again.codec.decode(Buffer.of(0), 'standard')).toBe(
    '{"a":"/wAieA==","b":"","c":"YWJj","f":1000000.0,"s":"\\"é"}',
  )
})

test.each([
  ['without a name', '2200'],
  ['with 400,000 messages', '22030a0161'.repeat(400_000)],
  ['that is cut', '22ff'],
])('a descriptor %s is refused', (_, hex) => {
  const base64 = Buffer.from(hex, 'hex').toString('base64')
  expect(() => protobuf.parse(base64)).toThrow(SchemaError)
})
