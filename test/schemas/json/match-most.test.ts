import { expect, test } from 'vitest'
import { matchMost } from '../../../src/schemas/json/compare/combined.ts'

/** Tries everything. */
function most(fits: boolean[][], taken: ReadonlySet<number> = new Set()): number {
  const [row, ...rest] = fits
  if (row === undefined) return 0
  const counts = row.map((isFitting, column) =>
    isFitting && !taken.has(column) ? 1 + most(rest, new Set([...taken, column])) : 0,
  )
  return Math.max(most(rest, taken), ...counts)
}

test('as many rows as possible get a column of their own', () => {
  for (let bits = 0; bits < 2 ** 12; bits++) {
    const fits = [0, 1, 2, 3].map((row) =>
      [0, 1, 2].map((at) => ((bits >> (row * 3 + at)) & 1) > 0),
    )
    const pairs = [...matchMost(fits)]
    expect(pairs).toHaveLength(most(fits))
    expect(pairs.every(([row, column]) => fits[row]![column])).toBe(true)
    expect(new Set(pairs.map(([, column]) => column)).size).toBe(pairs.length)
  }
})
