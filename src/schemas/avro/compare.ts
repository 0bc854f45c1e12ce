/**
 * Whether a reader's schema can read the data of a writer's. The kinds, paths and messages are
 * those of Apache Avro's SchemaCompatibility, which Confluent's registry passes on.
 */
import { type CompareOptions, type Difference, SchemaError } from '../format.ts'
import { differenceText, type Mismatch, type MismatchKind } from './difference-text.ts'
import { fieldText } from './parse.ts'
import { typeText } from './print.ts'
import {
  type AvroType,
  type EnumType,
  isNamed,
  type NamedType,
  type RecordField,
  type RecordType,
  type UnionType,
} from './types.ts'

export function differencesBetween(
  reader: AvroType,
  writer: AvroType,
  options: CompareOptions,
): Difference[] {
  try {
    const mismatches = new Comparison().types(reader, writer, start)
    return mismatches.map((mismatch) => differenceText(mismatch, options.reader))
  } catch (error) {
    if (!(error instanceof SchemaError || error instanceof RangeError)) throw error
    const message = `Unexpected exception during compatibility check: ${error.message}`
    const advice = `The schemas cannot be compared: ${error.message}.`
    return [{ kind: 'TYPE_MISMATCH', path: '/', isCompatible: false, message, advice }]
  }
}

/** The way to a type, from the last step back to the first. */
interface Place {
  readonly step: string | number
  readonly parent: Place | undefined
  /** The name, if the step leads into a field. */
  readonly field?: string
}

const start: Place = { step: '', parent: undefined }
const inside = (parent: Place, step: string | number): Place => ({ step, parent })

// A schema of 1 MB can name so many types that comparing each with each takes minutes. Passing on a
// mismatch is a step too.
const stepsMax = 300_000
// Types that are used twice double their mismatches at each level.
const mismatchesMax = 1000

class Comparison {
  /** Pairs of named types. The others are part of one of these. */
  readonly #done = new Map<AvroType, Map<AvroType, Mismatch[]>>()
  #steps = 0

  types(reader: AvroType, writer: AvroType, place: Place): Mismatch[] {
    if (++this.#steps > stepsMax) throw new SchemaError('there are too many types to compare')
    if (!isNamed(reader) || !isNamed(writer)) return this.#compare(reader, writer, place)
    const done = this.#done.get(reader) ?? new Map<AvroType, Mismatch[]>()
    const known = done.get(writer)
    if (known !== undefined) return known
    this.#done.set(reader, done)
    // Recursive types are compatible unless something else in them is not.
    done.set(writer, [])
    const mismatches = this.#compare(reader, writer, place).slice(0, mismatchesMax)
    this.#steps += mismatches.length
    done.set(writer, mismatches)
    return mismatches
  }

  #compare(reader: AvroType, writer: AvroType, place: Place): Mismatch[] {
    if (writer.kind === 'union') {
      if (reader.kind === 'union') return this.#unions(reader, writer, place)
      return writer.branches.flatMap((branch, at) => this.types(reader, branch, inside(place, at)))
    }
    if (reader.kind === 'union') {
      const isKnown = reader.branches.some((each) => this.types(each, writer, start).length === 0)
      return isKnown ? [] : [missingBranch(writer, place)]
    }
    if (reader.kind === 'array' && writer.kind === 'array') {
      return this.types(reader.items, writer.items, inside(place, 'items'))
    }
    if (reader.kind === 'map' && writer.kind === 'map') {
      return this.types(reader.values, writer.values, inside(place, 'values'))
    }
    if (isNamed(reader) && reader.kind === writer.kind) {
      return [
        ...compareNames(reader, writer as NamedType, place),
        ...this.#named(reader, writer, place),
      ]
    }
    if (reader.kind === writer.kind || canBecome(writer, reader)) return []
    const detail =
      `reader type: ${reader.kind.toUpperCase()} not compatible with ` +
      `writer type: ${writer.kind.toUpperCase()}`
    return [mismatch('TYPE_MISMATCH', place, detail)]
  }

  #unions(reader: UnionType, writer: UnionType, place: Place): Mismatch[] {
    return writer.branches.flatMap((branch, at) =>
      this.types(reader, branch, start).length === 0
        ? []
        : [missingBranch(branch, inside(place, at))],
    )
  }

  #named(reader: NamedType, writer: AvroType, place: Place): Mismatch[] {
    if (reader.kind === 'record') return this.#fields(reader, writer as RecordType, place)
    if (reader.kind === 'enum') return compareSymbols(reader, writer as EnumType, place)
    if (writer.kind !== 'fixed' || reader.size === writer.size) return []
    const detail = `expected: ${writer.size}, found: ${reader.size}`
    return [mismatch('FIXED_SIZE_MISMATCH', inside(place, 'size'), detail)]
  }

  #fields(reader: RecordType, writer: RecordType, place: Place): Mismatch[] {
    const writerFields = new Map(writer.fields.map((field) => [field.name, field]))
    return reader.fields.flatMap((field, at) => {
      const here = { step: at, parent: inside(place, 'fields'), field: field.name }
      const source = writerField(field, at, writerFields, writer)
      if (source !== undefined) return this.types(field.type, source.type, inside(here, 'type'))
      if (field.default !== undefined) return []
      // Avro compares an enum with a default of its own to the whole record.
      if (field.type.kind === 'enum' && field.type.default !== undefined) {
        return this.types(field.type, writer, inside(here, 'type'))
      }
      return [mismatch('READER_FIELD_MISSING_DEFAULT_VALUE', here, field.name)]
    })
  }
}

function writerField(
  field: RecordField,
  at: number,
  writerFields: ReadonlyMap<string, RecordField>,
  writer: RecordType,
): RecordField | undefined {
  if (field.aliases.length === 0) return writerFields.get(field.name)
  const found = [field.name, ...field.aliases].flatMap((name) => writerFields.get(name) ?? [])
  if (found.length < 2) return found[0]
  throw new SchemaError(
    `Reader record field ${fieldText(field, at)} matches multiple fields in writer record schema ` +
      typeText(writer),
  )
}

function compareNames(reader: NamedType, writer: NamedType, place: Place): Mismatch[] {
  const { short, full } = writer.name
  // An alias without a namespace does not count in a type that has one.
  const hasAlias = reader.aliases.some(
    (alias) =>
      alias.full === full && (alias.namespace !== undefined || reader.name.namespace === undefined),
  )
  if (reader.name.short === short || hasAlias) return []
  return [mismatch('NAME_MISMATCH', inside(place, 'name'), `expected: ${full}`)]
}

function compareSymbols(reader: EnumType, writer: EnumType, place: Place): Mismatch[] {
  if (reader.default !== undefined) return []
  const known = new Set(reader.symbols)
  const missing = writer.symbols.filter((symbol) => !known.has(symbol)).sort()
  if (missing.length === 0) return []
  return [mismatch('MISSING_ENUM_SYMBOLS', inside(place, 'symbols'), `[${missing.join(', ')}]`)]
}

const promotions: { readonly [writer: string]: readonly string[] } = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
}

/** Whether each value of the writer's type also is one of the reader's. */
const canBecome = (writer: AvroType, reader: AvroType): boolean =>
  promotions[writer.kind]?.includes(reader.kind) === true

const missingBranch = (writer: AvroType, place: Place): Mismatch =>
  mismatch(
    'MISSING_UNION_BRANCH',
    place,
    `reader union lacking writer type: ${writer.kind.toUpperCase()}`,
  )

function mismatch(kind: MismatchKind, place: Place, detail: string): Mismatch {
  const steps: (string | number)[] = []
  const fields: string[] = []
  for (let at: Place | undefined = place; at !== undefined; at = at.parent) {
    steps.unshift(at.step)
    if (at.field !== undefined) fields.unshift(at.field)
  }
  return { kind, path: steps.join('/') || '/', detail, fields: fields.join('.') }
}
