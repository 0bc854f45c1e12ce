/** Chooses how to split standard input into records. */
import { isUtf8 } from 'node:buffer'
import { plural } from '../../../base/format.ts'
import { isException } from '../../../compat/exceptions.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import type { Clock } from '../../../host/clock.ts'
import { type DecodeInput, loadInputDecoder } from '../../../host/decoded-input.ts'
import type { Input } from '../../../host/stdio.ts'
import { ConvertingCutter } from '../../../record-input/converting-cutter.ts'
import { type Detected, detectFormat, invalidJson } from '../../../record-input/detect.ts'
import {
  convertKcat,
  cutRecords,
  cutValueLines,
  cutValueObjects,
  listElementValues,
} from '../../../record-input/detected-cutters.ts'
import { AdvisedInputError } from '../../../record-input/input-error.ts'
import { JsonCutter } from '../../../record-input/json-cutter.ts'
import { limitJsonBytes, limitLineBytes, rejectLongInput } from '../../../record-input/limits.ts'
import { LineCutter } from '../../../record-input/line-cutter.ts'
import type { Cutter } from '../../../record-input/parts.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { AdvisedError } from '../../../record-json/advised-error.ts'
import { isJson } from '../../../record-json/json-text.ts'
import type { Options } from '../../options/options.ts'
import { type Head, LookAhead, replayChunks } from './look-ahead.ts'
import {
  parseAddedHeaders,
  parseSeparator,
  parseWrapping,
  type Wrap,
  wrappingOptions,
} from './record-options.ts'
import type { KeySeparator } from './separator.ts'

export interface Source {
  /** In UTF-8. */
  readonly input: Input
  /** The cutter throws once an unfinished record is certain to exceed `recordBytesMax`. */
  readonly makeCutter: (recordBytesMax?: number) => Cutter
  /** Whether the cutter returns JSON records. Otherwise it returns lines for the line reader. */
  readonly isJson: boolean
  /** The beginning of `input`, if it has been read already. */
  readonly head?: Head
  /** Whether only their field names show that the objects are records. */
  readonly mayBeOwnJson?: boolean
}

export type InputFormat = 'auto' | 'plain' | 'jsonl' | 'kcat' | 'file'

export const sourceFromRecords = (lines: readonly string[]): Source => ({
  input: replayChunks([Buffer.from(lines.join('\n'))]),
  makeCutter: () => new JsonCutter(),
  isJson: true,
})

type Reading = {
  readonly format: InputFormat
  readonly stdin: Input
  readonly clock: Clock
  /** Whether each line is sent as soon as it arrives. */
  readonly isHasty: boolean
  readonly warn: (message: string, ...hints: string[]) => void
  /** Kafka's tool replaces invalid UTF-8 without a message. */
  readonly isKafkaScript: boolean
}

const encodings =
  'utf-8, utf-16le, utf-16be, latin1, windows-1252, cp949 and others by their names, or bytes'
/** More than any broker accepts. */
const documentBytesMax = 256 * 1024 * 1024

/** `create` checks the options. `open` may wait for input. */
export class InputReader {
  /** Called if the input is UTF-16. Its size then differs from that of the text. */
  onUtf16 = () => {}
  readonly #options: Options
  readonly #reading: Reading
  readonly #encoding: string | undefined
  readonly #separator: KeySeparator | null
  readonly #wrap: Wrap
  /** The first option that adds something to bare values. */
  readonly #wrapping: string | undefined
  readonly #decodeInput: DecodeInput

  static async create(options: Options, reading: Reading): Promise<InputReader> {
    const encoding = options.text('input-encoding')
    if (/^utf-?16$/i.test(encoding ?? '')) {
      throw refused('utf-16 does not define the byte order: use utf-16le (Windows) or utf-16be')
    }
    const decodeInput = await loadInputDecoder(encoding)
    if (decodeInput !== null) return new InputReader(options, reading, decodeInput)
    throw refused(`--input-encoding must be ${encodings}, not "${encoding}"`)
  }

  private constructor(options: Options, reading: Reading, decodeInput: DecodeInput) {
    this.#decodeInput = decodeInput
    this.#options = options
    this.#reading = reading
    this.#separator = parseSeparator(options)
    this.#wrap = parseWrapping(options, this.#separator)
    this.#wrapping = wrappingOptions.find((name) => options.has(name))
    this.#encoding = options.text('input-encoding')
    if (reading.format === 'jsonl' || reading.format === 'kcat') this.#refuseWrapping()
  }

  /** Warns if the options don't fit the lines that have been read so far. */
  review(): void {
    this.#separator?.review(this.#reading.warn)
  }

  /** Stops reading if the first record is certain to exceed `recordBytesMax`. */
  async open(recordBytesMax: number): Promise<Source> {
    const { format, stdin, clock } = this.#reading
    if (format === 'file') return this.#readWhole(new LookAhead(stdin, clock), recordBytesMax)
    // With a schema, the encoder tells values from records.
    if (format === 'auto' && (!this.#hasSchema || this.#wrapping !== undefined))
      return this.#detect(recordBytesMax)
    const input = this.#decode(stdin)
    if (format === 'plain') return this.#wrapValues(input, this.#prepareLineCutter())
    const makeCutter = (limit?: number) =>
      this.#addHeaders(
        format === 'kcat' ? convertKcat(new JsonCutter(limit)) : new JsonCutter(limit),
      )
    return { input, makeCutter, isJson: true }
  }

  get #hasSchema(): boolean {
    return this.#options.has('schema') || this.#options.has('key-schema')
  }

  async #detect(recordBytesMax: number): Promise<Source> {
    const { stdin, clock, isHasty } = this.#reading
    const ahead = new LookAhead(stdin, clock)
    for (;;) {
      const raw = await ahead.hold({ isHasty })
      const head = this.#decodeNow(raw)
      const bytes = Buffer.concat(head.chunks)
      try {
        const detected = detectFormat(bytes, head.isComplete || bytes.length > documentBytesMax)
        if (head.cause !== undefined && (detected === null || detected.items === 'list'))
          throw rejectCutOff(head.cause)
        if (detected !== null)
          return await this.#openDetected(detected, { ahead, head, bytes, recordBytesMax })
        if (measureOpenItem(bytes) > limitJsonBytes(recordBytesMax))
          throw rejectLongInput('A line or object')
      } catch (error) {
        throw isException(error) ? rejectInput(error, { isDetected: true }) : error
      }
    }
  }

  async #openDetected(
    { items, isLines }: Detected,
    {
      ahead,
      head,
      bytes,
      recordBytesMax,
    }: { ahead: LookAhead; head: Head; bytes: Buffer; recordBytesMax: number },
  ): Promise<Source> {
    const isEmpty = items === 'record' && bytes.length === 0
    if ((items === 'record' || items === 'kcat') && !isEmpty) {
      this.#refuseWrapping()
      const mayBeOwnJson = items === 'record'
      const makeCutter = (limit?: number) => this.#addHeaders(cutRecords({ items, isLines }, limit))
      return { input: this.#decode(ahead), head, makeCutter, isJson: true, mayBeOwnJson }
    }
    const isDocument = () => head.isComplete && isJson(bytes.toString())
    const hasKeys = this.#options.has('key-separator')
    // A key suggests one record, and a file has a natural end.
    if (this.#options.has('key') && !hasKeys && ahead.sizeBytes > 0) {
      if (items === 'text' || isDocument())
        return this.#readWhole(ahead, recordBytesMax, { isImplied: items === 'text' })
    }
    if (items === 'list' && !hasKeys) {
      if (!isDocument()) throw invalidJson()
      if (!isUtf8(bytes))
        throw new AdvisedInputError(
          new AdvisedError(
            'The input is not UTF-8. Set --input-encoding, or use --input file to write it as one record',
          ),
        )
      const values = listElementValues(bytes.toString())
      return sourceFromRecords(values.map((value) => this.#wrap(Buffer.from(value))))
    }
    if (this.#encoding === undefined && looksLikeUtf16(bytes)) {
      throw new AdvisedInputError(
        new AdvisedError(
          'The input looks like UTF-16 without a byte-order mark. Set --input-encoding to utf-16le or utf-16be, or use --input file to write it as one record',
        ),
      )
    }
    const requiresUtf8 = this.#encoding !== 'bytes'
    const input = this.#decode(ahead)
    if (isLines || hasKeys) {
      const cutLines = (limit?: number) => cutValueLines(items, { requiresUtf8, limit })
      return { ...this.#wrapValues(input, cutLines), head }
    }
    const makeCutter = (limit?: number) =>
      cutValueObjects(bytes, this.#wrap, { requiresUtf8, limit })
    return { input, head, makeCutter, isJson: true }
  }

  /** One record with the exact bytes, unless `--input-encoding` converts them. */
  async #readWhole(
    ahead: LookAhead,
    recordBytesMax: number,
    { isImplied = false } = {},
  ): Promise<Source> {
    // Another encoding may take several bytes for each byte of the record.
    const bytesMax = Math.min(
      documentBytesMax,
      recordBytesMax * (this.#encoding === undefined ? 1 : 4),
    )
    let head: Head
    do {
      head = await ahead.hold()
      if (head.chunks.reduce((sum, { length }) => sum + length, 0) > bytesMax) {
        throw rejectLongInput('The input')
      }
    } while (!head.isComplete && head.cause === undefined)
    const { chunks, cause } = this.#encoding === undefined ? head : this.#decodeNow(head)
    if (cause !== undefined) throw rejectCutOff(cause)
    const value = Buffer.concat(chunks)
    const lineCount =
      isImplied && !value.includes(0) ? value.toString().trimEnd().split('\n').length : 1
    if (lineCount > 1) {
      this.#reading.warn(
        `writing ${plural(lineCount, 'line')} as one record; use --input plain for one record per line`,
      )
    }
    return sourceFromRecords([this.#wrap(value)])
  }

  #wrapValues(input: Input, makeCutter: Source['makeCutter']): Source {
    if (this.#wrapping === undefined) return { input, makeCutter, isJson: false }
    return {
      input,
      makeCutter: (limit) => new ConvertingCutter(makeCutter(limit), this.#wrap),
      isJson: true,
    }
  }

  #addHeaders(cutter: Cutter): Cutter {
    if (!this.#options.has('header')) return cutter
    const add = parseAddedHeaders(this.#options)
    return new ConvertingCutter(cutter, (line, number) => {
      if (isUtf8(line)) return add(line.toString())
      throw kafkaException(`Line ${number} is not UTF-8; --input-encoding sets the encoding`)
    })
  }

  #refuseWrapping(): void {
    // With a schema, JSON input may also be bare values, which can't take a "headers" field.
    const option = wrappingOptions.find(
      (name) => this.#options.has(name) && (name !== 'header' || this.#hasSchema),
    )
    if (option === undefined) return
    throw refused(
      `--${option} can't be used with JSON records, which have their own keys and headers; ` +
        'use --input plain or --input file to write the input as it is',
    )
  }

  #prepareLineCutter(): Source['makeCutter'] {
    const { isKafkaScript, warn } = this.#reading
    let isWarned = isKafkaScript
    const onReplaced = (line: number) => {
      if (this.#encoding !== undefined) {
        throw kafkaException(`Line ${line} is not valid UTF-8; check --input-encoding`)
      }
      if (isWarned) return
      isWarned = true
      warn(
        `line ${line} is not UTF-8, so invalid bytes become U+FFFD (--input-encoding sets the encoding: latin1, windows-1252, bytes)`,
      )
    }
    return (limit = Number.POSITIVE_INFINITY) =>
      new LineCutter({
        replaces: this.#encoding !== 'bytes',
        onReplaced,
        lineBytesMax: limitLineBytes(limit),
      })
  }

  #decode(input: Input): Input {
    const onUtf16 = () => {
      this.onUtf16()
      this.#reading.warn(
        'reading the input as UTF-16, because it starts with a byte-order mark (use ' +
          '--input-encoding bytes to keep the bytes unchanged)',
      )
    }
    return this.#decodeInput(input, onUtf16)
  }

  #decodeNow(raw: Head): Head {
    const chunks: Uint8Array[] = []
    // The head of a longer input may end within a character.
    const unfinished = raw.isComplete ? undefined : (raw.cause ?? new Error('unfinished'))
    let { cause } = raw
    this.#decodeInput(replayChunks(raw.chunks, unfinished)).start({
      chunk: (bytes) => chunks.push(bytes),
      end(fault) {
        if (fault !== unfinished) cause = fault
      },
    })
    return { chunks, isComplete: raw.isComplete && cause === undefined, cause }
  }
}

/** ASCII in UTF-16 is also valid UTF-8, with a zero in every other byte. */
const looksLikeUtf16 = (bytes: Buffer): boolean =>
  /^(?:(?:[^\0]\0){2,}|(?:\0[^\0]){2,})$/.test(bytes.toString('latin1', 0, 16))

/** An array of bare values is only split once it's complete, so just its last element counts. */
function measureOpenItem(bytes: Buffer): number {
  const isList = /^\s*\[(?!\s*\{)/.test(bytes.toString('latin1', 0, 1024))
  return bytes.length - (isList ? bytes.lastIndexOf(',') + 1 : 0)
}

/** The error for an input that was cut off before any of it could be sent. */
export const rejectCutOff = (error: Error): ToolError => rejectInput(error, { isDetected: false })

/** The error for input that was rejected before anything was sent. */
export function rejectInput(error: Error, { isDetected }: { isDetected: boolean }): ToolError {
  const advice =
    'To write the input as it is, use --input plain (a record per line) or --input file (one record).'
  const hint = isDetected && !(error instanceof AdvisedInputError) ? advice : null
  return new ToolError(`${error.message.replace(/\.$/, '')}. Nothing was sent.`, { hint })
}
