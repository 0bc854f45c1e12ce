/**
 * Gives copied records the ids that their schemas have here. Ids have a fixed size, so they are
 * changed in place:
 *
 *   | 0 | id (int32) | data |        __value_schema_id: | 1 | guid (16 bytes) | …
 */
import type { CurrentRecord } from '../../protocol/batch/cursor.ts'
import type { Header } from '../../protocol/batch/headers.ts'
import { recordHeaders } from '../../protocol/batch/reader.ts'
import { uuidText } from '../../schemas/guid.ts'
import type { BroughtSchema, Schemas } from './schemas.ts'

const frameSize = 5
const guidEnd = 17
const headerMark = '_schema_id'
/** Bytes that only look like ids must not cause a request for each record. */
const unknownMax = 100

type Change = (schema: BroughtSchema) => void

export class RecordIds {
  /** Keys and values that have another id than in the other cluster. */
  changed = 0
  /** Keys and values that begin like ones with a schema, but have none that is known. */
  unknown = 0
  /** Null if there is no registry for the records. */
  readonly #schemas: Schemas | null
  readonly #topic: string
  /** By id or guid. Null: the other registry does not have the schema. */
  readonly #found = new Map<number | string, BroughtSchema | null>()
  #unknownIds = 0

  constructor(schemas: Schemas | null, topic: string) {
    this.#topic = topic
    this.#schemas = schemas
  }

  get hasRegistry(): boolean {
    return this.#schemas !== null
  }

  /** Returns a promise only if a schema has to be brought first. */
  prepare(record: CurrentRecord): Promise<void> | null {
    const { bytes, keyStart, keyEnd, valueStart, valueEnd } = record
    const isMarked = hasMark(record)
    if (bytes[keyStart] !== 0 && bytes[valueStart] !== 0 && !isMarked) return null
    const headers = isMarked ? recordHeaders(record) : []
    const key = this.#prepare(record, headers, 'key', keyStart, keyEnd)
    const prepareValue = () => this.#prepare(record, headers, 'value', valueStart, valueEnd)
    return key === null ? prepareValue() : key.then(() => prepareValue() ?? undefined)
  }

  #prepare(
    { bytes }: CurrentRecord,
    headers: readonly Header[],
    part: 'key' | 'value',
    start: number,
    end: number,
  ): Promise<void> | null {
    if (start < 0) return null
    const header = headers.findLast(({ key }) => key === `__${part}${headerMark}`)?.value
    if (header && header.length >= guidEnd && header[0] === 1) {
      const guid = header.subarray(1, guidEnd)
      return this.#withSchema(uuidText(guid), ({ here }) => {
        const own =
          here.guid === undefined ? guid : Buffer.from(here.guid.replaceAll('-', ''), 'hex')
        if (Buffer.compare(own, guid) !== 0) this.changed++
        guid.set(own)
      })
    }
    if (bytes[start] !== 0 || end - start < frameSize) return null
    const frame = Buffer.from(bytes.buffer, bytes.byteOffset + start, frameSize)
    const id = frame.readInt32BE(1)
    if (id <= 0) return null
    return this.#withSchema(id, ({ here, fits }) => {
      if (here.id === id) return
      if (!fits(bytes.subarray(start + frameSize, end))) {
        this.unknown++
        return
      }
      frame.writeInt32BE(here.id, 1)
      this.changed++
    })
  }

  #withSchema(id: number | string, change: Change): Promise<void> | null {
    const found = this.#found.get(id)
    if (found === undefined && this.#schemas !== null && this.#unknownIds < unknownMax) {
      return this.#bring(id, this.#schemas).then(() => this.#withSchema(id, change) ?? undefined)
    }
    if (found) change(found)
    else this.unknown++
    return null
  }

  async #bring(id: number | string, schemas: Schemas): Promise<void> {
    const found = await (typeof id === 'number'
      ? schemas.bring(id, this.#topic)
      : schemas.bringGuid(id, this.#topic))
    if (found === null) this.#unknownIds++
    this.#found.set(id, found)
  }
}

function hasMark({ bytes, headersStart, headersEnd }: CurrentRecord): boolean {
  if (headersEnd - headersStart <= guidEnd + headerMark.length) return false
  const { buffer, byteOffset } = bytes
  return Buffer.from(buffer, byteOffset + headersStart, headersEnd - headersStart).includes(
    headerMark,
  )
}
