/**
 * What a condition of `--where` means. `where-syntax.ts` has the grammar.
 *
 *   key=user-1       value~^ERROR    header.trace!=abc   partition<3   timestamp>=2026-11-25T09:00
 *   $.user.age>=18   $.tags[0]=red   $.error             $.status>=500 and (key=a or key=b)
 *
 * A field alone means that it exists and is not null. Two numbers are ordered as numbers, and two
 * texts as text. A number and a text have no order, unless quotes ask for that of text. If several
 * headers have the name, one match is enough; `!=` and `!~` mean that none matches.
 */

import { memoizeLast } from '../base/memoize-last.ts'
import { momentForms, parseMoment } from '../base/moment.ts'
import { recordHeaders, recordKey, recordValue } from '../protocol/batch/reader.ts'
import { matchesText } from './json-escapes.ts'
import { pathSteps, sourceAt, valueAt } from './json-path.ts'
import { withoutBlanks } from './json-text.ts'
import type { RecordView } from './record-view.ts'
import {
  type Comparison,
  ConditionError,
  type Expression,
  listComparisons,
  parseExpression,
} from './where-syntax.ts'

export { ConditionError }

export type Condition = (record: RecordView) => boolean

/** An integer above 2^53 is a bigint, because a number would round it. */
type Candidate = string | number | boolean | bigint | null | object
/** The values of a field: none, one, or several for headers. */
type Field = (record: RecordView) => readonly Candidate[]

type Given = {
  readonly now: number
  /** The option or field that takes the condition, for messages. */
  readonly name: string
}

/** A comparison in its two steps, so that a read can say which of them no record has passed. */
export interface CompiledComparison {
  readonly read: Field
  readonly isMetBy: (values: readonly Candidate[]) => boolean
  /** False if the comparison would have to order a number against something else. */
  readonly isComparable: (value: Candidate) => boolean
}

/** Throws a ConditionError. */
export function parseWhere(text: string, given: Given): Condition {
  const compile = (expression: Expression): Condition => {
    if (expression.kind === 'comparison') {
      const { read, isMetBy } = compileComparison(expression, text, given)
      return (record) => isMetBy(read(record))
    }
    const parts = expression.parts.map(compile)
    return expression.kind === 'and'
      ? (record) => parts.every((part) => part(record))
      : (record) => parts.some((part) => part(record))
  }
  return compile(parseExpression(text, given.name))
}

/** Whether a valid condition looks into JSON values. */
export const readsJsonFields = (text: string): boolean =>
  listComparisons(parseExpression(text, '')).some(({ field }) => field.startsWith('$'))

/** `text` is the whole condition. Throws a ConditionError. */
export function compileComparison(
  comparison: Comparison,
  text: string,
  given: Given,
): CompiledComparison {
  const { field, operator, isQuoted } = comparison
  const read = compileField(field)
  const isComparable = () => true
  if (operator === undefined) {
    return { read, isComparable, isMetBy: (values) => values.some((value) => value !== null) }
  }
  const isNegative = operator.startsWith('!')
  const meet = (fits: (value: Candidate) => boolean) => (values: readonly Candidate[]) =>
    values.some(fits) !== isNegative
  if (operator.endsWith('~')) {
    const pattern = regularExpression(comparison.wanted, text)
    const fits = (value: Candidate) => value !== null && matchesText(pattern, textOf(value))
    return { read, isComparable, isMetBy: meet(fits) }
  }
  validateValue(comparison, given)
  const wanted = field === 'timestamp' ? timestampOf(comparison.wanted, given) : comparison.wanted
  const number = numberOf(wanted)
  if (operator === '=' || operator === '!=') {
    const fits = (value: Candidate) =>
      textOf(value) === wanted || (typeof value === 'number' && value === number)
    return { read, isComparable, isMetBy: meet(fits) }
  }
  const hasOrder = (value: Candidate) =>
    value !== null &&
    ((numberOf(value) === null) === (number === null) || (isQuoted && typeof value === 'string'))
  const isInOrder = orderings[operator as keyof typeof orderings]
  return {
    read,
    isComparable: hasOrder,
    isMetBy: meet((value) => hasOrder(value) && isInOrder(orderOf(value, wanted))),
  }
}

const orderings = {
  '<': (order: number) => order < 0,
  '<=': (order: number) => order <= 0,
  '>': (order: number) => order > 0,
  '>=': (order: number) => order >= 0,
}

/** A number or a quoted text, then `and` or `or`. */
const unfinished = /^(?:[-+]?\d[\d.]*|"[^"]*"|'[^']*')\s+(and|or|&&|\|\|)(?:\s+(.*))?$/is

/** A further condition on a JSON field, in a syntax that we lack. */
const strayCondition =
  /(?:\s(?:and|or)\b|[&|,;])(?:[\s(!]|not\b){0,20}(?:\$\.[a-z_]|\.[\w-]+\s*[=!<>~])/i

/** Refuses values that can only be mistakes, and that would otherwise be compared as text. */
function validateValue({ field, operator, wanted, isQuoted }: Comparison, { name }: Given): void {
  const [, joiner, rest = ''] = (isQuoted ? null : unfinished.exec(wanted)) ?? []
  const isOrdering = Object.hasOwn(orderings, operator!)
  if (joiner !== undefined && (isOrdering || (field.startsWith('$') && /[=<>~]/.test(rest)))) {
    throw new ConditionError(
      `${name} needs a complete comparison after "${joiner}", such as $.status<300` +
        `${rest === '' ? '' : `, not "${rest}"`}; to compare with the whole text, put it in double quotes`,
    )
  }
  const stray = wanted.search(strayCondition)
  if (stray >= 0 && !isQuoted) {
    throw new ConditionError(
      `${name} can't read "${wanted.slice(stray).trim()}" as a further comparison, such as "and $.ok!=true"` +
        '; to compare with the whole text, put it in double quotes',
    )
  }
  if (['partition', 'offset'].includes(field) && !numeric.test(wanted)) {
    throw new ConditionError(`${name} ${field} takes a number, not "${wanted}"`)
  }
}

/** A number is milliseconds, as records have it. */
function timestampOf(text: string, { now, name }: Given): string {
  if (numeric.test(text)) return text
  const moment = parseMoment(text, now)
  if (moment !== null) return String(moment)
  throw new ConditionError(`${name} timestamp takes ${momentForms}; not "${text}"`)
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

function compileField(name: string): Field {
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
    const at = valueAt(parseJson(json), steps)
    if (at === undefined) return []
    return [mayBeRounded(at, json) ? exactly(sourceAt(json, steps)) : (at as Candidate)]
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
