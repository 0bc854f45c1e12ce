/** `--schema`: JSON values become those of Confluent's serializers. */

import { describe, expect, test } from 'vitest'
import { CheckedHead } from '../../../../src/cli/tools/console-producer/head.ts'
import { createSchemaSteps } from '../../../../src/cli/tools/console-producer/schema-steps.ts'
import type { Doubt } from '../../../../src/record-input/doubt.ts'
import { JsonCutter } from '../../../../src/record-input/json-cutter.ts'
import { readPart } from '../../../../src/record-input/stages.ts'
import { formats } from '../../../../src/schemas/formats.ts'

const order = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: ['null', 'string'], default: null },
  ],
}

const parseSchema = (type: string, schema: object) =>
  formats.get(type)!.parse(JSON.stringify(schema))

const doubts: Doubt[] = []

/** Returns the records for the producer. */
async function encode(text: string | Buffer, parsed = parseSchema('AVRO', order)) {
  const schema = { id: 258, guid: '', title: 'order.avsc', parsed }
  doubts.length = 0
  const none = { versions: [], message: undefined }
  const steps = createSchemaSteps(
    {
      key: { ...none, subject: 'orders-key', choice: 'implied', schema: undefined },
      value: { ...none, subject: 'orders-value', choice: 'file', schema },
    },
    (doubt) => doubts.push(doubt),
  )
  const cutter = new JsonCutter({ lineArrays: 'all', isRecords: true })
  const head = new CheckedHead({ cutter, parts: steps.jsonParts }, ({ fault }) => {
    if (fault !== undefined) throw fault
  })
  head.push(Buffer.from(text as string))
  head.finish()
  return head.groups.flatMap((group) => {
    const { slices, partitions } = group.take(0, group.count)
    return Array.from(group.numbers, (line, i) => ({
      line,
      partition: partitions?.[i] ?? -1,
      key: readPart(slices, i, 'key')?.toString() ?? null,
      value: readPart(slices, i, 'value')?.toString('hex') ?? null,
    }))
  })
}

const framed = (...bytes: number[]) => Buffer.from([0, 0, 0, 1, 2, ...bytes]).toString('hex')
const record = (value: string | null, key: string | null = null) => [
  { line: 1, partition: -1, key, value },
]
const anna = framed(10, 2, 8, ...Buffer.from('anna'))

describe('the value', () => {
  test.each([
    { why: 'without wrappers for unions', value: '{"id":5,"customer":"anna"}' },
    { why: 'with wrappers', value: '{"id":5,"customer":{"string":"anna"}}' },
    { why: 'as text, from the command line', value: '"{\\"id\\":5,\\"customer\\":\\"anna\\"}"' },
  ])('can be JSON $why', async ({ value }) => {
    expect(await encode(`{"key":"k","value":${value}}`)).toEqual(record(anna, 'k'))
  })

  test('can be missing, which deletes the key', async () => {
    expect(await encode('{"key":"k"}')).toEqual(record(null, 'k'))
  })

  test('can be the whole line, or an element of an array', async () => {
    expect(await encode('{"id":5,"customer":"anna"}')).toEqual(record(anna))
    expect(await encode('[{"id":5,"customer":"anna"}]')).toEqual(record(anna))
    const likeRecord = parseSchema('AVRO', {
      ...{ type: 'record', name: 'Setting' },
      fields: ['name', 'value'].map((name) => ({ name, type: 'string' })),
    })
    const bytes = framed(2, ...Buffer.from('a'), 2, ...Buffer.from('b'))
    expect(await encode('{"name":"a","value":"b"}', likeRecord)).toEqual(record(bytes))
  })

  test.each([
    ['a wrong type', '{"price":"x"}'],
    ['a missing member', '{}'],
    ['a syntax error', '{"price":1'],
  ])('is refused with %s, even if the schema would take it as a string', async (_, text) => {
    const untyped = { properties: { price: { type: 'integer' } }, required: ['price'] }
    const line = JSON.stringify({ value: text })
    await expect(encode(line, parseSchema('JSON', untyped))).rejects.toThrow('does not fit')
  })

  test.each([
    { type: ['object', 'string'] },
    { oneOf: [{ type: 'object' }, { type: 'string' }] },
    {},
  ])('can be a string that begins with a brace, with the schema %j', async (schema) => {
    const text = '"{name} has joined"'
    expect(await encode(`{"value":${text}}`, parseSchema('JSON', schema))).toEqual(
      record(framed(...Buffer.from(text))),
    )
  })

  test('can be a string that looks like JSON', async () => {
    const string = parseSchema('AVRO', { type: 'string' })
    const bytes = framed(4, ...Buffer.from('{}'))
    expect(await encode('{"value":"{}"}', string)).toEqual(record(bytes))
  })
})

test('records keep their other fields and the numbers of their lines', async () => {
  const text = '\n{"value":{"id":5,"customer":"anna"},"partition":2}\n\n\n{"value":null}'
  expect(await encode(text)).toEqual([
    { line: 2, partition: 2, key: null, value: anna },
    { line: 5, partition: -1, key: null, value: null },
  ])
})

test.each([
  {
    text: '{"value":{"id":5}}\n\n{"value":{"id":"x"}}',
    reason: 'Line 3 does not fit order.avsc: id: ',
  },
  { text: '[{"value":{"id":5}},\n{"value":{}}]', reason: 'Line 2 does not fit order.avsc: id: ' },
  { text: '{"value":{"id":5}}\n{"id":"x"}', reason: 'Line 2 does not fit order.avsc: id: ' },
  { text: '{"value":{"id":5}}\n{"id":5', reason: 'Line 2 is not a valid record: ' },
])('a fault names its line: $reason', async ({ text, reason }) => {
  await expect(encode(text)).rejects.toThrow(reason)
})

test('a line that is not UTF-8 is refused instead of being changed', async () => {
  const line = Buffer.from('{"id":5,"customer":"Jörg"}', 'latin1')
  await expect(encode(line)).rejects.toThrow('Line 1 is not UTF-8')
})

describe('a line that has only the members of a record', () => {
  const withFields = (fields: object) =>
    parseSchema('AVRO', {
      type: 'record',
      name: 'R',
      fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
    })
  const setting = withFields({ key: 'string', value: ['null', 'string'] })
  const reading = withFields({ timestamp: 'long', value: 'int' })

  test('is the value if only that reading fits', async () => {
    expect(await encode('{"timestamp":1,"value":3}', reading)).toEqual(record(framed(2, 6)))
  })

  test('is refused if both readings fit, and either can be chosen', async () => {
    await expect(encode('{"key":"a","value":null}', setting)).rejects.toThrow(
      /Line 1 is ambiguous: .* \{"value": …\}.* "headers": \[\]/,
    )
    expect(await encode('{"value":{"key":"a","value":null}}', setting)).toEqual(
      record(framed(2, 97, 0)),
    )
    const tombstone = '{"key":"a","value":null,"headers":[]}'
    expect(await encode(tombstone, setting)).toEqual(record(null, 'a'))
  })

  test('has both reasons if neither reading fits', async () => {
    await expect(encode('{"timestamp":1,"value":"x"}', reading)).rejects.toThrow(
      'value: expected an int, got "x"',
    )
  })

  test('is a record if a JSON Schema merely allows those members', async () => {
    const open = parseSchema('JSON', { properties: { id: { type: 'integer' } } })
    await expect(encode('{"key":"a","value":{"id":"x"}}', open)).rejects.toThrow('does not fit')
    const bytes = framed(...Buffer.from('{"id":1}'))
    expect(await encode('{"key":"a","value":{"id":1}}', open)).toEqual(record(bytes, 'a'))
  })
})

test.each([
  ['date', 20240115, 'a day in the year 57385'],
  ['timestamp-millis', 1705312800, '1970-01-20'],
  ['timestamp-millis', 1705312800000000, 'a day in the year 56009'],
  ['timestamp-micros', 1705312800000, '1970-01-20'],
  ['date', 19737, undefined],
  ['date', -20000, undefined],
  ['date', 2932896, undefined],
  ['timestamp-millis', 0, undefined],
  ['timestamp-millis', 1705312800000, undefined],
  ['timestamp-millis', '"1970-01-02T00:00:00Z"', undefined],
  ['time-micros', 1000, undefined],
])('a %s of %s is doubted as %s', async (logicalType, value, meaning) => {
  const type = ['null', { type: logicalType === 'date' ? 'int' : 'long', logicalType }]
  const schema = parseSchema('AVRO', { ...order, fields: [{ name: 'at', type }] })
  expect(await encode(`{"at":null}\n{"at":${value}}`, schema)).toHaveLength(2)
  const problem = `line 2 has the number ${value} in "at", which its schema reads as ${meaning}`
  expect(doubts.map((doubt) => doubt.problem)).toEqual(meaning ? [problem] : [])
})
