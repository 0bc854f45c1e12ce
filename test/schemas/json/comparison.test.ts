import { expect, test } from 'vitest'
import { parseJsonSchema } from '../../../src/schemas/json/json-schema.ts'

const faultsBetween = (old: string, schema: string) =>
  parseJsonSchema(schema)
    .differencesFrom(parseJsonSchema(old), { reader: 'new' })
    .filter(({ isCompatible }) => !isCompatible)

test('a choice between recursive schemas does not hide what is wrong with them elsewhere', () => {
  // `a` accepts anything. While it compares A, B counts as compatible, because it leads back to A.
  const textWith = (choice: string, type: string) => `{
    "properties": {"a": {"anyOf": [{"$ref": "#/definitions/A"}${choice}]}, "b": {"$ref": "#/definitions/B"}},
    "definitions": {
      "A": {"type": "object", "properties": {"b": {"$ref": "#/definitions/B"}, "v": {"type": "${type}"}}},
      "B": {"type": "object", "properties": {"a": {"$ref": "#/definitions/A"}}}
    }
  }`
  expect(faultsBetween(textWith('', 'integer'), textWith(', {}', 'integer'))).toEqual([])
  expect(faultsBetween(textWith('', 'integer'), textWith(', {}', 'string'))).not.toEqual([])
})

test('one change in 300 types that all lead to each other is found, on its shortest way', () => {
  const types = (last: string) =>
    Array.from({ length: 300 }, (_, at) => {
      const others = [1, 7, 31].map((step) => (at + step) % 300)
      const fields = others.map((other) => `"t${other}":{"$ref":"#/definitions/${other}"}`).join()
      return `"${at}":{"properties":{${fields},"v":{"type":"${at === 38 ? last : 'null'}"}}}`
    })
  const textWith = (last: string) => `{"$ref":"#/definitions/0","definitions":{${types(last)}}}`
  expect(faultsBetween(textWith('null'), textWith('null'))).toEqual([])
  expect(faultsBetween(textWith('null'), textWith('string')).map(({ path }) => path)).toEqual([
    expect.stringMatching(/^#\/properties\/t(7|31)\/properties\/t38\/properties\/v$/),
  ])
})

test('the advice names the field and what would help', () => {
  const old = '{"properties":{"address":{"properties":{"city":{"type":"string"}}}}}'
  const schema = old.replace('"string"', '"integer"')
  expect(faultsBetween(old, schema).map(({ advice }) => advice)).toEqual([
    'Field `address.city` has another type, so the new schema refuses data that the old one allows. Keep the type, or allow both with `oneOf`.',
  ])
})

const zip = { properties: { zip: { type: 'string' } } }
const closed = { additionalProperties: false }
const tuple = { type: 'array', items: [{ type: 'string' }] }
const longer = { ...tuple, items: [...tuple.items, { type: 'string' }] }

test.each([
  ['removed', { ...zip, ...closed }, closed, 'addr.zip'],
  ['added', { properties: {} }, zip, 'addr.zip'],
  ['added and required', closed, { ...zip, ...closed, required: ['zip'] }, 'addr.zip'],
  ['made required', zip, { ...zip, required: ['zip'] }, 'addr.zip'],
  ['added to a tuple', tuple, longer, 'addr[1]'],
  [
    'removed from a tuple',
    { ...longer, additionalItems: false },
    { ...tuple, additionalItems: false },
    'addr[1]',
  ],
])('the advice names the inner field that was %s', (_, before, after, field) => {
  const [old, schema] = [before, after].map((addr) => JSON.stringify({ properties: { addr } }))
  expect(faultsBetween(old!, schema!).map(({ advice }) => advice)).toEqual([
    expect.stringContaining(`Field \`${field}\` `),
  ])
})

test('a limit with many digits is compared exactly', () => {
  const [lower, higher] = ['9007199254740992', '9007199254740993'].map(
    (max) => `{"maximum":${max}}`,
  )
  expect(faultsBetween(lower!, higher!)).toEqual([])
  expect(faultsBetween(higher!, lower!)).toMatchObject([{ kind: 'MAXIMUM_DECREASED' }])
})

test.each([
  [
    '2020-12',
    '"contains":{},"minContains":1',
    '"contains":{},"minContains":2',
    ['MIN_CONTAINS_INCREASED'],
  ],
  ['2020-12', '"contains":{}', '"contains":{},"minContains":2', ['MIN_CONTAINS_INCREASED']],
  ['2020-12', '"contains":{}', '"contains":{},"minContains":1', []],
  [
    '2020-12',
    '"contains":{},"maxContains":3',
    '"contains":{},"maxContains":2',
    ['MAX_CONTAINS_DECREASED'],
  ],
  ['2020-12', '"properties":{"a":{}}', '"properties":{"a":{"format":"email"}}', []],
  ['2019-09', '"items":{}', '"items":{},"additionalItems":false', []],
])('in draft %s, a change from %s to %s has the faults %j', (draft, old, next, kinds) => {
  const toSchema = (keywords: string) =>
    `{"$schema":"https://json-schema.org/draft/${draft}/schema",${keywords}}`
  expect(faultsBetween(toSchema(old), toSchema(next)).map(({ kind }) => kind)).toEqual(kinds)
})

test('a oneOf of 300 objects can gain one at its start, but not lose one', () => {
  const toSchema = (first: number) => {
    const choices = Array.from({ length: 301 - first }, (_, at) => ({
      type: 'object',
      properties: { kind: { const: first + at }, a: { type: 'string' }, b: { type: 'number' } },
    }))
    return JSON.stringify({ oneOf: choices })
  }
  expect(faultsBetween(toSchema(1), toSchema(0))).toEqual([])
  expect(faultsBetween(toSchema(0), toSchema(1))).toMatchObject([{ kind: 'SUM_TYPE_NARROWED' }])
})

test('in draft 7, additionalItems means nothing beside a single items', () => {
  expect(faultsBetween('{"items":{}}', '{"items":{},"additionalItems":false}')).toEqual([])
})
