/** Parses CSV or TSV, and packs each row as a record whose value is a JSON object. */
import { isUtf8 } from 'node:buffer'
import Papa from 'papaparse'
import { plural } from '../../base/format.ts'
import type { OnDoubt } from '../doubt.ts'
import { rejectWithAdvice } from '../input-error.ts'
import { listFieldPaths, suggestField } from '../key-field.ts'
import { limitJsonBytes, rejectLongInput } from '../limits.ts'
import { RecordPacker } from '../packed-records.ts'
import type { CutLines, Cutter } from '../parts.ts'
import { isSpaced, type Table } from './table.ts'

/** Given the names of the columns, returns what turns a row into JSON. */
export type CreateFormatter = (names: readonly string[]) => (cells: readonly string[]) => string

export interface RowOptions {
  readonly table: Table
  readonly keyField: string | undefined
  readonly createFormatter?: CreateFormatter | undefined
  /** The size of the largest record. */
  readonly limit?: number | undefined
  readonly onDoubt: OnDoubt
}

const formatStrings: CreateFormatter = (names) => {
  const prefixes = names.map((name, i) => `${i === 0 ? '{' : ','}${JSON.stringify(name)}:`)
  return (cells) => {
    let json = ''
    for (let i = 0; i < prefixes.length; i++) json += prefixes[i]! + JSON.stringify(cells[i])
    return `${json}}`
  }
}

/** How much is parsed at once. A stray quote makes the parser search up to the end of it. */
const pieceBytes = 32 * 1024

interface Columns {
  readonly names: readonly string[]
  readonly keyColumn: number
  readonly format: (cells: readonly string[]) => string
}

export class RowCutter implements Cutter {
  readonly #options: RowOptions
  readonly #skipsSpaces: boolean
  readonly #packer = new RecordPacker()
  /** The bytes of a line that hasn't ended. */
  #rest: Uint8Array[] = []
  #restBytes = 0
  /** The lines of a row that ends inside quotes. */
  #openRow = ''
  /** The line on which the next row starts. */
  #line = 1
  #columns: Columns | null = null
  #lastRow = { line: 0, firstCell: '' }

  constructor(options: RowOptions) {
    const { table } = options
    const hasSpaces = isSpaced(table)
    // The parser only recognizes a quote at the very start of a field.
    const isQuoted =
      hasSpaces && table.rows.some((cells) => cells.some((text) => text.startsWith(' "')))
    this.#options = isQuoted
      ? { ...options, table: { ...table, delimiter: `${table.delimiter} ` } }
      : options
    this.#skipsSpaces = hasSpaces && !isQuoted
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    const newline = this.#options.table.newline.charCodeAt(0)
    try {
      for (let from = 0; from < chunk.length; ) {
        // An open row is parsed again with each piece, so the pieces grow with it.
        const piece = chunk.subarray(from, from + Math.max(pieceBytes, this.#openRow.length))
        from += piece.length
        const end = piece.lastIndexOf(newline) + 1
        if (end > 0) this.#parse(this.#takeRest(piece.subarray(0, end)))
        this.#keep(piece.subarray(end))
        if (this.#packer.isFull) yield this.#packer.take()
      }
    } finally {
      // The rows before a fault are valid.
      if (this.#packer.count > 0) yield this.#packer.take()
    }
  }

  finish(): CutLines | null {
    const { newline } = this.#options.table
    if (this.#restBytes > 0) this.#parse(this.#takeRest(Buffer.from(newline)))
    while (this.#openRow !== '') {
      const text = this.#openRow
      this.#openRow = ''
      this.#parseRows(this.#takeUnquoted(text, 'opens a quote that is never closed'))
    }
    if (/^(grand )?totals?:?$|^sum$/i.test(this.#lastRow.firstCell.trim())) {
      this.#options.onDoubt({
        kind: 'total',
        problem: `line ${this.#lastRow.line} becomes a record, but looks like a row of totals`,
        advice: 'If it is not data, remove it.',
        isOnlyWarning: true,
      })
    }
    return this.#packer.count > 0 ? this.#packer.take() : null
  }

  #keep(part: Uint8Array): void {
    if (part.length > 0) this.#rest.push(new Uint8Array(part))
    this.#restBytes += part.length
    const bytesMax = limitJsonBytes(this.#options.limit ?? 0)
    if (this.#restBytes > bytesMax) throw rejectLongInput(`Line ${this.#line}`)
    if (this.#openRow.length > bytesMax)
      throw rejectWithAdvice(`Line ${this.#line} opens a quote that is never closed`)
  }

  #takeRest(end: Uint8Array): Buffer {
    const bytes = Buffer.concat([...this.#rest, end])
    this.#rest = []
    this.#restBytes = 0
    return bytes
  }

  /** `bytes` are whole lines. */
  #parse(bytes: Buffer): void {
    const { newline, headerLine } = this.#options.table
    if (!isUtf8(bytes)) {
      const lines = bytes.toString('latin1').split(newline)
      const index = lines.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')))
      throw rejectWithAdvice(
        `Line ${this.#line + countOccurrences(this.#openRow, newline) + index} is not UTF-8`,
        'Name its encoding. For a file from Excel, that is usually --input-encoding windows-1252.',
      )
    }
    let text = this.#openRow + bytes.toString()
    this.#openRow = ''
    for (; this.#line < headerLine && text !== ''; this.#line++)
      text = text.slice(text.indexOf(newline) + 1)
    this.#parseRows(text)
  }

  #parseRows(given: string): void {
    const { delimiter, newline } = this.#options.table
    for (let rest = given; rest !== ''; ) {
      // Without an empty first row, the parser would drop a byte-order mark and shift its cursor.
      const text = newline + rest
      let start = 0
      let error: Papa.ParseError | undefined
      Papa.parse<string[]>(text, {
        delimiter,
        newline,
        step: ({ data, errors, meta: { cursor } }, parser) => {
          if (errors.length > 0) {
            error = errors[0]
            return parser.abort()
          }
          if (start > 0 && cursor > start) this.#takeRow(data, text.slice(start, cursor))
          start = cursor
        },
      })
      rest = error === undefined ? '' : text.slice(start)
      if (error?.code === 'MissingQuotes') {
        this.#openRow = rest
        return
      }
      if (rest !== '')
        rest = this.#takeUnquoted(rest, 'has text after the closing quote of a field')
    }
  }

  /**
   * Takes the first line of the text as a row in which quotes are text, as in TSV that follows
   * IANA's rules. Returns the other lines.
   */
  #takeUnquoted(text: string, problem: string): string {
    const { delimiter, newline } = this.#options.table
    const line = text.slice(0, text.indexOf(newline) + 1)
    const cells = line.slice(0, -1).split(delimiter)
    if (delimiter !== '\t' || cells.length !== this.#columns?.names.length) {
      throw rejectWithAdvice(
        `Line ${this.#line} ${problem}`,
        'Enclose the whole field in quotes, and write each quote inside it as "".',
      )
    }
    this.#takeRow(cells, line)
    return text.slice(line.length)
  }

  /** `raw` is the text of the row, with its line end. */
  #takeRow(cells: string[], raw: string): void {
    const { delimiter, newline } = this.#options.table
    const line = this.#line
    this.#line += countOccurrences(raw, newline)
    // The parser leaves the first half of a CRLF in a last cell that isn't quoted.
    const last = cells.at(-1)!
    if (last.endsWith('\r') && `${delimiter}${raw}`.endsWith(`${delimiter}${last}\n`))
      cells[cells.length - 1] = last.replace(/\r{1,2}$/, '')
    for (let i = 1; this.#skipsSpaces && i < cells.length; i++) cells[i] = cells[i]!.trimStart()
    const width = cells.findLastIndex((text) => text.trim() !== '') + 1
    if (width === 0) return
    if (this.#columns === null) {
      this.#columns = this.#readHeader(cells.slice(0, width), line)
      return
    }
    const { names, keyColumn, format } = this.#columns
    if (cells.length < names.length || width > names.length) {
      const count = Math.min(cells.length, Math.max(width, names.length))
      throw rejectWithAdvice(
        `Line ${line} has ${plural(count, 'field')}, but the header on line ${this.#options.table.headerLine} has ${names.length}`,
        count > names.length ? 'Enclose a field that contains the delimiter in quotes.' : undefined,
      )
    }
    if (this.#repeatsHeader(cells, names, line)) return
    this.#lastRow = { line, firstCell: cells[0]! }
    this.#packer.add({ key: cells[keyColumn] ?? null, value: format(cells) }, line)
  }

  #readHeader(names: readonly string[], line: number): Columns {
    const { keyField, createFormatter = formatStrings } = this.#options
    const seen = new Set<string>()
    for (const name of names) {
      if (seen.has(name)) {
        const columns = name === '' ? 'without a name' : `named ${JSON.stringify(name)}`
        throw rejectWithAdvice(
          `The header on line ${line} has several columns ${columns}`,
          'The first row has to give each column a name of its own.',
        )
      }
      seen.add(name)
    }
    const keyColumn = keyField === undefined ? -1 : findColumn(names, keyField)
    return { names, keyColumn, format: createFormatter(names) }
  }

  /** `cat *.csv` repeats the header, with the byte-order mark of each file. */
  #repeatsHeader(cells: readonly string[], names: readonly string[], line: number): boolean {
    if (names.length < 2 || cells[1] !== names[1]) return false
    const first = cells[0]!.replace(/^\ufeff"(.*)"$|^\ufeff/, '$1')
    if (!names.every((name, i) => name === (i === 0 ? first : cells[i]))) return false
    this.#options.onDoubt({
      kind: 'repeated header',
      problem: `line ${line} repeats the header`,
      advice: 'Such lines are skipped.',
      isOnlyWarning: true,
    })
    return true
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

function countOccurrences(text: string, character: string): number {
  let count = 0
  for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1)) count++
  return count
}
