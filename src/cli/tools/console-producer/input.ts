/** Chooses how to split standard input into records. */
import { isUtf8 } from 'node:buffer'
import { plural } from '../../../base/format.ts'
import { isException } from '../../../compat/exceptions.ts'
import { refused, ToolError } from '../../../compat/tool-error.ts'
import { textInput } from '../../../host/decoded-input.ts'
import type { Input } from '../../../host/stdio.ts'
import { ConvertingCutter } from '../../../record-input/converting-cutter.ts'
import { type Detected, detectFormat, invalidJson } from '../../../record-input/detect.ts'
import { JsonCutter, RecordLineCutter, ValueCutter } from '../../../record-input/json-cutter.ts'
import { LineCutter } from '../../../record-input/line-cutter.ts'
import type { Cutter } from '../../../record-input/parts.ts'
import { kafkaException } from '../../../record-input/reader.ts'
import { ValuesOnly } from '../../../record-input/values-only.ts'
import { elementsOf, isJson, withoutBlanks } from '../../../record-json/json-text.ts'
import { convertKcatJson } from '../../../record-json/kcat-json.ts'
import { listMemberNames } from '../../../record-json/object-kind.ts'
import { isRecordJson } from '../../../record-json/record-json.ts'
import type { Options } from '../../options/options.ts'
import type { Machine } from '../../run/machine.ts'
import { type Head, LookAhead, replayChunks } from './look-ahead.ts'
import { parseWrapping, type Wrap, wrappingOptions } from './record-options.ts'

export interface Source {
  /** In UTF-8. */
  readonly input: Input
  readonly makeCutter: () => Cutter
  /** Whether the cutter returns JSON records. Otherwise it returns lines for the line reader. */
  readonly isJson: boolean
  /** The beginning of `input`, if it has been read already. */
  readonly head?: Head
}

export type InputFormat = 'auto' | 'plain' | 'jsonl' | 'kcat' | 'file'

export const sourceFromRecords = (lines: readonly string[]): Source => ({
  input: replayChunks([Buffer.from(lines.join('\n'))]),
  makeCutter: () => new JsonCutter(),
  isJson: true,
})

type Reading = {
  readonly format: InputFormat
  readonly machine: Machine
  readonly warn: (text: string) => void
  /** Kafka's tool replaces invalid UTF-8 without a message. */
  readonly isKafkas: boolean
  /** Called if the input is UTF-16. Its size then differs from that of the text. */
  readonly onUtf16: () => void
}

const encodings =
  'utf-8, utf-16le, utf-16be, latin1, windows-1252 and others by their names, or bytes'
/** More than any broker accepts. */
const recordBytesMax = 256 * 1024 * 1024

/** The constructor checks the options. `open` may wait for input. */
export class InputReader {
  readonly #options: Options
  readonly #reading: Reading
  readonly #encoding: string | undefined
  readonly #wrap: Wrap
  /** The first option that adds something to bare values. */
  readonly #wrapping: string | undefined

  constructor(options: Options, reading: Reading) {
    this.#options = options
    this.#reading = reading
    this.#wrap = parseWrapping(options)
    this.#wrapping = wrappingOptions.find((name) => options.has(name))
    const encoding = options.text('input-encoding')
    this.#encoding = encoding
    if (/^utf-?16$/i.test(encoding ?? '')) {
      throw refused('utf-16 does not define the byte order: use utf-16le (Windows) or utf-16be')
    }
    if (textInput(reading.machine.stdin, { encoding, onUtf16() {} }) === null) {
      throw refused(`--input-encoding must be ${encodings}, not "${encoding}"`)
    }
    if (reading.format === 'jsonl' || reading.format === 'kcat') this.#refuseWrapping()
  }

  async open(): Promise<Source> {
    const { format, machine } = this.#reading
    if (format === 'file') return this.#readWhole(new LookAhead(machine.stdin, machine.clock))
    const hasSchema = this.#options.has('schema') || this.#options.has('key-schema')
    // With a schema, the encoder tells values from records.
    if (format === 'auto' && (!hasSchema || this.#wrapping !== undefined)) return this.#detect()
    const input = this.#decode(machine.stdin)
    if (format === 'plain') return this.#wrapValues(input, this.#prepareLineCutter())
    const makeCutter = () => (format === 'kcat' ? convertKcat(new JsonCutter()) : new JsonCutter())
    return { input, makeCutter, isJson: true }
  }

  async #detect(): Promise<Source> {
    const { stdin, clock } = this.#reading.machine
    const ahead = new LookAhead(stdin, clock)
    for (;;) {
      const raw = await ahead.hold({ isHasty: stdin.isTerminal || this.#options.has('sync') })
      const head = { ...raw, chunks: this.#decodeNow(raw.chunks) }
      const bytes = Buffer.concat(head.chunks)
      try {
        const detected = detectFormat(bytes, head.isComplete || bytes.length > recordBytesMax)
        if (detected !== null) return await this.#openDetected(detected, { ahead, head, bytes })
      } catch (error) {
        throw isException(error) ? rejectInput(error.message, { isDetected: true }) : error
      }
    }
  }

  async #openDetected(
    { items, isLines }: Detected,
    { ahead, head, bytes }: { ahead: LookAhead; head: Head; bytes: Buffer },
  ): Promise<Source> {
    const cutObjects = () => (isLines ? new RecordLineCutter() : new ValueCutter())
    const isEmpty = items === 'record' && bytes.length === 0
    if ((items === 'record' || items === 'kcat') && !isEmpty) {
      this.#refuseWrapping()
      if (items === 'record' && lacksKeyAndValue(bytes)) {
        this.#reading.warn(
          'the first object has no "key" or "value", so it becomes an empty record; use --input plain to write each line as a value',
        )
      }
      const makeCutter = () => (items === 'kcat' ? convertKcat(cutObjects()) : new JsonCutter())
      return { input: this.#decode(ahead), head, makeCutter, isJson: true }
    }
    const isDocument = () => head.isComplete && isJson(bytes.toString())
    const hasKeys = this.#options.has('key-separator')
    // A key suggests one record, and a file has a natural end.
    if (this.#options.has('key') && !hasKeys && ahead.sizeBytes > 0) {
      if (items === 'text' || isDocument())
        return this.#readWhole(ahead, { isImplied: items === 'text' })
    }
    if (items === 'list' && !hasKeys) {
      if (!isDocument()) throw invalidJson()
      if (!isUtf8(bytes))
        throw kafkaException(
          'The input is not UTF-8. Set --input-encoding, or use --input file to write it as one record',
        )
      const values = elementsOf(bytes.toString()).map(parseElement)
      return sourceFromRecords(values.map((value) => this.#wrap(Buffer.from(value))))
    }
    if (this.#encoding === undefined && looksLikeUtf16(bytes)) {
      throw kafkaException(
        'The input looks like UTF-16 without a byte-order mark. Set --input-encoding to utf-16le or utf-16be, or use --input file to write it as one record',
      )
    }
    const requiresUtf8 = this.#encoding !== 'bytes'
    const input = this.#decode(ahead)
    if (isLines || hasKeys) {
      const cutLines = () =>
        items === 'value' ? new RecordLineCutter() : new LineCutter({ replaces: false })
      return {
        ...this.#wrapValues(input, () => new ValuesOnly(cutLines(), { requiresUtf8 })),
        head,
      }
    }
    const isArray = /^\s*\[/.test(bytes.toString('latin1', 0, 1024))
    const makeCutter = () =>
      new ConvertingCutter(
        new ValuesOnly(new ValueCutter(), { requiresUtf8 }),
        (object, number) => {
          const json = object.toString()
          if (!isJson(json)) throw kafkaException(`Line ${number} is not valid JSON`)
          // The indentation of an element belongs to the array.
          return this.#wrap(
            isArray && /[\n\r]/.test(json) ? Buffer.from(withoutBlanks(json)) : object,
          )
        },
      )
    return { input, head, makeCutter, isJson: true }
  }

  /** One record with the exact bytes, unless `--input-encoding` converts them. */
  async #readWhole(ahead: LookAhead, { isImplied = false } = {}): Promise<Source> {
    let head: Head
    do {
      head = await ahead.hold()
      if (head.chunks.reduce((sum, { length }) => sum + length, 0) > recordBytesMax) {
        throw new ToolError(
          `the input is larger than ${recordBytesMax} bytes, which is too large for one record`,
        )
      }
    } while (!head.isComplete)
    const value = Buffer.concat(
      this.#encoding === undefined ? head.chunks : this.#decodeNow(head.chunks),
    )
    const lineCount =
      isImplied && !value.includes(0) ? value.toString().trimEnd().split('\n').length : 1
    if (lineCount > 1) {
      this.#reading.warn(
        `writing ${plural(lineCount, 'line')} as one record; use --input plain for one record per line`,
      )
    }
    return sourceFromRecords([this.#wrap(value)])
  }

  #wrapValues(input: Input, makeCutter: () => Cutter): Source {
    if (this.#wrapping === undefined) return { input, makeCutter, isJson: false }
    return { input, makeCutter: () => new ConvertingCutter(makeCutter(), this.#wrap), isJson: true }
  }

  #refuseWrapping(): void {
    if (this.#wrapping === undefined) return
    throw refused(
      `--${this.#wrapping} can't be used with JSON records, which have their own keys and headers; ` +
        'use --input plain or --input file to write the input as it is',
    )
  }

  #prepareLineCutter(): () => Cutter {
    const { isKafkas, warn } = this.#reading
    let isWarned = isKafkas
    const onReplaced = (line: number) => {
      if (isWarned) return
      isWarned = true
      warn(
        `line ${line} is not UTF-8, so invalid bytes become U+FFFD (--input-encoding sets the encoding: latin1, windows-1252, bytes)`,
      )
    }
    return () => new LineCutter({ replaces: this.#encoding !== 'bytes', onReplaced })
  }

  #decode(input: Input): Input {
    const onUtf16 = () => {
      this.#reading.onUtf16()
      this.#reading.warn(
        'reading the input as UTF-16, because it starts with a byte-order mark (use ' +
          '--input-encoding bytes to keep the bytes unchanged)',
      )
    }
    return textInput(input, { encoding: this.#encoding, onUtf16 })!
  }

  #decodeNow(chunks: readonly Uint8Array[]): Uint8Array[] {
    const decoded: Uint8Array[] = []
    const input = textInput(replayChunks(chunks), { encoding: this.#encoding, onUtf16() {} })!
    input.start({ chunk: (bytes) => decoded.push(bytes), end() {} })
    return decoded
  }
}

/** The value for an element of an array that doesn't start with an object. */
function parseElement(json: string, index: number): string {
  const reject = (problem: string) => kafkaException(`Element ${index + 1} of the array ${problem}`)
  if (isRecordJson(json)) throw reject('is a whole record, but the array starts with a bare value')
  if (!json.startsWith('"')) return withoutBlanks(json)
  const text = JSON.parse(json) as string
  if (/\p{Surrogate}/u.test(text))
    throw reject("has half of a surrogate pair, which UTF-8 can't store")
  return text
}

/** ASCII in UTF-16 is also valid UTF-8, with a zero in every other byte. */
const looksLikeUtf16 = (bytes: Buffer): boolean =>
  /^(?:(?:[^\0]\0){2,}|(?:\0[^\0]){2,})$/.test(bytes.toString('latin1', 0, 16))

/** Such as `{"timestamp": 1, "topic": "news"}`, which is more likely the user's own JSON. */
function lacksKeyAndValue(bytes: Buffer): boolean {
  const [firstLine] = bytes.toString('utf8', 0, 4096).trimStart().split('\n', 1)
  const names = listMemberNames(firstLine!) ?? []
  return names.length > 0 && !names.some((name) => ['key', 'value', 'headers'].includes(name))
}

const convertKcat = (cutter: Cutter): Cutter =>
  new ConvertingCutter(cutter, (line, number) => {
    try {
      return convertKcatJson(line)
    } catch (error) {
      throw kafkaException(`Line ${number} is not a valid record: ${(error as Error).message}`)
    }
  })

/** The error for input that was rejected before anything was sent. */
export function rejectInput(message: string, { isDetected }: { isDetected: boolean }): ToolError {
  const advice =
    'To write the input as it is, use --input plain (a record per line) or --input file (one record).'
  const hint = isDetected && !/--input |--schema|Format"/.test(message) ? advice : null
  return new ToolError(`${message.replace(/\.$/, '')}. Nothing was sent.`, { hint })
}
