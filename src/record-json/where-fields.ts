/** Reads the values that a field of `--where` has in a record. */
import { memoizeLast } from '../base/memoize-last.ts'
import { FieldPath, findField, type Range } from '../protocol/batch/engine/engine.ts'
import { recordHeaders, recordKey, recordValue } from '../protocol/batch/reader.ts'
import { pathSteps, sourceAt, valueAt } from './json-path.ts'
import { openBrace, openBracket, quote, skipBlanks } from './json-syntax.ts'
import { withoutBlanks } from './json-text.ts'
import { hasUndecodedValue, type RecordView } from './record-view.ts'

/** An integer above 2^53 is a bigint, because a number would round it. */
export type Candidate = string | number | boolean | bigint | null | Container
/** A JSON object or array. Its text is only needed for some operators. */
type Container = { readonly text: () => string }
/** The values of a field: none, one, or several for headers. */
export type Field = (record: RecordView) => readonly Candidate[]

/** The values of a missing header, or of a field that is missing from a JSON object. They equal a bare `null`. */
export const missing: readonly Candidate[] = []
const none: readonly Candidate[] = []

export function compileField(name: string): Field {
  switch (name) {
    case 'key':
      return ({ cursor }) => [partText(recordKey(cursor))]
    case 'value':
      return ({ cursor }) => [partText(recordValue(cursor))]
    case 'partition':
      return ({ partition }) => [partition]
    case 'offset':
      return ({ cursor }) => [cursor.offset()]
    case 'timestamp':
      return ({ cursor }) => [cursor.timestamp()]
  }
  if (name.startsWith('$')) return jsonField(pathSteps(name)!)
  const header = name.slice(name.indexOf('.') + 1)
  return ({ cursor }) => {
    const found = recordHeaders(cursor).filter(({ key }) => key === header)
    return found.length === 0 ? missing : found.map(({ value }) => partText(value))
  }
}

/** Whether a JSON path finds nothing because the value would have to be decoded first. */
export const hidesFields = (record: RecordView): boolean =>
  hasUndecodedValue(record) && parseJson(partText(recordValue(record.cursor))!) === undefined

/** Returns nothing if the path does not exist or the value is not JSON. */
function jsonField(steps: readonly string[]): Field {
  const path = new FieldPath(steps)
  const parseField = compileParsedField(steps)
  const range = { start: 0, end: 0 }
  return (record) => {
    const { bytes, valueStart, valueEnd } = record.cursor
    if (valueStart < 0) return none
    const first = bytes[skipBlanks(bytes, valueStart, valueEnd)]
    if (first !== openBrace && first !== openBracket)
      return steps.length === 0 ? parseField(record) : none
    const search = findField(record.cursor, path, range)
    if (search === 'unusual') return parseField(record)
    if (search === 'absent')
      return canHaveField(first === openBrace ? {} : [], steps[0]) ? missing : none
    const small = readSmallInteger(bytes, range)
    if (small >= 0) return [small]
    const buffer = Buffer.isBuffer(bytes) ? bytes : bufferOf(bytes)
    if (bytes[range.start] === quote) {
      // Only escape sequences need a parser.
      const text = buffer.toString('utf8', range.start + 1, range.end - 1)
      return [text.includes('\\') ? JSON.parse(`"${text}"`) : text]
    }
    const json = buffer.toString('utf8', range.start, range.end)
    const value: unknown = JSON.parse(json)
    const whole =
      typeof value === 'object' && value !== null ? partText(recordValue(record.cursor))! : json
    return [toCandidate(value, whole, () => json)]
  }
}

/** Negative unless the JSON is a few digits, which need neither a string nor a parser. */
function readSmallInteger(bytes: Uint8Array, { start, end }: Range): number {
  let value = end - start > 9 ? -1 : 0
  for (let at = start; at < end && value >= 0; at++) {
    const digit = bytes[at]! - 0x30
    value = digit >= 0 && digit <= 9 ? value * 10 + digit : -1
  }
  return value
}

/** Like `jsonField`, but parses the whole value, whatever it is. */
export function compileParsedField(steps: readonly string[]): Field {
  return ({ cursor }) => {
    const value = recordValue(cursor)
    if (value === null) return []
    const json = bufferOf(value).toString()
    const root = parseJson(json)
    const at = valueAt(root, steps)
    if (at === undefined) return canHaveField(root, steps[0]) ? missing : []
    return [toCandidate(at, json, () => sourceAt(json, steps))]
  }
}

/** `json` is the JSON around the value, and `readSource` returns that of the value itself. */
function toCandidate(value: unknown, json: string, readSource: () => string): Candidate {
  if (mayBeRounded(value, json)) return exactly(readSource())
  if (typeof value !== 'object' || value === null) return value as Candidate
  return { text: () => stringify(value) ?? withoutBlanks(readSource()) }
}

const canHaveField = (root: unknown, name = ''): boolean =>
  typeof root === 'object' && root !== null && (!Array.isArray(root) || /^\d+$/.test(name))

/** Null if the value is nested too deeply: `JSON.stringify` is recursive, unlike `JSON.parse`. */
function stringify(value: object): string | null {
  try {
    return JSON.stringify(value)
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
}

/** The comparisons of a condition read the same value one after the other. */
const parseJson = memoizeLast((json: string): unknown => {
  try {
    return JSON.parse(json)
  } catch {
    return undefined
  }
})

const longNumber = /\d{16}/

const mayBeRounded = (value: unknown, json: string): boolean =>
  typeof value === 'number'
    ? Number.isInteger(value) && !Number.isSafeInteger(value)
    : typeof value === 'object' && value !== null && longNumber.test(json)

export const integer = /^[-+]?\d+$/

const exactly = (json: string): Candidate =>
  integer.test(json) ? BigInt(json) : numeric.test(json) ? Number(json) : withoutBlanks(json)

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

const partText = (part: Uint8Array | null): string | null =>
  part === null ? null : bufferOf(part).toString()

export const textOf = (candidate: Candidate): string =>
  typeof candidate === 'object' && candidate !== null ? candidate.text() : String(candidate)

export const numeric = /^[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)?$/
