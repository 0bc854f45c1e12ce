import { Chalk } from 'chalk'
import { expect, test } from 'vitest'
import { columns, fittingColumns } from '../../../src/cli/output/columns.ts'
import { cutLine, tableText } from '../../../src/cli/output/table.ts'

const colour = new Chalk({ level: 0 })
const head = ['TOPIC', 'LAG']
const name = 'a-topic-with-a-name-of-forty-characters.'

test.each([
  { width: 80, lines: [`TOPIC${' '.repeat(37)}LAG`, `${name}    7`], why: 'it fits' },
  { width: 45, lines: [`TOPIC${' '.repeat(37)}LAG`, `${name}    7`], why: 'it fits exactly' },
  {
    width: 30,
    lines: [`TOPIC${' '.repeat(22)}LAG`, `${name.slice(0, 25)}    7`, name.slice(25)],
    why: 'a long name continues on the next line',
  },
])('a table on $width columns: $why', ({ width, lines }) => {
  expect(written(width)).toEqual(lines)
})

test('a cell is wrapped between words, but a title is not', () => {
  const rows = [['7', 'the offset is not within the range', colour.red('no')]]
  const aligns = ['right', 'left', 'left'] as const
  expect(tableText(['BEGINS AT', '', 'X'], rows, { aligns, colour, width: 36 })).toBe(
    [
      'BEGINS AT                     X',
      '        7  the offset is not  no',
      '           within the range',
      '',
    ].join('\n'),
  )
})

test('each cell has its own line if the titles do not fit', () => {
  const rows = [
    ['orders', '0', '', '17'],
    ['payments', '1', 'c-1', '4'],
  ]
  const aligns = ['left', 'right', 'left', 'right'] as const
  const text = tableText(['TOPIC', 'PARTITION', 'CONSUMER', 'LAG'], rows, {
    ...{ aligns, colour },
    width: 30,
  })
  expect(text).toBe(
    [
      ...['TOPIC      orders', 'PARTITION  0', 'LAG        17', ''],
      ...['TOPIC      payments', 'PARTITION  1', 'CONSUMER   c-1', 'LAG        4', ''],
    ].join('\n'),
  )
})

test.each([
  { width: 80, lines: ['ID  PLACE       SIZE', ' 1  /some/path  7 B'], why: 'all fit' },
  { width: 12, lines: ['ID  SIZE', ' 1  7 B'], why: 'the most expendable column is left out' },
  { width: 3, lines: ['ID', ' 1'], why: 'both expendable columns are left out' },
])('a table on $width columns drops columns: $why', ({ width, lines }) => {
  const rows = [
    ['ID', 'PLACE', 'SIZE'],
    ['1', '/some/path', '7 B'],
  ]
  const text = fittingColumns(rows, { width, expendable: ['PLACE', 'SIZE'] })
  expect(text.trimEnd().split('\n')).toEqual(lines)
})

test.each([1, 5, 12])('a table on %i columns keeps all text', (width) => {
  const characters = (text: string) => [...text].filter((each) => /\S/.test(each)).sort()
  expect(characters(written(width).join(''))).toEqual(characters(`TOPICLAG${name}7`))
})

function written(width: number): string[] {
  const text = tableText(head, [[name, '7']], { aligns: ['left', 'right'], colour, width })
  return text.trimEnd().split('\n')
}

test.each([
  { line: 'short', width: 5, cut: 'short', why: 'it fits' },
  { line: 'longer', width: 5, cut: 'long…', why: 'it is too long' },
  {
    line: '\u001b[1mab\u001b[22mcdef',
    width: 4,
    cut: '\u001b[1mab\u001b[22mc…',
    why: 'colours take no width',
  },
  {
    line: 'abcd\u001b[1mef\u001b[22m',
    width: 4,
    cut: 'abc…\u001b[1m\u001b[22m',
    why: 'colours are reset after the cut',
  },
  {
    line: 'abc\u001b[1mdef\u001b[22m',
    width: 4,
    cut: 'abc\u001b[1m\u001b[22m',
    why: 'the cut is at a colour',
  },
])('a line is cut to $width: $why', ({ line, width, cut }) => {
  expect(cutLine(line, width)).toBe(cut)
})

test('a table that is drawn in several parts keeps its columns aligned', () => {
  const rows = Array.from({ length: 1000 }, (_, index) => [
    index === 654 ? '日本語の名前' : 'a',
    `${index}`,
  ])
  const options = { aligns: ['left', 'right'] as const, colour, width: 80 }
  const lines = tableText(['NAME', 'N'], rows, options).trimEnd().split('\n')
  expect(lines).toHaveLength(1001)
  expect([lines[0], lines[1], lines[655], lines[1000]]).toEqual([
    'NAME            N',
    'a               0',
    '日本語の名前  654',
    'a             999',
  ])
})

test('columns are aligned by display width', () => {
  const rows = [
    ['NAME', 'LAG'],
    ['注文履歴', '7'],
  ]
  expect(columns(rows)).toBe('NAME      LAG\n注文履歴    7\n')
})
