import type { Align, Sheet } from './table.ts'

type Column<T, Shape> = readonly [title: string, shape: Shape, cell: (item: T) => unknown]
/** False stands for a column that is left out. */
type Columns<T, Shape> = readonly (Column<T, Shape> | false)[]

/** A table for people. */
export function sheetOf<T>(items: readonly T[], declared: Columns<T, Align>): Sheet {
  const columns = declared.filter((each) => each !== false)
  return {
    head: columns.map(([title]) => title),
    rows: items.map((item) => columns.map(([, , cell]) => String(cell(item)))),
    aligns: columns.map(([, align]) => align),
  }
}

/**
 * The lines of a table of Kafka's tools, beginning with its titles. A column has a fixed width,
 * which long cells exceed, or it grows with them. Null becomes a dash. Java counts UTF-16 units, so
 * wide characters only line up with `measure`.
 */
export function plainLines<T>(
  items: readonly T[],
  declared: Columns<T, number | { readonly min: number }>,
  measure = (text: string): number => text.length,
): string[] {
  const columns = declared.filter((each) => each !== false)
  const texts = columns.map(([title, width, cell]) => {
    const cells = [title, ...items.map((item) => String(cell(item) ?? '-'))]
    const wanted =
      typeof width === 'number'
        ? width
        : cells.reduce((most, each) => Math.max(most, measure(each)), width.min)
    return cells.map((each) => each + ' '.repeat(Math.max(0, wanted - measure(each))))
  })
  return ['', ...items].map((_, row) => texts.map((cells) => cells[row]).join(' '))
}
