/** The one decision about an input: where its items end, what they mean, and why. */
import { isException } from '../compat/exceptions.ts'
import { refused } from '../compat/tool-error.ts'
import { invalid, JsonSyntax, skipBlanks } from '../record-json/json-syntax.ts'
import { isInSeconds } from '../record-json/own-json.ts'
import { doubtTable } from './csv/guesses.ts'
import { doubtQuotedField } from './csv/quoted-breaks.ts'
import { findClearTable, sampleTable, type Table } from './csv/table.ts'
import { adviseFallback, adviseKeySeparator, detectFormat } from './detect.ts'
import type { Doubt, OnDoubt } from './doubt.ts'
import { checkStart } from './encodings.ts'
import { rejectWithAdvice } from './input-error.ts'
import { JsonCutter, type LineArrays } from './json-cutter.ts'
import { expandEscapes, type InputOptions, type KeySource, type Sample } from './options.ts'

type Separator = KeySource & { readonly kind: 'separator' }

/** Where an item ends. Except with `csv`, a `table` is one that the input only resembles. */
type Framing =
  | { readonly framing: 'whole'; readonly table?: undefined }
  | { readonly framing: 'lines'; readonly table?: Table | null }
  /** Lines with a key separator, which doesn't count inside JSON. That JSON may span lines. */
  | { readonly framing: 'keyed lines'; readonly table: Table | null; readonly key: Separator }
  | { readonly framing: 'csv'; readonly table: Table | null }
  | { readonly framing: 'json'; readonly lineArrays: LineArrays; readonly table?: undefined }

export type Reading = Framing & {
  /** What an item is. With a schema, its encoder tells a `record` from a bare value. */
  readonly meaning: 'value' | 'record' | 'kcat'
  readonly key: KeySource
  /** Whether an option or the content has chosen the reading. */
  readonly reason: 'option' | 'content'
  /** Set if the input begins with an array of records. */
  readonly isArray?: boolean
  /** Set if the first line looks like a JSON key and a JSON value. */
  readonly keyAdvice?: string | undefined
}

export const isValuePerLine = (reading: Reading): boolean =>
  reading.meaning === 'value' &&
  (reading.framing === 'lines' || (reading.framing === 'json' && reading.lineArrays === 'none'))

/**
 * Null if the decision takes more input than the sample. Throws if no reading is safe. A call with
 * a longer sample may raise the same doubts again.
 */
export function chooseReading(
  options: InputOptions,
  sample: Sample,
  onDoubt: OnDoubt,
): Reading | null {
  const { origin, format, key } = options
  const stated = { meaning: 'value', key, reason: 'option' } as const
  if (origin !== 'stream' || format === 'file') return { ...stated, framing: 'whole' }
  if (format === 'plain') return { ...stated, framing: 'lines' }
  if (format === 'jsonl' || format === 'kcat') refuseValueOption(options)
  if (sample.bytes.length === 0 && !sample.isComplete) return null
  // No other format makes a record fit its schema.
  if (format === 'auto' && !options.hasSchema) onDoubt(adviseFallback(sample.bytes, key))
  const isWhole = isKeyedFile(options, sample)
  if (isWhole === null) return null
  if (isWhole) return { ...stated, framing: 'whole', reason: 'content' }

  const archive = checkStart(sample.bytes, options)
  if (archive !== undefined) onDoubt(archive)
  const isTable = format === 'csv' || format === 'tsv'
  if (sample.bytes.length > 0 || (options.skipLines ?? 0) > 0) onDoubt(explainNoRecords(isTable))
  if (!isTable) return chooseTextReading(options, sample, onDoubt)
  const table = sampleTable(sample, options)
  if (table) doubtTable(table, options, onDoubt)
  return table === undefined ? null : { ...stated, framing: 'csv', table }
}

function chooseTextReading(
  options: InputOptions,
  sample: Sample,
  onDoubt: OnDoubt,
): Reading | null {
  const { format, key, hasSchema, valueOption, isStated } = options
  if (format === 'jsonl' || format === 'kcat')
    return readRecords(format === 'kcat' ? 'kcat' : 'record', 'option', sample)
  if (key.kind === 'separator' && !(isStated && format === 'auto'))
    return readKeyedLines(key, sample, onDoubt)
  if (key.kind === 'field') refuseTable(sample, '--key-field takes JSON')
  if (format === 'auto' && hasSchema && valueOption === undefined) {
    refuseTable(sample, 'a schema takes JSON')
    // A schema may describe an array.
    const reading = readRecords('record', 'option', sample)
    return { ...reading, lineArrays: reading.isArray ? 'all' : 'none' }
  }
  const values = { framing: 'json', meaning: 'value', key } as const
  if (format === 'values') {
    const isList = /^\s*\[(?!\s*\{)/.test(sample.bytes.toString('latin1', 0, 4096))
    const isAlone = isList && !sample.isTyped && isDocument(sample)
    if (isAlone === null) return null
    const lineArrays = isAlone ? 'all' : 'of objects'
    doubtStart(sample, lineArrays, onDoubt)
    return { ...values, lineArrays, reason: 'option' }
  }

  const detected = detectFormat(sample.bytes, sample.isComplete, sample.isTyped)
  if (detected === null) return null
  const { items, isLines, firstObject } = detected
  if ((items === 'record' || items === 'kcat') && sample.bytes.length > 0) {
    refuseValueOption(options)
    if (isPair(firstObject)) onDoubt(pairDoubt)
    return readRecords(items, 'content', sample)
  }
  if (key.kind === 'separator') return readKeyedLines(key, sample, onDoubt)
  if (items !== 'text') {
    const keyAdvice = key.kind === 'none' ? adviseKeySeparator(sample.bytes) : undefined
    return { ...values, lineArrays: isLines ? 'none' : 'all', reason: 'content', keyAdvice }
  }
  return {
    ...values,
    framing: 'lines',
    table: findResembledTable(sample, onDoubt),
    reason: 'content',
  }
}

const readRecords = (meaning: 'record' | 'kcat', reason: Reading['reason'], { bytes }: Sample) => {
  const isArray = /^\s*\[/.test(bytes.toString('latin1', 0, 4096))
  return {
    framing: 'json',
    lineArrays: 'all',
    meaning,
    key: { kind: 'record' },
    reason,
    isArray,
  } as const
}

/** `--input values` takes any line, even where the input wouldn't be taken without that option. */
function doubtStart({ bytes, isComplete }: Sample, lineArrays: LineArrays, onDoubt: OnDoubt): void {
  const cut = () => {
    const cutter = new JsonCutter({ lineArrays })
    // The cutter overwrites its input.
    Array.from(cutter.push(Buffer.from(bytes)))
    if (isComplete) cutter.finish()
  }
  // A fault in an opening document is an error, which speaks for itself.
  if (!isRejected(() => detectFormat(bytes, isComplete)) || isRejected(cut)) return
  const problem = "the input doesn't start with valid JSON, although it seems meant to"
  onDoubt({ kind: 'start', problem, advice: "Each line that isn't JSON is a value as it is." })
}

function isRejected(read: () => unknown): boolean {
  try {
    read()
    return false
  } catch (error) {
    if (!isException(error)) throw error
    return true
  }
}

function refuseValueOption({ valueOption }: InputOptions): void {
  if (valueOption === undefined) return
  throw refused(
    `--${valueOption} can't be used with JSON records, which have their own keys and headers; use --input values to write each object as a value`,
  )
}

/** A key suggests one record, and a file has a natural end. Null if that takes more input. */
function isKeyedFile({ format, key }: InputOptions, sample: Sample): boolean | null {
  if (format !== 'auto' || key.kind !== 'fixed' || !sample.isFile) return false
  const detected = detectFormat(sample.bytes, sample.isComplete)
  if (detected === null) return null
  const { items } = detected
  return items === 'text' || (items !== 'record' && items !== 'kcat' && isDocument(sample))
}

/** A larger file is read piece by piece, because no broker takes it as one record. */
const keyedFileBytesMax = 64 * 1024 * 1024

/** Whether the input is one JSON value. Null if that takes more input. */
function isDocument({ bytes, isComplete }: Sample): boolean | null {
  const syntax = new JsonSyntax()
  const end = syntax.read(bytes, 0, bytes.length)
  // The last line of the sample may only be invalid because it's cut off.
  if (end === invalid && bytes.includes(10, syntax.position)) return false
  if (end >= 0 && skipBlanks(bytes, end, bytes.length) < bytes.length) return false
  if (isComplete) return end >= 0
  return bytes.length < keyedFileBytesMax ? null : false
}

export const ownJsonHint =
  'If this is your own JSON, use --input values to write each object as a value.'

const pairDoubt: Doubt = {
  kind: 'pair',
  problem: 'each object is read as a whole record, with its "key" and its "value"',
  advice: ownJsonHint,
}

/**
 * A setting such as `{"key": "theme", "value": "dark"}` has the same fields as a record, and so has
 * a measurement, such as `{"timestamp": …, "value": 0.93}`.
 */
function isPair(json: string | undefined): boolean {
  const { key, value, timestamp, ...others } = JSON.parse(json ?? '{}') as Record<string, unknown>
  // A timestamp in seconds is refused.
  if (Object.keys(others).length > 0 || typeof key === 'object' || isInSeconds(timestamp))
    return false
  const isMeasured = typeof value === 'number' || typeof value === 'boolean'
  if (timestamp !== undefined) return isMeasured
  return key !== undefined && (isMeasured || typeof value === 'string')
}

const explainNoRecords = (isTable: boolean): Doubt => ({
  kind: 'no records',
  level: 'hint',
  problem: "the input isn't empty, but gives no records",
  advice: isTable
    ? 'If its header is data, name the columns with --columns. Otherwise check --skip-lines.'
    : 'To write each line as it is, use --input plain.',
})

function readKeyedLines(key: Separator, sample: Sample, onDoubt: OnDoubt): Reading {
  const table = findResembledTable(sample, onDoubt)
  if (table?.hasQuotedStart && table.delimiter === expandEscapes(key.text)) {
    const problem =
      'the input is CSV, but is read as lines, so the header is a record and keys keep their quotes'
    onDoubt(doubtQuotedField(problem, 1, key, table))
  }
  return { framing: 'keyed lines', table, meaning: 'value', key, reason: 'option' }
}

function findResembledTable(sample: Sample, onDoubt: OnDoubt): Table | null {
  const table = findClearTable(sample)
  const advice = 'To write each row as a JSON object, use --input csv.'
  if (table) onDoubt({ kind: 'CSV', level: 'remark', problem: 'the input looks like CSV', advice })
  return table
}

function refuseTable(sample: Sample, reason: string): void {
  if (findClearTable(sample) === null) return
  throw rejectWithAdvice(
    `The input looks like CSV, but ${reason}`,
    'Add --input csv to read each row as a JSON object.',
  )
}
