/** A record that is decoded, printed and encoded again has its original bytes, or is rejected. */
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { OutputBuffer } from '../../../src/base/output-buffer.ts'
import { systemClock } from '../../../src/host/clock.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../../src/protocol/batch/encode.ts'
import { readRecordJson, type WrittenRecord } from '../../../src/record-json/record-json.ts'
import { RecordJsonWriter } from '../../../src/record-json/record-json-writer.ts'
import { RecordEncoder } from '../../../src/registry/client/encode-record.ts'
import { headOf } from '../../../src/registry/client/frames.ts'
import { createDecoder } from '../../../src/registry/client/record-schemas.ts'
import { SchemaRegistry } from '../../../src/registry/client/schema-registry.ts'
import { planTargets } from '../../../src/registry/client/targets.ts'
import { avroRecords, jsonRecords, protobufRecords } from '../../schemas/random-records.ts'
import { type ServedRegistry, serveRegistry } from '../core/served-registry.ts'

let served: ServedRegistry
beforeAll(async () => {
  served = await serveRegistry()
})
afterAll(() => served.close())

type Parts = Pick<WrittenRecord, 'key' | 'value' | 'headers'>

let topicCount = 0
const newTopic = () => `t${topicCount++}`

const register = (subject: string, schemaType: string, schema: string) =>
  served.registry.send('POST', `/subjects/${subject}/versions`, { schemaType, schema }) as {
    id: number
    guid: string
  }

async function consume(topic: string, parts: Partial<Parts>, embedsJson = true): Promise<string> {
  const record = { key: null, value: null, timestamp: 7n, ...parts }
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 0n }, [record]))
  cursor.next()
  const decoder = createDecoder(served.url, systemClock)
  const out = new OutputBuffer()
  const decoded = await decoder.decode({ topic, partition: 0, leaderEpoch: 0, cursor })
  new RecordJsonWriter({ embedsJson }).write(decoded, out)
  return out.take().toString().trimEnd()
}

/** As `jackdaw produce TOPIC --schema latest`. */
async function produce(topic: string, ...lines: string[]): Promise<Parts[]> {
  const wanted = {
    key: { schema: undefined, message: undefined },
    value: { schema: 'latest', message: undefined },
  }
  const registry = new SchemaRegistry([{ url: served.url }])
  const encoder = new RecordEncoder(
    (await planTargets(registry, topic, wanted, { needsHistory: true })).draft,
  )
  return lines.map((line) => encoder.encode(line))
}

const toHex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')
const summarize = ({ key = null, value = null, headers = [] }: Partial<Parts>) => ({
  key: toHex(key),
  value: toHex(value),
  headers: headers.map((header) => [header.key, toHex(header.value)]),
})
const frame = (id: number, data: Uint8Array) => Buffer.concat([headOf(id), data])
const guidHeader = (guid: string, indexes = '') => ({
  key: '__value_schema_id',
  value: Buffer.from(`01${guid.replaceAll('-', '')}${indexes}`, 'hex'),
})

test.each([
  { type: 'AVRO', records: avroRecords },
  { type: 'PROTOBUF', records: protobufRecords },
  { type: 'JSON', records: jsonRecords },
])(
  '$type keys and values keep their bytes, even after random changes to them',
  async ({ type, records }) => {
    const changes = fc.array(
      fc.tuple(fc.nat(), fc.constantFrom(0, 1, 2, 0x20, 0x7f, 0x80, 0xff), fc.nat(1)),
      { maxLength: 2 },
    )
    await fc.assert(
      fc.asyncProperty(
        records,
        changes,
        fc.boolean(),
        fc.boolean(),
        async ({ schema, data }, edits, isTombstone, embedsJson) => {
          const topic = newTopic()
          const { id } = register(`${topic}-value`, type, schema)
          register(`${topic}-key`, type, schema)
          const bytes = [...data]
          for (const [at, byte, removed] of edits)
            bytes.splice(at % (bytes.length + 1), removed, byte)
          const part = frame(id, Buffer.from(bytes))
          const parts = { key: part, value: isTombstone ? null : part }
          const line = await consume(topic, parts, embedsJson)
          if (edits.length === 0) expect(line).toContain('"keySchema":{')
          expect(summarize((await produce(topic, line))[0]!), line).toEqual(summarize(parts))
        },
      ),
      { seed: 1, numRuns: 60 },
    )
  },
)

const two =
  'syntax = "proto3"; message Item { int32 n = 1; } message Order { int32 n = 1; int32 m = 2; }'

test.each([
  ['null in a top-level union', 'AVRO', '["null","string"]', '00'],
  ['the string "null"', 'AVRO', '["null","string"]', '02086e756c6c'],
  ['a string that looks like an object', 'AVRO', '"string"', '047b7d'],
  ['a string that looks like a number', 'AVRO', '["int","string"]', '020235'],
  ['a number beside a string', 'AVRO', '["int","string"]', '000a'],
  ['an array in two blocks', 'AVRO', '{"type":"array","items":"int"}', '0202020400'],
  ['a NaN with a payload', 'AVRO', '"float"', '0100c07f'],
  ['the second message', 'PROTOBUF', two, '02020801'],
  ['fields out of order', 'PROTOBUF', two, '020210020801'],
  ['no message indexes', 'PROTOBUF', two, '0801'],
  ["Python's spaces and escapes", 'JSON', '{}', toHex(Buffer.from('{"a": "K\\u00f6ln"}'))!],
  [
    'JSON that violates its schema',
    'JSON',
    '{"additionalProperties":{"type":"integer"}}',
    toHex(Buffer.from('{"a":5.0}'))!,
  ],
])('a value with %s is decoded, and keeps its bytes', async (_, type, schema, hex) => {
  const topic = newTopic()
  const { id, guid } = register(`${topic}-value`, type, schema)
  const data = Buffer.from(hex, 'hex')
  const indexes = hex.startsWith('0202') && type === 'PROTOBUF' ? '0202' : ''
  const inHeader = {
    value: data.subarray(indexes.length / 2),
    headers: [guidHeader(guid, indexes)],
  }
  for (const parts of [{ value: frame(id, data) }, inHeader]) {
    for (const embedsJson of [true, false]) {
      const line = await consume(topic, parts, embedsJson)
      expect(line).toContain('"valueSchema":{')
      expect(summarize((await produce(topic, line))[0]!), line).toEqual(summarize(parts))
    }
  }
})

test('JSON without a schema keeps its whitespace in keys, values and headers', async () => {
  const json = Buffer.from('{\n  "a": 1\n}\n')
  const parts = { key: Buffer.from(' [1]'), value: json, headers: [{ key: 'h', value: json }] }
  const line = await consume('plain', parts)
  expect(JSON.parse(line).value).toEqual({ a: 1 })
  expect(summarize(readRecordJson(line))).toEqual(summarize(parts))
  expect(String(readRecordJson(line.replace('{"a":1}', '{"a":2}')).value)).toBe('{"a":2}')
})

describe('with --output objects', () => {
  const order = (fields: string, doc = '') =>
    `{"type":"record","name":"Order","doc":"${doc}","fields":[{"name":"id","type":"int"}${fields}]}`
  const data = Buffer.of(2)

  test('a value names its schema only if the subject has a newer one that fits it too', async () => {
    for (const [newer, isNamed] of [
      [order(',{"name":"city","type":"string","default":""}'), false],
      [order('', 'documented'), true],
    ] as const) {
      const topic = newTopic()
      const { id } = register(`${topic}-value`, 'AVRO', order('', topic))
      register(`${topic}-value`, 'AVRO', newer)
      const line = await consume(topic, { value: frame(id, data) })
      expect(line.includes('valueSchema')).toBe(isNamed)
      expect(toHex((await produce(topic, line))[0]!.value)).toBe(toHex(frame(id, data)))
    }
  })
})

describe('a decoded record', () => {
  const spaced = Buffer.from('{"a": 1.0}')
  async function prepare() {
    const topic = newTopic()
    const { id } = register(`${topic}-value`, 'JSON', `{"title":"${topic}"}`)
    return { topic, id, line: await consume(topic, { value: frame(id, spaced) }) }
  }

  test('keeps its bytes if it is reformatted, but not if it is edited', async () => {
    const { topic, id, line } = await prepare()
    const [same, edited] = await produce(
      topic,
      JSON.stringify(JSON.parse(line), null, 2),
      line.replace('"a":1.0', '"a":2'),
    )
    expect(toHex(same!.value)).toBe(toHex(frame(id, spaced)))
    expect(toHex(edited!.value)).toBe(toHex(frame(id, Buffer.from('{"a":2}'))))
  })

  test('keeps its version if the subject has a newer one', async () => {
    const { topic, id, line } = await prepare()
    register(`${topic}-value`, 'JSON', '{"title":"newer"}')
    expect(toHex((await produce(topic, line))[0]!.value)).toBe(toHex(frame(id, spaced)))
  })

  test('is rejected if the subject lacks its schema', async () => {
    const [{ line }, other] = [await prepare(), await prepare()]
    await expect(produce(other.topic, line)).rejects.toThrow(
      `not a version of ${other.topic}-value`,
    )
  })

  test('is rejected without a schema option', async () => {
    const { line } = await prepare()
    expect(() => readRecordJson(line)).toThrow('add --schema latest')
  })

  test('is rejected beside a consumed record that had no schema, in either order', async () => {
    const { topic, line } = await prepare()
    const plain = await consume(topic, { value: spaced })
    await expect(produce(topic, line, plain)).rejects.toThrow('with and without a schema')
    await expect(produce(topic, plain, line)).rejects.toThrow('with and without a schema')
  })
})

test('a key that names no schema is encoded with the latest one of the topic, if it has one', async () => {
  const topic = newTopic()
  register(`${topic}-value`, 'AVRO', '"int"')
  expect(String((await produce(topic, '{"key":"a"}'))[0]!.key)).toBe('a')
  const { id } = register(`${topic}-key`, 'AVRO', '"long"')
  expect(toHex((await produce(topic, '{"key":1}'))[0]!.key)).toBe(toHex(frame(id, Buffer.of(2))))
  await expect(produce(topic, '{"key":"a"}')).rejects.toThrow('has a key that does not fit')
})

test('a schema id in a header is updated if the value gets another schema', async () => {
  const topic = newTopic()
  const { guid } = register(`${topic}-value`, 'PROTOBUF', two)
  const headers = [
    {
      key: '__value_schema_id',
      value: { base64: guidHeader('00'.repeat(16)).value.toString('base64') },
    },
  ]
  const [record] = await produce(topic, JSON.stringify({ value: { n: 1 }, headers }))
  expect(summarize(record!)).toEqual(
    summarize({ value: Buffer.of(8, 1), headers: [guidHeader(guid, '00')] }),
  )
})
