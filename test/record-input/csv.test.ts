import { execFileSync } from 'node:child_process'
import fc from 'fast-check'
import Papa from 'papaparse'
import { expect, onTestFinished, test, vi } from 'vitest'
import { formatStrings } from '../../src/record-input/csv/row-cutter.ts'
import type { InputOptions } from '../../src/record-input/options.ts'
import { packedParts } from '../../src/record-input/packed-records.ts'
import type { SchemaSteps } from '../../src/record-input/parser.ts'
import { chooseReading } from '../../src/record-input/reading.ts'
import { which } from '../support/project.ts'
import { parse, seedFactor } from './parse.ts'

const signs = [
  ...'ab7 ,;|\t"\'\\~{é日😀\n\r\x01\x7f\xa0\u3000\ufeff',
  '\r\n',
  '""',
  'sixteen bytes....',
]
const cell = fc.oneof(
  fc.string({ unit: fc.constantFrom(...signs), maxLength: 5 }),
  fc.constantFrom('', 'a', 'b', 'c', 'x', '7', 'Total'),
)
const sizes = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 3 })

const writeTables = `
import csv, io, json, sys
def write(table):
    out = io.StringIO()
    csv.writer(out, delimiter=table['delimiter'], lineterminator=table['end'],
               quoting=table['quoting']).writerows(table['rows'])
    return out.getvalue()
print(json.dumps([write(table) for table in json.loads(sys.stdin.buffer.read())]))`

test.skipIf(which('python3') === null)(
  "with the three options, a table from Python's csv comes back exactly, whatever is above it",
  async () => {
    const junk = fc.oneof(
      fc.constantFrom(
        '',
        'sep=;',
        '"open',
        '{"a":1}',
        'a,b,c',
        'PK\x03\x04',
        '\x1f\x8b',
        'K\xf6ln',
      ),
      fc.string(),
    )
    const table = fc.record({
      width: fc.integer({ min: 1, max: 3 }),
      rows: fc.array(fc.tuple(cell, cell, cell), { minLength: 1, maxLength: 6 }),
      delimiter: fc.constantFrom(...',;\t| ~:§a\\\x01'),
      end: fc.constantFrom('\r\n', '\r\n', '\n', '\r'),
      quoting: fc.constantFrom(0, 1),
      above: fc.array(fc.tuple(junk, fc.constantFrom('\n', '\r\n')), { maxLength: 3 }),
      hasHeader: fc.boolean(),
      sizes,
    })
    const tables = fc.sample(table, { seed: 101, numRuns: 1000 * seedFactor }).map((table) => {
      const { width, rows, hasHeader, end, quoting } = table
      const names = ['a', 'b', 'c'].slice(0, width)
      const data = rows.map((row) => row.slice(0, width))
      // Some versions of Python only quote the line breaks that their own lines end with.
      const isUnsafe = end.length === 1 && data.flat().some((text) => /[\n\r]/.test(text))
      const written = hasHeader ? [names, ...data] : data
      return { ...table, names, data, rows: written, quoting: isUnsafe ? 1 : quoting }
    })
    const input = JSON.stringify(tables)
    const output = execFileSync('python3', ['-c', writeTables], { input, maxBuffer: 1 << 30 })
    for (const [index, text] of (JSON.parse(output.toString()) as string[]).entries()) {
      const { names, data, delimiter, above, hasHeader, sizes } = tables[index]!
      const bytes = Buffer.concat([Buffer.from(above.flat().join(''), 'latin1'), Buffer.from(text)])
      const columns = hasHeader ? undefined : names
      const options = { format: 'csv', delimiter, columns, skipLines: above.length } as const
      const { records, fault } = await parse(bytes, options, { sizes })
      const rows = records.map(({ value }) => Object.entries(JSON.parse(value!)))
      expect({ fault, rows }, JSON.stringify({ text, options })).toEqual({
        rows: data.map((row) => row.map((text, column) => [names[column], text])),
      })
    }
  },
)

/** A formatter of its own keeps every row away from the engine. */
const withoutEngine: SchemaSteps = {
  jsonParts: packedParts,
  stage: (taken) => taken,
  createFormatter: formatStrings,
}

test('the engine and Papa Parse give the same records, lines, doubts and faults', async () => {
  const quote = (text: string) => `"${text.replaceAll('"', '""')}"`
  const field = fc.oneof(
    { arbitrary: cell.map(quote), weight: 10 },
    { arbitrary: cell.map((text) => text.replace(/^"+|[,;\t\n]/g, '')), weight: 10 },
    fc.tuple(cell, cell).map(([inside, after]) => quote(inside) + after),
    cell,
  )
  const row = fc.oneof(
    { arbitrary: fc.tuple(field, field, field), weight: 12 },
    fc.constantFrom([], ['a', 'b', 'c'], ['"a"', '"b"', '"c"'], ['1', '2', '3', '']),
    fc.constantFrom(['1', '2', '"x\n4', '5', '6"'], ['"Al" Y', '"', 'x']),
  )
  const table = fc.record({
    rows: fc.array(fc.tuple(row, fc.constantFrom('\n', '\n', '\r\n', '\r\r\n')), { maxLength: 8 }),
    delimiter: fc.constantFrom(',', ';', '\t', '\t'),
    name: fc.constantFrom('a', 'b', 'c'),
    skipLines: fc.constantFrom(undefined, 0),
    sizes,
  })
  let recordCount = 0
  const property = fc.asyncProperty(table, async ({ rows, name, sizes, ...given }) => {
    const lines = [[['a', 'b', 'c'], '\n'] as const, ...rows]
    const text = lines.map(([cells, end]) => cells.join(given.delimiter) + end).join('')
    const options = { ...given, format: 'csv', key: { kind: 'field', name } } as const
    const parsed = await parse(text, options, { sizes })
    expect(parsed).toEqual(await parse(text, options, { schema: withoutEngine }))
    recordCount += parsed.records.length
  })
  await fc.assert(property, { seed: 102, numRuns: 1500 * seedFactor })
  expect(recordCount).toBeGreaterThan(2000)
})

/** The number of characters that Papa Parse gets, which is where quadratic time could go. */
async function measureWork(input: string, sizes: number[], schema?: SchemaSteps) {
  const spy = vi.spyOn(Papa, 'parse')
  onTestFinished(() => spy.mockRestore())
  const { records } = await parse(input, { format: 'tsv' }, { sizes, ...(schema && { schema }) })
  const work = spy.mock.calls.reduce((sum, [text]) => sum + String(text).length, 0)
  spy.mockClear()
  // The cutter and its clone have each read the input.
  return { count: records.length, work: work / 2 }
}

test.each([
  ['quoted fields', '"a,""b"\t"c\nd"\n'],
  ['text after a closing quote', '"Weird" text\t1\n'],
])('the engine takes all rows with %s', async (_, row) => {
  const { count, work } = await measureWork(`a\tb\n${row.repeat(5000)}`, [1 << 19])
  expect(count).toBe(5000)
  // It leaves a row that the end of a piece has cut in two.
  expect(work).toBeLessThan(3 * row.length)
})

test.each([
  ['text after a closing quote', '', '"Weird" text\t1\n', 5000],
  ['quotes that are never closed', '', '"open\t1\n', 5000],
  ['quotes that continue the row before', '', 'x"\t"y\n', 5000],
  ['doubled quotes after a stray one', '"x\t1\n', 'a""b\t1\n', 5001],
])('rows with %s take linear time', async (_, first, row, count) => {
  const input = `a\tb\n${first}${row.repeat(5000)}`
  for (const sizes of [[1 << 19], [100]]) {
    const { work, ...result } = await measureWork(input, sizes, withoutEngine)
    expect(result).toEqual({ count })
    expect(work).toBeLessThan(100 * input.length)
  }
})

async function readCsv(input: string, options: Partial<InputOptions> = {}, sizes = [1 << 19]) {
  const { records, ...said } = await parse(input, { format: 'csv', ...options }, { sizes })
  return { rows: records.map(({ value }) => JSON.parse(value!)), ...said }
}

test('with --columns, a comma wins a tie, and the doubt names both delimiters', async () => {
  const columns = ['id', 'tags']
  const { rows, advice } = await readCsv('1,red|blue\n2,green|red\n', { columns })
  expect(rows[0]).toEqual({ id: '1', tags: 'red|blue' })
  expect(advice).toMatch(/--delimiter , .* --delimiter '\|'/)
  expect((await readCsv('1,red|blue\n2,green\n', { columns })).doubts).toEqual([])
})

test('one name in --columns that contains the separator of the rows is a doubt', async () => {
  expect((await readCsv('1;2\n3;4\n', { columns: ['a;b'] })).advice).toMatch(/';'.*commas/)
  expect((await readCsv('10:00\n11:30\n', { columns: ['time'] })).doubts).toEqual([])
})

test.each([
  ['ann,,\n', 'If the data starts on line 1, add --columns'],
  ['Title\nann,,\n', 'If the data starts on line 2, add --skip-lines 1 --columns'],
  ['Title\n', 'If it is data, add --skip-lines 1 --columns'],
])('the advice for data below %j keeps every full row', async (top, expected) => {
  const { doubts, advice } = await readCsv(`${top}bob,3,x\ncy,4,y\n`)
  expect(doubts).toEqual([expect.stringContaining('the lines above it were skipped')])
  expect(advice).toContain(expected)
})

test.each([
  't\r\r\nu\r\r\na,b\r\r\n1,2\r\r\n',
  't\ru\nv\na,b\n1,2\n',
  't\r\r\r\nu\r\na,b\r\n1,2\r\n',
  't\r\ru\r\ra,b\r1,2\r',
])('the advised --skip-lines leads to the header of %j', async (input) => {
  const guessed = await readCsv(input)
  expect(guessed.rows).toEqual([{ a: '1', b: '2' }])
  const skipLines = Number(/--skip-lines (\d+)/.exec(guessed.advice!)![1])
  for (const size of [1, 2, 100])
    expect((await readCsv(input, { skipLines }, [size])).rows).toEqual(guessed.rows)
})

test.each([
  ['id,text,n\n1,"foo,1\n2,b, ar,2\n3,baz",3\n4,x,4\n', ['joins lines 2 to 4']],
  ['id,text,n\n1,"foo,1\n2,b,ar,2\n3,baz",3\n4,x,4\n', ['joins lines 2 to 4']],
  ['id,text,n\n1,"Hi, Al\nred, green, blue, pink\nBye, Bo",3\n4,x,4\n', []],
  ['2000,Kansas City\n1500,Paris\n300,Rome\n', ['looks like data']],
  ['Country,2019,2020\nPeru,1,2\nChad,3,4\n', []],
  ['2019,2020,Home City\n1,2,Lima\n3,4,Rome\n', []],
  ['2019,Country Name\n1,Peru\n3,Chad\n', []],
])('%j has the doubts %j', async (input, expected) => {
  const { doubts } = await readCsv(input)
  expect(doubts).toEqual(expected.map((text) => expect.stringContaining(text)))
})

// biome-ignore format: one row per line
test.each([
  ['email addresses', 'ann@example.com\nbob@example.com\ncy@example.com\n', null],
  ['UUIDs', '3f2b8c1e-9d4a-4e7b-a1c5-0e6f7d8a9b21\nb07e11d2-5c3f-48aa-9e10-77c4d2f0ab3e\ne5a90c47-12bd-4f06-8c3d-a94b6e1f0d58\n', null],
  ['IP addresses', '10.0.0.1\n10.0.0.2\n192.168.1.7\n', null],
  ['IP addresses with ports', '10.0.0.1:80\n10.0.0.2:80\n10.0.0.3:443\n', null],
  ['dates', '2026-11-25\n2026-11-26\n2026-12-01\n', null],
  ['times', '2026-11-25T09:00:00+01:00\n2026-11-25T09:05:00+01:00\n2026-11-25T10:00:00+01:00\n', null],
  ['URLs', 'https://a.example/x\nhttps://b.example/y\nhttps://c.example/z\n', null],
  ['unevenly aligned numbers', '0.25 18.00   2.5\n0.75  0.00   7.0\n0.5  12.50 17.5\n', null],
  ['aligned numbers', ' 0.25  18.00   2.5\n 0.75   0.00   7.0\n 0.50  12.50   7.5\n', "'  '"],
  ['addresses and dates with a separator', 'a@b.example^2026-11-25\nc@d.example^2026-11-26\n', "'^'"],
])('a column of %s without a header is reported, and no value is cut', async (_, input, offered) => {
  const said: string[] = []
  const sample = { bytes: Buffer.from(input), isComplete: true, isFile: false }
  chooseReading({ origin: 'stream', format: 'csv', key: { kind: 'none' } }, sample, (doubt) => {
    if (doubt.level === undefined || doubt.level === 'refusal') said.push(`${doubt.problem}. ${doubt.advice}`)
  })
  expect(said.at(-1)).toMatch(/line 1 is read as the header, but looks like data.*--columns/)
  expect(/--delimiter ('.*'|\S+)/.exec(said.join('\n'))?.[1] ?? null).toBe(offered)
})
