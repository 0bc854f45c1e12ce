/** Reads Avro's binary encoding as JSON. Each type is compiled into a function once. */
import { isUtf8 } from 'node:buffer'
import { shortestFloat } from '../../base/shortest-float.ts'
import {
  type Place,
  readVarint,
  readVarlong,
  readVarlongExactly,
  VarintError,
} from '../../base/varint.ts'
import { DataError, type JsonForm, LimitError, UnprintableError } from '../format.ts'
import { doubleText, quoted, quotedForStream } from '../java-json.ts'
import { JsonNumber, type JsonObject, parseJson } from '../json-value.ts'
import { unscaledText } from '../unscaled.ts'
import { findBranch } from './encode.ts'
import { javaMapOrder } from './java-map.ts'
import { readableText, readableType } from './readable.ts'
import { type AvroType, type EnumType, type RecordType, typeName, type UnionType } from './types.ts'
import { indexUnion, isAmbiguousObject, takesKind } from './unions.ts'

export interface Source extends Place {
  bytes: Buffer
  /** How deep records are nested here. */
  depth: number
  /** Values that took no bytes. */
  emptyValues: number
  /**
   * Whether encoding the plain JSON is certain to give the same bytes. Anything unusual clears it,
   * such as a padded number, several blocks, or a union whose branch has to be worked out.
   */
  isCanonical: boolean
}

export type ReadJson = (source: Source) => string

export function compileReader(type: AvroType, form: JsonForm): ReadJson {
  return new Compiler(form).read(type)
}

/** The value of a whole record. Confluent's tools never print the branch of a top-level union. */
export function compileRecordReader(type: AvroType, form: JsonForm): ReadJson {
  if (type.kind !== 'union' || form === 'plain') return compileReader(type, form)
  const compiler = new Compiler(form)
  return union(type.branches.map((branch) => compiler.read(branch)))
}

export function sourceOf(data: Uint8Array): Source {
  const bytes = Buffer.isBuffer(data)
    ? data
    : Buffer.from(data.buffer, data.byteOffset, data.length)
  return { bytes, position: 0, end: bytes.length, depth: 0, emptyValues: 0, isCanonical: true }
}

/** So deep can records be nested in their own kind, as in a linked list. */
export const recordDepthMax = 1000
/** The parser of JSON has a limit of its own. */
const canonicalDepthMax = 16
// Arrays of nulls need no bytes, so a few bytes can name billions of them.
const emptyValuesMax = 100_000

class Compiler {
  readonly #isPlain: boolean
  readonly #quoted: (text: string) => string
  readonly #records = new Map<RecordType, ReadJson>()

  constructor(form: JsonForm) {
    this.#isPlain = form === 'plain'
    this.#quoted = form === 'standard' ? quotedForStream : quoted
  }

  read(type: AvroType): ReadJson {
    switch (type.kind) {
      case 'union':
        return union(type.branches.map((_, at) => this.#branch(type, at)))
      case 'record':
        return this.#record(type)
      case 'enum':
        return compileEnum(type)
      case 'array':
        return compileArray(this.read(type.items))
      case 'map':
        return this.#map(this.read(type.values))
      case 'null':
        return counted('null')
      case 'boolean':
        return (source) => this.#boolean(readByte(source))
      case 'float':
      case 'double':
        return this.#float(type.kind)
      case 'int':
      case 'long':
        return this.#integer(type)
      case 'string':
        return (source) => readText(source, this.#quoted, this.#isPlain)
      default:
        return this.#bytes(type)
    }
  }

  #map(value: ReadJson): ReadJson {
    const json = this.#quoted
    const isPlain = this.#isPlain
    return (source) => {
      const members: [string, string][] = []
      readBlocks(source, () => members.push([readString(source, isPlain), value(source)]))
      if (new Set(members.map(([key]) => key)).size < members.length) source.isCanonical = false
      const ordered = isPlain ? members : javaMapOrder(members)
      return `{${ordered.map(([key, text]) => `${json(key)}:${text}`).join()}}`
    }
  }

  #branch(type: UnionType, at: number): ReadJson {
    const branch = type.branches[at]!
    const read = this.read(branch)
    if (branch.kind === 'null') return read
    const start = `{${quoted(typeName(branch))}:`
    if (!this.#isPlain) return (source) => `${start}${read(source)}}`
    const hasRivals = type.branches.some((other) => other !== branch && other.kind !== 'null')
    let isAmbiguous: ((json: string) => boolean) | undefined
    return (source) => {
      const json = read(source)
      isAmbiguous ??= compileAmbiguityTest(type, at)
      const isNamed = isAmbiguous(json)
      if (isNamed || hasRivals) source.isCanonical = false
      return isNamed ? `${start}${json}}` : json
    }
  }

  /** Compiled on first use, because a record can contain itself. */
  #record(type: RecordType): ReadJson {
    const known = this.#records.get(type)
    if (known !== undefined) return known
    let fields: ReadJson | undefined
    const read: ReadJson = (source) => {
      if (++source.depth > recordDepthMax)
        throw new LimitError(`records are nested deeper than ${recordDepthMax}`)
      if (source.depth > canonicalDepthMax) source.isCanonical = false
      fields ??= this.#fields(type)
      const json = fields(source)
      source.depth--
      return json
    }
    this.#records.set(type, read)
    return read
  }

  #fields(type: RecordType): ReadJson {
    if (type.fields.length === 0) return counted('{}')
    const names = type.fields.map((field, at) => `${at === 0 ? '{' : ','}${quoted(field.name)}:`)
    const steps = type.fields.map((field) => ({ name: field.name, read: this.read(field.type) }))
    const read: ReadJson = (source) => {
      let json = ''
      for (let at = 0; at < steps.length; at++) json += names[at] + readField(steps[at]!, source)
      return `${json}}`
    }
    if (!this.#isPlain || readableType(type) === undefined) return read
    return (source) => {
      const { position } = source
      source.isCanonical = false
      const scale = readVarint(source)
      const decimal = unscaledText(readBytes(source, readLength(source)), scale)
      if (decimal !== undefined) return decimal
      source.position = position
      return read(source)
    }
  }

  #boolean(byte: number): string {
    if (byte > 1 && this.#isPlain) fail(`expected a boolean, got the byte ${byte}`)
    return String(byte === 1)
  }

  #integer(type: AvroType): ReadJson {
    const readable = this.#isPlain ? readableType(type) : undefined
    const read: (source: Source) => number | bigint = type.kind === 'int' ? readInt : readLong
    if (readable === undefined) return (source) => String(read(source))
    return (source) => readableText(readable, read(source))
  }

  #bytes(type: AvroType): ReadJson {
    const readable = this.#isPlain ? readableType(type) : undefined
    const size = type.kind === 'fixed' ? type.size : undefined
    const read = (source: Source) => readBytes(source, size ?? readLength(source))
    if (readable !== undefined) {
      return (source) => {
        source.isCanonical = false
        return readableText(readable, read(source))
      }
    }
    return (source) => {
      if (size === 0) countEmpty(source)
      return this.#quoted(read(source).toString('latin1'))
    }
  }

  /** `standard` prints floats as doubles, as Java does: 0.10000000149011612. */
  #float(kind: 'float' | 'double'): ReadJson {
    const read = kind === 'float' ? readFloat : readDouble
    if (!this.#isPlain) return (source) => doubleText(read(source))
    const exactMax = kind === 'float' ? 2 ** 24 : 2 ** 53
    return (source) => {
      const value = read(source)
      // NaN has many encodings, and the encoder refuses an integer that it would have to round.
      if (!(Math.abs(value) < exactMax)) source.isCanonical = false
      if (!Number.isFinite(value)) return `"${value}"`
      if (Object.is(value, -0)) return '-0.0'
      return kind === 'float' ? shortestFloat(value) : String(value)
    }
  }
}

/**
 * Returns a test for whether the JSON of a branch needs the branch's name to be read back. The
 * schema alone settles the common cases, so that their values aren't parsed again.
 */
function compileAmbiguityTest(type: UnionType, at: number): (json: string) => boolean {
  const branch = type.branches[at]!
  const others = type.branches.filter((other) => other !== branch)
  if (branch.kind === 'array' || branch.kind === 'boolean') return () => false
  if (branch.kind === 'map') {
    const hasRecords = others.some(({ kind }) => kind === 'record')
    const starts = [...indexUnion(type).byName.keys()].map((name) => `{${quoted(name)}:`)
    return (json) =>
      (hasRecords || starts.some((start) => json.startsWith(start))) &&
      isAmbiguousObject(type, at, parseJson(json) as JsonObject)
  }
  const isObjectAmbiguous =
    branch.kind === 'record' &&
    isAmbiguousObject(type, at, new Map(branch.fields.map(({ name }) => [name, null])))
  if (branch.kind === 'record' && readableType(branch) === undefined) return () => isObjectAmbiguous
  const sharesStrings = others.some((other) => takesKind(other, 'NaN'))
  const sharesNumbers = others.some((other) => takesKind(other, new JsonNumber('0')))
  return (json) => {
    if (json.startsWith('{')) return isObjectAmbiguous
    const isShared = json.startsWith('"') ? sharesStrings : sharesNumbers
    return isShared && findBranch(type, parseJson(json)) !== at
  }
}

function compileEnum({ symbols }: EnumType): ReadJson {
  const texts = symbols.map(quoted)
  return (source) => {
    const at = readInt(source)
    return texts[at] ?? fail(`the enum has no symbol ${at}`)
  }
}

function compileArray(item: ReadJson): ReadJson {
  return (source) => {
    let json = '['
    readBlocks(source, () => {
      json += json === '[' ? item(source) : `,${item(source)}`
    })
    return `${json}]`
  }
}

interface FieldStep {
  readonly name: string
  readonly read: ReadJson
}

function readField(field: FieldStep, source: Source): string {
  try {
    return field.read(source)
  } catch (error) {
    const reason = error instanceof VarintError ? new DataError(error.message) : error
    throw reason instanceof DataError ? reason.within(field.name) : reason
  }
}

const union =
  (branches: readonly ReadJson[]): ReadJson =>
  (source) => {
    const at = readInt(source)
    const branch = branches[at]
    return branch === undefined ? fail(`the union has no type ${at}`) : branch(source)
  }

/** An array or a map: blocks, each with the number of its items. A negative number has a size. */
function readBlocks(source: Source, readItem: () => void): void {
  let isFirst = true
  for (let count = readLong(source); count !== 0; count = readLong(source)) {
    if (count < 0 || !isFirst) source.isCanonical = false
    isFirst = false
    if (count < 0) readLong(source)
    for (let left = Math.abs(Number(count)); left > 0; left--) readItem()
  }
}

const counted =
  (json: string): ReadJson =>
  (source) => {
    countEmpty(source)
    return json
  }

function countEmpty(source: Source): void {
  if (++source.emptyValues > emptyValuesMax + source.end) {
    throw new LimitError(`more than ${emptyValuesMax} values take no bytes`)
  }
}

const fail = (reason: string): never => {
  throw new DataError(reason)
}

function readInt(source: Source): number {
  const { position } = source
  const value = readVarint(source)
  notePadding(source, position, 5)
  return value
}

/** A number may have more bytes than it needs, and the last possible one has spare bits. */
function notePadding(source: Source, start: number, sizeMax: 5 | 10): void {
  const size = source.position - start
  const last = source.bytes[source.position - 1]!
  const hasSpareBits = size === sizeMax && last > (sizeMax === 5 ? 0x0f : 0x01)
  if ((size > 1 && last === 0) || hasSpareBits) source.isCanonical = false
}

function readLong(source: Source): number | bigint {
  const { bytes, position } = source
  // Most numbers have one byte.
  const first = position < source.end ? bytes[position]! : 0x80
  if (first < 0x80) {
    source.position++
    return (first >>> 1) ^ -(first & 1)
  }
  const value = readVarlong(source)
  notePadding(source, position, 10)
  if (Number.isSafeInteger(value)) return value
  source.position = position
  return readVarlongExactly(source)
}

const readLength = (source: Source): number => Number(readLong(source))

function readString(source: Source, isStrict: boolean): string {
  const start = advance(source, readLength(source))
  return decodeUtf8(source, start, isStrict)
}

/** Java replaces invalid UTF-8 with U+FFFD. `isStrict` rejects it, as the bytes would be lost. */
function decodeUtf8(source: Source, start: number, isStrict: boolean): string {
  const { bytes, position } = source
  const text = bytes.toString('utf8', start, position)
  if (isStrict && text.includes('\ufffd') && !isUtf8(bytes.subarray(start, position))) {
    throw new UnprintableError('the string is not valid UTF-8')
  }
  return text
}

/** A string of usual ASCII characters is its own JSON. */
function readText(source: Source, quote: (text: string) => string, isStrict: boolean): string {
  const start = advance(source, readLength(source))
  const { bytes, position } = source
  for (let at = start; at < position; at++) {
    const byte = bytes[at]!
    if (byte < 0x20 || byte > 0x7e || byte === 0x22 || byte === 0x5c) {
      return quote(decodeUtf8(source, start, isStrict))
    }
  }
  return `"${bytes.latin1Slice(start, position)}"`
}

function readBytes(source: Source, size: number): Buffer {
  const start = advance(source, size)
  return source.bytes.subarray(start, source.position)
}

const readByte = (source: Source): number => source.bytes[advance(source, 1)]!
const readFloat = (source: Source): number => source.bytes.readFloatLE(advance(source, 4))
const readDouble = (source: Source): number => source.bytes.readDoubleLE(advance(source, 8))

/** Returns the position before the bytes. */
function advance(source: Source, size: number): number {
  const { position } = source
  if (size < 0) fail(`a length of ${size} bytes`)
  if (size > source.end - position) {
    fail(`${size} bytes are announced, and only ${source.end - position} are left`)
  }
  source.position += size
  return position
}
