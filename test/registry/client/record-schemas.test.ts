/** Records with schemas of a registry in this process. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { findRegistryOfRecords } from '../../../src/cli/connect/find-registry.ts'
import { openDecoder } from '../../../src/cli/connect/record-decoder.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch, type NewRecord } from '../../../src/protocol/batch/encode.ts'
import { recordHeaders, recordKey, recordValue } from '../../../src/protocol/batch/reader.ts'
import type { RecordView } from '../../../src/record-json/record-view.ts'
import { formats } from '../../../src/schemas/formats.ts'
import { scriptedMachine } from '../../cli/machine.ts'
import { extendTimeouts } from '../../support/pauses.ts'
import { retryUntil } from '../../support/retry-until.ts'
import { LiveRegistry } from '../core/live-registry.ts'
import { type ServedRegistry, serveRegistry } from '../core/served-registry.ts'

let served: ServedRegistry
beforeEach(async () => {
  extendTimeouts()
  served = await serveRegistry()
})
afterEach(() => served.close())

async function newDecoder(url = served.url, options = {}) {
  const reasons: string[] = []
  const machine = scriptedMachine({ env: { SCHEMA_REGISTRY_URL: url } })
  const decoder = await openDecoder(options, machine, (reason) => reasons.push(reason))
  return { decoder, reasons }
}

const avro = {
  schemaType: 'AVRO',
  schema: JSON.stringify({
    type: 'record',
    name: 'com.acme.Order',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'customer', type: ['null', 'string'] },
    ],
  }),
}
const order = '{"id":9007199254740993,"customer":"anna"}'

function register({ schemaType, schema }: typeof avro): { id: number; guid: string } {
  const path = '/subjects/orders-value/versions'
  return served.registry.send('POST', path, { schemaType, schema }) as { id: number; guid: string }
}

const dataOf = ({ schemaType, schema }: typeof avro, json: string) =>
  formats.get(schemaType)!.parse(schema).codec.encode(json, 'plain')!

function framed(id: number, data: Uint8Array): Buffer {
  const head = Buffer.alloc(5)
  head.writeInt32BE(id, 1)
  return Buffer.concat([head, data])
}

function recordOf(record: Partial<NewRecord>): RecordView {
  const given = { key: null, value: null, timestamp: 7n, ...record }
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 5n }, [given]))
  cursor.next()
  return { topic: 'orders', partition: 0, leaderEpoch: 3, cursor }
}

const textOf = (part: Uint8Array | null) => part && Buffer.from(part).toString()

test.each([
  { content: avro, json: order, title: 'Order v1' },
  {
    content: {
      schemaType: 'PROTOBUF',
      schema: 'syntax = "proto3"; package p; message User { int32 age = 1; }',
    },
    json: '{"age":5}',
    title: 'User v1',
  },
  {
    content: { schemaType: 'JSON', schema: '{"type":"object"}' },
    json: '{"a":1.10}',
    title: 'orders-value v1',
  },
])('a record of type $content.schemaType becomes JSON', async ({ content, json, title }) => {
  const { id } = register(content)
  const { decoder, reasons } = await newDecoder()
  const headers = [{ key: 'trace', value: Buffer.from('1') }]
  const value = framed(id, dataOf(content, json))
  const decoded = await decoder.decode(recordOf({ key: Buffer.from('k'), value, headers }))
  const { cursor } = decoded
  expect(textOf(recordKey(cursor))).toBe('k')
  expect(JSON.stringify(textOf(recordValue(cursor)))).toBe(JSON.stringify(json))
  expect(recordHeaders(cursor)).toEqual(headers)
  expect([cursor.offset(), cursor.timestamp(), decoded.leaderEpoch]).toEqual([5n, 7n, 3])
  expect(decoded.schema).toEqual({ title, subject: 'orders-value', version: 1 })
  // The schema and the versions of its subject are known now.
  expect(decoder.decode(recordOf({ value }))).not.toBeInstanceOf(Promise)
  expect(served.requests).toHaveLength(2)
  expect(reasons).toEqual([])
})

test('the schema of a key and a value can be in headers', async () => {
  const { guid } = register(avro)
  const { decoder } = await newDecoder()
  const value = Buffer.concat([Buffer.of(1), Buffer.from(guid.replaceAll('-', ''), 'hex')])
  const headers = ['__key_schema_id', '__value_schema_id'].map((key) => ({ key, value }))
  const data = dataOf(avro, order)
  const { cursor } = await decoder.decode(recordOf({ key: data, value: data, headers }))
  expect([textOf(recordKey(cursor)), textOf(recordValue(cursor))]).toEqual([order, order])
})

test('a record that cannot be decoded stays as it is, and the reason comes once', async () => {
  const { id } = register(avro)
  const { decoder, reasons } = await newDecoder()
  const unknown = recordOf({ value: framed(77, Buffer.of(1, 2)) })
  const cut = recordOf({ value: framed(id, dataOf(avro, order).subarray(0, -1)) })
  for (const record of [unknown, cut, unknown, cut])
    expect(await decoder.decode(record)).toBe(record)
  expect(reasons).toEqual([
    'orders 0:5 stays as bytes: schema 77: the registry rejected the request: Schema 77 not found',
    expect.stringContaining('orders 0:5 does not fit Order v1: customer: '),
  ])
  expect(served.requests).toHaveLength(3)
})

test("keys that only resemble schema IDs don't keep a value from being decoded", async () => {
  const { id } = register(avro)
  const { decoder } = await newDecoder()
  const keyOf = (number: number) => framed(1000 + number, Buffer.alloc(3))
  for (let number = 0; number < 120; number++)
    await decoder.decode(recordOf({ key: keyOf(number) }))
  const record = recordOf({ key: keyOf(120), value: framed(id, dataOf(avro, order)) })
  const decoded = await decoder.decode(record)
  expect([decoded.schema?.title, decoder.findFailure?.(decoded)]).toEqual(['Order v1', null])
  expect(served.requests.length).toBeLessThan(110)
})

test.each([
  { options: 'with --registry', title: 'Order v1' },
  { options: 'without it', title: undefined },
])('after 100 unknown IDs in values, a read $options decodes $title', async ({ title }) => {
  const { id } = register(avro)
  const machine = scriptedMachine({ env: { SCHEMA_REGISTRY_URL: served.url } })
  const decoder = await openDecoder(title ? { registry: served.url } : {}, machine, () => {})
  for (let number = 0; number < 120; number++)
    await decoder.decode(recordOf({ value: framed(1000 + number, Buffer.alloc(3)) }))
  const decoded = await decoder.decode(recordOf({ value: framed(id, dataOf(avro, order)) }))
  expect(decoded.schema?.title).toBe(title)
})

test('records that name no schema cause no request', async () => {
  const { decoder } = await newDecoder()
  const values = [null, '', '{}', '\0', '\0\0\0\0\0long', '\0\xff\xff\xff\xff1']
  for (const value of values) {
    const record = recordOf({ value: value === null ? null : Buffer.from(value, 'latin1') })
    expect(decoder.decode(record)).toBe(record)
  }
  expect(served.requests).toEqual([])
})

test('a registry that does not answer is asked for only the first record', async () => {
  let connections = 0
  const broken = createServer().on('connection', (socket) => {
    connections++
    socket.destroy()
  })
  await new Promise<void>((resolve) => broken.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(broken.address() as AddressInfo).port}`
  const { decoder, reasons } = await newDecoder(url)
  for (const id of [1, 2, 1]) {
    const record = recordOf({ value: framed(id, Buffer.of(1)) })
    expect(await decoder.decode(record)).toBe(record)
    expect(decoder.findFailure?.(record)).toContain('closed the connection')
  }
  expect({ connections, reasons }).toEqual({
    // One request and its three retries.
    connections: 4,
    reasons: [expect.stringContaining('closed the connection')],
  })
  expect(decoder.findFailure?.(recordOf({ value: Buffer.from('{}') }))).toBe(null)
  const asked = await newDecoder('', { registry: url })
  await asked.decoder.decode(recordOf({ value: framed(1, Buffer.of(1)) }))
  expect(asked.reasons).toHaveLength(1)
  broken.close()
})

test('a console says why it shows bytes, and asks again while records pass by', async () => {
  const { id } = register(avro)
  const clock = { now: () => 0, monotonic: () => atMs, schedule: () => () => {} }
  let atMs = 0
  const env = { SCHEMA_REGISTRY_URL: 'http://127.0.0.1:1' }
  const decoder = await openDecoder({}, { ...scriptedMachine({ env }), clock }, () => {})
  const record = recordOf({ value: framed(id, dataOf(avro, order)) })
  expect(decoder.problemOf(recordOf({ value: Buffer.from('{}') }))).toBe(null)
  expect(await decoder.decode(record)).toBe(record)
  expect(decoder.problemOf(record)).toMatch(
    /^The value stays as bytes. Schema 1: no schema registry is listening on http:\/\/127.0.0.1:1;/,
  )
  env.SCHEMA_REGISTRY_URL = served.url
  atMs = 6000
  // No record waits for a registry that has not answered before.
  expect(decoder.decode(record)).toBe(record)
  await retryUntil(
    async () => decoder.decode(record),
    (decoded) => decoded !== record,
  )
  expect(decoder.problemOf(record)).toBe(null)
  const cut = recordOf({ value: framed(id, Buffer.of(2)) })
  expect(decoder.problemOf(cut)).toMatch(/^The value does not fit Order v1: customer: /)
  const unknown = recordOf({ key: framed(9, Buffer.of(2)), value: Buffer.from('x') })
  await decoder.decode(unknown)
  expect(decoder.problemOf(unknown)).toBe(
    'The key stays as bytes. Schema 9: the registry rejected the request: Schema 9 not found',
  )
})

test('a console fetches a schema again, because a new cluster gives its id to another', async () => {
  const clock = { now: () => 0, monotonic: () => atMs, schedule: () => () => {} }
  let atMs = 0
  const env = { SCHEMA_REGISTRY_URL: served.url }
  const decoder = await openDecoder({}, { ...scriptedMachine({ env }), clock }, () => {})
  register(avro)
  const record = recordOf({ value: framed(1, dataOf(avro, order)) })
  expect((await decoder.decode(record)).schema?.title).toBe('Order v1')
  served.registry = new LiveRegistry()
  register({ schemaType: 'AVRO', schema: avro.schema.replace('Order', 'Payment') })
  decoder.refresh()
  expect((await decoder.decode(record)).schema?.title).toBe('Order v1')
  atMs = 11_000
  decoder.refresh()
  expect((await decoder.decode(record)).schema?.title).toBe('Payment v1')
})

test('the registry of this machine is not for the records of another one', async () => {
  const limits = { timeoutMs: 1 }
  const bootstrapServer = 'kafka.example:9092'
  const url = 'http://127.0.0.1:1'
  const plain = scriptedMachine({ env: {} })
  const named = scriptedMachine({ env: { SCHEMA_REGISTRY_URL: url } })
  expect(await findRegistryOfRecords({ bootstrapServer }, plain, limits)).toBe(null)
  expect(await findRegistryOfRecords({ bootstrapServer }, named, limits)).not.toBe(null)
  expect(await findRegistryOfRecords({ bootstrapServer, registry: url }, plain, limits)).not.toBe(
    null,
  )
  const here = { bootstrapServer: 'localhost:9092' }
  expect(await findRegistryOfRecords(here, plain, limits)).not.toBe(null)
})

const registerAs = (subject: string, schema: object, references: object[] = []) =>
  served.registry.send('POST', `/subjects/${subject}/versions`, {
    schema: JSON.stringify(schema),
    references,
  }) as { id: number }
const withField = (name: string, type = 'int') => ({
  type: 'record',
  name: 'R',
  fields: [{ name, type }],
})

test('a record is decoded after its schema and the reference in it were soft-deleted', async () => {
  registerAs('colour', { type: 'enum', name: 'Colour', symbols: ['RED', 'BLUE'] })
  const reference = { name: 'Colour', subject: 'colour', version: 1 }
  const { id } = registerAs('orders-value', withField('colour', 'Colour'), [reference])
  for (const subject of ['orders-value', 'colour'])
    served.registry.send('DELETE', `/subjects/${subject}`)
  const { decoder } = await newDecoder()
  const { cursor } = await decoder.decode(recordOf({ value: framed(id, Buffer.of(2)) }))
  expect(textOf(recordValue(cursor))).toBe('{"colour":"BLUE"}')
})

test('one ID means the schema of each subject, if those are in different contexts', async () => {
  const ids = [
    registerAs('orders-value', withField('n')),
    registerAs(':.prod:orders-key', withField('id')),
    registerAs(':.prod:parcels-value', withField('weight')),
  ].map(({ id }) => id)
  ids.push(registerAs('invoices-value', withField('total')).id)
  expect(ids).toEqual([1, 1, 2, 2])
  const { decoder } = await newDecoder()
  const [first, second] = [framed(1, Buffer.of(2)), framed(2, Buffer.of(2))]
  const { cursor } = await decoder.decode(recordOf({ key: first, value: first }))
  expect([textOf(recordKey(cursor)), textOf(recordValue(cursor))]).toEqual(['{"id":1}', '{"n":1}'])
  for (const [topic, json] of [
    ['parcels', '{"weight":1}'],
    ['invoices', '{"total":1}'],
  ] as const) {
    const decoded = await decoder.decode({ ...recordOf({ value: second }), topic })
    expect(textOf(recordValue(decoded.cursor))).toBe(json)
  }
})
