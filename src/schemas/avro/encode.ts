/** Writes JSON in Avro's binary encoding. */

import { readVarint, writeVarlong } from '../../base/varint.ts'
import { DataBuffer } from '../data-buffer.ts'
import { checkUnicode, DataError, type JsonForm, LimitError } from '../format.ts'
import { latin1Text } from '../java-json.ts'
import {
  isJsonArray,
  isJsonObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
} from '../json-value.ts'
import { findFloatLoss, parseShortInteger, parseWholeNumber } from '../numbers.ts'
import { parseScaled, unscaledBytes } from '../unscaled.ts'
import { javaMapOrder } from './java-map.ts'
import { describeMisfit } from './misfit.ts'
import { describeImplausible, describeReadable, parseReadable, readableType } from './readable.ts'
import type {
  ArrayType,
  AvroType,
  EnumType,
  FixedType,
  MapType,
  PrimitiveType,
  RecordField,
  RecordType,
  UnionType,
} from './types.ts'
import {
  type Choice,
  findOnlyBranch,
  floatNames,
  indexUnion,
  listChoices,
  listDefaultChoices,
} from './unions.ts'

/** A field's `default` has no branch names in unions, and no readable dates. */
type Form = JsonForm | 'default'

// Encoding never waits, so all calls can use one buffer.
const output = new DataBuffer()
const outputSizeKept = 1024 * 1024

/** Throws a DataError if the value does not fit. */
export function encodeValue(type: AvroType, value: JsonValue, form: JsonForm): Buffer {
  if (output.bytes.length > outputSizeKept) output.take(Buffer.allocUnsafe(outputSizeKept))
  output.length = 0
  new Encoder(form, value).write(type, value)
  return output.copy()
}

/** The branch that a plain value is written as. Undefined if it fits none. */
export function findBranch(type: UnionType, value: JsonValue): number | undefined {
  try {
    const bytes = encodeValue(type, value, 'plain')
    return readVarint({ bytes, position: 0, end: bytes.length })
  } catch (error) {
    if (error instanceof DataError) return undefined
    throw error
  }
}

/** A number that is valid for a date or a timestamp, but was probably meant in another unit. */
export interface ImplausibleDate {
  /** Empty if the number is the whole value. */
  readonly field: string
  readonly number: string
  readonly meaning: string
  /** How to write such a value without any doubt. */
  readonly form: string
}

let onImplausible: ((date: ImplausibleDate) => void) | null = null

/** Reports the implausible dates that are encoded while `work` runs, whatever calls the codec. */
export function watchDates<T>(work: () => T, report: (date: ImplausibleDate) => void): T {
  onImplausible = report
  try {
    return work()
  } finally {
    onImplausible = null
  }
}

// Defaults can contain defaults.
const stepsMax = 10_000_000
// Without names, a value may have to be tried as each type of each union around it.
const failuresMax = 1000
const failuresPerValue = 20

class Encoder {
  #form: Form
  #steps = 0
  #failures = 0
  readonly #root: JsonValue
  #valueCount: number | undefined
  #widestUnion = 0
  /** The name of the record field that was entered last. */
  #field = ''

  constructor(form: Form, root: JsonValue) {
    this.#form = form
    this.#root = root
  }

  write(type: AvroType, value: JsonValue): void {
    if (++this.#steps > stepsMax) throw new LimitError(`a record is limited to ${stepsMax} values`)
    if (type.kind === 'union') this.#union(type, value)
    else if (this.#form === 'plain' && this.#readable(type, value)) return
    else if (type.kind === 'record') this.#record(type, value)
    else if (type.kind === 'array') this.#array(type, value)
    else if (type.kind === 'map') this.#map(type, value)
    else this.#scalar(type, value)
  }

  #scalar(type: PrimitiveType | EnumType | FixedType, value: JsonValue): void {
    if (type.kind === 'null') {
      if (value !== null) this.#fail(type, value)
    } else if (type.kind === 'boolean') {
      if (typeof value !== 'boolean') this.#fail(type, value)
      output.byte(value ? 1 : 0)
    } else if (type.kind === 'int' || type.kind === 'long') {
      if (!(value instanceof JsonNumber)) this.#fail(type, value)
      writeLong(this.#integer(value, type.kind) ?? this.#fail(type, value))
    } else if (type.kind === 'float' || type.kind === 'double') {
      if (!this.#float(type.kind, value)) this.#fail(type, value)
    } else if (typeof value !== 'string') this.#fail(type, value)
    else if (type.kind === 'string') this.#string(value)
    else if (type.kind === 'bytes') writeBytes(this.#latin1(value))
    else if (type.kind === 'fixed') this.#fixed(type.size, value)
    else if (type.kind === 'enum') {
      const at = type.symbols.indexOf(value)
      if (at < 0 && this.#form === 'plain') this.#fail(type, value)
      if (at < 0) throw new DataError(`Unknown symbol in enum ${value}`)
      writeLong(at)
    }
  }

  #string(text: string): void {
    // The varint of a short length is one byte, with twice its value.
    if (output.tryAscii(2 * text.length, text)) return
    if (this.#form === 'plain') checkUnicode(text)
    writeLong(Buffer.byteLength(text))
    output.text(text)
  }

  /** Undefined: the number has a fraction. Java reads `1.0` and `1e3` as doubles, and may round. */
  #integer(given: JsonNumber, kind: 'int' | 'long'): number | bigint | undefined {
    const { text } = given
    const short = parseShortInteger(text)
    if (short !== undefined && (kind === 'long' || short === (short | 0))) return short
    let value = parseWholeNumber(text)
    if (this.#form === 'standard') {
      const number = Number(text)
      if (!Number.isInteger(number)) return undefined
      value = BigInt(given.isInteger ? text : number)
    }
    if (value === undefined || fitsInteger(value, kind)) return value
    const [min, max] = [-limits[kind], limits[kind] - 1n]
    throw new DataError(
      this.#form === 'standard'
        ? `Numeric value (${text}) out of range of ${kind} (${min} - ${max})`
        : `${text} is out of range for ${kind === 'int' ? 'an' : 'a'} ${kind} (${min} to ${max})`,
    )
  }

  /** False: the value is not a date, time or decimal as people write it. */
  #readable(type: AvroType, value: JsonValue): boolean {
    const readable = readableType(type)
    if (readable === undefined) return false
    if (readable.name === 'variable-decimal') return writeVariableDecimal(value)
    const parsed = parseReadable(readable, value)
    if (parsed === undefined) {
      // Text such as "12,50" must not be taken for the bytes of a decimal or a UUID.
      if (typeof value === 'string') this.#fail(type, value)
      if (onImplausible !== null && value instanceof JsonNumber) {
        const [number, field] = [value.text, this.#field]
        const meaning = describeImplausible(readable, Number(number))
        if (meaning) onImplausible({ field, number, meaning, form: describeReadable(readable) })
      }
      return false
    }
    if (typeof parsed === 'bigint') {
      if (fitsInteger(parsed, type.kind as 'int' | 'long')) writeLong(parsed)
      else throw new DataError(`${JSON.stringify(value)} is out of range for this type`)
    } else if (type.kind === 'fixed') writeSignExtended(parsed, type.size)
    else writeBytes(parsed)
    return true
  }

  #fixed(size: number, value: string): void {
    // Avro accepts defaults of another size, and cuts or fills them.
    const text = this.#form === 'default' ? value.slice(0, size).padEnd(size, '\0') : value
    const bytes = this.#latin1(text)
    if (bytes.length !== size) {
      throw new DataError(`Expected fixed length ${size}, but got ${bytes.length}`)
    }
    output.all(bytes)
  }

  /** Each character is a byte. */
  #latin1(text: string): Buffer {
    if (this.#form === 'plain' && /[^\0-\xff]/.test(text)) {
      throw new DataError('expected bytes, each as a character up to U+00FF')
    }
    return Buffer.from(latin1Text(text), 'latin1')
  }

  #array(type: ArrayType, value: JsonValue): void {
    if (!isJsonArray(value)) this.#fail(type, value)
    if (value.length > 0) writeLong(value.length)
    for (let at = 0; at < value.length; at++) this.#within(at, type.items, value[at]!)
    writeLong(0)
  }

  #map(type: MapType, value: JsonValue): void {
    if (!isJsonObject(value)) this.#fail(type, value)
    if (value.size > 0) writeLong(value.size)
    const members = this.#form === 'standard' ? javaMapOrder([...value]) : value
    for (const [key, item] of members) {
      this.#string(key)
      this.#within(key, type.values, item)
    }
    writeLong(0)
  }

  #float(kind: 'float' | 'double', value: JsonValue): boolean {
    const isName = typeof value === 'string' && floatNames.test(value)
    if (!(value instanceof JsonNumber || (isName && this.#form === 'plain'))) return false
    const number = Number(value instanceof JsonNumber ? value.text : value)
    const loss =
      this.#form === 'plain' &&
      value instanceof JsonNumber &&
      findFloatLoss(value.text, kind, number)
    if (loss) throw new DataError(loss)
    const size = kind === 'float' ? 4 : 8
    const bytes = output.room(size)
    if (kind === 'float') bytes.writeFloatLE(number, output.length)
    else bytes.writeDoubleLE(number, output.length)
    output.length += size
    return true
  }

  #record(type: RecordType, value: JsonValue): void {
    if (!isJsonObject(value)) this.#fail(type, value)
    let found = 0
    for (const field of type.fields) {
      const given = value.get(field.name)
      if (given === undefined) this.#missing(field)
      else {
        found++
        this.#field = field.name
        this.#within(field.name, field.type, given)
      }
    }
    if (found < value.size && this.#form !== 'default') this.#checkUnknown(type, value)
  }

  /** Java drops unknown fields after the last known one, and refuses the others. */
  #checkUnknown(type: RecordType, value: JsonObject): void {
    const known = new Set(type.fields.map(({ name }) => name))
    const names = [...value.keys()]
    const end =
      this.#form === 'plain' ? names.length : names.findLastIndex((name) => known.has(name))
    const unknown = names.slice(0, Math.max(end, 0)).filter((name) => !known.has(name))
    if (unknown.length === 0) return
    if (this.#form === 'plain') {
      throw new DataError(`${type.name.short} has no such field`).within(unknown[0]!)
    }
    throw new DataError(`Expected Unknown fields: [${unknown.join(', ')}]. Got END_OBJECT`)
  }

  #missing(field: RecordField): void {
    if (this.#form === 'standard') this.#fail(field.type, undefined)
    if (field.default === undefined) {
      throw new DataError('this field is missing, and it has no default').within(field.name)
    }
    const form = this.#form
    this.#form = 'default'
    this.write(field.type, field.default)
    this.#form = form
  }

  /** `step` is a name, or an index. */
  #within(step: string | number, type: AvroType, value: JsonValue): void {
    try {
      this.write(type, value)
    } catch (error) {
      throw error instanceof DataError
        ? error.within(typeof step === 'number' ? `[${step}]` : step)
        : error
    }
  }

  /** With its name, a value is `{"string":"x"}`. Null never has one. */
  #union(type: UnionType, value: JsonValue): void {
    if (this.#form === 'standard') return this.#namedBranch(type, value)
    const only = findOnlyBranch(type, value)
    if (only !== undefined) return this.#branch(type, { at: only, value })
    const choices = (this.#form === 'plain' ? listChoices : listDefaultChoices)(type, value)
    if (choices.length === 0) this.#fail(type, value)
    if (choices.length === 1) return this.#branch(type, choices[0]!)
    this.#widestUnion = Math.max(this.#widestUnion, choices.length)
    let firstError: DataError | undefined
    for (const choice of choices) {
      const error = this.#tryBranch(type, choice)
      if (error === undefined) return
      firstError ??= error
    }
    // The error of an object names the field inside it.
    if (isJsonObject(value)) throw firstError
    this.#fail(type, value)
  }

  #namedBranch(type: UnionType, value: JsonValue): void {
    const name = isJsonObject(value) ? value.keys().next().value : undefined
    if (value !== null && name === undefined) this.#fail(type, value)
    const at = indexUnion(type).byName.get(name ?? 'null')
    if (at === undefined) throw new DataError(`Unknown union branch ${name ?? 'null'}`)
    writeLong(at)
    if (isJsonObject(value)) this.write(type.branches[at]!, value.get(name!)!)
  }

  #branch(type: UnionType, { at, value, isNamed }: Choice): void {
    const branch = type.branches[at]!
    writeLong(at)
    if (!isNamed || !isBinaryText(value)) this.write(branch, value)
    else if (branch.kind === 'bytes' || branch.kind === 'fixed') this.#scalar(branch, value)
    else this.write(branch, value)
  }

  /** Writes the value, or writes nothing and returns why it doesn't fit. */
  #tryBranch(type: UnionType, choice: Choice): DataError | undefined {
    const { length } = output
    const form = this.#form
    try {
      this.#branch(type, choice)
      return undefined
    } catch (error) {
      if (!(error instanceof DataError) || this.#steps > stepsMax) throw error
      this.#valueCount ??= countValues(this.#root)
      const limit = failuresMax + (failuresPerValue + this.#widestUnion) * this.#valueCount
      if (++this.#failures > limit) {
        throw new LimitError(
          `reached the limit of ${limit} attempts to match union branches; name the branches, as in {"TypeName": …}`,
        )
      }
      output.length = length
      this.#form = form
      return error
    }
  }

  #fail(type: AvroType, value: JsonValue | undefined): never {
    throw new DataError(describeMisfit(type, value, this.#form))
  }
}

function countValues(value: JsonValue): number {
  if (!isJsonArray(value) && !isJsonObject(value)) return 1
  let count = 1
  for (const inner of value.values()) count += countValues(inner)
  return count
}

/**
 * Avro's own JSON writes a decimal as its bytes: `{"bytes":"\u0004Ò"}`. Printable text is more
 * likely an amount that someone typed.
 */
const isBinaryText = (value: JsonValue): boolean =>
  typeof value === 'string' && /[\0-\x08\x0e-\x1f\x7f-\x9f]/.test(value)

function writeVariableDecimal(value: JsonValue): boolean {
  const decimal = value instanceof JsonNumber ? parseScaled(value.text) : undefined
  if (decimal === undefined) return false
  writeLong(decimal.scale)
  writeBytes(unscaledBytes(decimal.unscaled))
  return true
}

function writeSignExtended(bytes: Buffer, size: number): void {
  const free = size - bytes.length
  if (free < 0) throw new DataError(`the number does not fit into ${size} bytes`)
  output.all(Buffer.alloc(free, bytes[0]! >= 0x80 ? 0xff : 0))
  output.all(bytes)
}

const limits = { int: 2n ** 31n, long: 2n ** 63n }

const fitsInteger = (value: bigint, kind: 'int' | 'long'): boolean =>
  value >= -limits[kind] && value < limits[kind]

const longBytesMax = 10

function writeLong(value: number | bigint): void {
  output.length = writeVarlong(output.room(longBytesMax), output.length, value)
}

function writeBytes(bytes: Uint8Array): void {
  writeLong(bytes.length)
  output.all(bytes)
}
