import { Script } from 'node:vm'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { parseJsonSchema } from '../../../src/schemas/json/json-schema.ts'

const draft = (name: string) => `"$schema":"http://json-schema.org/${name}/schema#"`
const newest = '"$schema":"https://json-schema.org/draft/2020-12/schema"'

describe('the validation of a record', () => {
  test.each([
    [
      'a number with 16 digits may equal the maximum',
      '{"maximum":9007199254740992}',
      '9007199254740992',
      true,
    ],
    [
      'a number that is 1 above the maximum is refused',
      '{"maximum":9007199254740992}',
      '9007199254740993',
      false,
    ],
    ['0.3 is a multiple of 0.1', '{"multipleOf":0.1}', '0.3', true],
    ['0.35 is not a multiple of 0.1', '{"multipleOf":0.1}', '0.35', false],
    ['1.0 is not an integer in draft 7', '{"type":"integer"}', '1.0', false],
    ['1.0 is an integer in 2020-12', `{${newest},"type":"integer"}`, '1.0', true],
    ['enum accepts an equal number in another form', '{"enum":[1.10]}', '11e-1', true],
    ['const accepts keys in another order', '{"const":{"a":1,"b":2}}', '{"b":2,"a":1}', true],
    ['a character above U+FFFF counts as one', '{"maxLength":1}', '"😀"', true],
    ['uniqueItems refuses equal elements', '{"uniqueItems":true}', '[{"a":1},{"a":1.0}]', false],
    ['draft 7 refuses a date that does not exist', '{"format":"date"}', '"2026-02-30"', false],
    [
      '2020-12 does not check the format of a date',
      `{${newest},"format":"date"}`,
      '"2026-02-30"',
      true,
    ],
    ['a number may equal the maximum in draft 4', `{${draft('draft-04')},"maximum":5}`, '5', true],
    [
      'a number may not equal an exclusive maximum in draft 4',
      `{${draft('draft-04')},"maximum":5,"exclusiveMaximum":true}`,
      '5',
      false,
    ],
    ['draft 4 ignores const', `{${draft('draft-04')},"const":1}`, '2', true],
    ['draft 6 checks const', `{${draft('draft-06')},"const":1}`, '2', false],
    ['2020-12 checks prefixItems', `{${newest},"prefixItems":[{"type":"null"}]}`, '[1]', false],
    ['draft 7 ignores prefixItems', '{"prefixItems":[{"type":"null"}]}', '[1]', true],
    [
      'unevaluatedProperties refuses a property that no schema names',
      `{${newest},"allOf":[{"properties":{"a":{}}}],"unevaluatedProperties":false}`,
      '{"a":1,"b":1}',
      false,
    ],
    [
      'unevaluatedProperties accepts a property that one of the schemas names',
      `{${newest},"allOf":[{"properties":{"a":{}}}],"unevaluatedProperties":false}`,
      '{"a":1}',
      true,
    ],
    ['a pattern may use the syntax of Java', '{"pattern":"(?i)^a\\\\z"}', '"A"', true],
    ['a pattern may contain a lookahead', '{"pattern":"^(?!x)"}', '"xa"', false],
  ])('%s', (_, schema, record, isFitting) => {
    const { codec } = parseJsonSchema(schema)
    if (isFitting) expect(codec.decode(Buffer.from(record), 'plain')).toBe(record)
    else expect(() => codec.encode(record)).toThrow(expect.objectContaining({ name: 'DataError' }))
  })
})

test("a record isn't refused because the process was paused during a match", () => {
  const { codec } = parseJsonSchema('{"pattern":"^(?!x)"}')
  const { runInContext } = Script.prototype
  const match = vi.spyOn(Script.prototype, 'runInContext')
  onTestFinished(() => match.mockRestore())
  match.mockImplementation(function (this: Script, context) {
    if (match.mock.calls.length === 1) throw new Error('Script execution timed out')
    return runInContext.call(this, context)
  })
  expect(() => codec.encode('"a"')).not.toThrow()
  expect(match).toHaveBeenCalledTimes(2)
})

// The verdicts are those of everit-json-schema 1.14.6, which Confluent's serializers use.
test.each([
  ['email', 'a.b@x.org', ['a..b@x.org', '.a@x.org', 'a@localhost', 'a(b@x.org', 'a@x=y.org']],
  ['uri', 'http://a/b%20c', ['http://a/b c', 'http://a/%zz', 'http://a/{b}', 'a:', '/b']],
  ['uri-reference', '../b#c', ['\\b', '#a#b']],
  ['uri-template', '/a/{b}', ['/a/{b']],
  ['date-time', '2026-12-24T18:30:00+01:00', ['2026-12-24T18:30:00+0100', '2026-12-24t18:30:00z']],
  ['time', '18:30:00Z', ['23:59:60Z', '18:30:00+24:00']],
  ['hostname', 'köln.de', ['1.2.3.4', 'a_b']],
  ['ipv4', '10.0.0.1', ['010.0.0.1']],
  ['json-pointer', '/a~0', ['a', '/a~']],
  ['relative-json-pointer', '1/a', ['/a', '01/a']],
  ['regex', '(?i)a++', ['(a']],
])('the format %s accepts %s and rejects %j', (format, valid, invalid) => {
  const { codec } = parseJsonSchema(`{"format":"${format}"}`)
  const encode = (text: string) => codec.encode(JSON.stringify(text), 'plain')
  expect(JSON.parse(String(encode(valid)))).toBe(valid)
  for (const text of invalid) expect(() => encode(text), text).toThrow(`not a valid ${format}`)
})

test.each([
  ['has a tag', '{"op":1}', true],
  ['has the tag in another notation', '{"op":1.0}', true],
  ['has a tag from an enum', '{"op":"b"}', true],
  ['fits only the alternative without a tag', '{"op":"z","x":0}', true],
  ['also fits the alternative without a tag', '{"op":1,"x":0}', false],
  ['has a tag that two alternatives allow', '{"op":"a"}', false],
  ['has an unknown tag', '{"op":"z"}', false],
  ['has an object as its tag', '{"op":{"a":1}}', true],
  ['lacks the tag, which only one alternative allows', '{}', true],
  ['is not an object, which only one alternative allows', '5', true],
])('a oneOf of tagged objects judges a value that %s', (_, record, isFitting) => {
  const tagged = (op: object) => ({ type: 'object', required: ['op'], properties: { op } })
  const oneOf = [
    ...[{ const: 1 }, { const: 'a' }, { enum: ['a', 'b'] }, { const: { a: 1 } }].map(tagged),
    { properties: { op: { const: 'optional' } } },
    { type: 'object', required: ['x'] },
  ]
  const encode = () => parseJsonSchema(JSON.stringify({ oneOf })).codec.encode(record)
  if (isFitting) expect(encode).not.toThrow()
  else expect(encode).toThrow('matched instead of one')
})

describe('a reference is resolved', () => {
  const date = { name: 'common/date.json', text: '{"definitions":{"d":{"type":"string"}}}' }

  test.each([
    ['to a part of another schema', '{"$ref":"common/date.json#/definitions/d"}'],
    ['if it starts with ./', '{"$ref":"./common/date.json#/definitions/d"}'],
    ['to $defs if the schema has definitions', '{"$ref":"common/date.json#/$defs/d"}'],
    [
      'next to an $id',
      '{"$id":"http://x/y.json","items":0,"$ref":"common/date.json#/definitions/d"}',
    ],
    [
      'inside a part that has an $id',
      '{"allOf":[{"$id":"http://x/y.json","allOf":[{"$ref":"common/date.json#/definitions/d"}]}]}',
    ],
    ['to an anchor', `{${newest},"$ref":"#d","$defs":{"x":{"$anchor":"d","type":"string"}}}`],
    ['to an $id', '{"$ref":"d.json","definitions":{"x":{"$id":"d.json","type":"string"}}}'],
  ])('%s', (_, text) => {
    const { codec } = parseJsonSchema(text, { references: [date] })
    expect(codec.encode('"a"').toString()).toBe('"a"')
    expect(() => codec.encode('5')).toThrow('expected type: String, found: Integer')
  })
})

test('the error message names each wrong field and its fault', () => {
  const item = '{"type":"object","required":["id"],"properties":{"price":{"minimum":0}}}'
  const { codec } = parseJsonSchema(`{"properties":{"items":{"items":${item}}}}`)
  expect(() => codec.encode('{"items":[{"id":1},{"price":-1}]}')).toThrow(
    'items[1]: required key [id] not found; items[1].price: -1 is not greater or equal to 0',
  )
})

test('only the standard form adds defaults and orders keys as Java does', () => {
  const { codec } = parseJsonSchema('{"properties":{"aa":{"default":5}}}')
  const data = Buffer.from('{"b": 1, "a": 2}')
  expect(codec.decode(data, 'standard')).toBe('{"aa":5,"a":2,"b":1}')
  expect(codec.decode(data, 'plain')).toBe('{"b":1,"a":2}')
})

test('a stored schema opens, even if only Java knows its pattern or another server a part', () => {
  const { codec } = parseJsonSchema(
    '{"properties":{"a":{"pattern":"x++"},"b":{"$ref":"https://example.com/b.json"}}}',
  )
  expect(codec.encode('{"b":1}').toString()).toBe('{"b":1}')
  expect(() => codec.encode('{"a":"x"}')).toThrow('the pattern x++ is not one of RE2 or JavaScript')
})
