/** Bad schemas and records are refused quickly and with a clear reason. */
import { expect, test } from 'vitest'
import { LimitError } from '../../../src/schemas/format.ts'
import { parseJsonSchema } from '../../../src/schemas/json/json-schema.ts'

const nested = (open: string, close: string, depth: number) =>
  open.repeat(depth) + '1' + close.repeat(depth)

const list = (count: number, element: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => element(index)).join()

/** Each definition uses the next one twice, so 2^40 paths lead to the last one. */
function doubling(use: (next: string) => string, last: string): string {
  const definitions = list(40, (at) => `"d${at}":${use(`{"$ref":"#/definitions/d${at + 1}"}`)}`)
  return `{"$ref":"#/definitions/d0","definitions":{${definitions},"d40":${last}}}`
}

test.each([
  ['is not JSON', '{', /expected a name/],
  ['has 10 MB', `{"title":"${'a'.repeat(10_000_000)}"}`, /larger than 2000000 characters/],
  ['is nested 10,000 deep', nested('{"not":', '}', 10_000), /nested deeper than 1000 levels/],
  ['has a number of 10,000 digits', `{"maximum":${'1'.repeat(10_000)}}`, /more than 1000 char/],
  ['has an exponent that is too large for Java', '{"maximum":1e99999999999}', /out of range/],
  ['refers to itself', '{"$ref":"#"}', /^#: \$ref "#" leads back to itself/],
  [
    'has circular references',
    '{"items":{"$ref":"#/a"},"a":{"$ref":"#/b"},"b":{"$ref":"#/a"}}',
    /^#\/items: \$ref "#\/a" leads back to itself/,
  ],
  [
    'refers to another server',
    '{"$ref":"https://example.com/x.json"}',
    /neither in the schema nor/,
  ],
  ['has an invalid pattern', '{"pattern":"["}', /^#: "\[" is no regular expression/],
  [
    'has 10,000 patterns',
    `{"patternProperties":{${list(10_000, (at) => `"^a${at}":{}`)}}}`,
    /too many or too long patterns/,
  ],
])('a schema that %s is refused', (_, text, reason) => {
  expect(() => parseJsonSchema(text, { isNew: true })).toThrow(
    expect.objectContaining({ name: 'SchemaError', message: expect.stringMatching(reason) }),
  )
})

test('circular references between schemas are refused', () => {
  const references = [
    { name: 'a', text: '{"$ref":"b"}' },
    { name: 'b', text: '{"$ref":"a"}' },
  ]
  expect(() => parseJsonSchema('{"$ref":"a"}', { references })).toThrow(/leads back to itself/)
})

test.each([
  ['is truncated', '{}', '{"a":1', /line 1, column 7: expected ',' or '}'/],
  ['is empty', '{}', '', /expected a JSON value/],
  ['is nested 10,000 deep', '{}', nested('[', ']', 10_000), /nested deeper than 1000 levels/],
  ['belongs to a schema that contains itself', '{"allOf":[{"$ref":"#"}]}', '1', /in a circle/],
  [
    'has 2^40 alternatives to check',
    doubling((next) => `{"anyOf":[${next},${next}]}`, '{"type":"integer"}'),
    '"a"',
    /no subschema matched/,
  ],
  [
    'has 2000 alternatives to try on each of 2000 items',
    `{"items":{"oneOf":[${list(2000, (at) => `{"maxLength":${at},"minLength":${at}}`)}]}}`,
    `[${list(2000, () => '""')}]`,
    /too many steps/,
  ],
  [
    'takes too long to match a pattern',
    '{"pattern":"^(?=a)(a+)+$"}',
    `"${'a'.repeat(100)}!"`,
    /the pattern .* takes too long/,
  ],
  [
    'does not match a pattern with nested repetition',
    '{"pattern":"^(a+)+$"}',
    `"${'a'.repeat(100)}!"`,
    /match/,
  ],
  [
    'has a huge exponent',
    '{"maximum":3}',
    '1e999999999',
    /1E\+999999999 is not less or equal to 3/,
  ],
])('a record that %s is refused', (_, schema, record, reason) => {
  const { codec } = parseJsonSchema(schema)
  expect(() => codec.decode(Buffer.from(record), 'plain')).toThrow(
    expect.objectContaining({ name: 'DataError', message: expect.stringMatching(reason) }),
  )
})

test('a string that is too slow to match is a limit, and later strings are still checked', () => {
  const { codec } = parseJsonSchema('{"pattern":"^(?!admin)([a-z]+ ?)+$"}')
  const encode = (text: string) => () => codec.encode(`"${text}"`, 'plain')
  for (const length of [60, 61]) {
    expect(encode(`${'a'.repeat(length)}!`)).toThrow(LimitError)
    expect(encode(`bob ${'b'.repeat(length)}`)).not.toThrow()
    expect(encode(`admin ${length}`)).toThrow('does not match pattern')
  }
})

test('a record that is not UTF-8 is refused', () => {
  const { codec } = parseJsonSchema('{}')
  expect(() => codec.decode(Buffer.of(0x22, 0xff, 0x22), 'plain')).toThrow(/no text in UTF-8/)
})

test('a difference with 2^40 ways to it is listed once', () => {
  const properties = (next: string) => `{"properties":{"a":${next},"b":${next}}}`
  const [old, schema] = ['integer', 'string'].map((type) =>
    parseJsonSchema(doubling(properties, `{"type":"${type}"}`)),
  )
  const path = `#${'/properties/a'.repeat(40)}`
  expect(schema!.differencesFrom(old!, { reader: 'new' })).toMatchObject([
    { kind: 'TYPE_CHANGED', path, isCompatible: false },
  ])
})

test.each([
  [
    'with 5000 choices each',
    (name: string) => `{"anyOf":[${list(5000, (at) => `{"const":"${name}${at}"}`)}]}`,
    /too many types to compare/,
  ],
  [
    'with 1500 patterns for 5000 new names',
    (name: string) =>
      `{"patternProperties":{${list(1500, (at) => `"^b${at}":{}`)}},` +
      `"properties":{${list(5000, (at) => `"${name}${at}":{}`)}}}`,
    /too many types to compare/,
  ],
  [
    'with a pattern that takes too long to match',
    (name: string) =>
      `{"patternProperties":{"^(?=a)(a+)+$":{}},"properties":{"${'a'.repeat(100)}${name}":{}}}`,
    /takes too long/,
  ],
])('two schemas %s count as incompatible, and the advice says why', (_, textOf, reason) => {
  const [old, schema] = ['x', 'y'].map((name) => parseJsonSchema(textOf(name)))
  const differences = schema!.differencesFrom(old!, { reader: 'new' })
  expect(differences).toMatchObject([
    { isCompatible: false, advice: expect.stringMatching(reason) },
  ])
})
