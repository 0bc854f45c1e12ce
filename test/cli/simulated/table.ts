/** Parses and plays the tables in this directory. README.md describes their format. */
import { compareOutput } from '../../support/compare-output.ts'
import { updateLines } from './update-lines.ts'

/** All text has one character for each byte. */
export interface Row {
  /** The line number in its file. */
  readonly line: number
  /** The lines before the output, as written. */
  readonly source: readonly string[]
  readonly expected: readonly string[]
}

export interface Session {
  readonly title: string
  readonly settings: string
  readonly rows: readonly Row[]
}

export interface BadRow {
  readonly row: Row
  readonly difference: string
  /** Null if the row didn't run to its end. */
  readonly output: readonly string[] | null
}

const decode = (bytes: string) => Buffer.from(bytes, 'latin1').toString()
const dropReason = (line: string) => line.split('  # ')[0]!
const continues = (line: string) => /(;| \|| \\)$/.test(dropReason(line))

export function parseTable(text: string, file = 'the table'): Session[] {
  const sessions: (Session & { rows: Row[] })[] = []
  const lines = text.split('\n')
  const isStart = (line: string) => /^(==|\$) /.test(line)
  for (let at = 0; at < lines.length; ) {
    const start = at++
    const first = lines[start]!
    if (first.startsWith('== ')) {
      const [title = '', settings = ''] = decode(first.slice(3)).trim().split(' | ')
      sessions.push({ title, settings, rows: [] })
    } else if (first.startsWith('$ ') && sessions.length > 0) {
      while (continues(lines[at - 1]!)) {
        if (!/^ +\S/.test(lines[at++] ?? ''))
          throw new Error(`${file}: line ${at} must be indented, because it continues a row`)
      }
      const source = lines.slice(start, at)
      const expected: string[] = []
      while (at < lines.length && !isStart(lines[at]!)) expected.push(lines[at++]!)
      while (expected.at(-1) === '') expected.pop()
      sessions.at(-1)!.rows.push({ line: start + 1, source, expected })
    } else if (first !== '' && (sessions.length > 0 || !first.startsWith('#'))) {
      throw new Error(`${file}: line ${at} must begin with "== " or "$ ": ${decode(first)}`)
    }
  }
  return sessions
}

/** An error ends the session, because the later rows rely on what its row should have done. */
export async function playRows(
  rows: readonly Row[],
  run: (command: string) => Promise<string[]>,
): Promise<BadRow[]> {
  const badRows: BadRow[] = []
  for (const row of rows) {
    const parts = row.source.map((line) => dropReason(line).replace(/ \\$/, '').trim())
    try {
      const output = await run(decode(parts.join(' ').slice(2)))
      const actual = output.map((line) => `${line}\n`).join('')
      const difference = compareOutput(row.expected, actual, new Map())
      if (difference !== null) badRows.push({ row, difference, output })
    } catch (error) {
      const difference = `${(error as Error).stack}\nThe later rows didn't run.`
      return [...badRows, { row, difference, output: null }]
    }
  }
  return badRows
}

export const describeBadRow = (file: string, { row, difference }: BadRow): string =>
  `${file}:${row.line}\n${decode(row.source.join('\n'))}\n${difference}\n`

/** The table with the actual output below each bad row. All of them must have run to their end. */
export function recordRows(text: string, badRows: readonly BadRow[]): string {
  const lines = text.split('\n')
  for (const { row, output } of badRows.toSorted((a, b) => b.row.line - a.row.line)) {
    const { line, source, expected } = row
    lines.splice(line - 1 + source.length, expected.length, ...updateLines(expected, output!))
  }
  return lines.join('\n')
}
