/** Finds the delimiter and the header of CSV or TSV in its first rows. */

export interface Table {
  readonly delimiter: string
  /** `\n` also covers CRLF. */
  readonly newline: '\n' | '\r'
  readonly headerLine: number
  /** The lines above the header that aren't blank, apart from Excel's `sep=`. */
  readonly titleCount: number
  /** The cells of the header, and of the rows in the sample that aren't blank. */
  readonly header: readonly string[]
  readonly rows: readonly (readonly string[])[]
  /** Whether the first cell of some row is quoted. */
  readonly hasQuotedStart: boolean
}

/** A comma is the most likely to be text, so it loses a tie. */
export const delimiters = ['\t', ';', '|', ','] as const

interface Row {
  readonly line: number
  readonly cells: readonly string[]
  /** The number of cells, without the empty ones at the end. */
  readonly width: number
  readonly isQuoted: boolean
}

/** `text` must not end within a line. Null if it has no row. */
export function findTable(
  text: string,
  { delimiter, rowsMax = 100 }: { delimiter?: string; rowsMax?: number } = {},
): Table | null {
  const declared = /^"?sep=(.)"?(?=[\r\n])/.exec(text)
  const candidates = delimiter === undefined ? (declared?.slice(1) ?? delimiters) : [delimiter]
  const newline = !text.includes('\n') && text.includes('\r') ? '\r' : '\n'
  let best: { table: Table; score: number } | null = null
  for (const candidate of candidates) {
    if (candidate !== ',' && candidates.length > 1 && !text.includes(candidate)) continue
    const rows = splitRows(text, candidate, newline, rowsMax).slice(declared === null ? 0 : 1)
    const filled = rows.filter(({ width }) => width > 0)
    if (filled.length === 0) return null
    const header = findHeader(rows, filled)
    const titleCount = filled.indexOf(header)
    const body = filled.slice(titleCount + 1)
    const { length } = header.cells
    const fitting = body.filter(({ cells, width }) => cells.length >= length && width <= length)
    const score = length < 2 ? 0 : 1 + (1 + fitting.length) / (1 + titleCount / 8)
    // Without any delimiter, the one column follows the rules of CSV.
    if (best !== null && score <= best.score && (best.score > 0 || candidate !== ',')) continue
    const table: Table = {
      delimiter: candidate,
      newline,
      headerLine: header.line,
      titleCount,
      header: header.cells,
      rows: body.map(({ cells }) => cells),
      hasQuotedStart: body.some(({ isQuoted }) => isQuoted),
    }
    best = { table, score }
  }
  return best!.table
}

/** Only serves to find the layout. The parser reports what is wrong with a row. */
function splitRows(text: string, delimiter: string, newline: string, rowsMax: number): Row[] {
  const rows: Row[] = []
  const other = `\\u{${delimiter.codePointAt(0)!.toString(16)}}`
  const end = newline === '\n' ? '\\r*\\n' : '\\r'
  const cell = new RegExp(
    `(?:"([^"]*(?:""[^"]*)*)"|([^${other}${newline}]*))(${other}|${end}|$)`,
    'uy',
  )
  for (let line = 1; cell.lastIndex < text.length && rows.length < rowsMax; ) {
    const start = cell.lastIndex
    const cells: string[] = []
    for (let after = delimiter; after === delimiter; ) {
      const [, quoted, bare, next] = cell.exec(text)!
      cells.push(quoted?.replaceAll('""', '"') ?? bare!.replace(/\r$/, ''))
      after = next!
    }
    const width = cells.findLastIndex((text) => text.trim() !== '') + 1
    rows.push({ line, cells, width, isQuoted: text[start] === '"' })
    line += text.slice(start, cell.lastIndex).split(newline).length - 1
  }
  return rows
}

/** The first row that isn't a title. If that row looks like data, nothing was a title. */
function findHeader(rows: readonly Row[], filled: readonly Row[]): Row {
  const usualWidth = findCommonest(filled.map(({ width }) => width))
  const firstWide = rows.findIndex(({ width }) => width >= usualWidth)
  const preambleEnd = rows.slice(0, firstWide).findLast(({ width }) => width === 0)?.line ?? 0
  const isTitle = (row: Row, index: number) => {
    if (row.width >= usualWidth) return isProse(row) && !filled.slice(index + 1).some(isProse)
    return row.width === 1 || row.line < preambleEnd || isProse(row) || row.cells[0]![0] === '#'
  }
  const header = filled.find((row, index) => !isTitle(row, index))
  return header === undefined || isNumber(header.cells[0]!) ? filled[0]! : header
}

/** In a sentence, a space follows each comma. */
const isProse = ({ cells, width }: Row): boolean =>
  width > 1 && cells.slice(1, width).every((text) => text[0] === ' ')

/** The larger number wins a tie. */
function findCommonest(numbers: readonly number[]): number {
  const count = (wanted: number) => numbers.filter((number) => number === wanted).length
  return [...new Set(numbers)].sort((a, b) => count(b) - count(a) || b - a)[0]!
}

const isNumber = (text: string): boolean => /^[-+]?\d[\d.,]*$/.test(text.trim())

/** Whether a space follows each delimiter, as in a table that was typed by hand. */
export const isSpaced = ({ header }: Table): boolean =>
  header.length > 1 && header.slice(1).every((name) => name.startsWith(' '))

/** Whether the first row has text, but no number, above columns of numbers. */
export function hasSecondHeader({ rows: [first = [], ...others] }: Table): boolean {
  const isAboveNumbers = (text: string, column: number) =>
    text !== '' && others.every((cells) => isNumber(cells[column] ?? ''))
  return others.length > 1 && !first.some(isNumber) && first.some(isAboveNumbers)
}

/** Whether the header looks like a row of data. Years are common names for columns. */
export function lacksHeader({ header, rows: [first = header] }: Table): boolean {
  const isData = (text: string, column: number) =>
    (isNumber(text) && !/^(19|20)\d\d$/.test(text) && isNumber(first[column] ?? '')) ||
    /^[^@\s]+@[^@\s]+\.\w+$/.test(text)
  return header.some(isData)
}

/** Whether text that nobody has called CSV is clearly a table with a header. */
export function isClearTable({ header, rows, titleCount }: Table): boolean {
  const isName = (text: string) => /^([\p{L}_#][\p{L}\p{N}_ .()/%#-]{0,63})?$/u.test(text)
  const fitting = rows.filter(({ length }) => length === header.length)
  return (
    header.length > 1 &&
    titleCount < 3 &&
    header.every(isName) &&
    fitting.length > rows.length * 0.8 &&
    !fitting.some((cells) => cells[0] === header[0])
  )
}
