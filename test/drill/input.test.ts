import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { UserError } from '../../src/base/user-error.ts'
import { createEncoder, encodeInput, makeBadRecord, readInput } from '../../src/drill/input.ts'

const directory = mkdtempSync(join(tmpdir(), 'jackdaw-drill-input-'))
afterAll(() => rmSync(directory, { recursive: true }))

function save(content: string | Buffer, topic = 'orders'): string {
  writeFileSync(join(directory, topic), content)
  return `${topic}=${join(directory, topic)}`
}

const count = (length: number) => Array.from({ length }, (_, i) => i)
/** The IDs need more than a double's 53 bits. */
const values = count(10).map((i) => `{"id":900719925474099${i}1,"name":"Zoë"}`)
const records = values.map((value, i) => `{"key":"c${i}","value":${value}}`)
const lines = records.join('\n')

describe('readInput', () => {
  const kcat = values.map((payload, offset) =>
    JSON.stringify({
      topic: 'old',
      partition: 0,
      offset,
      ts: 1,
      broker: 1,
      key: `c${offset}`,
      payload,
    }),
  )
  test.each<[string, string | Buffer]>([
    ['no final newline', lines],
    ['a byte-order mark', `\ufeff${lines}\n`],
    ['CRLF', `${records.join('\r\n')}\r\n`],
    ['blank lines and indentation', `\n  ${records.join(' \n \t\n\n  ')}\n\n`],
    ['UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${records.join('\r\n')}`, 'utf16le')],
    ['big-endian UTF-16 without a mark', Buffer.from(lines, 'utf16le').swap16()],
    ['a JSON array', `[${records.join(',')}]`],
    [
      'a formatted JSON array',
      `[\r\n  ${records.join(',\r\n  ').replaceAll('"value":', '"value": ')}\r\n]\r\n`,
    ],
    ['formatted objects', records.join('\n').replaceAll('{', '{\n  ')],
    ["kcat's format", kcat.join('\n')],
  ])('reads a file with %s', (_name, content) => {
    expect(readInput([save(content)]).map(({ key, value }) => ({ key, value }))).toEqual(
      values.map((value, i) => ({ key: `c${i}`, value })),
    )
  })

  test.each([
    ['JSON objects', values],
    ['JSON arrays', count(10).map((i) => `[{"id":${i}}]`)],
    ['CSV rows', count(10).map((i) => `${i},"a, b"`)],
    ['log lines', count(10).map((i) => `[INFO] order ${i}`)],
    ['JSON objects, of which a later one is malformed on purpose', [...values, '{']],
  ])('takes %s as bare values', (_name, items) => {
    expect(readInput([save(items.join('\n'))]).map(({ key, value }) => [key, value])).toEqual(
      items.map((item) => [null, item]),
    )
  })

  test.each<[string, string | Buffer, RegExp]>([
    ['nothing', '\n', /orders has no records$/],
    [
      'too many records',
      'x\n'.repeat(20_005),
      /has 20005 records, and a drill takes at most 20000/,
    ],
    [
      'a misspelt field',
      lines.replace('"value"', '"vaule"'),
      /Line 1 .*"vaule" \(did you mean "value"/,
    ],
    ['a misspelt field further down', `${lines}\n\n{"Key":"a"}`, /line 12: .*write "key"$/],
    ['text among records', `${lines}\nhello`, /line 11: a record is an object, such as \S+ \S+$/],
    ['a truncated record', `${lines}\n{"key":"a","val`, /line 11: /],
    [
      'an array after a comment',
      `// orders\n[\n${records.join(',\n')}\n]`,
      /Line 2 starts a JSON document.*around the JSON$/,
    ],
    ["Python's dicts", "{'id': 1}\n".repeat(10), /Line 1 is not valid JSON: found "'id'"/],
    ['commas after the records', records.join(',\n'), /line 1: Unexpected/],
    ['an array with a trailing comma', `[${records.join(',\n')},]`, /Line 10 .*found "]"/],
    ['a comment', `// exported today\n${lines}`, /Line 1 isn't JSON, unlike most lines/],
    [
      'a record among bare values',
      `${values.join('\n')}\n${records[0]}`,
      /Line 11 is a whole record/,
    ],
    ['Latin-1', Buffer.from(lines, 'latin1'), /line 1: .*save the file as UTF-8$/],
  ])('refuses a file with %s', (_name, content, message) => {
    const read = () => readInput([save(content)])
    expect(read).toThrow(UserError)
    expect(read).toThrow(message)
  })

  test.each([
    [() => ['orders.jsonl'], /must be TOPIC=FILE/],
    [() => [`orders=${join(directory, 'absent')}`], /absent: no such file$/],
    [() => [save(lines), save(lines)], /names orders twice/],
  ])('refuses wrong arguments (%#)', (makeArguments, message) => {
    expect(() => readInput(makeArguments())).toThrow(message)
  })

  test('interleaves files of different lengths, and keeps the order of each', () => {
    const input = readInput([save(count(8).join('\n')), save('a\nb', 'refunds')])
    expect(input.map(({ value }) => value).join('')).toBe('0a1234b567')
  })

  test.each(['"valueSchema":1', '"mixedSchemas":true'])(
    'a record with %s needs --apply',
    async (field) => {
      const input = readInput([save(lines.replace('{', `{${field},`))])
      const encode = await createEncoder(null, null)
      expect(() => encodeInput(input, encode)).toThrow(/line 1 was decoded.*--apply$/)
    },
  )
})

describe('makeBadRecord', () => {
  const readKeys = (keys: readonly unknown[]) =>
    readInput([save(keys.map((key) => JSON.stringify({ key, value: { id: 1 } })).join('\n'))])
  const toLong = (i: number) => ({
    base64: Buffer.from([0, 0, 0, 0, 0, 0, 0, i]).toString('base64'),
  })

  test.each<[string, unknown[], RegExp]>([
    [
      'a name',
      [...'abcdefghij'].map((letter) => `user-${letter}`),
      /^user-[a-z]$|^use[a-z]-[a-j]$/,
    ],
    ['a number, which gets no leading zero', count(120).map(String), /^[1-9]\d*$/],
    ['a padded number', count(30).map((i) => `c${`${i}`.padStart(3, '0')}`), /^c\d{3}$/],
    ['a UUID', count(10).map((i) => `${i}23e4567-e89b-12d3-a456-42661417a9fc`), /^[\da-f-]{36}$/],
    ['JSON', count(20).map((id) => ({ id, ok: true })), /^\{"id":[1-9]\d*,"ok":true\}$/],
    ['a binary long', count(20).map(toLong), /^\0{7}.$/s],
  ])('gives a tombstone an unused key in the shape of %s', (_name, keys, shape) => {
    const input = readKeys(keys)
    for (const next of input) {
      const { key, value, bytes } = makeBadRecord('tombstone', next, input)
      expect([value, bytes.value]).toEqual([null, null])
      expect(key).toMatch(shape)
      expect(input.map((record) => record.key)).not.toContain(key)
    }
  })

  test('a malformed record starts like JSON, and has no key if the input has none', () => {
    const input = readInput([save(values.join('\n'))])
    const { key, value, bytes } = makeBadRecord('malformed', input[0]!, input)
    expect([key, value![0], Buffer.from(bytes.value!).toString()]).toEqual([null, '{', value])
    expect(() => JSON.parse(value!)).toThrow(SyntaxError)
  })
})
