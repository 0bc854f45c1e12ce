/**
 * Which branch of a union a plain JSON value means. The decoder asks the same rules as the encoder,
 * and prints the branch's name whenever the bare value could mean another one.
 */
import { shortestFloat } from '../../base/shortest-float.ts'
import {
  isJsonArray,
  isJsonObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
} from '../json-value.ts'
import { readableType } from './readable.ts'
import { type AvroType, isNamed, type RecordType, typeName, type UnionType } from './types.ts'

export interface Choice {
  /** The index of the branch. */
  readonly at: number
  /** The value without the branch's name around it. */
  readonly value: JsonValue
  readonly isNamed?: boolean
}

/**
 * The branch for a value if no other one takes its kind of JSON, as in `["null", "string"]`. It's
 * what `listChoices` and `listDefaultChoices` would find.
 */
export function findOnlyBranch(union: UnionType, value: JsonValue): number | undefined {
  const { only } = indexUnion(union)
  if (typeof value === 'string') return only.string
  if (value === null) return only.null
  if (value instanceof JsonNumber) return only.number
  if (typeof value === 'boolean') return only.boolean
  if (isJsonArray(value)) return only.array
  // A single member may be the name of a branch.
  return value.size === 1 ? undefined : only.object
}

/** The branches that may take the value, best first. Looks only at the top level of the value. */
export function listChoices(union: UnionType, value: JsonValue): Choice[] {
  if (isJsonObject(value)) return listObjectChoices(union, value)
  const ranked: Choice[][] = [[], [], []]
  for (const [at, branch] of union.branches.entries()) {
    if (takesKind(branch, value)) ranked[rankBranch(branch, value)]!.push({ at, value })
  }
  return ranked.flat()
}

/** A field's default has no branch name, and belongs to the first branch that takes it. */
export function listDefaultChoices({ branches }: UnionType, value: JsonValue): Choice[] {
  return branches.flatMap((branch, at) => (takesKind(branch, value) ? [{ at, value }] : []))
}

/** Whether this type is read from that kind of JSON value, such as a string or a number. */
export function takesKind(type: AvroType, value: JsonValue): boolean {
  const { kind } = type
  if (value === null) return kind === 'null'
  if (typeof value === 'boolean') return kind === 'boolean'
  if (isJsonArray(value)) return kind === 'array'
  if (isJsonObject(value)) return kind === 'record' || kind === 'map'
  const isFloat = kind === 'float' || kind === 'double'
  const readable = readableType(type)?.name
  if (value instanceof JsonNumber) {
    const isDecimal = readable === 'decimal' || readable === 'variable-decimal'
    return isFloat || isDecimal || kind === 'int' || kind === 'long'
  }
  if (isFloat) return floatNames.test(value)
  if (kind === 'int' || kind === 'long') return readable !== undefined
  return kind === 'string' || kind === 'enum' || kind === 'bytes' || kind === 'fixed'
}

export const floatNames = /^(NaN|-?Infinity)$/

/** Lower is better: text prefers a string to bytes, and a number the type that keeps its digits. */
function rankBranch(type: AvroType, value: JsonValue): number {
  const { kind } = type
  if (typeof value === 'string') {
    if (kind === 'float' || kind === 'double') return 2
    return (kind === 'bytes' || kind === 'fixed') && readableType(type) === undefined ? 1 : 0
  }
  if (!(value instanceof JsonNumber)) return 0
  const number = Number(value.text)
  if (kind === 'float') return Number(shortestFloat(number)) === number ? 0 : 2
  if (kind === 'double') return value.isInteger && !Number.isSafeInteger(number) ? 1 : 0
  return Object.is(number, -0) && !value.isInteger ? 1 : 0
}

function listObjectChoices(union: UnionType, value: JsonObject): Choice[] {
  const { byName, byShortName } = indexUnion(union)
  const name = value.size === 1 ? value.keys().next().value! : ''
  const unwrap = (at: number | undefined): Choice[] =>
    at === undefined ? [] : [{ at, value: value.get(name)!, isNamed: true }]
  const complete: Choice[] = []
  const withDefaults: Choice[] = []
  for (const [at, branch] of union.branches.entries()) {
    if (branch.kind === 'map') complete.push({ at, value })
    if (branch.kind !== 'record' || !hasFields(branch, value)) continue
    if (branch.fields.length === value.size) complete.push({ at, value })
    else if (branch.fields.every((field) => field.default !== undefined || value.has(field.name))) {
      withDefaults.push({ at, value })
    }
  }
  const choices = [...unwrap(byName.get(name)), ...complete, ...withDefaults]
  if (!byName.has(name)) choices.push(...unwrap(byShortName.get(name)))
  return choices.length > 0 ? choices : findNearestRecord(union, value)
}

/** The record that shares the most fields with the value. Its error is the most useful one. */
function findNearestRecord({ branches }: UnionType, value: JsonObject): Choice[] {
  let nearest: Choice[] = []
  let most = -1
  for (const [at, branch] of branches.entries()) {
    if (branch.kind !== 'record') continue
    const shared = branch.fields.filter(({ name }) => value.has(name)).length
    if (shared > most) [nearest, most] = [[{ at, value }], shared]
  }
  return nearest
}

/**
 * Whether an object with these members could be taken for another branch than `at`. Records with
 * the same fields are all ambiguous, including the first, so that a reader can tell them apart.
 */
export function isAmbiguousObject(union: UnionType, at: number, value: JsonObject): boolean {
  const choices = listObjectChoices(union, value)
  if (choices[0]!.at !== at || choices[0]!.isNamed) return true
  return choices.some((choice) => {
    const other = union.branches[choice.at]!
    return choice.at !== at && other.kind === 'record' && other.fields.length === value.size
  })
}

const fieldNames = new WeakMap<RecordType, ReadonlySet<string>>()

function hasFields(record: RecordType, value: JsonObject): boolean {
  let names = fieldNames.get(record)
  if (names === undefined) {
    names = new Set(record.fields.map(({ name }) => name))
    fieldNames.set(record, names)
  }
  for (const name of value.keys()) if (!names.has(name)) return false
  return true
}

type JsonKind = 'null' | 'boolean' | 'number' | 'string' | 'array' | 'object'

interface UnionIndex {
  readonly only: { readonly [kind in JsonKind]: number | undefined }
  readonly byName: ReadonlyMap<string, number>
  /** Undefined for a name that several namespaces have. */
  readonly byShortName: ReadonlyMap<string, number | undefined>
}

const indexes = new WeakMap<UnionType, UnionIndex>()

export function indexUnion(union: UnionType): UnionIndex {
  const known = indexes.get(union)
  if (known !== undefined) return known
  const byName = new Map(union.branches.map((branch, at) => [typeName(branch), at]))
  const byShortName = new Map<string, number | undefined>()
  for (const [at, branch] of union.branches.entries()) {
    if (!isNamed(branch)) continue
    const { short } = branch.name
    byShortName.set(short, byShortName.has(short) ? undefined : at)
  }
  const index = { only: findOnlyBranches(union), byName, byShortName }
  indexes.set(union, index)
  return index
}

function findOnlyBranches(union: UnionType): UnionIndex['only'] {
  const find = (sample: JsonValue) => {
    const choices = listDefaultChoices(union, sample)
    return choices.length === 1 ? choices[0]!.at : undefined
  }
  return {
    null: find(null),
    boolean: find(true),
    number: find(new JsonNumber('0')),
    // A float takes only some strings.
    string: find('') === find('NaN') ? find('') : undefined,
    array: find([]),
    object: find(new Map()),
  }
}
