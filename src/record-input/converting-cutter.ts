import type { CutLines, Cutter } from './parts.ts'

/** Returns a JSON record on one line, or throws. `number` is the line number in the input. */
export type Convert = (line: Buffer, number: number) => string

/** Rewrites each piece of the input as a JSON record. */
export class ConvertingCutter implements Cutter {
  readonly #cutter: Cutter
  readonly #convert: Convert
  #lineCount = 0

  constructor(cutter: Cutter, convert: Convert) {
    this.#cutter = cutter
    this.#convert = convert
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const lines of this.#cutter.push(chunk)) yield* this.#convertAll(lines)
  }

  finish(): CutLines | null {
    const last = this.#cutter.finish()
    return last === null ? null : (this.#convertAll(last).next().value ?? null)
  }

  /** The records before a fault are valid. */
  *#convertAll({ source, bounds, count, numbers }: CutLines): Generator<CutLines> {
    const records: Buffer[] = []
    let fault: unknown = null
    for (let i = 0; i < count && fault === null; i++) {
      const [start, end] = [bounds[i * 2]!, bounds[i * 2 + 1]!]
      const line = Buffer.from(source.buffer, source.byteOffset + start, end - start)
      this.#lineCount++
      try {
        records.push(Buffer.from(`${this.#convert(line, numbers?.[i] ?? this.#lineCount)}\n`))
      } catch (error) {
        fault = error
      }
    }
    if (records.length > 0) yield { ...joinRecords(records), ...(numbers && { numbers }) }
    if (fault !== null) throw fault
  }
}

function joinRecords(records: readonly Buffer[]): CutLines {
  const bounds = new Int32Array(records.length * 2)
  let at = 0
  for (const [i, { length }] of records.entries()) {
    bounds[i * 2] = at
    at += length
    bounds[i * 2 + 1] = at - 1
  }
  return { source: Buffer.concat(records), bounds, count: records.length }
}
