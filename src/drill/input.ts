/** The records that a drill feeds to the service. */
import { isUtf8 } from 'node:buffer'
import { decodeText } from '../base/text.ts'
import { UserError } from '../base/user-error.ts'
import { findKeyPartition } from '../client/producer/key-partition.ts'
import { readBinaryFile } from '../host/files.ts'
import { createCutter } from '../record-input/cutters.ts'
import { AdvisedInputError, rejectRecord } from '../record-input/input-error.ts'
import { describeInvalidJson } from '../record-input/invalid-json.ts'
import type { InputOptions } from '../record-input/options.ts'
import { listPieces } from '../record-input/pieces.ts'
import { chooseReading, type Reading } from '../record-input/reading.ts'
import { AdvisedError } from '../record-json/advised-error.ts'
import { isJson, membersOf } from '../record-json/json-text.ts'
import { readKcatJson } from '../record-json/kcat-json.ts'
import { listMemberNames } from '../record-json/object-kind.ts'
import { formatPart, readRecordJson, type WrittenRecord } from '../record-json/record-json.ts'
import type { Content } from './judge/recording.ts'

export interface InputRecord extends Content {
  readonly topic: string
  readonly bytes: WrittenRecord
  /** The record as `readRecordJson` takes it, and where it came from. */
  readonly json: string
  readonly origin: string
}

/** Each drill needs records before, during and after its fault. Fewer are expanded. */
export const recordsMin = 10
const recordsMax = 20_000

/** Reads `TOPIC=FILE` arguments, and interleaves the files so that they end together. */
export function readInput(reads: readonly string[]): InputRecord[] {
  const topics = new Set<string>()
  const spread = reads.flatMap((argument) => {
    const [, topic, file] = /^([^=]+)=(.+)$/s.exec(argument) ?? []
    if (topic === undefined || file === undefined) {
      throw new UserError(
        `--reads must be TOPIC=FILE, such as orders=orders.jsonl, not "${argument}"`,
      )
    }
    if (topics.has(topic)) throw new UserError(`--reads names ${topic} twice; join the files`)
    topics.add(topic)
    const records = readFile(topic, file)
    return records.map((record, index) => ({ record, position: index / records.length }))
  })
  if (spread.length > recordsMax) {
    throw new UserError(
      `a drill takes at most ${recordsMax} input records, not ${spread.length}; about 200 work well`,
    )
  }
  return spread.sort((a, b) => a.position - b.position).map(({ record }) => record)
}

function readFile(topic: string, file: string): InputRecord[] {
  const text = readText(file)
  let pieces: Piece[]
  try {
    pieces = splitRecords(text)
  } catch (error) {
    throw error instanceof UserError ? new UserError(`${file}: ${dropInputHint(error)}`) : error
  }
  if (pieces.length === 0) throw new UserError(`${file} has no records`)
  if (pieces.length > recordsMax) {
    throw new UserError(
      `${file} has ${pieces.length} records, and a drill takes at most ${recordsMax}; about 200 work well`,
    )
  }
  return pieces.map(({ text, line }) => parseRecord(topic, text, `${file}, line ${line}`))
}

export function parseRecord(topic: string, json: string, origin: string): InputRecord {
  try {
    const bytes = readRecordJson(withoutSchemaNames(json))
    return { topic, bytes, json, origin, key: toText(bytes.key), value: toText(bytes.value) }
  } catch (error) {
    throw new UserError(`${origin}: ${dropInputHint(error as Error)}`)
  }
}

export function readText(file: string): string {
  try {
    return decodeText(readBinaryFile(file), file)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    if (error instanceof SyntaxError) throw new UserError(message)
    throw new UserError(`can't read ${file}: ${code === 'ENOENT' ? 'no such file' : message}`)
  }
}

interface Piece {
  readonly text: string
  readonly line: number
}

const options: InputOptions = {
  origin: 'stream',
  format: 'auto',
  key: { kind: 'none' },
  encoding: 'utf-8',
}

/** Splits the text into JSON records as `jackdaw produce` does, but skips blank lines. */
function splitRecords(text: string): Piece[] {
  const bytes = Buffer.from(text)
  const ignore = () => {}
  const reading: Reading = hasArrayPerLine(text)
    ? { framing: 'json', lineArrays: 'none', meaning: 'value', key: options.key, reason: 'content' }
    : chooseReading(options, { bytes, isComplete: true, isFile: true }, ignore)!
  const { framing, meaning } = reading
  if (framing === 'lines') refuseBrokenJson(text)
  return [...listPieces(bytes, createCutter(reading, options, ignore))]
    .filter((piece) => framing === 'json' || piece.bytes.toString().trim() !== '')
    .map(({ bytes: piece, line }) => {
      if (meaning === 'kcat') return { text: convertKcat(piece, line), line }
      const value = piece.toString()
      return { text: meaning === 'record' ? value : JSON.stringify({ value }), line }
    })
}

/** A drill keeps each record as JSON, from which it makes variants. */
function convertKcat(json: Buffer, line: number): string {
  const format = (part: Uint8Array | null) => formatPart(part && Buffer.from(part))
  try {
    const { partition, timestamp, key, value, headers } = readKcatJson(json)
    const list = headers.map(
      (header) => `{"key":${JSON.stringify(header.key)},"value":${format(header.value)}}`,
    )
    return `{"partition":${partition},"timestamp":${timestamp ?? -1},"key":${format(key)},"value":${format(value)},"headers":[${list}]}`
  } catch (error) {
    throw rejectRecord(line, error as Error)
  }
}

/** A service may expect an array in each record, and a drill has no `--input plain` to say so. */
function hasArrayPerLine(text: string): boolean {
  const [first = '', second] = text.trim().split(/[\n\r]+/, 2)
  return second !== undefined && first.startsWith('[') && isJson(first)
}

/** As plain text, such lines would reach the service as malformed records. */
function refuseBrokenJson(input: string): void {
  const lines = input
    .split(/\r\n|\r|\n/)
    .map((text, index) => ({ text, line: index + 1 }))
    .filter(({ text }) => text.trim() !== '')
  const { text, line } = lines[0] ?? { text: '0', line: 1 }
  if (isJson(text)) return
  if (/^\s*(\{|\[\s*\{)/.test(text))
    throw new UserError(describeInvalidJson(Buffer.from(text), line)!)
  if (lines.filter((piece) => listMemberNames(piece.text) !== null).length > lines.length / 2) {
    throw new UserError(`Line ${line} isn't JSON, unlike most lines; remove it, or move it down`)
  }
}

/** A drill has no such option. */
const dropInputHint = (error: Error): string =>
  error instanceof AdvisedError || error instanceof AdvisedInputError
    ? error.withoutInputAdvice
    : error.message

const isSchemaName = ({ name }: { readonly name: string }): boolean =>
  /^(keySchema|valueSchema|mixedSchemas)$/.test(name)

/** `jackdaw consume` adds them. Here the topic's schema applies instead. */
function withoutSchemaNames(json: string): string {
  if (listMemberNames(json) === null) return json
  const members = membersOf(json.trim()).filter((member) => !isSchemaName(member))
  return `{${members.map(({ name, text }) => `${JSON.stringify(name)}:${text}`).join(',')}}`
}

/** Latin-1 keeps different bytes different. */
export function toText(bytes: Uint8Array | null): string | null {
  return bytes && Buffer.from(bytes).toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}

/** `index` spreads the records that have neither a key nor a partition. */
export function choosePartition({ bytes }: InputRecord, index: number, count: number): number {
  // A drill's temporary cluster has no client settings.
  return (bytes.key && findKeyPartition({}, count, bytes.key)) ?? (bytes.partition ?? index) % count
}

/** Encodes a record if its topic has a schema. A text says why the record doesn't fit. */
export type Encoder = (record: InputRecord) => InputRecord | string

/** Uses the schemas of the `--apply` file. */
export async function createEncoder(
  topicFile: string | null,
  registryUrl: string | null,
): Promise<Encoder> {
  const encodeRecord =
    topicFile === null || registryUrl === null
      ? null
      : await (await import('../operations/apply/apply.ts')).createRecordEncoder(
          topicFile,
          registryUrl,
        )
  return (record) => {
    const { topic, bytes, json, origin } = record
    const encoded = encodeRecord?.(topic, { value: bytes, json, path: [] }) ?? null
    if (encoded === null && membersOf(json.trim()).some(isSchemaName))
      return `${origin} was decoded with a schema; declare the schema of ${topic} with --apply`
    if (typeof encoded === 'string') return `${origin}: ${encoded}`
    return encoded === null ? record : { ...record, bytes: encoded }
  }
}

export const encodeInput = (records: readonly InputRecord[], encode: Encoder): InputRecord[] =>
  records.map((record) => {
    const encoded = encode(record)
    if (typeof encoded === 'string') throw new UserError(encoded)
    return encoded
  })

/**
 * A bad record to send just before `next`. Its key has the same shape but belongs to no other
 * record, so that a service may delete or overwrite what it has stored under that key.
 */
export function makeBadRecord(
  kind: 'malformed' | 'tombstone',
  next: InputRecord,
  input: readonly InputRecord[],
): InputRecord {
  const key = next.bytes.key && varyKey(next.bytes.key, input)
  const isJsonValue = /^[[{]/.test(toText(next.bytes.value) ?? '')
  const text = isJsonValue
    ? '{"jackdaw": "this record is cut'
    : 'malformed record from jackdaw drill'
  const value = kind === 'tombstone' ? null : Buffer.from(text)
  return { ...next, bytes: { ...next.bytes, key, value }, key: toText(key), value: toText(value) }
}

/** Digits stay digits, and hexadecimal stays hexadecimal. */
const alphabets = ['0123456789', 'abcdef', 'ABCDEF', 'ghijklmnopqrstuvwxyz', 'GHIJKLMNOPQRSTUVWXYZ']

function varyKey(original: Uint8Array, input: readonly InputRecord[]): Uint8Array {
  const used = new Set(input.map(({ bytes }) => toText(bytes.key)))
  const key = Buffer.from(original)
  const isBinary = key.some((byte) => byte < 0x20)
  const numbered = isBinary ? null : varyNumber(key, used)
  if (numbered !== null) return numbered
  for (let at = key.length - 1; at >= 0; at--) {
    const alphabet = alphabets.find((letters) =>
      letters.includes(String.fromCharCode(original[at]!)),
    )
    // Even steps below 0x80 keep a varint's sign and length.
    const binary = Array.from({ length: 64 }, (_, step) => step * 2)
    for (const byte of alphabet ? Buffer.from(alphabet).reverse() : isBinary ? binary : []) {
      key[at] = byte
      if (!used.has(toText(key))) return key
    }
    key[at] = original[at]!
  }
  return Buffer.concat([key, Buffer.from('0')])
}

/**
 * Changes the key's last number, without a leading zero that would parse as another record's key.
 */
function varyNumber(key: Buffer, used: ReadonlySet<string | null>): Buffer | null {
  const text = key.toString('latin1')
  const last = [...text.matchAll(/\d+/g)].at(-1)
  if (last === undefined) return null
  const [digits] = last
  for (let step = 0; ; step++) {
    const number =
      step < 10
        ? `${digits.slice(0, -1)}${9 - step}`
        : `${BigInt(digits) + BigInt(step)}`.padStart(digits.length, '0')
    const varied = `${text.slice(0, last.index)}${number}${text.slice(last.index + digits.length)}`
    const bytes = Buffer.from(varied, 'latin1')
    if (!used.has(toText(bytes))) return bytes
  }
}
