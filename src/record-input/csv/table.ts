/** Finds the delimiter and the header of CSV or TSV in its first rows. */
import { rejectWithAdvice } from '../input-error.ts'
import type { InputOptions, Sample, TableOptions } from '../options.ts'
import { countLines } from './skip-lines.ts'

export interface Table {
  readonly delimiter: string
  /** `\n` also covers CRLF. */
  readonly newline: '\n' | '\r'
  /** The line of the header, or of the first row if `--columns` replaces it. */
  readonly firstLine: number
  /** The lines above the header that aren't blank, apart from Excel's `sep=`. */
  readonly titleCount: number
  /** Where the rows start that have as many cells as the header and lead up to it. */
  readonly firstFullLine: number
  /** With `--columns`, another delimiter that fits the rows equally well. */
  readonly otherDelimiter?: string
  /** The cells of the header, and of the rows in the sample that aren't blank. */
  readonly header: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** Whether the first cell of some row is quoted. */
  readonly hasQuotedStart: boolean
}

/** A comma is the most likely to be text, so it loses a tie if the header has both. */
export const delimiters = ['\t', ';', '|', ','] as const

const tableBytesMax = 1024 * 1024
/** With this many lines, input without a delimiter is taken for a single column. */
const singleColumnLinesMin = 20
const sampleRows = 100
/** How far the table is looked for below a long title. */
const titleRowsMax = 1000

/** The table of `--input csv` or `tsv`. Null if it has no row. Undefined without more input. */
export function sampleTable(sample: Sample, options: InputOptions): Table | null | undefined {
  const { format, columns, skipLines } = options
  if (
    skipLines === undefined &&
    /^\s*(\[\s*)?\{\s*"/.test(sample.bytes.toString('latin1', 0, 1024))
  )
    throw rejectWithAdvice(`The input is JSON, not ${format.toUpperCase()}`, 'Use --input values.')
  const text = readLines(sample)
  const delimiter = options.delimiter ?? (format === 'tsv' ? '\t' : undefined)
  let table = findTable(text, { ...options, delimiter })
  if (table === null) return sample.isComplete ? null : undefined
  if (table.header.length < 2 || !isRegular(table)) {
    const below = findTable(text, { ...options, delimiter }, titleRowsMax)!
    if (below.titleCount >= sampleRows - 2 && isRegular(below)) table = below
  }
  const needsOneRow = table.header.length > 1 || columns !== undefined || sample.isTyped
  const rowsMin = needsOneRow ? 1 : singleColumnLinesMin
  const isCertain = sample.isComplete || sample.bytes.length >= tableBytesMax
  return isCertain || table.rows.length >= rowsMin ? table : undefined
}

/** Most text is no table, so less of it is examined. */
const guessBytesMax = 16 * 1024
const guessRowsMax = 20

/** The table that text clearly is, although nobody has called it CSV. */
export function findClearTable(sample: Omit<Sample, 'isFile'>): Table | null {
  const table = findTable(readLines(sample, guessBytesMax), {}, guessRowsMax)
  if (table === null) return null
  const { header, rows, titleCount } = table
  const isName = (text: string) => /^([\p{L}_#][\p{L}\p{N}_ .()/%#-]{0,63})?$/u.test(text)
  const fitting = rows.filter(({ length }) => length === header.length)
  const isClear =
    header.length > 1 &&
    titleCount < 3 &&
    header.every(isName) &&
    fitting.length > rows.length * 0.8 &&
    !fitting.some((cells) => cells[0] === header[0])
  return isClear ? table : null
}

/** The whole lines at the beginning of the sample. */
function readLines({ bytes, isComplete }: Omit<Sample, 'isFile'>, bytesMax = bytes.length): string {
  if (isComplete && bytes.length <= bytesMax) return bytes.toString()
  const front = bytes.subarray(0, bytesMax)
  return front.toString('utf8', 0, Math.max(front.lastIndexOf(10), front.lastIndexOf(13)) + 1)
}

interface Row {
  readonly line: number
  readonly cells: readonly string[]
  /** The number of cells, without the empty ones at the end. */
  readonly width: number
  readonly isQuoted: boolean
}

/** `text` must not end within a line. Null if it has no row. */
function findTable(
  text: string,
  options: TableOptions & Pick<InputOptions, 'hasSchema'>,
  rowsMax = sampleRows,
): Table | null {
  const { delimiter, columns, skipLines, hasSchema } = options
  // In a table of one column, an empty line may be a row.
  const mayStartWithNull = hasSchema && columns?.length === 1 && /^\r*[\r\n]/.test(text)
  const declared = skipLines === undefined ? /^"?sep=(.)"?(?=[\r\n])/.exec(text) : null
  const candidates = delimiter === undefined ? (declared?.slice(1) ?? delimiters) : [delimiter]
  const newline = findNewline(text)
  let best: { table: Table; score: number } | null = null
  for (const candidate of candidates) {
    if (candidate !== ',' && candidates.length > 1 && !text.includes(candidate)) continue
    const rows = splitRows(text, candidate, newline, rowsMax).slice(declared === null ? 0 : 1)
    const filled = rows.filter(({ width }) => width > 0)
    const isStated = (columns ?? skipLines) !== undefined
    if (mayStartWithNull) rows.unshift({ line: 1, cells: [''], width: 0, isQuoted: false })
    const first = isExact(options) ? rows[0] : isStated ? filled[0] : findHeader(rows, filled)
    if (first === undefined) return null
    const titleCount = Math.max(filled.indexOf(first), 0)
    const body = filled.slice(columns === undefined ? titleCount + 1 : 0)
    const lastOdd = filled
      .slice(0, titleCount)
      .findLastIndex(({ cells }) => cells.length !== first.cells.length)
    const table: Table = {
      delimiter: candidate,
      newline,
      firstLine: (skipLines ?? 0) + first.line,
      titleCount,
      firstFullLine: (skipLines ?? 0) + (titleCount > 0 ? filled[lastOdd + 1]! : first).line,
      header: columns ?? first.cells,
      rows: body.map(({ cells }) => cells),
      hasQuotedStart: body.some(({ isQuoted }) => isQuoted),
    }
    const score = scoreTable(table)
    // Without any delimiter, the one column follows the rules of CSV.
    if (best === null || score > best.score || (best.score === 0 && candidate === ','))
      best = { table, score }
    else if (score === best.score && columns && table.rows.some((cells) => fits(cells, columns))) {
      // The names in `--columns` are like a header with commas.
      const pair: Table[] = candidate === ',' ? [table, best.table] : [best.table, table]
      if (score > 0) best = { table: { ...pair[0]!, otherDelimiter: pair[1]!.delimiter }, score }
    }
  }
  return best!.table
}

/** With these options, every row is data as it stands, even if it's blank or equals the header. */
export const isExact = ({ delimiter, columns, skipLines }: TableOptions): boolean =>
  columns !== undefined || (delimiter !== undefined && skipLines !== undefined)

/** Lines end with CR if no LF separates two of them. An editor may have added one at the end. */
function findNewline(text: string): Table['newline'] {
  if (!text.includes('\r')) return '\n'
  const unquoted = text.replace(/"[^"]*("|$)/g, '""').trimEnd()
  const isInner = unquoted.includes('\r') || /"\r$|[^\r\n]\r$/.test(text.slice(-2))
  return !text.includes('\n') || (isInner && !unquoted.includes('\n')) ? '\r' : '\n'
}

/** The reading in which the first line names every column of every row beats all others. */
function scoreTable(table: Table): number {
  const { header, rows, titleCount } = table
  if (header.length < 2) return 0
  const fitting = rows.filter((cells) => fits(cells, header)).length
  const isComplete = titleCount === 0 && fitting > 0 && fitting === rows.length
  return 1 + (1 + fitting) / (1 + titleCount / 8) + (isComplete ? titleRowsMax : 0)
}

const fits = (cells: readonly string[], { length }: readonly string[]): boolean =>
  cells.length >= length && measureWidth(cells) <= length

const isRegular = ({ header, rows }: Table): boolean => rows.every((cells) => fits(cells, header))

export const measureWidth = (cells: readonly string[]): number =>
  cells.findLastIndex((text) => text.trim() !== '') + 1

/**
 * Only serves to find the layout, and leaves out empty lines at the top. The parser reports what is
 * wrong with a row. Like the parser, it allows blanks after a closing quote.
 */
function splitRows(text: string, delimiter: string, newline: string, rowsMax: number): Row[] {
  const rows: Row[] = []
  const other = Array.from(delimiter, (sign) => `\\u{${sign.codePointAt(0)!.toString(16)}}`).join(
    '',
  )
  const end = `${other}|${newline}|$`
  const cell = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"\\s*?|([^]*?))(${end})`, 'uy')
  for (let line = 1; cell.lastIndex < text.length && rows.length < rowsMax; ) {
    const start = cell.lastIndex
    const cells: string[] = []
    for (let after = delimiter; after === delimiter; ) {
      const [, quoted, bare, next] = cell.exec(text)!
      cells.push(quoted?.replaceAll('""', '"') ?? bare!.replace(/\r{1,2}$/, ''))
      after = next!
    }
    const isQuoted = text[start] === '"'
    if (rows.length > 0 || isQuoted || cells.length > 1 || cells[0] !== '')
      rows.push({ line, cells, width: measureWidth(cells), isQuoted })
    line += countLines(text.slice(start, cell.lastIndex), newline)
  }
  return rows
}

/** The first row that isn't a title. If that row looks like data, nothing was a title. */
function findHeader(rows: readonly Row[], filled: readonly Row[]): Row | undefined {
  if (filled.length === 0) return undefined
  // A title may be longer than its table, which is then the run of equal rows at the end.
  const { length } = filled.at(-1)!.cells
  const run = filled.slice(filled.findLastIndex(({ cells }) => cells.length !== length) + 1)
  const hasRun = run.length > 1 && !run.every(isProse)
  const usualWidth = Math.max(findUsualWidth(filled), hasRun ? findUsualWidth(run) : 0)
  const firstWide = rows.findIndex(({ width }) => width >= usualWidth)
  const preambleEnd = rows.slice(0, firstWide).findLast(({ width }) => width === 0)?.line ?? 0
  const isTitle = (row: Row, index: number) => {
    if (row.width < usualWidth)
      return row.width === 1 || row.line < preambleEnd || isProse(row) || row.cells[0]![0] === '#'
    const [next, ...others] = filled.slice(index + 1)
    if (!isProse(row) || next === undefined || [next, ...others].some(isProse)) return false
    // A sentence that could name every column is only a title if something sets it apart.
    const isApart = next.line > row.line + 1 || next.width < row.width
    return (
      isApart ||
      isAboveNumbers(
        next.cells,
        others.map(({ cells }) => cells),
      )
    )
  }
  const header = filled.find((row, index) => !isTitle(row, index))
  return header === undefined || isNumber(header.cells[0]!) ? filled[0]! : header
}

/** In a sentence, a space follows each comma. */
const isProse = ({ cells, width }: Row): boolean =>
  width > 1 && cells.slice(1, width).every((text) => text[0] === ' ')

/** The most common width. The larger one wins a tie. */
function findUsualWidth(rows: readonly Row[]): number {
  const counts = new Map<number, number>()
  for (const { width } of rows) counts.set(width, (counts.get(width) ?? 0) + 1)
  return [...counts].sort((a, b) => b[1] - a[1] || b[0] - a[0])[0]![0]
}

export const isNumber = (text: string): boolean => /^[-+]?\d[\d.,]*$/.test(text.trim())

/** Whether the row has text, but no number, above a column of numbers. */
export function isAboveNumbers(row: readonly string[], below: Table['rows']): boolean {
  const namesNumbers = (text: string, column: number) =>
    text !== '' && below.every((cells) => isNumber(cells[column] ?? ''))
  return below.length > 0 && !row.some(isNumber) && row.some(namesNumbers)
}

/** Whether a space follows each delimiter, as in a table that was typed by hand. */
export const isSpaced = (cells: readonly string[]): boolean =>
  cells.length > 1 && cells.slice(1).every((text) => text.startsWith(' '))
