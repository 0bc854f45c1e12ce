/**
 * Decodes records in the format of Confluent's serializers. A record names its schema in the first
 * bytes of the key and the value, or in headers:
 *
 *   | 0 | id (int32) | data |        __value_schema_id: | 1 | guid (16 bytes) | message indexes |
 *
 * Other records may begin with a 0, too. Only a registry that knows the id makes the difference.
 */

import { int32At } from '../../base/bytes.ts'
import { UserError } from '../../base/user-error.ts'
import type { Clock } from '../../host/clock.ts'
import type { CurrentRecord } from '../../protocol/batch/cursor.ts'
import { recordHeaders, recordKey, recordValue } from '../../protocol/batch/reader.ts'
import {
  mayHaveSchema,
  type RecordDecoder,
  type RecordView,
  type SchemaName,
  withParts,
} from '../../record-json/record-view.ts'
import type { Schema, SchemaCodec } from '../../schemas/format.ts'
import type { RegistryError, SchemaRegistry } from './schema-registry.ts'

/** No record waits longer for the registry. */
const timeoutMs = 2000
/** A registry that does not answer is asked again after this time, while records pass by. */
const retryMs = 5000
/** After this time an id may mean another schema, because the cluster was created again. */
const keptMs = 10_000
/** Bytes that only look like ids must not cause a request for each record. */
const unknownMax = 100

const frameSize = 5
const guidSize = 16
const headerMark = '_schema_id'

/** The data of a key or value, and the id or the guid of its schema. */
export type Framed = { readonly schema: number | string; readonly data: Uint8Array }

type KnownSchema = { readonly codec: SchemaCodec; readonly name: SchemaName }

export interface DecoderOptions {
  /** Resolves with null if the cluster has no known registry. */
  findRegistry(limits: { readonly timeoutMs: number }): Promise<SchemaRegistry | null>
  /** Whether the user specified the registry, and so expects to hear if it is unreachable. */
  readonly isRegistryNamed: boolean
  readonly clock: Clock
  /** Receives the reason why a record was not decoded. */
  report(reason: string): void
}

/** A decoder for the registry at `url` that reports nothing. */
export const createDecoder = (url: string, clock: Clock): RecordDecoder =>
  new SchemaDecoder({
    async findRegistry(limits) {
      const { SchemaRegistry } = await import('./schema-registry.ts')
      return new SchemaRegistry([{ url }], limits)
    },
    isRegistryNamed: true,
    clock,
    report() {},
  })

export class SchemaDecoder implements RecordDecoder {
  readonly mayHaveSchema = mayHaveSchema
  readonly #options: DecoderOptions
  /** A text says why the schema cannot be used. */
  readonly #schemas = new Map<Framed['schema'], KnownSchema | string>()
  readonly #reported = new Set<Framed['schema']>()
  #registry: SchemaRegistry | null = null
  /** Why no record waits for the registry. Null if it answers. */
  #silence: string | null = null
  #retryAt = 0
  #fetchedAt = 0
  #unknown = 0

  constructor(options: DecoderOptions) {
    this.#options = options
  }

  async findRegistry(): Promise<SchemaRegistry | null> {
    this.#registry ??= await this.#options.findRegistry({ timeoutMs })
    return this.#registry
  }

  decode(record: RecordView): RecordView | Promise<RecordView> {
    const framed = mayHaveSchema(record.cursor) ? framedParts(record) : null
    if (framed === null) return record
    const { key, value } = framed
    const missing = this.#isMissing(value) ? value : this.#isMissing(key) ? key : null
    if (missing !== null) {
      if (this.#silence === null) {
        return this.#fetch(missing, record).then(() => this.decode(record))
      }
      if (this.#options.clock.monotonic() > this.#retryAt) void this.#fetch(missing, record)
    }
    const decodedKey = this.#decodePart(key, record)
    const decodedValue = this.#decodePart(value, record)
    if (decodedKey === null && decodedValue === null) return record
    return withParts(record, {
      key: decodedKey ?? recordKey(record.cursor),
      value: decodedValue ?? recordValue(record.cursor),
      schema: decodedValue === null ? undefined : this.#nameOf(value!),
      keySchema: decodedKey === null ? undefined : this.#nameOf(key!),
    })
  }

  #isMissing(part: Framed | null): boolean {
    return part !== null && !this.#schemas.has(part.schema)
  }

  #nameOf({ schema }: Framed): SchemaName | undefined {
    const known = this.#schemas.get(schema)
    return typeof known === 'object' ? known.name : undefined
  }

  problemOf(record: RecordView): string | null {
    const framed = mayHaveSchema(record.cursor) ? framedParts(record) : null
    for (const name of ['value', 'key'] as const) {
      const part = framed?.[name]
      if (!part) continue
      const known = this.#schemas.get(part.schema)
      if (typeof known !== 'object') {
        const reason = known ?? this.#silence
        return reason && `The ${name} stays as bytes. Schema ${part.schema}: ${reason}`
      }
      const decoded = dataOf(part, known)
      if (decoded instanceof Error) {
        return `The ${name} does not fit ${known.name.title}: ${decoded.message}`
      }
    }
    return null
  }

  refresh(): void {
    if (this.#silence !== null) return
    if (this.#options.clock.monotonic() - this.#fetchedAt > keptMs) this.#schemas.clear()
  }

  /** Null if the part has no schema that fits. */
  #decodePart(part: Framed | null, record: RecordView): string | null {
    const known = part === null ? null : this.#schemas.get(part.schema)
    if (!part || typeof known !== 'object' || known === null) return null
    const decoded = dataOf(part, known)
    if (!(decoded instanceof Error)) return decoded
    this.#reportOnce(part.schema, record, `does not fit ${known.name.title}`, decoded)
    return null
  }

  async #fetch({ schema }: Framed, record: RecordView): Promise<void> {
    const { clock } = this.#options
    this.#retryAt = Number.POSITIVE_INFINITY
    try {
      const registry = await this.findRegistry()
      if (registry === null) {
        this.#silence = noRegistry
        return
      }
      this.#schemas.set(schema, await fetchSchema(registry, schema, record.topic))
      this.#silence = null
    } catch (error) {
      const { name, message, errorCode } = error as RegistryError
      const isAnswered = name === 'SchemaError' || typeof errorCode === 'number'
      if (isAnswered) {
        this.#schemas.set(schema, message)
        this.#silence = ++this.#unknown < unknownMax ? null : message
      } else if (error instanceof UserError) {
        this.#silence = message
        // It may start at another address.
        this.#registry = null
      } else throw error
      // Without a registry, nobody expects more than bytes.
      if (!isAnswered && !this.#options.isRegistryNamed) return
      this.#reportOnce(0, record, `stays as bytes: schema ${schema}`, error)
    } finally {
      this.#fetchedAt = clock.monotonic()
      this.#retryAt = this.#fetchedAt + retryMs
    }
  }

  #reportOnce(schema: Framed['schema'], record: RecordView, what: string, error: unknown): void {
    if (this.#reported.has(schema)) return
    this.#reported.add(schema)
    const place = `${record.topic} ${record.partition}:${record.cursor.offset()}`
    this.#options.report(`${place} ${what}: ${(error as Error).message}`)
  }
}

const noRegistry =
  'no schema registry is named for this cluster; --registry or SCHEMA_REGISTRY_URL names one'

/** Returns the error if the data does not fit the schema. */
function dataOf({ data }: Framed, { codec }: KnownSchema): string | Error {
  try {
    const json = codec.decode(data, 'plain')
    return json.startsWith('"') ? (JSON.parse(json) as string) : json
  } catch (error) {
    if ((error as Error).name !== 'DataError') throw error
    return error as Error
  }
}

async function fetchSchema(
  registry: SchemaRegistry,
  schema: Framed['schema'],
  topic: string,
): Promise<KnownSchema> {
  const { parsed, subject, version } = await fetchParsed(registry, schema, topic)
  const { codec, name } = parsed
  const shortName = name?.slice(name.lastIndexOf('.') + 1) || subject
  const title = shortName + (version === undefined ? '' : ` v${version}`)
  return { codec, name: { title, subject, version } }
}

interface FetchedSchema {
  readonly parsed: Schema
  readonly subject: string
  readonly version: number | undefined
}

export async function fetchParsed(
  registry: SchemaRegistry,
  schema: Framed['schema'],
  topic: string,
): Promise<FetchedSchema> {
  const { parseContent } = await import('./parse-schema.ts')
  const subject = `${topic}-value`
  const { id, context } = await findId(registry, schema)
  const given = await registry.getSchema(id, `${context}${subject}`)
  const parsed = await parseContent(registry, { subject, ...given })
  return { parsed, subject: given.subject ?? subject, version: given.version }
}

async function findId(registry: SchemaRegistry, schema: Framed['schema']) {
  if (typeof schema === 'number') return { id: schema, context: '' }
  const { uuidText } = await import('../../schemas/guid.ts')
  const [first] = await registry.listIds(uuidText(Buffer.from(schema, 'hex')))
  if (first === undefined) return { id: 0, context: '' }
  return { id: first.id, context: first.context === '.' ? '' : `:${first.context}:` }
}

/** Null for a record that names no schema. */
function framedParts({ cursor }: RecordView) {
  const { bytes, keyStart, keyEnd, valueStart, valueEnd, headersStart, headersEnd } = cursor
  let key = framedPart(bytes, keyStart, keyEnd)
  let value = framedPart(bytes, valueStart, valueEnd)
  if (cursor.headerCount > 0) {
    const headers = Buffer.from(
      bytes.buffer,
      bytes.byteOffset + headersStart,
      headersEnd - headersStart,
    )
    if (headers.includes(headerMark)) {
      key = partWithHeader(cursor, '__key_schema_id', recordKey(cursor)) ?? key
      value = partWithHeader(cursor, '__value_schema_id', recordValue(cursor)) ?? value
    }
  }
  return key === null && value === null ? null : { key, value }
}

/** Null if the part names no schema. */
export function framedPartOf(cursor: CurrentRecord, side: 'key' | 'value'): Framed | null {
  const { bytes, keyStart, keyEnd, valueStart, valueEnd } = cursor
  const [start, end] = side === 'key' ? [keyStart, keyEnd] : [valueStart, valueEnd]
  const part = start < 0 ? null : bytes.subarray(start, end)
  return partWithHeader(cursor, `__${side}_schema_id`, part) ?? framedPart(bytes, start, end)
}

function framedPart(bytes: Uint8Array, start: number, end: number): Framed | null {
  if (start < 0 || end - start < frameSize || bytes[start] !== 0) return null
  const id = int32At(bytes, start + 1)
  return id > 0 ? { schema: id, data: bytes.subarray(start + frameSize, end) } : null
}

function partWithHeader(
  cursor: RecordView['cursor'],
  name: string,
  part: Uint8Array | null,
): Framed | null {
  const header = recordHeaders(cursor).findLast(({ key }) => key === name)?.value
  if (part === null || !header || header[0] !== 1 || header.length <= guidSize) return null
  const guid = Buffer.from(header.subarray(1, 1 + guidSize)).toString('hex')
  // The message indexes of Protobuf belong to the data.
  return { schema: guid, data: Buffer.concat([header.subarray(1 + guidSize), part]) }
}
