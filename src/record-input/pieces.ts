/** Pieces of the input as objects, for small inputs and unusual lines. */
import type { CutLines, Cutter } from './parts.ts'

export type Piece = { readonly bytes: Buffer; readonly line: number }

/** A copy of one piece. */
export const readPiece = ({ source, bounds, numbers }: CutLines, index: number): Piece => ({
  bytes: Buffer.from(source.subarray(bounds[index * 2], bounds[index * 2 + 1])),
  line: numbers[index]!,
})

/** Splits a whole input. */
export function* listPieces(
  input: Uint8Array,
  cutter: Pick<Cutter, 'push' | 'finish'>,
): Generator<Piece> {
  const copy = (lines: CutLines) =>
    Array.from({ length: lines.count }, (_, i) => readPiece(lines, i))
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
