/**
 * Splits a table, so that its slow rows can have the tag `slow`. Let `isSlow` name those rows, and
 * not the others: a new row then runs in CI until its author decides otherwise.
 */
export function splitSlow<Row>(
  rows: readonly Row[],
  isSlow: (row: Row) => boolean,
): { rows: Row[]; tags: string[] }[] {
  return [
    { rows: rows.filter((row) => !isSlow(row)), tags: [] },
    { rows: rows.filter(isSlow), tags: ['slow'] },
  ]
}
