// @module-tag slow-file
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { expandExamples } from '../../src/drill/examples/expand.ts'
import { parsePathOption } from '../../src/drill/field-path.ts'
import { type Encoder, type InputRecord, parseRecord } from '../../src/drill/input.ts'
import type { Plan } from '../../src/drill/plan.ts'
import { prepareInput } from '../../src/drill/prepare-input.ts'
import { serveRegistry } from '../registry/core/served-registry.ts'

function expand(examples: string[], vary: string[] = [], encode: Encoder = (record) => record) {
  const records = examples.map((json) => parseRecord('orders', json, 'orders.json, line 1'))
  const patterns = vary.map((path) => parsePathOption('--vary', path))
  const { input, notes } = expandExamples(records, patterns, encode)
  const values = () => input.map(({ value }) => JSON.parse(value!))
  return { input, note: notes[0], values }
}

const countDistinct = (values: unknown[]) => new Set(values).size

describe('an ID keeps its shape', () => {
  test.each([
    ['"ord-1001"', /^"ord-\d{4}"$/],
    ['"ord-9990"', /^"ord-\d{4}"$/],
    ['"A-0007/x"', /^"A-\d{4}\/x"$/],
    ['"3fa85f64-5717-4562-b3fc-2c963f66afa6"', /^"[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}"$/],
    ['"123e4567-e89b-12d3-a456-426614174000"', /^"[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}"$/],
    ['"01ARZ3NDEKTSV4RRFFQ69G5FAV"', /^"[\dA-HJKMNP-TV-Z]{26}"$/],
    ['"zoë@example.com"', /^"zoë\d*@example\.com"$/],
    ['"INV-2026-12-01-0007"', /^"INV-2026-12-01-\d{4}"$/],
    ['"aaaaaaaa-bbbb-cccc-dddd-eeeeeeeeeeee"', /^"aaaaaaaa-bbbb-cccc-dddd-[\de]{12}"$/],
    ['2147483647', /^2147483([45]\d\d|6[0-3]\d|64[0-7])$/],
    ['1', /^[1-9]\d*$/],
    ['-100', /^-[1-9]\d*$/],
    ['9007199254740993', /^9007199254\d{6}$/],
  ])('%s', (id, shape) => {
    const { input } = expand([`{"key":"anna","value":{"id":${id},"price":1.10}}`])
    const ids = input.map(({ value }) => /^\{"id":(.*),"price":1\.10\}$/.exec(value!)![1]!)
    expect(ids.filter((text) => !shape.test(text))).toEqual([])
    expect([countDistinct(ids), countDistinct(input.map(({ key }) => key))]).toEqual([200, 20])
  })
})

test.each([
  ['{"value":{"orderId":5,"quantity":5,"lines":[{"id":1}]}}', '$.orderId.'],
  ['{"value":{"cents":5069,"order":1001}}', '$.order.'],
  ['{"value":{"day":"2026-01-31","paid":true,"code":"X17"}}', '$.code.'],
  ['{"value":"2026-01-31,anna,ord-17,25"}', '$[2].'],
  ['{"value":{"card_number":"4111111111111111","id":"a-1"}}', '$.id.'],
  ['{"value":"hello"}', '$.'],
  [
    '{"value":{"id":"a-1"},"headers":{"ce_id":"e-1","__TypeId__":"v1.Order"}}',
    '$.id and header.ce_id.',
  ],
  ['{"key":"a-1","value":{"id":"a-1","link":"a-1"}}', 'key, $.id and $.link.'],
  [
    '{"key":"c-1","value":{"id":"a-1","customer_id":"c-1"}}',
    '$.id, and 20 repeating keys (also in $.customer_id).',
  ],
  ['{"key":"customer-1","value":{"id":1,"sku":"A-1"}}', '$.id, and 20 repeating keys.'],
  ['{"key":"user-100","value":{"id":"a-1","amount":100}}', '$.id, and 20 repeating keys.'],
  ['{"key":"c-21001","value":{"id":1001,"price":1001.5}}', '$.id, and 20 repeating keys.'],
  ['{"key":"order","value":{"id":"a-1","type":"order.paid"}}', '$.id, and 20 repeating keys.'],
  ['{"value":{"id":1001,"link":"/v1/orders/1001"}}', '$.id and $.link.'],
  ['{"key":{"region":"eu","id":7},"value":{"id":"a-1"}}', '$.id, and 20 repeating keys.'],
  ['{"key":{"base64":"AAAAAAAAAAc="},"value":{"id":"a-1"}}', '$.id, and 20 repeating keys.'],
])('%s varies %s', (example, paths) => {
  const { note, input } = expand([example])
  expect(note).toContain(`with new values in ${paths} `)
  expect(countDistinct(input.map(({ value }) => value))).toBe(200)
})

test('examples that share an ID share it in every copy, and no other example gets it', () => {
  const { values } = expand(
    ['ord-1', 'ord-2', 'ord-1'].map((id) => `{"value":{"order_id":"${id}"}}`),
  )
  const ids = values().map(({ order_id }) => order_id)
  expect(ids.filter((id, i) => i % 3 === 2 && id !== ids[i - 2])).toEqual([])
  expect(countDistinct(ids)).toBe((ids.length / 3) * 2)
})

describe('a text that contains an ID follows it', () => {
  // Each example is a template, which every copy must still match.
  test.each<[string, (id: number) => object, number, number]>([
    ['a key', (id) => ({ key: `order-${id}`, value: { id, amount: 25 } }), 1001, 200],
    ['a short ID', (id) => ({ key: `order-${id}`, value: { id } }), 1, 200],
    ['an ID at the limit of its width', (id) => ({ key: `o${id}/v2`, value: { id } }), 999, 200],
    [
      'leading zeros',
      (id) => ({ key: `order-${`${id}`.padStart(5, '0')}`, value: { id } }),
      42,
      200,
    ],
    [
      'a field named in the key',
      (id) => ({ key: `order-${id}`, value: { order: id, amount: 25 } }),
      1001,
      200,
    ],
    [
      'a value with the key in it',
      (id) => ({ key: `${id}`, value: { id: `order-${id}` } }),
      1001,
      200,
    ],
    ['a versioned link', (id) => ({ value: { id, link: `/v1/orders/${id}` } }), 1, 0],
    ['a column', (id) => ({ key: `order-${id}`, value: `${id},anna` }), 1001, 200],
    [
      'a link and a header',
      (id) => ({ value: { id, link: `/v1/orders/${id}` }, headers: { subject: `order ${id}` } }),
      1001,
      0,
    ],
  ])('%s', (_, make, first, keyCount) => {
    const describeRecord = ({ key, value, bytes }: InputRecord) =>
      JSON.stringify([key, value, bytes.headers.map(({ value }) => Buffer.from(value!).toString())])
    const valid = Array.from({ length: 1300 }, (_, id) =>
      describeRecord(parseRecord('orders', JSON.stringify(make(id)), '')),
    )
    const { input } = expand([JSON.stringify(make(first))])
    const copies = input.map(describeRecord)
    expect(copies.filter((copy) => !valid.includes(copy))).toEqual([])
    expect(countDistinct(copies)).toBe(200)
    expect(countDistinct(input.flatMap(({ key }) => key ?? []))).toBe(keyCount)
  })

  test.each([
    [1, 'order.created.v1'],
    [1, 'com.shop.order.v1'],
    [100, '100.00 EUR'],
    [100, 'order is 100%'],
    [256, 'HS256'],
    [123, '555-123-4567'],
    [100_000, 'up to 100000'],
  ])('the ID %i leaves the constant %s alone', (id, text) => {
    const { values } = expand([JSON.stringify({ value: { id, text } })])
    expect(new Set(values().map((value) => value.text))).toEqual(new Set([text]))
  })

  test('keys still repeat if there is another ID, even one that contains the key', () => {
    const { input, values } = expand([
      '{"key":"eu:shop-7:c-17","value":{"shop_id":7,"customer_id":"c-17","id":"c-17-ord-1"}}',
    ])
    const copies = values()
    expect(input.map(({ key }) => key)).toEqual(
      copies.map(({ shop_id, customer_id }) => `eu:shop-${shop_id}:${customer_id}`),
    )
    expect(copies.filter(({ id, customer_id }) => !id.startsWith(`${customer_id}-ord-`))).toEqual(
      [],
    )
    expect(countDistinct(input.map(({ key }) => key))).toBe(20)
    expect(countDistinct(copies.map(({ id }) => id))).toBe(200)
  })

  test('an example that has only the key keeps it in common with the others', () => {
    const { input, values } = expand([
      '{"key":"order-1001","value":{"id":1001,"event_id":"e-1"}}',
      '{"key":"order-1001","value":{"event_id":"e-2"}}',
    ])
    const copies = values()
    expect(input.map(({ key }) => key)).toEqual(
      copies.map((_, i) => `order-${copies[i - (i % 2)].id}`),
    )
  })

  test('--vary of the ID takes the key along', () => {
    const example = '{"key":"order-1001","value":{"id":1001,"event_id":"e-1"}}'
    const { input, values, note } = expand([example], ['$.id'])
    expect(input.map(({ key }) => key)).toEqual(values().map(({ id }) => `order-${id}`))
    expect(note).toContain('new values in key and $.id.')
  })
})

test('--vary leaves the other IDs alone', () => {
  const example = '{"value":{"id":"a-1","shop_id":"s-1","lines":[{"n":10},{"n":20}]}}'
  const copies = expand([example], ['$.lines[*].n']).values()
  expect(countDistinct(copies.map(({ id, shop_id }) => id + shop_id))).toBe(1)
  expect(countDistinct(copies.flatMap(({ lines }) => [lines[0].n, lines[1].n]))).toBe(400)
  expect(() => expand([example], ['$.di'])).toThrow(/matches no string.*choose from \$\.id, /)
})

test("a field that the schema restricts isn't varied, and --vary can't force it", () => {
  const example = '{"value":{"type_id":"T1","id":"a-1"}}'
  const encode: Encoder = (record) => (record.value!.includes('"T1"') ? record : 'not a symbol')
  expect(expand([example], [], encode).note).toContain('new values in $.id.')
  expect(() => expand([example], ['$.type_id'], encode)).toThrow(
    'the schema rejects other values of $.type_id (not a symbol)',
  )
})

describe('a Protobuf enum that is given as a number', () => {
  const schema = `syntax = "proto3";
    message Order { int64 order_id = 1; Kind kind_id = 2; optional Kind other_id = 3; Part part = 4; }
    message Part { Kind kind_id = 1; }
    enum Kind { A = 0; B = 1; C = 2; }`

  async function prepare(example: string, vary: string[] = []) {
    const directory = mkdtempSync(join(tmpdir(), 'drill-examples-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const registry = await serveRegistry()
    onTestFinished(() => registry.close())
    const topicFile = join(directory, 'topics.yaml')
    writeFileSync(topicFile, 'topics:\n  orders:\n    schema: order.proto\n')
    writeFileSync(join(directory, 'order.proto'), schema)
    const plan: Partial<Plan> = {
      input: [parseRecord('orders', example, 'orders.json, line 1')],
      topicFile,
      vary: vary.map((path) => parsePathOption('--vary', path)),
    }
    return prepareInput(plan as Plan, registry.url)
  }

  test.each([
    '{"value":{"order_id":1001,"kind_id":1}}',
    '{"value":{"order_id":"1001","kindId":0,"other_id":"2"}}',
    '{"value":{"order_id":1001,"part":{"kind_id":2}}}',
    // The key is a Java Long, which starts like a schema ID.
    '{"key":{"base64":"AAAAAQAAAAc="},"value":{"order_id":1001,"kind_id":1}}',
  ])("isn't varied in %s", async (example) => {
    const { input, inputNotes } = await prepare(example)
    const values = input.map(({ value }) => JSON.parse(value!))
    expect(countDistinct(values.map(({ order_id }) => order_id))).toBe(200)
    expect(countDistinct(values.map((value) => JSON.stringify({ ...value, order_id: 0 })))).toBe(1)
    expect(inputNotes[0]).toMatch(/new values in \$\.order_id[.,]/)
  })

  test('is refused for --vary', async () => {
    await expect(prepare('{"value":{"kind_id":1}}', ['$.kind_id'])).rejects.toThrow(
      '$.kind_id in orders is an enum',
    )
  })
})

test('a binary value is refused', () => {
  expect(() => expand(['{"value":{"base64":"AAAAAAEC"}}'])).toThrow('write at least 10 records')
})
