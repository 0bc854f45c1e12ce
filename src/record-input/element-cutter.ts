import { isUtf8 } from 'node:buffer'
import { isJson, withoutBlanks } from '../record-json/json-text.ts'
import type { CutLines, Cutter } from './parts.ts'
import { kafkaException } from './reader.ts'

/**
 * Checks the pieces of a `ValueCutter`, and turns the elements of an array into values: a string
 * gives its text, and the indentation belongs to the array. Neither makes a piece longer, so the
 * value overwrites it.
 */
export class ElementCutter implements Cutter {
  readonly #cutter: Cutter
  readonly #isArray: boolean
  #count = 0

  constructor(cutter: Cutter, { isArray }: { isArray: boolean }) {
    this.#cutter = cutter
    this.#isArray = isArray
  }

  *push(chunk: Uint8Array): Generator<CutLines> {
    for (const pieces of this.#cutter.push(chunk)) {
      for (let i = 0; i < pieces.count; i++) {
        try {
          this.#convert(pieces, i)
        } catch (fault) {
          if (i > 0) yield { ...pieces, count: i }
          throw fault
        }
      }
      yield pieces
    }
  }

  /** A `ValueCutter` has no last piece, and only throws if its input ends too early. */
  finish(): CutLines | null {
    return this.#cutter.finish()
  }

  #convert({ source, bounds, numbers }: CutLines, index: number): void {
    const [start, end] = [bounds[index * 2]!, bounds[index * 2 + 1]!]
    const piece = Buffer.from(source.buffer, source.byteOffset + start, end - start)
    // Latin-1 keeps every byte, and only JSON's ASCII matters here.
    const json = piece.toString('latin1')
    this.#count++
    if (!isJson(json)) throw kafkaException(`Line ${numbers![index]} is not valid JSON`)
    if (json.startsWith('"')) {
      if (!isUtf8(piece)) throw kafkaException(`Line ${numbers![index]} is not UTF-8`)
      const text = JSON.parse(piece.toString()) as string
      if (/\p{Surrogate}/u.test(text)) {
        throw kafkaException(
          `Element ${this.#count} of the array has half of a surrogate pair, which UTF-8 can't store`,
        )
      }
      bounds[index * 2 + 1] = start + piece.write(text)
    } else if (json.startsWith('[') || (this.#isArray && /[\n\r]/.test(json))) {
      bounds[index * 2 + 1] = start + piece.write(withoutBlanks(json), 'latin1')
    }
  }
}
