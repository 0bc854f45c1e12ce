/** Protobuf as a format of schemas. */
import {
  type CompareOptions,
  checkSize,
  DataError,
  type Difference,
  type ParseOptions,
  type Schema,
  SchemaError,
  type SchemaFormat,
} from '../format.ts'
import { refusing } from '../refusing.ts'
import { checkFile } from './check-file.ts'
import { compareFiles } from './compare/compare.ts'
import { ProtobufCodec } from './data/codec.ts'
import { decodeDescriptor, encodeDescriptor } from './descriptors/descriptor.ts'
import { fromDescriptor } from './descriptors/from-descriptor.ts'
import { toDescriptor } from './descriptors/to-descriptor.ts'
import { Names, within } from './names.ts'
import { normalizeFile } from './normalize/normalize-file.ts'
import { parseProtoFile } from './syntax/parse-file.ts'
import { printProtoFile } from './syntax/print-file.ts'
import type { ProtoFile } from './syntax/tree.ts'
import { withoutExtensions } from './syntax/without-extensions.ts'

export const protobuf: SchemaFormat = {
  type: 'PROTOBUF',
  parse: (text, options = {}) => refusing(SchemaError, () => new ProtobufSchema(text, options)),
}

export class ProtobufSchema implements Schema {
  readonly type = 'PROTOBUF'
  readonly canonical: string
  readonly codec: ProtobufCodec
  readonly #names: Names
  #normalized: string | undefined

  constructor(text: string, { references = [], isNew = false }: ParseOptions) {
    checkSize(text, references)
    const files = new Map(references.map(({ name, text }) => [name, fileOf(text, name)]))
    const file = fileOf(text)
    this.#names = new Names(file, files)
    this.canonical = printProtoFile(file)
    this.codec = new ProtobufCodec(this.#names)
    if (!isNew) return
    checkFile(this.#names)
    // Throws if an option's value is invalid.
    this.#serialized()
  }

  /** The first message, or the first enum of a file without messages. */
  get name(): string | undefined {
    const { types, packageName } = this.#names.recordFile
    const first = types.find(({ kind }) => kind === 'message') ?? types[0]
    return first === undefined ? undefined : within(packageName, first.name)
  }

  get normalized(): string {
    this.#normalized ??= refusing(SchemaError, () => printProtoFile(normalizeFile(this.#names)))
    return this.#normalized
  }

  formatted(format: string): string {
    return refusing(SchemaError, () => {
      if (format === 'ignore_extensions') return printProtoFile(withoutExtensions(this.#names.file))
      return format === 'serialized' ? this.#serialized() : this.canonical
    })
  }

  differencesFrom(writer: Schema, options: CompareOptions): Difference[] {
    return compareFiles((writer as ProtobufSchema).#names, this.#names, options)
  }

  #serialized(): string {
    try {
      return encodeDescriptor(toDescriptor(this.#names)).toString('base64')
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      throw new SchemaError(`Invalid protobuf schema definition: ${error.message}`)
    }
  }
}

/** Some clients send a descriptor in base64 instead of the text. */
function fileOf(text: string, reference?: string): ProtoFile {
  try {
    return parseProtoFile(text)
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    const file = descriptorOf(text)
    if (file !== undefined) return file
    const wrapped = new SchemaError(`Could not parse Protobuf - ${error.message}`)
    throw Object.assign(wrapped, { reference, advice: error.advice })
  }
}

function descriptorOf(text: string): ProtoFile | undefined {
  if (!/^[\w+/]+={0,2}$/.test(text)) return undefined
  try {
    return fromDescriptor(decodeDescriptor(Buffer.from(text, 'base64')))
  } catch (error) {
    if (error instanceof DataError) return undefined
    throw error
  }
}
