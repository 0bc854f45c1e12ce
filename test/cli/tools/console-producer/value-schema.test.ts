/** `--schema`: JSON values become those of Confluent's serializers. */
import { describe, expect, test } from 'vitest'
import { JsonCutter } from '../../../../src/cli/tools/console-producer/reader/json-cutter.ts'
import { SchemaCutter } from '../../../../src/cli/tools/console-producer/reader/schema-cutter.ts'
import { inputOfText } from '../../../../src/cli/tools/console-producer/single-record.ts'
import { checkedInput } from '../../../../src/cli/tools/console-producer/value-schema.ts'
import { formats } from '../../../../src/schemas/formats.ts'

const order = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: ['null', 'string'], default: null },
  ],
}

const codecOf = (type: string, schema: object) =>
  formats.get(type)!.parse(JSON.stringify(schema)).codec

/** Returns the lines for the producer. */
async function encode(text: string, codec = codecOf('AVRO', order)): Promise<string> {
  const cutter = new SchemaCutter(new JsonCutter(), { id: 258, codec, title: 'order.avsc' })
  const input = await checkedInput(inputOfText(text), cutter)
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
    const likeRecord = codecOf('AVRO', {
      ...{ type: 'record', name: 'Setting' },
      fields: ['name', 'value'].map((name) => ({ name, type: 'string' })),
    })
    const bytes = base64(2, ...Buffer.from('a'), 2, ...Buffer.from('b'))
    expect(await encode('{"name":"a","value":"b"}', likeRecord)).toBe(`{"value":${bytes}}\n`)
  })

  test('can be a string that looks like JSON', async () => {
    const string = codecOf('AVRO', { type: 'string' })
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
