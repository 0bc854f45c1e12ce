/** Lays out help text for a terminal of 80 columns. */

const width = 80
/** A longer term gets a line of its own, and its description starts on the next one. */
const termWidthMax = 28

export type Row = readonly [term: string, description: string]

export const joinLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.trimEnd()}\n`).join('')

export function wrap(text: string, indent = 0): string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + 1 + word.length <= width)
      lines[lines.length - 1] += ` ${word}`
    else lines.push(' '.repeat(indent) + word)
  }
  return lines
}

export function formatRows(rows: readonly Row[], widthMax = termWidthMax): string[] {
  const widths = rows.map(([term]) => term.length).filter((length) => length <= widthMax)
  const indent = 2 + Math.max(10, ...widths) + 2
  return rows.flatMap(([term, description]) => {
    const [first = '', ...rest] = wrap(description, indent).map(outdentIfWide)
    if (term.length > widthMax) return [`  ${term}`, first, ...rest]
    return [`  ${term}`.padEnd(indent) + first.trimStart(), ...rest]
  })
}

/** A Java class name can be wider than the column of descriptions. */
const outdentIfWide = (line: string): string =>
  line.trimStart().padStart(Math.min(line.length, width))
