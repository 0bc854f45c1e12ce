/**
 * A record as one line of JSON, without loss: console-producer reads what console-consumer writes.
 * Bytes are a string if they are UTF-8, otherwise `{"base64": "…"}`. A `timestamp` is in ms, or −1
 * for none. `leaderEpoch` is −1 if the record's format has none.
 *
 *   {"topic":"orders","partition":0,"offset":7,"leaderEpoch":0,"timestamp":1764056400000,
 *    "timestampType":"CreateTime","key":"k","value":"v","headers":[{"key":"trace","value":"1"}]}
 *
 * The producer also takes a JSON value in place of a string, and an object in place of the headers:
 *
 *   {"value":{"status":200},"headers":{"trace":"1"}}
 */
import { isUtf8 } from 'node:buffer'
import { nearest } from '../base/nearest.ts'
import type { Header } from '../protocol/batch/headers.ts'
import { AdvisedError, adviseOnDownload, valuesAdvice } from './advised-error.ts'
import { containerText } from './json-container.ts'
import { elementsOf, isSameJson, membersOf, withoutBlanks } from './json-text.ts'

/** The fields that a producer can set. The broker sets offset, leader epoch and timestamp type. */
export type WrittenRecord = {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly Header[]
  /** In milliseconds. Null lets the producer choose. */
  readonly timestamp: number | null
  /** Null lets the partitioner choose. */
  readonly partition: number | null
}

const fields = new Set([
  'topic',
  'partition',
  'offset',
  'leaderEpoch',
  'timestamp',
  'timestampType',
  'key',
  'value',
  'headers',
  // The exact text of embedded JSON that had line breaks or whitespace around it, and of a key
  // that jq would spell in another way.
  'keyText',
  'valueText',
])

/** Only a producer that has a schema registry can write a record with these. */
const schemaFields = new Set(['keySchema', 'valueSchema', 'mixedSchemas'])

/** The consumer printed these parts in a format that doesn't keep their bytes. */
const formatFields = new Set(['keyFormat', 'valueFormat'])

export const recordFields: ReadonlySet<string> = new Set([
  ...fields,
  ...schemaFields,
  ...formatFields,
])

/**
 * Parses a line of `RecordJsonWriter`. Missing fields are null. Throws an Error that describes the
 * fault.
 */
export function readRecordJson(text: string): WrittenRecord {
  if (!isObject(parseLine(text))) throw notRecord()
  // Like JSON.parse, takes the last one of duplicate members.
  return readRecordMembers(new Map(membersOf(text).map((member) => [member.name, member.text])))
}

/** The same for the members of a record, each as valid JSON. */
export function readRecordMembers(record: ReadonlyMap<string, string>): WrittenRecord {
  for (const name of record.keys()) {
    if (schemaFields.has(name)) throw decodedRecord(name)
    if (formatFields.has(name)) {
      throw new AdvisedError(
        `it was decoded as ${record.get(name)}; consume it without a format to copy its bytes, or remove "${name}" to write the text`,
      )
    }
    if (!fields.has(name)) throw unknownField(name)
  }
  return {
    key: readExactPart(record, 'key'),
    value: readExactPart(record, 'value'),
    headers: headersOf(record.get('headers')),
    ...readPlace(record.get('partition'), record.get('timestamp')),
  }
}

/** Parses the JSON of a partition and a timestamp. */
export function readPlace(
  partition: string | undefined,
  timestamp: string | undefined,
): Pick<WrittenRecord, 'partition' | 'timestamp'> {
  const isTimeless = timestamp !== undefined && JSON.parse(timestamp) === -1
  return {
    timestamp: isTimeless ? null : wholeOf(timestamp, 'timestamp'),
    partition: wholeOf(partition, 'partition'),
  }
}

/** Whether a JSON text has a key or a value of a record, and no field that a record lacks. */
export function isRecordJson(text: string): boolean {
  const json = parseLine(text)
  if (!isObject(json)) return false
  const names = Object.keys(json)
  return names.every((name) => recordFields.has(name)) && ('key' in json || 'value' in json)
}

function unknownField(name: string): Error {
  const meant = nearest(name, fields)
  const advice =
    meant === null
      ? `put your own JSON into "value", as in {"value": {"${name}": …}}`
      : `write "${meant}"`
  const problem = `a record has no field "${name}"`
  return (
    adviseOnDownload(problem, [name]) ?? new AdvisedError(`${problem}; ${advice}`, valuesAdvice)
  )
}

function decodedRecord(name: string): Error {
  return new AdvisedError(
    `it was decoded with a schema; add --schema latest to encode it again, or remove "${name}" to write the JSON as text`,
  )
}

/** Prefers `keyText` or `valueText`, unless someone has edited the JSON beside it. */
function readExactPart(record: ReadonlyMap<string, string>, name: string): Uint8Array | null {
  const text = record.get(name)
  const exact = record.get(`${name}Text`)
  if (text === undefined || exact === undefined) return readPartJson(text, name)
  const bytes = readPartJson(exact, `${name}Text`)
  const json = bytes && containerText(bytes)
  if (json === null) throw new Error(`"${name}Text" must be the text of a JSON object or array`)
  return isSameJson(json, text) ? bytes : readPartJson(text, name)
}

const notRecord = () =>
  new AdvisedError(
    'a record is an object, such as {"value": "…"}',
    '; --input plain takes lines of text',
  )

function parseLine(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw text.startsWith('{') ? error : notRecord()
  }
}

/**
 * The bytes of a string, or of `{"base64": "…"}`. Any other JSON keeps its text, so that numbers
 * keep all their digits.
 */
export function readPartJson(text: string | undefined, name: string): Uint8Array | null {
  if (text === undefined || text === 'null') return null
  if (text.startsWith('"')) return Buffer.from(parseString(text, name))
  const base64 = base64In(text)
  // If a value spans several lines, a program such as `jq` has formatted the record, so its blanks
  // are removed.
  if (base64 === null) return Buffer.from(/[\n\r]/.test(text) ? withoutBlanks(text) : text)
  const bytes = Buffer.from(base64, 'base64')
  // Node ignores invalid characters in base64, which would silently change the record.
  if (bytes.toString('base64') !== base64) throw new Error(`"${name}" is not valid base64`)
  return bytes
}

/** UTF-8 would replace a lone surrogate with U+FFFD, and so silently change the record. */
function parseString(json: string, name: string): string {
  const text = JSON.parse(json) as string
  if (!/\p{Surrogate}/u.test(text)) return text
  throw new Error(`"${name}" has half of a surrogate pair, which UTF-8 can't store`)
}

/** The JSON for a key, a value or a header value. */
export function formatPart(bytes: Buffer | null): string {
  if (bytes === null) return 'null'
  return JSON.stringify(isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') })
}

/** The content of `{"base64": "…"}`. Null for any other JSON. */
export function base64In(json: string): string | null {
  if (!/^\{\s*"base64"/.test(json)) return null
  const members = membersOf(json)
  if (members.length !== 1 || !members[0]!.text.startsWith('"')) return null
  return JSON.parse(members[0]!.text) as string
}

function headersOf(text: string | undefined): Header[] {
  if (text === undefined) return []
  if (text.startsWith('{')) {
    return membersOf(text).map((header) => ({
      key: header.name,
      value: readPartJson(header.text, header.name),
    }))
  }
  if (!text.startsWith('[')) throw new Error('"headers" must be a list or an object')
  return elementsOf(text).map((element) => {
    ensureObject(JSON.parse(element), 'a header must be an object with key and value')
    const header = new Map(membersOf(element).map((member) => [member.name, member.text]))
    const unknown = [...header.keys()].find((name) => name !== 'key' && name !== 'value')
    if (unknown !== undefined) {
      const problem = `a header has no field "${unknown}", only "key" and "value"`
      throw (
        adviseOnDownload(problem, [unknown]) ??
        new AdvisedError(`${problem}. Rename it`, valuesAdvice)
      )
    }
    const key = header.get('key') ?? ''
    if (!key.startsWith('"')) throw new Error('the key of a header must be a string')
    return { key: parseString(key, 'key'), value: readPartJson(header.get('value'), 'value') }
  })
}

function wholeOf(text: string | undefined, name: string): number | null {
  if (text === undefined || text === 'null') return null
  const number: unknown = JSON.parse(text)
  if (!Number.isSafeInteger(number) || (number as number) < 0) {
    throw new Error(`"${name}" must be a whole number that is not negative`)
  }
  return number as number
}

function ensureObject(value: unknown, rule: string): void {
  if (!isObject(value)) throw new Error(rule)
}

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
