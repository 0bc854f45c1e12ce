import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createExample } from '../../src/schemas/example.ts'
import type { SchemaType } from '../../src/schemas/format.ts'
import { formatOf } from '../../src/schemas/formats.ts'
import { referenceJson } from '../support/vectors.ts'
import { avroRecords, jsonRecords, protobufRecords } from './random-records.ts'

test.each([
  ['AVRO', avroRecords],
  ['PROTOBUF', protobufRecords],
  ['JSON', jsonRecords],
] as const)('the example of a random %s schema encodes', (type, records) => {
  const check = ({ schema: text }: { schema: string }) => {
    const schema = formatOf(type).parse(text)
    for (const message of schema.codec.listMessages?.() ?? [undefined]) {
      schema.codec.encode(createExample(schema, message)!.json, 'plain', message)
    }
  }
  fc.assert(fc.property(records, check), { seed: 1, numRuns: 300 })
})

interface Recorded {
  readonly name: string
  readonly type: SchemaType
  readonly schema: string
  readonly references?: { name: string; schema: string }[]
  readonly error?: string
}

test("the examples of the schemas recorded from Confluent's registry encode", () => {
  const all = referenceJson<Recorded[]>('schema-registry/canonical.json')
  const misfits = all.flatMap(({ name, type, schema, references = [], error }) => {
    if (error !== undefined) return []
    const texts = references.map(({ name, schema }) => ({ name, text: schema }))
    const example = createExample(formatOf(type).parse(schema, { references: texts }))
    return example === null || example.fits ? [] : [`${type} ${name}: ${example.json}`]
  })
  expect(misfits).toEqual([])
})

const recursive = (next: string) =>
  `{"type":"record","name":"N","fields":[{"name":"next","type":${next}}]}`

test.each([
  [
    'recursion ends at null',
    'AVRO',
    recursive('["null","N"]'),
    { json: '{"next":null}', fits: true },
  ],
  ['an endless record has none', 'AVRO', recursive('"N"'), null],
  [
    'bounds are met',
    'JSON',
    '{"type":"integer","minimum":11,"multipleOf":5}',
    { json: '15', fits: true },
  ],
  [
    'a missed pattern is admitted',
    'JSON',
    '{"type":"string","pattern":"^Q-9$"}',
    { json: '"text"', fits: false },
  ],
] as const)('examples: %s', (_, type, text, expected) => {
  expect(createExample(formatOf(type).parse(text))).toEqual(expected)
})
