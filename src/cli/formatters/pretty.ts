import { isUtf8 } from 'node:buffer'
import type { ChalkInstance } from 'chalk'
import { recordTime } from '../../base/clock-time.ts'
import { isDate } from '../../base/is-date.ts'
import { memoizeLast } from '../../base/memoize-last.ts'
import type { OutputBuffer } from '../../base/output-buffer.ts'
import { terminalText } from '../../base/terminal-text.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import { containerText } from '../../record-json/json-container.ts'
import { revealCharacters } from '../../record-json/json-escapes.ts'
import { jsonLayout } from '../../record-json/json-layout.ts'
import { decodeNumericHeader } from '../../record-json/part-formats.ts'
import type { RecordView } from '../../record-json/record-view.ts'
import { characters, cutEnd, cutToWidth, padToWidth, widthOf } from '../output/characters.ts'
import { colouredJson } from '../output/coloured-json.ts'
import type { Formatter } from './formatter.ts'

export type PrettyOptions = {
  readonly colour: ChalkInstance
  /** The width of the terminal, which may change. */
  readonly columns: () => number
  /** Records of this day are shown without their date. */
  readonly now: number
  /** Whether to show the topic. */
  readonly isOfSeveral: boolean
  /** At a terminal, the position and the key are spelled out. A pipe gets `0:17`. */
  readonly isSpelledOut?: boolean
}

const columns = ['time', 'place', 'state', 'key', 'schema'] as const
type Column = (typeof columns)[number]
const gap = '  '
const indent = '  '
const valueWidthMin = 20
/** Enough for a trace ID, even after a long name. */
const headerWidthMin = 60
/**
 * The part of the width that a key may take. A longer key continues on the next lines of its
 * column, up to `keyLinesMax` lines.
 */
const keyShareMax = 0.2
const keyLinesMax = 8
/** The number of bytes to show of a key or value that is not text. */
const binaryBytesMax = 32

/**
 * `--output pretty`: dimmed columns with time, position, key and schema, followed by the value.
 * JSON is formatted for the width of the terminal. A value of several lines is below them.
 *
 *   09:41:07.123  hits-0 at 17  key user-1  {"status": 200, "path": "/"}
 */
export class PrettyFormatter implements Formatter {
  readonly marksAborted = true
  readonly #options: PrettyOptions
  readonly #formatTime: (timestamp: bigint) => string
  /** Columns grow with their content and never shrink, so that records stay aligned. */
  readonly #widths = { time: 0, place: 0, state: 0, key: 0, schema: 0 }

  constructor(options: PrettyOptions) {
    this.#options = options
    this.#formatTime = memoizeLast((timestamp) =>
      timestamp >= 0n && isDate(timestamp) ? recordTime(timestamp, options.now) : '-',
    )
  }

  write(record: RecordView, out: OutputBuffer, isAborted = false): void {
    const { colour, isSpelledOut } = this.#options
    const { cursor } = record
    const width = this.#options.columns()
    const key = recordKey(cursor)
    const keyWidthMax = Math.max(Math.floor(width * keyShareMax), 1)
    const keyLines = key === null ? [] : folded(plainText(key) || '""', keyWidthMax)
    const cells = {
      time: [this.#formatTime(cursor.timestamp())],
      place: [formatPlace(record, this.#options)],
      state: isAborted ? ['aborted'] : [],
      key: isSpelledOut ? keyLines.map((line, i) => (i === 0 ? 'key ' : '    ') + line) : keyLines,
      schema:
        record.schema === undefined ? [] : folded(terminalText(record.schema.title), keyWidthMax),
    }
    const left = this.#columns(cells)
    const leftWidth = widthOf(left[0]!)
    const value = recordValue(cursor)
    const valueWidth = Math.max(width - leftWidth, valueWidthMin)
    const right = valueLines(value, { width: valueWidth, colour })
    const below: string[] = []
    // Beside the columns, a long value would have half of the width.
    if (right.length > 1) {
      right.length = 0
      below.push(...valueLines(value, { width: width - indent.length, colour }))
    }
    const headers = headerLines(record, width - indent.length)
    const isWide = headers.length > 1 || headers.some((line) => widthOf(line) > valueWidth)
    const beneath = below.length > 0 || isWide ? below : right
    beneath.push(...headers.map((line) => colour.dim(line)))
    for (let i = 0; i < Math.max(left.length, right.length); i++) {
      const beside = left[i] ?? ' '.repeat(leftWidth)
      const isLast = right[i] === undefined
      out.text(`${colour.dim(isLast ? beside.trimEnd() : beside)}${right[i] ?? ''}\n`)
    }
    for (const line of below) out.text(`${indent}${line}\n`)
  }

  /** Returns lines of equal width that end with a gap. */
  #columns(cells: { readonly [name in Column]: readonly string[] }): string[] {
    for (const name of columns) {
      this.#widths[name] = Math.max(this.#widths[name], ...cells[name].map(widthOf))
    }
    const shown = columns.filter((name) => this.#widths[name] > 0)
    const height = Math.max(cells.key.length, cells.schema.length, 1)
    return Array.from({ length: height }, (_, i) =>
      shown.map((name) => padToWidth(cells[name][i] ?? '', this.#widths[name]) + gap).join(''),
    )
  }
}

/** A longer name of the only topic would leave no room for the records. */
const topicLengthMax = 20

function formatPlace(
  { cursor, topic, partition }: RecordView,
  { isOfSeveral, isSpelledOut }: PrettyOptions,
): string {
  const [name, offset] = [terminalText(topic), cursor.offset()]
  if (!isSpelledOut) return `${isOfSeveral ? `${name}:` : ''}${partition}:${offset}`
  const isNamed = isOfSeveral || name.length <= topicLengthMax
  return `${isNamed ? `${name}-` : 'partition '}${partition} at ${offset}`
}

function valueLines(
  value: Uint8Array | null,
  { width, colour }: { width: number; colour: ChalkInstance },
): string[] {
  if (value === null) return [colour.dim('no value')]
  const json = containerText(value)
  if (json !== null) {
    // In JSON, control characters only occur in strings, where an escape sequence has the same
    // meaning.
    return jsonLayout(json, width).map((line) => colouredJson(terminalText(line), colour))
  }
  if (!isText(value)) return [colour.dim(plainText(value))]
  return revealCharacters(textOf(value)).split(/\r?\n/).map(terminalText)
}

/** One line if all headers fit. Otherwise each has its own, and long values are truncated. */
function headerLines({ cursor }: RecordView, width: number): string[] {
  if (cursor.headerCount === 0) return []
  const headers = recordHeaders(cursor).map(({ key, value }) => ({
    name: terminalText(key) + (value === null ? '' : '='),
    text: value === null ? '' : (decodeNumericHeader(key, value) ?? plainText(value)),
    size: value?.length ?? 0,
  }))
  const line = headers.map(({ name, text }) => name + text).join(gap)
  if (widthOf(line) <= width) return [line]
  return headers.map(({ name, text, size }) => {
    const room = Math.max(width - widthOf(name), headerWidthMin)
    if (widthOf(text) <= room) return name + text
    const more = `… (${size} bytes)`
    return name + cutToWidth(text, room - more.length) + more
  })
}

/** Small binary numbers are valid UTF-8, but text has no NUL. */
const isText = (part: Uint8Array): boolean => isUtf8(part) && !part.includes(0)

/** Returns text on one line, or the first bytes if the part is not text. */
function plainText(part: Uint8Array): string {
  if (isText(part)) return terminalText(revealCharacters(textOf(part)))
  const shown = part.subarray(0, binaryBytesMax)
  const more = shown.length < part.length ? ' …' : ''
  const bytes = Buffer.from(shown)
    .toString('hex')
    .replace(/..(?=.)/g, '$& ')
  return `${part.length} ${part.length === 1 ? 'byte' : 'bytes'}: ${bytes}${more}`
}

const textOf = (part: Uint8Array): string =>
  Buffer.from(part.buffer, part.byteOffset, part.length).toString()

function folded(whole: string, width: number): string[] {
  // Measuring is slow, and a key may have a megabyte.
  const text = whole.slice(0, width * keyLinesMax * 8)
  if (widthOf(text) <= width) return text === '' ? [] : [text]
  const lines = []
  let rest = characters(text)
    .map((each) => each.text)
    .join('')
  while (rest !== '') {
    const isLast = lines.length === keyLinesMax - 1
    const line: string = isLast ? cutEnd(rest, width) : cutToWidth(rest, width)
    lines.push(line)
    rest = isLast ? '' : rest.slice(line.length)
  }
  return lines
}
