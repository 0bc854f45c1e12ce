/** Lays out help text. */

import type { Output } from '../../host/stdio.ts'
import { getWidth, wrapProse } from '../output/prose.ts'

/** For a pipe, and for text that must fit any terminal. */
export const standardWidth = 80
/** Longer lines are hard to read. */
const widthMax = 100
/** Leaves room for a description beside the longest term. */
const widthMin = 60
/** A longer term gets a line of its own, and its description starts on the next one. */
const termWidthMax = 28

export type Row = readonly [term: string, description: string]

export function findHelpWidth(output: Output): number {
  const columns = getWidth(output)
  return Number.isFinite(columns) ? Math.max(widthMin, Math.min(widthMax, columns)) : standardWidth
}

export const joinLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.trimEnd()}\n`).join('')

/** One-screen help keeps its layout on any terminal that has room for it. */
export const findBriefWidth = (output: Output): number =>
  Math.min(standardWidth, findHelpWidth(output))

/** The width of the column of terms. Rows that are formatted apart can share it. */
export const measureTerms = (rows: readonly Row[]): number =>
  Math.max(10, ...rows.map(([term]) => term.length).filter((length) => length <= termWidthMax))

export function formatRows(
  rows: readonly Row[],
  { width = standardWidth, termWidth = measureTerms(rows) } = {},
): string[] {
  const indent = 2 + termWidth + 2
  // A Java class name can be wider than the column of descriptions.
  const outdentIfWide = (line: string) => line.trimStart().padStart(Math.min(line.length, width))
  return rows.flatMap(([term, description]) => {
    const [first = '', ...rest] = wrapProse(' '.repeat(indent) + description, width).map(
      outdentIfWide,
    )
    if (term.length > termWidth) return [`  ${term}`, first, ...rest]
    return [`  ${term}`.padEnd(indent) + first.trimStart(), ...rest]
  })
}

/** One line for each row, however long. A term without a description doesn't widen the column. */
export function formatLines(rows: readonly Row[]): string[] {
  const termWidth = Math.max(...rows.map(([term, description]) => (description ? term.length : 0)))
  return rows.map(([term, description]) => `  ${term.padEnd(termWidth)}  ${description}`)
}
