/**
 * Limits must let ordinary input pass. Each shape is valid at any size, and grows until it's
 * refused or is far larger than what users bring. A refusal must be a limit, and not a misfit.
 */
import { expect, test } from 'vitest'
import { avro } from '../../src/schemas/avro/avro.ts'
import { LimitError, SchemaError, type SchemaFormat } from '../../src/schemas/format.ts'
import { jsonSchema } from '../../src/schemas/json/json-schema.ts'
import { protobuf } from '../../src/schemas/protobuf/protobuf.ts'
import { SeededRandom } from '../sim/random.ts'

const random = new SeededRandom(1)
const below = (limit: number) => Math.floor(random.number() * limit)
const list = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index))
const nest = (depth: number, leaf: unknown, wrap: (inner: unknown) => unknown) =>
  list(depth, () => 0).reduce(wrap, leaf)

/** Writes a value, and reads it back in both forms. */
function write(format: SchemaFormat, schema: object | string) {
  const { codec } = format.parse(typeof schema === 'string' ? schema : JSON.stringify(schema))
  return (value: unknown) => {
    const data = codec.encode(JSON.stringify(value), 'plain')!
    codec.decode(data, 'plain')
    codec.decode(data, 'standard')
  }
}

const self = { $ref: '#' }
const newest = { $schema: 'https://json-schema.org/draft/2020-12/schema' }
const tagged = (op: string, properties = {}) => ({
  type: 'object',
  required: ['op'],
  properties: { op: { const: op }, note: { default: '' }, ...properties },
})
const kinds = (count: number) => [
  tagged('leaf'),
  ...list(count, (index) => tagged(`op${index}`, { arg: self })),
]
const tree = (kindCount: number) => (depth: number) =>
  nest(depth, { op: 'leaf' }, (arg) => ({ op: `op${below(kindCount)}`, arg }))
const events = (count: number) => list(count, () => ({ op: `op${below(200)}` }))
const asCondition = ({ properties: { op, ...properties } }: ReturnType<typeof tagged>) =>
  Object.fromEntries([
    ['if', { properties: { op } }],
    ['then', { properties }],
  ])

interface Shape {
  readonly name: string
  readonly write: (value: unknown) => void
  readonly make: (size: number) => unknown
  /** The size that must be accepted. */
  readonly size: number
  /** Set if it's quick to grow on until a limit is reached. */
  readonly hasLimit?: true
}

const deep = (name: string, schema: object, make: Shape['make']): Shape => ({
  name: `levels of a tree ${name}`,
  write: write(jsonSchema, schema),
  make,
  size: 200,
  hasLimit: true,
})

const shapes: Shape[] = [
  deep('with five tagged kinds of node', { oneOf: kinds(5) }, tree(5)),
  deep('with too few kinds to look their tags up', { oneOf: kinds(2) }, tree(2)),
  deep('whose kinds are conditions', { allOf: kinds(5).map(asCondition) }, tree(5)),
  deep(
    'whose kinds have no tags',
    { anyOf: list(5, (index) => ({ properties: { arg: self, [`p${index}`]: { default: 1 } } })) },
    tree(5),
  ),
  deep(
    'that extends another one',
    { allOf: list(2, () => ({ properties: { arg: self } })) },
    tree(5),
  ),
  deep(
    'with unevaluatedProperties',
    { ...newest, anyOf: kinds(2), unevaluatedProperties: false },
    tree(2),
  ),
  {
    name: 'items that are each one of 5000 labelled constants',
    write: write(jsonSchema, {
      items: { oneOf: list(5000, (index) => ({ type: 'string', const: `C${index}`, title: 'C' })) },
    }),
    make: (size) => list(size, () => `C${below(5000)}`),
    size: 20_000,
  },
  {
    name: 'items that are each one of 2000 tagged objects',
    write: write(jsonSchema, { items: { oneOf: list(2000, (index) => tagged(`op${index}`)) } }),
    make: events,
    size: 5000,
  },
  {
    name: 'items that each meet 200 conditions',
    write: write(jsonSchema, { items: { allOf: kinds(200).map(asCondition) } }),
    make: events,
    size: 2000,
  },
  {
    name: 'levels of an Avro list',
    write: write(avro, {
      type: 'record',
      name: 'Link',
      fields: [{ name: 'next', type: ['null', 'Link'] }],
    }),
    make: (size) => nest(size, null, (next) => ({ next })),
    size: 200,
    hasLimit: true,
  },
  {
    name: 'levels of Protobuf messages',
    write: write(protobuf, 'syntax = "proto3"; message Link { Link next = 1; }'),
    make: (size) => nest(size, {}, (next) => ({ next })),
    size: 99,
    hasLimit: true,
  },
]

test.each(shapes)('a record may have $size $name', ({ write, make, size, hasLimit }) => {
  for (let smaller = 1; smaller < size / 4; smaller *= 4) write(make(smaller))
  write(make(size))
  if (!hasLimit) return
  expect(() => {
    for (let larger = 2 * size; larger < 2000; larger *= 2) write(make(larger))
  }).toThrow(LimitError)
})

test('a fault at the bottom of a deep tree is a misfit, and not a limit', () => {
  const value = nest(100, { op: 'unknown' }, (arg) => ({ op: 'op0', arg }))
  expect(() => write(jsonSchema, { oneOf: kinds(5) })(value)).toThrow(
    '0 subschemas matched instead of one',
  )
})

test('a misfit names its field although each level around it is slow to check', () => {
  const items = { oneOf: list(100, (index) => ({ minimum: index, maximum: index })) }
  const schema = nest(7, { items }, (a) => ({ type: 'object', properties: { a } })) as object
  const value = nest(7, [...list(2000, () => 1), -1], (a) => ({ a }))
  expect(() => write(jsonSchema, schema)(value)).toThrow('a[2000]: 0 subschemas matched')
})

test('a misfit stays one if its report reaches a limit', () => {
  const slow = { items: { oneOf: list(2000, (index) => ({ minimum: index, maximum: index })) } }
  const schema = { required: ['id'], properties: { slow } }
  expect(() => write(jsonSchema, schema)({ slow: list(2000, () => 1) })).toThrow(
    'required key [id] not found',
  )
})

test("a Protobuf option's name may have 100 steps, and 20,000 are a schema error", () => {
  const use = (steps: number) => {
    const schema = protobuf.parse(`option (a)${'.b'.repeat(steps)} = 1;`, { isNew: true })
    return [schema.normalized, schema.formatted('serialized')]
  }
  expect(() => use(100)).not.toThrow()
  expect(() => use(20_000)).toThrow(SchemaError)
})
