import { isUtf8 } from 'node:buffer'
import { type RecordEncoder, RecordError } from '../../../../registry/client/encode-record.ts'
import type { CutLines, Cutter } from './parts.ts'
import { kafkaException } from './reader.ts'

/** Encodes the keys and values of JSON records with their schemas. */
export class SchemaCutter implements Cutter {
  readonly #cutter: Cutter
  readonly #encoder: RecordEncoder

  constructor(cutter: Cutter, encoder: RecordEncoder) {
    this.#cutter = cutter
    this.#encoder = encoder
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
      const line = Buffer.from(source.buffer, source.byteOffset + start, end - start)
      try {
        if (!isUtf8(line))
          throw new Error('its bytes are not UTF-8; --input-encoding sets the encoding')
        records.push(Buffer.from(`${this.#encoder.encode(line.toString())}\n`))
      } catch (error) {
        const { message } = error as Error
        const problem = error instanceof RecordError ? message : `is not a valid record: ${message}`
        fault = kafkaException(`Line ${numbers?.[i] ?? i + 1} ${problem}`)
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
