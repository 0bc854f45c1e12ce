/** Aligns the cells of a table, once the widths of its columns are known. */
import { stripVTControlCharacters } from 'node:util'
import Table from 'cli-table3'
import { widthOf } from './characters.ts'
import { gap } from './table-layout.ts'

interface GridColumn {
  readonly width: number
  readonly align: 'left' | 'right'
}

type Row = readonly string[]

/** cli-table3 is slow for each cell and quadratic in the rows, so longer tables do without it. */
const libraryRowsMax = 200

/** Returns one line for each row, and more if a cell has line breaks. They may end in spaces. */
export function alignCells(rows: readonly Row[], columns: readonly GridColumn[]): string[] {
  if (rows.length > libraryRowsMax) return rows.flatMap((row) => padRow(row, columns))
  const table = new Table({
    colAligns: columns.map(({ align }) => align),
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': gap },
    chars: frameless,
  })
  // An extra row sets the widths, because `colWidths` could truncate a cell.
  const ruler = columns.map(({ width }) => '-'.repeat(width))
  for (const row of [...rows, ruler]) table.push([...row])
  return table.toString().split('\n').slice(0, -1)
}

function padRow(row: Row, columns: readonly GridColumn[]): string[] {
  const cells = row.map((cell) => cell.split('\n'))
  const height = Math.max(...cells.map(({ length }) => length))
  return Array.from({ length: height }, (_, line) =>
    cells.map((cell, index) => padCell(cell[line] ?? '', columns[index]!)).join(' '.repeat(gap)),
  )
}

function padCell(text: string, { width, align }: GridColumn): string {
  const padding = ' '.repeat(Math.max(0, width - widthOf(stripVTControlCharacters(text))))
  return align === 'right' ? padding + text : text + padding
}

const frameless = {
  top: '',
  'top-mid': '',
  'top-left': '',
  'top-right': '',
  bottom: '',
  'bottom-mid': '',
  'bottom-left': '',
  'bottom-right': '',
  left: '',
  'left-mid': '',
  mid: '',
  'mid-mid': '',
  right: '',
  'right-mid': '',
  middle: '',
}
