/** Splits whole lines of CSV into the cells of one row at a time. */
import Papa from 'papaparse'
import type { Table } from './table.ts'

type Dialect = Pick<Table, 'delimiter' | 'newline'>

/** `end` is the position after the row. A row that is `open` may end in later input. */
export type Split =
  | { readonly kind: 'row'; readonly cells: string[]; readonly text: string; readonly end: number }
  | { readonly kind: 'open' | 'stray quote'; readonly openUpTo: number }

/**
 * Parses the row at `start`, up to `limit` at most. It tries one line first and then twice as much
 * each time, because Papa Parse searches to the end of its text after a stray quote. `openUpTo` is
 * the end of the last line that is known to end inside quotes.
 */
export function splitRow(bytes: Buffer, start: number, limit: number, dialect: Dialect): Split {
  const newline = dialect.newline.charCodeAt(0)
  for (let openUpTo = start; openUpTo < limit; ) {
    const end = bytes.indexOf(newline, Math.min(2 * openUpTo - start, limit - 1)) + 1
    const text = bytes.toString('utf8', start, end)
    if (!text.includes('"')) return { kind: 'row', cells: splitLine(text, dialect), text, end }
    const { cells, length, error } = parseFirstRow(text, dialect)
    if (error === undefined) {
      const row = text.slice(0, length)
      return { kind: 'row', cells, text: row, end: start + Buffer.byteLength(row) }
    }
    if (error.code !== 'MissingQuotes') return { kind: 'stray quote', openUpTo }
    openUpTo = end
  }
  return { kind: 'open', openUpTo: limit }
}

/** Splits a line with its line end, in which quotes are text. */
export const splitLine = (line: string, { delimiter }: Dialect): string[] =>
  line.replace(/\r{0,2}\n$|\r$/, '').split(delimiter)

/** Whether each cell is written without quotes in `text`, its row. The parser doesn't tell. */
export function listUnquoted(
  cells: readonly string[],
  text: string,
  { delimiter }: Dialect,
): boolean[] {
  let at = 0
  return cells.map((cell) => {
    const quoted = text[at] === '"' ? `"${cell.replaceAll('"', '""')}"` : null
    const isQuoted = quoted !== null && text.startsWith(quoted, at)
    at = text.indexOf(delimiter, at + (isQuoted ? quoted : cell).length) + delimiter.length
    return !isQuoted
  })
}

function parseFirstRow(text: string, { delimiter, newline }: Dialect) {
  let row = { cells: [] as string[], length: 0, error: undefined as Papa.ParseError | undefined }
  // Without an empty first row, the parser would drop a byte-order mark and shift its cursor.
  Papa.parse<string[]>(newline + text, {
    delimiter,
    newline,
    step({ data, errors, meta: { cursor } }, parser) {
      if (cursor <= 1 && errors.length === 0) return
      row = { cells: data, length: cursor - 1, error: errors[0] }
      parser.abort()
    },
  })
  // The parser leaves the first half of a CRLF in a last cell that isn't quoted.
  const { cells, length } = row
  const last = cells.at(-1)!
  const raw = delimiter + text.slice(0, length)
  if (last.endsWith('\r') && raw.endsWith(`${delimiter}${last}\n`))
    cells[cells.length - 1] = last.replace(/\r{1,2}$/, '')
  return row
}
