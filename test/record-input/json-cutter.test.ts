import fc from 'fast-check'
import { expect, test } from 'vitest'
import { windowSize } from '../../src/protocol/batch/engine/engine.ts'
import { JsonCutter } from '../../src/record-input/json-cutter.ts'

const records = [
  { key: 'k1', value: 'größe' },
  { key: 'k2', value: null, headers: [{ key: 'a', value: '}]"\\' }] },
  { value: '' },
]
const lines = records.map((record) => JSON.stringify(record))
const found = (...numbers: number[]) => lines.map((text, i) => ({ text, line: numbers[i] }))

test.each([
  { what: 'one record on each line', input: `${lines.join('\n')}\n`, is: found(1, 2, 3) },
  { what: 'no end of the last line', input: lines.join('\r\n'), is: found(1, 2, 3) },
  { what: 'blank lines', input: `\n${lines.join('\n\n  \t\r\n')}\n\n`, is: found(2, 5, 8) },
  { what: 'an array on one line', input: JSON.stringify(records), is: found(1, 1, 1) },
  {
    what: 'an array with one record on each line',
    input: `[\n${lines.join(',\n')}]`,
    is: found(2, 3, 4),
  },
  {
    what: 'several arrays',
    input: `[${lines[0]}]\n[]\n[${lines[1]},${lines[2]}]\n`,
    is: found(1, 3, 3),
  },
  { what: 'nothing', input: '', is: [] },
  { what: 'blanks only', input: ' \n\n', is: [] },
  { what: 'an empty array', input: '[\n]\n', is: [] },
])('the cutter reads input with $what', ({ input, is }) => {
  expect(cut([input])).toEqual({ records: is, fault: null })
})

test.each([
  { what: 'in an array', input: JSON.stringify(records, null, 2) },
  {
    what: 'without an array',
    input: records.map((each) => JSON.stringify(each, null, '\t')).join('\n'),
  },
])('records over several lines, $what, are found wherever the input is split', ({ input }) => {
  fc.assert(
    fc.property(fc.array(fc.nat(input.length), { maxLength: 9 }), (places) => {
      const ends = [...places.sort((a, b) => a - b), input.length]
      const chunks = ends.map((end, i) => input.slice(ends[i - 1] ?? 0, end))
      const { records: all, fault } = cut(chunks)
      expect(fault).toBeNull()
      expect(all.map(({ text }) => JSON.parse(text))).toEqual(records)
    }),
  )
})

test.each([
  {
    input: '[{"value":"a"}\n{"value":"b"}]',
    says: 'Line 2 is not a valid record: expected a comma between records, but found "{"',
  },
  {
    input: '[{"value":"a"},]',
    says: 'Line 1 is not a valid record: expected an object, but found "]"',
  },
  {
    input: '[{"value":"a"},\n7]',
    says: 'Line 2 is not a valid record: expected an object, but found "7"',
  },
  {
    input: '[{"value":"a"},\n{"value":"b}\n]',
    says: 'Line 2 is not a valid record: unterminated string',
  },
  { input: '[{"value":"a"},\n', says: 'The array that starts on line 1 is not terminated' },
  {
    input: '[{"value":"a"},\n{"value":"b"\n',
    says: 'The record that starts on line 2 is not terminated',
  },
])('$says, and the records before it are read', ({ input, says }) => {
  expect(cut([input])).toEqual({ records: [{ text: '{"value":"a"}', line: 1 }], fault: says })
})

test('a long array is returned in pieces that the parser can take', () => {
  const cutter = new JsonCutter({ lineArrays: 'all', isRecords: true })
  const repeats = 8000
  const piece = Buffer.from(`${lines.join(',')},`.repeat(repeats))
  expect(piece.length).toBeGreaterThan(2 * windowSize)
  let count = 0
  for (const chunk of [Buffer.from('['), piece, piece]) {
    for (const each of cutter.push(Buffer.from(chunk))) {
      count += each.count
      expect(each.bounds[each.count * 2 - 1]! - each.bounds[0]!).toBeLessThanOrEqual(windowSize)
    }
  }
  expect(count).toBe(2 * repeats * lines.length)
})

/**
 * The texts of the records with their lines. The memory of each chunk is overwritten after its
 * records were taken.
 */
function cut(chunks: readonly string[]) {
  const cutter = new JsonCutter({ lineArrays: 'all', isRecords: true })
  const all: { text: string; line: number | undefined }[] = []
  const take = ({
    source,
    bounds,
    count,
    numbers,
  }: NonNullable<ReturnType<typeof cutter.finish>>) => {
    for (let i = 0; i < count; i++) {
      const bytes = source.subarray(bounds[i * 2], bounds[i * 2 + 1])
      all.push({ text: Buffer.from(bytes).toString(), line: numbers?.[i] })
    }
  }
  try {
    for (const chunk of chunks) {
      const lent = Buffer.from(chunk)
      for (const each of cutter.push(lent)) take(each)
      lent.fill('?')
    }
    const last = cutter.finish()
    if (last !== null) take(last)
  } catch (fault) {
    return { records: all, fault: (fault as Error).message }
  }
  return { records: all, fault: null }
}
