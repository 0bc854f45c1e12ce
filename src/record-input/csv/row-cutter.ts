/**
 * Packs each row of CSV or TSV as a record whose value is a JSON object. The engine takes the
 * well-formed rows, and stops at any row that needs a decision or a message.
 */
import { isUtf8 } from 'node:buffer'
import { plural } from '../../base/format.ts'
import { loadRows, packRows, type RowLayout } from '../../protocol/batch/engine/engine.ts'
import type { CellDoubt, OnDoubt } from '../doubt.ts'
import { type EncodingAdvice, findInvalidLine } from '../encodings.ts'
import { rejectWithAdvice } from '../input-error.ts'
import { listFieldPaths, suggestField } from '../key-field.ts'
import { limitJsonBytes, rejectLongInput } from '../limits.ts'
import type { InputOptions } from '../options.ts'
import { RecordPacker } from '../packed-records.ts'
import type { CutLines, Cutter } from '../parts.ts'
import { describeColumns, describeDelimiter, findSeparator } from './guesses.ts'
import { listUnquoted, splitLine, splitRow } from './row-splitter.ts'
import { countLines } from './skip-lines.ts'
import { isExact, isSpaced, measureWidth, type Table } from './table.ts'

/** Turns a row into JSON. `nulls` marks the cells that are CSV's notation for NULL. */
export type Formatter = (cells: readonly string[], nulls?: readonly boolean[]) => string
export type CreateFormatter = (names: readonly string[]) => Formatter

/** What a schema knows about a row. The lists of booleans mark some of its cells. */
export interface CellChecks {
  /** Whether the row fits with null in each of these cells. */
  fitsNulls(cells: readonly string[], nulls: readonly boolean[]): boolean
  /** Whether one of the marked cells would become null if it were NULL too. */
  allowsNull(cells: readonly string[], marked: readonly boolean[], nulls?: boolean[]): boolean
  doubtCells(cells: readonly string[], onDoubt: (doubt: CellDoubt) => void): void
}
export type CreateChecks = (names: readonly string[], format: Formatter) => CellChecks
/** Turns the cell of the key's column into the text that the key's schema encodes. */
export type ReadKey = (cell: string, name: string, onDoubt: (doubt: CellDoubt) => void) => string

export interface RowOptions {
  readonly table: Table
  readonly options: InputOptions
  /** The default makes a string of every cell. */
  readonly createFormatter?: CreateFormatter | undefined
  readonly createChecks?: CreateChecks | undefined
  readonly readKey?: ReadKey | undefined
  readonly onDoubt: OnDoubt
  readonly advice: EncodingAdvice
}

export const formatStrings: CreateFormatter = (names) => {
  const prefixes = names.map((name, i) => `${i === 0 ? '{' : ','}${JSON.stringify(name)}:`)
  return (cells) => {
    let json = ''
    for (let i = 0; i < prefixes.length; i++) json += prefixes[i]! + JSON.stringify(cells[i])
    return `${json}}`
  }
}

/** How much is parsed at once. Its records then fill about one of the engine's windows. */
const pieceBytes = 64 * 1024
/** An open row is parsed again when more arrives, but in total only this many times its size. */
const reparsesMax = 32
const quote = 0x22
/** NULL in the exports of MariaDB and ClickHouse, and in Postgres's text format. */
const nullMarker = '\\N'
/** NULL in the output of `duckdb -csv` and `mariadb -B`. */
const nullWord = 'NULL'
const quotingAdvice = 'Enclose the whole field in quotes, and write each quote inside it as "".'

interface Columns {
  readonly names: readonly string[]
  readonly keyColumn: number
  readonly format: Formatter
  /** Undefined without a schema. */
  readonly checks: CellChecks | undefined
  /** Null if the engine can't take any row. */
  readonly layout: RowLayout | null
}

export class RowCutter implements Cutter {
  readonly #given: RowOptions
  readonly #table: Table
  readonly #isExact: boolean
  readonly #skipsSpaces: boolean
  readonly #packer = new RecordPacker()
  /** The input from the start of the next row. `reparsedBytes` is the work spent on an open row. */
  #rest = { parts: [] as Uint8Array[], size: 0, isOpen: false, hasQuote: false, reparsedBytes: 0 }
  /** The line on which the next row starts. */
  #line: number
  #columns: Columns | null = null
  #lastRow = { line: 0, firstCell: '' }
  #hasDoubtedMarker = false
  /** A spreadsheet may end with a million rows of the same filler. */
  #lastBlank = { text: '', mayBeData: false }

  constructor(given: RowOptions) {
    const { table, options } = given
    const first = options.columns === undefined ? table.header : (table.rows[0] ?? [])
    const hasSpaces = options.delimiter === undefined && isSpaced(first)
    // The parser only recognizes a quote at the very start of a field.
    const isQuoted =
      hasSpaces && table.rows.some((cells) => cells.some((text) => text.startsWith(' "')))
    this.#given = given
    this.#table = isQuoted ? { ...table, delimiter: `${table.delimiter} ` } : table
    this.#isExact = isExact(options)
    this.#skipsSpaces = hasSpaces && !isQuoted
    this.#line = (options.skipLines ?? 0) + 1
  }

  clone(): RowCutter {
    const copy = new RowCutter(this.#given)
    copy.#rest = { ...this.#rest, parts: [...this.#rest.parts] }
    copy.#line = this.#line
    copy.#columns = this.#columns
    copy.#lastRow = this.#lastRow
    return copy
  }

  countOpenLines(): number {
    return countLines(Buffer.concat(this.#rest.parts).toString('latin1'), this.#table.newline)
  }

  ensureFits(recordBytesMax: number): void {
    if (this.#rest.size <= limitJsonBytes(recordBytesMax)) return
    throw this.#rest.isOpen
      ? rejectWithAdvice(`Line ${this.#line} opens a quote that is never closed`)
      : rejectLongInput(`Line ${this.#line}`)
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    const newline = this.#table.newline.charCodeAt(0)
    try {
      for (let from = 0; from < chunk.length; from += pieceBytes) {
        const piece = chunk.subarray(from, from + pieceBytes)
        const rest = this.#rest
        rest.hasQuote ||= rest.isOpen && piece.includes(quote)
        const mayEnd = rest.hasQuote && rest.reparsedBytes <= reparsesMax * rest.size
        const end = rest.isOpen && !mayEnd ? 0 : piece.lastIndexOf(newline) + 1
        if (end > 0) this.#parse(Buffer.concat([...rest.parts, piece.subarray(0, end)]), false)
        this.#keep(piece.subarray(end))
        if (this.#packer.count > 0) yield this.#packer.take()
      }
    } finally {
      // The rows before a fault are valid.
      if (this.#packer.count > 0) yield this.#packer.take()
    }
  }

  finish(): CutLines | null {
    const { parts, size } = this.#rest
    if (size > 0) this.#parse(Buffer.concat([...parts, Buffer.from(this.#table.newline)]), true)
    if (/^(grand )?totals?:?$|^sum$/i.test(this.#lastRow.firstCell.trim())) {
      const problem = `line ${this.#lastRow.line} becomes a record, but looks like a row of totals`
      this.#given.onDoubt({ kind: 'total', problem, advice: 'If it is not data, remove it.' })
    }
    return this.#packer.count > 0 ? this.#packer.take() : null
  }

  #keep(part: Uint8Array): void {
    if (part.length === 0) return
    this.#rest.parts.push(new Uint8Array(part))
    this.#rest.size += part.length
    this.#rest.hasQuote ||= part.includes(quote)
  }

  /** `bytes` are whole lines. Keeps a last row that ends inside quotes, unless the input ends. */
  #parse(bytes: Buffer, isLast: boolean): void {
    if (!isUtf8(bytes)) throw this.#given.advice.reject(this.#line + findInvalidLine(bytes).index)
    const table = this.#table
    const spentBytes = this.#rest.reparsedBytes
    this.#rest = { parts: [], size: 0, isOpen: false, hasQuote: false, reparsedBytes: 0 }
    const findLineEnd = (from: number) => bytes.indexOf(table.newline, from) + 1
    let at = 0
    for (; this.#line < table.firstLine && at < bytes.length; at = findLineEnd(at))
      this.#line += countLines(bytes.toString('latin1', at, findLineEnd(at)), table.newline)
    const { columns } = this.#given.options
    if (columns !== undefined) this.#columns ??= this.#nameColumns(columns)
    const isLoaded =
      (this.#given.createFormatter ?? this.#given.readKey) === undefined &&
      !this.#mayHaveFirstMarker(bytes) &&
      loadRows(bytes)
    // A row that starts before this position and is open at the end of its line never closes.
    let openUpTo = 0
    while (at < bytes.length) {
      // The engine can't compare the first row with `--columns` in every script's cases.
      const mayBeHeader = this.#isExact && this.#lastRow.line === 0
      if (isLoaded && at >= openUpTo && !mayBeHeader) at = this.#packWellFormed(at, bytes.length)
      // The last of the lines that end with CR may end with CRLF.
      if (table.newline === '\r' && bytes[at] === 10) at++
      if (at === bytes.length) return
      const lineEnd = findLineEnd(at)
      const isKnownOpen = lineEnd <= openUpTo
      const split = splitRow(bytes, at, isKnownOpen ? lineEnd : bytes.length, table)
      if (split.kind === 'row') {
        this.#takeRow(split.cells, split.text)
        at = split.end
      } else if (split.kind === 'open' && !isLast && !isKnownOpen) {
        this.#keep(bytes.subarray(at))
        const reparsedBytes = (at === 0 ? spentBytes : 0) + bytes.length - at
        this.#rest = { ...this.#rest, isOpen: true, hasQuote: false, reparsedBytes }
        return
      } else {
        this.#takeUnquoted(bytes.toString('utf8', at, lineEnd), split.kind)
        openUpTo = Math.max(openUpTo, split.openUpTo)
        at = lineEnd
      }
    }
  }

  /** The engine would take such a cell without a doubt. */
  #mayHaveFirstMarker(bytes: Buffer): boolean {
    if (this.#hasDoubtedMarker || !bytes.includes(nullMarker)) return false
    return [this.#table.delimiter, '\r', '\n'].some((end) => bytes.includes(nullMarker + end))
  }

  /** Returns the position of the first row that the engine has left. */
  #packWellFormed(from: number, end: number): number {
    const layout = this.#columns?.layout
    for (let at = from; ; ) {
      const rows = layout && packRows(layout, at, end, this.#line)
      if (!rows) return at
      this.#packer.addPacked(rows.packed, rows.count)
      const firstCell = JSON.parse(`"${Buffer.from(rows.lastCell)}"`) as string
      this.#lastRow = { line: rows.lastLine, firstCell }
      this.#line = rows.line
      at = rows.next
    }
  }

  /** Takes a line as a row in which quotes are text, as in TSV that follows IANA's rules. */
  #takeUnquoted(line: string, fault: 'open' | 'stray quote'): void {
    const cells = splitLine(line, this.#table)
    if (this.#table.delimiter === '\t' && cells.length === this.#columns?.names.length)
      return this.#takeRow(cells, line)
    const problem =
      fault === 'open'
        ? 'opens a quote that is never closed'
        : 'has text after the closing quote of a field'
    throw rejectWithAdvice(`Line ${this.#line} ${problem}`, quotingAdvice)
  }

  /** `text` is the row as it's written, with its line end. */
  #takeRow(cells: string[], text: string): void {
    const line = this.#line
    const lines = text.split(this.#table.newline).slice(0, -1)
    // What is taken for the header may be a title, which `--skip-lines` has to get past.
    this.#line += this.#columns === null ? countLines(text, this.#table.newline) : lines.length
    const checks = this.#columns?.checks
    const hasNulls = this.#given.options.format === 'csv' && checks !== undefined
    const mayHaveMarker = !this.#hasDoubtedMarker && text.includes(nullMarker)
    const mayHaveWord = !this.#hasDoubtedMarker && checks !== undefined && text.includes(nullWord)
    const width = measureWidth(cells)
    const needsQuotes =
      (hasNulls || mayHaveMarker || mayHaveWord || width === 0) && text.includes('"')
    const unquoted = needsQuotes ? listUnquoted(cells, text, this.#table) : null
    for (let i = 1; this.#skipsSpaces && i < cells.length; i++) cells[i] = cells[i]!.trimStart()
    const markBare = (wanted: string) =>
      cells.map((cell, i) => cell === wanted && (unquoted?.[i] ?? true))
    if (width === 0 && !this.#keepsBlank(cells, markBare(''), text, line)) return
    if (this.#columns === null) {
      this.#columns = this.#nameColumns(this.#isExact ? cells : cells.slice(0, width))
      return
    }
    const { names, keyColumn, format } = this.#columns
    if (cells.length < names.length || width > names.length)
      throw this.#rejectRagged(Math.min(cells.length, Math.max(width, names.length)), line, text)
    if (this.#skipsHeader(cells, names, line)) return
    if (lines.length > 1 && names.length > 1) this.#doubtSwallowed(lines, line)
    this.#lastRow = { line, firstCell: cells[0]! }
    const nulls = hasNulls ? markBare('') : undefined
    if (mayHaveMarker && markBare(nullMarker).includes(true)) this.#doubtMarker(nullMarker, line)
    else if (mayHaveWord && checks.allowsNull(cells, markBare(nullWord), nulls))
      this.#doubtMarker(nullWord, line)
    const onDoubt = (doubt: CellDoubt) => this.#doubtCell(doubt, line, { hasSchema: true })
    checks?.doubtCells(cells, onDoubt)
    const cell = cells[keyColumn] ?? null
    const key = cell && (this.#given.readKey?.(cell, names[keyColumn]!, onDoubt) ?? cell)
    this.#packer.add({ key, value: format(cells, nulls) }, line)
  }

  /** The option that splits the rows just as they are split now, such as `--delimiter ', '`. */
  get #delimiterOption(): string {
    return describeDelimiter(this.#table.delimiter + (this.#skipsSpaces ? ' ' : ''))
  }

  /**
   * Whether a row of blank cells becomes a record. A spreadsheet's filler looks just like a
   * database's row of NULLs, which is an empty line if the table has one column.
   */
  #keepsBlank(cells: string[], nulls: boolean[], text: string, line: number): boolean {
    const { options, onDoubt } = this.#given
    const { names = [], checks } = this.#columns ?? {}
    if (cells.length < names.length) return false
    const isEmptyLine = !/[^\n\r]/.test(text)
    if (this.#isExact && !isEmptyLine) return true
    if (checks === undefined) return false
    if (text !== this.#lastBlank.text)
      this.#lastBlank = { text, mayBeData: checks.fitsNulls(cells, nulls) }
    const { mayBeData } = this.#lastBlank
    const isSettled = options.delimiter !== undefined || options.onlyWarns
    if (mayBeData && isSettled && this.#isExact) return true
    const delimiter = this.#delimiterOption
    const skip = options.columns ? '' : ` --skip-lines ${this.#table.firstLine - 1}`
    const keeping = `If they are rows of NULLs, write the input with ${delimiter}${skip}.`
    if (!mayBeData || isSettled) {
      const problem = `line ${line} has only empty cells, and such rows are skipped`
      // No option keeps an empty line that can't be NULL.
      onDoubt({
        kind: 'blank row',
        problem,
        advice: mayBeData || !isEmptyLine ? keeping : undefined,
      })
      return false
    }
    const hasOption = (options.columns ?? options.skipLines) !== undefined
    onDoubt({
      kind: 'null row',
      level: 'refusal',
      line,
      problem: `line ${line} has only empty cells, and such rows may be data or filler`,
      advice: `${keeping} To skip them, ${hasOption ? 'remove them from the input' : `only add ${delimiter}`}.`,
    })
    // A write only stops at a line that has become a record.
    return true
  }

  #doubtMarker(marker: string, line: number): void {
    this.#hasDoubtedMarker = true
    const finding = `the cell ${marker}, which is read as text, but means NULL in some database exports`
    const advice =
      'To keep NULL, export CSV that has nothing in such cells, and read it with --input csv and --schema.'
    this.#doubtCell({ kind: 'null marker', finding, advice, condition: 'If it is text' }, line, {
      hasSchema: this.#given.createFormatter !== undefined,
    })
  }

  #doubtCell(
    { kind, finding, advice, condition }: CellDoubt,
    line: number,
    { hasSchema }: { hasSchema: boolean },
  ): void {
    const { options, onDoubt } = this.#given
    const problem = `line ${line} has ${finding}`
    if (!hasSchema || options.delimiter !== undefined) return onDoubt({ kind, problem, advice })
    const both = `${advice} ${condition}, add ${this.#delimiterOption}.`
    onDoubt({ kind, level: 'refusal', line, problem, advice: both })
  }

  #nameColumns(names: readonly string[]): Columns {
    const { options, createFormatter = formatStrings, createChecks } = this.#given
    const { delimiter, newline, firstLine, rows } = this.#table
    const seen = new Set<string>()
    const twice = names.find((name) => seen.size === seen.add(name).size)
    if (twice !== undefined) {
      const which = twice === '' ? 'without a name' : `named ${JSON.stringify(twice)}`
      const width = Math.max(names.length, ...rows.map(measureWidth))
      const asTitle = twice === '' ? ` If it is a title, only add --skip-lines ${firstLine}.` : ''
      throw rejectWithAdvice(
        `The header on line ${firstLine} has several columns ${which}`,
        `If that line is data, add ${describeColumns(width)}. If it is a header, add --skip-lines ${firstLine} as well.${asTitle}`,
      )
    }
    const keyColumn = options.key.kind === 'field' ? findColumn(names, options.key.name) : -1
    const isUsual = /^[^\n\r"\\\P{ASCII}]$/u.test(delimiter) && newline === '\n'
    const layout = isUsual && !this.#skipsSpaces ? layOutRows(names, delimiter, keyColumn) : null
    const format = createFormatter(names)
    return { names, keyColumn, format, checks: createChecks?.(names, format), layout }
  }

  #rejectRagged(count: number, line: number, text: string): Error {
    const { firstLine, header, rows, delimiter } = this.#table
    const { columns } = this.#given.options
    const expected = this.#columns!.names.length
    const source = columns ? '--columns has' : `the header on line ${firstLine} has`
    const lines = [text.trimEnd(), ...rows.slice(-2).map((cells) => cells.join(delimiter))]
    const separator = count === 1 && columns ? findSeparator(lines) : undefined
    const [last = header] = rows.slice(-1)
    const advice = [
      separator !== undefined && `To split it, add ${describeDelimiter(separator)}.`,
      last.length === count &&
        count > 1 &&
        line > firstLine &&
        line - firstLine <= rows.length &&
        `If the table starts on this line, add --skip-lines ${line - 1}${columns ? '' : `, and if it has no header, ${describeColumns(count)}`}.`,
      count > expected && 'Enclose a field that contains the delimiter in quotes.',
    ]
    return rejectWithAdvice(
      `Line ${line} has ${plural(count, 'field')}, but ${source} ${expected}`,
      advice.filter(Boolean).join(' ') || undefined,
    )
  }

  /** `cat *.csv` repeats the header, with the byte-order mark of each file. */
  #skipsHeader(cells: readonly string[], names: readonly string[], line: number): boolean {
    // People type `--columns` in any case. A row that is skipped must be the header exactly.
    const isSame = this.#isExact ? equalsIgnoringCase : Object.is
    if (names.length < 2 || !isSame(cells[1]!, names[1]!)) return false
    const first = cells[0]!.replace(/^\ufeff"(.*)"$|^\ufeff/, '$1')
    if (!names.every((name, i) => isSame(i === 0 ? first : cells[i]!, name))) return false
    this.#given.onDoubt({
      kind: 'repeated header',
      problem: `line ${line} repeats the ${this.#isExact ? 'names of the columns' : 'header'}`,
      advice: this.#isExact
        ? 'Such lines become records. --skip-lines leaves out the lines at the top.'
        : 'Such lines are skipped. With --columns, they become records.',
    })
    return !this.#isExact
  }

  /** A stray quote that another one happens to close joins lines which are rows by themselves. */
  #doubtSwallowed(lines: readonly string[], line: number): void {
    const { length } = this.#columns!.names
    const { delimiter } = this.#table
    const filled = lines.filter((text) => text.trim() !== '')
    const others = filled.filter((text) => text.split(delimiter).length !== length)
    // A row may have a delimiter too many. In a sentence, a space follows each of them.
    const isWide = (text: string) =>
      text.split(delimiter).filter((cell, i) => i === 0 || cell[0] !== ' ').length >= length
    if (others.length * 2 >= filled.length || !others.every(isWide)) return
    this.#given.onDoubt({
      kind: 'swallowed rows',
      problem: `a quoted field joins lines ${line} to ${line + lines.length - 1} into one record, but each of them looks like a whole row`,
      advice: `If the quotes are text, e${quotingAdvice.slice(1)}`,
    })
  }
}

function layOutRows(names: readonly string[], delimiter: string, keyColumn: number): RowLayout {
  const prefixes = names.flatMap((name, i) => {
    const prefix = Buffer.from(`${i === 0 ? '{' : '",'}${JSON.stringify(name)}:"`)
    return [new Uint8Array(Int32Array.of(prefix.length).buffer), prefix]
  })
  const columnCount = names.length
  return {
    prefixes: Buffer.concat(prefixes),
    columnCount,
    keyColumn,
    delimiter: delimiter.charCodeAt(0),
  }
}

function findColumn(names: readonly string[], field: string): number {
  for (const [name, ...deeper] of listFieldPaths(field)) {
    const exact = names.indexOf(name!)
    const column = exact >= 0 ? exact : names.findIndex((other) => other.trim() === name)
    if (column >= 0 && deeper.length === 0) return column
  }
  throw rejectWithAdvice(`The header has no column "${field}"`, suggestField(field, names))
}

const equalsIgnoringCase = (one: string, other: string): boolean =>
  one.length === other.length && one.toLowerCase() === other.toLowerCase()
