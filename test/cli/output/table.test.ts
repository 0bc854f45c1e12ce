import { stripVTControlCharacters } from 'node:util'
import fc from 'fast-check'
import stringWidth from 'string-width'
import { expect, test } from 'vitest'
import { type Shape, type Sheet, toned } from '../../../src/cli/output/sheet.ts'
import { formatTable } from '../../../src/cli/output/table.ts'
import { scriptedMachine } from '../machine.ts'

function draw(sheet: Sheet, columns: number, { isRedrawn = false, env = { NO_COLOR: '1' } } = {}) {
  const machine = scriptedMachine({ terminal: true, columns, env })
  return formatTable(sheet, machine, { isRedrawn }).split('\n').slice(0, -1)
}

const long = 'a-topic-with-a-name-of-forty-characters.'
const lags: Sheet = {
  head: ['TOPIC', 'LAG'],
  rows: [
    ['orders', '12000'],
    [long, '7'],
  ],
  shapes: ['left', 'count'],
  verdict: 'Two are behind.',
}

test.each<{ why: string; sheet: Sheet; width: number; lines: string[] }>([
  {
    why: 'fits exactly',
    sheet: lags,
    width: 48,
    lines: [
      `${'TOPIC'.padEnd(45)}LAG`,
      `${'orders'.padEnd(42)}12,000`,
      `${long}       7`,
      'Two are behind.',
    ],
  },
  {
    why: 'gives a long name a line of its own',
    sheet: lags,
    width: 47,
    lines: ['TOPIC      LAG', 'orders  12,000', long, '             7', 'Two are behind.'],
  },
  {
    why: 'puts a long name of a later column below its row',
    sheet: {
      head: ['ID', 'MEMBER'],
      rows: [
        ['1', long],
        ['2', 'me'],
      ],
      shapes: ['right', 'left'],
    },
    width: 42,
    lines: ['ID  MEMBER', ' 1', '  MEMBER', `  ${long}`, ' 2  me'],
  },
  {
    why: 'turns a repeated name into a heading',
    sheet: {
      head: ['TOPIC', 'P'],
      rows: [
        ['a', '0'],
        ['a', '1'],
        ['b', '0'],
        ['b', '1'],
      ],
      shapes: ['heading', 'right'],
    },
    width: 80,
    lines: ['a', 'P', '0', '1', 'b', '0', '1'],
  },
  {
    why: "keeps names that don't repeat in their column",
    sheet: {
      head: ['TOPIC', 'P'],
      rows: [
        ['a', '0'],
        ['b', '0'],
      ],
      shapes: ['heading', 'right'],
    },
    width: 80,
    lines: ['TOPIC  P', 'a      0', 'b      0'],
  },
  {
    why: 'wraps prose between words',
    sheet: {
      head: ['BEGINS AT', '', 'X'],
      rows: [['7', 'the offset is not within the range', 'no']],
      shapes: ['right', 'prose', 'left'],
    },
    width: 34,
    lines: [
      'BEGINS AT                       X',
      '        7  the offset is not    no',
      '           within the range',
    ],
  },
  {
    why: 'shortens secondary text',
    sheet: {
      head: ['G', 'TOPICS'],
      rows: [
        ['a', long],
        ['b', `orders, ${long}`],
      ],
      shapes: ['left', 'aside'],
    },
    width: 28,
    lines: ['G  TOPICS', 'a  a-topic-with…-characters.', 'b  orders, a-topic-with-a-n…'],
  },
  {
    why: 'leaves out the least important column first',
    sheet: {
      head: ['ID', 'PLACE', 'SIZE'],
      rows: [['1', '/some/path', '7 B']],
      shapes: ['right', 'left', 'right'],
      expendable: ['PLACE', 'SIZE'],
    },
    width: 12,
    lines: ['ID  SIZE', ' 1   7 B'],
  },
  {
    why: 'moves columns below their row if not even the titles fit',
    sheet: {
      head: ['TOPIC', 'PARTITION', 'CONSUMER', 'LAG'],
      rows: [
        ['orders', '0', '', '17'],
        ['payments', '1', 'c-1', '4'],
      ],
      shapes: ['left', 'right', 'left', 'right'],
    },
    width: 20,
    lines: [
      'TOPIC     PARTITION',
      'orders            0',
      '  LAG  17',
      'payments          1',
      '  CONSUMER  c-1',
      '  LAG  4',
    ],
  },
  {
    why: "puts a title's details below a long name",
    sheet: { title: { name: long, details: '3 partitions' }, head: [], rows: [], shapes: [] },
    width: 50,
    lines: [long, '  3 partitions'],
  },
])('at $width columns, a table $why', ({ sheet, width, lines }) => {
  expect(draw(sheet, width)).toEqual(lines)
})

test('a pipe gets every cell as it is, and no verdict', () => {
  const sheet: Sheet = { ...lags, shapes: ['heading', 'count'], expendable: ['LAG'] }
  expect(formatTable(sheet, scriptedMachine({ columns: 20 })).split('\n')).toEqual([
    `${'TOPIC'.padEnd(44)}LAG`,
    `${'orders'.padEnd(42)}12000`,
    `${long}      7`,
    '',
  ])
})

test('a table that is redrawn shortens names, so that each row is one line', () => {
  expect(draw(lags, 30, { isRedrawn: true }).slice(0, 3)).toEqual([
    'TOPIC                      LAG',
    'orders                  12,000',
    'a-topic-wit…haracters.       7',
  ])
})

test('a long table keeps its columns aligned', () => {
  const rows = Array.from({ length: 1000 }, (_, row) => [
    row === 654 ? '日本語の名前' : 'a',
    `${row}`,
  ])
  const lines = draw({ head: ['NAME', 'N'], rows, shapes: ['left', 'right'] }, 80)
  expect(lines).toHaveLength(1001)
  expect([lines[0], lines[1], lines[655], lines[1000]]).toEqual([
    'NAME            N',
    'a               0',
    '日本語の名前  654',
    'a             999',
  ])
})

test.each(['café', '注文 🎉', 'हिन्दी', 'ทำงาน', 'two\nlines'])(
  'a long table draws %j as a short one does',
  (name) => {
    const rows = [
      [toned(name, 'bad'), toned('≤12000', 'warning'), ''],
      ['the-longest-name', '', 'a note that is too long for a single line of its column'],
      ['', '7', 'last'],
    ]
    for (const terminal of [true, false]) {
      const machine = scriptedMachine({ terminal, columns: 50, env: { NO_COLOR: '' } })
      const sheet: Sheet = { head: ['', '', ''], rows, shapes: ['left', 'count', 'prose'] }
      const repeated = { ...sheet, rows: Array(100).fill(rows).flat() }
      expect(formatTable(repeated, machine)).toBe(formatTable(sheet, machine).repeat(100))
    }
  },
)

const controls = {
  '\x1b[2J': '\\u001b[2J',
  '\r': '\\r',
  '\n': '\\n',
  '\t': '\\t',
  '\x9b': '\\u009b',
  '\u202e': '\\u202e',
}
const pieces = [
  ...'abcxyz09.-_é注文履歴한🎉',
  'e\u0301',
  '👩‍💻',
  'checkout.',
  ...Object.keys(controls),
]
const toShown = (text: string) =>
  Object.entries(controls).reduce(
    (shown, [control, escaped]) => shown.replaceAll(control, escaped),
    text,
  )

const generateText = (maxLength: number) =>
  fc
    .array(fc.constantFrom(...pieces), { minLength: 1, maxLength, size: 'max' })
    .map((parts) => parts.join(''))
const words = fc
  .array(generateText(4), { minLength: 1, maxLength: 12 })
  .map((parts) => parts.join(' '))
const number = fc.bigInt({ min: 0n, max: 10n ** 12n }).map(String)
const name = fc.oneof(generateText(8), generateText(50))
const cells = {
  left: name,
  heading: name,
  right: number,
  count: number,
  prose: words,
  aside: words,
}

const sheets = fc
  .array(fc.constantFrom<Shape>('left', 'right', 'count', 'prose', 'aside'), { maxLength: 6 })
  .chain((rest) =>
    fc.constantFrom<Shape>('left', 'heading').map((first) => [first, ...rest, 'count' as const]),
  )
  .chain((shapes) =>
    fc
      .array(fc.tuple(...shapes.map((shape) => cells[shape])), { minLength: 1, maxLength: 6 })
      .map((rows) => ({ head: shapes.map((_, column) => `TITLE${column}`), rows, shapes })),
  )

test('at any width, no name or number is lost, and no text controls the terminal', () => {
  const property = fc.property(sheets, fc.integer({ min: 40, max: 200 }), (sheet, width) => {
    const tinted = {
      ...sheet,
      rows: sheet.rows.map((row) => row.map((text) => toned(text, 'warning'))),
    }
    const coloured = draw(tinted, width, { env: { NO_COLOR: '' } })
    expect(coloured.join('').replaceAll(/\x1b\[(1|2|22|33|39)m/g, '')).not.toMatch(
      /[\x00-\x1f\x7f-\x9f\u202e]/,
    )
    const lines = coloured.map(stripVTControlCharacters)
    expect(lines.map((line) => line.trimEnd())).toEqual(draw(sheet, width))
    const printed = new Set(lines.flatMap((line) => line.split(' ')))
    for (const row of sheet.rows) {
      for (const [column, text] of row.entries()) {
        const shape = sheet.shapes[column]
        const expected = shape === 'count' ? BigInt(text).toLocaleString('en') : toShown(text)
        if (shape !== 'aside')
          for (const word of expected.split(' ')) expect(printed).toContain(word)
      }
    }
    // Only a line with nothing but one name may be too wide.
    expect(lines.filter((line) => stringWidth(line) > width && line.trim().includes(' '))).toEqual(
      [],
    )
  })
  fc.assert(property, { seed: 111, numRuns: 300 })
})
