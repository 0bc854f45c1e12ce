/**
 * Generates records, writes them in each format with writers that share no code with `produce`, and
 * compares what the broker has stored.
 */

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runsAll } from '../../../support/level.ts'
import { type Stored, useProducer } from './harness.ts'

const { produce, read, writeFile, sh } = useProducer()
const numRuns = runsAll ? 300 : 12

type Case = { words: string[]; text: string; expected: Stored[]; isJson?: boolean }

const awkward = [...'ab 07,;:|\t"\'\\{}[]é日😀', '\n', '\r\n', '","', '":', '{"a":']
const textOf = (units: string[]) => fc.string({ unit: fc.constantFrom(...units), maxLength: 12 })
const anyText = textOf(awkward)
const lineText = textOf(awkward.filter((unit) => !unit.includes('\n')))
const word = fc.stringMatching(/^[a-z][a-z0-9]{0,6}$/)
const lineEnd = fc.constantFrom('\n', '\r\n')
const listOf = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: 1, maxLength: 25 })
const json = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', maxDepth: 3 },
    fc.oneof(anyText, fc.integer(), fc.boolean(), fc.constant(null)),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(anyText, tie('value'), { maxKeys: 3, noNullPrototype: true }),
  ),
})).value
const ownObject = fc.record({ id: anyText, data: json }, { noNullPrototype: true })
const bare = (value: string, key: string | null = null): Stored => ({ key, value, headers: [] })

/** Objects on lines, indented, back to back or in an array, as programs and people write them. */
const layout = fc
  .record({
    isArray: fc.boolean(),
    indents: fc.array(fc.constantFrom('', '', '  ', '\t'), { minLength: 1, maxLength: 3 }),
    gap: fc.constantFrom('\n', '\n', '\n\n', ''),
    end: lineEnd,
    tail: fc.constantFrom('', '\n'),
  })
  .map(({ isArray, indents, gap, end, tail }) => (items: readonly unknown[]) => {
    const texts = items.map((item, i) => JSON.stringify(item, null, indents[i % indents.length]))
    const body = isArray ? `[${gap}${texts.join(`,${gap}`)}${gap}]` : texts.join(gap)
    return (body + tail).replaceAll('\n', end)
  })

const record = fc.record({
  key: fc.option(anyText),
  value: fc.option(anyText),
  headers: fc.array(fc.record({ key: word, value: anyText }), { maxLength: 2 }),
})
const stored = ({
  key,
  value,
  headers,
}: { headers: { key: string; value: string }[] } & Omit<Stored, 'headers'>) => ({
  key,
  value,
  headers: headers.map((header) => `${header.key}=${header.value}`),
})

const table = fc
  .record({
    names: fc.uniqueArray(word, { minLength: 2, maxLength: 4 }),
    rows: listOf(fc.tuple(word, anyText, anyText, anyText)),
    delimiter: fc.constantFrom(',', ';', '\t'),
    quotesAll: fc.boolean(),
    title: fc.constantFrom('', 'Monthly report\n', 'Monthly report\n\n', '\n'),
    blank: fc.constantFrom('', '\n'),
    end: lineEnd,
  })
  .map(({ names, rows, delimiter, quotesAll, title, blank, end }): Case => {
    const quote = (cell: string) =>
      quotesAll || /["\r\n]/.test(cell) || cell.includes(delimiter)
        ? `"${cell.replaceAll('"', '""')}"`
        : cell
    const lines = [names, ...rows].map((row) =>
      row.slice(0, names.length).map(quote).join(delimiter),
    )
    const toObject = (row: string[]) => Object.fromEntries(names.map((name, i) => [name, row[i]]))
    return {
      words: ['--input', 'csv', '--key-field', names[0]!],
      text: title.replaceAll('\n', end) + lines.join(`\n${blank}`.replaceAll('\n', end)),
      expected: rows.map((row) => bare(JSON.stringify(toObject(row)), row[0])),
    }
  })

const formats: Record<string, fc.Arbitrary<Case>> = {
  'a log': fc.tuple(listOf(lineText), lineEnd).map(([texts, end]) => {
    const lines = texts.map((text, i) => (i % 3 === 2 ? `\tat ${text}` : `12:00 ${text}`))
    return { words: [], text: lines.join(end), expected: lines.map((line) => bare(line)) }
  }),
  'lines with a key and a header for all': listOf(lineText).map((lines) => ({
    words: ['--input', 'plain', '-k', 'k', '-H', 'a=1'],
    text: `${lines.join('\n')}\n`,
    expected: lines.map((value) => ({ key: 'k', value, headers: ['a=1'] })),
  })),
  'keyed lines': fc
    .tuple(listOf(fc.tuple(fc.oneof(word, ownObject), ownObject)), fc.constantFrom(':', ',', '\t'))
    .map(([pairs, separator]) => {
      const show = (part: unknown) => (typeof part === 'string' ? part : JSON.stringify(part))
      return {
        words: ['-K', separator],
        text: pairs.map((pair) => pair.map(show).join(separator)).join('\n'),
        expected: pairs.map(([key, value]) => bare(show(value), show(key))),
      }
    }),
  'JSON objects': fc
    .tuple(listOf(ownObject), layout, fc.boolean())
    .map(([items, write, hasKeys]) => ({
      words: hasKeys ? ['--key-field', 'id'] : [],
      text: write(items),
      expected: items.map((item) => bare(JSON.stringify(item), hasKeys ? item.id : null)),
      isJson: true,
    })),
  'values that look like records': fc.tuple(listOf(record), layout).map(([items, write]) => ({
    words: ['--input', 'values'],
    text: write(items),
    expected: items.map((item) => bare(JSON.stringify(item))),
    isJson: true,
  })),
  'whole records': fc.tuple(listOf(record), layout).map(([items, write]) => ({
    words: [],
    text: write(items),
    expected: items.map(stored),
  })),
  'the output of kcat -J': listOf(record).map((items) => ({
    words: [],
    text: items
      .map(({ key, value: payload, headers }, offset) => {
        const flat = headers.flatMap((header) => [header.key, header.value])
        return JSON.stringify({ topic: 't', partition: 0, offset, headers: flat, key, payload })
      })
      .join('\n'),
    expected: items.map(stored),
  })),
  CSV: table,
}

const encoders = fc.constantFrom(
  (text: string) => Buffer.from(text),
  (text: string) => Buffer.from(`\ufeff${text}`),
  (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
)
const chunkSizes = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1, maxLength: 5 })

/** Indentation is layout, so JSON values are compared without it. */
const normalize = (records: Stored[], { isJson }: Case) =>
  records.map((item) =>
    isJson ? { ...item, value: JSON.stringify(JSON.parse(item.value!)) } : item,
  )

test.each(Object.keys(formats))('produce stores the records of %s', async (name) => {
  const property = fc.asyncProperty(
    formats[name]!,
    encoders,
    chunkSizes,
    async (given, encode, sizes) => {
      for (const chunks of [undefined, sizes]) {
        const result = await produce(given.words, encode(given.text), { chunkSizes: chunks })
        expect(result.code, result.said).toBe(0)
        if (name === 'a log') expect(result.said).not.toContain('CSV')
        expect(normalize(result.records, given)).toEqual(given.expected)
      }
    },
  )
  await fc.assert(property, { seed: 87, numRuns })
})

test.each(Object.keys(formats))('a shell redirects and pipes %s', async (name) => {
  const [given] = fc.sample(formats[name]!, { seed: 88, numRuns: 1 })
  const path = writeFile('input', given!.text)
  const topic = name.replace(/\W+/g, '-')
  const command = `jackdaw produce ${topic} ${given!.words.map((text) => `'${text}'`).join(' ')}`
  const { code, stderr } = await sh(`${command} < ${path} && cat ${path} | ${command} -`)
  expect(code, stderr).toBe(0)
  expect(normalize(await read(topic), given!)).toEqual([...given!.expected, ...given!.expected])
})

test.each([
  ['lines', ['-K', ':'], (id: string, text: string) => `${id}:{"id":"${id}","text":"${text}"}`],
  ['JSON', ['--key-field', 'id'], (id: string, text: string) => `{"id":"${id}","text":"${text}"}`],
  ['CSV', ['--input', 'csv', '--key-field', 'id'], (id: string, text: string) => `${id},"${text}"`],
])('a megabyte of %s with records of all sizes keeps every record', async (name, words, write) => {
  const texts = Array.from({ length: 20_000 }, (_, i) =>
    'é'.repeat(i % 7000 === 1 ? 150_000 : i % 5),
  )
  const lines = texts.map((text, i) => write(`k${i}`, text))
  const input = (name === 'CSV' ? ['id,text', ...lines] : lines).join('\n')
  const { records } = await produce([...words, '-H', 'a=1'], input, { chunkSizes: [65_536, 1000] })
  expect(records).toEqual(
    texts.map((text, i) => ({
      key: `k${i}`,
      value: `{"id":"k${i}","text":"${text}"}`,
      headers: ['a=1'],
    })),
  )
})
