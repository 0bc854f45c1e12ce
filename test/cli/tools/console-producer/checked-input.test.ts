/** `--schema`: JSON values become those of Confluent's serializers. */

import { describe, expect, test } from 'vitest'
import { checkedInput } from '../../../../src/cli/tools/console-producer/checked-input.ts'
import { replayChunks } from '../../../../src/cli/tools/console-producer/look-ahead.ts'
import { SchemaCutter } from '../../../../src/cli/tools/console-producer/reader/schema-cutter.ts'
import { JsonCutter } from '../../../../src/record-input/json-cutter.ts'
import { RecordEncoder } from '../../../../src/registry/client/encode-record.ts'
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

/** Returns the lines for the producer. */
async function encode(text: string | Buffer, parsed = parseSchema('AVRO', order)): Promise<string> {
  const schema = { id: 258, guid: '', title: 'order.avsc', parsed }
  const none = { versions: [], message: undefined }
  const encoder = new RecordEncoder({
    key: { ...none, subject: 'orders-key', choice: 'implied', schema: undefined },
    value: { ...none, subject: 'orders-value', choice: 'file', schema },
  })
  const cutter = new SchemaCutter(new JsonCutter(), encoder)
  const input = await checkedInput(replayChunks([Buffer.from(text as string)]), cutter)
  const chunks: Uint8Array[] = []
  input.start({ chunk: (bytes) => chunks.push(bytes), end() {} })
  return Buffer.concat(chunks).toString()
}

const base64 = (...bytes: number[]) =>
  `{"base64":"${Buffer.from([0, 0, 0, 1, 2, ...bytes]).toString('base64')}"}`
const anna = base64(10, 2, 8, ...Buffer.from('anna'))

describe('the value', () => {
  test.each([
    { why: 'without wrappers for unions', value: '{"id":5,"customer":"anna"}' },
    { why: 'with wrappers', value: '{"id":5,"customer":{"string":"anna"}}' },
    { why: 'as text, from the command line', value: '"{\\"id\\":5,\\"customer\\":\\"anna\\"}"' },
  ])('can be JSON $why', async ({ value }) => {
    expect(await encode(`{"key":"k","value":${value}}`)).toBe(`{"key":"k","value":${anna}}\n`)
  })

  test('can be missing, which deletes the key', async () => {
    expect(await encode('{"key":"k"}')).toBe('{"key":"k","value":null}\n')
  })

  test('can be the whole line, or an element of an array', async () => {
    expect(await encode('{"id":5,"customer":"anna"}')).toBe(`{"value":${anna}}\n`)
    expect(await encode('[{"id":5,"customer":"anna"}]')).toBe(`{"value":${anna}}\n`)
    const likeRecord = parseSchema('AVRO', {
      ...{ type: 'record', name: 'Setting' },
      fields: ['name', 'value'].map((name) => ({ name, type: 'string' })),
    })
    const bytes = base64(2, ...Buffer.from('a'), 2, ...Buffer.from('b'))
    expect(await encode('{"name":"a","value":"b"}', likeRecord)).toBe(`{"value":${bytes}}\n`)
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
    expect(await encode(`{"value":${text}}`, parseSchema('JSON', schema))).toBe(
      `{"value":${base64(...Buffer.from(text))}}\n`,
    )
  })

  test('can be a string that looks like JSON', async () => {
    const string = parseSchema('AVRO', { type: 'string' })
    const bytes = base64(4, ...Buffer.from('{}'))
    expect(await encode('{"value":"{}"}', string)).toBe(`{"value":${bytes}}\n`)
  })
})

test('records keep their other fields and the numbers of their lines', async () => {
  const text = '\n{"value":{"id":5,"customer":"anna"},"partition":2}\n\n\n{"value":null}'
  const lines = ['', `{"value":${anna},"partition":2}`, '', '', '{"value":null}', '']
  expect(await encode(text)).toBe(lines.join('\n'))
})

test.each([
  {
    text: '{"value":{"id":5}}\n\n{"value":{"id":"x"}}',
    reason: 'Line 3 does not fit order.avsc: id: ',
  },
  { text: '[{"value":{"id":5}},\n{"value":{}}]', reason: 'Line 2 does not fit order.avsc: id: ' },
  { text: '{"value":{"id":5}}\n{"id":"x"}', reason: 'Line 2 does not fit order.avsc: id: ' },
  { text: '{"value":{"id":5}}\n{"id":5', reason: 'Line 2 is not a valid record: ' },
])('a fault anywhere refuses the whole input: $reason', async ({ text, reason }) => {
  const refusal = await encode(text).catch((error) => error.message)
  expect(refusal).toContain(reason)
  expect(refusal).toMatch(/\. Nothing was sent\.$/)
})

test('a line that is not UTF-8 is refused instead of being changed', async () => {
  const line = Buffer.from('{"id":5,"customer":"Jörg"}', 'latin1')
  await expect(encode(line)).rejects.toThrow(
    'Line 1 is not a valid record: its bytes are not UTF-8',
  )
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
    expect(await encode('{"timestamp":1,"value":3}', reading)).toBe(`{"value":${base64(2, 6)}}\n`)
  })

  test('is refused if both readings fit, and either can be chosen', async () => {
    await expect(encode('{"key":"a","value":null}', setting)).rejects.toThrow(
      /Line 1 is ambiguous: .* \{"value": …\}.* "headers": \[\]/,
    )
    expect(await encode('{"value":{"key":"a","value":null}}', setting)).toBe(
      `{"value":${base64(2, 97, 0)}}\n`,
    )
    const tombstone = '{"key":"a","value":null,"headers":[]}'
    expect(await encode(tombstone, setting)).toBe(`${tombstone}\n`)
  })

  test('has both reasons if neither reading fits', async () => {
    await expect(encode('{"timestamp":1,"value":"x"}', reading)).rejects.toThrow(
      'value: expected an int, got "x"',
    )
  })

  test('is a record if a JSON Schema merely allows those members', async () => {
    const open = parseSchema('JSON', { properties: { id: { type: 'integer' } } })
    await expect(encode('{"key":"a","value":{"id":"x"}}', open)).rejects.toThrow('does not fit')
    const bytes = base64(...Buffer.from('{"id":1}'))
    expect(await encode('{"key":"a","value":{"id":1}}', open)).toBe(
      `{"key":"a","value":${bytes}}\n`,
    )
  })
})
