/**
 * A condition on records, as `--where` takes it: a part of the record, an operator and a value.
 *
 *   key=user-1       value~^ERROR    header.trace!=abc   partition<3   timestamp>=2026-11-25T09:00
 *   $.user.age>=18   $.tags[0]=red   $.error
 *
 * A part alone means that it exists and is not null. The operators are `=` `!=` `<` `<=` `>` `>=`,
 * and `~` `!~` for regular expressions. If both sides are numbers, they are compared as numbers,
 * otherwise as text. If several headers have the name, one match is enough; `!=` and `!~` mean that
 * none matches.
 */

import { momentForms, parseMoment } from '../base/moment.ts'
import { recordHeaders, recordKey, recordValue } from '../protocol/batch/reader.ts'
import { matchesText } from './json-escapes.ts'
import { pathSteps, sourceAt, valueAt } from './json-path.ts'
import { withoutBlanks } from './json-text.ts'
import type { RecordView } from './record-view.ts'

export type Condition = (record: RecordView) => boolean

/** The text is not a valid condition. The message explains the syntax. */
export class ConditionError extends Error {
  override name = 'ConditionError'
}

/** An integer above 2^53 is a bigint, because a number would round it. */
type Candidate = string | number | boolean | bigint | null | object
/** The values of a field: none, one, or several for headers. */
type Field = (record: RecordView) => readonly Candidate[]

const shape =
  /^(key|value|partition|offset|timestamp|headers?\.[^=!<>~]+|\$[^=!<>~]*)\s*(?:(=|==|!=|~|!~|<=|>=|<|>)\s*(.*))?$/s

type Given = {
  readonly now: number
  /** The option or field that takes the condition, for messages. */
  readonly name: string
}

type Parts = {
  /** Such as `key` or `$.user.id`. */
  readonly field: string
  /** Undefined for a field alone. */
  readonly operator: string | undefined
  readonly wanted: string
}

/** Null if the text does not have the form of a condition. */
export function conditionParts(text: string): Parts | null {
  const match = shape.exec(text.trim())
  if (match === null) return null
  const [, left, operator, right = ''] = match as unknown as [string, string, string?, string?]
  return { field: left.trimEnd(), operator, wanted: unquoted(right) }
}

/** Throws a ConditionError. */
export function parseWhere(text: string, { now, name }: Given): Condition {
  const parts = conditionParts(text)
  if (parts === null) throw refused(text, name)
  const { operator } = parts
  const field = fieldOf(parts.field, text, name)
  if (operator === undefined) return (record) => field(record).some((each) => each !== null)
  const isNegative = operator.startsWith('!')
  const isTime = parts.field === 'timestamp' && !operator.endsWith('~')
  const isCount = ['partition', 'offset'].includes(parts.field) && !operator.endsWith('~')
  if (isCount && !numeric.test(parts.wanted)) {
    throw new ConditionError(`${name} ${parts.field} takes a number, not "${parts.wanted}"`)
  }
  const wanted = isTime ? timestampOf(parts.wanted, { now, name }) : parts.wanted
  const fits = comparison(isNegative ? operator.slice(1) : operator, wanted, text)
  return (record) => field(record).some(fits) !== isNegative
}

/** A number is milliseconds, as records have it. */
function timestampOf(text: string, { now, name }: Given): string {
  if (numeric.test(text)) return text
  const moment = parseMoment(text, now)
  if (moment !== null) return String(moment)
  throw new ConditionError(`${name} timestamp takes ${momentForms}; not "${text}"`)
}

function comparison(
  operator: string,
  wanted: string,
  condition: string,
): (candidate: Candidate) => boolean {
  if (operator === '~') {
    const pattern = regularExpression(wanted, condition)
    return (candidate) => candidate !== null && matchesText(pattern, textOf(candidate))
  }
  const number = numberOf(wanted)
  if (operator === '=' || operator === '==') {
    return (candidate) =>
      textOf(candidate) === wanted ||
      (typeof candidate === 'number' && number !== null && candidate === number)
  }
  return (candidate) => {
    if (candidate === null) return false
    const order = orderOf(candidate, wanted)
    if (operator === '<') return order < 0
    if (operator === '<=') return order <= 0
    return operator === '>' ? order > 0 : order >= 0
  }
}

/** Negative if the candidate comes before the wanted text, 0 if both are equal. */
function orderOf(candidate: Candidate, wanted: string): number {
  const [one, other] = [numberOf(candidate), numberOf(wanted)]
  if (one === null || other === null) return compare(textOf(candidate), wanted)
  if (one !== other || Number.isSafeInteger(one)) return one - other
  // Both may have been rounded to the same number.
  const [exact, exactWanted] = [textOf(candidate), wanted]
  return integer.test(exact) && integer.test(exactWanted)
    ? compare(BigInt(exact), BigInt(exactWanted))
    : 0
}

function fieldOf(name: string, condition: string, option: string): Field {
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
  if (name.startsWith('$')) {
    const steps = pathSteps(name)
    if (steps === null) throw refused(condition, option)
    return jsonField(steps)
  }
  const header = name.slice(name.indexOf('.') + 1)
  return ({ cursor }) =>
    recordHeaders(cursor)
      .filter(({ key }) => key === header)
      .map(({ value }) => partText(value))
}

/** Returns nothing if the path does not exist or the value is not JSON. */
function jsonField(steps: readonly string[]): Field {
  return ({ cursor }) => {
    const value = recordValue(cursor)
    if (value === null) return []
    const json = bufferOf(value).toString()
    let at: unknown
    try {
      at = valueAt(JSON.parse(json), steps)
    } catch {
      return []
    }
    if (at === undefined) return []
    return [mayBeRounded(at, json) ? exactly(sourceAt(json, steps)) : (at as Candidate)]
  }
}

const longNumber = /\d{16}/

const mayBeRounded = (value: unknown, json: string): boolean =>
  typeof value === 'number'
    ? Number.isInteger(value) && !Number.isSafeInteger(value)
    : typeof value === 'object' && value !== null && longNumber.test(json)

const integer = /^[-+]?\d+$/

const exactly = (json: string): Candidate =>
  integer.test(json) ? BigInt(json) : numeric.test(json) ? Number(json) : withoutBlanks(json)

/** Throws a ConditionError that names `origin`, where the expression was given. */
export function regularExpression(source: string, origin: string): RegExp {
  try {
    return new RegExp(source, 'u')
  } catch (cause) {
    throw new ConditionError(`${(cause as Error).message} (in "${origin}")`, { cause })
  }
}

function refused(text: string, name: string): ConditionError {
  const isField = /^[\p{L}_][^\s=!<>~]*\s*[=!<>~]/u.test(text.trim())
  const meant = isField
    ? `; did you mean "$.${text.trim().replace(/\s*([=!<>~]+)\s*/, '$1')}"?`
    : ''
  return new ConditionError(
    `${name} takes a part of the record, an operator and a text (key=a, header.trace!=b, $.user.age>=18, value~^E), not "${text}"${meant}`,
  )
}

const unquoted = (text: string): string => /^"(.*)"$/s.exec(text)?.[1] ?? text

const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

const partText = (part: Uint8Array | null): string | null =>
  part === null ? null : bufferOf(part).toString()

const textOf = (candidate: Candidate): string =>
  typeof candidate === 'object' ? JSON.stringify(candidate) : String(candidate)

const numeric = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i

function numberOf(candidate: Candidate): number | null {
  if (typeof candidate === 'number') return candidate
  if (typeof candidate === 'bigint') return Number(candidate)
  return typeof candidate === 'string' && numeric.test(candidate) ? Number(candidate) : null
}

function compare<T extends string | bigint>(one: T, other: T): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
