import { membersOf, withoutBlanks } from '../../../../record-json/json-text.ts'
import { isRecordJson, readRecordJson } from '../../../../record-json/record-json.ts'
import { encodeValue, headOf } from '../../../../registry/client/encode-value.ts'
import { DataError, type SchemaCodec } from '../../../../schemas/format.ts'
import type { CutLines, Cutter } from './parts.ts'
import { kafkaException } from './reader.ts'

export interface ValueSchema {
  readonly id: number
  readonly codec: SchemaCodec
  /** Names the schema in messages. */
  readonly title: string
}

/**
 * Puts the bytes of Confluent's serializers in place of the values of JSON records:
 *
 *   {"key":"k","value":{"id":5}}   becomes   {"key":"k","value":{"base64":"AAAAAAEK"}}
 *   {"id":5}                       becomes   {"value":{"base64":"AAAAAAEK"}}
 */
export class SchemaCutter implements Cutter {
  readonly #cutter: Cutter
  readonly #schema: ValueSchema

  constructor(cutter: Cutter, schema: ValueSchema) {
    this.#cutter = cutter
    this.#schema = schema
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const lines of this.#cutter.push(chunk)) yield* this.#encoded(lines)
  }

  finish(): CutLines | null {
    const last = this.#cutter.finish()
    return last === null ? null : (this.#encoded(last).next().value ?? null)
  }

  /** The records before a fault are valid. */
  *#encoded({ source, bounds, count, numbers }: CutLines): Generator<CutLines> {
    const records: Buffer[] = []
    let fault: unknown = null
    for (let i = 0; i < count && fault === null; i++) {
      const [start, end] = [bounds[i * 2]!, bounds[i * 2 + 1]!]
      const text = Buffer.from(source.buffer, source.byteOffset + start, end - start).toString()
      try {
        records.push(Buffer.from(`${encodeRecord(text, this.#schema)}\n`))
      } catch (error) {
        const { message } = error as Error
        const what =
          error instanceof DataError
            ? `does not fit ${this.#schema.title}`
            : 'is not a valid record'
        fault = kafkaException(`Line ${numbers?.[i] ?? i + 1} ${what}: ${message}`)
      }
    }
    if (records.length > 0) yield { ...joined(records), ...(numbers && { numbers }) }
    if (fault !== null) throw fault
  }
}

function joined(records: readonly Buffer[]): CutLines {
  const bounds = new Int32Array(records.length * 2)
  let at = 0
  for (const [i, { length }] of records.entries()) {
    bounds[i * 2] = at
    at += length
    bounds[i * 2 + 1] = at - 1
  }
  return { source: Buffer.concat(records), bounds, count: records.length }
}

/** Returns the record on one line. Other JSON is the value of a record. */
function encodeRecord(text: string, { id, codec }: ValueSchema): string {
  const isRecord = isRecordJson(text)
  if (isRecord) readRecordJson(text)
  const members = new Map(
    isRecord ? membersOf(text).map((member) => [member.name, member.text]) : [['value', text]],
  )
  const value = members.get('value') ?? 'null'
  const data = value === 'null' ? null : encodeValue(value, codec)
  members.set('value', data === null ? 'null' : `{"base64":"${framed(id, data)}"}`)
  const texts = [...members].map(([name, json]) => `${JSON.stringify(name)}:${oneLine(json)}`)
  return `{${texts.join(',')}}`
}

const oneLine = (json: string): string => (/[\n\r]/.test(json) ? withoutBlanks(json) : json)

const framed = (id: number, data: Uint8Array): string =>
  Buffer.concat([headOf(id), data]).toString('base64')
