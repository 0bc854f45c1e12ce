/** Pieces of the input as objects, for small inputs and unusual lines. */
import type { CutLines, Cutter } from './parts.ts'

export type Piece = { readonly bytes: Buffer; readonly line: number }

/** Splits a whole input. */
export function* listPieces(input: Uint8Array, cutter: Cutter): Generator<Piece> {
  let total = 0
  const copy = ({ source, bounds, count, numbers }: CutLines): Piece[] =>
    Array.from({ length: count }, (_, i) => ({
      bytes: Buffer.from(source.subarray(bounds[i * 2], bounds[i * 2 + 1])),
      line: numbers?.[i] ?? ++total,
    }))
  for (const lines of cutter.push(input)) yield* copy(lines)
  const last = cutter.finish()
  if (last !== null) yield* copy(last)
}

export function joinPieces(pieces: readonly Piece[]): CutLines {
  const bounds = new Int32Array(pieces.length * 2)
  let at = 0
  for (const [i, { bytes }] of pieces.entries()) {
    bounds[i * 2] = at
    at += bytes.length
    bounds[i * 2 + 1] = at
  }
  return {
    source: Buffer.concat(pieces.map(({ bytes }) => bytes)),
    bounds,
    count: pieces.length,
    numbers: Int32Array.from(pieces, ({ line }) => line),
  }
}
