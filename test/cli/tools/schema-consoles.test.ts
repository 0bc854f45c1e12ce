/** What the readers and formatters of Confluent's console tools make of records. */
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { OutputBuffer } from '../../../src/base/output-buffer.ts'
import { registryOf } from '../../../src/cli/connect/confluent-tools.ts'
import { SchemaFormatter } from '../../../src/cli/formatters/schema.ts'
import { schemaParts } from '../../../src/cli/tools/console-producer/reader/schema-parts.ts'
import { exceptionText } from '../../../src/compat/exceptions.ts'
import { RecordCursor } from '../../../src/protocol/batch/cursor.ts'
import { encodeBatch, type NewRecord } from '../../../src/protocol/batch/encode.ts'
import { LineCutter } from '../../../src/record-input/line-cutter.ts'
import type { SchemaType } from '../../../src/schemas/format.ts'
import { recordsOf } from '../../record-input/slices.ts'
import { type ServedRegistry, serveRegistry } from '../../registry/core/served-registry.ts'
import { projectRoot } from '../../support/project.ts'
import { scriptedMachine } from '../machine.ts'

interface WrittenRecord {
  readonly key?: string | null
  readonly value: string | null
  readonly headers?: readonly { readonly key: string; readonly value: string }[]
}

interface Case {
  readonly name: string
  readonly type: SchemaType
  readonly producer: { readonly [property: string]: string }
  readonly input: string
  readonly records: readonly WrittenRecord[]
  /** Values that another producer wrote. */
  readonly raw?: readonly string[]
  readonly producerError?: string
  readonly consumer: { readonly [property: string]: string }
  readonly output: string
  readonly consumerError?: string
}

const path = join(projectRoot, 'test/kafka/reference/schema-registry/consoles.json')
const all: readonly Case[] = JSON.parse(readFileSync(path, 'utf8'))
// With avro.use.logical.type.converters, Confluent's formatter cannot print its own values.
const cases = all.filter(({ consumer }) => !('avro.use.logical.type.converters' in consumer))

let served: ServedRegistry
beforeEach(async () => {
  served = await serveRegistry()
})
afterEach(() => served.close())

type Properties = Case['producer']

async function settingsFor(type: SchemaType, given: Properties) {
  const properties = new Map([['schema.registry.url', served.url], ...Object.entries(given)])
  const machine = scriptedMachine()
  const registry = await registryOf({ properties }, machine)
  return { type, topic: 't', properties, registry, findRegistry: async () => registry, machine }
}

const hex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')

/** Returns the records up to the first fault. */
async function produce({ type, producer, input }: Pick<Case, 'type' | 'producer' | 'input'>) {
  const records: NewRecord[] = []
  try {
    const parts = await schemaParts(await settingsFor(type, producer))
    for (const lines of new LineCutter().push(Buffer.from(input))) {
      const { slices, fault } = await parts.take(lines)
      records.push(...recordsOf(slices))
      if (fault !== undefined) throw fault
    }
  } catch (error) {
    return { records, error: exceptionText(error) }
  }
  return { records }
}

async function consume({ type, consumer }: Case, records: readonly NewRecord[]) {
  const out = new OutputBuffer()
  const formatter = new SchemaFormatter(await settingsFor(type, consumer))
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 0n }, records))
  let error: string | undefined
  try {
    while (cursor.next()) {
      const record = { topic: 't', partition: 0, leaderEpoch: 0, cursor }
      await formatter.prepare(record)
      formatter.write(record, out)
    }
  } catch (thrown) {
    error = exceptionText(thrown)
  }
  return { output: out.take().toString(), error }
}

/** Scripts see the first line. Those below are for people, and Java's own. */
const firstLine = (error: string | undefined) => error?.split('\nCaused by: ')[0]?.trimEnd()

test.each(cases)('$type: $name', async (given) => {
  const { records, error } = await produce(given)
  const found = records.map(({ key, value, headers = [] }) => ({
    key: hex(key),
    value: hex(value),
    headers: headers.map((header) => ({ key: header.key, value: hex(header.value) })),
  }))
  expect(found).toEqual(given.records.map((record) => ({ key: null, headers: [], ...record })))
  expect(firstLine(error)).toBe(firstLine(given.producerError))

  const raw = (given.raw ?? []).map((value) => ({ key: null, value: Buffer.from(value, 'hex') }))
  const timestamp = 1_700_000_000_000n
  const read = [...records, ...raw].map((record) => ({ ...record, timestamp }))
  const consumed = await consume(given, read)
  expect(consumed.output).toBe(given.output)
  expect(firstLine(consumed.error)).toBe(firstLine(given.consumerError))
})

const strategy = 'io.confluent.kafka.serializers.subject.RecordNameStrategy'

test.each([
  {
    why: 'the schema that the subject has',
    given: { 'value.schema': '"int"', 'auto.register': 'false' },
    value: '000000000102',
  },
  {
    why: 'no schema that the subject lacks',
    given: { 'value.schema': '"string"', 'auto.register.schemas': 'false' },
    error: 'Error retrieving Avro schema"string"',
  },
  {
    why: 'the latest schema, which writes the value otherwise',
    given: { 'value.schema': '"int"', 'auto.register': 'false', 'use.latest.version': 'true' },
    value: '0000000002000000000000f03f',
  },
  {
    why: 'no latest schema that cannot read the given one',
    given: { 'value.schema': '"string"', 'auto.register': 'false', 'use.latest.version': 'true' },
    error: 'Error serializing Avro message',
  },
  {
    why: 'a schema that refers to others',
    given: {
      'value.schema': '{"type":"record","name":"R","fields":[{"name":"c","type":"City"}]}',
      'value.refs': '[{"name":"City","subject":"city","version":1}]',
      'value.subject.name.strategy': strategy,
    },
    input: '{"c":{"name":"x"}}',
    value: '00000000040278',
  },
  {
    why: 'no subject without a name',
    given: { 'value.schema': '"int"', 'value.subject.name.strategy': strategy },
    error: `In configuration value.subject.name.strategy = ${strategy}, the message value must only be a record schema`,
  },
])('the producer uses $why', async ({ given, value, error, input = '1' }) => {
  const register = (subject: string, schema: string) =>
    served.registry.send('POST', `/subjects/${subject}/versions`, { schema })
  register('t-value', '"int"')
  register('t-value', '"double"')
  register('city', '{"type":"record","name":"City","fields":[{"name":"name","type":"string"}]}')
  const properties = given as unknown as Properties
  const line = given['value.schema'] === '"string"' ? '"x"' : input
  const produced = await produce({ type: 'AVRO', producer: properties, input: `${line}\n` })
  const exception = 'org.apache.kafka.common.errors.SerializationException: '
  expect(firstLine(produced.error)).toBe(error && exception + error)
  expect(hex(produced.records[0]?.value ?? null)).toBe(value ?? null)
})

test.each(['{}', 'x', '[{"name":"City"}]'])('value.refs cannot be %s', async (refs) => {
  const producer = { 'value.schema': '"int"', 'value.refs': refs }
  const { error } = await produce({ type: 'AVRO', producer, input: '1\n' })
  expect(error).toMatch(/^java.lang.RuntimeException: value.refs takes a list such as \[{"name"/)
})

test('the consumer asks again for a schema that was missing', async () => {
  const formatter = new SchemaFormatter(await settingsFor('AVRO', {}))
  const records = [1, 2].map(() => ({ key: null, value: Buffer.from('000000000102', 'hex') }))
  const cursor = new RecordCursor().open(encodeBatch({ baseOffset: 0n }, records))
  const out = new OutputBuffer()
  const print = async () => {
    cursor.next()
    const record = { topic: 't', partition: 0, leaderEpoch: 0, cursor }
    await formatter.prepare(record)
    formatter.write(record, out)
  }
  await expect(print()).rejects.toThrow('the registry rejected the request: Schema 1 not found')
  served.registry.send('POST', '/subjects/t-value/versions', { schema: '"int"' })
  await print()
  expect(out.take().toString()).toBe('1\n')
})

test('the properties name the registry and the login', async () => {
  const logins: unknown[] = []
  const server = createServer(({ headers }, response) => {
    logins.push(headers.authorization)
    response.end('[]')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const properties = new Map([
    ['schema.registry.url', `http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    ['basic.auth.credentials.source', 'USER_INFO'],
    ['basic.auth.user.info', 'anna:secret'],
  ])
  const registry = await registryOf({ properties }, scriptedMachine())
  await registry.listSubjects()
  expect(logins).toEqual([`Basic ${Buffer.from('anna:secret').toString('base64')}`])
  server.close()
})
