/** The layouts of Kafka's tables, which scripts get to the byte. */

type Column<T> = readonly [
  title: string,
  width: number | { readonly min: number },
  cell: (item: T) => unknown,
]

/**
 * The lines of a table of Kafka's tools, beginning with its titles. A column has a fixed width,
 * which long cells exceed, or it grows with them. Null becomes a dash. Java counts UTF-16 units.
 */
export function plainLines<T>(
  items: readonly T[],
  declared: readonly (Column<T> | false)[],
): string[] {
  const columns = declared.filter((each) => each !== false)
  const texts = columns.map(([title, width, cell]) => {
    const cells = [title, ...items.map((item) => String(cell(item) ?? '-'))]
    const wanted =
      typeof width === 'number'
        ? width
        : cells.reduce((most, each) => Math.max(most, each.length), width.min)
    return cells.map((each) => each + ' '.repeat(Math.max(0, wanted - each.length)))
  })
  return ['', ...items].map((_, row) => texts.map((cells) => cells[row]).join(' '))
}

/**
 * The table of Kafka's newer tools: each column is as wide as its longest value, and a tab follows
 * it.
 */
export function prettyTable(rows: readonly (readonly string[])[]): string {
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)))
  return rows
    .map((row) => `${row.map((cell, i) => `${cell.padEnd(widths[i]!)}\t`).join('')}\n`)
    .join('')
}
