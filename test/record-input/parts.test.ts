import { expect, test } from 'vitest'
import { LineCutter } from '../../src/record-input/line-cutter.ts'
import { LineParts } from '../../src/record-input/line-parts.ts'
import { readerSettings } from '../../src/record-input/reader.ts'
import { recordsOf } from './slices.ts'

type Case = { line: string; with: Record<string, string>; key: string | null; value: string | null }

const key = { 'parse.key': 'true' }
const marked = { 'null.marker': 'NULL', 'parse.key': 'true', 'key.separator': ':' }

test.each<Case & { why: string }>([
  { line: 'a\tb', with: {}, key: null, value: 'a\tb', why: 'there is no key without parse.key' },
  { line: 'k\tv', with: key, key: 'k', value: 'v', why: 'a tab is the default separator' },
  { line: 'k\tv\tw', with: key, key: 'k', value: 'v\tw', why: 'the first separator ends the key' },
  { line: '\tv', with: key, key: '', value: 'v', why: 'a key may be empty' },
  { line: 'k\t', with: key, key: 'k', value: '', why: 'a value may be empty' },
  {
    line: 'k::=v',
    with: { ...key, 'key.separator': '::=' },
    key: 'k',
    value: 'v',
    why: 'a separator may be long',
  },
  {
    line: 'k:::=v',
    with: { ...key, 'key.separator': '::=' },
    key: 'k:',
    value: 'v',
    why: 'its first character may also end the key',
  },
  {
    line: 'k€v',
    with: { ...key, 'key.separator': '€' },
    key: 'k',
    value: 'v',
    why: 'it may have several bytes',
  },
  {
    line: 'broken',
    with: { ...key, 'ignore.error': 'TRUE' },
    key: null,
    value: 'broken',
    why: 'a line without a separator is a value with ignore.error',
  },
  {
    line: 'k:NULL',
    with: marked,
    key: 'k',
    value: null,
    why: 'null.marker stands for a null value',
  },
  { line: 'NULL:v', with: marked, key: null, value: 'v', why: 'null.marker stands for a null key' },
  {
    line: 'k:NULLX',
    with: marked,
    key: 'k',
    value: 'NULLX',
    why: 'null.marker must be the whole value',
  },
])('$line: $why', ({ line, with: properties, ...expected }) => {
  const lines = linesOf(line)
  const { spans } = partsWith(properties).take(lines).slices
  const part = (at: number) =>
    spans[at]! < 0 ? null : Buffer.from(lines.source.subarray(spans[at], spans[at + 1])).toString()
  expect({ key: part(0), value: part(2) }).toEqual({ key: expected.key, value: expected.value })
})

const headers = { 'parse.headers': 'true', 'parse.key': 'true' }

test.each([
  { line: 'a:1,b:2\tk\tv', with: headers, headers: { a: '1', b: '2' }, value: 'v' },
  { line: 'a:1:2\tk\tv', with: headers, headers: { a: '1:2' }, value: 'v' },
  { line: 'a:\tk\tv', with: headers, headers: { a: '' }, value: 'v' },
  {
    line: 'a:N,b:x\tk\tv',
    with: { ...headers, 'null.marker': 'N' },
    headers: { a: null, b: 'x' },
    value: 'v',
  },
  { line: 'N\tk\tv', with: { ...headers, 'null.marker': 'N' }, headers: {}, value: 'v' },
  {
    line: 'a:1;;b:2|k\tv',
    with: { ...headers, 'headers.delimiter': '|', 'headers.separator': ';+' },
    headers: { a: '1', b: '2' },
    value: 'v',
  },
  {
    line: 'x\tk\tv',
    with: { ...headers, 'ignore.error': 'true' },
    headers: { x: null },
    value: 'v',
  },
])('the headers of $line are read', ({ line, with: properties, headers: expected, value }) => {
  const lines = linesOf(line)
  const [found] = recordsOf(partsWith(properties).take(lines).slices)
  const texts = found!.headers.map((each) => [each.key, each.value && text(each.value)])
  expect(Object.fromEntries(texts)).toEqual(expected)
  expect(text(found!.value!)).toBe(value)
})

test('a line without a separator is refused with its number, and nothing after it is read', () => {
  const { slices, fault } = partsWith(key).take(linesOf('a\t1\nb\t2\nbroken\nc\t3\n'))
  expect(slices.count).toBe(2)
  expect((fault as Error).message).toBe("No key separator found on line number 3: 'broken'")
})

test('a line with headers and without a key is refused, and nothing after it is read', () => {
  const { slices, fault } = partsWith(headers).take(linesOf('a:1\tk\tv\nb:2\tbroken\n'))
  expect(slices.count).toBe(1)
  expect((fault as Error).message).toBe("No key separator found on line number 2: 'b:2\tbroken'")
})

test.each([
  [{ 'headers.delimiter': ',' }, 'headers.delimiter and headers.separator may not be equal'],
  [{ 'headers.separator': ':' }, 'headers.separator and headers.key.separator may not be equal'],
  [{ 'null.marker': '\t' }, 'null.marker and key.separator may not be equal'],
])('equal separators are refused: %j', (properties, fault) => {
  expect(() => partsWith(properties)).toThrow(fault)
})

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString()
}

function partsWith(properties: Record<string, string>): LineParts {
  return new LineParts(readerSettings(new Map(Object.entries(properties))))
}

function linesOf(text: string) {
  const cutter = new LineCutter()
  for (const lines of cutter.push(Buffer.from(text))) return lines
  return cutter.finish()!
}
