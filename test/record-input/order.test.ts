/** A stated `--input` gives each item the same records, wherever it stands. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { chooseReading } from '../../src/record-input/reading.ts'
import { parse, seedFactor } from './parse.ts'

/** The text of an item, and the values that it must give. */
type Item = readonly [text: string, values: readonly string[]]

const word = fc.string({ unit: fc.constantFrom(...'ab7 ,:"\\{}[]é😀'), maxLength: 6 })
const indent = fc.constantFrom('', '', '  ', '\t')
const compact = (value: unknown) => JSON.stringify(value)
const object = fc.record({ id: word, tags: fc.array(word, { maxLength: 2 }) })
const line = fc
  .oneof(
    word.map((text) => `12:00 ${text}`),
    fc.constantFrom('hello', '  at main', '[INFO] up', '{x}', '"a"', '7', '// note', 'a,"b'),
    fc.constantFrom('{"a":NaN}', "{'key': 1}", '{"a":1} [200]', '{"key":"k","value":1}', '[1, 2]'),
  )
  .map((text): Item => [text, [text]])

const values = fc.oneof(
  line,
  fc.tuple(object, indent).map(([value, space]): Item => {
    const text = JSON.stringify(value, null, space)
    return [text, [text]]
  }),
  fc
    .array(object, { maxLength: 3 })
    .map((all): Item => [all.map(compact).join(''), all.map(compact)]),
  fc
    .tuple(fc.array(object, { maxLength: 3 }), indent)
    .map(([all, space]): Item => [JSON.stringify(all, null, space), all.map(compact)]),
  fc
    .array(word, { minLength: 1, maxLength: 3 })
    .map((all): Item => [JSON.stringify(all, null, 1), all]),
)

const records = fc
  .tuple(fc.array(word, { maxLength: 3 }), indent, fc.boolean())
  .map(([all, space, isArray]): Item => {
    const list = all.map((value) => ({ key: 'k', value }))
    const write = (value: unknown) => JSON.stringify(value, null, space)
    return [isArray ? write(list) : list.map(write).join('\n'), all]
  })

const plain = fc.oneof(line, fc.constantFrom<Item>(['', ['']], ['{', ['{']], ['[]', ['[]']]))

test.each([
  ['values', values],
  ['jsonl', records],
  ['plain', plain],
] as const)(
  'with --input %s, reordering the items only reorders the records',
  async (format, item) => {
    const sizes = fc.array(fc.integer({ min: 1, max: 80 }), { minLength: 1, maxLength: 4 })
    const property = fc.asyncProperty(
      fc.array(item, { minLength: 2, maxLength: 6 }),
      sizes,
      async (items, sizes) => {
        // An array on one line is split if it's the whole input.
        fc.pre(items.filter(([text]) => text !== '').length > 1)
        for (const order of items.map((_, at) => [
          ...items.slice(at),
          ...items.slice(0, at).reverse(),
        ])) {
          const input = order.map(([text]) => `${text}\n`).join('')
          const { records, fault } = await parse(input, { format, isStated: true }, { sizes })
          expect({ fault, values: records.map(({ value }) => value) }, input).toEqual({
            values: order.flatMap(([, values]) => values),
          })
        }
      },
    )
    await fc.assert(property, { seed: 101, numRuns: 150 * seedFactor })
  },
)

test.each(['[INFO] up\n', 'hello\n', '{"id":1}\n', '[{"id":1},', '[1]\n[2]\n'])(
  '--input values needs no more input than %j to start sending',
  (text) => {
    const options = { origin: 'stream', format: 'values', key: { kind: 'none' } } as const
    const sample = { bytes: Buffer.from(text), isComplete: false, isFile: false }
    expect(chooseReading(options, sample, () => {})).toMatchObject({ framing: 'json' })
  },
)

test.each(['[{"a":1}] x', '[{"a":1},]'])('%s is a value on any line', async (line) => {
  for (const lines of [
    [line, '{"b":1}'],
    ['{"b":1}', line],
  ]) {
    const { records, fault } = await parse(`${lines.join('\n')}\n`, { format: 'values' })
    expect({ fault, values: records.map(({ value }) => value) }).toEqual({ values: lines })
  }
})

test('a broken opening document is an error, without a promise to keep its lines', async () => {
  expect(await parse('{\n "a": oops\n}\n{"b":1}\n', { format: 'values' })).toEqual({
    records: [],
    doubts: [],
    fault: `Line 2 is not valid JSON: found "oops" after '"a":'`,
  })
})
