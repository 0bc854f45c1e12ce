import fc from 'fast-check'
import { expect, test } from 'vitest'
import { avro } from '../../src/schemas/avro/avro.ts'
import { jsonSchema } from '../../src/schemas/json/json-schema.ts'
import { protobuf } from '../../src/schemas/protobuf/protobuf.ts'
import { avroRecords, jsonRecords, protobufRecords } from './random-records.ts'

const formats = [
  { format: avro, records: avroRecords },
  { format: protobuf, records: protobufRecords },
  { format: jsonSchema, records: jsonRecords },
]

test.each(formats)(
  '$format.type data has the same bytes after a trip through plain JSON',
  ({ format, records }) => {
    fc.assert(
      fc.property(records, ({ schema, data }) => {
        const { codec } = format.parse(schema)
        const json = codec.decode(data, 'plain')
        const again = codec.encode(json, 'plain', codec.findMessage?.(data))!
        expect(Buffer.from(again).toString('hex'), json).toBe(data.toString('hex'))
      }),
      { seed: 1, numRuns: 1000 },
    )
  },
)

test.each([
  ['invalid UTF-8', '"string"', '04c328', 'v: the string is not valid UTF-8'],
  [
    'a map key in invalid UTF-8',
    '{"type":"map","values":"null"}',
    '0202ff00',
    'v: the string is not',
  ],
  ['a boolean of 2', '"boolean"', '02', 'v: expected a boolean, got the byte 2'],
  [
    'an empty decimal',
    '{"type":"bytes","logicalType":"decimal","precision":2}',
    '00',
    'v: expected a decimal',
  ],
])('Avro data with %s is rejected with its path', (_, type, hex, says) => {
  const { codec } = avro.parse(
    `{"type":"record","name":"R","fields":[{"name":"v","type":${type}}]}`,
  )
  expect(() => codec.decode(Buffer.from(hex, 'hex'), 'plain')).toThrow(says)
})
