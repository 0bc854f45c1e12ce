/** Pieces of the input as objects, for small inputs and unusual lines. */
import { linesMax, windowSize } from '../protocol/batch/engine/engine.ts'
import type { CutLines, Cutter } from './parts.ts'

export type Piece = { readonly bytes: Buffer; readonly line: number }

/** A copy of one piece. */
export const readPiece = ({ source, bounds, numbers }: CutLines, index: number): Piece => ({
  bytes: Buffer.from(source.subarray(bounds[index * 2], bounds[index * 2 + 1])),
  line: numbers[index]!,
})

export const readPieces = (lines: CutLines | null): Piece[] =>
  Array.from({ length: lines?.count ?? 0 }, (_, i) => readPiece(lines!, i))

/** Splits a whole input. */
export function* listPieces(
  input: Uint8Array,
  cutter: Pick<Cutter, 'push' | 'finish'>,
): Generator<Piece> {
  for (const lines of cutter.push(input)) yield* readPieces(lines)
  yield* readPieces(cutter.finish())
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

/** Joins as many pieces at a time as the engine takes. */
export function* groupPieces(pieces: readonly Piece[]): Generator<CutLines> {
  for (let from = 0, to = 0; from < pieces.length; from = to) {
    let size = pieces[to++]!.bytes.length
    for (; to < pieces.length && to - from < linesMax; to++) {
      size += pieces[to]!.bytes.length
      if (size > windowSize) break
    }
    yield joinPieces(pieces.slice(from, to))
  }
}
