import { test } from 'vitest'

/** Rows of a table that need a program. Without it, one skipped test stands in for them. */
export function optionalRows<const Row>(program: string, isAvailable: boolean, rows: Row[]): Row[] {
  if (isAvailable) return rows
  test(`the cases that need ${program}`, ({ skip }) => skip(`${program} isn't available`))
  return []
}
