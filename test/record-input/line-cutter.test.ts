import fc from 'fast-check'
import { expect, test } from 'vitest'
import { beginningMax, type Lines, windowSize } from '../../src/protocol/batch/engine/engine.ts'
import { LineCutter } from '../../src/record-input/line-cutter.ts'

test.each([
  { chunks: ['a\nb\n'], lines: ['a', 'b'], why: 'newlines' },
  { chunks: ['a\r\nb\rc\n'], lines: ['a', 'b', 'c'], why: 'carriage returns' },
  { chunks: ['a'], lines: ['a'], why: 'the last line may have no end' },
  { chunks: ['\n\na\n\n'], lines: ['', '', 'a', ''], why: 'empty lines are kept' },
  { chunks: ['a\r', '\nb'], lines: ['a', 'b'], why: 'one line end in two chunks' },
  { chunks: ['a\r', 'b'], lines: ['a', 'b'], why: 'a carriage return at the end of a chunk' },
  {
    chunks: ['a\r', '\r\n'],
    lines: ['a', ''],
    why: 'a carriage return and another line end in the next chunk',
  },
  { chunks: ['a', 'b', 'c\nd'], lines: ['abc', 'd'], why: 'a line in three chunks' },
  { chunks: ['a', '\n', '\n'], lines: ['a', ''], why: 'a line end in a chunk of its own' },
  { chunks: ['ab\r', '\n'], lines: ['ab'], why: 'there is no line after the last line end' },
  { chunks: [''], lines: [], why: 'empty input' },
])('$chunks is $lines: $why', ({ chunks, lines }) => {
  expect(cut(chunks.map((chunk) => Buffer.from(chunk)))).toEqual(lines)
})

test('invalid UTF-8 becomes the replacement character, and all other bytes are kept', () => {
  const bytes = Buffer.concat([
    Buffer.from('žluť\n'),
    Buffer.from([0xff, 0xfe, 0x0a]),
    Buffer.from([0x00, 0x1b, 0x0a]),
  ])
  expect(cut([bytes])).toEqual(['žluť', '\ufffd\ufffd', '\0\x1b'])
})

test('a character that is split between two chunks is kept', () => {
  const [first, second] = [Buffer.from('€').subarray(0, 2), Buffer.from('€\n').subarray(2)]
  expect(cut([first, second])).toEqual(['€'])
})

test('the lines do not depend on how the text is split into chunks', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'é', '\n', '\r', '🐦') })
  const cuts = fc.array(fc.nat(), { maxLength: 8 })
  fc.assert(
    fc.property(text, cuts, (whole, places) => {
      const bytes = Buffer.from(whole)
      const ends = [...places.map((place) => place % (bytes.length + 1)), bytes.length].sort(
        (a, b) => a - b,
      )
      const chunks = ends.map((end, i) => bytes.subarray(ends[i - 1] ?? 0, end))
      expect(cut(chunks)).toEqual(plainly(whole))
    }),
    { numRuns: 1000 },
  )
})

test('the lines do not depend on how invalid or long text is split into chunks', () => {
  const part = fc.oneof(
    fc.constantFrom('\n', '\r', 'a', '€').map((each) => Buffer.from(each)),
    fc.constantFrom(0xff, 0xe2, 0x80).map((byte) => Buffer.of(byte)),
    fc.constantFrom(beginningMax, windowSize).map((size) => Buffer.alloc(size, 'x')),
  )
  const cuts = fc.array(fc.nat(), { maxLength: 8 })
  fc.assert(
    fc.property(fc.array(part, { maxLength: 12 }), cuts, (parts, places) => {
      const bytes = Buffer.concat(parts)
      const ends = [...places.map((place) => place % (bytes.length + 1)), bytes.length].sort(
        (a, b) => a - b,
      )
      const chunks = ends.map((end, i) => bytes.subarray(ends[i - 1] ?? 0, end))
      const expected = plainly(bytes.toString())
      // Do not print the difference: for lines of this length that would take minutes.
      expect(cut(chunks).join('|') === expected.join('|')).toBe(true)
    }),
    { numRuns: 100 },
  )
})

function plainly(text: string): string[] {
  const lines = text.split(/\r\n|\n|\r/)
  if (lines.at(-1) === '') lines.pop()
  return lines
}

function cut(chunks: readonly Buffer[]): string[] {
  const cutter = new LineCutter()
  const lines: string[] = []
  const take = ({ source, bounds, count }: Lines) => {
    for (let i = 0; i < count; i++) {
      lines.push(Buffer.from(source.subarray(bounds[i * 2], bounds[i * 2 + 1])).toString())
    }
  }
  // A chunk's memory may be overwritten after its lines were taken.
  for (const chunk of chunks) {
    const lent = Buffer.from(chunk)
    for (const each of cutter.push(lent)) take(each)
    lent.fill('?')
  }
  const last = cutter.finish()
  if (last !== null) take(last)
  return lines
}
