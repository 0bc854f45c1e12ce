/**
 * What the registry and the tools need of a schema format. Each format is a folder beside this
 * file and exports one `SchemaFormat`.
 */

import type { JsonValue } from './json-value.ts'

export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF'

export interface SchemaFormat {
  readonly type: SchemaType
  /** Throws a SchemaError if the text is not a schema of this format. */
  parse(text: string, options?: ParseOptions): Schema
}

export interface ParseOptions {
  /** All schemas that the text needs, indirectly too. Each comes after those that it needs. */
  readonly references?: readonly ReferencedSchema[]
  /**
   * Checks what Confluent's registry checks only in a new schema, such as Avro's defaults. Schemas
   * in the topic may be older than these checks.
   */
  readonly isNew?: boolean
}

export interface ReferencedSchema {
  /** How the other schemas name it: a full name in Avro, a path in Protobuf, a URI in JSON. */
  readonly name: string
  readonly text: string
}

export interface Schema {
  readonly type: SchemaType
  /** The full name of the record or of the first message, or the title of a JSON schema. */
  readonly name: string | undefined
  /** The text that is stored, and that decides whether two schemas are equal. */
  readonly canonical: string
  /** The canonical text under `normalize=true`. */
  readonly normalized: string
  /** The text under `format=…`. An unknown format gives the canonical text. */
  formatted(format: string): string
  /**
   * How this schema, as the reader, differs from the schema of the writer, which has the same type.
   * It can read the writer's data if all differences are compatible.
   */
  differencesFrom(writer: Schema, options: CompareOptions): Difference[]
  readonly codec: SchemaCodec
  /** Takes records that the schema forbids, too. Absent if only fitting records have a form. */
  readonly uncheckedCodec?: SchemaCodec
}

export interface CompareOptions {
  /** Which of the two schemas is the reader. The messages name them so. */
  readonly reader: 'new' | 'old'
  /** The setting `compatibilityPolicy`, which JSON schemas have. */
  readonly isLenient?: boolean
}

export interface Difference {
  /** Confluent's name for it, such as `FIELD_KIND_CHANGED`. */
  readonly kind: string
  /** Where it is, as Confluent writes it: `/fields/0/type`, `#/M/1`. */
  readonly path: string
  readonly isCompatible: boolean
  /** The sentence of Confluent's registry. Empty for compatible differences. */
  readonly message: string
  /** What is wrong and what would help, for people. Empty for compatible differences. */
  readonly advice: string
}

/**
 * `standard`: what Confluent's console tools print and read, such as `{"string":"x"}` in a union of
 * Avro. `plain`: what people expect, `"x"`, with readable decimals and dates. `plain` keeps a
 * union's branch name where the value alone is ambiguous, and rejects input that it would change.
 */
export type JsonForm = 'standard' | 'plain'

/**
 * The data of a record is what follows the id of the schema. In Protobuf, the message indexes are
 * its beginning, also if the record has them in a header.
 */
export interface SchemaCodec {
  /**
   * Returns JSON on one line, with all digits. Throws a DataError if the data does not fit.
   * `keepsFieldNames`: a Protobuf field has the name in the schema, not that in lowerCamelCase.
   */
  decode(data: Uint8Array, form: JsonForm, keepsFieldNames?: boolean): string
  /**
   * Null: the record has no value. `message` is the full name of a Protobuf message, by default the
   * first one. Throws a DataError if the JSON does not fit.
   */
  encode(json: string, form: JsonForm, message?: string): Uint8Array | null
  /**
   * Avro only: whether encoding the JSON is certain to give this data again. Call it after a plain
   * `decode`. False means that only encoding can tell.
   */
  isCanonical?(data: Uint8Array): boolean
  /** Whether the schema describes this member of a value, rather than merely allowing it. */
  declares(member: string, message?: string): boolean
  /**
   * Undefined unless this member of a value is bytes or a time, alone or in a union with null. Null
   * stands for the whole value.
   */
  describeMember?(member: string | null, message?: string): MemberType | undefined
  /** JSON Schema only: whether it describes nothing but objects, whatever else it allows. */
  describesObject?(): boolean
  /** An unchecked value in the plain form, for `createExample`. Undefined if there is none. */
  draftExample(message?: string): JsonValue | undefined
  /** Protobuf only: the full names of the messages that a record can be, the default one first. */
  listMessages?(): readonly string[]
  /** Protobuf only: what precedes this message in a record's data. The default is the first one. */
  encodeIndexes?(message?: string): Uint8Array | undefined
  /** Protobuf only: the full name of the message in this data. Call it after a plain `decode`. */
  findMessage?(data: Uint8Array): string
}

/** The types whose plain JSON also accepts text or numbers that were meant otherwise. */
export type MemberType =
  | { readonly kind: 'bytes'; readonly encoding: 'latin1' | 'base64' }
  | {
      readonly kind: 'time'
      /** How to write a value without any doubt. */
      readonly form: string
      /** What a number is read as. Undefined if that is probably what it means. */
      describeDoubtful(number: number): string | undefined
    }

/** A text is not a schema. The message is Confluent's where clients may show it. */
export class SchemaError extends Error {
  override name = 'SchemaError'
  /** The name of the reference that has the fault. Undefined if it is in the schema itself. */
  reference: string | undefined
  /** How to fix the schema. It isn't part of `message`, which has to match Confluent's. */
  advice: string | undefined
}

/** Kafka's producer does not send more than 1 MB by default, so stored schemas are smaller. */
export const schemaTextMax = 2_000_000
const referencedTextMax = 4 * schemaTextMax

/** Each format calls this before it reads a text. Throws a SchemaError. */
export function checkSize(text: string, references: readonly ReferencedSchema[] = []): void {
  if (text.length > schemaTextMax) {
    throw new SchemaError(`The schema is larger than ${schemaTextMax} characters`)
  }
  const total = references.reduce((sum, reference) => sum + reference.text.length, 0)
  if (total <= referencedTextMax) return
  throw new SchemaError(`The references are larger than ${referencedTextMax} characters together`)
}

/** Data or JSON does not fit its schema. The message names the field: `items[3].price: …`. */
export class DataError extends Error {
  override name = 'DataError'
  readonly reason: string
  readonly #path: string

  constructor(reason: string, path = '') {
    super(path === '' ? reason : `${shortened(path)}: ${reason}`)
    this.reason = reason
    this.#path = path
  }

  /** The field as the message names it. Null if the whole value is at fault. */
  get field(): string | null {
    return this.#path === '' ? null : shortened(this.#path)
  }

  /** Every field that is at fault, if the format looks beyond the first one. */
  listFields(): string[] {
    return this.field === null ? [] : [this.field]
  }

  /** Continues a sentence about the data: `does not fit order.avsc`. */
  formatVerdict(schemaTitle: string): string {
    return `does not fit ${schemaTitle}`
  }

  /** The same error, seen from the value around. `step` is a field, or an index such as `[3]`. */
  within(step: string): DataError {
    const dot = this.#path === '' || this.#path.startsWith('[') ? '' : '.'
    return new (this.constructor as typeof DataError)(this.reason, `${step}${dot}${this.#path}`)
  }
}

/** The data is well-formed, but a value in it has no exact JSON, such as invalid UTF-8. */
export class UnprintableError extends DataError {}

/** Jackdaw has given up on the data, which may well fit its schema. */
export class LimitError extends DataError {
  override formatVerdict(schemaTitle: string): string {
    return `exceeds a limit of Jackdaw, although it may fit ${schemaTitle}`
  }
}

const pathMax = 200

const shortened = (path: string): string =>
  path.length > pathMax ? `${path.slice(0, pathMax / 2)}…${path.slice(-pathMax / 2)}` : path

/** Throws a DataError for a lone surrogate, which UTF-8 would replace with U+FFFD. */
export function checkUnicode(text: string): void {
  const half = /\p{Surrogate}/u.exec(text)?.[0]
  if (half === undefined) return
  throw new DataError(
    `${JSON.stringify(half)} is half of a surrogate pair, which UTF-8 can't store`,
  )
}
