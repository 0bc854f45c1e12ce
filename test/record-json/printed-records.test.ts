/** Compares the engine's output with a plain implementation that uses only Node's own functions. */
import { isUtf8 } from 'node:buffer'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { OutputBuffer } from '../../src/base/output-buffer.ts'
import { DefaultFormatter } from '../../src/cli/formatters/default.ts'
import type { Formatter } from '../../src/cli/formatters/formatter.ts'
import { RecordCursor } from '../../src/protocol/batch/cursor.ts'
import { encodeBatch } from '../../src/protocol/batch/encode.ts'
import { flushRecords } from '../../src/protocol/batch/engine/printer.ts'
import { RecordJsonWriter } from '../../src/record-json/record-json-writer.ts'
import { nearlyJson } from './nearly-json.ts'

/** The bytes at which UTF-8's rules change. */
const edges = [
  0, 9, 0x22, 0x5c, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc1, 0xc2, 0xe0, 0xed, 0xf0, 0xf4,
  0xf5,
]
const bytes = fc.oneof(
  fc.array(fc.constantFrom(...edges), { maxLength: 5 }).map((list) => Buffer.from(list)),
  fc.uint8Array({ maxLength: 40 }).map((list) => Buffer.from(list)),
  fc
    .oneof(
      fc.string({ unit: 'binary', maxLength: 40 }),
      fc.string({ unit: 'binary-ascii', maxLength: 40, size: 'max' }),
      nearlyJson,
      nearlyJson.map((json) => `[${json}]`),
      fc.constantFrom(
        '{"base64":"aGk="}',
        ' { "base64" : "" } ',
        '{"base64":1}',
        '{"base64":"","a":1}',
      ),
    )
    .map((text) => Buffer.from(text)),
)
const part = fc.option(bytes)
const record = fc.record({
  key: part,
  value: part,
  headers: fc.array(fc.record({ key: fc.constantFrom('a', 'é"', '~~~~~'), value: part }), {
    maxLength: 3,
  }),
  timestamp: fc.oneof(fc.bigInt(-1n, 2n), fc.bigInt(0n, 2n ** 62n)),
})
type Written = typeof record extends fc.Arbitrary<infer T> ? T : never

/** A header's key can only get invalid bytes behind the encoder's back. */
const invalidKey = Buffer.from([0xe2, 0x82, 0x41, 0xf0, 0x80])
const nameOf = (key: string) => (key === '~~~~~' ? invalidKey.toString() : key)

function print(formatter: Formatter, records: Written[], how: 'write' | 'queue'): string {
  const batch = Buffer.from(encodeBatch({ baseOffset: 2n ** 60n }, records))
  const marked = Buffer.from('\x0a~~~~~')
  for (let at = batch.indexOf(marked); at >= 0; at = batch.indexOf(marked))
    batch.set(invalidKey, at + 1)
  const out = new OutputBuffer()
  const cursor = new RecordCursor().open(batch)
  while (cursor.next()) formatter[how]!({ topic: 't', partition: 1, leaderEpoch: 2, cursor }, out)
  // A consumer reuses the memory of its batches.
  batch.fill(0)
  flushRecords()
  return out.take().toString('latin1')
}

function findEmbeddable(part: Buffer | null): string | null {
  try {
    const json = JSON.parse(isUtf8(part!) ? part!.toString() : '')
    const isBytes = Object.keys(json).join() === 'base64' && typeof json.base64 === 'string'
    return typeof json === 'object' && !isBytes ? part!.toString() : null
  } catch {
    return null
  }
}

function expectJson({ key, value, headers, timestamp }: Written, index: number, embeds: boolean) {
  const quote = (part: Buffer | null) =>
    JSON.stringify(part && (isUtf8(part) ? part.toString() : { base64: part.toString('base64') }))
  const isExact = (json: string) => !/[\n\r]|^\s|\s$/.test(json)
  let texts = ''
  const show = (part: Buffer | null, name?: string) => {
    const json = embeds ? findEmbeddable(part) : null
    const isRespelled = name === 'key' && /[\\\x7f]|^(?:[^"]|"[^"]*")*?[ \t]/.test(json ?? '')
    if (json !== null && isExact(json) && !isRespelled) return json
    if (json === null || name === undefined) return quote(part)
    texts += `,"${name}Text":${quote(part)}`
    return /[\n\r]/.test(json) ? json.replace(/("(?:[^"\\]|\\.)*")|\s/gs, '$1') : json
  }
  const list = headers.map(
    (h) => `{"key":${JSON.stringify(nameOf(h.key))},"value":${show(h.value)}}`,
  )
  const place = `"offset":${2n ** 60n + BigInt(index)},"leaderEpoch":2,"timestamp":${timestamp}`
  const parts = `"key":${show(key, 'key')},"value":${show(value, 'value')},"headers":[${list}]`
  const line = `{"topic":"t","partition":1,${place},"timestampType":"CreateTime",${parts}${texts}}\n`
  return Buffer.from(line).toString('latin1')
}

function expectPlain({ key, value, headers, timestamp }: Written, index: number) {
  const show = (part: Buffer | null) => part?.toString('latin1') ?? 'nil'
  const list = headers.map((h) => `${show(Buffer.from(nameOf(h.key)))}:${show(h.value)}`)
  const place = `CreateTime:${timestamp}\tPartition:1\tOffset:${2n ** 60n + BigInt(index)}`
  return `${place}\t${list.join('; ') || 'NO_HEADERS'}\t${show(key)}\t${show(value)}\n`
}

const columns = ['timestamp', 'partition', 'offset', 'headers', 'key']
const properties = new Map([
  ...columns.map((name) => [`print.${name}`, 'true'] as const),
  ['null.literal', 'nil'],
  ['headers.separator', '; '],
])

function compare(records: Written[]) {
  for (const how of ['write', 'queue'] as const) {
    for (const embedsJson of [false, true]) {
      expect(print(new RecordJsonWriter({ embedsJson }), records, how)).toBe(
        records.map((written, i) => expectJson(written, i, embedsJson)).join(''),
      )
    }
    expect(print(new DefaultFormatter(properties, {}), records, how)).toBe(
      records.map(expectPlain).join(''),
    )
  }
}

test('the engine prints awkward records as a plain implementation does', () => {
  fc.assert(fc.property(fc.array(record, { minLength: 1 }), compare), { seed: 88, numRuns: 300 })
})

test('the engine prints thousands of records, and those that outgrow its memory', () => {
  const values = [
    ...Array.from({ length: 5000 }, (_, i) => Buffer.from(`${i}`)),
    Buffer.alloc(500_000, 1),
    Buffer.alloc(200_001, 0xff),
    Buffer.from(`${'['.repeat(100_000)}\n${']'.repeat(100_000)}`),
  ]
  compare(values.map((value) => ({ key: null, value, headers: [], timestamp: 1n })))
})
