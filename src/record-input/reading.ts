/** The one decision about an input: its format, the source of its keys, and why. */
import { plainWord } from '../base/shell-word.ts'
import { refused } from '../compat/tool-error.ts'
import { findJsonEnd, openBracket, skipBlanks } from '../record-json/json-syntax.ts'
import { findTable, hasSecondHeader, isClearTable, lacksHeader, type Table } from './csv/table.ts'
import { type Detected, detectFormat } from './detect.ts'
import type { Doubt } from './doubt.ts'
import { rejectWithAdvice } from './input-error.ts'

export type InputFormat = 'auto' | 'plain' | 'values' | 'csv' | 'tsv' | 'jsonl' | 'kcat' | 'file'

export type KeySource =
  | { readonly kind: 'none' | 'fixed' | 'record' }
  | { readonly kind: 'separator'; readonly text: string }
  | { readonly kind: 'field'; readonly name: string }

/** What the command line says about the input. */
export interface Request {
  readonly origin: 'stream' | 'argument' | 'file'
  readonly format: InputFormat
  /** Whether `--input` names the format. That confirms a reading which would raise a doubt. */
  readonly isStated: boolean
  readonly key: KeySource
  /** The first option that only applies to bare values. */
  readonly valueOption: string | undefined
  readonly hasSchema: boolean
  readonly encoding: string | undefined
}

/** The beginning of the input, in UTF-8. */
export interface Sample {
  readonly bytes: Buffer
  readonly isComplete: boolean
  readonly isFile: boolean
}

export type Layout =
  /** `lines` are taken as Kafka's tool takes them. `text` and `keyed lines` are checked. */
  | { readonly format: 'argument' | 'whole' | 'lines' | 'json lines' }
  | { readonly format: 'text' | 'keyed lines'; readonly table: Table | null }
  | { readonly format: 'json'; readonly isArray: boolean }
  /** With a schema, its encoder tells `records` from bare values. */
  | { readonly format: 'records' | 'kcat' }
  | { readonly format: 'csv'; readonly table: Table | null }

export type Reading = Layout & {
  readonly key: KeySource
  /** Whether an option or the content has chosen the format. */
  readonly reason: 'option' | 'content'
  readonly doubt?: Doubt | undefined
  /** Set if even a script should be told how the input was read, and has the alternative. */
  readonly surprise?: string | undefined
}

/** Null if the decision takes more input than the sample. Throws if no reading is safe. */
export function chooseReading(request: Request, sample: Sample): Reading | null {
  const { origin, format, key, hasSchema, valueOption } = request
  const reason = 'option'
  if (origin === 'argument') return { format: 'argument', key, reason }
  if (origin === 'file' || format === 'file') return { format: 'whole', key, reason }
  if (format === 'plain') return { format: 'lines', key, reason }
  if (format === 'jsonl' || format === 'kcat')
    return readRecords(request, format === 'kcat' ? 'kcat' : 'records', reason)
  if (sample.bytes.length === 0 && !sample.isComplete) return null
  if (request.encoding === undefined && looksLikeUtf16(sample.bytes)) {
    throw rejectWithAdvice(
      'The input looks like UTF-16 without a byte-order mark. Set --input-encoding to utf-16le or utf-16be, or use --input file to write it as one record',
    )
  }
  if (format === 'csv' || format === 'tsv') return readCsv(request, sample)
  if (key.kind === 'separator' && !(request.isStated && format === 'auto'))
    return readKeyedLines(key, sample)
  if (format === 'auto' && hasSchema && valueOption === undefined) {
    refuseTable(sample, 'a schema takes JSON')
    return readRecords(request, 'records', reason)
  }
  const detected = detectFormat(sample.bytes, sample.isComplete)
  return detected && readDetected(request, sample, detected)
}

function readRecords(
  { valueOption }: Request,
  format: 'records' | 'kcat',
  reason: Reading['reason'],
): Reading {
  if (valueOption === undefined) return { format, key: { kind: 'record' }, reason }
  throw refused(
    `--${valueOption} can't be used with JSON records, which have their own keys and headers; use --input values to write each object as a value`,
  )
}

function readDetected(request: Request, sample: Sample, detected: Detected): Reading | null {
  const { format, key } = request
  const { items, isLines, firstObject } = detected
  const reason = format === 'auto' ? 'content' : 'option'
  if (format === 'auto' && (items === 'record' || items === 'kcat') && sample.bytes.length > 0) {
    const reading = readRecords(request, items === 'kcat' ? 'kcat' : 'records', reason)
    return isPair(firstObject) ? { ...reading, surprise: ownJsonHint } : reading
  }
  if (key.kind === 'separator') return readKeyedLines(key, sample)
  // A key suggests one record, and a file has a natural end.
  if (format === 'auto' && key.kind === 'fixed' && sample.isFile) {
    const isWhole = items === 'text' || isDocument(sample)
    if (isWhole === null) return null
    if (isWhole) return { format: 'whole', key, reason }
  }
  if (items === 'text') {
    if (key.kind === 'field') refuseTable(sample, '--key-field takes JSON')
    return { format: 'text', table: findClearTable(sample), key, reason }
  }
  if (isLines) return { format: 'json lines', key, reason }
  const { bytes } = sample
  const isArray = bytes[skipBlanks(bytes, 0, bytes.length)] === openBracket
  return { format: 'json', isArray, key, reason }
}

export const ownJsonHint =
  'If this is your own JSON, use --input values to write each object as a value.'

/** A setting such as `{"key": "theme", "value": "dark"}` has the same fields as a record. */
function isPair(json: string | undefined): boolean {
  const { key, value, ...others } = JSON.parse(json ?? '{}') as Record<string, unknown>
  const isScalar = (part: unknown) => part !== undefined && typeof part !== 'object'
  return isScalar(key) && isScalar(value) && Object.keys(others).length === 0
}

/** A larger file is read piece by piece, because no broker takes it as one record. */
const documentBytesMax = 64 * 1024 * 1024

/** Whether the input is one JSON value. Null if that takes more input. */
function isDocument({ bytes, isComplete }: Sample): boolean | null {
  const end = findJsonEnd(bytes, 0, bytes.length)
  if (end >= 0 && skipBlanks(bytes, end, bytes.length) < bytes.length) return false
  if (isComplete) return end >= 0
  return bytes.length < documentBytesMax ? null : false
}

function readKeyedLines(key: KeySource & { kind: 'separator' }, sample: Sample): Reading {
  const table = findClearTable(sample)
  const isQuoted =
    table?.hasQuotedStart === true && table.delimiter === key.text.replace('\\t', '\t')
  const doubt: Doubt = {
    kind: 'quoted field',
    problem:
      'the input is CSV, but is read as lines, so the header is a record and keys keep their quotes',
    advice: adviseCsv(key, table),
  }
  return {
    format: 'keyed lines',
    table,
    key,
    reason: 'option',
    doubt: isQuoted ? doubt : undefined,
  }
}

/** Names the options for both readings of lines that may be CSV. */
export function adviseCsv(key: KeySource, table: Table | null): string {
  const column = plainWord(table?.header[0] || 'COLUMN')
  const csv =
    key.kind === 'separator'
      ? `--input csv --key-field ${column} instead of the separator`
      : '--input csv'
  return `Use ${csv} to write each row as a JSON object, or --input plain to write each line as it is.`
}

/** With this many lines, input without a delimiter is taken for a single column. */
const singleColumnLinesMin = 20

function readCsv({ format, key }: Request, sample: Sample): Reading | null {
  refuseArchive(sample)
  const table = findTable(readLines(sample), format === 'tsv' ? { delimiter: '\t' } : {})
  const rowsMin = (table?.header.length ?? 0) > 1 ? 1 : singleColumnLinesMin
  const isCertain = sample.isComplete || sample.bytes.length >= tableBytesMax
  if (table === null ? !sample.isComplete : !isCertain && table.rows.length < rowsMin) return null
  const reading = { format: 'csv', table, key, reason: 'option' } as const
  if (table === null) return reading
  if (/^\s*(\[\s*)?\{\s*"/.test(sample.bytes.toString('latin1', 0, 1024)))
    throw rejectWithAdvice(`The input is JSON, not ${format.toUpperCase()}`, 'Use --input values.')
  const skipped = `The header is on line ${table.headerLine}, and the lines above it were skipped.`
  return {
    ...reading,
    doubt: doubtDelimiter(table, sample) ?? doubtHeader(table),
    surprise: table.titleCount > 0 ? skipped : undefined,
  }
}

function refuseArchive({ bytes }: Sample): void {
  const start = bytes.toString('hex', 0, 4)
  if (start.startsWith('1f8b'))
    throw rejectWithAdvice('The input is compressed with gzip', 'Pipe it through gunzip first.')
  if (start === '504b0304') {
    throw rejectWithAdvice(
      'The input is a ZIP archive or a spreadsheet',
      'Unpack it, or export the sheet as CSV.',
    )
  }
}

function doubtDelimiter({ header }: Table, sample: Sample): Doubt | undefined {
  if (header.length > 1 || findClearTable(sample) === null) return undefined
  return {
    kind: 'separator',
    problem: 'the input has no tabs, so each line becomes one field, but it looks like CSV',
    advice: 'Use --input csv to split it into columns.',
    isOnlyWarning: true,
  }
}

function doubtHeader(table: Table): Doubt | undefined {
  const warning = { kind: 'header', isOnlyWarning: true } as const
  if (lacksHeader(table)) {
    return {
      ...warning,
      problem: `line ${table.headerLine} is read as the header, but looks like data`,
      advice: 'If it is data, add a first line with the names of the columns.',
    }
  }
  if (!hasSecondHeader(table)) return undefined
  return {
    ...warning,
    problem: 'the row below the header becomes a record, but looks like units or a second header',
    advice: 'If it is not data, remove it.',
  }
}

const tableBytesMax = 1024 * 1024
/** Most text is no table, so less of it is examined. */
const guessBytesMax = 16 * 1024
const guessRowsMax = 20

/** The whole lines at the beginning of the sample. */
function readLines({ bytes, isComplete }: Sample, bytesMax = bytes.length): string {
  if (isComplete && bytes.length <= bytesMax) return bytes.toString()
  const front = bytes.subarray(0, bytesMax)
  return front.toString('utf8', 0, Math.max(front.lastIndexOf(10), front.lastIndexOf(13)) + 1)
}

function findClearTable(sample: Sample): Table | null {
  const table = findTable(readLines(sample, guessBytesMax), { rowsMax: guessRowsMax })
  return table !== null && isClearTable(table) ? table : null
}

function refuseTable(sample: Sample, reason: string): void {
  if (findClearTable(sample) === null) return
  throw rejectWithAdvice(
    `The input looks like CSV, but ${reason}`,
    'Add --input csv to read each row as a JSON object.',
  )
}

/** ASCII in UTF-16 is also valid UTF-8, with a zero in every other byte. */
const looksLikeUtf16 = (bytes: Buffer): boolean =>
  /^(?:(?:[^\0]\0){2,}|(?:\0[^\0]){2,})$/.test(bytes.toString('latin1', 0, 16))
