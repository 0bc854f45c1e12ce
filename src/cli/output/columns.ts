/** Aligns rows into columns that are two blanks apart. Numbers are right-aligned. */
export function columns(rows: readonly (readonly string[])[]): string {
  const widths: number[] = []
  for (const row of rows) {
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, cell.length)
  }
  const isNumeric = widths.map((_, i) => rows.slice(1).every((row) => /^(\d+|-)$/.test(row[i]!)))
  return rows
    .map(
      (row) =>
        `${row
          .map((cell, i) => (isNumeric[i] ? cell.padStart(widths[i]!) : cell.padEnd(widths[i]!)))
          .join('  ')
          .trimEnd()}\n`,
    )
    .join('')
}

/**
 * The same, without as many of the `expendable` columns as needed to fit the width. The first one
 * is dropped first.
 */
export function fittingColumns(
  rows: readonly (readonly string[])[],
  { width, expendable }: { width: number; expendable: readonly string[] },
): string {
  let kept = rows
  for (const name of expendable) {
    const text = columns(kept)
    if (text.split('\n').every((line) => line.length <= width)) return text
    const index = kept[0]!.indexOf(name)
    kept = kept.map((row) => row.filter((_, i) => i !== index))
  }
  return columns(kept)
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
