/** The first text of each pair is in Karapace's notation, and the second in ours. */
import { expect, test } from 'vitest'
import { isSameSchema } from '../../../src/operations/copy/schema-catalog.ts'

const record = (fields: string) => `{"type":"record","name":"A","fields":[${fields}]}`
const [x, y] = ['{"name":"x","type":"int"}', '{"name":"y","type":"int"}']
const withDefault = (value: string) => record(`{"name":"x","type":"long","default":${value}}`)

test.each<[string, boolean, type: string, string, string]>([
  ['sorted members', true, 'AVRO', `{"fields":[${x}],"name":"A","type":"record"}`, record(x)],
  [
    'the notation of names, beside a reference',
    true,
    'AVRO',
    '{"fields":[{"name":"b","type":"shop.B"}],"name":"shop.A","type":"record"}',
    '{"type":"record","name":"A","namespace":"shop","fields":[{"name":"b","type":"B"}]}',
  ],
  ['trailing zeros', true, 'JSON', '{"maximum":1.5}', '{"maximum":1.50}'],
  ['sorted keywords', true, 'JSON', '{"title":"a","type":"null"}', '{"type":"null","title":"a"}'],
  [
    'layout',
    true,
    'PROTOBUF',
    'message A {\n  optional int32 x = 1;\n}',
    'message A{optional int32 x=1;}',
  ],
  ['the order of fields', false, 'AVRO', record(`${x},${y}`), record(`${y},${x}`)],
  [
    'a long default',
    false,
    'AVRO',
    withDefault('9007199254740993'),
    withDefault('9007199254740992'),
  ],
  [
    'a field number',
    false,
    'PROTOBUF',
    'message A{optional int32 x=1;}',
    'message A{optional int32 x=2;}',
  ],
  ['text that is no schema', false, 'AVRO', '{a', '{b'],
])('copy takes schemas that differ in %s for the same: %s', (_, isSame, schemaType, a, b) => {
  const references = [{ name: 'shop.B', subject: 'b', version: 1 }]
  const toContent = (schema: string) => ({ schema, schemaType, references })
  expect(isSameSchema(toContent(a), toContent(b))).toBe(isSame)
})
