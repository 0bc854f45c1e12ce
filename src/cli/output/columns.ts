import { widthOf } from './characters.ts'

type Rows = readonly (readonly string[])[]

/** Whether every cell below the title is a number. */
const isNumeric = (rows: Rows, column: number): boolean =>
  rows.slice(1).every((row) => /^(\d+|-)$/.test(row[column]!))

/** Aligns rows into columns that are two spaces apart. By default, numbers are right-aligned. */
export function columns(
  rows: Rows,
  isRightAligned: (column: number) => boolean = (column) => isNumeric(rows, column),
): string {
  const widths = measureColumns(rows)
  const isRight = widths.map((_, i) => isRightAligned(i))
  const pad = (cell: string, i: number) => {
    const padding = ' '.repeat(widths[i]! - widthOf(cell))
    return isRight[i] ? padding + cell : cell + padding
  }
  return rows.map((row) => `${row.map(pad).join('  ').trimEnd()}\n`).join('')
}

/** The display width of each column's widest cell. */
export function measureColumns(rows: Rows): number[] {
  const widths: number[] = []
  for (const row of rows) {
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell))
  }
  return widths
}

/**
 * The same, without as many of the `expendable` columns as needed to fit the width. The first one
 * is dropped first.
 */
export function fittingColumns(
  rows: Rows,
  { width, expendable }: { width: number; expendable: readonly string[] },
): string {
  let kept = rows
  for (const name of expendable) {
    const text = columns(kept)
    if (text.split('\n').every((line) => widthOf(line) <= width)) return text
    const index = kept[0]!.indexOf(name)
    kept = kept.map((row) => row.filter((_, i) => i !== index))
  }
  return columns(kept)
}

/**
 * The table of Kafka's newer tools: each column is as wide as its longest value, and a tab follows
 * it.
 */
export function prettyTable(rows: Rows): string {
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)))
  return rows
    .map((row) => `${row.map((cell, i) => `${cell.padEnd(widths[i]!)}\t`).join('')}\n`)
    .join('')
}
