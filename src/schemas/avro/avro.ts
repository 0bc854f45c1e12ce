/** Avro as a format of schemas. */
import { unsignedVarintSize, writeUnsignedVarint } from '../../base/varint.ts'
import {
  type CompareOptions,
  checkSize,
  DataError,
  type Difference,
  type JsonForm,
  type MemberType,
  type ParseOptions,
  type Schema,
  type SchemaCodec,
  SchemaError,
  type SchemaFormat,
} from '../format.ts'
import { type JsonValue, parseJson } from '../json-value.ts'
import { refusing } from '../refusing.ts'
import { differencesBetween } from './compare.ts'
import { compileRecordReader, type ReadJson, sourceOf } from './decode.ts'
import { encodeValue } from './encode.ts'
import { draftExample } from './example.ts'
import { normalizedJson } from './normalize.ts'
import { type KnownTypes, parseType } from './parse.ts'
import { typeText } from './print.ts'
import { describeDoubtful, describeReadable, readableType } from './readable.ts'
import { type AvroType, isNamed } from './types.ts'

export const avro: SchemaFormat = {
  type: 'AVRO',
  parse: (text, options = {}) => parseAvro(text, options),
}

export function parseAvro(text: string, options: ParseOptions = {}): AvroSchema {
  return refusing(SchemaError, () => {
    checkSize(text, options.references)
    const json = parseJson(text, { allowsComments: true })
    return new AvroSchema(json, options)
  })
}

class AvroSchema implements Schema {
  readonly type = 'AVRO'
  readonly root: AvroType
  readonly canonical: string
  readonly codec: SchemaCodec
  readonly #options: ParseOptions
  /** The types that the text may use without a definition. */
  readonly #references: readonly string[]
  #normalized: string | undefined

  constructor(json: JsonValue, options: ParseOptions) {
    const known: KnownTypes = new Map()
    const references = (options.references ?? []).map(({ text }) =>
      parseType(
        parseJson(text, { allowsComments: true }),
        known,
        options.isNew ? 'new' : 'referenced',
      ),
    )
    this.#references = references.flatMap((type) => (isNamed(type) ? type.name.full : []))
    this.#options = options
    this.root = parseType(json, known, options.isNew ? 'new' : 'stored')
    this.canonical = typeText(this.root, { known: this.#references })
    this.codec = new AvroCodec(this.root)
  }

  get name(): string | undefined {
    return this.root.kind === 'record' ? this.root.name.full : undefined
  }

  get normalized(): string {
    this.#normalized ??= refusing(SchemaError, () => {
      const json = normalizedJson(this.root, new Set(this.#references))
      return new AvroSchema(json, this.#options).canonical
    })
    return this.#normalized
  }

  formatted(format: string): string {
    return format === 'resolved' ? typeText(this.root) : this.canonical
  }

  differencesFrom(writer: Schema, options: CompareOptions): Difference[] {
    return differencesBetween(this.root, (writer as AvroSchema).root, options)
  }
}

/** Larger data could exceed the encoder's limit on the number of values. */
const usualBytesMax = 64 * 1024

class AvroCodec implements SchemaCodec {
  readonly #root: AvroType
  readonly #readers = new Map<JsonForm, ReadJson>()
  /** The data that was decoded last, if it's known to be canonical. */
  #canonical: Uint8Array | null = null

  constructor(root: AvroType) {
    this.#root = root
  }

  decode(data: Uint8Array, form: JsonForm): string {
    return refusing(DataError, () => {
      const source = sourceOf(this.#root.kind === 'bytes' ? withLength(data) : data)
      const json = this.#reader(form)(source)
      const left = source.end - source.position
      if (left > 0 && form === 'plain') throw new DataError(`${left} bytes are left at the end`)
      const isUsual =
        form === 'plain' && this.#root.kind === 'record' && data.length < usualBytesMax
      this.#canonical = isUsual && source.isCanonical ? data : null
      return json
    })
  }

  isCanonical(data: Uint8Array): boolean {
    return data === this.#canonical
  }

  encode(json: string, form: JsonForm): Uint8Array | null {
    return refusing(DataError, () => {
      const value = parseJson(json, { rejectsDuplicates: form === 'plain' })
      const bytes = encodeValue(this.#root, value, form)
      if (value === null) return null
      return this.#root.kind === 'bytes' ? withoutLength(bytes) : bytes
    })
  }

  draftExample(): JsonValue | undefined {
    return refusing(DataError, () => draftExample(this.#root))
  }

  declares(member: string): boolean {
    const root = this.#root
    return (root.kind === 'union' ? root.branches : [root]).some(
      (type) =>
        type.kind === 'map' ||
        (type.kind === 'record' && type.fields.some(({ name }) => name === member)),
    )
  }

  describeMember(member: string | null): MemberType | undefined {
    const root = withoutNull(this.#root)
    const field = root.kind === 'record' ? root.fields.find(({ name }) => name === member) : null
    if (!field && member !== null) return undefined
    const type = field ? withoutNull(field.type) : root
    const readable = readableType(type)
    if (type.kind === 'bytes' || type.kind === 'fixed')
      return readable ? undefined : { kind: 'bytes', encoding: 'latin1' }
    if (readable === undefined || type.kind === 'record') return undefined
    return {
      kind: 'time',
      form: describeReadable(readable),
      describeDoubtful: (number) => describeDoubtful(readable, number),
    }
  }

  #reader(form: JsonForm): ReadJson {
    let read = this.#readers.get(form)
    if (read === undefined) {
      read = compileRecordReader(this.#root, form)
      this.#readers.set(form, read)
    }
    return read
  }
}

/** The only branch of a union that isn't null. Any other type is returned itself. */
function withoutNull(type: AvroType): AvroType {
  const others = type.kind === 'union' ? type.branches.filter(({ kind }) => kind !== 'null') : []
  return others.length === 1 ? others[0]! : type
}

/** The bytes of a record have no length in front if the whole schema is `bytes`. */
function withLength(bytes: Uint8Array): Uint8Array {
  const length = Buffer.alloc(unsignedVarintSize(bytes.length * 2))
  writeUnsignedVarint(length, 0, bytes.length * 2)
  return Buffer.concat([length, bytes])
}

const withoutLength = (bytes: Uint8Array): Uint8Array =>
  bytes.subarray(bytes.findIndex((byte) => byte < 0x80) + 1)
