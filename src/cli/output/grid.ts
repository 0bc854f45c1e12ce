/** Aligns the cells of a table, once the widths of its columns are known. */
import { stripVTControlCharacters } from 'node:util'
import Table from 'cli-table3'
import { isNarrow } from './characters.ts'
import { gap } from './table-layout.ts'

interface GridColumn {
  readonly width: number
  readonly align: 'left' | 'right'
}

type Row = readonly string[]

/** cli-table3 takes quadratic time, and overflows the stack at about 100,000 rows. */
const partRowsMax = 200

/** Returns one line for each row, and more if a cell has line breaks. They may end in spaces. */
export function alignCells(rows: readonly Row[], columns: readonly GridColumn[]): string[] {
  if (rows.length <= partRowsMax) return drawPart(rows, columns)
  const parts: string[][] = []
  for (let start = 0; start < rows.length; start += partRowsMax) {
    const part = rows.slice(start, start + partRowsMax)
    // cli-table3 is also slow for each cell, so rows of single-width characters bypass it.
    const isPlain = part.every((row) => isNarrow(stripVTControlCharacters(row.join(' '))))
    parts.push(isPlain ? part.map((row) => padRow(row, columns)) : drawPart(part, columns))
  }
  return parts.flat()
}

function drawPart(rows: readonly Row[], columns: readonly GridColumn[]): string[] {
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

function padRow(row: Row, columns: readonly GridColumn[]): string {
  const cells = columns.map(({ width, align }, index) => {
    const text = row[index]!
    const padding = ' '.repeat(Math.max(0, width - stripVTControlCharacters(text).length))
    return align === 'right' ? padding + text : text + padding
  })
  return cells.join(' '.repeat(gap))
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
